# The rules of the folders and of style, as tests; each finds planted violations of its own first.
if(KONSUL_TESTS)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  set(checks ${CMAKE_CURRENT_SOURCE_DIR})
  add_test(NAME layering.selftest COMMAND Python3::Interpreter ${checks}/selftest.py ${CMAKE_CXX_COMPILER})
  add_test(NAME layering.includes COMMAND Python3::Interpreter ${checks}/check_includes.py)
  add_test(NAME layering.symbols
           COMMAND Python3::Interpreter ${checks}/check_symbols.py ${CMAKE_BINARY_DIR})
  add_test(NAME layering.tidy COMMAND Python3::Interpreter ${checks}/check_tidy.py)
  find_program(KONSUL_CLANG_FORMAT clang-format-19)
  if(KONSUL_CLANG_FORMAT)
    add_test(NAME layering.format
             COMMAND Python3::Interpreter ${checks}/check_format.py ${KONSUL_CLANG_FORMAT})
  endif()
endif()
set_property(DIRECTORY PROPERTY LABELS lint)
