"""Confirms the locks of a transaction whose response may be that of an earlier attempt. No I/O.

The Idempotent-Replayed header is not relied on, because servers of version 1.0 do not send it.
"""

import json
from typing import Any

from ._http import Params, Request, Response, encode


def _folded(fields: dict[str, Any] | None) -> dict[str, Any]:
    """The API ignores the case of field names."""
    return {name.lower(): value for name, value in (fields or {}).items()}


def lock_check(request: Request) -> Request | None:
    """A consistent read of the locks that a committed transaction has acquired and not given up again."""
    if request.path != "/v1/txn":
        return None
    sessions: dict[str, str] = {}
    namespace = ""
    for each in json.loads(request.body.decode(errors="replace")) or []:
        op = _folded(_folded(each).get("kv"))
        verb, key = op.get("verb"), op.get("key") or ""
        namespace = namespace or op.get("namespace") or ""
        if verb == "lock":
            sessions[key] = op["session"]
        elif verb in ("unlock", "delete", "delete-cas"):
            sessions.pop(key, None)
        elif verb == "delete-tree":
            sessions = {name: session for name, session in sessions.items() if not name.startswith(key)}
    if not sessions:
        return None
    checks = [{"KV": {"Verb": "check-session", "Key": key, "Session": session, "Namespace": namespace}}
              for key, session in sessions.items()]
    params: Params = {**request.params, "stale": None, "consistent": True}
    return Request("PUT", "/v1/txn", params, encode(checks), [409], idempotent=True, timeout=request.timeout)


def _acquisitions(response: Response) -> dict[str, tuple[int, int]]:
    entries = [each["KV"] for each in response.json()["Results"] or [] if each.get("KV")]
    return {entry["Key"]: (entry["CreateIndex"], entry["LockIndex"]) for entry in entries}


def still_held(write: Response, check: Response) -> bool:
    """False also if a session has acquired its key again, because it then has another fencing token."""
    reported = _acquisitions(write)
    return check.status == 200 and all(
        reported.get(key, current) == current for key, current in _acquisitions(check).items())
