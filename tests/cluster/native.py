"""Registers checks and reads their results, for the tests of native and external checks."""

import json
import pathlib

from harness import wait_until
from secured import SecuredTest


class ChecksTest(SecuredTest):
    def file(self, name, text):
        path = pathlib.Path(self.directory, name)
        path.write_text(text)
        return str(path)

    def local(self, api, name, check, status=200, **service):
        reply = api.request("PUT", "/v1/agent/service/register", json.dumps(
            {"ID": name, "Name": "db", "Check": {"Interval": "1s", **check}, **service}))
        self.assertEqual(reply.status, status, reply.body)
        return reply.body.decode()

    def external(self, api, name, check, query=""):
        reply = api.request("PUT", f"/v1/catalog/register{query}", json.dumps({
            "Node": name, "Address": "192.0.2.1", "NodeMeta": {"external-node": "true"},
            "Service": {"ID": name, "Service": "db", "Tags": ["static"]},
            "Check": {"CheckID": name, "ServiceID": name, "Definition": {"Interval": "1s", **check}}}))
        self.assertEqual(reply.status, 200, reply.body)

    def instances(self, api, service="db", query=""):
        return {each["Service"]["ID"]: each
                for each in api.request("GET", f"/v1/health/service/{service}{query}").json()}

    def expect(self, api, name, status, text="", tags=None, query=""):
        """Waits for this result in the catalog, and returns the check."""
        seen = None

        def has_it():
            nonlocal seen
            instance = self.instances(api, query=query)[name]
            check = next(each for each in instance["Checks"] if each["ServiceID"])
            seen = check["Status"], check["Output"], instance["Service"]["Tags"]
            return seen[0] == status and text in seen[1] and tags in (None, seen[2]) and check
        try:
            return wait_until(f"{name} to be {status}", has_it, 30)
        except AssertionError:
            self.fail(f"{name}: expected {status, text, tags}, got {seen}")
