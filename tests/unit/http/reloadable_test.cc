#include "base/reloadable.h"

#include "support/catch.h"
#include "unit/http/samples.h"

namespace reloadable_test {

using namespace tidemark;

TEST_CASE("a changed file whose load failed is loaded again without a further change") {
  test::TempFolder folder;
  Result<int> next = 1;
  int loads = 0;
  Reloadable<int> value({folder.write("file", "1").string()}, [&] {
    ++loads;
    return next;
  });
  CHECK(value.get().value() == 1);
  CHECK(value.get().value() == 1);
  CHECK(loads == 1);

  folder.write("file", "22");
  next = Error{Errc::kConfig, "too many open files"};
  CHECK(value.get().value() == 1);
  next = 22;
  CHECK(value.get().value() == 22);
}

}  // namespace reloadable_test
