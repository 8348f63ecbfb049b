"""Shared scenarios for requests, configuration, retries and login. A test is named after its scenario."""

import asyncio
import json
import os
import pathlib
import shutil
import tempfile
import time
import traceback
import unittest
from unittest import mock

import konsul
from konsul import TLS, APIError, KVOp, Login, OutcomeUnknown, PermissionDenied, TxnError, Unavailable
from support import DEAD, ENV, PROXIES, SERVERS, TOKEN, Case, control, eventually, leader_first, requests


class Inventory(unittest.TestCase):
    def test_every_shared_scenario_has_a_test(self):
        names = {name for case in Case.__subclasses__() for name in dir(case)}
        for scenario in json.loads(pathlib.Path(ENV["SDK_SCENARIOS"]).read_text()):
            self.assertIn("test_" + scenario["id"].replace("-", "_"), names)

    def test_the_package_is_installed(self):
        self.assertIn("site-packages", konsul.__file__)


class Data(Case):
    async def test_kv(self):
        kv, key = self.admin.kv, self.key
        self.assertIsNone(await kv.get(key))
        self.assertEqual((await kv.list(key), await kv.keys(key)), ([], []))
        values = {f"{key}/a": bytes(range(256)) * 2000, f"{key}/b/c": b"", f"{key}/b/d": "é".encode()}
        for name, value in values.items():
            await kv.put(name, value)
        self.assertEqual({each.key: each.value for each in await kv.list(key)}, values)
        self.assertEqual(await kv.keys(f"{key}/", separator="/"), [f"{key}/a", f"{key}/b/"])
        self.assertIn(f"{key}/a", await kv.keys(""))

        self.assertTrue(await kv.cas(key, "one", 0))
        self.assertFalse(await kv.cas(key, "two", 0))
        index = (await kv.get(key)).modify_index
        self.assertTrue(await kv.cas(key, "two", index))
        self.assertFalse(await kv.delete_cas(key, index))
        with self.assertRaisesRegex(TxnError, "operation 1: ") as caught:
            await kv.txn([KVOp("set", key, "three"), KVOp("check-index", key, index=index)])
        self.assertEqual([each["OpIndex"] for each in caught.exception.errors], [1])
        (entry,) = await kv.txn([KVOp("get", key)])
        self.assertEqual(entry.value, b"two")
        self.assertTrue(await kv.delete_cas(key, entry.modify_index))
        self.assertEqual(await kv.txn([]), [])

        await kv.delete(f"{key}/a")
        self.assertEqual(len(await kv.list(key)), 2)
        await kv.delete_tree(f"{key}/")
        self.assertEqual(await kv.list(key), [])
        with self.assertRaises(TypeError):
            await kv.put(key, 5)

    async def test_key_names(self):
        kv, key = self.admin.kv, self.key
        names = [f"{key}/{each}" for each in ("a b", "%2F", "?x=1", "#", "+", "a/../b", "x//y", "é世", "..")]
        for name in [*names, f"/{key}"]:
            await kv.put(name, name)
        for name in [*names, f"/{key}"]:
            entry = await kv.get(name)
            self.assertEqual((entry.key, entry.value), (name, name.encode()))
        self.assertEqual(await kv.keys(key), sorted(names))
        await kv.put(f"{key}/c", "")
        self.assertIsNone(await kv.get(f"{key}/q/../c"))
        watch = kv.watch_key(f"{key}/q/../c")
        self.assertIsNone((await watch.next(20)).value)
        await kv.put(f"{key}/q/../c", "x")
        self.assertEqual((await watch.next(20)).value.value, b"x")
        for name in ("", ".", "..", "\ud800"):
            for call in (kv.get, kv.delete, kv.delete_tree):
                with self.assertRaises(ValueError):
                    await call(name)
        with self.assertRaises(ValueError):
            await kv.txn([KVOp("delete-tree", "")])
        with self.assertRaises(ValueError):
            await self.admin.request("GET", "/v1/kv/a b")

    async def test_uint64(self):
        kv = self.client(PROXIES).kv
        for flags in (2**64 - 1, 2**53 + 1):
            await kv.put(self.key, "", flags=flags)
            self.assertEqual((await kv.get(self.key)).flags, flags)
            self.assertEqual((await kv.txn([KVOp("set", self.key, flags=flags - 2)]))[0].flags, flags - 2)
        index = 2**53 + 1
        self.assertFalse(await kv.cas(self.key, "", index))
        self.assertEqual(len(await requests(f"cas={index}")), 1)
        await control("fault", action="respond", status=404, headers={"X-Consul-Index": str(index + 2)})
        self.assertEqual((await kv.watch_key(self.key, cursor=index).next(20)).index, index + 2)

    async def test_namespaces(self):
        team = self.client(namespace=ENV["SDK_NAMESPACE"])
        await self.admin.kv.put(self.key, "default")
        await team.kv.txn([KVOp("set", self.key, "team")])
        self.assertEqual((await self.admin.kv.get(self.key)).value, b"default")
        self.assertEqual((await team.kv.get(self.key)).value, b"team")
        async with team.lock(f"{self.key}/lock") as lock:
            await lock.txn([KVOp("delete", self.key)])
        self.assertIsNotNone(await self.admin.kv.get(self.key))
        for options in ({"namespace": "missing"}, {"datacenter": "missing"}):
            with self.assertRaises(APIError):
                await self.client(**options).kv.put(self.key, "")

    async def test_catalog(self):
        client, name = self.admin, self.key
        await client.catalog.register({"Node": name, "Address": "127.0.0.1",
                                       "Service": {"Service": name, "Port": 80, "Tags": ["a", "b"]}})
        self.assertEqual(sorted((await client.catalog.services())[name]), ["a", "b"])
        self.assertEqual([each["ServicePort"] for each in await client.catalog.service(name)], [80])
        self.assertEqual(len(await client.catalog.nodes(filter=f'Node == "{name}"')), 1)
        self.assertEqual(len(await client.health.service(name, tags=["a", "b"])), 1)
        self.assertEqual(await client.health.service(name, tags=["a", "c"]), [])
        await client.catalog.deregister({"Node": name})
        self.assertEqual(await client.catalog.service(name), [])

        async def instances(count, **options):
            return len(await client.health.service(name, **options)) == count

        await client.agent.register({"Name": name, "Check": {"TTL": "1m"}})
        await eventually(lambda: instances(1))
        self.assertTrue(await instances(0, passing=True))
        await client.agent.update_ttl(f"service:{name}")
        await eventually(lambda: instances(1, passing=True))
        await client.agent.deregister(name)
        await eventually(lambda: instances(0))

        session = await client.session.create({"Name": name, "TTL": "10s"})
        self.assertEqual((await client.session.info(session))["Name"], name)
        self.assertEqual((await client.session.renew(session))["ID"], session)
        await client.session.destroy(session)
        self.assertIsNone(await client.session.info(session))
        self.assertIsNone(await client.session.renew(session))


class Connections(Case):
    async def test_configuration(self):
        await self.admin.kv.put(self.key, "")
        directory = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, directory)
        (directory / "token").write_bytes(f"\ufeff{TOKEN}\r\n".encode())
        (directory / "ca").mkdir()
        shutil.copy(ENV["CONSUL_CACERT"], directory / "ca")
        with mock.patch.dict(os.environ, KONSUL_HTTP_ADDR=SERVERS[0].removeprefix("https://"),
                             CONSUL_HTTP_ADDR=DEAD, CONSUL_HTTP_SSL="true", CONSUL_HTTP_TOKEN="",
                             CONSUL_HTTP_TOKEN_FILE=str(directory / "token"), CONSUL_CACERT="",
                             CONSUL_CAPATH=str(directory / "ca"), HTTPS_PROXY=DEAD):
            self.assertIsNotNone(await self.client(retry_for=0).kv.get(self.key))
            (directory / "token").write_text("\n")
            with self.assertRaisesRegex(ValueError, "is empty"):
                self.client()
        with mock.patch.dict(os.environ, CONSUL_HTTP_ADDR=DEAD, CONSUL_HTTP_TOKEN="wrong",
                             CONSUL_CACERT=ENV["SDK_OTHER_CA"], CONSUL_NAMESPACE="missing"):
            client = self.client(SERVERS, token=TOKEN, namespace="", tls=TLS(ca_file=ENV["CONSUL_CACERT"]))
            self.assertIsNotNone(await client.kv.get(self.key))
        host = ENV["SDK_HTTP_ADDRS"].split(",")[0].removeprefix("http://").removesuffix(":8500")
        for address in (host, f"http://{host}/"):
            self.assertIsNotNone(await self.client(address, retry_for=0).kv.get(self.key))
        with self.assertRaisesRegex(Unavailable, f"https://{host}:8500"):
            await self.client(host, tls=TLS(), retry_for=0).kv.get(self.key)
        for address in ("", [], "ftp://host", "host:port", "host:65536", "host/path", "user:secret@host"):
            with self.assertRaisesRegex(ValueError, "agent address") as caught:
                self.client(address)
            self.assertNotIn("secret", str(caught.exception))
        for options in ({"token": "a\nb"}, {"timeout": 0}, {"tls": TLS(ca_file=directory / "missing")},
                        {"token": "a", "login": Login("jwt", bearer_token_file="file")}):
            with self.assertRaises(ValueError):
                self.client(**options)
        await control("fault", action="respond", status=502, body=f"bad request with {TOKEN}")
        client = self.client(PROXIES, retry_for=0)
        with self.assertRaises(Unavailable) as caught:
            await client.kv.get(self.key)
        self.assertNotIn(TOKEN, "".join(traceback.format_exception(caught.exception)))
        self.assertNotIn(TOKEN, repr(getattr(client, "inner", client)))

    async def test_tls(self):
        def get(addresses=None, **tls):
            return self.client(addresses, tls=TLS(**tls), retry_for=0).kv.get(self.key)

        await self.admin.kv.put(self.key, "")
        self.assertTrue(await get(server_name=ENV["SDK_SERVER_NAME"]))
        self.assertTrue(await get(ca_file=ENV["SDK_OTHER_CA"], verify=False))
        self.assertTrue(await get(ENV["SDK_RENEWED_ADDR"], ca_file=ENV["SDK_RENEWED_CA"]))
        with self.assertRaisesRegex(Unavailable, "certificate"):
            await get(ENV["SDK_RENEWED_ADDR"], ca_file=ENV["SDK_EXPIRED_CA"])
        self.assertTrue(await get(SERVERS[0].removeprefix("https://"), ca_file=ENV["CONSUL_CACERT"]))
        self.assertTrue(await get(ENV["SDK_MTLS_ADDR"], cert_file=ENV["SDK_CLIENT_CERT"],
                                  key_file=ENV["SDK_CLIENT_KEY"]))
        for options in ({"ca_file": ENV["SDK_OTHER_CA"]}, {"server_name": "other.example"}):
            with self.assertRaisesRegex(Unavailable, "CERTIFICATE_VERIFY_FAILED"):
                await get(**options)
            for login in (None, Login(ENV["SDK_AUTH_METHOD"], bearer_token_file=ENV["SDK_BEARER_FILE"])):
                with self.assertRaisesRegex(Unavailable, "CERTIFICATE_VERIFY_FAILED"):
                    await self.client(tls=TLS(**options), login=login).lock(self.key).acquire(10)
        client = self.client([*SERVERS, DEAD], tls=TLS(ca_file=ENV["SDK_OTHER_CA"]), retry_for=0.2)
        with self.assertRaisesRegex(Unavailable, "CERTIFICATE_VERIFY_FAILED"):
            await client.lock(self.key).acquire(10)
        with self.assertRaises(Unavailable):
            await get(ENV["SDK_MTLS_ADDR"])

    async def test_errors(self):
        with self.assertRaises(PermissionDenied) as caught:
            await self.client(PROXIES, token="").kv.put(self.key, "")
        self.assertEqual((caught.exception.status, len(await requests(self.key))), (403, 1))
        client = self.client(PROXIES)
        for status in (301, 307, 404):
            await control("fault", action="respond", count=1, status=status, body="elsewhere",
                          headers={"Location": f"{PROXIES[1]}/v1/kv/target"})
            with self.assertRaisesRegex(APIError, f"HTTP {status}: elsewhere"):
                await client.kv.get(self.key)
        self.assertEqual(await requests("target"), [])
        await control("fault", action="respond", count=1, status=200, body="<html>")
        with self.assertRaisesRegex(konsul.KonsulError, "not JSON"):
            await client.kv.get(self.key)
        with self.assertRaisesRegex(APIError, "Invalid Session TTL"):
            await client.session.create({"TTL": "1ms"})
        with self.assertRaises(Unavailable):
            await self.client(DEAD, retry_for=0.3).kv.put(self.key, "")

    async def test_failover_writes(self):
        client, acknowledged = self.client(await leader_first()), []
        for number in range(60):
            if number == 10:
                kill = asyncio.create_task(control("kill-leader"))
            if number == 50:
                await kill
            try:
                await client.kv.put(f"{self.key}/{number}", "")
                acknowledged.append(f"{self.key}/{number}")
            except OutcomeUnknown:
                await asyncio.sleep(0.2)
        self.assertGreater(len(acknowledged), 50)
        self.assertLessEqual(set(acknowledged), set(await client.kv.keys(self.key)))

    async def test_safe_retries(self):
        await control("fault", action="respond", count=3, status=429, headers={"Retry-After": "1"})
        await control("fault", action="respond", count=1, status=500, body="No cluster leader")
        started = time.monotonic()
        await self.client([DEAD, *PROXIES]).kv.put(self.key, "x")
        self.assertGreaterEqual(time.monotonic() - started, 1)
        self.assertEqual([each["agent"] for each in await requests("PUT")], [0, 1, 2, 0, 1])
        await control("fault", action="drop", count=1)
        await control("fault", action="hang", count=1)
        self.assertEqual((await self.client(PROXIES, timeout=1).kv.get(self.key)).value, b"x")
        self.assertGreaterEqual(len(await requests("GET")), 3)

    async def test_exactly_once(self):
        kv = self.client(PROXIES, exactly_once=True).kv
        await control("fault", action="drop", match="PUT", count=2)
        self.assertTrue(await kv.cas(self.key, "first", 0))
        self.assertEqual(len(await requests("PUT")), 3)
        self.assertFalse(await kv.cas(self.key, "second", 0))

    async def test_no_unsafe_retry(self):
        kv = self.client(PROXIES).kv
        for number, fault in enumerate([{"action": "drop"}, {"action": "respond", "body": "timed out"}]):
            for verb, write in [("put", kv.put), ("cas", lambda key, value: kv.cas(key, value, 0))]:
                key = f"{self.key}/{number}/{verb}"
                await control("fault", count=1, **fault)
                with self.assertRaises(OutcomeUnknown):
                    await write(key, "x")
                self.assertEqual(len(await requests(key)), 1)
        self.assertEqual(await kv.keys(self.key), [f"{self.key}/0/cas", f"{self.key}/0/put"])
        # An idempotent write stays unknown even if its last attempt was refused.
        await control("fault", action="drop", count=1)
        with self.assertRaises(OutcomeUnknown):
            await self.client([PROXIES[0], DEAD], retry_for=0).request(
                "PUT", f"/v1/kv/{self.key}", json=1, idempotent=True)

    async def test_refusal_after_an_unknown_outcome(self):
        await control("fault", action="drop", count=1)
        await control("fault", action="respond", status=403, body="Permission denied")
        with self.assertRaisesRegex(OutcomeUnknown, "Permission denied"):
            await self.client(PROXIES).request("PUT", f"/v1/kv/{self.key}", json=1, idempotent=True)

    async def test_lost_dr_lease(self):
        lost = "The DR primary lost its lease during the write, which may or may not survive"
        for body, error in ((lost, OutcomeUnknown), ("The DR primary has no lease", APIError)):
            await control("fault", action="respond", count=1, body=body)
            with self.assertRaises(error):
                await self.client(PROXIES).kv.put(self.key, "")

    async def test_response_dropped_by_a_forwarding_agent(self):
        body = "server n1: unread responses exceed the memory limit of this connection"
        await control("fault", action="respond", count=2, status=429, body=body)
        with self.assertRaises(OutcomeUnknown):
            await self.client(PROXIES).kv.put(self.key, "")
        self.assertIsNone(await self.client(PROXIES).kv.get(self.key))

    async def test_a_permanent_session_is_not_duplicated(self):
        await control("fault", action="respond", count=1, body="timed out")
        with self.assertRaises(OutcomeUnknown):
            await self.client(PROXIES).session.create({"TTL": "0s"})

    async def test_login_in_the_datacenter_of_the_client(self):
        with tempfile.NamedTemporaryFile() as file:
            file.write("\ufeff".encode() + pathlib.Path(ENV["SDK_BEARER_FILE"]).read_bytes())
            file.flush()
            login = Login(ENV["SDK_AUTH_METHOD"], bearer_token_file=file.name)
            async with self.client(PROXIES, login=login, datacenter="dc1") as client:
                await client.kv.get(self.key)
        self.assertEqual([each["request"] for each in await requests("/v1/acl/")],
                         ["POST /v1/acl/login?dc=dc1", "POST /v1/acl/logout?dc=dc1"])

    async def test_login(self):
        reads = []

        def bearer():
            reads.append(None)
            return pathlib.Path(ENV["SDK_BEARER_FILE"]).read_text()

        async def token():
            await client.kv.put(self.key, "")
            return (await requests("PUT /v1/kv"))[-1]["token"]

        client = self.client(PROXIES, login=Login(ENV["SDK_AUTH_METHOD"], bearer))
        await asyncio.gather(*(client.kv.get(self.key) for _ in range(5)))
        self.assertEqual((len(reads), len(await requests("/v1/acl/login"))), (1, 1))
        first = await token()
        await asyncio.sleep(2.1)
        second = await token()
        self.assertNotIn(second, (first, TOKEN))
        self.assertEqual(len(await requests("PUT /v1/kv")), 2, "an expired token was sent")

        await self.client(token=second).request("POST", "/v1/acl/logout")
        count = len(reads)
        self.assertNotEqual(await token(), second)
        self.assertEqual(len(reads), count + 1)
        await control("fault", action="respond", match="GET", status=403, body="ACL not found")
        with self.assertRaises(PermissionDenied):
            await client.kv.get(self.key)
        self.assertEqual(len(reads), count + 2)

        last = await token()
        await client.close()
        self.assertEqual([each["token"] for each in await requests("/v1/acl/logout")], [last])
        with self.assertRaises(PermissionDenied):
            await self.client(token=last).kv.get(self.key)

    async def test_login_namespace(self):
        def get(**options):
            login = Login(ENV["SDK_AUTH_METHOD"], bearer_token_file=ENV["SDK_BEARER_FILE"], **options)
            client = self.client(login=login, namespace=ENV["SDK_NAMESPACE"])
            return client.request("GET", "/v1/acl/token/self")

        self.assertEqual((await get(namespace="default")).json()["AuthMethod"], "jwt")
        with self.assertRaises(APIError):
            await get()

    async def test_failed_login(self):
        async def bearer():
            return (await control("jwt"))["jwt"]

        client = self.client(PROXIES, login=Login(ENV["SDK_AUTH_METHOD"], bearer), retry_for=0)
        await control("fault", action="drop", match="/login")
        with self.assertRaisesRegex(Unavailable, "cannot log in"):
            await client.kv.put(self.key, "")
        await control("heal")
        await client.kv.put(self.key, "")
        await control("fault", action="respond", match="/login", status=403, body="no")
        await asyncio.sleep(2)
        await client.kv.put(self.key, "with the old token")
        await asyncio.sleep(1)
        with self.assertRaises(PermissionDenied):
            await client.kv.put(self.key, "")
