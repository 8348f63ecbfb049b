"""The KV store."""

import builtins
from collections.abc import Callable, Sequence

from . import types
from ._core import Core
from ._entries import (
    KVEntry,
    KVOp,
    all_entries,
    as_bytes,
    decode_entry,
    encode_op,
    found,
    kv_path,
    one_entry,
    read_key,
    read_prefix,
)
from ._errors import TxnError, Unavailable
from ._http import Params, Request, encode
from ._watch import AsyncWatch


class AsyncKV:
    """The KV store. A str value is stored as UTF-8. With `stale`, a read needs no leader.

    A write raises `OutcomeUnknown` if it was sent and its response was lost.
    """

    def __init__(self, core: Core) -> None:
        """@private"""
        self._core = core

    async def get(self, key: str, *, stale: bool = False) -> KVEntry | None:
        """Returns the entry, or None if the key is missing."""
        return one_entry(await self._core.send(read_key(key, {"stale": stale})))

    async def list(self, prefix: str, *, stale: bool = False) -> builtins.list[KVEntry]:
        """Returns the entries with this prefix, sorted by key."""
        return all_entries(await self._core.send(read_prefix(prefix, {"recurse": True, "stale": stale})))

    async def keys(self, prefix: str, *, separator: str | None = None,
                   stale: bool = False) -> builtins.list[str]:
        """Returns the keys with this prefix, each up to the next `separator`."""
        request = read_prefix(prefix, {"keys": True, "separator": separator, "stale": stale})
        response = await self._core.send(request)
        return [*response.json()] if found(response) else []

    async def put(self, key: str, value: bytes | str, *, flags: int = 0) -> None:
        """Sets a key."""
        await self._write("PUT", key, {"flags": flags}, value)

    async def cas(self, key: str, value: bytes | str, index: int, *, flags: int = 0) -> bool:
        """Sets a key if its `modify_index` is `index`. Index 0 requires a missing key."""
        return await self._write("PUT", key, {"flags": flags, "cas": str(index)}, value)

    async def delete(self, key: str) -> None:
        """Deletes a key. A missing key is not an error."""
        await self._write("DELETE", key, {})

    async def delete_cas(self, key: str, index: int) -> bool:
        """Deletes a key if its `modify_index` is `index`."""
        return await self._write("DELETE", key, {"cas": str(index)})

    async def delete_tree(self, prefix: str) -> None:
        """Deletes all keys with this prefix, which must not be empty."""
        await self._write("DELETE", prefix, {"recurse": True})

    async def txn(self, ops: Sequence[KVOp]) -> builtins.list[KVEntry]:
        """Applies all operations, or none and raises `TxnError`.

        Returns the entries that they read or wrote; only the `get` verbs return values. The list is empty
        if the transaction was committed but its results exceed the server's size limit.
        """
        read_only = all(op.verb.startswith(("get", "check")) for op in ops)
        body = encode([encode_op(op) for op in ops])
        response = await self._core.send(Request("PUT", "/v1/txn", {}, body, [409], idempotent=read_only))
        reply: types.TxnReply = response.json()
        if response.status == 409:
            raise TxnError(reply["Errors"] or [])
        return [decode_entry(each["KV"]) for each in reply["Results"] or []]

    def watch_key(self, key: str, *, cursor: int = 0, wait: float = 30,
                  on_error: Callable[[Unavailable], object] | None = None) -> AsyncWatch[KVEntry | None]:
        """Watches a key. With cursor 0, the first event is the current state. `wait` limits each query.

        `on_error` is called with each failure that the watch retries. It runs on the client's event loop,
        so it must not block or call the client.
        """
        return AsyncWatch(self._core, read_key(key, {}), one_entry, cursor, wait, on_error)

    def watch_prefix(self, prefix: str, *, cursor: int = 0, wait: float = 30,
                     on_error: Callable[[Unavailable], object] | None = None,
                     ) -> AsyncWatch[builtins.list[KVEntry]]:
        """Watches all keys with this prefix. The options are those of `watch_key`."""
        request = read_prefix(prefix, {"recurse": True})
        return AsyncWatch(self._core, request, all_entries, cursor, wait, on_error)

    async def _write(self, method: str, key: str, params: Params, value: bytes | str = b"") -> bool:
        response = await self._core.send(Request(method, kv_path(key), params, as_bytes(value)))
        return response.json() is True
