# One suite, compiled once, and one program per world.
if(KONSUL_TESTS)
  file(GLOB suite CONFIGURE_DEPENDS *_contract.cc contract_world.cc contract_fixture.cc)
  add_library(contract_suite OBJECT ${suite})
  konsul_test_target(contract_suite core/env core/fiber)
  konsul_test(contract_real_test SRCS real_world.cc threaded_tls_test.cc DEPS contract_suite net/reactor net/tls)
  konsul_test(contract_sim_test SRCS sim_world.cc DEPS contract_suite sim net/faults)
  konsul_test(contract_tls_test SRCS tls_test.cc pki_test.cc DEPS sim net/tls net/rpc net/http_support)
endif()
