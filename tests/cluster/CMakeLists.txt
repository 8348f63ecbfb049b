# Real processes on loopback. Each file is one test; harness.py tells how they are made.
if(KONSUL_TESTS AND TARGET konsul)
  # Short ones, for most features.
  konsul_script_tests(cluster SMOKE acl acl_matrix agent auto_config autopilot basics blocking browse chain cli config_entries configuration datacenters discovery
                      divergence dns forwarding gossip http2 idempotency intentions lock mesh_ca namespace_matrix namespaces operations_page proxy quotas released roles saml secret_prefixes segments secure sidecars snapshot stream stress
                      oidc tls_checks chaos_schema ui_serving versions websocket
                      apply_example consul_inputs graphql_basics schemas_basics assistants references wrong_types shown_fields)
  set_tests_properties(cluster.upgrade PROPERTIES LABELS upgrades)
  # The experiments have objectives for the failover time.
  set_tests_properties(cluster.chaos_experiments PROPERTIES RUN_SERIAL ON TIMEOUT 1200)
  # Long tests start first, also in a fresh build, where ctest has no timings yet.
  set_tests_properties(cluster.acl cluster.gossip cluster.divergence PROPERTIES COST 40)
  set_tests_properties(cluster.autopilot cluster.basics cluster.cli cluster.configuration cluster.dns cluster.forwarding
                       cluster.lock cluster.operations_page cluster.ui_serving cluster.websocket PROPERTIES COST 20)
  set_tests_properties(cluster.credentials cluster.tls cluster.dr cluster.federation cluster.replication cluster.replacement PROPERTIES COST 180)
endif()
