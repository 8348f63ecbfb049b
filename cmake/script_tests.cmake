# A Python with the libraries that the tests import; `.ci/install-tools python` makes it.
set(KONSUL_PYTHON ${CMAKE_SOURCE_DIR}/build/tools/bin/test-python)

# konsul_script_tests(<phase> [SMOKE <name>...]): each test_NAME.py of the current folder becomes the
# test <phase>.NAME, labelled with the phase of tests/run-all.sh that runs it. A script that skips any
# of its cases is reported as skipped.
function(konsul_script_tests phase)
  cmake_parse_arguments(ARG "" "" SMOKE ${ARGN})
  set(environment KONSUL_BIN=${CMAKE_BINARY_DIR}/bin KONSUL_PACKAGES=${CMAKE_BINARY_DIR}/packages
      PYTHONPATH=${CMAKE_SOURCE_DIR}/tests/cluster PYTHONDONTWRITEBYTECODE=1 PYTHONUNBUFFERED=1)
  file(GLOB scripts CONFIGURE_DEPENDS test_*.py)
  foreach(script ${scripts})
    string(REGEX REPLACE ".*/test_(.*)\\.py" "\\1" name ${script})
    set(label ${phase})
    if(name IN_LIST ARG_SMOKE)
      set(label smoke)
    endif()
    add_test(NAME ${phase}.${name} COMMAND ${KONSUL_PYTHON} ${script})
    set_tests_properties(${phase}.${name} PROPERTIES LABELS ${label} TIMEOUT 400
      ENVIRONMENT "${environment}" SKIP_REGULAR_EXPRESSION "OK .skipped=[0-9]+.\n$")
  endforeach()
endfunction()
