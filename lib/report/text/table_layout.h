#pragma once
// Fits a table into the terminal width and escapes every cell. If the names do not fit, optional columns are
// omitted first. A name that must still be shortened is repeated below its row. On a very narrow terminal, a row's
// values move to a second line.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "model/states.h"

namespace tidemark::report {

struct TableRow {
  std::string head;  // Text of the row's first column: a cursor state or the name of a detection rule.
  model::Severity severity = model::Severity::kInfo;
  // Cells that hold names, such as a topic. They are left-aligned and shortened to fit the terminal.
  std::vector<std::string> names;
  std::vector<std::string> values;  // Cells that hold values, such as a size. They are right-aligned.
  std::vector<std::string> notes;   // Paragraphs printed below the table row, word-wrapped.
};

// The column titles of a table: for the first column (`head`), the name columns and the value columns.
struct TableHeader {
  std::string head;
  std::vector<std::string> names;
  std::vector<std::string> values;
  // Titles of the value columns that may be dropped if the table is too wide, least important first.
  std::vector<std::string> optional = {};
  // Those of `optional` whose cells are then printed below their rows.
  std::vector<std::string> moved_below = {};
};

// Renders a table at most `width` characters wide, where 0 means unlimited. Each row needs as many cells as the header.
std::string render_table(const TableHeader& header, std::vector<TableRow> rows, std::size_t width, bool color);

// Word-wraps escaped text at `width` columns and indents every line by `indent` spaces.
std::string wrap(std::string_view escaped_text, std::size_t width, std::size_t indent = 0);

// Like wrap(), but the first line starts with `prefix`, which must not be longer than `indent`.
std::string wrap_with_hanging_indent(std::string_view escaped_text, std::size_t width, std::string_view prefix,
                                     std::size_t indent);

}  // namespace tidemark::report
