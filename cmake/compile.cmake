# How the files of a target are compiled: from which precompiled header, in which batches, and which
# of them are optimised in a development build (decision 0014).
include(${CMAKE_CURRENT_LIST_DIR}/batches.cmake)

if(KONSUL_HOT_FLAGS)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cmake/hot.txt)
  file(STRINGS cmake/hot.txt patterns REGEX "^[a-z]")
  foreach(pattern ${patterns})
    file(GLOB files ${CMAKE_SOURCE_DIR}/${pattern})
    if(NOT files)
      message(FATAL_ERROR "cmake/hot.txt: no file matches ${pattern}; correct or remove the line")
    endif()
    list(APPEND KONSUL_HOT_FILES ${files})
  endforeach()
  list(FILTER KONSUL_HOT_FILES EXCLUDE REGEX "_test\\.cc$")
  separate_arguments(KONSUL_HOT_OPTIONS UNIX_COMMAND ${KONSUL_HOT_FLAGS})
endif()

# What is tested may be optimised; the tests themselves need not wait for the optimiser.
function(konsul_test_options target)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O0> -U_FORTIFY_SOURCE)
endfunction()

# Generates the inline functions of a precompiled header once, in the library <name>_code, instead of
# in every file. The linker has to discard the unused ones, whose references may be undefined.
function(konsul_generate_once name)
  target_compile_options(${name} PRIVATE -fpch-codegen)
  set_source_files_properties(${CMAKE_BINARY_DIR}/${name}.cc PROPERTIES
                              COMPILE_OPTIONS "-Xclang;-building-pch-with-obj")
  add_library(${name}_code STATIC $<TARGET_OBJECTS:${name}>)
endfunction()

if(KONSUL_PCH)
  # What is precompiled goes for all files, and so must the definitions that it is precompiled with.
  foreach(library Boost::container Boost::context Boost::json Boost::url)
    add_compile_definitions($<TARGET_PROPERTY:${library},INTERFACE_COMPILE_DEFINITIONS>)
  endforeach()
  set(headers
    <algorithm> <array> <chrono> <cstdint> <cstring> <deque> <filesystem> <fstream> <functional> <map>
    <memory> <optional> <set> <string> <tuple> <utility> <variant> <vector>
    <absl/functional/any_invocable.h> <absl/functional/function_ref.h>
    <absl/status/status.h> <absl/status/statusor.h> <absl/strings/match.h> <absl/strings/numbers.h>
    <absl/strings/str_cat.h> <absl/strings/str_format.h> <absl/strings/str_join.h>
    <absl/strings/str_split.h> <absl/strings/string_view.h> <absl/types/span.h>
    <boost/context/fiber.hpp> <boost/json.hpp>)
  if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
    # Most files include most of these. GCC does not name precompiled headers among a file's
    # dependencies, so ccache would miss their changes.
    list(APPEND headers
      <absl/algorithm/container.h> <absl/container/flat_hash_map.h> <absl/strings/escaping.h>
      <absl/strings/str_replace.h> <core/api/endpoint.h> <core/api/execute.h> <core/api/list.h> <core/api/reply.h>
      <core/api/runtimes.h> <core/base/check.h> <core/base/status.h> <core/catalog/node.h> <core/fiber/mutex.h>
      <core/filter/filter.h> <flatbuffers/flatbuffers.h> <core/record/json_reader.h>
      <core/record/json_view.h> <core/record/text.h> <core/state/rows.h> <net/http/client.h>)
    if(NOT KONSUL_SANITIZE AND NOT CMAKE_BUILD_TYPE STREQUAL Debug)
      set(generate_once ON)
    endif()
  endif()
  konsul_precompiled(konsul_headers ${headers})
  if(KONSUL_HOT_FLAGS)
    konsul_precompiled(konsul_hot_headers ${headers})
    target_compile_options(konsul_hot_headers PRIVATE ${KONSUL_HOT_OPTIONS})
  endif()
  if(KONSUL_TESTS)
    konsul_precompiled(konsul_test_headers ${headers} <gmock/gmock.h> <gtest/gtest.h> <rapidcheck/gtest.h>)
    konsul_test_options(konsul_test_headers)
    target_link_libraries(konsul_test_headers PRIVATE rapidcheck GTest::gtest GTest::gmock)
    if(generate_once)
      konsul_generate_once(konsul_test_headers)
      set(KONSUL_TEST_CODE konsul_test_headers_code)
    endif()
  endif()
  if(KONSUL_HOT_FLAGS AND generate_once)
    konsul_generate_once(konsul_headers)
    link_libraries(konsul_headers_code)
  endif()
endif()

function(konsul_use_sources target headers)
  konsul_batches(sources ${target} ${ARGN})
  set_property(TARGET ${target} PROPERTY SOURCES ${sources})
  if(KONSUL_PCH)
    target_precompile_headers(${target} REUSE_FROM ${headers})
  endif()
endfunction()

function(konsul_arrange target headers)
  get_target_property(sources ${target} SOURCES)
  get_target_property(type ${target} TYPE)
  set(hot "")
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source OUTPUT_VARIABLE path)
    if(type STREQUAL STATIC_LIBRARY AND path IN_LIST KONSUL_HOT_FILES)
      list(APPEND hot ${source})
    endif()
  endforeach()
  if(hot)
    set(generated ${sources})
    list(FILTER generated INCLUDE REGEX "\\.h$")
    add_library(${target}_hot OBJECT EXCLUDE_FROM_ALL ${hot})
    foreach(property INCLUDE_DIRECTORIES COMPILE_DEFINITIONS LINK_LIBRARIES SYSTEM_INCLUDE_DIRECTORIES)
      get_property(value TARGET ${target} PROPERTY ${property})
      set_property(TARGET ${target}_hot PROPERTY ${property} ${value})
    endforeach()
    target_compile_options(${target}_hot PRIVATE ${KONSUL_HOT_OPTIONS})
    konsul_use_sources(${target}_hot konsul_hot_headers ${hot} ${generated})
    list(REMOVE_ITEM sources ${hot})
    list(APPEND sources $<TARGET_OBJECTS:${target}_hot>)
    # The linker keeps the first copy of an inline function, so the optimised objects come first.
    target_link_options(${target} INTERFACE $<TARGET_OBJECTS:${target}_hot>)
  endif()
  konsul_use_sources(${target} ${headers} ${sources})
endfunction()

# konsul_compile(<target> [<precompiled header>]): applies the above, once the current CMakeLists.txt
# has set the properties of the target and its files.
function(konsul_compile target)
  list(APPEND ARGN konsul_headers)
  list(GET ARGN 0 headers)
  cmake_language(EVAL CODE "cmake_language(DEFER CALL konsul_arrange ${target} ${headers})")
endfunction()
