#include "daemon/commands/explain_output.h"

#include <fmt/format.h>

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/json/json_writer.h"
#include "base/text/escape.h"
#include "model/results/evaluation.h"
#include "model/states.h"
#include "report/explanation.h"
#include "report/json.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

std::string_view explained_kind_name(Explained::Kind kind) {
  switch (kind) {
    case Explained::Kind::kSubscription:
      return "subscription";
    case Explained::Kind::kGroup:
      return "group";
    case Explained::Kind::kRemoved:
      break;
  }
  return "removed";
}

std::string explanation_text(const Explained& one, std::size_t width) {
  const report::Explanation& explanation = one.explanation;
  const std::string_view state = one.kind == Explained::Kind::kRemoved ? "removed" : model::name_of(one.state);
  std::string text = formats::escape_unprintable(fmt::format("{}: {} [{}]", state, one.scope, one.name)) + "\n";
  text += report::wrap(formats::escape_unprintable(explanation.summary), width);
  const auto add_sentences = [&](const std::vector<std::string>& sentences) {
    for (const std::string& sentence : sentences)
      text += report::wrap_with_hanging_indent(formats::escape_unprintable(sentence), width, "  ", 4);
  };
  const auto add_commands = [&](const std::vector<std::string>& commands) {
    for (const std::string& command : commands) text += fmt::format("  {}\n", command);
  };
  add_sentences(explanation.details);
  const report::KeepCommands& keep = explanation.keep;
  if (!keep.end.empty()) text += "\n";
  if (!keep.set.empty()) text += fmt::format("To keep it:\n  {}\n", keep.set);
  if (!keep.end.empty()) text += keep.set.empty() ? "To end the keep:\n" : "To end that keep later:\n";
  add_commands(keep.end);
  if (!explanation.remedy.empty()) text += "\nNext steps:\n";
  add_sentences(explanation.remedy);
  add_commands(explanation.commands);
  return text;
}

}  // namespace

std::string explanations_text(std::span<const Explained> all, std::size_t width) {
  std::string text;
  for (const Explained& one : all) text += (text.empty() ? "" : "\n") + explanation_text(one, width);
  return text;
}

std::string explanations_json(std::span<const Explained> all, const results::Evaluation& evaluation) {
  return formats::json_object([&](formats::JsonWriter& json) {
    json.member("at_ms", evaluation.at_ms);
    json.objects("results", all, [&](const Explained& one) {
      json.member("kind", explained_kind_name(one.kind));
      json.member("scope", one.scope);
      json.member("name", one.name);
      json.member("state", model::name_of(one.state));
      json.member("notice_due_ms", one.explanation.notice_due_ms);
      json.member("removed_ms", one.removed_ms);
      report::write_explanation(json, one.explanation);
      report::write_cursors(json, evaluation, one.cursors);
    });
  });
}

}  // namespace tidemark::daemon
