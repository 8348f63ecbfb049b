// Where an experiment runs, its steady state, its abort conditions and its outputs.
#include <algorithm>
#include <cmath>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "chaos/describe.h"
#include "chaos/plan.h"

namespace konsul::chaos {
namespace {

constexpr size_t kProbesMax = 32;
constexpr size_t kNameMax = 100;
constexpr size_t kHostNameMax = 32;
constexpr size_t kAgentsMax = 144;  // the servers and agents of the largest topology

void DescribeReal(MapIo& map, RealSettings& real) {
  map.Number("runs", real.runs, 1, 1000);
  bool namespaces = false;
  map.Choice("isolation", namespaces, {"netns"});
  map.Choice("backend", real.backend, {"auto", "netem", "userspace"});
  map.Time("timeout", real.timeout, 1s, 24h);
  map.Words("agents", real.agents);
  if (real.agents.size() > kAgentsMax) {
    map.Problem("agents", absl::StrCat("at most ", kAgentsMax, " agents can be listed"));
  }
}

bool NamesHost(const Experiment& e, const std::string& host) {
  const std::vector<Labels> nodes = e.StaticLabels();
  return std::ranges::any_of(nodes, [&](const Labels& node) {
    return node.at("component") != "client" && (node.at("node") == host || node.at("dc") == host);
  });
}

bool NamesProgram(const Experiment& e, const std::string& host) {
  return std::ranges::any_of(e.StaticLabels(), [&](const Labels& node) {
    return node.at("component") == "program" && node.at("node") == host;
  });
}

void CheckSimulated(MapIo& map, const Experiment& e, const SimMapping& mapping) {
  if (mapping.supported || e.execution.worlds == Worlds::kReal) return;
  map.Problem("", absl::StrCat(mapping.what, ": ", mapping.how));
}

void DescribeCommand(MapIo& map, std::vector<std::string>& command) {
  map.Require("command");
  map.Words("command", command);
  if (map.Has("command") && map.sound() && (command.empty() || command[0].empty())) {
    map.Problem("command", "command is empty");
  }
}

void DescribeUrl(MapIo& map, const Experiment& e, Probe& probe) {
  std::string url = absl::StrCat("http://", probe.host, probe.port == 0 ? "" : ":",
                                 probe.port == 0 ? "" : absl::StrCat(probe.port), probe.target);
  map.Require("url");
  map.Word("url", url);
  if (!map.Has("url")) return;
  absl::string_view rest = url;
  const bool http = absl::ConsumePrefix(&rest, "http://");
  const size_t slash = std::min(rest.find('/'), rest.size());
  const std::pair<std::string, std::string> authority =
      absl::StrSplit(rest.substr(0, slash), absl::MaxSplits(':', 1));
  uint32_t port = 0;
  const bool port_ok = authority.second.empty() ||
                       (absl::SimpleAtoi(authority.second, &port) && port > 0 && port <= 65535);
  const bool printable = std::ranges::all_of(url, [](char c) { return c > ' ' && c < 127; });
  probe.host = authority.first;
  probe.port = static_cast<uint16_t>(port);
  probe.target = slash == rest.size() ? "/" : std::string(rest.substr(slash));
  if (!http || !port_ok || !printable) {
    map.Problem("url", absl::StrCat("\"", url, "\" is not a URL like http://dc1/v1/status/leader"));
  } else if (!NamesHost(e, probe.host)) {
    map.Problem("url", absl::StrCat("the host \"", probe.host,
                                    "\" is not a datacenter or node of the topology; replicas of a "
                                    "program are named NAME-1, NAME-2..."));
  } else if (probe.port == 0 && NamesProgram(e, probe.host)) {
    map.Problem("url", absl::StrCat("the URL needs the port of the program ", probe.host));
  }
}

void DescribeProbe(MapIo& map, const Experiment& e, Probe& probe) {
  map.Require("name");
  map.Word("name", probe.name);
  map.Keep("type");
  map.Choice("type", probe.type, {"http", "exec"});
  if (probe.type == Probe::Type::kHttp) {
    DescribeUrl(map, e, probe);
    map.Number("tolerance", probe.status, 100, 599);
    map.Word("contains", probe.contains);
    map.Refuse("command", "goes with type exec");
  } else {
    DescribeCommand(map, probe.command);
    for (const char* key : {"url", "tolerance", "contains"}) map.Refuse(key, "goes with type http");
  }
  map.Time("timeout", probe.timeout, 1ms, 10min);
  map.Time("interval", probe.interval, 10ms, 10min);
  CheckSimulated(map, e, MapToSimulator(probe));
}

void DescribeProbes(MapIo& map, Experiment& e) {
  std::set<std::string> names;
  map.Structs("probes", e.execution.probes, [&](MapIo& item, Probe& probe) {
    DescribeProbe(item, e, probe);
    if (item.reads() && !names.insert(probe.name).second) {
      item.Problem("", absl::StrCat("a second probe named \"", probe.name, "\""));
    }
  });
  if (e.execution.probes.size() > kProbesMax) {
    map.Problem("probes", absl::StrCat("an experiment has at most ", kProbesMax, " probes"));
  }
}

void DescribeOutputs(MapIo& map, Outputs& outputs) {
  map.Word("dir", outputs.dir);
  const std::string plain = absl::StrReplaceAll(outputs.dir, {{"${name}", "x"}, {"${seed}", "x"}});
  if (plain.empty() || absl::StrContains(plain, "${")) {
    map.Problem("dir", "outputs.dir must be a path; its variables are ${name} and ${seed}");
  }
  map.Words("formats", outputs.formats);
  for (const std::string& format : outputs.formats) {
    if (std::ranges::count(OutputFormats(), format) > 0) continue;
    const std::string nearest = Nearest(format, OutputFormats());
    map.Problem("formats",
                absl::StrCat("\"", format, "\" is not an output format",
                             nearest.empty() ? "" : "; did you mean \"" + nearest + "\"?"));
  }
  map.Inner("onFailure", [&](MapIo& failure) { failure.Flag("shrink", outputs.shrink); });
}

void DescribeAbort(MapIo& map, const std::vector<Probe>& probes, AbortCondition& condition) {
  if (map.Has("host") || condition.host != AbortCondition::Host::kNone) {
    map.Keep("host");
    map.Choice("host", condition.host, {"disk_free_percent", "memory_free_percent"}, 1);
    map.Require("below");
    map.Number("below", condition.below, 1, 100);
    return;
  }
  map.Require("probe");
  map.Word("probe", condition.probe);
  map.Require("failsFor");
  map.Time("failsFor", condition.fails_for, 0s);
  if (map.Has("probe") && std::ranges::count(probes, condition.probe, &Probe::name) == 0) {
    map.Problem("probe",
                absl::StrCat("steadyState.probes has no probe named \"", condition.probe, "\""));
  }
}

absl::StatusOr<uint32_t> ParseFactor(absl::string_view text) {
  double factor = 0;
  if (absl::SimpleAtod(text, &factor) && factor >= 0.01 && factor <= 1000) {
    return static_cast<uint32_t>(std::lround(factor * 100));
  }
  return absl::InvalidArgumentError(
      absl::StrCat("\"", text, "\" is not a number from 0.01 to 1000"));
}

}  // namespace

const std::vector<std::string>& OutputFormats() {
  static const auto* const all = new std::vector<std::string>{
      "report.html", "junit.xml", "result.json", "metrics.prom", "journal.jsonl", "history.jsonl"};
  return *all;
}

void DescribeExecution(MapIo& spec, Experiment& e) {
  Duration& timeout = e.execution.real.timeout;
  const bool runs_real = spec.reads() && e.execution.worlds != Worlds::kSim;
  if (runs_real) timeout = std::clamp<Duration>(e.duration + 5min, timeout, 24h);
  spec.Inner("real", [&](MapIo& real) {
    DescribeReal(real, e.execution.real);
    if (runs_real && e.duration >= 24h)
      spec.Problem("duration", "a real run must be shorter than 24h");
    else if (runs_real && real.Has("timeout") && timeout <= e.duration)
      real.Problem("timeout", "real.timeout must be longer than spec.duration");
  });
  spec.Inner("steadyState", [&](MapIo& steady) { DescribeProbes(steady, e); });
  spec.Inner("outputs", [&](MapIo& outputs) { DescribeOutputs(outputs, e.execution.outputs); });
}

void DescribeAborts(MapIo& safety, Execution& execution) {
  safety.Structs("abortWhen", execution.abort_when, [&](MapIo& map, AbortCondition& condition) {
    DescribeAbort(map, execution.probes, condition);
  });
  safety.Time("deadman", execution.deadman, 1s, 10min);
  bool rollback = false;
  safety.Choice("onAbort", rollback, {"rollback"});
}

void Describe(MapIo& map, Slo& slo) {
  for (const char* key : {"name", "measure", "max"}) map.Require(key);
  map.Word("name", slo.name);
  map.Choice("measure", slo.measure, {"leader-gap", "read-latency", "write-latency"});
  map.Choice("stat", slo.stat, {"p50", "p99", "max"});
  map.Time("max", slo.max, Duration(1));
  map.Value("realFactor", slo.real_percent, absl::StrCat(slo.real_percent / 100.0), &ParseFactor);
}

void Describe(MapIo& map, const Experiment& e, Program& program) {
  map.Require("name");
  map.Word("name", program.name);
  if (map.Has("name")) CheckName(map, e, "program", program.name);
  DescribeCommand(map, program.command);
  map.Number("replicas", program.replicas, 1, 9);
  map.Labels("env", program.env);
  for (const auto& [name, value] : program.env) {
    if (!name.empty() && !absl::StrContains(name, '=')) continue;
    map.Problem("env", absl::StrCat("\"", name, "\" is not the name of an environment variable"));
  }
  map.Labels("labels", program.labels);
  for (const char* label : {"dc", "component", "node", "rack", "raft", "program"}) {
    if (!program.labels.contains(label)) continue;
    map.Problem("labels", absl::StrCat("the label ", label, " is set by Konsul"));
  }
  CheckSimulated(map, e, MapToSimulator(program));
}

void CheckName(MapIo& map, const Experiment& e, absl::string_view what, const std::string& name) {
  if (e.execution.worlds == Worlds::kSim) return;
  const bool host = what != "experiment";
  const size_t most = host ? kHostNameMax : kNameMax;
  const auto plain = [&](unsigned char c) {
    return absl::ascii_isalnum(c) && !(host && absl::ascii_isupper(c));
  };
  const auto allowed = [&](unsigned char c) {
    return plain(c) || c == '-' || (!host && (c == '_' || c == '.'));
  };
  if (!name.empty() && name.size() <= most && plain(static_cast<unsigned char>(name[0])) &&
      std::ranges::all_of(name, allowed)) {
    return;
  }
  map.Problem("name", absl::StrCat("the ", what, " name \"", name, "\" must have 1 to ", most,
                                   host ? " lowercase letters, digits or hyphens"
                                        : " letters, digits, hyphens, underscores or dots",
                                   ", and begin with a letter or digit"));
}

}  // namespace konsul::chaos
