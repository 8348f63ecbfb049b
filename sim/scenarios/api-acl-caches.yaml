# Token caches, down policies and agent tokens (docs/operations/acls.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-acl-caches, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 4, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    set all acl.enabled true
    set all acl.token_ttl 3s
    set all acl.tokens.agent_recovery rescue
    set a1 acl.enable_token_persistence true
    set a2 acl.down_policy deny
    set a3 acl.down_policy allow
    set a4 acl.down_policy async-cache
    set n1 acl.down_policy deny
    define reads
      on $(1)
      GET /v1/agent/self?token=$(2)
        < $(3)
    end
    define grant
      on n3
      token $(1) agent_prefix "" { policy = "read" }
        let id /AccessorID
        let policy /Policies/0/ID
    end

    # An agent notices a revocation after the TTL, and with async-cache one request later. A denial is rechecked at once.
    grant old
    reads a1 | $(old) | 200
    reads a4 | $(old) | 200
    PUT /v1/acl/token/$(id) {}
    reads a1 | $(old) | 200
    sleep 3100ms
    reads a1 | $(old) | 403 agent:read
    reads a4 | $(old) | 200
    within 500ms reads a4 | $(old) | 403 agent:read
    PUT /v1/acl/token/$(id) {"Policies":[{"ID":"$(policy)"}]}
    reads a1 | $(old) | 200
    reads a1 | a%0Ab | 403 ACL not found
    for node a1 | n2
      reads $(node) | unknown | 403 ACL not found
      GET /v1/agent/metrics?format=prometheus
        ~ . acl_token_cache_hits_total [1-9].*acl_token_cache_misses_total [1-9].*acl_denied_total [1-9]
    end

    # Without a leader, the down policy decides. Tokens and assignments still expire.
    disturb
    grant known
    PUT /v1/acl/role {"Name":"r","Policies":[{"ID":"$(policy)"}]}
    PUT /v1/acl/token {"Roles":[{"Name":"r"}],"ExpirationTTL":"10s"}
      let expiring /SecretID
    token assigned operator = "read"
      let id /AccessorID
    PUT /v1/acl/assignment {"Role":{"Name":"r"},"AccessorID":"$(id)","ExpirationTTL":"1s"}
    reads a1 | $(assigned) | 200
    sleep 1200ms
    reads a1 | $(assigned) | 403 agent:read
    PUT /v1/acl/assignment {"Role":{"Name":"r"},"AccessorID":"$(id)","ExpirationTTL":"10s"}
    for node a1 | a2 | a3 | a4 | n1 | n2
      for secret $(known) | $(expiring) | $(assigned)
        reads $(node) | $(secret) | 200
      end
    end
    on n1
    GET /v1/acl/roles?stale
      let index @X-Consul-Index
    open query GET /v1/acl/roles?stale&index=$(index)
    isolate all
    reads a2 | $(known) | 200
    sleep 10s
    receive query
      < 403 cannot be verified
    for node a1 | a3 | a4 | n2
      reads $(node) | $(known) | 200
      reads $(node) | $(known) | 200
        range elapsed 0 200
      reads $(node) | $(assigned) | 403 agent:read
    end
    # Only the leader can confirm that a token does not exist.
    for node a1 | a3 | n2
      reads $(node) | $(expiring) | 500
    end
    reads a1 | unknown | 403 cannot be verified
    reads a3 | unknown | 200
    for node a2 | n1
      reads $(node) | $(known) | 403 cannot be verified
      reads $(node) | rescue | 200
    end
    heal all
    ready
    reads n1 | $(known) | 200
    within 10s reads a2 | $(known) | 200
    within 10s reads a3 | unknown | 403 ACL not found

    # The recovery token administers its agent and reads nodes.
    for each rescu | rescuE
      reads a2 | $(each) | 403 ACL not found
    end
    as rescue
    GET /v1/agent/members
      len . 7
    GET /v1/agent/host
      < 403 'agent-recovery' lacks
    PUT /v1/agent/token/x {}
      < 404 is unknown
    for each a\n | $(times 1025 | a)
      PUT /v1/agent/token/dns {"Token":"$(each)"}
        < 400 printable
    end
    PUT /v1/agent/token/dns {"Token":"$(times 1024 | a)"}

    # Tokens from the API survive a restart only with persistence, and then override the configuration.
    as
    for node a1 | a2
      within 10s reads $(node) | $() | 403 anonymous
      PUT /v1/agent/token/acl_token?token=rescue {"Token":"$(known)"}
      PUT /v1/agent/token/agent_master?token=rescue {"Token":"new"}
      reads $(node) | $() | 200
      power-off $(node)
      start $(node)
    end
    ready
    reads a1 | $() | 200
    reads a1 | new | 200
    reads a2 | $() | 403 anonymous
    reads a2 | rescue | 200
