#pragma once
// Codecs that let ByteWriter and Packed store a CursorVerdict. They omit the verdict's `details` and its list of
// equally slow cursors.

#include <memory>

#include "model/compact/byte_codec.h"
#include "model/consumer_identity.h"
#include "model/finding.h"

namespace tidemark::model {

template <>
struct CustomCodec<Details> {
  static void write(ByteWriter& /*out*/, const Details& /*value*/) {}
  static void read(ByteReader& /*in*/, Details& value) { value = {}; }
};

template <>
struct CustomCodec<std::shared_ptr<const ConsumerIdentity>> {
  static void write(ByteWriter& out, const std::shared_ptr<const ConsumerIdentity>& value) {
    out.write(value != nullptr);
    if (value) out.write(*value);
  }
  static void read(ByteReader& in, std::shared_ptr<const ConsumerIdentity>& value) {
    value = in.read<bool>() ? std::make_shared<const ConsumerIdentity>(in.read<ConsumerIdentity>()) : nullptr;
  }
};

// Stores only whether the verdict has a Tie (a list of equally slow cursors). A decoded Tie is empty.
template <>
struct CustomCodec<std::shared_ptr<const Tie>> {
  static void write(ByteWriter& out, const std::shared_ptr<const Tie>& tie) { out.write(tie != nullptr); }
  static void read(ByteReader& in, std::shared_ptr<const Tie>& tie) {
    static const auto kEmpty = std::make_shared<const Tie>();
    tie = in.read<bool>() ? kEmpty : nullptr;
  }
};

}  // namespace tidemark::model
