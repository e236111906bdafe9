tidemark_library(http PCH asio DEPS async base LIBS tidemark_asio ZLIB::ZLIB fmt::fmt)
