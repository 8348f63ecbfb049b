# Built with and without the tests: people measure their machines with it.
add_library(tests_bench STATIC
  attack.cc bench_world.cc bulk.cc burn.cc catch_up.cc command.cc failover.cc greedy.cc history.cc
  kv_bench.cc load.cc own_cluster.cc parked.cc private_network.cc process.cc progress.cc
  server_api.cc services.cc siege.cc siege_verdict.cc statistics.cc strangers.cc verify.cc watch.cc)
konsul_compile(tests_bench)
target_link_libraries(tests_bench PUBLIC cmd_client cmd_flags net_http net_reactor net_rpc)

add_executable(konsul-bench main.cc agents_command.cc bulk_command.cc catch_up_command.cc failover_command.cc
               edge_commands.cc greedy_command.cc kv_command.cc load_command.cc services_command.cc
               siege_command.cc steady_command.cc verify_command.cc watch_command.cc)
konsul_compile(konsul-bench)
target_link_libraries(konsul-bench PRIVATE tests_bench cmd_edge net_forward net_gossip net_tls)
set_target_properties(konsul-bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

add_executable(linearizability-bench linearizability_bench.cc)
konsul_compile(linearizability-bench)
target_link_libraries(linearizability-bench PRIVATE cmd_flags sim_checkers)
set_target_properties(linearizability-bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

if(KONSUL_TESTS)
  konsul_test(tests_bench_test SRCS history_test.cc siege_verdict_test.cc statistics_test.cc DEPS tests_bench)
  konsul_script_tests(bench SMOKE fleet results)
endif()
