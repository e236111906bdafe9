#include "daemon/server/state_publisher.h"

#include <boost/asio/post.hpp>
#include <functional>
#include <string>
#include <utility>

#include "config/rule_list.h"
#include "detector/compaction/full_disks.h"
#include "http/spawn.h"
#include "monitor/from_settings.h"

namespace tidemark::daemon {

StatePublisher::StatePublisher(ServiceContext& context, const config::Settings& settings, std::size_t position)
    : context_(&context), position_(position) {
  profile_.cluster.url = settings.clusters.at(position).url;
  profile_.clusters = settings.clusters.size();
  Rules rules = compile_rules(settings, position);
  swap_rules(rules);
}

StatePublisher::Rules StatePublisher::compile_rules(const config::Settings& settings, std::size_t position) {
  config::Cluster cluster = settings.clusters.at(position);
  cluster.shard = std::to_string(monitor::resolve_shard(cluster, monitor::host_name()).value().index);
  return {.list = config::list_rules(settings, cluster),
          .owners = std::make_shared<const detector::OwnerMatcher>(settings.owners)};
}

void StatePublisher::swap_rules(Rules& rules) {
  profile_.rules.swap(rules.list);
  served().profile = std::make_shared<const history::DaemonProfile>(profile_);
  served().owners.swap(rules.owners);
}

void StatePublisher::restore(const history::DaemonProfile& earlier) {
  profile_.full_disks.insert(earlier.full_disks.begin(), earlier.full_disks.end());
  if (profile_.reached_ms) return;
  profile_.cluster.name = earlier.cluster.name;
  profile_.cluster.metadata_store_id = earlier.cluster.metadata_store_id;
}

boost::asio::awaitable<Checkpointer::Snapshot> StatePublisher::publish(monitor::ClusterMonitor* monitor,
                                                                       const Checkpointer* checkpointer,
                                                                       const monitor::PollResult* result) {
  const model::Snapshot& polled = *result->snapshot;
  if (!polled.defaults.cluster.empty()) {
    profile_.cluster.name = polled.defaults.cluster;
    profile_.cluster.metadata_store_id = polled.defaults.metadata_store_id;
  }
  profile_.reached_ms = polled.reached_ms.or_else(profile_.reached_ms);
  detector::observe_full_disks(polled, profile_.full_disks);

  const auto snapshot = std::make_shared<history::StateSnapshot>();
  const std::function<void()> job = [&] { snapshot->history = monitor->history().save(); };
  co_await async::offload(context_->worker.get_executor(), job);
  snapshot->poll_ms = polled.at_ms;
  snapshot->cluster = monitor->name();
  snapshot->version = TIDEMARK_VERSION;
  snapshot->profile = profile_;
  if (checkpointer != nullptr) checkpointer->add_recent_damage(*snapshot);

  web::ServedState previous = served();
  served().snapshot = snapshot;
  served().evaluation = result->evaluation;
  served().profile = std::make_shared<const history::DaemonProfile>(profile_);
  // Freeing a large history would stall the I/O thread.
  boost::asio::post(context_->worker, [freed = std::move(previous)] {});
  co_return snapshot;
}

}  // namespace tidemark::daemon
