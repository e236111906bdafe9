#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "base/time.h"
#include "exporter/cardinality_limiter.h"
#include "exporter/cluster_metrics.h"
#include "exporter/notice_tickets.h"
#include "exporter/owner_labels.h"
#include "model/finding.h"
#include "model/protection.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"
#include "model/states.h"
#include "support/catch.h"
#include "unit/exporter/metrics_text.h"
#include "unit/report/samples.h"

namespace removal_metrics_test {
namespace {

using namespace tidemark;
using exporter::NoticeTicket;
using report_samples::kDay;
using report_samples::MetricsText;
using Cursors = std::vector<model::CursorVerdict>;
using Series = std::map<std::string, double>;

constexpr TimeMs kDue = 1'800'680'400'000;  // 2027-01-23T05:00:00Z
constexpr TimeMs kHour = kDay / 24;

// Returns an abandoned subscription in shop/eu with a backlog of 42 entries. Its group is its name.
model::CursorVerdict announced(const std::string& topic, const std::string& name, OptionalTime due_ms = kDue,
                               const std::string& owner = "payments") {
  auto cursor = report_samples::cursor("persistent://shop/eu/" + topic, name, model::State::kAbandoned);
  cursor.notice_due_ms = due_ms;
  cursor.owner = owner;
  return cursor;
}

// The tickets' namespaces are not valid afterward.
std::vector<NoticeTicket> tickets_of(const Cursors& cursors, std::size_t max_groups = 100) {
  return exporter::find_notice_tickets(model::Snapshot{}, report_samples::evaluation_of(cursors), max_groups);
}

// The group, the owner, the due time and the names of each ticket.
using Outline = std::vector<std::tuple<std::string, std::string, TimeMs, std::string>>;

Outline outline_of(const std::vector<NoticeTicket>& tickets) {
  Outline outline;
  for (const NoticeTicket& one : tickets) outline.emplace_back(one.group, one.owner, one.due_ms, one.name_list);
  return outline;
}

MetricsText metrics_of(const results::Evaluation& evaluation) {
  const model::Snapshot snapshot{};
  exporter::CardinalityLimiter limiter;
  return MetricsText(
      exporter::render_cluster_metrics({{.snapshot = &snapshot, .evaluation = &evaluation, .limiter = &limiter}}, {}));
}

}  // namespace

TEST_CASE("a ticket adds up the announced members of a group, and keeps only those") {
  Cursors members{announced("orders", "web-1"), announced("clicks", "web-2"),
                  announced("orders", "web-3", /*due_ms=*/std::nullopt)};
  for (model::CursorVerdict& member : members) member.group = "web-*";
  members[1].backlog_age_ms = 12 * kDay;
  const std::vector<NoticeTicket> tickets = tickets_of(members);
  REQUIRE(outline_of(tickets) == Outline{{"web-*", "payments", kDue, "web-1, web-2"}});
  CHECK(tickets[0].subscriptions == 2);
  CHECK(tickets[0].backlog_entries == 84);
  CHECK(tickets[0].backlog_age_ms == 12 * kDay);
  CHECK(tickets[0].topic_list == "clicks, orders");
  CHECK(tickets[0].keep_command ==
        "pulsar-admin namespaces set-properties shop/eu "
        "-p 'tidemark.keep:clicks:web-2=REASON' -p 'tidemark.keep:orders:web-1=REASON'");
}

TEST_CASE("a later notice for a group, or another owner, gets its own ticket") {
  CHECK(outline_of(tickets_of({announced("a", "job"), announced("b", "job", kDue + kHour),
                               announced("c", "job", kDue, /*owner=*/"search")})) ==
        Outline{{"job", "payments", kDue, "job"},
                {"job", "search", kDue, "job"},
                {"job", "payments", kDue + kHour, "job"}});
}

TEST_CASE("a partitioned subscription has a ticket only if the notice covers every partition") {
  const std::vector<NoticeTicket> tickets =
      tickets_of({announced("orders-partition-0", "all"), announced("orders-partition-1", "all"),
                  announced("orders-partition-0", "half"), announced("orders-partition-1", "half", std::nullopt)});
  REQUIRE(outline_of(tickets) == Outline{{"all", "payments", kDue, "all"}});
  CHECK(tickets[0].subscriptions == 1);
  CHECK(tickets[0].topic_list == "orders");
}

TEST_CASE("an announced subscription has a ticket although it is empty or its finding is muted") {
  model::CursorVerdict cursor = announced("orders", "job");
  SECTION("empty") {
    cursor.state = model::State::kUnused;
    cursor.pinned_bytes = cursor.backlog_entries = 0;
  }
  SECTION("protected") { cursor.protection = model::Protection::kReplicated; }
  SECTION("silenced for one rule") { cursor.rule_silence = model::Silence{.reason = "known", .until_ms = {}}; }
  SECTION("not readable") {
    cursor.state = model::State::kUnknown;
    cursor.last_state = model::State::kAbandoned;
  }
  CHECK(tickets_of({cursor}).size() == 1);
}

TEST_CASE("a ticket has a backlog of zero only if every backlog was read") {
  Cursors members{announced("a", "job"), announced("b", "job")};
  members[0].backlog_entries = members[1].backlog_entries = 0;
  CHECK(tickets_of(members).at(0).backlog_entries == 0);
  members[1].backlog_entries = std::nullopt;
  CHECK(tickets_of(members).at(0).backlog_entries == std::nullopt);
  members[0].backlog_entries = 5;
  CHECK(tickets_of(members).at(0).backlog_entries == 5);
}

TEST_CASE("groups beyond the limit share a ticket per owner and day") {
  const Cursors cursors{announced("a", "first"), announced("a", "second", kDue + kHour),
                        announced("a", "third", kDue + (2 * kHour)), announced("a", "next-day", kDue + kDay),
                        announced("a", "foreign", kDue + (3 * kHour), /*owner=*/"search")};
  const std::vector<NoticeTicket> tickets = tickets_of(cursors, /*max_groups=*/1);
  REQUIRE(outline_of(tickets) == Outline{{"first", "payments", kDue, "first"},
                                         {"", "payments", kDue + kHour, "second, third"},
                                         {"", "search", kDue + (3 * kHour), "foreign"},
                                         {"", "payments", kDue + kDay, "next-day"}});
  CHECK(tickets[1].keep_command.ends_with("-p 'tidemark.keep:a:second=REASON' -p 'tidemark.keep:a:third=REASON'"));
}

TEST_CASE("owners beyond the limit share a ticket, which lists ten topics") {
  Cursors cursors;
  for (std::size_t i = 0; i < exporter::OwnerLabels::kMaxOwners + 12; ++i) {
    const std::string number = std::to_string(10'000 + i);
    cursors.push_back(announced("t" + number, "job", kDue, /*owner=*/number));
  }
  const std::vector<NoticeTicket> tickets = tickets_of(cursors, /*max_groups=*/0);
  REQUIRE(tickets.size() == exporter::OwnerLabels::kMaxOwners + 1);
  CHECK(tickets.front().owner.empty());
  CHECK(tickets.front().subscriptions == 12);
  CHECK(tickets.front().topic_list.ends_with("t11008, t11009 and 2 more"));
  CHECK(tickets.front().keep_command.ends_with("shop/eu -p 'tidemark.keep:t110*:job=REASON'"));
}

TEST_CASE("the exported keep command keeps the backslash with which it quotes an apostrophe") {
  const MetricsText metrics = metrics_of(report_samples::evaluation_of({announced("orders", "it's")}));
  // The text format itself writes one backslash as two.
  CHECK(metrics.series_of("tidemark_notice_info") ==
        Series{{R"(tenant="shop",pulsar_namespace="shop/eu",group="it's",subscription_owner="payments",)"
                R"(due="2027-01-23T05:00:00Z",topics="orders",subscriptions="it's",keep_command="pulsar-admin )"
                R"(namespaces set-properties shop/eu -p 'tidemark.keep:orders:it'\\''s=REASON'")",
                1}});
}

TEST_CASE("an owner's removal counters start at zero before its first removal") {
  results::Evaluation evaluation = report_samples::evaluation_of({announced("orders", "job", /*due_ms=*/std::nullopt)});
  evaluation.removals.by_owner["search"] = {.subscriptions = 3, .freed_bytes = 700};
  const MetricsText metrics = metrics_of(evaluation);
  CHECK(metrics.types.at("tidemark_freed_bytes_total") == "counter");
  CHECK(metrics["tidemark_freed_bytes_total"] == 0);
  CHECK(metrics.series_of("tidemark_freed_bytes_total") ==
        Series{{R"(subscription_owner="payments")", 0}, {R"(subscription_owner="search")", 700}});
  CHECK(metrics.series_of("tidemark_removed_subscriptions_total") ==
        Series{{R"(subscription_owner="payments")", 0}, {R"(subscription_owner="search")", 3}});
}

}  // namespace removal_metrics_test
