#pragma once
// Rule-based fault injection for simulated responses. The same seed and request sequence always produce the same
// faults.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/exchange.h"
#include "sim/random.h"
#include "support/test_cluster.h"

namespace tidemark::test {

enum class FaultKind {
  kLost,       // Keeps the connection open without responding.
  kError,      // Responds with `status` and a Jetty error page.
  kTruncated,  // Truncates the response body to FaultRule::bytes bytes.
};

struct FaultRule {
  FaultKind kind = FaultKind::kError;
  model::Target target = model::Target::kBroker;
  std::string name;           // Broker or bookie address. Empty matches every node.
  std::string path_contains;  // Text that the request path must contain. Empty matches every path.
  TimeMs from_ms = 0;
  TimeMs until_ms = INT64_MAX;
  double probability = 1;
  int status = 503;
  std::size_t bytes = 1000;
};

class Faults {
 public:
  explicit Faults(std::uint64_t seed) : seed_(seed) {}

  void add(FaultRule rule) { rules_.push_back(std::move(rule)); }
  void clear() { rules_.clear(); }

  // Returns the number of faults injected so far.
  std::int64_t hits() const { return hits_; }

  // Applies the first matching fault rule to `reply`.
  void apply(model::Target target, std::string_view name, std::string_view path, TimeMs now, sim::Reply& reply) {
    ++requests_;
    for (std::size_t i = 0; i < rules_.size(); ++i) {
      const auto& rule = rules_[i];
      if (rule.target != target || now < rule.from_ms || now >= rule.until_ms) continue;
      if (!rule.name.empty() && rule.name != name) continue;
      if (path.find(rule.path_contains) == std::string_view::npos) continue;
      if (sim::Random(sim::mix(seed_ ^ requests_) + i).fraction() >= rule.probability) continue;
      ++hits_;
      if (rule.kind == FaultKind::kLost) reply.lost = true;
      if (rule.kind == FaultKind::kError)
        reply = sim::error_page(rule.status, "Injected fault", path.substr(0, path.find('?')));
      if (rule.kind == FaultKind::kTruncated) reply.body.resize(std::min(reply.body.size(), rule.bytes));
      return;
    }
  }

 private:
  std::uint64_t seed_;
  std::uint64_t requests_ = 0;
  std::int64_t hits_ = 0;
  std::vector<FaultRule> rules_;
};

// A simulated cluster that applies fault rules to its responses.
class FaultyCluster : public TestCluster {
 public:
  FaultyCluster(const sim::ClusterOptions& options, const Clock& clock)
      : TestCluster(options, clock), faults_(options.world.seed) {}

  Faults& faults() { return faults_; }
  const Faults& faults() const { return faults_; }

  sim::Reply reply(model::Target target, std::string_view name, const sim::Query& query) override {
    auto response = TestCluster::reply(target, name, query);
    if (response.status != 0) faults_.apply(target, name, query.path, world().now(), response);
    return response;
  }

 private:
  Faults faults_;
};

}  // namespace tidemark::test
