#include "pulsar/web_ports.h"

#include <charconv>
#include <string>

#include "formats/json/shape.h"

namespace tidemark::pulsar {
namespace {

struct PortSettings {
  std::string plain;
  std::string tls;
};

// Brokers print a port as a Java Optional: "Optional[8443]" or "Optional.empty".
std::uint16_t parse_optional_port(std::string_view text) {
  constexpr std::string_view kPrefix = "Optional[";
  if (text.starts_with(kPrefix)) text.remove_prefix(kPrefix.size());
  std::uint16_t port = 0;
  std::from_chars(text.data(), text.data() + text.size(), port);
  return port;
}

}  // namespace

Result<WebPorts> decode_web_ports(std::string_view body) {
  static const auto shape = formats::Shape<PortSettings>()
                                .value<&PortSettings::plain>("webServicePort")
                                .value<&PortSettings::tls>("webServicePortTls");
  PortSettings settings;
  if (auto result = formats::read_shape("runtime configuration", body, shape, settings); !result) return result.error();
  return WebPorts{parse_optional_port(settings.plain), parse_optional_port(settings.tls)};
}

}  // namespace tidemark::pulsar
