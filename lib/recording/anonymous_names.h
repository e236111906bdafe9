#pragma once
// Replaces names with a prefix and a sequence number, such as "topic-3". Unlike hashes, sequence numbers cannot be
// reversed by guessing. A name always gets the same replacement. Parts defined by Pulsar are kept, such as
// "-partition-3", "pulsar.repl." and port numbers. Not thread-safe.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace tidemark::recording {

enum class NameKind {
  kCluster,
  kTenant,
  kNamespace,    // "tenant/namespace", or "tenant/cluster/namespace" in the V1 format
  kTopic,        // full topic name, including the domain
  kShadowTopic,  // name of a shadow topic or its source topic; may lack "persistent://"
  kCursor,
  kEncodedCursor,  // URL-encoded cursor name, as in internalStats
  kCursorSet,      // cursor names printed as a Java set, "[a, b]"
  // The broker's replicatorPrefix setting. A custom prefix is replaced with "pulsar.repl", in cursor names too.
  kReplicatorPrefix,
  kHost,  // host name, "host:port" or URL
  kProducer,
  kConsumer,
  kOwner,
  kDirectory,  // ledger directory as it appears in a bookie metric name, such as "_data_ledgers"
};

class AnonymousNames {
 public:
  // Returns the anonymized form of `name`.
  std::string replace(NameKind kind, std::string_view name);

 private:
  // Returns the replacement for `name`, assigning the next "<prefix>-N" if the name is new.
  std::string numbered_alias(std::string_view prefix, std::string_view name);
  std::string anonymize_segments(std::string_view first_prefix, std::string_view prefix, std::string_view name);
  std::string anonymize_host(std::string_view name);
  std::string anonymize_topic(std::string_view name);
  std::string anonymize_local_name(std::string_view name);
  std::string anonymize_cursor(std::string_view name);
  std::string anonymize_producer(std::string_view name);
  // Anonymizes cursor names in the text form of a Java set, such as "[audit, billing]".
  std::string anonymize_cursor_set(std::string_view set);

  std::string replicator_prefix_ = "pulsar.repl";
  // Pulsar names a reader's cursor "reader-" plus random digits. Maps those digits to the number that replaces them.
  std::map<std::string, std::size_t> reader_numbers_;
  // Maps each original name to its replacement.
  std::map<std::string, std::string, std::less<>> alias_by_name_;
  // Last number used in a replacement name, by prefix. For example, "topic" maps to 3 once "topic-3" is assigned.
  std::map<std::string, std::int64_t, std::less<>> last_number_by_prefix_;
};

}  // namespace tidemark::recording
