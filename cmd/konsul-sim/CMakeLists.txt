# Everything but main, for tests.
add_library(konsul_sim_commands STATIC bundle.cc common.cc coverage.cc crash_images_command.cc divergence.cc explicit.cc gossip_command.cc replay_command.cc run_command.cc search.cc
  search_command.cc search_worker.cc share.cc shrink.cc shrink_changes.cc shrink_command.cc shrink_faults.cc shrink_variants.cc shrink_operations.cc trial.cc mutants_command.cc)
konsul_compile(konsul_sim_commands)
target_link_libraries(konsul_sim_commands PUBLIC cmd_flags sim_cluster sim_gossip sim_images sim_mutants sim_report sim_scenarios)
add_executable(konsul-sim main.cc trials_command.cc)
konsul_compile(konsul-sim)
target_link_libraries(konsul-sim PRIVATE konsul_sim_commands
  sim_trials_acl sim_trials_agent sim_trials_catalog sim_trials_federation sim_trials_gossip sim_trials_raft sim_trials_server sim_trials_state sim_trials_storage)
set_target_properties(konsul-sim PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
