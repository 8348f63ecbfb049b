konsul_library()
# Every program that links this library calls these functions through spy.cc.
foreach(function mdb_cursor_get mdb_cursor_open mdb_dbi_open mdb_del mdb_drop mdb_env_create mdb_env_info
                 mdb_env_open mdb_env_set_assert mdb_env_set_mapsize mdb_env_set_maxdbs mdb_env_set_maxreaders
                 mdb_env_stat mdb_get mdb_put mdb_stat mdb_txn_begin mdb_txn_commit mdb_txn_renew
                 memfd_create symlink)
  target_link_options(sim_trials_storage_lmdb INTERFACE LINKER:--wrap=${function})
endforeach()
# GNU ld reads each archive once, and the callers may come later.
target_link_options(sim_trials_storage_lmdb INTERFACE LINKER:--undefined=__wrap_mdb_get)
