#pragma once

#include <span>
#include <string_view>

namespace tidemark::web {

struct UiFile {
  std::string_view name;
  std::string_view content_type;
  std::string_view content;
};

// Returns the files in lib/web/ui, and the libraries of cmake/ui_libraries.cmake. They have static
// lifetime. cmake/embed_ui.cmake generates the definition.
std::span<const UiFile> ui_files();

}  // namespace tidemark::web
