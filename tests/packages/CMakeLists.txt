# What people install.
if(KONSUL_TESTS AND TARGET konsul)
  foreach(kind DEB RPM)
    string(TOLOWER packages.${kind} name)
    add_test(NAME ${name} COMMAND ${KONSUL_PYTHON}
             ${CMAKE_CURRENT_SOURCE_DIR}/test_packages.py ${CMAKE_SOURCE_DIR}/build/dist ${kind})
    set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600
                         ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
  endforeach()
  foreach(name architectures chart container dist units)
    add_test(NAME packages.${name} COMMAND ${KONSUL_PYTHON}
             ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py ${CMAKE_SOURCE_DIR}/build/dist)
    set_tests_properties(packages.${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 1800
                         ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
  endforeach()
endif()
set_property(DIRECTORY PROPERTY LABELS packages)
