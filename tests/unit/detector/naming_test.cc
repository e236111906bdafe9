#include "detector/naming/naming.h"

#include <string_view>
#include <vector>

#include "detector/naming/origin.h"
#include "model/finding.h"
#include "model/states.h"
#include "support/catch.h"

namespace naming_test {

using namespace tidemark;
using detector::Naming;

namespace {

Naming naming_of(std::string_view name, const std::vector<detector::OriginPattern>& configured = {}) {
  model::CursorVerdict subscription;
  subscription.cursor = name;
  const detector::NameOrigin inferred = detector::OriginPatterns::compile(configured).value().infer_origin(name);
  subscription.origin = inferred.origin;
  subscription.group = inferred.group;
  return detector::naming_of(subscription);
}

}  // namespace

TEST_CASE("a name shows whether its consumer can return") {
  const auto [name, expected] = GENERATE(table<std::string_view, Naming>({
      {"billing", Naming::kFixed},
      {"billing-v2", Naming::kFixed},
      {"store-104", Naming::kFixed},
      {"cache-10.0.13.7", Naming::kFixed},
      {"datanode-6-by-dev-rootcoord-dml_11_453764290321215082v0-true", Naming::kFixed},
      {"inventory-3", Naming::kReplica},
      {"inventory-12", Naming::kReplica},
      {"storefront-9f6486949f-htfps", Naming::kNewEachStart},
      {"relay4c07500b-5764-4b1c-9d2e-0123456789ab", Naming::kNewEachStart},
      {"etl-2024-01-15", Naming::kNewEachStart},
      {"export-1736467200000", Naming::kNewEachStart},
      {"reader-0a1b2c3d4e", Naming::kNewEachStart},
  }));
  CAPTURE(name);
  CHECK(naming_of(name) == expected);
}

TEST_CASE("a name that the configuration calls chosen is fixed") {
  const std::vector<detector::OriginPattern> chosen{{.pattern = "^storefront-", .origin = model::Origin::kNamed}};
  CHECK(naming_of("storefront-9f6486949f-htfps", chosen) == Naming::kFixed);
}

}  // namespace naming_test
