include(${CMAKE_SOURCE_DIR}/cmake/ui.cmake)

add_executable(konsul main.cc agent.cc chaos.cc identity.cc process.cc recover.cc security.cc
                      server_search.cc service_manager.cc stress.cc)
konsul_compile(konsul)
target_link_libraries(konsul PRIVATE cmd_agent cmd_node cmd_results net_faults net_reactor net_tls
                                     konsul_ui_bundle)
target_compile_definitions(konsul PRIVATE KONSUL_VERSION="${PROJECT_VERSION}")
set_target_properties(konsul PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
