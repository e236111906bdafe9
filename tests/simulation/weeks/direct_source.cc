#include "direct_source.h"

#include <algorithm>
#include <utility>

#include "model/names.h"

namespace tidemark::weeks {
namespace {

constexpr Duration kHour{3'600'000};
constexpr std::int64_t kStatsPeriodMs = 60'000;

std::optional<TimeMs> nonzero(TimeMs at) { return at == 0 ? std::nullopt : std::optional(at); }

model::CursorView* find(model::TopicView& view, const std::string& name) {
  const auto at = std::lower_bound(view.cursors.begin(), view.cursors.end(), name,
                                   [](const auto& cursor, const auto& wanted) { return cursor.name < wanted; });
  return at != view.cursors.end() && at->name == name ? &*at : nullptr;
}

model::CursorView& cursor_of(model::TopicView& view, const sim::SimSubscription& subscription) {
  if (auto* known = find(view, subscription.name())) return *known;
  model::CursorView result;
  result.name = subscription.name();
  result.kind =
      subscription.durable() ? model::kind_of_cursor(result.name, view.system, {}) : model::CursorKind::kReader;
  const auto at = std::lower_bound(view.cursors.begin(), view.cursors.end(), result.name,
                                   [](const auto& cursor, const auto& wanted) { return cursor.name < wanted; });
  return *view.cursors.insert(at, std::move(result));
}

// Returns the interval until the next inspection of the topic. It follows inventory/schedule/schedule.cc.
Duration next_refresh_interval(const model::TopicView& view, Duration before, bool moved) {
  bool anomalous = false;
  bool frozen = false;
  for (const auto& cursor : view.cursors) {
    const bool has_backlog = cursor.backlog_entries.value_or(0) > 0;
    const bool replicator = cursor.kind == model::CursorKind::kReplicator;
    if (!replicator && cursor.consumers == 0 && has_backlog) frozen = true;
    if (cursor.acked_ranges > 0 || (has_backlog && (replicator || cursor.delayed_entries > 0))) anomalous = true;
  }
  if (frozen) return moved ? kHour : std::min(std::max(2 * before, kHour), 6 * kHour);
  return anomalous ? Duration{600'000} : 24 * kHour;
}

bool needs_inspection(const model::TopicView& view) {
  return std::any_of(view.cursors.begin(), view.cursors.end(), [](const auto& cursor) {
    return cursor.consumers == 0 || cursor.acked_ranges > 0 || (cursor.connected == false);
  });
}

model::Ledgers ledgers_of(const sim::Topic& topic, const model::TopicView& before, bool loaded) {
  std::vector<model::Ledger> list;
  const auto& all = topic.ledger().ledgers();
  list.reserve(all.size());
  for (const auto& item : all) {
    model::Ledger ledger;
    ledger.id = item.id;
    ledger.entries = item.entries;
    ledger.bytes = item.bytes;
    if (item.closed_ms != 0 && &item != &all.back()) ledger.closed_ms = item.closed_ms;
    ledger.offloaded = item.offloaded;
    list.push_back(ledger);
  }
  // The metadata store lacks the size of the last ledger, so keep the size seen while the topic was loaded.
  if (!loaded && !list.empty()) {
    const auto* known = before.ledgers.find(list.back().id);
    list.back().entries = known != nullptr ? known->entries : std::nullopt;
    list.back().bytes = known != nullptr ? known->bytes : std::nullopt;
  }
  return model::Ledgers(std::move(list));
}

std::vector<model::AckRange> ranges_of(const sim::Topic& topic, const sim::Cursor& cursor) {
  std::vector<model::AckRange> ranges;
  for (const auto& item : cursor.acked_ranges(topic.ledger())) ranges.push_back({item.after, item.through});
  return ranges;
}

}  // namespace

DirectSource::DirectSource(sim::World& world, Duration interval)
    : world_(world), interval_(interval), random_(sim::mix(world.seed() ^ 0x7)), brokers_(world.brokers().size()) {
  for (const auto* topic : world.topics()) {
    TrackedTopic tracked;
    tracked.view = std::make_shared<model::TopicView>();
    auto& view = *tracked.view;
    const auto name = model::parse_topic(topic->name());
    view.name = topic->name();
    view.ns = name->ns;
    view.system = model::is_system_topic(*name);
    view.listed = true;
    topics_.push_back(std::move(tracked));
  }
  for (const auto& [name, policies] : world.namespaces()) {
    auto& view = namespaces_[name];
    view.name = name;
    view.policies_known = true;
    if (policies.retention)
      view.retention = model::Retention{policies.retention->minutes, policies.retention->megabytes};
    view.ttl_seconds = policies.ttl_seconds;
    view.expiration_minutes = policies.expiration_minutes;
    view.properties = policies.properties;
  }
}

std::shared_ptr<const testing::Poll> DirectSource::poll(TimeMs at, const InjectedFaults& injected,
                                                        FaultInjector& injector) {
  world_.advance_to(at);
  injected_ = injected;
  now_ = at + injected.skew.count();
  update_brokers(injected);
  // The topics of a moving bundle are missing from all broker stats until their clients reconnect in the next step.
  if (injected.moves_bundle) injector.move_random_bundle(world_);

  const auto topics = world_.topics();
  for (std::size_t i = 0; i < topics.size(); ++i) {
    const auto& topic = *topics[i];
    auto& broker = brokers_[world_.owner_of(*world_.find(topic.name()))];
    if (topic.loaded() && broker.has_stats) {
      update_topic(topic, topics_[i], broker);
    } else {
      update_missing_topic(topic, topics_[i]);
    }
  }
  for (std::size_t i = 0; i < topics.size(); ++i) {
    auto& tracked = topics_[i];
    auto& broker = brokers_[world_.owner_of(*world_.find(topics[i]->name()))];
    if (broker.reloaded > std::max<std::int64_t>(1, broker.topics / 100)) broker.backoff_polls = 2;
    const bool due = tracked.inspected_ms == 0 ? needs_inspection(*tracked.view)
                                               : now_ - tracked.inspected_ms >= tracked.refresh_interval.count();
    const bool audited = i == audit_ % topics.size();
    if (tracked.view->broker_stats_at_ms == now_ && broker.backoff_polls == 0 && (due || audited))
      inspect(*topics[i], tracked);
  }
  ++audit_;

  auto snapshot = std::make_shared<testing::Poll>();
  snapshot->at_ms = now_;
  snapshot->reached_ms = reached_ms_;
  snapshot->interval = interval_;
  snapshot->cluster = world_.settings().cluster;
  snapshot->version = world_.settings().version;
  snapshot->namespaces = namespaces_;
  snapshot->defaults.ttl_seconds = world_.settings().ttl_seconds;
  snapshot->defaults.retention = model::Retention{};
  snapshot->defaults.ensemble = world_.settings().ensemble;
  snapshot->defaults.write_quorum = world_.settings().write_quorum;
  for (std::size_t i = 0; i < brokers_.size(); ++i) {
    const auto& broker = brokers_[i];
    snapshot->brokers.push_back({.name = world_.brokers()[i].address(),
                                 .reachable = broker.has_stats,
                                 .partial = !broker.has_stats,
                                 .problem = {},
                                 .topics = broker.topics,
                                 .degraded_since_ms = broker.has_stats ? 0 : now_});
  }
  snapshot->topics.reserve(topics_.size());
  for (const auto& tracked : topics_) snapshot->topics.push_back(tracked.view);
  return snapshot;
}

void DirectSource::update_brokers(const InjectedFaults& injected) {
  conclusive_ = !injected.lost;
  for (std::size_t i = 0; i < brokers_.size(); ++i) {
    auto& broker = brokers_[i];
    const auto& real = world_.brokers()[i];
    if (broker.backoff_polls > 0) --broker.backoff_polls;
    broker.topics = broker.reloaded = 0;
    const bool fails = injected.failing_broker == i;
    // A broker that has just started has no stats yet.
    broker.has_stats = !injected.lost && !fails && real.up() &&
                       real.last_stats_refresh(world_.settings(), world_.now()) != 0 &&
                       !(injected.truncated > 0 && random_.fraction() < injected.truncated);
    if (fails) broker.backoff_polls = 2;
    if (broker.has_stats) reached_ms_ = now_;
    conclusive_ = conclusive_ && broker.has_stats;
  }
}

bool DirectSource::request_fails() {
  const bool failed = random_.fraction() < injected_.errors + injected_.truncated;
  if (failed) ++failed_requests_;
  return failed;
}

void DirectSource::update_topic(const sim::Topic& topic, TrackedTopic& tracked, Broker& broker) {
  auto& view = *tracked.view;
  ++broker.topics;
  const bool reloaded = tracked.loaded_ms != 0 && tracked.loaded_ms != topic.loaded_ms();
  if (reloaded) {
    ++view.epoch;
    ++broker.reloaded;
  }
  tracked.loaded_ms = topic.loaded_ms();
  tracked.missing_since.reset();
  view.loaded = model::Loaded::kYes;
  view.broker_stats_at_ms = now_;
  view.refresh_interval = tracked.refresh_interval;
  view.read_since_absent = false;
  view.total_bytes = topic.ledger().total_bytes();
  view.backlog_bytes = topic.backlog_bytes();
  view.messages_in = topic.ledger().added_since_load();
  view.bytes_in = topic.ledger().bytes_since_load();
  view.publishers = static_cast<std::int64_t>(topic.publishers().size());
  view.rate_in = static_cast<double>(topic.in_period()) / topic.seconds_in_period();

  std::erase_if(view.cursors, [&](const auto& cursor) { return topic.find(cursor.name) == nullptr; });
  bool moved = reloaded;
  for (const auto& item : topic.subscriptions()) moved |= update_cursor(topic, *item, view, reloaded);
  if (moved) tracked.inspected_ms = 0;
}

// Updates a cursor from broker stats. Returns true if it changed enough to inspect the topic again.
bool DirectSource::update_cursor(const sim::Topic& topic, const sim::SimSubscription& subscription,
                                 model::TopicView& view, bool reloaded) const {
  const auto backlog = subscription.cursor.backlog(topic.ledger());
  if (subscription.internal()) {
    if (!subscription.replicator()) return false;
    auto& cursor = cursor_of(view, subscription);
    cursor.connected = !subscription.consumers.empty();
    cursor.backlog_entries = backlog;
    cursor.backlog_at_ms = now_;
    return false;
  }
  auto& cursor = cursor_of(view, subscription);
  const bool first = !cursor.consumers;
  const auto consumers = static_cast<int>(subscription.consumers.size());
  const bool fell = !first && backlog < cursor.backlog_entries.value_or(0) && consumers == 0;
  const bool moved = fell || (!first && cursor.consumers != consumers) || reloaded;
  if (fell) cursor.position_outdated = true;
  cursor.consumers = consumers;
  cursor.consumers_at_ms = now_;
  cursor.type = subscription.dispatcher ? sim::name_of(subscription.requested_type) : "None";
  cursor.backlog_entries = backlog;
  cursor.backlog_at_ms = now_;
  cursor.rate_out = static_cast<double>(subscription.out_in_period) / topic.seconds_in_period();
  cursor.acked_ranges = static_cast<std::int64_t>(subscription.cursor.acked().size());
  return moved;
}

void DirectSource::inspect(const sim::Topic& topic, TrackedTopic& tracked) {
  auto& view = *tracked.view;
  const auto before_ms = view.internal_at_ms;
  if (!request_fails()) read_positions(topic, tracked);
  const bool positions = view.internal_at_ms == now_;
  if (!request_fails()) {
    read_stats(topic, view);
    view.stats_at_ms = now_;
  }
  // Retry a failed inspection in the next poll.
  tracked.inspected_ms = positions && view.stats_at_ms == now_ ? now_ : 0;
  const bool moved = tracked.refresh_interval.count() == 0 || before_ms == 0 || view.read_since_absent;
  tracked.refresh_interval = next_refresh_interval(view, tracked.refresh_interval, moved);
  view.refresh_interval = tracked.refresh_interval;
}

void DirectSource::read_positions(const sim::Topic& topic, TrackedTopic& tracked) {
  auto& view = *tracked.view;
  view.ledgers = ledgers_of(topic, view, true);
  view.last_confirmed = topic.ledger().last_confirmed();
  view.ledger_open = true;
  view.internal_at_ms = now_;
  view.epoch_started_ms = topic.loaded_ms();
  view.last_ledger_created_ms = topic.ledger().last().opened_ms;
  for (const auto& item : topic.subscriptions()) {
    auto& cursor = cursor_of(view, *item);
    if (cursor.mark_delete && *cursor.mark_delete != item->cursor.mark_delete()) tracked.refresh_interval = Duration{0};
    cursor.mark_delete = item->cursor.mark_delete();
    cursor.read_position = topic.ledger().read_position_at(item->cursor.read_index());
    cursor.position_at_ms = now_;
    cursor.position_is_lower_bound = cursor.position_outdated = false;
    cursor.acked = ranges_of(topic, item->cursor);
    cursor.cursor_ledger = item->cursor.cursor_ledger();
    cursor.cursor_ledger_last_entry = item->cursor.cursor_ledger_last_entry();
    cursor.cursor_state = item->cursor.open() ? "Open" : "NoLedger";
    cursor.ledger_switched_ms = item->cursor.ledger_switched_ms();
    // Inventory reads the creation time from the metadata store for every new or reopened cursor.
    if (item->durable()) cursor.created_ms = cursor.metadata_created_ms = item->cursor.stored().created_ms;
  }
}

void DirectSource::read_stats(const sim::Topic& topic, model::TopicView& view) const {
  view.open_transactions = topic.open_transaction() ? 1 : 0;
  for (const auto& item : topic.subscriptions()) {
    if (item->internal()) continue;
    auto& cursor = cursor_of(view, *item);
    cursor.consumer_list.clear();
    cursor.unacked_messages = 0;
    for (const auto& consumer : item->consumers) {
      cursor.consumer_list.push_back({consumer.name, consumer.permits(), consumer.unacked, false});
      cursor.unacked_messages += consumer.unacked;
    }
    cursor.messages_out = item->messages_out;
    cursor.delayed_entries = topic.delayed(*item, world_.now());
    cursor.flow_ms = nonzero(item->flow_ms);
    cursor.mark_delete_advanced_ms = nonzero(item->mark_delete_advanced_ms);
    cursor.expired_ms = nonzero(item->expire_ms);
    cursor.expired_total = item->expired_total;
    cursor.earliest_publish_ms.reset();
    if (item->cursor.backlog(topic.ledger()) > 0)
      cursor.earliest_publish_ms = topic.ledger().published_ms(item->cursor.index());
    cursor.stats_at_ms = now_;
    cursor.properties = item->properties;
  }
}

// Handles a topic that no broker lists. It counts as unloaded once it stays missing while all brokers respond.
void DirectSource::update_missing_topic(const sim::Topic& topic, TrackedTopic& tracked) {
  auto& view = *tracked.view;
  if (conclusive_) {
    if (!tracked.missing_since) tracked.missing_since = now_;
    view.absent_at_ms = now_;
  }
  if (!tracked.missing_since) {
    view.loaded = model::Loaded::kUnknown;
    return;
  }
  const bool read = tracked.info_ms >= *tracked.missing_since;
  if (conclusive_ && !topic.loaded() && (!read || now_ - tracked.info_ms >= kHour.count()) && !request_fails()) {
    tracked.info_ms = view.info_at_ms = now_;
    read_stored(topic, tracked);
  }
  const bool long_missing = now_ - *tracked.missing_since >= kStatsPeriodMs;
  view.loaded = conclusive_ && long_missing ? model::Loaded::kNo : model::Loaded::kUnknown;
  view.read_since_absent = tracked.info_ms >= *tracked.missing_since;
  view.refresh_interval = kHour;
  if (view.loaded != model::Loaded::kNo) return;
  for (auto& cursor : view.cursors) {
    cursor.consumers = 0;
    cursor.consumers_at_ms = now_;
  }
}

void DirectSource::read_stored(const sim::Topic& topic, TrackedTopic& tracked) const {
  auto& view = *tracked.view;
  view.ledgers = ledgers_of(topic, view, false);
  view.modified_ms = topic.ledger().modified_ms();
  std::erase_if(view.cursors, [&](const auto& cursor) {
    const auto* found = topic.find(cursor.name);
    return found == nullptr || !found->durable();
  });
  for (const auto& item : topic.subscriptions()) {
    if (!item->durable()) continue;
    const auto& stored = item->cursor.stored();
    auto& cursor = cursor_of(view, *item);
    cursor.created_ms = cursor.metadata_created_ms = stored.created_ms;
    cursor.modified_ms = stored.modified_ms;
    const bool exact = stored.cursors_ledger_id == -1;
    const bool known = cursor.mark_delete && !cursor.position_outdated && cursor.consumers.value_or(0) == 0;
    cursor.position_at_ms = now_;
    cursor.cursor_ledger = stored.cursors_ledger_id;
    if (!exact && known && stored.mark_delete <= cursor.mark_delete) continue;
    cursor.mark_delete = stored.mark_delete;
    cursor.position_is_lower_bound = !exact;
    cursor.position_outdated = false;
    cursor.acked.clear();
    for (const auto& range : stored.acked) cursor.acked.push_back({range.after, range.through});
    cursor.acked_ranges = static_cast<std::int64_t>(cursor.acked.size());
  }
}

}  // namespace tidemark::weeks
