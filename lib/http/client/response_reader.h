#pragma once
// Incrementally parses one HTTP response, including chunked encoding and gzip. Performs no I/O. Not thread-safe.

#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/field.hpp>
#include <boost/version.hpp>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "base/text/gzip.h"
#include "http/beast_quirk.h"
#include "http/client/client.h"
#include "http/http_date.h"

namespace tidemark::http {

namespace beast = boost::beast;

// Uses Beast's basic_parser, which validates the HTTP framing without storing the headers or the body.
class ResponseReader final : private beast::http::basic_parser<false> {
 public:
  // `sink` receives the decompressed body of a 2xx response, up to `max_body` bytes.
  ResponseReader(std::size_t max_body, BodySink sink) : max_body_(max_body), sink_(std::move(sink)) {
    body_limit(boost::none);  // Disable Beast's body size limit. deliver() limits the size after decompression instead.
    header_limit(kMaxResponseHeaderBytes);
  }

  // Parses the next part of the HTTP response and returns the number of bytes consumed. Pass the remaining bytes again
  // when more data arrives. Do not call after an error or once done() is true.
  Result<std::size_t> feed(std::string_view bytes) {
    std::size_t used = 0;
    while (used < bytes.size() && !done()) {
      if (must_wait_for_first_chunk<basic_parser>(*this, received_body_bytes_, bytes.substr(used))) break;
      beast::error_code ec;
      used += put({bytes.data() + used, bytes.size() - used}, ec);
      if (failure_.code() != Errc::kNone) return failure_;
      if (ec == beast::http::error::need_more) break;
      if (is_header_error(ec)) return Error{Errc::kBadHeader, "invalid HTTP response header (" + ec.message() + ")"};
      if (ec)
        return Error{Errc::kMalformed, "not a valid HTTP response (" + ec.message() +
                                           "); check the port and whether it requires https://"};
    }
    if (is_done()) {
      if (auto completion = check_complete(); !completion) return completion.error();
    }
    return used;
  }

  // Call when the server closes the connection. Returns kTruncated if the response is incomplete.
  Result<void> end_of_stream() {
    if (!got_some())
      return Error{
          Errc::kNetwork,
          "the server closed the connection without responding; check the port and whether it requires https://"};
    beast::error_code ec;
    put_eof(ec);
    if (ec) {
      return Error{Errc::kTruncated, is_header_done()
                                         ? "incomplete response: connection closed after " +
                                               std::to_string(received_body_bytes_) + " bytes"
                                         : std::string("incomplete response: connection closed in the headers")};
    }
    return check_complete();
  }

  bool started() const { return got_some(); }  // True once any input has been received.
  // True once no more input is needed: the response is complete, or its error body has exceeded 64 KiB.
  bool done() const { return is_done() || error_body_too_long_; }
  // True if the response is complete and the connection can be reused.
  bool keep_alive() const { return is_done() && !error_body_too_long_ && basic_parser::keep_alive(); }
  Head& head() { return head_; }  // Returns the response's status and metadata.

 private:
  static constexpr std::uint32_t kMaxResponseHeaderBytes = 32 * 1024;
  static constexpr std::size_t kMaxErrorBodyBytes = std::size_t{64} * 1024;
  static constexpr std::size_t kMaxErrorExcerptBytes = std::size_t{2} * 1024;

  static bool is_header_error(const beast::error_code& ec) {
    using beast::http::error;
    return ec == error::bad_field || ec == error::bad_value || ec == error::header_limit;
  }

  bool success() const { return head_.status >= 200 && head_.status < 300; }

  Result<void> check_complete() const {
    if (inflater_ && received_body_bytes_ > 0 && !inflater_->complete()) {
      return Error{Errc::kTruncated, "incomplete response: gzip data is truncated"};
    }
    return {};
  }

  // Records the error and sets `ec` to an arbitrary failure so that Beast stops parsing.
  void fail(Error error, beast::error_code& ec) {
    failure_ = std::move(error);
    ec = beast::http::error::end_of_stream;
  }

  Result<void> deliver(std::string_view bytes) {
    head_.body_bytes += bytes.size();
    if (success()) {
      if (head_.body_bytes > max_body_) return too_large();
      return sink_(bytes);
    }
    head_.reason.append(bytes.substr(0, kMaxErrorExcerptBytes - head_.reason.size()));
    error_body_too_long_ = head_.body_bytes > kMaxErrorBodyBytes;
    return {};
  }

  Error too_large() const {
    return {Errc::kTooLarge, "response body exceeds the limit of " + std::to_string(max_body_) + " bytes"};
  }

  std::size_t consume_body(std::string_view bytes, beast::error_code& ec) {
    received_body_bytes_ += bytes.size();
    if (error_body_too_long_) return bytes.size();
    auto result =
        inflater_ ? inflater_->feed(bytes, [this](std::string_view chunk) { return deliver(chunk); }) : deliver(bytes);
    if (!result) fail(result.error(), ec);
    return bytes.size();
  }

  void on_request_impl(beast::http::verb, beast::string_view, beast::string_view, int, beast::error_code&) override {}

  void on_response_impl(int code, beast::string_view, int, beast::error_code& ec) override {
    head_.status = code;
    if (code < 200) fail({Errc::kMalformed, "unexpected interim response HTTP " + std::to_string(code)}, ec);
  }

  void on_field_impl(beast::http::field field, beast::string_view name, beast::string_view value,
                     beast::error_code& ec) override {
    switch (field) {
      case beast::http::field::location:
        head_.location = std::string(value);
        break;
      case beast::http::field::server:
        head_.server = std::string(value);
        break;
      case beast::http::field::date:
        head_.date = parse_http_date({value.data(), value.size()});
        break;
      case beast::http::field::content_encoding:
        set_content_encoding(std::string(value), ec);
        break;
      default:
        if (name.starts_with("X-") || name.starts_with("x-"))
          head_.extension_headers += std::string(name) + ": " + std::string(value) + "\n";
        break;
    }
  }

#if BOOST_VERSION >= 109000
  void on_trailer_field_impl(beast::http::field, beast::string_view, beast::string_view, beast::error_code&) override {}
#endif

  void set_content_encoding(const std::string& name, beast::error_code& ec) {
    if (name == "gzip" || name == "x-gzip") {
      inflater_ = std::make_unique<formats::Inflater>();
    } else if (name != "identity" && !name.empty()) {
      fail({Errc::kMalformed, "unsupported Content-Encoding '" + name + "'"}, ec);
    }
  }

  void on_header_impl(beast::error_code&) override {}

  // Rejects an oversized body as soon as its Content-Length is known.
  void on_body_init_impl(const boost::optional<std::uint64_t>& length, beast::error_code& ec) override {
    if (length && *length > max_body_ && success()) fail(too_large(), ec);
  }

  std::size_t on_body_impl(beast::string_view body, beast::error_code& ec) override {
    return consume_body({body.data(), body.size()}, ec);
  }

  void on_chunk_header_impl(std::uint64_t, beast::string_view, beast::error_code&) override {}

  std::size_t on_chunk_body_impl(std::uint64_t, beast::string_view body, beast::error_code& ec) override {
    return consume_body({body.data(), body.size()}, ec);
  }

  void on_finish_impl(beast::error_code&) override {}

  std::size_t max_body_;
  BodySink sink_;
  Head head_;
  std::unique_ptr<formats::Inflater> inflater_;
  std::size_t received_body_bytes_ = 0;
  // True if reading stopped early because the body of an error response exceeds kMaxErrorBodyBytes.
  bool error_body_too_long_ = false;
  Error failure_;
};

}  // namespace tidemark::http
