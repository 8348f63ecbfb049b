"""Checks that the simulator finds bugs of kinds that it once missed (docs/development/mutation.md).

    targeted.py [--build DIR] [--scenario NAME] [--seeds N] [BUG...]
"""

import argparse
import itertools
import json
import pathlib
import subprocess
import sys
import tempfile

from build import Build

ROOT = pathlib.Path(__file__).resolve().parents[2]
PUT_DIGEST = "Put(Table::kMeta, state::kMetaDigest, state::EncodeHash(digest.value()))"
# Name: scenario, file, replacements. A bug that several guards prevent has further files and replacements.
BUGS = {
    "ack-before-sync": ("mqtt", "net/mqtt/connection.cc", {"packet.id, *reason}, after_sync)":
                                                           "packet.id, *reason}, after_sync && false)"}),
    "slow-start-fatal": ("edge", "cmd/edge/node.cc", {"if (!absl::IsDeadlineExceeded(registered))": ""}),
    "packet-id-forgotten": ("mqtt", "net/mqtt/sessions.cc", {"session->unreleased.insert(item);": ""}),
    "resent-backwards": ("mqtt", "net/mqtt/connection.cc", {"std::greater()": "std::less()"}),
    "edge-keeps-obsolete": ("edge", "cmd/edge/uplink.cc", {"removed.emplace(id);": "(void)id;"}),
    "edge-drops-writes": ("edge", "cmd/edge/replica.cc", {"on_write();": "if (!online) Dequeue(write.key);"}),
    "edge-hides-conflicts": ("edge", "core/edge/store/merge.cc", {"!saw_present && differs": "false"}),
    "edge-revives-keys": ("edge", "core/edge/store/merge.cc", {"if (!wins)": "if (!wins && found)"}),
    "edge-ignores-waves": ("edge", "cmd/edge/hawkbit.cc", {"rollout.progress.halted ||": "",
        "> rollout.progress.cutoff": "== 0", "<= rollout.progress.failures_max": "< 9"}),
    "edge-not-revoked": ("edge", "core/edge/sync.cc", {" || site->secret != secret": ""}),
    "address-shared": ("restores", "core/mesh/config/addresses.cc", {"if (!row ||": "if (true ||"}),
    "address-forgotten": ("restores", "core/snapshot/restoration.cc",
                          {"Row::kOutlivesRestore": "Row::kNone"}),
    "peer-gets-all-exports": ("peering", "core/peering/exports.cc", {
        "!each.second.peers.contains(peering_.name)": "each.second.peers.empty()"}),
    "peer-gets-upstreams": ("peering", "core/peering/imports.cc", {
        "service.proxy.assign(": "if (!is_sidecar) service.proxy.assign("}),
    "unexport-not-sent": ("peering", "core/peering/exports.cc", {"if (!stays)": "if (false)"}),
    "unexport-lost-offline": ("peering", "core/peering/exports.cc", {"std::exchange(held_, {})": "{}"}),
    "imports-outlive-peering": ("peering", "core/peering/peering.cc", {
        "(removes || row.ended())": "(removes || row.state == kDeleted)"}),
    "large-node-stays": ("catalog", "core/catalog/large_node.cc", {
        "state::OutcomeOr Apply(state::Effects& effects, const RemoveServices& remove) {":
        "state::OutcomeOr Apply(state::Effects& effects, const RemoveServices& remove) {"
        " KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kNodes, state::NodeKey(remove.node)));"}),
    "deletion-abandoned": (str(ROOT / "tests/sim/large-removals.yaml"), "core/tenancy/namespaces/removal.cc",
                           {"row->meta = {{tenant::kExpiresMeta, kLongAgo}};": "(void)kLongAgo;"}),
    "step-repeated": (
        "remediation",
        "core/anomaly/remedy/driver.cc",
        {"std::exchange(acts_at_, 0) == last().index": "!result_"},
    ),
    "cooldown-ignored": (
        "remediation",
        "core/anomaly/store/runs.cc",
        {"breaker.last = effects.asked();": ""},
    ),
    "last-instance-taken": ("remediation", "core/anomaly/store/runs.cc", {"taken > left ?": "taken > 2 ?"}),
    "rollback-undone": ("remediation", "core/anomaly/remedy/cause.cc",
                        {"(has_acted &&": "(!has_acted &&", "if (reverts &&": "if (reverts && false &&"},
                        "core/timeline/reactions.cc", {"(*each)->weight = 0;": ""}),
    "mass-failure-ignored": ("remediation", "core/anomaly/remedy/plan.cc", {"failing >= 2": "failing >= 99"}),
    "reports-ignored": (
        "anomalies",
        "core/anomaly/sampler.cc",
        {"services[name].lookups = count;": "services[name].lookups = count / 999;"},
    ),
    "returning-deposes": ("rejoining", "core/raft/step.cc", {
        "if (!options.check_quorum) return false;": "return false;"}),
    "joint-commit": ("membership", "core/raft/replication.cc", {
        "MajorityOf(log.durable(),": "MajorityIn(configuration().voters, log.durable(),"}),
    "joint-new-voters": ("membership", "core/raft/quorum.cc", {"!configuration.joint() ||": "true ||"}),
    "joint-old-voters": ("membership", "core/raft/quorum.cc", {
        "(configuration.voters)": "(configuration.joint() ? configuration.outgoing : configuration.voters)"}),
    "two-commits": ("lite", "core/features/table_machine.cc", {
        f"txn.{PUT_DIGEST}": "absl::OkStatus()",
        "applied_ = entries[": f"txn.reset(); txn = store_.Write(); (void)txn->{PUT_DIGEST};"
                               "(void)txn->Commit(); applied_ = entries["}),
    "lease-from-reply": ("leases", "core/raft/replication.cc", {
        "std::min(Instant{reply.sent}, moment.now)": "moment.now"}),
    "promise-forgotten": ("promises", "core/raft/raft.cc", {
        "promised_until = moment.now + options.lease_promise;": ""}),
    "failed-txn-applied": ("locks", "core/txn/txn.cc", {"if (outcome.success) {": "if (true) {"}),
    "ttl-without-leader": ("locks", "core/session/expirer.cc", {"leader_state.leader_known && ": ""}),
    "late-delay-expiry": ("retaken", "core/session/rules.cc", {" || delay->since != each.since": ""}),
    "cut-at-deletion": ("streams", "core/state/change_log.cc", {
        "floor_ = oldest.": "if (oldest.changes.empty() || oldest.changes.back().row) floor_ = oldest."}),
    "large-deletion-lost": ("streams", "core/state/change_log.cc", {
        "if (group.bytes > 0)": "if (kept && group.bytes > 0)"}),
    "query-outlives-session": ("catalog", "core/query/query.cc", {
        "KONSUL_RETURN_IF_ERROR(Apply(effects, Remove{id}).status());": ""}),
    "query-passes-warnings": ("catalog", "core/query/execute.cc", {"query.only_passing ?": "false ?"}),
}


def search(program: pathlib.Path, scenario: str, *more: str) -> dict[str, str]:
    done = subprocess.run([program, "search", scenario, "--json", "--bundle=", *more],
                          capture_output=True, text=True, check=False)
    result: dict[str, str] = json.loads(done.stdout.splitlines()[-1])
    return result


def plant(name: str, path: str, replacements: dict[str, str]) -> bytes:
    source = (ROOT / path).read_text()
    for text, replacement in replacements.items():
        if source.count(text) != 1:
            sys.exit(f"{name}: {path} has changed; update the bug")
        source = source.replace(text, replacement)
    return source.encode()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bugs", nargs="*", default=list(BUGS))
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build/release")
    parser.add_argument("--scenario", help="instead of each bug's own")
    parser.add_argument("--seeds", default="300")
    parser.add_argument("--jobs", default="1")
    options = parser.parse_args()
    build, missed = Build(options.build.resolve(), ROOT), 0
    for name in options.bugs:
        scenario, *edits = BUGS[name]
        scenario = options.scenario or scenario
        with tempfile.TemporaryDirectory() as folder:
            objects = {}
            for path, replacements in itertools.batched(edits, 2, strict=True):
                objects[path] = pathlib.Path(folder, f"mutant{len(objects)}.o")
                if errors := build.compile({path: plant(name, path, replacements)}, objects[path]):
                    sys.exit(f"{name}: {errors}")
            result = search(build.link("bin/konsul-sim", objects, pathlib.Path(folder)), scenario,
                            "--seeds", options.seeds, "--jobs", options.jobs)
        found = "seed" in result and "seed" not in search(build.folder / "bin/konsul-sim", scenario,
                                                          "--seeds=1", f"--start={result['seed']}")
        missed += not found
        told = f"seed {result['seed']}: {result['finding'][:90]}" if found else "NOT FOUND"
        print(f"{name}: {scenario} {told}")
    print(f"{len(options.bugs) - missed} passed, {missed} failed")
    sys.exit(missed > 0)


if __name__ == "__main__":
    main()
