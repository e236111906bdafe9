#include "unit/cleanup/fake_cluster.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "model/names.h"
#include "pulsar/retention/pins.h"

namespace tidemark::testing {
namespace {

// Returns the non-empty results of `format_item` for all items, separated by commas.
template <class Items, class Format>
std::string comma_separated(const Items& items, Format format_item) {
  std::vector<std::string> texts;
  for (const auto& item : items) texts.push_back(format_item(item));
  std::erase(texts, "");
  return fmt::to_string(fmt::join(texts, ","));
}

std::string admin_path_of(const FakeTopic& topic) {
  const std::string_view domain = model::is_scalable(topic.name) ? "scalable" : "persistent";
  return fmt::format("/admin/v2/{}/{}", domain, model::without_domain(topic.name));
}

std::string internal_info_json(const FakeTopic& topic) {
  const std::string ledgers = comma_separated(topic.ledgers, [](const model::Ledger& ledger) {
    if (!ledger.closed_ms) return fmt::format(R"({{"ledgerId":{},"timestamp":0}})", ledger.id);
    return fmt::format(R"({{"ledgerId":{},"entries":{},"size":{},"timestamp":{},"isOffloaded":{}}})", ledger.id,
                       *ledger.entries, *ledger.bytes, *ledger.closed_ms, ledger.offloaded);
  });
  const std::string modified = format_iso8601(topic.loaded_ms);
  const std::string cursors = comma_separated(topic.subscriptions, [&](const FakeSubscription& one) {
    if (!one.is_durable) return std::string();
    std::string position;
    if (one.mark_delete) {
      position = fmt::format(R"(,"markDelete":{{"ledgerId":{},"entryId":{}}})", one.mark_delete->ledger_id,
                             one.mark_delete->entry_id);
    }
    return fmt::format(R"("{}":{{"version":1,"creationDate":"{}","modificationDate":"{}","cursorsLedgerId":{}{}}})",
                       one.name, format_iso8601(one.created_ms), modified,
                       topic.is_unloaded ? -1 : one.cursor_ledger.ledger_id, position);
  });
  return fmt::format(R"({{"version":4,"creationDate":"{}","modificationDate":"{}","ledgers":[{}],"cursors":{{{}}}}})",
                     format_iso8601(topic.created_ms), modified, ledgers, cursors);
}

std::string internal_stats_json(const FakeTopic& topic, TimeMs ledger_opened_ms) {
  const std::string ledgers = comma_separated(topic.ledgers, [](const model::Ledger& ledger) {
    if (!ledger.closed_ms) return fmt::format(R"({{"ledgerId":{},"entries":0,"size":0}})", ledger.id);
    return fmt::format(R"({{"ledgerId":{},"entries":{},"size":{},"offloaded":{}}})", ledger.id, *ledger.entries,
                       *ledger.bytes, ledger.offloaded);
  });
  const std::string cursors = comma_separated(topic.subscriptions, [&](const FakeSubscription& one) {
    std::string position;
    if (one.mark_delete) position = fmt::format(R"(,"markDeletePosition":"{}")", model::to_string(*one.mark_delete));
    return fmt::format(
        R"("{}":{{"state":"Open","cursorLedger":{},"cursorLedgerLastEntry":{},"individuallyDeletedMessages":"[{}]",)"
        R"("lastLedgerSwitchTimestamp":"{}"{}}})",
        one.name, one.cursor_ledger.ledger_id, one.cursor_ledger.entry_id, one.acknowledged_ranges,
        format_iso8601(topic.loaded_ms), position);
  });
  const model::LedgerSums sums = model::Ledgers(topic.ledgers).sums();
  const model::Ledger& open = topic.ledgers.back();
  return fmt::format(
      R"({{"entriesAddedCounter":0,"numberOfEntries":{},"totalSize":{},"currentLedgerEntries":{},"currentLedgerSize":{},)"
      R"("lastLedgerCreatedTimestamp":"{}","lastConfirmedEntry":"{}","state":"LedgerOpened","ledgers":[{}],)"
      R"("cursors":{{{}}}}})",
      sums.entries, sums.bytes, *open.entries, *open.bytes, format_iso8601(ledger_opened_ms),
      model::to_string(topic.last_confirmed()), ledgers, cursors);
}

std::string stats_json(const FakeTopic& topic) {
  const std::string subscriptions = comma_separated(topic.subscriptions, [&](const FakeSubscription& one) {
    const std::vector<std::string> consumers(static_cast<std::size_t>(one.consumers), R"({"consumerName":"client"})");
    return fmt::format(
        R"("{}":{{"msgBacklog":{},"msgDelayed":{},"type":"{}","totalMsgExpired":{},"lastExpireTimestamp":{},)"
        R"("lastConsumedFlowTimestamp":{},"lastMarkDeleteAdvancedTimestamp":{},"consumers":[{}],"isDurable":{},)"
        R"("isReplicated":{},"subscriptionProperties":{}}})",
        one.name, topic.backlog_entries(one), one.delayed_messages, one.type, one.expired_messages, one.expired_ms,
        one.flow_ms, one.advanced_ms, fmt::join(consumers, ","), one.is_durable, one.is_replicated, one.properties);
  });
  return fmt::format(
      R"({{"storageSize":{},"backlogSize":0,"publishers":[],"ownerBroker":"broker:8080","subscriptions":{{{}}}}})",
      model::Ledgers(topic.ledgers).sums().bytes, subscriptions);
}

std::string segment_layout_json(const FakeTopic& topic) {
  return fmt::format(R"({{"segments":{{"0":{{"segmentId":0,"state":"ACTIVE","createdAtMs":{},"sealedAtMs":-1}}}}}})",
                     topic.created_ms);
}

cleanup::Reply successful_reply(std::string body) {
  cleanup::Reply reply;
  reply.status = 200;
  reply.body = std::move(body);
  return reply;
}

}  // namespace

TemporaryFolder::TemporaryFolder()
    : path(std::filesystem::temp_directory_path() / fmt::format("tidemark-cleanup-{}", getpid())) {
  std::filesystem::create_directories(path);
}

cleanup::Reply failed_reply(int status) {
  cleanup::Reply reply;
  reply.status = status;
  reply.is_not_found_by_pulsar = status == 404;
  reply.error = Error{Errc::kHttpStatus, fmt::format("HTTP {}", status)};
  return reply;
}

FakeSubscription& FakeTopic::operator[](std::string_view subscription) {
  const auto found = std::ranges::find(subscriptions, subscription, &FakeSubscription::name);
  return subscriptions.at(static_cast<std::size_t>(found - subscriptions.begin()));
}

bool FakeTopic::has(std::string_view subscription) const {
  return std::ranges::count(subscriptions, subscription, &FakeSubscription::name) > 0;
}

void FakeTopic::publish(std::int64_t entries) {
  *ledgers.back().entries += entries;
  *ledgers.back().bytes += entries * FakeCluster::kEntryBytes;
}

model::Position FakeTopic::last_confirmed() const {
  model::Position last{ledgers.back().id, -1};
  for (const model::Ledger& ledger : ledgers) {
    if (ledger.entries > 0) last = {ledger.id, *ledger.entries - 1};
  }
  return last;
}

std::int64_t FakeTopic::backlog_entries(const FakeSubscription& subscription) const {
  if (subscription.backlog_counter || !subscription.mark_delete) return subscription.backlog_counter.value_or(0);
  return retention::pinned_at_least(model::Ledgers(ledgers), *subscription.mark_delete).entries.value();
}

FakeCluster::FakeCluster(Duration ahead) : broker_now_ms_(SystemClock{}.now() + ahead.count()) {
  configuration = {{"clusterName", "fake"},
                   {"defaultRetentionTimeInMinutes", "0"},
                   {"defaultRetentionSizeInMB", "0"},
                   {"brokerDeleteInactiveTopicsEnabled", "true"},
                   {"brokerDeleteInactiveTopicsMode", "delete_when_no_subscriptions"}};
}

FakeTopic& FakeCluster::add_topic(const std::string& name) {
  FakeTopic& topic = topics[name];
  topic.name = name;
  topic.created_ms = ago(60 * kDay);
  topic.loaded_ms = ago(40 * kDay);
  for (std::int64_t id = 10; id < 20; ++id)
    topic.ledgers.push_back({.id = id, .entries = 100, .bytes = kLedgerBytes, .closed_ms = ago((21 - id) * kDay)});
  topic.ledgers.push_back({.id = 20, .entries = 0, .bytes = 0});
  FakeSubscription live = abandoned("live");
  live.mark_delete = topic.last_confirmed();
  live.consumers = 1;
  topic.subscriptions.push_back(live);
  return topic;
}

FakeSubscription FakeCluster::abandoned(std::string name) const {
  return {.name = std::move(name),
          .mark_delete = model::Position{10, 19},
          .created_ms = ago(50 * kDay),
          .flow_ms = ago(30 * kDay),
          .advanced_ms = ago(30 * kDay)};
}

plan::PlannedRemoval FakeCluster::plan_removal(const std::string& topic, const std::string& subscription) {
  plan::PlannedRemoval removal;
  removal.topic = topic;
  removal.subscription = subscription;
  removal.inactive_since_ms = ago(30 * kDay);
  for (auto& [name, partition] : topics) {
    if (model::without_partition(name) != topic || !partition.has(subscription)) continue;
    const FakeSubscription& one = partition[subscription];
    plan::PlannedCursor& cursor = removal.cursors.emplace_back();
    cursor.topic = name;
    cursor.topic_created_ms = partition.created_ms;
    cursor.backlog_entries = partition.backlog_entries(one);
    if (model::is_scalable(name)) {
      cursor.segments = {{.backlog_entries = *cursor.backlog_entries, .had_consumer = one.type != "None"}};
      continue;
    }
    cursor.unloaded = partition.is_unloaded;
    cursor.mark_delete = one.mark_delete.value();
    cursor.position_ms = ago(kDay);
    cursor.cursor_ledger = one.cursor_ledger;
    cursor.last_confirmed = partition.last_confirmed();
    cursor.backlog_bytes = retention::pinned_at_least(model::Ledgers(partition.ledgers), cursor.mark_delete).bytes;
  }
  return removal;
}

void FakeCluster::respond(const std::string& suffix, std::string body) {
  replies[suffix] = successful_reply(std::move(body));
}

void FakeCluster::fail(const std::string& suffix, int status) { replies[suffix] = failed_reply(status); }

std::size_t FakeCluster::count_requests(std::string_view suffix) const {
  const auto matches = [&](const std::string& path) { return path.ends_with(suffix); };
  return static_cast<std::size_t>(std::ranges::count_if(requests_, matches));
}

cleanup::Reply FakeCluster::send_delete(const std::string& path) {
  for (auto& [name, topic] : topics) {
    const std::string prefix = admin_path_of(topic) + (model::is_scalable(name) ? "/subscriptions/" : "/subscription/");
    if (!path.starts_with(prefix)) continue;
    const std::string subscription = path.substr(prefix.size());
    if (!topic.has(subscription)) break;
    if (topic[subscription].consumers > 0 && !model::is_scalable(name)) return failed_reply(412);
    std::erase_if(topic.subscriptions, [&](const FakeSubscription& one) { return one.name == subscription; });
    removed.push_back(name.substr(name.rfind('/') + 1) + " " + subscription);
    return {.status = 204};
  }
  return failed_reply(404);
}

cleanup::Get FakeCluster::async_get() {
  return [this](const std::string& path) { return delayed_reply_to(path.substr(0, path.find('?'))); };
}

boost::asio::awaitable<cleanup::Reply> FakeCluster::delayed_reply_to(std::string path) {
  co_await pass_steps(choose_delay());
  cleanup::Reply reply = reply_to(path);
  co_await pass_steps(choose_delay());
  co_return reply;
}

boost::asio::awaitable<void> FakeCluster::pass_steps(int steps) {
  if (steps == 0) co_return;
  boost::asio::steady_timer timer(io_, boost::asio::steady_timer::time_point::max());
  in_flight_.emplace(step_ + steps, &timer);
  boost::system::error_code cancelled;
  co_await timer.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, cancelled));
}

void FakeCluster::wait_steps(int steps) { wait_for_completion(pass_steps(steps)); }

void FakeCluster::with_delays(const std::function<void()>& work) {
  bool is_done = false;
  scheduler_.for_each(2, 2, [&](std::size_t task) {
    if (task == 0) {
      work();
      is_done = true;
      return;
    }
    while (true) {
      // Waiting for I/O puts this task behind the others that can run.
      wait_for_completion(pass_steps(0));
      scheduler_.wait_until([&] { return is_done || !in_flight_.empty(); });
      if (is_done) return;
      step_ = in_flight_.begin()->first;
      in_flight_.extract(in_flight_.begin()).mapped()->cancel();
    }
  });
}

Result<std::string> FakeCluster::broker_metric(const std::string& /*broker*/, std::string_view name) {
  std::string lines;
  if (!has_metrics) return lines;
  for (const FakeSubscription& one : topics.at(kScalableOrders).subscriptions) {
    lines += fmt::format("{}topic=\"segment://acme/shop/orders/0000-ffff-0\",subscription=\"{}\"}} {}\n", name,
                         one.name, one.flow_ms);
  }
  return lines;
}

cleanup::Reply FakeCluster::reply_to(const std::string& path) {
  requests_.push_back(path);
  before_get(path);
  for (const auto& [suffix, reply] : replies) {
    if (path.ends_with(suffix)) return reply;
  }
  if (path == "/admin/v2/clusters") return successful_reply(R"(["fake"])");
  if (path == "/admin/v2/brokers/version") return successful_reply("4.0.7");
  if (path.starts_with("/admin/v2/namespaces/acme/")) return successful_reply(R"({"replication_clusters":["fake"]})");
  if (path == "/admin/v2/brokers/configuration/runtime") {
    const auto format_setting = [](const auto& entry) {
      return fmt::format(R"("{}":"{}")", entry.first, entry.second);
    };
    return successful_reply("{" + comma_separated(configuration, format_setting) + "}");
  }
  if (path == "/admin/v2/persistent/acme/shop") {
    const auto format_name = [](const auto& entry) { return '"' + entry.first + '"'; };
    return successful_reply("[" + comma_separated(topics, format_name) + "]");
  }
  if (path == "/admin/v2/persistent/acme/shop/orders/partitions")
    return successful_reply(fmt::format(R"({{"partitions":{}}})", topics.size()));
  for (auto& [name, topic] : topics) {
    const std::string base = admin_path_of(topic);
    if (path == base) return successful_reply(segment_layout_json(topic));
    if (path == base + "/internal-info") return successful_reply(internal_info_json(topic));
    if (path == base + "/stats" || path == base + "/segments/0/stats") return successful_reply(stats_json(topic));
    if (path == base + "/internalStats") {
      topic.is_unloaded = false;
      return successful_reply(internal_stats_json(topic, ago(2 * kDay)));
    }
  }
  return failed_reply(404);
}

}  // namespace tidemark::testing
