#include "advice/keep_commands.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <string>

#include "base/text/display_text.h"
#include "model/keep_command.h"

namespace tidemark::advice {
namespace {

Command set_property_command(std::string_view ns, std::string_view key, std::string_view value) {
  const std::array keys{std::string(key)};
  return Command(fmt::to_string(fmt::join(model::keep_command_parts(ns, keys, value), "\n")));
}

}  // namespace

Command set_keep_command(std::string_view ns, std::string_view key) {
  return set_property_command(ns, key, model::kKeepReasonPlaceholder);
}

Command end_keep_command(std::string_view ns, std::string_view key) {
  // Before Pulsar 5, remove-property turns a space into '+', and so removes nothing.
  const bool needs_date = key.find(' ') != std::string_view::npos && key.find_first_of("=,") == std::string_view::npos;
  if (needs_date) return set_property_command(ns, key, "until 2000-01-01 ended");
  return Command(fmt::format("pulsar-admin namespaces remove-property {}\n-k {}", formats::quote_for_shell(ns),
                             formats::quote_for_shell(key)));
}

}  // namespace tidemark::advice
