#pragma once
// CSV output (RFC 4180, UTF-8) with one row per cursor. Column names and order are stable, so add new columns at the
// end. A position uses two columns, because spreadsheets read "101:19" as a time. Unknown values are empty fields.

#include <ostream>
#include <string>
#include <string_view>

#include "model/results/evaluation.h"

namespace tidemark::report {

// The header and every row end in CRLF.
std::string csv_header();
void write_csv_rows(std::ostream& out, const results::Evaluation& evaluation);

// Escapes untrusted text as a CSV field, with formats::escape_lines(). Text that starts with = + - @ ', a tab or a line
// feed gets a leading apostrophe, so that spreadsheets do not run it as a formula.
std::string escape_csv_field(std::string_view text);

}  // namespace tidemark::report
