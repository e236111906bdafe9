#pragma once
// Topics and subscriptions for a forecast_test::TestCluster whose brokers still know each subscription's last use.

#include <functional>
#include <memory>
#include <string>

#include "model/topic_view.h"
#include "unit/detector/forecast/test_cluster.h"

namespace tidemark::testing {

// Returns a subscription whose consumer left `ago` milliseconds before kStart.
inline forecast_test::TestCursor left(const std::string& name, double backlog_days, TimeMs ago) {
  return {name, backlog_days, [ago](model::CursorView& cursor) {
            cursor.type = "Shared";
            cursor.flow_ms = cursor.mark_delete_advanced_ms = kStart - ago;
          }};
}

// Returns a subscription whose consumer had no backlog when it left, `days` ago. It is abandoned after 8 days.
inline forecast_test::TestCursor stopped(const std::string& name, int days) { return left(name, days, days * kDay); }

// Returns a topic that stores only the backlog of `cursor`. Its namespace is "acme/" and `name`.
inline forecast_test::TestTopic held_by(const forecast_test::TestCursor& cursor, const std::string& name,
                                        double gb_per_day) {
  return {.name = name,
          .gb_per_day = gb_per_day,
          .stored_days = cursor.backlog_days,
          .backlog_days = {},
          .other_cursors = {cursor}};
}

using EditTopic = std::function<void(model::TopicView&)>;

// Scans the cluster. If `edit` is given, it changes each topic, and the result is that of a second poll.
inline Evaluated scan_edited(forecast_test::TestCluster& cluster, const EditTopic& edit) {
  Evaluated evaluation = cluster.scan();
  if (!edit) return evaluation;
  for (std::shared_ptr<const model::TopicView>& topic : cluster.snapshot.topics) {
    const auto copy = std::make_shared<model::TopicView>(*topic);
    edit(*copy);
    topic = copy;
  }
  return cluster.poll_without_data(kStart);
}

}  // namespace tidemark::testing
