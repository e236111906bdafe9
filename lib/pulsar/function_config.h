#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace tidemark::pulsar {

struct FunctionConfig {
  // An input topic of the function or sink.
  struct Input {
    std::string topic;  // may lack the domain, tenant and namespace
    bool is_pattern = false;
  };
  std::string subscription;  // empty if the function uses its default subscription name
  std::vector<Input> inputs;
};

// Decodes the configuration of one function or sink. The response can hold secrets, so it must not be recorded.
Result<FunctionConfig> decode_function_config(std::string_view body);

// Decodes functionsWorkerEnabled from a broker's runtime configuration. Returns true only if it is present and false.
Result<bool> decode_function_worker_disabled(std::string_view body);

}  // namespace tidemark::pulsar
