// The cost of a request follows its response and the changes before it, not the catalog's size.
// Each request runs against two catalogs; rows read and time slices are compared.
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/api/runtimes.h"
#include "core/catalog/node.h"
#include "core/catalog/views.h"
#include "core/server/node_uuid.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "gtest/gtest.h"
#include "tests/support/core/gossip/fake_pool.h"
#include "tests/support/net/api/browse.h"
#include "tests/support/net/api/openapi.h"

namespace konsul::net_api {
namespace {

constexpr int kSmall = 30, kLarge = 300;
// Far below the kLarge - kSmall additional rows that any scan would read.
constexpr uint64_t kSlack = 8;

// Endpoints that are not measured, by reason.
const std::map<std::string, std::string> kExempt = {
    {"the request or response holds the whole catalog",
     "snapshotSave snapshotRestore eurekaApps clusterSnapshot clusterSnapshotPut"},
    {"counts or lists all members of the network segments", "segmentMembers segmentNftables"},
    {"its hash code counts every instance; computed once per index", "eurekaDelta"},
    {"its filters are regular expressions over all nodes or instances", "eventFire"},
    {"reads no tables",
     "agentConnectCARoots agentConnectCALeaf "
     "chaosRunList chaosRunRead agentChaosList agentChaosPut agentChaosDelete agentMetricsHistory "
     "agentToken aclTemplateList aclTemplateRead aclTemplatePreview"},
    {"reads only config entries and the CA roots", "discoveryChain discoveryChainOverride"},
    {"reads only the agent's xDS streams", "agentConnectXds"},
    {"reads only the CA's tables", "caRoots caGetConfiguration caSetConfiguration caSign"},
    {"reads only config entries", "intentionCreate intentionRead intentionUpdate intentionDelete"},
    {"queries other endpoints, which are measured", "intentionExplain agentConnectAuthorize"},
    {"reads only the series, runs and instances of one service, or its timeline",
     "anomalyHistory capacityRead remediationRunRead remediationPreview remediationStart "
     "remediationApprove remediationCancel remediationRestartReport"},
    {"reads only the alerts and the health history, which are bounded", "alertRetire"},
    {"reads only peerings and the services that they share",
     "peeringGenerateToken peeringEstablish peeringRead"},
    {"reads only the KV history",
     "historyRuleList historyRulePut historyRuleDelete historyChanges historyGet historyDiff "
     "historyRollback"},
    {"reads only replicated tables, which exclude the catalog",
     "replicationStatus replicationRuleList replicationRulePut replicationRuleDelete "
     "replicationRootList replicationConflictList replicationConflictClear replicationVerify "
     "replicationAccept replicationPromote drStatus drSetup drRemove drPromote drDemote "
     "browseConflicts aclReplication"},
    {"reads only the migration's tables, and the rows that the request names",
     "migrationRead migrationStart migrationEnd migrationStep migrationImport migrationMirror "
     "migrationMarks"},
    {"reads only ACL tables",
     "credentialsList credentialsRotate federationToken federationJoin federationRemove "
     "aclBootstrap aclPolicyRead aclPolicyUpdate aclPolicyDelete aclPolicyReadByName aclRoleRead "
     "aclRoleUpdate aclRoleDelete aclRoleReadByName aclTokenRead aclTokenUpdate aclTokenDelete "
     "aclAssignmentCreate aclAssignmentRead aclAssignmentExtend aclAssignmentDelete aclEffective "
     "aclAssignmentList aclUserList aclUserRead aclUserDelete aclGroupList aclSyncList aclSyncNow "
     "aclTokenClone aclAuthMethodCreate aclAuthMethodRead aclAuthMethodUpdate aclAuthMethodDelete "
     "aclBindingRuleCreate aclBindingRuleRead aclBindingRuleUpdate aclBindingRuleDelete aclImport "
     "aclLoginMethods aclOidcAuthUrl aclOidcCallback "
     "aclSamlMetadata aclLogin aclLogout aclExplain aclAuthorize"},
    {"reads only the tables of quotas and usage",
     "quotaRead quotaTokenList quotaTokenRead quotaTokenUpdate quotaTokenDelete usageRead "
     "usageSettings usageConfigure usageBudgetList usageBudgetSet usageBudgetDelete"},
    {"checks every key, token and service name of the namespace", "usageIdle"},
    {"a binary protocol, which covers all that an edge node stores", "edgePoll edgeExchange"},
    {"scores every instance of the services on its page", "portalServices"},
    {"carries other requests and streams", "webSocket"},
};

// In addition to the examples of docs/reference/openapi.yaml, which do not name the large service.
// An empty token is the management token; SESSION stands for the last session created.
struct Probe {
  const char *endpoint, *ask, *body = "", *token = "";
};
constexpr char kApp[] = R"(service "big" { policy = "write" } node_prefix "" { policy = "read" })";
constexpr char kHost[] = R"(service_prefix "" { policy = "read" } node "host-7" { policy = "read" }
                            node "new" { policy = "write" })";
constexpr Probe kProbes[] = {
    {"catalogRegister", "PUT /v1/catalog/register",
     R"({"Node":"other","ID":"ffffffff-0000-0000-0000-000000000001","Address":"10.0.0.1",
         "Service":{"Service":"big"},"Check":{"Name":"c","ServiceID":"big"}})"},
    {"catalogRegister", "PUT /v1/catalog/register",
     R"({"Node":"new","ID":"ffffffff-0000-0000-0000-000000000002","Address":"10.0.0.1"})", kHost},
    {"catalogRegister", "PUT /v1/catalog/register",
     R"({"Node":"renamed","ID":"ffffffff-0000-0000-0000-000000000001","Address":"10.0.0.1"})"},
    {"catalogRegister", "PUT /v1/catalog/register",
     R"({"Node":"host-2","SkipNodeUpdate":true,"Check":{"Name":"disk","Status":"warning"}})"},
    {"catalogDeregister", "PUT /v1/catalog/deregister", R"({"Node":"host-3"})"},
    {"txn", "PUT /v1/txn",
     R"([{"Node":{"Verb":"get","Node":{"ID":"ffffffff-0000-0000-0000-000000000001"}}}])"},
    {"catalogServices", "GET /v1/catalog/services"},
    {"catalogServices", "GET /v1/catalog/services", "", kApp},
    {"catalogServices", "GET /v1/catalog/services?node-meta=zone:a"},
    {"catalogServices", "GET /v1/catalog/services?node-meta=zone:a", "", kHost},
    {"catalogServices", "GET /v1/catalog/services?filter=prod+in+ServiceTags", "", kApp},
    {"catalogServices", "GET /v1/catalog/services?filter=ServiceAddress==%2210.1.0.7%22"},
    {"catalogNodes", "GET /v1/catalog/nodes?node-meta=rack:7"},
    {"catalogNodes", "GET /v1/catalog/nodes?filter=Node==%22host-7%22"},
    {"catalogNodes", "GET /v1/catalog/nodes", "", kHost},
    {"catalogNode", "GET /v1/catalog/node/ffffffff-0000-0000-0000-000000000001"},
    {"catalogService", "GET /v1/catalog/service/big?tag=canary"},
    {"catalogConnect", "GET /v1/catalog/connect/big"},
    {"catalogDependencies", "GET /v1/catalog/dependencies"},
    {"catalogDependencies", "GET /v1/catalog/dependencies", "", kHost},
    {"healthState", "GET /v1/health/state/critical"},
    {"healthState", "GET /v1/health/state/critical", "", kApp},
    {"healthState", "GET /v1/health/state/warning", "", kHost},
    {"healthState", "GET /v1/health/state/any?node-meta=rack:7"},
    {"healthService", "GET /v1/health/service/big?tag=canary&passing"},
    {"healthService", "GET /v1/health/service/big?filter=Checks.Status==critical"},
    {"healthService", "GET /v1/health/service/big", "", kHost},
    {"healthChecks", "GET /v1/health/checks/big?node-meta=rack:7"},
    {"healthExplain", "GET /v1/health/explain/big?node=host-7"},
    {"discoveryPrometheus", "GET /v1/discovery/prometheus?tag=canary"},
    {"operatorUsage", "GET /v1/operator/usage"},
    {"eurekaApp", "GET /eureka/apps/BIG/host-9:big"},
    {"eurekaInstance", "GET /eureka/instances/host-9:big"},
    {"eurekaVip", "GET /eureka/vips/none"},
    {"browseSummary", "GET /v1/browse/summary"},
    {"browseServices", "GET /v1/browse/services"},
    {"browseNodes", "GET /v1/browse/nodes?limit=1"},
    {"browseNodes", "GET /v1/browse/nodes?name=host-7"},
    {"browseInstances", "GET /v1/browse/instances?service=big&limit=1"},
    {"browseInstances", "GET /v1/browse/instances?service=big&status=critical"},
    {"browseDependencies", "GET /v1/browse/dependencies"},
    {"browseTokens", "GET /v1/browse/tokens"},
    {"browsePolicies", "GET /v1/browse/policies"},
    {"browseRoles", "GET /v1/browse/roles"},
    {"aclPolicyCreate", "PUT /v1/acl/policy", R"({"Name":"cost"})"},
    {"aclRoleCreate", "PUT /v1/acl/role", R"({"Name":"cost"})"},
    {"aclTokenCreate", "PUT /v1/acl/token",
     R"({"NodeIdentities":[{"NodeName":"host-7","Datacenter":"dc1"}]})"},
    {"aclTokenSelf", "GET /v1/acl/token/self", "", kApp},
    {"aclPolicyList", "GET /v1/acl/policies"},
    {"aclRoleList", "GET /v1/acl/roles"},
    {"aclTokenList", "GET /v1/acl/tokens"},
    {"aclAuthMethodList", "GET /v1/acl/auth-methods"},
    {"aclBindingRuleList", "GET /v1/acl/binding-rules"},
    {"sessionCreate", "PUT /v1/session/create", R"({"Node":"host-7","NodeChecks":[],"TTL":"1m"})"},
    {"sessionInfo", "GET /v1/session/info/SESSION"},
    {"sessionRenew", "PUT /v1/session/renew/SESSION"},
    {"sessionDestroy", "PUT /v1/session/destroy/SESSION"},
    {"queryCreate", "POST /v1/query", R"({"Name":"big","Service":{"Service":"big"}})"},
    {"queryExecute", "GET /v1/query/big/execute?limit=3"},
    {"coordinateUpdate", "PUT /v1/coordinate/update",
     R"({"Node":"host-7","Coord":{"Vec":[0,0,0,0,0,0,0,0]}})"},
    {"eurekaRegister", "POST /eureka/apps/A", R"({"instance":{"hostName":"h"}})"},
    {"eurekaMetadata", "PUT /eureka/apps/A/h/metadata?zone=b"},
    {"antiEntropyRead", "GET /agent/catalog?node=host-7"},
};

// Their examples list the whole catalog, or a page of it; kProbes has their short forms.
const std::set<std::string> kLongExamples = {"catalogNodes", "healthState", "discoveryPrometheus",
                                             "browseNodes"};

struct Cost {
  std::string endpoint, ask;
  int status = 0;
  uint64_t rows = 0, slices = 0;
};

// One instance of "big" on each node.
class Catalog : public BrowseTest {
 public:
  explicit Catalog(int nodes) {
    pool_.Say(gossip::State::kAlive, Member(3));
    pool_.Say(gossip::State::kFailed, Member(3));
    pool_.keys = {std::string(gossip::kKeyBytes, 'o')};
    node_.pool = &pool_;
    views_.emplace(node_).Add<catalog::Views>();
    request_headers_.Set("Accept", "application/json");
    std::vector<std::string> commands = {state::EncodeCommand(state::RaiseLevel{state::kLevelMax})};
    for (int i = 0; i < nodes; ++i) commands.push_back(state::EncodeCommand(Host(i, "v0")));
    Apply(commands);
    // The health history has a fixed limit, which these sizes do not reach.
    const auto txn = store_.Write();
    EXPECT_TRUE(txn->DeletePrefix(state::Table::kHistory, "").ok() && txn->Commit().ok());
  }

  ~Catalog() override {
    group_.Spawn("stop", [&] { views_.reset(); });
    scheduler_.Run(clock_.Now());
  }

  std::vector<Cost> MeasureProbes() {
    const std::map<std::string, std::string> secrets = {
        {"", "root"}, {kApp, NewToken(kApp)}, {kHost, NewToken(kHost)}};
    const Routes internal(node_, agent::CatalogServiceEndpoints());
    std::vector<Cost> costs;
    std::string session;
    for (const Probe& probe : kProbes) {
      As(secrets.at(probe.token));
      const Cost& cost = costs.emplace_back(
          Measure(absl::StrContains(probe.ask, " /agent/") ? internal : routes_, probe.endpoint,
                  absl::StrReplaceAll(probe.ask, {{"SESSION", session}}), probe.body));
      EXPECT_LT(cost.status, 300) << probe.ask;
      if (cost.endpoint == "sessionCreate")
        session = Text(Call("GET /v1/session/list").at(0), "ID");
    }
    return costs;
  }

  std::vector<Cost> MeasureExamples(const OpenApi& api, const std::set<std::string>& skipped) {
    std::map<std::string, std::string> names;
    for (const Operation& operation : api.operations()) {
      names[operation.name()] = At(operation.node, {"operationId"}).Scalar();
    }
    std::vector<Cost> costs;
    for (const TriedExample& tried : api.Story()) {
      const std::string& name = names.at(tried.operation);
      if (skipped.contains(name)) continue;
      costs.push_back(Measure(routes_, name, tried.method + " " + tried.target, tried.body));
    }
    return costs;
  }

  const std::vector<api::Endpoint>& endpoints() const { return routes_.router().endpoints(); }

 private:
  void TestBody() override {}

  static gossip::Profile Member(uint64_t number) {
    return {.name = absl::StrCat("n", number),
            .id = server::NodeUuid(NodeId(number)),
            .address = {absl::StrCat("127.0.0.", number), 8301},
            .datacenter = "dc1",
            .role = gossip::kServerRole};
  }

  static catalog::Register Host(int number, const std::string& tag) {
    const std::string name = absl::StrCat("host-", number);
    return {.node = {.id = absl::StrFormat("0a0b0c0d-0000-0000-0000-%012d", number),
                     .name = name,
                     .address = "10.0.0.1",
                     .meta = {{"zone", "a"}, {"rack", absl::StrCat(number)}}},
            .checks = {{.node = name,
                        .id = "ping",
                        .status = tag == "v1" ? "critical" : "passing",
                        .service_id = "big"}},
            .services = {{.node = name,
                          .id = "big",
                          .name = "big",
                          .tags = {"prod", number == 7 ? "canary" : tag},
                          .address = absl::StrCat("10.1.0.", number),
                          .meta = {{"depends-on", "big-db"}}}}};
  }

  void Apply(const std::vector<std::string>& commands) {
    std::vector<state::Committed> entries;
    for (const std::string& command : commands) {
      entries.push_back({consensus_.applied() + (entries.size() + 1), command});
    }
    EXPECT_TRUE(consensus_.machine().Apply(entries).ok());
  }

  // A read is measured after an earlier one and a change. Streams count up to their first chunk.
  Cost Measure(const Routes& routes, const std::string& endpoint, const std::string& ask,
               const std::string& body) {
    if (absl::StartsWith(ask, "GET ")) {
      AskOf(routes, ask);
      Apply({state::EncodeCommand(Host(1, absl::StrCat("v", ++changes_made_ % 2)))});
    }
    const uint64_t rows = store_.rows_read() + store_.rows_read_by_writers();
    const uint64_t slices = scheduler_.switches();
    const int status = AskOf(routes, ask, body).status;
    return {endpoint, ask, status, store_.rows_read() + store_.rows_read_by_writers() - rows,
            scheduler_.switches() - slices};
  }

  gossip::testing::FakePool pool_{Member(1), clock_.Now()};
  std::optional<api::Runtimes> views_;
  int changes_made_ = 0;
};

TEST(CostTest, NoEndpointCostsMoreInALargerCatalog) {
  std::set<std::string> exempt;
  for (const auto& [reason, names] : kExempt) {
    for (const absl::string_view name : absl::StrSplit(names, ' ')) exempt.emplace(name);
  }
  std::set<std::string> skipped = exempt;
  skipped.insert(kLongExamples.begin(), kLongExamples.end());
  const OpenApi api;
  const auto measure = [&](int nodes) {
    std::vector<Cost> costs = Catalog(nodes).MeasureProbes();
    for (const Cost& cost : Catalog(nodes).MeasureExamples(api, skipped)) costs.push_back(cost);
    return costs;
  };
  const std::vector<Cost> small = measure(kSmall), large = measure(kLarge);
  std::set<std::string> measured;
  for (size_t i = 0; i < small.size(); ++i) {
    EXPECT_LE(large[i].rows, small[i].rows + kSlack) << "rows read by " << small[i].ask;
    EXPECT_LE(large[i].slices, small[i].slices + kSlack) << "time slices of " << small[i].ask;
    if (large[i].status < 300) measured.insert(large[i].endpoint);
  }
  const Catalog empty(0);
  for (const api::Endpoint& endpoint : empty.endpoints()) {
    EXPECT_NE(measured.contains(endpoint.name), exempt.erase(endpoint.name) == 1)
        << endpoint.name << " needs either a successful example or probe, or a reason in kExempt";
  }
  EXPECT_EQ(exempt, std::set<std::string>()) << "are no endpoints";
}

}  // namespace
}  // namespace konsul::net_api
