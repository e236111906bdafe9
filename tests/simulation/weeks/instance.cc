#include "instance.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <stdexcept>

#include "prometheus_reader/history_query.h"
#include "report/metrics/cluster_metrics.h"
#include "support/save_state.h"

namespace tidemark::weeks {
namespace {

template <class Value>
void require(const Result<Value>& result) {
  if (!result) throw std::runtime_error(result.error().text());
}

}  // namespace

Instance::Instance(Duration abandoned_after) : patterns_(*detect::Patterns::compile({})) {
  thresholds_.abandoned_after = abandoned_after;
}

testing::Evaluated Instance::evaluate(const testing::Poll& poll) {
  auto evaluation = testing::evaluate(poll, *history_, patterns_, thresholds_);
  history_->evict_expired(poll.at_ms);
  return evaluation;
}

std::string Instance::metrics(const testing::Poll& poll, const results::Evaluation& evaluation) {
  return report::render_cluster_metrics({{&poll, &evaluation, &limiter_}}, {});
}

void Instance::restart_with_state(const testing::Poll& last_poll, inventory::Inventory& inventory) {
  const auto path = std::filesystem::temp_directory_path() / fmt::format("tidemark-simulation-{}.state", getpid());
  const storage::StateFile::Options options{.path = path, .cluster = {}, .version = {}, .max_bytes = 1 << 24};
  storage::StateFile written(options);
  require(testing::save_state(written, *history_, last_poll.at_ms));
  storage::StateFile read(options);
  require(storage::restore(read, history_.emplace()));
  std::filesystem::remove(path);
  limiter_ = {};

  for (const auto& view : last_poll.topics) {
    const auto saved = history_->all_of(view->name);
    if (!saved) throw std::runtime_error("the state file lacks the topic " + view->name);
    inventory::RestoredTopic topic;
    topic.name = view->name;
    topic.seen_ms = last_poll.at_ms;
    topic.epoch = saved->topic_level.epoch();
    topic.messages_in = saved->topic_level.messages_in();
    topic.last_ledger = saved->topic_level.last_ledger();
    for (const auto& cursor : view->cursors) topic.cursors.push_back(cursor.name);
    inventory.restore_topic(std::move(topic));
  }
}

void Instance::restore(const ScrapedMetrics& prometheus, std::string_view cluster, TimeMs now) {
  prometheus_reader::ExportResponses responses;
  const auto queries = prometheus_reader::export_queries(cluster, prometheus_reader::kExportWindow);
  for (std::size_t i = 0; i < queries.size(); ++i) {
    const auto& query = queries.at(i);
    require(responses.ingest(static_cast<prometheus_reader::ExportQuery>(i), query, prometheus.query(query)));
  }
  history_->expect(responses.cursors(now));
}

}  // namespace tidemark::weeks
