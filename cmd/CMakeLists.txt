# The mains and what only they use, one subdirectory each.
foreach(part flags results addresses client keys node cloud agent konsul edge konsul-edge konsul-identity konsulctl konsul-sim konsul-chaos packages)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
