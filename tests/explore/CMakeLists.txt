# Every state that a few servers can reach: tests/support/core/raft/explore.h for scopes of any size.
if(KONSUL_TESTS)
  add_executable(raft_explore main.cc)
  konsul_compile(raft_explore)
  target_link_libraries(raft_explore PRIVATE core_raft_support)
endif()
