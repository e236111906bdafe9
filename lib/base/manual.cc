#include "base/manual.h"

namespace tidemark {

std::string manual_page(std::string_view page) {
#ifdef TIDEMARK_MANUAL_FOLDER
  return std::string(TIDEMARK_MANUAL_FOLDER "/").append(page);
#else
  return std::string(page);
#endif
}

}  // namespace tidemark
