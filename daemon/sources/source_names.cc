#include "daemon/sources/source_names.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <sstream>
#include <utility>

#include "base/url.h"

namespace tidemark::daemon {
namespace {

constexpr const char* kLocalDaemon = "http://127.0.0.1:10920";

std::vector<std::string> daemons_in_environment() {
  const char* variable = std::getenv("TIDEMARK_DAEMON");  // NOLINT(concurrency-mt-unsafe): nothing calls setenv
  std::string text = variable != nullptr ? variable : "";
  std::ranges::replace(text, ',', ' ');
  std::istringstream words(text);
  return {std::istream_iterator<std::string>(words), {}};
}

Result<std::vector<SourceName>> name_daemons(const std::vector<std::string>& given, NamedBy named_by) {
  std::vector<SourceName> names;
  if (given == std::vector<std::string>{"none"}) return names;
  for (const std::string& url : given) {
    if (url == "none") return Error{Errc::kConfig, "'none' cannot be combined with a URL"};
    const Result<urls::Url> parsed = urls::parse_url(url);
    if (!parsed) return Error{Errc::kConfig, parsed.error().text() + "; write it like http://tidemark:10920"};
    if (url.find_first_of("?#") != std::string::npos)
      return Error{Errc::kConfig, urls::redact(url) + ": leave out the query and the fragment"};
    if (std::ranges::count(names, url, &SourceName::location) == 0) names.push_back({url, named_by});
  }
  return names;
}

Result<std::vector<SourceName>> choose_daemons(const ConfigArguments& arguments,
                                               const std::vector<std::string>& plan_daemons) {
  const auto from = [](const char* place, const std::vector<std::string>& given, NamedBy named_by) {
    Result<std::vector<SourceName>> names = name_daemons(given, named_by);
    if (!names) names = names.error().at(place);
    return names;
  };
  if (!arguments.daemons.empty()) return from("--daemon", arguments.daemons, NamedBy::kUser);
  if (const std::vector<std::string> in_environment = daemons_in_environment(); !in_environment.empty())
    return from("TIDEMARK_DAEMON", in_environment, NamedBy::kUser);
  if (!plan_daemons.empty()) return from("the plan's daemons", plan_daemons, NamedBy::kPlan);
  return std::vector<SourceName>{{kLocalDaemon, NamedBy::kNobody}};
}

}  // namespace

Result<SourceNames> SourceNames::choose(const ClusterSettings& settings, const std::vector<std::string>& plan_daemons,
                                        const std::string& plan_state) {
  Result<std::vector<SourceName>> daemons = choose_daemons(settings.arguments, plan_daemons);
  if (!daemons) return daemons.error();
  SourceNames names;
  names.daemons = std::move(*daemons);
  const std::string& configured = settings.all.state.path;
  if (settings.arguments.overrides_config_key("state.path")) {
    if (!configured.empty()) names.state_folders.push_back({configured, NamedBy::kUser});
    names.reads_service_state = false;
    return names;
  }
  if (!configured.empty()) names.state_folders.push_back({configured, NamedBy::kConfiguration});
  if (!plan_state.empty()) names.state_folders.push_back({plan_state, NamedBy::kPlan});
  // The folders of the README, and of the packages and the image.
  for (const char* folder : {"state", "/var/lib/tidemark"}) names.state_folders.push_back({folder, NamedBy::kNobody});
  return names;
}

}  // namespace tidemark::daemon
