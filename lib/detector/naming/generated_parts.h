#pragma once
// Matchers used by find_generated(). Each returns the generated part that starts at the scanner's offset, if any.

#include <cstddef>

#include "detector/naming/name_text.h"

namespace tidemark::detector {

// What a machine-generated part of a subscription name identifies.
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
  std::size_t prefix_length = 0;  // length of a fixed prefix to keep, such as "worker" in worker12
  bool is_unique = false;         // it is random or a time, so that no later instance or run has it
};

// Matches a date with an optional time, such as 2024-01-15T10:30.
Part match_timestamp(const NameScanner& scanner);
Part match_network_address(const NameScanner& scanner);  // matches IPv4, IPv6 and MAC addresses
Part match_uuid(const NameScanner& scanner);
// Matches the suffix of a Kubernetes pod name. Set `after_part` if the previous token was also machine-generated.
Part match_pod_suffix(const NameScanner& scanner, bool after_part);
// Matches a number that looks generated, such as a Unix time or the 3 in "worker-3", but no version or year.
Part match_generated_number(const NameScanner& scanner);
// Matches a 64-bit ID from an allocator, such as a Milvus collection ID, with any shard ("v0") and flag ("-true").
Part match_allocated_id(const NameScanner& scanner);
// Matches any number that is not part of a version, a region or a term such as "phase-2".
Part match_any_number(const NameScanner& scanner);
// Matches a long hexadecimal number, such as a commit hash.
Part match_hex_number(const NameScanner& scanner);

}  // namespace tidemark::detector
