"""Client for Konsul: failover, safe retries, watches, locks, registration and login.

Start with `Client`, or `AsyncClient` for asyncio. Both have the same methods. All durations are in seconds.
`konsul.types` has the JSON objects of the HTTP API as typed dictionaries.
"""

from . import types
from ._catalog import AsyncAgent, AsyncCatalog, AsyncHealth, AsyncSessions
from ._client import AsyncClient
from ._config import TLS, Login
from ._entries import KVEntry, KVOp
from ._errors import (
    APIError,
    Closed,
    KonsulError,
    LockLost,
    OutcomeUnknown,
    PermissionDenied,
    TxnError,
    Unavailable,
)
from ._http import Response, escape
from ._kv import AsyncKV
from ._lock import AsyncLock
from ._registration import AsyncRegistration
from ._sync import KV, Agent, Catalog, Client, Health, Lock, Registration, Sessions, Watch
from ._watch import AsyncWatch, Event

__all__ = [
    "Client", "KV", "Catalog", "Health", "Sessions", "Agent", "Watch", "Lock", "Registration",
    "AsyncClient", "AsyncKV", "AsyncCatalog", "AsyncHealth", "AsyncSessions", "AsyncAgent", "AsyncWatch",
    "AsyncLock", "AsyncRegistration",
    "TLS", "Login", "KVEntry", "KVOp", "Event", "Response", "escape", "types",
    "KonsulError", "APIError", "PermissionDenied", "Unavailable", "OutcomeUnknown", "TxnError", "LockLost",
    "Closed",
]
