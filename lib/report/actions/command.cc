#include "report/actions/command.h"

#include <algorithm>
#include <ranges>

#include "report/text/display_text.h"

namespace tidemark::report {

std::string Command::text() const {
  auto text = marked_text_;
  std::ranges::replace(text, '\n', ' ');
  return text;
}

std::string Command::wrapped(std::size_t width, std::size_t indent) const {
  const std::string continuation = " \\";
  std::string text;
  auto line = std::string(indent, ' ') + marked_text_.substr(0, marked_text_.find('\n'));
  for (const auto part : marked_text_ | std::views::split('\n') | std::views::drop(1)) {
    const auto words = " " + std::string(part.begin(), part.end());
    if (width > 0 && columns(line + words) + continuation.size() > width) {
      text.append(line).append(continuation).append("\n");
      line.assign(indent + 1, ' ');
    }
    line += words;
  }
  return text + line + "\n";
}

std::string Invocation::arguments(const std::string& command, std::initializer_list<std::string_view> except,
                                  std::string_view url_option) const {
  std::string text;
  for (const auto& [name, value] : by_command.contains(command) ? by_command.at(command) : placeholder) {
    auto words = name.empty() ? std::string(url_option) : name;
    if (!value.empty()) words += " " + shell_word(value);
    if (std::ranges::none_of(except, [&](auto prefix) { return words.starts_with(prefix); }))
      text += "\n" + words.substr(words.starts_with(' ') ? 1 : 0);
  }
  return text;
}

}  // namespace tidemark::report
