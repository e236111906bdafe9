#include "daemon/cleanup_tool/review.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <iostream>
#include <map>
#include <ranges>
#include <set>

#include "base/units.h"
#include "cleanup/plan_groups.h"
#include "daemon/cli/output.h"
#include "detect/naming/name_glob.h"
#include "formats/text/escape.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

using cleanup::Outcome;
using cleanup::PlannedGroup;

void say(const std::string& text, std::size_t indent = 0) {
  std::cerr << report::wrap(formats::escape_unprintable(text), terminal_options().width, indent);
}

// Prints a labeled value of a group, unless it is empty.
void say_field(std::string_view label, const std::string& value) {
  constexpr std::size_t kIndent = 13;
  if (value.empty()) return;
  std::cerr << report::wrap(formats::escape_unprintable(value), terminal_options().width, kIndent)
                   .replace(2, label.size(), label);
}

// Returns the answer in lower case and without spaces, or "quit" at the end of the input.
std::string ask(const std::string& question) {
  std::cerr << question << std::flush;
  std::string line;
  if (!std::getline(std::cin, line)) {
    std::cerr << "\n";
    return "quit";
  }
  std::erase_if(line, [](unsigned char c) { return std::isspace(c) != 0; });
  std::ranges::transform(line, line.begin(), [](unsigned char c) { return std::tolower(c); });
  return line;
}

// Accepts a word or its first letter.
bool means(std::string_view answer, std::string_view word) { return answer == word || answer == word.substr(0, 1); }

std::string first_names(const std::set<std::string_view>& names) {
  constexpr std::size_t kShown = 3;
  std::vector first(names.begin(), names.end());
  first.resize(std::min(kShown, first.size()));
  return fmt::format("{}{}", fmt::join(first, ", "),
                     names.size() > kShown ? fmt::format(" and {} more", names.size() - kShown) : "");
}

// What a dry run found for the approved members of a group.
struct GroupEffects {
  GroupEffects(const PlannedGroup& group, const Preview::Effects& effects) {
    for (const auto& member : group.members) {
      if (!effects.outcomes.contains(&member)) continue;
      const auto& outcome = effects.outcomes.at(&member);
      ++approved;
      removed.frees += outcome.frees;
      // A member whose check failed is tried again, so it counts.
      if (outcome.passed_checks() || outcome.kind == Outcome::kFailed) ++removed.subscriptions;
      removed.frees.known &= outcome.kind != Outcome::kFailed;
      if (outcome.kind == Outcome::kSkipped) kept[outcome.detail].insert(member.subscription);
      if (outcome.kind == Outcome::kFailed) unchecked = outcome.detail;
    }
  }

  void print_exceptions() const {
    constexpr std::size_t kMaxReasons = 3;
    for (const auto& [reason, names] : kept | std::views::take(kMaxReasons))
      say_field("Kept:", first_names(names) + ": " + reason);
    if (!unchecked.empty()) say_field("Error:", "Not every member could be checked: " + unchecked);
  }

  std::size_t approved = 0;
  cleanup::Tally removed;
  std::map<std::string, std::set<std::string_view>> kept;  // subscription names by reason
  std::string unchecked;                                   // the last error
};

void print_warnings(const Preview::Effects& effects) {
  std::map<std::string_view, std::set<std::string_view>> topics;
  for (const auto& [removal, outcome] : effects.outcomes) {
    for (const auto& warning : outcome.warnings) topics[warning].insert(model::without_domain(removal->topic));
  }
  for (const auto& [warning, names] : topics) say_field("Warning:", fmt::format("{}: {}", first_names(names), warning));
}

class Review {
 public:
  Review(PlanFile& file, Preview& preview) : file_(file), plan_(file.plan), preview_(preview) {}

  Result<void> run(const BookieCheck& check_bookies) && {
    const auto count = isatty(STDIN_FILENO) != 0 ? plan_.groups.size() : 0;
    // If all groups were declined in an earlier run, this one can only be meant to reconsider them.
    asks_again_ = std::ranges::all_of(plan_.groups, [](const auto& one) { return answer_of(one) == Answer::kNo; });
    std::size_t index = 0;
    if (count > 0) {
      index = next_unanswered(0);
      say("Nothing is removed until you confirm at the end. Your answers are saved in the plan.");
    }
    while (true) {
      const auto step = index < count ? ask_about(index) : confirm(check_bookies, count > 0);
      if (!step) return step.error();
      if (auto unchanged = file_.check_unchanged(); !unchanged) return unchanged;
      if (*step == Step::kBack) {
        index -= std::min<std::size_t>(index, 1);
      } else if (index == count) {
        return {};
      } else {
        index = *step == Step::kQuit ? count : next_unanswered(index + 1);
      }
    }
  }

 private:
  enum class Step { kNext, kBack, kQuit };

  // Returns the index of the next group to ask about, starting at `index`, and prints the answers that it skips.
  std::size_t next_unanswered(std::size_t index) const {
    for (; index < plan_.groups.size(); ++index) {
      const auto& group = plan_.groups[index];
      const auto answer = answer_of(group);
      if (answer == Answer::kNone || asks_again_) break;
      say(fmt::format("Already {}: {} in {}", answer == Answer::kYes ? "approved" : "declined", group.name, group.ns));
    }
    return index;
  }

  // Returns the effects on the group's topics if its answer is `approved`. Leaves the approvals unchanged.
  Result<Preview::Effects> effects_if(PlannedGroup& group, bool approved) {
    std::set<std::string_view> topics;
    std::vector<bool> before;
    for (auto& member : group.members) {
      topics.insert(member.topic);
      before.push_back(std::exchange(member.approved, approved));
    }
    auto effects = preview_.of_approved(topics);
    for (std::size_t i = 0; i < before.size(); ++i) group.members[i].approved = before[i];
    return effects;
  }

  void describe(const PlannedGroup& group, const Preview::Effects& without, const Preview::Effects& with) const {
    const GroupEffects own(group, with);
    std::set<std::string_view> names;
    for (const auto& member : group.members) names.insert(member.subscription);
    say_field("Members:", cleanup::members_text(group.members) +
                              (names == std::set<std::string_view>{group.name} ? "" : ": " + first_names(names)));
    if (group.not_listed > 0)
      say_field("Kept:", counted(group.not_listed, "other idle member") + ", which the plan does not list");
    own.print_exceptions();
    const auto connected = std::ranges::count(with.connected, cleanup::pattern_of(*names.begin()), cleanup::pattern_of);
    const auto on_topics = fmt::format("{} of this group on these topics", counted(connected, "subscription"));
    const auto elsewhere = fmt::format("; {} in the whole namespace when the plan was written", group.connected);
    say_field("Connected:", (own.unchecked.empty() ? on_topics : "unknown") +
                                (std::cmp_greater(group.connected, connected) ? elsewhere : ""));
    say_field("Age:", cleanup::ages_text(group.members, plan_.created_ms));
    say_field("Owner:", (group.owner + group.last_consumer).empty() ? "unknown" : group.owner);
    say_field("Consumer:", group.last_consumer);
    auto frees = with.removed.frees;
    frees.bytes -= std::min(frees.bytes, without.removed.frees.bytes);
    frees.offloaded_bytes -= std::min(frees.offloaded_bytes, without.removed.frees.offloaded_bytes);
    say_field("Frees:",
              fmt::format("{}{}", to_text(frees), without.outcomes.empty() ? "" : ", given your other answers"));
    say_field("Overlap:", group.overlap);
    for (const auto& risk : group.risks) say_field("Risk:", risk);
    print_warnings(with);
  }

  Result<Step> ask_about(std::size_t index) {
    auto& group = plan_.groups[index];
    std::cerr << "\n";
    say(fmt::format("[{}/{}] {} in {}", index + 1, plan_.groups.size(), group.name, group.ns));
    const auto without = effects_if(group, false);
    if (!without) return without.error();
    const auto with = effects_if(group, true);
    if (!with) return with.error();
    describe(group, *without, *with);
    while (true) {
      const auto answer = ask("Remove? [y]es, [n]o, [l]ist, [b]ack, [q]uit: ");
      if (means(answer, "yes")) return decide(group, Answer::kYes);
      if (means(answer, "no")) return decide(group, Answer::kNo);
      if (means(answer, "back")) return Step::kBack;
      if (means(answer, "quit")) return Step::kQuit;
      if (!means(answer, "list")) continue;
      for (const auto& member : group.members) {
        say(fmt::format("{} on {}: {}. {}", member.subscription, model::without_domain(member.topic), member.state,
                        cleanup::ages_text({&member, 1}, plan_.created_ms)),
            2);
      }
    }
  }

  Step decide(PlannedGroup& group, Answer answer) {
    for (auto& member : group.members) {
      member.approved = answer == Answer::kYes;
      member.declined = answer == Answer::kNo;
    }
    if (const auto saved = file_.save(group, answer); !saved) say("The answer is not saved: " + saved.error().text());
    return Step::kNext;
  }

  // A member that was shown as kept must stay, even if the reason ends before its turn.
  Step withdraw_skipped(const Preview::Effects& effects) {
    for (auto& group : plan_.groups) {
      for (auto& member : group.members) {
        if (!member.approved) continue;
        member.declined = effects.outcomes.at(&member).kind == Outcome::kSkipped;
        member.approved = !member.declined;
      }
    }
    return Step::kNext;
  }

  Result<Step> confirm(const BookieCheck& check_bookies, bool can_go_back) {
    const auto effects = preview_.of_approved();
    if (!effects) return effects.error();
    std::cerr << "\n";
    std::size_t count = 0;
    for (const auto& group : plan_.groups) {
      const GroupEffects own(group, *effects);
      if (own.approved == 0) continue;
      count += own.removed.subscriptions;
      say(fmt::format("To remove: {} in {}, {}, {}", group.name, group.ns,
                      counted(own.removed.subscriptions, "subscription"), to_text(own.removed.frees)));
      own.print_exceptions();
    }
    print_warnings(*effects);
    const auto bookies = check_bookies({count, effects->removed.frees});
    if (!bookies) return bookies.error();
    std::cerr << *bookies;
    if (!effects->outcomes.empty()) {
      say(cleanup::disk_estimate_text(plan_.disk, effects->removed.frees));
      say(fmt::format("Remove {} and free {}? Unread messages cannot be recovered.", counted(count, "subscription"),
                      to_text(effects->removed.frees)));
    } else if (bookies->empty()) {
      return Step::kNext;  // There is nothing to confirm.
    }
    auto answer =
        ask(fmt::format("{}Type 'yes' to continue: ", can_go_back ? "Type 'back' to change an answer. " : ""));
    // A `y` must not confirm, because it can be a stray answer to a question. It must not end the review either.
    while (answer == "y") answer = ask("Type 'yes' in full to continue, or press Enter to cancel: ");
    if (answer == "yes") return withdraw_skipped(*effects);
    if (can_go_back && means(answer, "back")) return Step::kBack;
    return Error{Errc::kConfig, "not confirmed, so nothing was changed in the cluster."};
  }

  PlanFile& file_;
  cleanup::Plan& plan_;
  Preview& preview_;
  bool asks_again_ = false;
};

}  // namespace

Result<std::string> approve_matching(const std::vector<std::string>& globs, PlanFile& file) {
  std::string text;
  for (const auto& glob : globs) {
    const auto matches = [&](const auto* member) {
      return detect::glob_matches(glob, member->subscription, member->group);
    };
    const bool has_one_match = std::ranges::count_if(file.plan.removals(), matches) == 1;
    std::map<std::string_view, std::set<std::string>> by_namespace;
    for (auto& group : file.plan.groups) {
      for (auto& member : group.members) {
        if (!matches(&member)) continue;
        auto name = member.subscription;
        const bool is_named = has_one_match && glob == detect::glob_of_name(name);
        if (member.may_be_in_use && glob != detect::glob_of_name(name)) {
          name += " (not approved: it may be in use, so pass its exact name)";
        } else if (is_named || !(member.declined || member.has_delayed_messages)) {
          member.approved = true;
          member.declined = false;
        } else if (!member.approved) {
          name += member.declined ? " (not approved: it was declined at the prompt)"
                                  : " (not approved where it has delayed messages)";
        }
        by_namespace[group.ns].insert(name);
      }
    }
    if (by_namespace.empty())
      return Error{
          Errc::kConfig,
          fmt::format("--approve: '{}' matches no subscription that the plan lists. Nothing was changed.", glob)};
    for (const auto& [ns, names] : by_namespace)
      text += formats::escape_unprintable(
                  fmt::format("--approve '{}' matches in {}: {}", glob, ns, fmt::join(names, ", "))) +
              "\n";
  }
  return text;
}

Result<void> review_and_confirm(PlanFile& file, Preview& preview, const BookieCheck& check_bookies) {
  return Review(file, preview).run(check_bookies);
}

}  // namespace tidemark::daemon
