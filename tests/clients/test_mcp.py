"""`konsulctl mcp` with the official clients. Needs `.ci/install-tools assistants` and its PATH."""

import json
import pathlib
import shutil
import subprocess
import unittest

from clients import HERE, PACKAGES, ClientTest
from harness import BIN, DEADLINE

# In the mode "auto", a client tries server/discover and would fall back to initialize.
VERSIONS = {"auto": "2026-07-28", "legacy": "2025-11-25"}
INVALID_PARAMS = -32602
SERVICES = [f"web-{number:02}" for number in range(80)]


class Mcp(ClientTest):
    def test_python(self) -> None:
        self.sessions("mcp-python", f"{HERE}/assistants/mcp_client.py")

    def test_typescript(self) -> None:
        home = pathlib.Path(PACKAGES, "npm-mcp")
        home.mkdir(parents=True, exist_ok=True)
        tsc = home / "node_modules/.bin/tsc"
        self.fetch(tsc, ["npm", "install", "--silent", "--no-audit", "--prefix", str(home),
                         "@modelcontextprotocol/client@2.6.0", "typescript@7.1.2", "@types/node@26.6.13"])
        source = shutil.copy(f"{HERE}/assistants/mcp-client.mts", home)
        subprocess.check_call([tsc, "--strict", "--skipLibCheck", "--module", "nodenext", "--types", "node",
                               source], cwd=home)
        self.sessions("node", f"{home}/mcp-client.mjs")

    def sessions(self, *program: str) -> None:
        self.server = self.single("-raft-multiplier=1")
        for name in SERVICES:
            self.assertTrue(self.server.api.request("PUT", "/v1/catalog/register", json.dumps({
                "Node": "host", "Address": self.server.host,
                "Service": {"Service": name, "Meta": {"description": "x" * 400}}})).json())
        command = [f"{BIN}/konsulctl", "mcp", "-allow-writes", f"-http-addr={self.server.http_address()}"]
        for mode, version in VERSIONS.items():
            with self.subTest(version), subprocess.Popen([*program, mode, *command], stdin=subprocess.PIPE,
                                                         stdout=subprocess.PIPE, text=True) as self.process:
                self.session(version)
                self.process.stdin.close()
                self.assertEqual(self.process.wait(DEADLINE), 0)

    def send(self, name: str, arguments: dict[str, str]) -> dict:
        print(json.dumps({"name": name, "arguments": arguments}), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())

    def call(self, name: str, fails: bool = False, **arguments: str) -> dict:
        result = self.send(name, arguments)
        self.assertEqual(result.get("isError"), fails, result)
        return json.loads(result["content"][0]["text"])

    def session(self, version: str) -> None:
        listed = json.loads(self.process.stdout.readline())
        self.assertEqual(listed["version"], version)
        tools = {tool["name"]: tool for tool in listed["tools"]}
        self.assertEqual(tools["read_key"]["inputSchema"]["required"], ["key"])
        self.assertEqual({name for name in tools if not tools[name]["annotations"]["readOnlyHint"]},
                         {"apply"})

        value = 'grün\n"🙂"'
        self.server.put("color", value.encode())
        self.assertEqual(self.call("read_key", key="color")["data"]["Value"], value)
        self.assertEqual(self.call("read_key", fails=True, key="missing"), {"error": "No such key"})
        self.assertEqual(self.send("no_such_tool", {}), {"code": INVALID_PARAMS})

        pages = [self.call("find_services")]
        while "next" in pages[-1]:
            pages.append(self.call("more", next=pages[-1]["next"]))
        self.assertGreater(len(pages), 2)
        self.assertEqual([each["Name"] for page in pages for each in page["data"]], SERVICES)

        token = self.call("plan", resources=json.dumps({
            "apiVersion": "konsul.io/v1alpha1", "kind": "KVConfig", "metadata": {"name": "app"},
            "spec": {"data": {"color": "blue"}}}))["data"]["Token"]
        self.assertEqual(self.server.get("color"), value.encode())
        self.call("apply", token=token)
        self.assertEqual(self.server.get("color"), b"blue")


if __name__ == "__main__":
    unittest.main()
