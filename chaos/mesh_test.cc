// Chaos Mesh files: import and export.
#include <set>
#include <string>

#include "absl/strings/str_replace.h"
#include "chaos/mesh_export.h"
#include "chaos/mesh_import.h"
#include "chaos/write.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/chaos/files.h"

namespace konsul::chaos::files {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string Mesh(const std::string& kind, const std::string& spec) {
  return absl::StrCat("apiVersion: chaos-mesh.org/v1alpha1\nkind: ", kind,
                      "\nmetadata: {name: Demo, namespace: shop}\nspec: {", spec, "}\n");
}

std::string Workflow(const std::string& templates) {
  return Mesh("Workflow", "entry: main, templates: [" + templates + "]");
}

constexpr char kFirst[] = "mode: one, selector: {pods: {shop: [db-0]}}";
const std::string kSkew = absl::StrCat("timeChaos: {timeOffset: 1s, ", kFirst, "}");

// The nodes that a selector matches.
std::string Selected(const std::string& selector) {
  const LoadOptions options = {
      .base = Good(File("real", "", "agents: 1, racks: 2, programs: [{name: web, command: [x]}]"))
                  .experiment,
      .allow_quorum_loss = true};
  const std::string file =
      Mesh("TimeChaos", "timeOffset: 1s, mode: all, selector: {" + selector + "}");
  return absl::StrReplaceAll(Begins(Good(file, options).experiment),
                             {{"1s clock ", ""}, {"; ", ""}});
}

TEST(MeshImport, GivesAFaultADefaultExperiment) {
  const Loaded loaded =
      Good(Mesh("NetworkChaos", R"(action: delay, mode: one, value: "1", duration: 30s,
      selector: {namespaces: [shop], labelSelectors: {app: cart}}, device: eth0, direction: "",
      delay: {latency: 10ms, correlation: "100"}, rate: {rate: 8Mbit})"));
  const Experiment& e = loaded.experiment;
  EXPECT_EQ(e.name, "demo");
  EXPECT_EQ(e.execution.worlds, Worlds::kBoth);
  EXPECT_EQ(e.duration, 36s);
  EXPECT_EQ(e.workloads.size(), 2u);
  EXPECT_EQ(e.execution.probes.size(), 1u);
  EXPECT_EQ(std::get<NetworkChaos>(e.faults.at(0).body).rate, 1'000'000u);
  EXPECT_THAT(Begins(e), testing::MatchesRegex("1s netem n. for 30s; "));
  EXPECT_THAT(loaded.notes,
              ElementsAre(HasSubstr("default cluster"), "demo: value has no effect here",
                          "demo: device has no effect here",
                          "demo: selector selects the servers; ignored: app=cart, namespaces"));
  EXPECT_EQ(Begins(Good(WriteExperiment(e)).experiment), Begins(e));
}

TEST(MeshImport, MapsSelectors) {
  EXPECT_EQ(Selected(""), "n1,n2,n3");
  EXPECT_EQ(Selected("labelSelectors: {component: tikv}"), "n1,n2,n3");
  EXPECT_EQ(Selected("labelSelectors: {app.kubernetes.io/name: konsul}"), "n1,n2,n3");
  EXPECT_EQ(Selected("labelSelectors: {app: x, raft: follower}"), "n2,n3");
  EXPECT_EQ(Selected("labelSelectors: {rack: r1}"), "n1,n3,a1,c1,web-1");
  EXPECT_EQ(Selected("labelSelectors: {rack: r1, app: x}"), "n1,n3");
  EXPECT_EQ(Selected("namespaces: [a], labelSelectors: {component: program}"), "web-1");
  EXPECT_EQ(Selected("labelSelectors: {statefulset.kubernetes.io/pod-name: konsul-1}"), "n2");
  EXPECT_EQ(Selected("labelSelectors: {apps.kubernetes.io/pod-index: '2'}"), "n3");
  EXPECT_EQ(Selected("labelSelectors: {raft: leader}, pods: {a: [db-1], b: [web-1]}"), "n2,web-1");
  EXPECT_EQ(Selected("pods: {a: [cart-6d4b-x7k2p]}"), "n3");
  EXPECT_EQ(Selected("nodes: [worker-0, worker-1]"), "n2,n3");
  const auto expression = [](const std::string& text) {
    return Selected("expressionSelectors: [{" + text + "}]");
  };
  EXPECT_EQ(expression("key: component, operator: In, values: [agent, client]"), "a1,c1");
  EXPECT_EQ(expression("key: apps.kubernetes.io/pod-index, operator: NotIn, values: ['0']"),
            "n2,n3");
  EXPECT_EQ(expression("key: raft, operator: NotIn, values: [leader]"), "n2,n3");
  EXPECT_EQ(expression("key: tier, operator: Exists"), "n1,n2,n3");
}

TEST(MeshImport, MapsPodsDisksClocksAndStress) {
  const auto load = [](const char* kind, const std::string& spec) {
    return Good(Mesh(kind, absl::StrCat(spec, ", ", kFirst))).experiment;
  };
  EXPECT_EQ(Begins(load("PodChaos", "action: pod-kill, duration: 1m, gracePeriod: 3")),
            "1s kill n1 for 1s; ");
  EXPECT_EQ(Begins(load("PodChaos", "action: pod-failure, duration: 1m")), "1s kill n1 for 1m0s; ");
  EXPECT_EQ(Begins(load("PodChaos", "action: pod-failure")), "1s kill n1; ");
  const auto io = [&](const std::string& spec) {
    return std::get<IoChaos>(
        load("IOChaos", "action: fault, errno: 32, " + spec).faults.at(0).body);
  };
  EXPECT_EQ(io("volumePath: /konsul/data, path: /konsul/data/wal/**/*").path, "wal/**");
  EXPECT_EQ(io("volumePath: /var/db, path: /var/db/tables/*.ibd").path, "*");
  EXPECT_THAT(io("methods: [READ, flush, create]").methods, ElementsAre("read", "open"));
  EXPECT_TRUE(std::get<TimeChaos>(
                  load("TimeChaos", "timeOffset: 1s, clockIds: [CLOCK_BOOTTIME]").faults.at(0).body)
                  .monotonic);
  EXPECT_EQ(
      load("StressChaos", "stressors: {cpu: {workers: 1, options: [--hdd]}}").execution.worlds,
      Worlds::kBoth);
  EXPECT_EQ(load("StressChaos", "stressors: {memory: {size: 1Gi}}").execution.worlds,
            Worlds::kReal);
}

TEST(MeshImport, ReportsQuorumLossWithTheFlag) {
  const std::string all = "action: partition, mode: all, selector: {}";
  EXPECT_EQ(ErrorOf(Mesh("NetworkChaos", all)),
            "x.yaml:4:7: fault \"demo\" on n1, n2, n3 would leave no majority of the servers "
            "unaffected; pass -allow-quorum-loss to run it");
  EXPECT_EQ(Begins(Good(Mesh("NetworkChaos", all), {.allow_quorum_loss = true}).experiment),
            "1s cut n1,n2,n3; ");
  const Experiment one =
      Good(Mesh("NetworkChaos", absl::StrCat(all, ", target: {", kFirst, "}"))).experiment;
  EXPECT_THAT(MakePlan(one, 1).timeline.at(0).links,
              ElementsAre(Link{"n2", "n1"}, Link{"n3", "n1"}));
  EXPECT_THAT(Good(Mesh("PodChaos",
                        "action: pod-kill, mode: random-max-percent, value: '100', selector: {}"))
                  .notes,
              Contains(HasSubstr("sometimes skipped")));
}

TEST(MeshImport, ExpandsSchedules) {
  const auto begins = [](const std::string& keys) {
    return Begins(
        Good(Mesh("Schedule",
                  absl::StrCat(keys,
                               ", type: TimeChaos, timeChaos: {timeOffset: 1s, duration: 15s, ",
                               kFirst, "}")))
            .experiment);
  };
  EXPECT_EQ(begins("schedule: '*/10 * * * * *', concurrencyPolicy: Allow"),
            "10s clock n1 for 15s; 20s clock n1 for 15s; 30s clock n1 for 15s; ");
  EXPECT_EQ(begins("schedule: '*/10 * * * * *', historyLimit: 2"),
            "10s clock n1 for 15s; 30s clock n1 for 15s; 50s clock n1 for 15s; ");
  EXPECT_EQ(begins("schedule: '@daily'"), "1s clock n1 for 15s; ");
  const std::string old =
      Mesh("PodChaos", absl::StrCat("action: pod-kill, scheduler: {cron: '@every 1m'}, ", kFirst));
  EXPECT_EQ(Begins(Good(old).experiment), "1m1s kill n1 for 1s; 2m1s kill n1 for 1s; ");
}

TEST(MeshImport, FollowsWorkflowsAndTheirDeadlines) {
  const Loaded loaded = Good(Workflow(absl::StrCat(R"(
      {name: main, templateType: Serial, deadline: 20s, children: [skew, wait, both, skew, skew]},
      {name: wait, templateType: Suspend, deadline: 2s},
      {name: both, templateType: Parallel, children: [kills, skew]},
      {name: unused, templateType: Task},
      {name: skew, templateType: TimeChaos, deadline: 5s, )",
                                                   kSkew, R"(},
      {name: kills, templateType: Schedule, deadline: 10s, schedule: {schedule: "@every 4s",
       type: PodChaos, podChaos: {action: pod-kill, )",
                                                   kFirst, "}}}")));
  EXPECT_EQ(Begins(loaded.experiment),
            "1s clock n1 for 5s; 8s clock n1 for 5s; 12s kill n1 for 1s; 16s kill n1 for 1s; 18s "
            "clock n1 for 3s; ");
  EXPECT_THAT(loaded.notes, Contains(HasSubstr("skew: never starts")));
  EXPECT_THAT(loaded.notes, Contains("unused: no step uses this template"));
}

TEST(MeshImport, CombinesDocuments) {
  const std::string skew =
      Mesh("TimeChaos", absl::StrCat("timeOffset: 1s, duration: 1h, ", kFirst));
  const Loaded loaded = Good(absl::StrCat("apiVersion: apps/v1\nkind: Deployment\n---\n", skew,
                                          "---\n", File("sim", "", "servers: 5"), "---\n", skew));
  EXPECT_EQ(loaded.experiment.datacenters[0].servers, 5u);
  EXPECT_EQ(loaded.experiment.faults.at(1).name, "demo-2");
  EXPECT_GT(loaded.experiment.execution.real.timeout, 1h);
  EXPECT_THAT(loaded.notes,
              ElementsAre(HasSubstr("skipped the Deployment"), HasSubstr("raised to 1h0m6s")));
  EXPECT_THAT(ErrorOf(File("sim", "") + "---\n" + File("sim", "")),
              HasSubstr("a second experiment"));
  EXPECT_THAT(ErrorOf(File("sim", ""), {.base = Experiment()}),
              HasSubstr("-base requires a Chaos Mesh file"));
  EXPECT_THAT(ErrorOf("apiVersion: v1\nkind: Pod"), HasSubstr("no experiment and no Chaos Mesh"));
}

TEST(MeshImport, RefusesByName) {
  const std::pair<std::string, const char*> cases[] = {
      {Mesh("", ""), "x.yaml:1:1: kind is missing"},
      {"```yaml\n" + Mesh("PodChaos", ""), "Markdown fence"},
      {Mesh("DNSChaos", ""), "x.yaml:2:7: DNSChaos cannot be run by Konsul"},
      {Mesh("Schedule", "schedule: '@hourly', type: JVMChaos, jvmChaos: {}"),
       "JVMChaos cannot be run"},
      {Mesh("IOChaos", "action: mistake"), "the IOChaos action mistake cannot be run"},
      {Mesh("IOChaos", absl::StrCat("action: latency, delay: 1s, methods: [getattr], ", kFirst)),
       "method \"getattr\""},
      {Workflow("{name: main, templateType: StatusCheck, statusCheck: {}}"),
       "StatusCheck cannot be run"},
      {Workflow("{name: mian, templateType: Suspend}"), "did you mean \"mian\"?"},
      {Workflow("{name: main, templateType: Serial, children: [main]}"), "contains itself"},
      {Mesh("PodChaos", "action: pod-kill, mode: one, selector: {labelSelector: {a: b}}"),
       "x.yaml:4:48: unknown key \"labelSelector\" in spec.selector; did you mean "
       "\"labelSelectors\"?"}};
  for (const auto& [file, error] : cases) {
    EXPECT_THAT(ErrorOf(file), HasSubstr(error));
    EXPECT_THAT(ErrorOf(file), testing::Not(HasSubstr("\n")));
  }
}

TEST(MeshImport, HasLimits) {
  // Each level runs the next one `width` times.
  const auto nested = [](int levels, int width, const std::string& leaf) {
    std::string templates = "{name: main, templateType: Serial, children: [t0]},";
    for (int i = 0; i < levels; ++i) {
      absl::StrAppend(&templates, "{name: t", i, ", templateType: Parallel, children: [",
                      absl::StrJoin(std::vector(width, absl::StrCat("t", i + 1)), ","), "]},");
    }
    return ErrorOf(Workflow(absl::StrCat(templates, "{name: t", levels, ", ", leaf, "}")));
  };
  const std::string wait = "templateType: Suspend, deadline: 1s";
  EXPECT_EQ(nested(30, 1, wait), "");
  EXPECT_THAT(nested(31, 1, wait), HasSubstr("more than 32 deep"));
  EXPECT_THAT(nested(30, 2, wait), HasSubstr("more than 100000 steps"));
  EXPECT_THAT(nested(10, 2, "templateType: TimeChaos, " + kSkew),
              HasSubstr("more than 1000 injections"));
  EXPECT_THAT(nested(1, 1, "templateType: TimeChaos, deadline: 25h, " + kSkew),
              HasSubstr("longer than 24h"));
}

// One line for each target or link of each injection, with the parameters of its fault.
std::multiset<std::string> Effects(const Experiment& e, Duration shift) {
  std::multiset<std::string> out;
  for (const Injection& each : MakePlan(e, 7).timeline) {
    using Kind = Injection::Kind;
    if (each.kind == Kind::kEnd || each.kind == Kind::kRestart) continue;
    std::string what =
        absl::StrCat((each.at - shift).count(), KindName(each.kind), each.lasts.count(), " ");
    if (const auto* n = std::get_if<NetworkChaos>(&each.body)) {
      absl::StrAppend(&what, n->latency.count(), " ", n->loss_ppm, " ", n->reorder_ppm, " ",
                      n->rate);
    } else if (const auto* io = std::get_if<IoChaos>(&each.body)) {
      absl::StrAppend(&what, io->path, io->error, absl::StrJoin(io->methods, ","), io->percent_ppm);
    } else if (const auto* stress = std::get_if<StressChaos>(&each.body)) {
      absl::StrAppend(&what, stress->cpu_workers, " ", stress->memory_bytes);
    }
    for (const Link& link : each.links) out.insert(absl::StrCat(what, link.from, link.to));
    if (each.links.empty()) out.insert(what + absl::StrJoin(each.targets, ","));
  }
  return out;
}

TEST(MeshExport, RoundTrips) {
  const Experiment e = Good(File("real", R"(faults: [
      {name: Cut, at: 0s, type: NetworkChaos, flap: 500ms,
       networkChaos: {action: partition, direction: both, mode: one, selector: {}, duration: 1s}},
      {name: slow, at: 2s, type: NetworkChaos, strength: {latency: 1ms-90ms},
       networkChaos: {action: netem, direction: from, mode: one, selector: {}, duration: 1s, loss: {loss: "5"},
                      delay: {latency: 1ms, reorder: {reorder: "1"}}, bandwidth: {rate: 1mbps}}},
      {name: kill, cron: "4,16 * * * * *", type: PodChaos, restart: {after: 1s},
       podChaos: {action: pod-kill, mode: one, selector: {}}},
      {name: down, at: 6s, type: PodChaos, restart: {after: 1100ms-1900ms},
       podChaos: {action: pod-kill, mode: one, selector: {}}},
      {name: disk, at: 9s, type: IOChaos, ioChaos: {action: fault, errno: 28, path: "wal/*", methods: [fsync],
                                                    percent: 50, mode: one, selector: {}, duration: 1s}},
      {name: skew, at: 11s, type: TimeChaos, timeChaos: {timeOffset: -5s, mode: one, selector: {}, duration: 1s}},
      {name: hog, at: 13s, type: StressChaos, stressChaos: {mode: one, selector: {}, duration: 1s,
       stressors: {cpu: {workers: 2}, memory: {size: 1MiB}}}}])",
                                 "clients: 0"))
                           .experiment;
  const auto exported =
      ExportToChaosMesh(e, {.seed = 7, .release = "1.x", .kubernetes_namespace = "infra"});
  ASSERT_TRUE(exported.ok()) << exported.status();
  EXPECT_THAT(exported->yaml, HasSubstr("{pods: {infra: [konsul-1-x-"));
  EXPECT_EQ(Effects(e, 0s).size(), 16u);
  EXPECT_EQ(Effects(Good(exported->yaml).experiment, kMeshStart), Effects(e, 0s));
}

TEST(MeshExport, SaysWhichPodHasToLead) {
  const Experiment e = Good(File("sim", R"(faults: [{name: f, at: 1s, type: PodChaos,
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: leader}}}}])"))
                           .experiment;
  const Exported exported = ExportToChaosMesh(e, {}).value();
  EXPECT_THAT(exported.yaml, HasSubstr("[konsul-0]"));
  EXPECT_THAT(exported.notes, Contains(HasSubstr("pod 0 is assumed to lead")));
}

TEST(MeshExport, RefusesByName) {
  const auto error = [](const std::string& fault) {
    const Experiment e = Good(File("sim", "faults: [{name: f, " + fault + "}]")).experiment;
    return std::string(ExportToChaosMesh(e, {}).status().message());
  };
  const std::string kill = "type: PodChaos, podChaos: {action: pod-kill, mode: all, selector: ";
  EXPECT_EQ(error("after: {event: leader-elected}, restart: {wipe: true}, " + kill +
                  "{labelSelectors: {raft: leader}}}"),
            "fault \"f\": Chaos Mesh cannot express the trigger after, restart.wipe");
  EXPECT_THAT(error("at: 1s, " + kill + "{nodes: [c1]}}"), HasSubstr("nodes other than servers"));
  EXPECT_THAT(error("at: 1s, " + kill + "{}}"), HasSubstr("nothing to export\nf: 1 skipped"));
  EXPECT_THAT(error("every: 10ms, type: TimeChaos, timeChaos: {timeOffset: 1s, mode: one, "
                    "selector: {nodes: [n1]}}"),
              HasSubstr("more than 1000 faults"));
  EXPECT_THAT(ExportToChaosMesh({}, {.release = ""}).status().message(), HasSubstr("the release"));
}

}  // namespace
}  // namespace konsul::chaos::files
