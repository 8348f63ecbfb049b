#include "core/agent/external.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/agent/check_options.h"
#include "core/agent/result_tags.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/reserve.h"
#include "core/base/status.h"
#include "core/catalog/node.h"
#include "core/catalog/roles.h"
#include "core/client/follower.h"
#include "core/client/view.h"
#include "core/http/await.h"
#include "core/http/uri.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::agent {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr Duration kDefaultInterval = 30s;  // as in consul-esm
constexpr Duration kFirstRunMax = 5s;
constexpr Duration kOutputInterval = 5min;  // between writes that change only the output
// Shorter failures, as during an election, move no checks.
constexpr Duration kFailureTolerated = 10s, kFitnessInterval = 2s;
constexpr size_t kRowBytesMax = 256 << 10, kSweptPerTurn = 512;

absl::StatusOr<http::Request> ParsedGet(absl::string_view target) {
  http::Request request = http::Request::Make("GET", target);
  KONSUL_RETURN_IF_ERROR(http::ParseTarget("GET", target, request.path, request.query));
  return request;
}

// Whether the definition names something to run, rather than a TTL, an alias or nothing.
bool IsRunnable(JsonView definition) {
  for (const char* member : {"HTTP", "TCP", "UDP", "GRPC", "H2PING", "Args", "ScriptArgs"}) {
    if (!definition.Option(member).IsEmpty()) return true;
  }
  return std::ranges::any_of(NativeSystems(), [&](const NativeSystem& each) {
    return !definition.Option(each.member).IsEmpty();
  });
}

absl::StatusOr<CheckDefinition> DefinitionOf(JsonView row) {
  json::object written = row["Definition"].Object();
  written["Name"] = "external";
  written["ServiceID"] = row["ServiceID"].Text();
  if (row["Definition"]["Interval"].Time() == Duration::zero()) {
    written["Interval"] = record::FormatDuration(kDefaultInterval);
  }
  KONSUL_ASSIGN_OR_RETURN(CheckDefinition check, ReadCheck(json::serialize(written)));
  if (!check.args.empty()) return absl::InvalidArgumentError("External checks never run scripts");
  return check;
}

json::value Operation(const char* kind, const char* verb, const json::value& object,
                      const std::string& node) {
  json::object operation = {{"Verb", verb}, {kind, object}};
  if (absl::string_view(kind) == "Service") operation["Node"] = node;
  return json::object{{kind, std::move(operation)}};
}

}  // namespace

ExternalChecks::ExternalChecks(const env::Env& env, const http::Handler& api, const Probe& probe,
                               gossip::Pool* pool, std::string node, ExternalOptions options)
    : env_(env),
      random_(env.random.Fork("external-checks")),
      api_(api),
      pool_(pool),
      node_(absl::AsciiStrToLower(node)),
      options_(std::move(options)),
      network_(env.network, probe.means().names, options_.targets, "external_checks"),
      probe_(probe.On(network_)),
      changed_(env.scheduler) {}

void ExternalChecks::Run() {
  fiber::Group fibers(env_.scheduler);
  fibers.Spawn("external-runners", [this] { FollowRunners(); });
  fibers.Spawn("external-list", [this] { FollowChecks(); });
  fibers.Spawn("external-fitness", [this] { WatchFitness(); });
  const auto next = [this] {
    return due_.empty() || running_ == kRunningMax ? Instant::Never() : due_.begin()->first;
  };
  while (!absl::IsCancelled(changed_.Wait(next()))) {
    while (next() <= env_.clock.Now()) {
      const Key key = due_.extract(due_.begin()).value().second;
      const std::shared_ptr<Job>& job = entries_.at(key).job;
      job->due = Instant::Never();
      ++running_;
      fibers.Spawn("external-check", [this, key, job] {
        const auto entry = entries_.find(key);
        if (entry != entries_.end() && entry->second.job == job) RunJob(key);
        if (running_-- == kRunningMax) changed_.WakeAll();
      });
    }
    KONSUL_CHECK(due_.size() <= owned_ && owned_ <= entries_.size());
  }
}

void ExternalChecks::Warn(const absl::Status& status) {
  if (env_.scheduler.cancelled() || env_.clock.Now() < warn_at_) return;
  warn_at_ = env_.After(1min);
  env_.logger.Warn("agent", "external checks cannot use the catalog; retrying",
                   {{"error", status.message()}});
}

absl::StatusOr<http::Response> ExternalChecks::Call(http::Request request) {
  if (!options_.token.empty()) request.headers.Set("X-Consul-Token", options_.token);
  KONSUL_ASSIGN_OR_RETURN(http::Response response, http::Await(env_, api_, std::move(request)));
  if (response.status == 200) return response;
  KONSUL_RETURN_IF_ERROR(http::GatherBody(env_, response, kRowBytesMax));
  if (response.status == 413) return absl::OutOfRangeError(response.body);
  const bool is_stale = response.status == 409 && absl::StrContains(response.body, "is stale");
  return absl::Status(is_stale ? absl::StatusCode::kAborted : absl::StatusCode::kUnavailable,
                      absl::StrCat(response.status, " ", response.body));
}

absl::Status ExternalChecks::ReadRows(http::Response& response,
                                      absl::FunctionRef<absl::Status(json::value)> visit) {
  const auto read = [&](absl::string_view, std::optional<absl::string_view> text) {
    absl::StatusOr<json::value> row = record::ParseJson(text.value_or(""));
    return row.ok() ? visit(*std::move(row)) : row.status();
  };
  return subscription::ReadChanges(env_, response, kRowBytesMax, read).status();
}

absl::Status ExternalChecks::ReadEachNamespace(absl::string_view target,
                                               absl::FunctionRef<absl::Status(json::value)> visit) {
  const auto get = [&](absl::string_view list, absl::FunctionRef<absl::Status(json::value)> each) {
    KONSUL_ASSIGN_OR_RETURN(http::Request request, ParsedGet(list));
    KONSUL_ASSIGN_OR_RETURN(http::Response response, Call(std::move(request)));
    return ReadRows(response, each);
  };
  std::vector<std::string> names;
  absl::Status status = get("/v1/namespaces", [&](const json::value& row) {
    names.push_back(JsonView(row)["Name"].Text());
    return absl::OkStatus();
  });
  for (const std::string& name : names)
    status.Update(get(absl::StrReplaceAll(target, {{"ns=*", "ns=" + name}}), visit));
  return status;
}

void ExternalChecks::Follow(absl::string_view target, Listing& listing,
                            absl::FunctionRef<absl::Status(json::value)> visit,
                            absl::FunctionRef<absl::Status(bool)> done) {
  client::Follower follower(
      env_, {.interval = 1s, .backoff = {1s, 5s}, .jitter = env_.random.Fork(target)});
  const auto poll = [&]() -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(http::Request request, ParsedGet(target));
    follower.Prepare(request.query);
    request.target = http::BuildTarget(request.path, request.query);
    KONSUL_ASSIGN_OR_RETURN(http::Response response, Call(std::move(request)));
    listing.is_filtered = response.headers.Has("X-Consul-Results-Filtered-By-ACLs");
    if (listing.is_filtered) {
      Warn(absl::PermissionDeniedError(
          "acl.tokens.external_checks cannot read all nodes and services"));
    }
    KONSUL_RETURN_IF_ERROR(ReadRows(response, visit));
    follower.Take(response);
    return absl::OkStatus();
  };
  while (follower.Wait().ok()) {
    absl::Status status = poll();
    const bool is_too_large = absl::IsOutOfRange(status) && absl::StrContains(target, "ns=*");
    if (is_too_large) status = ReadEachNamespace(target, visit);
    // One namespace's list can be too large for every agent.
    const bool has_failed = !status.ok() && !is_too_large;
    listing.failing_since =
        has_failed ? std::min(listing.failing_since, env_.clock.Now()) : Instant::Never();
    status.Update(done(status.ok()));
    if (!status.ok() || is_too_large) follower.Fail();
    if (!status.ok()) Warn(status);
  }
}

void ExternalChecks::FollowRunners() {
  std::set<std::string> listed;
  const auto visit = [&](const json::value& row) {
    listed.insert(JsonView(row)["Node"].Text());
    return absl::OkStatus();
  };
  const auto done = [&](bool complete) {
    if (complete) healthy_ = listed;
    listed.clear();
    return ChooseRunners();
  };
  Follow(absl::StrCat("/v1/health/state/passing?filter=CheckID+%3D%3D+serfHealth&node-meta=",
                      kExternalRunnerMeta, ":true"),
         runner_list_, visit, done);
}

absl::Status ExternalChecks::ChooseRunners() {
  // After an outage of the servers, all agents have stopped, and they recover one after another.
  const bool has_just_recovered = listing_since_ > env_.clock.Now() - kFailureTolerated;
  std::map<Fitness, std::set<std::string>> agents;
  for (const std::string& agent : healthy_) {
    const Fitness fitness = FitnessOf(pool_, agent);
    const bool is_excused = has_just_recovered && fitness == Fitness::kStopped;
    agents[is_excused ? Fitness::kFit : fitness].insert(absl::AsciiStrToLower(agent));
  }
  std::set<std::string> runners = agents.empty() ? std::set<std::string>() : agents.begin()->second;
  if (runners == runners_) return absl::OkStatus();
  runners_ = std::move(runners);
  // Other fibers may change the entries while this one yields.
  for (auto it = entries_.begin(); it != entries_.end();) {
    const Key key = it->first;
    Assign(key, it->second);
    KONSUL_RETURN_IF_ERROR(env_.scheduler.YieldInBackground());
    it = entries_.upper_bound(key);
  }
  return absl::OkStatus();
}

Fitness ExternalChecks::OwnFitness() const {
  const Instant limit = env_.clock.Now() - kFailureTolerated;
  if (std::min(runner_list_.failing_since, check_list_.failing_since) <= limit)
    return Fitness::kStopped;
  const bool is_partial =
      runner_list_.is_filtered || check_list_.is_filtered || refused_since_ <= limit;
  return is_partial ? Fitness::kPartial : Fitness::kFit;
}

// The write has an outdated index, so it changes nothing.
bool ExternalChecks::IsRefusalOver(const Key& key) {
  const auto entry = entries_.find(key);
  if (entry == entries_.end()) return true;
  json::value row = entry->second.row;
  row.get_object()["ModifyIndex"] = 1;
  return absl::IsAborted(
      Transact(key, {Operation("Check", "cas", row, std::get<1>(key))}).status());
}

void ExternalChecks::WatchFitness() {
  for (Fitness before = Fitness::kFit; env_.Sleep(kFitnessInterval).ok();) {
    if (refused_ && IsRefusalOver(Key(*refused_))) {
      refused_.reset();
      refused_since_ = Instant::Never();
    }
    const Fitness fitness = OwnFitness();
    listing_since_ = fitness == Fitness::kStopped ? Instant::Never()
                                                  : std::min(listing_since_, env_.clock.Now());
    if (before == Fitness::kFit && fitness != Fitness::kFit)
      env_.logger.Warn("agent", "leaving external checks to agents that can store their results");
    before = fitness;
    Announce(pool_, fitness);
    ChooseRunners().IgnoreError();  // only cancelled
  }
}

void ExternalChecks::FollowChecks() {
  uint64_t listing = 1;
  const auto visit = [&](json::value value) {
    const JsonView row(value);
    const Key key = {row["Namespace"].Text("default"), row["Node"].Text(), row["CheckID"].Text()};
    // Every namespace shows the checks of the node itself.
    const bool is_copy = row["ServiceID"].IsEmpty() && std::get<0>(key) != "default";
    if (is_copy || !IsRunnable(row["Definition"])) return absl::OkStatus();
    const bool is_new = !entries_.contains(key);
    if (is_new && !FitsLimitOrReserve(kChecksMax, by_namespace_, std::get<0>(key))) {
      Warn(absl::ResourceExhaustedError("only 100,000 external checks are run"));
      return absl::OkStatus();
    }
    if (is_new) by_namespace_.Add(std::get<0>(key), 1);
    Entry& entry = entries_[key];
    const JsonView before(entry.row);
    if (before["Definition"].Value() != row["Definition"].Value() ||
        before["ServiceID"].Value() != row["ServiceID"].Value()) {
      Withdraw(key, entry);
    }
    entry.row = std::move(value);
    entry.listed = listing;
    Assign(key, entry);
    return absl::OkStatus();
  };
  const auto done = [&](bool complete) -> absl::Status {
    size_t visited = 0;
    for (auto it = entries_.begin(); complete && it != entries_.end();) {
      // Only this fiber adds or erases entries, so the iterator stays valid.
      if (++visited % kSweptPerTurn == 0)
        KONSUL_RETURN_IF_ERROR(env_.scheduler.YieldInBackground());
      const bool is_gone = it->second.listed != listing;
      if (is_gone) Withdraw(it->first, it->second);
      if (is_gone) by_namespace_.Remove(std::get<0>(it->first), 1);
      it = is_gone ? entries_.erase(it) : std::next(it);
    }
    ++listing;
    return absl::OkStatus();
  };
  Follow(absl::StrCat("/v1/health/state/any?ns=*&node-meta=", kExternalNodeMeta, ":true"),
         check_list_, visit, done);
}

void ExternalChecks::Assign(const Key& key, Entry& entry) {
  const uint64_t seed = HashContent(absl::AsciiStrToLower(std::get<1>(key)));
  const auto owner = std::max_element(
      runners_.begin(), runners_.end(),
      [&](const auto& a, const auto& b) { return HashContent(a, seed) < HashContent(b, seed); });
  if (owner == runners_.end() || *owner != node_) return Withdraw(key, entry);
  if (entry.job != nullptr) return;
  const absl::StatusOr<CheckDefinition> definition = DefinitionOf(JsonView(entry.row));
  entry.job =
      std::make_shared<Job>(Job{definition, Verdict(definition.value_or(CheckDefinition()))});
  ++owned_;
  const Duration most = definition.ok() ? std::min(definition->interval, kFirstRunMax) : 1s;
  Schedule(key, *entry.job,
           env_.After(Duration(random_.Below(static_cast<uint64_t>(most.count())))));
}

void ExternalChecks::Withdraw(const Key& key, Entry& entry) {
  if (entry.job == nullptr) return;
  due_.erase({entry.job->due, key});
  entry.job = nullptr;
  --owned_;
}

void ExternalChecks::Schedule(const Key& key, Job& job, Instant due) {
  KONSUL_CHECK(job.due == Instant::Never());
  job.due = due;
  const auto added = due_.emplace(due, key).first;
  if (added == due_.begin()) changed_.WakeAll();
}

void ExternalChecks::RunJob(const Key& key) {
  const std::shared_ptr<Job> job = entries_.at(key).job;
  const auto is_current = [&] { return entries_.contains(key) && entries_.at(key).job == job; };
  json::value row = entries_.at(key).row;
  const auto index = [&] { return JsonView(entries_.at(key).row)["ModifyIndex"].Unsigned(); };
  const uint64_t index_before = index();
  const Instant begun = env_.clock.Now();
  const absl::StatusOr<CheckDefinition>& check = job->definition;
  absl::StatusOr<Finding> finding =
      check.ok() ? probe_.Look(*check, &job->connection)
                 : Finding{catalog::kCritical, std::string(check.status().message())};
  if (!finding.ok() || !is_current()) return;
  absl::StatusOr<json::value> stored = Store(key, *job, std::move(row), *std::move(finding));
  if (!is_current()) return;
  if (!stored.ok() && !absl::IsAborted(stored.status())) {
    Warn(stored.status());
    refused_ = key;
    refused_since_ = std::min(refused_since_, env_.clock.Now());
  }
  // A listing that came meanwhile may be newer, and would not be repeated.
  if (stored.ok() && !stored->is_null() && index() == index_before)
    entries_.at(key).row = *std::move(stored);
  const Duration interval = check.ok() ? check->interval : kDefaultInterval;
  Schedule(key, *job, std::max(begun + interval, env_.clock.Now()));
}

absl::StatusOr<json::value> ExternalChecks::Transact(const Key& key,
                                                     const json::array& operations) {
  http::Request request =
      http::Request::Make("PUT", "/v1/txn?ns=" + std::get<0>(key), json::serialize(operations));
  KONSUL_RETURN_IF_ERROR(http::ParseTarget("PUT", request.target, request.path, request.query));
  KONSUL_ASSIGN_OR_RETURN(http::Response response, Call(std::move(request)));
  KONSUL_RETURN_IF_ERROR(http::GatherBody(env_, response, 4 * kRowBytesMax));
  KONSUL_ASSIGN_OR_RETURN(const json::value body, record::ParseJson(response.body));
  const json::array& results = JsonView(body)["Results"].Array();
  if (results.empty()) return absl::UnavailableError("a transaction has no results");
  return results.back();
}

absl::StatusOr<json::value> ExternalChecks::Store(const Key& key, Job& job, json::value row,
                                                  Finding finding) {
  const CheckDefinition check = job.definition.value_or(CheckDefinition());
  const JsonView before(row);
  const std::string& node = std::get<1>(key);
  const Instant now = env_.clock.Now();
  const std::string status(job.verdict.After(finding.status).value_or(before["Status"].TextView()));
  job.critical_since =
      status == catalog::kCritical ? std::min(job.critical_since, now) : Instant::Never();
  const json::value service =
      json::object{{"ID", check.service_id}, {"Service", before["ServiceName"].Text()}};
  const bool expired = check.deregister_after > Duration::zero() && !check.service_id.empty() &&
                       job.critical_since <= now - check.deregister_after;
  const std::vector<std::string> tags = before["ServiceTags"].Texts();
  ResultTags results;
  results.Add(check, status, RoleAfter(catalog::RoleIn(tags), finding.role, status));
  const bool retags = !check.service_id.empty() && results.AppliedTo(tags) != tags;
  const bool has_news =
      finding.output != job.written_output && now >= job.written_at + kOutputInterval;
  if (status == before["Status"].TextView() && !retags && !expired && !has_news &&
      job.written_index == before["ModifyIndex"].Unsigned()) {
    return nullptr;
  }

  // The time makes each write a change, so that a delayed earlier one finds another index.
  const size_t room = std::min<size_t>(check.output_max > 0 ? check.output_max : SIZE_MAX, 3500);
  row.get_object()["Output"] =
      absl::StrCat(finding.output.substr(0, room), kCheckedBy, node_, " at ",
                   record::FormatRfc3339(env_.clock.WallNow()), ")");
  row.get_object()["Status"] = status;
  row.get_object()["Type"] = std::string(check.Type());
  json::array operations = {Operation("Check", "cas", row, node)};
  if (expired) {
    operations.push_back(Operation("Service", "delete", service, node));
  } else if (retags) {
    KONSUL_ASSIGN_OR_RETURN(const json::value read,
                            Transact(key, {Operation("Service", "get", service, node)}));
    json::object stored = JsonView(read)["Service"].Object();
    const std::vector<std::string> next = results.AppliedTo(JsonView(stored, "Tags").Texts());
    stored["Tags"] = json::array(next.begin(), next.end());
    operations.push_back(Operation("Service", "cas", stored, node));
    operations.push_back(Operation("Check", "get", row, node));
  }
  job.written_index = 0;
  KONSUL_ASSIGN_OR_RETURN(const json::value result, Transact(key, operations));
  job.written_index = JsonView(result)["Check"]["ModifyIndex"].Unsigned();
  job.written_at = now;
  job.written_output = std::move(finding.output);
  return JsonView(result)["Check"].Value();
}

}  // namespace konsul::agent
