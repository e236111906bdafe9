#pragma once
// Reduces a JSON document to what its decoders read.

#include <string>
#include <string_view>
#include <vector>

#include "base/json/shape.h"
#include "base/result.h"

namespace tidemark::formats {

// The shapes with which one JSON object is decoded. None is null.
using Shapes = std::vector<const ShapeTable*>;

// Returns `json` with only the members that one of `shapes` decodes, less the confidential ones. Apart from those, each
// shape decodes the copy like the original. `json` must be an object, an array of such objects, or null. Otherwise
// returns kMalformed or kTruncated with `source` in the message. Thread-safe.
Result<std::string> copy_decoded_members(std::string_view source, std::string_view json, const Shapes& shapes);

}  // namespace tidemark::formats
