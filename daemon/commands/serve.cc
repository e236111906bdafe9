// The daemon.
#include <boost/asio/io_context.hpp>
#include <cstdio>
#include <cstdlib>

#include "base/log.h"
#include "daemon/cli/options.h"
#include "daemon/commands/commands.h"
#include "daemon/server/service.h"

namespace tidemark::daemon {

int run(const ServeArguments& arguments) {
  const auto& common = arguments.common;
  auto settings = load_settings(common);
  if (!settings) return fail(settings.error());
  log::set_level(settings->log.level);
  boost::asio::io_context io(1);
  const SystemClock clock;
  ServiceOptions options;
  options.reload = [common] { return load_settings(common); };
  options.enable_http_reload = arguments.enable_reload;
  Service service(io, clock, std::move(*settings), std::move(options));
  if (auto started = service.start(); !started) {
    fail(started.error());
    return kUsage;
  }
  io.run();
  // Nothing is left to save: each poll did it. Waiting for a judgement that nobody will read, or giving back gigabytes,
  // would only delay the end.
  std::fflush(nullptr);
  std::_Exit(service.failed() ? kUnreachable : kClean);
}

}  // namespace tidemark::daemon
