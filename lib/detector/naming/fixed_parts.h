#pragma once
// Finds the parts that subscription names have in common, and writes them as the name of a group. All functions are
// pure, and the returned views point into their arguments.

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "detector/naming/succession.h"

namespace tidemark::detector {

// A part of a name, and the subscriptions whose names have it.
struct SharedPart {
  std::string_view text;
  ComparedSubscriptions subscriptions;
};

// Returns the parts of a name that could be fixed, without duplicates.
using PartsOfName = std::vector<std::string_view> (*)(std::string_view name);
// The runs of letters and digits that start with a letter.
std::vector<std::string_view> words_of(std::string_view name);
// The first or the last three characters, if they are letters. They stand in for a word in a name without separators.
std::vector<std::string_view> first_letters_of(std::string_view name);
std::vector<std::string_view> last_letters_of(std::string_view name);

// Returns the parts that enough names share for a leak, the most common first. Leaves out short parts that random text
// could have repeated by chance.
std::vector<SharedPart> find_shared_parts(const ComparedSubscriptions& subscriptions, PartsOfName parts_of);

// Returns `name` with kRandomPart in place of everything but `fixed_words`, such as "sub_{random}".
std::string group_name_from_words(std::string_view name, const std::set<std::string_view>& fixed_words);

// Returns the letters with which all names begin and end, around kRandomPart. `subscriptions` must not be empty.
std::string group_name_from_ends(const ComparedSubscriptions& subscriptions);

// Returns the length that most of the names have, or nullopt if their lengths vary.
std::optional<std::size_t> usual_name_length(const ComparedSubscriptions& subscriptions);

// True if a client whose names have `usual_length` could have made `name`. A random number can be a few digits shorter.
bool has_usual_length(std::string_view name, std::optional<std::size_t> usual_length);

// True if `name` has no more digits and capitals than the fixed parts of `group`, like a name that a person chose.
bool has_plain_varying_part(std::string_view name, std::string_view group);

// True if the varying parts have so many digits and capitals that chance makes at most about one in a hundred plain.
// `subscriptions` must not be empty.
bool have_mixed_varying_parts(const ComparedSubscriptions& subscriptions, std::string_view group);

}  // namespace tidemark::detector
