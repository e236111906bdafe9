#pragma once
// Imports the functions that escape, pad and shorten names into the report namespace.

#include "base/text/display_text.h"
#include "base/text/escape.h"
#include "model/names.h"

namespace tidemark::report {

using formats::columns;
using formats::escape_unprintable;
using formats::pad_left;
using formats::pad_right;
using formats::quote_for_shell;
using formats::shorten;
using model::short_topic_name;

}  // namespace tidemark::report
