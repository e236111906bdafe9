#include "report/web/landing_page.h"

#include "support/catch.h"
#include "unit/report/samples.h"

namespace landing_page_test {

using namespace tidemark;
using namespace tidemark::report;

namespace {

bool contains(const std::string& text, const std::string& words) { return text.find(words) != std::string::npos; }

}  // namespace

TEST_CASE("the landing page lists findings, links to the API and escapes names") {
  const auto evaluation = report_samples::evaluation();
  const auto page = landing_page({{"prod <eu>", &evaluation, {"broker-1:8080: timed out"}}}, "0.1.0");
  for (const auto* link : {"/metrics", "/api/v1/findings", "/api/v1/cursors", "/-/healthy", "/-/ready"}) {
    CHECK(contains(page, "href=\"" + std::string(link) + "\""));
  }
  CHECK(contains(page, "prod &lt;eu&gt;"));
  CHECK(contains(page, "billing"));
  CHECK(contains(page, "worker-*"));
  CHECK(contains(page, "held_without_cursor"));
  CHECK(contains(page, "broker-1:8080: timed out"));
  CHECK(contains(page, "&lt;script&gt;alert(1)&lt;/script&gt;"));
  CHECK_FALSE(contains(page, "<script"));
  CHECK_FALSE(contains(page, "\x1b"));
  CHECK_FALSE(contains(page, "src="));
  CHECK_FALSE(contains(page, "http"));
}

TEST_CASE("the landing page distinguishes a pending first poll from no findings") {
  const model::Evaluation nothing;
  const auto page = landing_page({{"a", nullptr, {}}, {"b", &nothing, {}}}, "0.1.0");
  CHECK(contains(page, "The first poll has not completed yet."));
  CHECK(contains(page, "No findings."));
}

}  // namespace landing_page_test
