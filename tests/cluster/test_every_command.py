"""Runs every konsulctl command with a misspelt name, without a token, with a token that sees only a
part, and without a server. None may report success, or an empty result, without saying why.

The command lines are the examples of the help, so a new command is covered without a change here.
"""

import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import subprocess
import unittest

from acl_support import ROOT, AclTest, rules
from harness import BIN, DEADLINE, fresh_subnet, wait_until

MISSING = "0badc0de-0000-4000-8000-000000000000"
# These need no agent: they work on files, or on other hosts, or print the program's own data.
OFFLINE = re.compile(
    r"(chaos|tls|audit) |(version|completion|man|keygen|ask|mcp)\b|anomaly detect|snapshot (inspect|diff)"
    r"|backup (list|download|drill)|troubleshoot ports|migrate check|acl suggest"
)
# These read a cloud or a database before they contact the agent. Their own tests have mocks for that.
OTHER_SYSTEMS = re.compile(r"sync (?!changes)|discover|migrate (copy|bridge|status)|connect redirect-traffic")
# Added to examples that would run for a long time, or that name a host.
EXTRA = {
    "wait": ["-timeout=200ms"],
    "backup run": ["-interval=0"],
    "debug": ["-duration=1s", "-interval=1s"],
}
# The name in these is that of something new, or a place or question rather than an object.
CREATES = re.compile(
    r"(.* )?(write|create|put|register|fire|import|onboard|generate-token|save|txn|apply|new|lock)\b"
    r"|(diff|export|backup run|sync changes|watch|template|login|kv schema check|acl explain)\b"
    r"|(snapshot restore|credentials rotate|acl templated-policy|services export|namespace preview)\b"
    r"|(connect ca set-config|wait (servers|members)|segment check)\b"
)
NAMING_FLAG = re.compile(
    r"-(name|id|accessor-id|service|service-id|method|of|sidecar-for|node|role|segment)="
)
FILES = {
    "app.json": '[{"key": "app/port", "flags": 0, "value": "MQ=="}]',
    "schema.json": "true",
    "db.json": "{}",
    "state.json": "{}",
    "operations.json": '[{"KV": {"Verb": "set", "Key": "app/port", "Value": "MQ=="}}]',
    "nginx.tmpl": '{{ key "app/port" }}',
    "ca.json": '{"Provider": "consul"}',
    "ca.pem": "",
    "web-defaults.hcl": 'Kind = "service-defaults"\nName = "web"',
    "payments.hcl": 'name = "payments"',
    "web.hcl": 'service "web" { policy = "read" }',
    "jobs.json": '{"JWKSURL": "https://127.0.0.1:1/keys"}',
    "job.jwt": "a.b.c",
    "job.token": MISSING,
    "agent.token": MISSING,
    "west.token": "e30=",
    "federation.token": "e30=",
    "config/keys.yaml": json.dumps(
        {
            "apiVersion": "konsul.io/v1alpha1",
            "kind": "KVConfig",
            "metadata": {"name": "app"},
            "spec": {"data": {"app/size": "1"}},
        }
    ),
}
# These examples create the objects that the others name.
SETUP = [
    "kv history-rule write",
    "kv put",
    "kv schema write",
    "kv secret write",
    "services register",
    "session write",
    "event fire",
    "catalog profile write",
    "query write",
    "config write",
    "intention create",
    "alert rule write",
    "alert silence write",
    "alert destination write",
    "anomaly watch write",
    "edge write",
    "device type write",
    "device write",
    "namespace create",
    "usage budget write",
    "peering generate-token",
    "acl policy create",
    "acl role create",
    "acl auth-method create",
    "acl binding-rule create",
]


def examples():
    """{words of a command: the arguments of its example}."""
    listed = subprocess.check_output([f"{BIN}/konsulctl", "help", "all"], text=True)
    manual = subprocess.check_output([f"{BIN}/konsulctl", "man"], text=True).replace("\\-", "-")
    lines = re.findall(r"^Example:\n.PP\n.nf\n  konsulctl (.*)", manual, re.M)
    found = {}
    for words in re.findall(r"^  (\S.*?)  +", listed, re.M):
        line = next(line for line in lines if f"{line} ".startswith(f"{words} "))
        found[words] = shlex.split(line)[len(words.split()) :]
    assert len(found) > 250, found
    return found


def takes_a_name(arguments):
    return any(not each.startswith("-") or NAMING_FLAG.match(each) for each in arguments)


def says_why(done):
    """Whether a failure has a message, or a success has a warning or states that nothing was found."""
    return bool(done.stderr.strip() or re.match(r"No .*\.\n\Z", done.stdout))


class EveryCommand(AclTest):
    def setUp(self):
        super().setUp()
        for name, text in FILES.items():
            self.file(f"work/{name}", text)
        self.work = pathlib.Path(self.directory, "work")
        self.examples = examples()
        self.online = [
            words for words in self.examples if not OFFLINE.match(words) and not OTHER_SYSTEMS.match(words)
        ]
        self.address = f"{fresh_subnet()}.1:8500"

    def run_example(self, words, token=""):
        replacements = {
            r"\b(ID|ACCESSOR)$": MISSING,
            "HEX": "0" * 64,
            r"10\.0\.0\.\d+": fresh_subnet() + ".1",
            "/var/(backups|lib)/": f"{self.work}/",
        }
        arguments = self.examples[words]
        for pattern, text in replacements.items():
            arguments = [re.sub(pattern, text, each) for each in arguments]
        extra = EXTRA.get(words) or EXTRA.get(words.split()[0], [])
        overridden = tuple(each.partition("=")[0] + "=" for each in extra)
        line = [*words.split(), *extra, *(each for each in arguments if not each.startswith(overridden))]
        try:
            return subprocess.run(
                [f"{BIN}/konsulctl", *line],
                input="",
                capture_output=True,
                text=True,
                timeout=DEADLINE / 6,
                cwd=self.work,
                check=False,
                env={**os.environ, "CONSUL_HTTP_ADDR": self.address, "CONSUL_HTTP_TOKEN": token},
            )
        except subprocess.TimeoutExpired as running:  # it retries, and should have logged why
            return subprocess.CompletedProcess(line, None, "", (running.stderr or b"").decode())

    def assert_all(self, commands, token, fault_of):
        """fault_of(words, finished process) describes what is wrong, if anything."""
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            results = list(pool.map(lambda words: self.run_example(words, token), commands))
        faults = []
        for words, done in zip(commands, results, strict=True):
            fault = fault_of(words, done)
            # As in Consul, `members -status=failed` answers with its exit code alone.
            if done.returncode and not (done.stderr + done.stdout).strip() and words != "members":
                fault = "fails without a message"
            if done.returncode == 1 and done.stderr and not re.search("^Error", done.stderr, re.M):
                fault = "has another error format"
            if "for usage." in done.stderr or "Cannot read the file" in done.stderr:
                fault = "did not get as far as the agent"
            if fault:
                faults.append(
                    f"{words} {fault}: {done.returncode} {done.stdout[:200]!r} {done.stderr[:300]!r}"
                )
        self.assertEqual(len(faults), 0, "\n" + "\n".join(faults))

    def start(self):
        self.address = self.secured().http_address()
        wait_until("the node", lambda: self.root.get("/v1/catalog/service/consul"))
        self.succeeds(self.root, "snapshot", "save", f"{self.work}/backup.snap")

    def populate(self):
        self.start()
        for words in SETUP:
            done = self.run_example(words, ROOT)
            self.assertEqual(done.returncode, 0, f"{words}: {done.stderr}")
        self.succeeds(
            self.root, "alert", "rule", "write", "-type=healthy-instances", "-service=db", "-for=0s", "db"
        )
        self.succeeds(self.root, "wait", "alert", "db")
        self.succeeds(self.root, "wait", "service", "web")

    def assert_nothing_is_hidden_silently(self, token):
        def fault_of(words, done):
            if done.returncode != 0 or re.search("token|ACL", done.stderr):
                return None if says_why(done) or done.stdout or done.returncode else "says nothing"
            if "-self" in self.examples[words]:
                return None
            whole = self.run_example(words, ROOT)
            same = re.sub(r"\d+", "", whole.stdout) == re.sub(r"\d+", "", done.stdout)
            return None if same else f"silently shows less than {whole.stdout[:200]!r}"

        self.assert_all(self.online, token, fault_of)

    def test_without_a_server(self):
        self.start()
        self.servers[0].kill()
        self.assert_all(
            self.online, ROOT, lambda _, done: (done.returncode == 0 or not done.stderr) and "does not fail"
        )

    def test_with_a_misspelt_name(self):
        self.start()  # none of the examples' names exists
        named = [
            each for each in self.online if takes_a_name(self.examples[each]) and not CREATES.match(each)
        ]
        self.assertGreater(len(named), 100)
        self.assert_all(
            named, ROOT, lambda _, done: not says_why(done) and not done.returncode and "succeeds"
        )

    def test_without_a_token(self):
        self.populate()
        self.assert_nothing_is_hidden_silently("")

    def test_with_a_token_that_sees_a_part(self):
        self.populate()
        self.succeeds(self.root, "kv", "put", "app/public", "1")
        part = rules(key={"app/public": "read"}, service={"consul": "read"}, node_prefix={"": "read"})
        self.assert_nothing_is_hidden_silently(self.root.token(part)["SecretID"])

    def test_own_commands_use_the_four_verbs(self):
        consuls = re.compile(
            r"(kv|intention|namespace) \w+$|acl (token|policy|role|auth-method|binding-rule)|tls "
        )
        others = r" (get|show|info|describe|set|put|add|create|update|destroy|clear|mark|unmark)$"
        self.assertEqual(
            [each for each in self.examples if re.search(others, each) and not consuls.match(each)], []
        )


if __name__ == "__main__":
    unittest.main()
