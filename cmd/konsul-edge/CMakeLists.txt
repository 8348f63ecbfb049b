add_executable(konsul-edge main.cc settings.cc ../konsul/service_manager.cc)
target_link_libraries(konsul-edge PRIVATE cmd_edge cmd_flags cmd_agent net_reactor net_tls)
target_compile_definitions(konsul-edge PRIVATE KONSUL_VERSION="${PROJECT_VERSION}")
set_target_properties(konsul-edge PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
if(KONSUL_STATIC)
  # For size: mold 1.10 removes no unused code on ARMv7, and glibc rejects its packed relocations.
  target_link_options(konsul-edge PRIVATE -fuse-ld=lld LINKER:-O2,-z,pack-relative-relocs)
  # These are also in libraries, whose batches would bring most of a server with them.
  target_sources(konsul-edge PRIVATE ../agent/logger.cc ../node/fetch.cc ../../core/cluster/metrics_text.cc
                                     ../../core/telemetry/channel.cc ../../core/telemetry/otlp.cc)
  # Registrations and checks are the largest part, and speed matters little there.
  file(GLOB agent CONFIGURE_DEPENDS ../../core/agent/*.cc)
  list(FILTER agent EXCLUDE REGEX "_test\\.cc$")
  konsul_batches(agent konsul-edge ${agent})
  target_sources(konsul-edge PRIVATE ${agent})
  target_compile_options(konsul-edge PRIVATE -Oz)
else()
  konsul_compile(konsul-edge)
endif()
