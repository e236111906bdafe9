// Part of `tidemark` in the coverage build. `tidemark serve` ends with std::_Exit(), which skips the exit handler that
// writes gcov's counters. The linker's --wrap option redirects that call to this file, and prescribes the names.
extern "C" {

void __gcov_dump();
[[noreturn]] void __real__Exit(int status);

[[noreturn]] void __wrap__Exit(int status) {
  __gcov_dump();
  __real__Exit(status);
}
}
