#include "cleanup/apply/executor.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <random>

#include "support/catch.h"
#include "unit/builders/subscription_builder.h"
#include "unit/cleanup/fake_cluster.h"

namespace executor_test {

using namespace tidemark;
using namespace tidemark::cleanup;
using namespace tidemark::plan;
using namespace tidemark::testing;
using namespace std::chrono_literals;
using Names = std::vector<std::string>;

namespace {

// A cleanup at ten removals per second, on the fake cluster's clock.
struct Run {
  Run() {
    plan.created_ms = cluster.ago(kDay);
    plan.cluster = "fake";
    write.bookies = {GuardResult::safe()};
    write.deletions_per_second = 10;
    plan.groups.emplace_back();
    options.rules = [this]() -> Result<const Rules*> { return &rules; };
    options.is_interrupted = [] { return false; };
    options.report = [this](const plan::PlannedRemoval& removal, const Outcome& outcome) {
      outcomes.insert_or_assign(removal.subscription, outcome);
      reported.push_back(fmt::format("{} {} {}", removal.topic, removal.subscription, outcome.event()));
    };
  }

  // Adds abandoned subscriptions to each partition of kOrders, and approves them. 0 partitions means a plain topic.
  void add_leaks(const Names& names, int partitions = 0, const std::string& topic = kOrders) {
    Names topics;
    for (int i = 0; i < partitions; ++i) topics.push_back(fmt::format("{}-partition-{}", topic, i));
    if (topics.empty()) topics.push_back(topic);
    for (const std::string& partition : topics) {
      FakeTopic& added = cluster.add_topic(partition);
      for (const std::string& name : names) added.subscriptions.push_back(cluster.abandoned(name));
    }
    for (const std::string& name : names) members().push_back(cluster.plan_removal(topic, name));
  }

  std::vector<plan::PlannedRemoval>& members() { return plan.groups.front().members; }
  FakeTopic& orders() { return cluster.topics.at(kOrders); }
  FakeTopic& partition(int number) { return cluster.topics.at(fmt::format("{}-partition-{}", kOrders, number)); }

  void delay_requests(const std::string& suffix, Duration delay) {
    cluster.before_get = [this, suffix, delay](const std::string& path) {
      if (path.ends_with(suffix)) cluster.steady_now += delay;
    };
  }

  // Calls `change` once, after the first DELETE has succeeded.
  void after_first_removal(const std::function<void()>& change) {
    send_delete = [this, change](const std::string& path) {
      Reply reply = cluster.send_delete(path);
      if (reply.ok() && cluster.removed.size() == 1) change();
      return reply;
    };
  }

  plan::Approvals approvals() const {
    return plan::Approvals()
        .with(plan.removals(), Answer::kApproved)
        .with(unapproved, Answer::kNone)
        .with_confirmation(confirmed);
  }

  ExecuteSummary dry_run() {
    REQUIRE(reader.connect(plan, rules.namespaces).has_value());
    Observations observations(plan);
    return execute(plan, approvals(), plan.removals(), reader, options, observations);
  }

  ExecuteSummary apply() {
    AuditLog audit = AuditLog::open(audit_path, "http://broker:8080").value();
    write.send_delete = [this](Permit /*permit*/, const std::string& path, const std::function<bool()>& may_send) {
      before_delete();
      return may_send() ? send_delete(path) : Reply{};
    };
    write.audit = &audit;
    options.write = &write;
    ExecuteSummary summary = dry_run();
    options.write = nullptr;
    return summary;
  }

  Names audit_events() const {
    constexpr std::string_view kKey = R"("event":")";
    Names events;
    std::ifstream file(audit_path);
    for (std::string line; std::getline(file, line);) {
      const std::size_t start = line.find(kKey) + kKey.size();
      events.push_back(line.substr(start, line.find('"', start) - start));
    }
    return events;
  }

  TemporaryFolder folder;
  std::string audit_path = folder.path / "plan.yaml.audit.jsonl";
  FakeCluster cluster;
  ClusterReader reader{cluster};
  plan::Plan plan;
  // These two point into `plan`, so set them after the last add_leaks().
  plan::Removals unapproved;
  std::map<const plan::PlannedRemoval*, plan::Confirmed> confirmed;
  Rules rules;
  ExecuteOptions options;
  WriteAccess write;
  std::function<Reply(const std::string&)> send_delete = [this](const std::string& path) {
    return cluster.send_delete(path);
  };
  std::function<void()> before_delete = [] {};  // called while the request waits for its connection
  std::map<std::string, Outcome> outcomes;      // by subscription
  Names reported;
};

// A job that has the subscription "close" on three topics, which the cleanup processes in this order.
struct Job : Run {
  Job() {
    for (const char* topic : {"invoices", "payments", "refunds"})
      add_leaks({"close"}, /*partitions=*/0, in_shop(topic));
  }

  static std::string in_shop(std::string_view topic) { return fmt::format("persistent://acme/shop/{}", topic); }
  FakeTopic& topic(std::string_view name) { return cluster.topics.at(in_shop(name)); }

  // Makes the daemon's history show a consumer on that topic an hour ago.
  void record_consumer(std::string_view name) {
    SubscriptionBuilder daemon;
    daemon.topic.name = in_shop(name);
    daemon.cursor.name = "close";
    daemon.history.adjust_to_clock({.at_ms = cluster.ago(kHour)});
    daemon.poll(cluster.ago(kHour), {.consumers = 1});
    daemon.poll(cluster.ago(kHour - kMinute));
    rules.history = RecordedActivity(daemon.history);
  }
};

Names numbered(int count) {
  Names names;
  for (int i = 0; i < count; ++i) names.push_back(fmt::format("web-{}", i));
  return names;
}

// Many topics, on a cluster whose requests take a random time.
struct Crowd : Run {
  explicit Crowd(unsigned seed) : random(seed) {
    write.deletions_per_second = 100;
    cluster.choose_delay = [this] { return random() % 20 == 0 ? 200 : 1 + static_cast<int>(random() % 10); };
    before_delete = [this] { cluster.wait_steps(cluster.choose_delay()); };
    send_delete = [this](const std::string& path) {
      max_deletes = std::max(max_deletes, ++deletes);
      const auto fault = std::ranges::find_if(
          delete_faults, [&](const auto& one) { return path.find(one.first) != std::string::npos; });
      Reply reply = fault != delete_faults.end() ? fault->second : cluster.send_delete(path);
      after_delete();
      cluster.wait_steps(cluster.choose_delay());
      --deletes;
      return reply;
    };
  }

  static std::string topic(std::size_t number) { return Job::in_shop(fmt::format("t{:02}", number)); }
  void add_topics(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) add_leaks({"close"}, /*partitions=*/0, topic(i));
  }
  ExecuteSummary apply_with_delays() {
    ExecuteSummary summary;
    cluster.with_delays([&] { summary = apply(); });
    return summary;
  }

  std::mt19937 random;
  std::map<std::string, Reply> delete_faults;  // by a part of the path
  std::function<void()> after_delete = [] {};  // called when the cluster has handled a DELETE
  std::size_t deletes = 0;                     // in flight
  std::size_t max_deletes = 0;
};

// Gives each topic its own name and a shared one, and one in three a use or a failure.
void add_random_topics(Crowd& run, unsigned seed) {
  std::mt19937 random(seed);
  for (std::size_t i = 0; i < 24; ++i) {
    const std::string own = fmt::format("own-{}", i);
    const std::string shared = fmt::format("shared-{}", random() % 6);
    const std::string local = fmt::format("/t{:02}/", i);
    run.add_leaks({shared, own}, /*partitions=*/0, Crowd::topic(i));
    FakeTopic& topic = run.cluster.topics.at(Crowd::topic(i));
    const auto fault = random() % 24;
    if (fault == 0) topic[shared].consumers = 1;
    if (fault == 1) topic[own].flow_ms = run.cluster.ago(kHour);
    if (fault == 2) run.cluster.fail(local + "stats", 500);
    if (fault == 3) run.cluster.fail(local + "retention", 500);
    if (fault == 4) run.cluster.fail(local + "ledger/19/entry/99", 500);
    if (fault == 5) run.delete_faults[local] = failed_reply(500);
    if (fault == 6) run.delete_faults[local] = Reply{.status = 204};
    if (fault == 7) topic[own].properties = R"({"tidemark.keep":"audit"})";
  }
}

}  // namespace

TEST_CASE("topics that overlap have the same outcomes as one at a time, whatever is slow or fails") {
  const unsigned seed = GENERATE(range(1U, 21U));
  CAPTURE(seed);
  const auto clean_up = [&](std::size_t max_requests) {
    Crowd run(seed);
    add_random_topics(run, seed);
    run.cluster.max_requests = max_requests;
    CHECK_FALSE(run.apply_with_delays().stopped);
    CHECK((run.max_deletes > 1) == (max_requests > 1));
    std::ranges::sort(run.cluster.removed);
    return std::pair(run.cluster.removed, run.reported);
  };
  const auto [removed, reported] = clean_up(kTopicsAtOnce);
  const auto [expected_removed, expected_reported] = clean_up(1);
  CHECK(removed == expected_removed);
  CHECK(reported == expected_reported);
}

TEST_CASE("a use that only a topic's last check shows keeps the name on all later topics") {
  const unsigned seed = GENERATE(range(1U, 11U));
  CAPTURE(seed);
  Crowd run(seed);
  run.add_topics(30);
  const bool is_failure = seed % 2 == 0;
  run.after_delete = [&] {
    if (is_failure) run.cluster.fail("/t15/stats", 500);
    if (!is_failure) run.cluster.topics.at(Crowd::topic(15))["close"].consumers = 1;
  };
  run.apply_with_delays();
  REQUIRE_FALSE(run.cluster.removed.empty());
  CHECK(std::ranges::max(run.cluster.removed) < "t15");
}

TEST_CASE("a use while a topic waits for a slow one keeps the name on all later topics") {
  const unsigned seed = GENERATE(range(1U, 11U));
  CAPTURE(seed);
  Crowd run(seed);
  run.add_topics(30);
  bool is_slow = false;
  run.cluster.before_get = [&](const std::string& path) { is_slow = path.find("/t14/stats") != std::string::npos; };
  run.cluster.choose_delay = [&] {
    return std::exchange(is_slow, false) ? 5000 : 1 + static_cast<int>(run.random() % 10);
  };
  // When t14 is ready at last, the checks of the later topics have expired, and a consumer has visited t15.
  run.before_delete = [&] {
    if (run.cluster.removed.size() != 14) return;
    run.cluster.steady_now += 3s;
    run.cluster.topics.at(Crowd::topic(15))["close"].flow_ms = run.cluster.ago(kMinute);
  };
  run.apply_with_delays();
  CHECK(std::ranges::max(run.cluster.removed) == "t14 close");
}

TEST_CASE("after an interrupt, no DELETE starts, and those under way are finished and logged") {
  const unsigned seed = GENERATE(range(1U, 6U));
  CAPTURE(seed);
  Crowd run(seed);
  run.add_topics(30);
  run.options.is_interrupted = [&] { return run.cluster.removed.size() >= 12; };
  run.after_delete = [&] {
    CHECK(std::cmp_greater_equal(std::ranges::count(run.audit_events(), "removing"), run.cluster.removed.size()));
  };
  const ExecuteSummary summary = run.apply_with_delays();
  CHECK(summary.stopped);
  CHECK(run.cluster.removed.size() == 12);
  CHECK(summary.removed == 12);
  CHECK(std::ranges::count(run.audit_events(), "removed") == 12);
}

TEST_CASE("an interrupt lets a removal reach all of its partitions") {
  Run run;
  run.add_leaks({"a", "b"}, /*partitions=*/3);
  run.options.is_interrupted = [&] { return !run.cluster.removed.empty(); };
  CHECK(run.apply().removed == 1);
  CHECK(run.cluster.removed.size() == 3);
}

TEST_CASE("the rate limit holds across topics") {
  Crowd run(/*seed=*/1);
  run.add_topics(30);
  std::vector<std::chrono::steady_clock::time_point> times;
  run.before_delete = [&] { times.push_back(run.cluster.steady_now); };
  CHECK(run.apply_with_delays().removed == 30);
  for (std::size_t i = 1; i < times.size(); ++i) CHECK(times[i] - times[i - 1] >= 10ms);
}

TEST_CASE("a late question is asked while no DELETE is under way, in the order of the plan") {
  Crowd run(/*seed=*/1);
  run.add_topics(20);
  for (const char* topic : {"t09", "t10", "t17"}) {
    run.cluster.replies[fmt::format("/{}/ledger/19/entry/99", topic)] = {
        .status = 200, .message_headers = "X-Pulsar-Is-Encrypted: true\n"};
  }
  Names asked;
  run.write.confirm = [&](const std::string& topic, const plan::Warning& /*warning*/) {
    CHECK(run.deletes == 0);
    asked.push_back(topic);
    return asked.size() != 2;
  };
  CHECK(run.apply_with_delays().removed == 19);
  CHECK(asked == Names{Crowd::topic(9), Crowd::topic(10), Crowd::topic(17)});
}

TEST_CASE("a topic's copy of the namespace's policies ages, although another topic has read them again") {
  Job job;
  REQUIRE(job.reader.connect(job.plan, {}).has_value());
  const LiveTopic first = LiveTopic::read(job.reader, {&job.members()[0]}).value();
  job.cluster.steady_now += 2s;
  const LiveTopic second = LiveTopic::read(job.reader, {&job.members()[1]}).value();
  CHECK(second.has_fresh_policies());
  CHECK_FALSE(first.has_fresh_policies());
}

TEST_CASE("the policies of a topic are requested unless its namespace is proven to have none") {
  Run run;
  run.add_leaks({"gone"});
  const auto respond_with_entries = [&](int entries) {
    run.cluster.respond(
        "/__change_events/internalStats",
        fmt::format(R"({{"entriesAddedCounter":{},"numberOfEntries":0,"totalSize":0,"state":"LedgerOpened",)"
                    R"("lastConfirmedEntry":"1:-1","ledgers":[{{"ledgerId":1}}],"cursors":{{}},)"
                    R"("compactedLedger":{{"ledgerId":-1}}}})",
                    entries));
  };
  const std::string change_events = Job::in_shop("__change_events");
  run.cluster.add_topic(change_events);
  respond_with_entries(0);
  bool is_requested = true;
  SECTION("__change_events is empty") { is_requested = false; }
  SECTION("it has had a message") { respond_with_entries(1); }
  SECTION("it cannot be read") { run.cluster.fail("/__change_events/internalStats", 500); }
  SECTION("it also has partitions") { run.cluster.add_topic(change_events + "-partition-0"); }
  SECTION("it is not listed") { run.cluster.topics.erase(change_events); }
  SECTION("the broker's defaults are unknown") { run.cluster.fail("/configuration/runtime", 403); }
  CHECK(run.apply().removed == 1);
  CHECK((run.cluster.count_requests("/shadowTopics") > 0) == is_requested);
}

TEST_CASE("a batch lasts a second from the end of its read, or as long as the read") {
  struct Row {
    Duration read_time;
    int partitions;
    std::size_t batches;
  };
  const Row row = GENERATE(Row{0ms, 0, 6}, Row{900ms, 0, 6}, Row{3s, 0, 2}, Row{1s, 3, 2});
  CAPTURE(row.read_time.count(), row.partitions);
  Run run;
  run.add_leaks(numbered(55), row.partitions);
  run.delay_requests("/stats", row.read_time);
  CHECK(run.apply().removed == 55);
  const auto reads_per_batch = static_cast<std::size_t>(std::max(1, row.partitions));
  // The metadata confirms the last batch. A first read of three seconds is repeated, because it may have been paused.
  const std::size_t repeated = row.read_time >= 1s ? 1 : 0;
  CHECK(run.cluster.count_requests("/stats") == (repeated + row.batches) * reads_per_batch);
}

TEST_CASE("a subscription that is used during one batch is skipped in the next") {
  Run run;
  run.add_leaks(numbered(12));
  SECTION("with fast requests") {}
  SECTION("after a slow sample of the messages") { run.delay_requests("/entry/99", 30s); }
  run.after_first_removal([&] { run.orders()["web-10"].flow_ms = run.cluster.ago(0); });
  const ExecuteSummary summary = run.apply();
  CHECK(summary.removed == 11);
  CHECK(run.outcomes.at("web-10").kind == Outcome::kSkipped);
  CHECK(summary.storage.predicted().bytes == 0);
}

TEST_CASE("a use during a suspension is found, wherever the suspension falls") {
  const bool is_counted = GENERATE(true, false);  // A paused machine shows only as elapsed time.
  Run run;
  run.add_leaks({"a"}, /*partitions=*/2);
  bool was_suspended = false;
  const auto suspend = [&] {
    if (std::exchange(was_suspended, true)) return;
    if (is_counted) ++run.cluster.suspensions;
    if (!is_counted) run.cluster.steady_now += 15s;
    run.partition(0)["a"].flow_ms = run.cluster.ago(0);
  };
  SECTION("during the read of the topic") {
    run.cluster.before_get = [&](const std::string& path) {
      if (path.ends_with("partition-1/stats")) suspend();
    };
  }
  SECTION("just before the request is written") { run.before_delete = suspend; }
  CHECK(run.apply().skipped == 1);
  CHECK(run.cluster.removed.empty());
  CHECK(std::ranges::count(run.audit_events(), "skipped") == 2);
}

TEST_CASE("after a suspension, the rules, the policies, the functions and the namesakes are read again") {
  Job job;
  bool has_failing_rules = false;
  std::function<void()> change = [] {};
  job.options.rules = [&]() -> Result<const Rules*> {
    if (has_failing_rules) return Error{Errc::kIo, "damaged"};
    return &job.rules;
  };
  job.before_delete = [&] {
    if (job.cluster.suspensions > 0) return;
    ++job.cluster.suspensions;
    change();
  };
  std::size_t removed = 0;
  SECTION("nothing has changed") { removed = 3; }
  SECTION("the rules") {
    change = [&] { has_failing_rules = true; };
  }
  SECTION("the namespace's policies") {
    change = [&] { job.cluster.fail("/namespaces/acme/shop", 404); };
  }
  SECTION("the topic's policies") {
    change = [&] { job.cluster.fail("/retention", 500); };
  }
  SECTION("the functions") {
    change = [&] { job.cluster.fail("/functions/acme/shop", 500); };
  }
  SECTION("a namesake") {
    change = [&] { job.topic("refunds")["close"].consumers = 1; };
  }
  job.apply();
  CHECK(job.cluster.removed.size() == removed);
}

TEST_CASE("the policies of a namespace are read about once a second, however many topics it has") {
  Run run;
  for (const std::string& name : numbered(25)) run.add_leaks({name}, /*partitions=*/0, Job::in_shop(name));
  CHECK(run.apply().removed == 25);
  CHECK(run.cluster.count_requests("/namespaces/acme/shop") == 3);
}

TEST_CASE("a cleanup makes progress if every request is slow") {
  Run run;
  run.add_leaks(numbered(20));
  run.delay_requests("", GENERATE(700ms, 3000ms, 20000ms));
  CHECK(run.apply().removed == 20);
}

TEST_CASE("a subscription that has disappeared counts as removed only if the request can have removed it") {
  const auto [reply, event] = GENERATE(table<Reply, std::string>({{failed_reply(404), "gone"},
                                                                  {failed_reply(429), "gone"},
                                                                  {Reply{}, "gone"},
                                                                  {failed_reply(504), "removed"},
                                                                  {Reply{.has_lost_response = true}, "removed"}}));
  Run run;
  run.add_leaks({"a"});
  run.send_delete = [&run, sent = reply](const std::string& path) {
    run.cluster.send_delete(path);
    return sent;
  };
  run.apply();
  CHECK(run.audit_events() == Names{"removing", event});
}

TEST_CASE("a skip that the confirmation showed is counted and logged, although the checks would pass") {
  Run run;
  run.add_leaks({"a"});
  const bool is_temporary = GENERATE(false, true);
  run.confirmed[&run.members()[0]] = {.skip_reason = "1 consumer is connected", .is_skip_temporary = is_temporary};
  const ExecuteSummary summary = run.apply();
  CHECK(summary.skipped == 1);
  CHECK(summary.skipped_temporarily == (is_temporary ? 1 : 0));
  CHECK(run.audit_events() == Names{"skipped"});
}

TEST_CASE("a reader that connects during one batch is protected in the next") {
  Run run;
  run.add_leaks({"a", "b"});
  run.after_first_removal([&] {
    run.orders().subscriptions.push_back(
        {.name = "reader-0123456789", .mark_delete = model::Position{15, 0}, .consumers = 1, .is_durable = false});
    run.cluster.steady_now += 1s;
  });
  run.apply();
  CHECK(run.cluster.removed == Names{"orders a"});
}

TEST_CASE("a function's subscription is protected after another removal of the same batch") {
  Run run;
  run.add_leaks({"a", "enrich"});
  run.cluster.respond("/functions/acme/shop", R"(["f"])");
  run.cluster.respond("/functions/acme/shop/f", R"({"subName":"enrich","inputSpecs":{"acme/shop/orders":{}}})");
  run.apply();
  CHECK(run.cluster.removed == Names{"orders a"});
}

TEST_CASE("a refusal by the broker ends the batch") {
  Run run;
  run.add_leaks({"a", "connected", "visited", "d"});
  run.after_first_removal([&] {
    run.orders()["connected"].consumers = 1;
    run.orders()["visited"].flow_ms = run.cluster.ago(0);
  });
  CHECK(run.apply().skipped == 2);
  CHECK(run.cluster.removed == Names{"orders a", "orders d"});
}

TEST_CASE("HTTP 412 for a removal is a failure unless a consumer explains it") {
  Run run;
  run.add_leaks({"gone"});
  run.send_delete = [](const std::string& /*path*/) { return failed_reply(412); };
  CHECK(run.apply().failed == 1);
  CHECK(run.audit_events() == Names{"removing", "failed"});

  run.send_delete = [&](const std::string& /*path*/) {
    run.orders()["gone"].flow_ms = run.cluster.ago(0);
    return failed_reply(412);
  };
  CHECK(run.apply().skipped == 1);
}

TEST_CASE("the use of a subscription keeps its name on all topics of the namespace") {
  const std::string used = GENERATE("invoices", "refunds");
  const bool is_approved = GENERATE(true, false);
  Job job;
  job.add_leaks({"other"});
  if (!is_approved) job.unapproved = {&job.members()[used == "invoices" ? 0 : 2]};
  SECTION("a consumer is connected") { job.topic(used)["close"].consumers = 1; }
  SECTION("a consumer came and went") { job.topic(used)["close"].flow_ms = job.cluster.ago(kHour); }
  SECTION("the position has moved") { job.topic(used)["close"].mark_delete = model::Position{12, 0}; }
  SECTION("the daemon saw a consumer") { job.record_consumer(used); }
  CHECK(job.dry_run().removed == 1);
  job.apply();
  CHECK(job.cluster.removed == Names{"orders other"});
}

TEST_CASE("a namesake that is not part of the run is read too") {
  Job job;
  job.topic("refunds")["close"].consumers = 1;
  Observations observations(job.plan);
  CHECK(execute(job.plan, job.approvals(), {&job.members().front()}, job.reader, job.options, observations).skipped ==
        1);
  CHECK(job.outcomes.at("close").detail == "the same name may be in use on acme/shop/refunds: 1 consumer is connected");
}

TEST_CASE("a namesake on an unloaded topic is loaded before the first removal, but not by a dry run") {
  Job job;
  job.topic("refunds").is_unloaded = true;
  job.topic("refunds")["close"].consumers = 1;
  job.dry_run();
  CHECK(job.topic("refunds").is_unloaded);
  CHECK(job.apply().skipped == 3);
}

TEST_CASE("a use does not keep the same name in another namespace, and a silence is no use") {
  Job job;
  job.add_leaks({"close"}, /*partitions=*/0, "persistent://acme/web/clicks");
  job.cluster.topics.at("persistent://acme/web/clicks")["close"].consumers = 1;
  job.topic("refunds")["close"].properties = R"({"tidemark.keep":"audit"})";
  job.apply();
  CHECK(job.cluster.removed == Names{"invoices close", "payments close"});
}

TEST_CASE("a use that is found during the removals keeps the remaining namesakes") {
  Job job;
  SECTION("by the next check") {
    job.after_first_removal([&] { job.topic("payments")["close"].consumers = 1; });
  }
  SECTION("in a newer history") {
    job.after_first_removal([&] { job.record_consumer("refunds"); });
  }
  SECTION("by the broker") {
    job.send_delete = [&](const std::string& path) {
      if (path.find("payments") == std::string::npos) return job.cluster.send_delete(path);
      Reply reply = failed_reply(412);
      reply.is_refused_for_consumers = true;
      return reply;
    };
  }
  CHECK(job.apply().skipped == 2);
  CHECK(job.cluster.removed == Names{"invoices close"});
}

TEST_CASE("a namesake whose use cannot be read keeps the others") {
  Job job;
  std::size_t removed = 0;
  SECTION("from the start") {
    job.cluster.fail(GENERATE("refunds/internal-info", "refunds/internalStats", "refunds/stats"), 500);
  }
  SECTION("after the first removal") {
    job.after_first_removal([&] { job.cluster.fail("payments/stats", 500); });
    removed = 1;
  }
  SECTION("but unreadable messages keep only that one") {
    job.cluster.fail("invoices/ledger/19/entry/99", 500);
    removed = 2;
  }
  CHECK(job.apply().failed == 3 - removed);
  CHECK(job.cluster.removed.size() == removed);
}

TEST_CASE("dry runs read each topic once, and a removal reads no message again") {
  Job job;
  job.add_leaks({"other"});
  job.cluster.respond("/entry/99", "");
  Observations observations(job.plan);
  REQUIRE(job.reader.connect(job.plan, {}).has_value());
  REQUIRE(read_for_dry_runs(job.plan, job.plan.removals(), job.reader, job.options, observations).has_value());
  CHECK(job.cluster.count_requests("/stats") == 4);
  CHECK(job.cluster.count_requests("/internalStats") == 4);

  const std::size_t requests = job.cluster.count_requests("");
  job.cluster.steady_now += 1h;
  for (const plan::PlannedRemoval* removal : job.plan.removals())
    CHECK(execute(job.plan, job.approvals(), {removal}, job.reader, job.options, observations).removed == 1);
  CHECK(job.cluster.count_requests("") == requests);

  const std::size_t messages = job.cluster.count_requests("/entry/99");
  CHECK(job.apply().removed == 4);
  CHECK(job.cluster.count_requests("/entry/99") == messages);
  CHECK(job.cluster.count_requests("orders/stats") == 2);
  CHECK(job.cluster.count_requests("refunds/stats") == 3);  // It has namesakes.
}

TEST_CASE("a load by the cleanup does not look like an unload, but a later unload does") {
  FakeCluster cluster;
  FakeTopic& topic = cluster.add_topic(kOrders);
  topic.is_unloaded = true;
  ClusterReader reader(cluster);
  const auto stored = [&] { return reader.read_topic_metadata(kOrders).value().value(); };
  const OptionalTime modified_ms = stored().cursors.front().modified_ms;
  reader.remember_closed_cursors(kOrders, stored());
  topic.is_unloaded = GENERATE(false, true);
  topic.loaded_ms = cluster.ago(0);
  CHECK((stored().cursors.front().modified_ms != modified_ms) == topic.is_unloaded);
}

TEST_CASE("a scalable topic is read before each removal") {
  Run run;
  run.add_leaks({"a", "b", "c"}, /*partitions=*/0, kScalableOrders);
  for (plan::PlannedRemoval& member : run.members()) run.confirmed[&member].is_uninspected = true;
  // The consumer connects after the read that confirms the first removal.
  run.options.rules = [&]() -> Result<const Rules*> {
    if (!run.cluster.removed.empty()) run.cluster.topics.at(kScalableOrders)["b"].consumers = 1;
    return &run.rules;
  };
  run.apply();
  CHECK(run.cluster.removed == Names{"orders a", "orders c"});
}

TEST_CASE("a removal that outlasts its batch checks each remaining partition again") {
  Run run;
  run.add_leaks({"gone"}, /*partitions=*/3);
  run.after_first_removal([&] {
    run.cluster.steady_now += 1s;
    run.partition(2)["gone"].flow_ms = run.cluster.ago(0);
  });
  CHECK(run.apply().failed == 1);
  CHECK(run.cluster.removed == Names{"orders-partition-0 gone", "orders-partition-1 gone"});
  CHECK(run.outcomes.at("gone").detail.ends_with("already removed from 2 partitions"));
}

TEST_CASE("a failed removal is repeated only after all partitions have passed the checks again") {
  const bool is_used = GENERATE(false, true);
  Run run;
  run.add_leaks({"gone"}, /*partitions=*/2);
  run.send_delete = [&](const std::string& path) {
    if (run.cluster.delayed_requests > 0) return run.cluster.send_delete(path);
    ++run.cluster.delayed_requests;
    if (is_used) run.partition(1)["gone"].flow_ms = run.cluster.ago(0);
    Reply reply = failed_reply(503);
    reply.may_retry_delete = true;
    return reply;
  };
  run.apply();
  CHECK(run.cluster.removed.size() == (is_used ? 0 : 2));
}

TEST_CASE("a removal counts only if the subscription is gone afterward") {
  Run run;
  run.add_leaks({"gone"});
  run.send_delete = [](const std::string& /*path*/) { return Reply{.status = 204}; };
  const ExecuteSummary summary = run.apply();
  CHECK(summary.failed == 1);
  CHECK(summary.storage.predicted().bytes == 0);
  CHECK(run.audit_events() == Names{"removing", "removed", "failed"});
}

TEST_CASE("only approved subscriptions in the selected namespaces are removed") {
  Run run;
  run.add_leaks({"waiting", "approved"});
  run.unapproved = {&run.members()[0]};
  SECTION("in all namespaces") {
    CHECK(run.apply().waiting.subscriptions == 1);
    CHECK(run.cluster.removed == Names{"orders approved"});
  }
  SECTION("in an excluded namespace") {
    run.rules.namespaces.exclude = {NamePattern::compile("acme/shop").value()};
    CHECK(run.apply().skipped == 2);
  }
}

TEST_CASE("a cleanup stops before the next removal") {
  Run run;
  run.add_leaks({"a", "b"});
  std::size_t removed = 0;
  SECTION("if the audit log cannot be written") { run.audit_path = "/dev/full"; }
  SECTION("if the broker denies a removal") {
    run.send_delete = [](const std::string& /*path*/) { return failed_reply(403); };
  }
  SECTION("after an interrupt") {
    run.options.is_interrupted = [&] { return !run.cluster.removed.empty(); };
    removed = 1;
  }
  SECTION("if the daemon's history becomes unreadable") {
    run.options.rules = [&]() -> Result<const Rules*> {
      if (run.cluster.removed.empty()) return &run.rules;
      return Error{Errc::kIo, "damaged"};
    };
    removed = 1;
  }
  CHECK(run.apply().stopped);
  CHECK(run.cluster.removed.size() == removed);
}

TEST_CASE("nothing is removed if a request for the checks fails, or a bookie's guard objects") {
  Run run;
  run.add_leaks({"gone"}, /*partitions=*/2);
  SECTION("a request") {
    const std::string suffix =
        GENERATE("/partitions", "partition-1/internal-info", "partition-1/internalStats", "partition-1/stats",
                 "/entry/99", "/namespaces/acme/shop", "/retention", "/backlogQuotaMap", "/shadowTopics",
                 "/inactiveTopicPolicies", "/functions/acme/shop");
    CAPTURE(suffix);
    run.cluster.fail(suffix, 500);
    CHECK(run.apply().failed == 1);
  }
  SECTION("a bookie") {
    run.write.bookies = {GuardResult::safe(), GuardResult::unsafe("full")};
    CHECK(run.apply().skipped == 1);
  }
  CHECK(run.cluster.removed.empty());
}

TEST_CASE("a dry run reports a new caution, and a removal needs it confirmed") {
  Run run;
  run.add_leaks({"gone"});
  run.orders().loaded_ms = run.cluster.ago(kHour);
  run.write.confirm = [](const std::string& /*topic*/, const plan::Warning& /*warning*/) { return true; };
  const ExecuteSummary predicted = run.dry_run();
  CHECK(predicted.removed == 1);
  CHECK(predicted.with_unseen_caution == 1);
  const plan::Risks shown = run.outcomes.at("gone").cautions;

  const ExecuteSummary unconfirmed = run.apply();
  CHECK(unconfirmed.skipped == 1);
  CHECK(unconfirmed.with_unseen_caution == 1);

  run.confirmed[&run.members()[0]].cautions = shown;
  CHECK(run.apply().removed == 1);
}

TEST_CASE("messages that cannot be inspected need a person's answer, and another check after it") {
  Run run;
  run.add_leaks({"a", "b"});
  run.cluster.replies["/entry/99"] = {.status = 200, .message_headers = "X-Pulsar-Is-Encrypted: true\n"};
  CHECK(run.apply().skipped == 2);

  const bool answer = GENERATE(false, true);
  int questions = 0;
  run.write.confirm = [&](const std::string& /*topic*/, const plan::Warning& /*warning*/) {
    ++questions;
    run.orders()["a"].flow_ms = run.cluster.ago(0);
    return answer;
  };
  run.apply();
  CHECK(questions == 1);
  CHECK(run.cluster.removed == (answer ? Names{"orders b"} : Names{}));
}

TEST_CASE("a dry run does not load a topic") {
  Run run;
  run.add_leaks({"gone"});
  run.orders().is_unloaded = true;
  CHECK(run.dry_run().partly_checked == 1);
  CHECK(run.orders().is_unloaded);
}

TEST_CASE("the sample of messages covers the longest planned backlog") {
  Run run;
  run.add_leaks({"a", "b"});
  run.orders()["b"].mark_delete = model::Position{19, 0};
  run.members()[1] = run.cluster.plan_removal(kOrders, "b");
  run.cluster.replies["/ledger/10/entry/20"] = {.status = 200, .message_headers = "X-Pulsar-PROPERTY-REAL_TOPIC: t\n"};
  CHECK(run.apply().skipped == 2);
}

TEST_CASE("the freed bytes are predicted for all batches, and then measured") {
  Run run;
  run.add_leaks(numbered(15));
  run.orders()["web-14"].mark_delete = model::Position{15, 0};
  run.members()[14] = run.cluster.plan_removal(kOrders, "web-14");
  StorageMeter storage = run.apply().storage;
  CHECK(run.outcomes.at("web-13").frees.bytes == 5 * FakeCluster::kLedgerBytes);
  CHECK(storage.predicted().bytes == 10 * FakeCluster::kLedgerBytes);

  std::vector<model::Ledger>& ledgers = run.orders().ledgers;
  ledgers.erase(ledgers.begin(), ledgers.begin() + 9);
  CHECK_FALSE(storage.measure(run.reader));
  CHECK(storage.freed().bytes == 9 * FakeCluster::kLedgerBytes);
  ledgers.erase(ledgers.begin());
  CHECK(storage.measure(run.reader));
  CHECK(storage.freed().bytes == 10 * FakeCluster::kLedgerBytes);
}

TEST_CASE("the measurement is complete only once every topic has freed its ledgers") {
  const std::string payments = "persistent://acme/shop/payments";
  Run run;
  run.add_leaks({"a"});
  run.add_leaks({"b"}, /*partitions=*/0, payments);
  StorageMeter storage = run.apply().storage;
  const auto trim = [&](const std::string& topic) {
    std::vector<model::Ledger>& ledgers = run.cluster.topics.at(topic).ledgers;
    ledgers.erase(ledgers.begin(), ledgers.end() - 1);
  };
  trim(payments);
  CHECK_FALSE(storage.measure(run.reader));
  trim(kOrders);
  CHECK(storage.measure(run.reader));
}

TEST_CASE("HTTP 500 means that a topic is gone only if a current topic list lacks it") {
  const std::string payments = "persistent://acme/shop/payments";
  FakeCluster cluster;
  cluster.add_topic(payments);
  cluster.fail("/internal-info", 500);
  ClusterReader reader(cluster);
  const auto is_gone = [&](const std::string& topic) {
    const Result<std::optional<pulsar::InternalInfo>> metadata = reader.read_topic_metadata(topic);
    return metadata.has_value() && !metadata->has_value();
  };
  CHECK(is_gone(kOrders));
  CHECK_FALSE(is_gone(payments));
  cluster.topics.erase(payments);
  CHECK(is_gone(payments));
}

TEST_CASE("only a topic's creation time proves that this is the plan's cluster") {
  Run run;
  run.add_leaks({"gone"});
  const auto connects = [&] { return run.reader.connect(run.plan, {}).has_value(); };
  SECTION("the same cluster") {
    CHECK(connects());
    CHECK(run.reader.is_proven_plan_cluster());
  }
  SECTION("another name") {
    run.cluster.configuration["clusterName"] = "peer";
    CHECK_FALSE(connects());
  }
  SECTION("another creation time") {
    ++run.orders().created_ms;
    CHECK_FALSE(connects());
  }
  SECTION("the topic is gone") {
    run.cluster.topics.clear();
    CHECK(connects());
    CHECK_FALSE(run.reader.is_proven_plan_cluster());
  }
}

TEST_CASE("the newest compaction entry of all audit logs in a folder decides") {
  const TemporaryFolder folder;
  const auto write_entry = [&](const char* file, const char* time, std::string_view event, const char* bookie) {
    std::ofstream(folder.path / file, std::ios::app)
        << fmt::format(R"({{"time":"2025-01-01T{}:00Z","event":"{}","bookie":"{}"}})", time, event, bookie) << '\n';
  };
  write_entry("a.audit.jsonl", "12:00", kCompactEvent, "crashed");
  write_entry("b.audit.jsonl", "11:00", kCompactedEvent, "crashed");
  write_entry("a.audit.jsonl", "12:00", kCompactedEvent, "done");
  write_entry("b.audit.jsonl", "11:00", kCompactEvent, "done");
  const BookieRecords records = read_bookie_records(folder.path / "new.audit.jsonl").value();
  CHECK(records.at("crashed").has_unconfirmed_compaction);
  CHECK_FALSE(records.at("done").has_unconfirmed_compaction);
}

}  // namespace executor_test
