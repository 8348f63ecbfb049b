"""Shared scenarios for watches, locks and registration. A test is named after its scenario."""

import asyncio
import json
import os
import subprocess
import time

from konsul import (
    APIError,
    KonsulError,
    KVOp,
    LockLost,
    Login,
    OutcomeUnknown,
    PermissionDenied,
    TxnError,
    Unavailable,
)
from support import DEAD, ENV, PROXIES, SERVERS, Case, control, eventually, leader_first, requests

LOGIN = Login(ENV["SDK_AUTH_METHOD"], bearer_token_file=ENV["SDK_BEARER_FILE"])


async def event_where(watch, condition):
    while not condition(event := await watch.next(20)):
        pass
    return event


class Watches(Case):
    async def test_watch_failover(self):
        client, key = self.client(await leader_first()), self.key

        async def follow(watch, is_final):
            indexes = []
            async for event in watch:
                self.assertFalse(event.reset)
                indexes.append(event.index)
                if event.value and is_final(event.value):
                    return indexes

        async def write(number):
            await self.admin.request("PUT", f"/v1/kv/{key}", json=number, idempotent=True)
            entry = {"Node": key, "Address": "127.0.0.1", "Service": {"Service": key, "Port": number}}
            await self.admin.request("PUT", "/v1/catalog/register", json=entry, idempotent=True)

        followers = asyncio.gather(
            follow(client.kv.watch_key(key), lambda entry: entry.value == b"6"),
            follow(client.kv.watch_prefix(key), lambda entries: entries[0].value == b"6"),
            follow(client.health.watch_service(key), lambda found: found[0]["Service"]["Port"] == 6))
        for number in range(1, 7):
            await write(number)
            await asyncio.sleep(0.15)
            if number == 3:
                await control("kill-leader")
        for indexes in await asyncio.wait_for(followers, 20):
            self.assertGreater(len(indexes), 1)
            self.assertEqual(indexes, sorted(set(indexes)))
        await self.admin.catalog.deregister({"Node": key})

    async def test_watch_outage(self):
        client, errors = self.client(PROXIES), []
        for start in (client.kv.watch_key, client.kv.watch_prefix, client.health.watch_service):
            watch = start(self.key, wait=0.2, on_error=errors.append)
            await watch.next(20)
            self.assertIsNone(watch.error)
            await control("fault", action="respond", body="No cluster leader")
            with self.assertRaises(TimeoutError):
                await watch.next(1)
            self.assertIsInstance(watch.error, Unavailable)
            self.assertIs(errors[-1], watch.error)
            await control("heal")
            with self.assertRaises(TimeoutError):
                await watch.next(1)
            self.assertIsNone(watch.error)

    async def test_watch_cursor(self):
        kv = self.client(PROXIES).kv
        await kv.put(self.key, "one")
        async with kv.watch_key(self.key) as watch:
            first = await watch.next(20)
        self.assertEqual([event async for event in watch], [])
        watch = kv.watch_key(self.key, cursor=watch.cursor)
        with self.assertRaises(TimeoutError):
            await watch.next(0.4)
        await kv.put(self.key, "two")
        await control("fault", action="respond", count=1, status=404, headers={"X-Consul-Index": "2"})
        second = await watch.next(20)
        self.assertEqual((second.value.value, second.reset), (b"two", False))
        self.assertGreater(second.index, first.index)
        watch = kv.watch_key(self.key, cursor=second.index + 10**6)
        event = await watch.next(20)
        self.assertEqual((event.value, event.reset, watch.cursor), (second.value, True, second.index))

    async def test_watch_limits(self):
        await control("fault", action="respond", status=404, headers={"X-Consul-Index": "0"})
        watch = self.client(PROXIES).kv.watch_key(self.key)
        started = time.monotonic()
        await watch.next(20)
        with self.assertRaises(TimeoutError):
            await watch.next(1)
        self.assertLessEqual(len(await requests(self.key)), (time.monotonic() - started) * 10 + 1)
        await control("heal")

        token = await control("token", rules='key_prefix "" { policy = "read" }')
        watch = self.client(token=token["secret"]).kv.watch_key(self.key)
        await watch.next(20)
        blocked = asyncio.create_task(watch.next(20))
        await asyncio.sleep(0.3)
        await self.admin.request("DELETE", f"/v1/acl/token/{token['accessor']}")
        with self.assertRaises(PermissionDenied):
            await blocked

    async def test_a_blocking_query_outlasts_the_timeout(self):
        watch = self.client(PROXIES, timeout=0.5).kv.watch_key(self.key)
        await watch.next(20)
        with self.assertRaises(TimeoutError):
            await watch.next(1.5)
        self.assertEqual(len(await requests("index=")), 1)


class Locks(Case):
    async def test_lock_exclusion(self):
        addresses, tokens, holders = await leader_first(), [], []

        async def contend():
            lock = self.client(addresses).lock(self.key, ttl=10, lock_delay=0)
            for _ in range(3):
                async with lock:
                    holders.append(lock)
                    tokens.append(lock.fencing_token)
                    await (control("kill-leader") if len(tokens) == 3 else asyncio.sleep(0.05))
                    self.assertEqual(holders, [lock])
                    holders.clear()

        await asyncio.gather(contend(), contend(), contend())
        self.assertEqual((await self.admin.kv.get(self.key)).flags, 0x2DDCCBC058A50C18)
        await self.admin.kv.delete(self.key)
        async with self.admin.lock(self.key) as lock:
            tokens.append(lock.fencing_token)
            self.assertFalse(await self.admin.lock(self.key).acquire(0))
            with self.assertRaises(RuntimeError):
                await lock.acquire()
        self.assertEqual((len(tokens), tokens), (10, sorted(set(tokens))))

    async def test_lock_unknown_outcome(self):
        await control("fault", action="drop", match="acquire=", count=1)
        async with self.client(PROXIES).lock(self.key) as lock:
            self.assertEqual((await self.admin.kv.get(self.key)).session, lock.session)
            self.assertEqual(len(await requests("acquire=")), 1)
            before = await self.sessions()
            self.assertFalse(await self.admin.lock(self.key).acquire(0.5))
            self.assertLessEqual(await self.sessions(), before)
        self.assertNotIn(lock.session, await self.sessions())

    async def test_lock_loss(self):
        lock = self.client(PROXIES).lock(self.key, ttl=2, lock_delay=0)
        self.assertTrue(await lock.acquire())
        await control("fault", action="hang")
        cut_off = time.monotonic()
        successor = self.admin.lock(self.key, lock_delay=0)
        acquiring = asyncio.create_task(successor.acquire(20))
        lost = asyncio.create_task(lock.wait_lost(20))
        await asyncio.sleep(cut_off + 2 - time.monotonic())
        self.assertFalse(lock.held)
        self.assertTrue(await acquiring)
        self.assertTrue(lost.done() and lost.result())
        self.assertGreater(successor.fencing_token, lock.fencing_token)
        await control("heal")
        await successor.release()

        data = f"{self.key}/data"
        with self.assertRaises(LockLost):
            async with successor:
                self.assertEqual([each.key for each in await successor.txn([KVOp("set", data, "1")])], [data])
                with self.assertRaisesRegex(TxnError, "operation 0: "):
                    await successor.txn([KVOp("check-not-exists", data)])
                await self.admin.session.destroy(successor.session)
                await successor.wait_lost(2)
        self.assertFalse(successor.held)

        # With its watch blocked, a holder still believes in its lock. The server must refuse the write.
        await control("fault", action="hang", match="index=")
        lock = self.client(PROXIES).lock(self.key, lock_delay=0)
        await lock.acquire()
        await eventually(lambda: requests(f"index={lock.fencing_token}&"))
        await self.admin.session.destroy(lock.session)
        self.assertTrue(lock.held)
        for holder in (lock, successor):
            with self.assertRaises(LockLost):
                await holder.txn([KVOp("set", data, "2")])
        self.assertEqual((await self.admin.kv.get(data)).value, b"1")

    async def test_replayed_lock(self):
        kv = self.client(PROXIES, exactly_once=True, retry_for=0).kv
        session = await self.admin.session.create({"TTL": "1m"})
        lock, unlock = (KVOp(verb, self.key, session=session) for verb in ("lock", "unlock"))
        await control("fault", action="drop", match="PUT", count=1)
        (first,) = await kv.txn([lock])
        self.assertEqual(first.modify_index, (await kv.get(self.key)).modify_index)
        entry = {"Key": self.key, "Flags": 0, "Value": None, "CreateIndex": first.create_index,
                 "ModifyIndex": first.modify_index, "LockIndex": 1}
        replay = json.dumps({"Results": [{"KV": entry}]})
        for change in (unlock, lock):
            await kv.txn([change])
            await control("fault", action="respond", match="PUT", count=1, status=200, body=replay)
            with self.assertRaises(LockLost):
                await kv.txn([lock])
        await kv.txn([lock, unlock])
        await control("fault", action="respond", match="consistent", body="No cluster leader")
        with self.assertRaises(OutcomeUnknown):
            await kv.txn([lock])

    async def test_election(self):
        addresses = await leader_first()
        self.assertIsNone(await self.admin.leader(self.key))
        first = self.client(addresses).campaign(self.key, "first", ttl=3, lock_delay=60)
        second = self.client(addresses).campaign(self.key, "second", ttl=3, lock_delay=60)
        await first.acquire()
        self.assertFalse((await self.admin.session.info(first.session)).get("NodeChecks"))
        waiting = asyncio.create_task(second.acquire(30))
        await control("kill-leader")
        self.assertFalse(await first.wait_lost(4))
        self.assertEqual((await self.admin.leader(self.key)).value, b"first")
        await first.release()
        self.assertTrue(await waiting)
        self.assertGreater(second.fencing_token, first.fencing_token)
        self.assertEqual((await self.admin.leader(self.key)).value, b"second")
        await second.release()
        self.assertIsNone(await self.admin.leader(self.key))

    async def test_a_waiter_replaces_its_lost_session(self):
        async with self.admin.lock(self.key):
            waiter = self.client(PROXIES).lock(self.key, lock_delay=0)
            waiting = asyncio.create_task(waiter.acquire(20))
            await eventually(lambda: requests("index="))
            await self.admin.session.destroy(lost := waiter.session)
        self.assertTrue(await waiting)
        self.assertNotEqual(waiter.session, lost)

    async def test_a_lock_survives_a_silent_agent(self):
        async with self.client(PROXIES).lock(self.key, ttl=3) as lock:
            await control("fault", action="hang", agent=0)
            self.assertFalse(await lock.wait_lost(3.5))
        self.assertIsNone(await self.admin.leader(self.key))

    async def test_lock_delay(self):
        lock = self.admin.lock(self.key, lock_delay=1)
        await lock.acquire()
        started = time.monotonic()
        await self.admin.session.destroy(lock.session)
        self.assertTrue(await lock.wait_lost(20))
        self.assertTrue(await lock.acquire(20))
        self.assertGreaterEqual(time.monotonic() - started, 1)

    async def test_lock_errors(self):
        await self.admin.kv.put(self.key, "data")
        with self.assertRaisesRegex(KonsulError, "not a lock"):
            await self.admin.lock(self.key).acquire()
        self.assertEqual((await self.admin.kv.get(self.key)).value, b"data")
        with self.assertRaises(PermissionDenied):
            await self.client(token="").lock(self.key).acquire()
        with self.assertRaises(Unavailable):
            await self.client(DEAD, retry_for=0).lock(self.key).acquire(0)
        await control("fault", action="respond", match="acquire=", status=429)
        with self.assertRaises(Unavailable):
            await self.client(PROXIES, retry_for=0).lock(f"{self.key}/lock").acquire(0)

    async def test_konsulctl_lock_is_excluded(self):
        def run():
            command = [f"{ENV['KONSUL_BIN']}/konsulctl", "lock", "-timeout=500ms", self.key, "true"]
            env = {**os.environ, "CONSUL_HTTP_ADDR": SERVERS[0]}
            return subprocess.run(command, env=env, capture_output=True, check=False).returncode

        async with self.admin.lock(f"{self.key}/.lock"):
            self.assertNotEqual(await asyncio.to_thread(run), 0)
        self.assertEqual(await asyncio.to_thread(run), 0)


class Registrations(Case):
    async def nodes(self, passing=True):
        return [each["Node"]["Node"] for each in await self.admin.health.service(self.key, passing=passing)]

    async def gone(self):
        return not await self.nodes(passing=False)

    async def test_registration(self):
        client, service = self.client(), {"Name": self.key, "Address": "127.0.0.1", "Port": 80}
        with self.assertRaisesRegex(ValueError, "Address"):
            client.register({"Name": self.key})
        with self.assertRaises(PermissionDenied):
            await self.client(token="").register(service).start()
        with self.assertRaises(Unavailable):
            await self.client(DEAD, retry_for=0).register(service).start()
        async with client.register(service, ttl=2.5) as registration:
            watch = self.admin.health.watch_service(self.key, passing=True)
            first = (await event_where(watch, lambda event: event.value)).value[0]["Node"]["Node"]
            await asyncio.sleep(3)
            self.assertEqual((await self.nodes(), registration.error), ([first], None))

            await self.client(SERVERS[0]).agent.deregister(self.key)
            await eventually(lambda: self.on_agent(0))

            await control("stop", agent=0)
            await eventually(lambda: self.on_agent(1))
            await event_where(watch, lambda event: any(each["Node"]["Node"] != first for each in event.value))
            await control("start", agent=0)
            await event_where(self.admin.health.watch_service(self.key), lambda event: len(event.value) == 1)
        await eventually(self.gone)

    async def test_a_rejected_registration_keeps_an_existing_instance(self):
        await self.admin.agent.register({"Name": self.key})
        with self.assertRaises(APIError):
            await self.admin.register({"Name": self.key, "Address": "0.0.0.0"}).start()
        self.assertTrue(await self.on_agent(0))

    async def on_agent(self, agent):
        async with self.client(SERVERS[agent]) as client:
            return self.key in (await client.request("GET", "/v1/agent/services")).json()

    async def test_background_work_outlives_login_tokens(self):
        client = self.client(PROXIES, login=LOGIN)
        await client.register({"Name": self.key, "Address": "127.0.0.1"}, ttl=2).start()
        lock = client.lock(f"{self.key}/lock")
        await lock.acquire()
        watch = self.client(login=LOGIN).kv.watch_key(self.key)
        await watch.next(20)
        blocked = asyncio.create_task(watch.next(20))
        self.assertFalse(await lock.wait_lost(7))
        self.assertEqual(len(await self.nodes()), 1)
        self.assertGreater(len({each["token"] for each in await requests("/service/register")}), 1)
        await self.admin.kv.put(self.key, "x")
        self.assertEqual((await blocked).value.value, b"x")
        await client.close()
        self.assertIsNone(await self.admin.leader(f"{self.key}/lock"))
        await eventually(self.gone)
