#include "cleanup/guard.h"

#include <stdexcept>

namespace tidemark::cleanup {

void throw_exception_from_error(const GuardResult& refusal, const boost::source_location& /*where*/) {
  throw std::logic_error("a refused change has no permit: " + refusal.reason);
}

Decision decide(const GuardResults& guards, const std::set<BlindSpot>& accepted) {
  if (guards.empty()) return GuardResult();
  for (const GuardResult& guard : guards) {
    if (!guard.is_safe() && !guard.blind_spot) return guard;
  }
  for (const GuardResult& guard : guards) {
    if (guard.blind_spot && !accepted.contains(*guard.blind_spot)) return guard;
  }
  return Permit();
}

}  // namespace tidemark::cleanup
