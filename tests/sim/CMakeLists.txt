# Whole simulated clusters: the same seed gives the same run in two processes, and planted bugs are
# found. The scripts beside take konsul-sim binaries of other builds; .ci/run and people call them.
if(KONSUL_TESTS AND TARGET konsul-sim)
  konsul_test(simulator_test SRCS determinism_test.cc runner_test.cc schedule_test.cc bundle_test.cc
    composition_test.cc regression_test.cc script_test.cc search_test.cc shrink_test.cc
    DEPS konsul_sim_commands PROPERTIES COST 10)  # the longest unit tests start first
  add_dependencies(simulator_test konsul-sim)
  konsul_knows_source(regression_test.cc)
  target_compile_definitions(simulator_test PRIVATE KONSUL_SIM_BINARY="$<TARGET_FILE:konsul-sim>")
  # A program of its own, because it replaces operator new.
  konsul_test(journal_test SRCS journal_test.cc DEPS sim storage/journal)
  konsul_test(operation_cost_test SRCS operation_cost_test.cc DEPS cmd/node sim net/http)
  if(KONSUL_SANITIZE)
    target_compile_definitions(operation_cost_test PRIVATE KONSUL_SANITIZED)
  endif()
  add_test(NAME simulator_determinism
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/determinism.sh 2 $<TARGET_FILE:konsul-sim>)
  add_test(NAME simulator_crash_images COMMAND konsul-sim crash-images --bound 256)
  set_tests_properties(simulator_crash_images PROPERTIES TIMEOUT 300)
  add_test(NAME simulator_picture
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/picture.sh $<TARGET_FILE:konsul-sim>)
  set_tests_properties(simulator_picture PROPERTIES LABELS clients SKIP_RETURN_CODE 77 TIMEOUT 120)
endif()
