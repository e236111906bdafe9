#include "daemon/cleanup/review.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <iostream>
#include <map>
#include <ranges>
#include <set>
#include <sstream>

#include "base/text.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "daemon/cleanup/member_table.h"
#include "daemon/cli/output.h"
#include "daemon/cli/progress_line.h"
#include "plan/plan_groups.h"
#include "plan/risks.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

using cleanup::Outcome;
using plan::Answer;
using plan::PlannedGroup;
using plan::PlannedRemoval;

void print_dialog_text(const std::string& text, std::size_t indent = 0) {
  std::cerr << report::wrap(formats::escape_unprintable(text), terminal_options().width, indent);
}

// Prints one field of the approval dialog, such as "Owner: team-a". Prints nothing if `value` is empty.
void print_labeled_field(std::string_view label, const std::string& value) {
  constexpr std::size_t kIndent = 16;
  if (value.empty()) return;
  std::cerr << report::wrap(formats::escape_unprintable(value), terminal_options().width, kIndent)
                   .replace(2, label.size(), label);
}

// Splits a line into words at spaces and commas.
std::vector<std::string> split_answer_into_words(std::string line) {
  std::ranges::replace(line, ',', ' ');
  std::istringstream stream(line);
  std::vector<std::string> words;
  for (std::string word; stream >> word;) words.push_back(word);
  return words;
}

// Prints `question` and reads the user's answer. Returns it in lower case with single spaces between its words, or
// "quit" at the end of standard input.
std::string ask(const std::string& question) {
  std::cerr << question << std::flush;
  std::string line;
  if (!std::getline(std::cin, line)) {
    std::cerr << "\n";
    return "quit";
  }
  std::ranges::transform(line, line.begin(), [](unsigned char c) { return std::tolower(c); });
  return fmt::to_string(fmt::join(split_answer_into_words(line), " "));
}

// True if `answer` is `word` or its first letter.
bool matches_answer(std::string_view answer, std::string_view word) {
  return answer == word || answer == word.substr(0, 1);
}

std::string kept_members_text(const PlannedGroup& group, const plan::Approvals& approvals) {
  std::vector<std::string> kept;
  for (const auto& member : group.members) {
    if (approvals.is_kept(member))
      kept.push_back(fmt::format("{} on {}", member.subscription, model::without_domain(member.topic)));
  }
  return kept.empty() ? "" : abbreviated_name_list({kept.begin(), kept.end()}) + " (your choice)";
}

// Prints the members of a group that the checks skip, and any check that failed. Returns true if one did.
bool print_remaining_members(const PlannedGroup& group, const Outcomes& outcomes) {
  constexpr std::size_t kMaxReasons = 3;
  std::map<std::string_view, std::set<std::string_view>> skipped;  // subscription names by reason
  std::string last_check_error;
  for (const auto& member : group.members) {
    if (!outcomes.contains(&member)) continue;
    const Outcome& outcome = outcomes.at(&member);
    if (outcome.kind == Outcome::kSkipped) skipped[outcome.detail].insert(member.subscription);
    if (outcome.kind == Outcome::kFailed) last_check_error = outcome.detail;
  }
  for (const auto& [reason, names] : skipped | std::views::take(kMaxReasons))
    print_labeled_field("Skipped:", fmt::format("{}: {}", abbreviated_name_list(names), reason));
  if (last_check_error.empty()) return false;
  print_labeled_field("Error:", "Not every member could be checked: " + last_check_error);
  return true;
}

// Counts the group's subscriptions that have a consumer. Returns an empty string if there is none.
std::string connected_members_text(const PlannedGroup& group, const Preview::Effects& effects) {
  const std::size_t connected = plan::count_connected_members(group, effects.connected);
  std::vector<std::string> parts;
  if (connected > 0)
    parts.push_back(counted(connected, "subscription") + " of this group on these topics (not removed)");
  if (group.connected > connected)
    parts.push_back(fmt::format("{} in the whole namespace when the plan was written", group.connected));
  return fmt::to_string(fmt::join(parts, "; "));
}

// Returns the members in the table rows that the `words` after the answer "keep" number, or none if a word is invalid.
plan::Removals parse_keep_answer(const PlannedGroup& group, const std::vector<std::string>& words) {
  plan::Removals members;
  const auto order = members_by_backlog(group);
  for (const auto& word : words) {
    const auto number = parse_number<std::size_t>(word).value_or(0);
    if (number < 1 || number > group.members.size()) return {};
    const PlannedRemoval* member = order[number - 1];
    if (std::ranges::count(members, member) == 0) members.push_back(member);
  }
  return members;
}

// The interactive dialog that asks the user about each group of subscriptions, and then for a final confirmation.
class Review {
 public:
  Review(const PlanFile& file, plan::Approvals given, Preview& preview, PromptMode questions,
         const ReviewCallbacks& callbacks, ShownRisks& risks, const StoreKeeps& store_keeps)
      : file_(file),
        plan_(file.plan()),
        approvals_(std::move(given)),
        preview_(preview),
        callbacks_(callbacks),
        risks_(risks),
        store_keeps_(store_keeps),
        asks_about_groups_(questions == PromptMode::kEachGroup) {}

  Result<plan::Approvals> run() && {
    const auto count = asks_about_groups_ ? plan_.groups.size() : 0;
    std::size_t index = 0;
    if (count > 0) {
      plan::Removals open = plan_.removals();
      std::erase_if(open, [&](const PlannedRemoval* member) { return approvals_.is_declined(*member); });
      if (const Result<void> read = preview_.read(open); !read) return read.error();
      print_dialog_text("Nothing is removed until you confirm at the end.");
      if (callbacks_.waits_for_notices)
        print_dialog_text("With --notice, 'yes' announces a group, and removes only the members whose notice is due.");
      print_dialog_text(std::string(plan::kGeneralCaution));
      index = next_unanswered(0);
    }
    while (true) {
      const auto step = index < count ? ask_about(index) : confirm(count > 0);
      if (!step) return step.error();
      if (auto unchanged = file_.check_unchanged(); !unchanged) return unchanged.error();
      if (*step == Step::kBack) {
        index -= std::min<std::size_t>(index, 1);
      } else if (index == count) {
        return std::move(approvals_);
      } else {
        index = *step == Step::kQuit ? count : next_unanswered(index + 1);
      }
    }
  }

 private:
  // Where the approval dialog goes after an answer.
  enum class Step { kNext, kBack, kQuit };

  // Returns the index of the next group to ask about, starting at `index`. Prints the answer of each skipped
  // group.
  std::size_t next_unanswered(std::size_t index) {
    for (; index < plan_.groups.size(); ++index) {
      const PlannedGroup& group = plan_.groups[index];
      switch (approvals_.of(group)) {
        case Answer::kNone:
          if (!is_gone(group)) return index;
          print_dialog_text(fmt::format("Already gone: {} in {}", group.name, group.ns));
          break;
        case Answer::kApproved:
          print_dialog_text(fmt::format("Already approved: {} in {}", group.name, group.ns));
          break;
        case Answer::kDeclined:
          print_dialog_text(fmt::format("Already declined: {} in {}", group.name, group.ns));
          break;
      }
    }
    return index;
  }

  // True if none of the group's subscriptions exists anymore, as when an earlier run has removed them.
  bool is_gone(const PlannedGroup& group) {
    const Result<Preview::Effects> effects = effects_if(group, Answer::kApproved);
    if (!effects) return false;
    return std::ranges::all_of(group.members, [&](const PlannedRemoval& member) {
      return !approvals_.is_kept(member) && effects->outcomes.at(&member).kind == Outcome::kGone;
    });
  }

  // Predicts the cleanup's effects on the group's topics, if the user gave this answer and every notice was due.
  Result<Preview::Effects> effects_if(const PlannedGroup& group, Answer answer) {
    std::set<std::string_view> topics;
    for (const PlannedRemoval& member : group.members) topics.insert(member.topic);
    return preview_.predict_approved_removals(approvals_.with(group.removals(), answer).with_waiting({}), topics);
  }

  // Prints a subscription group's details. `without` is the dry run's result if the group is not approved, and `with`
  // is the result if it is.
  void print_group_details(const PlannedGroup& group, const Preview::Effects& without,
                           const Preview::Effects& with) const {
    print_labeled_field("Members:", plan::describe_group_members(group.members));
    if (group.not_listed > 0) print_labeled_field("Not listed:", counted(group.not_listed, "other idle member"));
    print_labeled_field("Kept:", kept_members_text(group, approvals_));
    const bool has_failed_check = print_remaining_members(group, with.outcomes);
    print_labeled_field("Connected:", has_failed_check ? "unknown" : connected_members_text(group, with));
    print_labeled_field("Backlog age:", plan::describe_backlog_ages(group.members));
    print_labeled_field("Inactive for:", plan::describe_inactivity(group.members, plan_.created_ms));
    print_labeled_field("Owner:", group.owner.empty() && group.last_consumer.empty() ? "unknown" : group.owner);
    print_labeled_field("Consumer:", group.last_consumer);
    auto frees = with.removed.frees;
    frees.bytes -= std::min(frees.bytes, without.removed.frees.bytes);
    frees.offloaded_bytes -= std::min(frees.offloaded_bytes, without.removed.frees.offloaded_bytes);
    frees.after_rollover_bytes -= std::min(frees.after_rollover_bytes, without.removed.frees.after_rollover_bytes);
    print_labeled_field("Reclaimable:", fmt::format("{}{}", to_text(frees),
                                                    without.outcomes.empty() ? "" : ", given your other answers"));
    print_labeled_field("Overlap:", group.overlap);
    for (const auto& risk : group.risks) print_labeled_field("Risk:", risk);
    plan::Risks in_plan;  // those that both the plan's sentences and the checks can state
    if (group.members.front().has_delayed_messages && !group.risks.empty()) in_plan = {plan::Risk::kDelayedMessages};
    for (const auto& risk : risks_.new_lines(with.outcomes, in_plan)) print_labeled_field("Risk:", risk);
  }

  void list_members(const PlannedGroup& group, std::size_t max_rows) {
    std::cerr << member_table(group, approvals_, plan_.created_ms, max_rows, terminal_options().width);
    if (group.members.size() > max_rows)
      print_dialog_text(fmt::format(
          "Type 'list' to see {}.{}", counted(group.members.size() - max_rows, "more member"),
          plan::may_have_lookalikes(group) ? " One of them may be a look-alike whose name a person chose." : ""));
    if (group.members.size() > 1 && !std::exchange(has_explained_keep_, true))
      print_dialog_text(
          "To keep a subscription, type 'keep' and its number, such as 'keep 2'. The keep is stored in Pulsar.");
  }

  Result<void> show_group(std::size_t index) {
    constexpr std::size_t kShownMembers = 5;
    constexpr std::size_t kShownWithLookalikes = 100;
    const auto& group = plan_.groups[index];
    std::cerr << "\n";
    print_dialog_text(fmt::format("[{}/{}] {} in {}", index + 1, plan_.groups.size(), group.name, group.ns));
    const auto without = effects_if(group, Answer::kDeclined);
    if (!without) return without.error();
    const auto with = effects_if(group, Answer::kApproved);
    if (!with) return with.error();
    print_group_details(group, *without, *with);
    list_members(group, plan::may_have_lookalikes(group) ? kShownWithLookalikes : kShownMembers);
    return show_outcome_so_far();
  }

  // Lets the user see whether the disks need more removals.
  Result<void> show_outcome_so_far() {
    const Result<Preview::Effects> effects = preview_.predict_approved_removals(approvals_);
    if (!effects) return effects.error();
    if (effects->removed.subscriptions > 0)
      print_dialog_text(
          outcome_sentence("The groups approved so far", callbacks_.predict_removal(effects->removed.frees)));
    return {};
  }

  Result<Step> ask_about(std::size_t index) {
    const auto& group = plan_.groups[index];
    if (const auto shown = show_group(index); !shown) return shown.error();
    while (true) {
      const auto answer = ask("Remove? [y]es, [n]o, [l]ist, [b]ack, [q]uit: ");
      if (matches_answer(answer, "yes")) return approve(group);
      if (matches_answer(answer, "no")) return record_group_answer(group, Answer::kDeclined);
      if (matches_answer(answer, "back")) return Step::kBack;
      if (matches_answer(answer, "quit")) return Step::kQuit;
      const auto words = split_answer_into_words(answer);
      if (words.empty()) continue;
      if (matches_answer(answer, "list")) {
        list_members(group, group.members.size());
        continue;
      }
      if (!matches_answer(words.front(), "keep")) {
        print_dialog_text("Type one of the letters in brackets, or 'keep' and member numbers.");
        continue;
      }
      const plan::Removals kept = parse_keep_answer(group, {words.begin() + 1, words.end()});
      if (kept.empty()) {
        print_dialog_text(
            fmt::format("No member was kept. Type 'keep' and numbers from 1 to {}.", group.members.size()));
        continue;
      }
      approvals_ = approvals_.with_keeps(kept);
      if (const Result<void> stored = store_keeps_(kept); !stored) return stored.error();
      // "keep" has changed which subscriptions would be removed, so the user must approve the group again.
      if (approvals_.of(group) == Answer::kApproved) record_group_answer(group, Answer::kNone);
      if (const auto shown = show_group(index); !shown) return shown.error();
    }
  }

  // Approves the group, and with it the risks that its question has shown.
  Result<Step> approve(const PlannedGroup& group) {
    const Result<Preview::Effects> effects = effects_if(group, Answer::kApproved);
    if (!effects) return effects.error();
    risks_.add(effects->outcomes);
    return record_group_answer(group, Answer::kApproved);
  }

  Step record_group_answer(const PlannedGroup& group, Answer answer) {
    approvals_ = approvals_.with(group.removals(), answer);
    return Step::kNext;
  }

  // Records what the user has confirmed. The subscriptions that the dry run skipped were shown as skipped, so they must
  // stay even if they pass the checks later.
  Step record_confirmation(const Preview::Effects& effects) {
    risks_.add(effects.outcomes);
    std::map<const PlannedRemoval*, plan::Confirmed> confirmed;
    for (const PlannedRemoval* member : approvals_.approved_among(plan_.removals())) {
      const Outcome& outcome = effects.outcomes.at(member);
      confirmed[member] = {.cautions = outcome.cautions, .is_uninspected = outcome.is_uninspected};
      if (outcome.kind == Outcome::kSkipped) confirmed[member].skip_reason = outcome.detail;
      confirmed[member].is_skip_temporary = outcome.is_temporary;
    }
    approvals_ = approvals_.with_confirmation(std::move(confirmed));
    return Step::kNext;
  }

  // Prints one row for each approved group, one line for each member that stays or could not be checked, and the risks
  // that no question has shown.
  void print_approved_removals(const Outcomes& outcomes) const {
    std::cerr << approved_groups_table(plan_, approvals_, outcomes, RemovalStage::kConfirmation,
                                       terminal_options().width);
    for (const PlannedGroup& group : plan_.groups) {
      const std::string kept = kept_members_text(group, approvals_);
      if (!kept.empty() && !approvals_.approved_among(group.removals()).empty()) print_dialog_text("Kept: " + kept);
    }
    for (const auto& [removal, outcome] : outcomes) {
      if (outcome.kind == Outcome::kSkipped)
        print_dialog_text(outcome_line(*removal, outcome, RemovalStage::kConfirmation));
      if (outcome.kind == Outcome::kFailed)
        print_dialog_text(
            fmt::format("could not check {} [{}]: {}", removal->topic, removal->subscription, outcome.detail));
    }
    for (const std::string& risk : risks_.new_lines(outcomes)) print_dialog_text("Risk: " + risk);
  }

  Result<Step> confirm(bool can_go_back) {
    const auto effects = preview_.predict_approved_removals(approvals_);
    if (!effects) return effects.error();
    std::cerr << "\n";
    const std::vector<std::string> notices = callbacks_.describe_notices(approvals_);
    for (const std::string& line : notices) print_dialog_text(line);
    print_approved_removals(effects->outcomes);
    const auto count = static_cast<std::size_t>(std::ranges::count_if(effects->outcomes, [](const auto& entry) {
      return counts_as_removed(entry.second, RemovalStage::kConfirmation);
    }));
    const auto bookies = callbacks_.check({count, effects->removed.frees});
    if (!bookies) return bookies.error();
    std::cerr << *bookies;
    if (!effects->outcomes.empty()) {
      for (const std::string& line : prediction_lines(
               effects->outcomes, callbacks_.predict_removal(effects->removed.frees), RemovalStage::kConfirmation))
        print_dialog_text(line);
      print_dialog_text(fmt::format("Remove {} and free {}? Unread messages cannot be recovered.",
                                    counted(count, "subscription"), to_text(effects->removed.frees)));
    } else if (bookies->empty() && notices.empty()) {
      return Step::kNext;  // There is nothing to confirm.
    }
    auto answer =
        ask(fmt::format("{}Type 'yes' to continue: ", can_go_back ? "Type 'back' to change an answer. " : ""));
    // A `y` may be a stray answer to the previous question, so it neither confirms nor cancels. Ask again.
    while (answer == "y") answer = ask("Type 'yes' in full to continue, or press Enter to cancel: ");
    if (answer == "yes") {
      return record_confirmation(*effects);
    }
    if (can_go_back && matches_answer(answer, "back")) return Step::kBack;
    return Error{Errc::kConfig, "not confirmed, so nothing was removed or compacted."};
  }

  const PlanFile& file_;
  const plan::Plan& plan_;
  plan::Approvals approvals_;
  Preview& preview_;
  const ReviewCallbacks& callbacks_;
  ShownRisks& risks_;
  const StoreKeeps& store_keeps_;
  bool has_explained_keep_ = false;
  bool asks_about_groups_;
};

}  // namespace

bool confirm_despite_warning(const std::string& topic, const plan::Warning& warning) {
  erase_progress_line();
  print_labeled_field("Risk:", fmt::format("{}: {}", model::without_domain(topic), warning.sentence()));
  return ask("Type 'yes' to remove the approved subscriptions of this topic anyway: ") == "yes";
}

bool confirm_without_daemon(const std::string& risk) {
  print_dialog_text(risk);
  return matches_answer(ask("Continue without a daemon? [y]es, [n]o: "), "yes");
}

Result<plan::Approvals> review_and_confirm(const PlanFile& file, const plan::Approvals& given, Preview& preview,
                                           PromptMode questions, const ReviewCallbacks& callbacks, ShownRisks& risks,
                                           const StoreKeeps& store_keeps) {
  return Review(file, given, preview, questions, callbacks, risks, store_keeps).run();
}

}  // namespace tidemark::daemon
