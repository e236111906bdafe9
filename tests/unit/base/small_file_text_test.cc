#include <string>

#include "base/small_file.h"
#include "support/catch.h"
#include "unit/http/samples.h"

namespace small_file_text_test {

TEST_CASE("a text file loses its byte order mark, and UTF-16 becomes UTF-8") {
  using std::string_literals::operator""s;
  using tidemark::decode_text_file;
  CHECK(decode_text_file("\uFEFFkey") == "key");
  CHECK(decode_text_file("key\uFEFF") == "key\uFEFF");
  CHECK(decode_text_file("\xFF\xFEk\0\xE9\0"s) == "k\u00E9");
  CHECK(decode_text_file("\xFE\xFF\0k\xD8\x3D\xDE\x00"s) == "k\U0001F600");
  CHECK(decode_text_file("\xFF\xFE").empty());
  CHECK(decode_text_file("").empty());
}

TEST_CASE("read_file_bytes returns a file unchanged up to its limit") {
  using tidemark::Errc;
  using tidemark::read_file_bytes;
  const tidemark::test::TempFolder folder;
  const std::string content = "\uFEFF" + std::string(10'000, 'a');
  const std::string path = folder.write("file", content);
  CHECK(read_file_bytes(path, content.size()).value() == content);
  CHECK(read_file_bytes(path, content.size() - 1).error().code() == Errc::kTooLarge);
  CHECK(read_file_bytes(path + ".missing", content.size()).error().text() == "No such file or directory");
  CHECK(read_file_bytes(folder.file(""), content.size()).error().code() == Errc::kIo);
}

}  // namespace small_file_text_test
