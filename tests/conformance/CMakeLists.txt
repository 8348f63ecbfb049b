# Comparisons with Consul. Without $CONSUL, the tables are compared with its recorded responses.
if(KONSUL_TESTS AND TARGET konsul)
  konsul_script_tests(conformance SMOKE tables)
  set_tests_properties(conformance.tables PROPERTIES COST 30)
endif()
