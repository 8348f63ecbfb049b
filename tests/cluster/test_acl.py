"""ACLs with real processes. test_acl_matrix.py covers each endpoint; test_acl_login.py, logins."""

import base64
import contextlib
import hashlib
import json
import os
import pathlib
import re
import signal
import tarfile
import time
import unittest
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

from acl_support import (MANAGEMENT_POLICY, ROOT, AclTest, Client, kubernetes_method, next_event, resolve,
                         rules)
from harness import wait_until

UNKNOWN = "00000002-aaaa-4bbb-8ccc-000000000002"
RECOVERY = "00000003-aaaa-4bbb-8ccc-000000000003"
DISCOVERY = {"service_prefix": {"": "read"}, "node_prefix": {"": "read"}}


def instance(node, service, **fields):
    return {"Node": node, "Address": "127.0.0.9", "Service": {"ID": service, "Service": service}, **fields}


def kv(verb, key, **fields):
    return {"KV": {"Verb": verb, "Key": key, **fields}}


class Tokens(AclTest):
    def test_bootstrap_works_once_until_it_is_reset(self):
        cluster = self.cluster(1, [self.config({})])
        server, agent = cluster[0], self.agent(cluster, self.config({}))
        wait_until("the agent to reach a server", agent.api.leader)
        nobody = Client(agent)
        self.assertNotEqual(nobody.status("PUT", "/v1/acl/bootstrap", {"BootstrapSecret": "short"}), 200)
        first = json.loads(self.succeeds(nobody, "acl", "bootstrap", "-format=json", "-", stdin=ROOT))
        self.assertEqual((first["SecretID"], first["Policies"][0]["ID"]), (ROOT, MANAGEMENT_POLICY))
        self.restart(server)
        refused = Client(server).request("PUT", "/v1/acl/bootstrap")
        self.assert_denied(refused, "ACL bootstrap no longer allowed")
        index = int(re.search(rb"reset index: (\d+)", refused.body)[1])
        reset = pathlib.Path(server.data, "acl-bootstrap-reset")
        reset.write_text(f"{index + 1}\n")
        self.assert_denied(Client(server).request("PUT", "/v1/acl/bootstrap"))
        reset.write_text(f"{index}\n")
        second = Client(server).put("/v1/acl/bootstrap")
        self.assert_denied(Client(server).request("PUT", "/v1/acl/bootstrap"))
        for secret in (ROOT, second["SecretID"]):
            self.assertEqual(len(Client(server, secret).get("/v1/acl/tokens")), 3)

    def test_every_way_to_send_a_token(self):
        server = self.secured()
        for node in (server, self.secured_agent()):
            nobody = Client(node)
            self.assertEqual(nobody.status("GET", f"/v1/acl/tokens?token={ROOT}"), 200)
            bearer = nobody.request("GET", "/v1/acl/tokens", Authorization=f"Bearer {ROOT}")
            self.assertEqual(bearer.status, 200)
            self.assert_denied(nobody.request("GET", "/v1/acl/tokens"), "anonymous token")
            accessor = self.root.get("/v1/acl/token/self")["AccessorID"]
            for wrong in (accessor, "<hidden>", ROOT[:-1], ROOT + "0", ROOT.upper()):
                self.assert_denied(Client(node, wrong).request("GET", "/v1/acl/tokens"), "ACL not found")

    def test_a_token_read_without_its_secret_can_be_written_back(self):
        server = self.secured()
        owner = self.client(server, key={"k": "write"})
        target = f"/v1/acl/token/{owner.issued['AccessorID']}"
        redacted = self.client(server, acl="read").get(target)
        self.assertEqual(redacted["SecretID"], "<hidden>")
        for path in (target, "/v1/acl/import/token"):
            self.root.request("PUT", path, redacted)
            self.assert_denied(Client(server, "<hidden>").request("PUT", "/v1/kv/k"), "ACL not found")
            self.assertTrue(owner.put("/v1/kv/k"))

    def test_an_imported_token_with_an_id_like_a_builtin_policy_can_be_revoked(self):
        server = self.secured()
        accessor, secret = "00000000-0000-0001-0000-000000000021", "00000000-0000-0002-0000-000000000022"
        self.root.put("/v1/acl/import/token", {"AccessorID": accessor, "SecretID": secret})
        self.assertEqual(Client(server, secret).get("/v1/acl/token/self")["AccessorID"], accessor)
        self.assertEqual(self.root.request("DELETE", f"/v1/acl/token/{accessor}").status, 200)
        self.assert_denied(Client(server, secret).request("GET", "/v1/acl/tokens"), "ACL not found")

    def test_a_denial_does_not_show_whether_a_token_exists(self):
        nobody = Client(self.secured())
        accessor = self.root.token("")["AccessorID"]
        for method, suffix in (("GET", ""), ("PUT", ""), ("PUT", "/clone"), ("DELETE", "")):
            known, unknown = (nobody.request(method, f"/v1/acl/token/{each}{suffix}")
                              for each in (accessor, UNKNOWN))
            self.assertEqual((known.status, known.body), (403, unknown.body))

    def test_expiry_ends_streams_and_removes_the_token(self):
        self.secured()
        agent = self.secured_agent()
        token = self.root.token(rules(key_prefix={"": "read"}, agent_prefix={"": "read"}), ExpirationTTL="2s")
        client = Client(agent, token["SecretID"])
        client.get("/v1/agent/self")
        with contextlib.closing(client.send("/v1/stream")) as connection:
            stream = connection.getresponse()
            self.assertIn("event: state", next_event(stream))
            self.assertIn("event: access-changed", next_event(stream))
        for target in ("/v1/agent/self", "/v1/kv/k?stale"):
            self.assert_denied(client.request("GET", target), "ACL not found")
        self.assertNotIn(token["AccessorID"], str(self.root.get("/v1/acl/tokens")))

    def test_followers_authorize_by_the_latest_state_and_tokens_outlive_the_leader(self):
        self.secured(size=3)
        for node in self.servers:
            for _ in range(5):
                client = self.client(node, key={"k": "write"})
                self.assertTrue(client.put("/v1/kv/k"))
                self.root.revoke(client.issued)
                self.assert_denied(client.request("PUT", "/v1/kv/k"), "ACL not found")
                self.assert_denied(client.request("GET", "/v1/kv/k"), "ACL not found")
        self.root.token(rules(key={"k": "read"}))
        tokens = self.root.get("/v1/acl/tokens")
        old = self.servers.wait_for_leader()
        Client(old, ROOT).call("POST", "/v1/operator/raft/transfer-leader")
        old.kill()
        self.assertEqual(Client(self.servers.wait_for_leader(), ROOT).get("/v1/acl/tokens"), tokens)

    def test_a_restore_replaces_the_tokens(self):
        server = self.secured()
        kept = self.client(self.secured_agent(), key_prefix={"": "write"})
        kept.put("/v1/kv/k", "v")
        self.assertNotEqual(kept.ctl("snapshot", "save", f"{self.directory}/denied.snap").returncode, 0)
        self.succeeds(self.root, "snapshot", "save", "a.snap")
        self.root.revoke(kept.issued)
        later = self.client(kept.node, key_prefix={"": "write"})
        later.get("/v1/kv/k?cached")
        with contextlib.closing(later.send("/v1/stream")) as connection:
            stream = connection.getresponse()
            next_event(stream)
            self.succeeds(self.root, "snapshot", "restore", "a.snap")
            self.assertNotIn(b'"Key"', stream.read())
        self.assertEqual(kept.get("/v1/acl/token/self")["CreateTime"], kept.issued["CreateTime"])
        self.assertTrue(kept.put("/v1/kv/k", "w"))
        self.assert_denied(later.request("GET", "/v1/kv/k"), "ACL not found")
        wait_until("the cache to drop the token", lambda: later.status("GET", "/v1/kv/k?cached") == 403)

        archive = pathlib.Path(server.directory, "a.snap").read_bytes()
        other = self.secured({"default_policy": "allow"}, secret=UNKNOWN)
        Client(other, UNKNOWN).put("/v1/snapshot", archive)
        for secret in (ROOT, UNKNOWN):
            self.assertIn(kept.secret, str(Client(other, secret).get("/v1/acl/tokens")))
        self.assert_denied(Client(other).request("GET", "/v1/snapshot"))


class Revocation(AclTest):
    def ways(self, node):
        """Clients that may read everything, each with a function that takes that right away."""
        text = rules(key_prefix={"": "read"}, **DISCOVERY)
        for way in ("token", "links", "rules", "policy", "role"):
            policy = self.root.policy(text)
            links = {"Policies": [{"ID": policy["ID"]}]}
            if way == "role":
                role = self.root.put("/v1/acl/role", {"Name": policy["Name"], **links})
                links = {"Roles": [{"ID": role["ID"]}]}
            token = self.root.put("/v1/acl/token", links)
            request = {
                "token": ("DELETE", f"/v1/acl/token/{token['AccessorID']}"),
                "links": ("PUT", f"/v1/acl/token/{token['AccessorID']}", {}),
                "rules": ("PUT", f"/v1/acl/policy/{policy['ID']}", {"Name": policy["Name"]}),
                "policy": ("DELETE", f"/v1/acl/policy/{policy['ID']}"),
                "role": ("DELETE", f"/v1/acl/role/{links.get('Roles', [policy])[0]['ID']}")}[way]
            yield way, Client(node, token["SecretID"]), lambda request=request: self.root.call(*request)

    def write(self, name):
        self.root.put("/v1/kv/k", name)
        self.root.put("/v1/catalog/register", instance(name, "web"))

    def test_streams_and_blocking_queries(self):
        server = self.secured()
        self.write("before")
        for node in (server, self.secured_agent()):
            for way, client, revoke in self.ways(node):
                with self.subTest(node=node.name, way=way), contextlib.ExitStack() as stack:
                    def send(target, client=client, stack=stack):
                        return stack.enter_context(contextlib.closing(client.send(target)))
                    blocked = {}
                    for target in ("/v1/kv/k?raw", "/v1/kv/?recurse", "/v1/health/service/web?passing"):
                        index = client.request("GET", target).headers["X-Consul-Index"]
                        blocked[target] = int(index), send(f"{target}&index={index}")
                    # Only web: the server may still be registering itself.
                    streams = [send(path).getresponse()
                               for path in ("/v1/stream", "/v1/stream/services?service=web")]
                    resume = [re.search(r"id: (\d+)", next_event(stream))[1] for stream in streams][0]
                    revoke()
                    for target, (index, connection) in blocked.items():
                        response = connection.getresponse()
                        status = 403 if way == "token" or "raw" in target else 404 if "kv" in target else 200
                        body = response.read()
                        self.assertEqual(response.status, status, (target, body))
                        if status != 403:
                            self.assertIn(body, (b"", b"[]"))
                            self.assertGreater(int(response.headers["X-Consul-Index"]), index)
                    self.write(f"after-{way}")
                    for stream in streams:
                        self.assertIn("event: access-changed", next_event(stream))
                        self.assertEqual(stream.read(), b"")
                    self.assertEqual(send(f"/v1/stream?index={resume}").getresponse().status,
                                     403 if way == "token" else 410)

    def test_cached_responses_and_dns_on_an_agent(self):
        self.secured()
        self.write("before")
        agent = self.secured_agent({"tokens": {"agent": ROOT}})
        target = "/v1/health/service/web?cached"
        for way, client, revoke in self.ways(agent):
            with self.subTest(way=way):
                Client(agent, ROOT).set_agent_token("dns", client.secret)
                wait_until("a cache hit",
                           lambda c=client: c.request("GET", target).headers["X-Cache"] == "HIT")
                self.assertEqual(len(client.get(target)), 1)
                for _ in range(3):
                    self.assertEqual(resolve(agent, "web.service.consul")[0], 1)
                revoke()
                wait_until("the cache to follow",
                           lambda c=client: b"web" not in c.request("GET", target).body)
                wait_until("DNS to follow", lambda: resolve(agent, "web.service.consul")[0] == 0)

    def test_an_agents_own_endpoints_and_log_stream(self):
        self.secured()
        client = self.client(self.secured_agent({"token_ttl": "1s"}), agent_prefix={"": "read"})
        with contextlib.closing(client.send("/v1/agent/monitor")) as connection:
            monitor = connection.getresponse()
            self.assertEqual(monitor.status, 200)
            self.root.revoke(client.issued)
            while monitor.fp.read1(4096) not in (b"", b"0\r\n\r\n"):
                pass
        self.assert_denied(client.request("GET", "/v1/agent/self"), "ACL not found")

    def test_down_policies(self):
        server = self.secured()
        token = self.root.token(rules(agent_prefix={"": "read"}))["SecretID"]
        agents = {policy: self.secured_agent({"down_policy": policy, "token_ttl": "1s",
                                              "tokens": {"agent_recovery": RECOVERY}})
                  for policy in ("extend-cache", "async-cache", "allow", "deny")}
        for agent in agents.values():
            Client(agent, token).get("/v1/agent/self")
        server.kill()
        time.sleep(1)  # the TTL

        def status(agent, secret, path):
            with contextlib.closing(Client(agent, secret).send(f"/v1/agent/{path}")) as connection:
                return connection.getresponse().status
        requests = ((token, "self"), (token, "host"), (UNKNOWN, "self"), (RECOVERY, "self"))
        with ThreadPoolExecutor(16) as pool:  # each request first waits for a server
            started = {policy: [pool.submit(status, agent, *each) for each in requests]
                       for policy, agent in agents.items()}
        seen = {policy: [each.result() for each in futures] for policy, futures in started.items()}
        self.assertEqual(seen, {"extend-cache": [200, 403, 403, 200], "async-cache": [200, 403, 403, 200],
                                "allow": [200, 403, 200, 200], "deny": [403, 403, 403, 200]})
        server.start()
        wait_until("the agents to reconnect", lambda: (
            Client(agents["deny"], token).status("GET", "/v1/agent/self") == 200
            and Client(agents["allow"], UNKNOWN).status("GET", "/v1/agent/self") == 403))
        self.assertEqual(Client(agents["deny"], RECOVERY).status("GET", "/v1/kv/k"), 403)


class Agents(AclTest):
    def services(self, agent):
        node = self.root.get(f"/v1/catalog/node/{agent.name}")
        return set(node["Services"]) if node else None

    def wait_for_services(self, agent, *names):
        wait_until(f"the catalog to have {names}", lambda: self.services(agent) == set(names))

    def identity(self, service):
        return self.root.put("/v1/acl/token", {"ServiceIdentities": [{"ServiceName": service}]})

    def test_each_registration_is_synced_with_its_token(self):
        self.secured()
        web, db, conf = (self.identity(name)["SecretID"] for name in ("web", "db", "conf"))
        agent = self.secured_agent(
            {"tokens": {"config_file_service_registration": conf}},
            services=[{"name": "db", "token": db}, {"name": "conf"}, {"name": "other"}])
        client = Client(agent, web)
        client.put("/v1/agent/service/register", {"Name": "web", "Check": {"TTL": "1h"}})
        self.assert_denied(client.request("PUT", "/v1/agent/service/register", {"Name": "web", "ID": "db"}))
        self.assert_denied(client.request("PUT", "/v1/agent/service/register", {
            "Name": "web", "Check": {"TTL": "1h", "CheckID": "service:web"}, "Kind": "connect-proxy",
            "Port": 1, "Proxy": {"DestinationServiceName": "db"}}))
        self.wait_for_services(agent, "web", "db", "conf")
        client.put("/v1/agent/check/pass/service:web")
        wait_until("the check to pass", lambda: self.root.get("/v1/health/service/web?passing"))

        agent.kill()
        for name in ("web", "db"):
            self.root.put("/v1/catalog/deregister", {"Node": agent.name, "ServiceID": name})
        agent.start()
        self.wait_for_services(agent, "web", "db", "conf")
        client.put("/v1/agent/service/deregister/web")
        self.wait_for_services(agent, "db", "conf")

    def test_the_agent_token_removes_a_service_whose_token_is_gone(self):
        self.secured()
        agent = self.secured_agent()
        node = self.root.put("/v1/acl/token",
                             {"NodeIdentities": [{"NodeName": agent.name, "Datacenter": "dc1"}]})
        Client(agent, ROOT).set_agent_token("agent", node["SecretID"])
        web, db = self.identity("web"), self.identity("db")
        Client(agent, web["SecretID"]).put(
            "/v1/agent/service/register", {"Name": "web", "Check": {"TTL": "1h"}})
        self.wait_for_services(agent, "web")
        self.root.revoke(web)
        Client(agent, ROOT).put("/v1/agent/check/pass/service:web")
        Client(agent, db["SecretID"]).put("/v1/agent/service/register", {"Name": "db"})
        self.wait_for_services(agent, "web", "db")
        Client(agent, ROOT).put("/v1/agent/service/deregister/web")
        self.wait_for_services(agent, "db")
        self.assertEqual(self.root.get("/v1/health/checks/web"), [])

    def test_token_persistence(self):
        self.secured()
        token = self.root.token(rules(key={"k": "write"}))["SecretID"]
        for persist in (True, False):
            agent = self.secured_agent({"enable_token_persistence": persist, "tokens": {"default": UNKNOWN}})
            self.assert_denied(Client(agent).request("PUT", "/v1/kv/k"), "ACL not found")
            Client(agent, ROOT).set_agent_token("acl_token", token)
            self.assertTrue(Client(agent).put("/v1/kv/k"))
            self.restart(agent)
            self.assertEqual(Client(agent).status("PUT", "/v1/kv/k"), 200 if persist else 403)
            file = pathlib.Path(agent.data, "acl-tokens.json")
            self.assertEqual(file.exists() and file.stat().st_mode & 0o777, persist and 0o600)

    def test_eureka_and_prometheus(self):
        self.secured()
        agent = self.secured_agent()
        self.root.put("/v1/catalog/register", instance("other", "db"))
        token = self.root.token(rules(service={"shop": "write"}, node_prefix={"": "read"}))
        basic = {"Authorization": "Basic " + base64.b64encode(f"u:{token['SecretID']}".encode()).decode()}
        nobody = Client(agent)

        def register(app, **headers):
            return nobody.request("POST", f"/eureka/apps/{app}", {"instance": {
                "app": app, "hostName": "h", "ipAddr": "127.0.0.9", "status": "UP"}}, **headers).status
        self.assertEqual([register("SHOP"), register("DB", **basic), register("SHOP", **basic)],
                         [403, 403, 204])
        self.wait_for_services(agent, "shop:h")
        self.assertEqual(nobody.request("PUT", "/eureka/apps/SHOP/h", **basic).status, 200)
        for target in ("/eureka/apps", "/eureka/apps/delta"):
            apps = nobody.request("GET", target, Accept="application/json", **basic).json()["applications"]
            self.assertEqual([app["name"] for app in apps["application"]], ["SHOP"])
            self.assertEqual(apps["apps__hashcode"], "UP_1_")
        self.assert_denied(nobody.request("GET", "/v1/agent/self", **basic), "anonymous")
        targets = nobody.request("GET", "/v1/discovery/prometheus",
                                 Authorization=f"Bearer {token['SecretID']}")
        self.assertEqual([each["labels"]["__meta_consul_service"] for each in targets.json()], ["shop"])
        self.root.put("/v1/catalog/deregister", {"Node": "other"})
        self.assertNotIn(b">DB<", nobody.request("GET", "/eureka/apps/delta", **basic).body)


class Rules(AclTest):
    def test_transactions(self):
        client = self.client(self.secured(),
                             key_prefix={"app/": "write", "app/hidden/": "deny", "ro/": "read"})
        for key in ("app/a", "app/hidden/a", "ro/a"):
            self.root.put(f"/v1/kv/{key}", "v")
        before = self.root.get("/v1/kv/?recurse")
        for denied in (kv("set", "ro/a"), kv("cas", "ro/b", Index=0), kv("delete", "ro/a"),
                       kv("delete-cas", "ro/a", Index=1), kv("delete-tree", "app/"),
                       kv("lock", "ro/a", Session=UNKNOWN), kv("unlock", "ro/a", Session=UNKNOWN),
                       kv("check-index", "app/hidden/a", Index=1), kv("check-not-exists", "app/hidden/a"),
                       kv("check-session", "app/hidden/a", Session=UNKNOWN)):
            for mode in ("", "?stale"):
                reply = client.request("PUT", f"/v1/txn{mode}", [kv("set", "app/b"), denied])
                self.assertEqual(reply.status, 409, denied)
                self.assertEqual([(each["OpIndex"], each["What"][:17]) for each in reply.json()["Errors"]],
                                 [(1, "Permission denied")], denied)
        self.assertEqual(self.root.get("/v1/kv/?recurse"), before)
        results = client.put("/v1/txn", [kv("get-tree", "app/"), kv("get", "app/hidden/a"),
                                         kv("get", "app/hidden/missing"), kv("get", "ro/a")])["Results"]
        self.assertEqual([each["KV"]["Key"] for each in results], ["app/a", "ro/a"])

    def test_catalog_writes_are_authorized_by_the_stored_names(self):
        client = self.client(self.secured(), service={"web": "write", "web-proxy": "write"})
        check = {"Node": "n", "CheckID": "c", "Name": "c", "ServiceID": "db", "Status": "passing"}
        self.root.put("/v1/catalog/register", instance("n", "db", Check=check))
        self.root.put("/v1/catalog/register", instance("n", "web"))
        before = self.root.get("/v1/catalog/node/n"), self.root.get("/v1/health/node/n")
        renamed = {"ID": "db", "Service": "web"}
        services = (renamed, {"ID": "consul", "Service": "consul"},
                    {"ID": "p", "Service": "web-proxy", "Kind": "connect-proxy", "Port": 1,
                     "Proxy": {"DestinationServiceName": "db"}})
        checks = ({**check, "ServiceName": "web", "Status": "critical"}, {**check, "ServiceID": "web"},
                  {**check, "CheckID": "new", "ServiceName": "web"},
                  {**check, "CheckID": "new", "ServiceID": ""})
        operations = [{"Service": {"Verb": "set", "Node": "n", "Service": each}} for each in services]
        operations += [{"Check": {"Verb": "set", "Check": each}} for each in checks]
        operations += [{"Service": {"Verb": "delete", "Node": "n", "Service": renamed}},
                       {"Check": {"Verb": "delete", "Check": checks[1]}},
                       {"Node": {"Verb": "delete", "Node": {"Node": "n"}}}]
        for operation in operations:
            reply = client.request("PUT", "/v1/txn", [operation])
            self.assertEqual((reply.status, b"Permission denied" in reply.body), (409, True), operation)
        for part in [{"Service": each} for each in services] + [{"Check": each} for each in checks]:
            self.assert_denied(client.request(
                "PUT", "/v1/catalog/register", {"Node": "n", "SkipNodeUpdate": True, **part}))
        for part in ({}, {"ServiceID": "db"}, {"CheckID": "c"}):
            self.assert_denied(client.request("PUT", "/v1/catalog/deregister", {"Node": "n", **part}))
        client.request("PUT", "/v1/catalog/deregister", {"Node": "n", "ServiceID": "web", "CheckID": "c"})
        self.root.put("/v1/catalog/register", instance("n", "web"))
        self.assertEqual(self.root.get("/v1/catalog/node/n")["Services"]["db"], before[0]["Services"]["db"])
        self.assertEqual(self.root.get("/v1/health/node/n"), before[1])

    def test_a_recursive_delete_needs_write_on_all_it_could_remove(self):
        client = self.client(self.secured(), key_prefix={"team/app/": "write"},
                             key={"team/app/x/keep": "read", "one": "write"})
        keys = ["one", "one-more", "team/app/x/keep", "team/other"]
        for key in (*keys, "team/app/y/a"):
            self.root.put(f"/v1/kv/{key}")
        for prefix in ("", "team/", "team/app", "team/app/", "team/app/x/", "one"):
            self.assert_denied(client.request("DELETE", f"/v1/kv/{prefix}?recurse"))
        self.assertTrue(client.call("DELETE", "/v1/kv/team/app/y/?recurse"))
        self.assertEqual(self.root.get("/v1/kv/?keys"), keys)

    def test_filters_cannot_probe_hidden_data(self):
        server = self.secured()
        self.root.put("/v1/catalog/register", instance("n", "db", NodeMeta={"pin": "1234"},
                                                       Check={"Name": "c", "Output": "1234"}))
        Client(server, ROOT).put("/v1/agent/service/register", {"Name": "db", "Meta": {"pin": "1234"}})
        client = self.client(server, service={"db": "read"})
        blind = self.client(server, key={"k": "read"})
        for caller, target, selector in (
                (client, "catalog/nodes", "Meta.pin"), (client, "catalog/services", "NodeMeta.pin"),
                (client, "catalog/service/db", "NodeMeta.pin"),
                (client, "health/service/db", "Node.Meta.pin"),
                (client, "health/state/any", "Output"), (client, "health/node/n", "Output"),
                (blind, "agent/services", "Meta.pin")):
            right, wrong = (f"/v1/{target}?filter=" + urllib.parse.quote(f'{selector} == "{guess}"')
                            for guess in ("1234", "9999"))
            self.assertTrue(self.root.get(right), target)
            seen = [(reply.status, reply.body, reply.headers["X-Consul-Results-Filtered-By-ACLs"])
                    for reply in (caller.request("GET", right), caller.request("GET", wrong))]
            self.assertEqual(seen[0], seen[1], target)

    def test_key_list_policy(self):
        client = self.client(self.secured({"enable_key_list_policy": True}),
                             key_prefix={"r/": "read", "l/": "list", "l/no": "deny"})
        for key in ("r/a", "l/a", "l/no"):
            self.root.put(f"/v1/kv/{key}")
        client.get("/v1/kv/r/a")
        for target in ("/v1/kv/r/?keys", "/v1/kv/r/?recurse", "/v1/kv/?keys"):
            self.assert_denied(client.request("GET", target))
        for query in ("", "prefix=r/", "prefix=l/&prefix=r/"):
            with contextlib.closing(client.send(f"/v1/stream?{query}")) as connection:
                self.assertEqual(connection.getresponse().status, 403, query)
        self.assertEqual(client.status("PUT", "/v1/txn", [kv("get-tree", "r/")]), 409)
        listed = client.request("GET", "/v1/kv/l/?keys")
        self.assertEqual((listed.json(), listed.headers["X-Consul-Results-Filtered-By-ACLs"]),
                         (["l/a"], "true"))

    def test_a_prepared_query_runs_with_its_own_token(self):
        server = self.secured()
        agent = self.secured_agent()
        self.root.put("/v1/catalog/register", instance("n", "db"))
        token = self.root.token(rules(**DISCOVERY))
        author = self.client(server, query={"q": "write"})
        body = {"Name": "q", "Service": {"Service": "db"}}
        target = "/v1/query/" + author.call("POST", "/v1/query", {**body, "Token": token["SecretID"]})["ID"]
        for node in (server, agent):
            self.assertEqual(len(Client(node).get("/v1/query/q/execute?cached")["Nodes"]), 1)
            self.assertEqual(resolve(node, "q.query.consul")[0], 1)
            self.assertEqual(resolve(node, "db.service.consul")[0], 0)
        shown = author.get(target)[0]
        self.assertEqual((shown["Token"], self.root.get(target)[0]["Token"]), ("<hidden>", token["SecretID"]))
        self.root.revoke(token)
        self.assert_denied(Client(agent).request("GET", "/v1/query/q/execute"), "ACL not found")
        for node in (server, agent):
            wait_until("the caches to follow", lambda node=node: (
                resolve(node, "q.query.consul")[0] == 0
                and Client(node).status("GET", "/v1/query/q/execute?cached") == 403))
        self.root.put(target, body)
        self.assertEqual(author.get("/v1/query/q/execute")["Nodes"], [])

    def test_globs_and_explain(self):
        client = self.client(self.secured(), key_glob={"apps/*/config/**": "write", "apps/**/*.key": "deny"},
                             key={"apps/a/config/fixed": "read"}, service_glob={"*-api": "write"})
        source = f'policy "{client.issued["Policies"][0]["Name"]}"'
        for key, allowed, rule in (
                ("apps/a/config/x/y", True, 'key_glob "apps/*/config/**" { policy = "write" }'),
                ("apps/a/b/config/x", False, ""),
                ("apps/a/b/x.key", False, 'key_glob "apps/**/*.key" { policy = "deny" }'),
                ("apps/a/config/fixed", False, 'key "apps/a/config/fixed" { policy = "read" }')):
            self.assertEqual(client.status("PUT", f"/v1/kv/{key}"), 200 if allowed else 403, key)
            question = {"Resource": "key", "Segment": key, "Access": "write"}
            own = client.call("POST", "/v1/acl/explain", question)
            self.assertEqual((own["Allow"], own["Rule"], own["Source"]),
                             (allowed, rule, source if rule else "default policy"))
            self.assertEqual(own, self.root.call(
                "POST", "/v1/acl/explain", {**question, "AccessorID": client.issued["AccessorID"]}))
            done = client.ctl("acl", "explain", "key", "write", key)
            self.assertEqual(done.returncode, 0 if allowed else 1, done.stderr)
            self.assertIn(rule, done.stdout)
        self.assertEqual([client.status("PUT", "/v1/agent/service/register", {"Name": name})
                          for name in ("shop-api", "shop-db")], [200, 403])
        self.assert_denied(client.request("DELETE", "/v1/kv/apps/?recurse"))
        bad = self.root.request("PUT", "/v1/acl/policy",
                                {"Name": "bad", "Rules": '\nkey "a" { policy = "wrte" }'})
        self.assertGreaterEqual(bad.status, 400)
        self.assertIn(b"line 2, column 20", bad.body)

    def test_policy_directory(self):
        file = self.file("policies/app.hcl", rules(key={"a": "write"}))
        server = self.secured({"policy_dir": os.path.dirname(file)})
        policy = wait_until("the policy", lambda: self.root.get("/v1/acl/policy/name/app"))
        client = Client(server, self.root.put("/v1/acl/token", {"Policies": [{"Name": "app"}]})["SecretID"])

        def wait_for(*statuses):
            wait_until(f"{statuses} for the keys a and b", lambda: statuses == tuple(
                client.status("PUT", f"/v1/kv/{key}") for key in "ab"))
        wait_for(200, 403)
        for method in ("PUT", "DELETE"):
            self.assertGreaterEqual(self.root.status(method, f"/v1/acl/policy/{policy['ID']}", policy), 400)
        self.file("policies/app.hcl", 'key "b" {\n  policy = "wrte" }')
        wait_until("the error", lambda: re.search(r"app.*line 2, column 12", server.log()))
        wait_for(200, 403)
        self.assertIn(b"line 2, column 12", self.root.request("PUT", "/v1/agent/reload").body)
        os.remove(file)
        wait_for(403, 403)
        self.file("policies/app.json", json.dumps({"key": {"b": {"policy": "write"}}}))
        wait_for(403, 200)
        server.kill()
        self.file("policies/bad.hcl", "key {")
        self.assertNotEqual(server.start().wait_exit(), 0)
        self.assertRegex(server.log(), "bad.*line 1, column")


class Audit(AclTest):
    def lines(self, directory):
        files = sorted(pathlib.Path(directory).glob("audit-*.json")) + [pathlib.Path(directory, "audit.json")]
        return [line for file in files for line in file.read_text().splitlines()]

    def test_the_chain_spans_rotations_and_restarts_and_shows_tampering(self):
        directory = f"{self.directory}/audit"
        server = self.secured(
            audit={"path": f"{directory}/audit.json", "hash_chain": True, "rotate_bytes": 2000})
        client = self.client(self.secured_agent(), key_prefix={"app/": "write"})
        for n in range(20):
            client.put(f"/v1/kv/app/{n}?flags=987654321", "private-value")
            if n == 10:
                self.assertEqual(server.stop(), 0)
                wait_until("the server to lead", server.start().api.leader)
                wait_until("the agent to reconnect", client.node.api.leader)
        self.assert_denied(client.request("PUT", "/v1/kv/other"))
        self.assertEqual(server.stop(), 0)

        lines, last = self.lines(directory), "0" * 64
        for line in lines:
            self.assertNotRegex(line, f"private-value|flags=|{ROOT}|{client.secret}")
            self.assertEqual(json.loads(line)["prev"], last)
            last = hashlib.sha256(line.rpartition(',"hash":"')[0].encode()).hexdigest()
            self.assertEqual(json.loads(line)["hash"], last)
        writes = [entry for entry in map(json.loads, lines) if entry.get("endpoint") == "kvPut"]
        self.assertEqual([(each["path"], each["status"], each["result"]) for each in writes],
                         [(f"/v1/kv/app/{n}", 200, "allowed") for n in range(20)]
                         + [("/v1/kv/other", 403, "denied")])
        self.assertEqual({(each["accessor"], each["agent"]) for each in writes},
                         {(client.issued["AccessorID"], client.node.name)})
        self.assertEqual(writes[0]["parameters"], ["flags"])

        def verify():
            return client.ctl("audit", "verify", f"-head={last}", directory)
        self.assertEqual(verify().returncode, 0)
        rotated = sorted(pathlib.Path(directory).glob("audit-*.json"))
        self.assertGreater(len(rotated), 2)
        self.assertEqual({file.stat().st_mode & 0o777 for file in pathlib.Path(directory).iterdir()}, {0o600})
        for file, tamper in ((rotated[1], lambda text: text.replace('"allowed"', '"denied"', 1)),
                             (rotated[1], lambda text: text.partition("\n")[2]),
                             (rotated[1], lambda text: "".join(reversed(text.splitlines(True)))),
                             (pathlib.Path(directory, "audit.json"),
                              lambda text: text.replace(lines[-1] + "\n", ""))):
            original = file.read_text()
            file.write_text(tamper(original))
            done = verify()
            self.assertEqual(done.returncode, 1, done.stdout)
            if file in rotated:
                self.assertIn(file.name, done.stdout + done.stderr)
            file.write_text(original)

    def test_a_suggested_policy_suffices_and_grants_no_more(self):
        logs = [f"{self.directory}/{name}" for name in ("server-audit", "agent-audit")]
        server = self.secured(audit={"path": f"{logs[0]}/audit.json"})
        agent = self.secured_agent(audit={"path": f"{logs[1]}/audit.json"})
        self.root.put("/v1/catalog/register", instance("n", "db"))
        self.root.call("POST", "/v1/query", {"Name": "q", "Service": {"Service": "db"}})
        for key in ("config/a", "config/b", "flag", "watched/a", "private"):
            self.root.put(f"/v1/kv/{key}", "v")

        def work(client):
            client.put("/v1/agent/service/register", {"Name": "web", "Check": {"TTL": "1h"}})
            client.put("/v1/agent/check/pass/service:web")
            wait_until("the service", lambda: self.root.get("/v1/health/service/web?passing"))
            session = client.put("/v1/session/create", {"TTL": "1h", "LockDelay": "1ms"})["ID"]
            client.put(f"/v1/session/renew/{session}")
            self.assertTrue(client.put(f"/v1/kv/lock?acquire={session}"))
            self.assertTrue(client.put(f"/v1/kv/lock?release={session}"))
            client.put(f"/v1/session/destroy/{session}")
            client.put("/v1/txn", [kv("set", 'tmp/"${a}\\'), kv("get", "flag")])
            client.call("DELETE", "/v1/kv/scratch/?recurse")
            client.put("/v1/event/fire/deploy")
            client.get("/v1/agent/self")
            client.get("/v1/operator/raft/configuration")
            with contextlib.closing(client.send("/v1/stream?prefix=watched/")) as connection:
                self.assertIn("watched/a", next_event(connection.getresponse()))
            seen = [client.get(f"/v1/{path}") for path in ("kv/config/?recurse", "health/service/db")]
            seen.append(client.get("/v1/query/q/execute")["Nodes"])
            client.put("/v1/agent/service/deregister/web")
            wait_until("the service to go", lambda: not self.root.get("/v1/health/service/web"))
            return seen
        broad = self.root.put("/v1/acl/token", {"Policies": [{"ID": MANAGEMENT_POLICY}]})
        expected = work(Client(agent, broad["SecretID"]))
        for node, log in zip((server, agent), logs, strict=True):
            Client(node, ROOT).get("/v1/agent/metrics")
            wait_until("the log to be written", lambda log=log: "agentMetrics" in "".join(self.lines(log)))
        suggested = self.succeeds(self.root, "acl", "suggest", f"-accessor-id={broad['AccessorID']}", *logs)
        narrow = Client(agent, self.root.token(suggested)["SecretID"])
        self.assertEqual(work(narrow), expected, suggested)
        for request in (("GET", "/v1/kv/private"), ("PUT", "/v1/kv/config/a"), ("PUT", "/v1/kv/flag"),
                        ("PUT", "/v1/agent/service/register", {"Name": "db"}), ("GET", "/v1/acl/tokens"),
                        ("PUT", "/v1/agent/maintenance?enable=true"), ("PUT", "/v1/event/fire/other")):
            self.assertEqual(narrow.status(*request), 403, f"{request} with\n{suggested}")

    def test_secrets_appear_nowhere(self):
        kinds = ("default", "agent", "agent_recovery", "replication",
                 "config_file_service_registration", "dns")
        tokens = {kind: f"0000001{n}-aaaa-4bbb-8ccc-000000000000" for n, kind in enumerate(kinds)}
        settings = {"log_level": "trace", "services": [{"name": "web", "token": UNKNOWN}],
                    "watches": [{"type": "key", "key": "k", "token": UNKNOWN, "args": ["true"]}]}
        server = self.secured({"tokens": {**tokens, "initial_management": ROOT}}, **settings,
                              audit={"path": f"{self.directory}/audit/server.json"})
        agent = self.secured_agent({"tokens": tokens}, **settings,
                                   audit={"path": f"{self.directory}/audit/agent.json"})
        weak = self.root.token("")["SecretID"]
        texts = []
        for node in (server, agent):
            root = Client(node, ROOT)
            root.set_agent_token("replication", weak)
            for secret in (weak, UNKNOWN):
                for target in (f"/v1/kv/k?token={secret}", f"/v1/kv/k?index=x&token={secret}",
                               f"/v1/nothing?token={secret}", f"/v1/agent/self?%74oken={secret}",
                               f"/v1/acl/info/{secret}", f"/v1/kv/k?cached&token={secret}"):
                    texts.append(Client(node).request("GET", target).body)
                texts.append(Client(node, secret).request("PUT", "/v1/kv/k").body)
            for target, body in (("token", {"SecretID": weak}), ("token", {"SecretID": weak + "x"}),
                                 ("token", f'{{"SecretID":"{weak}"'),
                                 ("bootstrap", {"BootstrapSecret": weak})):
                reply = root.request("PUT", f"/v1/acl/{target}", body)
                self.assertGreaterEqual(reply.status, 400)
                texts.append(reply.body)
            resolve(node, "web.service.consul")
            node.signal(signal.SIGHUP)
            for path in ("self", "metrics", "metrics?format=prometheus", "services", "service/web", "host"):
                reply = root.request("GET", f"/v1/agent/{path}")
                self.assertEqual(reply.status, 200)
                texts.append(reply.body)
        self.succeeds(Client(agent, ROOT), "debug", "-duration=1s", "-interval=1s", "-output=bundle")
        with tarfile.open(f"{agent.directory}/bundle.tar.gz") as bundle:
            texts += [bundle.extractfile(each).read() for each in bundle if each.isfile()]
        for node in (agent, server):
            node.stop()
            texts.append(node.log().encode())
        texts += [file.read_bytes() for file in pathlib.Path(self.directory, "audit").iterdir()]
        secrets = "|".join((ROOT, UNKNOWN, weak, *tokens.values()))
        self.assertEqual(re.findall(f".{{0,150}}(?:{secrets})", b"\n".join(texts).decode()), [])


class Commands(AclTest):
    def acl(self, *args):
        return self.succeeds(self.root, "acl", *args)

    def result(self, *args):
        return json.loads(self.acl(*args, "-format=json"))

    def test_each_command(self):
        server = self.secured()
        config = json.dumps(kubernetes_method("m", server)["Config"])
        objects = {}
        for kind, key, flags in (
                ("policy", "ID", ["-name=p", "-rules=" + rules(key={"k": "write"})]),
                ("role", "ID", ["-name=r", "-policy-name=p", "-service-identity=web:dc1"]),
                ("token", "AccessorID", ["-role-name=r", "-node-identity=n:dc1", "-expires-ttl=1h",
                                         "-templated-policy=builtin/service", "-var=name:db"]),
                ("auth-method", "Name", ["-name=m", "-type=kubernetes", f"-config={config}"]),
                ("binding-rule", "ID", ["-method=m", "-bind-type=role", "-bind-name=r"])):
            created = self.result(kind, "create", *flags)
            which = "-name=m" if key == "Name" else f"-id={created[key]}"
            self.acl(kind, "update", which, "-description=changed")
            read = self.result(kind, "read", which)
            differing = {field for field in {*read, *created} if read.get(field) != created.get(field)}
            self.assertEqual(differing - {"Hash"}, {"Description", "ModifyIndex"}, kind)
            self.assertIn("changed", self.acl(kind, "list"))
            objects[kind] = which, created
        which, token = objects["token"]
        clone = self.result("token", "clone", which)
        self.acl("set-agent-token", "default", clone["SecretID"])
        self.assertTrue(Client(server).put("/v1/kv/k"))
        self.assertIn(token["AccessorID"],
                      self.succeeds(Client(server, token["SecretID"]), "acl", "token", "read", "-self"))
        self.assertIn('key "k"', self.acl("token", "read", which, "-expanded"))
        self.assertIn("builtin/node", self.acl("templated-policy", "list"))
        self.assertIn("builtin/node", self.acl("templated-policy", "read", "-name=builtin/node"))
        self.assertIn('node "n"',
                      self.acl("templated-policy", "preview", "-name=builtin/node", "-var=name:n"))
        denied = Client(server).ctl("acl", "token", "list")
        self.assertEqual(denied.returncode, 1)
        self.assertIn("acl:read", denied.stderr)
        for kind, (which, _) in reversed(objects.items()):
            self.acl(kind, "delete", which)
            self.assertEqual(self.root.ctl("acl", kind, "read", which).returncode, 1, kind)


if __name__ == "__main__":
    unittest.main()
