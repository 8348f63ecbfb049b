"""Takes a lock and writes a key only while it holds the lock."""

import konsul

with konsul.Client() as client, client.lock("examples/report/.lock") as lock:
    # An external resource must reject any token lower than the highest that it has seen.
    print(f"fencing token {lock.fencing_token}")
    lock.txn([konsul.KVOp("set", "examples/report/state", "done")])
