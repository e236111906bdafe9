#include "sim/broker/broker.h"

#include <fmt/format.h>

#include <boost/crc.hpp>

#include "sim/random.h"

namespace tidemark::sim {

std::string compute_topic_bundle(std::string_view topic, int bundles) {
  const std::uint64_t hash_range = 0x100000000ULL;
  const auto count = static_cast<std::uint64_t>(bundles);
  boost::crc_32_type crc;
  crc.process_bytes(topic.data(), topic.size());
  const std::uint64_t number = crc.checksum() * count / hash_range;
  const std::uint64_t low = hash_range * number / count;
  const std::uint64_t high = number + 1 == count ? 0xffffffffULL : hash_range * (number + 1) / count;
  return fmt::format("0x{:08x}_0x{:08x}", low, high);
}

TimeMs SimBroker::last_stats_refresh(const BrokerSettings& settings, TimeMs now) const {
  const TimeMs first = started_ms_ + settings.stats_initial_delay.count();
  if (now < first) return 0;
  return first + (now - first) / settings.stats_period.count() * settings.stats_period.count();
}

std::size_t BundleOwnership::owner_of(const std::string& ns, const std::string& bundle,
                                      const std::vector<SimBroker>& brokers) {
  const auto known = owners_.find({ns, bundle});
  if (known != owners_.end()) return known->second;
  std::vector<std::size_t> up;
  for (std::size_t i = 0; i < brokers.size(); ++i) {
    if (brokers[i].up()) up.push_back(i);
  }
  const std::size_t chosen = up.empty() ? 0 : up[hash_string(ns + bundle) % up.size()];
  owners_[{ns, bundle}] = chosen;
  return chosen;
}

void BundleOwnership::drop_broker(std::size_t broker) {
  std::erase_if(owners_, [&](const auto& owner) { return owner.second == broker; });
}

}  // namespace tidemark::sim
