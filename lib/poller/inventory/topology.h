#pragma once
// Discovers brokers, bookies, tenants, namespaces and policies through the configured URL.
//
// A refresh round starts every Options::topology_interval and requests each path once. Transient failures are retried
// from the next poll on. Other failures, such as HTTP 403, wait for the next round.
//
// The broker list is requested in every poll, because the topics of an unknown broker would look unloaded. So is
// the bookie list, because a new bookie can end an outage.

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "model/namespace_view.h"
#include "model/version.h"
#include "poller/inventory/options.h"
#include "poller/inventory/schedule/request.h"

namespace tidemark::inventory {

class Topology {
 public:
  // `options` must outlive the topology.
  explicit Topology(const Options& options);

  // Starts or continues a refresh round. Topology requests per poll are limited, so that thousands of namespaces do not
  // delay the broker stats.
  void begin_poll(TimeMs now);
  void refresh_soon() { next_refresh_ms_.reset(); }
  // Makes the next poll list the topics of one namespace again.
  void list_topics_soon(const std::string& ns) { namespaces_to_list_next_.insert(ns); }

  // Returns the next requests of the current topology refresh, and those for the policies of new namespaces. Ingest the
  // responses and call again until the result is empty.
  std::vector<Request> take_due_requests();

  // Records the result of a topology request, to retry transient failures. `valid` is whether the body was decoded.
  void on_result(const model::Exchange& exchange, const pulsar::Route& route, bool valid);

  // Each ingest method stores the decoded response of one admin API endpoint, replacing the previous one.
  void ingest_version(std::string version) { version_ = std::move(version); }
  void ingest_defaults(model::BrokerDefaults defaults);
  void ingest_clusters(const std::vector<std::string>& clusters);
  void ingest_tenants(std::vector<std::string> tenants);
  void ingest_namespaces(const std::string& tenant, std::vector<std::string> namespaces);
  void ingest_policies(const std::string& ns, model::NamespaceView policies);
  void ingest_bookies(std::vector<std::string> bookies);
  // Between two refresh rounds, only a list with a new broker is stored. A broker that has lost its metadata session
  // is missing from the list, but may still serve its topics.
  void ingest_brokers(std::vector<std::string> brokers);
  // Adds a bookie from saved state. The next bookie list replaces it.
  void restore_bookie(const std::string& name);
  // Sets the cluster label of an earlier run. It applies until Pulsar reports a name.
  void restore_cluster_label(std::string label) { saved_cluster_label_ = std::move(label); }
  // Records that a namespace has topics.
  // Returns false for an unlisted namespace with a very long name, or if there are too many for Options::memory.
  bool add_active_namespace(const std::string& ns);
  std::size_t active_namespace_count() const { return namespaces_with_topics_.size(); }
  // Records that a broker has loaded a topic of `ns`, which add_active_namespace() must have accepted. If the namespace
  // is not listed yet, take_due_requests() asks for its policies without waiting for the next refresh round.
  void on_namespace_loaded(const std::string& ns);
  // Pulsar puts a topic with a slash in its name, such as "a/b/c/d", in the namespace "a/b/c", which usually does not
  // exist. This adds such namespaces with empty policies, because the broker defaults apply to them.
  void add_implicit_namespaces();
  // Drops namespaces that are no longer listed and have no topics.
  void prune_namespaces(const std::function<bool(const std::string&)>& has_topics);

  // The broker IDs. Until the broker list is read, this holds the address of the configured URL.
  const std::vector<std::string>& brokers() const { return brokers_; }
  bool has_broker_list() const { return has_broker_list_; }
  // Whether the namespaces of at least one tenant have been listed.
  bool has_namespace_list() const { return !namespaces_by_tenant_.empty(); }
  // Whether the namespaces of every tenant that the filter selects have been listed.
  bool has_all_namespace_lists() const;
  // Whether the latest request for a list of tenants, namespaces or topics has failed, so that topics may be missing.
  bool has_unread_lists() const;
  // Returns for each endpoint that this class requests how many of its paths failed at their latest request.
  std::map<pulsar::Endpoint, std::int64_t> count_failing_requests() const;
  // Returns the HTTP addresses ("host:port") of the bookies. Empty if is_standalone().
  std::vector<std::string> bookies() const;
  // Whether the cluster is Pulsar standalone; see has_only_embedded_bookies(). False if bookies are configured.
  bool is_standalone() const;
  // Returns a host that runs several bookies, or "". The default metrics port reaches only one of those bookies.
  std::string shared_bookie_host() const { return is_standalone() ? "" : shared_bookie_host_; }
  // Whether the tenant and namespace lists prove that this namespace does not exist.
  bool lacks_namespace(const std::string& tenant, const std::string& ns) const;
  // Whether the lists lack `ns`, and no broker has loaded a new topic in it since. `ns` may be an implicit namespace.
  bool is_namespace_deleted(const std::string& ns) const;
  const std::map<std::string, model::NamespaceView>& namespaces() const { return namespaces_; }
  // Whether the tenant's latest namespace list contains `ns`.
  bool is_namespace_listed(const std::string& ns) const;
  // Returns the namespaces that Filter::namespaces excludes but the rest of the filter accepts. Valid until the next
  // namespace list is ingested.
  std::vector<std::string_view> unselected_namespaces() const;
  // Whether `name` is a known tenant or namespace.
  bool is_known_tenant_or_namespace(const std::string& name) const {
    return tenants_.contains(name) || is_namespace_listed(name) || namespaces_.contains(name);
  }
  const model::BrokerDefaults& defaults() const { return defaults_; }
  // How often brokers refresh their broker stats (statsUpdateFrequencyInSecs).
  Duration stats_period() const { return std::chrono::seconds{defaults_.stats_period_seconds.value_or(60)}; }
  const std::string& version() const { return version_; }
  // Whether the brokers support getEarliestTimeInBacklog, which Pulsar 2.10 added.
  bool reports_backlog_age() const { return model::parse_version(version_) >= model::Version{2, 10, 0}; }
  // Whether the Pulsar version supports scalable topics.
  bool has_scalable_topics() const { return model::parse_version(version_) >= model::Version{5, 0, 0}; }
  // The cluster label for metrics: the configured name, else the name that Pulsar reports, else the saved label, else
  // "host:port". Once a name is known, freeze_cluster_label() freezes it so that time series keep their labels.
  std::string cluster() const;
  void freeze_cluster_label() {
    if (frozen_cluster_label_.empty()) frozen_cluster_label_ = reported_cluster_name_;
  }
  // The cluster name to use in admin API paths.
  const std::string& pulsar_cluster_name() const {
    return reported_cluster_name_.empty() ? options_.cluster : reported_cluster_name_;
  }

 private:
  struct Failure {
    pulsar::Route route;
    int status = 0;  // 0 if there was no response
  };

  bool is_about_missing_object(const Failure& failure) const;
  std::vector<Request> next_requests();
  std::vector<Request> new_namespace_requests();
  std::vector<Request> server_list_requests();
  std::vector<Request> topic_list_requests();
  void add_request(std::vector<Request>& requests, pulsar::Route route, std::string path = {});
  bool is_monitored(const std::string& ns) const;
  void add_namespace_requests(std::vector<Request>& requests, const std::string& ns);
  void add_partitioned_list_requests(std::vector<Request>& requests);

  const Options& options_;
  OptionalTime next_refresh_ms_;
  bool is_refreshing_ = false;
  OptionalTime next_partitioned_list_ms_;  // when to list partitioned topics again
  bool lists_partitioned_topics_ = false;  // whether this topology refresh lists partitioned topics
  // Raises the "auto" rate limit by this many requests per second until all topics have been listed once.
  std::size_t first_round_extra_rate_ = 80;
  std::size_t requests_left_ = 0;                    // topology requests that may still be sent in this poll
  std::set<std::string> requested_paths_;            // admin API paths already requested in this topology refresh
  std::set<std::string> failed_paths_;               // the paths to retry before the next refresh round
  std::map<std::string, Failure> unanswered_paths_;  // the paths whose latest request failed, for any reason
  std::string last_retried_path_;                    // path of the failed request that was retried last
  bool is_retrying_failed_request_ = false;          // whether this poll retries a failed topology request
  std::string reported_cluster_name_;                // the cluster name that Pulsar reports; empty until known
  std::string frozen_cluster_label_;
  std::string saved_cluster_label_;
  bool has_broker_list_ = false;
  bool has_bookie_list_ = false;
  bool tenants_denied_ = false;
  std::string version_;
  std::vector<std::string> brokers_;
  std::vector<std::string> bookies_;
  std::vector<std::string> bookie_ids_;  // as the brokers list them; empty if the bookies are configured
  std::string shared_bookie_host_;
  std::set<std::string> tenants_;
  std::map<std::string, std::set<std::string>> namespaces_by_tenant_;
  std::set<std::string> namespaces_with_topics_;
  std::set<std::string> new_namespaces_;  // namespaces that have loaded topics, but are in no namespace list yet
  // The namespaces of list_topics_soon(), for this poll and for the next.
  std::set<std::string> namespaces_to_list_;
  std::set<std::string> namespaces_to_list_next_;
  std::map<std::string, model::NamespaceView> namespaces_;
  model::BrokerDefaults defaults_;
};

}  // namespace tidemark::inventory
