// Writes fail, or will with the next bookie: a ledger needs as many bookies that take writes as it is spread over. Only
// what bookies or topics say themselves counts; one whose metrics cannot be read may well take writes.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "base/units.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/rules.h"

namespace tidemark::detect::rules {
namespace {

constexpr Duration kStarting{5LL * 60000};  // a bookie that starts is unregistered for some seconds

struct Bookies {
  std::int64_t all = 0;
  std::int64_t read_only = 0;
  std::int64_t unregistered = 0;
  std::int64_t silent = 0;   // of those that take writes, as far as is known
  std::int64_t filling = 0;  // likewise: their disks fill

  std::int64_t lost() const { return read_only + unregistered; }
  std::int64_t writable() const { return all - lost(); }
};

bool fills(const ClusterCase& c, const model::BookieView& bookie) {
  const auto* outlook = outlook_of(bookie, c.evaluation.disks);
  return outlook != nullptr && outlook->fills;
}

Bookies count(const ClusterCase& c) {
  Bookies bookies;
  for (const auto& bookie : c.snapshot.bookies) {
    ++bookies.all;
    if (bookie.status == kReadOnly) {
      ++bookies.read_only;
    } else if (bookie.status == kUnregistered && c.snapshot.at_ms - bookie.status_since_ms >= kStarting.count()) {
      ++bookies.unregistered;
    } else {
      bookies.silent += bookie.reachable ? 0 : 1;
      bookies.filling += fills(c, bookie) ? 1 : 0;
    }
  }
  return bookies;
}

struct Ensemble {
  std::optional<std::int64_t> size;  // empty where none is known
  std::string too_large;             // a namespace that wants more bookies than there are: no ledger begins there
};

// The largest in use that the bookies can hold.
Ensemble largest_ensemble(const model::Snapshot& snapshot, std::int64_t bookies) {
  Ensemble largest{snapshot.defaults.ensemble, {}};
  for (const auto& [name, ns] : snapshot.namespaces) {
    if (ns.ensemble <= bookies) {
      largest.size = std::max(largest.size, ns.ensemble);
    } else if (largest.too_large.empty()) {
      largest.too_large = name;
    }
  }
  return largest;
}

struct Failing {
  std::int64_t topics = 0;
  std::string first;
};

Failing failing_topics(const model::Snapshot& snapshot) {
  Failing failing;
  for (const auto& topic : snapshot.topics) {
    const bool fresh =
        snapshot.at_ms - topic->internal_at_ms <= (topic->refresh_interval + 2 * snapshot.interval).count();
    if (!topic->last_ledger_failed || !fresh || topic->loaded == model::Loaded::kNo) continue;
    if (failing.topics++ == 0) failing.first = topic->name;
  }
  return failing;
}

std::string summary_of(const Bookies& bookies, std::optional<std::int64_t> ensemble, const Failing& failing) {
  if (failing.topics > 0)
    return fmt::format("{} cannot begin a ledger, {} for one", counted(failing.topics, "topic"), failing.first);
  const auto all = counted(bookies.all, "bookie");
  if (bookies.writable() < *ensemble) {
    return fmt::format("{} of {} take writes, a ledger needs {}", bookies.writable(), all, *ensemble);
  }
  if (bookies.writable() - bookies.filling < *ensemble && bookies.filling > 0) {
    return fmt::format("{} of {} take writes, the disks of {} will be full, a ledger needs {}", bookies.writable(), all,
                       bookies.filling, *ensemble);
  }
  return fmt::format("{} of {} take writes, as many as a ledger needs: with one less writes fail", bookies.writable(),
                     all);
}

}  // namespace

void writable_bookies_low(const ClusterCase& c, Findings& out) {
  const auto bookies = count(c);
  const auto failing = failing_topics(c.snapshot);
  const auto [ensemble, too_large] = largest_ensemble(c.snapshot, bookies.all);
  // Fewer than a ledger needs by default: the list is not the cluster's.
  const bool countable = ensemble && bookies.all >= *ensemble;
  const bool low = failing.topics > 0 || (countable && bookies.writable() < *ensemble);
  // All of a small cluster are needed always; that is no news until one is lost.
  const bool last = countable && bookies.lost() > 0 && bookies.writable() == *ensemble;
  const bool next = countable && bookies.filling > 0 && bookies.writable() - bookies.filling < *ensemble;
  if (!low && !last && !next) return;
  auto finding = finding_of(model::Rule::kWritableBookiesLow, c.snapshot.cluster);
  if (!low) finding.severity = model::Severity::kWarning;
  finding.summary = summary_of(bookies, ensemble, failing);
  finding.evidence = {{"bookies", bookies.all},
                      {"writable", bookies.writable()},
                      {"read_only", bookies.read_only},
                      {"unregistered", bookies.unregistered},
                      {"silent", bookies.silent},
                      {"disks_will_be_full", bookies.filling},
                      {"ensemble_size", ensemble ? model::Fact(*ensemble) : model::Fact(nullptr)},
                      {"topics_without_ledger", failing.topics}};
  if (!too_large.empty()) finding.evidence.emplace_back("ensemble_too_large", too_large);
  out.push_back(std::move(finding));
}

}  // namespace tidemark::detect::rules
