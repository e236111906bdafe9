#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/results/subscription.h"

namespace tidemark::web {

// Reads and validates a request's parameters. Each accessor returns a default for an invalid value and remembers the
// first error, so check error() after reading all of them. An empty text or list counts as absent. Not thread-safe.
class Query {
 public:
  // `encoded` is the part of the URL after the '?'.
  explicit Query(std::string_view encoded);

  // Returns the value of parameter `name`, or an empty string if it is absent.
  std::string text(std::string_view name);
  // Returns the values of a parameter that may be repeated.
  std::vector<std::string> repeated(std::string_view name);
  // Returns the parameter as an integer from 0 to `max`, or `fallback` if it is absent or invalid.
  std::size_t count(std::string_view name, std::size_t fallback, std::size_t max);
  // Returns the parameter `name`, which must be "true" or "false", or `fallback` if it is absent or invalid.
  bool flag(std::string_view name, bool fallback);
  // Returns the position in `allowed` of the value of parameter `name`.
  std::optional<std::size_t> choice(std::string_view name, std::span<const std::string_view> allowed);
  // Returns the full name of the parameter `topic`, which may omit "persistent://". Records an error if it is invalid.
  std::string topic();
  // Returns the query parameter `namespace`, and records an error if it is not "tenant/namespace".
  std::string ns();
  // Returns the query parameter `search` without the spaces around it.
  std::string search();
  // Reads the parameter `state`, a list of cursor states.
  model::StateSet states();
  // Reads the parameters that select subscriptions: `search`, `state`, `namespace`, `topic`, `owner`, `unknown_owner`
  // and `group`.
  results::Filter subscription_filter();

  // Undoes formats::escape_name() on the value of parameter `name`, unless `exists` accepts the value as it is.
  void unescape_unless(std::string_view name, const std::function<bool(const std::string&)>& exists);

  // Replaces a topic that `exists` rejects with the scalable topic that it stands for, if `exists` accepts that one:
  // the topic of a segment, or the one with the same name after "://". Applies to `topic` and to the words of a search.
  void resolve_scalable_topics(const std::function<bool(const std::string&)>& exists);

  // Records an error if parameter `name` is present with an empty value.
  void reject_empty(std::string_view name);
  // Marks the parameter `name` as invalid. `problem` completes the message, as in reject("topic", "is required").
  void reject(std::string_view name, std::string_view problem);
  // Returns an error message for an unknown parameter (one that no accessor has read), or else for the first invalid
  // value. Returns nullopt if the query is valid.
  std::optional<std::string> error() const;

 private:
  std::vector<std::pair<std::string, std::string>> parameters_;
  // The parameter names that the endpoint has read. error() reports any other parameter as unknown.
  std::vector<std::string> accepted_names_;
  std::optional<std::string> error_;
};

}  // namespace tidemark::web
