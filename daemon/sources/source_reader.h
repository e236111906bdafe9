#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/file_stamp.h"
#include "base/result.h"
#include "config/rule_list.h"
#include "daemon/sources/daemon_client.h"
#include "daemon/sources/source_names.h"
#include "daemon/sources/sources.h"
#include "history/state_file/state_file.h"

namespace tidemark::daemon {

// Reads the daemons' ports and files. It reads a file or compiles a rule again only after a change, so a cleanup can
// call find() every second. The functions block. Not thread-safe.
class SourceReader {
 public:
  // Returns what the brokers say about themselves. find() calls it only if there is something to compare.
  using Identify = std::function<history::ClusterIdentity()>;

  // Returns kConfig if a TLS file in `daemon.tls` is invalid. Sends no request.
  static Result<SourceReader> create(const ClusterSettings& settings, SourceNames names);

  // Returns all sources that may be for the cluster, without their histories.
  Sources find(const Identify& identify);

  // Reads the history of a source. A daemon is asked only for `places`. For `wanted`, see history::read_state_stream().
  // Returns kTooLarge if memory.max_bytes has no room for it beside the `held_bytes` of other histories.
  Result<history::StateSnapshot> read_history(const Source& source, const inventory::Filter& places,
                                              const history::TopicFilter& wanted, std::size_t held_bytes = 0);

  const SourceNames& names() const { return names_; }

 private:
  // The sources at one location, which has one for each cluster.
  struct Candidates {
    SourceName name;
    std::vector<Source> sources = {};
    std::vector<SourceProblem> problems = {};
    bool is_folder = false;
  };

  Candidates read_daemon(const SourceName& name);
  Candidates read_state_folder(const SourceName& name);
  void read_state_file(const std::string& path, Candidates& folder);
  Result<void> parse_rules_of(Source& source);
  // Returns kDefaultConfigFile, or null if it does not exist or is the command's own configuration.
  Result<const config::Settings*> read_service_config();
  std::vector<SourceName> state_folders(const config::Settings* service) const;
  void add_url_to_old_file(Source& source, const config::Settings* service) const;
  void choose_among(Candidates candidates, const history::ClusterIdentity& cluster, Sources& sources) const;
  void add_service_config(const config::Settings& service, const std::vector<Candidates>& seen,
                          const history::ClusterIdentity& cluster, Sources& sources) const;

  ClusterSettings own_;
  SourceNames names_;
  std::unique_ptr<DaemonClient> client_;  // null if no daemon is asked
  std::map<std::string, std::pair<std::array<FileStamp, 2>, state_file::LoadedState>> summaries_;  // by path
  // The last compiled rules of each source, by location and position.
  std::map<std::pair<std::string, std::size_t>, std::pair<config::RuleList, std::shared_ptr<const config::Settings>>>
      rules_;
  std::optional<std::pair<FileStamp, Result<config::Settings>>> service_config_;
};

}  // namespace tidemark::daemon
