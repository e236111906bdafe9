// Each reason not to compact a bookie, beside the nearest case that must be compacted.
#include "cleanup/bookies/bookie_set.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "support/catch.h"
#include "unit/cleanup/fake_cluster.h"

namespace bookie_set_test {

using namespace tidemark;
using namespace tidemark::cleanup;
using namespace tidemark::testing;
using Requests = std::vector<std::string>;

namespace {

constexpr std::int64_t kGigabyte = 1'000'000'000;
constexpr std::int64_t kGibibyte = 1 << 30;
constexpr std::int64_t kStartSeconds = 1'700'000'000;

enum class Release : std::uint8_t { k414, k415, k417 };

// A bookie whose garbage collection ends at once.
struct Bookie {
  std::string metrics() const {
    std::string page = fmt::format("bookie_SERVER_STATUS {}\nprocess_start_time_seconds {}\n", status, started_seconds);
    page += fmt::format("jvm_memory_direct_bytes_max{{}} {}\n", direct_memory_bytes);
    if (release != Release::k414) page += fmt::format("bookie_write_cache_max_size {}\n", write_cache_bytes);
    for (std::size_t i = 0; i < usage_percent.size(); ++i)
      page += fmt::format("bookie_ledger_dir_disk{}_usage {}\n", i, usage_percent[i]);
    if (index_percent > 0) page += fmt::format("bookie_index_dir_index_usage {}\n", index_percent);
    return page;
  }

  std::optional<std::string> body_of(const std::string& path) const {
    if (path == "/metrics") return metrics();
    if (path.ends_with("/info")) {
      double free_bytes = 0;
      for (const double percent : usage_percent) free_bytes += static_cast<double>(disk_bytes) * (100 - percent) / 100;
      return fmt::format(R"({{"freeSpace":{},"totalSpace":{}}})", std::llround(free_bytes),
                         disk_bytes * std::ssize(usage_percent));
    }
    if (path.ends_with("/server_config")) {
      std::vector<std::string> members;
      for (const auto& [key, value] : settings) members.push_back(fmt::format(R"("{}":"{}")", key, value));
      return fmt::format("{{{}}}", fmt::join(members, ","));
    }
    if (path.ends_with("/gc_details")) {
      const std::vector<std::string> collectors(usage_percent.size(),
                                                fmt::format(R"({{"majorCompactionCounter":{}}})", major_compactions));
      return fmt::format("[{}]", fmt::join(collectors, ","));
    }
    if (path.ends_with("/suspend_compaction") && release == Release::k417)
      return fmt::format(R"({{"isMajorGcSuspended":"{}","isMinorGcSuspended":"false"}})", reports_suspension);
    return std::nullopt;
  }

  void collect_garbage(bool is_major) {
    if (!is_major && release != Release::k414) {
      for (double& percent : usage_percent) percent -= unused_logs_percent;
      return;
    }
    ++major_compactions;
    std::ranges::fill(usage_percent, percent_after_compaction);
    if (restarts_while_compacting) ++started_seconds;
  }

  Release release = Release::k417;
  std::vector<double> usage_percent = {92};  // by ledger directory
  double index_percent = 0;
  double unused_logs_percent = 0;
  double percent_after_compaction = 20;
  std::int64_t disk_bytes = 50 * kGigabyte;  // of each directory
  std::int64_t direct_memory_bytes = 2 * kGibibyte;
  std::int64_t write_cache_bytes = kGibibyte / 2;
  std::map<std::string, std::string> settings = {};
  int status = 1;
  std::int64_t started_seconds = kStartSeconds;
  int major_compactions = 0;
  bool reports_suspension = false;
  bool restarts_while_compacting = false;
  std::string failing_path = {};  // requests for a path with this suffix get HTTP 500
  Requests requests = {};         // "delete", "compact" or "resume"
};

boost::asio::awaitable<Reply> ready_reply(Reply reply) { co_return reply; }

// A cluster whose clusters[].bookies.urls has the bookies "first" and "other". The first one is fuller.
struct Scene final : BookieApi {
  Scene() {
    other().usage_percent = {50};
    list_in_brokers({"first", "other"});
  }

  Bookie& first() { return bookies["first"]; }
  Bookie& other() { return bookies["other"]; }

  void list_in_brokers(const std::vector<std::string>& ids) {
    const std::string list = fmt::to_string(fmt::join(ids, R"("},{"bookieId":")"));
    brokers.respond("/bookies/all", R"({"bookies":[{"bookieId":")" + list + R"("}]})");
  }

  // Leaves 1.8 GB free, which is too little for a compaction.
  void shrink_disk() {
    first().disk_bytes = 15 * kGigabyte;
    first().usage_percent = {88};
  }

  BookieSet find() {
    BookieSet set = BookieSet::find(context, {}, records).value();
    REQUIRE(set.read_for_guards().has_value());
    return set;
  }

  // Runs the compaction, and returns why the first bookie was refused or the run has stopped.
  std::string compact() {
    BookieSet set = find();
    set.compact();
    if (set.early_stop()) return set.early_stop()->text();
    return std::ranges::find(set.all(), "first", &BookieCompactor::name)->refusal_reason();
  }

  std::string url() const override { return "http://broker:8080"; }
  std::vector<std::string> configured_bookies() const override { return {"first", "other"}; }
  std::int64_t delayed_request_count(std::string_view /*topic*/) const override { return 0; }
  std::int64_t suspension_count() override { return 0; }
  Get async_get() override { return brokers.async_get(); }
  Scheduler& scheduler() override { return brokers.scheduler(); }
  Result<std::string> broker_metric(const std::string& broker, std::string_view name) override {
    return brokers.broker_metric(broker, name);
  }

  boost::asio::awaitable<Reply> get_from_bookie(std::string name, std::string path) override {
    const Bookie& bookie = bookies.at(name);
    if (!bookie.failing_path.empty() && path.ends_with(bookie.failing_path)) return ready_reply(failed_reply(500));
    std::optional<std::string> body = bookie.body_of(path);
    if (path.ends_with("type=rw")) body = R"({"first":null,"other":null})";
    if (path.ends_with("type=ro")) body = "{}";
    if (!body) return ready_reply(failed_reply(404));
    Reply reply;
    reply.status = 200;
    reply.body = *body;
    return ready_reply(reply);
  }

  Reply put_to_bookie(Permit /*permit*/, const std::string& name, const std::string& path,
                      const std::string& json) override {
    Bookie& bookie = bookies.at(name);
    if (path.ends_with("/resume_compaction")) {
      bookie.requests.emplace_back("resume");
      bookie.reports_suspension = false;
    } else {
      const bool is_major = json.find(R"("forceMajor":true)") != std::string::npos;
      bookie.requests.emplace_back(is_major ? "compact" : "delete");
      bookie.collect_garbage(is_major);
    }
    Reply reply;
    reply.status = 200;
    return reply;
  }

  FakeCluster brokers;
  std::map<std::string, Bookie> bookies{{"first", {}}, {"other", {}}};
  BookieRecords records;
  TemporaryFolder folder;
  AuditLog audit = AuditLog::open(folder.path / "audit.jsonl", "http://broker:8080").value();
  CompactionContext context{.api = *this,
                            .is_dry_run = false,
                            .is_unattended = true,
                            .open_audit_log = [this]() -> Result<AuditLog*> { return &audit; },
                            .sleep = [](Duration /*length*/) { return true; },
                            .report_progress = [](const std::string& /*bookie*/, const std::string& /*activity*/) {}};
};

using Change = void (*)(Scene&);

struct Row {
  std::string_view name;
  std::string_view reason;  // a part of it
  Change both = [](Scene& /*s*/) {};
  Change refused = [](Scene& /*s*/) {};
  Change compacted = [](Scene& /*s*/) {};
};

// clang-format off
const std::vector<Row> kRefusals{
    {.name = "less than one entry log is free", .reason = "Less than one entry log is free",
     .refused = [](Scene& s) { s.first().usage_percent = {98}; },
     .compacted = [](Scene& s) { s.first().usage_percent = {96}; }},
    {.name = "the disk was full since the bookie started", .reason = "Restart the bookie now",
     .both = [](Scene& s) { s.records["first"].start_times_with_full_disk = {OptionalTime(1000 * kStartSeconds)}; },
     .compacted = [](Scene& s) { ++s.first().started_seconds; }},
    {.name = "an index disk is full", .reason = "An index disk is above its limit",
     .refused = [](Scene& s) { s.first().index_percent = 96; },
     .compacted = [](Scene& s) { s.first().index_percent = 94; }},
    {.name = "too little room, even without the unused entry logs", .reason = "could fill the disk",
     .both = [](Scene& s) { s.shrink_disk(); },
     .compacted = [](Scene& s) { s.first().unused_logs_percent = 20; }},
    {.name = "BookKeeper 4.14 would compact in place of deleting the unused entry logs", .reason = "could fill the disk",
     .both = [](Scene& s) { s.shrink_disk(); s.first().unused_logs_percent = 20; },
     .refused = [](Scene& s) { s.first().release = Release::k414; },
     .compacted = [](Scene& s) { s.first().release = Release::k415; }},
    {.name = "the reported write cache does not fit", .reason = "dbStorage_writeCacheMaxSizeMb",
     .both = [](Scene& s) { s.first().direct_memory_bytes = 16 * kGibibyte; },
     .refused = [](Scene& s) { s.first().write_cache_bytes = 4 * kGibibyte; }},
    {.name = "a quarter of the direct memory does not fit", .reason = "dbStorage_writeCacheMaxSizeMb",
     .both = [](Scene& s) { s.first().release = Release::k414; },
     .refused = [](Scene& s) { s.first().direct_memory_bytes = 16 * kGibibyte; },
     .compacted = [](Scene& s) { s.first().direct_memory_bytes = 4 * kGibibyte; }},
    {.name = "only a configured write cache replaces that quarter", .reason = "dbStorage_writeCacheMaxSizeMb",
     .both = [](Scene& s) { s.first().release = Release::k414; s.first().direct_memory_bytes = 16 * kGibibyte; },
     .refused = [](Scene& s) { s.first().settings["dbStorage_writeCacheMaxSizeMb"] = ""; },
     .compacted = [](Scene& s) { s.first().settings["dbStorage_writeCacheMaxSizeMb"] = "512"; }},
    {.name = "the bookie could stay read-only", .reason = "stays read-only until it is below 85%",
     .both = [](Scene& s) { s.first().usage_percent = {94.5}; },
     .refused = [](Scene& s) { s.first().settings["diskUsageLwmThreshold"] = "0.85"; }},
    {.name = "its settings cannot be read", .reason = "first could not be checked",
     .refused = [](Scene& s) { s.first().failing_path = "/server_config"; }},
    {.name = "another bookie cannot be read", .reason = "other could not be checked",
     .refused = [](Scene& s) { s.other().failing_path = "/gc_details"; }},
    {.name = "a bookie is missing, and nobody is asked", .reason = "a bookie is missing",
     .both = [](Scene& s) { s.list_in_brokers({"first", "other", "lost"}); },
     .compacted = [](Scene& s) { s.context.is_unattended = false; }},
    {.name = "another bookie's earlier compaction cannot be repeated", .reason = "not known to have succeeded",
     .both = [](Scene& s) { s.records["other"].has_unconfirmed_compaction = true; },
     .refused = [](Scene& s) { s.other().index_percent = 96; }},
    {.name = "another bookie restarts during its compaction", .reason = "the compaction of other did not succeed",
     .both = [](Scene& s) { s.other().usage_percent = {93}; },
     .refused = [](Scene& s) { s.other().restarts_while_compacting = true; }},
};

struct Sequence {
  std::string_view name;
  Change change;
  Requests requests;
};

const std::vector<Sequence> kSequences{
    {"one directory that is not suspended", [](Scene& /*s*/) {}, {"compact"}},
    {"a reported suspension", [](Scene& s) { s.first().reports_suspension = true; }, {"compact", "resume"}},
    {"a bookie that compacts on its own is resumed first",
     [](Scene& s) { s.first().reports_suspension = true; s.first().settings["isForceGCAllowWhenNoSpace"] = "true"; },
     {"resume", "compact"}},
    {"several directories can hide a suspension",
     [](Scene& s) { s.first().usage_percent = {93, 70}; s.first().disk_bytes = 500 * kGigabyte; },
     {"compact", "resume"}},
    {"BookKeeper 4.15 cannot resume",
     [](Scene& s) { s.first().usage_percent = {60, 70}; s.first().disk_bytes = 500 * kGigabyte;
                    s.first().release = Release::k415; },
     {"compact"}},
    {"a compaction that fills the disk leaves it suspended",
     [](Scene& s) { s.first().reports_suspension = true; s.first().percent_after_compaction = 99; }, {"compact"}},
    {"a refused bookie stays suspended",
     [](Scene& s) { s.shrink_disk(); s.first().reports_suspension = true; }, {"delete"}},
    {"BookKeeper 4.14 without room gets no request",
     [](Scene& s) { s.shrink_disk(); s.first().release = Release::k414; }, {}},
};
// clang-format on

}  // namespace

TEST_CASE("a bookie is refused for each reason, and the nearest case without it is compacted") {
  for (const Row& row : kRefusals) {
    INFO(row.name);
    for (const bool is_refused : {true, false}) {
      Scene scene;
      row.both(scene);
      (is_refused ? row.refused : row.compacted)(scene);
      const std::string reason = scene.compact();
      CAPTURE(is_refused, reason);
      CHECK(scene.first().major_compactions == (is_refused ? 0 : 1));
      CHECK((is_refused ? reason.find(row.reason) != std::string::npos : reason.empty()));
    }
  }
}

TEST_CASE("a bookie gets only the requests that are safe and that it needs") {
  for (const Sequence& row : kSequences) {
    INFO(row.name);
    Scene scene;
    row.change(scene);
    scene.compact();
    CHECK(scene.first().requests == row.requests);
  }
}

TEST_CASE("readers may be disconnected while a bookie is read-only or missing") {
  Scene scene;
  REQUIRE_FALSE(scene.find().may_have_disconnected_readers());
  SECTION("read-only") { scene.other().status = 0; }
  SECTION("stopped, and not in clusters[].bookies.urls") { scene.list_in_brokers({"first", "other", "lost"}); }
  CHECK(scene.find().may_have_disconnected_readers());
}

}  // namespace bookie_set_test
