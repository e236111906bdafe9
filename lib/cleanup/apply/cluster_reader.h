#pragma once

#include <map>
#include <memory>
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

// Reads the cluster's settings and stored topic metadata. The tasks of the API's scheduler can share it.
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

  // The policies of a namespace, which hold its keeps.
  struct Policies {
    std::shared_ptr<const model::NamespaceView> view;  // null if the namespace does not exist
    Freshness freshness;
  };
  // Requests them only if they are not fresh.
  Result<Policies> read_namespace_policies(const std::string& ns);
  // If no topic of the namespace has policies of its own, returns a moment of the last second or so at which that was
  // true. settings() is then as new, and has the defaults that apply. Returns nullopt if that cannot be proven.
  std::optional<Moment> prove_no_topic_policies(const std::string& ns);

  // Returns the persistent topics and partitions of a namespace, or none if Pulsar says that it does not exist.
  Result<std::set<std::string>> read_topic_list(const std::string& ns);
  // Returns the topic's internal-info, or nullopt if Pulsar confirms that the topic does not exist.
  using TopicMetadata = Result<std::optional<pulsar::InternalInfo>>;
  TopicMetadata read_topic_metadata(const std::string& topic);
  // The same with AdminApi::get_optional(), for a topic that read_topic_metadata() has read before.
  TopicMetadata try_topic_metadata(const std::string& topic);
  // Call it before loading a topic whose metadata is read again later. A load can open a cursor's ledger, which
  // rewrites its metadata. read_topic_metadata() then returns such a cursor as it is in `stored`.
  void remember_closed_cursors(const std::string& topic, const pulsar::InternalInfo& stored);
  // Returns the segments of a scalable topic, or none if it does not exist.
  Result<std::vector<pulsar::Segment>> read_segment_layout(const std::string& topic);

  // A snapshot without topics that holds the broker's version and settings, as far as the credentials can read them.
  const model::Snapshot& settings() const { return settings_; }
  AdminApi& api() const { return api_; }
  InspectedEntries& inspected_entries() { return inspected_entries_; }
  // Only for its setup. Use protect_if_used_by_function() for the checks.
  FunctionRegistry& functions() { return functions_; }
  // See FunctionRegistry. Its cache does not outlast a suspension or a question.
  Result<void> protect_if_used_by_function(SubscriptionOnTopic subscription, model::ProtectionMarks& marks);

 private:
  // Each `is_reading` flag belongs to a Scheduler::Section, so that tasks which need the same response share a request.
  struct Namespace {
    Policies policies;
    bool is_reading_policies = false;
    bool has_loaded_change_events = false;
    std::optional<bool> may_have_topic_policies;  // once true, it stays true
    Moment without_topic_policies_at;
    Freshness without_topic_policies;
    bool is_reading_change_events = false;
  };

  void load_change_events(const std::string& ns);
  bool has_unpartitioned_change_events(const std::string& ns);
  bool read_lack_of_topic_policies(const std::string& ns);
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
  bool is_reading_functions_ = false;
  std::map<std::string, Namespace> namespaces_;
  InspectedEntries inspected_entries_;
  model::Snapshot settings_;
  bool is_proven_plan_cluster_ = false;
  std::map<std::string, std::set<std::string>> topics_by_namespace_;
  std::map<std::pair<std::string, std::string>, pulsar::InfoCursor> closed_cursors_;  // by topic and cursor name
};

}  // namespace tidemark::cleanup
