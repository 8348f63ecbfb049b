konsul_library(DEPS PkgConfig::MPACK)
konsul_knows_source(consul_state_test.cc)
