#pragma once

#include <utility>

#include "poller/inventory/inventory.h"
#include "topics/topic_table.h"

namespace tidemark::testing {

// A base class, so that the table is constructed before the inventory and destroyed after it.
struct TopicTableOwner {
  topics::TopicTable table;
};

// An inventory with its own topic table. Do not pass its topics() to detector::evaluate(), which needs records in the
// table of a history::History.
class Inventory : public TopicTableOwner, public inventory::Inventory {
 public:
  explicit Inventory(inventory::Options configured) : inventory::Inventory(std::move(configured), table) {}
};

}  // namespace tidemark::testing
