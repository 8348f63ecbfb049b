"""A request for each endpoint, and the data and tokens it is tried with. Works on Consul too.

All data exists twice: under "app", which the prefix token may write, and under "hush", which it
may not see. A row with $x is sent for both.
"""

import base64
import contextlib
import dataclasses
import json
import pathlib
import re
import string

from acl_support import MANAGEMENT_POLICY, ROOT, Client, kubernetes_method, next_event, rules
from harness import Reply, wait_until

OPENAPI = pathlib.Path(__file__).parents[2] / "docs/reference/openapi.yaml"
GOSSIP_KEY, SPARE_KEY, NEW_KEY = (base64.b64encode(bytes([n]) * 32).decode() for n in (1, 2, 3))
TOKENS = ("management", "read-only", "prefix", "none", "unknown", "expired")
NAMED = ("key", "service", "node", "session", "event", "query")


def operations():
    """{operationId: (method, path, x-permission)}. By pattern, because PyYAML is no dependency."""
    found, path = {}, ""
    paths = OPENAPI.read_text().partition("\npaths:\n")[2].partition("\ncomponents:")[0]
    for block in re.split(r"\n(?=  ['\"]?/|    (?:get|put|post|delete|patch|head):)", paths):
        head = block.strip().partition(":")[0].strip("'\"")
        if head.startswith("/"):
            path = head
        elif head in ("get", "put", "post", "delete", "patch", "head"):
            name, permission = (re.search(rf"^      {key}: (.*)", block, re.M)[1].strip("'\"")
                                for key in ("operationId", "x-permission"))
            found[name] = (head.upper(), path, permission)
    return found


@dataclasses.dataclass
class Row:
    operation: str
    request: str  # METHOD TARGET [BODY]
    shows: str = ""  # in the response if and only if the token is allowed
    allowed: int = 200
    denied: int = 403
    needs: str = ""  # where this request needs something other than x-permission
    reveals: str = ""  # a hidden name that the response has for every token, as in Consul
    consul: bool = True  # Consul 1.7.3 has it

    def variants(self):
        varies = re.search(r"\$(x|session|query|intention)", self.request + self.shows)
        return ("app", "hush") if varies else ("",)


def filtered(operation, request, shows, **more):
    return Row(operation, request, shows, **{"denied": 200, **more})


def extension(*rows):
    return [dataclasses.replace(row, consul=False) for row in rows]


def acl_object(name, kind, plural, create, update):
    return [
        Row(f"acl{name}List", f"GET /v1/acl/{plural}", "hush-acl"),
        Row(f"acl{name}Read", f"GET /v1/acl/{kind}/$acl{name}", "hush-acl"),
        Row(f"acl{name}Create", f"PUT /v1/acl/{kind} {create}"),
        Row(f"acl{name}Update", f"PUT /v1/acl/{kind}/$acl{name} {update}"),
        Row(f"acl{name}Delete", f"DELETE /v1/acl/{kind}/$acl{name}"),
    ]


def edge_object(operation, kind, name, body):
    rows = [
        filtered(f"{operation}List", f"GET /v1/edge/{kind}s", name),
        Row(f"{operation}Read", f"GET /v1/edge/{kind}/{name}", "ModifyIndex"),
        Row(f"{operation}Write", f"PUT /v1/edge/{kind}/{name} {body}"),
        Row(f"{operation}Delete", f"DELETE /v1/edge/{kind}/{name}?cas=1"),
        Row(f"{operation}TokenCreate", f'POST /v1/edge/{kind}-token/{name} {{"Servers":["http://$host"]}}'),
        Row(f"{operation}TokenDelete", f"DELETE /v1/edge/{kind}-token/{name}"),
    ]
    return rows[:4] if kind == "rollout" else rows


INSTANCE = ('{"instance":{"instanceId":"$x-id","app":"$x-java","hostName":"$x-host","ipAddr":"127.0.0.9",'
            '"status":"UP","vipAddress":"$x-vip","secureVipAddress":"$x-vip",'
            '"leaseInfo":{"durationInSecs":3600}}}')
BINDING = '{"AuthMethod":"method","BindType":"service","BindName":"other"}'
QUESTION = '{"Resource":"key","Segment":"k","Access":"read"}'
HEALING = '"Service":"$x-absent","Steps":[{"Action":"verify"}]'
FIRMWARE = json.dumps({"Version": "1", "URL": "http://files.invalid/1", "SHA256": "0" * 64})
NO_ID = "99999999-9999-4999-8999-999999999999"

# Reads run first. Allowed writes run last and in this order, so each may use what an earlier one left.
ROWS = [
    Row("kvGet", "GET /v1/kv/$x/$x-key?raw", "$x-value"),
    filtered("kvGet", "GET /v1/kv/$x/?recurse", "$x-key", denied=404),
    filtered("kvGet", "GET /v1/kv/$x?keys&separator=/", '"$x/"', denied=404),
    *extension(filtered("kvSecretPrefixes", "GET /v1/secret-prefixes", "")),
    *extension(filtered("kvSearch", "GET /v1/search/kv?q=$x-value", "$x-key")),
    *extension(
        filtered("historyRuleList", "GET /v1/history/rules", '"$x/"'),
        filtered("historyChanges", "GET /v1/history/changes?prefix=$x/", "$x-key"),
        Row("historyChanges", "GET /v1/history/changes?key=$x/$x-key", "create"),
        filtered("historyGet", "GET /v1/history/kv?prefix=$x/&time=2200-01-01T00:00:00Z", "$x-key"),
        Row("historyGet", "GET /v1/history/kv?key=$x/$x-key&time=2200-01-01T00:00:00Z", "Value"),
        filtered("historyDiff", "GET /v1/history/diff?prefix=$x/&from=$history", "$x-key"),
        Row("historyRollback", "PUT /v1/history/rollback?prefix=$x/&at=$history&dry-run", "Deleted"),
        Row("historyRollback", "PUT /v1/history/rollback?key=$x/$x-key&at=$history", "Deleted"),
        Row("historyRulePut", "PUT /v1/history/rules?prefix=more/ {}"),
        Row("historyRuleDelete", "DELETE /v1/history/rules?prefix=more/")),
    *extension(
        filtered("schemaList", "GET /v1/schemas", '"$x/typed/"'),
        Row("schemaGet", "GET /v1/schema?prefix=$x/typed/", "Version"),
        Row("schemaCheck", "PUT /v1/schema/check/$x/typed/key 1", "Valid"),
        Row("schemaPut", "PUT /v1/schema?prefix=$x/more/ true", needs="operator:write"),
        Row("schemaDelete", "DELETE /v1/schema?prefix=$x/more/", needs="operator:write")),
    Row("kvPut", "PUT /v1/kv/$x/new v"),
    Row("kvPut", "PUT /v1/kv/$x/lock?acquire=$session v"),
    Row("kvDelete", "DELETE /v1/kv/$x/new"),
    Row("txn", 'PUT /v1/txn [{"KV":{"Verb":"set","Key":"$x/txn"}}]', denied=409, needs="key:write"),
    Row("txn", 'PUT /v1/txn [{"Node":{"Verb":"set","Node":{"Node":"$x-txn","Address":"127.0.0.9"}}}]',
        denied=409, needs="node:write"),
    Row("txn", 'PUT /v1/txn [{"Service":{"Verb":"set","Node":"$x-txn","Service":{"ID":"$x-txn",'
        '"Service":"$x-txn"}}}]', denied=409, needs="service:write"),
    Row("txn", 'PUT /v1/txn [{"Check":{"Verb":"set","Check":{"Node":"$x-txn","CheckID":"c","Name":"c"}}}]',
        denied=409, needs="node:write"),
    filtered("txn", 'PUT /v1/txn [{"KV":{"Verb":"get-tree","Key":"$x/"}}]', "$x-key", needs="key:read"),
    Row("kvDelete", "DELETE /v1/kv/$x/?recurse"),

    filtered("sessionInfo", "GET /v1/session/info/$session", "$x-session"),
    filtered("sessionNode", "GET /v1/session/node/$x-node", "$x-session"),
    filtered("sessionList", "GET /v1/session/list", "$x-session"),
    Row("sessionCreate", 'PUT /v1/session/create {"Node":"$x-node","Checks":[]}'),
    Row("sessionRenew", "PUT /v1/session/renew/$session", reveals="$x-node"),
    Row("sessionDestroy", "PUT /v1/session/destroy/$session", reveals="$x-node"),
    filtered("eventList", "GET /v1/event/list", "$x-event"),
    Row("eventFire", "PUT /v1/event/fire/$x-new"),

    filtered("queryList", "GET /v1/query", "$x-query"),
    Row("queryInfo", "GET /v1/query/$query", "$x-svc", reveals="$x-query"),
    Row("queryExplain", "GET /v1/query/$x-query/explain", "$x-svc"),
    filtered("queryExecute", "GET /v1/query/$x-query/execute", "$x-meta", reveals="$x-svc"),
    Row("queryCreate", 'POST /v1/query {"Name":"$x-new","Service":{"Service":"$x-svc"}}'),
    Row("queryUpdate", 'PUT /v1/query/$query {"Name":"$x-query","Service":{"Service":"$x-local"}}'),
    Row("queryDelete", "DELETE /v1/query/$query", reveals="$x-query"),

    Row("catalogDatacenters", "GET /v1/catalog/datacenters", "dc1"),
    filtered("catalogNodes", "GET /v1/catalog/nodes", "$x-node"),
    # A service's tags need no node:read, unless the request selects nodes.
    filtered("catalogServices", "GET /v1/catalog/services", "$x-svc", reveals="hush-tag"),
    filtered("catalogServices", "GET /v1/catalog/services?node-meta=m:$x-meta", "$x-tag"),
    filtered("catalogService", "GET /v1/catalog/service/$x-svc", "$x-meta"),
    filtered("catalogConnect", "GET /v1/catalog/connect/$x-svc", "$x-meta"),
    filtered("catalogNode", "GET /v1/catalog/node/$x-node", "$x-meta"),
    filtered("catalogNodeServices", "GET /v1/catalog/node-services/$x-node", "$x-meta"),
    filtered("healthService", "GET /v1/health/service/$x-svc", "$x-meta"),
    filtered("healthConnect", "GET /v1/health/connect/$x-svc", "$x-meta"),
    *extension(
        filtered("healthIngress", "GET /v1/health/ingress/$x-svc", "$x-gate"),
        filtered("healthKind", "GET /v1/health/kind/ingress-gateway", "$x-gate"),
        Row("catalogGatewayServices", "GET /v1/catalog/gateway-services/$x-gate", "$x-svc"),
        filtered("meshServices", "GET /v1/mesh/services", "$x-svc"),
        filtered("meshUpstreams", "GET /v1/mesh/upstreams/$x-client", "$x-svc"),
        Row("meshVirtualAddress", "GET /v1/mesh/virtual-address/$x-svc", "VirtualIPs"),
        Row("meshApiGateway", "GET /v1/mesh/api-gateway/$x-gate"),
        Row("meshServiceConfig", "GET /v1/mesh/service-config/$x-svc", "ProxyConfig"),
        Row("discoveryChain", "GET /v1/discovery-chain/$x-svc", "StartNode"),
        Row("discoveryChainOverride", "POST /v1/discovery-chain/$x-svc {}", "StartNode")),
    filtered("healthChecks", "GET /v1/health/checks/$x-svc", "$x-output"),
    filtered("healthNode", "GET /v1/health/node/$x-node", "$x-output"),
    filtered("healthState", "GET /v1/health/state/passing", "$x-output"),
    Row("coordinateDatacenters", "GET /v1/coordinate/datacenters"),
    filtered("coordinateNodes", "GET /v1/coordinate/nodes", "$x-node"),
    Row("coordinateNode", "GET /v1/coordinate/node/$x-node", "Vec"),
    Row("coordinateUpdate", 'PUT /v1/coordinate/update {"Node":"$x-node","Coord":{"Vec":[2,0,0,0,0,0,0,0]}}'),
    Row("catalogRegister", 'PUT /v1/catalog/register {"Node":"$x-new","Address":"127.0.0.9"}'),
    Row("catalogRegister", 'PUT /v1/catalog/register {"Node":"hush-node","SkipNodeUpdate":true,'
        '"Service":{"Service":"$x-new"}}'),
    Row("catalogDeregister", 'PUT /v1/catalog/deregister {"Node":"hush-node","ServiceID":"$x-new"}'),
    Row("catalogDeregister", 'PUT /v1/catalog/deregister {"Node":"$x-node"}'),

    filtered("agentServices", "GET /v1/agent/services", "$x-local"),
    filtered("agentChecks", "GET /v1/agent/checks", "$x-notes"),
    Row("agentService", "GET /v1/agent/service/$x-local", "$x-meta"),
    Row("agentServiceHealth", "GET /v1/agent/health/service/id/$x-local", "$x-meta"),
    Row("agentServiceHealthByName", "GET /v1/agent/health/service/name/$x-local", "$x-meta"),
    Row("agentConnectCARoots", "GET /v1/agent/connect/ca/roots", consul=False),
    Row("agentConnectCALeaf", "GET /v1/agent/connect/ca/leaf/$x-local", "PRIVATE KEY", consul=False),
    Row("agentServiceRegister", 'PUT /v1/agent/service/register {"Name":"$x-new"}'),
    Row("agentCheckRegister", 'PUT /v1/agent/check/register {"Name":"$x-c","ServiceID":"$x-local",'
        '"TTL":"1h"}'),
    Row("agentCheckRegister", 'PUT /v1/agent/check/register {"Name":"of-node","TTL":"1h"}'),
    Row("agentCheckWarn", "PUT /v1/agent/check/warn/service:$x-local"),
    Row("agentCheckFail", "PUT /v1/agent/check/fail/service:$x-local"),
    Row("agentCheckPass", "PUT /v1/agent/check/pass/service:$x-local?note=n"),
    Row("agentCheckUpdate", 'PUT /v1/agent/check/update/service:$x-local {"Status":"critical"}'),
    Row("agentCheckDeregister", "PUT /v1/agent/check/deregister/service:$x-local"),
    Row("agentServiceMaintenance", "PUT /v1/agent/service/maintenance/$x-local?enable=true"),
    Row("agentServiceDeregister", "PUT /v1/agent/service/deregister/$x-local"),
    Row("agentMaintenance", "PUT /v1/agent/maintenance?enable=true"),

    Row("statusLeader", "GET /v1/status/leader", ":8300"),
    Row("statusPeers", "GET /v1/status/peers", ":8300"),
    Row("agentSelf", "GET /v1/agent/self", "NodeID"),
    filtered("agentMembers", "GET /v1/agent/members", "$node"),
    Row("agentMetrics", "GET /v1/agent/metrics", "Gauges"),
    Row("agentHost", "GET /v1/agent/host", "Memory"),
    Row("agentMonitor", "GET /v1/agent/monitor"),
    Row("agentReload", "PUT /v1/agent/reload"),
    Row("agentJoin", "PUT /v1/agent/join/$host"),
    Row("agentForceLeave", "PUT /v1/agent/force-leave/nobody", allowed=500),
    Row("agentToken", 'PUT /v1/agent/token/replication {"Token":"other"}'),
    Row("keyringList", "GET /v1/operator/keyring", GOSSIP_KEY),
    Row("keyringInstall", 'POST /v1/operator/keyring {"Key":"$newKey"}'),
    Row("keyringRemove", 'DELETE /v1/operator/keyring {"Key":"$spareKey"}'),
    Row("keyringUse", 'PUT /v1/operator/keyring {"Key":"$gossipKey"}'),
    Row("raftConfiguration", "GET /v1/operator/raft/configuration", "Voter"),
    Row("raftRemovePeer", f"DELETE /v1/operator/raft/peer?id={NO_ID}", allowed=500),
    Row("autopilotConfiguration", "GET /v1/operator/autopilot/configuration", "MaxTrailingLogs"),
    Row("autopilotHealth", "GET /v1/operator/autopilot/health", "FailureTolerance"),
    Row("autopilotConfigure", 'PUT /v1/operator/autopilot/configuration {"MaxTrailingLogs":7,'
        '"LastContactThreshold":"1s","ServerStabilizationTime":"1s"}'),
    Row("snapshotSave", "GET /v1/snapshot"),
    Row("snapshotRestore", "PUT /v1/snapshot no archive", allowed=400),

    Row("aclBootstrap", "PUT /v1/acl/bootstrap", allowed=403),
    Row("aclLogin", 'POST /v1/acl/login {"AuthMethod":"missing","BearerToken":"x"}', allowed=403),
    Row("aclLogout", "POST /v1/acl/logout", allowed=403),
    Row("aclReplication", "GET /v1/acl/replication"),
    Row("aclTokenSelf", "GET /v1/acl/token/self", "AccessorID", needs="a secret"),
    Row("aclTokenClone", "PUT /v1/acl/token/$aclToken/clone {}"),
    Row("aclRoleReadByName", "GET /v1/acl/role/name/role", "hush-acl"),
    *extension(
        Row("aclAssignmentCreate",
            'PUT /v1/acl/assignment {"Role":{"Name":"role"},"AccessorID":"$aclToken"}'),
        Row("aclAssignmentRead", "GET /v1/acl/assignment/$aclAssignment", "hush-acl"),
        Row("aclAssignmentExtend", 'PUT /v1/acl/assignment/$aclAssignment/extend {"ExpirationTTL":"2h"}'),
        Row("aclAssignmentDelete", "DELETE /v1/acl/assignment/$aclAssignment"),
        Row("aclAssignmentList", "GET /v1/acl/assignments", "hush-acl"),
        Row("aclUserList", "GET /v1/acl/users"),
        Row("aclUserRead", f"GET /v1/acl/user/{NO_ID}", "No such user", allowed=404),
        Row("aclUserDelete", f"DELETE /v1/acl/user/{NO_ID}"),
        Row("aclGroupList", "GET /v1/acl/groups"),
        Row("aclSyncList", "GET /v1/acl/sync"),
        Row("aclSyncNow", "PUT /v1/acl/sync/missing", allowed=404),
        Row("aclEffective", "GET /v1/acl/effective", "Roles"),
        Row("aclEffective", "GET /v1/acl/effective?accessor=$aclToken", "hush-rule", needs="acl:read"),
    ),
    *acl_object("Token", "token", "tokens", "{}", '{"Description":"d"}'),
    *acl_object("Role", "role", "roles", '{"Name":"new"}', '{"Name":"renamed"}'),
    *acl_object("Policy", "policy", "policies", '{"Name":"new"}', '{"Name":"renamed"}'),
    *acl_object("BindingRule", "binding-rule", "binding-rules", BINDING, BINDING),
    *acl_object("AuthMethod", "auth-method", "auth-methods", "$newMethod", "$method"),
    Row("aclAuthorize", f"POST /v1/internal/acl/authorize [{QUESTION}]", "Allow"),

    *extension(
        Row("aclPolicyReadByName", "GET /v1/acl/policy/name/policy", "hush-acl"),
        Row("aclTokenRead", "GET /v1/acl/token/$aclToken?expanded=true", "ExpandedPolicies"),
        Row("aclTokenSelf", "GET /v1/acl/token/self?expanded=true", "ExpandedPolicies", needs="acl:read"),
        Row("aclImport", f'PUT /v1/acl/import/policy {{"ID":"{NO_ID}","Name":"imported"}}'),
        Row("aclExplain", f"POST /v1/acl/explain {QUESTION}", "Reason"),
        Row("aclExplain", f'POST /v1/acl/explain {QUESTION[:-1]},"AccessorID":"$aclToken"}}', "Reason",
            needs="acl:read"),
        Row("aclLoginMethods", "GET /v1/acl/login-methods"),
        Row("aclOidcAuthUrl", 'POST /v1/acl/oidc/auth-url {"AuthMethod":"missing"}', allowed=403),
        Row("aclOidcCallback", 'POST /v1/acl/oidc/callback {"AuthMethod":"missing"}', allowed=403),
        Row("aclSamlMetadata", "GET /v1/acl/saml/metadata/missing", allowed=404),
        Row("aclTemplateList", "GET /v1/acl/templated-policies", "builtin/dns"),
        Row("aclTemplateRead", "GET /v1/acl/templated-policy/name/builtin/dns", "Template"),
        Row("aclTemplatePreview", 'POST /v1/acl/templated-policy/preview/builtin/node {"Name":"n"}', "Rules"),
        filtered("stream", "GET /v1/stream", "$x-key"),
        filtered("stream", "GET /v1/stream?prefix=$x/", "$x-key"),
        filtered("streamServices", "GET /v1/stream/services", "$x-meta"),
        filtered("streamServices", "GET /v1/stream/services?service=$x-svc", "$x-meta"),
        # test_websocket.py checks what these two streams hide.
        filtered("streamHealth", "GET /v1/stream/health", ""),
        filtered("streamEvents", "GET /v1/stream/events", ""),
        filtered("browseEvents", "GET /v1/browse/events", "$x-event"),
        Row("webSocket", "GET /v1/ws", allowed=426),
        filtered("catalogDependencies", "GET /v1/catalog/dependencies", "$x-db"),
        Row("browseSummary", "GET /v1/browse/summary", denied=200),
        filtered("browseServices", "GET /v1/browse/services", "$x-tag"),
        filtered("portalServices", "GET /v1/portal/services", "$x-tag"),
        Row("portalService", "GET /v1/portal/service/$x-svc", "$x-tag"),
        filtered("browseInstances", "GET /v1/browse/instances?service=$x-svc", "$x-output"),
        filtered("browseInstances", "GET /v1/browse/instances?node=$x-node", "$x-output"),
        filtered("browseNodes", "GET /v1/browse/nodes", "$x-meta"),
        filtered("browseDependencies", "GET /v1/browse/dependencies", "$x-db"),
        filtered("browseKv", "GET /v1/browse/kv", '"$x/"'),
        filtered("browseKvUsage", "GET /v1/browse/kv-usage?prefix=$x/$x-key", '"Keys":1'),
        filtered("browseSessions", "GET /v1/browse/sessions", "$x-session"),
        filtered("browseLocks", "GET /v1/browse/locks", "$x-held"),
        Row("browseTokens", "GET /v1/browse/tokens", "hush-acl"),
        Row("browsePolicies", "GET /v1/browse/policies", "hush-acl"),
        Row("browseRoles", "GET /v1/browse/roles", "hush-acl"),
        filtered("healthExplain", "GET /v1/health/explain/$x-svc", "$x-node"),
        filtered("discoveryPrometheus", "GET /v1/discovery/prometheus", "$x-meta"),
        Row("agentCheckResults", "GET /v1/agent/check/results/service:$x-local"),
        Row("agentChaosList", "GET /v1/agent/chaos/faults"),
        Row("agentChaosPut", 'PUT /v1/agent/chaos/faults/f {"Kind":"clock","Lease":"10m"}', "ExpiresIn"),
        Row("agentChaosDelete", "DELETE /v1/agent/chaos/faults/f", "ExpiresIn"),
        filtered("namespaceList", "GET /v1/namespaces", "hush-space", needs="operator:read"),
        Row("namespaceRead", "GET /v1/namespace/$space", "Quota", denied=404, needs="operator:read"),
        Row("namespaceUsage", "GET /v1/namespace/$space/usage", "Keys", denied=404, needs="operator:read"),
        Row("namespaceCreate", 'PUT /v1/namespace {"Name":"new"}'),
        Row("namespaceUpdate", 'PUT /v1/namespace/$space {"Description":"d"}'),
        Row("namespaceDelete", "DELETE /v1/namespace/$space"),
        Row("agentVersion", "GET /v1/agent/version"),
        Row("agentUi", "GET /v1/agent/ui", "ACLsEnabled"),
        Row("agentMetricsHistory", "GET /v1/agent/metrics/history", "Series"),
        Row("chaosRunList", "GET /v1/chaos/runs", "chaos_results_dir", allowed=404),
        Row("chaosRunRead", "GET /v1/chaos/runs/1", "chaos_results_dir", allowed=404),
        Row("autopilotState", "GET /v1/operator/autopilot/state", "Voters"),
        Row("operatorUsage", "GET /v1/operator/usage", "Usage"),
        Row("quotaRead", "GET /v1/quota", "Refused", needs="operator:read"),
        Row("quotaTokenList", "GET /v1/quota/tokens"),
        Row("quotaTokenRead", f"GET /v1/quota/token/{NO_ID}", "No token", allowed=404, needs="operator:read"),
        Row("quotaTokenUpdate", f"PUT /v1/quota/token/{NO_ID}", "No token", allowed=404,
            needs="operator:write"),
        Row("quotaTokenDelete", f"DELETE /v1/quota/token/{NO_ID}", "No token", allowed=404,
            needs="operator:write"),
        Row("usageRead", "GET /v1/usage", "Rows", needs="operator:read"),
        Row("usageSettings", "GET /v1/usage/settings", "Prices"),
        Row("usageConfigure", 'PUT /v1/usage/settings {"Currency":"EUR"}', "Prices"),
        Row("usageBudgetSet", 'PUT /v1/usage/budget/default {"Amount":1}'),
        Row("usageBudgetList", "GET /v1/usage/budgets"),
        Row("usageBudgetDelete", "DELETE /v1/usage/budget/default"),
        Row("usageIdle", "GET /v1/usage/idle", "Observed"),
        Row("configRead", "GET /v1/config/service-defaults/$x-svc", "$x-meta", needs="service:read"),
        filtered("configRead", "GET /v1/config/service-defaults", "$x-meta", needs="service:read"),
        Row("configRead", "GET /v1/config/mesh/mesh", allowed=404, needs="any token"),
        Row("configWrite", 'PUT /v1/config {"Kind":"service-resolver","Name":"$x-entry"}',
            needs="service:write"),
        Row("configWrite", 'PUT /v1/config {"Kind":"mesh"}', needs="mesh:write"),
        Row("configDelete", "DELETE /v1/config/service-resolver/$x-entry", needs="service:write"),
        Row("configDelete", "DELETE /v1/config/mesh/mesh", needs="mesh:write"),
        Row("intentionPutExact",
            'PUT /v1/connect/intentions/exact?source=$x-from&destination=$x-svc {"Action":"deny"}'),
        Row("intentionDeleteExact", "DELETE /v1/connect/intentions/exact?source=$x-from&destination=$x-svc"),
        Row("intentionCreate",
            'POST /v1/connect/intentions {"SourceName":"$x-new","DestinationName":"$x-svc","Action":"deny"}'),
        Row("intentionUpdate", "PUT /v1/connect/intentions/$intention "
            '{"SourceName":"$x-client","DestinationName":"$x-svc","Action":"deny"}'),
        Row("intentionRead", "GET /v1/connect/intentions/$intention", "$x-client"),
        Row("intentionDelete", "DELETE /v1/connect/intentions/$intention"),
        filtered("intentionList", "GET /v1/connect/intentions", "$x-client"),
        Row("intentionReadExact", "GET /v1/connect/intentions/exact?source=$x-client&destination=$x-svc",
            "Precedence"),
        Row("intentionMatch", "GET /v1/connect/intentions/match?by=destination&name=$x-svc", "$x-client"),
        Row("intentionCheck", "GET /v1/connect/intentions/check?source=a&destination=$x-svc", "Allowed"),
        Row("intentionExplain", "GET /v1/connect/intentions/explain?source=a&destination=$x-svc", "Causes"),
        Row("agentConnectAuthorize", "POST /v1/agent/connect/authorize "
            '{"Target":"$x-svc","ClientCertURI":"spiffe://a.consul/ns/default/dc/dc1/svc/a"}', "Authorized"),
        Row("timelineRead", "GET /v1/timeline/$x-svc", "$x-node"),
        Row("configHistory", "GET /v1/config-history/service-defaults/$x-svc", "$x-meta",
            needs="service:read"),
        Row("alertList", "GET /v1/alerts", needs="any token"),
        Row("alertRetire", "PUT /v1/alert/retire/$x-gone", allowed=404),
        Row("alertRuleWrite", 'PUT /v1/alert/rule/$x-rule {"Type":"flapping","Service":"$x-svc"}'),
        Row("alertRuleRead", "GET /v1/alert/rule/$x-rule", "flapping"),
        filtered("alertRuleList", "GET /v1/alert/rules", "$x-rule"),
        Row("alertRuleDelete", "DELETE /v1/alert/rule/$x-rule?cas=1"),
        Row("alertSilenceWrite", 'PUT /v1/alert/silence/$x-mute {"Duration":"1h","Service":"$x-svc"}'),
        filtered("alertSilenceList", "GET /v1/alert/silences", "$x-mute"),
        Row("alertSilenceDelete", "DELETE /v1/alert/silence/$x-mute?cas=1"),
        Row("alertDestinationWrite",
            'PUT /v1/alert/destination/d?cas=1 {"Type":"slack","URL":"http://chat.invalid"}'),
        Row("alertDestinationList", "GET /v1/alert/destinations"),
        Row("alertDestinationDelete", "DELETE /v1/alert/destination/d"),
        Row("anomalyWatchWrite", 'PUT /v1/anomaly/watch/$x-watch?cas=1 {"Service":"$x-svc"}'),
        Row("anomalyWatchRead", "GET /v1/anomaly/watch/$x-watch", "Interval"),
        filtered("anomalyWatchList", "GET /v1/anomaly/watches", "$x-watch"),
        Row("anomalyWatchDelete", "DELETE /v1/anomaly/watch/$x-watch?cas=1"),
        Row("anomalyList", "GET /v1/anomalies", needs="any token"),
        Row("anomalySeriesList", "GET /v1/anomaly/series", needs="any token"),
        Row("anomalyHistory", "GET /v1/anomaly/history/$x-svc", "no samples", allowed=404),
        Row("capacityRead", "GET /v1/capacity/$x-svc", "no samples", allowed=404),
        Row("remediationPolicyWrite", f"PUT /v1/remediation/policy/$x-heal?cas=1 {{{HEALING}}}"),
        Row("remediationPolicyRead", "GET /v1/remediation/policy/$x-heal", "verify"),
        filtered("remediationPolicyList", "GET /v1/remediation/policies", "$x-heal"),
        Row("remediationPolicyReset", "PUT /v1/remediation/reset/$x-heal"),
        Row("remediationPolicyDelete", "DELETE /v1/remediation/policy/$x-heal?cas=1"),
        Row("remediationPreview", f"PUT /v1/remediation/preview {{{HEALING}}}", allowed=400),
        Row("remediationStart", f'PUT /v1/remediation/start {{{HEALING},"Trigger":"1"}}', allowed=400),
        Row("remediationRunList", "GET /v1/remediation/runs", needs="any token"),
        Row("remediationRunRead", "GET /v1/remediation/run/1", allowed=404, needs="any token"),
        Row("remediationApprove", "PUT /v1/remediation/approve/1", allowed=404, needs="any token"),
        Row("remediationCancel", "PUT /v1/remediation/cancel/1", allowed=404, needs="any token"),
        Row("remediationActionList", "GET /v1/remediation/actions", needs="any token"),
        Row("remediationStatus", "GET /v1/remediation/status", needs="any token"),
        Row("remediationRestartList", "GET /v1/remediation/restart/$x-svc"),
        Row("remediationRestartReport", "PUT /v1/remediation/restart/$x-svc", allowed=400),
        Row("remediationStop", "PUT /v1/remediation/stop"),
        Row("remediationResume", "PUT /v1/remediation/resume"),
        *edge_object("edgeNode", "node", "$x-node", "{}"),
        *edge_object("deviceType", "type", "$x-type", "{}"),
        *edge_object("device", "device", "$x-node.$x-type", '{"Type":"$x-type"}'),
        *edge_object("rollout", "rollout", "$x-type", FIRMWARE),
        filtered("edgeConflictList", "GET /v1/edge/conflicts", ""),
        # No ACL token stands in for an enrollment token.
        Row("edgePoll", "GET /v1/edge/sync/$x-node", "unknown or revoked", allowed=403),
        Row("edgeExchange", "POST /v1/edge/sync/$x-node", "unknown or revoked", allowed=403),
        Row("peeringGenerateToken", 'POST /v1/peering/token {"PeerName":"east"}', "PeeringToken"),
        Row("peeringEstablish", 'POST /v1/peering/establish {"PeerName":"west"}', allowed=400),
        Row("peeringRead", "GET /v1/peering/none", "Peering not found", allowed=404),
        Row("peeringDelete", "DELETE /v1/peering/east"),
        Row("peeringList", "GET /v1/peerings"),
        Row("exportedServices", "GET /v1/exported-services"),
        Row("meshPeers", "GET /v1/mesh/peers"),
        Row("segmentWrite", 'PUT /v1/segment/default {"Discover":["*"]}'),
        Row("segmentRead", "GET /v1/segment/none", "not defined", allowed=404),
        Row("segmentDelete", "DELETE /v1/segment/default"),
        Row("segmentList", "GET /v1/segments"),
        Row("segmentCheck", "GET /v1/segments/check?from=a&to=b", "Allowed"),
        Row("segmentSelf", "GET /v1/segments/self", "Restricted"),
        Row("segmentMembers", "GET /v1/segments/members", "Instances"),
        Row("segmentNftables", "GET /v1/segments/nftables?segment=default", "konsul_segments"),
        Row("caRoots", "GET /v1/connect/ca/roots", "TrustDomain"),
        Row("caGetConfiguration", "GET /v1/connect/ca/configuration", "Provider"),
        Row("caSetConfiguration", 'PUT /v1/connect/ca/configuration {"Provider":"consul"}'),
        Row("caSign", 'POST /v1/connect/ca/sign {"Service":"$x"}', "CSR must be", allowed=400),
        Row("operatorSegmentList", "GET /v1/operator/segment"),
        Row("raftTransferLeader", "POST /v1/operator/raft/transfer-leader", allowed=500),
        Row("raftTransferLeaderPut", "PUT /v1/operator/raft/transfer-leader", allowed=500),
        # test_xds.py has connected proxies.
        Row("agentConnectProxies", "GET /v1/agent/connect/proxies", needs="any token"),
        Row("agentConnectProxyStatus",
            'PUT /v1/agent/connect/proxy-status/p {"Service":"$x-svc","Stopped":true}'),
        Row("agentConnectXds", "GET /v1/agent/connect/xds/none", allowed=404, needs="any token"),
        Row("connectReportRejections", 'PUT /v1/internal/connect/rejections '
            '{"Node":"$x-node","ProxyID":"$x-svc","Service":"$x-svc"}'),
        filtered("connectRejections", "GET /v1/connect/rejections", "$x-error"),
        Row("clusterStatus", "GET /v1/cluster/status"),
        Row("clusterLeader", "GET /v1/cluster/leader"),
        Row("clusterPeers", "GET /v1/cluster/peers"),
        Row("clusterStats", "GET /v1/cluster/stats"),
        Row("clusterJoin", "POST /v1/cluster/join not JSON", allowed=400),
        Row("clusterJoinPut", "PUT /v1/cluster/join not JSON", allowed=400),
        Row("clusterLeave", "POST /v1/cluster/leave/nobody", allowed=404),
        Row("clusterLeavePut", "PUT /v1/cluster/leave/nobody", allowed=404),
        Row("clusterSnapshot", "POST /v1/cluster/snapshot"),
        Row("clusterSnapshotPut", "PUT /v1/cluster/snapshot"),
        # One datacenter, so a permitted request gets as far as its own checks.
        Row("replicationStatus", "GET /v1/operator/replication", "Streams"),
        Row("replicationRuleList", "GET /v1/operator/replication/kv"),
        Row("replicationRulePut", "PUT /v1/operator/replication/kv?local "
            '{"Prefix":"app/r/","Mode":"mirrored","Datacenters":["dc2"]}'),
        Row("replicationRuleDelete", "DELETE /v1/operator/replication/kv?local&prefix=app/r/"),
        Row("replicationRootList", "GET /v1/operator/replication/roots"),
        Row("replicationConflictList", "GET /v1/operator/replication/conflicts"),
        Row("browseConflicts", "GET /v1/browse/conflicts"),
        Row("replicationConflictClear", "DELETE /v1/operator/replication/conflicts"),
        Row("replicationVerify", "PUT /v1/operator/replication/verify", allowed=409),
        Row("replicationAccept", "PUT /v1/operator/replication/accept?stream=acl", allowed=409),
        Row("replicationPromote", "PUT /v1/operator/replication/promote", allowed=409),
        Row("drStatus", "GET /v1/operator/dr", "Writable"),
        Row("drSetup", 'PUT /v1/operator/dr {"Standby":"dc2"}', allowed=409),
        Row("drPromote", "PUT /v1/operator/dr/promote", allowed=409),
        Row("drDemote", "PUT /v1/operator/dr/demote", allowed=409),
        Row("drRemove", "DELETE /v1/operator/dr"),
        Row("migrationRead", "GET /v1/operator/migration", "Phase"),
        Row("migrationStart", "PUT /v1/operator/migration {}", allowed=400),
        Row("migrationStep", "PUT /v1/operator/migration/cutover/cancel {}", allowed=409),
        Row("migrationImport", "PUT /v1/operator/migration/import {}", allowed=409),
        Row("migrationMirror", "PUT /v1/operator/migration/mirror {}", allowed=409),
        Row("migrationMarks", "GET /v1/operator/migration/marks"),
        Row("migrationEnd", "DELETE /v1/operator/migration"),
        Row("credentialsList", "GET /v1/operator/credentials", "Secure"),
        Row("credentialsRotate", "PUT /v1/operator/credentials/rotate/ca", allowed=409),
        Row("federationToken", "PUT /v1/operator/federation/token", allowed=409),
        Row("federationJoin", "PUT /v1/operator/federation/join", allowed=400),
        Row("federationRemove", "DELETE /v1/operator/federation/datacenter/dc2", allowed=409),
        filtered("eurekaApps", "GET /eureka/apps", "$x-meta"),
        filtered("eurekaApps", "GET /eureka/v2/apps", "$x-meta"),
        filtered("eurekaDelta", "GET /eureka/apps/delta", "$x-meta"),
        filtered("eurekaApp", "GET /eureka/apps/$x-svc", "$x-meta", denied=404),
        filtered("eurekaInstance", "GET /eureka/instances/$x-node:$x-svc", "$x-meta", denied=404),
        filtered("eurekaVip", "GET /eureka/vips/$x-svc", "$x-meta"),
        filtered("eurekaSecureVip", "GET /eureka/svips/$x-svc", "$x-meta"),
        Row("eurekaRegister", f"POST /eureka/apps/$x-java {INSTANCE}", allowed=204),
        Row("eurekaRenew", "PUT /eureka/apps/$x-java/$x-id"),
        Row("eurekaMetadata", "PUT /eureka/apps/$x-java/$x-id/metadata?a=b"),
        Row("eurekaOverride", "PUT /eureka/apps/$x-java/$x-id/status?value=DOWN"),
        Row("eurekaEndOverride", "DELETE /eureka/apps/$x-java/$x-id/status"),
        Row("eurekaCancel", "DELETE /eureka/apps/$x-java/$x-id"),
    ),
    Row("agentLeave", "PUT /v1/agent/leave"),
]


@dataclasses.dataclass
class Case:
    row: Row
    variant: str
    permission: str

    def __str__(self):
        return self.row.request.replace("$x", self.variant) + (f" ({self.variant})" if self.variant else "")

    def writes(self):
        return self.permission.endswith(":write") or self.row.operation == "snapshotRestore"

    def allowed(self):
        """The tokens that have the permission, strongest first."""
        if count := {"anyone": 6, "any token": 4, "a secret": 3}.get(self.permission):
            return TOKENS[:count]
        resource, _, access = self.permission.partition(":")
        return ("management", *["read-only"] * (access == "read"),
                *["prefix"] * (resource in (*NAMED, "intention") and self.variant == "app"))


def cases():
    table = operations()
    return [Case(row, variant, row.needs or table[row.operation][2])
            for row in ROWS for variant in row.variants()]


class Fixture:
    """Fills a default-deny cluster through `node`, whose agent token must be the management token."""

    def __init__(self, node, is_consul=False):
        self.node, self.root = node, Client(node, ROOT)
        root = self.root
        expiring = root.put("/v1/acl/token", {
            "Policies": [{"ID": MANAGEMENT_POLICY}], "ExpirationTTL": "1m" if is_consul else "500ms"})
        Client(node, expiring["SecretID"]).request("GET", "/v1/agent/self")  # cached while it is valid
        reader = rules(**{f"{kind}_prefix": {"": "read"} for kind in (*NAMED, "agent")},
                       acl="read", operator="read", keyring="read")
        writer = rules(**{f"{kind}_prefix": {"app": "write"} for kind in NAMED if kind != "service"})
        writer += '\nservice_prefix "app" { policy = "write" intentions = "write" }'
        writer += '\nservice_prefix "device-app" { policy = "write" }'
        self.secrets = {
            "management": ROOT, "read-only": root.token(reader)["SecretID"],
            "prefix": root.token(writer)["SecretID"], "none": "", "unknown": NO_ID,
            "expired": expiring["SecretID"]}
        self.names = {"node": node.name, "host": node.host,
                      "gossipKey": GOSSIP_KEY, "spareKey": SPARE_KEY, "newKey": NEW_KEY}
        self.ids = {"": {}}
        self._add_acl_objects()
        self._add_catalog()
        if not is_consul:
            self.names["aclAssignment"] = root.put("/v1/acl/assignment", {
                "Description": "hush-acl", "Role": {"Name": "role"}, "AuthMethod": "method", "Group": "g",
                "ExpirationTTL": "1h"})["ID"]
            for x in ("app", "hush"):
                root.put(f"/v1/history/rules?prefix={x}/", {})
                root.put(f"/v1/schema?prefix={x}/typed/", {})
                self._add_edge(x)
            self.names["space"] = root.put("/v1/namespace", {"Name": "hush-space"})["Name"]
            self.names["history"] = root.get("/v1/history/rules")[-1]["OldestIndex"]
        for x in ("app", "hush"):
            self._add_data(x, is_consul)
        root.call("POST", "/v1/operator/keyring", {"Key": SPARE_KEY})
        for target, text in (("/v1/coordinate/nodes", "hush-node"), ("/v1/event/list", "hush-event"),
                             ("/v1/health/checks/app-local", "passing"),
                             ("/v1/health/checks/hush-local", "passing"),
                             (f"/v1/health/node/{node.name}", "serfHealth"),
                             ("/v1/operator/autopilot/health", "Servers")):
            wait_until(f"{text} in {target}",
                       lambda target=target, text=text: text in json.dumps(root.get(target)))
        expired = Client(node, expiring["SecretID"])
        wait_until("the token to expire", lambda: expired.status("GET", "/v1/agent/self") == 403, 120)

    def _add_acl_objects(self):
        def add(kind, **fields):
            return self.root.put(f"/v1/acl/{kind}", {"Description": "hush-acl", **fields})
        method = kubernetes_method("method", self.node)
        policy = add("policy", Name="policy", Rules=rules(key={"hush-rule": "read"}))
        token = add("token", Policies=[{"ID": policy["ID"]}])
        self.other_secret = token["SecretID"]
        self.names |= {
            "aclPolicy": policy["ID"], "aclToken": token["AccessorID"],
            "aclRole": add("role", Name="role")["ID"], "aclAuthMethod": add("auth-method", **method)["Name"],
            "aclBindingRule": add("binding-rule", **json.loads(BINDING))["ID"],
            "method": json.dumps(method), "newMethod": json.dumps({**method, "Name": "new"})}

    def _add_catalog(self):
        """Each service on each node; an instance is visible only if both are."""
        for node, address in (("app", "127.0.0.7"), ("hush", "127.0.0.8")):
            for service in ("app", "hush"):
                x = "app" if node == service == "app" else "hush"
                self.root.put("/v1/catalog/register", {
                    "Node": f"{node}-node", "Address": address, "NodeMeta": {"m": f"{node}-meta"},
                    "Service": {"Service": f"{service}-svc", "ID": f"{service}-svc", "Port": 80,
                                "Tags": [f"{x}-tag"], "Meta": {"m": f"{x}-meta", "depends-on": f"{x}-db"},
                                "Connect": {"Native": True}},
                    "Check": {"Name": f"{service}-check", "ServiceID": f"{service}-svc",
                              "Status": "passing", "Output": f"{x}-output"}})

    def _add_edge(self, x):
        self.root.put(f"/v1/edge/node/{x}-node", {})
        self.root.put(f"/v1/edge/type/{x}-type", {})
        self.root.put(f"/v1/edge/device/{x}-node.{x}-type", {"Type": f"{x}-type"})
        self.root.put(f"/v1/edge/rollout/{x}-type", FIRMWARE)
        wait_until("the device in the catalog", lambda: self.root.get(f"/v1/health/checks/device-{x}-type"))

    def _add_data(self, x, is_consul):
        root = self.root
        root.put(f"/v1/kv/{x}/{x}-key", f"{x}-value")
        root.put(f"/v1/event/fire/{x}-event", f"{x}-value")
        root.put("/v1/coordinate/update", {"Node": f"{x}-node", "Coord": {"Vec": [1] + [0] * 7}})
        root.put("/v1/agent/service/register", {
            "Name": f"{x}-local", "Meta": {"m": f"{x}-meta"},
            "Check": {"TTL": "1h", "Status": "passing", "Notes": f"{x}-notes"}})
        if not is_consul:
            root.call("POST", f"/eureka/apps/{x}-java", INSTANCE.replace("$x", x))
            for node, service in {(x, "app"), ("app", x)}:
                root.put("/v1/internal/connect/rejections", {
                    "Node": f"{node}-node", "ProxyID": f"{service}-svc", "Service": f"{service}-svc",
                    "Rejections": [{"Type": "LDS", "Message": f"{x}-error"}]})
            root.put(f"/v1/alert/rule/{x}-rule", {"Type": "flapping", "Service": f"{x}-svc"})
            root.put(f"/v1/anomaly/watch/{x}-watch", {"Service": f"{x}-absent"})
            root.put(
                f"/v1/remediation/policy/{x}-heal",
                {"Service": f"{x}-absent", "Steps": [{"Action": "verify"}]},
            )
            root.put(f"/v1/alert/silence/{x}-mute", {"Duration": "1h", "Service": f"{x}-svc"})
            root.put("/v1/config", {"Kind": "service-defaults", "Name": f"{x}-svc",
                                    "Meta": {"m": f"{x}-meta"}})
            root.put("/v1/catalog/register", {"Node": "app-node", "SkipNodeUpdate": True, "Service": {
                "Kind": "ingress-gateway", "Service": f"{x}-gate", "Port": 80}})
            # The app's gateway also has a service that the app's token must not see.
            root.put("/v1/config", {"Kind": "ingress-gateway", "Name": f"{x}-gate", "Listeners": [
                {"Port": port, "Services": [{"Name": name}]}
                for port, name in ((1, f"{x}-svc"), (2, "hush-db"))]})
        root.call("POST", "/v1/query", {
            "Name": f"{x}-with-token", "Token": self.other_secret, "Service": {"Service": f"{x}-svc"}})
        self.ids[x] = {
            "session": root.put("/v1/session/create", {
                "Name": f"{x}-session", "Node": f"{x}-node", "Checks": [], "TTL": "1h"})["ID"],
            "query": root.call("POST", "/v1/query", {
                "Name": f"{x}-query", "Service": {"Service": f"{x}-svc"}})["ID"]}
        if not is_consul:
            root.put(f"/v1/kv/{x}-held?acquire={self.ids[x]['session']}")
            self.names["intention"] = self.ids[x]["intention"] = root.call("POST", "/v1/connect/intentions", {
                "SourceName": f"{x}-client", "DestinationName": f"{x}-svc", "Action": "allow"})["ID"]

    def expand(self, text, variant):
        return string.Template(text).substitute(self.names, x=variant, **self.ids[variant])

    def send(self, case, token, parameter="", **headers):
        """Of a stream, the body is the first event."""
        client = Client(self.node, self.secrets[token])
        method, target, *body = self.expand(case.row.request, case.variant).split(" ", 2)
        if parameter:
            target += ("&" if "?" in target else "?") + parameter
        if not target.startswith(("/v1/stream", "/v1/agent/monitor")):
            return client.request(method, target, *body, **headers)
        with contextlib.closing(client.send(target)) as connection:
            response = connection.getresponse()
            if response.status != 200:
                return Reply(response.status, response.headers, response.read())
            return Reply(200, response.headers, next_event(response).encode() if "stream" in target else b"")

    def leaks(self, case, token, reply):
        """The hidden data in a response that the request did not contain."""
        text = reply.body.decode(errors="replace") + str(reply.headers)
        hidden = [] if token == "management" else [
            secret for secret in (*self.secrets.values(), self.other_secret)
            if secret and secret != self.secrets[token]]
        if token not in ("management", "read-only"):
            for x in ("hush",) if token == "prefix" else ("hush", "app"):
                hidden += [*re.findall(rf"\b{x}-[a-z]+", text.lower()), *self.ids[x].values(),
                           base64.b64encode(f"{x}-value".encode()).decode()]
            hidden += [GOSSIP_KEY]
        known = self.expand(case.row.request, case.variant)
        return sorted({each for each in hidden if each.lower() in text.lower() and each not in known})
