#include "report/web/landing_page.h"

#include <fmt/format.h>

#include <algorithm>

#include "landing_page_assets.h"
#include "report/overview.h"
#include "report/overview_text.h"
#include "report/text/display_text.h"

namespace tidemark::report {
namespace {

constexpr std::size_t kMaxRows = 20;

struct Cell {
  std::string_view column;
  std::string text;
  std::string_view css_class = "text";
};

// Renders the first kMaxRows items as a table with a heading. Returns an empty string if there are no items.
template <class Items, class MakeCells>
std::string section(std::string_view title, const Items& items, MakeCells make_cells) {
  if (items.empty()) return {};
  auto text = fmt::format("<h3>{}</h3>\n<table>\n<tr>", title);
  for (const auto& cell : make_cells(items[0]))
    text += fmt::format(R"(<th class="{}">{}</th>)", cell.css_class, cell.column);
  for (std::size_t i = 0; i < std::min(items.size(), kMaxRows); ++i) {
    text += "</tr>\n<tr>";
    for (const auto& cell : make_cells(items[i]))
      text += fmt::format(R"(<td class="{}">{}</td>)", cell.css_class, html(cell.text));
  }
  text += "</tr>\n</table>\n";
  if (items.size() > kMaxRows) text += fmt::format("<p class=\"note\">and {} more.</p>\n", items.size() - kMaxRows);
  return text;
}

std::vector<Cell> group_cells(const GroupRow& group) {
  return {{"State", std::string(model::name_of(group.state)), model::name_of(group.severity)},
          {"Group", std::string(group.group)},
          {"Namespace", std::string(group.ns)},
          {"Count", std::to_string(group.members), "number"},
          {"Age", age_text(group), "number"},
          {"Pinned", bytes_text(group.pinned_bytes, group.offloaded.pinned), "number"},
          {"Reclaimable", bytes_text(group.reclaimable_bytes, group.offloaded.reclaimable), "number"},
          {"Origin", model::name_of(group.origin)}};
}

std::vector<Cell> subscription_cells(const SubscriptionRow& row, TimeMs now) {
  const auto& worst = *row.subscription.worst;
  return {{"State", state_text(row.subscription), model::name_of(worst.severity)},
          {"Topic", std::string(row.subscription.location.parent)},
          {"Subscription", worst.cursor.str()},
          {"Age", age_text(worst, now), "number"},
          {"Pinned", bytes_text(row.subscription.pinned_bytes), "number"},
          {"Reclaimable", bytes_text(row.subscription.reclaimable_bytes), "number"},
          {"Reason", row.reason}};
}

std::vector<Cell> finding_cells(const model::Finding* finding) {
  return {{"Rule", finding->rule, model::name_of(finding->severity)},
          {"Subject", finding->subject},
          {"Summary", finding->summary}};
}

std::string cluster_part(const PagePart& part) {
  auto text = fmt::format("<h2>{}</h2>\n", html(part.cluster));
  for (const auto& problem : part.problems) text += fmt::format("<p class=\"critical\">{}</p>\n", html(problem));
  if (part.evaluation == nullptr) return text + "<p>The first poll has not completed yet.</p>\n";
  const auto& evaluation = *part.evaluation;
  const auto overview = overview_of(evaluation);
  text += fmt::format("<p>{}<br><span class=\"note\">As of {}. {}</span></p>\n", html(summary_text(overview)),
                      format_iso8601(evaluation.at_ms), html(coverage_text(evaluation)));
  text += section("Groups of subscriptions with similar names", overview.groups, group_cells);
  text += section("Subscriptions", overview.rows,
                  [&](const auto& row) { return subscription_cells(row, evaluation.at_ms); });
  text += section("Other findings", overview.findings, finding_cells);
  if (overview.groups.empty() && overview.rows.empty() && overview.findings.empty()) text += "<p>No findings.</p>\n";
  return text;
}

}  // namespace

std::string landing_page(const std::vector<PagePart>& clusters, const std::string& version) {
  std::string body;
  for (const auto& part : clusters) body += cluster_part(part);
  return fmt::format(fmt::runtime(kPageTemplate), fmt::arg("style", kPageStyle), fmt::arg("version", html(version)),
                     fmt::arg("clusters", body));
}

}  // namespace tidemark::report
