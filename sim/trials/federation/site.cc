#include <boost/json/value.hpp>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "core/acl/commands.h"
#include "core/api/execute.h"
#include "core/base/check.h"
#include "core/catalog/node.h"
#include "core/federation/feature.h"
#include "core/federation/runtime.h"
#include "core/http/await.h"
#include "core/kv/entry.h"
#include "core/query/query.h"
#include "core/session/session.h"
#include "core/snapshot/row_bytes.h"
#include "core/state/table_info.h"
#include "sim/checkers/json_match.h"
#include "sim/trials/federation/lab.h"

namespace konsul::federation::trial {
namespace {

constexpr Duration kAdminTimeout = 20s;

std::string Quoted(Text json) { return absl::StrReplaceAll(json, {{"'", "\""}}); }

std::string ContentOf(Table table, Text stored, bool& local) {
  if (table == Table::kKv) {
    const auto entry = record::Decode<kv::EntryView>(stored).value_or(kv::EntryView{.value = "?"});
    return StrCat(entry.value, entry.flags == entry.value.size() ? "" : " with other flags");
  }
  if (table == Table::kQueries) {
    const auto query = *record::Decode<query::PreparedQuery>(stored);
    local = !query.session.empty();
    return query.service.service;
  }
  if (table == Table::kAclPolicies) return record::Decode<acl::Policy>(stored)->description;
  if (table == Table::kAclMethods) return record::Decode<acl::AuthMethod>(stored)->description;
  const auto token = *record::Decode<acl::Token>(stored);
  local = token.local;
  return token.description;
}

api::Endpoints SiteEndpoints() {
  api::Endpoints all = StatusEndpoints();
  absl::c_move(SetupEndpoints(), std::back_inserter(all));
  return all;
}

}  // namespace

// One start of the server, with all that it would get from the WAN and access control.
class Site::Server final : api::Datacenters, Logger {
 public:
  Server(Site& site, const env::Env& env)
      : site_(site),
        rig({env.clock, env.network, env.disk, env.random, env.secrets, env.scheduler, *this},
            site.cluster_.Parts(),
            {.node = {.admin_timeout = kAdminTimeout,
                      .datacenter = site.name,
                      .long_reads = {.most = 8, .waiting_time_max = 50ms, .piece_bytes = 2048},
                      .acl = {.enabled = site.config.acls,
                              .primary_datacenter = site.config.primary}},
             .endpoints = SiteEndpoints(),
             .federation =
                 site.config.replicates ? std::optional(site.config.limits) : std::nullopt,
             .access = site.config.acls ? &tokens_ : nullptr,
             .datacenters = site.config.wan ? this : nullptr}),
        fibers(env.scheduler) {
    if (site.config.replicates) fibers.Spawn("replication", [this] { runtime().Run(); });
  }
  Runtime& runtime() const { return rig.node.Get<Runtime>(); }

 private:
  std::vector<std::string> Others() const override {
    std::vector<std::string> others(site_.lab_.names.begin(), site_.lab_.names.end());
    std::erase(others, site_.name);
    return others;
  }
  bool IsConnected(const std::string& name) const override {
    return !site_.lab_.cut.contains({site_.name, name});
  }
  absl::StatusOr<http::Response> Ask(const std::string& name, const http::Request& request, size_t,
                                     Instant) override {
    return site_.lab_.Carry(site_.name, name, request);
  }
  gossip::Pool* pool() override { return nullptr; }

  bool Enabled(LogLevel) const override { return true; }
  void Write(LogLevel level, Text, Text message, absl::Span<const LogField>) override {
    site_.log.push_back(StrCat(LogLevelName(level), ": ", message));
    site_.lab_.Note(StrCat(site_.name, " logs ", site_.log.back()));
  }

  Site& site_;
  sim::rig::Tokens tokens_{[](Text secret) { return sim::rig::IdentityOf("token", secret); }};

 public:
  sim::rig::Rig rig;
  std::vector<std::unique_ptr<api::FrozenTables>> hogs;
  fiber::Group fibers;
};

Site::Site(Lab& lab, std::string name_in, Config config_in)
    : name(std::move(name_in)),
      config(std::move(config_in)),
      lab_(lab),
      cluster_(lab.env.scheduler, tables) {
  const absl::Status no_leader = absl::UnavailableError("No cluster leader");
  cluster_.old_servers = {"old"};
  cluster_.stats.cluster = ClusterId(lab.run.random().Next());
  cluster_.on_stats = [this] {
    cluster_.stats.role = leads ? raft::Role::kLeader : raft::Role::kFollower;
    cluster_.stats.term = Term(term);
  };
  cluster_.on_barrier = [this, no_leader] {
    ++barriers;
    return quorum ? absl::OkStatus() : no_leader;
  };
  cluster_.on_execute = [this, no_leader](Text command) -> absl::StatusOr<std::string> {
    KONSUL_RETURN_IF_ERROR(lab_.env.Sleep(commit_time));
    if (!quorum) return no_leader;
    if (before_commit) before_commit(command);
    return Commit(command);
  };
  if (config.upgraded) Apply(state::RaiseLevel{state::kLevelMax});
  Restart();
}

Site::~Site() = default;

void Site::Stop() {
  server_->fibers.Cancel();
  server_->fibers.Join();
}

void Site::Restart() {
  if (server_ != nullptr) Stop();
  server_ = std::make_shared<Server>(*this, lab_.env);
  log.clear();
}

http::Response Site::Serve(const http::Request& request) {
  const std::shared_ptr<Server> server = server_;
  if (absl::StartsWith(request.path, api::kWanPathPrefix)) return server->runtime().Serve(request);
  http::Response response = server->rig.Handle(request);
  http::GatherBody(lab_.env, response, SIZE_MAX).IgnoreError();
  return response;
}

http::Response Site::Call(Text method, Text target, Text body, int status, Text part, Text token) {
  http::Request request = Parsed(http::Request::Make(method, target, Quoted(body)));
  request.headers.Set("X-Consul-Token", token);
  const std::string what = StrCat(name, ": ", method, " ", target, " ", body);
  if (method != "GET") lab_.Note(what);
  const Instant begun = lab_.now();
  http::Response response = Serve(request);
  if (!absl::StrContains(response.body, "continues in the background"))
    lab_.Require(lab_.now() < begun + kAdminTimeout, "a response before the timeout: " + what);
  if (status != 0 && response.status != status)
    lab_.Equal(what, StrCat(response.status, " ", response.body), StrCat(status, " ", part));
  lab_.Contains(what, response.body, Quoted(part));
  return response;
}

void Site::Expect(Text target, Text json, Duration limit, Text token) {
  const boost::json::value expected = checkers::MustParse(Quoted(json));
  for (const Instant end = lab_.now() + limit; lab_.run.ok(); lab_.Sleep(limit / 16)) {
    const std::string body = Call("GET", target, "", 200, "", token).body;
    if (!lab_.run.ok()) return;
    const std::string difference = checkers::Difference(checkers::MustParse(body), expected);
    if (difference.empty()) return;
    lab_.Require(lab_.now() < end, StrCat(name, ": GET ", target, ": ", difference, " in ", body));
  }
}

uint64_t Site::Number(Text target, Text pointer) {
  const std::string body = Call("GET", target).body;
  if (!lab_.run.ok()) return 0;
  const boost::json::value all = checkers::MustParse(body);
  const int64_t* number = checkers::At(all, std::string(pointer)).if_int64();
  lab_.Require(number != nullptr, StrCat("a number at ", pointer, " in ", body));
  return number == nullptr ? 0 : static_cast<uint64_t>(*number);
}

Contact Site::Greet(const Contact& contact, int status) {
  const http::Response response =
      Serve(Parsed(http::Request::Make("POST", kContactPath, record::Encode(contact))));
  lab_.Equal("status of a contact", StrCat(response.status), StrCat(status));
  return record::Decode<Contact>(response.body).value_or(Contact());
}

std::string Site::OwnerOf(const http::Request& request) {
  return server_->runtime().OwnerOf(request);
}

std::string Site::InitialPrimary() { return server_->runtime().InitialPrimary(); }

api::Replication& Site::replication() { return server_->runtime(); }

std::vector<api::Reading> Site::Readings() { return server_->runtime().Readings(); }

double Site::Metric(Text metric) {
  std::optional<double> sum;
  std::set<Text> seen;
  Text last;
  for (const api::Reading& each : Readings()) {
    lab_.Require(seen.insert(each.name).second || each.name == last, "adjacent series of a metric");
    last = each.name;
    if (each.name == StrCat("konsul_", metric)) sum = sum.value_or(0) + each.value;
  }
  return sum.value_or(-1);
}

size_t Site::CountLog(Text part) const {
  return static_cast<size_t>(
      absl::c_count_if(log, [&](const auto& line) { return absl::StrContains(line, part); }));
}

std::string Site::Commit(Text command) {
  absl::StatusOr<std::string> result = cluster_.Apply(command);
  KONSUL_CHECK(result.ok(), result.status().ToString());
  if (after_commit) after_commit(command);
  return *std::move(result);
}

std::string Site::Execute(std::string command, bool leased) {
  const state::OutcomeOr outcome = leased ? api::ExecuteBytes(server_->rig.node, std::move(command))
                                          : record::Decode<state::Outcome>(Commit(command));
  if (!outcome.ok()) return std::string(outcome.status().message());
  if (!outcome->error.empty()) return outcome->error;
  return outcome->success ? "ok" : "no";
}

std::string Site::Session() {
  if (!tables[Table::kSessions].contains(Uuid(0))) {
    Apply(catalog::Register{.node = {.name = "n", .address = "10.0.0.1"}});
    Apply(session::Create{{.id = Uuid(0), .node = "n"}});
  }
  return Uuid(0);
}

std::string Site::Lock(Text key) {
  return Apply(kv::Op{kv::Verb::kLock, std::string(key), "locked", 6, 0, Session()});
}

std::string Site::Set(const std::string& row, Text value, bool local) {
  const auto table = static_cast<Table>(row[0]);
  const std::string key = row.substr(1);
  const Duration time(lab_.env.clock.WallNow().ns);
  if (table == Table::kKv) {
    return value.empty() ? Write(kv::Delete{.key = key, .asked = time})
                         : Write(kv::Put{key, value, value.size(), {}, time});
  }
  if (table == Table::kQueries) {
    if (value.empty()) return Write(query::Remove{key});
    return Write(query::Store{{.id = key,
                               .name = "q" + key,
                               .session = local ? Session() : "",
                               .service = {.service = std::string(value)}},
                              !tables[table].contains(key)});
  }
  if (value.empty()) return Write(acl::Remove{table, {key}});
  const acl::Object object{std::string(value)};
  acl::Row any = acl::Policy{object, key, key};
  if (table == Table::kAclMethods) any = acl::AuthMethod{object, key, "jwt"};
  if (table == Table::kAclTokens) any = acl::Token{{object}, key, SecretOf(key), {}, local};
  return Write(acl::Store{acl::Store::Mode::kReplace, {any}});
}

Content Site::Read(Text stream, bool local) const {
  const Text prefix = absl::StartsWith(stream, "kv:") ? stream.substr(3) : "";
  Content content;
  const auto add = [&](Table table) {
    for (const auto& [key, stored] : tables[table]) {
      bool is_local = !absl::StartsWith(key, prefix);
      std::string value = ContentOf(table, stored, is_local);
      if (is_local == local) content[static_cast<char>(table) + key] = std::move(value);
    }
  };
  if (stream == "acl") add(Table::kAclPolicies), add(Table::kAclTokens);
  if (stream != "acl") add(Table::kKv);
  if (stream == "dr") add(Table::kQueries), add(Table::kAclMethods);
  return content;
}

size_t Site::deletions(Text stream) const {
  const std::string list = StrCat("d", stream, Text("\0", 1));
  return static_cast<size_t>(absl::c_count_if(
      tables[Table::kJournal], [&](const auto& row) { return absl::StartsWith(row.first, list); }));
}

Settings Site::settings() { return *SettingsOf(*tables.Read()); }

Cursor Site::cursor() const {
  const Tables::Map& all = tables[Table::kCursors];
  return all.empty() ? Cursor() : *record::Decode<Cursor>(all.begin()->second);
}

uint64_t Site::index() const { return cluster_.applied().value; }

void Site::Reconfigure(absl::FunctionRef<void(Settings&)> change) {
  Settings next = settings();
  next.self = name;
  change(next);
  lab_.Equal("new settings", Apply(Configure{next}), "ok");
}

std::string Site::Snapshot() const {
  std::string rows;
  for (const state::TableInfo& info : state::kTables) {
    if (!info.restored) continue;
    for (const auto& [key, value] : tables[info.table])
      snapshot::AppendRow(static_cast<uint8_t>(info.table), key, value, rows);
  }
  return rows;
}

void Site::Restore(Text snapshot) {
  lab_.Note(name + " is restored");
  const std::string id = Uuid(index());
  Apply(snapshot::Restore{id, snapshot::Step::kBegin});
  Apply(snapshot::Restore{id, snapshot::Step::kPiece, 0, snapshot});
  lab_.Equal("restore", Apply(snapshot::Restore{id, snapshot::Step::kCommit, 1}), "ok");
}

void Site::SetBusy(bool busy) {
  api::LongReads& reads = server_->rig.node.long_reads;
  if (!busy) server_->hogs.clear();
  while (busy && reads.open() < reads.options().most) {
    server_->hogs.push_back(std::make_unique<api::FrozenTables>(reads, tables));
    server_->hogs.back()->BecomeLong().IgnoreError();
  }
}

}  // namespace konsul::federation::trial
