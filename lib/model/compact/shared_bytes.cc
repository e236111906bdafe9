#include "model/compact/shared_bytes.h"

namespace tidemark::model {

// Not inline, because GCC 12 reports a false use-after-free when it sees two copies being destroyed.
SharedBytes::~SharedBytes() {
  if (header_ != nullptr && --header_->references == 0) ::operator delete(header_);
}

}  // namespace tidemark::model
