// A DNS lookup's completion handler shares ownership of the state, because it can run after the Resolver is destroyed.

#include "http/client/resolver.h"

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <map>
#include <optional>
#include <utility>

namespace tidemark::http {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

struct DnsLookup {
  explicit DnsLookup(const asio::any_io_executor& executor) : resolver(executor) {}

  tcp::resolver resolver;
  std::optional<Result<Addresses>> result;
  std::vector<std::shared_ptr<asio::steady_timer>> waiters;

  void wake() {
    for (const auto& waiter : waiters) waiter->cancel();
    waiters.clear();
  }
};

Result<Addresses> to_addresses(const std::string& host, const boost::system::error_code& ec,
                               const tcp::resolver::results_type& found) {
  if (ec)
    return Error{Errc::kNetwork, "cannot resolve host '" + host + "': " + ec.message() + "; check the name and DNS"};
  Addresses addresses;
  for (const auto& entry : found) addresses.push_back(entry.endpoint().address().to_string());
  return addresses;
}

}  // namespace

struct Resolver::State : std::enable_shared_from_this<Resolver::State> {
  explicit State(asio::any_io_executor executor_in) : executor(std::move(executor_in)) {}

  asio::any_io_executor executor;
  bool closed = false;
  std::map<std::string, std::shared_ptr<DnsLookup>> lookups_in_progress;

  // Returns the DNS lookup in progress for `host`, starting one if there is none.
  std::shared_ptr<DnsLookup> find_or_start_lookup(const std::string& host) {
    auto& lookup = lookups_in_progress[host];
    if (lookup) return lookup;
    lookup = std::make_shared<DnsLookup>(executor);
    lookup->resolver.async_resolve(
        host, "", [self = shared_from_this(), lookup, host](const boost::system::error_code& ec, const auto& found) {
          self->lookups_in_progress.erase(host);
          lookup->result = to_addresses(host, ec, found);
          lookup->wake();
        });
    return lookup;
  }
};

Resolver::Resolver(asio::any_io_executor executor) : state_(std::make_shared<State>(std::move(executor))) {}
Resolver::~Resolver() { close(); }

asio::awaitable<Result<Addresses>> Resolver::find(std::string host, std::chrono::steady_clock::time_point deadline) {
  const auto state = state_;
  boost::system::error_code ec;
  asio::ip::make_address(host, ec);
  if (!ec) co_return Addresses(1, host);
  if (state->closed) co_return Error{Errc::kCancelled, "shutting down"};

  const auto lookup = state->find_or_start_lookup(host);
  const auto timer = std::make_shared<asio::steady_timer>(state->executor, deadline);
  lookup->waiters.push_back(timer);
  co_await timer->async_wait(asio::redirect_error(asio::use_awaitable, ec));
  if (state->closed) co_return Error{Errc::kCancelled, "shutting down"};
  if (!lookup->result) co_return Error{Errc::kTimeout, "DNS lookup of '" + host + "' timed out"};
  co_return *lookup->result;
}

void Resolver::close() {
  state_->closed = true;
  for (const auto& [host, lookup] : state_->lookups_in_progress) {
    lookup->resolver.cancel();
    lookup->wake();
  }
}

}  // namespace tidemark::http
