#pragma once
// yaml-cpp reads the merge key of YAML 1.1 as an ordinary key. Each reader of a YAML file rejects it by its name.

namespace tidemark::formats {

inline constexpr const char* kYamlMergeKey = "<<";
inline constexpr const char* kYamlMergeKeyError = "YAML merge keys (<<) are not supported; repeat the keys instead";

}  // namespace tidemark::formats
