# Headers of installed packages: what is compiled with them is compiled again when they change, starts
# from them precompiled, and is shared between clones by ccache.

# A package's files carry the time at which the package was made. An upgrade may bring headers that are
# older than what was compiled with the former ones, and ninja, which looks for newer files, would leave
# it as it is. So every build begins with a list of the installed headers; when that changes, CMake runs
# again and puts its sum into each command of KONSUL_WITH_HEADERS, and ninja runs again what has another
# command. ccache ignores the sum: what includes none of the changed headers comes from the cache.
set(list ${CMAKE_BINARY_DIR}/installed_headers.txt)
set(list_headers sh ${CMAKE_CURRENT_LIST_DIR}/list-headers.sh ${list} ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES})
execute_process(COMMAND ${list_headers} COMMAND_ERROR_IS_FATAL ANY)
file(SHA256 ${list} sum)
add_custom_target(list_headers BYPRODUCTS ${list} COMMAND ${list_headers} VERBATIM
                  COMMENT "Looking for changed packages")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${list})
set(KONSUL_WITH_HEADERS sh ${CMAKE_CURRENT_LIST_DIR}/compile.sh KONSUL_HEADERS=${sum})
set(CMAKE_CXX_COMPILER_LAUNCHER ${KONSUL_WITH_HEADERS})

find_program(KONSUL_CCACHE ccache)
if(KONSUL_CCACHE)
  # Depend mode does not run the preprocessor on a miss; the base directory lets clones share. So
  # that they share what uses precompiled headers, too, these are named by an option whose path
  # ccache understands, and are known by the sum of konsul_precompiled below.
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_DEPEND=1 CCACHE_PCH_EXTSUM=1
                                          CCACHE_SLOPPINESS=pch_defines,time_macros
                                          CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} ${KONSUL_CCACHE})
endif()
if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -include-pch <PCH_FILE>)
endif()

# konsul_precompiled(<name> <header>...): a library of nothing but these headers, precompiled, for
# target_precompile_headers(... REUSE_FROM <name>). A change to one of them rebuilds every file.
function(konsul_precompiled name)
  set(file ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  file(CONFIGURE OUTPUT ${file} CONTENT "")
  add_library(${name} OBJECT ${file})
  target_precompile_headers(${name} PRIVATE ${ARGN})
  # The bytes of a precompiled header name the folder that it is in. What ccache compares instead is
  # made of what goes into them.
  get_directory_property(options COMPILE_OPTIONS)
  get_directory_property(definitions COMPILE_DEFINITIONS)
  string(REPLACE ${CMAKE_SOURCE_DIR} "" options "${options}")
  if(NOT ARGN MATCHES gtest)
    set(GTest_VERSION "")  # builds with and without tests share their objects
  endif()
  string(SHA256 sum "${CMAKE_CXX_COMPILER} ${CMAKE_CXX_COMPILER_VERSION} ${CMAKE_BUILD_TYPE} ${CMAKE_CXX_FLAGS} ${name} ${KONSUL_HOT_FLAGS} ${options} ${definitions} ${ARGN} ${absl_VERSION} ${GTest_VERSION}")
  set(suffix gch)
  if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
    set(suffix pch)
  endif()
  file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${name}.dir/cmake_pch.hxx.${suffix}.sum CONTENT ${sum})
endfunction()
