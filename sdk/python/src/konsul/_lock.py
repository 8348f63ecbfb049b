"""Locks with fencing tokens, compatible with `konsulctl lock` and Consul's Go client."""

import asyncio
import contextlib
import math
from collections.abc import Sequence
from dataclasses import replace
from time import monotonic
from typing import Self

from ._core import Core
from ._entries import KVEntry, KVOp, as_bytes, kv_path, one_entry, read_key
from ._errors import TRANSIENT, APIError, KonsulError, LockLost, TxnError
from ._http import Request, Response, duration, encode
from ._job import Job
from ._kv import AsyncKV
from ._tasks import cancel, race
from ._watch import AsyncWatch

LOCK_FLAGS = 0x2DDCCBC058A50C18


class AsyncLock:
    """A lock on a key, renewed in the background. One object serves one contender and is not reentrant.

    As a context manager, it waits for the lock and releases it on exit. If the lock was lost in between,
    the exit raises `LockLost`. A loss does not interrupt the body: use `held`, `wait_lost` or `txn`.
    """

    def __init__(self, core: Core, key: str, value: bytes | str, ttl: float, lock_delay: float) -> None:
        """@private"""
        if ttl <= 0:
            raise ValueError("ttl must be positive")
        self._core = core
        self._key = key
        self._ttl = ttl
        timeout = min(core.timeout, ttl / 4)
        self._read = replace(read_key(key, {}), timeout=timeout)
        self._write = Request("PUT", kv_path(key), body=as_bytes(value), timeout=timeout)
        # Without NodeChecks, the session survives the failure of the agent that created it.
        session = {"Name": "Konsul SDK lock", "TTL": duration(ttl), "LockDelay": duration(lock_delay),
                   "Behavior": "release", "NodeChecks": []}
        self._create = Request("PUT", "/v1/session/create", {}, encode(session), idempotent=True,
                               timeout=timeout)
        self._job: Job | None = None
        self._creating: asyncio.Task[Response] | None = None
        self._session = ""
        self._token = 0
        self._deadline = 0.0

    @property
    def held(self) -> bool:
        """False after a release or a loss, and at the latest one TTL after the last renewal started."""
        job = self._job
        return bool(job and self._token and not job.stopped and not job.ended.is_set()
                    and monotonic() < self._deadline)

    @property
    def fencing_token(self) -> int:
        """Higher than that of every earlier holder of the key; 0 until the lock is acquired."""
        return self._token

    @property
    def session(self) -> str:
        """The ID of the lock's session."""
        return self._session

    async def acquire(self, timeout: float | None = None) -> bool:
        """Waits for the lock, also during an outage. Returns False after `timeout`; 0 tries once."""
        if self._job and self._token and not self.held:
            await self.release()
        if self._job and not self._job.task.done():
            raise RuntimeError(f"this object already holds or waits for the lock {self._key!r}")
        once = timeout is not None and timeout <= 0
        self._job = Job(self._core, lambda: self._run(once), self._clean_up)
        self._token = 0
        return await self._job.wait_ready(None if once else timeout)

    async def release(self) -> None:
        """Releases the lock without a lock delay. If no agent responds, the session expires instead."""
        if self._job:
            await self._job.stop()

    async def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the lock is lost or released. Returns False if it is still held after `timeout`."""
        end = math.inf if timeout is None else monotonic() + timeout
        while self._job and self.held and monotonic() < end:
            with contextlib.suppress(TimeoutError):
                await race(self._job.ended.wait(), timeout=min(end, self._deadline) - monotonic())
        return not self.held

    async def txn(self, ops: Sequence[KVOp]) -> list[KVEntry]:
        """Runs a transaction only if the lock is held when it commits. Otherwise raises `LockLost`."""
        if not self.held:
            raise self._lost()
        try:
            guard = KVOp("check-session", self._key, session=self._session)
            return (await AsyncKV(self._core).txn([guard, *ops]))[1:]
        except TxnError as error:
            if not any(each["OpIndex"] == 0 for each in error.errors):
                raise TxnError([{**each, "OpIndex": each["OpIndex"] - 1} for each in error.errors]) from None
            self._deadline = 0
            raise self._lost() from error

    async def __aenter__(self) -> Self:
        await self.acquire()
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        lost = self._job and not self._job.stopped and not self.held
        await self.release()
        if self._job and lost and exc_info[0] is None:
            raise self._lost() from self._job.error

    def _lost(self) -> LockLost:
        return LockLost(f"the lock {self._key!r} is not held")

    async def _run(self, once: bool) -> None:
        while True:
            # In its own task, so that the cleanup after a cancellation still learns the session's ID.
            self._creating = asyncio.create_task(self._core.send(self._create, None if once else math.inf))
            await asyncio.wait([self._creating])
            created = self._creating.result()
            self._session = created.json()["ID"]
            self._extend(created)
            try:
                return await race(self._renew(), self._hold(once))
            except Exception as error:
                self._deadline = 0
                if self._token or not isinstance(error, LockLost):
                    raise
            await self._clean_up()

    def _extend(self, response: Response) -> None:
        # The margin lets the holder wake up before the TTL has passed.
        self._deadline = response.started + self._ttl * 0.98

    async def _renew(self) -> None:
        request = replace(self._create, path=f"/v1/session/renew/{self._session}", body=b"", accept=[404])
        while True:
            await asyncio.sleep(self._deadline - self._ttl * (0.98 - 1 / 3) - monotonic())
            try:
                response = await race(self._core.send(request, math.inf),
                                      timeout=self._deadline - monotonic())
            except TimeoutError:
                raise LockLost("the session was not renewed within its TTL") from None
            except TRANSIENT:  # An untrusted certificate may be replaced within the TTL.
                await asyncio.sleep(0.25)
                continue
            if response.status == 404 or monotonic() >= self._deadline:
                raise LockLost("the session has ended")
            self._extend(response)

    async def _hold(self, once: bool) -> None:
        read = replace(self._read, params={"consistent": True})
        acquire = replace(self._write, params={"flags": LOCK_FLAGS, "acquire": self._session})
        failure = None
        while True:
            response = await self._core.send(read, None if once else math.inf)
            entry = one_entry(response)
            watch = AsyncWatch(self._core, self._read, one_entry, response.index, self._ttl)
            if entry and entry.flags != LOCK_FLAGS:
                raise KonsulError(f"the key {self._key!r} exists and is not a lock; delete it or use another")
            if entry and entry.session == self._session:
                break
            if once and failure:
                raise failure
            if entry and entry.session:
                if once:
                    return
                await watch.next()
                continue
            try:
                if (await self._core.send(acquire)).json() is True:
                    continue
                if once:
                    return
            except TRANSIENT as error:
                failure = error  # The next read shows the outcome.
            except APIError as error:
                if "invalid session" in error.message:
                    raise LockLost("the session has ended") from error
                raise
            await asyncio.sleep(0.25)  # The end of a lock delay wakes no blocking query.
        if monotonic() >= self._deadline:
            raise LockLost("the session has ended")
        # Unlike LockIndex, ModifyIndex keeps increasing when the key is deleted and created again.
        self._token = entry.modify_index
        assert self._job
        self._job.ready.set()
        while entry and entry.session == self._session:
            entry = (await watch.next()).value
        raise LockLost("the key was released or deleted")

    async def _clean_up(self) -> None:
        if not (creating := self._creating):
            return
        await asyncio.wait([creating], timeout=1)
        await cancel([creating])
        if not creating.cancelled() and not creating.exception():
            session = creating.result().json()["ID"]
            # A release skips the lock delay, which a holder that has lost the lock may still need.
            if not self._token or monotonic() < self._deadline:
                params = {"flags": str(LOCK_FLAGS), "release": session}
                await self._core.try_send(replace(self._write, params=params))
            await self._core.try_send(Request("PUT", f"/v1/session/destroy/{session}"))
        self._creating = None
