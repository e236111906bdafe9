#pragma once

#include <filesystem>
#include <fstream>
#include <ostream>
#include <string>
#include <vector>

#include "base/result.h"

namespace tidemark::daemon {

// The destination of --out: a file that only its owner can read, or standard output if the path is "-" or empty. Not
// thread safe.
class OutputFile {
 public:
  // kAtomic writes a temporary file and renames it in finish(), so a failure leaves an existing file unchanged.
  // kStreaming writes directly to the file. Pipes and devices are always written directly.
  enum class Mode { kAtomic, kStreaming };

  OutputFile() = default;
  ~OutputFile();  // Deletes the temporary file if finish() has not succeeded.
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  // open() and finish() return kIo errors that include the path and the system error.
  Result<void> open(const std::string& path, Mode mode);
  Result<void> finish();
  // Checks that `path` is writable and is not one of the `inputs`, even through a link. Does not modify any file.
  static Result<void> check(const std::string& path, const std::vector<std::string>& inputs = {});

  std::ostream& stream();

 private:
  // A file buffer that records the errno of the first failed write, which std::ostream discards.
  class Buffer final : public std::filebuf {
   public:
    int error_number() const { return error_number_; }

   protected:
    int_type overflow(int_type c) override;
    std::streamsize xsputn(const char* text, std::streamsize size) override;
    int sync() override;

   private:
    void record_error(bool failed);

    int error_number_ = 0;
  };

  std::string path_;
  std::filesystem::path open_path_;  // The open file. Empty when writing to standard output.
  // The path to which finish() renames the temporary file. Empty if the output is written directly.
  std::filesystem::path target_;
  Buffer buffer_;
  std::ostream file_{&buffer_};
};

}  // namespace tidemark::daemon
