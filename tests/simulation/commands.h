#pragma once
// The commands of the `simulate` program. Each takes its name and arguments as main() does, and returns the exit code:
// 0 if its checks pass, 1 if one fails, and 2 for invalid arguments.

namespace tidemark::generated::advice_scores {
int run_command(int argc, char** argv);
}
namespace tidemark::generated::forecast_scores {
int run_command(int argc, char** argv);
}
namespace tidemark::generated::page_scores {
int run_command(int argc, char** argv);
}
namespace tidemark::soak {
int run_command(int count, char** argv);
}
namespace tidemark::weeks::dense_faults {
int run_command(int count, char** argv);
}
namespace tidemark::weeks::first_scans {
int run_command(int count, char** argv);
}
namespace tidemark::weeks::notices {
int run_command(int count, char** argv);
}
namespace tidemark::weeks::workloads {
int run_command(int count, char** argv);
}
namespace tidemark::weeks::year {
int run_command(int count, char** argv);
}
