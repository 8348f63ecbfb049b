"""Blocking queries as resumable iterators."""

import asyncio
import logging
from collections.abc import Callable
from dataclasses import dataclass, replace
from time import monotonic
from typing import Self

from ._core import Backoff, Core
from ._errors import Closed, Unavailable
from ._http import Params, Request, Response, duration
from ._tasks import race

log = logging.getLogger("konsul")

MIN_INTERVAL = 0.1


@dataclass(frozen=True)
class Event[T]:
    """A state of the watched data."""

    value: T
    index: int
    """Pass this as `cursor` to resume after this event."""
    reset: bool
    """The cluster's index went backwards, as after it was rebuilt."""


class AsyncWatch[T]:
    """Iterates over the states of a key, prefix or service, for one consumer. Rapid changes may be merged.

    It retries failures without limit, which `error` and the `on_error` option report, and raises permanent
    errors, such as `PermissionDenied`. Iteration ends when the watch or its client is closed.
    """

    def __init__(self, core: Core, request: Request, decode: Callable[[Response], T], cursor: int,
                 wait: float, on_error: Callable[[Unavailable], object] | None = None) -> None:
        """@private"""
        if cursor < 0 or wait <= 0:
            raise ValueError("cursor must not be negative, and wait must be positive")
        self._core = core
        self._request = request
        self._decode = decode
        self._cursor = cursor
        self._wait = wait
        self._on_error = on_error
        self._error: Unavailable | None = None
        self._closed = asyncio.Event()
        self._blocking = False
        self._started = -MIN_INTERVAL

    @property
    def cursor(self) -> int:
        """The index of the last event."""
        return self._cursor

    @property
    def error(self) -> Unavailable | None:
        """The failure because of which the last event may be outdated, or None after a successful read."""
        return self._error

    async def next(self, timeout: float | None = None) -> Event[T]:
        """Waits for the next event. Raises `Closed`, or TimeoutError after `timeout`."""
        if self._closed.is_set() or self._core.closing.is_set():
            raise Closed("the watch is closed")
        event = await race(self._poll(), until=[self._closed, self._core.closing], timeout=timeout)
        self._cursor = event.index
        return event

    async def close(self) -> None:
        """Ends the iteration, also while it waits."""
        self._closed.set()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Event[T]:
        try:
            return await self.next()
        except Closed:
            raise StopAsyncIteration from None

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.close()

    async def _poll(self) -> Event[T]:
        backoff = Backoff(len(self._core.urls))
        while True:
            # An agent whose index is below the cursor would block until the timeout. The first read, and
            # the first after a failure, therefore do not block.
            blocking, self._blocking = self._blocking, False
            try:
                if blocking:
                    params: Params = {"index": self._cursor, "wait": duration(self._wait)}
                    response = await self._read(params, self._wait * 17 / 16)
                else:
                    response = await self._read({})
                if response.index < self._cursor:
                    response = await self._read({"consistent": True})
            except Unavailable as error:
                log.warning("watch of %s failed; retrying: %s", self._request.path, error)
                self._error = error
                if self._on_error:
                    self._on_error(error)
                await asyncio.sleep(backoff.next(error) or 0)
                continue
            self._blocking = True
            self._error = None
            if response.index != self._cursor:
                return Event(self._decode(response), response.index, response.index < self._cursor)
            backoff = Backoff(len(self._core.urls))

    async def _read(self, params: Params, wait: float = 0) -> Response:
        await asyncio.sleep(self._started + MIN_INTERVAL - monotonic())
        self._started = monotonic()
        request = replace(self._request, params={**self._request.params, **params},
                          timeout=wait + (self._request.timeout or self._core.timeout))
        return await self._core.attempt(request, self._core.current)
