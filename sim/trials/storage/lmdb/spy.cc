#include "sim/trials/storage/lmdb/spy.h"

#include <cerrno>

namespace konsul::sim::storage {
namespace {

thread_local Spy* spy = nullptr;

int Error(absl::string_view function) {
  return spy != nullptr && spy->on_call ? spy->on_call(function) : 0;
}

template <typename T>
void Keep(T Spy::* member, T value) {
  if (spy != nullptr) spy->*member = value;
}

int SetErrno(int error) {
  errno = error;
  return -1;
}

}  // namespace

Spy::Spy() { spy = this; }
Spy::~Spy() { spy = nullptr; }

// `failure` is the result of a call that fails with `error`.
#define KONSUL_WRAP(name, parameters, arguments, before, failure) \
  extern "C" int __real_##name parameters;                        \
  extern "C" int __wrap_##name parameters {                       \
    before;                                                       \
    const int error = Error(#name);                               \
    return error != 0 ? (failure) : __real_##name arguments;      \
  }

KONSUL_WRAP(mdb_cursor_get, (MDB_cursor * c, MDB_val* k, MDB_val* v, MDB_cursor_op op),
            (c, k, v, op), , error)
KONSUL_WRAP(mdb_cursor_open, (MDB_txn * t, MDB_dbi d, MDB_cursor** c), (t, d, c), , error)
KONSUL_WRAP(mdb_dbi_open, (MDB_txn * t, const char* name, unsigned f, MDB_dbi* d), (t, name, f, d),
            , error)
KONSUL_WRAP(mdb_del, (MDB_txn * t, MDB_dbi d, MDB_val* k, MDB_val* v), (t, d, k, v), , error)
KONSUL_WRAP(mdb_drop, (MDB_txn * t, MDB_dbi d, int del), (t, d, del), , error)
KONSUL_WRAP(mdb_env_create, (MDB_env * *e), (e), , error)
KONSUL_WRAP(mdb_env_info, (MDB_env * e, MDB_envinfo* info), (e, info), , error)
KONSUL_WRAP(mdb_env_open, (MDB_env * e, const char* p, unsigned f, mdb_mode_t m), (e, p, f, m),
            (Keep(&Spy::env, e), Keep(&Spy::path, p)), error)
KONSUL_WRAP(mdb_env_set_assert, (MDB_env * e, MDB_assert_func* f), (e, f), Keep(&Spy::on_assert, f),
            error)
KONSUL_WRAP(mdb_env_set_mapsize, (MDB_env * e, size_t n), (e, n), Keep(&Spy::map_bytes, n), error)
KONSUL_WRAP(mdb_env_set_maxdbs, (MDB_env * e, MDB_dbi n), (e, n), , error)
KONSUL_WRAP(mdb_env_set_maxreaders, (MDB_env * e, unsigned n), (e, n), , error)
KONSUL_WRAP(mdb_env_stat, (MDB_env * e, MDB_stat* s), (e, s), , error)
KONSUL_WRAP(mdb_get, (MDB_txn * t, MDB_dbi d, MDB_val* k, MDB_val* v), (t, d, k, v), , error)
KONSUL_WRAP(mdb_put, (MDB_txn * t, MDB_dbi d, MDB_val* k, MDB_val* v, unsigned f), (t, d, k, v, f),
            , error)
KONSUL_WRAP(mdb_stat, (MDB_txn * t, MDB_dbi d, MDB_stat* s), (t, d, s), , error)
KONSUL_WRAP(mdb_txn_begin, (MDB_env * e, MDB_txn* p, unsigned f, MDB_txn** t), (e, p, f, t), ,
            error)
// A failed commit ends the transaction, too.
KONSUL_WRAP(mdb_txn_commit, (MDB_txn * t), (t), , (mdb_txn_abort(t), error))
KONSUL_WRAP(mdb_txn_renew, (MDB_txn * t), (t), , error)
KONSUL_WRAP(memfd_create, (const char* name, unsigned f), (name, f), , SetErrno(error))
KONSUL_WRAP(symlink, (const char* target, const char* p), (target, p), , SetErrno(error))

}  // namespace konsul::sim::storage
