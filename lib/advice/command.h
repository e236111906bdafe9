#pragma once
// The shell commands that actions suggest. All types are plain values that may be read from several threads.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace tidemark::advice {

// A shell command whose words are quoted and safe to display.
class Command {
 public:
  Command() = default;
  // In `marked_text`, each newline stands for a space at which wrapped() may break the line.
  explicit Command(std::string marked_text) : marked_text_(std::move(marked_text)) {}

  bool empty() const { return marked_text_.empty(); }
  // Returns the command on one line.
  std::string text() const;
  // Returns indented lines that are joined by backslashes and fit `width` columns if possible. 0 means unlimited.
  std::string wrapped(std::size_t width, std::size_t indent) const;

 private:
  std::string marked_text_;
};

// Returns a pulsar-admin command. `subcommand` includes the options, with newlines as for Command. `target` is a topic
// or namespace, and is quoted here.
Command pulsar_admin(std::string_view subcommand, std::string_view target);

// An argument from the command line. `name` is empty for the URL, and `value` is empty for a flag.
struct GivenArgument {
  std::string name;
  std::string value;
};

// Builds the `tidemark` commands that the advice suggests. They repeat the connection options of the running command,
// and contain no secrets.
struct Invocation {
  Command scan() const;
  Command scan_all() const;      // `tidemark scan --all`
  Command scan_cluster() const;  // `tidemark scan` without the topic, namespace and tenant filters
  Command scan_and_load(std::string_view topic) const;
  // `suffix` and each of the `selections` are appended to the command. They start with a newline, which marks
  // where the line may wrap.
  Command scan_with_ledger_list(std::string_view suffix = {}) const;
  Command plans(const std::vector<std::string>& selections) const;  // writes one plan file per selection
  Command default_plan() const;
  Command plan_prefix() const;  // without --out, so that the web UI can add a filter
  Command explain(std::string_view topic, std::string_view subscription) const;
  Command check() const;
  Command serve() const;
  Command compact() const;

  // Maps each command's name to those arguments of the running command that it also accepts.
  std::map<std::string, std::vector<GivenArgument>> by_command;
  // The arguments for a command that is not in `by_command`.
  std::vector<GivenArgument> placeholder = {{"", "BROKER_URL"}};
};

}  // namespace tidemark::advice
