#include "poller/inventory/registrations.h"

namespace tidemark::inventory {

std::string_view host_without_port(std::string_view name) { return name.substr(0, name.rfind(':')); }

void BookieRegistrations::add_known_bookies(const std::vector<std::string>& names) {
  for (const auto& name : names) known_hosts_.emplace(host_without_port(name));
}

void BookieRegistrations::ingest(TimeMs now, std::string_view reporter, bool read_only,
                                 const std::vector<std::string>& registered) {
  if (reporter != reporting_bookie_ || now != lists_read_ms_) {
    hosts_.clear();
    ids_.clear();
  }
  reporting_bookie_ = reporter;
  lists_read_ms_ = now;
  auto& hosts = hosts_[read_only];
  hosts.clear();
  for (const auto& name : registered) hosts.emplace(host_without_port(name));
  ids_.insert(registered.begin(), registered.end());
  if (hosts_.size() < 2) return;
  if (!ids_.empty()) registered_count_ = ids_.size();
  update_missing(now);
}

void BookieRegistrations::update_missing(TimeMs now) {
  std::set<std::string> all = hosts_[false];
  all.insert(hosts_[true].begin(), hosts_[true].end());
  if (!all.contains(std::string(host_without_port(reporting_bookie_)))) return;
  for (const auto& host : all) missing_since_by_host_.erase(host);
  for (const auto& host : known_hosts_) {
    if (!all.contains(host)) missing_since_by_host_.emplace(host, now);
  }
  known_hosts_.merge(all);
}

void BookieRegistrations::mark_registered(std::string_view name) {
  known_hosts_.emplace(host_without_port(name));
  missing_since_by_host_.erase(std::string(host_without_port(name)));
}

bool BookieRegistrations::is_writable(std::string_view name, TimeMs now) const {
  const auto writable = hosts_.find(false);
  if (lists_read_ms_ != now || writable == hosts_.end()) return false;
  return writable->second.contains(std::string(host_without_port(name)));
}

OptionalTime BookieRegistrations::missing_since_ms(std::string_view name) const {
  const auto found = missing_since_by_host_.find(host_without_port(name));
  return found == missing_since_by_host_.end() ? std::nullopt : OptionalTime(found->second);
}

}  // namespace tidemark::inventory
