#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "cleanup/admin_api.h"
#include "cleanup/apply/freshness.h"
#include "cleanup/function_registry.h"
#include "model/snapshot.h"
#include "plan/plan.h"
#include "pulsar/internal_info.h"
#include "pulsar/segment_layout.h"

namespace tidemark::cleanup {

// Reads the cluster's settings and stored topic metadata. It requests no topic statistics. Not thread-safe.
class ClusterReader {
 public:
  // `api` must outlive the reader.
  explicit ClusterReader(AdminApi& api) : api_(api), functions_(api.async_get()) {}

  // Reads the broker settings and checks that `plan` was written for this cluster. Returns kConfig if it was not, or
  // if that cannot be verified. Call it before the other functions.
  Result<void> connect(const plan::Plan& plan, const NamespaceSelection& namespaces);
  // True if this is certainly the cluster that the plan was written for, because a topic has the creation time recorded
  // in the plan. Compacting the bookies requires this proof. Removals do not, because each is checked against the plan.
  bool is_proven_plan_cluster() const { return is_proven_plan_cluster_; }

  Moment now() const { return {api_.now(), api_.suspension_count() + questions_}; }
  // Records that the user may have been asked a question, so that nothing that was read before counts as fresh.
  void record_question() { ++questions_; }

  // Returns the policies of a namespace, which hold its keeps. Requests them only if they are not fresh. Returns
  // nullopt if the namespace does not exist.
  Result<std::optional<model::NamespaceView>> read_namespace_policies(const std::string& ns);
  bool has_fresh_policies(const std::string& ns) const;

  // Returns the persistent topics and partitions of a namespace, or none if Pulsar says that it does not exist.
  Result<std::set<std::string>> read_topic_list(const std::string& ns);
  // Returns the topic's internal-info, or nullopt if Pulsar confirms that the topic does not exist.
  using TopicMetadata = Result<std::optional<pulsar::InternalInfo>>;
  TopicMetadata read_topic_metadata(const std::string& topic);
  // The same for a few topics, whose requests are sent at once.
  std::vector<TopicMetadata> read_metadata_of_topics(const std::vector<std::string>& topics);
  // Call it before loading a topic whose metadata is read again later. A load can open a cursor's ledger, which
  // rewrites its metadata. read_topic_metadata() then returns such a cursor as it is in `stored`.
  void remember_closed_cursors(const std::string& topic, const pulsar::InternalInfo& stored);
  // Returns the segments of a scalable topic, or none if it does not exist.
  Result<std::vector<pulsar::Segment>> read_segment_layout(const std::string& topic);

  // A snapshot without topics that holds the broker's version and settings, as far as the credentials can read them.
  const model::Snapshot& settings() const { return settings_; }
  AdminApi& api() const { return api_; }
  // Its cache does not outlast a suspension or a question.
  FunctionRegistry& functions();

 private:
  struct CachedPolicies {
    Freshness freshness;
    std::optional<model::NamespaceView> policies;
  };

  TopicMetadata to_topic_metadata(const std::string& topic, const Reply& reply);
  Result<void> read_broker_settings();
  Result<void> verify_cluster_by_topic_creation(const plan::Plan& plan, const NamespaceSelection& namespaces,
                                                bool name_matches);
  Result<std::vector<OptionalTime>> read_creation_times(const std::string& topic);
  void restore_closed_cursors(const std::string& topic, pulsar::InternalInfo& stored) const;

  AdminApi& api_;
  FunctionRegistry functions_;
  std::int64_t questions_ = 0;
  std::int64_t interruptions_before_functions_ = 0;
  std::map<std::string, CachedPolicies> policies_by_namespace_;
  model::Snapshot settings_;
  bool is_proven_plan_cluster_ = false;
  std::set<std::string> namespaces_with_change_events_loaded_;
  std::map<std::string, std::set<std::string>> topics_by_namespace_;
  std::map<std::pair<std::string, std::string>, pulsar::InfoCursor> closed_cursors_;  // by topic and cursor name
};

}  // namespace tidemark::cleanup
