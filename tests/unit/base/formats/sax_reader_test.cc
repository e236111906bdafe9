#include "base/json/sax_reader.h"

#include "support/catch.h"

namespace sax_reader_test {

using namespace tidemark;
using formats::read_json;
using formats::unescape_json;

namespace {

// Records every SAX event as text.
class Recorder final : public formats::SaxHandler {
 public:
  bool start_object() override { return record("{"); }
  bool end_object() override { return record("}"); }
  bool start_array() override { return record("["); }
  bool end_array() override { return record("]"); }
  bool key(std::string_view text) override { return record("k:" + std::string(text)); }
  bool integer(std::int64_t value) override { return record("i:" + std::to_string(value)); }
  bool real(double value) override { return record("d:" + std::to_string(value)); }
  bool text(std::string_view value) override { return record("s:" + std::string(value)); }
  bool boolean(bool value) override { return record(value ? "true" : "false"); }
  bool null() override { return record("null"); }

  std::string events;

 private:
  bool record(const std::string& what) {
    events += what + " ";
    return what != "s:stop";
  }
};

std::string events(std::string_view json) {
  Recorder recorder;
  const auto done = read_json("test", json, recorder);
  return done.has_error() ? done.error().text() : recorder.events;
}

}  // namespace

TEST_CASE("all JSON event types reach the handler") {
  CHECK(events(R"({"a":[1,-2,2.5,"x\u00e9\n",true,false,null,{}],"b\"":{}})") ==
        "{ k:a [ i:1 i:-2 d:2.500000 s:x\xC3\xA9\n true false null { } ] k:b\" { } } ");
  CHECK(events("[]") == "[ ] ");
  CHECK(events(" \"text\" ") == "s:text ");
}

TEST_CASE("NaN, infinity and integers beyond int64 are delivered as doubles") {
  CHECK(events("9223372036854775807") == "i:9223372036854775807 ");
  CHECK(events("-9223372036854775808") == "i:-9223372036854775808 ");
  CHECK(events("9223372036854775808").starts_with("d:9223372036854775808"));
  CHECK(events("18446744073709551615").starts_with("d:18446744073709551"));
  CHECK(events("123456789012345678901234567890").starts_with("d:1234567890123456"));
  CHECK(events("[NaN,Infinity,-Infinity]") == "[ d:nan d:inf d:-inf ] ");
  CHECK(events("\"NaN\"") == "s:NaN ");
}

TEST_CASE("errors include the source name and byte offset") {
  Recorder recorder;
  const auto error_of = [&](std::string_view json) { return read_json("stats", json, recorder).error(); };
  CHECK(error_of("{\"a\":1 \"b\"}").text() == "stats: byte 7: Missing a comma or '}' after an object member.");
  CHECK(error_of("{\"a\":1 \"b\"}").code() == Errc::kMalformed);
  CHECK(error_of("<html>").text() == "stats: byte 0: Invalid value.");
  CHECK(error_of("{} x").code() == Errc::kMalformed);
  CHECK(error_of("[\"stop\"]").text() == "stats: byte 7: unexpected value");
  CHECK(error_of("").text() == "stats: byte 0: empty input");
  CHECK(error_of("").code() == Errc::kTruncated);
  for (const auto* cut : {"{", "{\"a\"", "{\"a", "{\"a\":", "{\"a\":1", "[1,", "\"x\\", "tru", "  "}) {
    INFO(cut);
    CHECK(error_of(cut).code() == Errc::kTruncated);
  }
}

TEST_CASE("the nesting depth is limited") {
  const auto nested = [](std::size_t depth) { return std::string(depth, '[') + std::string(depth, ']'); };
  CHECK(events(nested(formats::kMaxJsonDepth)).starts_with("[ [ ["));
  CHECK(events(nested(formats::kMaxJsonDepth + 1)) == "test: byte 64: nested too deeply");
  CHECK(events(std::string(1U << 20U, '[')) == "test: byte 64: nested too deeply");
}

TEST_CASE("raw strings are unescaped") {
  CHECK(unescape_json("plain").value() == "plain");
  CHECK(unescape_json("").value().empty());
  CHECK(unescape_json(R"(a\"b\\c\/d\n\t\u0001\u00e9\ud83d\ude00)").value() ==
        "a\"b\\c/d\n\t\x01\xC3\xA9\xF0\x9F\x98\x80");
  CHECK(unescape_json(R"(a\x)").error().code() == Errc::kMalformed);
  CHECK(unescape_json(R"(\ud83d)").has_error());
}

}  // namespace sax_reader_test
