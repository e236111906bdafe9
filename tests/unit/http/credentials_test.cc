#include "http/client/credentials.h"

#include "support/catch.h"
#include "unit/http/io_run.h"
#include "unit/http/samples.h"

namespace credentials_test {

using namespace tidemark;
using namespace tidemark::http;
using tidemark::test::TempFolder;

Result<std::string> header_of(Credentials& credentials) { return test::Io().run(credentials.authorization()); }

TEST_CASE("without credentials, the Authorization header is empty") {
  Credentials none;
  CHECK(none.identity().kind == Identity::Kind::kNone);
  CHECK(header_of(none).value().empty());
}

TEST_CASE("a token file is read again when it changed") {
  TempFolder folder;
  const auto path = folder.write("token", "first\n");
  auto token = Credentials::token_file(path);
  CHECK(header_of(token).value() == "Bearer first");
  CHECK(header_of(token).value() == "Bearer first");

  const auto modified = std::filesystem::last_write_time(path);

  SECTION("only the size changes") {
    folder.write("token", "second\r\n");
    std::filesystem::last_write_time(path, modified);
    CHECK(header_of(token).value() == "Bearer second");
  }
  SECTION("only the modification time changes") {
    folder.write("token", "other\n");
    std::filesystem::last_write_time(path, modified + std::chrono::hours(1));
    CHECK(header_of(token).value() == "Bearer other");
  }
}

TEST_CASE("a half-written token file leaves the previous token in use") {
  TempFolder folder;
  auto token = Credentials::token_file(folder.write("token", "first\n"));
  REQUIRE(header_of(token).value() == "Bearer first");
  folder.write("token", GENERATE("", "two\nlines", "eyJhbGciOiJIUzI1NiJ9.eyJzdWIi"));
  CHECK(header_of(token).value() == "Bearer first");
  folder.write("token", "second\n");
  CHECK(header_of(token).value() == "Bearer second");
}

TEST_CASE("a token is reloaded after a Kubernetes-style symlink swap") {
  TempFolder folder;
  folder.write("v1", "old\n");
  folder.write("v2", "newer\n");
  std::filesystem::create_symlink(folder.file("v1"), folder.file("token"));
  auto token = Credentials::token_file(folder.file("token"));
  CHECK(header_of(token).value() == "Bearer old");
  std::filesystem::create_symlink(folder.file("v2"), folder.file("next"));
  std::filesystem::rename(folder.file("next"), folder.file("token"));
  CHECK(header_of(token).value() == "Bearer newer");
}

TEST_CASE("credential errors name the file but not its contents") {
  TempFolder folder;
  const auto check = [](Credentials credentials, const std::string& name) {
    const auto got = header_of(credentials);
    REQUIRE(got.has_error());
    CHECK(got.error().code() == Errc::kConfig);
    CHECK(got.error().text().find(name) != std::string::npos);
    CHECK(got.error().text().find("hunter2") == std::string::npos);
  };
  check(Credentials::token_file(folder.file("missing")), "missing");
  check(Credentials::token_file(folder.write("empty", "")), "empty");
  check(Credentials::token_file(folder.write("blank", "\n\n")), "blank");
  check(Credentials::token_file(folder.write("lines", "hunter2\nhunter2\n")), "lines");
  check(Credentials::token_file(folder.file("")), folder.file("").string());
  check(Credentials::basic("user", folder.file("none")), "none");

  // A deleted token file must produce an error instead of the cached token.
  const auto path = folder.write("gone", "hunter2");
  auto token = Credentials::token_file(path);
  CHECK(header_of(token).has_value());
  std::filesystem::remove(path);
  check(token, "gone");
}

TEST_CASE("basic authentication encodes the user and password") {
  TempFolder folder;
  auto basic = Credentials::basic("Aladdin", folder.write("password", "open sesame\n"));
  CHECK(header_of(basic).value() == "Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==");
}

}  // namespace credentials_test
