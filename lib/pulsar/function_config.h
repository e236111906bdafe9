#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace tidemark::pulsar {

struct FunctionConfig {
  struct Input {
    std::string topic;  // may be a short name
    bool is_pattern = false;
  };
  std::string subscription;  // empty if the function uses the default name
  std::vector<Input> inputs;
};

// Decodes the configuration of one function or sink. The response can hold secrets, so it must not be recorded.
Result<FunctionConfig> decode_function_config(std::string_view body);

}  // namespace tidemark::pulsar
