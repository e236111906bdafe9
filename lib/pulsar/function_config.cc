#include "pulsar/function_config.h"

#include "pulsar/fields.h"

namespace tidemark::pulsar {

Result<FunctionConfig> decode_function_config(std::string_view body) {
  using F = FunctionConfig;
  static const auto input = formats::Shape<F::Input>()
                                .value<&F::Input::is_pattern>("regexPattern")
                                .value<&F::Input::is_pattern>("isRegexPattern");
  static const auto shape = formats::Shape<F>()
                                .value<&F::subscription>("subName")
                                .value<&F::subscription>("sourceSubscriptionName")
                                .map_as_list<&F::inputs, &F::Input::topic>("inputSpecs", input);
  F config;
  if (auto done = read_shape("function configuration", body, shape, config); done.has_error()) return done.error();
  return config;
}

Result<bool> decode_function_worker_disabled(std::string_view body) {
  struct Settings {
    std::string enabled;
  };
  static const auto shape = formats::Shape<Settings>().value<&Settings::enabled>("functionsWorkerEnabled");
  Settings settings;
  if (auto done = read_shape("runtime configuration", body, shape, settings); done.has_error()) return done.error();
  return settings.enabled == "false";
}

}  // namespace tidemark::pulsar
