// Tests the disk's trend over days, and the daily peaks.
#include "unit/detector/forecast/test_cluster.h"

namespace forecast_test {

// Usage ends at 75% and grows by 1% per day. It reaches the limit of 95% in 20 days, or in 5 days with a peak of 15%.
TEST_CASE("a temporary peak in disk usage moves the disk-full date earlier only if it comes every day") {
  TestCluster cluster;
  cluster.topics[0].gb_per_day = 1;
  const auto days_left_if = [&](const auto& is_high) {
    return days_left(cluster.watch(8, [&](double day) {
      cluster.topics[0].backlog_days = cluster.topics[0].stored_days = 20 + day;
      cluster.usage = 0.67 + 0.01 * day + (is_high(day) ? 0.15 : 0);
    }));
  };
  SECTION("every day") {
    CHECK(
        is_about(days_left_if([](double day) { return std::fmod(day, 1) > 0.3 && std::fmod(day, 1) < 0.7; }), 5, 0.2));
  }
  SECTION("one backfill") {
    CHECK(is_about(days_left_if([](double day) { return day > 3.5 && day < 4.5; }), 20));
  }
  SECTION("a cleanup") {
    CHECK(is_about(days_left_if([](double day) { return day < 5.5; }), 20));
  }
}

// A nightly job consumes 40 GB, which compaction then frees over several hours. Usage never exceeds 80%.
TEST_CASE("a job's consumed backlog is not counted twice while it awaits compaction") {
  TestCluster cluster;
  const auto evaluation = cluster.watch(5.5, [&](double day) {
    const auto idle_days = std::fmod(day, 1);
    cluster.topics = {{.gb_per_day = 40, .stored_days = 2 + day, .backlog_days = idle_days}};
    if (idle_days == 0) cluster.topics[0].consumed_share = 1;
    cluster.usage = 0.4 + 0.4 * std::max(idle_days, 1 - 3 * idle_days);
  });
  CHECK(days_left(evaluation) == kNever);
}

// Unless a section changes it, the only topic has a constant size. The disks are full at 95%.
TEST_CASE("the forecast includes lasting disk growth that no topic explains") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}, .set_policies = retention({.days = 1})}};
  SECTION("steady growth gives a forecast after two days, and disk_growth_flat_traffic after a week") {
    const auto grow = [&](double day) { cluster.usage = 0.5 + 0.03 * day; };
    const auto days = GENERATE(2.25, 7.25);
    const auto evaluation = cluster.watch(days, grow);
    CHECK(is_about(days_left(evaluation), 15 - days));
    CHECK(cause(findings_of(evaluation, "disk_growth_flat_traffic")) == (days > 7 ? "unexplained" : ""));
  }
  SECTION("an enlarged disk is not taken for a cleanup") {
    const auto evaluation = cluster.watch(4, [&](double day) {
      const auto gb = day < 2.5 ? 100 : 150;
      for (auto& view : cluster.snapshot.bookies) view.capacity_bytes = gb * kGb;
      cluster.usage = (50 + 10 * day) / gb;
    });
    CHECK(is_about(days_left(evaluation), (0.95 * 150 - 90) / 10));
  }
  SECTION("the rise of a weekly cycle is not growth") {
    const auto cycle = [&](double day) { cluster.usage = 0.8 - 0.03 * std::abs(std::fmod(day, 7) - 3.5); };
    CHECK(days_left(cluster.watch(10.25, cycle)) == kNever);
  }
  SECTION("a single step is not growth") {
    CHECK(days_left(cluster.watch(4, [&](double day) { cluster.usage = day < 3.5 ? 0.5 : 0.8; })) == kNever);
  }
  SECTION("deleted data between daily compactions is not growth") {
    const auto days = GENERATE(2.25, 2.75, 3.5);
    CHECK(days_left(cluster.watch(days, [&](double day) { cluster.usage = 0.7 + std::fmod(day, 1) / 10; })) > 30);
  }
  SECTION("growth that is slower than the daily fluctuation shows in a longer history") {
    const auto grow = [&](double day) { cluster.usage = 0.7 + 0.01 * day + 0.03 * std::sin(day * 17); };
    const auto evaluation = cluster.watch(12, grow);
    CHECK(is_about(evaluation.disks[0].trend_per_day.value(), 0.01, 0.5));
  }
  SECTION("ledgers that the broker does not trim are not explained by their topic") {
    const auto days = GENERATE(0, 1);
    cluster.topics[0] = {
        .backlog_days = {}, .set_policies = retention({.days = days, .gb = -days}), .has_only_broker_stats = days > 0};
    const auto evaluation = cluster.watch(4, [&](double day) {
      cluster.topics[0].stored_days = 15 + day;
      cluster.usage = 0.5 + 0.03 * day;
    });
    CHECK(is_about(days_left(evaluation), 11));
  }
  SECTION("steep growth gives a forecast after one day") {
    const auto grow = [&](double day) { cluster.usage = 0.4 + 0.3 * std::max(0.0, day - 3); };
    CHECK(is_about(days_left(cluster.watch(4.1, grow)), 0.22 / 0.3));
  }
  SECTION("growth that continues after a cleanup") {
    const auto grow = [&](double day) { cluster.usage = 0.7 + 0.04 * day - (day > 5.25 ? 0.14 : 0); };
    CHECK(is_about(days_left(cluster.watch(8, grow)), 0.07 / 0.04));
  }
  SECTION("growth on working days, seen on a weekend") {
    const auto grow = [&](double day) {
      const double working_days = 5 * std::floor(day / 7) + std::min(5.0, std::fmod(day, 7));
      cluster.usage = 0.4 + 0.05 * working_days;
    };
    CHECK(days_left(cluster.watch(13.5, grow)) < 3);
  }
  SECTION("growth that continues while a job consumes its backlog") {
    const auto evaluation = cluster.watch(4.5, [&](double day) {
      const double idle_days = day < 4 ? day : day - 4;
      cluster.topics = {{.gb_per_day = 2, .stored_days = 1 + day, .backlog_days = idle_days}};
      cluster.usage = 0.6 + 0.03 * day + 0.02 * idle_days;
    });
    CHECK(is_about(evaluation.extra_growth.usage_per_day.value(), 0.03, 0.2));
  }
  SECTION("topics that shrink while the disk stays the same leave no growth to explain") {
    cluster.usage = 0.7;
    const auto evaluation = cluster.watch(4, [&](double day) {
      cluster.topics[0] = {.stored_days = 16 - 3 * day, .backlog_days = {}, .set_policies = retention({.days = 16})};
    });
    CHECK(evaluation.extra_growth.usage_per_day == 0);
  }
  SECTION("growth that has ended is not continued") {
    CHECK(days_left(cluster.watch(12, [&](double day) { cluster.usage = 0.3 + 0.06 * std::min(day, 8.5); })) == kNever);
  }
  SECTION("one disk that gains what the other loses does not keep growing") {
    cluster.usage = 0.5;
    CHECK(days_left(cluster.watch(4, [&](double day) { cluster.imbalance = 0.03 * day; })) == kNever);
  }
  SECTION("one disk grows for a week, and the other does not") {
    const auto evaluation = cluster.watch(7.25, [&](double day) {
      cluster.imbalance = 0.015 * day;
      cluster.usage = 0.5 + cluster.imbalance;
    });
    CHECK(is_about(days_left(evaluation), (0.45 - 0.03 * 7.25) / 0.03));
  }
  SECTION("one disk grows for a week, and the other shrinks as much") {
    cluster.usage = 0.5;
    CHECK(is_about(days_left(cluster.watch(8, [&](double day) { cluster.imbalance = 0.03 * day; })), 7));
  }
  SECTION("one disk gains what the other loses, while a limited topic fills both") {
    cluster.topics[0] = {.backlog_days = {}, .set_policies = retention({.days = 21})};
    const auto evaluation = cluster.watch(4, [&](double day) {
      cluster.topics[0].stored_days = 16 + day;
      cluster.usage = 0.3 + 0.03 * day;
      cluster.imbalance = 0.04 * day;
    });
    CHECK(evaluation.disks.at(0).trend_per_day == 0);
  }
  SECTION("a bookie's overhead on growing topics is not a finding of its own") {
    cluster.topics[0] = {.backlog_days = {}, .set_policies = unlimited_retention()};
    const auto evaluation = cluster.watch(7.25, [&](double day) {
      cluster.topics[0].stored_days = 5 + day;
      cluster.usage = 0.2 + 0.035 * day;
    });
    CHECK(cause(findings_of(evaluation, "disk_growth_flat_traffic")) == "retention");
  }
  SECTION("a new bookie that fills with its share of the topic data has no date") {
    cluster.topics[0] = {.backlog_days = {}, .set_policies = retention({.days = 20})};
    const auto evaluation = cluster.watch(3, [&](double day) {
      cluster.usage = (0.6 + 0.15 * day) / 2;
      cluster.imbalance = 0.6 - cluster.usage;
    });
    CHECK(days_left(evaluation) == kNever);
    CHECK_FALSE(evaluation.disks.at(1).trend_per_day);
  }
}

// The disks gain 5% per day, and end at 82.5%. Two such days can be the two halves of one step.
TEST_CASE("a trend pages with under three days left once it has lasted three days") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  const double days = GENERATE(2.25, 3.25);
  const auto evaluation = cluster.watch(5, [&](double day) { cluster.usage = 0.825 - 0.05 * std::min(days, 5 - day); });
  CHECK(is_about(days_left(evaluation), 2.5));
  CHECK(severity_of(evaluation) == (days > 3 ? Severity::kCritical : Severity::kWarning));
}

// The disks gain 4% per day, and end at 86%.
TEST_CASE("a gap in the history does not make the last day look flat") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  cluster.watch(7, [&](double day) { cluster.usage = 0.46 + 0.04 * day; });
  cluster.usage = 0.86;
  CHECK(severity_of(cluster.scan(10)) == Severity::kCritical);
}

// The disks gain 0.5% per day, and end at 89%.
TEST_CASE("a disk whose trend soon brings it close to its limit is not called safe") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  const Evaluated evaluation = cluster.watch(4, [&](double day) { cluster.usage = 0.87 + 0.005 * day; });
  CHECK(says(evaluation, "disk_full_forecast", "It comes close to its limit in about"));
  CHECK_FALSE(detector::disks_are_safe_for_now(evaluation));
}

// The topic's ledgers show 1 GB per day, but the disks gain 4 GB per day.
TEST_CASE("the disk's trend counts if the projection is too slow") {
  TestCluster cluster;
  cluster.topics[0].gb_per_day = 1;
  const auto evaluation = cluster.watch(3, [&](double day) {
    cluster.topics[0].backlog_days = cluster.topics[0].stored_days = 20 + 4 * day;
    cluster.usage = 0.6 + 0.04 * day;
  });
  CHECK(is_about(days_left(evaluation), 0.23 / 0.04));
}

// The disks gain 3% per day, and are 86% full on day 11.
TEST_CASE("the projection overrules the trend only if it names what ends the growth in time") {
  TestCluster cluster;
  const auto days_left_with_retention = [&](std::int64_t days) {
    cluster.topics = {{.backlog_days = {}, .set_policies = retention({.days = days})}};
    return days_left(cluster.watch(11, [&](double day) {
      cluster.topics[0].stored_days = 9 + day;
      cluster.usage = 0.53 + 0.03 * day;
    }));
  };
  SECTION("a limit that comes in time") { CHECK(days_left_with_retention(21) == kNever); }
  SECTION("a limit that comes too late") { CHECK(is_about(days_left_with_retention(25), 3)); }
}

// The topic's retention ends its growth in a day. It explains 1% per day.
TEST_CASE("a known end discards the trend only if its topics explain most of the growth") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 1, .backlog_days = {}, .set_policies = retention({.days = 21})}};
  const auto days_left_at = [&](double per_day) {
    return days_left(cluster.watch(4, [&](double day) {
      cluster.topics[0].stored_days = 16 + day;
      cluster.usage = 0.8 + per_day * (day - 4);
    }));
  };
  SECTION("two thirds") { CHECK(days_left_at(0.015) == kNever); }
  SECTION("one third") { CHECK(is_about(days_left_at(0.03), 5)); }
}

// Retention keeps a week of traffic, which grows by 2% per day of its first level.
TEST_CASE("a retention time does not end the growth of a disk while the traffic grows") {
  TestCluster cluster;
  const auto traffic = [](double day) { return 1 + 0.02 * day; };
  cluster.topics = {{.gb_per_day = 8,
                     .stored_days = 7,
                     .backlog_days = {},
                     .traffic = traffic,
                     .set_policies = retention({.days = 7})}};
  const auto evaluation = cluster.watch(12, [&](double day) { cluster.usage = 0.7 + 0.56 * 0.02 * day; });
  CHECK(is_about(days_left(evaluation), (0.95 - cluster.usage) / (0.56 * 0.02), 0.5));
}

TEST_CASE("the trend of a leak ends with its cleanup") {
  TestCluster cluster;
  const double days_after_cleanup = GENERATE(0.25, 2.0, 6.0);
  const auto evaluation = cluster.watch(11 + days_after_cleanup, [&](double day) {
    cluster.topics[0].backlog_days = cluster.topics[0].stored_days = 9 + day;
    cluster.usage = 0.53 + 0.03 * day;
    if (day < 11) return;
    cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
    cluster.usage = 0.8 + std::fmod(day, 1) / 50;
  });
  CHECK(days_left(evaluation) == kNever);
}

// The mean usage of the last six hours is still higher than that of the day before.
TEST_CASE("the trend over days ends in the poll in which the disk falls") {
  TestCluster cluster;
  const auto evaluation = cluster.watch(11, [&](double day) {
    cluster.topics[0].backlog_days = cluster.topics[0].stored_days = 9 + day;
    cluster.usage = 0.53 + 0.03 * day;
    if (day < 11) return;
    cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
    cluster.usage = 0.7;
  });
  CHECK(evaluation.disks.at(0).trend_per_day == 0);
}

TEST_CASE("a disk is not called safe if a rise of the last week would fill it") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 3, .stored_days = 20, .backlog_days = {}, .set_policies = retention({.days = 20})}};
  const auto is_safe_after_a_peak_of = [&](double peak) {
    const auto evaluation = cluster.watch(6, [&](double day) {
      const bool is_peak = day >= 2 && day < 2.5;
      cluster.usage = is_peak ? 0.65 + peak : 0.65;
    });
    REQUIRE(severity_of(evaluation) == Severity::kInfo);
    return detector::disks_are_safe_for_now(evaluation);
  };
  SECTION("a small rise") { CHECK(is_safe_after_a_peak_of(0.15)); }
  SECTION("a large rise") { CHECK_FALSE(is_safe_after_a_peak_of(0.27)); }
}

// The topic's three days of data take 60% of the disks. They could be those of a quiet weekend.
TEST_CASE("a first scan does not call a disk safe if it has seen only a few days of the traffic that fills it") {
  TestCluster cluster;
  cluster.usage = 0.6;
  const auto is_safe_with_retention = [&](std::int64_t days) {
    const auto stored_days = static_cast<double>(days);
    cluster.topics = {{.gb_per_day = 60 / stored_days,
                       .stored_days = stored_days,
                       .backlog_days = {},
                       .set_policies = retention({.days = days})}};
    return detector::disks_are_safe_for_now(cluster.scan());
  };
  SECTION("three days") { CHECK_FALSE(is_safe_with_retention(3)); }
  SECTION("ten days") { CHECK(is_safe_with_retention(10)); }
}

TEST_CASE("a day of steady growth that fills a disk in another day is a warning") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  const auto watch = [&](const std::function<void(double)>& change) { return cluster.watch(3, change); };
  SECTION("although the other disk loses as much") {
    cluster.usage = 0.55;
    const auto evaluation = watch([&](double day) { cluster.imbalance = 0.1 * day; });
    CHECK(severity_of(evaluation) == Severity::kWarning);
    CHECK(is_about(days_left(evaluation), 1));
  }
  SECTION("with more time left, the disk only gets a date") {
    cluster.usage = 0.4;
    const auto evaluation = watch([&](double day) { cluster.imbalance = 0.1 * day; });
    CHECK(severity_of(evaluation) == Severity::kInfo);
    CHECK(
        says(evaluation, "disk_full_forecast", "If it keeps growing as on the last day, read-only in about 2.5 days"));
  }
  SECTION("although the disk fell on the day before") {
    const auto evaluation = watch([&](double day) { cluster.usage = 0.67 + 0.1 * day - (day > 1.7 ? 0.12 : 0); });
    CHECK(severity_of(evaluation) == Severity::kWarning);
    CHECK(is_about(days_left(evaluation), 1));
  }
}

TEST_CASE("a steep rise of three hours pages only above the highest usage of the last week") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  const auto severity_after_a_peak_of = [&](double peak) {
    return severity_of(cluster.watch(4, [&](double day) {
      const double hours_of_rise = std::max(0.0, 24 * (day - 3.875));
      const bool is_peak = day >= 0.25 && day < 0.6;
      cluster.usage = is_peak ? peak : 0.3 + 0.11 * hours_of_rise;
    }));
  };
  SECTION("a lower peak") { CHECK(severity_after_a_peak_of(0.5) == Severity::kCritical); }
  SECTION("a higher peak") { CHECK(severity_after_a_peak_of(0.7) == Severity::kInfo); }
}

}  // namespace forecast_test
