#pragma once
// Detects bookies that are no longer registered in the metadata store, using the bookie lists of the BookKeeper admin
// API. Bookies are matched by host, because bookie IDs and metrics URLs have different ports.

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace tidemark::inventory {

class BookieRegistrations {
 public:
  // Adds the bookie IDs that the brokers list, whether or not they are registered.
  void add_known_bookies(const std::vector<std::string>& names);

  // Ingests the list of writable or read-only bookies from the bookie `reporter`. Both lists are needed. They are
  // ignored if they omit `reporter` itself, which then has probably lost its metadata store connection.
  void ingest(TimeMs now, std::string_view reporter, bool read_only, const std::vector<std::string>& registered);

  // Records that a bookie's own metrics show it as registered in the metadata store. This avoids waiting for the next
  // bookie list.
  void mark_registered(std::string_view name);

  // When a known bookie disappeared from the bookie lists, or nullopt if it is not known to be missing.
  OptionalTime missing_since_ms(std::string_view name) const;

  // True if the list of writable bookies was read in the poll at `now`, and has the bookie's host.
  bool is_writable(std::string_view name, TimeMs now) const;
  // How many bookies the last complete pair of lists had, or nullopt if none was read.
  std::optional<std::size_t> registered_count() const { return registered_count_; }

 private:
  // Records which known bookies are in neither the writable nor the read-only list, and since when.
  void update_missing(TimeMs now);

  std::string reporting_bookie_;
  OptionalTime lists_read_ms_;
  std::map<bool, std::set<std::string>> hosts_;  // hosts of the read-only (true) and writable (false) bookies
  std::set<std::string> ids_;                    // the bookies in those lists
  std::optional<std::size_t> registered_count_;
  std::set<std::string> known_hosts_;  // every bookie host seen so far
  std::map<std::string, TimeMs, std::less<>> missing_since_by_host_;
};

// Returns the host part of "host:port".
std::string_view host_without_port(std::string_view name);

}  // namespace tidemark::inventory
