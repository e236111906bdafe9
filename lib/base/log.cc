#include "base/log.h"

#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <atomic>

#include "base/json/json_writer.h"

namespace tidemark::log {
namespace {

std::atomic<Format> current_format = Format::kText;

// Logs go to stderr because stdout carries command output.
spdlog::logger make_logger(const char* pattern) {
  spdlog::logger made("tidemark", std::make_shared<spdlog::sinks::stderr_sink_mt>());
  made.set_pattern(pattern);
  return made;
}

spdlog::logger& text_logger() {
  static spdlog::logger instance = make_logger("%Y-%m-%dT%H:%M:%S.%e%z %l %v");
  return instance;
}

spdlog::logger& json_logger() {
  static spdlog::logger instance = make_logger(R"({"time":"%Y-%m-%dT%H:%M:%S.%e%z","level":"%l",%v})");
  return instance;
}

void write_line(spdlog::level::level_enum level, std::string_view module_name, std::string_view text) {
  if (current_format == Format::kText) {
    text_logger().log(level, "[{}] {}", module_name, text);
  } else if (json_logger().should_log(level)) {
    json_logger().log(level, R"("module":{},"msg":{})", formats::quote_json(module_name), formats::quote_json(text));
  }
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

void set_level(Level level) {
  text_logger().set_level(to_spdlog(level));
  json_logger().set_level(to_spdlog(level));
}
void set_format(Format format) { current_format = format; }
bool debug_enabled() { return text_logger().should_log(spdlog::level::debug); }
void debug(std::string_view module_name, std::string_view text) { write_line(spdlog::level::debug, module_name, text); }
void info(std::string_view module_name, std::string_view text) { write_line(spdlog::level::info, module_name, text); }
void warning(std::string_view module_name, std::string_view text) {
  write_line(spdlog::level::warn, module_name, text);
}
void error(std::string_view module_name, std::string_view text) { write_line(spdlog::level::err, module_name, text); }

}  // namespace tidemark::log
