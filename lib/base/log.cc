#include "base/log.h"

#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

namespace tidemark::log {
namespace {

// Logs go to stderr because stdout carries command output.
spdlog::logger& logger() {
  static const auto instance = [] {
    auto made = std::make_shared<spdlog::logger>("tidemark", std::make_shared<spdlog::sinks::stderr_sink_mt>());
    made->set_pattern("%Y-%m-%dT%H:%M:%S.%e%z %l %v");
    return made;
  }();
  return *instance;
}

spdlog::level::level_enum to_spdlog(Level level) {
  switch (level) {
    case Level::kDebug:
      return spdlog::level::debug;
    case Level::kInfo:
      return spdlog::level::info;
    case Level::kWarning:
      return spdlog::level::warn;
    case Level::kError:
      return spdlog::level::err;
    case Level::kOff:
      break;
  }
  return spdlog::level::off;
}

}  // namespace

void set_level(Level level) { logger().set_level(to_spdlog(level)); }
bool debug_enabled() { return logger().should_log(spdlog::level::debug); }
void debug(std::string_view module_name, std::string_view text) { logger().debug("[{}] {}", module_name, text); }
void info(std::string_view module_name, std::string_view text) { logger().info("[{}] {}", module_name, text); }
void warning(std::string_view module_name, std::string_view text) { logger().warn("[{}] {}", module_name, text); }
void error(std::string_view module_name, std::string_view text) { logger().error("[{}] {}", module_name, text); }

}  // namespace tidemark::log
