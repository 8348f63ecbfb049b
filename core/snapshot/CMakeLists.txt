konsul_library(DEPS msgpuck)
konsul_knows_source(consul_state_test.cc)
