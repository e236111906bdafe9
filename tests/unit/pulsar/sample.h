#pragma once
// Helpers for the real broker responses in tests/data/pulsar-samples, which has one folder per version.

#include <cmath>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>
#include <string_view>

namespace tidemark::pulsar::testing {

inline const char* const kVersions[] = {"2.10.5", "3.0.7", "4.0.7", "5.0.1"};

inline std::string sample(const std::string& version, const std::string& name) {
  const std::string path = std::string(TIDEMARK_TEST_DATA) + "/pulsar-samples/" + version + "/" + name;
  std::ifstream in(path, std::ios::binary);
  if (!in) throw std::runtime_error("no sample " + path);
  return {std::istreambuf_iterator<char>(in), {}};
}

// Replaces the first occurrence of `from` with `to`. Throws if `from` is not found.
inline std::string with(std::string text, const std::string& from, const std::string& to) {
  const auto at = text.find(from);
  if (at == std::string::npos) throw std::runtime_error("nothing to replace: " + from);
  return text.replace(at, from.size(), to);
}

// Compares with a tolerance, because RapidJSON parses doubles to about 15 significant digits.
inline bool near(double a, double b) { return std::abs(a - b) <= 1e-12 * std::abs(b); }

template <class List>
auto& named(List& list, std::string_view name) {
  for (auto& element : list) {
    if (element.name == name) return element;
  }
  throw std::runtime_error("no element named " + std::string(name));
}

}  // namespace tidemark::pulsar::testing
