#pragma once
// Rule-based fault injection for simulated responses. The same seed and request sequence always produce the same
// faults.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/exchange.h"
#include "sim/responses/request_handler.h"

namespace tidemark::sim {

enum class FaultKind {
  kLost,       // Keeps the connection open without responding.
  kError,      // Responds with `status` and a Jetty error page.
  kTruncated,  // Truncates the response body to FaultRule::bytes bytes.
  kSlow,       // Waits for `delay` before responding.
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
  Duration delay{1000};
};

class Faults {
 public:
  explicit Faults(std::uint64_t seed) : seed_(seed) {}

  void add(FaultRule rule) { rules_.push_back(std::move(rule)); }
  void clear() { rules_.clear(); }

  // Returns the number of faults injected so far.
  std::int64_t hits() const { return hits_; }

  // Applies the first matching fault rule to `reply`.
  void apply(model::Target target, std::string_view name, std::string_view path, TimeMs now, Reply& reply);

 private:
  std::uint64_t seed_;
  std::uint64_t requests_ = 0;
  std::int64_t hits_ = 0;
  std::vector<FaultRule> rules_;
};

}  // namespace tidemark::sim
