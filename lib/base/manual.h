#pragma once

#include <string>
#include <string_view>

namespace tidemark {

// Returns the place at which a message tells the user to read a page of the manual. `page` is the page's path in the
// source tree, with an optional anchor. The programs in the image and the packages name the installed copy.
// Thread-safe.
std::string manual_page(std::string_view page);

}  // namespace tidemark
