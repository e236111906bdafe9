#include "daemon/cli/admin_session.h"

#include <boost/asio/co_spawn.hpp>
#include <exception>
#include <utility>

#include "daemon/monitor/from_settings.h"

namespace tidemark::daemon {

Result<std::unique_ptr<AdminSession>> AdminSession::create(const settings::Settings& settings,
                                                           const settings::Cluster& cluster) {
  auto connection = connection_of(settings, cluster);
  if (!connection) return connection.error();
  auto session = std::make_unique<AdminSession>();
  auto client = http::Client::create(session->io_.get_executor(), connection->tls);
  if (!client) return client.error();
  session->seed_ = connection->seed;
  session->client_ = std::move(*client);
  session->fetcher_.emplace(*session->client_, connection->credentials, connection->seed, connection->bookies,
                            settings.poll);
  session->fetcher_->follow_owner_redirects(true);
  return session;
}

cleanup::Reply AdminSession::send(http::Method method, const std::string& path) {
  const inventory::Request request{pulsar::parse_path(path), model::Target::kBroker, seed_.authority(), path};
  cleanup::Reply reply;
  // run_blocking() would replace the caller's signal handlers, which let a removal finish after Ctrl-C.
  std::optional<Result<http::Head>> head;
  boost::asio::co_spawn(io_, fetcher_->stream(request, collect::append_to(reply.body), method),
                        [&head](const std::exception_ptr& bug, Result<http::Head> result) {
                          if (bug) std::rethrow_exception(bug);
                          head = std::move(result);
                        });
  io_.restart();
  while (!head) io_.run_one();
  if (!*head) {
    reply.error = head->error();
    return reply;
  }
  reply.status = (*head)->status;
  reply.message_headers = (*head)->extension_headers;
  if (!reply.ok()) reply.error = fetcher_->status_error(request, **head, method);
  return reply;
}

}  // namespace tidemark::daemon
