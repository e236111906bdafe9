#include "sim/broker/topic.h"
#include "sim/responses/java_json.h"
#include "sim/responses/responses.h"

namespace tidemark::sim {

void write_replication(JavaJson& json, const Topic& topic) {
  json.key("replication").begin_object();
  for (const auto& sub : topic.subscriptions()) {
    if (!sub->replicator()) continue;
    const double seconds = topic.seconds_in_period();
    json.key(sub->remote_cluster()).begin_object();
    json.member("msgRateIn", 0.0);
    json.member("msgThroughputIn", 0.0);
    json.member("msgRateOut", static_cast<double>(sub->out_in_period) / seconds);
    json.member("msgThroughputOut", static_cast<double>(sub->bytes_in_period) / seconds);
    json.member("msgRateExpired", static_cast<double>(sub->expired_in_period) / seconds);
    json.member("replicationBacklog", sub->cursor.backlog(topic.ledger()));
    json.member("connected", !sub->consumers.empty());
    json.member("replicationDelayInSeconds", 0);
    json.end_object();
  }
  json.end_object();
}

}  // namespace tidemark::sim
