#include "report/text/table_layout.h"

#include <algorithm>
#include <utility>

#include "report/text/display_text.h"
#include "report/text/style.h"

namespace tidemark::report {
namespace {

constexpr std::string_view kColumnGap = "  ";
// If a name column would be narrower than this many characters, each table row is split over two lines.
constexpr std::size_t kMinNameWidth = 16;

// Width of the widest cell of each table column, in terminal columns.
struct Widths {
  std::size_t head = 0;
  std::vector<std::size_t> names;
  std::vector<std::size_t> values;
};

void widen_to_fit_cells(std::vector<std::size_t>& widths, const std::vector<std::string>& cells) {
  widths.resize(std::max(widths.size(), cells.size()));
  for (std::size_t i = 0; i < cells.size(); ++i) widths[i] = std::max(widths[i], columns(cells[i]));
}

Widths measure_column_widths(const std::vector<TableRow>& rows) {
  Widths widths;
  for (const auto& row : rows) {
    widths.head = std::max(widths.head, columns(row.head));
    widen_to_fit_cells(widths.names, row.names);
    widen_to_fit_cells(widths.values, row.values);
  }
  return widths;
}

std::size_t total_width_with_gaps(const std::vector<std::size_t>& widths) {
  std::size_t sum = 0;
  for (const auto item : widths) sum += kColumnGap.size() + item;
  return sum;
}

// Narrows the widest column repeatedly until all columns and gaps fit into the available width.
void shrink_columns_to_fit(std::vector<std::size_t>& widths, std::size_t available) {
  while (!widths.empty() && total_width_with_gaps(widths) > available) {
    auto& widest = *std::ranges::max_element(widths);
    if (widest <= 1) return;
    --widest;
  }
}

std::string format_name_columns(const TableRow& row, const std::vector<std::size_t>& widths) {
  std::string line;
  for (std::size_t i = 0; i < row.names.size(); ++i) {
    line += kColumnGap;
    line += pad_right(shorten(row.names[i], widths[i]), widths[i]);
  }
  return line;
}

std::string format_value_columns(const TableRow& row, const std::vector<std::size_t>& widths) {
  std::string line;
  for (std::size_t i = 0; i < row.values.size(); ++i) {
    line += kColumnGap;
    line += pad_left(row.values[i], widths[i]);
  }
  return line;
}

// Removes trailing spaces, shortens the line to `width` and appends a newline.
std::string finish_table_line(std::string line, std::size_t width) {
  line.erase(line.find_last_not_of(' ') + 1);
  return shorten(line, width) + "\n";
}

void escape_row_cells(TableRow& row) {
  for (auto* cells : {&row.names, &row.values, &row.notes}) {
    for (auto& cell : *cells) cell = escape_unprintable(cell);
  }
  row.head = escape_unprintable(row.head);
}

std::string color_first_cell(std::string line, std::size_t head_bytes, model::Severity severity) {
  const auto end = std::min(line.size() - 1, head_bytes);
  line.insert(end, kResetStyle);
  return line.insert(0, color_of(severity));
}

// Removes the optional columns: first the empty ones, then others until the table fits in `width`. rows[0] must be the
// header.
void omit_optional_columns(std::vector<TableRow>& rows, const TableHeader& header, std::size_t width) {
  const auto omit_if = [&](auto is_dispensable) {
    for (const auto& title : header.optional) {
      const auto& titles = rows.front().values;
      const auto index = std::ranges::find(titles, title) - titles.begin();
      if (index == std::ssize(titles) || !is_dispensable(static_cast<std::size_t>(index))) continue;
      const bool is_moved = std::ranges::count(header.moved_below, title) > 0;
      for (auto& row : rows) {
        const auto cell = row.values.begin() + index;
        const bool has_value = &row != &rows.front() && !cell->empty() && *cell != "-";
        if (is_moved && has_value) row.notes.insert(row.notes.begin(), title + ": " + *cell);
        row.values.erase(cell);
      }
    }
  };
  omit_if([&](std::size_t index) {
    return std::all_of(rows.begin() + 1, rows.end(), [&](const auto& row) { return row.values[index].empty(); });
  });
  omit_if([&](std::size_t) {
    const auto widths = measure_column_widths(rows);
    return width > 0 &&
           widths.head + total_width_with_gaps(widths.names) + total_width_with_gaps(widths.values) > width;
  });
}

}  // namespace

std::string render_table(const TableHeader& header, std::vector<TableRow> rows, std::size_t width, bool color) {
  rows.insert(rows.begin(), TableRow{header.head, model::Severity::kInfo, header.names, header.values, {}});
  for (auto& row : rows) escape_row_cells(row);
  omit_optional_columns(rows, header, width);
  auto widths = measure_column_widths(rows);
  const auto fixed = widths.head + total_width_with_gaps(widths.values);
  const bool in_one_line = width == 0 || fixed + total_width_with_gaps(widths.names) <= width ||
                           fixed + header.names.size() * kMinNameWidth <= width;
  const auto taken = in_one_line ? fixed : widths.head;
  if (width > 0) shrink_columns_to_fit(widths.names, width > taken ? width - taken : 0);

  std::string text;
  const std::string indent(std::min(widths.head, std::size_t{4}), ' ');
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto& row = rows[i];
    auto line = pad_right(row.head, widths.head) + format_name_columns(row, widths.names);
    const auto values = format_value_columns(row, widths.values);
    if (in_one_line) line += values;
    line = finish_table_line(std::move(line), width);
    text += color && i > 0 ? color_first_cell(line, row.head.size(), row.severity) : line;
    if (!in_one_line && !row.values.empty()) text += finish_table_line(indent + values, width);
    const auto margin = indent.size() + kColumnGap.size();
    for (std::size_t n = 0; i > 0 && n < row.names.size(); ++n) {
      if (columns(row.names[n]) > widths.names[n]) text += wrap(header.names[n] + ": " + row.names[n], width, margin);
    }
    for (const auto& note : row.notes) {
      if (!note.empty()) text += wrap(note, width, margin);
    }
  }
  return text;
}

std::string wrap(std::string_view escaped_text, std::size_t width, std::size_t indent) {
  const std::string margin(indent, ' ');
  if (width == 0) return margin + std::string(escaped_text) + "\n";
  const auto available = width > indent ? width - indent : 1;
  std::string text;
  std::string line;
  const auto end_line = [&] {
    text += finish_table_line(margin + line, width);
    line.clear();
  };
  while (!escaped_text.empty()) {
    const auto length = escaped_text.find(' ');
    const auto word = shorten(escaped_text.substr(0, length), available);
    escaped_text.remove_prefix(length == std::string_view::npos ? escaped_text.size() : length + 1);
    if (!line.empty() && columns(line) + 1 + columns(word) > available) end_line();
    if (!line.empty()) line += ' ';
    line += word;
  }
  if (!line.empty()) end_line();
  return text;
}

std::string wrap_with_hanging_indent(std::string_view escaped_text, std::size_t width, std::string_view prefix,
                                     std::size_t indent) {
  std::string text = wrap(escaped_text, width, indent);
  const bool has_indent = text.starts_with(std::string(indent, ' '));
  if (has_indent) text.replace(0, indent, prefix);
  return text;
}

}  // namespace tidemark::report
