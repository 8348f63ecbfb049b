"""Closing, cancellation, signals and forks. Case checks that no thread or task remains."""

import asyncio
import signal
import subprocess
import sys
import textwrap

import konsul
from support import PROXIES, SYNC, Case, control, eventually, requests

# Each program blocks in a watch while it holds a lock, or waiting for the lock.
BLOCKING = """
try:
    with konsul.Client() as client:
        with client.lock(key), client.register({"Name": key, "Address": "127.0.0.1"}):
            for _ in client.kv.watch_key(key):
                pass
except KeyboardInterrupt:
    print(threading.active_count())
"""
ASYNC = """
async def main():
    async with konsul.AsyncClient() as client:
        async with client.lock(key), client.register({"Name": key, "Address": "127.0.0.1"}):
            async for _ in client.kv.watch_key(key):
                pass
try:
    asyncio.run(main())
except KeyboardInterrupt:
    print(threading.active_count())
"""


class Shutdown(Case):
    def python(self, program):
        header = ("import asyncio, konsul, os, signal, threading\n"
                  f"signal.signal(signal.SIGINT, signal.default_int_handler)\nkey = {self.key!r}\n")
        process = subprocess.Popen([sys.executable, "-c", header + textwrap.dedent(program)], text=True,
                                   stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.addCleanup(process.kill)
        return process

    async def test_close_interrupts_everything(self):
        client = self.client(PROXIES)
        held = client.lock(self.key, lock_delay=60)
        await held.acquire()
        watch = client.kv.watch_key(f"{self.key}/watched")
        await watch.next()
        await control("fault", action="hang", match="/hung")
        blocked = asyncio.gather(
            anext(watch), client.lock(self.key).acquire(), held.wait_lost(), client.kv.get("hung"),
            client.kv.put("hung", ""), return_exceptions=True)
        for match in ("watched?index", "GET /v1/kv/hung", "PUT /v1/kv/hung"):
            await eventually(lambda match=match: requests(match))
        await asyncio.gather(client.close(), client.close())
        self.assertEqual([type(each) for each in await asyncio.wait_for(blocked, 5)],
                         [StopAsyncIteration, konsul.Closed, bool, konsul.Closed, konsul.OutcomeUnknown])
        self.assertTrue(await self.admin.lock(self.key).acquire(0))

        await held.release()
        await watch.close()
        self.assertEqual([event async for event in watch], [])
        for call in (lambda: client.kv.get(self.key), held.acquire, watch.next):
            with self.assertRaises(konsul.Closed):
                await call()

    async def test_closing_a_watch_interrupts_it(self):
        watch = self.client(PROXIES).kv.watch_key(self.key)
        await watch.next()
        blocked = asyncio.create_task(watch.next(20))
        await eventually(lambda: requests("index="))
        await watch.close()
        with self.assertRaises(konsul.Closed):
            await blocked

    async def test_cancellation_at_any_time_leaves_no_session(self):
        before = await self.sessions()
        async with konsul.AsyncClient() as client:
            async def hold():
                async with client.lock(self.key, lock_delay=60):
                    await asyncio.Event().wait()

            for step in range(30):
                task = asyncio.create_task(hold())
                await asyncio.sleep(step * 0.002)
                for _ in range(1 + step % 2):
                    task.cancel()
                    await asyncio.sleep(0)
                await asyncio.wait([task])
                self.assertTrue(task.cancelled())
        self.assertLessEqual(await self.sessions(), before)
        self.assertTrue(await self.admin.lock(self.key).acquire(0))

    async def test_ctrl_c(self):
        before = await self.sessions()

        async def started(sessions):
            return len(await self.sessions() - before) == sessions

        holder = self.python(BLOCKING if SYNC else ASYNC)
        await eventually(lambda: self.admin.health.service(self.key))
        waiter = self.python(BLOCKING if SYNC else ASYNC)
        await eventually(lambda: started(2))
        for process in (waiter, holder):
            process.send_signal(signal.SIGINT)
            self.assertEqual(process.communicate(timeout=20)[0], "1\n")
        self.assertTrue(await started(0))
        self.assertTrue(await self.admin.lock(self.key).acquire(0))

        async def deregistered():
            return not await self.admin.health.service(self.key)

        await eventually(deregistered)

    async def test_fork(self):
        process = self.python("""
            import warnings
            warnings.simplefilter("ignore")
            with konsul.Client() as used, konsul.Client() as unused:
                used.kv.put(key, "x")
                if os.fork() == 0:
                    print(unused.kv.get(key).value, flush=True)
                    try:
                        used.kv.get(key)
                    except RuntimeError as error:
                        print(error, flush=True)
                    os._exit(0)
                os.wait()
            """)
        self.assertRegex(process.communicate(timeout=20)[0], "^b'x'\nthis client was used before a fork")

    async def test_many_concurrent_requests(self):
        await asyncio.gather(*(self.admin.kv.put(f"{self.key}/{number}", "") for number in range(300)))
        self.assertEqual(len(await self.admin.kv.keys(self.key)), 300)
