#pragma once
// An immutable string that shares ownership of the object containing it. Avoids copying topic and cursor names into
// every evaluation result.

#include <memory>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>

namespace tidemark::model {

class SharedName {
 public:
  SharedName() = default;
  // Takes ownership of `text`.
  SharedName(std::string text) : text_(std::make_shared<const std::string>(std::move(text))) {}
  SharedName(const char* text) : SharedName(std::string(text)) {}
  // Refers to `text` without copying it. `text` must be part of `*owner`.
  template <class Owner>
  SharedName(const std::shared_ptr<Owner>& owner, const std::string& text) : text_(owner, &text) {}

  std::string_view view() const { return text_ ? std::string_view(*text_) : std::string_view{}; }
  operator std::string_view() const { return view(); }
  std::string str() const { return std::string(view()); }

  friend bool operator==(const SharedName& a, const SharedName& b) { return a.view() == b.view(); }
  friend bool operator==(const SharedName& a, std::string_view b) { return a.view() == b; }
  friend bool operator==(const SharedName& a, const std::string& b) { return a.view() == b; }
  friend bool operator==(const SharedName& a, const char* b) { return a.view() == b; }
  friend auto operator<=>(const SharedName& a, const SharedName& b) { return a.view() <=> b.view(); }
  friend std::ostream& operator<<(std::ostream& out, const SharedName& name) { return out << name.view(); }

 private:
  std::shared_ptr<const std::string> text_;  // null represents the empty string
};

}  // namespace tidemark::model
