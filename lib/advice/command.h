#pragma once
// The shell commands that actions suggest. All types are plain values that may be read from several threads.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "model/selection.h"

namespace tidemark::advice {

// A shell command whose words are quoted and safe to display.
class Command {
 public:
  Command() = default;
  // In `text_with_breaks`, each newline stands for a space at which wrapped() may break the line.
  explicit Command(std::string text_with_breaks) : text_with_breaks_(std::move(text_with_breaks)) {}

  bool operator==(const Command&) const = default;
  bool empty() const { return text_with_breaks_.empty(); }
  // Returns the command on one line.
  std::string text() const;
  // Returns indented lines that are joined by backslashes and fit `width` columns if possible. 0 means unlimited.
  std::string wrapped(std::size_t width, std::size_t indent) const;

 private:
  std::string text_with_breaks_;
};

// Returns a pulsar-admin command. `subcommand` includes the options, with newlines as for Command. `target` is a topic
// or namespace, and is quoted here.
Command pulsar_admin(std::string_view subcommand, std::string_view target);

// An argument from the command line. `name` is empty for the URL, and `value` is empty for a flag.
struct GivenArgument {
  std::string name;
  std::string value;
};

enum class DryRun : bool { kNo, kYes };

// Builds the `tidemark` commands that the advice suggests. They repeat the connection options of the running command,
// and contain no secrets.
struct Invocation {
  // Returns the `tidemark scan` command.
  Command scan() const;
  Command scan_all() const;                             // `tidemark scan --all`
  Command scan_cluster() const;                         // `tidemark scan` without any selection
  Command scan_and_load(std::string_view topic) const;  // scans one topic, and lets the broker load it
  // Returns a scan that also lists the bookies' ledgers. `suffix` is appended, and must start with a newline if given.
  Command scan_with_ledger_list(std::string_view suffix = {}) const;
  // Returns the `tidemark plan` for exactly this selection. It never waives the check for recent use. If `selection`
  // has no place, owner or group, those of the running command apply. `settings` are further options, with newlines as
  // for Command.
  Command plan(const model::Selection& selection, std::string_view settings = {}) const;
  Command plan_without_output_file() const;
  Command explain(std::string_view topic, std::string_view subscription) const;
  // Returns the `tidemark check` command.
  Command check() const;
  // Returns the `tidemark serve` command.
  Command serve() const;
  // Returns the `tidemark-cleanup --compact` command, which compacts the bookies.
  Command compact(DryRun dry_run) const;

  // Makes the commands that read one cluster select it with --cluster.
  void select_cluster(const std::string& name);

  // The user's arguments to repeat in each suggested subcommand, keyed by its name, such as "plan".
  std::map<std::string, std::vector<GivenArgument>> by_command;
  // The arguments for a command that is not in `by_command`.
  std::vector<GivenArgument> placeholder = {{"", "BROKER_URL"}};
};

}  // namespace tidemark::advice
