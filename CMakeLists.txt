cmake_minimum_required(VERSION 4.4)
if(NOT CMAKE_CXX_COMPILER AND NOT DEFINED ENV{CXX})
  find_program(CMAKE_CXX_COMPILER NAMES clang++-22 g++ REQUIRED)
endif()
project(konsul LANGUAGES CXX VERSION 1.0.0)
if(NOT (CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 22) AND
   NOT (CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 16))
  message(FATAL_ERROR "Konsul needs clang 22 or GCC 16, or later, but ${CMAKE_CXX_COMPILER} is "
                      "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}. Set CXX to a newer compiler, "
                      "and delete ${CMAKE_BINARY_DIR}.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

# -O2 and not CMake's -O3, for the sake of build time.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG")
# The build type of the development and sanitizer presets: only KONSUL_HOT_FLAGS optimise.
set(CMAKE_CXX_FLAGS_DEV "-O0 -DNDEBUG")

option(KONSUL_TESTS "Build the tests" ON)
option(KONSUL_PCH "Precompile the headers that most files include; without, missing includes show" ON)
option(KONSUL_FUZZ "Build the libFuzzer targets (needs clang)" OFF)
option(KONSUL_MUTANTS "Compile in the planted bugs of core/base/mutation.h, which only konsul-sim and tests can switch on" OFF)
option(KONSUL_STATIC "Link every library but glibc statically" OFF)
set(KONSUL_HOT_FLAGS "" CACHE STRING "Further compiler flags for the files of cmake/hot.txt, e.g. -O2")
set(KONSUL_SANITIZE "" CACHE STRING "Sanitizers for -fsanitize=, e.g. address,undefined")

# `make run` links this to the development build until there is an optimised one.
if(IS_SYMLINK ${CMAKE_BINARY_DIR}/bin)
  file(REMOVE ${CMAKE_BINARY_DIR}/bin)
endif()

include(cmake/installed_headers.cmake)
find_program(KONSUL_MOLD mold)
if(KONSUL_MOLD)
  add_link_options(-fuse-ld=mold)
endif()
if(KONSUL_STATIC)
  set(CMAKE_CXX_LINKER_LAUNCHER ${CMAKE_SOURCE_DIR}/cmake/link-static.sh)
  set(CMAKE_SKIP_RPATH ON)
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    # Packages link the distribution's libstdc++ on every architecture, and not one that clang's
    # configuration file selects. The SBOM and the license texts come from the distribution's packages.
    add_compile_options(--no-default-config)
    add_link_options(--no-default-config)
  endif()
endif()
# Every release build is hardened, so the code that is tested is the code that ships.
if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT KONSUL_SANITIZE)
  add_compile_options(-fPIE -fstack-protector-strong -fstack-clash-protection
                      "SHELL:-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2")
  add_link_options(-pie LINKER:-z,relro,-z,now,-z,noexecstack)
endif()
if(NOT CMAKE_BUILD_TYPE STREQUAL Debug)
  add_compile_options(-ffunction-sections)
  add_link_options(LINKER:--gc-sections,--as-needed)
  if(KONSUL_MOLD AND CMAKE_CXX_COMPILER_ID MATCHES Clang AND CMAKE_BUILD_TYPE STREQUAL Release)
    # Static initializers are kept together, so that they do not page in all other code.
    add_link_options(LINKER:--icf=safe,-z,keep-text-section-prefix)
  endif()
endif()
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(aarch64|arm)")
  # Replicas and simulations must compute what they compute on x86-64.
  add_compile_options(-fsigned-char -ffp-contract=off)
endif()
# The warnings of an untested compiler must not stop a user's build.
if("${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^(Clang 22|GNU 16)")
  add_compile_options(-Werror)
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wno-missing-field-initializers
                    -Wnon-virtual-dtor -Woverloaded-virtual -fno-omit-frame-pointer
                    "-ffile-prefix-map=${CMAKE_SOURCE_DIR}/=")
# Debian's Abseil includes <ciso646>, which has a #warning.
add_compile_options(-Wno-cpp)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # GCC sees phantom overflows in inlined std::string and absl code.
  add_compile_options(-Wno-stringop-overflow -Wno-stringop-overread -Wno-array-bounds
                      -Wno-restrict -Wno-maybe-uninitialized)
  # It takes initializer lists in conditional expressions, and references that are returned beside a
  # temporary argument, for dangling.
  add_compile_options(-Wno-dangling-pointer -Wno-dangling-reference)
  # It takes the files of a batch for headers.
  add_compile_options(-Wno-subobject-linkage)
else()
  # Debian's libstdc++ 12, which the ARM builds link, calls its own deprecated functions.
  add_compile_options(-Wno-deprecated-declarations)
endif()
if(KONSUL_SANITIZE)
  add_compile_options(-fsanitize=${KONSUL_SANITIZE} -fno-sanitize-recover=all -D_GLIBCXX_ASSERTIONS)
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

include(cmake/compile.cmake)

# The folders, each below those that it includes; and KONSUL_INCLUDES_<folder>, what it may include.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS tests/layering/layers.txt)
file(STRINGS tests/layering/layers.txt lines REGEX "^[a-z+]")
foreach(line ${lines})
  string(REGEX MATCHALL "[a-z0-9/+-]+" names ${line})
  list(POP_FRONT names folder)
  foreach(name ${names})
    if(name MATCHES "^[+]")
      set(name ${KONSUL_INCLUDES_${name}})
    endif()
    list(APPEND KONSUL_INCLUDES_${folder} ${name})
  endforeach()
  if(NOT folder MATCHES "^[+]")
    list(APPEND KONSUL_FOLDERS ${folder})
  endif()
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
    konsul_compile(${name})
  else()
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${ARG_DEPS})
  endif()
  if(support AND (KONSUL_TESTS OR KONSUL_FUZZ))
    add_library(${name}_support STATIC EXCLUDE_FROM_ALL ${support})
    target_link_libraries(${name}_support PUBLIC ${name} ${ARG_TEST_DEPS})
    konsul_compile(${name}_support)
    set(helpers ${name}_support)
  endif()
  if(KONSUL_TESTS AND tests)
    konsul_test(${name}_test SRCS ${tests} DEPS ${name} ${helpers} ${ARG_TEST_DEPS})
  endif()
endfunction()

# konsul_knows_source(<file>...): files of the current folder that read others of the repository find
# them below KONSUL_SOURCE_DIR. Only they: what names a folder cannot come from another clone's cache.
function(konsul_knows_source)
  set_property(SOURCE ${ARGN} APPEND PROPERTY COMPILE_DEFINITIONS KONSUL_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
endfunction()

# konsul_test_target(<target> <library>...): its files are tests, and are linked with these.
function(konsul_test_target target)
  list(TRANSFORM ARGN REPLACE "/" "_" OUTPUT_VARIABLE libraries)
  target_link_libraries(${target} PRIVATE ${libraries} ${KONSUL_TEST_CODE} rapidcheck GTest::gtest GTest::gmock)
  konsul_test_options(${target})
  konsul_compile(${target} konsul_test_headers)
endfunction()

if(KONSUL_TESTS AND KONSUL_MUTANTS)
  add_library(planted OBJECT tests/support/planted.cc)
  konsul_compile(planted)
endif()

# konsul_test(<name> SRCS ... DEPS ... [PROPERTIES ...]): a GoogleTest program, each of its tests known to ctest.
function(konsul_test name)
  cmake_parse_arguments(ARG "" "" "SRCS;DEPS;PROPERTIES" ${ARGN})
  if(KONSUL_MUTANTS)
    list(APPEND ARG_DEPS planted)
  endif()
  add_executable(${name} ${ARG_SRCS})
  konsul_test_target(${name} ${ARG_DEPS} GTest::gtest_main)
  gtest_discover_tests(${name} DISCOVERY_MODE PRE_TEST PROPERTIES ${ARG_PROPERTIES})
endfunction()

list(FILTER KONSUL_FOLDERS EXCLUDE REGEX "^(cmd|tests|fuzz)")
foreach(folder ${KONSUL_FOLDERS} fuzz cmd tests)
  if(EXISTS ${CMAKE_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  else()
    konsul_library(FOLDER ${folder})
  endif()
endforeach()
