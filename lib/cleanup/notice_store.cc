#include "cleanup/notice_store.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/lookup.h"
#include "base/result.h"
#include "base/time.h"
#include "base/url.h"
#include "cleanup/admin_api.h"
#include "cleanup/namespace_properties.h"
#include "model/namespace_view.h"
#include "model/notices.h"
#include "plan/notice_schedule.h"
#include "pulsar/paths.h"

namespace tidemark::cleanup {
namespace {

using NoticeChanges = std::vector<const plan::NoticeChange*>;
using NoticeErrors = std::map<model::NoticeProperty, Error>;

constexpr std::size_t kNamespacesAtOnce = 16;

std::string property_path(const model::NoticeProperty& property) {
  return pulsar::policies_path(property.ns) + "/property/" + urls::percent_encode(property.key);
}

void add_notice_policies(const std::string& ns, const Reply& reply, NoticePolicies& read) {
  Result<std::optional<NamespacePolicies>> policies = to_namespace_policies(ns, reply);
  if (!policies) {
    read.errors.emplace(ns, policies.error());
    return;
  }
  std::optional<NamespacePolicies>& found = *policies;
  if (!found) return;
  if (model::notice_key_prefix(read.snapshot, found->view).empty()) {
    read.errors.emplace(ns, Error{Errc::kConfig,
                                  "the namespace has several clusters, and only a super-user can read which one this "
                                  "is. Give both the cleanup and the daemon a super-user's credentials"});
    return;
  }
  read.snapshot.namespaces[ns] = std::move(found->view);
  // A wrong local clock must not shorten a notice.
  if (reply.date_ms) read.snapshot.at_ms = std::clamp(SystemClock{}.now(), *reply.date_ms, *reply.date_ms + 999);
}

void write_notices(AdminApi& api, const Put& put, const NoticeChanges& changes, NoticeErrors& errors) {
  NamespaceProperties stored;  // according to the latest policies
  const auto missing = [&](const model::NamespaceView& ns) {
    stored = ns.properties;
    NamespaceProperties wanted;
    for (const plan::NoticeChange* change : changes) {
      if (value_or_default(stored, change->property.key) == change->before)
        wanted[change->property.key] = change->after;
    }
    return wanted;
  };
  const Result<NamespaceProperties> set = set_namespace_properties(api, put, changes.front()->property.ns, missing);
  const Error overtaken{Errc::kHttpStatus, "another cleanup has just changed the notice"};
  for (const plan::NoticeChange* change : changes) {
    if (value_or_default(stored, change->property.key) != change->after)
      errors.emplace(change->property, set ? overtaken : set.error());
  }
}

}  // namespace

NoticePolicies read_notice_policies(AdminApi& api, const model::BrokerDefaults& defaults,
                                    const std::set<std::string>& namespaces) {
  NoticePolicies read;
  read.snapshot.defaults = defaults;
  read.snapshot.at_ms = SystemClock{}.now();
  const std::vector<std::string> names(namespaces.begin(), namespaces.end());
  api.scheduler().for_each(names.size(), kNamespacesAtOnce, [&](std::size_t i) {
    add_notice_policies(names[i], api.get(pulsar::policies_path(names[i])), read);
  });
  return read;
}

NoticeErrors change_notices(AdminApi& api, const Put& put, const DeleteProperty& remove,
                            const std::vector<plan::NoticeChange>& changes) {
  std::map<std::string, NoticeChanges> by_namespace;
  for (const plan::NoticeChange& change : changes) by_namespace[change.property.ns].push_back(&change);
  std::vector<NoticeChanges> namespaces;
  namespaces.reserve(by_namespace.size());
  for (auto& [ns, of_namespace] : by_namespace) namespaces.push_back(std::move(of_namespace));
  NoticeErrors errors;
  // The changes of one namespace stay in order, because Pulsar rejects concurrent ones with HTTP 409.
  api.scheduler().for_each(namespaces.size(), kNamespacesAtOnce, [&](std::size_t i) {
    // Delete first, so that finished notices do not count against the size of the policies.
    NoticeChanges to_write;
    for (const plan::NoticeChange* change : namespaces[i]) {
      if (!change->after.empty()) {
        to_write.push_back(change);
      } else if (const Reply reply = remove(property_path(change->property)); !reply.ok()) {
        errors.emplace(change->property, reply.error);
      }
    }
    if (!to_write.empty()) write_notices(api, put, to_write, errors);
  });
  return errors;
}

}  // namespace tidemark::cleanup
