"""The background task of a lock or a registration."""

import asyncio
from collections.abc import Callable, Coroutine
from typing import Any

from ._core import Core
from ._errors import Closed
from ._tasks import race

Step = Callable[[], Coroutine[Any, Any, None]]


class Job:
    """Runs `work` until it ends, `stop` is called or the client closes, and then runs `clean_up`.

    Cancelling a caller never interrupts the cleanup.
    """

    def __init__(self, core: Core, work: Step, clean_up: Step) -> None:
        if core.closing.is_set():
            raise Closed("the client is closed")
        self.ready = asyncio.Event()  # set by `work`
        self.ended = asyncio.Event()
        self.error: Exception | None = None
        self._stop = [asyncio.Event(), core.closing]
        self.task = asyncio.create_task(self._run(work, clean_up))
        core.jobs.add(self.task)
        self.task.add_done_callback(core.jobs.discard)

    @property
    def stopped(self) -> bool:
        return any(each.is_set() for each in self._stop)

    async def _run(self, work: Step, clean_up: Step) -> None:
        try:
            await race(work(), until=self._stop)
        except Exception as error:
            self.error = error
        finally:
            self.ended.set()
            await clean_up()

    async def wait_ready(self, timeout: float | None = None) -> bool:
        """Stops the job unless it becomes ready. Raises the error of `work`."""
        ready = False
        try:
            await race(self.ready.wait(), self.ended.wait(), timeout=timeout)
            ready = self.ready.is_set()
        except TimeoutError:
            return False
        finally:
            if not ready:
                await self.stop()
        if not ready and self.error:
            raise self.error
        return ready

    async def stop(self) -> None:
        self._stop[0].set()
        if not self.task.done():
            await asyncio.wait([self.task])
