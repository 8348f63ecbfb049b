# What crosses folders, one subdirectory per concern; each owns its CMakeLists.txt.
foreach(concern contract cluster clients holders sdk conformance packages operator explore layering upgrade bench properties sim)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${concern}/CMakeLists.txt)
    add_subdirectory(${concern})
  endif()
endforeach()
