// Checks that any answer of a daemon is rejected or usable, and that its rules set no other configuration key. Random
// changes rarely pass the checksum, so the input is also compressed first.
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "config/add_rules.h"
#include "config/rule_list.h"
#include "fuzz/fuzz.h"
#include "history/state_file/snapshot_file.h"

namespace {

using namespace tidemark;
using fuzz::require;

void check_answer(std::string_view bytes) {
  constexpr std::size_t kMaxBytes = std::size_t{16} << 20;
  const Result<history::StateSnapshot> answer = state_file::read_answer(bytes, {}, kMaxBytes);
  if (!answer) {
    const Errc code = answer.error().code();
    return require(code == Errc::kMalformed || code == Errc::kTooLarge, "a damaged answer has another error");
  }
  history::Topic topic;
  for (const history::SavedTopic& saved : answer->history.topics) history::unpack(saved.history, topic);

  const Result<config::Settings> rules = config::parse_rules(answer->profile.rules, "http://broker:8080");
  if (!rules || rules->clusters.size() != 1) return require(!rules, "the rules have several clusters");
  require(!rules->clusters.front().has_credentials() && rules->state.path.empty(), "a rule has set another key");
  config::Settings own;
  NamespaceSelection namespaces;
  const config::RuleSource source{.rules = &*rules, .authority = config::Authority::kFound};
  config::add_rules({&source, 1}, {}, own, namespaces);
  const Duration threshold = own.detect.effective_abandoned_after("persistent://acme/shop/orders", "audit");
  require(threshold >= config::Detect{}.abandoned_after, "a daemon that was only found has shortened a threshold");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {  // NOLINT(*-identifier-naming)
  const std::string_view bytes = fuzz::text_of(data, size);
  check_answer(bytes);
  check_answer(state_file::compress_answer([&](const history::ByteSink& sink) { sink(bytes); }));
  return 0;
}
