// Reads and writes the catalog as a server's own agent and as a client agent, with tokens of random
// rights, malformed commands and lost leaders. A model of docs/reference/acl-rules.md predicts each
// result and the visible rows. Unchanged rows of the agent's own node must not be sent again.
#ifndef KONSUL_SIM_TRIALS_AGENT_CATALOG_ACCESS_H_
#define KONSUL_SIM_TRIALS_AGENT_CATALOG_ACCESS_H_

#include <map>
#include <set>
#include <string>

#include "absl/strings/match.h"
#include "core/agent/remote_catalog.h"
#include "core/agent/server_catalog.h"
#include "sim/trials/agent/server.h"

namespace konsul::sim::agent_trials {

class CatalogAccess : Generator {
 public:
  CatalogAccess(TrialRun& run, const env::Env& env, bool acls)
      : Generator(run),
        env_(env),
        acls_(acls),
        server_(env, acls, agent::CatalogServiceEndpoints()) {}

  void Run() {
    server_.node().audit = [this](std::string entry) { audit_ = std::move(entry); };
    for (int i = 0; i < 150 && run_.ok(); ++i) {
      remote_ = !OneIn(3);
      server_.has_leader = !OneIn(12);
      node_ = Any({kNode, kNode, kNode, "n2"});
      tokens_ = {.fallback = AnyRights(), .agent = OneIn(2) ? "" : AnyRights()};
      token_ = OneIn(3) ? agent::Catalog::Token() : AnyRights();
      // A server's own agent needs no token.
      checked_ = acls_ && (remote_ || token_);
      rights_ = !checked_
                    ? "www"
                    : token_.value_or(tokens_.agent.empty() ? tokens_.fallback : tokens_.agent);
      run_.Note(remote_ ? "remote" : "local", " call for ", node_, " with ", rights_);
      constexpr void (CatalogAccess::* kAll[])() = {
          &CatalogAccess::Read,     &CatalogAccess::Read,   &CatalogAccess::AddService,
          &CatalogAccess::AddCheck, &CatalogAccess::Remove, &CatalogAccess::Rare};
      (this->*Pick(kAll))();
    }
  }

 private:
  using Code = absl::StatusCode;
  struct Rows {
    std::map<std::string, uint64_t> ports;  // by service
    std::set<std::string> checks;           // by service, or "" for the node
  };

  std::string AnyRights() {
    std::string rights;
    while (rights.size() < 3) rights += Any({"w", "w", "r", "d"});
    return rights;
  }
  char RightTo(const std::string& owner) const {
    return rights_[owner.empty() ? 0 : owner == "web" ? 1 : 2];
  }
  agent::Catalog& Catalog() { return remote_ ? static_cast<agent::Catalog&>(client_) : own_; }

  // Returns whether the call was to succeed.
  bool Judge(const absl::Status& status, Code early, bool allowed, Code late = Code::kOk) {
    const Code code = early != Code::kOk    ? early
                      : !allowed            ? Code::kPermissionDenied
                      : !server_.has_leader ? Code::kDeadlineExceeded
                                            : late;
    run_.Expect(status.code() == code, "catalog-result", "expected ",
                absl::StatusCodeToString(code), ", got ", status.ToString());
    if (remote_) {
      run_.Expect(absl::StrContains(audit_, "denied") == (code == Code::kPermissionDenied),
                  "catalog-audit", audit_);
    }
    return code == Code::kOk;
  }
  // A token's write must not create the node, which would lack an address.
  Code IfNodeIsMissing() const {
    return checked_ && !nodes_.contains(node_) ? Code::kUnavailable : Code::kOk;
  }

  void Read() {
    const auto read = Catalog().Read(node_, token_, env_.After(1s));
    if (!Judge(read.status(), Code::kOk, RightTo("") != 'd') || !read.ok()) return;
    std::string actual = absl::StrCat(read->nodes.size()),
                expected = nodes_.contains(node_) ? "1" : "0";
    for (const catalog::Service& row : read->services)
      absl::StrAppend(&actual, " ", row.id, row.port, "/", row.weights.passing);
    for (const catalog::Check& row : read->checks) {
      absl::StrAppend(&actual, " ", row.id, row.status);
      run_.Expect(row.since > 0s, "catalog-rows", row.id, " lacks the time of its status");
    }
    const Rows rows = nodes_.contains(node_) ? nodes_[node_] : Rows();
    for (const auto& [name, port] : rows.ports)
      expected += RightTo(name) == 'd' ? "" : absl::StrCat(" ", name, port, "/1");
    for (const std::string& owner : rows.checks)
      expected += RightTo(owner) == 'd' ? "" : " of-" + owner + "critical";
    Same("catalog-rows", actual, expected);
    if (!remote_) return;
    run_.Expect(absl::StrContains(audit_, R"("service","name":"","prefix":true)"), "catalog-audit",
                audit_);
    if (node_ != kNode) return;
    // The same rows may have been removed and written again, with other indexes.
    const std::string seen = expected + absl::StrCat(" ", writes_);
    run_.Expect(std::exchange(seen_, seen) != seen || bytes_ == 0, "catalog-cost",
                "unchanged rows are sent again");
  }

  // The server completes what a client agent sends.
  void AddService() {
    const std::string name = Any({"web", "db"});
    catalog::Service row{.name = name, .port = 1 + Below(2)};
    if (!remote_)
      row = {.node = node_, .id = name, .name = name, .port = row.port, .weights = {1, 1}};
    const catalog::Register command{.node = {.name = node_}, .skip_node = true, .services = {row}};
    if (Judge(Write(command), IfNodeIsMissing(), RightTo(name) == 'w'))
      nodes_[node_].ports[name] = row.port;
  }
  void AddCheck() {
    const std::string owner = Any({"", "web", "db"});
    const bool orphan =
        !owner.empty() && !(nodes_.contains(node_) && nodes_[node_].ports.contains(owner));
    catalog::Check row{.id = "of-" + owner, .service_id = owner};
    if (!remote_) row = {.node = node_, .id = row.id, .status = "critical", .service_id = owner};
    const catalog::Register command{.node = {.name = node_}, .skip_node = true, .checks = {row}};
    if (Judge(Write(command), IfNodeIsMissing(), RightTo(orphan ? "" : owner) == 'w',
              orphan ? Code::kFailedPrecondition : Code::kOk))
      nodes_[node_].checks.insert(owner);
  }
  void Remove() {
    const std::string owner = Any({"", "web", "db"});
    const bool service = !owner.empty() && OneIn(2);
    Rows none;
    Rows& rows = nodes_.contains(node_) ? nodes_[node_] : none;
    const bool exists = service ? rows.ports.contains(owner) : rows.checks.contains(owner);
    const catalog::Deregister command{node_, service ? "" : "of-" + owner, service ? owner : ""};
    if (!Judge(Write(command), Code::kOk, RightTo("") == 'w' || (exists && RightTo(owner) == 'w')))
      return;
    rows.checks.erase(owner);
    if (service) rows.ports.erase(owner);
  }
  void Rare() {
    catalog::Register command{
        .node = {.id = "00000000-0000-0000-0000-0000000000" + node_.substr(1) + "0",
                 .name = node_}};
    if (!remote_ || OneIn(3)) {
      if (Judge(Write(command), Code::kOk, RightTo("") == 'w')) nodes_[node_];
      return;
    }
    const uint64_t kind = Below(6);
    if (kind == 0) command.node.id.clear();
    if (kind == 1) command.services = {{.name = "web"}};
    if (kind == 2)
      command = {.node = {.name = node_}, .skip_node = true, .services = {{.id = "a"}}};
    garbled_ = kind == 3;
    if (kind == 5) {
      // An older server, or a proxy.
      constexpr int kStatuses[] = {400, 404, 500, 403};
      const int status = Pick(kStatuses);
      foreign_ = http::Response::Text(status, "no");
      if (OneIn(2)) foreign_->headers.Set("Konsul-Status", Any({"0", "x"}));
      const Code code = status == 403 ? Code::kPermissionDenied : Code::kUnavailable;
      run_.Expect(Write(command).code() == code, "catalog-result", "status ", status,
                  " is misread");
      return;
    }
    Judge(kind == 4 ? Write(catalog::Deregister{node_}) : Write(command), Code::kFailedPrecondition,
          true);
  }

  template <typename Command>
  absl::Status Write(const Command& command) {
    absl::Status status = Catalog().Write(command, token_, env_.After(1s));
    writes_ += status.ok() && node_ == kNode ? 1U : 0U;
    return status;
  }
  http::Response Ask(http::Request request) {
    if (foreign_) return *std::exchange(foreign_, {});
    if (std::exchange(garbled_, false)) request.body.resize(request.body.size() / 2);
    http::Response response = server_.Handle(request);
    bytes_ = response.body.size();
    return response;
  }

  const env::Env env_;
  const bool acls_;
  Server server_;
  api::AgentTokens tokens_;
  agent::ServerCatalog own_{server_.node()};
  agent::RemoteCatalog client_{
      kNode, [this](const http::Request& request, size_t, Instant) { return Ask(request); },
      nullptr, &tokens_};
  std::map<std::string, Rows> nodes_;
  uint64_t writes_ = 0;
  std::string seen_;  // by the client agent's last read of its node
  // Of the current call.
  bool remote_ = false, checked_ = false, garbled_ = false;
  std::string node_, rights_, audit_;
  agent::Catalog::Token token_;
  std::optional<http::Response> foreign_;
  size_t bytes_ = 0;
};

}  // namespace konsul::sim::agent_trials

#endif  // KONSUL_SIM_TRIALS_AGENT_CATALOG_ACCESS_H_
