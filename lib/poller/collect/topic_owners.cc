#include "poller/collect/topic_owners.h"

#include "model/names.h"

namespace tidemark::collect {
namespace {

// Every broker answers internal-info itself. The segments of a scalable topic have different owners.
bool goes_to_topic_owner(const inventory::Request& request) {
  return !request.topic.empty() && request.endpoint != pulsar::Endpoint::kInternalInfo &&
         !model::is_scalable(request.topic);
}

}  // namespace

std::optional<urls::Origin> TopicOwners::find(const inventory::Request& request, Instant now) const {
  const auto found = by_topic_.find(request.topic);
  if (found == by_topic_.end() || now >= found->second.expires || !goes_to_topic_owner(request)) return std::nullopt;
  return found->second.origin;
}

void TopicOwners::update(const inventory::Request& request, const urls::Origin& url_host, const Attempt& attempt,
                         Instant now) {
  if (!goes_to_topic_owner(request)) return;
  by_topic_.erase(request.topic);
  // HTTP 404 is the normal response for a message or a subscription that no longer exists.
  const bool has_answered = attempt.status() / 100 == 2 || attempt.status() == 404;
  if (!has_answered || !attempt.server || attempt.server == url_host || attempt.has_changed_path) return;
  if (by_topic_.size() >= kMaxTopics) by_topic_.clear();
  by_topic_.emplace(request.topic, Owner{*attempt.server, now + kLifetime});
}

}  // namespace tidemark::collect
