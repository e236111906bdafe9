#pragma once
// Matchers used by find_generated(). Each returns the generated part that starts at the scanner's offset, if any.

#include <cstddef>

#include "detect/naming/name_text.h"

namespace tidemark::detect {

enum class PartKind {
  kInstance,  // identifies a long-running instance: a pod, host, address or ordinal
  // A part of a name that may identify one run of a job.
  kRunId,
  kDate,  // a date or timestamp
};

// A machine-generated part of a subscription name, such as a UUID or a pod suffix.
struct Part {
  // Number of matched characters, or 0 if nothing matched.
  std::size_t length = 0;
  PartKind kind = PartKind::kInstance;
  std::size_t prefix_length = 0;  // length of a fixed prefix to keep, such as "vmss" in vmss00001a
};

// Matches a date with an optional time, such as 2024-01-15T10:30.
Part timestamp_at(const NameScanner& scanner);
Part address_at(const NameScanner& scanner);  // matches IPv4, IPv6 and MAC addresses
Part uuid_at(const NameScanner& scanner);
Part machine_at(const NameScanner& scanner);  // matches cloud instance names and Windows host names
// Matches the suffix of a Kubernetes pod name. Set `after_part` if the previous token was also machine-generated.
Part pod_at(const NameScanner& scanner, bool after_part);
// Matches a number that looks generated, such as a Unix time or the 3 in "worker-3", but no version or year.
Part number_at(const NameScanner& scanner);
// Matches a 64-bit ID from an allocator, such as a Milvus collection ID, with any shard ("v0") and flag ("-true").
Part allocated_id_at(const NameScanner& scanner);
// Matches any number that is not part of a version, a region or a term such as "phase-2".
Part any_number_at(const NameScanner& scanner);
// Matches a random-looking token, such as a commit hash.
Part hash_at(const NameScanner& scanner);
// Matches the random ID after "anonymous." in the name of a Spring consumer group.
Part spring_anonymous_id_at(const NameScanner& scanner);

}  // namespace tidemark::detect
