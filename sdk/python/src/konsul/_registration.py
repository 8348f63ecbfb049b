"""A service registration that renews itself and moves between agents."""

import asyncio
import contextlib
import logging
import math
from dataclasses import replace
from time import monotonic
from typing import Any, Self

from . import types
from ._core import Backoff, Core
from ._errors import TRANSIENT, OutcomeUnknown
from ._http import Request, duration, encode, escape
from ._job import Job

log = logging.getLogger("konsul")


class AsyncRegistration:
    """A service with a TTL check that is renewed in the background.

    As a context manager, it registers on entry and deregisters on exit.
    """

    def __init__(self, core: Core, service: types.ServiceDefinition, ttl: float,
                 deregister_after: float) -> None:
        """@private"""
        if ttl <= 0:
            raise ValueError("ttl must be positive")
        if len(core.urls) > 1 and not service.get("Address"):
            raise ValueError("with several agents, the service needs an Address")
        service_id = service.get("ID") or service["Name"]
        check_id = f"service:{service_id}:ttl"
        check = {"CheckID": check_id, "Name": "Heartbeat", "TTL": duration(ttl), "Status": "passing",
                 "DeregisterCriticalServiceAfter": duration(deregister_after)}
        body: dict[str, Any] = {**service, "Checks": [*(service.get("Checks") or []), check]}
        namespace = body.get("Namespace")
        self._register = Request("PUT", "/v1/agent/service/register", {"ns": namespace} if namespace else {},
                                 encode(body), timeout=min(core.timeout, ttl / 4))
        self._update = replace(self._register, path=f"/v1/agent/check/update/{escape(check_id)}",
                               body=encode({"Status": "passing"}), accept=[404])
        self._deregister = replace(self._update, path=f"/v1/agent/service/deregister/{escape(service_id)}",
                                   body=b"")
        self._core = core
        self._id = service_id
        self._ttl = ttl
        self._job: Job | None = None
        self._agents: set[int] = set()  # those that may have the service
        self._error: Exception | None = None

    @property
    def error(self) -> Exception | None:
        """The failure of the last heartbeat, or None if it succeeded."""
        return self._error

    async def start(self) -> None:
        """Registers the service. Raises if that fails; later failures are retried without limit."""
        if self._job and not self._job.task.done():
            raise RuntimeError(f"the registration of {self._id!r} has already started")
        self._job = Job(self._core, self._run, self._clean_up)
        await self._job.wait_ready()

    async def close(self) -> None:
        """Deregisters the service."""
        if self._job:
            await self._job.stop()

    async def __aenter__(self) -> Self:
        await self.start()
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.close()

    async def _run(self) -> None:
        assert self._job
        core, ready = self._core, self._job.ready
        agent, registered_with = core.current, None
        backoff = Backoff(len(core.urls), core.retry_for)
        while True:
            started = monotonic()
            try:
                # The agent syncs the service with the token of its registration, which a login replaces.
                token = await core.token()
                if token != registered_with or (await core.attempt(self._update, agent)).status == 404:
                    await self._register_with(agent)
                    registered_with = token
            except Exception as error:
                self._error, registered_with = error, None
                transient = isinstance(error, TRANSIENT)
                pause = backoff.next(error) if transient else self._ttl / 3
                if pause is None or not (transient or ready.is_set()):
                    raise
                log.warning("cannot register the service %r; retrying: %s", self._id, error)
                if transient:
                    agent = (agent + 1) % len(core.urls)
                await asyncio.sleep(pause)
                continue
            self._error, backoff = None, Backoff(len(core.urls), math.inf)
            ready.set()
            await asyncio.gather(*map(self._leave, self._agents - {agent}))
            await asyncio.sleep(started + self._ttl / 3 - monotonic())

    async def _register_with(self, agent: int) -> None:
        known = agent in self._agents
        self._agents.add(agent)
        try:
            await self._core.attempt(self._register, agent)
        except Exception as error:
            # After a rejected registration, the cleanup must not remove another instance with this ID.
            if not known and not isinstance(error, OutcomeUnknown):
                self._agents.remove(agent)
            raise
        # An existing check keeps its status, which may be critical.
        await self._core.attempt(self._update, agent)

    async def _leave(self, agent: int) -> None:
        with contextlib.suppress(Exception):  # The next heartbeat tries again.
            await self._core.attempt(self._deregister, agent)
            self._agents.remove(agent)

    async def _clean_up(self) -> None:
        await asyncio.gather(*(self._core.try_send(self._deregister, agent) for agent in self._agents))
        self._agents.clear()
