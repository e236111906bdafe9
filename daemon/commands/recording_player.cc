#include "daemon/commands/recording_player.h"

#include <fmt/format.h>

#include <iostream>
#include <optional>
#include <utility>

#include "base/log.h"
#include "config/cluster_rules.h"
#include "detector/evaluate.h"
#include "monitor/access_text.h"
#include "monitor/cluster_monitor.h"
#include "monitor/from_settings.h"
#include "report/text/display_text.h"

namespace tidemark::daemon {
namespace {

constexpr std::int64_t kMaxDamageNotes = 20;

// Groups recorded responses into polls by timestamp, and evaluates each poll.
class Player {
 public:
  Player(const Recording& recording, const config::Settings& settings, inventory::Filter filter,
         const std::function<void(const ReplayResult&)>& on_poll)
      : recording_(recording),
        settings_(settings),
        on_poll_(on_poll),
        history_(monitor::history_options_from_settings(settings)) {
    options_.replay = true;
    options_.memory = inventory::MemoryBudget::for_command(settings.memory.max_bytes);
    options_.seed = "recording";
    options_.interval = settings.poll.interval;
    options_.remember_consumers = settings.poll.remember_consumers;
    options_.metadata_keys = history_.options().metadata_keys;
    options_.filter = std::move(filter);
  }

  Result<void> head(const recording::RecordingHead& head) {
    thresholds_ = monitor::thresholds_from_settings(config::with_rules_for_cluster(settings_, head.cluster));
    Result<detector::Patterns> patterns = detector::Patterns::compile(thresholds_);
    if (!patterns) return patterns.error();
    patterns_ = std::move(*patterns);
    options_.cluster = head.cluster;
    options_.filtered_recording = head.filtered;
    for (const auto& cluster : settings_.clusters) {
      if (settings_.clusters.size() == 1 || cluster.name == head.cluster)
        options_.filter.namespaces = cluster.namespaces;
    }
    inventory_ = std::make_unique<inventory::Inventory>(options_, history_.table());
    model::Exchange version{0, model::Target::kBroker, "recording", "/admin/v2/brokers/version", 200, head.version};
    (void)inventory_->ingest(version);
    if (const auto warning = monitor::version_warning(inventory_->state().topology.version()))
      std::cerr << "tidemark: " << *warning << "\n";
    return {};
  }

  // Replays one recorded response. Returns false, which ends the replay, if it was recorded after the --until time.
  Result<bool> ingest(const model::Exchange& exchange) {
    if (!first_poll_ms_) first_poll_ms_ = exchange.at_ms;
    if (recording_.until && exchange.at_ms > *recording_.until) return false;
    record_status(exchange);
    if (log::debug_enabled()) {
      log::debug("replay", fmt::format("Replaying response. request=\"{}\" status={} poll_ms={}",
                                       report::escape_unprintable(exchange.name + exchange.path), exchange.status,
                                       exchange.at_ms));
    }
    if (current_poll_ms_ != exchange.at_ms) {
      end_poll();
      current_poll_ms_ = exchange.at_ms;
      inventory_->begin_poll(*current_poll_ms_);
    }
    // Report a response that cannot be decoded and continue, as the daemon does.
    if (auto ingested = inventory_->ingest(exchange); !ingested)
      report_damage(exchange.name + exchange.path + ": " + ingested.error().text());
    return true;
  }

  // Marks the replay result as damaged, and prints the message unless too many came before it.
  void report_damage(const std::string& message) {
    if (++damage_count_ <= kMaxDamageNotes) print_note(message);
    result_.damaged = true;
  }

  // Returns advice for a recording that is cut off in the current poll. Empty if that is its first poll.
  std::string until_hint() const {
    if (current_poll_ms_ == first_poll_ms_) return {};
    return fmt::format("; use --until {} to replay the complete polls", *current_poll_ms_ - 1);
  }

  Result<ReplayResult> finish() {
    end_poll();
    if (damage_count_ > kMaxDamageNotes)
      print_note(fmt::format("{} more parts of the recording are damaged", damage_count_ - kMaxDamageNotes));
    if (!current_poll_ms_) return no_polls_error();
    if (result_.evaluation.coverage.listed == 0 && options_.filter.has_place()) {
      const auto* text = ": no recorded topic matches --tenant, --namespace or --topic";
      return Error{Errc::kConfig, recording_.file + text};
    }
    if (!has_cluster_data_) return no_data_error();
    return std::move(result_);
  }

 private:
  void end_poll() {
    if (!current_poll_ms_) return;
    result_.snapshot = inventory_->end_poll();
    const auto& snapshot = *result_.snapshot;
    has_cluster_data_ = has_cluster_data_ || snapshot.reached_ms || inventory_->topics().size() > 0 ||
                        !snapshot.bookies.empty() || !snapshot.namespaces.empty();
    result_.evaluation = detector::evaluate(snapshot, inventory_->topics(), history_, patterns_, thresholds_, {});
    ++result_.polls;
    if (on_poll_) on_poll_(result_);
  }

  void record_status(const model::Exchange& exchange) {
    if (exchange.status == 0) return;
    if (exchange.status == 200) has_successful_response_ = true;
    if (!first_http_error_ && exchange.status != 200)
      first_http_error_ = fmt::format("{} on {}", exchange.status, exchange.path);
  }

  // Explains why the recording contains no cluster data.
  Error no_data_error() const {
    if (has_successful_response_)
      return {Errc::kMalformed, recording_.file + ": the recorded responses contain no cluster data"};
    if (!first_http_error_) return {Errc::kNetwork, recording_.file + ": no broker responded during the recording"};
    return {Errc::kNetwork,
            recording_.file + ": every recorded request failed; the first error is HTTP " + *first_http_error_};
  }

  Error no_polls_error() const {
    if (!first_poll_ms_) return {Errc::kMalformed, recording_.file + ": the recording contains no responses"};
    return {Errc::kMalformed, recording_.file + ": --until " + std::to_string(*recording_.until) +
                                  " is before the first recorded poll at " + std::to_string(*first_poll_ms_)};
  }

  const Recording& recording_;
  const config::Settings& settings_;
  const std::function<void(const ReplayResult&)>& on_poll_;
  detector::Thresholds thresholds_;
  detector::Patterns patterns_;
  history::History history_;
  inventory::Options options_;
  std::unique_ptr<inventory::Inventory> inventory_;
  OptionalTime first_poll_ms_;
  OptionalTime current_poll_ms_;
  ReplayResult result_;
  std::int64_t damage_count_ = 0;
  bool has_cluster_data_ = false;
  bool has_successful_response_ = false;
  std::optional<std::string> first_http_error_;
};

}  // namespace

Result<ReplayResult> play_recording(const Recording& recording, const config::Settings& settings,
                                    const inventory::Filter& filter,
                                    const std::function<void(const ReplayResult&)>& on_poll) {
  Player player(recording, settings, filter, on_poll);
  auto done = recording::RecordingReader::read_file(
      recording.file, [&](const auto& head) { return player.head(head); },
      [&](const auto& exchange) { return player.ingest(exchange); });
  const bool truncated = !done && done.error().code() == Errc::kTruncated;
  if (truncated && !recording.until) return Error{Errc::kTruncated, done.error().text() + player.until_hint()};
  if (!done && !truncated) return done.error();
  if (!done) player.report_damage(done.error().text());
  return player.finish();
}

}  // namespace tidemark::daemon
