#pragma once

#include <thread>

namespace tidemark {

// Lets an object assert that only one thread uses it. The first thread that calls is_owner() becomes the owner.
class ThreadChecker {
 public:
  bool is_owner() const {
    if (owner_ == std::thread::id{}) owner_ = std::this_thread::get_id();
    return owner_ == std::this_thread::get_id();
  }

 private:
  mutable std::thread::id owner_;
};

}  // namespace tidemark
