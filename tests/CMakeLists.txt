find_package(Catch2 REQUIRED)
tidemark_precompiled_header(catch Catch2::Catch2)
target_compile_options(tidemark_pch_catch PRIVATE -O0)

foreach(name base compiler settings http formats formats_writers model pulsar pulsar_documents bookie history trim sim survey detect collect report cases daemon deploy docs weeks soak fuzz bench)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${name}/CMakeLists.txt)
    add_subdirectory(${name})
  endif()
endforeach()
