// No rule about one name recognizes every random string, so do not add a matcher for one. This file proposes sets of
// names, and succession.h decides from their use whether a set is a leak:
// 1. A word is fixed if the subscriptions with that word are a leak, and the client's next name has it too. The most
//    common word is tried first, and further words divide its names among clients.
// 2. In a name without separators, the first or last three letters stand in for a word.
// 3. Names with the same fixed words form a group. If most have one length, a name that differs by over two characters
//    stays out.
// 4. If most of them share a group by name, they keep it.
//
// Names without a fixed part get no group. The state file has the learned groups and the lookalikes, because a cleanup
// removes the evidence for both. A scan without it forms no group until there are five leftovers again.
//
// Known limits:
// - Chosen names in a sequence, such as campaign-alpha, can join a group.
// - Replicas that were deployed only twice form no group, unless they are a Deployment's pods.
// - An instance that runs on while its sibling restarts many times is a lookalike.
// - A topic load erases the times of the last use. Leftovers that stopped in the same ledger then seem to have been in
//   use side by side, so a scan can miss a short crash loop.
#include "detector/naming/learned_groups.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "detector/naming/fixed_parts.h"
#include "detector/naming/name_text.h"
#include "model/name_glob.h"

namespace tidemark::detector {
namespace {

using history::LearnedGroup;

// Limits on the work per topic. Real names and topics stay far below them.
constexpr std::size_t kMaxNameLength = 512;
constexpr std::size_t kMaxKnownGroups = 100;

// A part of the names is not fixed if names without it replaced over this share of them. The successor of a short
// session can be another client's by chance, so the limit is lenient for the first part, without which there is no
// group. A further part only divides a group.
constexpr double kMaxReplacedForFirstPart = 0.75;
constexpr double kMaxReplacedForFurtherPart = 1.0 / 3;

bool is_undecided(const ComparedSubscription* subscription) {
  return subscription->learned_group.empty() && !subscription->is_lookalike;
}

ComparedSubscriptions select(const ComparedSubscriptions& subscriptions, const auto& predicate) {
  ComparedSubscriptions selected;
  std::ranges::copy_if(subscriptions, std::back_inserter(selected), predicate);
  return selected;
}

// Gives the leak's members the name of `group`, and updates the group.
void assign_group(Leak& leak, LearnedGroup& group, TimeMs now) {
  const auto looks_chosen = [&](const ComparedSubscription& member) {
    return group.has_mixed_characters && has_plain_varying_part(member.name, group.name);
  };
  set_apart_unless_replaced(leak, looks_chosen, now);
  group.max_lifetime = leak.max_lifetime;
  for (ComparedSubscription* lookalike : leak.lookalikes) lookalike->is_lookalike = true;
  for (ComparedSubscription* member : leak.members) {
    member->learned_group = group.name;
    if (member->is_leftover) group.leaked_ms = later_of(group.leaked_ms, member->used_until_ms);
  }
}

// True if the client of `group` could have made the subscription's name.
bool is_named_like(const ComparedSubscription& subscription, const LearnedGroup& group) {
  // Random text is sometimes a number or a hash by chance. With another length, it is another client's.
  const bool is_grouped_by_name = !subscription.group_by_name.empty() && subscription.name.size() != group.name_length;
  if (is_grouped_by_name || !has_usual_length(subscription.name, group.name_length)) return false;
  return model::fits_group_name(group.name, subscription.name);
}

// Assigns the members of the groups that earlier polls have found, and drops the groups that have ended.
void apply_known_groups(const ComparedSubscriptions& subscriptions, std::vector<LearnedGroup>& known, TimeMs now,
                        Duration leak_ends_after) {
  // "orders-audit-{random}" must be tried before "orders-{random}".
  std::ranges::stable_sort(known, std::greater{}, [](const LearnedGroup& group) { return group.name.size(); });
  std::vector<LearnedGroup> remaining;
  for (LearnedGroup& group : known) {
    const OptionalTime end_ms = group.leaked_ms + leak_ends_after;
    const ComparedSubscriptions candidates = select(subscriptions, [&](const ComparedSubscription* one) {
      return is_undecided(one) && is_at_or_before(one->created_ms, end_ms) && is_named_like(*one, group);
    });
    Leak leak = find_rest_of_leak(candidates, group.max_lifetime, now);
    assign_group(leak, group, now);
    if (!leak.members.empty() || is_at_or_before(now, end_ms)) remaining.push_back(std::move(group));
  }
  known = std::move(remaining);
}

// Returns the group that over half of the subscriptions have by their names, or "".
std::string_view usual_group_by_name(const ComparedSubscriptions& subscriptions) {
  std::map<std::string_view, std::size_t> sizes;
  for (const ComparedSubscription* subscription : subscriptions) ++sizes[subscription->group_by_name];
  for (const auto& [group, size] : sizes) {
    if (2 * size > subscriptions.size()) return group;
  }
  return {};
}

// True if the names, which must have one length, differ only in hexadecimal digits.
bool differ_in_hex_digits(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b, [](char x, char y) { return x == y || (is_hex(x) && is_hex(y)); });
}

// Leaves the members of a leak in their group by name, if most names of their length have it. A hash with hardly any
// digits is not recognized alone, and joins that group. Returns the members of the other lengths.
ComparedSubscriptions keep_groups_by_name(const ComparedSubscriptions& members) {
  std::map<std::size_t, ComparedSubscriptions> by_length;
  for (ComparedSubscription* member : members) by_length[member->name.size()].push_back(member);
  ComparedSubscriptions others;
  for (const auto& [length, same_length] : by_length) {
    const std::string_view group = usual_group_by_name(same_length);
    if (group.empty()) {
      others.insert(others.end(), same_length.begin(), same_length.end());
      continue;
    }
    const ComparedSubscription* example = *std::ranges::find(same_length, group, &ComparedSubscription::group_by_name);
    for (ComparedSubscription* member : same_length) {
      const bool is_hash =
          differ_in_hex_digits(member->name, example->name) && model::fits_group_name(group, member->name);
      if (member->group_by_name == group || is_hash) member->learned_group = group;
    }
  }
  return others;
}

// True for plain words of varying length that did not follow one another at once, such as jobs that have each run once.
bool may_be_chosen_names(const ComparedSubscriptions& members, const LearnedGroup& group) {
  if (group.name_length) return false;
  const CreationTimes creations = creation_times_of(members);
  const std::ptrdiff_t like_chosen = std::ranges::count_if(members, [&](const ComparedSubscription* member) {
    return has_plain_varying_part(member->name, group.name) && !has_successor(*member, creations);
  });
  return 2 * like_chosen > std::ssize(members);
}

// Finds the groups that no earlier poll has found.
class GroupFinder {
 public:
  GroupFinder(std::vector<LearnedGroup>& known, TimeMs now) : known_(known), now_(now) {}

  void run(const ComparedSubscriptions& subscriptions) {
    group_by_words(select(subscriptions, is_undecided));
    for (const PartsOfName parts_of : {first_letters_of, last_letters_of})
      group_by_letters(select(subscriptions, is_undecided), parts_of);
  }

 private:
  // Subscriptions whose names share a fixed part.
  struct Client {
    ComparedSubscriptions subscriptions;
    ComparedSubscriptions members;  // without the lookalikes
  };

  // Takes each client out of `subscriptions` that one of `parts` identifies. A part does so if its names are a leak,
  // and their successors keep it.
  std::vector<Client> take_clients(ComparedSubscriptions& subscriptions, const std::vector<SharedPart>& parts,
                                   double max_replaced_share) const {
    std::vector<Client> clients;
    if (parts.empty()) return clients;
    std::unordered_set<const ComparedSubscription*> taken;
    const auto is_left = [&](const ComparedSubscription* one) { return !taken.contains(one); };
    CreationTimes all_creations = creation_times_of(subscriptions);
    for (const SharedPart& part : parts) {
      ComparedSubscriptions with_part = select(part.subscriptions, is_left);
      std::optional<Leak> leak = find_leak(with_part, now_);
      if (!leak) continue;
      const CreationTimes own_creations = creation_times_of(with_part);
      const std::ptrdiff_t replaced = std::ranges::count_if(leak->members, [&](const ComparedSubscription* member) {
        return has_successor(*member, all_creations) && !has_successor(*member, own_creations);
      });
      if (static_cast<double>(replaced) > max_replaced_share * static_cast<double>(leak->members.size())) continue;
      for (const TimeMs created_ms : own_creations) all_creations.erase(all_creations.find(created_ms));
      taken.insert(with_part.begin(), with_part.end());
      clients.push_back({std::move(with_part), std::move(leak->members)});
    }
    subscriptions = select(subscriptions, is_left);
    return clients;
  }

  // The words that all names have are fixed. Any further word may tell two clients apart, and the rest is one client.
  void group_by_words(ComparedSubscriptions subscriptions) {
    std::vector<SharedPart> words = find_shared_parts(subscriptions, words_of);
    std::set<std::string_view> fixed_words;
    for (const SharedPart& word : words) {
      if (word.subscriptions.size() == subscriptions.size()) fixed_words.insert(word.text);
    }
    std::erase_if(words, [&](const SharedPart& word) { return fixed_words.contains(word.text); });
    const double max_replaced_share = fixed_words.empty() ? kMaxReplacedForFirstPart : kMaxReplacedForFurtherPart;
    for (Client& client : take_clients(subscriptions, words, max_replaced_share))
      group_by_words(std::move(client.subscriptions));
    if (fixed_words.empty()) return;

    std::map<std::string, ComparedSubscriptions> by_group_name;
    for (ComparedSubscription* subscription : subscriptions)
      by_group_name[group_name_from_words(subscription->name, fixed_words)].push_back(subscription);
    for (const auto& [name, candidates] : by_group_name) add_groups(name, candidates);
  }

  void group_by_letters(ComparedSubscriptions subscriptions, PartsOfName parts_of) {
    std::erase_if(subscriptions, [](const ComparedSubscription* one) { return !is_one_token(one->name); });
    const std::vector<SharedPart> ends = find_shared_parts(subscriptions, parts_of);
    for (const Client& client : take_clients(subscriptions, ends, kMaxReplacedForFirstPart)) {
      const std::string name = group_name_from_ends(client.members);
      const auto fits = [&](const ComparedSubscription* one) { return model::fits_group_name(name, one->name); };
      add_groups(name, select(client.subscriptions, fits));
    }
  }

  // Groups those of `candidates` that are a leak under `name`. Names of another length must be a leak of their own.
  void add_groups(const std::string& name, const ComparedSubscriptions& candidates) {
    const std::optional<Leak> leak = find_leak(candidates, now_);
    if (!leak) return;
    ComparedSubscriptions rest = keep_groups_by_name(leak->members);
    while (true) {
      LearnedGroup group{.name = name, .name_length = usual_name_length(rest)};
      const auto fits = [&](const ComparedSubscription* one) { return has_usual_length(one->name, group.name_length); };
      std::optional<Leak> own = find_leak(select(rest, fits), now_);
      if (!own || may_be_chosen_names(own->members, group)) return;
      own->lookalikes.insert(own->lookalikes.end(), leak->lookalikes.begin(), leak->lookalikes.end());
      group.has_mixed_characters = have_mixed_varying_parts(own->members, name);
      assign_group(*own, group, now_);
      std::erase_if(rest, fits);
      remember(std::move(group));
    }
  }

  void remember(LearnedGroup group) {
    std::erase_if(known_, [&](const LearnedGroup& old) {
      return old.name == group.name && old.name_length == group.name_length;
    });
    if (known_.size() < kMaxKnownGroups) known_.push_back(std::move(group));
  }

  std::vector<LearnedGroup>& known_;
  TimeMs now_;
};

}  // namespace

void learn_groups(std::span<ComparedSubscription> subscriptions, std::vector<history::LearnedGroup>& known, TimeMs now,
                  Duration leak_ends_after) {
  ComparedSubscriptions compared;
  for (ComparedSubscription& subscription : subscriptions) {
    if (subscription.name.size() <= kMaxNameLength) compared.push_back(&subscription);
  }
  apply_known_groups(compared, known, now, leak_ends_after);
  GroupFinder(known, now).run(compared);
}

}  // namespace tidemark::detector
