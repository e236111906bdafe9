#pragma once
// The properties of namespaces and subscriptions that Tidemark uses. Others can hold secrets, and are not decoded.
// keeps.h and notices.h describe the namespace properties that start with "tidemark.keep:" and "tidemark.notice:".

#include <array>
#include <string_view>

namespace tidemark::model {

inline constexpr std::string_view kOwnerProperty = "owner";
inline constexpr std::string_view kKeepProperty = "tidemark.keep";

inline constexpr std::array kSubscriptionProperties{kOwnerProperty, kKeepProperty};

}  // namespace tidemark::model
