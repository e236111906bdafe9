#include "history/series/sample_window.h"

#include <algorithm>

namespace tidemark::history {

void SampleWindow::add(const Sample& look, Duration window) {
  if (count_ > 0 && look.at - looks_[count_ - 1].at < window.count() / 2) return;
  if (count_ == kLooks) {
    std::copy(looks_.begin() + 1, looks_.end(), looks_.begin());
    --count_;
  }
  looks_[count_++] = look;
}

std::optional<Sample> SampleWindow::before(TimeMs at) const {
  for (std::size_t i = count_; i > 0; --i) {
    if (looks_[i - 1].at <= at) return looks_[i - 1];
  }
  return std::nullopt;
}

std::optional<Sample> SampleWindow::newest() const {
  return count_ > 0 ? std::optional(looks_[count_ - 1]) : std::nullopt;
}

std::optional<Sample> SampleWindow::oldest() const { return count_ > 0 ? std::optional(looks_[0]) : std::nullopt; }

}  // namespace tidemark::history
