#pragma once
// Codecs that let ByteWriter and Packed store a CursorVerdict and a TopicView.

#include <boost/mp11/algorithm.hpp>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "model/compact/byte_codec.h"
#include "model/consumer_identity.h"
#include "model/finding.h"
#include "model/ledgers.h"

namespace tidemark::model {

template <>
struct CustomCodec<Duration> {
  static void write(ByteWriter& out, const Duration& value) { out.write(value.count()); }
  static void read(ByteReader& in, Duration& value) { value = Duration{in.read<Duration::rep>()}; }
};

template <>
struct CustomCodec<Ledgers> {
  static void write(ByteWriter& out, const Ledgers& value) {
    out.write(value.list());
    out.write(value.omitted().has_value());
    if (value.omitted()) out.write(*value.omitted());
  }
  static void read(ByteReader& in, Ledgers& value) {
    std::vector<Ledger> list = in.read<std::vector<Ledger>>();
    std::optional<LedgerSums> omitted;
    if (in.read<bool>()) omitted = in.read<LedgerSums>();
    value = Ledgers(std::move(list), omitted);
  }
};

template <>
struct CustomCodec<std::nullptr_t> {
  static void write(ByteWriter& /*out*/, const std::nullptr_t& /*value*/) {}
  static void read(ByteReader& /*in*/, std::nullptr_t& /*value*/) {}
};

// Stores the index of the alternative, followed by its value.
template <>
struct CustomCodec<DetailValue> {
  static void write(ByteWriter& out, const DetailValue& value) {
    out.write(value.index());
    std::visit([&out](const auto& alternative) { out.write(alternative); }, value);
  }
  static void read(ByteReader& in, DetailValue& value) {
    const std::size_t index = in.read<std::size_t>();
    boost::mp11::mp_with_index<std::variant_size_v<DetailValue>>(
        index, [&](auto alternative) { in.read(value.emplace<decltype(alternative)::value>()); });
  }
};

// The names and string_view values of decoded details point into the input.
template <>
struct CustomCodec<Details> {
  static void write(ByteWriter& out, const Details& details) {
    out.write(details.size());
    for (const auto& [name, value] : details) {
      out.write(name);
      out.write(value);
    }
  }
  static void read(ByteReader& in, Details& details) {
    details = {};
    const std::size_t count = in.read<std::size_t>();
    if (count != 0) details.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
      const std::string_view name = in.read<std::string_view>();
      details.emplace_back(name, in.read<DetailValue>());
    }
  }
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
