#pragma once
// The shapes with which the bookies' JSON responses are decoded. A recording keeps the members that they name. Each
// function is defined beside its decoder, and is thread-safe.

#include "base/json/shape.h"

namespace tidemark::bookie::shapes {

const formats::ShapeTable& configuration();
const formats::ShapeTable& info();
const formats::ShapeTable& suspension();
const formats::ShapeTable& garbage_collector();  // one element of gc_details
const formats::ShapeTable& ledger_metadata();    // one value of the ledger list

}  // namespace tidemark::bookie::shapes
