"""Chaos experiments on a cluster that the runner starts: verdicts, and what a run leaves behind."""

import ctypes
import os
import pathlib
import select
import shutil
import signal
import subprocess
import unittest

from chaos_runs import (
    LEADER,
    LEADER_PROBE,
    PROGRAM,
    QUORUM_LOSS,
    ChaosTest,
    fault,
    partition,
    processes_using,
)
from harness import BIN, wait_until

NOBODY = 65534


def kill(restart=(), **body):
    return fault("PodChaos", {"restart": {"after": "300ms", **dict(restart)}}, action="pod-kill", **body)


def machine_state(directory):
    """Mount points and network interfaces, except the mounts of tests that run at the same time."""
    directory = os.path.realpath(directory)
    mounts = [line.split()[4] for line in pathlib.Path("/proc/self/mountinfo").read_text().splitlines()]
    return (sorted(path for path in mounts if "/konsul-test-" not in path or path.startswith(directory)),
            sorted(os.listdir("/sys/class/net")))


class Started(ChaosTest):
    def setUp(self):
        super().setUp()
        self.before = machine_state(self.directory)

    def assert_nothing_is_left(self):
        wait_until("all processes to end", lambda: not processes_using(self.directory))
        self.assertEqual(machine_state(self.directory), self.before)
        self.assertEqual(list(self.results.glob("data/*")), [])

    def start_long_run(self, **popen):
        pause = fault("ProcessChaos", action="pause", duration="5m")
        process = self.start(self.experiment(pause, duration="5m"), **popen)
        wait_until("the fault", lambda: ": pause " in self.output.read_text())
        return process

    def wrapper(self, script):
        path = pathlib.Path(self.directory, "konsul")
        path.write_text(f'#!/bin/sh\n{script}\nexec {BIN}/konsul "$@"\n')
        path.chmod(0o755)
        return f"-konsul={path}"

    def test_a_partition_passes_with_evidence(self):
        result = self.check(self.experiment(partition(selector=LEADER, duration="1s")), "pass")
        self.assertEqual(result["effects"][0]["unit"], "packets dropped")
        self.assertGreater(result["failover"]["max_ns"], 100e6)
        self.assertIn("linearizability", result["checked"])
        self.assertIn("log-matching", result["unchecked"])
        self.assertIn("elected leader", (self.results / "report.html").read_text())
        self.assert_nothing_is_left()

    def test_a_black_hole_drops_packets(self):
        hole = fault("NetworkChaos", {"mtu": 100}, action="black-hole", duration="1s")
        result = self.check(self.experiment(hole), "pass")
        self.assertEqual(result["effects"][0]["unit"], "packets dropped")

    def test_a_rolled_back_server_catches_up(self):
        follower = {"labelSelectors": {"raft": "follower"}}
        self.check(self.experiment(kill({"rollback": "1s"}, selector=follower)), "pass")
        logs = "".join(path.read_text() for path in self.results.glob("logs/n*.log"))
        self.assertIn("has lost entries", logs)
        self.assert_nothing_is_left()

    def test_a_copy_does_not_harm_its_original(self):
        clone = fault("ProcessChaos", action="clone", duration="10s")
        result = self.check(self.experiment(clone, duration="11s"), "pass")
        self.assertIn("original-unharmed", result["checked"])
        (log,) = self.results.glob("logs/n*-copy.log")
        self.assertIn("storage recovered", log.read_text())
        self.assert_nothing_is_left()

    def test_without_root(self):
        options = {}
        if os.geteuid() == 0:
            for name in ("konsul", "konsul-chaos"):
                shutil.copy(os.path.join(BIN, name), self.directory)
            os.chown(self.directory, NOBODY, NOBODY)
            options = {"prefix": [os.path.join(self.directory, "konsul-chaos")], "user": NOBODY,
                       "group": NOBODY, "extra_groups": [], "cwd": self.directory}
        self.check(self.experiment(partition(duration="500ms"), kill(at="1s")), "pass", **options)
        self.assert_nothing_is_left()

    def test_a_machine_without_namespaces_is_an_error(self):
        forbid = 'echo 0 >/proc/sys/user/max_net_namespaces && exec "$@"'
        confined = ["unshare", "-Ur", "sh", "-c", forbid, "-", PROGRAM]
        experiment = self.experiment(partition())
        self.check(experiment, "error", "cannot create namespaces.*run as root", prefix=confined)
        self.assert_nothing_is_left()
        said = subprocess.run([*confined, "validate", experiment], capture_output=True, text=True,
                              check=False)
        self.assertRegex(said.stdout + said.stderr, "partition-200ms.*this machine cannot")

    def test_ctrl_c_aborts(self):
        process = self.start_long_run(start_new_session=True)
        os.killpg(process.pid, signal.SIGINT)
        self.finish(process, "aborted", "SIGINT")
        self.assert_nothing_is_left()

    def test_a_runner_that_hangs_is_killed_after_a_signal(self):
        process = self.start_long_run()
        os.kill(max(pid for pid, words in processes_using(self.directory).items() if "run" in words),
                signal.SIGSTOP)
        process.terminate()
        self.assertNotEqual(process.wait(60), 0)
        self.assert_nothing_is_left()

    def test_kill_9_of_any_process_of_the_runner_leaves_nothing(self):
        for position in range(3):
            self.start_long_run()
            runners = sorted(pid for pid, words in processes_using(self.directory).items() if "run" in words)
            self.assertEqual(len(runners), 3)
            # Portable builds of Python lack os.pidfd_open.
            handles = [ctypes.CDLL(None).pidfd_open(pid, 0) for pid in runners]
            os.kill(runners[position], signal.SIGKILL)
            # A dying process loses its command line before it releases its lock on the results.
            for handle in handles:
                self.addCleanup(os.close, handle)
                self.assertTrue(select.select([handle], [], [], 60)[0], "a runner did not exit")
            self.assert_nothing_is_left()
            subprocess.run([PROGRAM, "recover", self.results], check=True, capture_output=True)
            self.assertFalse((self.results / "data").exists())

    def test_a_server_that_dies_fails_the_run(self):
        process = self.start_long_run()
        for pid, words in processes_using(self.directory).items():
            if "-node=n2" in words:
                os.kill(pid, signal.SIGKILL)
        self.finish(process, "fail", "server-exit: n2 exited unexpectedly with code 137")
        self.assert_nothing_is_left()

    def test_a_server_that_cannot_start_is_an_error(self):
        self.check(self.experiment(), "error", "code 3: broken", self.wrapper("echo broken; exit 3"))
        self.check(self.experiment(), "error", "/missing", "-konsul=/missing")
        self.assert_nothing_is_left()

    def test_servers_that_forget_their_data_are_found(self):
        forget = self.wrapper('for a; do case $a in -data-dir=*) rm -rf "${a#*=}"/*;; esac; done')
        for invariant in ("election-safety", "no-lost-acked-writes", "linearizability"):
            experiment = self.experiment(kill(mode="all", at="1s"), safety=QUORUM_LOSS,
                                         invariants=[{"type": invariant}])
            self.check(experiment, "fail", invariant, forget)

    def test_losing_quorum_needs_permission(self):
        self.check(self.experiment(kill(mode="all")), "inconclusive", "skipped: .*minority")

    def test_a_fault_without_effect_is_inconclusive(self):
        errors = fault("IOChaos", action="fault", errno=5, path="nothing/*", duration="1s")
        self.check(self.experiment(errors), "inconclusive", "0 disk calls failed")

    def test_probes_and_abort_conditions(self):
        missing = {"probes": [{"name": "p", "url": "http://dc1/v1/kv/missing"}]}
        self.check(self.experiment(steadyState=missing, liveness={"within": "1s"}),
                   "inconclusive", "before the faults.*404")
        safety = {**QUORUM_LOSS, "abortWhen": [{"probe": "leader", "failsFor": "1s"}]}
        self.check(self.experiment(partition(mode="all"), duration="5m", steadyState=LEADER_PROBE,
                                   safety=safety), "aborted", "has failed for 1s")
        self.check(self.experiment(safety={"abortWhen": [{"host": "memory_free_percent", "below": 100}]}),
                   "aborted", "memory_free_percent")
        self.check(self.experiment(duration="2s", real={"timeout": "2001ms"}), "aborted", "real.timeout")
        self.assert_nothing_is_left()

    def test_a_missed_objective_fails(self):
        slo = {"type": "slo", "name": "failover", "measure": "leader-gap", "max": "10ms"}
        self.check(self.experiment(kill(selector=LEADER), invariants=[slo]), "fail", "slo: failover")

    def test_programs(self):
        def program(script):
            return {"programs": [{"name": "app", "command": ["sh", "-c", script, self.directory]}]}

        crashing = program("sleep 1; echo oops; exit 1")
        self.check(self.experiment(partition(), datacenter=crashing), "fail", "program-exit: app-1 .*oops")
        self.check(self.experiment(datacenter=crashing), "error", "app-1 .*oops")
        # A daemon that leaves its session still ends with the run.
        daemon = 'setsid sh -c "while sleep 1; do :; done" "$0" & echo "token=$CONSUL_HTTP_TOKEN."; sleep 600'
        self.check(self.experiment(datacenter=program(daemon)), "pass",
                   env={**os.environ, "CONSUL_HTTP_TOKEN": "secret"})
        self.assertEqual((self.results / "logs/app-1.log").read_text(), "token=.\n")
        self.assert_nothing_is_left()

    def test_overlapping_faults_and_the_remaining_kinds(self):
        one = {"nodes": ["n1"]}
        self.check(self.experiment(
            partition(selector=one, duration="1s"),
            fault("NetworkChaos", action="netem", selector=one, duplicate={"duplicate": "20"},
                  corrupt={"corrupt": "5"}, at="500ms", duration="2s"),
            fault("ProcessChaos", action="slow", selector=one, delay="5ms", at="1s", duration="1s"),
            kill(selector=one, at="1500ms"),
            fault("NetworkChaos", action="clog", selector=one, at="3s", duration="500ms"),
            fault("ProcessChaos", action="no-descriptors", selector=one, at="4s", duration="2s"),
            kill(selector={"nodes": ["c1"]}, at="4100ms"),
            duration="6s"), "pass")

    def test_faults_that_the_swarm_leaves_out_need_no_effect(self):
        faults = [{**partition(duration="100ms"), "name": f"f{i}", "swarm": {"weight": 1}} for i in range(2)]
        for each in faults:
            del each["at"]
        experiment = self.experiment(partition(duration="100ms"), *faults, sim={"swarm": True})
        plan = subprocess.run([PROGRAM, "plan", "-seed=1", experiment], capture_output=True, text=True,
                              check=True)
        self.assertIn("left out", plan.stdout)
        self.check(experiment, "pass")

    def test_links_to_a_spare_have_no_effect(self):
        cut = fault("NetworkChaos", {"links": ["n1->n4"]}, action="partition")
        self.check(self.experiment(cut, datacenter={"spares": 1}), "inconclusive", "0 packets dropped")

    def test_an_empty_history_is_not_reported_as_checked(self):
        result = self.check(self.experiment(datacenter={"clients": 0}), "pass")
        self.assertIn("linearizability", result["unchecked"])

    def test_no_fault_begins_while_servers_are_demoted(self):
        first = partition(mode="all", selector={"nodes": ["n1", "n2"]}, duration="30s")
        second = partition(mode="all", selector={"nodes": ["n3", "n4"]}, at="30200ms")
        self.check(self.experiment(first, second, duration="31s", datacenter={"servers": 5}),
                   "inconclusive", "partition-30200ms.*skipped")

    def test_what_only_the_simulator_has_is_refused(self):
        process = self.start(self.experiment(fault("IOChaos", action="rot")))
        self.assertEqual(process.wait(), 2)
        self.assertIn("only in the simulator", self.output.read_text())


if __name__ == "__main__":
    unittest.main()
