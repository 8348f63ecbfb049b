"""The protocol of `konsulctl ask -model-url`, against llama.cpp. It measures no model's accuracy.

Needs `.ci/install-tools assistants` and its PATH.
"""

import contextlib
import http.server
import json
import os
import pathlib
import re
import threading
import unittest

from clients import HERE, PACKAGES, PORT, ClientTest
from databases import Program
from harness import BIN, Api, Reply, wait_until

MODEL = f"{PACKAGES}/smollm2-135m.gguf"
KEY = "model-key"
TIMEOUT = 300
SHORT = {"max_tokens": 6, "ignore_eos": True}
QUESTIONS = ["Which services are there?", "Who owns them?"]


class Proxy(http.server.BaseHTTPRequestHandler):
    """Records exchanges, and adds the next of `steering` to each request. Responses are unchanged."""

    def do_POST(self) -> None:
        test = self.server.test
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        reply = test.post(self.path, request | next(test.steering), self.headers["Authorization"])
        test.requests.append(request)
        test.replies.append(reply.json())
        self.send_response_only(reply.status)
        self.send_header("Content-Length", str(len(reply.body)))
        self.end_headers()
        self.wfile.write(reply.body)


class Llama(ClientTest):
    def setUp(self) -> None:
        super().setUp()
        self.fetch(MODEL, ["gguf-python", f"{HERE}/assistants/convert_model.py", MODEL])
        self.server = self.single("-raft-multiplier=1")
        host = self.server.host
        pathlib.Path(self.directory, "key").write_text(KEY + "\n")
        self.programs = []
        Program(self, "llama-server", "--model", MODEL, "--host", host, "--port", str(PORT), "--api-key", KEY,
                "--threads", "1", "--parallel", "1", "--ctx-size", "4096", "--temp", "0",
                "--jinja", "--chat-template-file", f"{HERE}/assistants/tools.jinja",
                env={**os.environ, "OMP_NUM_THREADS": "1"}).listening(host, PORT)
        self.llama = Api(host, PORT, TIMEOUT)
        wait_until("the model to load", lambda: self.llama.request("GET", "/health").status == 200)
        self.llama.close()

    def post(self, path: str, body: dict, authorization: str = f"Bearer {KEY}") -> Reply:
        with contextlib.closing(self.llama):  # The server closes idle connections.
            return self.llama.request("POST", path, json.dumps(body), {"Authorization": authorization})

    def tokens(self, text: str) -> list[int]:
        return self.post("/tokenize", {"content": text}).json()["tokens"]

    def tool_call(self) -> dict:
        """The model is too small to choose. Within the server's grammar, these favour find_services({})."""
        weights = {"<jupyter_code>": 100, "find": 50, "services": 50, "}": 50, "<|im_end|>": 150}
        return {"tool_choice": "required", "parallel_tool_calls": False, "max_tokens": 64,
                "logit_bias": {token: weights[text] for text in weights for token in self.tokens(text)}}

    def ask(self, budget: int, *steering: dict) -> tuple[int, str]:
        self.steering, self.requests, self.replies = iter(steering), [], []
        proxy = self.enterContext(http.server.HTTPServer((self.server.host, 0), Proxy))
        proxy.test = self
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)
        return self.client(
            [f"{BIN}/konsulctl", "ask", f"-http-addr={self.server.http_address()}", f"-budget={budget}",
             f"-model-url=http://{self.server.host}:{proxy.server_port}/v1", "-model=smollm2",
             f"-api-key-file={self.directory}/key"], TIMEOUT, input="\n".join(QUESTIONS))

    def assert_within(self, budget: int, output: str) -> None:
        """By the server's counts, even the longest permitted reply would have fitted."""
        used = 0
        for request, reply in zip(self.requests, self.replies, strict=True):
            self.assertLessEqual(used + reply["usage"]["prompt_tokens"] + request["max_tokens"], budget)
            used += reply["usage"]["total_tokens"]
        self.assertIn(f"Used {used} of {budget} tokens", output)

    def test_conversation_and_budget(self) -> None:
        self.assertEqual(self.server.ctl("catalog", "set", "-owner=payments", "shop").returncode, 0)
        code, output = self.ask(20000, self.tool_call(), SHORT, SHORT)
        self.assertEqual(code, 0, output)
        self.assert_within(20000, output)
        self.assertEqual(len(self.replies), 3, self.replies)
        call, first, second = (reply["choices"][0]["message"] for reply in self.replies)
        self.assertEqual(self.replies[0]["choices"][0]["finish_reason"], "tool_calls", call)
        self.assertIn("$ konsulctl catalog profile list\n", output)
        for answer in (first, second):
            self.assertTrue(answer["content"].strip())
            self.assertIn(answer["content"], output)

        *_, echoed, result = history = self.requests[1]["messages"]
        self.assertEqual(echoed["tool_calls"], call["tool_calls"])
        self.assertEqual((result["role"], result["tool_call_id"]), ("tool", call["tool_calls"][0]["id"]))
        self.assertEqual(json.loads(result["content"])["data"][0]["Owner"], "payments")
        self.assertIn(result["content"], self.post("/apply-template", self.requests[1]).json()["prompt"])
        self.assertEqual(self.requests[2]["messages"],
                         [*history, first, {"role": "user", "content": QUESTIONS[1]}])

        code, output = self.ask(1)
        self.assertEqual((code, self.requests), (1, []), output)
        least = int(re.search(r"may take (\d+)", output)[1])
        code, output = self.ask(least, *[self.tool_call()] * 8)
        self.assertEqual(code, 1, output)
        self.assertIn("raise -budget", output)
        self.assertGreater(len(self.requests), 1)
        self.assert_within(least, output)

    def test_the_tool_list_is_small(self) -> None:
        _, output = self.client(
            [f"{BIN}/konsulctl", "mcp", "-allow-writes", f"-http-addr={self.server.http_address()}"],
            input='{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}\n')
        names = [tool["name"] for tool in json.loads(output)["result"]["tools"]]
        self.assertIn("apply", names)
        count = len(self.tokens(output))
        print(f"{len(names)} tools take {count} tokens")
        self.assertLess(count, 3000)


if __name__ == "__main__":
    unittest.main()
