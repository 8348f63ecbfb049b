"""ACLs after restarts and outages, on less used paths, and with damaged files."""

import json
import os
import pathlib
import unittest

from acl_support import ROOT, AclTest, Client, next_event, rules
from harness import wait_until


class Corners(AclTest):
    def wait_for_services(self, agent, *names):
        wait_until(f"the catalog to have {names}", lambda: set(names) == set(
            self.root.get(f"/v1/catalog/node/{agent.name}")["Services"]))

    def agent_with_web(self, acl=()):
        agent = self.secured_agent(acl)
        wait_until("the node", lambda: self.root.get(f"/v1/catalog/node/{agent.name}"))
        client = self.client(agent, service={"web": "write"})
        client.put("/v1/agent/service/register", {"Name": "web"})
        self.wait_for_services(agent, "web")
        return agent, client

    def test_a_deregistration_during_an_outage_needs_no_agent_token(self):
        server = self.secured()
        agent, client = self.agent_with_web()
        server.kill()
        client.put("/v1/agent/service/deregister/web")
        wait_until("the agent to give up", lambda: client.status("GET", "/v1/kv/a") >= 500)
        server.start()
        self.wait_for_services(agent)

    def test_a_service_is_deregistered_with_its_token_after_a_restart(self):
        self.secured()
        reader = self.root.token(rules(node_prefix={"": "read"}, service_prefix={"": "read"}))
        agent, client = self.agent_with_web({"tokens": {"default": reader["SecretID"]}})
        self.restart(agent)
        self.client(agent, service={"db": "write"}).put("/v1/agent/service/register", {"Name": "db"})
        self.wait_for_services(agent, "web", "db")
        client.put("/v1/agent/service/deregister/web")
        self.wait_for_services(agent, "db")

    def test_eureka_metadata_does_not_take_the_token_parameter(self):
        server = self.secured()
        self.root.call("POST", "/eureka/apps/WEB", {"instance": {
            "app": "WEB", "hostName": "h", "ipAddr": "127.0.0.9", "status": "UP"}})
        Client(server).put(f"/eureka/apps/WEB/h/metadata?color=red&token={ROOT}")
        services = json.dumps(self.root.get("/v1/agent/services"))
        self.assertIn("red", services)
        self.assertNotIn(ROOT, services)

    def test_blocking_reads_of_a_session_or_query_end_with_the_permission(self):
        server = self.secured()
        client = self.client(server, session_prefix={"": "read"}, query_prefix={"": "read"})
        session = wait_until("a session", lambda: self.root.put("/v1/session/create"))
        query = self.root.call("POST", "/v1/query", {"Name": "q", "Service": {"Service": "web"}})
        waiting = []
        for path in (f"/v1/session/info/{session['ID']}", f"/v1/query/{query['ID']}"):
            index = client.request("GET", path).headers["X-Consul-Index"]
            waiting.append(client.send(f"{path}?index={index}"))
            self.addCleanup(waiting[-1].close)
        self.root.call("DELETE", f"/v1/acl/policy/{client.issued['Policies'][0]['ID']}")
        self.assertEqual(json.load(waiting[0].getresponse()), [])
        self.assertEqual(waiting[1].getresponse().status, 403)

    def test_a_stream_scans_hidden_instances_in_pieces(self):
        server = self.secured()
        self.root.put("/v1/catalog/register", {"Node": "far", "Address": "127.0.0.9"})
        for first in range(0, 4096, 64):
            self.root.put("/v1/txn", [
                {"Service": {"Verb": "set", "Node": "far", "Service": {"ID": f"s{n}", "Service": "db"}}}
                for n in range(first, first + 64)])
        stream = Client(server).send("/v1/stream/services")
        self.addCleanup(stream.close)
        event = str(next_event(stream.getresponse()))
        self.assertIn("More", event)
        self.assertNotIn("db", event)

    def test_an_emptied_policy_file_keeps_its_rules(self):
        file = self.file("policies/app.HCL", rules(key={"a": "deny"}))
        server = self.secured({"policy_dir": os.path.dirname(file)})
        wait_until("the policy", lambda: self.root.get("/v1/acl/policy/name/app"))
        self.file("policies/app.HCL", "")
        wait_until("the error", lambda: "the file is empty" in server.log())
        self.assertIn("deny", self.root.get("/v1/acl/policy/name/app")["Rules"])
        config = self.file("any-role.json", json.dumps({
            "data_dir": self.directory, "acl": {"enabled": True, "policy_dir": os.path.dirname(file)}}))
        self.assertIn("the file is empty", self.konsul("validate", config).stderr)

    def test_files_in_other_encodings(self):
        nobody, file = Client(self.secured()), pathlib.Path(self.directory, "file")
        file.write_text(ROOT + "\r\n", encoding="utf-8-sig")
        self.succeeds(nobody, "kv", "put", f"-token-file={file}", "a", "1")
        file.write_text(ROOT, encoding="utf-16")
        self.succeeds(nobody, "kv", "get", f"-token-file={file}", "a")
        file.write_text(ROOT, encoding="utf-16-le")  # without a byte order mark
        self.assertIn("is not an ACL token", nobody.ctl("kv", "get", f"-token-file={file}", "a").stderr)
        create = ["acl", "policy", "create", "-name=p", f"-rules=@{file}"]
        file.write_text(rules(key={"é": "read"}), encoding="latin-1")
        self.assertIn("UTF-8", self.root.ctl(*create).stderr)
        file.write_text(rules(key={"é": "read"}), encoding="utf-16")
        self.assertIn('key "é"', self.succeeds(self.root, *create))


if __name__ == "__main__":
    unittest.main()
