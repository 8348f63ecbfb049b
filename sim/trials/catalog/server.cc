#include "sim/trials/catalog/server.h"

#include <boost/json/parse.hpp>

#include "absl/strings/numbers.h"
#include "core/features/endpoints.h"
#include "sim/world.h"
#include "storage/lmdb/store.h"

namespace konsul::sim::catalog_trials {
namespace {

Json Parse(absl::string_view text) {
  boost::system::error_code error;
  Json json = boost::json::parse({text.data(), text.size()}, error);
  return error ? Json("(no JSON)") : json;
}

}  // namespace

Server::Server(TrialRun& run_in, const env::Env& env_in, const Setup& setup)
    : run(run_in),
      env(env_in),
      store_(env.scheduler, lmdb::Store::OpenInMemory({.map_bytes = 1 << 30}).value(), meter,
             [this](absl::string_view key) {
               return run.Expect(!key.empty() && key.size() <= state::TableStore::kMaxKeySize,
                                 "key-size", "a key of ", key.size(), " bytes is looked up");
             }),
      cluster(env.scheduler, store_, setup.changes),
      gossip_({}, {"self", Uuid(99), {"192.0.2.98", 8301}, "dc1", gossip::kServerRole},
              env.random.Fork("gossip"), env.clock.Now()),
      rig_(env, cluster.Parts(),
           {.node = {.streams = setup.streams},
            .endpoints = features::AllEndpoints(),
            .catalog_index = true,
            .pool = this}) {
  cluster.machine().RecordIn(cluster.changes);
  cluster.stats.name = gossip_.self().name;
  cluster.Apply("").IgnoreError();  // the first leader's own entry
  if (setup.level > 0) Apply(state::RaiseLevel{setup.level});
}

std::unique_ptr<rig::Rig> Server::NewRig(const api::LongReads::Options& limits,
                                         absl::string_view target) {
  rig::Options options{.node = {.long_reads = limits}, .pool = this};
  if (!target.empty()) {
    const api::Endpoint* endpoint =
        rig_.router.Find(rig::Parsed(http::Request::Make("GET", target)));
    KONSUL_CHECK(endpoint != nullptr, "no endpoint for ", target);
    options.endpoints = {*endpoint};
  }
  return std::make_unique<rig::Rig>(env, cluster.Parts(), std::move(options));
}

absl::StatusOr<std::string> Server::Apply(const std::string& command, bool as_restore) {
  if (!as_restore) return cluster.Apply(command);
  state::WatchIndex unwatched(env.scheduler);
  cluster.machine().PublishTo(unwatched);
  absl::StatusOr<std::string> result = cluster.Apply(command);
  cluster.machine().PublishTo(cluster.watches);
  cluster.watches.PublishAll();
  return result;
}

void Server::Announce(gossip::State state, const gossip::Profile& profile) {
  gossip::News news{state, profile.name, gossip::HolderOf(profile.id), ++incarnation_};
  if (state == gossip::State::kAlive) {
    news.profile = std::make_shared<const gossip::Profile>(profile);
  } else {
    news.from = "peer";
  }
  gossip_.Receive(env.clock.Now(), {"192.0.2.99", 8301}, {{}, {std::move(news)}});
  (void)gossip_.TakeReady();
}

void Server::Run(TrialRun& run, const Setup& setup, const std::function<void(Server&)>& body) {
  bool done = false;
  World world(run.random().Next());
  world.AddHost("192.0.2.98").Start([&](env::Env env) {
    Server server(run, env, setup);
    body(server);
    done = true;
  });
  run.Expect(world.RunUntilTrue([&] { return done; }, 1000h), "liveness", "a call never returns");
}

Reply Server::Ask(const char* method, const std::string& target, std::string body,
                  const Rights& rights, rig::Rig* other) {
  run.Note(method, " ", target.substr(0, 200), " ", body.substr(0, 300),
           rights.levels.empty() ? "" : " with a limited token");
  const http::Request request = rig::Parsed(http::Request::Make(method, target, std::move(body)));
  rig::Rig& asked = other == nullptr ? rig_ : *other;
  identity_ = rights.identity;
  asked.node.access = identity_ == nullptr ? nullptr : &tokens_;
  Reply reply;
  asked.node.audit = [&reply](const std::string& text) {
    const Json entry = Parse(text);
    for (const Json& use : Items(At(entry, "/permissions"))) {
      reply.permissions.push_back(absl::StrCat(
          TextAt(use, "/resource"), ":", TextAt(use, "/access"), " ", TextAt(use, "/name"),
          At(use, "/prefix") == true ? "*" : "", At(use, "/allowed") == true ? "" : " denied"));
    }
  };
  http::Response response = asked.Handle(request);
  asked.node.audit = nullptr;
  reply.status = response.status;
  reply.parked = response.parked;
  if (response.headers.Get("Content-Type") == "text/event-stream")
    reply.events = std::move(response.stream);
  while (response.stream != nullptr) {
    const auto step = response.stream->Next(response.body);
    if (!step.ok()) reply.status = 500;
    if (!step.ok() || *step == http::BodyStream::Step::kEnd) break;
  }
  reply.body = std::move(response.body);
  (void)absl::SimpleAtoi(response.headers.Get("X-Consul-Index").value_or(""), &reply.index);
  if (reply.status == 200 && response.headers.Get("Content-Type") == "application/json") {
    reply.json = Parse(reply.body);
    run.Expect(!reply.json.is_string(), "well-formed", target, " returns ", reply.body);
  }
  return reply;
}

std::string Server::RefusalIn(const absl::StatusOr<std::string>& result) {
  if (!result.ok()) return std::string(result.status().message());
  const state::Outcome outcome = record::Decode<state::Outcome>(*result).value();
  return outcome.success || !outcome.error.empty() ? outcome.error : "a condition does not hold";
}

}  // namespace konsul::sim::catalog_trials
