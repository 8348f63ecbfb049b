"""Runs the async client for blocking callers.

A blocking socket cannot be interrupted portably, and locks need background renewals anyway. Each Client
therefore has one thread with an event loop, from its first request until it is closed.
"""

import asyncio
import os
import threading
from collections.abc import Coroutine
from typing import Any, cast

from ._errors import Closed


class LoopThread:
    def __init__(self) -> None:
        self._mutex = threading.RLock()  # reentrant for signal handlers
        self._loop: asyncio.AbstractEventLoop | None = None
        self._thread: threading.Thread | None = None
        self._pid = 0
        self._stopped = False

    def run[T](self, work: Coroutine[Any, Any, T]) -> T:
        """Waits for `work`. An exception in the caller, such as KeyboardInterrupt, cancels it."""
        if self._pid not in (0, os.getpid()):
            work.close()
            raise RuntimeError("this client was used before a fork; create a new one in the child process")
        tasks: list[asyncio.Task[T]] = []
        done = threading.Event()

        def start() -> None:
            tasks.append(asyncio.create_task(work))
            tasks[0].add_done_callback(lambda _: done.set())

        with self._mutex:
            if self._stopped:
                return finish(work)
            loop = self._loop or self._start()
            loop.call_soon_threadsafe(start)
        try:
            done.wait()
        except BaseException:
            if not done.is_set():
                loop.call_soon_threadsafe(lambda: tasks[0].cancel())
                done.wait()
            raise
        return tasks[0].result()

    def run_last(self, work: Coroutine[Any, Any, None]) -> None:
        """Runs `work`, which closes the client, and ends the thread."""
        self.run(work)
        with self._mutex:
            if self._loop and not self._stopped:
                self._loop.call_soon_threadsafe(self._loop.stop)
            self._stopped = True
        if self._thread:
            self._thread.join()

    def _start(self) -> asyncio.AbstractEventLoop:
        self._loop, self._pid = asyncio.new_event_loop(), os.getpid()
        self._thread = threading.Thread(target=serve, args=[self._loop], name="konsul", daemon=True)
        self._thread.start()
        return self._loop


def serve(loop: asyncio.AbstractEventLoop) -> None:
    loop.run_forever()
    while tasks := asyncio.all_tasks(loop):
        loop.run_until_complete(asyncio.wait(tasks))
    loop.run_until_complete(loop.shutdown_asyncgens())
    loop.run_until_complete(loop.shutdown_default_executor())
    loop.close()


def finish[T](work: Coroutine[Any, Any, T]) -> T:
    """Runs a method of a closed client. It needs no loop, because it returns or raises immediately."""
    try:
        work.send(None)
    except StopIteration as result:
        return cast(T, result.value)
    work.close()
    raise Closed("the client is closed")


class Wrapper:
    """Base of the blocking classes. Their instances come from a Client."""

    def __init__(self, thread: LoopThread, inner: Any) -> None:
        """@private"""
        self._thread = thread
        self._inner = inner
