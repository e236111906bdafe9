// `tidemark serve` monitors clusters until it receives SIGTERM or SIGINT.
#include <malloc.h>

#include <boost/asio/io_context.hpp>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <ranges>

#include "base/log.h"
#include "base/syntax.h"
#include "daemon/cli/options.h"
#include "daemon/commands/commands.h"
#include "daemon/server/service.h"
#include "monitor/credential_paths.h"

// Ends the process with an error if memory has leaked. Null unless the program is linked with LeakSanitizer.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming): defined by the sanitizer
extern "C" [[gnu::weak]] void __lsan_do_leak_check();

namespace tidemark::daemon {
namespace {

// Returns the arguments for the commands that the web UI suggests. Paths are made absolute, because the user may run
// the commands in another directory.
advice::Invocation invocation_for_ui(const ServeArguments& arguments) {
  static const Syntax kTakesPath("--(state|client-conf|.*-file)");
  ConfigArguments without_file = arguments.common;
  without_file.config.clear();
  const bool is_config_found = with_default_config(without_file).config == arguments.common.config;
  auto invocation = arguments.invocation;
  for (std::vector<advice::GivenArgument>& given : invocation.by_command | std::views::values) {
    if (is_config_found) std::erase_if(given, [](const auto& argument) { return argument.name == "--config"; });
    for (auto& [name, value] : given) {
      if (kTakesPath.matches(name)) value = std::filesystem::absolute(value);
      if (name == "--config") value = "CONFIG_FILE";  // The real path may exist only in the daemon's container.
    }
  }
  return invocation;
}

Result<config::Settings> load_daemon_settings(const ConfigArguments& arguments) {
  Result<config::Settings> settings = load_settings(arguments);
  if (settings) monitor::make_credential_paths_absolute(*settings);
  return settings;
}

}  // namespace

int run(const ServeArguments& arguments) {
  block_reload_signal();
  auto common = with_default_config(arguments.common);
  if (!arguments.web_config_file.empty()) common.sets.push_back("web.config_file=" + arguments.web_config_file);
  // An error of a reload can name this file; see make_credential_paths_absolute().
  std::string& client_conf = common.credentials.client_conf;
  if (std::error_code ignored; std::filesystem::exists(client_conf, ignored))
    client_conf = std::filesystem::absolute(client_conf);
  const auto config_file = common.config.empty() ? nullptr : std::make_shared<ConfigFileWatch>(common.config);
  auto settings = load_daemon_settings(common);
  if (!settings) return fail(settings.error());
#ifdef __GLIBC__
  // Each poll frees and reallocates buffers of several megabytes, which would leave holes in the heap. A fixed limit
  // also stops glibc from raising its mmap threshold.
  constexpr int kMaxHeapBufferBytes = 1 << 20;
  mallopt(M_MMAP_THRESHOLD, kMaxHeapBufferBytes);      // NOLINT(concurrency-mt-unsafe)
  mallopt(M_TRIM_THRESHOLD, 2 * kMaxHeapBufferBytes);  // NOLINT(concurrency-mt-unsafe)
  // Turn off glibc's fastbins. They postpone merging freed blocks until those have left the CPU cache, which is slow
  // after a poll has freed the previous poll's results.
  mallopt(M_MXFAST, 0);  // NOLINT(concurrency-mt-unsafe)
  // With one heap for all threads, the inventory can reuse the memory that the evaluation thread has freed. This must
  // be set before the other threads start.
  mallopt(M_ARENA_MAX, 1);  // NOLINT(concurrency-mt-unsafe)
#endif
  boost::asio::io_context io(1);
  const SystemClock clock;
  ServiceOptions options;
  options.reload = [common] { return load_daemon_settings(common); };
  options.config_file = config_file;
  options.enable_http_reload = arguments.enable_reload;
  options.invocation = invocation_for_ui(arguments);
  const bool keeps_state = !settings->state.path.empty();
  Service service(io, clock, std::move(*settings), std::move(options));
  if (auto started = service.start(); !started) return report_input_error(started.error());
  if (!keeps_state)
    log::warning("state", "History is not saved and will be lost on restart. Pass --state DIR or set state.path.");
  io.run();
  // Service shutdown has already waited for the state files to be written. Exit without running destructors, which
  // could block on a running rule evaluation or a hung disk. Flushing every stream would wait for a hung reload.
  std::fflush(stdout);
  // std::_Exit() also skips the exit handler that checks for leaks.
  if (__lsan_do_leak_check != nullptr) __lsan_do_leak_check();
  std::_Exit(service.failed() ? kUnreachable : kClean);
}

}  // namespace tidemark::daemon
