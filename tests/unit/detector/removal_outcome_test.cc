#include "detector/compaction/removal_outcome.h"

#include <cmath>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

#include "model/freed_storage.h"
#include "support/catch.h"
#include "unit/builders/cluster_builder.h"
#include "unit/detector/rules/full_bookie.h"

namespace removal_outcome_test {

using namespace tidemark;
using detector::Obstacle;
using detector::RemovalOutcome;
using testing::kGb;
using Bookies = std::vector<model::BookieView>;

namespace {

// Each bookie has one disk of 100 GB, and reports majorCompactionThreshold=0.5.
Bookies bookies_at(std::initializer_list<double> usages) {
  testing::ClusterBuilder cluster;
  for (const double usage : usages) {
    model::BookieView& bookie =
        cluster.add_bookie({.status = testing::kWritable, .usage = usage, .capacity_bytes = 100 * kGb});
    bookie.has_settings = true;
    bookie.compaction.major_threshold = 0.5;
  }
  return cluster.snapshot.bookies;
}

// The removed data has two copies.
RemovalOutcome remove_gb(const Bookies& bookies, std::int64_t gb) {
  return detector::predict_removal({.bookies = bookies, .cluster = {}},
                                   {.bytes = gb * kGb, .disk_bytes = 2 * gb * kGb});
}

std::int64_t percent(double usage) { return std::llround(100 * usage); }
std::string sentence_of(const RemovalOutcome& outcome) { return outcome_sentence("It", outcome); }

}  // namespace

TEST_CASE("a removal from equal disks promises their usage") {
  const RemovalOutcome outcome = remove_gb(bookies_at({0.8, 0.8}), 60);
  CHECK(outcome.is_promised());
  CHECK_FALSE(outcome.stays_on_disks());
  CHECK_FALSE(outcome.are_disks_unequal);
  CHECK(percent(outcome.fullest.usage_after) == 20);
  REQUIRE(outcome.disks.size() == 2);
  CHECK(outcome.disks[1].bookie == "bookie-2:8000");
  CHECK(percent(outcome.disks[1].usage_before) == 80);
  CHECK(percent(outcome.disks[1].usage_after) == 20);
  CHECK(sentence_of(outcome) == "It would leave the disk about 20% full, and would free 60.0 GB.");
}

TEST_CASE("the promised usage is an upper bound while an earlier removal's data is still on the disks") {
  const auto sentence = [](std::int64_t topic_gb) {
    const Bookies bookies = bookies_at({0.8, 0.8});
    detector::BookieFacts facts{.bookies = bookies, .cluster = {}};
    facts.cluster.topic_bytes = topic_gb * kGb;
    return sentence_of(detector::predict_removal(facts, {.bytes = 50 * kGb, .disk_bytes = 100 * kGb}));
  };
  CHECK(sentence(150) == "It would leave the disk about 30% full, and would free 50.0 GB.");
  CHECK(sentence(110) == "It would leave the disk about 30% full at most, and would free 50.0 GB.");
}

TEST_CASE("a removal from unequal disks promises the usage of the fullest, and names its bookie") {
  Bookies bookies = bookies_at({0.8, 0.2});
  bookies[1].capacity_bytes = 400 * kGb;
  const RemovalOutcome outcome = remove_gb(bookies, 60);
  CHECK(outcome.are_disks_unequal);
  CHECK(percent(outcome.disks.at(0).usage_after) == 20);
  CHECK(percent(outcome.disks.at(1).usage_after) == 5);
  CHECK(sentence_of(outcome) == "It would leave the disk about 20% full on bookie-1:8000, and would free 60.0 GB.");
}

TEST_CASE("no usage is promised if the fullest bookie may hold much less than its share of the removed data") {
  CHECK(sentence_of(remove_gb(bookies_at({0.8, 0.8, 0.4, 0.4}), 70)) ==
        "It would free 70.0 GB; the effect on each disk is unknown, because the bookies hold unequal amounts of data.");
  // The other two bookies can hold all of the removed data.
  CHECK(remove_gb(bookies_at({0.9, 0.8, 0.8}), 65).obstacle == Obstacle::kUnevenData);
  CHECK(remove_gb(bookies_at({0.84, 0.8, 0.8}), 65).obstacle == Obstacle::kUnevenData);
  CHECK(remove_gb(bookies_at({0.8, 0.8, 0.79, 0.79}), 100).is_promised());
  // So little remains that each bookie must lose nearly everything.
  CHECK(remove_gb(bookies_at({0.8, 0.4}), 55).is_promised());
}

// Each step adds an obstacle to those of the steps before it.
TEST_CASE("a removal names only the first of its obstacles") {
  Bookies bookies = bookies_at({0.8, 0.8, 0.8});
  const auto check_outcome = [&](Obstacle obstacle, const std::string& clause) {
    const RemovalOutcome outcome = remove_gb(bookies, 10);
    CHECK(outcome.obstacle == obstacle);
    CHECK_FALSE(outcome.is_promised());
    CHECK(outcome.freed.bytes == 10 * kGb);
    CHECK(sentence_of(outcome) == "It would free 10.0 GB" + clause);
  };
  check_outcome(Obstacle::kThresholdMaySkip,
                ", which may be too little for the bookies to compact (majorCompactionThreshold=0.5).");

  bookies[0].dir_usage_ratio["_a"] = 0.999;
  check_outcome(Obstacle::kCompactionUnsafe, ", but compacting the bookies is not safe yet.");

  bookies[1].capacity_bytes.reset();
  check_outcome(Obstacle::kSizeUnknown, "; a disk estimate needs httpServerEnabled=true on the bookies.");

  bookies[2].reachable = false;
  check_outcome(Obstacle::kBookieUnread, "; the effect on the disks is unknown, because a bookie could not be read.");

  for (model::BookieView& bookie : bookies) bookie.dir_usage_ratio.clear();
  check_outcome(Obstacle::kUsageUnknown, ".");
}

TEST_CASE("no usage is promised while the topics still report data that a cleanup has taken off the disks") {
  const Bookies bookies = bookies_at({0.3, 0.3});
  const auto obstacle_with = [&](std::int64_t topic_gb) {
    const detector::BookieFacts facts{.bookies = bookies, .cluster = {.topic_bytes = topic_gb * kGb}};
    return detector::predict_removal(facts, {.bytes = 25 * kGb, .disk_bytes = 50 * kGb}).obstacle;
  };
  CHECK(obstacle_with(62) == Obstacle::kNone);
  CHECK(obstacle_with(84) == Obstacle::kSizesDisagree);
}

TEST_CASE("the lowest compaction threshold decides whether removed data leaves the disks") {
  Bookies bookies = bookies_at({0.8, 0.8});
  bookies[0].compaction.major_threshold = 0.8;
  CHECK(remove_gb(bookies, 41).is_promised());

  const RemovalOutcome outcome = remove_gb(bookies, 39);
  CHECK(outcome.obstacle == Obstacle::kThresholdMaySkip);
  CHECK(outcome.stays_on_disks());
  CHECK(outcome.read_threshold == 0.5);
  CHECK(percent(outcome.live_share) == 51);
}

TEST_CASE("a compaction threshold that no bookie has reported is never printed") {
  Bookies bookies = bookies_at({0.8, 0.8});
  const bool has_settings = GENERATE(true, false);
  for (model::BookieView& bookie : bookies) {
    bookie.compaction.major_threshold.reset();
    bookie.has_settings = has_settings;
  }
  const RemovalOutcome outcome = remove_gb(bookies, 10);
  CHECK(outcome.obstacle == (has_settings ? Obstacle::kThresholdMaySkip : Obstacle::kBookieUnread));
  CHECK_FALSE(outcome.read_threshold);
  CHECK(sentence_of(outcome).find("majorCompactionThreshold") == std::string::npos);
  if (has_settings)
    CHECK(sentence_of(outcome) == "It would free 10.0 GB, which may be too little for the bookies to compact.");
}

TEST_CASE("an unregistered bookie is no obstacle to a removal, and keeps its share of the data") {
  Bookies bookies = bookies_at({0.8, 0.8, 0.999});
  bookies[2].status = testing::kUnregistered;
  bookies[2].reachable = GENERATE(true, false);
  const RemovalOutcome outcome = remove_gb(bookies, 90);
  CHECK(outcome.is_promised());
  CHECK(outcome.disks.size() == 2);
  CHECK(percent(outcome.fullest.usage_after) == 20);
}

TEST_CASE("no disk usage is stated for a removal of unknown size, or for one that frees nothing") {
  const Bookies bookies = bookies_at({0.8, 0.8});
  CHECK(sentence_of(detector::predict_removal({.bookies = bookies, .cluster = {}}, model::kUnknownSize)) ==
        "It would free an unknown number of bytes.");
  CHECK(sentence_of(remove_gb(bookies, 0)) == "It would free no space yet.");
}

}  // namespace removal_outcome_test
