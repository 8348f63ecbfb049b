#include "chaos/mesh_import.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "chaos/cron.h"
#include "chaos/describe.h"

namespace konsul::chaos {
namespace {

constexpr Duration kForever = Duration::max();
constexpr Duration kOpenLength = 20s;  // of a fault without an end
constexpr Duration kTail = 5s;         // after the last fault
// A Schedule without an end fires so often, as far as that fits into the window.
constexpr int kFirings = 3;
constexpr Duration kWindow = 2min;
constexpr size_t kDepthMax = 32;
constexpr size_t kStepsMax = 100'000;
constexpr size_t kNameMax = 40;

constexpr char kSupported[] =
    " cannot be run by Konsul; it runs NetworkChaos, PodChaos, IOChaos, TimeChaos, StressChaos, "
    "Schedule and Workflow";

// A part of a resource that can be started several times. It gets the time of its start and the
// latest end, and returns the time of its own end.
using Step = std::function<Duration(Duration start, Duration limit)>;

Duration Earliest(Duration limit, Duration start, std::optional<Duration> length) {
  return length.has_value() ? std::min(limit, start + *length) : limit;
}

class Importer {
 public:
  explicit Importer(MeshContext& context) : context_(context), experiment_(context.experiment) {
    for (const Fault& fault : experiment_.faults) names_.insert(fault.name);
  }

  std::map<std::string, YamlNode> Import(const std::vector<YamlNode>& resources) {
    for (const YamlNode& resource : resources) {
      const Step step = ReadResource(resource);
      // Steps are complete only if nothing was wrong.
      if (!context_.problems.empty()) continue;
      current_ = &resource;
      step(kMeshStart, kForever);
    }
    const Duration needed = std::chrono::ceil<std::chrono::seconds>(end_ + kTail);
    if (needed > experiment_.duration && !context_.is_default) {
      context_.Note(absl::StrCat("the duration is raised to ", FormatDuration(needed),
                                 " to cover the faults"));
    }
    experiment_.duration = std::max(experiment_.duration, needed);
    return places_;
  }

 private:
  struct Templates {
    std::string path;
    std::map<std::string, std::pair<const YamlNode*, size_t>> nodes;  // with their positions
    std::map<std::string, std::shared_ptr<Step>> read;                // empty while being read
  };

  Step ReadResource(const YamlNode& resource) {
    MapReader root(&resource, "", context_.problems);
    for (const char* key : {"apiVersion", "kind", "metadata", "status"}) root.Ignore(key);
    const std::string kind = resource.TextOf("kind");
    const YamlNode* spec = resource.Find("spec");
    root.Require("spec");
    if (spec == nullptr) return {};
    const YamlNode* metadata = resource.Find("metadata");
    std::string name = metadata == nullptr ? "" : metadata->TextOf("name");
    if (name.empty()) name = absl::AsciiStrToLower(kind);
    if (kind == "Schedule") return ReadSchedule(name, *spec, "spec");
    if (kind == "Workflow") return ReadWorkflow(*spec, "spec");
    if (!IsMeshFault(kind)) {
      root.Problem("kind", kind.empty() ? "kind is missing" : kind + kSupported);
      return {};
    }
    // Chaos Mesh 1.x has the schedule in the spec of the fault.
    YamlNode body = *spec;
    const std::optional<YamlNode> scheduler = body.Take("scheduler");
    const Step fault = ReadFault(kind, name, body, "spec");
    if (!scheduler.has_value()) return fault;
    MapReader map(&*scheduler, "spec.scheduler", context_.problems);
    return Repeat(name, map, "cron", /*overlaps=*/false, fault);
  }

  Step ReadFault(const std::string& kind, const std::string& name, const YamlNode& spec,
                 const std::string& path) {
    std::string unique = SafeName(name);
    for (int i = 2; !names_.insert(unique).second; ++i)
      unique = absl::StrCat(SafeName(name), "-", i);
    YamlNode& place = places_[unique];
    place.line = spec.line;
    place.column = spec.column;
    const Fault fault = ReadMeshFault(kind, unique, spec, path, context_);
    return [this, fault](Duration start, Duration limit) { return Add(fault, start, limit); };
  }

  Duration Add(Fault fault, Duration start, Duration limit) {
    Duration end = Earliest(limit, start, fault.duration);
    fault.trigger.at = start;
    if (end != kForever) fault.duration = end - start;
    if (auto* pod = std::get_if<PodChaos>(&fault.body)) {
      if (pod->restart_after.has_value()) {
        end = start + pod->restart_after->high;
      } else if (end != kForever) {
        pod->restart_after = DurationRange{end - start, end - start};
      }
      fault.duration.reset();
    }
    end_ = std::max(end_, end == kForever ? start + kOpenLength : end);
    if (const int count = ++counts_[fault.name]; count > 1)
      absl::StrAppend(&fault.name, "/", count);
    if (++added_ > kMeshFaultsMax)
      TooMuch(absl::StrCat("has more than ", kMeshFaultsMax, " injections"));
    experiment_.faults.push_back(std::move(fault));
    return MayStart(end_ - 1ns) ? end : kForever;
  }

  // False once the file exceeds a limit.
  bool MayStart(Duration start) {
    if (start >= kMeshLengthMax + kMeshStart) TooMuch("lasts longer than 24h");
    if (++steps_ > kStepsMax) TooMuch(absl::StrCat("has more than ", kStepsMax, " steps"));
    return context_.problems.empty();
  }

  void TooMuch(const std::string& what) {
    if (!context_.problems.empty()) return;
    context_.problems.Add(*current_, absl::StrCat("the file ", what, "; shorten it"));
  }

  // The fault or Workflow that `map` embeds under the key for `type`.
  Step ReadEmbedded(const std::string& name, const YamlNode& node, MapIo& map,
                    const char* type_key) {
    const std::string type = node.TextOf(type_key);
    const std::string key = BodyKey(type);
    map.Require(type_key);
    if (!IsMeshFault(type) && type != "Workflow") {
      if (map.Has(type_key)) map.Problem(type_key, absl::StrCat(type, kSupported));
      for (const YamlEntry& entry : node.entries) map.Ignore(entry.key);
      return {};
    }
    map.Require(key);
    const YamlNode* spec = node.Find(key);
    if (spec == nullptr) return {};
    if (type == "Workflow") return ReadWorkflow(*spec, map.PathOf(key));
    return ReadFault(type, name, *spec, map.PathOf(key));
  }

  Step ReadSchedule(const std::string& name, const YamlNode& spec, const std::string& path) {
    MapReader map(&spec, path, context_.problems);
    for (const char* key : {"historyLimit", "startingDeadlineSeconds"}) map.Ignore(key);
    bool overlaps = false;
    map.Choice("concurrencyPolicy", overlaps, {"Forbid", "Allow"});
    return Repeat(name, map, "schedule", overlaps, ReadEmbedded(name, spec, map, "type"));
  }

  Step Repeat(const std::string& name, MapIo& map, const char* key, bool overlaps, Step step) {
    std::string text;
    map.Require(key);
    map.Word(key, text);
    const absl::StatusOr<Cron> cron = Cron::Parse(text);
    if (!cron.ok()) {
      if (map.Has(key))
        map.Problem(key, absl::StrCat(map.PathOf(key), ": ", cron.status().message()));
      return {};
    }
    return [=, this, cron = *cron](Duration start, Duration limit) {
      const Duration given = context_.is_default ? 0s : experiment_.duration;
      int fired = 0;
      Duration busy_until = start;
      for (Duration t = cron.NextInRun(start); t < limit; t = cron.NextInRun(t)) {
        const bool wanted =
            limit != kForever || t < given || (fired < kFirings && t <= start + kWindow);
        if (!wanted || (!overlaps && busy_until == kForever) || !MayStart(t)) break;
        if (!overlaps && t < busy_until) continue;
        busy_until = step(t, limit);
        ++fired;
      }
      if (fired == 0) {
        context_.Note(
            absl::StrCat(name, ": \"", text, "\" is not due soon, so it fires once, at the start"));
        step(start, limit);
      } else if (limit == kForever) {
        context_.Note(
            absl::StrCat(name, ": the run covers ", fired, " of the firings of \"", text, "\""));
      }
      return limit;
    };
  }

  Step ReadWorkflow(const YamlNode& spec, const std::string& path) {
    MapReader map(&spec, path, context_.problems);
    Templates templates{.path = map.PathOf("templates")};
    for (const char* key : {"entry", "templates"}) map.Require(key);
    std::string entry;
    map.Word("entry", entry);
    const YamlNode* list = spec.Find("templates");
    if (list == nullptr || !map.Has("entry")) return {};
    if (list->kind != YamlNode::Kind::kList)
      map.Problem("templates", templates.path + " must be a list");
    for (const YamlNode& node : list->items) {
      const std::string name = node.TextOf("name");
      if (templates.nodes.emplace(name, std::pair(&node, templates.nodes.size())).second) continue;
      context_.problems.Add(node, absl::StrCat("a second template named \"", name, "\""));
    }
    const Step step = Resolve(*spec.Find("entry"), templates);
    for (const auto& [name, node] : templates.nodes) {
      if (!templates.read.contains(name))
        context_.Note(absl::StrCat(name, ": no step uses this template"));
    }
    return step;
  }

  // The template that `reference` names. Each is read once, however often it is used.
  Step Resolve(const YamlNode& reference, Templates& templates) {
    const std::string& name = reference.text;
    const auto node = templates.nodes.find(name);
    if (node == templates.nodes.end()) {
      std::vector<std::string> names;
      for (const auto& [known, unused] : templates.nodes) names.push_back(known);
      const std::string nearest = Nearest(name, names);
      context_.problems.Add(
          reference, absl::StrCat("there is no template named \"", name, "\"",
                                  nearest.empty() ? "" : "; did you mean \"" + nearest + "\"?"));
      return {};
    }
    const auto [it, fresh] = templates.read.emplace(name, nullptr);
    if (fresh && depth_ < kDepthMax) {
      ++depth_;
      const auto [yaml, position] = node->second;
      it->second = std::make_shared<Step>(
          ReadTemplate(*yaml, absl::StrCat(templates.path, "[", position, "]"), templates));
      --depth_;
    }
    if (it->second == nullptr) {
      context_.problems.Add(reference, absl::StrCat("the template \"", name,
                                                    "\" contains itself or is nested more than ",
                                                    kDepthMax, " deep"));
    }
    return [this, step = it->second](Duration start, Duration limit) {
      if (!MayStart(start)) return kForever;
      if (++depth_ > kDepthMax)
        TooMuch(absl::StrCat("nests templates more than ", kDepthMax, " deep"));
      const Duration end = (*step)(start, limit);
      --depth_;
      return end;
    };
  }

  Step ReadTemplate(const YamlNode& node, const std::string& path, Templates& templates) {
    MapReader map(&node, path, context_.problems);
    std::string name;
    map.Word("name", name);
    map.Ignore("abortWithStatusCheck");
    std::optional<Duration> deadline;
    map.Optional("deadline", deadline, [&](Duration& d) { map.Time("deadline", d, Duration(1)); });
    const std::string type = node.TextOf("templateType");
    Step step;
    if (map.Says("templateType", "Serial") || type == "Parallel") {
      step = ReadChildren(node, map, templates, /*serial=*/type == "Serial");
    } else if (type == "Suspend") {
      map.Require("deadline");
      step = [](Duration, Duration limit) { return limit; };
    } else if (type == "Schedule") {
      map.Require("schedule");
      if (map.Has("schedule"))
        step = ReadSchedule(name, *node.Find("schedule"), map.PathOf("schedule"));
    } else if (const Step fault = ReadEmbedded(name, node, map, "templateType")) {
      // A kill is over at once, but its template lasts until the deadline.
      step = [fault, deadline](Duration start, Duration limit) {
        const Duration end = fault(start, limit);
        return deadline.has_value() ? limit : end;
      };
    }
    return [step, deadline](Duration start, Duration limit) {
      return step(start, Earliest(limit, start, deadline));
    };
  }

  Step ReadChildren(const YamlNode& node, MapIo& map, Templates& templates, bool serial) {
    std::vector<std::string> names;
    map.Require("children");
    map.Words("children", names);
    if (names.empty() || names.size() != node.Find("children")->items.size()) {
      return [](Duration start, Duration) { return start; };
    }
    std::vector<Step> children;
    for (const YamlNode& child : node.Find("children")->items)
      children.push_back(Resolve(child, templates));
    return [this, names, children, serial](Duration start, Duration limit) {
      Duration end = start;
      for (size_t i = 0; i < children.size(); ++i) {
        if (serial && end >= limit) {
          context_.Note(
              absl::StrCat(names[i], ": never starts, because the step before it ",
                           limit == kForever ? "has no deadline" : "lasts until the deadline"));
          return limit;
        }
        end = std::max(end, children[i](serial ? end : start, limit));
      }
      return std::min(end, limit);
    };
  }

  MeshContext& context_;
  Experiment& experiment_;
  const YamlNode* current_ = nullptr;  // the resource whose steps run
  std::set<std::string> names_;
  std::map<std::string, int> counts_;  // of injections, by fault
  std::map<std::string, YamlNode> places_;
  Duration end_{};
  size_t added_ = 0;
  size_t steps_ = 0;
  size_t depth_ = 0;
};

}  // namespace

std::map<std::string, YamlNode> ImportMesh(const std::vector<YamlNode>& resources,
                                           MeshContext& context) {
  return Importer(context).Import(resources);
}

std::string SafeName(const std::string& name) {
  std::string out;
  for (const char c : absl::AsciiStrToLower(name)) {
    if (out.size() == kNameMax) break;
    if (absl::ascii_isalnum(static_cast<unsigned char>(c))) {
      out += c;
    } else if (!out.empty() && out.back() != '-') {
      out += '-';
    }
  }
  if (!out.empty() && out.back() == '-') out.pop_back();
  return out.empty() ? "chaos" : out;
}

}  // namespace konsul::chaos
