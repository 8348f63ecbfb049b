// The keys that runs on real clusters need, and the schema.
#include <string>

#include "absl/strings/str_replace.h"
#include "chaos/expand.h"
#include "chaos/parse.h"
#include "chaos/schema.h"
#include "chaos/write.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/chaos/files.h"

namespace konsul::chaos::files {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr char kEverything[] = R"(
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: everything}
spec:
  mode: real
  real: {runs: 2, isolation: netns, backend: userspace, timeout: 3m}
  topology:
    datacenters:
      - name: dc1
        programs:
          - {name: web, replicas: 2, env: {PORT: 80}, labels: {tier: control},
             command: [sh, -c, "one\ntwo", ">log", "a long argument that keeps this list from fitting on one line of the file"]}
  steadyState:
    probes:
      - {name: up, url: "http://web-2:80/health?full", tolerance: 204, contains: "a: b", timeout: 1s}
      - {name: script, type: exec, command: ["true"], interval: 2s}
  faults:
    - {name: hog, cron: "*/10 * * * * *", type: StressChaos, stressChaos: {mode: one, duration: 1s,
       selector: {labelSelectors: {component: server}},
       stressors: {cpu: {workers: 2, load: 50}, memory: {workers: 4, size: 256MB}}}}
    - {name: down, at: 2s, type: PodChaos, podChaos: {action: pod-failure, duration: 3s, mode: one,
       selector: {nodes: [n2]}}}
    - {name: crash, at: 7s, type: PodChaos, podChaos: {action: container-kill, containerNames: [x],
       mode: one, selector: {nodes: [n3]}}}
  safety:
    blastRadius: {protect: {labelSelectors: {tier: control}}}
    abortWhen: [{probe: up, failsFor: 0s}, {host: memory_free_percent, below: 5}]
    deadman: 2s
  invariants:
    - {type: slo, name: gap, measure: leader-gap, stat: p99, max: 300ms, realFactor: 1.5}
    - {type: linearizability}
    - {type: slo, name: reads, measure: read-latency, max: 1s}
  outputs: {dir: "o/${name}", formats: [junit.xml], onFailure: {shrink: true}}
)";

Experiment Again(const Experiment& e) { return Good(WriteExperiment(e)).experiment; }

TEST(Execution, SurvivesWritingAndExpanding) {
  const Experiment e = Good(kEverything).experiment;
  ASSERT_EQ(e.faults.size(), 3u);
  EXPECT_EQ(e.execution.probes[0].target, "/health?full");
  EXPECT_EQ(e.execution.slos[0].real_percent, 150u);
  EXPECT_THAT(Begins(e), testing::MatchesRegex("2s kill n2 for 3s; 7s kill n3 for 1s; "
                                               "10s stress n. for 1s; 20s stress n. for 1s; "));
  const Experiment expanded = Expand(e, 1, MakePlan(e, 1).timeline);
  EXPECT_EQ(Again(e).blast_radius, e.blast_radius);
  for (const Experiment& again : {Again(e), Again(expanded)}) {
    EXPECT_EQ(again.execution, e.execution);
    EXPECT_EQ(again.datacenters, e.datacenters);
    EXPECT_EQ(again.invariants, e.invariants);
    EXPECT_EQ(Begins(again), Begins(e));
  }
  const auto stress = std::get<StressChaos>(Again(expanded).faults.at(2).body);
  EXPECT_EQ(stress.memory_bytes, 256'000'000u);
  EXPECT_EQ(stress.cpu_workers * stress.cpu_load, 100u);
}

TEST(Execution, SlosAloneKeepAllInvariants) {
  Experiment e =
      Good(File("sim", "invariants: [{type: slo, name: a, measure: leader-gap, max: 1s}]"))
          .experiment;
  EXPECT_TRUE(e.Checks("linearizability"));
  EXPECT_TRUE(Again(e).Checks("linearizability"));
  e.invariants.emplace();
  EXPECT_FALSE(Again(e).Checks("linearizability"));
  EXPECT_TRUE(Again(e).Checks("slo"));
  EXPECT_EQ(Again(e).execution.slos, e.execution.slos);
}

TEST(Execution, ReadsShorthandsAndAliases) {
  const Experiment e = Good(File("both", R"(workload: [{name: a, type: kv}, {name: b, type: kv},
      {name: locks, type: lock, sessions: 4}, {name: w, type: watch, watchers: 5, of: [a, b]},
      {name: own, type: watch}],
    invariants: [{type: mutual-exclusion, workload: [locks, w], fencing: true}],
    liveness: {require: [acked-write, watches-caught-up]})"))
                           .experiment;
  std::vector<uint64_t> watchers;
  for (const Workload& w : Again(e).workloads) watchers.push_back(w.Get("watchers"));
  EXPECT_THAT(watchers, ElementsAre(3, 2, 0, 6));
  EXPECT_EQ(Again(e).Get("lockers"), 4u);
  EXPECT_THAT(*e.invariants, ElementsAre("lock-exclusion", "watch-completeness"));
}

TEST(Execution, KeepsTransactionsAndLockTimes) {
  const Experiment e = Again(Good(File("both", R"(workload: [{name: a, type: kv, mix: {txn: 2}},
      {name: locks, type: lock, ttl: 10s, hold: 500ms}])"))
                                 .experiment);
  EXPECT_EQ(e.workloads[0].txn, 2u);
  EXPECT_EQ(e.workloads[1].ttl, 10s);
  EXPECT_EQ(e.workloads[1].hold, 500ms);
}

TEST(Execution, RefusesWhatCannotBeHonoured) {
  const std::string stress =
      "faults: [{name: f, at: 1s, type: StressChaos, stressChaos: {mode: one, selector: {}, "
      "stressors: ";
  const std::pair<std::string, const char*> cases[] = {
      {stress + "{memory: {size: 1GB}}}}]", "\"f\": memory stress runs on real clusters only"},
      {stress + "{memory: {size: 25%}}}}]", "use a size such as 256MB"},
      {stress + "{cpu: {workers: 1, options: [x]}}}}]", "does not run stress-ng"},
      {stress + "{}}}]", "needs cpu or memory"},
      {"steadyState: {probes: [{name: p, type: exec, command: [x]}]}", "commands run on real"},
      {"steadyState: {probes: [{name: p, url: 'http://elsewhere/'}]}",
       "is not a datacenter or node"},
      {"safety: {abortWhen: [{probe: p, failsFor: 1s}]}", "no probe named \"p\""},
      {"workload: [{name: l, type: kv, ttl: 10s}]", "ttl needs a workload of type lock"},
      {"workload: [{name: k, type: kv, valueSize: 262145, mix: {txn: 1}}]", "at most 256KiB"},
      {"workload: [{name: l, type: lock, ttl: 10ms}]", "must be from 1s to 1m0s"},
      {"workload: [{name: r, type: register, mix: {txn: 1}}]", "unknown key \"txn\""},
      {"workload: [{name: w, type: watch, of: [x]}]", "no earlier workload is named \"x\""},
      {"invariants: [{type: linearizability, timeout: 60s}]", "timeout cannot be set"},
      {"liveness: {require: [watches-caught-up]}", "needs a workload with watchers"},
      {"outputs: {dir: '${nmae}'}", "its variables are"},
      {"faults: [{name: f, cron: '61 * * * *'}]",
       "x.yaml:5:28: spec.faults[0].cron: the schedule"}};
  for (const auto& [keys, error] : cases)
    EXPECT_THAT(ErrorOf(File("both", keys)), HasSubstr(error));
}

TEST(Execution, NamesOfRealRunsAreSafeAndUnique) {
  const auto program = [](const char* name) {
    return absl::StrCat("{name: ", name, ", command: [x]}");
  };
  const auto error = [](const char* mode, const std::string& dc) {
    return ErrorOf(File(mode, "", dc));
  };
  EXPECT_THAT(error("both", "programs: [" + program("a") + "]"), HasSubstr("programs run on real"));
  EXPECT_THAT(error("real", "programs: [" + program("a/b") + "]"),
              HasSubstr("program name \"a/b\""));
  EXPECT_THAT(error("real", "programs: [" + program("a") + "," + program("a") + "]"),
              HasSubstr("two nodes or datacenters are named \"a-1\""));
  EXPECT_THAT(error("real", "name: .."), HasSubstr("datacenter name \"..\""));
  EXPECT_THAT(error("real", "name: " + std::string(33, 'a')), HasSubstr("1 to 32"));
  EXPECT_EQ(error("sim", "name: My_DC"), "");
  EXPECT_THAT(ErrorOf(absl::StrReplaceAll(File("both", ""), {{"test", "../x"}})),
              HasSubstr("x.yaml:3:18: the experiment name \"../x\""));
}

TEST(Execution, HasLimits) {
  const auto many = [](int count, const char* item) {
    std::string out;
    for (int i = 0; i < count; ++i)
      absl::StrAppend(&out, absl::StrReplaceAll(item, {{"#", absl::StrCat(i)}}), ",");
    return out;
  };
  const auto errors = [&](int over) {
    return ErrorOf(File(
        "real",
        absl::StrCat("steadyState: {probes: [", many(32 + over, "{name: p#, url: 'http://n1'}"),
                     "]}, real: {agents: [", many(144 + over, "a#"), "]}, invariants: [",
                     many(32 + over, "{type: slo, name: s#, measure: leader-gap, max: 1s}"), "]"),
        "programs: [" + many(16 + over, "{name: p#, command: [x]}") + "]"));
  };
  EXPECT_EQ(errors(0), "");
  for (const char* limit : {"32 probes", "144 agents", "32 SLOs", "16 programs"}) {
    EXPECT_THAT(errors(1), HasSubstr(limit));
  }
  const std::string often = File("sim",
                                 "faults: [{name: f, every: 1ms, type: PodChaos, podChaos: "
                                 "{action: pod-kill, mode: one, selector: {}}}]");
  EXPECT_THAT(ErrorOf(absl::StrReplaceAll(often, {{"20s", "1h"}})),
              HasSubstr("more than 1000000 times"));
  EXPECT_THAT(ErrorOf(absl::StrReplaceAll(often, {{"20s", "9000h"}})), HasSubstr("at most a year"));
  const Plan plan = MakePlan(ParseExperiment(often, "x.yaml").value(), 1);
  EXPECT_TRUE(plan.truncated);
  EXPECT_EQ(plan.timeline.size(), kPlanEntriesMax);
}

TEST(Execution, InvalidYamlNamesTheNearestKey) {
  EXPECT_THAT(ErrorOf("spec:\n  faults: [a, b\n\n"), HasSubstr("(near the key \"faults\")"));
  EXPECT_THAT(ErrorOf("spec:\n  seed: 1\n   mode: sim\n"),
              testing::MatchesRegex("x.yaml:3:8: .*near the key \"mode\"."));
}

TEST(Schema, HasKeysThatDependOnOtherValues) {
  const std::string schema = ExperimentSchema(Words());
  for (const char* part : {"\"leadersMax\"", "\"failsFor\"", "\"sessions\"", "\"realFactor\"",
                           "\"targetGroup\"", "\"bits\"", "\"watch-complete\"", "\"random\"]",
                           R"("votersMin": {"type": "integer", "minimum": 1, "maximum": 9})",
                           R"("required": ["apiVersion", "kind", "metadata", "spec"])"}) {
    EXPECT_THAT(schema, HasSubstr(part));
  }
  for (const char* refused : {"\"options\"", "KernelChaos"}) {
    EXPECT_THAT(schema, testing::Not(HasSubstr(refused)));
  }
}

}  // namespace
}  // namespace konsul::chaos::files
