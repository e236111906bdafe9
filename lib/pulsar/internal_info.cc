#include "pulsar/internal_info.h"

#include <utility>

#include "pulsar/fields.h"
#include "pulsar/internal_stats.h"

namespace tidemark::pulsar {
namespace {

using formats::Shape;

// A position that is being decoded. It is valid only if both ledgerId and entryId are present.
struct PositionParts {
  std::optional<std::int64_t> ledger;
  std::optional<std::int64_t> entry;

  std::optional<model::Position> position() const {
    return ledger && entry ? std::optional(model::Position{*ledger, *entry}) : std::nullopt;
  }
};

struct RangeParts {
  PositionParts from;
  PositionParts to;
};

struct PartialCursor : InfoCursor {
  PositionParts stored;
  std::vector<RangeParts> ranges;
};

struct Partition {};

struct PartialInfo : InternalInfo {
  std::vector<PartialCursor> read;
  std::optional<Partition> partitions;
  std::optional<PositionParts> terminated_at;
};

const Shape<PositionParts>& position_shape() {
  static const auto shape = [] {
    using P = PositionParts;
    Shape<P> fields;
    fields.value<&P::ledger>("ledgerId").value<&P::entry>("entryId");
    return fields;
  }();
  return shape;
}

const Shape<RangeParts>& range_shape() {
  static const auto shape = [] {
    using R = RangeParts;
    Shape<R> fields;
    fields.object<&R::from>("from", position_shape()).object<&R::to>("to", position_shape());
    return fields;
  }();
  return shape;
}

const Shape<PartialCursor>& cursor_shape() {
  using C = PartialCursor;
  static const auto properties =
      Shape<C>().value<&C::compacted_ledger>("CompactedTopicLedger").set<set_replicated<C>>(kReplicatedProperty);
  static const auto shape = [] {
    Shape<C> fields;
    fields.object<&C::stored>("markDelete", position_shape())
        .value<&C::cursor_ledger>("cursorsLedgerId")
        .list<&C::ranges>("individualDeletedMessages", range_shape())
        .flat("properties", properties)
        .set<set_iso<&C::created_ms, C>>("creationDate")
        .set<set_iso<&C::modified_ms, C>>("modificationDate");
    return fields;
  }();
  return shape;
}

const Shape<PartialInfo>& info_shape() {
  static const Shape<Partition> no_fields;
  static const auto properties = Shape<PartialInfo>().value<&PartialInfo::shadow_source>("PULSAR.SHADOW_SOURCE");
  static const auto ledger = [] {
    using L = model::Ledger;
    auto fields = ledger_shape();
    fields.set<set_ms<&L::closed_ms, L>>("timestamp").value<&L::offloaded>("isOffloaded");
    return fields;
  }();
  static const auto shape = [] {
    using I = PartialInfo;
    Shape<I> fields;
    fields.value<&I::version>("version")
        .set<set_iso<&I::created_ms, I>>("creationDate")
        .set<set_iso<&I::modified_ms, I>>("modificationDate")
        .list<&I::ledgers>("ledgers", ledger)
        .required()
        .named<&I::read, &InfoCursor::name>("cursors", cursor_shape())
        .required()
        .flat("properties", properties)
        .object<&I::terminated_at>("terminatedPosition", position_shape())
        .object<&I::partitions>("partitions", no_fields);
    return fields;
  }();
  return shape;
}

InfoCursor finished(PartialCursor read) {
  read.mark_delete = read.stored.position();
  for (const auto& range : read.ranges) {
    const auto after = range.from.position();
    const auto through = range.to.position();
    if (!after || !through) continue;
    ++read.acked_ranges;
    if (read.acked.size() < model::kMaxAckRanges) read.acked.push_back({*after, *through});
  }
  return InfoCursor(std::move(read));
}

}  // namespace

Result<InternalInfo> decode_internal_info(std::string_view body) {
  PartialInfo info;
  const auto done = read_shape("internal-info", body, info_shape(), info);
  if (info.partitions) {
    return Error{Errc::kMalformed, "internal-info: the topic is partitioned; request each partition instead"};
  }
  if (done.has_error()) return done.error();
  if (!info.ledgers.empty() && !info.ledgers.back().entries) info.ledgers.back().closed_ms.reset();
  info.terminated = info.terminated_at.has_value();
  for (auto& cursor : info.read) info.cursors.push_back(finished(std::move(cursor)));
  decode_names(info.cursors);
  return InternalInfo(std::move(info));
}

}  // namespace tidemark::pulsar
