# Included into the build of an earlier release by upgrade-from.sh: compiles its libraries in batches.
include(${CMAKE_CURRENT_LIST_DIR}/../../cmake/batches.cmake)

function(batch_library name)
  get_target_property(sources ${name} SOURCES)
  konsul_batches(sources ${name} ${sources})
  set_property(TARGET ${name} PROPERTY SOURCES ${sources})
endfunction()

function(add_library name)
  _add_library(${ARGV})
  if(STATIC IN_LIST ARGN AND NOT IMPORTED IN_LIST ARGN)
    cmake_language(EVAL CODE "cmake_language(DEFER CALL batch_library ${name})")
  endif()
endfunction()
