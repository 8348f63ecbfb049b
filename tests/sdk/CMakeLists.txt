# The SDKs, installed from their packages, against a real cluster.
if(KONSUL_TESTS AND TARGET konsul)
  konsul_script_tests(sdk)
  # It starts Backstage nine times, which is slow on a busy machine.
  set_tests_properties(sdk.backstage PROPERTIES TIMEOUT 900)
endif()
