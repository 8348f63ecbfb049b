konsul_library(TEST_DEPS PkgConfig::YAMLCPP core/features_support core/state_support
               net/http_support sim/rig storage/wal_support)
konsul_knows_source(${CMAKE_SOURCE_DIR}/tests/support/net/api/openapi.cc openapi_test.cc)
