# Unmodified lock holders under partitions, slow disks and clones, in network namespaces.
if(KONSUL_TESTS AND TARGET konsul)
  konsul_script_tests(holders)
  get_property(tests DIRECTORY PROPERTY TESTS)
  set_tests_properties(${tests} PROPERTIES TIMEOUT 1200)
endif()
