find_package(spdlog REQUIRED)
konsul_library(DEPS Boost::json PkgConfig::YAMLCPP re2)
if(KONSUL_STATIC)
  # Debian has no archives of spdlog and fmt.
  target_compile_definitions(cmd_agent PUBLIC SPDLOG_FMT_EXTERNAL FMT_HEADER_ONLY)
else()
  target_link_libraries(cmd_agent PUBLIC spdlog::spdlog)
endif()
konsul_knows_source(consul_keys_test.cc)
