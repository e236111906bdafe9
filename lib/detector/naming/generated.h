#pragma once
// Finds machine-generated parts of a subscription name: pod hashes, addresses, UUIDs, dates, ordinals and run numbers.
// Versions (v2, 1.4), years, regions (eu-west-1) and product numbers (iphone-15-sync) do not count as generated.

#include <string>
#include <string_view>

namespace tidemark::detector {

// What find_generated() learned about the machine-generated parts of a subscription name.
struct Generated {
  std::string group;  // a glob: the name with each run of generated parts replaced by '*'
  bool any = false;   // the name contains a generated part
  // True if the name contains a possible job run ID, such as a UUID, a hash or a long number.
  bool run_id = false;
  // True if the name contains a date, a time or a Kubernetes CronJob timestamp.
  bool dated = false;
  bool has_unique_part = false;   // see Part::is_unique
  bool has_only_ordinal = false;  // the only generated part is a small number at the end, as in "inventory-3"
};

// Finds the machine-generated parts of a subscription name. Runs in time linear in the length of `name`.
Generated find_generated(std::string_view name);

// True if a group by name could be called `glob`, as in "web-*", "worker*" and "etl-*-orders".
bool has_form_of_group_name(std::string_view glob);

}  // namespace tidemark::detector
