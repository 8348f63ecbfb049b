# The Kubernetes operator, against a real API server.
if(KONSUL_TESTS AND TARGET konsul)
  konsul_script_tests(operator)
  get_property(tests DIRECTORY PROPERTY TESTS)
  set_tests_properties(${tests} PROPERTIES TIMEOUT 1800)
  set_tests_properties(operator.scaling PROPERTIES COST 600)  # the longest starts first
endif()
