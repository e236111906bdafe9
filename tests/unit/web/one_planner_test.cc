// On generated clusters, every step, page and selection must show the members and bytes of its printed command's plan.
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "advice/advice.h"
#include "daemon/cli/selection_options.h"
#include "plan/plan.h"
#include "plan/removable.h"
#include "report/explanation.h"
#include "support/catch.h"
#include "unit/detector/forecast/test_cluster.h"
#include "web/endpoints.h"

namespace one_planner_test {

using namespace tidemark;
using namespace tidemark::testing;
using forecast_test::TestCursor;
using forecast_test::TestTopic;

namespace {

const std::array<std::string, 7> kNames{"web-6tqg7r5tvm-blgsd",
                                        "web-6tqg7r5tvm-x2k9p",
                                        "web-7f9c8d6b5d-m4wzq",
                                        "api-5c9d8b7f4d-q7x2z",
                                        "audit",
                                        "billing",
                                        "export"};

class Generator {
 public:
  explicit Generator(unsigned seed) : random_(seed) {}

  int roll(int count) { return static_cast<int>(random_() % static_cast<unsigned>(count)); }

  TestTopic topic(const std::string& name) {
    TestTopic spec{.name = name, .gb_per_day = 0.6, .backlog_days = {}};
    for (const std::string& subscription : kNames) {
      if (roll(3) > 0) spec.other_cursors.push_back(cursor(subscription));
    }
    if (roll(6) == 0) {
      spec.other_cursors.push_back({"reader-1", static_cast<double>(roll(20)), [](model::CursorView& reader) {
                                      reader.kind = model::CursorKind::kReader;
                                      reader.consumers = 1;
                                    }});
    }
    if (roll(4) == 0) spec.edit_ledger = [](model::Ledger& ledger) { ledger.offloaded = ledger.id < 40; };
    return spec;
  }

 private:
  // The subscription is abandoned, idle, just left, suspect, connected or kept.
  TestCursor cursor(const std::string& name) {
    const int kind = roll(9);
    const int days = kind == 3 ? 1 + roll(5) : 9 + roll(12);
    const TimeMs used_ms = kStart - (kind == 4 ? 21 * kMinute : days * kDay);
    return {name, static_cast<double>(days), [=](model::CursorView& view) {
              view.type = kind == 5 ? "None" : "Shared";
              if (kind != 5) view.flow_ms = view.mark_delete_advanced_ms = used_ms;
              if (kind == 6) view.consumers = 1;
              if (kind == 7) view.properties["tidemark.keep"] = "read once a year";
            }};
  }

  std::mt19937 random_;
};

class Scanned {
 public:
  explicit Scanned(Generator& generator) {
    cluster_.topic.epoch_started_ms =
        kStart - std::array{5 * kMinute, 2 * kHour, 30 * kDay}.at(static_cast<std::size_t>(generator.roll(3)));
    cluster_.topics.clear();
    for (const char* name : {"orders", "clicks-partition-0", "clicks-partition-1", "carts"})
      cluster_.topics.push_back(generator.topic(name));
    poll.evaluation = std::make_shared<Evaluated>(cluster_.scan());
    poll.snapshot = std::make_shared<model::Snapshot>(cluster_.snapshot.with_marks());
    poll.details = std::make_shared<monitor::PollDetails>();
  }

  // Parses a printed command, and writes its plan.
  plan::Plan plan_of(std::string command) const {
    std::erase(command, '\'');
    daemon::SelectionArguments arguments;
    plan::PlanOptions options;
    std::istringstream words(command);
    const auto next = [&] { return *std::istream_iterator<std::string>(words); };
    for (std::string word; words >> word;) {
      if (word == "--namespace") arguments.namespaces.push_back(next());
      if (word == "--topic") arguments.topics.push_back(next());
      if (word == "--group") arguments.groups.push_back(next());
      if (word == "--include-idle") arguments.includes_idle = true;
      if (word == "--subscription") arguments.subscriptions.push_back(next());
      if (word == "--select") arguments.members.push_back({next(), next()});
      if (word == "--skip-in-use") options.skips_in_use = true;
    }
    options.selection = daemon::parse_selection_for_removal(arguments).value();
    options.require_metadata = false;
    plan::Plan written = plan::make_plan(*poll.snapshot, *poll.evaluation, options);
    REQUIRE(written.frees().bytes == deleted_bytes(written));
    return written;
  }

  YAML::Node get(http::ServerResponse (*endpoint)(const monitor::PollResult&, web::Query&),
                 const std::string& parameters) const {
    web::Query query(parameters);
    const http::ServerResponse response = endpoint(poll, query);
    REQUIRE(response.status == 200);
    return YAML::Load(*response.body);  // JSON is YAML
  }

  monitor::PollResult poll;

 private:
  // Shares nothing with the product: the broker deletes the ledgers before the slowest durable cursor that remains.
  std::int64_t deleted_bytes(const plan::Plan& written) const {
    std::set<std::pair<std::string, std::string>> removed;
    for (const plan::PlannedRemoval* removal : written.removals()) {
      for (const plan::PlannedCursor& cursor : removal->cursors) removed.emplace(cursor.topic, removal->subscription);
    }
    std::int64_t bytes = 0;
    for (const auto& topic : cluster_.snapshot.topics) {
      std::int64_t before = INT64_MAX;
      std::int64_t after = INT64_MAX;
      for (const model::CursorView& cursor : topic->cursors) {
        if (cursor.kind == model::CursorKind::kReader) continue;
        before = std::min(before, cursor.mark_delete->ledger_id);
        if (!removed.contains({topic->name, cursor.name})) after = std::min(after, cursor.mark_delete->ledger_id);
      }
      for (const model::Ledger& ledger : topic->ledgers.list())
        bytes += ledger.id >= before && ledger.id < after ? ledger.bytes.value() : 0;
    }
    return bytes;
  }

  forecast_test::TestCluster cluster_;
};

// How often each kind of comparison was made, so that the test cannot pass on empty plans.
using Reached = std::map<std::string, int>;

void check_steps(const Scanned& scan, Reached& reached) {
  for (const advice::Action& step : advice::advise(web::make_advice_input(scan.poll)).actions) {
    if (step.remedy.effect != advice::Effect::kRemoves || !step.outcome) continue;
    INFO(step.remedy.command.text());
    CHECK(step.outcome->freed == scan.plan_of(step.remedy.command.text()).frees());
    reached["step"] += step.outcome->freed.has_data() ? 1 : 0;
  }
}

// Returns the plan of the command, or an empty one if there is no command.
plan::Plan check_dialog(const Scanned& scan, const std::string& parameters, Reached& reached) {
  INFO(parameters);
  const YAML::Node dialog = scan.get(web::get_plan_command, parameters);
  if (dialog["command"].IsNull()) return {};
  plan::Plan written = scan.plan_of(dialog["command"].Scalar());
  const YAML::Node shown = dialog["plan"];
  CHECK(shown["subscriptions"].as<std::size_t>() == written.removals().size());
  CHECK(shown["frees_bytes"].as<std::int64_t>() == written.frees().bytes);
  CHECK(shown["frees_offloaded_bytes"].as<std::int64_t>() == written.frees().offloaded_bytes);
  for (const YAML::Node& skip : shown["skipped"]) {
    CHECK(std::ranges::none_of(written.removals(), [&](const plan::PlannedRemoval* removal) {
      return removal->topic == skip["topic"].Scalar() && removal->subscription == skip["subscription"].Scalar();
    }));
    reached["protection"] += skip["reason"].Scalar().starts_with("protected") ? 1 : 0;
    ++reached["skip"];
  }
  reached["tiered storage"] += written.frees().offloaded_bytes > 0 ? 1 : 0;
  return written;
}

void check_topic_page(const Scanned& scan, const std::string& parameters, Reached& reached) {
  INFO(parameters);
  const plan::Plan written = check_dialog(scan, parameters, reached);
  const YAML::Node page = scan.get(web::get_topic, parameters + "&ignore_missing=true");
  if (page["selection"].IsNull()) {
    CHECK(written.groups.empty());
    return;
  }
  CHECK(page["selection"]["removable"].as<std::size_t>() == written.removals().size());
  CHECK(page["selection"]["all_partitions"]["frees_bytes"].as<std::int64_t>() == written.frees().bytes);
  reached["ticks"] += written.frees().has_data() ? 1 : 0;
  if (parameters.find("search=web-") == std::string::npos) return;
  for (const plan::PlannedRemoval* removal : written.removals()) CHECK(removal->subscription.starts_with("web-"));
}

void check_groups(const Scanned& scan, Reached& reached) {
  const advice::Situation situation = web::make_advice_input(scan.poll);
  const plan::Plan whole = scan.plan_of("tidemark plan");
  std::size_t listed = 0;
  for (const results::Group& group : plan::Removable(situation.snapshot, situation.evaluation).ranked_groups({})) {
    listed += group.listed;
    const report::Explanation explanation = report::explain(situation, group, std::nullopt);
    if (explanation.commands.empty() || !explanation.commands[0].starts_with("tidemark plan")) continue;
    INFO(explanation.commands[0]);
    const plan::Plan written = scan.plan_of(explanation.commands[0]);
    if (!written.frees().has_data()) continue;
    // The last size that the explanation gives must be that of its command.
    std::string last;
    for (const auto* sentences : {&explanation.details, &explanation.remedy}) {
      for (const std::string& sentence : *sentences) {
        if (sentence.starts_with("Removing ") || sentence.starts_with("The plan lists")) last = sentence;
      }
    }
    INFO(last);
    CHECK(last.find("frees " + to_text(written.frees()) + ".") != std::string::npos);
    ++reached["group"];
  }
  CHECK(listed == whole.removals().size());
}

std::set<std::pair<std::string, std::string>> members_of(const plan::Plan& written, std::string_view group) {
  std::set<std::pair<std::string, std::string>> members;
  for (const plan::PlannedRemoval* removal : written.removals()) {
    if (group.empty() || removal->group == group) members.emplace(removal->topic, removal->subscription);
  }
  return members;
}

void check_group_option(const Scanned& scan, Reached& reached) {
  const auto listed_by = [&](const std::string& command) { return members_of(scan.plan_of(command), {}); };
  const auto inactive = listed_by("tidemark plan --group web-*");
  const auto with_idle = listed_by("tidemark plan --group web-* --include-idle");
  const plan::Plan whole = scan.plan_of("tidemark plan");
  auto by_default = members_of(whole, "web-*");
  CHECK(std::ranges::includes(inactive, by_default));
  // A reader can need the ledgers that all removals free together, but none that the group's removal frees.
  for (const plan::SkippedSubscription& one : whole.skipped) {
    if (one.reason.ends_with(descriptor_of(model::Protection::kReader).reason))
      by_default.emplace(model::without_partition(one.topic), one.subscription);
  }
  CHECK(std::ranges::includes(by_default, inactive));
  CHECK(with_idle == listed_by("tidemark plan --subscription web-{id}"));
  reached["idle member"] += with_idle.size() > inactive.size() ? 1 : 0;
  for (const std::string topic : {"acme/orders/orders", "acme/carts/carts"}) {
    const YAML::Node dialog = scan.get(web::get_plan_command, "group=web-*&topic=" + topic);
    if (dialog["command"].IsNull()) continue;
    const std::string& command = dialog["command"].Scalar();
    INFO(command);
    CHECK(command.find("--group 'web-*'") != std::string::npos);
    CHECK(listed_by(command) == listed_by("tidemark plan --subscription web-{id} --topic " + topic));
    ++reached[command.find("--include-idle") == std::string::npos ? "only --group" : "--include-idle"];
  }
}

}  // namespace

TEST_CASE("every step, page and selection shows the plan of its printed command") {
  Reached reached;
  for (unsigned seed = 1; seed <= 60; ++seed) {
    INFO("seed " << seed);
    Generator generator(seed);
    const Scanned scan(generator);
    check_steps(scan, reached);
    check_groups(scan, reached);
    check_group_option(scan, reached);
    for (const char* page : {"", "namespace=acme/clicks", "group=web-*", "search=web", "state=idle,suspect"})
      check_dialog(scan, page, reached);
    for (const std::string topic : {"topic=acme/orders/orders", "topic=acme/clicks/clicks"}) {
      std::string ticks;
      for (const std::string& name : kNames) ticks += generator.roll(4) > 0 ? "&remove=" + name : "";
      if (!ticks.empty()) check_topic_page(scan, topic + ticks, reached);
      check_topic_page(scan, topic + "&candidates=true&keep=audit", reached);
      check_topic_page(scan, topic + "&candidates=true&search=web-", reached);
    }
  }
  for (const char* kind : {"step", "group", "ticks", "skip", "protection", "tiered storage", "idle member",
                           "only --group", "--include-idle"}) {
    INFO(kind);
    CHECK(reached[kind] >= 10);
  }
}

}  // namespace one_planner_test
