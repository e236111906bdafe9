#pragma once

#include <atomic>

#include "base/time.h"

namespace tidemark::test {

// A clock that a test sets by hand. Thread-safe.
class VirtualClock final : public Clock {
 public:
  explicit VirtualClock(TimeMs start) : now_(start) {}

  TimeMs now() const override { return now_.load(); }
  void set(TimeMs now) { now_.store(now); }
  void advance(Duration length) { now_.fetch_add(length.count()); }

 private:
  std::atomic<TimeMs> now_;
};

}  // namespace tidemark::test
