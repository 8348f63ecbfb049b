# Clients that people have, unchanged, on clusters of real processes.
if(KONSUL_TESTS AND TARGET konsul)
  konsul_script_tests(clients)
  # These mostly wait, for a minute or more: nothing is to wait for them in the end.
  set_tests_properties(clients.consul_api clients.eureka clients.patroni PROPERTIES COST 60)
  # The anomaly guide alone waits 100 s for its detector to learn.
  set_tests_properties(clients.guides PROPERTIES COST 400 TIMEOUT 900)
  # Our side of the comparison with Porcupine in test_chaos_results.py.
  add_executable(history-verdicts history_verdicts.cc)
  konsul_compile(history-verdicts)
  target_link_libraries(history-verdicts PRIVATE sim_checkers Boost::json)
  set_target_properties(history-verdicts PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
endif()
