#pragma once
// The answers of one cleanup run. The plan itself never changes.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "plan/plan.h"

namespace tidemark::plan {

enum class Answer : std::uint8_t { kNone, kApproved, kDeclined };

// What the final confirmation has shown about an approved member.
struct Confirmed {
  Risks cautions = {};
  bool is_uninspected = false;  // it warned that the messages could not be inspected
  // Why it showed the member as skipped. The member then stays, even if it passes the checks later.
  std::optional<std::string> skip_reason = {};
  bool is_skip_temporary = false;  // a later run may remove the member
};

// An immutable value, which starts with nothing approved. It knows members by their address, so the plan must outlive
// it. Thread-safe.
class Approvals {
 public:
  // Returns the approvals of the groups with `approved: true`.
  static Approvals in_file(const Plan& plan);

  // These return a changed copy.
  [[nodiscard]] Approvals with(const Removals& members, Answer answer) const;
  [[nodiscard]] Approvals with_keeps(const Removals& members) const;
  // Makes exactly these members wait for a notice, whatever their answer is.
  [[nodiscard]] Approvals with_waiting(const Removals& members) const;
  [[nodiscard]] Approvals with_confirmation(std::map<const PlannedRemoval*, Confirmed> confirmed) const;

  // Returns the answer for a group that is answered as a whole. Keeps do not change it.
  Answer of(const PlannedGroup& group) const { return given(group.members.front()); }
  // A keep in the file or of this run outranks every answer.
  bool is_kept(const PlannedRemoval& member) const { return member.kept || kept_.contains(&member); }
  // True if this run removes the member, provided that it passes the checks.
  bool is_approved(const PlannedRemoval& member) const { return is_wanted(member) && !waiting_.contains(&member); }
  // True if only a notice keeps this run from removing the member.
  bool is_waiting(const PlannedRemoval& member) const { return is_wanted(member) && waiting_.contains(&member); }
  // True if the user has approved the removal, now or after a notice.
  bool is_wanted(const PlannedRemoval& member) const { return !is_kept(member) && given(member) == Answer::kApproved; }
  bool is_declined(const PlannedRemoval& member) const { return is_kept(member) || given(member) == Answer::kDeclined; }
  Removals approved_among(Removals members) const;

  // Returns an empty value if no confirmation has shown the member.
  Confirmed confirmed(const PlannedRemoval& member) const;
  // Returns the cautions that the plan or the confirmation has shown for the member.
  Risks covered(const PlannedRemoval& member) const;

 private:
  Answer given(const PlannedRemoval& member) const;

  std::map<const PlannedRemoval*, Answer> answers_;
  std::set<const PlannedRemoval*> kept_;
  std::set<const PlannedRemoval*> waiting_;
  std::map<const PlannedRemoval*, Confirmed> confirmed_;
};

}  // namespace tidemark::plan
