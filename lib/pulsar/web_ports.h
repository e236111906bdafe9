#pragma once

#include <cstdint>
#include <string_view>

#include "base/result.h"

namespace tidemark::pulsar {

// The admin API ports of one broker. 0 means that the port is disabled.
struct WebPorts {
  std::uint16_t plain = 0;
  std::uint16_t tls = 0;
};

// Reads webServicePort and webServicePortTls from a brokers/configuration/runtime response. Fails on invalid JSON.
Result<WebPorts> decode_web_ports(std::string_view body);

}  // namespace tidemark::pulsar
