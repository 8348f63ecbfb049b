# Everything but the main is a library, for its tests.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
file(GLOB_RECURSE test_sources CONFIGURE_DEPENDS *_test.cc)
file(GLOB test_helpers CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/support/cmd/konsulctl/*.cc)
list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cc ${test_sources})
add_library(cmd_konsulctl STATIC ${sources})
konsul_compile(cmd_konsulctl)
target_link_libraries(cmd_konsulctl PUBLIC cmd_client cmd_cloud cmd_flags net_http core_archive cmd_addresses core_agent_watch core_hcl core_template
                      core_mesh_envoy core_mesh_defaults core_snapshot storage_snapshot core_state net_proxy net_tls Boost::json re2
                      core_anomaly_model core_anomaly_store core_catalog core_edge_store core_jsonschema core_mesh_ca core_mesh_config core_acl_policy core_portal_model core_yaml cmd_keys pugixml::pugixml)
# Writes NAME.inc: the files as string literals, separated by commas.
function(embed name)
  set(literals "")
  foreach(path ${ARGN})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
    file(READ ${path} text)
    string(APPEND literals ",R\"file(${text})file\"")
  endforeach()
  string(SUBSTRING "${literals}" 1 -1 literals)
  file(CONFIGURE OUTPUT ${name}.inc CONTENT "@literals@" @ONLY)
endfunction()
embed(resources_schema ${CMAKE_SOURCE_DIR}/docs/reference/resources.schema.json)
embed(phrases assist/phrases.txt)
file(GLOB templates CONFIGURE_DEPENDS portal/templates/*/template.yaml)
embed(templates ${templates})
# For `ask`: the manual's headings and commands, as of the last configuration.
file(GLOB pages RELATIVE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/docs/guides/*.md ${CMAKE_SOURCE_DIR}/docs/operations/*.md)
execute_process(COMMAND grep -HoE "^#+ .*|konsulctl( [a-z][a-z-]*){1,3}" ${pages}
                WORKING_DIRECTORY ${CMAKE_SOURCE_DIR} OUTPUT_VARIABLE manual COMMAND_ERROR_IS_FATAL ANY)
file(CONFIGURE OUTPUT manual.inc CONTENT "R\"file(@manual@)file\"" @ONLY)
target_include_directories(cmd_konsulctl PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_compile_definitions(cmd_konsulctl PRIVATE KONSUL_VERSION="${PROJECT_VERSION}")
if(KONSUL_TESTS)
  konsul_test(cmd_konsulctl_test SRCS ${test_sources} ${test_helpers} DEPS cmd_konsulctl net/http_support
              storage/wal_support)
endif()

add_executable(konsulctl main.cc)
konsul_compile(konsulctl)
target_link_libraries(konsulctl PRIVATE cmd_konsulctl)
set_target_properties(konsulctl PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
