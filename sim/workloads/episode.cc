#include "sim/workloads/episode.h"

#include <boost/json.hpp>
#include <deque>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "core/acl/runtime.h"
#include "core/agent/definition.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/record/text.h"
#include "sim/clock.h"

namespace konsul::workloads {
namespace {

constexpr Duration kTimeout = 12s, kCalmTimeout = 2min;
constexpr Duration kRetryPause = 250ms, kLookPause = 250ms;
constexpr int kReadTries = 20;
constexpr uint64_t kStay = 6;  // requests to one node, on average
// Where elections come early, leaders change without any fault.
constexpr int kCalmEpisodes = 6;
constexpr Duration kCalmLimit = 1h;

// Refusals and failures of the cluster share status codes, so only the text tells them apart.
bool IsTransient(const http::Response& response) {
  constexpr absl::string_view kWords[] = {"leader",
                                          "deadline",
                                          "connect",
                                          "cannot be verified",
                                          "feature level",
                                          "no server",
                                          "no time left",
                                          "outcome is unknown",
                                          "timed out",
                                          "cancelled",
                                          "until it has joined",
                                          "still catching up",
                                          "too far behind the cluster",
                                          "try again later"};
  if (response.status == 429 && response.headers.Has("Retry-After")) return true;
  if (response.status < 500 && response.status != 403 && response.status != 409) return false;
  return absl::c_any_of(
      kWords, [&](absl::string_view word) { return absl::StrContains(response.body, word); });
}

// Reads one node's definition files, as cmd/agent does.
class Process final : public api::AgentProcess {
 public:
  Process(std::string node, const Files::Definitions& files)
      : node_(std::move(node)), files_(files) {}

  api::HostInfo Host() override { return {}; }
  const agent::Definitions* definitions() const override { return &read_; }
  absl::Status Reload() override {
    agent::Definitions read;
    for (const std::string& text : files_.services) {
      KONSUL_ASSIGN_OR_RETURN(read.services.emplace_back(), agent::ReadService(text, node_, true));
      read.services.back().configured = true;
      for (agent::CheckDefinition& check : read.services.back().checks) check.configured = true;
    }
    for (const std::string& text : files_.checks) {
      KONSUL_ASSIGN_OR_RETURN(read.checks.emplace_back(), agent::ReadCheck(text, true));
      read.checks.back().configured = true;
    }
    read_ = std::move(read);
    return absl::OkStatus();
  }

 private:
  const std::string node_;
  const Files::Definitions& files_;
  agent::Definitions read_;
};

class ModelWorkload final : public Workload {
 public:
  ModelWorkload(Context& context, const Model& model)
      : context_(context),
        model_(model),
        host_(context.AddHost(model.oracle)),
        helper_(context.AddHost(absl::StrCat(model.oracle, "-helper"))) {}

  void ConfigureEverywhere(node::Options& options, bool /*server*/) override {
    if (model_.configure != nullptr) model_.configure(options);
    options.process = &processes_.emplace_back(options.name, files_.definitions[options.name]);
    options.policy_files = [this] {
      std::vector<acl::PolicyFile> files;
      for (const auto& [name, rules] : files_.policies) files.push_back({name, rules});
      return files;
    };
  }

  void Begin() override {
    if (model_.serve != nullptr)
      helper_.Start([this](env::Env env) { model_.serve(env, helper_.ip()); });
    if (model_.needs_calm) return;
    context_.Checks(model_.oracle);
    host_.Start([this](env::Env env) {
      while (!context_.stop && env.Sleep(kRetryPause).ok()) RunEpisode(env, false);
    });
  }

  // The episode may have stored something on that node alone.
  void FaultsChanged(const std::vector<const chaos::Injection*>& faults) override {
    for (const chaos::Injection* fault : faults) {
      if (fault->kind != chaos::Injection::Kind::kRollback || current_ == nullptr) continue;
      current_->End("a node was rolled back");
    }
  }

  void ConfigureNewServer(node::Options& options) override {
    if (current_ != nullptr && current_->UsesOnly(options.http.front().host))
      current_->End("its node was replaced");
  }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    context_.Phase("a model is compared");
    context_.Checks(model_.oracle);
    context_.WhenAllIsWell("the model's requests", kCalmLimit, [this](const env::Env& env) {
      std::string ended;
      for (int i = 0; i < kCalmEpisodes; ++i) {
        ended = RunEpisode(env, true);
        if (ended.empty() || context_.failed()) return absl::OkStatus();
      }
      return absl::UnavailableError(ended);
    });
    helper_.Kill();
  }

  void Summarize(Summary& out) const override {
    out.probes[absl::StrCat(model_.oracle, "-episodes")] = episodes_;
    out.probes[absl::StrCat(model_.oracle, "-judged")] = judged_;
  }

 private:
  std::string RunEpisode(const env::Env& env, bool calm) {
    Episode episode(env, context_, files_, model_.oracle, ++episodes_, calm);
    current_ = &episode;
    model_.run(episode, helper_.ip());
    current_ = nullptr;
    judged_ += episode.judged();
    return episode.ended();
  }

  Context& context_;
  const Model& model_;
  sim::Host& host_;
  sim::Host& helper_;
  Files& files_ = *(context_.files ? context_.files : context_.files = std::make_shared<Files>());
  std::deque<Process> processes_;
  Episode* current_ = nullptr;
  uint64_t episodes_ = 0, judged_ = 0;
};

}  // namespace

Json ParseJson(absl::string_view text) {
  boost::system::error_code error;
  return boost::json::parse({text.data(), text.size()}, error);
}

std::string ToText(const Json& value) { return boost::json::serialize(value); }

Episode::Episode(const env::Env& env, Context& context, Files& files, const char* oracle,
                 uint64_t number, bool calm)
    : env_(env),
      context_(context),
      files_(files),
      oracle_(oracle),
      number_(number),
      prefix_(absl::StrCat("e", absl::string_view(oracle, 2), number, "-")),
      calm_(calm),
      random_(context.stage.Fork(prefix_)) {
  for (const auto* nodes : {&context.sites[0].servers, &context.sites[0].agents}) {
    for (const Site::Node& node : *nodes) nodes_.push_back(node.http);
  }
}

std::string Episode::Name(const char* kind, uint64_t number) const {
  return absl::StrCat(prefix_, kind, number);
}

std::string Episode::Any(std::initializer_list<absl::string_view> choices) {
  return std::string(*(choices.begin() + Below(choices.size())));
}

std::string Episode::NewUuid() {
  const auto model = static_cast<uint64_t>(static_cast<uint8_t>(oracle_[1]));
  return FormatUuid(model << 56 | number_ << 32, ++uuids_);
}

void Episode::Through(std::vector<env::Endpoint> nodes) {
  nodes_ = std::move(nodes);
  client_.reset();
}

std::string Episode::NewToken(const std::string& rules) {
  const std::string name = Name("rights", ++uuids_);
  Put("/v1/acl/policy", Make(R"({"Name":"$0","Rules":$1})", name, ToText(Json(rules))));
  return TextAt(Put("/v1/acl/token", Make(R"({"Policies":[{"Name":"$0"}]})", name)).json,
                "/SecretID");
}

bool Episode::Attempt(const char* method, const std::string& target, const std::string& body,
                      const Want& want, Reply& reply) {
  if (client_ == nullptr || OneIn(kStay))
    client_ = std::make_unique<http::Client>(env_, nodes_[Below(nodes_.size())]);
  request_ = absl::StrCat(method, " ", target, " ", body.substr(0, 700), " through ",
                          client_->server().host, secret_.empty() ? "" : " with a token");
  http::Request request = http::Request::Make(method, target, body);
  if (target == "/graphql") request.headers.Set("Content-Type", "application/json");
  if (!secret_.empty()) request.headers.Set("X-Consul-Token", secret_);
  absl::StatusOr<http::Response> response =
      client_->Do(request, env_.After(calm_ ? kCalmTimeout : kTimeout));
  const bool wanted = response.ok() && absl::StrContains(response->body, want.text) &&
                      (want.status == 0 ? response->status < 500 : response->status == want.status);
  const bool unverified = response.ok() && absl::StrContains(response->body, "cannot be verified");
  if (!response.ok() || unverified || (!wanted && IsTransient(*response))) {
    failure_ = absl::StrCat(
        request_, " fails: ", response.ok() ? response->body : response.status().message());
    maybe_sent_ = client_->maybe_sent() && !IsRefusal(response);
    client_.reset();
    return false;
  }
  ++judged_;
  if (!wanted) {
    Report(absl::StrCat("the response is ", response->status, " ", response->body.substr(0, 400),
                        " instead of ", want.status, " ", want.text));
  }
  reply = {response->status, response->body, ParseJson(response->body), response->headers};
  (void)absl::SimpleAtoi(reply.headers.Get("X-Consul-Index").value_or(""), &reply.index);
  return true;
}

Reply Episode::Query(const char* method, const std::string& target, const std::string& body,
                     const Want& want) {
  Reply reply;
  for (int tries = 1; alive() && !Attempt(method, target, body, want, reply); ++tries) {
    tries < kReadTries ? Sleep(kRetryPause) : End(failure_);
  }
  return reply;
}

Reply Episode::Write(const char* method, const std::string& target, const std::string& body,
                     const Want& want) {
  Reply reply;
  for (int tries = 1; alive() && !Attempt(method, target, body, want, reply); ++tries) {
    tries < kReadTries && !maybe_sent_ ? Sleep(kRetryPause) : End(failure_);
  }
  last_write_ = request_;
  return reply;
}

void Episode::Expect(const Json& actual, const Json& expected) {
  if (!alive()) return;
  const std::string difference = checkers::Difference(actual, expected);
  Require(difference.empty(), difference);
}

void Episode::Require(bool holds, absl::string_view otherwise) {
  if (!holds) Report(otherwise);
}

void Episode::ExpectTime(const std::string& text, Duration ahead) {
  const auto second = [&](Duration at) {
    return record::FormatRfc3339({sim::SimClock::kWallEpochNs + (at + ahead).count()})
        .substr(0, 19);
  };
  const std::string from = second(began_ - context_.ClockSkew());
  const std::string to = second(context_.Now() + context_.ClockSkew());
  Require(from <= text && text.substr(0, 19) <= to,
          absl::StrCat("the time \"", text, "\" is not between ", from, " and ", to));
}

void Episode::Await(Duration limit, const std::function<Json()>& view, const Json& expected) {
  const Instant end = env_.After(limit);
  Json seen = view();
  while (alive() && env_.clock.Now() < end && !checkers::Difference(seen, expected).empty()) {
    Sleep(std::max(kLookPause, limit / 20));
    seen = view();
  }
  if (!calm_ && !checkers::Difference(seen, expected).empty()) End("a change is late");
  Expect(seen, expected);
}

void Episode::Sleep(Duration time) {
  if (alive() && !env_.Sleep(time).ok()) End("cancelled");
}

Json Episode::Own(const Json& items, const char* pointer) const {
  JsonList own;
  const auto add = [&](const Json& item) {
    if (absl::StartsWith(TextAt(item, pointer), prefix_)) own.push_back(item);
  };
  if (items.is_array()) {
    for (const Json& item : items.get_array()) add(item);
  } else if (items.is_object()) {
    for (const auto& member : items.get_object()) add(member.value());
  } else {
    return "neither a list nor an object";
  }
  return own;
}

void Episode::CheckIndex(const std::string& query, uint64_t index, const Json& content) {
  if (!alive()) return;
  auto& [before, known] = indexes_.try_emplace(query, index, content).first->second;
  Require(content == known ? index >= before : index > before,
          absl::StrCat("the index went from ", before, " to ", index,
                       content == known ? "" : " although the result has changed"));
  before = index;
  known = content;
}

void Episode::End(absl::string_view why) {
  if (alive()) ended_ = std::string(why);
}

void Episode::Report(absl::string_view text) {
  if (context_.restores.Since(began_)) End("a restore");
  if (!alive()) return;
  context_.findings.Report(
      oracle_, absl::StrCat(request_, ": ", text,
                            request_ == last_write_ ? "" : "; the last write was " + last_write_));
  End("a finding");
}

std::unique_ptr<Workload> MakeModelWorkload(Context& context, const Model& model) {
  if (context.experiment.Get(model.setting) == 0) return nullptr;
  return std::make_unique<ModelWorkload>(context, model);
}

}  // namespace konsul::workloads
