// The federation trials, and the Lab that runs their episodes.
#include <numeric>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "core/base/status.h"
#include "sim/trials/federation/lab.h"
#include "sim/trials/federation/setup_model.h"
#include "sim/world.h"

namespace konsul::federation::trial {
namespace {

template <typename Record>
std::optional<Record> Decoded(bool present, Text bytes) {
  if (!present) return std::nullopt;
  absl::StatusOr<Record> record = record::Decode<Record>(bytes);
  return record.ok() ? std::optional(*std::move(record)) : std::nullopt;
}

void TrySetups(sim::TrialRun& run) {
  const auto model = [](Lab& lab) { SetupModel(lab).Run(); };
  Lab::Run(run, "setup", {model, model, model, SetupModel::Limits});
}

}  // namespace

std::string Key(Text key) { return static_cast<char>(Table::kKv) + std::string(key); }

std::string Uuid(uint64_t number) {
  return StrCat("aaaaaaaa-0000-0000-0000-", absl::Dec(number, absl::kZeroPad12));
}

std::string Object(Table table, uint64_t number) { return static_cast<char>(table) + Uuid(number); }

std::string SecretOf(Text accessor) { return StrCat("b", accessor.substr(1)); }

std::optional<Pull> Message::pull() const {
  return Decoded<Pull>(request.path == kPullPath, request.body);
}

std::optional<Contact> Message::contact() const {
  return Decoded<Contact>(request.path == kContactPath, request.body);
}

std::optional<Page> Message::page() const {
  if (!response || !response->ok()) return std::nullopt;
  return Decoded<Page>(request.path == kPullPath && (*response)->status == 200, (*response)->body);
}

void Message::Respond(const Page& page) { response = http::Response{.body = record::Encode(page)}; }

void Message::Respond(const Contact& contact) {
  response = http::Response{.body = record::Encode(contact)};
}

void Lab::Run(sim::TrialRun& run, const char* oracle,
              const std::vector<std::function<void(Lab&)>>& episodes) {
  sim::World world(run.seed());
  sim::Host& host = world.AddHost("10.0.0.1");
  host.Start([&](const env::Env& env) {
    for (size_t i = 0; i < episodes.size() && run.ok(); ++i) {
      Lab lab(run, env, oracle);
      lab.Note(StrCat("episode ", i));
      episodes[i](lab);
      // The hooks refer to the episode's variables.
      lab.on_request = lab.on_response = nullptr;
      for (const auto& site : lab.sites_) site->before_commit = site->after_commit = nullptr;
      for (const auto& site : lab.sites_) site->Stop();
    }
  });
  run.Expect(world.RunUntilTrue([&] { return !host.running(); }, 2h), oracle, "an episode hangs");
}

Site& Lab::Add(const std::string& name, Site::Config config) {
  Site*& site = current_[name];
  if (site != nullptr) site->Stop();
  names.insert(name);
  site = sites_.emplace_back(std::make_unique<Site>(*this, name, std::move(config))).get();
  return *site;
}

absl::StatusOr<http::Response> Lab::Carry(const std::string& from, const std::string& to,
                                          const http::Request& sent) {
  const http::Request request = Parsed(sent);
  if (!names.contains(to)) return absl::FailedPreconditionError(api::kNoPath);
  const absl::Status down = absl::UnavailableError("the link is down");
  Message message{from, to, request};
  KONSUL_RETURN_IF_ERROR(env.Sleep(latency));
  if (cut.contains({from, to})) return down;
  if (on_request) on_request(message);
  if (!message.response && !current_.contains(to)) return down;
  if (!message.response) message.response = current_[to]->Serve(request);
  if (on_response && !env.scheduler.cancelled()) on_response(message);
  KONSUL_RETURN_IF_ERROR(env.Sleep(latency + message.delay));
  if (cut.contains({from, to})) return down;
  return *std::move(message.response);
}

std::vector<size_t> Lab::Shuffled(size_t count) {
  std::vector<size_t> order(count);
  std::iota(order.begin(), order.end(), 0);
  for (size_t i = count; i > 1; --i) std::swap(order[i - 1], order[Below(i)]);
  return order;
}

void Lab::Sleep(Duration time) const {
  if (run.ok()) env.Sleep(time).IgnoreError();
}

void Lab::Note(Text text) {
  run.Note(ToMillis(now() - Instant()) % 1'000'000, " ms: ", absl::CEscape(text.substr(0, 200)));
}

void Lab::Require(bool holds, Text expectation) {
  run.Expect(holds, oracle_, "expected ", expectation);
}

void Lab::Equal(Text what, Text actual, Text expected) {
  if (actual == expected) return Require(true, what);
  Require(false, StrCat("\"", absl::CEscape(expected), "\", not \"", absl::CEscape(actual),
                        "\": ", absl::CEscape(what)));
}

void Lab::Equal(Text what, const Content& actual, const Content& expected) {
  if (actual == expected) return Require(true, what);
  Content got = actual, wanted = expected;
  for (const Content* rows : {&actual, &expected}) {
    for (const auto& [row, unused] : *rows) Equal(StrCat(what, " ", row), got[row], wanted[row]);
  }
}

void Lab::Contains(Text what, Text actual, Text part) {
  if (!absl::StrContains(actual, part)) Equal(what, actual, StrCat("...", part, "..."));
}

void Lab::Within(Text what, uint64_t actual, uint64_t low, uint64_t high) {
  run.Expect(actual >= low && actual <= high, oracle_, "expected ", low, " to ", high, ", not ",
             actual, ": ", what);
}

void Lab::Await(Duration limit, Text expectation, absl::FunctionRef<bool()> holds) {
  for (const Instant end = now() + limit; run.ok() && !holds();) {
    Require(now() < end, StrCat(expectation, " within ", ToMillis(limit), " ms"));
    Sleep(std::min<Duration>(limit / 8, 50ms));
  }
}

void Lab::AwaitRows(Duration limit, const Site& site, Text stream, const Content& expected) {
  const Instant end = now() + limit;
  Await(2 * limit, "", [&] { return now() >= end || site.Read(stream) == expected; });
  Equal(StrCat("in ", site.name, ", row"), site.Read(stream), expected);
}

}  // namespace konsul::federation::trial

namespace konsul::sim {

std::vector<Trial> FederationTrials() {
  namespace trial = federation::trial;
  return {
      {"federation-replicas",
       "Replicas converge after cuts, restores and damage, at a bounded cost.",
       &trial::TryReplicas},
      {"federation-sharing", "Shared keys, conflicts and the write fence agree with their models.",
       &trial::TrySharing},
      {"federation-streams", "Each end of a stream keeps the protocol with a scripted other end.",
       &trial::TryStreams},
      {"federation-contacts", "Roles, leases, lag and routing follow from scripted contacts.",
       &trial::TryContacts},
      {"federation-failovers",
       "Promotions fence the old primary, end in time and list lost writes.", &trial::TryFailovers},
      {"federation-setups",
       "Requests for KV rules and DR pairs change all their datacenters or none.",
       &trial::TrySetups},
  };
}

}  // namespace konsul::sim
