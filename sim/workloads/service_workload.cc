// Services that come, change and go, and clients that wait for news of them.
// While faults happen, whatever is registered, watchers only look on. When all is well again there
// are changes in rounds, each followed by a time without any, in which every watcher has to learn
// what there is: which instances, at which port, and how they are, which may be all that changed.
#include <array>
#include <boost/json.hpp>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr std::array kNodes = {"left", "right"};
constexpr std::array kServices = {"cat", "dog"};
constexpr std::array kIds = {"one", "two"};  // of instances, whatever their service is
// Of checks; the last one: there is no check.
constexpr std::array kStates = {"passing", "warning", "critical", "-"};
// The check of a node itself. That of an instance is called like it.
constexpr char kOfNode[] = "disk";

// What is asked for news of a service: all of it, what can be used now, and the catalog, which says
// nothing of checks.
constexpr char kHealth[] = "health/service/$0?passing=false";
constexpr char kPassing[] = "health/service/$0?passing=true";
constexpr char kCatalog[] = "catalog/service/$0";

constexpr Duration kLongWait = 590s;
constexpr Duration kAllRounds = 600s;
constexpr int kRounds = 12;
constexpr uint64_t kChangesInARow = 4;
constexpr Duration kBetweenRounds = 200ms;
constexpr Duration kChangeTimeout = 20s;
constexpr uint64_t kPauseMaxMs = 100;

// The text or number there; empty when there is none.
std::string TextAt(const boost::json::value& value, const char* pointer) {
  boost::system::error_code error;
  const boost::json::value* found = value.find_pointer(pointer, error);
  if (found == nullptr) return "";
  return found->is_string() ? found->as_string().c_str() : boost::json::serialize(*found);
}

// "QUESTION/NODE/ID" -> "ADDRESS:PORT", for health with the states of the node's check and its own.
absl::StatusOr<WatchedValues> ReadInstances(const std::string& question, absl::string_view body) {
  boost::system::error_code error;
  const boost::json::value list = boost::json::parse({body.data(), body.size()}, error);
  if (error || !list.is_array()) return absl::InvalidArgumentError("no list of instances");
  WatchedValues values;
  for (const boost::json::value& instance : list.as_array()) {
    const boost::json::value* checks = instance.find_pointer("/Checks", error);
    if (checks == nullptr) {
      values[absl::StrCat(question, "/", TextAt(instance, "/Node"), "/",
                          TextAt(instance, "/ServiceID"))] =
          absl::StrCat(TextAt(instance, "/Address"), ":", TextAt(instance, "/ServicePort"));
      continue;
    }
    if (!checks->is_array()) return absl::InvalidArgumentError("no list of checks");
    std::string of_node = "-", own = "-";
    for (const boost::json::value& check : checks->as_array()) {
      (TextAt(check, "/ServiceID").empty() ? of_node : own) = TextAt(check, "/Status");
    }
    values[absl::StrCat(question, "/", TextAt(instance, "/Node/Node"), "/",
                        TextAt(instance, "/Service/ID"))] =
        absl::StrCat(TextAt(instance, "/Node/Address"), ":", TextAt(instance, "/Service/Port"),
                     ", ", of_node, ", ", own);
  }
  return values;
}

// What was registered, as far as it was acknowledged.
class Registrations {
 public:
  // `insist`: each change is made, or the cluster does not work.
  Registrations(const env::Env& env, bool insist)
      : env_(env), random_(env.random.Fork("registrations")), insist_(insist) {}

  // As watchers are to be told.
  WatchedValues Shown() const {
    WatchedValues values;
    for (const auto& [name, node] : nodes_) {
      for (const auto& [id, instance] : node.instances) {
        const auto key = [&](absl::string_view question) {
          return absl::StrCat(absl::Substitute(question, instance.service), "/", name, "/", id);
        };
        const std::string where = absl::StrCat(node.address, ":", instance.port);
        const std::string how = absl::StrCat(where, ", ", node.state, ", ", instance.state);
        values[key(kCatalog)] = where;
        values[key(kHealth)] = how;
        if (Passes(node.state) && Passes(instance.state)) values[key(kPassing)] = how;
      }
    }
    return values;
  }

  absl::Status Change(http::Client& server) {
    const std::string name = Any(kNodes), id = Any(kIds), state = Any(kStates);
    const std::string number = absl::StrCat(random_.Between(1, 65535));
    Node node = nodes_[name];
    Instance& instance = node.instances[id];
    const uint64_t what = random_.Below(9);
    if (what == 0) return Forget(server, name);
    if (what == 1) {
      node.address = number;
      KONSUL_RETURN_IF_ERROR(Send(server, "register", name, absl::Substitute(kMoved, number)));
    } else if (what == 2) {
      node.state = state;
      KONSUL_RETURN_IF_ERROR(SendCheck(server, name, "", kOfNode, state));
    } else if (what == 3) {
      instance.service.clear();
      KONSUL_RETURN_IF_ERROR(Send(server, "deregister", name, absl::Substitute(kGone, id)));
    } else if (what < 7 && !instance.service.empty()) {
      instance.state = state;
      KONSUL_RETURN_IF_ERROR(SendCheck(server, name, id, id, state));
    } else {
      instance.service = Any(kServices);
      instance.port = number;
      KONSUL_RETURN_IF_ERROR(Send(server, "register", name,
                                  absl::Substitute(kRuns, id, instance.service, instance.port)));
    }
    if (instance.service.empty()) node.instances.erase(id);
    nodes_[name] = std::move(node);
    return absl::OkStatus();
  }

  // Whatever there is of the node.
  absl::Status Forget(http::Client& server, const std::string& name) {
    KONSUL_RETURN_IF_ERROR(Send(server, "deregister", name, ""));
    nodes_.erase(name);
    return absl::OkStatus();
  }

 private:
  struct Instance {
    std::string service;  // empty: it is not there
    std::string port;
    std::string state = "-";
  };
  struct Node {
    std::string address;
    std::string state = "-";
    std::map<std::string, Instance> instances;  // by id
  };
  static constexpr char kMoved[] = R"("Address":"$0")";
  static constexpr char kGone[] = R"("ServiceID":"$0")";
  static constexpr char kRuns[] =
      R"("SkipNodeUpdate":true,"Service":{"ID":"$0","Service":"$1","Port":$2})";
  static constexpr char kTested[] =
      R"("SkipNodeUpdate":true,"Check":{"ServiceID":"$0","CheckID":"$1","Status":"$2"})";

  static bool Passes(absl::string_view state) { return state == "passing" || state == "-"; }

  template <typename List>
  std::string Any(const List& list) {
    return list[random_.Below(list.size())];
  }
  absl::Status SendCheck(http::Client& server, const std::string& node, const std::string& service,
                         const std::string& id, const std::string& state) const {
    if (state == "-") {
      return Send(server, "deregister", node, absl::Substitute(R"("CheckID":"$0")", id));
    }
    return Send(server, "register", node, absl::Substitute(kTested, service, id, state));
  }
  absl::Status Send(http::Client& server, absl::string_view what, const std::string& node,
                    const std::string& more) const {
    const std::string body =
        absl::StrCat(R"({"Node":")", node, R"(")", more.empty() ? "" : ",", more, "}");
    const std::string path = absl::StrCat("/v1/catalog/", what);
    const auto send = [&] {
      return Answered(
          absl::StrCat(what, " ", body), server,
          server.Do(http::Request::Make("PUT", path, body), env_.After(kChangeTimeout)));
    };
    return insist_ ? UntilDone(env_, send) : send();
  }

  const env::Env env_;
  env::Random random_;
  const bool insist_;
  std::map<std::string, Node> nodes_;
};

class ServiceWorkload final : public Workload {
 public:
  ServiceWorkload(Context& context, uint64_t watchers)
      : context_(context), host_(context.AddClientHost("services")) {
    constexpr std::array kQuestions = {kHealth, kPassing, kCatalog};
    for (uint64_t i = 0; i < watchers; ++i) {
      const char* service = kServices[i / kQuestions.size() % kServices.size()];
      oracle_.Add(absl::Substitute(kQuestions[i % kQuestions.size()], service), true);
    }
  }

  void Begin() override {
    Context::StartClients(host_, "service", oracle_.size() + 1,
                          [this](const env::Env& env, size_t i) {
                            i < oracle_.size() ? RunWatcher(env, i, watchers_) : Register(env);
                          });
  }

  void Settle() override {
    // Connections of before may lead nowhere, without anybody's fault.
    host_.Kill();
    if (context_.may_be_ruined()) return;
    AwaitHeldWrites(context_);
    context_.Phase("services are watched");
    context_.Checks("watch-completeness");
    watchers_.longest_wait = kLongWait;
    Context::StartClients(host_, "service", oracle_.size(),
                          [this](const env::Env& env, size_t i) { RunWatcher(env, i, watchers_); });
    context_.WhenAllIsWell("the watched services", kAllRounds,
                           [this](const env::Env& env) { return ChangeAndAwait(env); });
    host_.Kill();
  }

  void Summarize(Summary& out) const override {
    out.probes["service-answers"] = watchers_.answers;
    out.probes["service-news"] = watchers_.news;
  }

 private:
  http::Client AnyServer(const env::Env& env, env::Random& random) const {
    return {env, context_.servers[random.Below(context_.servers.size())]};
  }

  // While faults happen, so that any change may fail.
  void Register(const env::Env& env) const {
    Registrations registrations(env, false);
    env::Random random = env.random.Fork("registrar");
    while (!env.scheduler.cancelled()) {
      http::Client server = AnyServer(env, random);
      (void)registrations.Change(server);
      if (!env.Sleep(std::chrono::milliseconds(random.Between(1, kPauseMaxMs))).ok()) return;
    }
  }

  absl::Status ChangeAndAwait(const env::Env& env) {
    env::Random random = env.random.Fork("service changes");
    Registrations registrations(env, true);
    for (int round = 0; round < kRounds; ++round) {
      http::Client server = AnyServer(env, random);
      if (round == 0) {
        // What faults have left is unknown.
        for (const char* node : kNodes) {
          KONSUL_RETURN_IF_ERROR(registrations.Forget(server, node));
        }
      }
      for (uint64_t n = random.Between(1, kChangesInARow); n > 0; --n) {
        KONSUL_RETURN_IF_ERROR(registrations.Change(server));
      }
      KONSUL_RETURN_IF_ERROR(AwaitWatchers(env, context_, oracle_, registrations.Shown()));
      KONSUL_RETURN_IF_ERROR(env.Sleep(kBetweenRounds));
    }
    return absl::OkStatus();
  }

  Context& context_;
  sim::ClientHost& host_;
  checkers::WatchCompleteness oracle_{context_.findings};
  Watchers watchers_{context_, oracle_, "/v1/", &ReadInstances};
};

}  // namespace

WorkloadType Services() {
  return {.name = "service-watch",
          .usual = 6,
          .settings = {{"serviceWatchers"}},
          .invariants = {},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t watchers = context.experiment.Get("serviceWatchers");
            if (watchers == 0) return nullptr;
            return std::make_unique<ServiceWorkload>(context, watchers);
          }};
}

}  // namespace konsul::workloads
