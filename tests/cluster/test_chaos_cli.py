"""`konsulctl chaos`: commands, exit codes, result files, cleanup and the results API."""

import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import unittest

from chaos_support import BLACKOUT, KILL_LEADER, KONSULCTL, ChaosTest
from harness import BIN, DEADLINE, Api, wait_until

FILES = ["history.jsonl", "journal.jsonl", "junit.xml", "metrics.prom", "report.html", "result.json"]
INSTANT = {"type": "slo", "name": "instant", "measure": "leader-gap", "max": "1ms"}
MESH = """apiVersion: chaos-mesh.org/v1alpha1
kind: NetworkChaos
metadata: {name: slow}
spec:
  action: delay
  mode: one
  selector: {labelSelectors: {component: server}}
  delay: {latency: 5ms}
  duration: 1s
"""


class Commands(ChaosTest):
    def test_konsulctl_alone_has_help_and_names_the_missing_program(self):
        alone = shutil.copy(KONSULCTL, self.home)

        def run(*args, path="/nonexistent"):
            return subprocess.run([alone, "chaos", *args], env={"PATH": path}, capture_output=True, text=True)

        self.assertIn("chaos recover DIR", run("-h").stdout)
        self.assertIn("-allow-quorum-loss", run("run", "-h").stdout)
        self.assertEqual(run("list").returncode, 2)
        self.assertIn("konsul-chaos is neither beside konsulctl nor on PATH", run("list").stderr)
        self.assertEqual(run("list", path=BIN).returncode, 0)

    def test_usage_errors(self):
        file = self.experiment()
        for args, message in [
                (["rnu"], "chaos run"), (["run"], "missing argument"), (["run", file, "-sed=1"], "-seed"),
                (["run", file, "-mode=fake"], "-mode must be one of sim, real, both"),
                (["run", file, "-jobs=257"], "-jobs must be a whole number from 1 to 256"),
                (["run", file, "-runs=0"], "-runs must be"), (["run", file, "-mutant=x"], "no mutant"),
                (["run", self.experiment("a b"), "-mode=real"], "on a real cluster: "),
                (["run", file, file], "two experiments would write to"),
                (["run", "leader-kil"], "did you mean leader-kill?"),
                (["run", file, f"-out={file}/x"], "cannot create"),
                (["validate"], "-schema"), (["plan", file, file], "unexpected argument"),
                (["schedule", file], "-cron is required"), (["schedule", file, "-cron=61 * * * *"], "-cron"),
                (["schedule", file, "-cron=@hourly", "-keep=2001"], "from 1 to 2000"),
                (["report", "missing"], "cannot read the directory"), (["recover", "."], "no result.json"),
                (["report", ".", "-listen=nowhere"], "-listen must be PORT or IP:PORT")]:
            with self.subTest(args):
                self.assertIn(message, self.chaos(*args, code=2).stderr)
        self.assertFalse((self.home / "out").exists())

    def test_shipped_experiments_and_scenarios_load_by_name(self):
        names = [each["name"] for each in json.loads(self.chaos("list", "-json").stdout)]
        self.assertIn("leader-kill", names)
        for name in [*names, "five"]:
            self.assertIn(f"Plan of {name} ", self.chaos("plan", name).stdout)

    def test_validate_reports_the_errors_of_all_files(self):
        files = self.experiment("a", fualts=[], duration="soon"), self.experiment("b", sed=1)
        done = self.chaos("validate", *files, self.experiment(), code=2)
        for pattern in (r'a.yaml:1:\d+: .*"fualts".*"faults"', r"a.yaml:1:\d+: .*soon", r"b.yaml:1:\d+: "):
            self.assertRegex(done.stderr, pattern)
        self.assertRegex(done.stdout, r'sim +fault "kill" .*\n(.*\n)* +real +fault "kill"')
        self.assertIn("spec", json.loads(self.chaos("validate", "-schema").stdout)["properties"])

    def test_validate_fails_only_for_worlds_in_use(self):
        file = self.experiment(faults=[{"name": "rot", "at": "1s", "type": "IOChaos", "ioChaos": {
            "action": "misdirect", "mode": "one", "selector": {"nodes": ["n1"]}}}])
        self.assertRegex(self.chaos("validate", file).stdout, r'real +fault "rot" +UNSUPPORTED')
        self.assertIn("cannot run here", self.chaos("validate", file, "-mode=both", code=2).stdout)

    def test_plan_writes_nothing_and_exports(self):
        file = self.experiment()
        self.assertRegex(self.chaos("plan", file).stdout, r"0\.5.*kill")
        self.assertIn("cannot express", self.chaos("plan", "disk-full", "-format=chaos-mesh", code=2).stderr)
        exported = self.chaos("plan", file, "-format=chaos-mesh", "-namespace=staging").stdout
        self.assertRegex(exported, r"kind: Workflow(?s:.*)staging")
        self.assertEqual(sorted(os.listdir(self.home)), ["scratch", file])


class Runs(ChaosTest):
    def test_pass_writes_all_files(self):
        result, = self.results(self.experiment(), "-runs=3")
        self.assertEqual((result["verdict"], result["runs"], result["directory"], result["files"]),
                         ("pass", 3, "out/chaos/small/7/sim", FILES))
        self.assertEqual((result["effects"][0]["injections"], result["failover"]["count"]), (3, 3))
        self.assertIn("linearizability", result["checked"])
        self.assertEqual(self.lines(result, "journal.jsonl")[0]["kind"], "kill")
        self.assertEqual({op["op"] for op in self.lines(result, "history.jsonl")}, {"read", "put", "cas"})
        self.assertEqual(os.listdir(self.scratch), [])

    def test_formats_and_a_name_that_is_a_path(self):
        self.results(self.experiment("../up", "a.yaml"), "-out=here")
        file = self.experiment("../up", "a.yaml", outputs={"formats": ["junit.xml"]})
        result, = self.results(file, "-out=here")
        self.assertEqual((result["directory"], result["files"]),
                         ("here/_._up/7/sim", ["junit.xml", "result.json"]))

    def test_failure_is_the_same_for_any_number_of_jobs_and_repeats(self):
        # Only seeds that inject the fault fail.
        fault = {**KILL_LEADER, "random": {"mean": "10s"}}
        del fault["at"]
        file = self.experiment(file="a b.yaml", faults=[fault], sim={"runs": 999}, invariants=[INSTANT])
        for first in range(50):
            one, = self.results(file, f"-seed={first}", "-jobs=1", code=1)
            if one["seed"] > first + 1:
                break
        self.assertGreater(one["runs"], 2)
        self.assertEqual(one["runs"], one["seed"] - first + 1)
        three, = self.results(file, f"-seed={first}", "-jobs=3", code=1)
        for key in ("seed", "runs", "findings", "effects", "write_latency"):
            self.assertEqual(one[key], three[key], key)
        again, = self.results(*shlex.split(one["repeat"])[3:], code=1)
        self.assertEqual(again["findings"], one["findings"])
        for name in ("history.jsonl", "report.html"):
            self.assertEqual(self.path(again, name).read_bytes(), self.path(one, name).read_bytes())

    def test_shrinks_a_failure(self):
        file = self.experiment(**BLACKOUT, outputs={"onFailure": {"shrink": True}})
        result, = self.results(file, "-mutant=ack-before-sync", code=1)
        small, = self.results(self.path(result, "shrunk.yaml"), "-mutant=ack-before-sync", "-out=s", code=1)
        self.assertEqual(small["findings"][0]["invariant"], result["findings"][0]["invariant"])
        self.assertLess(len(self.lines(small, "history.jsonl")), len(self.lines(result, "history.jsonl")))

    def test_fault_without_effect_is_inconclusive_and_failure_takes_precedence(self):
        never = {**KILL_LEADER, "after": {"event": "snapshot-begins"}}
        del never["at"]
        idle = self.experiment("idle", faults=[never])
        out = self.chaos("run", idle, "-runs=2", code=4).stdout
        self.assertRegex(out, 'reason +fault "kill" had no effect')
        slow = self.experiment("slow", invariants=[INSTANT])
        verdicts = [each["verdict"] for each in self.results(idle, slow, self.experiment(), code=1)]
        self.assertEqual(verdicts, ["inconclusive", "fail", "pass"])

    def test_chaos_mesh_file_on_a_base(self):
        (self.home / "mesh.yaml").write_text(MESH)
        result, = self.results("mesh.yaml", "-base", self.experiment(faults=[]))
        self.assertEqual([(each["fault"], each["injections"]) for each in result["effects"]], [("slow", 1)])

    def test_both_worlds_side_by_side(self):
        self.need_real_clusters()
        out = self.chaos("run", self.experiment(mode="both"), "-runs=2").stdout
        self.assertRegex(out, r"verdict +pass +pass\n.*\nruns +2 in \S+ s +1 in")
        self.assertRegex(out, r"failover +p50 .* ms +p50 ")
        self.assertEqual(re.findall(r"report +(\S+)", out),
                         [f"out/chaos/small/7/{world}/report.html" for world in ("sim", "real")])
        self.assertEqual(self.chaos("report", "out").stdout, out)
        self.assertRegex(self.chaos("report", "out", "-format=markdown").stdout,
                         r"\| small \| pass / pass \| 2 / 1 \|( [\d.]+ / [\d.]+ \|){6}\n")

    def test_missing_agent_program_is_a_verdict(self):
        result, = self.results(self.experiment(mode="real"), "-konsul=nothing", code=2)
        self.assertEqual(result["verdict"], "error")
        self.assertIn("nothing is not a program", result["reason"])


class Cleanup(ChaosTest):
    def long_run(self, *args):
        process = self.start("run", self.experiment(duration="1h"), "-runs=9", "-jobs=2", *args,
                             start_new_session=True)
        wait_until("two workers", lambda: len(list(self.scratch.glob("*/*/1"))) == 2)
        return process

    def stored(self):
        return json.loads(self.chaos("report", "out", "-json").stdout)

    def assert_clean(self):
        wait_until("all processes to end", lambda: not self.processes())
        self.assertEqual(os.listdir(self.scratch), [])

    def test_ctrl_c_aborts_and_skips_the_rest(self):
        process = self.long_run("-mode=both")
        os.killpg(process.pid, signal.SIGINT)
        self.assertEqual(process.wait(DEADLINE), 3)
        self.assertEqual(self.processes(), {})
        self.assert_clean()
        self.assertEqual([(each["verdict"], each["reason"]) for each in self.stored()],
                         [("aborted", "interrupted after 0 of 9 seeds")])

    def test_kill_leaves_only_a_result_to_recover(self):
        process = self.long_run()
        self.assertIn("in use by another run", self.chaos("recover", "out", code=2).stderr)
        self.assertIn("in use by another run", self.chaos("run", "small.yaml", code=2).stderr)
        self.assertEqual(self.stored()[0]["reason"], "")
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()
        self.assert_clean()
        self.assertIn("the runner died", self.stored()[0]["reason"])
        self.assertIn("marked as aborted", self.chaos("recover", "out").stdout)
        self.assertEqual(self.stored()[0]["verdict"], "aborted")
        self.assertEqual(self.chaos("recover", "out").stdout, "Nothing to recover.\n")

    def test_kill_while_shrinking_keeps_the_verdict(self):
        file = self.experiment(duration="30s", invariants=[INSTANT], outputs={"onFailure": {"shrink": True}})
        process = self.start("run", file)
        wait_until("the shrinker's own children", lambda: list(self.scratch.glob("*/*/*/1")))
        process.kill()
        process.wait()
        self.assert_clean()
        self.assertEqual([(each["verdict"], each["files"]) for each in self.stored()], [("fail", FILES)])

    def test_crash_of_a_worker_is_a_verdict(self):
        for number, code, verdict in ((signal.SIGSEGV, 1, "fail"), (signal.SIGKILL, 2, "error")):
            process = self.long_run()
            for worker in list(self.scratch.glob("*/*/1")):
                try:
                    os.kill(int(worker.parent.name), number)
                except ProcessLookupError:
                    break  # the runner has reacted to the first
            self.assertEqual(process.wait(DEADLINE), code)
            result, = self.stored()
            self.assertEqual((result["verdict"], result["seed"]), (verdict, 7))
            self.assertIn(f"died of signal {int(number)}", result["reason"])
            self.assert_clean()

    def test_an_undo_record_is_never_overwritten(self):
        result, = self.results(self.experiment())
        self.path(result, "undo.json").write_text("{}")
        self.assertIn("konsulctl chaos recover", self.chaos("run", "small.yaml", code=2).stderr)
        self.assertEqual(self.stored()[0]["files"], FILES)


class Serving(ChaosTest):
    def api_of(self, process):
        host, port = re.search(r"http://(.*):(\d+)/", process.stderr.readline()).groups()
        self.assertEqual(host, "127.0.0.1")
        api = Api(host, int(port))
        self.addCleanup(api.close)
        return api

    def test_results_api(self):
        first, _ = self.results(self.experiment("a"), self.experiment("b"))
        self.path(first, "shrunk.yaml").symlink_to(self.home / "a.yaml")
        self.path(first, "notes.txt").write_text("private")
        process = self.start("report", "out", "-listen=0")
        api = self.api_of(process)
        listed = api.request("GET", "/v1/chaos/runs").json()
        self.assertEqual([run["experiment"] for run in listed["runs"]], ["b", "a"])
        run = f"/v1/chaos/runs/{listed['runs'][1]['id']}"
        self.assertEqual(api.request("GET", run).json(), {**first, "id": listed["runs"][1]["id"]})
        for name in FILES:
            served = api.request("GET", f"{run}/files/{name}").body
            self.assertEqual(served, self.path(first, name).read_bytes())
        for name in ("shrunk.yaml", "notes.txt", "../../../../../a.yaml", "%2e%2e/sim/result.json", ""):
            self.assertEqual(api.request("GET", f"{run}/files/{name}").status, 404, name)
        self.assertEqual(api.request("DELETE", run).status, 405)
        for query in ("verdict=failed", "world=mars", "limit=0"):
            self.assertEqual(api.request("GET", f"/v1/chaos/runs?{query}").status, 400, query)
        metrics = api.request("GET", "/metrics").body
        self.assertIn(b'konsul_chaos_verdict{experiment="b",world="sim"} 0\n', metrics)
        idle = [self.enterContext(socket.create_connection((api.host, api.port))) for _ in range(64)]
        self.assertIn(b" 503 ", idle[-1].recv(100))
        self.assertIn("in use", self.chaos("report", "out", f"-listen={api.port}", code=2).stderr)
        process.terminate()
        self.assertEqual(process.wait(DEADLINE), 0)

    def test_report_names_a_damaged_result_and_shows_the_others(self):
        first, _ = self.results(self.experiment("a"), self.experiment("b"))
        self.path(first, "result.json").write_text('{"experiment": "a"}')
        done = self.chaos("report", "out", code=2)
        self.assertIn('a/7/sim/result.json is not a chaos result: "world" is missing', done.stderr)
        self.assertIn("b/7/sim/report.html", done.stdout)

    def test_schedule_keeps_the_newest_runs(self):
        self.results(self.experiment())
        out = self.chaos("schedule", "small.yaml", "-cron=@every 1s", "-count=3", "-keep=2", "-json").stdout
        seeds = [str(json.loads(line)["seed"]) for line in out.splitlines()]
        self.assertEqual(len(set(seeds)), 3)
        self.assertCountEqual(os.listdir(self.home / "out/chaos/small"), ["7", *seeds[1:]])

    def test_schedule_stops_at_a_failure_unless_told_otherwise(self):
        args = "schedule", self.experiment(invariants=[INSTANT]), "-cron=@every 1s"
        for more, runs in (([], 1), (["-keep-going"], 2)):
            self.assertEqual(self.chaos(*args, "-count=2", "-json", *more, code=1).stdout.count("\n"), runs)

    def test_schedule_serves_results_until_it_ends(self):
        for number, code in ((signal.SIGINT, 3), (signal.SIGKILL, -signal.SIGKILL)):
            process = self.start("schedule", self.experiment(), "-cron=@every 1s", "-listen=:0",
                                 f"-out={code}")
            api = self.api_of(process)
            wait_until("a result", lambda api=api: api.request(
                "GET", "/v1/chaos/runs?verdict=pass").json()["total"])
            process.send_signal(number)
            self.assertEqual(process.wait(DEADLINE), code)
            wait_until("all processes to end", lambda: not self.processes())
            self.assertEqual(os.listdir(self.scratch), [])


if __name__ == "__main__":
    unittest.main()
