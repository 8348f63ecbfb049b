// The items of `workload`, and `operator`.
#include <algorithm>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "chaos/describe.h"

namespace konsul::chaos {
namespace {

constexpr uint64_t kValueMax = 512 * 1024;
constexpr uint64_t kTxnValueMax = 256 * 1024;  // as base64, it fits into one transaction
constexpr uint64_t kWeightMax = 1'000'000;

// 3 of "c3" when there are so many; 0 otherwise.
uint32_t NumberOf(const std::string& name, char prefix, uint32_t count) {
  uint32_t number = 0;
  if (name.empty() || name[0] != prefix || !absl::SimpleAtoi(name.substr(1), &number)) return 0;
  return number <= count ? number : 0;
}

struct Weight {
  const char* key;
  uint32_t& value;
};

// Weights of operations. Those that a given `mix` leaves out are zero.
void Mix(MapIo& map, std::initializer_list<Weight> weights, absl::string_view empty) {
  map.Keep("mix");
  map.Inner("mix", [&](MapIo& mix) {
    uint64_t total = 0;
    for (const auto& [key, value] : weights) {
      if (map.reads()) value = 0;
      mix.Keep(key);
      mix.Number(key, value, 0, kWeightMax);
      total += value;
    }

    if (total == 0) mix.Problem("", empty);
  });
}

// Scripts are followed from the beginning to the end, so their items must be in the order of time.
template <typename T>
void CheckOrder(MapIo& map, absl::string_view key, const std::vector<T>& items) {
  for (size_t i = 1; i < items.size(); ++i) {
    if (items[i].at >= items[i - 1].at) continue;
    map.Problem(key,
                absl::StrCat(map.PathOf(key), "[", i, "] is earlier than what stands before it"));
  }
}

}  // namespace

void Describe(MapIo& map, const Datacenter& dc, uint32_t keys, Step& step) {
  for (const char* key : {"at", "client", "do", "key", "server"}) map.Require(key);
  map.Time("at", step.at, 0s);
  std::string client = absl::StrCat("c", step.client);
  map.Word("client", client);
  step.client = NumberOf(client, 'c', dc.clients);
  if (step.client == 0) {
    map.Problem("client", absl::StrCat("the topology has no client \"", client, "\""));
  }
  map.Choice("do", step.kind, {"read", "write", "cas", "delete", "txn"});
  map.Number("key", step.key, 0, keys - 1);
  map.Word("server", step.server);
  if (NumberOf(step.server, 'n', dc.servers + dc.spares) == 0 &&
      NumberOf(step.server, 'a', dc.agents) == 0) {
    map.Problem("server", absl::StrCat("the topology has no server \"", step.server, "\""));
  }
  map.Flag("dials", step.dials);
  map.Flag("consistent", step.consistent);
  map.Number("valueSize", step.value_size, 0,
             step.kind == Step::Kind::kTxn ? kTxnValueMax : kValueMax);
}

Workload Usual(const Workload& like) {
  const bool kv = like.type != Workload::Type::kRegister;
  Workload out;
  out.name = like.name;
  out.type = like.type;
  out.own_type = like.own_type;
  out.keys = kv ? 100 : 8;
  out.cas = kv ? 0 : 2;
  out.remove = kv ? 1 : 0;
  return out;
}

namespace {

void DescribeSettings(MapIo& map, const Vocabulary& words, Workload& w) {
  for (const Setting& setting : words.settings) {
    if (map.Has(setting.name)) w.settings[setting.name] = {setting, 0};
  }
  for (auto& [key, value] : w.settings) {
    if (value.setting.kind == Setting::Kind::kCount) {
      map.Number(key, value.number, 0, value.setting.most);
    } else {
      bool flag = value.number != 0;
      map.Flag(key, flag);
      value.number = flag ? 1 : 0;
    }
  }
}

void DescribeOperation(MapIo& map, const Experiment& e, Step& step) {
  for (const char* key : {"at", "client", "do", "key", "datacenter"}) map.Require(key);
  map.Time("at", step.at, 0s);
  map.Word("client", step.machine);
  if (std::ranges::none_of(e.StaticLabels(), [&](const Labels& each) {
        return each.at("node") == step.machine && each.at("component") == "client";
      }))
    map.Problem("client", absl::StrCat("the topology has no client \"", step.machine, "\""));
  map.Word("datacenter", step.server);
  if (std::ranges::count(e.datacenters, step.server, &Datacenter::name) == 0)
    map.Problem("datacenter", absl::StrCat("the topology has no datacenter \"", step.server, "\""));
  map.Choice("do", step.kind, {"read", "write", "cas", "delete"});
  if (step.kind == Step::Kind::kCas) map.Problem("do", "replicated keys allow no check-and-set");
  map.Word("key", step.path);
  absl::string_view rest = step.path;
  const bool token = absl::ConsumePrefix(&rest, "token/");
  const bool known = token || absl::ConsumePrefix(&rest, "m/0/") ||
                     absl::ConsumePrefix(&rest, "m/1/") || absl::ConsumePrefix(&rest, "s/");
  if (!token) absl::ConsumePrefix(&rest, "contended");
  uint32_t number = 0;
  const bool lists = step.kind == Step::Kind::kRead && step.path.ends_with('/');
  if (!known || (lists ? !rest.empty() : !absl::SimpleAtoi(rest, &number)))
    map.Problem("key", "key is m/0/, m/1/, s/ or token/ and a number; a read can omit the number");
}

void DescribeItem(MapIo& map, const Experiment& e, const Vocabulary& words, Workload& w) {
  map.Keep("keys");
  map.Number("keys", w.keys, 1, 1'000'000);
  map.Keep("rate");
  map.Rate("rate", w.interval);
  map.Sizes("valueSize", w.value_size, kValueMax);
  map.Choice("reads", w.reads, {"mixed", "default", "consistent"});
  if (w.type == Workload::Type::kKv && (map.reads() || w.txn > 0)) {
    Mix(map,
        {{"get", w.read}, {"put", w.write}, {"cas", w.cas}, {"delete", w.remove}, {"txn", w.txn}},
        "the mix is empty");
  } else if (w.type != Workload::Type::kRegister) {
    Mix(map, {{"get", w.read}, {"put", w.write}, {"cas", w.cas}, {"delete", w.remove}},
        "the mix is empty");
  } else {
    Mix(map, {{"read", w.read}, {"write", w.write}, {"cas", w.cas}}, "the mix is empty");
  }
  if (w.txn > 0 && w.value_size.high > kTxnValueMax) {
    map.Problem("valueSize", "valueSize is at most 256KiB when the mix has txn");
  }
  DescribeSettings(map, words, w);
  const bool federated = w.type == Workload::Type::kFederation;
  std::optional<std::vector<Step>> unused;  // older expanded files have empty `steps` there
  map.Optional("steps", federated ? unused : w.steps, [&](std::vector<Step>& steps) {
    map.Structs("steps", steps,
                [&](MapIo& item, Step& step) { Describe(item, e.datacenters[0], w.keys, step); });
    CheckOrder(map, "steps", steps);
  });
  if (!federated || w.Get("standby") > 0) return;
  map.Optional("operations", w.steps, [&](std::vector<Step>& steps) {
    map.Structs("operations", steps,
                [&](MapIo& item, Step& step) { DescribeOperation(item, e, step); });
    CheckOrder(map, "operations", steps);
  });
}

// Reads `key` as the number of a setting of the vocabulary.
void DescribeShorthand(MapIo& map, const char* key, const char* setting, Workload& w) {
  Workload::Value& value = w.settings[setting];
  value.setting.name = setting;
  if (value.number == 0) value.number = 6;
  map.Number(key, value.number, 1, value.setting.most);
}

// `type: watch` with `of` has no keys of its own: its watchers are shared among the named items.
void DescribeWatchOf(MapIo& map, std::vector<Workload>& earlier, Workload& w) {
  DescribeShorthand(map, "watchers", "watchers", w);
  std::vector<std::string> names;
  map.Words("of", names);
  if (names.empty()) map.Problem("of", "of is empty");
  const Workload::Value all = w.settings["watchers"];
  for (size_t i = 0; i < names.size(); ++i) {
    const auto it = std::ranges::find(earlier, names[i], &Workload::name);
    if (it == earlier.end()) {
      map.Problem("of", absl::StrCat("no earlier workload is named \"", names[i], "\""));
      continue;
    }
    const uint64_t sum = it->Get("watchers") + (all.number + names.size() - 1 - i) / names.size();
    if (sum > all.setting.most) {
      map.Problem("of", absl::StrCat("a workload has at most ", all.setting.most, " watchers"));
    }
    it->settings["watchers"] = {all.setting, sum};
  }
}

// From kLock to kStream they are shorthands for a register item with a setting, and are written as
// that.
enum class Type { kRegister, kKv, kFederation, kLock, kWatch, kStream, kOwn };

// Reading it sets the other members of `w` to the defaults of the type.
Type DescribeType(MapIo& map, const Vocabulary& words, Workload& w) {
  constexpr auto kFirstOwn = static_cast<size_t>(Type::kOwn);
  std::vector<std::string> names = {"register", "kv", "federation", "lock", "watch", "stream"};
  auto number = static_cast<size_t>(w.type);
  if (w.type == Workload::Type::kOwn) {
    number = kFirstOwn;
    names.push_back(w.own_type);
  }
  for (const OwnType& own : words.types) names.push_back(own.name);
  map.Require("type");
  map.Choice("type", number, names);
  const auto type = static_cast<Type>(std::min(number, kFirstOwn));
  if (!map.reads()) return type;
  if (type < Type::kLock) w.type = static_cast<Workload::Type>(type);
  w = Usual(w);
  if (type == Type::kOwn) {
    const OwnType& own = words.types[number - kFirstOwn];
    w.type = Workload::Type::kOwn;
    w.own_type = own.name;
    if (!map.Has(own.setting.name)) w.settings[own.setting.name] = {own.setting, own.usual};
  }
  return type;
}

}  // namespace

std::set<std::string> DescribeWorkloads(MapIo& spec, const Vocabulary& words, Experiment& e) {
  std::set<std::string> names;
  std::vector<Workload> read;
  spec.Structs("workload", e.workloads, [&](MapIo& map, Workload& w) {
    map.Require("name");
    map.Word("name", w.name);
    names.insert(w.name);
    const Type type = DescribeType(map, words, w);
    if (type == Type::kWatch && map.Has("of")) return DescribeWatchOf(map, read, w);
    if (type == Type::kOwn) {
      for (const char* key : {"watchers", "streamers"}) {
        map.Refuse(key, "needs an item with keys, such as one of type kv");
      }
      DescribeSettings(map, words, w);
    } else {
      DescribeItem(map, e, words, w);
    }
    if (type == Type::kStream) DescribeShorthand(map, "streamers", "streamers", w);
    if (type == Type::kWatch) DescribeShorthand(map, "watchers", "watchers", w);
    if (type == Type::kLock) DescribeShorthand(map, "sessions", "lockers", w);
    map.Time("ttl", w.ttl, 1s, 60s);
    map.Time("hold", w.hold, 1ms, 60s);
    for (const char* key : {"ttl", "hold"}) {
      if (map.Has(key) && w.Get("lockers") == 0) {
        map.Problem(key, absl::StrCat(key, " needs a workload of type lock"));
      }
    }
    if (map.reads()) read.push_back(w);
  });
  if (spec.reads()) e.workloads = std::move(read);
  return names;
}

void Describe(MapIo& map, const Datacenter& dc, Operator& op) {
  map.Require("rate");
  map.Rate("rate", op.interval);
  map.Keep("votersMin");
  map.Number("votersMin", op.voters_min, 1, dc.servers);
  map.Require("mix");
  Mix(map,
      {{"transfer", op.transfer},
       {"remove", op.remove},
       {"add", op.add},
       {"snapshot", op.snapshot},
       {"readmit", op.readmit},
       {"leave", op.leave},
       {"replace", op.replace}},
      "the operator's mix is empty");
  map.Optional("turns", op.turns, [&](std::vector<Operator::Turn>& turns) {
    map.Structs("turns", turns, [](MapIo& item, Operator::Turn& turn) {
      item.Require("at");
      item.Time("at", turn.at, 0s);
      item.Require("number");
      item.Number("number", turn.number, 1, 1'000'000);
    });
    CheckOrder(map, "turns", turns);
  });
}

}  // namespace konsul::chaos
