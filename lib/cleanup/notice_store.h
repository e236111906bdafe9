#pragma once
// Reads and writes removal notices in Pulsar; see model/notices.h. The functions block, and are not thread-safe.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "cleanup/admin_api.h"
#include "cleanup/namespace_properties.h"
#include "model/namespace_view.h"
#include "model/notices.h"
#include "model/snapshot.h"
#include "plan/notice_schedule.h"

namespace tidemark::cleanup {

struct NoticePolicies {
  model::Snapshot snapshot;             // for plan::NoticeSchedule
  std::map<std::string, Error> errors;  // of the namespaces that `snapshot` lacks although they may exist
};

// Reads the policies of the namespaces, and the brokers' clock.
NoticePolicies read_notice_policies(AdminApi& api, const model::BrokerDefaults& defaults,
                                    const std::set<std::string>& namespaces);

// Sends one DELETE request for a namespace property.
using DeleteProperty = std::function<Reply(const std::string& path)>;

// Writes the changed properties with one PUT per namespace, and deletes the others. Never overwrites a value that has
// changed since NoticeChange::before was read. Returns an error for each change that may not have been made.
std::map<model::NoticeProperty, Error> change_notices(AdminApi& api, const Put& put, const DeleteProperty& remove,
                                                      const std::vector<plan::NoticeChange>& changes);

}  // namespace tidemark::cleanup
