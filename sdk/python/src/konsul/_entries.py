"""KV entries and operations, with values as bytes instead of base64."""

import base64
import re
from dataclasses import dataclass, field
from typing import Literal

from . import types
from ._errors import APIError
from ._http import Params, Request, Response, escape


@dataclass(frozen=True)
class KVEntry:
    """A key and its value."""

    key: str
    value: bytes = field(repr=False)
    flags: int
    session: str | None
    """The session that holds the key's lock."""
    create_index: int
    modify_index: int
    lock_index: int


@dataclass(frozen=True)
class KVOp:
    """An operation of a transaction."""

    verb: Literal["set", "cas", "lock", "unlock", "get", "get-or-empty", "get-tree", "check-index",
                  "check-session", "check-not-exists", "delete", "delete-tree", "delete-cas"]
    key: str
    value: bytes | str = field(default=b"", repr=False)
    flags: int = 0
    index: int = 0
    """The expected `modify_index` for `cas`, `check-index` and `delete-cas`."""
    session: str = ""
    """The session for `lock`, `unlock` and `check-session`."""


def as_bytes(value: bytes | str) -> bytes:
    if not isinstance(value, bytes | str):
        raise TypeError(f"a value must be bytes or str, not {type(value).__name__}")
    return value.encode() if isinstance(value, str) else value


def encode_op(op: KVOp) -> types.TxnOp:
    if not op.key and op.verb == "delete-tree":
        raise ValueError("refusing to delete the empty prefix, which contains all keys")
    return {"KV": {"Verb": op.verb, "Key": op.key, "Value": base64.b64encode(as_bytes(op.value)).decode(),
                   "Flags": op.flags, "Index": op.index, "Session": op.session}}


def decode_entry(entry: types.KvEntry) -> KVEntry:
    return KVEntry(entry["Key"], base64.b64decode(entry["Value"] or ""), entry["Flags"],
                   entry.get("Session") or None, entry["CreateIndex"], entry["ModifyIndex"],
                   entry["LockIndex"])


def kv_path(key: str) -> str:
    return f"/v1/kv/{escape(key)}"


def read_key(key: str, params: Params) -> Request:
    # The agent redirects a missing "a/../b" to an existing "b".
    redirected = re.search(r"^/|//|(^|/)\.\.?(/|$)", key)
    return Request("GET", kv_path(key), params, accept=[301, 404] if redirected else [404])


def read_prefix(prefix: str, params: Params) -> Request:
    return read_key(prefix, params) if prefix else Request("GET", "/v1/kv/", params, accept=[404])


def found(response: Response) -> bool:
    # A 404 with a body is about something other than the key, such as a proxy's missing route.
    if response.status == 404 and response.body:
        raise APIError(404, response.body[:1000].decode(errors="replace").strip())
    return response.status not in (301, 404)


def all_entries(response: Response) -> list[KVEntry]:
    return [decode_entry(each) for each in response.json()] if found(response) else []


def one_entry(response: Response) -> KVEntry | None:
    return next(iter(all_entries(response)), None)
