"""The client."""

import math
from collections.abc import Collection, Sequence
from typing import Self

from . import types
from ._catalog import AsyncAgent, AsyncCatalog, AsyncHealth, AsyncSessions
from ._config import TLS, Login, agent_urls, static_token, variable
from ._core import Core
from ._entries import KVEntry
from ._http import Params, Request, Response, encode
from ._kv import AsyncKV
from ._lock import AsyncLock
from ._registration import AsyncRegistration


class AsyncClient:
    """A client that fails over between agents. Close it, or use it as a context manager."""

    def __init__(self, addresses: str | Sequence[str] | None = None, *, token: str | None = None,
                 login: Login | None = None, namespace: str | None = None, datacenter: str | None = None,
                 tls: TLS | None = None, timeout: float = 15, retry_for: float = 30,
                 exactly_once: bool = False) -> None:
        """Creates a client without connecting. Variables have the prefix `KONSUL_` or `CONSUL_`.

        - `addresses`: agents, as a list or separated by commas. Default: `HTTP_ADDR`, or 127.0.0.1:8500.
        - `token`: the ACL token. Default: `HTTP_TOKEN`, or the content of `HTTP_TOKEN_FILE`.
        - `login`: obtains and renews tokens with an auth method instead.
        - `namespace`: default `NAMESPACE`, or the token's namespace.
        - `datacenter`: default the agent's datacenter.
        - `tls`: certificates for `https://` addresses. With it, addresses without a scheme use HTTPS.
        - `timeout`: the limit for one attempt.
        - `retry_for`: no attempt starts after this time, but each agent is tried at least once.
        - `exactly_once`: retries KV writes, transactions, new sessions and events with an `Idempotency-Key`.
          Consul and older servers ignore the key, and could apply a write twice.
        """
        if token and login:
            raise ValueError("set either token or login")
        if not (0 < timeout < math.inf and retry_for >= 0):
            raise ValueError("timeout must be positive, and retry_for must not be negative")
        namespace = variable("NAMESPACE") if namespace is None else namespace
        self._core = Core(agent_urls(addresses, tls is not None), "" if login else static_token(token), login,
                          {"ns": namespace or None, "dc": datacenter or None}, tls or TLS(), timeout,
                          retry_for, exactly_once)

    @property
    def kv(self) -> AsyncKV:
        """Keys, transactions and their watches."""
        return AsyncKV(self._core)

    @property
    def catalog(self) -> AsyncCatalog:
        """Nodes and services."""
        return AsyncCatalog(self._core)

    @property
    def health(self) -> AsyncHealth:
        """Service instances with their checks, and their watches."""
        return AsyncHealth(self._core)

    @property
    def session(self) -> AsyncSessions:
        """Sessions."""
        return AsyncSessions(self._core)

    @property
    def agent(self) -> AsyncAgent:
        """Services of the current agent."""
        return AsyncAgent(self._core)

    def lock(self, key: str, value: bytes | str = b"", *, ttl: float = 15,
             lock_delay: float = 15) -> AsyncLock:
        """Returns a lock that is not yet acquired. `konsulctl lock P` uses the key `P/.lock`.

        If the holder crashes, the next one acquires the lock after `ttl` plus `lock_delay`.
        """
        return AsyncLock(self._core, key, value, ttl, lock_delay)

    def campaign(self, key: str, value: bytes | str, *, ttl: float = 15, lock_delay: float = 15) -> AsyncLock:
        """Returns a candidate for a leader election. It leads while it holds this lock."""
        return self.lock(key, value, ttl=ttl, lock_delay=lock_delay)

    async def leader(self, key: str) -> KVEntry | None:
        """Returns the entry with the leader's value, or None without a leader."""
        entry = await self.kv.get(key)
        return entry if entry and entry.session else None

    def register(self, service: types.ServiceDefinition, *, ttl: float = 15,
                 deregister_after: float = 60) -> AsyncRegistration:
        """Returns a self-renewing registration. Use it as a context manager, or call its `start`.

        If the process crashes, the service turns critical after `ttl` and is removed `deregister_after`
        later. With several agents, the service needs an `Address`.
        """
        return AsyncRegistration(self._core, service, ttl, deregister_after)

    async def request(self, method: str, path: str, *, params: Params | None = None, body: bytes = b"",
                      json: object = None, accept: Collection[int] = (), idempotent: bool = False,
                      timeout: float | None = None) -> Response:
        """Calls any endpoint, with the client's token, failover and errors.

        - `path`: such as `"/v1/acl/policy/name/" + konsul.escape(name)`.
        - `params`: the query. None and False omit a parameter.
        - `body` or `json`: the request body, as bytes or as a value to encode.
        - `accept`: statuses besides 2xx that return a response instead of raising an error.
        - `idempotent`: retries a write even if it may have been applied.
        - `timeout`: replaces the client's, such as for a blocking query.
        """
        body = body if json is None else encode(json)
        return await self._core.send(
            Request(method.upper(), path, params or {}, body, accept, idempotent, timeout))

    async def close(self) -> None:
        """Ends watches, releases locks, deregisters services, logs out and closes the connections."""
        await self._core.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.close()
