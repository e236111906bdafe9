tidemark_schema(state_schema state/state.proto)
tidemark_library(history DEPS base config model pulsar topics LIBS tidemark_state_schema zstd::zstd)

# Every file in cursor/sources is a source of evidence; see docs/development/evidence.md.
file(GLOB sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/cursor/sources CONFIGURE_DEPENDS cursor/sources/*.cc)
list(TRANSFORM sources REPLACE "(.+)\\.cc" "SOURCE(\\1)")
list(JOIN sources " " sources)
file(CONFIGURE OUTPUT evidence_sources.h CONTENT "#define TIDEMARK_EVIDENCE_SOURCES(SOURCE) ${sources}\n")
target_include_directories(tidemark_history PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
