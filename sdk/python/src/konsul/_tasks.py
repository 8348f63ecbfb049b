"""Races and cancellation that, unlike a task group, do not rely on one cancellation being enough."""

import asyncio
from collections.abc import Coroutine, Iterable, Sequence
from typing import Any

from ._errors import Closed


async def cancel(tasks: Sequence[asyncio.Task[Any]]) -> None:
    """Cancels the tasks and waits until they have ended, even if the caller is cancelled meanwhile."""
    cancelled = None
    # Repeats, because the HTTP library can swallow a cancellation that arrives while it connects.
    while pending := [task for task in tasks if task.cancel()]:
        try:
            await asyncio.wait(pending, timeout=0.25)
        except asyncio.CancelledError as error:
            cancelled = error
    for task in tasks:
        if not task.cancelled():
            task.exception()  # Keeps asyncio from logging it.
    if cancelled:
        raise cancelled


async def race[T](*work: Coroutine[Any, Any, T], until: Iterable[asyncio.Event] = (),
                  timeout: float | None = None) -> T:
    """Returns the first result of `work` and cancels the rest.

    Raises Closed if an event of `until` is set first, and TimeoutError after `timeout`.
    """
    workers = [asyncio.create_task(each) for each in work]
    tasks: list[asyncio.Task[Any]] = [*workers, *(asyncio.create_task(each.wait()) for each in until)]
    try:
        done, _ = await asyncio.wait(tasks, timeout=timeout, return_when=asyncio.FIRST_COMPLETED)
    finally:
        await cancel(tasks)
    for task in workers:
        if task in done:
            return task.result()
    raise Closed("interrupted by close or release") if done else TimeoutError("timed out")
