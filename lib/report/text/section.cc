#include "report/text/section.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "report/text/table_layout.h"

namespace tidemark::report {

std::string fit(const std::vector<Section>& sections, std::size_t max_lines, const TableOptions& options) {
  struct Item {
    Priority priority;
    std::size_t index;
    std::size_t section;
  };
  std::vector<Item> items;
  for (std::size_t section = 0; section < sections.size(); ++section) {
    std::size_t index = 0;
    for (const auto priority : sections[section].priorities)
      items.push_back({options.all ? Priority::kAlways : priority, index++, section});
  }
  std::erase_if(items, [](const Item& item) { return item.priority == Priority::kHidden; });
  std::ranges::sort(items, [](const Item& a, const Item& b) {
    return std::tie(b.priority, a.index, a.section) < std::tie(a.priority, b.index, b.section);
  });
  // Each item takes at least one line, so start with at most `max_lines` items, but keep all with Priority::kAlways.
  const auto essential = static_cast<std::size_t>(std::ranges::count(items, Priority::kAlways, &Item::priority));
  items.resize(std::clamp(max_lines, essential, items.size()));
  for (;; items.pop_back()) {
    std::vector<std::vector<std::size_t>> shown(sections.size());
    for (const auto& item : items) shown[item.section].push_back(item.index);
    std::string text;
    for (std::size_t section = 0; section < sections.size(); ++section) {
      std::ranges::sort(shown[section]);
      text += sections[section].text(shown[section]);
    }
    const bool is_shortest = items.empty() || items.back().priority == Priority::kAlways;
    if (is_shortest || std::cmp_less_equal(std::ranges::count(text, '\n'), max_lines)) return text;
  }
}

std::string title(const std::string& text, const TableOptions& options) {
  const auto line = wrap(text, options.width);
  return "\n" + (options.color ? "\x1b[1m" + line.substr(0, line.size() - 1) + "\x1b[0m\n" : line);
}

}  // namespace tidemark::report
