"""Catalog, health, session and agent endpoints."""

from collections.abc import Callable, Sequence
from typing import Any, Literal, cast

from . import types
from ._core import Core
from ._errors import Unavailable
from ._http import Params, Request, Response, encode, escape
from ._watch import AsyncWatch


async def read(core: Core, path: str, params: Params) -> Any:
    return (await core.send(Request("GET", path, params))).json()


class AsyncCatalog:
    """Nodes and services. `filter` is a filter expression. With `stale`, a read needs no leader."""

    def __init__(self, core: Core) -> None:
        """@private"""
        self._core = core

    async def services(self, *, stale: bool = False) -> dict[str, list[str]]:
        """Returns the name and tags of each service."""
        return dict(await read(self._core, "/v1/catalog/services", {"stale": stale}))

    async def service(self, name: str, *, filter: str | None = None,
                      stale: bool = False) -> list[types.ServiceNode]:
        """Returns the instances of a service, healthy or not."""
        path = f"/v1/catalog/service/{escape(name)}"
        return list(await read(self._core, path, {"filter": filter, "stale": stale}))

    async def nodes(self, *, filter: str | None = None, stale: bool = False) -> list[types.Node]:
        """Returns the nodes."""
        return list(await read(self._core, "/v1/catalog/nodes", {"filter": filter, "stale": stale}))

    async def register(self, entry: types.RegisterRequest) -> None:
        """Registers an external node, with a service and checks if given."""
        await self._core.send(Request("PUT", "/v1/catalog/register", body=encode(entry)))

    async def deregister(self, entry: types.DeregisterRequest) -> None:
        """Removes a service or check, or the whole node if neither is given."""
        await self._core.send(Request("PUT", "/v1/catalog/deregister", body=encode(entry)))


class AsyncHealth:
    """Service instances with their checks."""

    def __init__(self, core: Core) -> None:
        """@private"""
        self._core = core

    async def service(self, name: str, *, passing: bool = False, tags: Sequence[str] = (),
                      filter: str | None = None, stale: bool = False) -> list[types.Instance]:
        """Returns the instances that have all `tags`; with `passing`, only the healthy ones."""
        params: Params = {"passing": passing, "tag": tags, "filter": filter, "stale": stale}
        return list(await read(self._core, f"/v1/health/service/{escape(name)}", params))

    def watch_service(self, name: str, *, passing: bool = False, tags: Sequence[str] = (),
                      filter: str | None = None, cursor: int = 0, wait: float = 30,
                      on_error: Callable[[Unavailable], object] | None = None,
                      ) -> AsyncWatch[list[types.Instance]]:
        """Watches the result of `service`. The other options are those of `kv.watch_key`."""
        params: Params = {"passing": passing, "tag": tags, "filter": filter}
        request = Request("GET", f"/v1/health/service/{escape(name)}", params)
        return AsyncWatch(self._core, request, Response.json, cursor, wait, on_error)


class AsyncSessions:
    """Sessions. A lock manages its own session and needs none of these methods."""

    def __init__(self, core: Core) -> None:
        """@private"""
        self._core = core

    async def create(self, session: types.SessionRequest) -> str:
        """Creates a session and returns its ID."""
        # A duplicate is harmless only if it expires, which a TTL of "0s" does not.
        expires = any(digit in str(session.get("TTL")) for digit in "123456789")
        request = Request("PUT", "/v1/session/create", {}, encode(session), idempotent=expires)
        return str((await self._core.send(request)).json()["ID"])

    async def info(self, id: str) -> types.Session | None:
        """Returns the session, or None if it has ended."""
        return next(iter(await read(self._core, f"/v1/session/info/{escape(id)}", {}) or []), None)

    async def renew(self, id: str) -> types.Session | None:
        """Restarts the TTL. Returns the session, or None if it has ended."""
        request = Request("PUT", f"/v1/session/renew/{escape(id)}", accept=[404], idempotent=True)
        response = await self._core.send(request)
        return cast(types.Session, response.json()[0]) if response.status == 200 else None

    async def destroy(self, id: str) -> None:
        """Ends the session and frees its locks after its lock delay."""
        await self._core.send(Request("PUT", f"/v1/session/destroy/{escape(id)}", idempotent=True))


class AsyncAgent:
    """Services of the client's current agent.

    After a failover, these methods reach another agent. The client's `register` handles that case.
    """

    def __init__(self, core: Core) -> None:
        """@private"""
        self._core = core

    async def register(self, service: types.ServiceDefinition) -> None:
        """Registers a service and its checks."""
        await self._put("service/register", encode(service))

    async def deregister(self, id: str) -> None:
        """Removes a service and its checks."""
        await self._put(f"service/deregister/{escape(id)}")

    async def update_ttl(self, check_id: str, status: Literal["passing", "warning", "critical"] = "passing",
                         output: str = "") -> None:
        """Sets the status of a TTL check and restarts its TTL."""
        await self._put(f"check/update/{escape(check_id)}", encode({"Status": status, "Output": output}))

    async def _put(self, path: str, body: bytes = b"") -> None:
        await self._core.send(Request("PUT", f"/v1/agent/{path}", body=body, idempotent=True))
