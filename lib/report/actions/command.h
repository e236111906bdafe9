#pragma once
// The shell commands that actions suggest. All types are plain values that may be read from several threads.

#include <cstddef>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace tidemark::report {

// A shell command whose words are quoted and safe to display.
class Command {
 public:
  Command() = default;
  // In `marked_text`, a newline stands for a space at which the command may be broken.
  explicit Command(std::string marked_text) : marked_text_(std::move(marked_text)) {}

  // Returns the command on one line.
  std::string text() const;
  // Returns indented lines that are joined by backslashes and fit `width` columns if possible. 0 means unlimited.
  std::string wrapped(std::size_t width, std::size_t indent) const;

 private:
  std::string marked_text_;
};

// An argument from the command line. `name` is empty for the URL, and `value` is empty for a flag.
struct GivenArgument {
  std::string name;
  std::string value;
};

// The arguments with which a suggested command reaches the same cluster as the running one. They hold no secrets.
struct Invocation {
  // Returns the arguments for a command of `tidemark`, as marked text for a Command. Leaves out those that start with
  // one of `except`. `url_option` precedes the URL.
  std::string arguments(const std::string& command, std::initializer_list<std::string_view> except = {},
                        std::string_view url_option = {}) const;

  // Maps each command's name to those arguments of the running command that it also accepts.
  std::map<std::string, std::vector<GivenArgument>> by_command;
  // Used for a command that is not in `by_command`.
  std::vector<GivenArgument> placeholder = {{"", "BROKER_URL"}};
};

}  // namespace tidemark::report
