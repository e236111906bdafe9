#include "report/text/style.h"

#include "report/text/display_text.h"
#include "report/text/table_layout.h"

namespace tidemark::report {

std::string_view color_of(model::Severity severity) {
  switch (severity) {
    case model::Severity::kCritical:
      return "\x1b[1;31m";  // bold red
    case model::Severity::kWarning:
      return "\x1b[33m";  // yellow
    case model::Severity::kInfo:
      break;
  }
  return kCyan;
}

std::string styled(std::string text, std::string_view style, const TableOptions& options) {
  if (!options.color || text.empty()) return text;
  const std::size_t end = text.ends_with('\n') ? text.size() - 1 : text.size();
  text.insert(end, kResetStyle);
  text.insert(0, style);
  return text;
}

std::string format_paragraph(const std::string& text, const TableOptions& options, std::size_t indent) {
  return wrap(escape_unprintable(text), options.width, indent);
}

std::string format_heading(const std::string& text, const TableOptions& options) {
  return "\n" + styled(format_paragraph(text, options), kBold, options);
}

}  // namespace tidemark::report
