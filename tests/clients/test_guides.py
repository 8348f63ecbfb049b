"""Runs the commands of the guides and runbooks as printed, in a network namespace of their own.

A command that fails is repeated for a while, as a person does who waits for a server. `# exit code N` after
a command says that it has to end with that. Every page runs twice on the same files and cluster.
By default, the programs that it starts are stopped in between.
"""

import dataclasses
import os
import pathlib
import re
import shlex
import subprocess
import tempfile
import unittest

import clients  # noqa: F401  (it extends the path)
from harness import BIN
from printed import commands

ROOT = pathlib.Path(__file__).resolve().parents[2]
PRELUDE = """
set -o pipefail
ip link set lo up
try() {
  local end=$((SECONDS + 60))
  until eval "$2" >last 2>&1; [ $? = "$1" ]; do
    [ $SECONDS -lt $end ] || { echo "FAILED: $2"; cat last; exit 1; }
    sleep 0.3
  done
  cat last
}
refused() { ! eval "$2" >last 2>&1 && grep -E "$1" last || { cat last; false; }; }
stop_own() { for pid in $(jobs -p); do [[ " $given " = *" $pid "* ]] || { kill $pid; wait $pid; }; done; }
curl() { command curl --fail-with-body "$@"; }
dig() { command dig "$@" | grep .; }
"""
DEV = "konsul agent -dev 2>agent.log & try 0 'konsulctl kv put up 1'"
RUN = f"{ROOT}/cmd/dev-cluster.sh {BIN} >cluster.log & try 0 'grep Ctrl-C cluster.log'"
HEALTHY = RUN + "; konsulctl wait service web; konsulctl wait service db"
SERVER = ("server() { konsul agent -server -bootstrap-expect=1 -raft-multiplier=5 -datacenter=dc$1 -node=s$1 "
          "-bind=127.0.0.$1 -client=127.0.0.$1 -data-dir=s$1 -pid-file=s$1.pid -retry-join-wan=127.0.0.1 "
          '"${@:2}" 2>>s$1.log & }\n')
# The addresses and folders of other machines, inside the test's namespaces.
MACHINES = """
for host in 0.1 0.4 1.1 1.7; do ip address add 10.0.$host/32 dev lo; done
for top in etc opt var/lib; do
  mkdir -p $top/{upper,work}
  mount -t overlay -o lowerdir=/$top,upperdir=$PWD/$top/upper,workdir=$PWD/$top/work none /$top || exit 1
done
"""
# A server of each cluster, and one machine whose agent is Consul's.
CONSUL = """
mkdir -p /etc/consul.d
echo '{"data_dir": "/opt/consul", "bind_addr": "10.0.0.4", "client_addr": "10.0.0.4", "node_name": "machine",
       "disable_update_check": true}' >/etc/consul.d/agent.json
echo '{"service": {"name": "web", "port": 80}}' >/etc/consul.d/web.json
consul agent -server -bootstrap-expect=1 -node=old -bind=10.0.0.1 -client=10.0.0.1 -data-dir=old \\
  -hcl='disable_update_check = true' >consul.log &
konsul agent -server -bootstrap-expect=1 -node=new -bind=10.0.1.1 -data-dir=new 2>agent.log &
on_machine() { CONSUL_HTTP_ADDR=10.0.0.4:8500 try 0 "$1"; }
start() { $1 agent -config-dir=/etc/consul.d -retry-join=$2 &>>machine.log & machine=$!; }
stop() { kill -INT $machine; wait $machine; }
start consul 10.0.0.1
for words in 'kv put a 1' 'services register -name=api' 'snapshot save consul.snap'; do
  on_machine "consul $words"
done
"""
BACK_TO_CONSUL = "stop; try 0 'konsulctl migrate machine -to=consul /opt/consul'; start consul 10.0.0.1"


def script_of(command):
    if re.search(r"&$|^export |^unset |^\w+\(\)", command):
        return command
    code = re.search(r"# exit code (\d+)", command)
    return f"try {code[1] if code else 0} {shlex.quote(command)}"


@dataclasses.dataclass
class Page:
    given: str = ""  # what the page assumes
    steps: dict = dataclasses.field(default_factory=dict)  # {part of a command: its script, or "start"}
    omitted: str = "$^"  # commands with placeholders, or for other machines
    files: dict = dataclasses.field(default_factory=dict)  # {name: the block that the reader saves}
    # For the second run: {part of a command that creates something once: pattern of its refusal}
    once: dict = dataclasses.field(default_factory=dict)
    between: str = "stop_own"  # what the reader does before the second run


def in_background(command):
    return command + " & sleep 1; kill -0 $!"


SECURE = "\n".join(map(script_of, commands(
    (ROOT / "docs/guides/secure-cluster.md").read_text().partition("## Give an application")[0])))
AS_PRINTED = {"SECRET_ID": "export CONSUL_HTTP_TOKEN=$(grep -ioP 'secret\\S*:?\\s+\\K[0-9a-f-]{36}' last)"}
PAGES = {
    "guides/quick-start": Page(RUN, omitted="^ninja|--seeds", steps={
        "curl -N": "command curl -sN -m 1 'http://127.0.0.1:8500/v1/stream?prefix=config/' >last; "
                   "grep data: last",
        "kill $(cat run/web": "try 0 'kill $(cat run/web/pid)'",
        "konsulctl health": "konsulctl health -http-addr=127.0.0.3:8500 >last; [ $? != 1 ]; grep n1 last",
        "explain service": "konsulctl explain service web; [ $? -le 1 ]"}),
    "guides/incidents": Page(HEALTHY, steps={
        "konsulctl health": "konsulctl health >last; [ $? != 1 ]; grep 'Servers: 3 of 3' last",
        "eval ": "@; try 0 'konsulctl timeline web | grep Recovered'",
        "alert list": "@; grep web-capacity last"}),
    "guides/anomalies": Page(HEALTHY, steps={"anomaly detect": "@; grep X last",
                                             "anomaly list": "@; grep healthy last"}),
    "guides/remediation": Page(
        HEALTHY,
        steps={
            "remediation read": "try 0 'konsulctl remediation list | tail -1 | grep undo-web.*succeeded'; @",
            "tail -1": "@; try 0 'konsulctl remediation list | tail -1 | grep succeeded.*hand'",
        },
    ),
    # No Prometheus runs here, so the watch reports an error.
    "guides/capacity": Page(HEALTHY, steps={
        "/v1/anomaly/series": "konsulctl wait api /v1/anomaly/watches 'Error.:.[^\"]'"}),
    "guides/portal": Page(DEV + "; echo '# Cart' >README.md",
                          between="konsulctl namespace delete pr-42", steps={
        "name=checkout": 'konsulctl() { command konsulctl "$@" -yes; }; @; unset -f konsulctl',
        "scorecard cart": "refused 'FAIL 2/4 cart' 'konsulctl scorecard cart'",
        "catalog profile list": "@; grep cart last",
        "catalog backstage": "@; grep payments catalog-info.yaml"}),
    # test_llama.py asks a model.
    "guides/assistants": Page(DEV + "; konsulctl kv put checkout/config blue", omitted="-model-url", steps={
        "who owns": "@; grep 'catalog profile read' last", "-run": "@; grep -x blue last"}),
    "guides/kv-history": Page(DEV),
    "guides/schemas": Page(DEV),
    "guides/graphql": Page(RUN),
    "guides/services": Page(DEV + "; konsulctl namespace create team"),
    "guides/dns": Page(DEV, omitted=r" \.\.\. "),
    "guides/external-checks": Page(),
    "guides/database-failover": Page(),
    "guides/agents": Page(MACHINES + """
        konsul agent -server -bootstrap-expect=1 -node=s1 -bind=10.0.0.1 -client=10.0.0.1 -data-dir=s1 &""",
                          steps={"konsul agent": "start"}),
    "guides/from-consul": Page(MACHINES + CONSUL, between=BACK_TO_CONSUL, steps={
        "migrate bridge": "konsulctl migrate bridge -from=10.0.0.1 & bridge=$!",
        "migrate status": "try 0 'konsulctl catalog services | grep api'; @; grep 'Bridge.*active' last",
        "migrate machine": "stop; @; start konsul 10.0.1.1; on_machine 'consul kv get a'; "
                           "on_machine 'curl 10.0.0.4:8500/v1/agent/service/api'",
        "migrate finish": "kill $bridge; wait $bridge; @; on_machine 'consul kv get a'",
        # The restored node gets an ID when its agent takes it over.
        "snapshot restore": "@; try 0 'konsulctl catalog nodes | grep -E \"machine +[0-9a-f]{8} \"'",
        "migrate copy": "try 0 'konsulctl migrate copy -delete -from=127.0.0.1 -http-addr=10.0.0.1:8500'"}),
    "guides/segments": Page(DEV + "; konsulctl catalog nodes", omitted=r"\.\.\.|sudo", steps={
        "segment check": "try 1 'konsulctl segment check db web'"}),
    "guides/leader-election": Page(DEV, omitted="index=42", steps={
        "?acquire=": "curl -X PUT -d 'worker 1' \"127.0.0.1:8500/v1/kv/service/demo/leader?acquire="
                     "$(grep -oP '[0-9a-f-]{36}' last)\""}),
    "guides/templates": Page(DEV + "; konsulctl kv put web/motto fine; echo '{{ key \"web/motto\" }}' "
                             ">backends.tmpl", omitted="/etc/"),
    "guides/secure-cluster": Page(),
    "guides/teams": Page(SECURE, AS_PRINTED),
    "guides/gitops": Page(DEV, files={"platform/web.yaml": "# platform/web",
                                      "platform/overlays/prod/web.yaml": "# platform/overlays"},
                          omitted="git.example|owners/status",
                          between="cd ..; konsulctl apply -f platform -owner=platform",
                          steps={"export -f": "cd $(mktemp -dp .); konsulctl kv put a 1; @"}),
    "guides/mesh": Page("python3 -m http.server -b 127.0.0.1 8080 2>app.log &", omitted="^make|envoy|canary",
                        files={"services.hcl": "services {"}, steps={
                            "agent -dev": "konsul agent -dev -config-file services.hcl 2>agent.log &"
                                          " try 0 'konsulctl catalog services | grep web-sidecar'",
                            "-for api": in_background("konsulctl connect proxy -sidecar-for api"),
                            "-for web": in_background("konsulctl connect proxy -sidecar-for web")}),
    "guides/federation": Page(omitted="replication (promote|accept)",
                              once={'"NearestN"': "existing query name"}, steps={
        "members -wan": "try 0 'konsulctl members -wan | grep s2.dc2'"}),
    "guides/edge": Page(omitted="^make", steps={
        "kv get shop/price": "@; grep 42 last",
        "kill ": "kill $(cat s1.pid) $edge; wait",
        "konsulctl kv get sales": "try 0 'konsulctl kv get sales/today | grep 17'"}),
    "guides/devices": Page("echo firmware >sensor.swu", omitted="^swupdate", steps={
        "device read": "try 0 'konsulctl device read shop.t1 | grep Firmware.*1.0'",
        "device list": "try 0 'konsulctl device list | grep t2'",
        "rollout list": "try 0 'cmp sensor.swu shop/firmware/*'; @; grep running last"}),
    "guides/chaos": Page(files={"pause.yaml": "apiVersion: konsul.io",
                                "network-delay.yaml": "apiVersion: chaos"},
                         omitted="^make|chaos (run (?!lite)|schedule)|-listen"),
    "operations/credentials": Page(SECURE, between="", steps={"-force": "", "accept": ""}),
    "operations/encryption": Page(DEV),
    "operations/features": Page(DEV, between="rm -r debug",
                                steps={"debug": "@; grep -E '^ +[0-9.]+ +[0-9.]+  [A-Za-z]' last"}),
    "operations/tls": Page(once={"ca create": "already exists"}),
    "operations/acls": Page(
        "konsul agent -server -bootstrap-expect=1 -data-dir=data -hcl='acl { enabled = true }' 2>agent.log &",
        files={"discovery.hcl": 'namespace_prefix "" {'}, omitted="web.token|6b6f6e73",
        once={"-name=discovery -rules": "already exists"}, steps={
            "acl bootstrap": "if [ -e data/acl-bootstrap-reset -o -z \"$root\" ]; then @; "
                             "root=$(grep -oP 'SecretID:\\s+\\K.*' last); export CONSUL_HTTP_TOKEN=$root; "
                             "else try 1 'konsulctl acl bootstrap'; fi",
            "echo 563": "grep -oP 'reset index: \\K\\d+' last >data/acl-bootstrap-reset",
            "-name=discovery -rules": "export CONSUL_HTTP_TOKEN=$root; @", **AS_PRINTED}),
    "operations/disaster-recovery": Page(
        SERVER + "server 1; server 2", omitted="-witness|dr remove|-force -datacenter=dc1|accept",
        between="unset KONSUL_HTTP_ADDR; try 0 'konsulctl dr promote -datacenter=dc1'",
        steps={
            # Switch back, then lose a team's write with the primary.
            "promote -force -datacenter=dc2": """
                try 0 'konsulctl dr promote -datacenter=dc1'
                try 0 'konsulctl namespace read team || konsulctl namespace create team'
                try 0 'konsulctl kv delete -namespace=team db'; try 0 'konsulctl kv put db default'
                try 0 'konsulctl kv get -datacenter=dc2 db'
                kill -9 $(cat s2.pid); try 0 'konsulctl kv put -namespace=team db team'
                kill -9 $(cat s1.pid); sleep 1; server 2; export KONSUL_HTTP_ADDR=127.0.0.2:8500
                @; server 1""",
            "lost.json": "try 0 'konsulctl dr lost -datacenter=dc1 | grep team'; @",
            "-clear": "@; [ $(konsulctl kv get db)$(konsulctl kv get -namespace=team db) = defaultteam ]",
            "-standby=dc1": "", "lost -datacenter=dc2": "@"}),
}
# Pages whose commands need other programs or machines, and the tests that have them.
ELSEWHERE = {
    "operations/cluster": "cluster/test_operations_page.py",
    "operations/backup": "cluster/test_operations_page.py",
    "operations/upgrade": "cluster/test_operations_page.py",
    "operations/install": "packages/test_packages.py",  # and operator/test_plain_chart.py
    "guides/kubernetes": "operator/test_guide.py",
    "guides/single-sign-on": "clients/test_sso_guide.py",
    "guides/telemetry": "clients/test_telemetry.py",
    "guides/transparent-proxy": "clients/test_transparent.py",
}


class Guides(unittest.TestCase):
    def test_no_page_is_left_out(self):
        pages = {f"{path.parent.name}/{path.stem}" for folder in ("guides", "operations")
                 for path in (ROOT / "docs" / folder).glob("*.md") if commands(path.read_text())}
        self.assertEqual(pages, {*PAGES, *ELSEWHERE})
        self.assertTrue(all((ROOT / "tests" / test).exists() for test in ELSEWHERE.values()))

    def script(self, text, page, once):
        lines = []
        for command in commands(text):
            step = next((step for part, step in page.steps.items() if part in command), "@")
            if step == "start":
                step = in_background(command.partition(" # ")[0])
            run = next((f"refused {shlex.quote(refusal)} {shlex.quote(command)}"
                        for part, refusal in once.items() if part in command), script_of(command))
            if step and not re.search(page.omitted, command):
                lines.append("{ " + re.sub(r"@(?=;|$)", lambda _, run=run: run, step)
                             + f"\n}} || {{ echo FAILED: {shlex.quote(command)}; exit 1; }}")
        self.assertTrue(lines)
        return "\n".join(lines)

    def follow(self, name, page):
        text = (ROOT / "docs" / f"{name}.md").read_text()
        script = [PRELUDE, page.given, "given=$(jobs -p | xargs)", self.script(text, page, {}),
                  page.between, self.script(text, page, page.once)]
        home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for file, start in page.files.items():
            (home / file).parent.mkdir(parents=True, exist_ok=True)
            (home / file).write_text(re.search(rf"^```.*\n({re.escape(start)}(?s:.*?))^```", text, re.M)[1])
        done = subprocess.run(
            ["unshare", "-rnpf", "--kill-child", "--mount-proc", "bash", "-c", "\n".join(script)],
            cwd=home, env={**os.environ, "PATH": f"{BIN}:{os.environ['PATH']}"}, stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=400, check=False)
        self.assertEqual(done.returncode, 0, done.stdout[-2500:])


for _name, _page in PAGES.items():
    setattr(Guides, "test_" + re.sub(r"\W", "_", _name), lambda self, n=_name, p=_page: self.follow(n, p))

if __name__ == "__main__":
    unittest.main()
