#pragma once
// A small sample cluster for the report tests. It has partitions, groups, stale results, a reader, a replicator, and
// names designed to break a web page, a terminal or a parser.

#include <memory>
#include <string>
#include <vector>

#include "model/results/evaluation.h"
#include "support/poll.h"

namespace tidemark::report_samples {

inline constexpr TimeMs kNow = 1736467200000;
inline constexpr std::int64_t kDay = 86'400'000;

// Names with quotes, control characters, HTML, a right-to-left override and invalid UTF-8.
std::string hostile_name();
std::string hostile_topic();

// Returns a subscription that has been inactive for nine days and pins 1000 bytes.
model::CursorVerdict cursor(const std::string& topic, const std::string& name, model::State state);

// Returns a set of cursors that free storage only if they are all deleted.
std::shared_ptr<const model::Tie> tie(const std::vector<std::string>& names);

// Returns the verdicts of the sample cluster, ordered by topic and cursor.
std::vector<model::CursorVerdict> cursors();
// Returns the sample cluster with these verdicts and their findings.
results::Evaluation evaluation(const std::vector<model::CursorVerdict>& verdicts = cursors());
testing::Poll snapshot();

// Returns an evaluation at kNow that has nothing but these verdicts.
results::Evaluation evaluation_of(const std::vector<model::CursorVerdict>& verdicts);

// Returns serialized self metrics in which every family has a sample.
std::string self_metrics();

}  // namespace tidemark::report_samples
