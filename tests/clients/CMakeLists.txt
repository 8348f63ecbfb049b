# Clients that people have, unchanged, on clusters of real processes.
if(KONSUL_TESTS AND TARGET konsul)
  konsul_script_tests(clients)
  # These mostly wait, for a minute or more: nothing is to wait for them in the end.
  set_tests_properties(clients.consul_api clients.eureka clients.patroni PROPERTIES COST 60)
endif()
