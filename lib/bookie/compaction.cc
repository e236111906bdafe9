#include "bookie/compaction.h"

#include <string>
#include <type_traits>

#include "base/text.h"
#include "formats/json/shape.h"

namespace tidemark::bookie {
namespace {

// Bookies encode their settings as strings.
template <auto Member>
void set_number(CompactionSettings& self, const formats::Scalar& value) {
  using Number = std::remove_reference_t<decltype(self.*Member)>;
  self.*Member = parse_number<Number>(value.text).value_or(self.*Member);
}

struct CollectorList {
  std::vector<Collector> items;
};

}  // namespace

Result<CompactionSettings> decode_compaction_settings(std::string_view body) {
  using S = CompactionSettings;
  static const auto shape = formats::Shape<S>()
                                .set<set_number<&S::minor_threshold>>("minorCompactionThreshold")
                                .set<set_number<&S::major_threshold>>("majorCompactionThreshold")
                                .set<set_number<&S::max_log_bytes>>("logSizeLimit")
                                .set<set_number<&S::disk_check_ms>>("diskCheckInterval");
  S read;
  if (auto done = read_shape("bookie configuration", body, shape, read); !done) return done.error();
  return read;
}

Result<std::vector<Collector>> decode_collectors(std::string_view body) {
  static const auto item = formats::Shape<Collector>()
                               .value<&Collector::forced>("forceCompacting")
                               .value<&Collector::in_major>("majorCompacting")
                               .value<&Collector::in_minor>("minorCompacting")
                               .value<&Collector::major_ms>("lastMajorCompactionTime")
                               .value<&Collector::minor_ms>("lastMinorCompactionTime")
                               .value<&Collector::major_runs>("majorCompactionCounter");
  static const auto shape = formats::Shape<CollectorList>().list<&CollectorList::items>("items", item);
  const auto object = R"({"items":)" + std::string(body) + "}";  // read_shape() accepts no top-level array
  CollectorList read;
  if (auto done = read_shape("gc_details", object, shape, read); !done) return done.error();
  if (read.items.empty()) return Error{Errc::kMalformed, "gc_details: no ledger directory is listed"};
  return read.items;
}

}  // namespace tidemark::bookie
