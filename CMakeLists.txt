cmake_minimum_required(VERSION 3.25)
if(NOT CMAKE_CXX_COMPILER AND NOT DEFINED ENV{CXX})
  find_program(CMAKE_CXX_COMPILER NAMES clang++-19 clang++ g++ REQUIRED)
endif()
project(konsul LANGUAGES CXX VERSION 0.1.0)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

# -O2 and not CMake's -O3, for the sake of build time.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG")

option(KONSUL_TESTS "Build the tests" ON)
option(KONSUL_PCH "Precompile the headers that most files include; without, missing includes show" ON)
option(KONSUL_FUZZ "Build the libFuzzer targets (needs clang)" OFF)
option(KONSUL_MUTANTS "Compile the planted bugs of core/base/mutation.h in; never ship such a build" OFF)
option(KONSUL_STATIC "Link every library but glibc statically" OFF)
set(KONSUL_SANITIZE "" CACHE STRING "Sanitizers for -fsanitize=, e.g. address,undefined")

include(cmake/installed_headers.cmake)
find_program(KONSUL_MOLD mold)
if(KONSUL_MOLD)
  add_link_options(-fuse-ld=mold)
endif()
if(KONSUL_STATIC)
  set(CMAKE_CXX_LINKER_LAUNCHER ${CMAKE_SOURCE_DIR}/cmake/link-static.sh)
  set(CMAKE_SKIP_RPATH ON)
endif()
# Every release build is hardened, so the code that is tested is the code that ships.
if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT KONSUL_SANITIZE)
  add_compile_options(-fPIE -fstack-protector-strong -fstack-clash-protection
                      "SHELL:-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2")
  add_link_options(-pie LINKER:-z,relro,-z,now,-z,noexecstack)
  # Code and shared libraries are most of an idle agent's resident memory.
  add_compile_options(-ffunction-sections)
  add_link_options(LINKER:--gc-sections,--as-needed)
  if(KONSUL_MOLD AND CMAKE_CXX_COMPILER_ID MATCHES Clang)
    # Static initializers are kept together, so that they do not page in all other code.
    add_link_options(LINKER:--icf=safe,-z,keep-text-section-prefix)
  endif()
endif()
# The warnings of an untested compiler must not stop a user's build.
if("${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^(Clang 19|GNU 12)")
  add_compile_options(-Werror)
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wno-missing-field-initializers
                    -Wnon-virtual-dtor -Woverloaded-virtual -fno-omit-frame-pointer
                    "-ffile-prefix-map=${CMAKE_SOURCE_DIR}/=")
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # GCC 12 sees phantom overflows in inlined std::string and absl code.
  add_compile_options(-Wno-stringop-overflow -Wno-stringop-overread -Wno-array-bounds
                      -Wno-restrict -Wno-maybe-uninitialized)
else()
  # Debian's libstdc++ 12 uses in std::stable_sort what it declares deprecated.
  add_compile_options(-Wno-deprecated-declarations)
endif()
if(KONSUL_SANITIZE)
  add_compile_options(-fsanitize=${KONSUL_SANITIZE} -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${KONSUL_SANITIZE})
  if(KONSUL_SANITIZE MATCHES address AND CMAKE_CXX_COMPILER_ID MATCHES Clang)
    # Frames moved to the heap would outlive the fibers that they belong to, or not: the last frames of
    # a fiber give theirs back while they are still in use.
    add_compile_options(-fsanitize-address-use-after-return=never)
  endif()
endif()
if(KONSUL_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()
if(KONSUL_MUTANTS)
  add_compile_definitions(KONSUL_MUTANTS)
endif()

include_directories(${CMAKE_SOURCE_DIR})

find_package(Threads REQUIRED)
find_package(ZLIB REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(absl REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(YAMLCPP REQUIRED IMPORTED_TARGET yaml-cpp)
# Its flags say -pthread, which is not how the headers were precompiled; it is linked as "re2".
pkg_check_modules(RE2 REQUIRED re2)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)
find_package(pugixml REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS context json url)
pkg_check_modules(CARES REQUIRED IMPORTED_TARGET libcares)
pkg_check_modules(CJOSE REQUIRED IMPORTED_TARGET cjose)
find_path(KONSUL_PROTOZERO protozero/pbf_writer.hpp REQUIRED)
find_library(KONSUL_MSGPUCK msgpuck REQUIRED)
if(KONSUL_TESTS)
  enable_testing()
  find_package(GTest REQUIRED)
  find_package(rapidcheck REQUIRED)
  include(GoogleTest)
  include(cmake/script_tests.cmake)
endif()

if(KONSUL_PCH)
  # What is precompiled goes for all files, and so must the definitions that it is precompiled with.
  foreach(library Boost::container Boost::context Boost::json Boost::url)
    add_compile_definitions($<TARGET_PROPERTY:${library},INTERFACE_COMPILE_DEFINITIONS>)
  endforeach()
  if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
    # Most files include most of these (docs/performance.md). GCC does not name precompiled headers
    # among a file's dependencies, so ccache would miss their changes.
    set(own <core/api/endpoint.h> <core/base/check.h> <core/base/status.h> <core/record/json_reader.h>
            <core/filter/filter.h> <core/state/rows.h> <net/http/client.h>)
  endif()
  konsul_precompiled(konsul_headers
    <algorithm> <array> <chrono> <cstdint> <cstring> <deque> <filesystem> <fstream> <functional> <map>
    <memory> <optional> <set> <string> <tuple> <utility> <variant> <vector>
    <absl/functional/any_invocable.h> <absl/functional/function_ref.h>
    <absl/status/status.h> <absl/status/statusor.h> <absl/strings/match.h> <absl/strings/numbers.h>
    <absl/strings/str_cat.h> <absl/strings/str_format.h> <absl/strings/str_join.h>
    <absl/strings/str_split.h> <absl/strings/string_view.h> <absl/types/span.h>
    <boost/context/fiber.hpp> <boost/json.hpp> ${own})
  if(own)
    get_target_property(headers konsul_headers PRECOMPILE_HEADERS)
    konsul_precompiled(konsul_sim_headers ${headers} <sim/workloads/context.h>)
  endif()

endif()

# konsul_precompile(<target>): files of the target start from what is precompiled. Command-line tools
# and test drivers are optimised less, which saves a fifth of their compile time.
function(konsul_precompile target)
  set(tools "konsulctl|chaos|^konsul_sim_commands$|^sim_(report|trials|workloads)|^cmd_(agent|cloud)$|_support$|^contract_suite$")
  # Little of this runs for each request, and all code counts towards an idle agent's memory.
  set(cold acl agent archive browse cluster eureka event federation hcl jsonschema query snapshot template yaml)
  list(TRANSFORM cold PREPEND core_)
  list(APPEND cold cmd_addresses cmd_node net_faults net_graphql net_tls net_ui net_wan net_websocket)
  if(NOT CMAKE_BUILD_TYPE STREQUAL Release OR NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
  elseif(target MATCHES ${tools})
    target_compile_options(${target} PRIVATE -O1
                           "SHELL:-mllvm -inline-threshold=10" "SHELL:-mllvm -inlinehint-threshold=10")
  elseif(target IN_LIST cold)
    target_compile_options(${target} PRIVATE "SHELL:-mllvm -inline-threshold=25" "SHELL:-mllvm -inlinehint-threshold=40")
  endif()
  # As -Os, which cannot share the precompiled headers. Not for discovery reads and xDS updates.
  list(FILTER cold EXCLUDE REGEX "_(mesh|proxycfg|xds|query|browse|namespaces|tls)$")
  list(APPEND cold cmd_agent cmd_cloud cmd_flags cmd_results konsul)
  if(CMAKE_BUILD_TYPE STREQUAL Release AND CMAKE_CXX_COMPILER_ID MATCHES Clang AND target IN_LIST cold)
    target_compile_options(${target} PRIVATE "SHELL:-mllvm -force-attribute=optsize")
  endif()
  if(TARGET konsul_sim_headers AND target MATCHES
     "^sim_(workloads|cluster|checkers)$|^chaos_(real|results)$|^konsul_sim_commands$|^cmd_konsul_chaos$")
    target_precompile_headers(${target} REUSE_FROM konsul_sim_headers)
  elseif(KONSUL_PCH)
    target_precompile_headers(${target} REUSE_FROM konsul_headers)
  endif()
endfunction()

# The folders, each below those that it includes; and KONSUL_INCLUDES_<folder>, what it may include.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS tests/layering/layers.txt)
file(STRINGS tests/layering/layers.txt lines REGEX "^[a-z]")
foreach(line ${lines})
  string(REGEX MATCHALL "[a-z0-9/-]+" folders ${line})
  list(POP_FRONT folders folder)
  list(APPEND KONSUL_FOLDERS ${folder})
  set(KONSUL_INCLUDES_${folder} ${folders})
endforeach()

# konsul_library([FOLDER <folder>] [SRCS ...] [DEPS <library> ...] [TEST_DEPS <folder or library> ...])
#
# One folder is one library: core/raft becomes the target core_raft, from all *.cc of the folder. It
# is linked with the folders that it may include, and with DEPS.
# *_test.cc beside the code become the test program core_raft_test. Their helpers, tests/support/core/raft,
# are the library core_raft_support: for the folder's own tests, for those of others (TEST_DEPS
# core/raft_support) and for fuzz. TEST_DEPS are what helpers and tests need besides.
function(konsul_library)
  cmake_parse_arguments(ARG "" "FOLDER" "SRCS;DEPS;TEST_DEPS" ${ARGN})
  file(RELATIVE_PATH folder ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${ARG_FOLDER})
  string(REPLACE "/" "_" name ${folder})
  set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/${folder})
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/${folder})
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/${folder}/*.cc)
  file(GLOB tests CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/${folder}/*_test.cc)
  file(GLOB support CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/support/${folder}/*.cc)
  list(REMOVE_ITEM sources ${tests} "")
  set(includes ${KONSUL_INCLUDES_${folder}})
  list(TRANSFORM includes REPLACE "/" "_")
  list(APPEND ARG_DEPS ${includes})
  list(TRANSFORM ARG_TEST_DEPS REPLACE "/" "_")
  if(sources OR ARG_SRCS)
    add_library(${name} STATIC ${sources} ${ARG_SRCS})
    target_link_libraries(${name} PUBLIC ${ARG_DEPS})
    konsul_precompile(${name})
  else()
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${ARG_DEPS})
  endif()
  if(support AND (KONSUL_TESTS OR KONSUL_FUZZ))
    add_library(${name}_support STATIC EXCLUDE_FROM_ALL ${support})
    target_link_libraries(${name}_support PUBLIC ${name} ${ARG_TEST_DEPS})
    konsul_precompile(${name}_support)
    set(helpers ${name}_support)
  endif()
  if(KONSUL_TESTS AND tests)
    konsul_test(${name}_test SRCS ${tests} DEPS ${name} ${helpers} ${ARG_TEST_DEPS})
  endif()
endfunction()

# What is tested is optimised; the tests themselves need not wait for the optimiser.
function(konsul_test_options target)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O0> -U_FORTIFY_SOURCE)
endfunction()

if(KONSUL_TESTS AND KONSUL_PCH)
  get_target_property(headers konsul_headers PRECOMPILE_HEADERS)
  konsul_precompiled(konsul_test_headers ${headers} <gmock/gmock.h> <gtest/gtest.h> <rapidcheck/gtest.h>)
  konsul_test_options(konsul_test_headers)
  target_link_libraries(konsul_test_headers PRIVATE rapidcheck GTest::gtest GTest::gmock)
  # Generate the headers' inline functions once instead of in every test, which saves a quarter of
  # its compile time. The linker has to discard the unused ones, whose references may be undefined.
  if(own AND CMAKE_BUILD_TYPE STREQUAL Release AND NOT KONSUL_SANITIZE)
    target_compile_options(konsul_test_headers PRIVATE -fpch-codegen)
    set_source_files_properties(${CMAKE_BINARY_DIR}/konsul_test_headers.cc PROPERTIES
                                COMPILE_OPTIONS "-Xclang;-building-pch-with-obj")
    set(KONSUL_TEST_OBJECTS $<TARGET_OBJECTS:konsul_test_headers>)
  endif()

endif()

# konsul_knows_source(<file>...): files of the current folder that read others of the repository find
# them below KONSUL_SOURCE_DIR. Only they: what names a folder cannot come from another clone's cache.
function(konsul_knows_source)
  set_property(SOURCE ${ARGN} APPEND PROPERTY COMPILE_DEFINITIONS KONSUL_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
endfunction()

# konsul_test_target(<target> <library>...): its files are tests, and are linked with these.
function(konsul_test_target target)
  list(TRANSFORM ARGN REPLACE "/" "_" OUTPUT_VARIABLE libraries)
  target_link_libraries(${target} PRIVATE ${libraries} rapidcheck GTest::gtest GTest::gmock)
  konsul_test_options(${target})
  if(KONSUL_PCH)
    target_precompile_headers(${target} REUSE_FROM konsul_test_headers)
  endif()
endfunction()

# konsul_test(<name> SRCS ... DEPS ... [PROPERTIES ...]): a GoogleTest program, each of its tests known to ctest.
function(konsul_test name)
  cmake_parse_arguments(ARG "" "" "SRCS;DEPS;PROPERTIES" ${ARGN})
  if(KONSUL_MUTANTS)
    list(APPEND ARG_SRCS ${CMAKE_SOURCE_DIR}/tests/support/planted.cc)
  endif()
    add_executable(${name} ${ARG_SRCS} ${KONSUL_TEST_OBJECTS})
  konsul_test_target(${name} ${ARG_DEPS} GTest::gtest_main)
  gtest_discover_tests(${name} DISCOVERY_MODE PRE_TEST PROPERTIES TIMEOUT 300 ${ARG_PROPERTIES})
endfunction()

list(FILTER KONSUL_FOLDERS EXCLUDE REGEX "^(cmd|tests|fuzz)")
foreach(folder ${KONSUL_FOLDERS} fuzz cmd tests)
  if(EXISTS ${CMAKE_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  else()
    konsul_library(FOLDER ${folder})
  endif()
endforeach()
