#include "report/text/section.h"

#include <algorithm>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "report/text/table_layout.h"

namespace tidemark::report {
namespace {

// A table row or a sentence of the report.
struct ReportItem {
  Priority priority;
  std::size_t index;  // The position in its section.
  std::size_t section;
};

// Returns the items that may be shown. Among items of the same priority, the sections take turns.
std::vector<ReportItem> most_important_first(const std::vector<Section>& sections, const TableOptions& options) {
  std::vector<ReportItem> items;
  for (std::size_t section = 0; section < sections.size(); ++section) {
    std::size_t index = 0;
    for (const auto priority : sections[section].priorities)
      items.push_back({options.all ? Priority::kAlways : priority, index++, section});
  }
  std::erase_if(items, [](const ReportItem& item) { return item.priority == Priority::kHidden; });
  std::ranges::sort(items, [](const ReportItem& a, const ReportItem& b) {
    return std::tie(b.priority, a.index, a.section) < std::tie(a.priority, b.index, b.section);
  });
  return items;
}

std::string render_sections(const std::vector<Section>& sections, const std::vector<ReportItem>& items) {
  std::vector<std::vector<std::size_t>> shown(sections.size());
  for (const auto& item : items) shown[item.section].push_back(item.index);
  std::string text;
  for (std::size_t section = 0; section < sections.size(); ++section) {
    std::ranges::sort(shown[section]);
    text += sections[section].text(shown[section]);
  }
  return text;
}

}  // namespace

std::string render_within_line_limit(const std::vector<Section>& sections, std::size_t max_lines,
                                     const TableOptions& options) {
  const auto items = most_important_first(sections, options);
  const auto essential = static_cast<std::size_t>(std::ranges::count(items, Priority::kAlways, &ReportItem::priority));
  // Each item takes at least one line, so start with at most `max_lines` items, but keep all with Priority::kAlways.
  auto shown = items;
  shown.resize(std::clamp(max_lines, essential, items.size()));
  const auto is_too_long = [&] {
    return std::cmp_greater(std::ranges::count(render_sections(sections, shown), '\n'), max_lines);
  };
  while (shown.size() > essential && is_too_long()) shown.pop_back();

  // Leaving out a long item can make room for shorter ones in other sections. Its own section gets no further items,
  // so that step 3, for example, never appears without step 2.
  std::set<std::size_t> full_sections;
  for (const auto& item : std::span(items).subspan(shown.size())) {
    if (full_sections.contains(item.section)) continue;
    shown.push_back(item);
    if (!is_too_long()) continue;
    shown.pop_back();
    full_sections.insert(item.section);
  }
  return render_sections(sections, shown);
}

std::string format_section_heading(const std::string& text, const TableOptions& options) {
  const auto line = wrap(text, options.width);
  return "\n" + (options.color ? "\x1b[1m" + line.substr(0, line.size() - 1) + "\x1b[0m\n" : line);
}

}  // namespace tidemark::report
