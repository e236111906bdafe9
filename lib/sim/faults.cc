#include "sim/faults.h"

#include "sim/random.h"

namespace tidemark::sim {
namespace {

std::string_view message_of(int status) {
  if (status == 429) return "Too Many Requests";
  if (status == 500) return "Request failed.";
  return status == 503 ? "Service Unavailable" : "Error";
}

}  // namespace

void Faults::apply(model::Target target, std::string_view name, std::string_view path, TimeMs now, Reply& reply) {
  ++requests_;
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    const auto& rule = rules_[i];
    if (rule.target != target || now < rule.from_ms || now >= rule.until_ms) continue;
    if (!rule.name.empty() && rule.name != name) continue;
    if (!rule.path_contains.empty() && path.find(rule.path_contains) == std::string_view::npos) continue;
    if (Random(mix(seed_ ^ requests_) + i).fraction() >= rule.probability) continue;
    ++hits_;
    switch (rule.kind) {
      case FaultKind::kLost:
        reply.lost = true;
        break;
      case FaultKind::kError:
        reply = error_page(rule.status, message_of(rule.status), path.substr(0, path.find('?')));
        break;
      case FaultKind::kTruncated:
        reply.cut_after = rule.bytes;
        break;
      case FaultKind::kSlow:
        reply.delay = rule.delay;
        break;
    }
    return;
  }
}

}  // namespace tidemark::sim
