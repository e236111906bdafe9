#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <memory>

#include "config/rule_list.h"
#include "config/settings.h"
#include "daemon/server/checkpointer.h"
#include "daemon/server/service_context.h"
#include "history/state/state_stream.h"
#include "monitor/cluster_monitor.h"

namespace tidemark::daemon {

// Copies a cluster's history and settings after each poll. Commands get that copy from the port or from the state file.
// Use on the I/O thread only.
class StatePublisher {
 public:
  struct Rules {
    config::RuleList list;
    std::shared_ptr<const detector::OwnerMatcher> owners;
  };

  // Returns the rules of the cluster at `position` in the validated `settings`. Thread-safe.
  static Rules compile_rules(const config::Settings& settings, std::size_t position);

  // `position` is the cluster's in `settings` and in `context.states`. `context` must outlive this object.
  StatePublisher(ServiceContext& context, const config::Settings& settings, std::size_t position);

  // Serves `rules` from now on, and leaves the previous rules in the argument.
  void swap_rules(Rules& rules);
  // Takes over what an earlier run of the daemon knew about the cluster and its disks.
  void restore(const history::DaemonProfile& earlier);

  // Serves the state after the poll `result`, and returns it. `checkpointer` may be null. The arguments must outlive
  // the coroutine, and `monitor` must not poll during it.
  boost::asio::awaitable<Checkpointer::Snapshot> publish(monitor::ClusterMonitor* monitor,
                                                         const Checkpointer* checkpointer,
                                                         const monitor::PollResult* result);

 private:
  web::ServedState& served() const { return context_->states.at(position_); }

  ServiceContext* context_;
  std::size_t position_;
  history::DaemonProfile profile_;
};

}  // namespace tidemark::daemon
