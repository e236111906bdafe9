// The field `removals` of GET /api/v1/overview
#include "model/results/removals.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/json/json_writer.h"
#include "base/time.h"
#include "model/results/evaluation.h"
#include "model/results/subscription.h"
#include "web/endpoints.h"

namespace tidemark::web {
namespace {

constexpr std::size_t kMaxRemovalOwners = 1000;

struct RemovalsAndNotices {
  void add_notice(TimeMs due_ms) {
    ++announced;
    first_due_ms = earlier_of(first_due_ms, due_ms);
  }

  results::RemovalCount removed;
  std::int64_t announced = 0;
  OptionalTime first_due_ms = {};
};

void write_removal_counts(formats::JsonWriter& json, const RemovalsAndNotices& counts) {
  json.member("removed", counts.removed.subscriptions);
  json.member("freed_bytes", counts.removed.freed_bytes);
  json.member("announced", counts.announced);
  json.member("notice_due_ms", counts.first_due_ms);
}

}  // namespace

void write_removals(formats::JsonWriter& json, const results::Evaluation& evaluation) {
  RemovalsAndNotices total{.removed = evaluation.removals.total()};
  std::map<std::string, RemovalsAndNotices> by_owner;
  for (const auto& [owner, count] : evaluation.removals.by_owner) by_owner[owner].removed = count;
  evaluation.for_each_subscription({.leftovers = true}, [&](const results::Subscription& one) {
    if (!one.notice_due_ms) return;
    total.add_notice(*one.notice_due_ms);
    by_owner[one.owner.value_or("")].add_notice(*one.notice_due_ms);
  });
  std::vector<std::pair<std::string, RemovalsAndNotices>> owners(by_owner.begin(), by_owner.end());
  std::ranges::stable_sort(owners, {}, [](const auto& owner) {
    return std::tuple(owner.second.first_due_ms.value_or(INT64_MAX), -owner.second.removed.freed_bytes);
  });
  owners.resize(std::min(owners.size(), kMaxRemovalOwners));

  json.object("removals", [&] {
    json.member("since_ms", evaluation.removals.since_ms);
    json.object("total", [&] { write_removal_counts(json, total); });
    json.objects("owners", owners, [&](const auto& owner) {
      json.member("name", formats::or_null(owner.first));
      write_removal_counts(json, owner.second);
    });
  });
}

}  // namespace tidemark::web
