"""Staged rollouts, and following real Git repositories, with konsulctl apply."""

import json
import os
import pathlib
import signal
import socket
import subprocess
import unittest

from apply_support import CHANGES, OWNERS, ApplyTest, is_write, keys, resource
from harness import wait_until

STAGES = [("dc1", "canary"), ("dc1", "default"), ("dc2", "default")]


def rollout(bake="200ms", stages=STAGES, **spec):
    return resource(
        "Rollout",
        "main",
        **{
            "stages": [{"datacenter": dc, "namespace": ns} for dc, ns in stages],
            "resources": ["KVConfig/keys"],
            "services": ["web"],
            "bakeTime": bake,
            **spec,
        },
    )


class HealthTest(ApplyTest):
    def set_health(self, stage, status, node="web-1"):
        self.dc.register(
            node,
            "192.0.2.1",
            "web",
            Datacenter=stage[0],
            Namespace=stage[1],
            Check={"Name": "up", "ServiceID": "web", "Status": status},
        )
        return True


class Rollouts(HealthTest):
    datacenters = 2

    def setUp(self):
        super().setUp()
        self.dc.put("/v1/namespace", {"Name": "canary"})
        for stage in STAGES:
            self.set_health(stage, "passing")
        self.write(rollout("0s"), keys(version="1", old="1"))
        self.apply()

    def versions(self):
        return [self.dc.read("version", f"?dc={dc}&ns={ns}") for dc, ns in STAGES]

    def on_health_read(self, action):
        """A proxy that calls `action` with the versions before each reading of health."""
        return self.proxy(lambda _, path, __: action(self.versions()) if "/v1/health/" in path else None)

    def test_one_stage_at_a_time(self):
        self.write(rollout(), keys(version="2"))
        seen = []
        self.apply(self.on_health_read(lambda now: None if now in seen else seen.append(now)))
        self.assertEqual(seen, [[b"2"] * done + [b"1"] * (3 - done) for done in range(4)])
        self.assert_writes_nothing()

    def test_all_stages_are_rolled_back(self):
        self.write(
            resource("ACLPolicy", "used", rules='key "a" { policy = "read" }'),
            resource("Namespace", "gone"),
            resource("ServiceEntry", "db", endpoints=[{"address": "a"}]),
            resource("KVSchema", "s", prefix="version", schema={"const": 1}),
            resource("ConfigEntry", "web", Kind="service-defaults", Protocol="http"),
            name="more.yaml",
        )
        self.apply()
        token = self.dc.put("/v1/acl/token", {"Policies": [{"Name": "used"}]})
        self.dc.write("adopted", b"manual")
        before = self.state(), self.all[1].tree()
        self.write(
            resource("ACLPolicy", "new", rules=""),
            resource("Namespace", "new"),
            resource("ServiceEntry", "cache", endpoints=[{"address": "a"}]),
            resource("KVSchema", "s", prefix="version", schema={"const": 2}),
            resource("ConfigEntry", "web", Kind="service-defaults", Protocol="grpc"),
            name="more.yaml",
        )
        self.write(rollout(), keys(version="2", new="1", adopted="1"))

        def degrade(versions):
            if versions == [b"2"] * 3:
                self.assertEqual(self.dc.get("/v1/acl/policy/name/used").get("Rules", ""), "")
                self.set_health(STAGES[0], "critical")  # an earlier stage

        output = self.apply("-adopt", self.on_health_read(degrade), code=1)
        self.assertIn('was rolled back: service "web" in dc1/canary has 0 of 1 instances healthy', output)
        self.assertEqual((self.state(), self.all[1].tree()), before)
        self.assertEqual(self.dc.get(f"/v1/acl/token/{token['AccessorID']}")["Policies"], token["Policies"])

        self.set_health(STAGES[0], "passing")
        self.apply("-adopt")
        self.assertEqual(self.dc.status("GET", "/v1/acl/policy/name/used"), 404)
        self.assertEqual(self.dc.status("GET", "/v1/namespace/gone"), 404)
        self.ctl("diff")

    def test_a_rollback_keeps_an_edit(self):
        self.write(rollout(), keys(version="2"))

        def edit(versions):
            if versions[0] == b"2":
                self.dc.write("version", b"hotfix", "?ns=canary")
                self.dc.put("/v1/catalog/deregister", {"Node": "web-1"})

        output = self.apply(self.on_health_read(edit), code=1)
        self.assertIn("has no instances", output)
        self.assertIn('Not restored: key "version" in dc1/canary was changed by someone else', output)
        self.assertEqual(
            (self.versions(), self.dc.read("old", "?ns=canary")), ([b"hotfix", b"1", b"1"], b"1")
        )

    def test_a_refused_write_does_not_stop_a_rollback(self):
        self.dc.write("n/x", b"old")
        self.dc.put("/v1/schema?prefix=n/&force", {"type": "integer"})
        self.write(
            rollout(),
            keys(version="2"),
            keys("more", **{"n/x": "1", "feature": "on"}),
            resource("ServiceEntry", "db", endpoints=[{"address": "a"}]),
        )

        def degrade(versions):
            if versions[1] == b"2":
                self.set_health(STAGES[1], "critical")

        output = self.apply("-adopt", self.on_health_read(degrade), code=1)
        self.assertEqual(self.data(), {"version": b"1", "old": b"1", "n/x": b"1"})
        self.assertEqual((self.versions(), self.dc.get("/v1/catalog/service/db")), ([b"1"] * 3, []))
        self.assertEqual(output.count("Not restored"), 1, output)
        self.assertIn('Not restored: key "n/x" in dc1/default: ', output)

    def kill_a_rollout(self, **more):
        self.write(rollout("1h"), keys(version="2", **more))
        process = self.spawn("apply", "-f", self.source)
        process.wait_for("Watching services")
        process.kill()

    def test_the_next_apply_rolls_back_a_killed_rollout(self):
        before = self.data()
        self.kill_a_rollout(large="x" * 400_000)
        self.assertEqual(self.versions(), [b"2", b"1", b"1"])
        self.set_health(STAGES[0], "critical")
        self.assertIn("The rollout was rolled back", self.apply(code=1))
        self.assertEqual((self.versions(), self.data()), ([b"1"] * 3, before))
        self.assertEqual(self.dc.status("GET", "/v1/kv/large?ns=canary"), 404)
        self.assertEqual(self.dc.status("GET", f"/v1/kv/{OWNERS}undo/?keys"), 404)

    def test_a_resumed_rollout_that_fails_undoes_both_runs(self):
        self.kill_a_rollout()
        self.write(rollout("1h"), keys(version="3"))
        process = self.spawn("apply", "-f", self.source)
        process.wait_for("Watching services")
        self.set_health(STAGES[0], "critical")
        self.assertEqual((process.wait(), self.versions()), (1, [b"1"] * 3))
        self.assertIn("The rollout was rolled back", process.output())

    def test_old_values_of_another_token_are_not_used(self):
        self.kill_a_rollout()
        other = self.dc.put("/v1/acl/token", {"Policies": [{"Name": "global-management"}]})["SecretID"]
        process = self.spawn("apply", "-f", self.source, f"-token={other}")
        process.wait_for("Watching services")
        self.set_health(STAGES[0], "critical")
        self.assertEqual((process.wait(), self.versions()), (1, [b"2", b"1", b"1"]))
        self.assertIn("Not restored: the changes of the earlier rollout", process.output())
        self.assertNotIn("was rolled back", process.output())
        self.write(rollout("1h"), keys(version="1", old="1"))
        self.apply("-skip-rollout")
        self.assertEqual(self.assert_writes_nothing(), "No changes.\n")

    def test_it_starts_only_with_healthy_services(self):
        self.write(rollout(services=["wbe"]), keys(version="2"))
        self.assert_refused('service "wbe" in dc1/canary has no instances before the rollout')
        self.write(rollout(), keys(version="2"))
        self.set_health(STAGES[2], "critical", "web-2")
        self.assert_refused("dc2/default has 1 of 2 instances healthy before the rollout")
        self.write(rollout(minHealthyPercent=50), keys(version="2"))
        self.apply()
        self.write(rollout(), keys(version="3"))
        self.apply("-skip-rollout")
        self.assertEqual(self.versions(), [b"3"] * 3)
        self.write(
            resource(
                "Rollout",
                "r",
                stages=[{"datacenter": "dc1"}, {"datacenter": "dc2"}],
                services=["db"],
                bakeTime="0s",
                resources=["ServiceEntry/db"],
            ),
            resource("ServiceEntry", "db", endpoints=[{"address": "a"}]),
        )
        self.assertIn("Stage 1 of 2 (dc1): 1 to create, 2 to delete", self.apply())

    def test_unreadable_health_and_failed_writes(self):
        self.write(rollout(), keys(version="2"))
        output = self.apply(self.on_health_read(lambda now: 500 if b"2" in now else None), code=1)
        self.assertIn("was rolled back: cannot read the health", output)
        output = self.apply(
            self.proxy(lambda method, path, body: 500 if is_write(method, body) and "dc2" in path else None),
            code=1,
        )
        self.assertIn("was rolled back: Unexpected response code: 500 (injected)", output)
        self.assertEqual(self.versions(), [b"1"] * 3)
        failures = [500, 500]
        self.apply(self.on_health_read(lambda now: failures.pop() if failures and b"2" in now else None))

    def test_signals(self):
        self.write(rollout("1h"), keys(version="2"))
        process = self.spawn("apply", "-f", self.source)
        process.wait_for("Watching services")
        process.popen.send_signal(signal.SIGTERM)
        self.assertEqual((process.wait(), self.versions()), (1, [b"1"] * 3))

        process = self.spawn("apply", "-f", self.source)
        process.wait_for("Watching services")
        process.kill()
        self.assertEqual(self.versions(), [b"2", b"1", b"1"])
        self.write(rollout(), keys(version="2"))
        self.assertIn("Stage 1 of 3 (dc1/canary): no changes\nWatching services", self.apply())
        self.assertEqual(self.versions(), [b"2"] * 3)
        self.assert_writes_nothing()


class Following(HealthTest):
    def setUp(self):
        super().setUp()
        self.git("init", "-b", "main")
        self.temporary = pathlib.Path(self.directory, "tmp")
        self.temporary.mkdir()

    def git(self, *args):
        return subprocess.run(
            ["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *args],
            cwd=self.source,
            check=True,
            capture_output=True,
            text=True,
        ).stdout.strip()

    def commit(self, *documents, name="main.yaml", flags=()):
        if documents:
            self.write(*documents, name=name)
        self.git("add", "-A")
        self.git("commit", "--allow-empty", "-m", "change", *flags)
        return self.git("rev-parse", "HEAD")

    def follow(self, *flags):
        return self.spawn(
            "apply", "-follow", "-interval=100ms", f"-git={self.source}", *flags, TMPDIR=self.temporary
        )

    def wait_for_status(self, state, commit):
        def reached():
            status = json.loads(self.dc.read(OWNERS + "status/platform") or "{}")
            return (status.get("State"), status.get("Commit")) == (state, commit) and status

        return wait_until(f"{commit} to be {state}", reached)

    def test_commits_drift_and_bad_commits(self):
        first = self.commit(keys(a="secret-1", b="1"))
        process = self.follow()
        self.wait_for_status("synced", first)
        self.dc.write("a", b"edited")
        self.dc.delete("b")
        wait_until("the correction", lambda: self.data() == {"a": b"secret-1", "b": b"1"})
        process.wait_for(f"corrected {first}")

        status = self.wait_for_status("error", self.commit(keys(a="2"), "---\nkind: KVConfig\n"))
        self.assertIn("\nmain.yaml:", status["Error"])
        self.assertEqual(status["AppliedCommit"], first)
        (self.source / "main.yaml").unlink()
        empty = self.commit()
        self.assertIn("has no resources", self.wait_for_status("error", empty)["Error"])
        away = self.source.rename(self.source.with_name("away"))
        wait_until(
            "the failed fetch", lambda: "git fetch failed" in self.wait_for_status("error", empty)["Error"]
        )
        self.assertEqual(self.data(), {"a": b"secret-1", "b": b"1"})

        away.rename(self.source)
        self.wait_for_status("synced", self.commit(keys(a="3"), flags=["--amend"]))  # history is rewritten
        self.assertEqual(self.data(), {"a": b"3"})
        self.dc.kill()
        process.wait_for("Is the agent running")
        self.dc.start()
        self.wait_for_status("synced", self.commit(keys(a="4")))
        process.popen.terminate()
        self.assertEqual((process.wait(), list(self.temporary.iterdir())), (0, []))
        self.assertNotIn("secret", process.output())

    def test_drift_is_only_reported_on_request(self):
        first = self.commit(keys(a="1"))
        process = self.follow("-drift=report")
        self.wait_for_status("synced", first)
        process.kill()
        self.dc.write("a", b"edited")
        requests = []
        self.follow(
            "-drift=report",
            self.proxy(lambda method, path, body: requests.append((path, is_write(method, body)))),
        )
        self.assertEqual(self.wait_for_status("drifted", first)["Drift"], ['update key "a" in dc1/default'])
        wait_until("more rounds", lambda: sum(path == "/v1/agent/ui" for path, _ in requests) > 3)
        self.assertEqual((self.data(), sum(writes for _, writes in requests)), ({"a": b"edited"}, 1))
        self.wait_for_status("synced", self.commit(keys(a="2")))
        self.assertEqual(self.data(), {"a": b"2"})

    def test_a_commit_that_was_rolled_back_is_not_retried(self):
        stage = STAGES[1]
        self.set_health(stage, "passing")
        good = self.commit(rollout(stages=[stage]), keys(version="1"))
        process = self.follow()
        self.wait_for_status("synced", good)
        bad = self.commit(rollout("1h", [stage]), keys(version="2"))
        self.dc.wait_for("version", b"2")
        self.set_health(stage, "critical")
        self.assertIn("0 of 1 instances healthy", self.wait_for_status("rolled-back", bad)["Error"])
        self.set_health(stage, "passing")
        process.kill()
        process = self.follow()
        process.wait_for(f"rolled-back {bad}")
        self.assertEqual(self.data(), {"version": b"1"})
        self.assertNotIn("Applying", process.output())
        self.wait_for_status("synced", self.commit(rollout(stages=[stage]), keys(version="3")))

    def test_a_long_rollback_reason_survives_a_restart(self):
        stage = STAGES[1]
        self.set_health(stage, "passing")
        names = [f"{i:02}" + "😀" * 120 for i in range(20)]
        bad = self.commit(rollout("1h", [stage]), keys(**dict.fromkeys(names, "1")))
        process = self.follow()
        process.wait_for("Watching services")
        self.dc.write_all(dict.fromkeys(names, b"edited"))
        self.set_health(stage, "critical")
        reason = self.wait_for_status("rolled-back", bad)["RollbackReason"]
        self.assertIn(len(reason.encode()), range(8189, 8192))  # cut before a character
        process.kill()
        self.follow().wait_for(f"rolled-back {bad}")

    def test_a_submodule_never_prunes(self):
        self.write(keys(a="1"))
        self.write(keys(a="2"), name="overlays/prod/main.yaml")
        first = self.commit(keys("team", b="1"), name="team/main.yaml")
        self.follow("-env=prod")
        self.wait_for_status("synced", first)
        for path in ("team", "overlays/prod"):
            self.git("rm", "-r", path)
            self.git("update-index", "--add", "--cacheinfo", f"160000,{first},{path}")
            self.git("commit", "-m", "submodule")
            error = self.wait_for_status("error", self.git("rev-parse", "HEAD"))["Error"]
            self.assertIn(f"{path}: is an empty directory or an unfetched Git submodule", error)
            self.assertEqual(self.data(), {"a": b"2", "b": b"1"})

    def test_refs_subdirectories_and_links(self):
        self.write(keys("shared", shared="1"), name="shared/keys.yaml")
        self.write(keys(a="1"), name="konsul/main.yaml")
        (self.source / "konsul/shared").symlink_to("../shared")
        self.commit()
        self.git("tag", "-a", "v1", "-m", "release")
        self.git("switch", "-c", "next")
        self.commit(keys(a="2"), name="konsul/main.yaml")
        git = f"-git=file://{self.source}"
        self.apply(git, "-ref=v1", path="konsul")
        self.assertEqual(self.data(), {"a": b"1", "shared": b"1"})
        self.assertIn("+ Value: 2", self.ctl("diff", git, "-ref=next", path="konsul", code=CHANGES))
        self.assert_refused("git fetch failed", flags=[git, "-ref=missing"], path="konsul")
        self.assert_refused("No such file", flags=[git], path="missing")
        outside = self.file("outside/keys.yaml", keys("outside", outside="1"))
        self.assert_refused("leads outside the repository", flags=[git], path=outside)
        for target in (outside, os.path.dirname(outside)):
            (self.source / "konsul/link.yaml").symlink_to(target)
            self.commit()
            self.assert_refused("konsul/link.yaml: leads outside the repository", flags=[git], path="konsul")
            (self.source / "konsul/link.yaml").unlink()

    def test_a_failing_server_reveals_no_credentials(self):
        address = self.proxy(lambda *_: 401).partition("=")[2]
        for url in (f"http://user:hunter2@{address}/platform.git", f"http://hunter2@{address}/platform.git"):
            process = self.spawn("apply", "-follow", f"-git={url}", TMPDIR=self.temporary, no_proxy="*")
            process.wait_for("git fetch failed")
            status = wait_until("the status", lambda: self.dc.read(OWNERS + "status/platform"))
            self.assertNotIn("hunter2", process.output() + status.decode())
            process.kill()

    def test_a_fetch_times_out(self):
        with socket.create_server((self.dc.node.host, 0)) as silent:
            host, port = silent.getsockname()
            process = self.spawn("apply", f"-git=git://{host}:{port}/platform", "-git-timeout=500ms")
            self.assertEqual(process.wait(), 1)
            self.assertIn("timed out after 500ms", process.output())


if __name__ == "__main__":
    unittest.main()
