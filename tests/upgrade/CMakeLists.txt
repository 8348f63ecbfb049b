# A build tree survives upgrades of the packages that it was built with.
if(KONSUL_TESTS AND KONSUL_PCH)
  add_test(NAME upgrade COMMAND ${KONSUL_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/test_upgrade.py
                                ${CMAKE_CXX_COMPILER})
endif()
