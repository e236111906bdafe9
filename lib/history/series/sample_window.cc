#include "history/series/sample_window.h"

namespace tidemark::history {

void SampleWindow::add(const Sample& sample, Duration window) {
  if (!samples_.empty() && sample.at - samples_.back().at < window.count() / 2) return;
  if (samples_.size() == kCapacity) samples_.erase(samples_.begin());
  samples_.push_back(sample);
}

std::optional<Sample> SampleWindow::before(TimeMs at) const {
  for (auto i = samples_.size(); i > 0; --i) {
    if (samples_[i - 1].at <= at) return samples_[i - 1];
  }
  return std::nullopt;
}

std::optional<Sample> SampleWindow::newest() const {
  return samples_.empty() ? std::nullopt : std::optional(samples_.back());
}

std::optional<Sample> SampleWindow::oldest() const {
  return samples_.empty() ? std::nullopt : std::optional(samples_[0]);
}

}  // namespace tidemark::history
