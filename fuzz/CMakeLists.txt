# libFuzzer targets, one per decoder of foreign or durable bytes. They fuzz with KONSUL_FUZZ (the
# preset "fuzz", run by fuzz/run.sh). In other builds each is a test that replays its corpus.
#
# konsul_fuzz_target(<name> SRCS ... DEPS <folder or library> ...)
#
# Makes the program <name>_fuzz from SRCS, which define LLVMFuzzerTestOneInput. Its seeds are the
# files of corpus/<name>: *.hex is text that build_corpus.cc describes and decodes, anything else is
# taken as it is. corpus/<name>.dict, when there, is its dictionary.
function(konsul_fuzz_target name)
  if(NOT KONSUL_FUZZ AND NOT KONSUL_TESTS)
    return()
  endif()
  cmake_parse_arguments(ARG "" "" "SRCS;DEPS" ${ARGN})
  list(TRANSFORM ARG_DEPS REPLACE "/" "_")
  add_executable(${name}_fuzz ${ARG_SRCS})
  konsul_precompile(${name}_fuzz)
  target_link_libraries(${name}_fuzz PRIVATE ${ARG_DEPS})
  if(KONSUL_FUZZ)
    target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
  else()
    target_link_libraries(${name}_fuzz PRIVATE fuzz_replay)
    add_test(NAME corpus.${name} COMMAND ${name}_fuzz corpus/${name})
    set_tests_properties(corpus.${name} PROPERTIES LABELS corpora TIMEOUT 300)
  endif()

  set(seeds ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
  set(built ${CMAKE_CURRENT_BINARY_DIR}/corpus/${name})
  file(GLOB seed_files CONFIGURE_DEPENDS ${seeds}/*)
  add_custom_command(OUTPUT ${built}.stamp
                     COMMAND fuzz_build_corpus ${built} ${seed_files}
                     COMMAND ${CMAKE_COMMAND} -E touch ${built}.stamp
                     DEPENDS fuzz_build_corpus ${seed_files})
  add_custom_target(${name}_fuzz_corpus ALL DEPENDS ${built}.stamp)
  add_dependencies(${name}_fuzz ${name}_fuzz_corpus)
  if(EXISTS ${seeds}.dict)
    configure_file(${seeds}.dict ${built}.dict COPYONLY)
  endif()
endfunction()

if(KONSUL_FUZZ OR KONSUL_TESTS)
  add_executable(fuzz_build_corpus build_corpus.cc)
  add_library(fuzz_replay STATIC replay.cc)
endif()

konsul_fuzz_target(rpc_frame SRCS rpc_frame_fuzz.cc DEPS net/rpc)
konsul_fuzz_target(gossip SRCS gossip_fuzz.cc DEPS net/gossip)
konsul_fuzz_target(dns SRCS dns_fuzz.cc DEPS core/dns_support net/http_support)
konsul_fuzz_target(http_parser SRCS http_parser_fuzz.cc DEPS net/http)
konsul_fuzz_target(http2 SRCS http2_fuzz.cc DEPS net/http2 net/http_support)
konsul_fuzz_target(wal_recovery SRCS wal_recovery_fuzz.cc DEPS storage/wal_support)
konsul_fuzz_target(snapshot_file SRCS snapshot_file_fuzz.cc DEPS storage/snapshot storage/wal_support)
konsul_fuzz_target(snapshot_archive SRCS snapshot_archive_fuzz.cc DEPS core/archive)
konsul_fuzz_target(command SRCS command_fuzz.cc DEPS core/features_support)
konsul_fuzz_target(txn_json SRCS txn_json_fuzz.cc DEPS core/features_support)
konsul_fuzz_target(definition SRCS definition_fuzz.cc DEPS core/agent)
konsul_fuzz_target(check_output SRCS check_output_fuzz.cc DEPS core/catalog)
konsul_fuzz_target(hcl SRCS hcl_fuzz.cc DEPS core/agent core/hcl)
konsul_fuzz_target(eureka SRCS eureka_fuzz.cc DEPS core/eureka)
konsul_fuzz_target(query SRCS query_fuzz.cc DEPS core/query)
konsul_fuzz_target(template SRCS template_fuzz.cc DEPS core/template)
konsul_fuzz_target(filter SRCS filter_fuzz.cc DEPS core/filter)
konsul_fuzz_target(raft_step SRCS raft_step_fuzz.cc DEPS core/raft_support)
konsul_fuzz_target(schedule SRCS schedule_fuzz.cc DEPS sim/cluster)
konsul_fuzz_target(consul_state SRCS consul_state_fuzz.cc DEPS core/snapshot)
konsul_fuzz_target(config_text SRCS config_text_fuzz.cc DEPS cmd/agent)
konsul_fuzz_target(audit_log SRCS audit_log_fuzz.cc DEPS cmd/konsulctl)
konsul_fuzz_target(policy SRCS policy_fuzz.cc DEPS core/policy)
konsul_fuzz_target(jwt SRCS jwt_fuzz.cc DEPS core/acl)
konsul_fuzz_target(join_token SRCS join_token_fuzz.cc DEPS cmd/agent)
