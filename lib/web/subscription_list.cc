// GET /api/v1/subscriptions
#include <algorithm>
#include <array>
#include <compare>
#include <ranges>
#include <tuple>
#include <utility>
#include <vector>

#include "plan/removable.h"
#include "web/endpoints.h"
#include "web/json_values.h"
#include "web/scope.h"

namespace tidemark::web {
namespace {

using results::Subscription;

// These limits bound the memory of a request. Each row and each group takes about 1 kB.
constexpr std::size_t kMaxOffset = 10000;
constexpr std::size_t kMaxGroups = 10000;
constexpr std::size_t kMaxNamedOwners = 10;

enum class SortKey { kState, kReclaimable, kFrees, kPinned, kBacklog, kBacklogAge, kAge, kTopic, kSubscription };
constexpr std::array<std::string_view, 9> kSortKeys{"state",       "reclaimable", "frees", "pinned",      "backlog",
                                                    "backlog_age", "age",         "topic", "subscription"};

// One row of the subscription list: a single subscription, or a group such as "web-*". A group is shown as one of its
// subscriptions, `Row::worst`, but with the backlog and sizes of the whole group.
using Row = results::Group;

// A group can span topics, so its row shows the namespace.
std::string shown_topic(const Row& row) {
  if (row.members.total() > 1) return std::string(model::namespace_of(row.worst.topic));
  return model::short_topic_name(results::topic_of(row.worst));
}

std::string_view shown_name(const Row& row) { return row.members.total() > 1 ? row.worst.group : row.worst.cursor; }

std::optional<Duration> shown_inactivity(const Row& row, TimeMs now) {
  return last_known_state(row.worst) == model::State::kOk ? std::nullopt : age_to_display(row.worst, now);
}

// Compares rows by the requested sort key. Ties are broken by name, so that pages neither overlap nor skip rows.
struct RowOrder {
  SortKey key = SortKey::kState;
  bool descending = true;
  TimeMs now = 0;

  bool operator()(const Row& left, const Row& right) const {
    const auto& a = left.worst;
    const auto& b = right.worst;
    const auto order = descending ? compare(right, left) : compare(left, right);
    return std::is_neq(order) ? std::is_lt(order) : std::tie(a.topic, a.cursor) < std::tie(b.topic, b.cursor);
  }

  std::weak_ordering compare(const Row& left, const Row& right) const {
    const auto& a = left.worst;
    const auto& b = right.worst;
    switch (key) {
      case SortKey::kState:
        return results::compare_urgency(a, b);
      case SortKey::kFrees:
        if (left.frees_bytes() != right.frees_bytes()) return left.frees_bytes() <=> right.frees_bytes();
        [[fallthrough]];
      case SortKey::kReclaimable:
        return ranks_before(left, right) <=> ranks_before(right, left);
      case SortKey::kPinned:
        return a.pinned_bytes <=> b.pinned_bytes;
      case SortKey::kBacklog:
        return a.backlog_entries <=> b.backlog_entries;
      case SortKey::kBacklogAge:
        return a.backlog_age_ms <=> b.backlog_age_ms;
      case SortKey::kAge:
        return shown_inactivity(left, now) <=> shown_inactivity(right, now);
      case SortKey::kTopic:
        return shown_topic(left) <=> shown_topic(right);
      case SortKey::kSubscription:
        break;
    }
    return shown_name(left) <=> shown_name(right);
  }
};

// Collects the first `capacity` rows in sort order. Other rows are only counted, to limit memory.
class TopRowCollector {
 public:
  TopRowCollector(RowOrder order, std::size_t capacity) : order_(order), capacity_(capacity) {
    heap_.reserve(capacity);
  }

  void offer(Row row) {
    ++total_;
    if (heap_.size() == capacity_) {
      if (heap_.empty() || !order_(row, heap_.front())) return;
      std::ranges::pop_heap(heap_, order_);
      heap_.pop_back();
    }
    heap_.push_back(std::move(row));
    std::ranges::push_heap(heap_, order_);
  }

  std::int64_t total() const { return total_; }
  std::vector<Row> take_sorted() {
    std::ranges::sort_heap(heap_, order_);
    return std::move(heap_);
  }

 private:
  RowOrder order_;
  std::size_t capacity_;
  std::vector<Row> heap_;  // the row that sorts last is on top, and is evicted first
  std::int64_t total_ = 0;
};

Row row_with_group_totals(results::Group group) {
  group.worst.backlog_entries = group.backlog_entries;
  group.worst.backlog_age_ms = group.backlog_age_ms;
  group.worst.pinned_bytes = group.pinned.pinned_bytes;
  group.worst.reclaimable_bytes = group.frees_bytes();
  group.worst.notice_due_ms = group.notice_due_ms;
  return group;
}

void write_row(JsonWriter& json, const Row& row, TimeMs now) {
  write_subscription(json, row.worst, now, &row.members);
  json.values("owners", row.owners | std::views::take(kMaxNamedOwners));
  json.member("owner_count", std::ssize(row.owners));
  json.member("announced", static_cast<std::int64_t>(row.announced));
  json.member("pinned_complete", row.pinned.pinned_complete);
  json.member("frees_bytes", row.frees_bytes());
  json.member("plannable", row.listed > 0);
  json.member("growth_bytes_per_day", row.growth_bytes_per_day);
  json.object_or_null("overlap", row.overlap, [&] {
    json.values("groups", row.overlap->names);
    json.member("group_count", static_cast<std::int64_t>(row.overlap->count));
    json.member("joint_bytes", row.overlap->joint_bytes);
  });
}

RowOrder parse_sort_order(Query& query, TimeMs now) {
  constexpr std::array<std::string_view, 2> kOrders{"asc", "desc"};
  const auto key = static_cast<SortKey>(query.choice("sort", kSortKeys).value_or(0));
  const bool is_name = key == SortKey::kTopic || key == SortKey::kSubscription;
  return {key, query.choice("order", kOrders).value_or(is_name ? 0 : 1) == 1, now};
}

}  // namespace

http::ServerResponse get_subscriptions(const monitor::PollResult& poll, Query& query) {
  const auto& evaluation = *poll.evaluation;
  const auto filter = query.subscription_filter();
  const bool collapse = query.flag("collapse", false);
  const auto order = parse_sort_order(query, evaluation.at_ms);
  const auto limit = query.count("limit", kDefaultLimit, kMaxLimit);
  const auto offset = query.count("offset", 0, kMaxOffset);
  if (const auto error = query.error()) return error_response(400, *error);

  const plan::Removable removable(*poll.snapshot, evaluation, filter);
  TopRowCollector rows(order, offset + limit);
  std::int64_t subscriptions = 0;
  const auto add = [&](const Subscription& subscription) {
    subscriptions += subscription.kind == model::CursorKind::kSubscription ? 1 : 0;
    Row row = row_with_group_totals(removable.single(subscription));
    // Unlike `frees`, this size assumes that equally slow cursors are removed too.
    if (results::lacks_consumer(subscription)) row.worst.reclaimable_bytes = subscription.reclaimable_bytes;
    rows.offer(std::move(row));
  };
  if (collapse) {
    // Only notable subscriptions form groups. Grouping reads each topic twice, so leave out the others.
    results::Filter notable = filter;
    notable.notable = true;
    for (auto& group : removable.ranked_groups({notable, add, kMaxGroups})) {
      subscriptions += group.members.total();
      rows.offer(row_with_group_totals(std::move(group)));
    }
  }
  const auto without_finding = model::StateSet::where([](model::State state) { return !is_finding(state); });
  if (!collapse || filter.states.empty() || filter.states.intersects(without_finding)) {
    evaluation.for_each_subscription(filter, [&](const Subscription& subscription) {
      if (!collapse || !is_notable(subscription)) add(subscription);
    });
  }

  return json_response(formats::json_object([&](JsonWriter& json) {
    json.member("at_ms", evaluation.at_ms);
    json.member("total", rows.total());
    json.member("total_subscriptions", subscriptions);
    json.member("offset", static_cast<std::int64_t>(offset));
    json.member("limit", static_cast<std::int64_t>(limit));
    json.member("not_monitored", describe_unmonitored(*poll.snapshot, {filter.ns, filter.topic}));
    const auto sorted = rows.take_sorted();
    const auto page = std::span(sorted).subspan(std::min(offset, sorted.size()));
    json.objects("subscriptions", page, [&](const Row& row) { write_row(json, row, evaluation.at_ms); });
  }));
}

}  // namespace tidemark::web
