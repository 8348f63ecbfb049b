# The library konsul_ui_bundle, which defines ui::Bundle() of net/ui/bundle.h. The UI is built from a
# copy of its sources in the build directory, so ui/node_modules is neither used nor changed.
option(KONSUL_UI "Embed the web UI in konsul (needs Node.js and npm)" ON)

set(stage ${CMAKE_BINARY_DIR}/ui-build)
if(NOT KONSUL_UI)
  file(CONFIGURE OUTPUT ${stage}/no_bundle.cc CONTENT [[
#include "net/ui/bundle.h"
std::span<const konsul::ui::BundledFile> konsul::ui::Bundle() { return {}; }
]])
  add_library(konsul_ui_bundle STATIC ${stage}/no_bundle.cc)
  return()
endif()

find_program(node NAMES node nodejs NO_CACHE)
find_program(npm npm NO_CACHE)
set(found "no Node.js")
if(node)
  execute_process(COMMAND ${node} -p process.versions.node OUTPUT_VARIABLE node_version
                  OUTPUT_STRIP_TRAILING_WHITESPACE)
  set(found "Node.js ${node_version} at ${node}")
endif()
if(NOT npm)
  string(APPEND found " and no npm")
endif()
if(NOT node OR NOT npm OR node_version VERSION_LESS 26)
  message(FATAL_ERROR "The web UI needs Node.js 26 or later and npm, but found ${found}. Install them, or "
                      "build without the UI: cmake -DKONSUL_UI=OFF, or make UI=OFF.")
endif()

set(ui ${CMAKE_SOURCE_DIR}/ui)
set(manifests ${ui}/package.json ${ui}/package-lock.json ${ui}/.npmrc)
file(MAKE_DIRECTORY ${stage}/ui)
add_custom_command(OUTPUT ${stage}/installed
  COMMAND ${CMAKE_COMMAND} -E copy ${manifests} .
  COMMAND ${npm} ci --omit=dev --ignore-scripts --no-audit --no-fund --no-update-notifier --loglevel=error
  COMMAND ${CMAKE_COMMAND} -E touch ${stage}/installed
  DEPENDS ${manifests}
  WORKING_DIRECTORY ${stage}/ui
  COMMENT "Installing the web UI's npm packages")

file(GLOB_RECURSE ui_sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR} ${ui}/src/* ${ui}/public/*
  ${CMAKE_SOURCE_DIR}/cmd/konsulctl/portal/templates/template.yaml)
list(FILTER ui_sources EXCLUDE REGEX "\\.test\\.[a-z]+$|/(test|testing|__snapshots__)/|/\\.|~$")
list(APPEND ui_sources ui/index.html ui/tsconfig.json ui/vite.config.ts docs/reference/openapi.yaml)
# The list is an input too, so that deleting a file causes a rebuild.
list(JOIN ui_sources "\n" lines)
file(CONFIGURE OUTPUT ${stage}/sources.txt CONTENT "@lines@" @ONLY)
list(TRANSFORM ui_sources PREPEND ${CMAKE_SOURCE_DIR}/)
add_custom_command(OUTPUT ${stage}/bundle.cc
  COMMAND ${node} ${CMAKE_SOURCE_DIR}/cmake/ui_bundle.mjs ${CMAKE_SOURCE_DIR} ${stage} ${npm}
  DEPENDS ${ui_sources} ${stage}/sources.txt ${stage}/installed ${CMAKE_SOURCE_DIR}/cmake/ui_bundle.mjs
  COMMENT "Building the web UI")
add_library(konsul_ui_bundle STATIC ${stage}/bundle.cc)
target_compile_options(konsul_ui_bundle PRIVATE -Wno-overlength-strings)
