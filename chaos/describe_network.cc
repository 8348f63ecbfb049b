// NetworkChaos, whose body is Chaos Mesh's with some actions of Konsul's own; and the targets of
// faults of any kind.
#include <iterator>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/describe.h"

namespace konsul::chaos {
namespace {

using Action = NetworkChaos::Action;

// The parts of the action netem. Each name is an action, too, which needs that part.
constexpr const char* kParts[] = {"delay", "loss", "duplicate", "corrupt", "bandwidth"};

absl::StatusOr<Link> ParseLink(absl::string_view text) {
  const size_t arrow = text.find("->");
  if (arrow != absl::string_view::npos) {
    return Link{std::string(text.substr(0, arrow)), std::string(text.substr(arrow + 2))};
  }
  return absl::InvalidArgumentError(absl::StrCat("link \"", text, "\" must be like n1->n2"));
}

void DescribeAction(MapIo& body, NetworkChaos& network) {
  std::vector<std::string> names = {"partition", "netem",     "reset",
                                    "clog",      "half-open", "black-hole"};
  const size_t own = names.size();
  names.insert(names.end(), std::begin(kParts), std::end(kParts));
  auto action = static_cast<size_t>(network.action);
  body.Require("action");
  body.Choice("action", action, names);
  network.action = action < own ? static_cast<Action>(action) : Action::kNetem;
  if (action >= own && !body.Has(names[action])) {
    body.Problem("", absl::StrCat("action ", names[action], " needs ", names[action]));
  }
}

// `loss: {loss: "10", correlation: "25"}`
void DescribeShare(MapIo& body, const char* key, uint32_t& ppm) {
  body.Inner(key, [&](MapIo& share) {
    share.Require(key);
    share.Percent(key, ppm);
    share.Ignore("correlation");
  });
}

void DescribeNetem(MapIo& body, MapIo& fault, NetworkChaos& network) {
  bool any = fault.Has("truncate");
  for (const char* part : kParts) any = any || body.Has(part);
  if (!any) {
    body.Problem("", "this action needs delay, loss, duplicate, corrupt or bandwidth");
  }
  body.Keep("delay");
  body.Inner("delay", [&](MapIo& delay) {
    delay.Require("latency");
    delay.Time("latency", network.latency);
    delay.Time("jitter", network.jitter);
    delay.Ignore("correlation");
    delay.Inner("reorder", [&](MapIo& reorder) {
      reorder.Require("reorder");
      reorder.Percent("reorder", network.reorder_ppm);
      for (const char* key : {"correlation", "gap"}) reorder.Ignore(key);
    });
  });
  DescribeShare(body, "loss", network.loss_ppm);
  DescribeShare(body, "duplicate", network.duplicate_ppm);
  DescribeShare(body, "corrupt", network.corrupt_ppm);
  body.Inner("bandwidth", [&](MapIo& bandwidth) {
    bandwidth.Require("rate");
    bandwidth.Bandwidth("rate", network.rate);
    for (const char* key : {"limit", "buffer", "peakrate", "minburst"}) bandwidth.Ignore(key);
  });
  fault.Percent("truncate", network.truncate_ppm);
}

// The shape of a partition, and the rhythm in which it comes and goes.
void DescribeCuts(MapIo& body, MapIo& fault, NetworkChaos& network) {
  const auto refuse = [&](const char* key, bool wrong, absl::string_view why) {
    if (wrong && fault.Has(key)) fault.Problem(key, absl::StrCat(key, " ", why));
  };
  fault.Choice("shape", network.shape, {"split", "isolate", "majority", "ring", "bridge"}, 1);
  refuse("shape", body.Has("target") || fault.Has("links") || fault.Has("keepGroup"),
         "says who is cut off from whom: target, links and keepGroup do not go with it");
  refuse("shape", network.shape == Shape::kRing && network.direction != Direction::kBoth,
         "ring goes with direction both");
  fault.Time("flap", network.flap, 10ms);
  fault.Flag("swizzle", network.swizzle);
  refuse("swizzle", network.swizzle && (fault.Has("shape") || fault.Has("flap")),
         "goes with neither shape nor flap");
  const bool cuts = network.action == Action::kPartition || network.action == Action::kClog;
  for (const char* key : {"shape", "flap", "swizzle"}) {
    refuse(key, !cuts, "goes with the actions partition and clog");
  }
  fault.Choice("connections", network.one_connection, {"all", "one"});
  const bool whole_links = network.action == Action::kPartition ||
                           network.action == Action::kNetem || network.action == Action::kBlackHole;
  refuse("connections", whole_links, "goes with the actions reset, clog and half-open");
}

}  // namespace

void Describe(MapIo& body, TargetSet& set) {
  body.Require("mode");
  body.Choice("mode", set.mode, {"one", "all", "fixed", "fixed-percent", "random-max-percent"});
  if (set.mode == Mode::kFixedPercent || set.mode == Mode::kRandomMaxPercent) {
    body.Require("value");
    body.Percent("value", set.value);
  } else if (set.mode == Mode::kFixed) {
    body.Require("value");
    body.Count("value", set.value);
  } else if (body.Has("value") && !body.Says("value", "")) {
    body.Refuse("value", "goes with the modes fixed, fixed-percent and random-max-percent only");
  }
  body.Require("selector");
  body.Inner("selector", [&](MapIo& selector) {
    selector.Words("nodes", set.nodes);
    selector.Labels("labelSelectors", set.labels);
    for (const char* key : {"namespaces", "annotationSelectors", "fieldSelectors", "pods",
                            "nodeSelectors", "expressionSelectors", "podPhaseSelectors"}) {
      selector.Refuse(key, "is not supported; use labelSelectors or nodes");
    }
  });
}

void Describe(MapIo& body, MapIo& fault, NetworkChaos& network) {
  DescribeAction(body, network);
  Describe(body, network.targets);
  body.Choice("direction", network.direction, {"to", "from", "both"});
  body.Optional("target", network.others, [&](TargetSet& target) {
    body.Struct("target", target, [](MapIo& map, TargetSet& set) { Describe(map, set); });
  });
  if (network.action == Action::kNetem) {
    DescribeNetem(body, fault, network);
  } else {
    for (const char* part : kParts) {
      body.Refuse(part, absl::StrCat("goes with action netem or ", part));
    }
    fault.Refuse("truncate", "goes with action netem");
  }
  fault.Number("mtu", network.mtu, 1, 65'507);
  fault.Flag("keepGroup", network.keep_group);
  if (network.others.has_value()) {
    fault.Word("targetGroup", network.others->group);
  } else {
    fault.Refuse("targetGroup", "goes with target");
  }
  fault.List<Link>(
      "links", network.links, [](Link link) { return absl::StrCat(link.from, "->", link.to); },
      &ParseLink);
  DescribeCuts(body, fault, network);
  for (const char* key : {"rate", "device", "targetDevice", "externalTargets"}) {
    body.Refuse(key, "is not supported");
  }
}

}  // namespace konsul::chaos
