#include "detector/naming/silences.h"

#include <fmt/format.h>

#include "base/time.h"
#include "model/properties.h"

namespace tidemark::detector {
namespace {

constexpr std::size_t kMaxReasonLength = 200;  // longer `tidemark.keep` values are truncated

// Formats the last day before the exclusive end time `end` as YYYY-MM-DD.
std::string day_text(TimeMs end) { return format_iso8601(end - 1).substr(0, 10); }

}  // namespace

std::string Silences::keep_reason(const Properties& subscription) {
  const auto keep = subscription.find(std::string(model::kKeepProperty));
  if (keep == subscription.end() || keep->second == "false") return {};
  const bool has_reason = !keep->second.empty() && keep->second != "true";
  return has_reason ? keep->second.substr(0, kMaxReasonLength) : fmt::format("property {}", model::kKeepProperty);
}

std::optional<model::Silence> Silences::find(std::string keep_reason, std::string_view topic, std::string_view cursor,
                                             std::string_view group, TimeMs now) const {
  if (!keep_reason.empty()) return model::Silence{std::move(keep_reason), std::nullopt};
  for (const auto& [selector, silence] : rules_) {
    const bool ended = is_at_or_before(silence.until_ms, now);
    if (!ended && selector.matches(topic, cursor, group)) return silence;
  }
  return std::nullopt;
}

std::vector<std::string> Silences::expiry_messages(TimeMs now) const {
  std::vector<std::string> lines;
  for (const auto& [selector, silence] : rules_) {
    if (!is_at_or_before(silence.until_ms, now)) continue;
    lines.push_back(fmt::format("silence expired; its findings are reported again {} until={} reason='{}'",
                                selector.text(), day_text(*silence.until_ms), silence.reason));
  }
  return lines;
}

void apply_silence(model::Finding& finding, const model::Silence& silence) {
  finding.is_silenced = true;
  finding.severity = model::Severity::kInfo;
  finding.summary += " Silenced";
  if (silence.until_ms) finding.summary += " until " + day_text(*silence.until_ms);
  finding.summary += ": " + silence.reason + (silence.reason.ends_with('.') ? "" : ".");
  finding.details.emplace_back("silence", silence.reason);
  if (silence.until_ms) finding.details.emplace_back("silence_until_ms", *silence.until_ms);
}

}  // namespace tidemark::detector
