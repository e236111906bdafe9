#include "advice/command.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "base/lookup.h"
#include "base/text/display_text.h"
#include "base/text/escape.h"
#include "model/name_glob.h"
#include "model/names.h"

namespace tidemark::advice {
namespace {

constexpr std::string_view kLoadTopicsOption = "--set poll.load_topics";
constexpr std::string_view kListLedgersOption = "--set poll.ledger_list_interval";

// True if only `tidemark serve` reads the configuration key that `assignment` sets, as for "listen=:10920".
bool is_only_for_daemon(std::string_view assignment) {
  constexpr std::array kPrefixes{"listen=", "web.", "metrics.", "log.", "poll.topology_interval="};
  return std::ranges::any_of(kPrefixes, [&](std::string_view prefix) { return assignment.starts_with(prefix); });
}

// Returns the arguments for a `tidemark` command, with newlines where it may be wrapped (see Command). Omits the
// arguments that start with one of `except`. `url_option` precedes the URL.
std::string arguments(const Invocation& invocation, const std::string& command,
                      const std::vector<std::string_view>& except, std::string_view url_option = {}) {
  const auto& given = invocation.by_command;
  std::string text;
  for (const auto& [name, value] : given.contains(command) ? given.at(command) : invocation.placeholder) {
    // The running command may be `tidemark plan`. Do not repeat its output file and subscription filters, because each
    // suggested command sets its own.
    const bool is_set_per_plan =
        equals_any(name, {"--out", "--include-idle", "--subscription", "--select", "--skip-in-use", "--min-bytes"});
    if (is_set_per_plan) continue;
    const bool is_daemon_setting = name.starts_with("--log.") || (name == "--set" && is_only_for_daemon(value));
    if (is_daemon_setting && command != "serve") continue;
    auto words = name.empty() ? std::string(url_option) : name;
    if (!value.empty()) words += " " + formats::quote_for_shell(value);
    if (std::ranges::none_of(except, [&](auto prefix) { return words.starts_with(prefix); }))
      text += "\n" + words.substr(words.starts_with(' ') ? 1 : 0);
  }
  return text;
}

// Returns a place of model::Selection::Members as --select takes it.
std::string place_argument(const std::string& place) {
  if (model::is_topic_place(place)) return model::short_topic_name(place);
  const bool looks_like_topic = std::ranges::count(place, '/') > 1;
  return looks_like_topic ? place + "/" : place;
}

std::string selection_options(const model::Selection& selection) {
  std::string text;
  const auto add_each = [&](std::string_view option, const model::NameSet& values) {
    for (const std::string& value : values) text += fmt::format("\n{} {}", option, formats::quote_for_shell(value));
  };
  add_each("--owner", selection.owners);
  add_each("--tenant", selection.tenants);
  add_each("--namespace", selection.namespaces);
  add_each("--topic", selection.topics);
  add_each("--group", selection.groups);
  if (selection.includes_idle) text += "\n--include-idle";
  add_each("--subscription", selection.names.all());
  for (const auto& [place, globs] : selection.members)
    add_each("--select " + formats::quote_for_shell(place_argument(place)), globs.all());
  // One topic and an exact name would waive the check for recent use, but a consumer can return before the command
  // runs.
  const auto may_be_exact = [](const std::string& glob) { return !model::has_placeholder(glob); };
  if (selection.topics.size() == 1 && std::ranges::any_of(selection.names.all(), may_be_exact))
    text += "\n--skip-in-use";
  return text;
}

}  // namespace

std::string Command::text() const {
  auto text = text_with_breaks_;
  std::ranges::replace(text, '\n', ' ');
  return text;
}

std::string Command::wrapped(std::size_t width, std::size_t indent) const {
  if (empty()) return {};
  const std::string continuation = " \\";
  std::string text;
  auto line = std::string(indent, ' ') + text_with_breaks_.substr(0, text_with_breaks_.find('\n'));
  for (const auto part : text_with_breaks_ | std::views::split('\n') | std::views::drop(1)) {
    const auto words = " " + std::string(part.begin(), part.end());
    if (width > 0 && formats::columns(line + words) + continuation.size() > width) {
      text.append(line).append(continuation).append("\n");
      line.assign(indent + 1, ' ');
    }
    line += words;
  }
  return text + line + "\n";
}

Command pulsar_admin(std::string_view subcommand, std::string_view target) {
  return Command(fmt::format("pulsar-admin {}\n{}", subcommand, formats::quote_for_shell(target)));
}

Command Invocation::scan() const { return Command("tidemark scan" + arguments(*this, "scan", {kListLedgersOption})); }

Command Invocation::scan_all() const {
  return Command("tidemark scan" + arguments(*this, "scan", {kListLedgersOption, "--all"}) + " --all");
}

Command Invocation::scan_cluster() const {
  return Command(
      "tidemark scan" +
      arguments(*this, "scan", {"--topic", "--namespace", "--tenant", "--owner", "--group", kLoadTopicsOption}));
}

Command Invocation::scan_and_load(std::string_view topic) const {
  return Command(fmt::format("tidemark scan{}\n--topic {}\n{}=true",
                             arguments(*this, "scan", {"--topic", "--namespace", "--tenant", kLoadTopicsOption}),
                             formats::quote_for_shell(topic), kLoadTopicsOption));
}

Command Invocation::scan_with_ledger_list(std::string_view suffix) const {
  return Command(fmt::format("tidemark scan{}\n{}=1h{}", arguments(*this, "scan", {kListLedgersOption}),
                             kListLedgersOption, suffix));
}

Command Invocation::plan(const model::Selection& selection, std::string_view settings) const {
  std::vector<std::string_view> replaced{kListLedgersOption};
  if (selection.has_place()) replaced.insert(replaced.end(), {"--tenant", "--namespace", "--topic"});
  if (!selection.owners.empty()) replaced.emplace_back("--owner");
  if (!selection.groups.empty()) replaced.emplace_back("--group");
  return Command(fmt::format("tidemark plan{}{}{}\n--out plan.yaml", arguments(*this, "plan", replaced),
                             selection_options(selection), settings));
}

Command Invocation::plan_without_output_file() const {
  return Command("tidemark plan" + arguments(*this, "plan", {kListLedgersOption}));
}

Command Invocation::explain(std::string_view topic, std::string_view subscription) const {
  if (subscription.starts_with('-') || model::short_topic_name(topic).starts_with('-'))
    return {};  // A name that starts with '-' would be parsed as an option.
  return Command(fmt::format("tidemark explain {}\n{}{}", formats::quote_for_shell(model::short_topic_name(topic)),
                             formats::quote_for_shell(subscription),
                             arguments(*this, "explain", {kListLedgersOption})));
}

Command Invocation::check() const { return Command("tidemark check" + arguments(*this, "check", {"--set detect."})); }

// Omits `--set poll.load_topics` from the suggested command, because a daemon would load the topics again and again.
// Also omits --abandoned-after, because a threshold that was shortened for one scan would cause false alerts.
Command Invocation::serve() const {
  const std::string connection = arguments(*this, "serve", {kLoadTopicsOption, "--abandoned-after"});
  return Command(fmt::format("tidemark serve{}\n--state state", connection));
}

// Reuses the connection options of `tidemark explain`, except that tidemark-cleanup needs --url before the URL.
Command Invocation::compact(DryRun dry_run) const {
  const std::string connection =
      arguments(*this, "explain", {"--prometheus", "--abandoned-after", "--set detect.", kListLedgersOption}, "--url");
  const std::string_view apply = dry_run == DryRun::kYes ? "" : "--apply ";
  return Command(fmt::format("tidemark-cleanup{}\n{}--compact", connection, apply));
}

void Invocation::select_cluster(const std::string& name) {
  for (const char* command : {"scan", "explain", "plan"})
    by_command.try_emplace(command, placeholder).first->second.push_back({"--cluster", name});
}

}  // namespace tidemark::advice
