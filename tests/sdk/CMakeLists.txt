# The SDKs, installed from their packages, against a real cluster.
if(KONSUL_TESTS AND TARGET konsul)
  konsul_script_tests(sdk)
endif()
