#pragma once

#include <string_view>

namespace tidemark::model {

// True if `folder`, such as "persistent://tenant/namespace/", is the topic's name up to and including its last slash.
// This is much faster than parsing the name. `folder` must end with a slash.
inline bool is_in_folder(std::string_view topic, std::string_view folder) {
  return topic.starts_with(folder) && topic.find('/', folder.size()) == std::string_view::npos;
}

}  // namespace tidemark::model
