#include "pulsar/bookie/compaction.h"

#include <string>

#include "base/json/shape.h"
#include "pulsar/bookie/response_shapes.h"

namespace tidemark::bookie {
namespace {

struct CollectorList {
  std::vector<GarbageCollectorStatus> items;
};

const formats::Shape<GarbageCollectorStatus>& collector_shape() {
  static const auto shape = formats::Shape<GarbageCollectorStatus>()
                                .value<&GarbageCollectorStatus::forced>("forceCompacting")
                                .value<&GarbageCollectorStatus::major_running>("majorCompacting")
                                .value<&GarbageCollectorStatus::minor_running>("minorCompacting")
                                .value<&GarbageCollectorStatus::last_major_compaction_ms>("lastMajorCompactionTime")
                                .value<&GarbageCollectorStatus::last_minor_compaction_ms>("lastMinorCompactionTime")
                                .value<&GarbageCollectorStatus::major_compaction_count>("majorCompactionCounter");
  return shape;
}

}  // namespace

Result<std::vector<GarbageCollectorStatus>> decode_gc_details(std::string_view body) {
  static const auto list = formats::Shape<CollectorList>().list<&CollectorList::items>("items", collector_shape());
  // Wrap the JSON array in an object, because read_shape() cannot decode a top-level array.
  const auto object = R"({"items":)" + std::string(body) + "}";
  CollectorList read;
  if (auto done = read_shape("gc_details", object, list, read); !done) return done.error();
  if (read.items.empty()) return Error{Errc::kMalformed, "gc_details: no ledger directory is listed"};
  return read.items;
}

const formats::ShapeTable& shapes::garbage_collector() { return collector_shape(); }

}  // namespace tidemark::bookie
