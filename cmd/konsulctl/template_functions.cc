#include "cmd/konsulctl/template_functions.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"
#include "cmd/addresses/sockaddr.h"
#include "cmd/konsulctl/input.h"
#include "core/template/time_layout.h"

namespace konsul::ctl {
namespace {

using templates::Arguments;
using templates::kAnyNumber;
using templates::Value;

Value None() { return Value::Of(Value::List()); }

std::string Joined(Arguments& arguments, absl::string_view between) {
  std::vector<std::string> texts;
  for (size_t i = 0; i < arguments.size(); ++i) texts.push_back(arguments.Text(i));
  return absl::StrJoin(texts, between);
}

Value Sockaddr(Arguments& arguments) {
  const auto text =
      agent::RenderSockaddr("{{ " + Joined(arguments, " ") + " }}", agent::MachineAddresses());
  return text.ok() ? Value(*text) : arguments.Fail(text.status());
}

class World {
 public:
  World(TemplateAnswers& answers, const env::Clock& clock, TemplateSight& sight)
      : answers_(answers), clock_(clock), sight_(sight) {}

  Value Key(Arguments& arguments) const {
    if (arguments.Text(0).empty()) return Value("");
    const auto value = Answer(arguments, TemplateQuery::Key(arguments.Text(0)));
    if (value && value->kind() != Value::Kind::kNothing) return *value;
    if (value) sight_.absent.insert(absl::StrCat("key \"", arguments.Text(0), "\""));
    return Value("");
  }

  Value KeyExists(Arguments& arguments) const {
    if (arguments.Text(0).empty()) return Value(false);
    const auto value = Answer(arguments, TemplateQuery::Key(arguments.Text(0)));
    return Value(value && value->kind() != Value::Kind::kNothing);
  }

  Value KeyOrDefault(Arguments& arguments) const {
    const std::string& fallback = arguments.Text(1);
    if (arguments.Text(0).empty()) return Value(fallback);
    const auto value = Answer(arguments, TemplateQuery::Key(arguments.Text(0)));
    return value && value->IsTrue() ? *value : Value(fallback);
  }

  // `safe`: waits until there is a key. `deep`: with all that is below.
  Value Pairs(Arguments& arguments, bool deep, bool safe) const {
    const std::string& text = arguments.Text(0);
    if (text.empty()) return None();
    const auto query = TemplateQuery::Prefix(text);
    const auto all = Answer(arguments, query);
    if (!all) return None();
    const absl::string_view prefix = absl::StripPrefix(query->path, "/v1/kv/");
    Value::List pairs;
    for (const Value& pair : all->list()) {
      absl::string_view key = absl::StripPrefix(pair.Find("Key")->text(), prefix);
      while (absl::ConsumePrefix(&key, "/")) {
      }
      if (key.empty() || (deep ? absl::EndsWith(key, "/") : absl::StrContains(key, "/"))) continue;
      Value::Fields fields = pair.fields();
      for (auto& [name, value] : fields) {
        if (name == "Key") value = Value(key);
      }
      pairs.push_back(Value::Of("KeyPair", std::move(fields)));
    }
    if (safe && pairs.empty()) sight_.absent.insert(absl::StrCat("keys below \"", text, "\""));
    return Value::Of(std::move(pairs));
  }

  // NAME or NAME|STATUS,STATUS; the states may be an argument of their own.
  Value Service(Arguments& arguments, bool connected) const {
    const std::string text = Joined(arguments, "|");
    const std::pair<absl::string_view, absl::string_view> parts =
        absl::StrSplit(text, absl::MaxSplits('|', 1));
    if (parts.first.empty()) return None();
    std::vector<std::string> states;
    for (const absl::string_view part : absl::StrSplit(parts.second, ',', absl::SkipWhitespace())) {
      const absl::string_view state = absl::StripAsciiWhitespace(part);
      constexpr absl::string_view kStates[] = {"any", "passing", "warning", "critical",
                                               "maintenance"};
      if (std::find(std::begin(kStates), std::end(kStates), state) == std::end(kStates)) {
        return arguments.Fail(
            absl::StrCat("a state is one of ", absl::StrJoin(kStates, ", "), "; not ", state));
      }
      states.emplace_back(state);
    }
    if (states.empty()) states = {"passing"};
    const bool passing = states == std::vector<std::string>{"passing"};
    const auto all = Answer(arguments, TemplateQuery::Service(parts.first, passing, connected));
    if (!all) return None();
    Value::List instances;
    for (const Value& instance : all->list()) {
      const std::string& status = instance.Find("Status")->text();
      const bool wanted = std::any_of(states.begin(), states.end(), [&](const std::string& state) {
        return state == "any" || state == status;
      });
      if (wanted) instances.push_back(instance);
    }
    return Value::Of(std::move(instances));
  }

  Value List(Arguments& arguments,
             absl::StatusOr<TemplateQuery> (*query)(absl::string_view)) const {
    return Answer(arguments, query(Joined(arguments, ""))).value_or(None());
  }

  Value Datacenters(Arguments& arguments) const {
    return Answer(arguments, TemplateQuery::Datacenters()).value_or(None());
  }

  Value CaRoots(Arguments& arguments) const {
    return Answer(arguments, TemplateQuery::CaRoots()).value_or(None());
  }

  Value CaLeaf(Arguments& arguments) const {
    return Answer(arguments, TemplateQuery::CaLeaf(arguments.Text(0))).value_or(Value());
  }

  Value Node(Arguments& arguments) const {
    std::string name = Joined(arguments, "");
    if (name.empty() || name[0] == '@') {
      const auto own = Answer(arguments, TemplateQuery::OwnName());
      if (!own) return Value();
      name.insert(0, own->text());
    }
    return Answer(arguments, TemplateQuery::Node(name)).value_or(Value());
  }

  Value Secret(Arguments& arguments, bool list) const {
    const Value none = list ? None() : Value();
    std::vector<std::string> texts;
    for (size_t i = 0; i < arguments.size(); ++i) texts.push_back(arguments.Text(i));
    if (texts.empty() || (list && texts[0].empty())) return none;
    // The arguments of a write may be placeholders for responses that are still missing.
    if (texts.size() > 1 && !sight_.complete()) return none;
    const std::optional<Value> secret =
        Answer<SecretQuery>(arguments, SecretQuery::Parse(texts, list));
    if (secret && !list) sight_.read_secrets = true;
    return secret.value_or(none);
  }

  Value File(Arguments& arguments) const {
    sight_.read_files = true;
    const auto content = ReadBytes(arguments.Text(0));
    if (content.ok()) return Value(*content);
    sight_.absent.insert(absl::StrCat("the file ", arguments.Text(0)));
    return Value("");
  }

  Value Timestamp(Arguments& arguments) const {
    const absl::Time now = absl::FromUnixNanos(clock_.WallNow().ns);
    if (arguments.size() == 0) {
      return Value(absl::FormatTime("%Y-%m-%dT%H:%M:%SZ", now, absl::UTCTimeZone()));
    }
    if (arguments.Text(0) == "unix") return Value(absl::StrCat(absl::ToUnixSeconds(now)));
    return Value(templates::InLayout(arguments.Text(0), now));
  }

 private:
  // Nothing while there is none, or when the query is wrong, which fails the call.
  template <typename Query = TemplateQuery>
  std::optional<Value> Answer(Arguments& arguments,
                              const absl::StatusOr<std::type_identity_t<Query>>& query) const {
    if (!arguments.status().ok()) return std::nullopt;
    const absl::StatusOr<const Value*> answer =
        query.ok() ? answers_.Find(*query) : absl::StatusOr<const Value*>(query.status());
    if (!answer.ok()) {
      arguments.Fail(answer.status());
      return std::nullopt;
    }
    if (*answer != nullptr) return **answer;
    sight_.unanswered = true;
    return std::nullopt;
  }

  TemplateAnswers& answers_;
  const env::Clock& clock_;
  TemplateSight& sight_;
};

// Of the environment; `needed` fails without a value.
Value Variable(Arguments& arguments, const Value& fallback, bool needed) {
  const char* value = std::getenv(arguments.Text(0).c_str());
  if (needed && (value == nullptr || *value == '\0')) {
    return arguments.Fail(absl::StrCat("the environment has no ", arguments.Text(0)));
  }
  return value == nullptr ? fallback : Value(value);
}

}  // namespace

templates::Functions WorldFunctions(TemplateAnswers& answers, const env::Clock& clock,
                                    TemplateSight& sight) {
  const World world(answers, clock, sight);
  const auto pairs = [world](bool deep, bool safe) {
    return [=](Arguments& a) { return world.Pairs(a, deep, safe); };
  };
  const auto list = [world](absl::StatusOr<TemplateQuery> (*query)(absl::string_view)) {
    return [=](Arguments& a) { return world.List(a, query); };
  };
  return {
      {"key", {1, 1, [=](Arguments& a) { return world.Key(a); }}},
      {"keyExists", {1, 1, [=](Arguments& a) { return world.KeyExists(a); }}},
      {"keyOrDefault", {2, 2, [=](Arguments& a) { return world.KeyOrDefault(a); }}},
      {"ls", {1, 1, pairs(false, false)}},
      {"safeLs", {1, 1, pairs(false, true)}},
      {"tree", {1, 1, pairs(true, false)}},
      {"safeTree", {1, 1, pairs(true, true)}},
      {"service", {0, kAnyNumber, [=](Arguments& a) { return world.Service(a, false); }}},
      {"connect", {0, kAnyNumber, [=](Arguments& a) { return world.Service(a, true); }}},
      {"services", {0, kAnyNumber, list(&TemplateQuery::Services)}},
      {"nodes", {0, kAnyNumber, list(&TemplateQuery::Nodes)}},
      {"node", {0, kAnyNumber, [=](Arguments& a) { return world.Node(a); }}},
      {"datacenters", {0, 1, [=](Arguments& a) { return world.Datacenters(a); }}},
      {"caRoots", {0, 0, [=](Arguments& a) { return world.CaRoots(a); }}},
      {"caLeaf", {1, 1, [=](Arguments& a) { return world.CaLeaf(a); }}},
      {"secret", {0, kAnyNumber, [=](Arguments& a) { return world.Secret(a, false); }}},
      {"secrets", {1, 1, [=](Arguments& a) { return world.Secret(a, true); }}},
      {"file", {1, 1, [=](Arguments& a) { return world.File(a); }}},
      {"timestamp", {0, 1, [=](Arguments& a) { return world.Timestamp(a); }}},
      {"sockaddr", {1, kAnyNumber, Sockaddr}},
      {"env", {1, 1, [](Arguments& a) { return Variable(a, Value(""), false); }}},
      {"mustEnv", {1, 1, [](Arguments& a) { return Variable(a, Value(""), true); }}},
      {"envOrDefault", {2, 2, [](Arguments& a) { return Variable(a, a[1], false); }}},
  };
}

}  // namespace konsul::ctl
