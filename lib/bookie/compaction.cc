#include "bookie/compaction.h"

#include <string>

#include "formats/json/shape.h"

namespace tidemark::bookie {
namespace {

struct CollectorList {
  std::vector<Collector> items;
};

}  // namespace

Result<std::vector<Collector>> decode_collectors(std::string_view body) {
  static const auto item = formats::Shape<Collector>()
                               .value<&Collector::forced>("forceCompacting")
                               .value<&Collector::major_running>("majorCompacting")
                               .value<&Collector::minor_running>("minorCompacting")
                               .value<&Collector::major_ms>("lastMajorCompactionTime")
                               .value<&Collector::minor_ms>("lastMinorCompactionTime")
                               .value<&Collector::major_runs>("majorCompactionCounter");
  static const auto shape = formats::Shape<CollectorList>().list<&CollectorList::items>("items", item);
  // Wrap the JSON array in an object, because read_shape() cannot decode a top-level array.
  const auto object = R"({"items":)" + std::string(body) + "}";
  CollectorList read;
  if (auto done = read_shape("gc_details", object, shape, read); !done) return done.error();
  if (read.items.empty()) return Error{Errc::kMalformed, "gc_details: no ledger directory is listed"};
  return read.items;
}

}  // namespace tidemark::bookie
