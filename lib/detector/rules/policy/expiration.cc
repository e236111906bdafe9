#include "detector/rules/policy/expiration.h"

namespace tidemark::detector {

Duration max_expected_absence(Duration longest) { return longest * 3 / 2; }

bool may_expire_before_return(const ConsumerAbsence& absence, Duration limit) {
  if (!absence.present || !absence.longest) return false;
  const auto latest = max_expected_absence(*absence.longest);
  return *absence.present <= latest && latest > limit;
}

bool expiration_is_unsafe(const results::Evaluation& evaluation, std::string_view ns) {
  const auto totals = evaluation.namespaces().find(ns);
  return totals != evaluation.namespaces().end() && totals->second.topics.topics_unsafe_for_expiration > 0;
}

}  // namespace tidemark::detector
