#pragma once
// The poller fills the reported part of each topic's record, and uses its types throughout.

#include "history/record/topic_record.h"

namespace tidemark::inventory {

using history::FirstReadTracker;
using history::InspectionReason;
using history::InternedName;
using history::RestoredTopic;
using history::Schedule;
using history::TopicRecord;
using history::TopicResponses;

}  // namespace tidemark::inventory
