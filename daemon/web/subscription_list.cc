// GET /api/v1/subscriptions
#include <algorithm>
#include <array>
#include <compare>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "daemon/web/endpoints.h"
#include "daemon/web/json_values.h"
#include "daemon/web/subscriptions.h"
#include "report/logical.h"
#include "report/overview_text.h"
#include "report/sums.h"

namespace tidemark::daemon::web {
namespace {

// These limits bound the memory of a request. Each row and each group takes less than 1 kB.
constexpr std::size_t kMaxRankedRows = 10000;
constexpr std::size_t kMaxGroups = 10000;

enum class SortKey { kState, kReclaimable, kPinned, kBacklog, kAge, kTopic, kSubscription };
constexpr std::array<std::string_view, 7> kSortKeys{"state", "reclaimable", "pinned",      "backlog",
                                                    "age",   "topic",       "subscription"};

// A total order of subscriptions, so that pages neither overlap nor leave gaps.
struct RowOrder {
  SortKey key = SortKey::kState;
  bool descending = true;
  TimeMs now = 0;

  bool operator()(const Subscription& a, const Subscription& b) const {
    const auto order = descending ? compare(b, a) : compare(a, b);
    if (std::is_neq(order)) return std::is_lt(order);
    return std::tie(a.worst.topic, a.worst.cursor) < std::tie(b.worst.topic, b.worst.cursor);
  }

  std::weak_ordering compare(const Subscription& a, const Subscription& b) const {
    const auto sizes = [](const Subscription& row) { return std::tie(row.reclaimable_bytes, row.pinned_bytes); };
    switch (key) {
      case SortKey::kState:
        if (is_more_urgent(a, b)) return std::weak_ordering::greater;
        if (is_more_urgent(b, a)) return std::weak_ordering::less;
        return sizes(a) <=> sizes(b);
      case SortKey::kReclaimable:
        return sizes(a) <=> sizes(b);
      case SortKey::kPinned:
        return a.pinned_bytes <=> b.pinned_bytes;
      case SortKey::kBacklog:
        return a.backlog_entries <=> b.backlog_entries;
      case SortKey::kAge:
        return report::age_of(a.worst, now) <=> report::age_of(b.worst, now);
      case SortKey::kTopic:
        return a.topic() <=> b.topic();
      case SortKey::kSubscription:
        break;
    }
    return a.worst.cursor <=> b.worst.cursor;
  }

  // Muted findings come after the other findings, and before the healthy subscriptions.
  static bool is_more_urgent(const Subscription& a, const Subscription& b) {
    const auto needs_action = [](const Subscription& row) {
      return model::descriptor_of(row.state()).is_finding && !is_muted(row.worst);
    };
    return needs_action(a) != needs_action(b) ? needs_action(a) : model::is_worse(a.state(), b.state());
  }
};

// Keeps the first `capacity` rows of an order, and counts all rows.
class FirstRows {
 public:
  FirstRows(RowOrder order, std::size_t capacity) : order_(order), capacity_(capacity) { heap_.reserve(capacity); }

  void offer(const Subscription& row) {
    ++total_;
    if (heap_.size() == capacity_) {
      if (heap_.empty() || !order_(row, heap_.front())) return;
      std::ranges::pop_heap(heap_, order_);
      heap_.pop_back();
    }
    heap_.push_back(row);
    std::ranges::push_heap(heap_, order_);
  }

  std::int64_t total() const { return total_; }
  std::vector<Subscription> take_sorted() {
    std::ranges::sort_heap(heap_, order_);
    return std::move(heap_);
  }

 private:
  RowOrder order_;
  std::size_t capacity_;
  std::vector<Subscription> heap_;  // the last row is on top
  std::int64_t total_ = 0;
};

// The sizes of a name group on one topic, of which a filter may list only some members.
class GroupOnTopic {
 public:
  // Adds a partition, with all of its members.
  void add_sizes(const report::GroupSum& sum) {
    pinned_bytes_ = model::plus(pinned_bytes_, sum.pinned_bytes);
    reclaimable_bytes_ = model::plus(reclaimable_bytes_, sum.reclaimable_bytes);
  }

  void add_member(const model::CursorVerdict& cursor) {
    unlisted_.insert(cursor.cursor);
    if (is_removable(cursor)) unlisted_removable_.insert(cursor.cursor);
  }

  void mark_listed(const Subscription& member) {
    unlisted_.erase(member.worst.cursor);
    if (unlisted_removable_.erase(member.worst.cursor) > 0) lists_removable_ = true;
    largest_pinned_bytes_ = std::max(largest_pinned_bytes_, member.pinned_bytes);
  }

  std::optional<std::int64_t> pinned_bytes() const { return unlisted_.empty() ? pinned_bytes_ : largest_pinned_bytes_; }
  std::optional<std::int64_t> reclaimable_bytes() const { return lists_removable_ ? reclaimable_bytes_ : std::nullopt; }
  // True if reclaimable_bytes() also requires the removal of members that are not listed.
  bool is_removed_in_part() const { return lists_removable_ && !unlisted_removable_.empty(); }

 private:
  std::set<model::SharedName> unlisted_;
  std::set<model::SharedName> unlisted_removable_;
  bool lists_removable_ = false;
  std::optional<std::int64_t> largest_pinned_bytes_;  // of the listed members
  std::optional<std::int64_t> pinned_bytes_;
  std::optional<std::int64_t> reclaimable_bytes_;
};

// Collapses the subscriptions of each name group into one row.
class NameGroups {
 public:
  // Adds a topic or partition. Call it in name order, and before add() for the topic's subscriptions.
  void add_topic(Cursors cursors) {
    if (cursors.empty()) return;
    close_topics_before(previous_topic_);  // The subscriptions of a partitioned topic arrive after the next topic.
    previous_topic_ = cursors.front().topic.view();
    const auto sums = report::group_sums_of_topic(cursors);
    if (sums.empty()) return;
    auto& on_topic = open_topics_[std::string(model::without_partition(previous_topic_))];
    for (const auto& [key, sum] : sums) on_topic[std::string(key.second)].add_sizes(sum);
    for (const auto& cursor : cursors) {
      if (cursor.kind != model::CursorKind::kSubscription || !report::is_consumerless(counted_state(cursor))) continue;
      if (const auto found = on_topic.find(std::string_view(cursor.group)); found != on_topic.end())
        found->second.add_member(cursor);
    }
  }

  // Returns false if the subscription belongs to no group.
  bool add(const Subscription& member) {
    const auto topic = open_topics_.find(member.topic());
    if (topic == open_topics_.end()) return false;
    const auto on_topic = topic->second.find(member.group());
    if (on_topic == topic->second.end()) return false;
    // Most names that are not a pattern occur only once, so they get only half of the room.
    const bool is_literal = member.group().find('*') == std::string_view::npos;
    Key key(member.ns(), member.group());
    if (groups_.size() >= (is_literal ? kMaxGroups / 2 : kMaxGroups) && !groups_.contains(key)) return false;
    on_topic->second.mark_listed(member);
    auto& group = groups_[std::move(key)];
    if (group.members++ == 0 || RowOrder{}(member, group.worst)) group.worst = member;
    ++group.members_by_state.at(static_cast<std::size_t>(member.state()));
    group.backlog_entries = model::plus(group.backlog_entries, member.backlog_entries);
    return true;
  }

  void move_to(FirstRows& rows) {
    close_topics_before({});
    for (; !groups_.empty(); groups_.erase(groups_.begin())) {
      auto& group = groups_.begin()->second;
      if (group.members > 1) {
        group.worst.members = group.members;
        group.worst.members_in_state = group.members_by_state.at(static_cast<std::size_t>(group.worst.state()));
        group.worst.backlog_entries = group.backlog_entries;
        group.worst.pinned_bytes = group.pinned_bytes;
        group.worst.reclaimable_bytes = group.is_removed_in_part ? std::nullopt : group.reclaimable_bytes;
      }
      rows.offer(group.worst);
    }
  }

 private:
  using Key = std::pair<std::string, std::string>;  // namespace and group name
  struct Group {
    Subscription worst;
    std::int64_t members = 0;
    std::array<std::int32_t, model::kStates.size()> members_by_state{};
    std::optional<std::int64_t> backlog_entries;
    std::optional<std::int64_t> pinned_bytes;
    std::optional<std::int64_t> reclaimable_bytes;
    bool is_removed_in_part = false;
  };

  // Moves the sizes of the topics whose partitions all sort before `topic` to their groups. Empty closes all topics.
  void close_topics_before(std::string_view topic) {
    for (auto open = open_topics_.begin(); open != open_topics_.end();) {
      if (topic.starts_with(open->first)) {
        ++open;
        continue;
      }
      for (const auto& [name, sizes] : open->second) {
        const auto found = groups_.find(Key(report::location_of(open->first).ns, name));
        if (found == groups_.end()) continue;
        auto& group = found->second;
        group.pinned_bytes = model::plus(group.pinned_bytes, sizes.pinned_bytes());
        group.reclaimable_bytes = model::plus(group.reclaimable_bytes, sizes.reclaimable_bytes());
        if (sizes.is_removed_in_part()) group.is_removed_in_part = true;
      }
      open = open_topics_.erase(open);
    }
  }

  std::map<Key, Group> groups_;
  // By topic without "-partition-N", and then by group name.
  std::map<std::string, std::map<std::string, GroupOnTopic, std::less<>>, std::less<>> open_topics_;
  std::string previous_topic_;
};

RowOrder read_order(Query& query, TimeMs now) {
  constexpr std::array<std::string_view, 2> kOrders{"asc", "desc"};
  const auto key = static_cast<SortKey>(query.choice("sort", kSortKeys).value_or(0));
  const bool is_name = key == SortKey::kTopic || key == SortKey::kSubscription;
  return {key, query.choice("order", kOrders).value_or(is_name ? 0 : 1) == 1, now};
}

}  // namespace

http::ServerResponse get_subscriptions(const PollResult& poll, Query& query) {
  const auto& evaluation = *poll.evaluation;
  const auto filter = SubscriptionFilter::read(query);
  const bool collapse = query.flag("collapse", false);
  const auto order = read_order(query, evaluation.at_ms);
  const auto limit = query.count("limit", kDefaultLimit, kMaxLimit);
  const auto offset = query.count("offset", 0, kMaxRankedRows - limit);
  if (const auto error = query.error()) return error_response(400, *error);

  FirstRows rows(order, offset + limit);
  NameGroups groups;
  std::int64_t subscriptions = 0;
  const auto add = [&](const Subscription& subscription) {
    ++subscriptions;
    if (!collapse || !groups.add(subscription)) rows.offer(subscription);
  };
  for_each_subscription(evaluation, filter, add, [&](Cursors cursors) {
    if (collapse) groups.add_topic(cursors);
  });
  groups.move_to(rows);

  JsonWriter json;
  json.begin_object();
  json.member("at_ms", evaluation.at_ms);
  json.member("total", rows.total());
  json.member("total_subscriptions", subscriptions);
  json.member("offset", static_cast<std::int64_t>(offset));
  json.member("limit", static_cast<std::int64_t>(limit));
  json.key("subscriptions");
  json.begin_array();
  const auto sorted = rows.take_sorted();
  for (auto i = offset; i < sorted.size(); ++i) write_subscription(json, sorted[i], evaluation.at_ms);
  json.end_array();
  json.end_object();
  return json_response(json.take());
}

}  // namespace tidemark::daemon::web
