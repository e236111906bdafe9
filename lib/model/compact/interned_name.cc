#include "model/compact/interned_name.h"

#include <map>
#include <mutex>

namespace tidemark::model {
namespace {

struct NameTable {
  std::mutex mutex;
  std::map<std::string, std::size_t, std::less<>> handles;
};

// The table is never destroyed, so that handles in static objects stay valid.
NameTable& name_table() {
  static auto* table = new NameTable;
  return *table;
}

}  // namespace

InternedName::InternedName(std::string_view text) {
  if (text.empty()) return;
  auto& [mutex, handles] = name_table();
  const std::scoped_lock lock(mutex);
  const auto known = handles.find(text);
  entry_ = &*(known != handles.end() ? known : handles.emplace(text, 0).first);
  ++entry_->second;
}

InternedName::~InternedName() {
  if (empty()) return;
  auto& [mutex, handles] = name_table();
  const std::scoped_lock lock(mutex);
  if (--entry_->second == 0) handles.erase(handles.find(entry_->first));
}

}  // namespace tidemark::model
