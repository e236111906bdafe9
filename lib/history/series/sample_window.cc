#include "history/series/sample_window.h"

#include <algorithm>

namespace tidemark::history {

void SampleWindow::add(const Sample& sample, Duration window) {
  if (count_ > 0 && sample.at - samples_[count_ - 1].at < window.count() / 2) return;
  if (count_ == kCapacity) {
    std::copy(samples_.begin() + 1, samples_.end(), samples_.begin());
    --count_;
  }
  samples_[count_++] = sample;
}

std::optional<Sample> SampleWindow::before(TimeMs at) const {
  for (std::size_t i = count_; i > 0; --i) {
    if (samples_[i - 1].at <= at) return samples_[i - 1];
  }
  return std::nullopt;
}

std::optional<Sample> SampleWindow::newest() const {
  return count_ > 0 ? std::optional(samples_[count_ - 1]) : std::nullopt;
}

std::optional<Sample> SampleWindow::oldest() const { return count_ > 0 ? std::optional(samples_[0]) : std::nullopt; }

}  // namespace tidemark::history
