# The rules of the folders and of style, as tests; each finds planted violations of its own first.
if(KONSUL_TESTS)
  set(checks ${CMAKE_CURRENT_SOURCE_DIR})
  add_test(NAME layering.selftest COMMAND ${KONSUL_PYTHON} ${checks}/selftest.py ${CMAKE_CXX_COMPILER})
  add_test(NAME layering.includes COMMAND ${KONSUL_PYTHON} ${checks}/check_includes.py)
  add_test(NAME layering.symbols
           COMMAND ${KONSUL_PYTHON} ${checks}/check_symbols.py ${CMAKE_BINARY_DIR})
  add_test(NAME layering.tidy COMMAND ${KONSUL_PYTHON} ${checks}/check_tidy.py)
  find_program(KONSUL_CLANG_FORMAT clang-format-22)
  if(KONSUL_CLANG_FORMAT)
    add_test(NAME layering.format
             COMMAND ${KONSUL_PYTHON} ${checks}/check_format.py ${KONSUL_CLANG_FORMAT})
  endif()
endif()
set_property(DIRECTORY PROPERTY LABELS lint)
