# Every path and method of a Konsul server. A test (net/api/openapi_test.cc) compares this file with
# the router and asks the server for every example, in the order of `x-tried` ... `step`, on a
# cluster of three fake servers with a fixed clock and fixed ids. What a step names as `name` is its
# example under requestBody and under the response of its status. How to add a path:
# docs/reference/api/openapi.md.
openapi: 3.1.0
info:
  title: Konsul HTTP API
  version: '1'
  summary: Configuration, coordination and cluster operation; compatible with Consul's API.
  description: |
    Any server accepts requests and forwards them to the leader when necessary. Errors are plain
    text. `?ns=` or `X-Consul-Namespace` selects a namespace, except on cluster-wide operations.
    There is one partition: any other `partition` or `X-Consul-Partition` returns 400. Every path returns `Allow` for
    `OPTIONS`, and 405 with `Allow` for unsupported methods. Every response carries
    `Konsul-Version` and `X-Request-Id` (echoed from the request if present). JSON keys in bodies
    are case-insensitive. Durations are strings (`"10s"`) or nanoseconds. Responses of 1,400 bytes
    or more are gzip-compressed if the client accepts it. With ACLs, an operation returns 403 or a
    filtered result unless the token has its `x-permission`. `Accept: application/vnd.konsul.v1+json`
    selects this version of the API. See docs/reference/api/ for details.
  license: {name: Apache License 2.0, identifier: Apache-2.0}
servers:
  - {url: 'http://127.0.0.1:8500', description: The local agent.}
security: [{token: []}, {bearer: []}, {}]
tags:
  - {name: kv, description: Key/value store; docs/reference/api/kv.md.}
  - {name: history, description: KV history and rollback; docs/reference/api/history.md.}
  - {name: schema, description: JSON Schemas of KV prefixes; docs/reference/api/schemas.md.}
  - {name: timeline, description: Changes and likely causes; docs/reference/api/timeline.md.}
  - {name: alert, description: Alerts and notifications; docs/reference/api/alerts.md.}
  - {name: anomaly, description: Anomalies and capacity; docs/reference/api/anomalies.md.}
  - {name: remediation, description: Remediation; docs/reference/api/remediation.md.}
  - {name: edge, description: Edge nodes and devices; docs/reference/api/edge.md.}
  - {name: txn, description: Atomic transactions; docs/reference/api/txn.md.}
  - {name: snapshot, description: Backup and restore; docs/reference/api/snapshot.md.}
  - {name: session, description: Sessions for locks; docs/reference/api/session.md.}
  - {name: event, description: User events; docs/reference/api/event.md.}
  - {name: catalog, description: Node and service catalog; docs/reference/api/catalog.md.}
  - {name: health, description: Node and service health; docs/reference/api/health.md.}
  - {name: chain, description: Discovery chains and central configuration; docs/reference/api/discovery-chain.md.}
  - {name: browse, description: Paged lists for user interfaces; docs/reference/api/browse.md.}
  - {name: portal, description: Owners and scorecards; docs/reference/api/portal.md.}
  - {name: coordinate, description: Network coordinates; docs/reference/api/coordinate.md.}
  - {name: query, description: Prepared queries; docs/reference/api/query.md.}
  - {name: config, description: Config entries of the service mesh; docs/reference/config-entries.md.}
  - {name: intention, description: Service mesh intentions; docs/reference/api/intentions.md.}
  - {name: eureka, description: Eureka-compatible API; docs/reference/api/eureka.md.}
  - {name: status, description: Raft leader and peers; docs/reference/api/status.md.}
  - {name: agent, description: 'Local agent; docs/reference/api/agent.md, docs/reference/metrics.md.'}
  - {name: operator, description: Consul-compatible operator API; docs/reference/api/operator.md.}
  - {name: namespace, description: Namespaces; docs/reference/api/namespaces.md.}
  - {name: xds, description: Status of proxies; docs/reference/xds.md.}
  - {name: segment, description: Network segments; docs/guides/segments.md.}
  - {name: ca, description: Mesh certificate authority; docs/reference/api/ca.md.}
  - {name: quota, description: Rate limits and suspension; docs/reference/api/quotas.md.}
  - {name: usage, description: Metering; docs/reference/api/metering.md.}
  - {name: acl, description: Access control; docs/reference/api/acl.md.}
  - {name: replication, description: Replication between datacenters and disaster recovery; docs/reference/api/replication.md.}
  - {name: peering, description: Cluster peering; docs/reference/api/peering.md.}
  - {name: migration, description: Gradual migration from Consul; docs/reference/api/migration.md.}
  - {name: cluster, description: Konsul-specific cluster management; docs/reference/api/cluster.md.}

paths:
  /v1/kv/{key}:
    parameters:
      - name: key
        in: path
        required: true
        description: The path after /v1/kv/, including slashes, decoded once; 1 to 511 bytes.
        schema: {type: string}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [kv]
      operationId: kvGet
      summary: 'Read a key, or list entries or key names by prefix.'
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - {name: raw, in: query, description: Return the raw value., allowEmptyValue: true, schema: {type: string}, example: ''}
        - {name: recurse, in: query, description: Treat the key as a prefix., allowEmptyValue: true, schema: {type: string}, example: ''}
        - {name: keys, in: query, description: Return only the key names with this prefix., allowEmptyValue: true, schema: {type: string}, example: ''}
        - {name: separator, in: query, description: 'With `keys`: truncate names after the first separator.', schema: {type: string}, example: /}
      responses:
        '200':
          description: The matching entries, key names or raw value. A replica adds X-Konsul-Replication-Lag (docs/reference/api/replication.md).
          headers: &readHeaders
            X-Consul-Index: {$ref: '#/components/headers/X-Consul-Index'}
            X-Consul-KnownLeader: {$ref: '#/components/headers/X-Consul-KnownLeader'}
            X-Consul-LastContact: {$ref: '#/components/headers/X-Consul-LastContact'}
            X-Consul-Effective-Consistency: {$ref: '#/components/headers/X-Consul-Effective-Consistency'}
          content:
            application/json:
              schema:
                anyOf:
                  - {type: array, items: {$ref: '#/components/schemas/KvEntry'}}
                  - {type: array, items: {type: string}}
              examples:
                entry:
                  value:
                    - {LockIndex: 0, Key: app/greeting, Flags: 18446744073709551615, Value: aGVsbG8=, CreateIndex: 3,
                      ModifyIndex: 3}
                tree:
                  value:
                    - {LockIndex: 0, Key: app/greeting, Flags: 18446744073709551615, Value: aGVsbG8=, CreateIndex: 3,
                      ModifyIndex: 3}
                    - {LockIndex: 0, Key: app/limits/cpu, Flags: 0, Value: MQ==, CreateIndex: 4, ModifyIndex: 4}
                names:
                  value:
                    [app/]
                locked:
                  value:
                    - {LockIndex: 1, Key: app/leader, Flags: 0, Value: bjE=, Session: 912fba0b-dc0d-41ee-9fcf-9a39c997f0ad,
                      CreateIndex: 9, ModifyIndex: 9}
                again:
                  value:
                    - {LockIndex: 0, Key: app/greeting, Flags: 18446744073709551615, Value: aGVsbG8=, CreateIndex: 3,
                      ModifyIndex: 3}
            text/plain:
              schema: {type: string}
              examples:
                bytes: {value: hello}
        '404':
          description: No matching key. Empty body.
          headers: *readHeaders
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 110, name: entry, target: /v1/kv/app/greeting, status: 200, headers: {X-Consul-Index: '3', X-Consul-KnownLeader: 'true', X-Consul-LastContact: '0', X-Consul-Effective-Consistency: leader}}
        - {step: 111, name: bytes, target: '/v1/kv/app/greeting?raw', status: 200, headers: {X-Content-Type-Options: nosniff, Content-Security-Policy: sandbox}}
        - {step: 130, name: tree, target: '/v1/kv/app?recurse', status: 200, headers: {X-Consul-Index: '4'}}
        - {step: 131, name: names, target: '/v1/kv/?keys&separator=/', status: 200}
        - {step: 132, name: missing, target: /v1/kv/app/none, status: 404, headers: {X-Consul-Index: '1'}}
        - {step: 133, name: conflict, target: '/v1/kv/app/greeting?stale&consistent', status: 400}
        - {step: 134, name: index, target: '/v1/kv/app/greeting?index=soon', status: 400}
        - {step: 135, name: wait, target: '/v1/kv/app/greeting?index=3&wait=5', status: 400}
        - {step: 136, name: again, target: '/v1/kv/app/greeting?index=2&wait=10s&stale', status: 200, headers: {X-Consul-Effective-Consistency: stale}}
        - {step: 241, name: locked, target: /v1/kv/app/leader, status: 200}
    put:
      tags: [kv]
      operationId: kvPut
      summary: 'Write a key, optionally with check-and-set or a lock.'
      x-permission: key:write
      parameters:
        - $ref: '#/components/parameters/idempotency_key'
        - $ref: '#/components/parameters/ns'
        - {name: flags, in: query, description: Application-defined number., schema: {$ref: '#/components/schemas/Unsigned'}, example: '18446744073709551615'}
        - {name: cas, in: query, description: Expected ModifyIndex; 0 requires that the key does not exist., schema: {$ref: '#/components/schemas/Unsigned'}, example: '0'}
        - {name: acquire, in: query, description: Acquire the key's lock for this session., schema: {type: string, format: uuid}}
        - {name: release, in: query, description: Release this session's lock., schema: {type: string, format: uuid}}
      requestBody:
        description: The value, at most 512 KiB.
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
            examples:
              stored: {value: hello}
              limit: {value: '1'}
              exists: {value: hi}
              locked: {value: n1}
              released: {value: n1}
      responses:
        '200':
          description: '`true` if written; `false` if the condition failed.'
          headers: {Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}}
          content:
            application/json:
              schema: {type: boolean}
              examples:
                stored: {value: true}
                limit: {value: true}
                exists: {value: false}
                locked: {value: true}
                released: {value: true}
        '400':
          description: Invalid request.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no key: {value: Missing key name}
                no number: {value: 'strconv.ParseUint: parsing "many": invalid syntax'}
                conflict: {value: "Conflicting flags: acquire=s&cas=0\n"}
        '413':
          description: The value is too large.
          content: {text/plain: {schema: {type: string}}}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500':
          description: The write failed or its outcome is unknown.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no session: {value: invalid session "00000000-0000-0000-0000-000000000000"}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 812, name: changed-since, target: /v1/kv/since, status: 200, content: application/json}
        - {step: 100, name: stored, target: '/v1/kv/app/greeting?flags=18446744073709551615', status: 200}
        - {step: 120, name: limit, target: /v1/kv/app/limits/cpu, status: 200}
        - {step: 121, name: exists, target: '/v1/kv/app/greeting?cas=0', status: 200}
        - {step: 122, name: no key, target: /v1/kv/, status: 400}
        - {step: 123, name: no number, target: '/v1/kv/app/greeting?flags=many', status: 400}
        - {step: 124, name: conflict, target: '/v1/kv/app/greeting?cas=0&acquire=s', status: 400}
        - {step: 125, name: no session, target: '/v1/kv/app/leader?acquire=00000000-0000-0000-0000-000000000000', status: 500}
        - {step: 240, name: locked, target: '/v1/kv/app/leader?acquire=912fba0b-dc0d-41ee-9fcf-9a39c997f0ad', status: 200}
        - {step: 242, name: released, target: '/v1/kv/app/leader?release=912fba0b-dc0d-41ee-9fcf-9a39c997f0ad', status: 200}
    delete:
      tags: [kv]
      operationId: kvDelete
      summary: 'Delete a key, or all keys with a prefix.'
      x-permission: key:write
      parameters:
        - $ref: '#/components/parameters/idempotency_key'
        - $ref: '#/components/parameters/ns'
        - {name: recurse, in: query, description: Treat the key as a prefix., allowEmptyValue: true, schema: {type: string}, example: ''}
        - {name: cas, in: query, description: Expected ModifyIndex; must not be 0., schema: {$ref: '#/components/schemas/Unsigned'}, example: '7'}
      responses:
        '200':
          description: Whether the delete succeeded; `true` even if no key matched.
          headers: {Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}}
          content:
            application/json:
              schema: {type: boolean}
              examples:
                deleted: {value: true}
                changed: {value: false}
                all: {value: true}
        '400':
          description: Invalid request.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no key: {value: Missing key name}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 800, name: changed, target: '/v1/kv/app/greeting?cas=1', status: 200}
        - {step: 801, name: deleted, target: /v1/kv/app/greeting, status: 200}
        - {step: 802, name: no key, target: /v1/kv/, status: 400}
        - {step: 803, name: all, target: '/v1/kv/?recurse', status: 200}

  /v1/secret-prefixes:
    get:
      tags: [kv]
      operationId: kvSecretPrefixes
      summary: List the key prefixes that are marked as secret.
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The prefixes in order, without those that another one covers.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {type: string}}
              examples:
                none: {value: []}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1741, name: none, target: /v1/secret-prefixes, status: 200}

  /v1/search/kv:
    get:
      tags: [kv]
      operationId: kvSearch
      summary: 'Find text in keys and values, page by page.'
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: q, in: query, required: true, description: 'The literal text: 1 to 256 bytes of UTF-8.', schema: {type: string}, example: needle}
        - {name: prefix, in: query, description: Search only keys with this prefix., schema: {type: string}, example: search/}
        - {name: in, in: query, description: Where to search., schema: {type: string, enum: [keys, values, both], default: both}, example: values}
        - {name: case, in: query, description: Match case., allowEmptyValue: true, schema: {type: string}, example: ''}
        - {name: reveal, in: query, description: Include the values below secret prefixes., allowEmptyValue: true, schema: {type: string}, example: ''}
        - {name: limit, in: query, description: Matches per page., schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, example: 10}
        - {name: cursor, in: query, description: '`Next` of the previous page.', schema: {type: string}, example: c2VhcmNoL2E}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: One page of matches, by key. It may be empty before the last page.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: object
                required: [Items, Next]
                properties:
                  Items: {type: array, items: {$ref: '#/components/schemas/KvMatch'}}
                  Next: {type: string, description: The cursor of the next page; empty after the last.}
              examples:
                none:
                  value: {Items: [], Next: ''}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1740, name: none, target: '/v1/search/kv?q=needle&prefix=search/', status: 200}

  /v1/schema:
    put:
      tags: [schema]
      operationId: schemaPut
      summary: Set the JSON Schema that writes under a KV prefix must satisfy.
      x-permission: key:write
      description: Needs `key:write` on the whole prefix, and `operator:write` or `acl:write`. An unchanged schema adds no version.
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: prefix, in: query, required: true, description: The exact prefix; empty for all keys., schema: {type: string}, example: ports/}
        - {name: cas, in: query, description: 'Only if this is the current version; 0: only if there is no schema.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - {name: force, in: query, description: Set it even if existing values violate it., schema: {type: string}, example: ''}
        - {name: dry-run, in: query, description: 'Check the schema and the existing values, and change nothing.', schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/dc'
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: [object, boolean], description: A JSON Schema of at most 64 KiB., additionalProperties: true}
            examples: {schemaPut: {value: {"type":"integer"}}}
      responses:
        '200':
          description: The current version.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/KvSchema'}
              examples: {schemaPut: {value: &kvSchema {"Prefix":"ports/","Version":1,"OldestVersion":1,"Schema":"{\"type\":\"integer\"}","CreateIndex":48,"ModifyIndex":48}}}
        '400': {$ref: '#/components/responses/BadBody'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3700, name: schemaPut, target: '/v1/schema?prefix=ports/&cas=0', status: 200}
    get:
      tags: [schema]
      operationId: schemaGet
      summary: Read a version of the JSON Schema of a KV prefix.
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: prefix, in: query, required: true, description: The exact prefix; empty for all keys., schema: {type: string}, example: ports/}
        - {name: version, in: query, description: A retained version; by default the current one., schema: {type: integer, format: uint64, minimum: 0}, example: 1}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The version.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/KvSchema'}
              examples: {schemaGet: {value: *kvSchema}}
        '400': {$ref: '#/components/responses/BadRead'}
        '404':
          description: The prefix has no schema, or the version is not retained.
          content: {text/plain: {schema: {type: string}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3701, name: schemaGet, target: '/v1/schema?prefix=ports/', status: 200}
    delete:
      tags: [schema]
      operationId: schemaDelete
      summary: 'Delete the JSON Schema of a KV prefix, with all its versions.'
      x-permission: key:write
      description: Needs the same permissions as setting it.
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: prefix, in: query, required: true, description: The exact prefix; empty for all keys., schema: {type: string}, example: ports/}
        - {name: cas, in: query, description: 'Only if this is the current version; 0: only if there is no schema.', schema: {type: integer, format: uint64, minimum: 0}, example: 1}
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: The prefix has no schema now. The keys stay.
          content:
            application/json:
              schema: {type: boolean}
              examples: {schemaDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3704, name: schemaDelete, target: '/v1/schema?prefix=ports/', status: 200}

  /v1/schemas:
    get:
      tags: [schema]
      operationId: schemaList
      summary: List the JSON Schemas of KV prefixes.
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The current versions, by prefix.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/KvSchema'}}
              examples: {schemaList: {value: [*kvSchema]}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3702, name: schemaList, target: /v1/schemas, status: 200}

  /v1/schema/check/{key}:
    parameters:
      - {name: key, in: path, required: true, description: The key; it need not exist., schema: {type: string}, example: ports/web}
    put:
      tags: [schema]
      operationId: schemaCheck
      summary: 'Validate a value against the schemas of a key, without writing it.'
      x-permission: key:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
      requestBody:
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
            examples: {schemaCheck: {value: '80.5'}}
      responses:
        '200':
          description: The verdict.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/KvSchemaVerdict'}
              examples: {schemaCheck: {value: {"Valid":false,"Violations":[{"Key":"ports/web","Prefix":"ports/","Version":1,"Field":"","Reason":"must be an integer, not a number"}]}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3703, name: schemaCheck, target: /v1/schema/check/ports/web, status: 200}

  /v1/history/rules:
    get:
      tags: [history]
      operationId: historyRuleList
      summary: 'List the prefixes with KV history, their limits and their usage.'
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The rules, by prefix.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/HistoryRule'}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: net/api/history_test.cc
    put:
      tags: [history]
      operationId: historyRulePut
      summary: 'Enable KV history for a prefix, or change its limits.'
      x-permission: operator:write
      description: Outside the default namespace, `acl:write` in the namespace with `key:write` on the whole prefix also suffices.
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: prefix, in: query, required: true, description: The prefix; empty for all keys. It may not overlap another rule's., schema: {type: string}, example: versioned/}
        - $ref: '#/components/parameters/dc'
      requestBody:
        description: An omitted limit keeps its current or default value.
        content:
          application/json:
            schema:
              type: object
              properties:
                MaxVersions: {type: integer, minimum: 1, maximum: 1000, default: 100, description: Changes retained per key.}
                MaxAge: {type: string, default: 720h, description: How long a change is retained.}
                MaxBytes: {type: integer, minimum: 1024, maximum: 1073741824, default: 67108864, description: The size of the prefix's history.}
            example: {MaxVersions: 20, MaxAge: 168h}
      responses:
        '200':
          description: The rule is stored.
          content:
            application/json:
              schema: {type: boolean}
        '400': {$ref: '#/components/responses/BadBody'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: net/api/history_test.cc
    delete:
      tags: [history]
      operationId: historyRuleDelete
      summary: Disable KV history for a prefix and delete its history.
      x-permission: operator:write
      description: Outside the default namespace, `acl:write` in the namespace with `key:write` on the whole prefix also suffices.
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: prefix, in: query, required: true, description: The rule's exact prefix., schema: {type: string}, example: scratch/}
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: The rule and its history are deleted. The keys stay.
          content:
            application/json:
              schema: {type: boolean}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {$ref: '#/components/responses/NoHistory'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: net/api/history_test.cc

  /v1/history/changes:
    get:
      tags: [history]
      operationId: historyChanges
      summary: 'List the changes of a key or prefix, newest first.'
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/history_key'
        - $ref: '#/components/parameters/history_prefix'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - {name: limit, in: query, description: Items per page., schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, example: 10}
        - {name: cursor, in: query, description: '`Next` of the previous page.', schema: {type: string}, example: dmVyc2lvbmVk}
      responses:
        '200':
          description: One page of changes, newest first. Empty if no rule covers the key or prefix.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: object
                required: [Items, Next]
                properties:
                  Items:
                    type: array
                    items: {$ref: '#/components/schemas/HistoryChange'}
                  Next: {type: string, description: The cursor of the next page; empty after the last.}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: net/api/history_test.cc

  /v1/history/kv:
    get:
      tags: [history]
      operationId: historyGet
      summary: Read a key or prefix as of an earlier index or time.
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/history_key'
        - $ref: '#/components/parameters/history_prefix'
        - $ref: '#/components/parameters/history_at'
        - $ref: '#/components/parameters/history_time'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - {name: limit, in: query, description: Items per page., schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, example: 10}
        - {name: cursor, in: query, description: '`Next` of the previous page.', schema: {type: string}, example: dmVyc2lvbmVk}
      responses:
        '200':
          description: One page of the entries at that point, by key.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: object
                required: [Items, Next]
                properties:
                  Items:
                    type: array
                    items: {$ref: '#/components/schemas/KvEntry'}
                  Next: {type: string, description: The cursor of the next page; empty after the last.}
        '400': {$ref: '#/components/responses/BadRead'}
        '404': {$ref: '#/components/responses/NoHistory'}
        '410': {$ref: '#/components/responses/HistoryGone'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: net/api/history_test.cc

  /v1/history/diff:
    get:
      tags: [history]
      operationId: historyDiff
      summary: Compare a key or prefix at two indexes or times.
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/history_key'
        - $ref: '#/components/parameters/history_prefix'
        - {name: from, in: query, required: true, description: An index or an RFC 3339 time., schema: {type: string}, example: '42'}
        - {name: to, in: query, description: An index or an RFC 3339 time. Defaults to now., schema: {type: string}, example: '57'}
        - {name: reveal, in: query, description: Include the values below secret prefixes., allowEmptyValue: true, schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - {name: limit, in: query, description: Items per page., schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, example: 10}
        - {name: cursor, in: query, description: '`Next` of the previous page.', schema: {type: string}, example: dmVyc2lvbmVk}
      responses:
        '200':
          description: One page of the keys whose value, flags or session differ.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: object
                required: [Items, Next]
                properties:
                  Items:
                    type: array
                    items:
                      type: object
                      properties:
                        Key: {type: string}
                        Before: {oneOf: [{$ref: '#/components/schemas/KvEntry'}, {type: 'null'}]}
                        After: {oneOf: [{$ref: '#/components/schemas/KvEntry'}, {type: 'null'}]}
                        Hidden: {type: string, description: '`secret` if the values are left out.'}
                  Next: {type: string, description: The cursor of the next page; empty after the last.}
        '400': {$ref: '#/components/responses/BadRead'}
        '404': {$ref: '#/components/responses/NoHistory'}
        '410': {$ref: '#/components/responses/HistoryGone'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: net/api/history_test.cc

  /v1/history/rollback:
    put:
      tags: [history]
      operationId: historyRollback
      summary: Atomically restore a key or prefix to an earlier index or time.
      x-permission: key:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/history_key'
        - $ref: '#/components/parameters/history_prefix'
        - $ref: '#/components/parameters/history_at'
        - $ref: '#/components/parameters/history_time'
        - {name: cas, in: query, description: Roll back only if no key in scope changed after this index., schema: {type: integer}, example: 57}
        - {name: dry-run, in: query, description: Count the changes without making them., allowEmptyValue: true, schema: {type: string}}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: The numbers of keys that the rollback changed, or would change.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/HistoryRollback'}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {$ref: '#/components/responses/NoHistory'}
        '409':
          description: A key changed after `cas`, is locked, or belongs to another datacenter.
          content: {text/plain: {schema: {type: string}}}
        '410': {$ref: '#/components/responses/HistoryGone'}
        '413':
          description: The rollback exceeds its size limit.
          content: {text/plain: {schema: {type: string}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: net/api/history_test.cc

  /v1/txn:
    put:
      tags: [txn]
      operationId: txn
      summary: Run an atomic transaction of up to 128 operations.
      x-permission: per-operation
      parameters:
        - $ref: '#/components/parameters/idempotency_key'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      requestBody:
        required: true
        description: At most 512 KiB after base64 encoding.
        content:
          application/json:
            schema: {type: array, maxItems: 128, items: {$ref: '#/components/schemas/TxnOp'}}
            examples:
              done:
                value: [{KV: {Verb: set, Key: app/a, Value: dGVzdA==}}, {KV: {Verb: get, Key: app/a}}]
              read:
                value: [{KV: {Verb: get, Key: app/a}}]
              rolled back:
                value: [{KV: {Verb: set, Key: app/b, Value: dGVzdA==}}, {KV: {Verb: check-not-exists, Key: app/a}}]
              unknown:
                value: [{KV: {Verb: increment, Key: app/a}}]
              misspelt:
                value: [{KV: {Verb: get, Keys: app/a}}]
              check:
                value: [{Node: {Verb: set, Node: {Node: t1, Address: 10.0.0.9}}}, {Check: {Verb: set, Check: {Node: t1, CheckID: disk, Name: Disk, Status: passing}}}]
              gone:
                value: [{Node: {Verb: delete, Node: {Node: t1}}}]
      responses:
        '200':
          description: Committed. Deletions return no result.
          headers: {Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TxnReply'}
              examples:
                done:
                  value:
                    Results:
                    - KV: {LockIndex: 0, Key: app/a, Flags: 0, Value: null, CreateIndex: 13, ModifyIndex: 13}
                    - KV: {LockIndex: 0, Key: app/a, Flags: 0, Value: dGVzdA==, CreateIndex: 13, ModifyIndex: 13}
                    Errors: null
                read:
                  value:
                    Results:
                    - KV: {LockIndex: 0, Key: app/a, Flags: 0, Value: dGVzdA==, CreateIndex: 13, ModifyIndex: 13}
                    Errors: null
                check:
                  value:
                    Results:
                    - Node: {ID: '', Node: t1, Address: 10.0.0.9, Datacenter: dc1, TaggedAddresses: null, Meta: null,
                        CreateIndex: 23, ModifyIndex: 23}
                    - Check: {Node: t1, CheckID: disk, Name: Disk, Status: passing, Notes: '', Output: '', ServiceID: '',
                        ServiceName: '', ServiceTags: [], Type: '', Interval: '', Timeout: '', ExposedPort: 0,
                        Definition: {}, CreateIndex: 23, ModifyIndex: 23}
                    Errors: null
                gone:
                  value: {Results: [], Errors: null}
        '409':
          description: Rolled back; lists each failed operation.
          headers: {Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TxnReply'}
              examples:
                rolled back:
                  value:
                    Results: null
                    Errors:
                    - {OpIndex: 1, What: key "app/a" exists}
                unknown:
                  value:
                    Results: null
                    Errors:
                    - {OpIndex: 0, What: unknown KV verb "increment"}
        '400':
          description: The body is not a list of operations.
          content:
            text/plain:
              schema: {type: string}
              examples:
                misspelt: {value: 'Failed to parse body: json: unknown field "Keys"'}
        '413':
          description: Too many operations, or too large a value.
          content: {text/plain: {schema: {type: string}}}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 300, name: done, target: /v1/txn, status: 200}
        - {step: 301, name: read, target: '/v1/txn?stale', status: 200, headers: {X-Consul-Effective-Consistency: stale}}
        - {step: 302, name: rolled back, target: /v1/txn, status: 409}
        - {step: 303, name: unknown, target: /v1/txn, status: 409}
        - {step: 304, name: misspelt, target: /v1/txn, status: 400}
        - {step: 990, name: check, target: /v1/txn, status: 200}
        - {step: 991, name: gone, target: /v1/txn, status: 200}

  /v1/stream:
    get:
      tags: [kv]
      operationId: stream
      summary: Stream changes under key prefixes as server-sent events.
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: prefix, in: query, description: Key prefix; up to 64 may be given. Defaults to all keys., schema: {type: array, items: {type: string}}, example: app/}
        - {name: coalesce, in: query, description: Send only the latest pending change per key., allowEmptyValue: true, schema: {type: string}, example: ''}
        - {name: table, in: query, description: The table to stream., schema: {type: string, enum: [kv]}, example: kv}
        - {name: index, in: query, description: 'Resume after this index. If omitted or 0, start with the current state.', schema: {$ref: '#/components/schemas/Unsigned'}, example: '0'}
        - {name: Last-Event-ID, in: header, description: Equivalent to `index`; takes precedence., schema: {$ref: '#/components/schemas/Unsigned'}}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: '`state`, `change`, `progress` and `too-late` events until the client disconnects; docs/reference/api/stream.md.'
          content:
            text/event-stream:
              schema: {type: string}
        '400':
          description: Invalid request.
          content:
            text/plain:
              schema: {type: string}
              examples:
                other table: {value: 'Unknown table "nodes"; there is: kv'}
        '410':
          description: Changes after this index are no longer retained; restart without an index.
          content: {text/plain: {schema: {type: string}}}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 140, name: events, target: '/v1/stream?prefix=app/', status: 200, content: text/event-stream, headers: {Cache-Control: no-store}}
        - {step: 141, name: other table, target: '/v1/stream?table=nodes', status: 400}

  /v1/stream/services:
    get:
      tags: [health]
      operationId: streamServices
      summary: Stream service instances and health changes as server-sent events.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: service, in: query, description: Service name; up to 64 may be given. Defaults to all services., schema: {type: array, items: {type: string}}, example: web}
        - {name: passing, in: query, description: Only instances whose service and node checks all pass., allowEmptyValue: true, schema: {type: string}, example: '1'}
        - {name: tag, in: query, description: 'Filter by tag (case-insensitive). If repeated, all must match.', schema: {type: string}, example: v1}
        - $ref: '#/components/parameters/node_meta'
        - {name: index, in: query, description: 'Resume after this index. If omitted or 0, start with the current state.', schema: {$ref: '#/components/schemas/Unsigned'}, example: '0'}
        - {name: Last-Event-ID, in: header, description: Equivalent to `index`; takes precedence., schema: {$ref: '#/components/schemas/Unsigned'}}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: '`state`, `change` and `progress` events until the client disconnects; docs/reference/api/stream.md.'
          content:
            text/event-stream:
              schema: {type: string}
        '400':
          description: Invalid request.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no name: {value: Missing service name}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1040, name: events, target: '/v1/stream/services?service=web', status: 200, content: text/event-stream, headers: {Cache-Control: no-store}}
        - {step: 1041, name: no name, target: '/v1/stream/services?service=', status: 400}

  /v1/stream/health:
    get:
      tags: [health]
      operationId: streamHealth
      summary: Stream health check status changes as server-sent events.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: service, in: query, description: 'Service name; repeatable. Excludes node checks.', schema: {type: array, items: {type: string}}, example: web}
        - {name: node, in: query, description: Node name; repeatable., schema: {type: array, items: {type: string}}, example: n1}
        - {name: state, in: query, description: The new status; repeatable., schema: {type: array, items: {type: string, enum: [passing, warning, critical, unknown, registered, deregistered]}}, example: critical}
        - {name: index, in: query, description: 'Resume after this index. If omitted or 0, start now.', schema: {$ref: '#/components/schemas/Unsigned'}, example: '0'}
        - {name: Last-Event-ID, in: header, description: Equivalent to `index`; takes precedence., schema: {$ref: '#/components/schemas/Unsigned'}}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: '`change` and `progress` events until the client disconnects; docs/reference/api/stream.md.'
          content:
            text/event-stream:
              schema: {type: string}
        '400': {$ref: '#/components/responses/BadRead'}
        '410':
          description: The stream cannot resume from this index.
          content:
            text/plain:
              schema: {type: string}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2000, name: events, target: /v1/stream/health, status: 200, content: text/event-stream}

  /v1/stream/events:
    get:
      tags: [event]
      operationId: streamEvents
      summary: Stream new user events as server-sent events.
      x-permission: event:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: name, in: query, description: Event name; repeatable., schema: {type: array, items: {type: string}}, example: deploy}
        - {name: index, in: query, description: 'Resume after this index. If omitted or 0, start now.', schema: {$ref: '#/components/schemas/Unsigned'}, example: '0'}
        - {name: Last-Event-ID, in: header, description: Equivalent to `index`; takes precedence., schema: {$ref: '#/components/schemas/Unsigned'}}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: '`change` and `progress` events until the client disconnects; docs/reference/api/stream.md.'
          content:
            text/event-stream:
              schema: {type: string}
        '400': {$ref: '#/components/responses/BadRead'}
        '410':
          description: The stream cannot resume from this index.
          content:
            text/plain:
              schema: {type: string}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2001, name: events, target: /v1/stream/events, status: 200, content: text/event-stream}

  /v1/ws:
    get:
      tags: [agent]
      operationId: webSocket
      summary: 'Open a WebSocket for subscriptions to keys, services, health, events and queries.'
      x-permission: anyone
      responses:
        '101':
          description: The connection is now a WebSocket; docs/reference/api/websocket.md.
        '403':
          description: The Origin is not allowed.
        '426':
          description: The request is not a WebSocket handshake.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no handshake: {value: /v1/ws needs a WebSocket handshake over HTTP/1.1; HTTP/2 is not supported. A proxy must pass on the Upgrade and Connection headers.}
        '429': {$ref: '#/components/responses/Overloaded'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2002, name: no handshake, target: /v1/ws, status: 426}

  /v1/snapshot:
    parameters:
      - $ref: '#/components/parameters/dc'
    get:
      tags: [snapshot]
      operationId: snapshotSave
      summary: Save cluster state as a snapshot archive.
      x-permission: management
      parameters:
        - {name: without-keys, in: query, description: 'Save it although Consul owns the keys, during a migration.', allowEmptyValue: true, schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: A gzip-compressed tar with meta.json, state.bin and SHA256SUMS; docs/internals/formats/archive.md.
          headers: *readHeaders
          content:
            application/x-gzip: {schema: {type: string, format: binary}}
            # For generators that do not know gzip, and would decode the archive as text.
            application/octet-stream: {schema: {type: string, format: binary}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 811, name: archive, target: /v1/snapshot, status: 200, content: application/x-gzip}
    put:
      tags: [snapshot]
      operationId: snapshotRestore
      summary: Atomically restore cluster state from a Konsul or Consul snapshot archive.
      x-permission: management
      parameters:
        - $ref: '#/components/parameters/pretty'
        - {name: dry-run, in: query, description: Report the changes without restoring., allowEmptyValue: true, schema: {type: string}, example: ''}
      requestBody:
        required: true
        description: An archive of any size. Verified before anything is changed.
        content:
          application/x-gzip:
            schema: {type: string, format: binary}
            examples:
              no-archive: {value: hello}
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        '200':
          description: Restored (empty body), or the changes found by a dry run.
          content:
            # First, because some generators parse every response as the first type.
            application/octet-stream: {schema: {type: string, format: binary, maxLength: 0}}
            application/json:
              schema: {$ref: '#/components/schemas/SnapshotDiff'}
              examples:
                would-change:
                  value:
                    {"SnapshotIndex":19,"Keys":{"Added":0,"Changed":0,"Removed":1,"Unchanged":0},"Sessions":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Nodes":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Checks":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Services":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Queries":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Policies":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Roles":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"AuthMethods":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"BindingRules":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Tokens":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"HistoryRules":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Versions":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Namespaces":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Assignments":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Users":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Segments":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"TokenQuotas":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Usage":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"UsageSettings":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"ConfigEntries":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"CARoots":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"CAConfigurations":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"KVSchemas":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"AlertRules":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Silences":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"AlertDestinations":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"AnomalyWatches":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"RemediationPolicies":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"RemediationRuns":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"EdgeNodes":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"DeviceTypes":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Devices":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Rollouts":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"VirtualAddresses":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"Peerings":{"Added":0,"Changed":0,"Removed":0,"Unchanged":0},"LocksLost":0,"Changes":[{"Change":"removed","Kind":"key","Key":"since"}]}
        '400':
          description: The body is not an archive.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no-archive: {value: "not a snapshot archive of Konsul's: it does not begin as gzip does (at offset 0)"}
        '500':
          description: The archive is corrupt or inconsistent, or the restore failed.
          content: {text/plain: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 813, name: would-change, target: '/v1/snapshot?dry-run', sends: archive, status: 200}
        - {step: 814, name: restored, target: /v1/snapshot, sends: archive, status: 200}
        - {step: 815, name: no-archive, target: /v1/snapshot, status: 400}

  /v1/session/create:
    put:
      tags: [session]
      operationId: sessionCreate
      summary: Create a session.
      x-permission: session:write
      parameters:
        - $ref: '#/components/parameters/idempotency_key'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      requestBody:
        description: Optional.
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SessionRequest'}
            examples:
              created: {value: {Name: web, TTL: 15s, LockDelay: 5s}}
              too short: {value: {TTL: 1s}}
      responses:
        '200':
          description: The new ID.
          headers: {Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}}
          content:
            application/json:
              schema: {type: object, required: [ID], properties: {ID: {type: string, format: uuid}}}
              examples:
                created:
                  value:
                    {ID: 912fba0b-dc0d-41ee-9fcf-9a39c997f0ad}
        '400': {$ref: '#/components/responses/BadBody'}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500':
          description: Failed; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                too short: {value: "Invalid Session TTL '1000000000', must be between [10s=24h0m0s]"}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 200, name: created, target: /v1/session/create, status: 200}
        - {step: 201, name: too short, target: /v1/session/create, status: 500}

  /v1/session/renew/{id}:
    parameters:
      - $ref: '#/components/parameters/session'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [session]
      operationId: sessionRenew
      summary: Renew a session.
      x-permission: session:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses:
        '200':
          description: The session.
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Session'}}
              examples:
                renewed:
                  value:
                    - ID: 912fba0b-dc0d-41ee-9fcf-9a39c997f0ad
                      Name: web
                      Node: n1
                      LockDelay: 5000000000
                      Behavior: release
                      TTL: 15s
                      NodeChecks: [serfHealth]
                      ServiceChecks: null
                      CreateIndex: 7
                      ModifyIndex: 7
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: Session not found.
          content:
            text/plain:
              schema: {type: string}
              examples:
                gone: {value: "Session id '912fba0b-dc0d-41ee-9fcf-9a39c997f0ad' not found"}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 220, name: renewed, target: /v1/session/renew/912fba0b-dc0d-41ee-9fcf-9a39c997f0ad, status: 200}
        - {step: 260, name: gone, target: /v1/session/renew/912fba0b-dc0d-41ee-9fcf-9a39c997f0ad, status: 404}

  /v1/session/destroy/{id}:
    parameters:
      - $ref: '#/components/parameters/session'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [session]
      operationId: sessionDestroy
      summary: 'Destroy a session, releasing its locks or deleting their keys.'
      x-permission: session:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses:
        '200':
          description: Always `true`.
          content:
            application/json:
              schema: {type: boolean}
              examples:
                destroyed: {value: true}
        '400':
          description: Missing session ID.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no id: {value: Missing session}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 250, name: destroyed, target: /v1/session/destroy/912fba0b-dc0d-41ee-9fcf-9a39c997f0ad, status: 200}
        - {step: 251, name: no id, target: /v1/session/destroy/, status: 400}

  /v1/session/info/{id}:
    parameters:
      - $ref: '#/components/parameters/session'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [session]
      operationId: sessionInfo
      summary: Read a session.
      x-permission: session:read
      parameters: &read
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: A list with the session, or an empty one.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Session'}}
              examples:
                shown:
                  value:
                    - ID: 912fba0b-dc0d-41ee-9fcf-9a39c997f0ad
                      Name: web
                      Node: n1
                      LockDelay: 5000000000
                      Behavior: release
                      TTL: 15s
                      NodeChecks: [serfHealth]
                      ServiceChecks: null
                      CreateIndex: 7
                      ModifyIndex: 7
                none: {value: []}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 210, name: shown, target: /v1/session/info/912fba0b-dc0d-41ee-9fcf-9a39c997f0ad, status: 200, headers: {X-Consul-Index: '7'}}
        - {step: 261, name: none, target: /v1/session/info/912fba0b-dc0d-41ee-9fcf-9a39c997f0ad, status: 200}

  /v1/session/node/{node}:
    parameters:
      - {name: node, in: path, required: true, description: The name of a node., schema: {type: string}}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [session]
      operationId: sessionNode
      summary: List a node's sessions.
      x-permission: session:read
      parameters: *read
      responses:
        '200':
          description: The sessions.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Session'}}
              examples:
                of n1:
                  value:
                    - ID: 912fba0b-dc0d-41ee-9fcf-9a39c997f0ad
                      Name: web
                      Node: n1
                      LockDelay: 5000000000
                      Behavior: release
                      TTL: 15s
                      NodeChecks: [serfHealth]
                      ServiceChecks: null
                      CreateIndex: 7
                      ModifyIndex: 7
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 211, name: of n1, target: /v1/session/node/n1, status: 200}

  /v1/session/list:
    get:
      tags: [session]
      operationId: sessionList
      summary: List all sessions.
      x-permission: session:read
      parameters: &readAll
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The sessions.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Session'}}
              examples:
                all:
                  value:
                    - ID: 912fba0b-dc0d-41ee-9fcf-9a39c997f0ad
                      Name: web
                      Node: n1
                      LockDelay: 5000000000
                      Behavior: release
                      TTL: 15s
                      NodeChecks: [serfHealth]
                      ServiceChecks: null
                      CreateIndex: 7
                      ModifyIndex: 7
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 212, name: all, target: '/v1/session/list?consistent', status: 200, headers: {X-Consul-Effective-Consistency: consistent}}

  /v1/event/fire/{name}:
    parameters:
      - {name: name, in: path, required: true, description: Event name., schema: {type: string}}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [event]
      operationId: eventFire
      summary: Fire a user event.
      x-permission: event:write
      parameters:
        - $ref: '#/components/parameters/idempotency_key'
        - $ref: '#/components/parameters/ns'
        - {name: node, in: query, description: Regular expression that selects the receiving agents., schema: {type: string}, example: '^web'}
        - {name: service, in: query, description: Regular expression that selects the receiving agents., schema: {type: string}, example: web}
        - {name: tag, in: query, description: Regular expression that selects the receiving agents., schema: {type: string}, example: v2}
      requestBody:
        description: The payload.
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
            examples:
              fired: {value: hi}
      responses:
        '200':
          description: The event. `LTime` is 0 because it is not yet assigned.
          headers: {Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Event'}
              examples:
                fired:
                  value:
                    {ID: 3a376be5-7dc3-aa0e-3a37-6be57dc3aa01, Name: deploy, Payload: aGk=, NodeFilter: '', ServiceFilter: web,
                      TagFilter: '', Version: 1, LTime: 0}
        '400': {$ref: '#/components/responses/BadRequest'}
        '413':
          description: The payload is too large.
          content: {text/plain: {schema: {type: string}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 400, name: fired, target: '/v1/event/fire/deploy?service=web', status: 200}

  /v1/event/list:
    get:
      tags: [event]
      operationId: eventList
      summary: 'List the last 256 user events, oldest first.'
      x-permission: event:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: name, in: query, description: Filter by event name., schema: {type: string}, example: deploy}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The events.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Event'}}
              examples:
                deploys:
                  value:
                    - {ID: 3a376be5-7dc3-aa0e-3a37-6be57dc3aa01, Name: deploy, Payload: aGk=, NodeFilter: '', ServiceFilter: web,
                      TagFilter: '', Version: 1, LTime: 1}
                others: {value: []}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 410, name: deploys, target: '/v1/event/list?name=deploy', status: 200}
        - {step: 411, name: others, target: '/v1/event/list?name=other', status: 200}

  /v1/browse/events:
    get:
      tags: [event]
      operationId: browseEvents
      summary: 'Page through the retained user events, newest first.'
      x-permission: event:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: name, in: query, description: Filter by event name., schema: {type: string}, example: deploy}
        - {name: limit, in: query, description: Events per page., schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, example: 10}
        - {name: cursor, in: query, description: '`Next` of the previous page.', schema: {type: string}, example: AAAAAAAAAAE}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: One page of events, regardless of their node, service and tag filters.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: object
                required: [Items, Next]
                properties:
                  Items: {type: array, items: {$ref: '#/components/schemas/TimedEvent'}}
                  Next: {type: string, description: The cursor of the next page; empty after the last.}
              examples:
                none:
                  value: {Items: [], Next: ''}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2003, name: none, target: '/v1/browse/events?name=other', status: 200}

  /v1/catalog/datacenters:
    get:
      tags: [catalog]
      operationId: catalogDatacenters
      summary: List datacenters.
      x-permission: anyone
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: This datacenter, then the others by median round-trip time.
          content:
            application/json:
              schema: {type: array, items: {type: string}}
              examples:
                own: {value: [dc1]}
        '500':
          description: The requested datacenter is unknown or unreachable.
          content:
            text/plain:
              schema: {type: string}
              examples:
                elsewhere: {value: No path to datacenter}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 30, name: own, target: '/v1/catalog/datacenters?dc=dc1', status: 200}
        - {step: 31, name: elsewhere, target: '/v1/catalog/datacenters?dc=dc2', status: 500}

  /v1/catalog/nodes:
    get:
      tags: [catalog]
      operationId: catalogNodes
      summary: 'List nodes, sorted by name.'
      x-permission: node:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/near'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The nodes.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Node'}}
              examples:
                nodes:
                  value:
                    - ID: ''
                      Node: n1
                      Address: 10.0.0.1
                      Datacenter: dc1
                      TaggedAddresses: null
                      Meta: {rack: r7}
                      CreateIndex: 2
                      ModifyIndex: 2
                none left: {value: []}
        '400': {$ref: '#/components/responses/BadRead'}
        '500':
          description: Read failure or invalid filter; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown selector:
                  value: 'Failed to create boolean expression evaluator: Selector "Rack" is not valid'
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 50, name: nodes, target: '/v1/catalog/nodes?near=_agent', status: 200}
        - {step: 51, name: nodes, target: '/v1/catalog/nodes?filter=Meta.rack+==+r7&node-meta=rack:r7', status: 200}
        - {step: 52, name: none left, target: '/v1/catalog/nodes?filter=Meta.rack+!=+r7', status: 200}
        - {step: 53, name: unknown selector, target: '/v1/catalog/nodes?filter=Rack+==+r7', status: 500}
        - {step: 511, name: none left, target: /v1/catalog/nodes, status: 200}

  /v1/catalog/register:
    put:
      tags: [catalog]
      operationId: catalogRegister
      summary: 'Register or update a node, service or checks in the catalog.'
      x-permission: node:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RegisterRequest'}
            examples:
              registered:
                value:
                  Node: n1
                  Address: 10.0.0.1
                  NodeMeta: {rack: r7}
                  Check: {CheckID: serfHealth, Name: alive, Status: passing}
              service:
                value:
                  Node: w1
                  Address: 10.0.0.7
                  Service: {Service: web, Port: 80, Tags: [v1]}
                  Check: {CheckID: 'service:web', Name: ping, Status: passing, ServiceID: web}
              dependent:
                value:
                  Node: w2
                  Address: 10.0.0.8
                  Service: {Service: shop, Meta: {depends-on: db}}
              no address: {value: {Node: n2}}
              no name: {value: {Node: 2}}
      responses:
        '200':
          description: Always `true`.
          content:
            application/json:
              schema: {type: boolean}
              examples:
                registered: {value: true}
                service: {value: true}
                dependent: {value: true}
        '400':
          description: Invalid request body.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no name: {value: 'Request decode failed: "Node" is not a string'}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500':
          description: Failed; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no address: {value: Must provide address if SkipNodeUpdate is not set}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 40, name: registered, target: /v1/catalog/register, status: 200}
        - {step: 41, name: no address, target: /v1/catalog/register, status: 500}
        - {step: 42, name: no name, target: /v1/catalog/register, status: 400}
        - {step: 1000, name: service, target: /v1/catalog/register, status: 200}
        - {step: 1400, name: dependent, target: /v1/catalog/register, status: 200}

  /v1/catalog/deregister:
    put:
      tags: [catalog]
      operationId: catalogDeregister
      summary: 'Deregister a node, service or check and invalidate its sessions.'
      x-permission: node:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DeregisterRequest'}
            examples:
              deregistered: {value: {Node: n1}}
              service: {value: {Node: w1, ServiceID: web}}
      responses:
        '200':
          description: Always `true`, even if nothing matched.
          content:
            application/json:
              schema: {type: boolean}
              examples:
                deregistered: {value: true}
                service: {value: true}
        '400': {$ref: '#/components/responses/BadBody'}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 510, name: deregistered, target: /v1/catalog/deregister, status: 200}
        - {step: 1030, name: service, target: /v1/catalog/deregister, status: 200}

  /v1/catalog/services:
    get:
      tags: [catalog]
      operationId: catalogServices
      summary: List service names and their tags.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/peer'
      responses:
        '200':
          description: Names of services, each with the tags of its instances.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, additionalProperties: {type: array, items: {type: string}}}
              examples:
                names:
                  value: {web: [v1]}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1010, name: names, target: /v1/catalog/services, status: 200}

  /v1/catalog/dependencies:
    get:
      tags: [catalog]
      operationId: catalogDependencies
      summary: List service dependencies and mark cycles.
      x-permission: service:read
      description: Instances declare comma-separated dependencies in the `Meta` key `depends-on`.
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: of, in: query, description: Only this service and its transitive dependencies. Conflicts with `on`., schema: {type: string}, example: shop}
        - {name: 'on', in: query, description: Only this service and its transitive dependents. Conflicts with `of`., schema: {type: string}, example: db}
        - {name: format, in: query, description: 'Output as a list, or as a Graphviz or Mermaid graph.', schema: {type: string, enum: [json, dot, mermaid]}, example: dot}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: Services with dependencies or dependents, sorted by name.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Dependent'}}
              examples:
                all:
                  value:
                    [{Service: db, Registered: false, DependsOn: [], Cycle: ''}, {Service: shop, Registered: true, DependsOn: [db], Cycle: ''}]
            text/plain:
              schema: {type: string}
              examples:
                picture:
                  value: "flowchart LR\n  classDef missing stroke-dasharray: 5\n  s0[\"db\"]:::missing\n  s1[\"shop\"]\n  s1 --> s0\n"
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1401, name: all, target: /v1/catalog/dependencies, status: 200}
        - {step: 1402, name: picture, target: '/v1/catalog/dependencies?on=db&format=mermaid', status: 200}

  /v1/catalog/service/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
    get:
      tags: [catalog]
      operationId: catalogService
      summary: List a service's instances with their nodes.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: tag, in: query, description: 'Filter by tag (case-insensitive). If repeated, all must match.', schema: {type: string}, example: v1}
        - $ref: '#/components/parameters/near'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/peer'
      responses:
        '200':
          description: The instances, by node.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/ServiceNode'}}
              examples:
                instances:
                  value:
                    [{ID: '', Node: w1, Address: 10.0.0.7, Datacenter: dc1, TaggedAddresses: null, NodeMeta: null, ServiceKind: '', ServiceID: web,
                      ServiceName: web, ServiceTags: [v1], ServiceAddress: '', ServiceWeights: {Passing: 1, Warning: 1}, ServiceMeta: {},
                      ServicePort: 80, ServiceSocketPath: '', ServiceEnableTagOverride: false, ServiceProxy: {Mode: '', MeshGateway: {},
                      Expose: {}}, ServiceConnect: {}, CreateIndex: 25, ModifyIndex: 25}]
                none:
                  value: []
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1011, name: instances, target: '/v1/catalog/service/web?tag=v1', status: 200}
        - {step: 1031, name: none, target: /v1/catalog/service/web, status: 200}

  /v1/catalog/connect/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
    get:
      tags: [catalog]
      operationId: catalogConnect
      summary: List a service's mesh-capable instances.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/peer'
        - $ref: '#/components/parameters/ns'
        - {name: tag, in: query, description: 'Filter by tag (case-insensitive). If repeated, all must match.', schema: {type: string}, example: v1}
        - {name: merge-central-config, in: query, description: Merge proxy-defaults and service-defaults into Proxy., allowEmptyValue: true, schema: {type: string}, example: '1'}
        - $ref: '#/components/parameters/near'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The instances, by node.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/ServiceNode'}}
              examples:
                none:
                  value: []
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1016, name: none, target: /v1/catalog/connect/web, status: 200}

  /v1/catalog/node/{node}:
    parameters:
      - {name: node, in: path, required: true, description: Node name or ID., schema: {type: string}}
    get:
      tags: [catalog]
      operationId: catalogNode
      summary: 'Read a node and its services, keyed by ID.'
      x-permission: node:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The node and its services; null if not found.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: [object, 'null'], properties: {Node: {$ref: '#/components/schemas/Node'}, Services: {type: object, additionalProperties: {$ref: '#/components/schemas/Service'}}}}
              examples:
                services:
                  value:
                    {Node: {ID: '', Node: w1, Address: 10.0.0.7, Datacenter: dc1, TaggedAddresses: null, Meta: null, CreateIndex: 25,
                      ModifyIndex: 25}, Services: {web: {ID: web, Service: web, Tags: [v1], Address: '', Meta: {}, Port: 80, Weights: {
                      Passing: 1, Warning: 1}, EnableTagOverride: false, Proxy: {Mode: '', MeshGateway: {}, Expose: {}}, Connect: {},
                      CreateIndex: 25, ModifyIndex: 25}}}
                no node:
                  value: null
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1012, name: services, target: /v1/catalog/node/w1, status: 200}
        - {step: 1013, name: no node, target: /v1/catalog/node/w2, status: 200}

  /v1/catalog/node-services/{node}:
    parameters:
      - {name: node, in: path, required: true, description: Node name or ID., schema: {type: string}}
    get:
      tags: [catalog]
      operationId: catalogNodeServices
      summary: Read a node and its services as a list.
      x-permission: node:read
      parameters:
        - $ref: '#/components/parameters/peer'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The node and its services; both null if not found.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, properties: {Node: {oneOf: [{$ref: '#/components/schemas/Node'}, {type: 'null'}]}, Services: {type: [array, 'null'], items: {$ref: '#/components/schemas/Service'}}}}
              examples:
                services:
                  value:
                    {Node: {ID: '', Node: w1, Address: 10.0.0.7, Datacenter: dc1, TaggedAddresses: null, Meta: null, CreateIndex: 25,
                      ModifyIndex: 25}, Services: [{ID: web, Service: web, Tags: [v1], Address: '', Meta: {}, Port: 80, Weights: {Passing: 1,
                      Warning: 1}, EnableTagOverride: false, Proxy: {Mode: '', MeshGateway: {}, Expose: {}}, Connect: {}, CreateIndex: 25,
                      ModifyIndex: 25}]}
                no node:
                  value:
                    {Node: null, Services: null}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1014, name: services, target: /v1/catalog/node-services/w1, status: 200}
        - {step: 1015, name: no node, target: /v1/catalog/node-services/w2, status: 200}

  /v1/health/service/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
    get:
      tags: [health]
      operationId: healthService
      summary: List a service's instances with their nodes and health checks.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: passing, in: query, description: Only instances whose service and node checks all pass., allowEmptyValue: true, schema: {type: string}, example: '1'}
        - {name: tag, in: query, description: 'Filter by tag (case-insensitive). If repeated, all must match.', schema: {type: string}, example: v1}
        - $ref: '#/components/parameters/near'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/peer'
      responses:
        '200':
          description: The instances, by node.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Instance'}}
              examples:
                instances:
                  value:
                    [{Node: {ID: '', Node: w1, Address: 10.0.0.7, Datacenter: dc1, TaggedAddresses: null, Meta: null, CreateIndex: 25,
                      ModifyIndex: 25}, Service: {ID: web, Service: web, Tags: [v1], Address: '', Meta: {}, Port: 80, Weights: {Passing: 1,
                      Warning: 1}, EnableTagOverride: false, Proxy: {Mode: '', MeshGateway: {}, Expose: {}}, Connect: {}, CreateIndex: 25,
                      ModifyIndex: 25}, Checks: [{Node: w1, CheckID: 'service:web', Name: ping, Status: passing, Notes: '', Output: '',
                      ServiceID: web, ServiceName: web, ServiceTags: [v1], Type: '', Interval: '', Timeout: '', ExposedPort: 0,
                      Definition: {}, CreateIndex: 25, ModifyIndex: 25}]}]
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1020, name: instances, target: '/v1/health/service/web?passing', status: 200}

  /v1/health/connect/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
    get:
      tags: [health]
      operationId: healthConnect
      summary: List a service's mesh-capable instances with their health checks.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/peer'
        - $ref: '#/components/parameters/ns'
        - {name: passing, in: query, description: Only instances whose service and node checks all pass., allowEmptyValue: true, schema: {type: string}, example: '1'}
        - {name: tag, in: query, description: 'Filter by tag (case-insensitive). If repeated, all must match.', schema: {type: string}, example: v1}
        - {name: merge-central-config, in: query, description: Merge proxy-defaults and service-defaults into Proxy., allowEmptyValue: true, schema: {type: string}, example: '1'}
        - $ref: '#/components/parameters/near'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The instances, by node.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Instance'}}
              examples:
                none:
                  value: []
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1024, name: none, target: /v1/health/connect/web, status: 200}

  /v1/health/ingress/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
    get:
      tags: [health]
      operationId: healthIngress
      summary: 'List the ingress gateways that expose a service, with their health checks.'
      x-permission: service:read
      parameters:
        - {name: passing, in: query, description: Only instances whose service and node checks all pass., allowEmptyValue: true, schema: {type: string}, example: '1'}
        - {name: tag, in: query, description: 'Filter by tag (case-insensitive). If repeated, all must match.', schema: {type: string}, example: v1}
        - {name: merge-central-config, in: query, description: Merge proxy-defaults and service-defaults into Proxy., allowEmptyValue: true, schema: {type: string}, example: '1'}
        - $ref: '#/components/parameters/near'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The gateway instances, by node.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Instance'}}
              examples:
                none:
                  value: []
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3100, name: none, target: '/v1/health/ingress/billing', status: 200}

  /v1/health/kind/{kind}:
    parameters:
      - {name: kind, in: path, required: true, description: 'connect-proxy, mesh-gateway, ingress-gateway or terminating-gateway.', schema: {type: string}}
    get:
      tags: [health]
      operationId: healthKind
      summary: List all proxies or gateways of one kind with their health checks.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/peer'
        - {name: passing, in: query, description: Only instances whose service and node checks all pass., allowEmptyValue: true, schema: {type: string}, example: '1'}
        - {name: tag, in: query, description: 'Filter by tag (case-insensitive). If repeated, all must match.', schema: {type: string}, example: v1}
        - {name: merge-central-config, in: query, description: Merge proxy-defaults and service-defaults into Proxy., allowEmptyValue: true, schema: {type: string}, example: '1'}
        - $ref: '#/components/parameters/near'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The instances, by node.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Instance'}}
              examples:
                none:
                  value: []
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3101, name: none, target: '/v1/health/kind/mesh-gateway', status: 200}

  /v1/catalog/gateway-services/{gateway}:
    parameters:
      - {name: gateway, in: path, required: true, description: The name of a gateway., schema: {type: string}}
    get:
      tags: [catalog]
      operationId: catalogGatewayServices
      summary: List the services of an ingress or terminating gateway.
      x-permission: service:read
      parameters:
        - {name: gateway-ns, in: query, description: The gateway's namespace if it differs from the one whose wildcard is expanded., schema: {type: string}, example: default}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The services, by name and port; docs/reference/api/discovery-chain.md.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {type: object}}
              examples:
                none:
                  value: []
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3102, name: none, target: '/v1/catalog/gateway-services/edge', status: 200}

  /v1/mesh/services:
    get:
      tags: [chain]
      operationId: meshServices
      summary: List the names of the services in the mesh.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The names, sorted.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {type: string}}
              examples:
                none:
                  value: []
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3103, name: none, target: '/v1/mesh/services', status: 200}

  /v1/mesh/upstreams/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
    get:
      tags: [chain]
      operationId: meshUpstreams
      summary: List the services that intentions allow a service to call.
      x-permission: service:read
      parameters:
        - {name: source-ns, in: query, description: The caller's namespace if it differs from that of the destinations., schema: {type: string}, example: default}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The destinations in one namespace.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {type: object, properties: {DestinationName: {type: string}, DestinationNamespace: {type: string}, VirtualIPs: {type: array, items: {type: string}}, Destination: {type: object}, DialedDirectly: {type: boolean}}}}
              examples:
                found:
                  value: []
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4400, name: found, target: '/v1/mesh/upstreams/web', status: 200}

  /v1/mesh/virtual-address/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
    get:
      tags: [chain]
      operationId: meshVirtualAddress
      summary: Read the virtual addresses of a service in the mesh.
      x-permission: service:read
      parameters:
        - {name: peer, in: query, description: The peer that exports the service., schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The IPv4 and the IPv6 address.
          content:
            application/json:
              schema: {type: object, required: [VirtualIPs], properties: {VirtualIPs: {type: array, items: {type: string}}}}
              examples:
                found:
                  value: {"VirtualIPs":["242.3.136.94","fd6b:6f6e:7375::f203:885e"]}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4402, name: found, target: '/v1/mesh/virtual-address/ledger', status: 200}

  /v1/mesh/api-gateway/{gateway}:
    parameters:
      - {name: gateway, in: path, required: true, description: The name of a gateway., schema: {type: string}}
    get:
      tags: [chain]
      operationId: meshApiGateway
      summary: 'Read an API gateway''s listeners with their routes, certificates and keys.'
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The input of the gateway's Envoy configuration; empty without an entry.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object}
              examples:
                found:
                  value: {}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4403, name: found, target: '/v1/mesh/api-gateway/edge', status: 200}

  /v1/mesh/service-config/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a proxy's destination service or of a gateway., schema: {type: string}}
    get:
      tags: [chain]
      operationId: meshServiceConfig
      summary: Resolve proxy-defaults and service-defaults for a service and its upstreams.
      x-permission: service:read
      parameters:
        - {name: upstream, in: query, description: The name of an upstream service; may be repeated., schema: {type: string}, example: db}
        - {name: inferred, in: query, description: 'For the upstreams of a transparent proxy: all overrides, and no default protocol.', schema: {type: boolean}, example: true}
        - {name: extensions, in: query, description: 'The caller runs `EnvoyExtensions`. Otherwise, those that restrict access become a JWT requirement that no token meets.', schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The central configuration.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [ProxyConfig, UpstreamConfigs], properties: {ProxyConfig: {type: object}, MeshGateway: {type: object}, Expose: {type: object}, TransparentProxy: {type: object}, Mode: {type: string}, MutualTLSMode: {type: string}, AccessLogs: {type: object}, UpstreamConfigs: {type: object, additionalProperties: {type: object}}}}
              examples:
                defaults:
                  value: {ProxyConfig: {}, MeshGateway: {}, Expose: {}, TransparentProxy: {}, UpstreamConfigs: {'*': {}, ledger: {}}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3104, name: defaults, target: '/v1/mesh/service-config/billing?upstream=ledger', status: 200}

  /v1/discovery-chain/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
    get:
      tags: [chain]
      operationId: discoveryChain
      summary: Read a service's compiled discovery chain.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/peer'
        - {name: compile-dc, in: query, description: Compile for an upstream in this datacenter., schema: {type: string}, example: dc2}
        - {name: override-protocol, in: query, description: The upstream's protocol., schema: {type: string}, example: tcp}
        - {name: override-connect-timeout, in: query, description: The upstream's connect timeout., schema: {type: string}, example: 2s}
        - {name: override-mesh-gateway, in: query, description: 'The mesh gateway mode of the upstream: none, local or remote.', schema: {type: string}, example: local}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The chain; docs/reference/api/discovery-chain.md.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Chain], properties: {Chain: {type: object}}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_chain.py
    post:
      tags: [chain]
      operationId: discoveryChainOverride
      summary: 'Read a service''s discovery chain, compiled with an upstream''s overrides.'
      x-permission: service:read
      parameters:
        - {name: compile-dc, in: query, description: Compile for an upstream in this datacenter., schema: {type: string}, example: dc2}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                OverrideProtocol: {type: string}
                OverrideConnectTimeout: {type: string}
                OverrideMeshGateway: {type: object, properties: {Mode: {type: string, enum: [none, local, remote]}}}
      responses:
        '200':
          description: The chain; docs/reference/api/discovery-chain.md.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Chain], properties: {Chain: {type: object}}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_chain.py

  /v1/health/explain/{service}:
    parameters:
      - {name: service, in: path, required: true, description: 'Service name, optionally followed by a slash and an instance `ID`.', schema: {type: string}}
    get:
      tags: [health]
      operationId: healthExplain
      summary: Explain why a query includes or excludes each service instance.
      x-permission: service:read
      description: Takes the parameters of `/v1/health/service` and reports what they exclude.
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: node, in: query, description: Only instances on this node., schema: {type: string}, example: w1}
        - {name: passing, in: query, description: Only instances whose service and node checks all pass., allowEmptyValue: true, schema: {type: string}, example: '1'}
        - {name: tag, in: query, description: 'Filter by tag (case-insensitive). If repeated, all must match.', schema: {type: string}, example: v1}
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: Instances by node, then deregistered instances still in the history.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: object
                required: [Service, HistoryBegins, Instances]
                properties:
                  Service: {type: string}
                  HistoryBegins: {type: string, description: Start of the history; empty if there is none or the time is unknown.}
                  Instances: {type: array, items: {$ref: '#/components/schemas/Explanation'}}
              examples:
                no tag:
                  value: {Service: shop, HistoryBegins: '2017-08-08T02:55:10Z', Instances: [{Node: w2, ServiceID: shop, Returned: false,
                      Why: ['it has no tag "v1"'], Checks: [], History: [{Time: '2017-08-08T02:55:10Z', Index: 27, CheckID: '',
                          Status: registered, Output: ''}]}]}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1403, name: no tag, target: '/v1/health/explain/shop?passing&tag=v1', status: 200}

  /v1/health/checks/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
    get:
      tags: [health]
      operationId: healthChecks
      summary: List a service's health checks.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/near'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The checks, by node.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Check'}}
              examples:
                checks:
                  value:
                    [{Node: w1, CheckID: 'service:web', Name: ping, Status: passing, Notes: '', Output: '', ServiceID: web, ServiceName: web,
                      ServiceTags: [v1], Type: '', Interval: '', Timeout: '', ExposedPort: 0, Definition: {}, CreateIndex: 25, ModifyIndex: 25}]
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1021, name: checks, target: /v1/health/checks/web, status: 200}

  /v1/health/node/{node}:
    parameters:
      - {name: node, in: path, required: true, description: The name of a node., schema: {type: string}}
    get:
      tags: [health]
      operationId: healthNode
      summary: List the health checks of a node and its services.
      x-permission: node:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The checks.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Check'}}
              examples:
                checks:
                  value:
                    [{Node: w1, CheckID: 'service:web', Name: ping, Status: passing, Notes: '', Output: '', ServiceID: web, ServiceName: web,
                      ServiceTags: [v1], Type: '', Interval: '', Timeout: '', ExposedPort: 0, Definition: {}, CreateIndex: 25, ModifyIndex: 25}]
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1022, name: checks, target: /v1/health/node/w1, status: 200}

  /v1/health/state/{state}:
    parameters:
      - {name: state, in: path, required: true, description: 'passing, warning, critical or any.', schema: {type: string}}
    get:
      tags: [health]
      operationId: healthState
      summary: List health checks by state.
      x-permission: node:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/near'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The checks, by node.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Check'}}
              examples:
                none:
                  value: []
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1023, name: none, target: /v1/health/state/critical, status: 200}

  /v1/status/leader:
    get:
      tags: [status]
      operationId: statusLeader
      summary: Read the leader's RPC address.
      x-permission: anyone
      parameters: &plain
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: The address; empty if there is no leader.
          content:
            application/json:
              schema: {type: string}
              examples:
                leader: {value: '127.0.0.1:8300'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 10, name: leader, target: /v1/status/leader, status: 200}

  /v1/status/peers:
    get:
      tags: [status]
      operationId: statusPeers
      summary: List the servers' RPC addresses.
      x-permission: anyone
      parameters: *plain
      responses:
        '200':
          description: The addresses.
          content:
            application/json:
              schema: {type: array, items: {type: string}}
              examples:
                peers: {value: ['127.0.0.1:8300', '127.0.0.2:8300']}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 20, name: peers, target: /v1/status/peers, status: 200}

  /v1/agent/self:
    get:
      tags: [agent]
      operationId: agentSelf
      summary: Read the agent's configuration and status.
      x-permission: agent:read
      parameters: *plain
      responses:
        '200':
          description: Selected configuration and the Raft log position.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AgentSelf'}
              examples:
                n1:
                  value: {"Config":{"Datacenter":"dc1","PrimaryDatacenter":"dc1","NodeName":"n1","NodeID":"00000000-0000-0001-8000-6b6f6e73756c","Server":true,"Revision":"","Version":"1.16.1+konsul.","SessionTTLMin":10000000000},"DebugConfig":{"ConnectEnabled":false,"GRPCPort":-1,"GRPCAddrs":[],"GRPCTLSPort":-1,"GRPCTLSAddrs":[],"SerfAdvertiseAddrLAN":"tcp://127.0.0.1:8301","AdvertiseAddrLAN":"127.0.0.1","AdvertiseAddrWAN":"127.0.0.1","TaggedAddresses":{"lan":"127.0.0.1","lan_ipv4":"127.0.0.1","wan":"127.0.0.1","wan_ipv4":"127.0.0.1"},"Telemetry":{"MetricsPrefix":"consul","DisableHostname":true,"PrometheusOpts":{"Expiration":"0s"}},"SessionTTLMin":10000000000},"Coord":null,"Member":{"Name":"n1","Addr":"127.0.0.1","Port":8301,"Tags":{"acls":"0","build":"1.16.1+konsul.0.1.0:","dc":"dc1","id":"00000000-0000-0001-8000-6b6f6e73756c","port":"8300","raft_vsn":"3","role":"consul","segment":"","vsn":"2","vsn_max":"3","vsn_min":"2"},"Status":1,"ProtocolMin":1,"ProtocolMax":5,"ProtocolCur":2,"DelegateMin":2,"DelegateMax":5,"DelegateCur":4},"Stats":{"agent":{"check_monitors":"0","check_ttls":"0","checks":"0","services":"0"},"serf_lan":{"encrypted":"true","failed":"1","health_score":"0","left":"0","members":"3"},"runtime":{},"build":{"prerelease":"","revision":"","version":"","version_metadata":""},"consul":{"acl":"disabled","bootstrap":"false","known_datacenters":"1","leader":"true","leader_addr":"127.0.0.1:8300","server":"true"},"raft":{"applied_index":"119","commit_index":"119","feature_level":"0","last_contact":"0","last_log_index":"120","last_snapshot_index":"0","num_peers":"2","protocol_version":"3","state":"Leader","term":"3"}},"Meta":null}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 700, name: n1, target: /v1/agent/self, status: 200}

  /v1/agent/members:
    get:
      tags: [agent]
      operationId: agentMembers
      summary: List the gossip members known to the agent.
      x-permission: node:read
      parameters:
        - {name: wan, in: query, description: 'If non-empty, list the servers of all datacenters as NODE.DATACENTER.', schema: {type: string}, example: '1'}
        - {name: segment, in: query, description: 'Only the servers and the agents of this network segment; `_all` for every one.', schema: {type: string}, example: _all}
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: The servers.
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/AgentMember'}}
              examples:
                three:
                  value:
                    - Name: n1
                      Addr: 127.0.0.1
                      Port: 8301
                      Tags: {acls: '0', build: 0.1.0, dc: dc1, id: 00000000-0000-0001-8000-6b6f6e73756c, port: '8300', raft_vsn: '3',
                        role: consul, segment: '', vsn: '2', vsn_max: '3', vsn_min: '2'}
                      Status: 1
                      ProtocolMin: 1
                      ProtocolMax: 5
                      ProtocolCur: 2
                      DelegateMin: 2
                      DelegateMax: 5
                      DelegateCur: 4
                    - Name: n2
                      Addr: 127.0.0.2
                      Port: 8301
                      Tags: {acls: '0', build: 0.1.0, dc: dc1, id: 00000000-0000-0002-8000-6b6f6e73756c, port: '8300', raft_vsn: '3',
                        role: consul, segment: '', vsn: '2', vsn_max: '3', vsn_min: '2'}
                      Status: 1
                      ProtocolMin: 1
                      ProtocolMax: 5
                      ProtocolCur: 2
                      DelegateMin: 2
                      DelegateMax: 5
                      DelegateCur: 4
                    - Name: n3
                      Addr: 127.0.0.3
                      Port: 8301
                      Tags: {acls: '0', build: 0.1.0, dc: dc1, id: 00000000-0000-0003-8000-6b6f6e73756c, port: '8300', raft_vsn: '3',
                        role: consul, segment: '', vsn: '2', vsn_max: '3', vsn_min: '2'}
                      Status: 4
                      ProtocolMin: 1
                      ProtocolMax: 5
                      ProtocolCur: 2
                      DelegateMin: 2
                      DelegateMax: 5
                      DelegateCur: 4
                filtered: {value: []}
        '500':
          description: Read failure or invalid filter; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                bad number:
                  value: 'Failed to create boolean expression evaluator: Failed to coerce value "x" for selector "Port": strconv.ParseUint: parsing "x": invalid syntax'
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 710, name: three, target: /v1/agent/members, status: 200}
        - {step: 711, name: filtered, target: '/v1/agent/members?filter=Name+==+n4', status: 200}
        - {step: 712, name: bad number, target: '/v1/agent/members?filter=Port+==+x', status: 500}

  /v1/agent/metrics:
    get:
      tags: [agent]
      operationId: agentMetrics
      summary: Read the agent's metrics.
      x-permission: agent:read
      parameters:
        - {name: format, in: query, description: '`prometheus` selects the Prometheus text format.', schema: {type: string}, example: prometheus}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: All metrics.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Metrics'}
              examples:
                json:
                  value: {"Timestamp":"2017-08-08 02:55:10 +0000 UTC","Gauges":[{"Name":"konsul_raft_state","Value":0,"Labels":{"state":"follower"}},{"Name":"konsul_raft_state","Value":0,"Labels":{"state":"pre-candidate"}},{"Name":"konsul_raft_state","Value":0,"Labels":{"state":"candidate"}},{"Name":"konsul_raft_state","Value":1,"Labels":{"state":"leader"}},{"Name":"konsul_raft_term","Value":3,"Labels":{}},{"Name":"konsul_feature_level","Value":0,"Labels":{}},{"Name":"konsul_state_digest_mismatches","Value":0,"Labels":{}},{"Name":"konsul_raft_leader_last_contact_seconds","Value":0,"Labels":{}},{"Name":"konsul_raft_members","Value":3,"Labels":{"voter":"true"}},{"Name":"konsul_raft_members","Value":0,"Labels":{"voter":"false"}},{"Name":"konsul_raft_replication_lag_entries","Value":0,"Labels":{"peer":"0000000000000002","node":"n2"}},{"Name":"konsul_raft_replication_lag_entries","Value":0,"Labels":{"peer":"0000000000000003","node":"n3"}},{"Name":"konsul_raft_peer_last_contact_seconds","Value":0.0015,"Labels":{"peer":"0000000000000002","node":"n2"}},{"Name":"konsul_raft_peer_last_contact_seconds","Value":0.0015,"Labels":{"peer":"0000000000000003","node":"n3"}},{"Name":"konsul_cluster_healthy","Value":1,"Labels":{}},{"Name":"konsul_cluster_failure_tolerance","Value":1,"Labels":{}},{"Name":"konsul_raft_last_index","Value":120,"Labels":{}},{"Name":"konsul_raft_commit_index","Value":119,"Labels":{}},{"Name":"konsul_raft_applied_index","Value":119,"Labels":{}},{"Name":"konsul_raft_durable_index","Value":120,"Labels":{}},{"Name":"konsul_raft_log_base_index","Value":0,"Labels":{}},{"Name":"konsul_raft_uncommitted_bytes","Value":0,"Labels":{}},{"Name":"konsul_raft_follower_silence_max_seconds","Value":0,"Labels":{}},{"Name":"konsul_raft_commit_time_max_seconds","Value":0,"Labels":{}},{"Name":"konsul_raft_apply_time_max_seconds","Value":0,"Labels":{}},{"Name":"konsul_raft_sync_time_max_seconds","Value":0,"Labels":{}},{"Name":"konsul_raft_snapshot_index","Value":0,"Labels":{}},{"Name":"konsul_raft_snapshot_size_bytes","Value":0,"Labels":{}},{"Name":"konsul_raft_snapshot_time_max_seconds","Value":0,"Labels":{}},{"Name":"konsul_state_entries","Value":4,"Labels":{"kind":"keys"}},{"Name":"konsul_state_entries","Value":0,"Labels":{"kind":"sessions"}},{"Name":"konsul_state_entries","Value":0,"Labels":{"kind":"nodes"}},{"Name":"konsul_state_entries","Value":0,"Labels":{"kind":"services"}},{"Name":"konsul_state_entries","Value":0,"Labels":{"kind":"service-instances"}},{"Name":"konsul_state_entries","Value":0,"Labels":{"kind":"checks"}},{"Name":"konsul_blocking_queries","Value":0,"Labels":{}},{"Name":"konsul_build_info","Value":1,"Labels":{"version":""}},{"Name":"konsul_fibers","Value":1,"Labels":{}},{"Name":"konsul_gossip_members","Value":0,"Labels":{"status":"alive","role":"client"}},{"Name":"konsul_gossip_members","Value":2,"Labels":{"status":"alive","role":"server"}},{"Name":"konsul_gossip_members","Value":0,"Labels":{"status":"failed","role":"client"}},{"Name":"konsul_gossip_members","Value":1,"Labels":{"status":"failed","role":"server"}},{"Name":"konsul_gossip_members","Value":0,"Labels":{"status":"left","role":"client"}},{"Name":"konsul_gossip_members","Value":0,"Labels":{"status":"left","role":"server"}},{"Name":"konsul_gossip_health_score","Value":0,"Labels":{}},{"Name":"konsul_connected_agents","Value":4,"Labels":{}},{"Name":"konsul_http_connections","Value":3,"Labels":{}},{"Name":"konsul_http_parked_connections","Value":2,"Labels":{}},{"Name":"konsul_http_request_bytes","Value":0,"Labels":{}},{"Name":"konsul_dns_names","Value":0,"Labels":{}},{"Name":"konsul_config_entries","Value":0,"Labels":{}},{"Name":"konsul_alerts_firing","Value":0,"Labels":{}},{"Name":"konsul_alerts_omitted","Value":0,"Labels":{}},{"Name":"konsul_anomaly_series","Value":0,"Labels":{}},{"Name":"konsul_http_reply_bytes","Value":0,"Labels":{}},{"Name":"konsul_long_reads","Value":0,"Labels":{}}],"Points":[],"Counters":[{"Name":"konsul_raft_leader_changes_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_raft_elections_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_raft_leaderships_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_raft_log_entries_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_raft_rejected_proposals_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_raft_refused_messages_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_raft_snapshot_sent_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_raft_snapshot_installed_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_raft_followers_gone_back_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_reads_total","Count":18,"Sum":18,"Min":1,"Max":1,"Mean":1,"Stddev":0,"Labels":{}},{"Name":"konsul_gossip_failed_probes_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_gossip_refutations_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_gossip_bytes_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"udp-sent"}},{"Name":"konsul_gossip_bytes_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"udp-received"}},{"Name":"konsul_gossip_bytes_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"tcp-sent"}},{"Name":"konsul_gossip_connections_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"accepted"}},{"Name":"konsul_gossip_connections_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"dialed"}},{"Name":"konsul_gossip_events_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"flapped"}},{"Name":"konsul_gossip_events_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"joined"}},{"Name":"konsul_gossip_events_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"updated"}},{"Name":"konsul_gossip_events_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"suspected"}},{"Name":"konsul_gossip_events_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"refuted"}},{"Name":"konsul_gossip_events_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"failed"}},{"Name":"konsul_gossip_events_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"left"}},{"Name":"konsul_gossip_degraded_probes_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_http_accepted_connections_total","Count":5,"Sum":5,"Min":1,"Max":1,"Mean":1,"Stddev":0,"Labels":{}},{"Name":"konsul_http_refused_connections_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_http_requests_total","Count":7,"Sum":7,"Min":1,"Max":1,"Mean":1,"Stddev":0,"Labels":{}},{"Name":"konsul_http_malformed_requests_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_http_timed_out_requests_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_dns_questions_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_dns_dropped_questions_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_dns_shortened_answers_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_http_responses_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"read","code":"200"}},{"Name":"konsul_http_responses_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"read","code":"500"}},{"Name":"konsul_http_responses_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"write","code":"200"}},{"Name":"konsul_http_responses_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"write","code":"500"}},{"Name":"konsul_http_responses_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"blocking","code":"200"}},{"Name":"konsul_http_responses_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"kind":"blocking","code":"500"}},{"Name":"konsul_alerts_dropped_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_alert_notifications_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"result":"sent"}},{"Name":"konsul_alert_notifications_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{"result":"failed"}},{"Name":"konsul_anomalies_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}},{"Name":"konsul_http_refused_replies_total","Count":0,"Sum":0,"Min":0,"Max":0,"Mean":0,"Stddev":0,"Labels":{}}],"Samples":[{"Name":"konsul_write_time_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{"kind":"deregistration"}},{"Name":"konsul_write_time_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{"kind":"kv"}},{"Name":"konsul_write_time_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{"kind":"registration"}},{"Name":"konsul_write_time_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{"kind":"session"}},{"Name":"konsul_write_time_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{"kind":"session-renewal"}},{"Name":"konsul_write_time_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{"kind":"txn"}},{"Name":"konsul_raft_follower_silence_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{}},{"Name":"konsul_raft_commit_time_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{}},{"Name":"konsul_raft_apply_time_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{}},{"Name":"konsul_raft_sync_time_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{}},{"Name":"konsul_raft_commit_duration_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{}},{"Name":"konsul_raft_apply_duration_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{}},{"Name":"konsul_raft_sync_duration_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{}},{"Name":"konsul_raft_snapshot_time_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{}},{"Name":"konsul_gossip_probe_duration_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{}},{"Name":"konsul_gossip_exchange_duration_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{}},{"Name":"konsul_http_request_duration_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{"kind":"read"}},{"Name":"konsul_http_request_duration_seconds","Count":0,"Sum":0,"Mean":0,"Labels":{"kind":"write"}},{"Name":"konsul_api_answer_time_seconds","Count":2,"Sum":0.003,"Mean":0.0015,"Labels":{"endpoint":"kvGet"}}]}
            text/plain:
              schema: {type: string}
              examples:
                prometheus:
                  value: |
                    # HELP konsul_raft_state 1 for the state that this server is in, 0 for the others.
                    # TYPE konsul_raft_state gauge
                    konsul_raft_state{state="follower"} 0
                    konsul_raft_state{state="pre-candidate"} 0
                    konsul_raft_state{state="candidate"} 0
                    konsul_raft_state{state="leader"} 1
                    # HELP konsul_raft_term The current term.
                    # TYPE konsul_raft_term gauge
                    konsul_raft_term 3
                    # HELP konsul_feature_level The committed feature level.
                    # TYPE konsul_feature_level gauge
                    konsul_feature_level 0
                    # HELP konsul_state_digest_mismatches Voters whose state digest differed at the last comparison.
                    # TYPE konsul_state_digest_mismatches gauge
                    konsul_state_digest_mismatches 0
                    # HELP konsul_raft_leader_changes_total Changes of leader that this server has seen.
                    # TYPE konsul_raft_leader_changes_total counter
                    konsul_raft_leader_changes_total 0
                    # HELP konsul_raft_elections_total Elections started.
                    # TYPE konsul_raft_elections_total counter
                    konsul_raft_elections_total 0
                    # HELP konsul_raft_leaderships_total Elections won.
                    # TYPE konsul_raft_leaderships_total counter
                    konsul_raft_leaderships_total 0
                    # HELP konsul_raft_leader_last_contact_seconds Time since this server heard from the leader; 0 on it.
                    # TYPE konsul_raft_leader_last_contact_seconds gauge
                    konsul_raft_leader_last_contact_seconds 0
                    # HELP konsul_raft_members Servers in the configuration, by whether they vote.
                    # TYPE konsul_raft_members gauge
                    konsul_raft_members{voter="true"} 3
                    konsul_raft_members{voter="false"} 0
                    # HELP konsul_raft_replication_lag_entries Entries of the leader's log that a follower does not have durably; on the leader.
                    # TYPE konsul_raft_replication_lag_entries gauge
                    konsul_raft_replication_lag_entries{peer="0000000000000002",node="n2"} 0
                    konsul_raft_replication_lag_entries{peer="0000000000000003",node="n3"} 0
                    # HELP konsul_raft_peer_last_contact_seconds Time since a follower responded; on the leader.
                    # TYPE konsul_raft_peer_last_contact_seconds gauge
                    konsul_raft_peer_last_contact_seconds{peer="0000000000000002",node="n2"} 0.0015
                    konsul_raft_peer_last_contact_seconds{peer="0000000000000003",node="n3"} 0.0015
                    # HELP konsul_cluster_healthy 1 when all servers are healthy; on the leader.
                    # TYPE konsul_cluster_healthy gauge
                    konsul_cluster_healthy 1
                    # HELP konsul_cluster_failure_tolerance How many servers may fail without an outage; on the leader.
                    # TYPE konsul_cluster_failure_tolerance gauge
                    konsul_cluster_failure_tolerance 1
                    # HELP konsul_write_time_seconds Time to make one write durable and apply it, by kind; on the leader.
                    # TYPE konsul_write_time_seconds summary
                    konsul_write_time_seconds_sum{kind="deregistration"} 0
                    konsul_write_time_seconds_count{kind="deregistration"} 0
                    konsul_write_time_seconds_sum{kind="kv"} 0
                    konsul_write_time_seconds_count{kind="kv"} 0
                    konsul_write_time_seconds_sum{kind="registration"} 0
                    konsul_write_time_seconds_count{kind="registration"} 0
                    konsul_write_time_seconds_sum{kind="session"} 0
                    konsul_write_time_seconds_count{kind="session"} 0
                    konsul_write_time_seconds_sum{kind="session-renewal"} 0
                    konsul_write_time_seconds_count{kind="session-renewal"} 0
                    konsul_write_time_seconds_sum{kind="txn"} 0
                    konsul_write_time_seconds_count{kind="txn"} 0
                    # HELP konsul_raft_last_index The last entry of this server's log.
                    # TYPE konsul_raft_last_index gauge
                    konsul_raft_last_index 120
                    # HELP konsul_raft_commit_index The last entry known to be committed.
                    # TYPE konsul_raft_commit_index gauge
                    konsul_raft_commit_index 119
                    # HELP konsul_raft_applied_index The last entry applied to this server's state.
                    # TYPE konsul_raft_applied_index gauge
                    konsul_raft_applied_index 119
                    # HELP konsul_raft_durable_index The last entry that is durable on this server.
                    # TYPE konsul_raft_durable_index gauge
                    konsul_raft_durable_index 120
                    # HELP konsul_raft_log_base_index The last compacted entry.
                    # TYPE konsul_raft_log_base_index gauge
                    konsul_raft_log_base_index 0
                    # HELP konsul_raft_log_entries_total Entries written to this server's log.
                    # TYPE konsul_raft_log_entries_total counter
                    konsul_raft_log_entries_total 0
                    # HELP konsul_raft_uncommitted_bytes Proposed, uncommitted data.
                    # TYPE konsul_raft_uncommitted_bytes gauge
                    konsul_raft_uncommitted_bytes 0
                    # HELP konsul_raft_rejected_proposals_total Writes rejected for overload or low disk space.
                    # TYPE konsul_raft_rejected_proposals_total counter
                    konsul_raft_rejected_proposals_total 0
                    # HELP konsul_raft_refused_messages_total Implausible Raft messages that were dropped.
                    # TYPE konsul_raft_refused_messages_total counter
                    konsul_raft_refused_messages_total 0
                    # HELP konsul_raft_follower_silence_seconds Time since a follower responded, at each heartbeat.
                    # TYPE konsul_raft_follower_silence_seconds summary
                    konsul_raft_follower_silence_seconds_sum 0
                    konsul_raft_follower_silence_seconds_count 0
                    # HELP konsul_raft_follower_silence_max_seconds Time since a follower responded, at each heartbeat: the longest since the start.
                    # TYPE konsul_raft_follower_silence_max_seconds gauge
                    konsul_raft_follower_silence_max_seconds 0
                    # HELP konsul_raft_commit_time_seconds Time from proposal to commit, on the leader.
                    # TYPE konsul_raft_commit_time_seconds summary
                    konsul_raft_commit_time_seconds_sum 0
                    konsul_raft_commit_time_seconds_count 0
                    # HELP konsul_raft_commit_time_max_seconds Time from proposal to commit, on the leader: the longest since the start.
                    # TYPE konsul_raft_commit_time_max_seconds gauge
                    konsul_raft_commit_time_max_seconds 0
                    # HELP konsul_raft_apply_time_seconds Time to apply one batch of entries.
                    # TYPE konsul_raft_apply_time_seconds summary
                    konsul_raft_apply_time_seconds_sum 0
                    konsul_raft_apply_time_seconds_count 0
                    # HELP konsul_raft_apply_time_max_seconds Time to apply one batch of entries: the longest since the start.
                    # TYPE konsul_raft_apply_time_max_seconds gauge
                    konsul_raft_apply_time_max_seconds 0
                    # HELP konsul_raft_sync_time_seconds Time to make one batch of the log durable.
                    # TYPE konsul_raft_sync_time_seconds summary
                    konsul_raft_sync_time_seconds_sum 0
                    konsul_raft_sync_time_seconds_count 0
                    # HELP konsul_raft_sync_time_max_seconds Time to make one batch of the log durable: the longest since the start.
                    # TYPE konsul_raft_sync_time_max_seconds gauge
                    konsul_raft_sync_time_max_seconds 0
                    # HELP konsul_raft_commit_duration_seconds Time from proposal to commit, on the leader.
                    # TYPE konsul_raft_commit_duration_seconds histogram
                    konsul_raft_commit_duration_seconds_bucket{le="0.0001"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.00025"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.0005"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.001"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.0025"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.005"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.01"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.025"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.05"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.1"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.25"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="0.5"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="1"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="2.5"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="5"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="10"} 0
                    konsul_raft_commit_duration_seconds_bucket{le="+Inf"} 0
                    konsul_raft_commit_duration_seconds_sum 0
                    konsul_raft_commit_duration_seconds_count 0
                    # HELP konsul_raft_apply_duration_seconds Time to apply a batch.
                    # TYPE konsul_raft_apply_duration_seconds histogram
                    konsul_raft_apply_duration_seconds_bucket{le="0.0001"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.00025"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.0005"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.001"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.0025"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.005"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.01"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.025"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.05"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.1"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.25"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="0.5"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="1"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="2.5"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="5"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="10"} 0
                    konsul_raft_apply_duration_seconds_bucket{le="+Inf"} 0
                    konsul_raft_apply_duration_seconds_sum 0
                    konsul_raft_apply_duration_seconds_count 0
                    # HELP konsul_raft_sync_duration_seconds Time to sync a batch.
                    # TYPE konsul_raft_sync_duration_seconds histogram
                    konsul_raft_sync_duration_seconds_bucket{le="0.0001"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.00025"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.0005"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.001"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.0025"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.005"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.01"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.025"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.05"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.1"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.25"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="0.5"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="1"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="2.5"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="5"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="10"} 0
                    konsul_raft_sync_duration_seconds_bucket{le="+Inf"} 0
                    konsul_raft_sync_duration_seconds_sum 0
                    konsul_raft_sync_duration_seconds_count 0
                    # HELP konsul_raft_snapshot_index The last entry that the latest snapshot covers.
                    # TYPE konsul_raft_snapshot_index gauge
                    konsul_raft_snapshot_index 0
                    # HELP konsul_raft_snapshot_size_bytes The size of the latest snapshot.
                    # TYPE konsul_raft_snapshot_size_bytes gauge
                    konsul_raft_snapshot_size_bytes 0
                    # HELP konsul_raft_snapshot_time_seconds Time to write one snapshot.
                    # TYPE konsul_raft_snapshot_time_seconds summary
                    konsul_raft_snapshot_time_seconds_sum 0
                    konsul_raft_snapshot_time_seconds_count 0
                    # HELP konsul_raft_snapshot_time_max_seconds Time to write one snapshot: the longest since the start.
                    # TYPE konsul_raft_snapshot_time_max_seconds gauge
                    konsul_raft_snapshot_time_max_seconds 0
                    # HELP konsul_raft_snapshot_sent_total Raft snapshots sent.
                    # TYPE konsul_raft_snapshot_sent_total counter
                    konsul_raft_snapshot_sent_total 0
                    # HELP konsul_raft_snapshot_installed_total Raft snapshots installed.
                    # TYPE konsul_raft_snapshot_installed_total counter
                    konsul_raft_snapshot_installed_total 0
                    # HELP konsul_raft_followers_gone_back_total Followers that lost acknowledged entries.
                    # TYPE konsul_raft_followers_gone_back_total counter
                    konsul_raft_followers_gone_back_total 0
                    # HELP konsul_state_entries Stored objects, by kind.
                    # TYPE konsul_state_entries gauge
                    konsul_state_entries{kind="keys"} 4
                    konsul_state_entries{kind="sessions"} 0
                    konsul_state_entries{kind="nodes"} 0
                    konsul_state_entries{kind="services"} 0
                    konsul_state_entries{kind="service-instances"} 0
                    konsul_state_entries{kind="checks"} 0
                    # HELP konsul_reads_total State reads served.
                    # TYPE konsul_reads_total counter
                    konsul_reads_total 18
                    # HELP konsul_blocking_queries Waiting blocking queries.
                    # TYPE konsul_blocking_queries gauge
                    konsul_blocking_queries 0
                    # HELP konsul_build_info 1, with the version that runs.
                    # TYPE konsul_build_info gauge
                    konsul_build_info{version=""} 1
                    # HELP konsul_fibers Live fibers.
                    # TYPE konsul_fibers gauge
                    konsul_fibers 1
                    # HELP konsul_gossip_members Known gossip members.
                    # TYPE konsul_gossip_members gauge
                    konsul_gossip_members{status="alive",role="client"} 0
                    konsul_gossip_members{status="alive",role="server"} 2
                    konsul_gossip_members{status="failed",role="client"} 0
                    konsul_gossip_members{status="failed",role="server"} 1
                    konsul_gossip_members{status="left",role="client"} 0
                    konsul_gossip_members{status="left",role="server"} 0
                    # HELP konsul_gossip_health_score Local health, from 0 (healthy) to 8.
                    # TYPE konsul_gossip_health_score gauge
                    konsul_gossip_health_score 0
                    # HELP konsul_gossip_failed_probes_total Probes that timed out.
                    # TYPE konsul_gossip_failed_probes_total counter
                    konsul_gossip_failed_probes_total 0
                    # HELP konsul_gossip_refutations_total Refuted suspicions of this node.
                    # TYPE konsul_gossip_refutations_total counter
                    konsul_gossip_refutations_total 0
                    # HELP konsul_gossip_bytes_total Gossip traffic.
                    # TYPE konsul_gossip_bytes_total counter
                    konsul_gossip_bytes_total{kind="udp-sent"} 0
                    konsul_gossip_bytes_total{kind="udp-received"} 0
                    konsul_gossip_bytes_total{kind="tcp-sent"} 0
                    # HELP konsul_gossip_connections_total TCP connections for gossip.
                    # TYPE konsul_gossip_connections_total counter
                    konsul_gossip_connections_total{kind="accepted"} 0
                    konsul_gossip_connections_total{kind="dialed"} 0
                    # HELP konsul_gossip_events_total Changes of members.
                    # TYPE konsul_gossip_events_total counter
                    konsul_gossip_events_total{kind="flapped"} 0
                    konsul_gossip_events_total{kind="joined"} 0
                    konsul_gossip_events_total{kind="updated"} 0
                    konsul_gossip_events_total{kind="suspected"} 0
                    konsul_gossip_events_total{kind="refuted"} 0
                    konsul_gossip_events_total{kind="failed"} 0
                    konsul_gossip_events_total{kind="left"} 0
                    # HELP konsul_gossip_degraded_probes_total Probes sent while the health score was above 0.
                    # TYPE konsul_gossip_degraded_probes_total counter
                    konsul_gossip_degraded_probes_total 0
                    # HELP konsul_gossip_probe_duration_seconds Time of a successful probe.
                    # TYPE konsul_gossip_probe_duration_seconds histogram
                    konsul_gossip_probe_duration_seconds_bucket{le="0.0001"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.00025"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.0005"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.001"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.0025"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.005"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.01"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.025"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.05"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.1"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.25"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="0.5"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="1"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="2.5"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="5"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="10"} 0
                    konsul_gossip_probe_duration_seconds_bucket{le="+Inf"} 0
                    konsul_gossip_probe_duration_seconds_sum 0
                    konsul_gossip_probe_duration_seconds_count 0
                    # HELP konsul_gossip_exchange_duration_seconds Time of a full state exchange.
                    # TYPE konsul_gossip_exchange_duration_seconds histogram
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.0001"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.00025"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.0005"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.001"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.0025"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.005"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.01"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.025"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.05"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.1"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.25"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="0.5"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="1"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="2.5"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="5"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="10"} 0
                    konsul_gossip_exchange_duration_seconds_bucket{le="+Inf"} 0
                    konsul_gossip_exchange_duration_seconds_sum 0
                    konsul_gossip_exchange_duration_seconds_count 0
                    # HELP konsul_connected_agents Connected client agents.
                    # TYPE konsul_connected_agents gauge
                    konsul_connected_agents 4
                    # HELP konsul_http_connections Open connections, including parked ones.
                    # TYPE konsul_http_connections gauge
                    konsul_http_connections 3
                    # HELP konsul_http_parked_connections Connections waiting in or between blocking queries.
                    # TYPE konsul_http_parked_connections gauge
                    konsul_http_parked_connections 2
                    # HELP konsul_http_request_bytes Memory for buffered requests.
                    # TYPE konsul_http_request_bytes gauge
                    konsul_http_request_bytes 0
                    # HELP konsul_http_accepted_connections_total Connections that were accepted.
                    # TYPE konsul_http_accepted_connections_total counter
                    konsul_http_accepted_connections_total 5
                    # HELP konsul_http_refused_connections_total Connections that were refused or ended because of a limit.
                    # TYPE konsul_http_refused_connections_total counter
                    konsul_http_refused_connections_total 0
                    # HELP konsul_http_requests_total Well-formed requests.
                    # TYPE konsul_http_requests_total counter
                    konsul_http_requests_total 7
                    # HELP konsul_http_malformed_requests_total Malformed requests.
                    # TYPE konsul_http_malformed_requests_total counter
                    konsul_http_malformed_requests_total 0
                    # HELP konsul_http_timed_out_requests_total Requests that did not arrive in time.
                    # TYPE konsul_http_timed_out_requests_total counter
                    konsul_http_timed_out_requests_total 0
                    # HELP konsul_dns_questions_total DNS queries received.
                    # TYPE konsul_dns_questions_total counter
                    konsul_dns_questions_total 0
                    # HELP konsul_dns_dropped_questions_total DNS queries dropped.
                    # TYPE konsul_dns_dropped_questions_total counter
                    konsul_dns_dropped_questions_total 0
                    # HELP konsul_dns_shortened_answers_total DNS responses truncated by the rate limit.
                    # TYPE konsul_dns_shortened_answers_total counter
                    konsul_dns_shortened_answers_total 0
                    # HELP konsul_dns_names Cached DNS names.
                    # TYPE konsul_dns_names gauge
                    konsul_dns_names 0
                    # HELP konsul_config_entries Config entries that are stored.
                    # TYPE konsul_config_entries gauge
                    konsul_config_entries 0
                    # HELP konsul_http_responses_total API responses, by kind of request and status.
                    # TYPE konsul_http_responses_total counter
                    konsul_http_responses_total{kind="read",code="200"} 0
                    konsul_http_responses_total{kind="read",code="500"} 0
                    konsul_http_responses_total{kind="write",code="200"} 0
                    konsul_http_responses_total{kind="write",code="500"} 0
                    konsul_http_responses_total{kind="blocking",code="200"} 0
                    konsul_http_responses_total{kind="blocking",code="500"} 0
                    # HELP konsul_http_request_duration_seconds Latency of API requests, except blocking queries.
                    # TYPE konsul_http_request_duration_seconds histogram
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.0001"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.00025"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.0005"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.001"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.0025"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.005"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.01"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.025"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.05"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.1"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.25"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="0.5"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="1"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="2.5"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="5"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="10"} 0
                    konsul_http_request_duration_seconds_bucket{kind="read",le="+Inf"} 0
                    konsul_http_request_duration_seconds_sum{kind="read"} 0
                    konsul_http_request_duration_seconds_count{kind="read"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.0001"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.00025"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.0005"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.001"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.0025"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.005"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.01"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.025"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.05"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.1"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.25"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="0.5"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="1"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="2.5"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="5"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="10"} 0
                    konsul_http_request_duration_seconds_bucket{kind="write",le="+Inf"} 0
                    konsul_http_request_duration_seconds_sum{kind="write"} 0
                    konsul_http_request_duration_seconds_count{kind="write"} 0
                    # HELP konsul_alerts_firing Firing alerts; on the leader.
                    # TYPE konsul_alerts_firing gauge
                    konsul_alerts_firing 0
                    # HELP konsul_alerts_omitted Violations beyond the limits on alerts; on the leader.
                    # TYPE konsul_alerts_omitted gauge
                    konsul_alerts_omitted 0
                    # HELP konsul_alerts_dropped_total Resolved alerts that were deleted before delivery.
                    # TYPE konsul_alerts_dropped_total counter
                    konsul_alerts_dropped_total 0
                    # HELP konsul_alert_notifications_total Requests to alert destinations.
                    # TYPE konsul_alert_notifications_total counter
                    konsul_alert_notifications_total{result="sent"} 0
                    konsul_alert_notifications_total{result="failed"} 0
                    # HELP konsul_anomaly_series Watched series; on the leader.
                    # TYPE konsul_anomaly_series gauge
                    konsul_anomaly_series 0
                    # HELP konsul_anomalies_total Anomalies that this server has detected.
                    # TYPE konsul_anomalies_total counter
                    konsul_anomalies_total 0
                    # HELP konsul_http_reply_bytes Memory for buffered responses.
                    # TYPE konsul_http_reply_bytes gauge
                    konsul_http_reply_bytes 0
                    # HELP konsul_http_refused_replies_total Responses rejected at -http-reply-memory.
                    # TYPE konsul_http_refused_replies_total counter
                    konsul_http_refused_replies_total 0
                    # HELP konsul_long_reads Active long reads.
                    # TYPE konsul_long_reads gauge
                    konsul_long_reads 0
                    # HELP konsul_api_answer_time_seconds Latency by endpoint, excluding blocking time.
                    # TYPE konsul_api_answer_time_seconds summary
                    konsul_api_answer_time_seconds_sum{endpoint="kvGet"} 0.003
                    konsul_api_answer_time_seconds_count{endpoint="kvGet"} 2
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 720, name: json, target: /v1/agent/metrics, status: 200}
        - {step: 721, name: prometheus, target: '/v1/agent/metrics?format=prometheus', status: 200}

  /v1/agent/host:
    get:
      tags: [agent]
      operationId: agentHost
      summary: Read information about the agent's host.
      x-permission: operator:read
      parameters: *plain
      responses:
        '200':
          description: Host information. Unavailable parts are null and listed in `Errors`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Host'}
              examples:
                machine:
                  value:
                    Memory: {total: 8192, free: 2048, used: 2048, usedPercent: 25}
                    CPU:
                    - cpu: 0
                      vendorId: V
                      family: '6'
                      model: '85'
                      stepping: 7
                      physicalId: '0'
                      coreId: '1'
                      cores: 1
                      modelName: M
                      mhz: 3100.5
                      cacheSize: 512
                      flags: [fpu]
                      microcode: '0x1'
                    Host: {hostname: box, uptime: 60, bootTime: 1502160850, procs: 42, os: linux, platform: debian,
                      platformFamily: debian, platformVersion: '12', kernelVersion: 6.1.0, kernelArch: x86_64,
                      virtualizationSystem: '', virtualizationRole: '', hostId: 01234567-89ab-cdef-0123-456789abcdef}
                    Disk: {path: /var/lib/konsul, fstype: '', total: 1000, free: 600, used: 200, usedPercent: 25,
                      inodesTotal: 100, inodesUsed: 10, inodesFree: 90, inodesUsedPercent: 10}
                    CollectionTime: 1502160910000000000
                    Errors: null
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 730, name: machine, target: /v1/agent/host, status: 200}

  /v1/agent/version:
    get:
      tags: [agent]
      operationId: agentVersion
      summary: Read the agent's version.
      x-permission: anyone
      parameters: *plain
      responses:
        '200':
          description: Uses Consul's field names; `SHA`, `BuildDate` and `FIPS` are not reported.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AgentVersion'}
              examples:
                unnamed: {value: {SHA: '', BuildDate: '1970-01-01T00:00:01Z', HumanVersion: '', FIPS: ''}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 735, name: unnamed, target: /v1/agent/version, status: 200}

  /v1/agent/ui:
    get:
      tags: [agent]
      operationId: agentUi
      summary: Read the settings that the web UI needs before login.
      x-permission: anyone
      parameters: *plain
      responses:
        '200':
          description: The settings of this agent.
          content:
            application/json:
              schema:
                type: object
                required: [Node, Datacenter, PrimaryDatacenter, Server, Version, ACLsEnabled, DashboardURLTemplates, ChaosResults, DisabledFeatures]
                properties:
                  Node: {type: string}
                  Datacenter: {type: string}
                  PrimaryDatacenter: {type: string}
                  Server: {type: boolean}
                  Version: {type: string}
                  ACLsEnabled: {type: boolean}
                  DashboardURLTemplates: {type: object, description: 'From `ui_config.dashboard_url_templates`.', additionalProperties: {type: string}}
                  ChaosResults: {type: boolean, description: Whether `chaos_results_dir` is set.}
                  DisabledFeatures: {type: array, items: {type: string}, description: 'The names in `disable_features` of this agent, its server or the leader.'}
              examples:
                defaults: {value: {Node: n1, Datacenter: dc1, PrimaryDatacenter: dc1, Server: true, Version: '', ACLsEnabled: false, DashboardURLTemplates: {}, ChaosResults: false, DisabledFeatures: []}}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2100, name: defaults, target: /v1/agent/ui, status: 200}

  /v1/agent/metrics/history:
    get:
      tags: [agent]
      operationId: agentMetricsHistory
      summary: 'Read the agent''s recent latency, throughput and size as time series.'
      x-permission: agent:read
      parameters:
        - {name: range, in: query, description: 'How far back to go, as a Go duration up to 24h. Default: 5m.', schema: {type: string}, example: 15m}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: One value per time and series, oldest first. docs/reference/api/ui.md lists the series.
          content:
            application/json:
              schema:
                type: object
                required: [Node, Interval, Times, Series]
                properties:
                  Node: {type: string}
                  Interval: {type: integer, description: Seconds between samples.}
                  Times: {type: array, items: {type: integer}, description: Unix time at the end of each interval.}
                  Series: {type: object, additionalProperties: {type: array, items: {type: [number, 'null']}}}
        '400': {description: Invalid range., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_ui_serving.py

  /v1/chaos/runs:
    get:
      tags: [agent]
      operationId: chaosRunList
      summary: List the chaos experiment results in the agent's results directory.
      x-permission: operator:read
      parameters:
        - {name: experiment, in: query, description: Only results of this experiment., schema: {type: string}, example: leader-kill}
        - {name: world, in: query, description: Only simulated or only real runs., schema: {type: string, enum: [sim, real]}, example: sim}
        - {name: verdict, in: query, description: Only results with this verdict., schema: {type: string, enum: [pass, fail, error, aborted, inconclusive, running]}, example: fail}
        - {name: offset, in: query, description: Number of results to skip., schema: {type: integer}, example: 0}
        - {name: limit, in: query, description: 'Page size, up to 1000. Default: 100.', schema: {type: integer}, example: 10}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [total, runs]
                properties:
                  total: {type: integer, description: Matching results on all pages.}
                  runs:
                    type: array
                    items: &chaosRun
                      type: object
                      required: [id, experiment, world, verdict, reason, seed, runs, started]
                      properties:
                        id: {type: string}
                        experiment: {type: string}
                        world: {type: string}
                        verdict: {type: string}
                        reason: {type: string}
                        seed: {type: integer}
                        runs: {type: integer}
                        started: {type: string}
                      additionalProperties: true
        '400': {description: Invalid parameter., content: {text/plain: {schema: {type: string}}}}
        '404': {description: '`chaos_results_dir` is not set.', content: {text/plain: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_ui_serving.py

  /v1/chaos/runs/{id}:
    parameters:
      - {name: id, in: path, required: true, description: An `id` from the list of results., schema: {type: string}}
    get:
      tags: [agent]
      operationId: chaosRunRead
      summary: Read one chaos experiment result.
      x-permission: operator:read
      parameters: *plain
      responses:
        '200':
          description: The run's result.json (docs/reference/chaos-results.md) with `id`, `directory` and `files`.
          content: {application/json: {schema: *chaosRun}}
        '404': {description: 'No such run, or `chaos_results_dir` is not set.', content: {text/plain: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_ui_serving.py

  /v1/agent/reload:
    put:
      tags: [agent]
      operationId: agentReload
      summary: 'Reload the configuration files, as SIGHUP does.'
      x-permission: agent:write
      parameters: *plain
      responses:
        '200': {description: Reloadable settings were applied. Empty body.}
        '500':
          description: Nothing changed; the body names the file and the error.
          content: {text/plain: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 740, name: reloaded, target: /v1/agent/reload, status: 200}

  /v1/agent/chaos/faults:
    get:
      tags: [agent]
      operationId: agentChaosList
      summary: List the faults injected into the agent.
      x-permission: operator:read
      parameters: *plain
      responses:
        '200':
          description: Active and recently expired faults, sorted by ID.
          content:
            application/json:
              schema:
                type: array
                items: &chaosFault
                  type: object
                  properties:
                    ID: {type: string}
                    Kind: &chaosKind {type: string, enum: [disk-error, disk-latency, disk-stall, clock, no-descriptors, network, slow, stress, pause, kill]}
                    Count: {type: integer, description: Evidence of an effect; the unit depends on the kind.}
                    Active: {type: boolean}
                    ExpiresIn: {type: string, description: 'Remaining lease, as a Go duration.'}
        '403': &chaosDisabled
          description: The agent was started without `-enable-chaos`, or the token lacks the permission.
          content: {text/plain: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_chaos_agent.py

  /v1/agent/chaos/faults/{id}:
    parameters:
      - {name: id, in: path, required: true, description: 'Chosen by the caller: printable ASCII without spaces.', schema: {type: string, maxLength: 128}}
    put:
      tags: [agent]
      operationId: agentChaosPut
      summary: 'Inject a fault into the agent, or renew its lease.'
      x-permission: operator:write
      parameters: *plain
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: Each kind has its own further fields; see api/chaos.md.
              required: [Kind, Lease]
              properties:
                Kind: *chaosKind
                Lease: {type: string, description: 'The fault heals after this duration, from 100ms to 10m, unless it is renewed.'}
              additionalProperties: true
      responses:
        '200': &chaosEntry {description: The fault., content: {application/json: {schema: *chaosFault}}}
        '400': {description: Invalid ID or field., content: {text/plain: {schema: {type: string}}}}
        '403': *chaosDisabled
        '409': {description: 'The ID names a different fault, or the agent cannot inject this one.', content: {text/plain: {schema: {type: string}}}}
        '413': {description: The body is too large., content: {text/plain: {schema: {type: string}}}}
        '429': {description: Too many active faults or stress workers., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_chaos_agent.py
    delete:
      tags: [agent]
      operationId: agentChaosDelete
      summary: Heal an injected fault.
      x-permission: operator:write
      parameters: *plain
      responses:
        '200': *chaosEntry
        '403': *chaosDisabled
        '404': {description: Unknown ID., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_chaos_agent.py

  /v1/agent/monitor:
    get:
      tags: [agent]
      operationId: agentMonitor
      summary: Stream the agent's log.
      x-permission: agent:read
      parameters:
        - {name: loglevel, in: query, description: 'Minimum level, independent of the agent''s log level. Defaults to `info`.', schema: {type: string, enum: [trace, debug, info, warn, error]}, example: debug}
        - {name: logjson, in: query, description: One JSON object per line., schema: {type: boolean}, example: true}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: Log lines until the client disconnects. A slow client gets a count of dropped lines.
          content: {text/plain: {schema: {type: string}}}
        '400':
          description: Unknown log level.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no level: {value: 'Unknown log level: loud'}
        '429':
          description: The limit of 16 log readers is reached.
          content: {text/plain: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 744, name: lines, target: '/v1/agent/monitor?loglevel=debug', status: 200, content: text/plain}
        - {step: 745, name: no level, target: '/v1/agent/monitor?loglevel=loud', status: 400}

  /v1/agent/join/{address}:
    parameters:
      - {name: address, in: path, required: true, description: "A member's gossip address; the default port is 8301, or 8302 with `wan`.", schema: {type: string}}
    put:
      tags: [agent]
      operationId: agentJoin
      summary: Join a gossip pool through a member's address.
      x-permission: agent:write
      parameters:
        - {name: wan, in: query, description: 'If non-empty, join the WAN pool. Servers only.', schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200': {description: Member lists were synchronised. Empty body.}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500':
          description: Failed; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                no such pool: {value: 'this server has no WAN pool: its ports.serf_wan is -1'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1330, name: joined, target: /v1/agent/join/127.0.0.2, status: 200}
        - {step: 1331, name: no such pool, target: '/v1/agent/join/127.0.0.2?wan=1', status: 500}

  /v1/agent/leave:
    put:
      tags: [agent]
      operationId: agentLeave
      summary: Gracefully leave the cluster and shut down the agent.
      x-permission: agent:write
      parameters: *plain
      responses:
        '200': {description: Members were notified and the agent is shutting down. Empty body.}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1390, name: left, target: /v1/agent/leave, status: 200}

  /v1/agent/force-leave/{node}:
    parameters:
      - {name: node, in: path, required: true, description: The name of a member., schema: {type: string}}
    put:
      tags: [agent]
      operationId: agentForceLeave
      summary: Mark a failed member as left.
      x-permission: operator:write
      parameters:
        - {name: prune, in: query, description: Also remove the member from the member list., allowEmptyValue: true, schema: {type: string}, example: ''}
        - {name: wan, in: query, description: The name is NODE.DATACENTER in the WAN pool., allowEmptyValue: true, schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200': {description: The member is marked as left unless it is alive. Empty body.}
        '500':
          description: Failed; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: "agent: No node found with name 'n9'"}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1340, name: gone, target: '/v1/agent/force-leave/n3?prune', status: 200}
        - {step: 1341, name: unknown, target: /v1/agent/force-leave/n9, status: 500}

  /v1/connect/ca/roots:
    get:
      tags: [ca]
      operationId: caRoots
      summary: List the trusted roots of the service mesh.
      x-permission: anyone
      parameters:
        - {name: pem, in: query, description: Return the roots and intermediates as a PEM bundle., schema: {type: string}, example: 'true'}
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The roots. The first request initializes the CA.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: object
                properties:
                  ActiveRootID: {type: string}
                  TrustDomain: {type: string}
                  Roots: {type: array, items: {$ref: '#/components/schemas/CARoot'}}
            application/pem-certificate-chain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_mesh_ca.py

  /v1/connect/ca/configuration:
    get:
      tags: [ca]
      operationId: caGetConfiguration
      summary: Read the mesh CA configuration.
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The configuration, including the secrets that were supplied with it.
          content:
            application/json:
              schema: &caConfiguration
                type: object
                properties:
                  Provider: {type: string, enum: [consul, vault]}
                  Config: {type: object, additionalProperties: true}
                  ForceWithoutCrossSigning: {type: boolean}
                  CreateIndex: {$ref: '#/components/schemas/Unsigned'}
                  ModifyIndex: {$ref: '#/components/schemas/Unsigned'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_mesh_ca.py
    put:
      tags: [ca]
      operationId: caSetConfiguration
      summary: 'Replace the mesh CA configuration, rotating the root if it changes.'
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
      requestBody:
        required: true
        content:
          application/json:
            schema: *caConfiguration
      responses:
        '200': {description: The configuration is in use.}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_mesh_ca.py

  /v1/connect/ca/sign:
    post:
      tags: [ca]
      operationId: caSign
      summary: Sign a leaf certificate for a service.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/ns'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [CSR]
              properties:
                CSR: {type: string, description: A PEM certificate request. Only its public key is used.}
                Service: {type: string}
                Kind: {type: string, enum: [mesh-gateway], description: Instead of Service.}
                DNSNames: {type: array, items: {type: string}}
      responses:
        '200':
          description: The leaf and its chain.
          content:
            application/json:
              schema:
                type: object
                properties:
                  SerialNumber: {type: string}
                  CertPEM: {type: string}
                  Service: {type: string}
                  ServiceURI: {type: string}
                  Kind: {type: string}
                  KindURI: {type: string}
                  ValidAfter: {type: string}
                  ValidBefore: {type: string}
                  IssuedAt: {type: string}
                  RootID: {type: string}
                  SigningKeyID: {type: string}
                  CreateIndex: {$ref: '#/components/schemas/Unsigned'}
                  ModifyIndex: {$ref: '#/components/schemas/Unsigned'}
        '429': {description: Above CSRMaxPerSecond., content: {text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_mesh_ca.py

  /v1/coordinate/datacenters:
    get:
      tags: [coordinate]
      operationId: coordinateDatacenters
      summary: List the servers' network coordinates by datacenter.
      x-permission: anyone
      parameters: *plain
      responses:
        '200':
          description: Coordinates of this server and the servers it has probed, in each datacenter.
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/DatacenterCoordinates'}}
              examples:
                one:
                  value: [{Datacenter: dc1, AreaID: wan, Coordinates: [{Node: n1, Segment: '', Coord: {Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1.5, Adjustment: 0, Height: 0.00001}}]}]
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1350, name: one, target: /v1/coordinate/datacenters, status: 200}

  /v1/coordinate/nodes:
    get:
      tags: [coordinate]
      operationId: coordinateNodes
      summary: List the nodes' network coordinates.
      x-permission: node:read
      parameters:
        - {name: segment, in: query, description: Ignored; there is only one segment., schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: Coordinates of this node and the members it has probed.
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/NodeCoordinate'}}
              examples:
                begun:
                  value: [{Node: n1, Segment: '', Coord: {Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1.5, Adjustment: 0, Height: 0.00001}}]
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1351, name: begun, target: /v1/coordinate/nodes, status: 200}

  /v1/coordinate/update:
    put:
      tags: [coordinate]
      operationId: coordinateUpdate
      summary: Store the network coordinate of a node.
      x-permission: node:write
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, description: '`Node` and `Coord`, as in NodeCoordinate.'}
            examples:
              short: {value: {Node: n1, Coord: {Vec: [0]}}}
      responses:
        '200': {description: 'Stored, if the node is in the catalog.'}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500':
          description: The coordinate is invalid, or a server has to be upgraded first.
          content: {text/plain: {schema: {type: string}, examples: {short: {value: 'incompatible coordinate: Coord.Vec must have 8 numbers'}}}}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1730, name: short, target: /v1/coordinate/update, status: 500}

  /v1/coordinate/node/{node}:
    parameters:
      - {name: node, in: path, required: true, description: The name of a member., schema: {type: string}}
    get:
      tags: [coordinate]
      operationId: coordinateNode
      summary: Read a node's network coordinate.
      x-permission: node:read
      parameters:
        - {name: segment, in: query, description: Ignored; there is only one segment., schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: Coordinates of this node and the members it has probed.
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/NodeCoordinate'}}
              examples:
                n1:
                  value: [{Node: n1, Segment: '', Coord: {Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1.5, Adjustment: 0, Height: 0.00001}}]
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: Member not known to this node., content: {text/plain: {schema: {type: string}, examples: {unknown: {value: ''}}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1352, name: n1, target: /v1/coordinate/node/n1, status: 200}
        - {step: 1353, name: unknown, target: /v1/coordinate/node/n9, status: 404}

  /v1/operator/keyring:
    parameters:
      - {name: relay-factor, in: query, description: Has no effect., schema: {type: string}, example: '0'}
      - {name: local-only, in: query, description: '`true` limits the request to this datacenter.', schema: {type: string}, example: 'true'}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [operator]
      operationId: keyringList
      summary: List gossip encryption keys and how many members have each.
      x-permission: keyring:read
      responses:
        '200':
          description: One keyring per datacenter, this one first.
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Keyring'}}
              examples:
                two members:
                  value:
                    - WAN: false
                      Datacenter: dc1
                      Segment: ''
                      PrimaryKeys: {b29vb29vb29vb29vb29vb29vb29vb29vb29vb29vb28=: 2}
                      Keys: {b29vb29vb29vb29vb29vb29vb29vb29vb29vb29vb28=: 2}
                      NumNodes: 2
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1310, name: two members, target: /v1/operator/keyring, status: 200}
    post:
      tags: [operator]
      operationId: keyringInstall
      summary: Install a gossip encryption key on all members.
      x-permission: keyring:write
      parameters:
        - {name: first, in: query, description: Allow a first key in a pool that has none., allowEmptyValue: true, schema: {type: string}, example: ''}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GossipKey'}
            examples:
              new key: {value: {Key: bm5ubm5ubm5ubm5ubm5ubm5ubm5ubm5ubm5ubm5ubm4=}}
      responses:
        '200': {description: Applied on all members. Empty body.}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1311, name: new key, target: /v1/operator/keyring, status: 200}
    put:
      tags: [operator]
      operationId: keyringUse
      summary: Change the primary gossip encryption key on all members.
      x-permission: keyring:write
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GossipKey'}
            examples:
              used key: {value: {Key: bm5ubm5ubm5ubm5ubm5ubm5ubm5ubm5ubm5ubm5ubm4=}}
      responses:
        '200': {description: Applied on all members. Empty body.}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1312, name: used key, target: /v1/operator/keyring, status: 200}
    delete:
      tags: [operator]
      operationId: keyringRemove
      summary: Remove an unused gossip encryption key.
      x-permission: keyring:write
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GossipKey'}
            examples:
              old key: {value: {Key: b29vb29vb29vb29vb29vb29vb29vb29vb29vb29vb28=}}
      responses:
        '200': {description: Applied on all members. Empty body.}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1313, name: old key, target: /v1/operator/keyring, status: 200}

  /v1/agent/services:
    get:
      tags: [agent]
      operationId: agentServices
      summary: 'List the agent''s services, keyed by ID.'
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: The services.
          content:
            application/json:
              schema: {type: object, additionalProperties: {$ref: '#/components/schemas/AgentService'}}
              examples:
                all:
                  value:
                    web: {ID: web, Service: web, Tags: [v1], Meta: {}, Port: 80, Address: '', Weights: {Passing: 1, Warning: 1},
                      EnableTagOverride: false, Datacenter: dc1}
                none: {value: {}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1120, name: all, target: '/v1/agent/services', status: 200}
        - {step: 1121, name: none, target: '/v1/agent/services?filter=Port+==+81', status: 200}

  /v1/agent/service/register:
    put:
      tags: [agent]
      operationId: agentServiceRegister
      summary: Register a local service and its checks.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: replace-existing-checks, in: query, description: Remove the service's existing checks that the request omits., allowEmptyValue: true, schema: {type: string}, example: ''}
        - {name: own-token, in: query, description: 'Sync with the `Token` in the body, which may not exist yet, instead of the token of the request. Without one, the agent uses its default token. Needs `agent:write`.', allowEmptyValue: true, schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ServiceDefinition'}
            examples:
              web: {value: {Name: web, Port: 80, Tags: [v1], Check: {TTL: 30000000000}}}
              nameless: {value: {Name: ''}}
      responses:
        '200': {description: Success. Empty body.}
        '400':
          description: Invalid definition; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                nameless: {value: Missing service name}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1100, name: web, target: '/v1/agent/service/register', status: 200}
        - {step: 1101, name: nameless, target: '/v1/agent/service/register', status: 400}

  /v1/agent/service/deregister/{id}:
    parameters:
      - $ref: '#/components/parameters/service_id'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [agent]
      operationId: agentServiceDeregister
      summary: Deregister a local service and its checks.
      x-permission: service:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses:
        '200': {description: Success. Empty body.}
        '404':
          description: This agent has no such service.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'Unknown service ID "cat". Ensure that the service ID is passed, not the service name.'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1190, name: web, target: '/v1/agent/service/deregister/web', status: 200}
        - {step: 1191, name: unknown, target: '/v1/agent/service/deregister/cat', status: 404}

  /v1/agent/service/maintenance/{id}:
    parameters:
      - $ref: '#/components/parameters/service_id'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [agent]
      operationId: agentServiceMaintenance
      summary: Enable or disable maintenance mode for a service.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: enable, in: query, required: true, description: Whether to enable maintenance mode., schema: {type: boolean}, example: 'true'}
        - {name: reason, in: query, description: Human-readable reason., schema: {type: string}, example: moving}
      responses:
        '200': {description: Success. Empty body.}
        '400':
          description: '`enable` is missing or neither true nor false.'
          content:
            text/plain:
              schema: {type: string}
              examples:
                unclear: {value: Missing value for enable}
        '404':
          description: This agent has no such service.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'Unknown service ID "cat". Ensure that the service ID is passed, not the service name.'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1150, name: web, target: '/v1/agent/service/maintenance/web?enable=true&reason=moving', status: 200}
        - {step: 1151, name: unclear, target: '/v1/agent/service/maintenance/web', status: 400}
        - {step: 1153, name: unknown, target: '/v1/agent/service/maintenance/cat?enable=true', status: 404}

  /v1/agent/service/{id}:
    parameters:
      - $ref: '#/components/parameters/service_id'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [agent]
      operationId: agentService
      summary: Read a local service.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: hash, in: query, description: Block until the service's ContentHash differs from this value., schema: {type: string}, example: none}
        - {name: wait, in: query, description: Maximum wait with `hash`. Defaults to 5m; capped at 10m., schema: {type: string}, example: 10ms}
      responses:
        '200':
          description: The service and its content hash.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AgentService'}
        '400': {$ref: '#/components/responses/BadRead'}
        '404':
          description: This agent has no such service.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'unknown service ID: cat'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1122, name: web, target: '/v1/agent/service/web', status: 200, content: application/json}
        - {step: 1123, name: unknown, target: '/v1/agent/service/cat', status: 404}

  /v1/agent/health/service/id/{id}:
    parameters:
      - $ref: '#/components/parameters/service_id'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [agent]
      operationId: agentServiceHealth
      summary: 'Report a local service''s health by ID, as a status code.'
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: format, in: query, description: '`text` returns only the status.', schema: {type: string}, example: text}
      responses:
        '200': {description: All checks pass., content: {application/json: {schema: {type: object}}, text/plain: {schema: {type: string}}}}
        '404': {description: This agent has no such service., content: {application/json: {schema: {type: object}}, text/plain: {schema: {type: string}}}}
        '429': {description: A check is in the warning state., content: {application/json: {schema: {type: object}}, text/plain: {schema: {type: string}}}}
        '503': {description: A check is critical or maintenance mode is enabled., content: {application/json: {schema: {type: object}}, text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1130, name: web, target: '/v1/agent/health/service/id/web', status: 200, content: application/json}
        - {step: 1131, name: unknown, target: '/v1/agent/health/service/id/cat', status: 404, content: application/json}

  /v1/agent/health/service/name/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [agent]
      operationId: agentServiceHealthByName
      summary: 'Report local services'' aggregate health by name, as a status code.'
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: format, in: query, description: '`text` returns only the status.', schema: {type: string}, example: text}
      responses:
        '200': {description: All checks pass., content: {application/json: {schema: {type: array, items: {type: object}}}, text/plain: {schema: {type: string}}}}
        '404': {description: This agent has no such service., content: {application/json: {schema: {type: array, items: {type: object}}}, text/plain: {schema: {type: string}}}}
        '429': {description: A check is in the warning state., content: {application/json: {schema: {type: array, items: {type: object}}}, text/plain: {schema: {type: string}}}}
        '503': {description: A check is critical or maintenance mode is enabled., content: {application/json: {schema: {type: array, items: {type: object}}}, text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1132, name: web, target: '/v1/agent/health/service/name/web?format=text', status: 200, content: text/plain}
        - {step: 1152, name: moving, target: '/v1/agent/health/service/name/web?format=text', status: 503, content: text/plain}

  /v1/agent/connect/ca/roots:
    parameters:
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [agent]
      operationId: agentConnectCARoots
      summary: List the mesh's CA roots from the agent's cache.
      x-permission: anyone
      parameters:
        - {name: index, in: query, description: Block until X-Consul-Index differs from this value., schema: {$ref: '#/components/schemas/Unsigned'}, example: '1'}
        - $ref: '#/components/parameters/wait'
      responses:
        '200':
          description: The response of /v1/connect/ca/roots.
          content:
            application/json:
              schema:
                type: object
                properties:
                  ActiveRootID: {type: string}
                  TrustDomain: {type: string}
                  Roots: {type: array, items: {type: object}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_leaves.py

  /v1/agent/connect/ca/leaf/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of a service., schema: {type: string}}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [agent]
      operationId: agentConnectCALeaf
      summary: 'Read a service''s leaf certificate and private key, which the agent renews.'
      x-permission: service:write
      parameters:
        - {name: dns-name, in: query, description: A DNS name to add to the certificate. May be repeated., schema: {type: string}, example: web.example}
        - {name: index, in: query, description: Block until X-Consul-Index differs from this value., schema: {$ref: '#/components/schemas/Unsigned'}, example: '1'}
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: A certificate that has not expired.
          content:
            application/json:
              schema:
                type: object
                properties:
                  SerialNumber: {type: string}
                  CertPEM: {type: string, description: The certificate and its intermediates.}
                  PrivateKeyPEM: {type: string}
                  Service: {type: string}
                  ServiceURI: {type: string}
                  ValidAfter: {type: string}
                  ValidBefore: {type: string}
                  CreateIndex: {type: integer}
                  ModifyIndex: {type: integer}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_leaves.py

  /v1/agent/connect/proxies:
    get:
      tags: [xds]
      operationId: agentConnectProxies
      summary: List the xDS streams and built-in proxies of this agent.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: The streams, oldest first, then the built-in proxies.
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  required: [ProxyID, Service, Kind, Protocol, Address, UserAgent, Connected, Status, Problems, Types]
                  properties:
                    ProxyID: {type: string}
                    Service: {type: string}
                    Kind: {type: string}
                    Protocol: {type: string, enum: [delta, sotw, built-in]}
                    Address: {type: string}
                    UserAgent: {type: string}
                    Connected: {type: string}
                    Status: {type: string, enum: [waiting, pending, synced, rejected]}
                    Problems: {type: array, items: {type: string}}
                    Types: {type: array, items: {type: object, required: [Type, Resources, Status, Sent, Accepted, Error], properties: {Type: {type: string, enum: [SDS, CDS, EDS, LDS, RDS]}, Resources: {type: integer}, Status: {type: string, enum: [waiting, pending, synced, rejected]}, Sent: {type: string}, Accepted: {type: string}, Error: {type: string}}}}
              examples: {none: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3500, name: none, target: /v1/agent/connect/proxies, status: 200}

  /v1/agent/connect/proxy-status/{id}:
    parameters:
      - {name: id, in: path, required: true, description: 'The service ID of the proxy.', schema: {type: string}, example: web-sidecar-proxy}
    put:
      tags: [xds]
      operationId: agentConnectProxyStatus
      summary: Report the status of a built-in proxy. The proxy calls this.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {type: object, required: [Service], properties: {Service: {type: string}, Problem: {type: string}, Stopped: {type: boolean}, Rejections: {type: array, items: {type: object, properties: {Type: {type: string}, Message: {type: string}}}}}}
            examples: {stopped: {value: {"Service":"web","Stopped":true}}}
      responses:
        '200':
          description: The agent lists the proxy for 30 s, unless it has stopped.
          content:
            application/json:
              schema: {type: boolean}
              examples: {stopped: {value: true}}
        '400': {$ref: '#/components/responses/BadBody'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4450, name: stopped, target: /v1/agent/connect/proxy-status/web-sidecar-proxy, status: 200}

  /v1/agent/connect/xds/{id}:
    parameters:
      - {name: id, in: path, required: true, description: 'The service ID of the proxy.', schema: {type: string}, example: web-sidecar-proxy}
    get:
      tags: [xds]
      operationId: agentConnectXds
      summary: 'Read the xDS resources of a connected proxy, without private keys.'
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: Envoy's resources as proto3 JSON.
          content:
            application/json:
              schema: {type: object, required: [Secrets, Clusters, Endpoints, Listeners, Routes], properties: {Secrets: {type: array, items: {type: object}}, Clusters: {type: array, items: {type: object}}, Endpoints: {type: array, items: {type: object}}, Listeners: {type: array, items: {type: object}}, Routes: {type: array, items: {type: object}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: The proxy is not connected to this agent, or has no configuration yet.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_xds.py

  /v1/connect/rejections:
    get:
      tags: [xds]
      operationId: connectRejections
      summary: List the proxies that currently reject part of their configuration.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: service, in: query, description: 'Only the proxies of this service, or this gateway.', schema: {type: string}, example: web}
        - {name: all, in: query, description: 'Also list the running proxies without rejections.', schema: {type: boolean}, example: true}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The reports, by node and proxy.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/ProxyReport'}}
              examples: {none: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3503, name: none, target: /v1/connect/rejections, status: 200}

  /v1/internal/connect/rejections:
    put:
      tags: [xds]
      operationId: connectReportRejections
      summary: Store or clear the rejections of a proxy. Agents call this.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ProxyReport'}
            examples: {clear: {value: {"Node":"app1","ProxyID":"web-sidecar-proxy","Service":"web","Rejections":[]}}}
      responses:
        '200':
          description: The report is stored, or removed if it has neither rejections nor a program.
          content:
            application/json:
              schema: {type: boolean}
              examples: {clear: {value: true}}
        '400': {$ref: '#/components/responses/BadBody'}
        '404':
          description: The proxy is not in the catalog.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3502, name: clear, target: /v1/internal/connect/rejections, status: 200}

  /v1/agent/checks:
    get:
      tags: [agent]
      operationId: agentChecks
      summary: 'List the agent''s checks, keyed by ID.'
      x-permission: node:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200':
          description: The checks.
          content:
            application/json:
              schema: {type: object, additionalProperties: {$ref: '#/components/schemas/Check'}}
              examples:
                disk:
                  value:
                    disk: {Node: n1, CheckID: disk, Name: disk, Status: passing, Notes: '', Output: '', ServiceID: '', ServiceName: '',
                      ServiceTags: [], Type: ttl, Interval: '', Timeout: '', ExposedPort: 0, Definition: {}, CreateIndex: 0, ModifyIndex: 0}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1124, name: disk, target: '/v1/agent/checks?filter=Name+==+disk', status: 200}

  /v1/agent/check/register:
    put:
      tags: [agent]
      operationId: agentCheckRegister
      summary: Register a local node or service check.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: own-token, in: query, description: 'Sync with the `Token` in the body, which may not exist yet, instead of the token of the request. Without one, the agent uses its default token. Needs `agent:write`.', allowEmptyValue: true, schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CheckDefinition'}
            examples:
              disk: {value: {Name: disk, TTL: 60000000000, Status: passing}}
              nothing to do: {value: {Name: disk}}
      responses:
        '200': {description: Success. Empty body.}
        '400':
          description: Invalid definition; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                nothing to do: {value: 'Invalid check: TTL must be > 0 for TTL checks'}
        '404': {description: This agent does not have the service., content: {text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1102, name: disk, target: '/v1/agent/check/register', status: 200}
        - {step: 1103, name: nothing to do, target: '/v1/agent/check/register', status: 400}

  /v1/agent/check/deregister/{id}:
    parameters:
      - $ref: '#/components/parameters/check_id'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [agent]
      operationId: agentCheckDeregister
      summary: Deregister a local check.
      x-permission: service:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses:
        '200': {description: Success. Empty body.}
        '404':
          description: This agent has no such check.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'Unknown check ID "cat". Ensure that the check ID is passed, not the check name.'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1180, name: disk, target: '/v1/agent/check/deregister/disk', status: 200}
        - {step: 1181, name: unknown, target: '/v1/agent/check/deregister/cat', status: 404}

  /v1/agent/check/results/{id}:
    parameters:
      - $ref: '#/components/parameters/check_id'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [agent]
      operationId: agentCheckResults
      summary: 'List a check''s last ten results, newest first.'
      x-permission: node:read
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses:
        '200':
          description: The results.
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/CheckResult'}}
              examples:
                web:
                  value:
                    - {Time: 2017-08-08 02:55:10 +0000 UTC, Status: passing, Output: up}
                    - {Time: 2017-08-08 02:55:10 +0000 UTC, Status: passing, Output: ''}
                    - {Time: 2017-08-08 02:55:10 +0000 UTC, Status: critical, Output: ''}
                    - {Time: 2017-08-08 02:55:10 +0000 UTC, Status: warning, Output: ''}
        '404':
          description: This agent has no such check.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'Unknown check ID "cat". Ensure that the check ID is passed, not the check name.'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1125, name: web, target: '/v1/agent/check/results/service:web', status: 200}
        - {step: 1126, name: unknown, target: '/v1/agent/check/results/cat', status: 404}

  /v1/agent/check/warn/{id}:
    parameters:
      - $ref: '#/components/parameters/check_id'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [agent]
      operationId: agentCheckWarn
      summary: Mark a TTL check as warning.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: note, in: query, description: Human-readable reason., schema: {type: string}, example: up}
      responses:
        '200': {description: Success. Empty body.}
        '404':
          description: This agent has no such check.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'Unknown check ID "cat". Ensure that the check ID is passed, not the check name.'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1110, name: web, target: '/v1/agent/check/warn/service:web', status: 200}
        - {step: 1111, name: unknown, target: '/v1/agent/check/warn/cat', status: 404}

  /v1/agent/check/fail/{id}:
    parameters:
      - $ref: '#/components/parameters/check_id'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [agent]
      operationId: agentCheckFail
      summary: Mark a TTL check as critical.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: note, in: query, description: Human-readable reason., schema: {type: string}, example: up}
      responses:
        '200': {description: Success. Empty body.}
        '404':
          description: This agent has no such check.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'Unknown check ID "cat". Ensure that the check ID is passed, not the check name.'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1112, name: web, target: '/v1/agent/check/fail/service:web', status: 200}
        - {step: 1113, name: unknown, target: '/v1/agent/check/fail/cat', status: 404}

  /v1/agent/check/pass/{id}:
    parameters:
      - $ref: '#/components/parameters/check_id'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [agent]
      operationId: agentCheckPass
      summary: Mark a TTL check as passing.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: note, in: query, description: Human-readable reason., schema: {type: string}, example: up}
      responses:
        '200': {description: Success. Empty body.}
        '404':
          description: This agent has no such check.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'Unknown check ID "cat". Ensure that the check ID is passed, not the check name.'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1114, name: web, target: '/v1/agent/check/pass/service:web', status: 200}
        - {step: 1115, name: unknown, target: '/v1/agent/check/pass/cat', status: 404}

  /v1/agent/check/update/{id}:
    parameters:
      - $ref: '#/components/parameters/check_id'
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [agent]
      operationId: agentCheckUpdate
      summary: Update a TTL check's status and output.
      x-permission: service:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, properties: {Status: {type: string}, Output: {type: string}}}
            examples:
              web: {value: {Status: passing, Output: up}}
              unclear: {value: {Status: fine}}
              unknown: {value: {Status: passing}}
      responses:
        '200': {description: Success. Empty body.}
        '400':
          description: '`Status` is not passing, warning or critical.'
          content:
            text/plain:
              schema: {type: string}
              examples:
                unclear: {value: "Invalid check status: 'fine'"}
        '404':
          description: This agent has no such check.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'Unknown check ID "cat". Ensure that the check ID is passed, not the check name.'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1116, name: web, target: '/v1/agent/check/update/service:web', status: 200}
        - {step: 1117, name: unclear, target: '/v1/agent/check/update/service:web', status: 400}
        - {step: 1118, name: unknown, target: '/v1/agent/check/update/cat', status: 404}

  /v1/agent/maintenance:
    put:
      tags: [agent]
      operationId: agentMaintenance
      summary: Enable or disable maintenance mode for the node.
      x-permission: node:write
      parameters:
        - {name: enable, in: query, required: true, description: Whether to enable maintenance mode., schema: {type: boolean}, example: 'true'}
        - {name: reason, in: query, description: Human-readable reason., schema: {type: string}, example: moving}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      responses:
        '200': {description: Success. Empty body.}
        '400':
          description: '`enable` is missing or neither true nor false.'
          content:
            text/plain:
              schema: {type: string}
              examples:
                unclear: {value: 'Invalid value for enable: "maybe"'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1160, name: begins, target: '/v1/agent/maintenance?enable=true', status: 200}
        - {step: 1161, name: ends, target: '/v1/agent/maintenance?enable=false', status: 200}
        - {step: 1162, name: unclear, target: '/v1/agent/maintenance?enable=maybe', status: 400}

  /v1/operator/raft/configuration:
    get:
      tags: [operator]
      operationId: raftConfiguration
      summary: Read the Raft configuration.
      x-permission: operator:read
      parameters: &readOnce
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The servers and the configuration's log index.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RaftConfiguration'}
              examples:
                three:
                  value:
                    Servers:
                    - {ID: 00000000-0000-0001-8000-6b6f6e73756c, Node: n1, Address: '127.0.0.1:8300', Leader: true, ProtocolVersion: '3',
                      Voter: true, LastIndex: 120}
                    - {ID: 00000000-0000-0002-8000-6b6f6e73756c, Node: n2, Address: '127.0.0.2:8300', Leader: false, ProtocolVersion: '3',
                      Voter: true, LastIndex: 120}
                    - {ID: 00000000-0000-0003-8000-6b6f6e73756c, Node: n3, Address: '127.0.0.3:8300', Leader: false, ProtocolVersion: '3',
                      Voter: true, LastIndex: 120}
                    Index: 9
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 600, name: three, target: /v1/operator/raft/configuration, status: 200}

  /v1/operator/raft/transfer-leader:
    parameters:
      - {name: id, in: query, description: Target server. Defaults to the most up-to-date one., schema: {$ref: '#/components/schemas/NodeUuid'}, example: 00000000-0000-0002-8000-6b6f6e73756c}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    post:
      tags: [operator]
      operationId: raftTransferLeader
      summary: Transfer Raft leadership to another server.
      x-permission: operator:write
      responses:
        '200':
          description: Leadership was transferred.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Success'}
              examples:
                done: {value: {Success: true}}
        '500':
          description: Failed; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'id "17" was not found in the Raft configuration'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 610, name: done, target: '/v1/operator/raft/transfer-leader?id=0000000000000002', status: 200}
        - {step: 611, name: unknown, target: '/v1/operator/raft/transfer-leader?id=17', status: 500}
    put:
      tags: [operator]
      operationId: raftTransferLeaderPut
      summary: Alias for the POST operation on the same path.
      x-permission: operator:write
      responses:
        '200':
          description: Leadership was transferred.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Success'}
              examples:
                done: {value: {Success: true}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 612, name: done, target: /v1/operator/raft/transfer-leader, status: 200}

  /v1/operator/raft/peer:
    delete:
      tags: [operator]
      operationId: raftRemovePeer
      summary: Remove a server from the Raft configuration.
      x-permission: operator:write
      parameters:
        - {name: id, in: query, description: Server ID. Specify either this or `address`., schema: {$ref: '#/components/schemas/NodeUuid'}}
        - {name: address, in: query, description: Server RPC address., schema: {type: string}}
        - $ref: '#/components/parameters/dc'
      responses:
        '200': {description: The server was removed. Empty body.}
        '400':
          description: Exactly one of `id` and `address` is required.
          content:
            text/plain:
              schema: {type: string}
              examples:
                neither: {value: "Must specify either ?id with the server's ID or ?address with IP:port of peer to remove"}
        '500':
          description: Failed; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'address "127.0.0.9:8300" was not found in the Raft configuration'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 620, name: out, target: '/v1/operator/raft/peer?address=127.0.0.3:8300', status: 200}
        - {step: 621, name: out by id, target: '/v1/operator/raft/peer?id=00000000-0000-0003-8000-6b6f6e73756c', status: 200}
        - {step: 622, name: neither, target: /v1/operator/raft/peer, status: 400}
        - {step: 623, name: unknown, target: '/v1/operator/raft/peer?address=127.0.0.9:8300', status: 500}

  /v1/operator/autopilot/configuration:
    get:
      tags: [operator]
      operationId: autopilotConfiguration
      summary: Read the Autopilot configuration.
      x-permission: operator:read
      parameters: *readOnce
      responses:
        '200':
          description: The configuration; identical on all servers once it has been updated.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AutopilotConfiguration'}
              examples:
                unchanged:
                  value: {CleanupDeadServers: true, LastContactThreshold: 200ms, MaxTrailingLogs: 250, MinQuorum: 0,
                    ServerStabilizationTime: 0s, RedundancyZoneTag: '', DisableUpgradeMigration: false,
                    UpgradeVersionTag: '', CreateIndex: 0, ModifyIndex: 0}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1404, name: unchanged, target: /v1/operator/autopilot/configuration, status: 200}
    put:
      tags: [operator]
      operationId: autopilotConfigure
      summary: Update the Autopilot configuration.
      x-permission: operator:write
      parameters:
        - {name: cas, in: query, description: Expected ModifyIndex., schema: {$ref: '#/components/schemas/Unsigned'}, example: '0'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
      requestBody:
        required: true
        description: Omitted fields take their defaults.
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AutopilotConfiguration'}
            examples:
              five keep their votes: {value: {MinQuorum: 5}}
              too late: {value: {MinQuorum: 3}}
              zero threshold: {value: {LastContactThreshold: 0s}}
      responses:
        '200':
          description: '`true` if updated; `false` if ModifyIndex did not match.'
          content:
            application/json:
              schema: {type: boolean}
              examples:
                five keep their votes: {value: true}
                too late: {value: false}
        '400':
          description: Invalid request.
          content:
            text/plain:
              schema: {type: string}
              examples:
                zero threshold: {value: 'LastContactThreshold must be more than 0s, such as 200ms'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1405, name: five keep their votes, target: /v1/operator/autopilot/configuration, status: 200}
        - {step: 1406, name: too late, target: '/v1/operator/autopilot/configuration?cas=0', status: 200}
        - {step: 1407, name: zero threshold, target: /v1/operator/autopilot/configuration, status: 400}

  /v1/operator/autopilot/health:
    get:
      tags: [operator]
      operationId: autopilotHealth
      summary: Read server health as seen by the leader.
      x-permission: operator:read
      parameters: *plain
      responses:
        '200':
          description: All servers are healthy.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AutopilotHealth'}
              examples:
                healthy:
                  value: {"Healthy":true,"FailureTolerance":1,"Servers":[{"ID":"00000000-0000-0001-8000-6b6f6e73756c","Name":"n1","Address":"127.0.0.1:8300","SerfStatus":"alive","Version":"0.1.0","StableSince":"2017-08-08T02:55:10Z","Leader":true,"LastContact":"0s","LastTerm":3,"LastIndex":120,"Healthy":true,"Voter":true},{"ID":"00000000-0000-0002-8000-6b6f6e73756c","Name":"n2","Address":"127.0.0.2:8300","SerfStatus":"alive","Version":"0.1.0","StableSince":"2017-08-08T02:55:10Z","Leader":false,"LastContact":"1.5ms","LastTerm":3,"LastIndex":120,"Healthy":true,"Voter":true},{"ID":"00000000-0000-0003-8000-6b6f6e73756c","Name":"n3","Address":"127.0.0.3:8300","SerfStatus":"alive","Version":"0.1.0","StableSince":"2017-08-08T02:55:10Z","Leader":false,"LastContact":"1.5ms","LastTerm":3,"LastIndex":120,"Healthy":true,"Voter":true}]}
        '429':
          description: At least one server is unhealthy; same body as 200.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AutopilotHealth'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 630, name: healthy, target: /v1/operator/autopilot/health, status: 200}

  /v1/operator/autopilot/state:
    get:
      tags: [operator]
      operationId: autopilotState
      summary: 'Read the Autopilot state, with server health keyed by ID.'
      x-permission: operator:read
      parameters: *plain
      responses:
        '200':
          description: The servers.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AutopilotState'}
              examples:
                three:
                  value: {"Healthy":true,"FailureTolerance":1,"OptimisticFailureTolerance":1,"Servers":{"00000000-0000-0001-8000-6b6f6e73756c":{"ID":"00000000-0000-0001-8000-6b6f6e73756c","Name":"n1","Address":"127.0.0.1:8300","NodeStatus":"alive","Version":"0.1.0","StableSince":"2017-08-08T02:55:10Z","LastContact":"0s","LastTerm":3,"LastIndex":120,"Healthy":true,"ReadReplica":false,"Status":"leader","NodeType":"voter"},"00000000-0000-0002-8000-6b6f6e73756c":{"ID":"00000000-0000-0002-8000-6b6f6e73756c","Name":"n2","Address":"127.0.0.2:8300","NodeStatus":"alive","Version":"0.1.0","StableSince":"2017-08-08T02:55:10Z","LastContact":"1.5ms","LastTerm":3,"LastIndex":120,"Healthy":true,"ReadReplica":false,"Status":"voter","NodeType":"voter"},"00000000-0000-0003-8000-6b6f6e73756c":{"ID":"00000000-0000-0003-8000-6b6f6e73756c","Name":"n3","Address":"127.0.0.3:8300","NodeStatus":"alive","Version":"0.1.0","StableSince":"2017-08-08T02:55:10Z","LastContact":"1.5ms","LastTerm":3,"LastIndex":120,"Healthy":true,"ReadReplica":false,"Status":"voter","NodeType":"voter"}},"Leader":"00000000-0000-0001-8000-6b6f6e73756c","Voters":["00000000-0000-0001-8000-6b6f6e73756c","00000000-0000-0002-8000-6b6f6e73756c","00000000-0000-0003-8000-6b6f6e73756c"]}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 640, name: three, target: /v1/operator/autopilot/state, status: 200}

  /v1/cluster/status:
    get:
      tags: [cluster]
      operationId: clusterStatus
      summary: Read this server's Raft status.
      x-permission: operator:read
      parameters: *plain
      responses:
        '200':
          description: Local status; no other server is contacted.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterStatus'}
              examples:
                n1:
                  value:
                    ID: '0000000000000001'
                    Node: n1
                    Cluster: 0000000000000abc
                    State: leader
                    Term: 3
                    LastContact: 0s
                    LastIndex: 120
                    CommitIndex: 119
                    AppliedIndex: 119
                    Leader: {ID: '0000000000000001', Node: n1, Address: '127.0.0.1:8300'}
                    Voters: 3
                    Servers: 3
                    Changing: false
                    Member: true
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 650, name: n1, target: /v1/cluster/status, status: 200}

  /v1/cluster/leader:
    get:
      tags: [cluster]
      operationId: clusterLeader
      summary: Read the cluster's current leader.
      x-permission: operator:read
      parameters: *plain
      responses:
        '200':
          description: The leader.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Member'}
              examples:
                n1:
                  value:
                    {ID: '0000000000000001', Node: n1, Address: '127.0.0.1:8300'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 651, name: n1, target: /v1/cluster/leader, status: 200}

  /v1/cluster/peers:
    get:
      tags: [cluster]
      operationId: clusterPeers
      summary: List servers and their replication progress.
      x-permission: operator:read
      parameters: *readOnce
      responses:
        '200':
          description: The leader's view, or this server's with `stale`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterPeers'}
              examples:
                three:
                  value:
                    Index: 9
                    Term: 3
                    LastIndex: 120
                    Changing: false
                    Peers:
                    - {ID: '0000000000000001', Node: n1, Address: '127.0.0.1:8300', Leader: true, Voter: true,
                      Leaving: false}
                    - {ID: '0000000000000002', Node: n2, Address: '127.0.0.2:8300', Leader: false, Voter: true,
                      Leaving: false, MatchIndex: 120, Lag: 0, LastContact: 1.5ms, Snapshot: false}
                    - {ID: '0000000000000003', Node: n3, Address: '127.0.0.3:8300', Leader: false, Voter: true,
                      Leaving: false, MatchIndex: 120, Lag: 0, LastContact: 1.5ms, Snapshot: false}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 652, name: three, target: '/v1/cluster/peers?stale', status: 200}

  /v1/cluster/stats:
    get:
      tags: [cluster]
      operationId: clusterStats
      summary: Read this server's statistics.
      x-permission: operator:read
      parameters: *plain
      responses:
        '200':
          description: Counters since process start.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterStats'}
              examples:
                n1:
                  value:
                    ID: '0000000000000001'
                    Node: n1
                    Cluster: 0000000000000abc
                    State: leader
                    Term: 3
                    LastContact: 0s
                    LastIndex: 120
                    CommitIndex: 119
                    AppliedIndex: 119
                    Leader: '0000000000000001'
                    DurableIndex: 120
                    LogBaseIndex: 0
                    SnapshotIndex: 0
                    SnapshotBytes: 0
                    LeaderChanges: 0
                    Elections: 0
                    LogEntries: 0
                    RejectedProposals: 0
                    UncommittedBytes: 0
                    SnapshotsSent: 0
                    SnapshotsInstalled: 0
                    FollowersGoneBack: 0
                    CommitTime: {Count: 0, Sum: 0s, Max: 0s}
                    ApplyTime: {Count: 0, Sum: 0s, Max: 0s}
                    SyncTime: {Count: 0, Sum: 0s, Max: 0s}
                    SnapshotTime: {Count: 0, Sum: 0s, Max: 0s}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 653, name: n1, target: /v1/cluster/stats, status: 200}

  /v1/cluster/join:
    parameters: *plain
    post:
      tags: [cluster]
      operationId: clusterJoin
      summary: Join this server to an existing cluster.
      x-permission: operator:write
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [address]
              properties:
                address: {type: string, description: 'ADDR or ADDR:PORT of a server.'}
            examples:
              joined: {value: {address: '127.0.0.9:8300'}}
              nowhere: {value: {}}
      responses:
        '200':
          description: The server is a member.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Success'}
              examples:
                joined: {value: {Success: true}}
        '400':
          description: Invalid request body.
          content:
            text/plain:
              schema: {type: string}
              examples:
                nowhere: {value: the address of a server to join is missing}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 660, name: joined, target: /v1/cluster/join, status: 200}
        - {step: 661, name: nowhere, target: /v1/cluster/join, status: 400}
    put:
      tags: [cluster]
      operationId: clusterJoinPut
      summary: Alias for the POST operation on the same path.
      x-permission: operator:write
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, properties: {address: {type: string}}}
            examples:
              joined: {value: {address: 127.0.0.9}}
      responses:
        '200':
          description: The server is a member.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Success'}
              examples:
                joined: {value: {Success: true}}
        '400': {$ref: '#/components/responses/BadBody'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 662, name: joined, target: /v1/cluster/join, status: 200}

  /v1/cluster/leave/{server}:
    parameters:
      - {name: server, x-go-name: ServerName, in: path, required: true, description: 'Server ID, name or address.', schema: {type: string}}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    post:
      tags: [cluster]
      operationId: clusterLeave
      summary: Remove a server from the cluster and retire its ID.
      x-permission: operator:write
      responses:
        '200':
          description: The server was removed.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Success'}
              examples:
                gone: {value: {Success: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: Server not found.
          content:
            text/plain:
              schema: {type: string}
              examples:
                unknown: {value: 'no member has the id, name or address "n9"'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 670, name: gone, target: /v1/cluster/leave/n3, status: 200}
        - {step: 671, name: unknown, target: /v1/cluster/leave/n9, status: 404}
    put:
      tags: [cluster]
      operationId: clusterLeavePut
      summary: Alias for the POST operation on the same path.
      x-permission: operator:write
      responses:
        '200':
          description: The server was removed.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Success'}
              examples:
                gone: {value: {Success: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 672, name: gone, target: '/v1/cluster/leave/127.0.0.3:8300', status: 200}

  /v1/cluster/snapshot:
    parameters: *plain
    post:
      tags: [cluster]
      operationId: clusterSnapshot
      summary: Take a Raft snapshot on this server and compact its log.
      x-permission: operator:write
      responses:
        '200':
          description: The last log entry in the snapshot.
          content:
            application/json:
              schema: {type: object, required: [Index], properties: {Index: {type: integer}}}
              examples:
                taken: {value: {Index: 119}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 680, name: taken, target: /v1/cluster/snapshot, status: 200}
    put:
      tags: [cluster]
      operationId: clusterSnapshotPut
      summary: Alias for the POST operation on the same path.
      x-permission: operator:write
      responses:
        '200':
          description: The last log entry in the snapshot.
          content:
            application/json:
              schema: {type: object, required: [Index], properties: {Index: {type: integer}}}
              examples:
                taken: {value: {Index: 119}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 681, name: taken, target: /v1/cluster/snapshot, status: 200}

  /v1/operator/segment:
    get:
      tags: [segment]
      operationId: operatorSegmentList
      summary: List the names of the network segments.
      x-permission: operator:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The names; the first, of the default segment, is empty.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {type: string}}
              examples: {operatorSegmentList: {value: ["","web"]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2801, name: operatorSegmentList, target: '/v1/operator/segment', status: 200}

  /v1/quota:
    get:
      tags: [quota]
      operationId: quotaRead
      summary: 'Read a namespace''s rate and watch limits, and their use on this server.'
      x-permission: any token
      parameters:
        - {name: ns, in: query, description: 'The namespace; by default that of the token.', schema: {type: string}, example: 'default'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The limits and their use.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Namespace, Server, Suspended, Limits, Use, Refused], properties: {Namespace: {type: string}, Server: {type: string}, Suspended: {type: boolean}, Limits: {type: object, required: [Watches, RequestsPerSecond, Burst], properties: {Watches: {type: integer}, RequestsPerSecond: {type: integer}, Burst: {type: integer}}}, Use: {type: object, required: [Watches, RequestsPerSecond], properties: {Watches: {type: integer}, RequestsPerSecond: {type: integer}}}, Refused: {type: object, required: [Rate, Watches, Suspended], properties: {Rate: {type: integer}, Watches: {type: integer}, Suspended: {type: integer}}}}}
              examples: {quotaRead: {value: {"Namespace":"default","Server":"","Suspended":false,"Limits":{"Watches":0,"RequestsPerSecond":0,"Burst":0},"Use":{"Watches":0,"RequestsPerSecond":0},"Refused":{"Rate":0,"Watches":0,"Suspended":0}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2701, name: quotaRead, target: '/v1/quota', status: 200}

  /v1/quota/token/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The accessor ID., schema: {type: string}, example: 00000000-0000-0000-0000-000000000002}
    get:
      tags: [quota]
      operationId: quotaTokenRead
      summary: 'Read a token''s limits, and their use on this server.'
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The limits and their use.
          headers: *readHeaders
          content:
            application/json:
              schema: &tokenQuota {type: object, required: [AccessorID, Namespace, Description, Operator, Team, Suspended, Limits, Use, Refused], properties: {AccessorID: {type: string}, Namespace: {type: string}, Description: {type: string}, Operator: {$ref: '#/components/schemas/TokenLimits'}, Team: {$ref: '#/components/schemas/TokenLimits'}, Suspended: {type: boolean}, Limits: {type: object, required: [Watches, RequestsPerSecond, Burst], properties: {Watches: {type: integer}, RequestsPerSecond: {type: integer}, Burst: {type: integer}}}, Use: {type: object, required: [Watches, RequestsPerSecond], properties: {Watches: {type: integer}, RequestsPerSecond: {type: integer}}}, Refused: {type: object, required: [Rate, Watches, Suspended], properties: {Rate: {type: integer}, Watches: {type: integer}, Suspended: {type: integer}}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: No token has this accessor ID.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_quotas.py
    put:
      tags: [quota]
      operationId: quotaTokenUpdate
      summary: 'Limit, suspend or resume a token.'
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/dc'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TokenLimits'}
            example: {Watches: 10, RequestsPerSecond: 20, Burst: 0, Suspended: false}
      responses:
        '200':
          description: The new limits.
          content:
            application/json:
              schema: *tokenQuota
        '400': {$ref: '#/components/responses/BadBody'}
        '404':
          description: No token has this accessor ID.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_quotas.py
    delete:
      tags: [quota]
      operationId: quotaTokenDelete
      summary: Remove a token's limits and suspension.
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: They are removed.
          content:
            application/json:
              schema: {type: boolean}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: No token has this accessor ID.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_quotas.py

  /v1/quota/tokens:
    get:
      tags: [quota]
      operationId: quotaTokenList
      summary: List the tokens that have limits or are suspended.
      x-permission: any token
      parameters:
        - {name: ns, in: query, description: 'Only the tokens of this namespace.', schema: {type: string}, example: 'default'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The tokens, by accessor ID.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: *tokenQuota }
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_quotas.py

  /v1/usage:
    get:
      tags: [usage]
      operationId: usageRead
      summary: Report metered use and its cost.
      x-permission: any token
      parameters:
        - {name: ns, in: query, description: 'A namespace, or `*` for all; by default that of the token.', schema: {type: string}, example: 'default'}
        - {name: from, in: query, description: 'A date or an RFC 3339 time; by default the start of this month.', schema: {type: string}, example: '1970-01-01'}
        - {name: to, in: query, description: 'Likewise, exclusive; by default now.', schema: {type: string}, example: '2100-01-01'}
        - {name: step, in: query, description: '`day` or `hour`.', schema: {type: string}, example: 'day'}
        - {name: by, in: query, description: '`namespace` or `service`.', schema: {type: string}, example: 'service'}
        - {name: service, in: query, description: 'Only this service.', schema: {type: string}, example: 'web'}
        - {name: format, in: query, description: '`json` or `csv`.', schema: {type: string}, example: 'json'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The report.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [From, To, Currency, ObservedSince, Total, Rows], properties: {From: {type: string}, To: {type: string}, Currency: {type: string}, ObservedSince: {type: string}, Total: &usageAmounts {type: object, required: [Reads, Writes, GiBHours, InstanceHours, Cost], properties: {Reads: {type: integer}, Writes: {type: integer}, GiBHours: {type: number}, InstanceHours: {type: number}, Cost: {type: number}}}, Rows: {type: array, items: {type: object, required: [Namespace, Deleted, Total], properties: {Namespace: {type: string}, Deleted: {type: boolean}, Total: *usageAmounts , Service: {type: string}, Points: {type: array, items: {type: object, required: [Time, Reads, Writes, GiBHours, InstanceHours, Cost], properties: {Time: {type: string}, Reads: {type: integer}, Writes: {type: integer}, GiBHours: {type: number}, InstanceHours: {type: number}, Cost: {type: number}}}}}}}}}
              examples: {usageRead: {value: {"From":"2017-08-01T00:00:00Z","To":"2017-09-01T00:00:00Z","Currency":"USD","ObservedSince":"","Total":{"Reads":0,"Writes":0,"GiBHours":0,"InstanceHours":0,"Cost":0},"Rows":[]}}}
            text/csv:
              schema: {type: string}
        '400': {$ref: '#/components/responses/BadRequest'}
        '413':
          description: The report is too large.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2702, name: usageRead, target: '/v1/usage?from=2017-08-01&to=2017-09-01', status: 200}

  /v1/usage/settings:
    get:
      tags: [usage]
      operationId: usageSettings
      summary: Read the price list and metering settings.
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The settings.
          headers: *readHeaders
          content:
            application/json:
              schema: &usageSettings {type: object, required: [Currency, Prices, FlushInterval, RetentionDays], properties: {Currency: {type: string}, Prices: {type: object, required: [MillionReads, MillionWrites, GiBMonth, InstanceMonth], properties: {MillionReads: {type: number}, MillionWrites: {type: number}, GiBMonth: {type: number}, InstanceMonth: {type: number}}}, FlushInterval: {type: string}, RetentionDays: {type: integer}}}
              examples: {usageSettings: {value: {"Currency":"USD","Prices":{"MillionReads":0,"MillionWrites":0,"GiBMonth":0,"InstanceMonth":0},"FlushInterval":"5m0s","RetentionDays":400}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2703, name: usageSettings, target: '/v1/usage/settings', status: 200}
    put:
      tags: [usage]
      operationId: usageConfigure
      summary: Update the price list and metering settings.
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
      requestBody:
        content:
          application/json:
            schema: {type: object, properties: {Currency: {type: string}, Prices: {type: object, properties: {MillionReads: {type: number}, MillionWrites: {type: number}, GiBMonth: {type: number}, InstanceMonth: {type: number}}}, FlushInterval: {type: string}, RetentionDays: {type: integer}}}
            examples: {usageConfigure: {value: {"Currency":"EUR"}}}
      responses:
        '200':
          description: The new settings.
          content:
            application/json:
              schema: *usageSettings
              examples: {usageConfigure: {value: {"Currency":"EUR","Prices":{"MillionReads":0,"MillionWrites":0,"GiBMonth":0,"InstanceMonth":0},"FlushInterval":"5m0s","RetentionDays":400}}}
        '400': {$ref: '#/components/responses/BadBody'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2704, name: usageConfigure, target: '/v1/usage/settings', status: 200}

  /v1/usage/budget/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The namespace., schema: {type: string}, example: default}
    put:
      tags: [usage]
      operationId: usageBudgetSet
      summary: Set a namespace's monthly budget.
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
      requestBody:
        content:
          application/json:
            schema: {type: object, required: [Amount], properties: {Amount: {type: number}}}
            examples: {usageBudgetSet: {value: {"Amount":200}}}
      responses:
        '200':
          description: The budget is stored.
          content:
            application/json:
              schema: {type: boolean}
              examples: {usageBudgetSet: {value: true}}
        '400': {$ref: '#/components/responses/BadBody'}
        '404':
          description: The namespace does not exist.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2705, name: usageBudgetSet, target: '/v1/usage/budget/default', status: 200}
    delete:
      tags: [usage]
      operationId: usageBudgetDelete
      summary: Remove a namespace's budget.
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: The budget is removed.
          content:
            application/json:
              schema: {type: boolean}
              examples: {usageBudgetDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: The namespace does not exist.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2711, name: usageBudgetDelete, target: '/v1/usage/budget/default', status: 200}

  /v1/usage/budgets:
    get:
      tags: [usage]
      operationId: usageBudgetList
      summary: List budgets with this month's cost.
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The budgets, by namespace.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {type: object, required: [Namespace, Month, Currency, Amount, Spent, Forecast, State], properties: {Namespace: {type: string}, Month: {type: string}, Currency: {type: string}, Amount: {type: number}, Spent: {type: number}, Forecast: {type: number}, State: {type: string}}}}
              examples: {usageBudgetList: {value: [{"Namespace":"default","Month":"2017-08","Currency":"EUR","Amount":200,"Spent":0,"Forecast":0,"State":"ok"}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2707, name: usageBudgetList, target: '/v1/usage/budgets', status: 200}

  /v1/usage/idle:
    get:
      tags: [usage]
      operationId: usageIdle
      summary: 'List the services, keys and tokens that have not been used for some time.'
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: for, in: query, description: 'The minimum time without use; by default 720h.', schema: {type: string}, example: '24h'}
        - {name: limit, in: query, description: 'The maximum entries of each kind; by default 100.', schema: {type: string}, example: '10'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The idle entries that the token may read.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Namespace, For, ObservedSince, Observed, Services, Keys, Tokens], properties: {Namespace: {type: string}, For: {type: string}, ObservedSince: {type: string}, Observed: {type: boolean}, Services: {type: object, required: [Items, Count], properties: {Items: {type: array, items: {type: object, required: [Name, Instances, LastUsed], properties: {Name: {type: string}, Instances: {type: integer}, LastUsed: {type: string}}}}, Count: {type: integer}}}, Keys: {type: object, required: [Items, Count], properties: {Items: {type: array, items: {type: object, required: [Key, Bytes, LastUsed], properties: {Key: {type: string}, Bytes: {type: integer}, LastUsed: {type: string}}}}, Count: {type: integer}}}, Tokens: {type: object, required: [Items, Count], properties: {Items: {type: array, items: {type: object, required: [AccessorID, Description, LastUsed], properties: {AccessorID: {type: string}, Description: {type: string}, LastUsed: {type: string}}}}, Count: {type: integer}}}}}
              examples: {usageIdle: {value: {"Namespace":"default","For":"720h0m0s","ObservedSince":"","Observed":false,"Services":{"Items":[],"Count":0},"Keys":{"Items":[],"Count":0},"Tokens":{"Items":[],"Count":0}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2708, name: usageIdle, target: '/v1/usage/idle', status: 200}

  /v1/segments:
    get:
      tags: [segment]
      operationId: segmentList
      summary: List network segments.
      x-permission: operator:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The segments, by name.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Segment'}}
              examples: {segmentList: {value: [{"Name":"web","Description":"","CIDRs":["10.1.0.0/16"],"Discover":["db"],"CreateIndex":40,"ModifyIndex":40}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2802, name: segmentList, target: '/v1/segments', status: 200}

  /v1/namespace:
    put:
      tags: [namespace]
      operationId: namespaceCreate
      summary: Create a namespace.
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Namespace'}
            examples: {namespaceCreate: {value: {"Name":"payments","Quota":{"Keys":10000}}}}
      responses:
        '200':
          description: The namespace.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Namespace'}
              examples: {namespaceCreate: {value: {"Name":"payments","Description":"","ACLs":{"PolicyDefaults":[],"RoleDefaults":[]},"Meta":null,"Quota":{"Keys":10000,"Bytes":0,"Instances":0,"Sessions":0,"Watches":0,"RequestsPerSecond":0,"Burst":0},"Suspended":false,"CreateIndex":34,"ModifyIndex":34}}}
        '400': {$ref: '#/components/responses/BadBody'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2200, name: namespaceCreate, target: '/v1/namespace', status: 200}

  /v1/namespace/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The name of the namespace., schema: {type: string}, example: payments}
    get:
      tags: [namespace]
      operationId: namespaceRead
      summary: Read a namespace.
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The namespace.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Namespace'}
              examples: {namespaceRead: {value: {"Name":"payments","Description":"Payments team","ACLs":{"PolicyDefaults":[],"RoleDefaults":[]},"Meta":null,"Quota":{"Keys":10000,"Bytes":0,"Instances":0,"Sessions":0,"Watches":0,"RequestsPerSecond":0,"Burst":0},"Suspended":false,"CreateIndex":34,"ModifyIndex":35}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: The namespace does not exist, or the token has no permissions in it.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2202, name: namespaceRead, target: '/v1/namespace/payments', status: 200}
    put:
      tags: [namespace]
      operationId: namespaceUpdate
      summary: 'Update a namespace, its quotas or its suspension.'
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Namespace'}
            examples: {namespaceUpdate: {value: {"Description":"Payments team"}}}
      responses:
        '200':
          description: The namespace.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Namespace'}
              examples: {namespaceUpdate: {value: {"Name":"payments","Description":"Payments team","ACLs":{"PolicyDefaults":[],"RoleDefaults":[]},"Meta":null,"Quota":{"Keys":10000,"Bytes":0,"Instances":0,"Sessions":0,"Watches":0,"RequestsPerSecond":0,"Burst":0},"Suspended":false,"CreateIndex":34,"ModifyIndex":35}}}
        '400': {$ref: '#/components/responses/BadBody'}
        '404':
          description: The namespace does not exist, or the token has no permissions in it.
          content:
            text/plain:
              schema: {type: string}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2201, name: namespaceUpdate, target: '/v1/namespace/payments', status: 200}
    delete:
      tags: [namespace]
      operationId: namespaceDelete
      summary: Delete a namespace and everything in it.
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: The namespace does not exist any more.
          content:
            application/json:
              schema: {type: boolean}
              examples: {namespaceDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2205, name: namespaceDelete, target: '/v1/namespace/payments', status: 200}

  /v1/namespace/{name}/usage:
    parameters:
      - {name: name, in: path, required: true, description: The name of the namespace., schema: {type: string}, example: payments}
    get:
      tags: [namespace]
      operationId: namespaceUsage
      summary: 'Read what a namespace stores, and its quotas.'
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The use in this datacenter.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Keys, Instances, Sessions, Quota], properties: {Keys: {type: integer}, Bytes: {type: integer}, Instances: {type: integer}, Sessions: {type: integer}, Quota: {type: object, additionalProperties: {type: integer}}}}
              examples: {namespaceUsage: {value: {"Keys":0,"Bytes":0,"Instances":0,"Sessions":0,"Quota":{"Keys":10000,"Bytes":0,"Instances":0,"Sessions":0,"Watches":0,"RequestsPerSecond":0,"Burst":0}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: The namespace does not exist, or the token has no permissions in it.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2203, name: namespaceUsage, target: '/v1/namespace/payments/usage', status: 200}

  /v1/namespaces:
    get:
      tags: [namespace]
      operationId: namespaceList
      summary: List the namespaces in which the token has permissions.
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The default namespace, and then the others by name.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Namespace'}}
              examples: {namespaceList: {value: [{"Name":"default","Description":"Builtin Default Namespace","ACLs":{"PolicyDefaults":[],"RoleDefaults":[]},"Meta":null,"Quota":{"Keys":0,"Bytes":0,"Instances":0,"Sessions":0,"Watches":0,"RequestsPerSecond":0,"Burst":0},"Suspended":false,"CreateIndex":1,"ModifyIndex":1},{"Name":"payments","Description":"Payments team","ACLs":{"PolicyDefaults":[],"RoleDefaults":[]},"Meta":null,"Quota":{"Keys":10000,"Bytes":0,"Instances":0,"Sessions":0,"Watches":0,"RequestsPerSecond":0,"Burst":0},"Suspended":false,"CreateIndex":34,"ModifyIndex":35}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2204, name: namespaceList, target: '/v1/namespaces', status: 200}

  /v1/peering/token:
    post:
      tags: [peering]
      operationId: peeringGenerateToken
      summary: 'Create a peering, and a token with which another cluster establishes it.'
      x-permission: peering:write
      parameters:
        - $ref: '#/components/parameters/dc'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [PeerName]
              properties:
                PeerName: {type: string}
                Meta: {type: object, additionalProperties: {type: string}}
                ServerExternalAddresses: {type: array, items: {type: string}}
                TTL: {type: string, description: 'How long the token can be used: 168h by default, and at most 8760h.'}
      responses:
        '200':
          description: The token, which can be used once. The header `Konsul-Warning` is set if the server port does not verify its clients.
          content:
            application/json:
              schema:
                type: object
                required: [PeeringToken]
                properties:
                  PeeringToken: {type: string}
        '400': {$ref: '#/components/responses/BadBody'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_peering.py
  /v1/peering/establish:
    post:
      tags: [peering]
      operationId: peeringEstablish
      summary: Establish a peering with another cluster's token.
      x-permission: peering:write
      parameters:
        - $ref: '#/components/parameters/dc'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [PeerName, PeeringToken]
              properties:
                PeerName: {type: string}
                PeeringToken: {type: string}
                Meta: {type: object, additionalProperties: {type: string}}
      responses:
        '200':
          description: The peer has accepted the token.
          content:
            application/json:
              schema: {type: object}
        '400': {$ref: '#/components/responses/BadBody'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_peering.py
  /v1/peering/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The name of the peer., schema: {type: string}, example: east}
    get:
      tags: [peering]
      operationId: peeringRead
      summary: Read a cluster peering.
      x-permission: peering:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The peering.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Peering'}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: There is no such peering.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_peering.py
    delete:
      tags: [peering]
      operationId: peeringDelete
      summary: Delete a cluster peering and its imported services.
      x-permission: peering:write
      parameters:
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: The peering does not exist any more.
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4500, name: deleted, target: '/v1/peering/east', status: 200}
  /v1/peerings:
    get:
      tags: [peering]
      operationId: peeringList
      summary: List cluster peerings.
      x-permission: peering:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The peerings by name.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Peering'}}
              examples: {peeringList: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4501, name: peeringList, target: '/v1/peerings', status: 200}
  /v1/exported-services:
    get:
      tags: [peering]
      operationId: exportedServices
      summary: List the exported services and the peers that may import them.
      x-permission: mesh:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The exports without wildcards.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  required: [Service, Consumers]
                  properties:
                    Service: {type: string}
                    Namespace: {type: string}
                    Consumers:
                      type: object
                      properties:
                        Peers: {type: array, items: {type: string}}
              examples: {exportedServices: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4502, name: exportedServices, target: '/v1/exported-services', status: 200}
  /v1/mesh/peers:
    get:
      tags: [peering]
      operationId: meshPeers
      summary: List the trust bundles and imported services of cluster peers.
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The peers whose trust bundle is accepted.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  required: [Name, TrustDomain, Datacenter, RootPEMs, Imported]
                  properties:
                    Name: {type: string}
                    TrustDomain: {type: string}
                    Datacenter: {type: string}
                    RootPEMs: {type: array, items: {type: string}}
                    Disconnected: {type: boolean, description: The health of its imports is not known.}
                    Imported:
                      type: array
                      items:
                        type: object
                        properties:
                          Name: {type: string}
                          Namespace: {type: string}
                          Protocol: {type: string}
                          InMesh: {type: boolean}
                          Routed: {type: boolean, description: 'The peer has a router, splitter or resolver for it.'}
              examples: {meshPeers: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4503, name: meshPeers, target: '/v1/mesh/peers', status: 200}
  /v1/segment/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The name of the segment., schema: {type: string}, example: web}
    get:
      tags: [segment]
      operationId: segmentRead
      summary: Read a network segment.
      x-permission: operator:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The segment.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Segment'}
              examples: {segmentRead: {value: {"Name":"web","Description":"","CIDRs":["10.1.0.0/16"],"Discover":["db"],"CreateIndex":40,"ModifyIndex":40}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: The segment is not defined.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2803, name: segmentRead, target: '/v1/segment/web', status: 200}
    put:
      tags: [segment]
      operationId: segmentWrite
      summary: Create or replace a network segment.
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Segment'}
            examples: {segmentWrite: {value: {"CIDRs":["10.1.0.0/16"],"Discover":["db"]}}}
      responses:
        '200':
          description: The segment is stored.
          content:
            application/json:
              schema: {type: boolean}
              examples: {segmentWrite: {value: true}}
        '400': {$ref: '#/components/responses/BadBody'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2800, name: segmentWrite, target: '/v1/segment/web', status: 200}
    delete:
      tags: [segment]
      operationId: segmentDelete
      summary: Delete a network segment.
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: The segment is not defined any more.
          content:
            application/json:
              schema: {type: boolean}
              examples: {segmentDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2810, name: segmentDelete, target: '/v1/segment/web', status: 200}

  /v1/timeline/{service}:
    parameters:
      - {name: service, in: path, required: true, description: 'The name of the service, or `*` for the whole namespace.', schema: {type: string}, example: web}
    get:
      tags: [timeline]
      operationId: timelineRead
      summary: 'List the changes around a service, and rank the causes of its last failure.'
      x-permission: service:read
      description: '`*` returns all changes of the namespace, with an empty `Service`, no failure (`Failure.Index` is 0) and no `Causes`. It returns 400 with `at`, or for a caller that network segments restrict.'
      parameters:
        - {name: since, in: query, description: 'How far to look back; 24h by default.', schema: {type: string}, example: 1h}
        - {name: limit, in: query, description: 'The number of changes; 100 by default.', schema: {type: integer, minimum: 1, maximum: 1000}, example: 10}
        - {name: at, in: query, description: 'Rank the changes up to this index, or `now`.', schema: {type: string}, example: now}
        - {name: kind, in: query, description: 'List only changes of this kind.', schema: {type: string}, example: kv}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Timeline'}
              examples: {timelineRead: {value: {"Service":"web","Instances":0,"Healthy":0,"Dependencies":[],"Prefixes":["config/web/","service/web/","web/"],"Failure":{"Index":26,"Time":"2017-08-08T02:55:10Z","Summary":"web on w1 was deregistered","Detail":"","Ongoing":true},"Causes":[{"Index":26,"Time":"2017-08-08T02:55:10Z","Kind":"registration","Service":"web","Summary":"web on w1 was deregistered","Detail":"","Undo":"","Hint":"","Why":"under 1s before the failure"}],"Changes":[{"Index":26,"Time":"2017-08-08T02:55:10Z","Kind":"registration","Service":"web","Summary":"web on w1 was deregistered","Detail":"","Undo":"","Hint":""}],"Truncated":true}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4000, name: timelineRead, target: '/v1/timeline/web?limit=1', status: 200}

  /v1/config-history/{entry}:
    parameters:
      - {name: entry, in: path, required: true, description: KIND/NAME., schema: {type: string}, example: service-defaults/web}
    get:
      tags: [timeline]
      operationId: configHistory
      summary: 'List the changes of a config entry, newest first.'
      x-permission: per-kind
      parameters:
        - {name: limit, in: query, description: 'The number of changes; 100 by default.', schema: {type: integer, minimum: 1, maximum: 1000}, example: 10}
        - {name: at, in: query, description: 'Leave out changes after this index.', schema: {type: integer, format: uint64, minimum: 0}, example: 100}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {type: object, required: [Index, Time, Summary, Detail, Before], properties: {Time: {type: string}, Summary: {type: string}, Detail: {type: string}, Index: {type: integer, format: uint64}, Before: {type: [object, 'null']}}}}
              examples: {configHistory: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4001, name: configHistory, target: '/v1/config-history/service-defaults/web', status: 200}

  /v1/alerts:
    get:
      tags: [alert]
      operationId: alertList
      summary: List firing alerts.
      x-permission: service:read
      parameters:
        - {name: all, in: query, description: 'Include alerts that were resolved in the last day.', schema: {type: boolean}, example: true}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Alert'}}
              examples: {alertList: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4002, name: alertList, target: '/v1/alerts', status: 200}

  /v1/alert/retire/{service}:
    parameters:
      - {name: service, in: path, required: true, description: The name of the service., schema: {type: string}, example: web}
    put:
      tags: [alert]
      operationId: alertRetire
      summary: Resolve the alerts of a service that was deregistered on purpose.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: True. The leader resolves the alerts when it next evaluates the rules.
          content:
            application/json:
              schema: {type: boolean}
              examples: {alertRetire: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: No such service has vanished.
          content:
            text/plain:
              schema: {type: string}
              examples: {alertRetireUnknown: {value: 'No service "billing" has vanished from this namespace'}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4003, name: alertRetireUnknown, target: '/v1/alert/retire/billing', status: 404}
        - {step: 4600, name: alertRetire, target: '/v1/alert/retire/web', status: 200}

  /v1/alert/rules:
    get:
      tags: [alert]
      operationId: alertRuleList
      summary: List alert rules.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/AlertRule'}}
              examples: {alertRuleList: {value: [{"Name":"anomaly","Type":"anomaly","Service":"","Threshold":1,"For":"0s","Severity":"warning","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"certificate-expiring","Type":"certificate-expiry","Service":"","Threshold":7,"For":"1m","Severity":"warning","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"destination-failing","Type":"destination","Service":"","Threshold":3,"For":"0s","Severity":"warning","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"multiple-primaries","Type":"multiple-primaries","Service":"","Threshold":2,"For":"30s","Severity":"critical","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"no-primary","Type":"no-primary","Service":"","Threshold":1,"For":"1m","Severity":"critical","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"proxy-rejection","Type":"proxy-rejection","Service":"","Threshold":1,"For":"10s","Severity":"critical","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"remediation","Type":"remediation","Service":"","Threshold":1,"For":"0s","Severity":"warning","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"replica-lag","Type":"replica-lag","Service":"","Threshold":1,"For":"1m","Severity":"warning","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"replication-lag","Type":"replication-lag","Service":"","Threshold":60,"For":"1m","Severity":"warning","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"server-down","Type":"healthy-percent","Service":"consul","Threshold":100,"For":"2m","Severity":"critical","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"service-down","Type":"healthy-instances","Service":"","Threshold":1,"For":"30s","Severity":"critical","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"service-flapping","Type":"flapping","Service":"","Threshold":5,"For":"30s","Severity":"warning","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"service-vanished","Type":"vanished","Service":"","Threshold":60,"For":"2m","Severity":"warning","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"stale-results","Type":"stale-results","Service":"","Threshold":1,"For":"1m","Severity":"warning","Description":"","Disabled":false,"CreateIndex":0,"ModifyIndex":0},{"Name":"web-capacity","Type":"healthy-instances","Service":"web","Threshold":2,"For":"30s","Severity":"critical","Description":"","Disabled":false,"CreateIndex":50,"ModifyIndex":50}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4011, name: alertRuleList, target: '/v1/alert/rules', status: 200}

  /v1/alert/rule/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The name of the rule., schema: {type: string}, example: web-capacity}
    get:
      tags: [alert]
      operationId: alertRuleRead
      summary: Read an alert rule.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AlertRule'}
              examples: {alertRuleRead: {value: {"Name":"web-capacity","Type":"healthy-instances","Service":"web","Threshold":2,"For":"30s","Severity":"critical","Description":"","Disabled":false,"CreateIndex":50,"ModifyIndex":50}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: The rule is not defined.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4012, name: alertRuleRead, target: '/v1/alert/rule/web-capacity', status: 200}
    put:
      tags: [alert]
      operationId: alertRuleWrite
      summary: Create or replace an alert rule.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AlertRule'}
            examples: {alertRuleWrite: {value: {"Type":"healthy-instances","Service":"web","Threshold":2}}}
      responses:
        '200':
          description: False if `cas` did not match.
          content:
            application/json:
              schema: {type: boolean}
              examples: {alertRuleWrite: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4010, name: alertRuleWrite, target: '/v1/alert/rule/web-capacity', status: 200}
    delete:
      tags: [alert]
      operationId: alertRuleDelete
      summary: Delete an alert rule.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if `cas` did not match.
          content:
            application/json:
              schema: {type: boolean}
              examples: {alertRuleDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4013, name: alertRuleDelete, target: '/v1/alert/rule/web-capacity', status: 200}

  /v1/alert/silences:
    get:
      tags: [alert]
      operationId: alertSilenceList
      summary: List active silences.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/AlertSilence'}}
              examples: {alertSilenceList: {value: [{"Name":"migration","Rule":"","Service":"web","Comment":"","EndsAt":"2017-08-08T04:55:10Z","CreateIndex":52,"ModifyIndex":52}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4021, name: alertSilenceList, target: '/v1/alert/silences', status: 200}

  /v1/alert/silence/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The name of the silence., schema: {type: string}, example: migration}
    put:
      tags: [alert]
      operationId: alertSilenceWrite
      summary: Create or replace a silence.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {type: object, required: [Duration], properties: {Rule: {type: string}, Service: {type: string}, Comment: {type: string}, Duration: {type: string}}}
            examples: {alertSilenceWrite: {value: {"Service":"web","Duration":"2h"}}}
      responses:
        '200':
          description: False if `cas` did not match.
          content:
            application/json:
              schema: {type: boolean}
              examples: {alertSilenceWrite: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4020, name: alertSilenceWrite, target: '/v1/alert/silence/migration', status: 200}
    delete:
      tags: [alert]
      operationId: alertSilenceDelete
      summary: Delete a silence.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if `cas` did not match.
          content:
            application/json:
              schema: {type: boolean}
              examples: {alertSilenceDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4023, name: alertSilenceDelete, target: '/v1/alert/silence/migration', status: 200}

  /v1/alert/destinations:
    get:
      tags: [alert]
      operationId: alertDestinationList
      summary: List alert destinations.
      x-permission: operator:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/AlertDestination'}}
              examples: {alertDestinationList: {value: [{"Name":"main","Type":"alertmanager","Host":"127.0.0.1:9093","Namespaces":[],"Services":[],"MinSeverity":"warning","GroupWait":"5s","Heartbeat":"0s","Pending":0,"Error":"","CreateIndex":54,"ModifyIndex":54}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4031, name: alertDestinationList, target: '/v1/alert/destinations', status: 200}

  /v1/alert/destination/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The name of the destination., schema: {type: string}, example: main}
    put:
      tags: [alert]
      operationId: alertDestinationWrite
      summary: Create or replace an alert destination.
      x-permission: operator:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
      requestBody:
        content:
          application/json:
            schema: {type: object, required: [Type, URL], properties: {Type: {type: string}, URL: {type: string}, Secret: {type: string}, CACert: {type: string}, MinSeverity: {type: string}, GroupWait: {type: string}, Heartbeat: {type: string}, Namespaces: {type: array, items: {type: string}}, Services: {type: array, items: {type: string}}}}
            examples: {alertDestinationWrite: {value: {"Type":"alertmanager","URL":"http://127.0.0.1:9093"}}}
      responses:
        '200':
          description: False if `cas` did not match.
          content:
            application/json:
              schema: {type: boolean}
              examples: {alertDestinationWrite: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4030, name: alertDestinationWrite, target: '/v1/alert/destination/main', status: 200}
    delete:
      tags: [alert]
      operationId: alertDestinationDelete
      summary: Delete an alert destination.
      x-permission: operator:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: False if `cas` did not match.
          content:
            application/json:
              schema: {type: boolean}
              examples: {alertDestinationDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4033, name: alertDestinationDelete, target: '/v1/alert/destination/main', status: 200}

  /v1/anomaly/series:
    get:
      tags: [anomaly]
      operationId: anomalySeriesList
      summary: List the watched series.
      x-permission: service:read
      parameters:
        - {name: service, in: query, description: 'Only those of this service.', schema: {type: string}, example: web}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/AnomalySeries'}}
              examples: {anomalySeriesList: {value: [{"Service":"cart","Metric":"lookups","Learning":true,"Time":"2017-08-08T02:55:00Z","Value":12.5}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4103, name: anomalySeriesList, target: '/v1/anomaly/series', status: 200}

  /v1/anomaly/history/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The service., schema: {type: string}, example: 'web'}
    get:
      tags: [anomaly]
      operationId: anomalyHistory
      summary: Read a series of a service.
      x-permission: service:read
      parameters:
        - {name: metric, in: query, description: 'The name of the series.', schema: {type: string}, example: lookups}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AnomalySeries'}
              examples: {anomalyHistory: {value: {"Service":"cart","Metric":"lookups","Learning":true,"Time":"2017-08-08T02:55:00Z","Value":12.5,"Recent":{"Start":"2017-08-08T02:55:00Z","StepSeconds":60,"Values":[12.5]},"Hourly":{"Start":"2017-08-08T02:00:00Z","StepSeconds":3600,"Values":[12.5]}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: It does not exist.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4104, name: anomalyHistory, target: '/v1/anomaly/history/cart?metric=lookups', status: 200}

  /v1/capacity/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The service., schema: {type: string}, example: 'web'}
    get:
      tags: [anomaly]
      operationId: capacityRead
      summary: 'Forecast a service''s load, and recommend a replica count.'
      x-permission: service:read
      parameters:
        - {name: metric, in: query, description: 'The name of the series.', schema: {type: string}, example: lookups}
        - {name: horizon, in: query, description: 'Whole hours, up to 168h.', schema: {type: string}, example: 24h}
        - {name: per-instance, in: query, description: 'The load that one instance can take.', schema: {type: integer, format: uint64, minimum: 0}, example: 100}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Capacity'}
              examples: {capacityRead: {value: {"Service":"cart","Metric":"lookups","Status":"too-little-history","Note":"Too little history for a forecast: 0 of 72 hours","Instances":1,"PerInstance":5,"Replicas":3,"Load":12.5,"Peak":12.5,"BacktestError":null,"YesterdayError":null,"LastWeekError":null,"Forecast":[]}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: It does not exist.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4105, name: capacityRead, target: '/v1/capacity/cart?per-instance=5', status: 200}

  /v1/anomalies:
    get:
      tags: [anomaly]
      operationId: anomalyList
      summary: List open anomalies.
      x-permission: service:read
      parameters:
        - {name: service, in: query, description: 'Only those of this service.', schema: {type: string}, example: web}
        - {name: all, in: query, description: 'Include anomalies that have ended.', schema: {type: boolean}, example: true}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Anomaly'}}
              examples: {anomalyList: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4106, name: anomalyList, target: '/v1/anomalies', status: 200}

  /v1/anomaly/watches:
    get:
      tags: [anomaly]
      operationId: anomalyWatchList
      summary: List anomaly watches.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/AnomalyWatch'}}
              examples: {anomalyWatchList: {value: [{"Name":"web","Service":"web","Interval":"1m","Source":"","Query":"","PerInstance":0,"MinReplicas":1,"MaxReplicas":1000000,"CreateIndex":56,"ModifyIndex":56}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4101, name: anomalyWatchList, target: '/v1/anomaly/watches', status: 200}

  /v1/anomaly/watch/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The watch., schema: {type: string}, example: 'web'}
    get:
      tags: [anomaly]
      operationId: anomalyWatchRead
      summary: Read an anomaly watch.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AnomalyWatch'}
              examples: {anomalyWatchRead: {value: {"Name":"web","Service":"web","Interval":"1m","Source":"","Query":"","PerInstance":0,"MinReplicas":1,"MaxReplicas":1000000,"CreateIndex":56,"ModifyIndex":56}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: It does not exist.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4102, name: anomalyWatchRead, target: '/v1/anomaly/watch/web', status: 200}
    put:
      tags: [anomaly]
      operationId: anomalyWatchWrite
      summary: Create or replace an anomaly watch.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AnomalyWatch'}
            examples: {anomalyWatchWrite: {value: {"Service":"web"}}}
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {anomalyWatchWrite: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4100, name: anomalyWatchWrite, target: '/v1/anomaly/watch/web', status: 200}
    delete:
      tags: [anomaly]
      operationId: anomalyWatchDelete
      summary: Delete an anomaly watch and its series.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {anomalyWatchDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4107, name: anomalyWatchDelete, target: '/v1/anomaly/watch/web', status: 200}

  /v1/remediation/policies:
    get:
      tags: [remediation]
      operationId: remediationPolicyList
      summary: List remediation policies.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/RemediationPolicy'}}
              examples: {remediationPolicyList: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4112, name: remediationPolicyList, target: '/v1/remediation/policies', status: 200}

  /v1/remediation/policy/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The policy., schema: {type: string}, example: 'undo'}
    get:
      tags: [remediation]
      operationId: remediationPolicyRead
      summary: Read a remediation policy.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RemediationPolicy'}
              examples: {remediationPolicyRead: {value: {"Name":"undo","Service":"web","Rule":"service-down","Metric":"","Steps":[{"Action":"rollback"},{"Action":"verify"}],"DryRun":true,"Token":"","Within":"5m","Cooldown":"10m","MaxInstances":1,"MaxFailures":3,"CreateIndex":60,"ModifyIndex":60}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: It does not exist.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4109, name: remediationPolicyRead, target: '/v1/remediation/policy/undo', status: 200}
    put:
      tags: [remediation]
      operationId: remediationPolicyWrite
      summary: Create or replace a remediation policy.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RemediationPolicy'}
            examples: {remediationPolicyWrite: {value: {"Service":"web","Steps":[{"Action":"rollback"},{"Action":"verify"}]}}}
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {remediationPolicyWrite: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4108, name: remediationPolicyWrite, target: '/v1/remediation/policy/undo', status: 200}
    delete:
      tags: [remediation]
      operationId: remediationPolicyDelete
      summary: Delete a remediation policy.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {remediationPolicyDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4111, name: remediationPolicyDelete, target: '/v1/remediation/policy/undo', status: 200}

  /v1/remediation/reset/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The policy., schema: {type: string}, example: 'undo'}
    put:
      tags: [remediation]
      operationId: remediationPolicyReset
      summary: 'Close a policy''s circuit breaker, and end its cooldown.'
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {remediationPolicyReset: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: It does not exist.
          content:
            text/plain:
              schema: {type: string}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4110, name: remediationPolicyReset, target: '/v1/remediation/reset/undo', status: 200}

  /v1/remediation/runs:
    get:
      tags: [remediation]
      operationId: remediationRunList
      summary: List remediation runs.
      x-permission: service:read
      parameters:
        - {name: service, in: query, description: 'Only those of this service.', schema: {type: string}, example: web}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/RemediationRun'}}
              examples: {remediationRunList: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4113, name: remediationRunList, target: '/v1/remediation/runs', status: 200}

  /v1/remediation/run/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The run., schema: {type: string}, example: '7'}
    get:
      tags: [remediation]
      operationId: remediationRunRead
      summary: Read a remediation run.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RemediationRun'}
              examples: {remediationRunRead: {value: {"ID":63,"Policy":"","Service":"cart","Status":"waiting","Reason":"started by hand","Trigger":"1502160910000000000-85f3ab8cfd8bc5a9","Token":"","Steps":[{"Action":"approval"},{"Action":"verify"}],"Instances":[],"Cause":"","Change":0,"Keys":[],"Entry":"","Events":[{"Step":0,"Status":"running","Message":"","Time":"2017-08-08T02:55:10Z","Index":63},{"Step":1,"Status":"started","Message":"","Time":"2017-08-08T02:55:10Z","Index":64}],"CreateIndex":63,"ModifyIndex":64}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: It does not exist.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4116, name: remediationRunRead, target: '/v1/remediation/run/63', status: 200}

  /v1/remediation/preview:
    put:
      tags: [remediation]
      operationId: remediationPreview
      summary: Plan a manual run.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RemediationRequest'}
            examples: {remediationPreview: {value: {"Service":"cart","Steps":[{"Action":"approval"},{"Action":"verify"}]}}}
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RemediationRun'}
              examples: {remediationPreview: {value: {"ID":0,"Policy":"","Service":"cart","Status":"dry-run","Reason":"started by hand","Trigger":"1502160910000000000-85f3ab8cfd8bc5a9","Token":"","Steps":[{"Action":"approval"},{"Action":"verify"}],"Instances":[],"Cause":"","Change":0,"Keys":[],"Entry":"","Events":[],"CreateIndex":0,"ModifyIndex":0}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4114, name: remediationPreview, target: '/v1/remediation/preview', status: 200}

  /v1/remediation/start:
    put:
      tags: [remediation]
      operationId: remediationStart
      summary: Start a run as it was previewed.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RemediationRequest'}
            examples: {remediationStart: {value: {"Service":"cart","Steps":[{"Action":"approval"},{"Action":"verify"}],"Trigger":"1502160910000000000-85f3ab8cfd8bc5a9"}}}
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RemediationRun'}
              examples: {remediationStart: {value: {"ID":63,"Policy":"","Service":"cart","Status":"running","Reason":"started by hand","Trigger":"1502160910000000000-85f3ab8cfd8bc5a9","Token":"","Steps":[{"Action":"approval"},{"Action":"verify"}],"Instances":[],"Cause":"","Change":0,"Keys":[],"Entry":"","Events":[],"CreateIndex":0,"ModifyIndex":0}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4115, name: remediationStart, target: '/v1/remediation/start', status: 200}

  /v1/remediation/approve/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The run., schema: {type: string}, example: '7'}
    put:
      tags: [remediation]
      operationId: remediationApprove
      summary: Approve a waiting run.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {remediationApprove: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: It does not exist.
          content:
            text/plain:
              schema: {type: string}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4117, name: remediationApprove, target: '/v1/remediation/approve/63', status: 200}

  /v1/remediation/cancel/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The run., schema: {type: string}, example: '7'}
    put:
      tags: [remediation]
      operationId: remediationCancel
      summary: Stop a run.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {remediationCancel: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: It does not exist.
          content:
            text/plain:
              schema: {type: string}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4118, name: remediationCancel, target: '/v1/remediation/cancel/63', status: 200}

  /v1/remediation/actions:
    get:
      tags: [remediation]
      operationId: remediationActionList
      summary: List the actions that steps can take.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {type: object, properties: {Action: {type: string}, For: {type: string}, Description: {type: string}}}}
              examples: {remediationActionList: {value: [{"Action":"maintenance","For":"10s","Description":"Put the instances into maintenance until the run ends, and wait For"},{"Action":"weight","For":"10s","Description":"Lower the instances' weight to Weight until the run ends, and wait For"},{"Action":"rollback","For":"","Description":"Roll back the keys or the config entry that most likely caused the failure"},{"Action":"restart","For":"1m","Description":"Run the agent's restart command for each instance, within For"},{"Action":"call","For":"","Description":"Call the webhook or gRPC method of Destination"},{"Action":"approval","For":"1h","Description":"Wait at most For for approval"},{"Action":"verify","For":"1m","Description":"Wait at most For until the service is healthy; otherwise undo the steps"}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4119, name: remediationActionList, target: '/v1/remediation/actions', status: 200}

  /v1/remediation/status:
    get:
      tags: [remediation]
      operationId: remediationStatus
      summary: Show whether automation is stopped.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, properties: {Stopped: {type: boolean}, Reason: {type: string}}}
              examples: {remediationStatus: {value: {"Stopped":true,"Reason":"Stopped at 2017-08-08T02:55:10Z"}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4123, name: remediationStatus, target: '/v1/remediation/status', status: 200}

  /v1/remediation/restart/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The service., schema: {type: string}, example: 'web'}
    get:
      tags: [remediation]
      operationId: remediationRestartList
      summary: List the restarts of a service that await an agent.
      x-permission: service:write
      parameters:
        - {name: node, in: query, description: 'The agent.', schema: {type: string}, example: a1}
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {type: object, properties: {Run: {type: integer, format: uint64, minimum: 0}, Step: {type: integer, format: uint64, minimum: 0}, Instance: {type: string}, Timeout: {type: string}}}}
              examples: {remediationRestartList: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4120, name: remediationRestartList, target: '/v1/remediation/restart/web', status: 200}
    put:
      tags: [remediation]
      operationId: remediationRestartReport
      summary: 'Claim a restart, or report its result.'
      x-permission: service:write
      parameters:
        - {name: run, in: query, description: 'The ID of the run.', schema: {type: integer, format: uint64, minimum: 0}, example: 7}
        - {name: step, in: query, description: 'The step, from 1.', schema: {type: integer, format: uint64, minimum: 0}, example: 1}
        - {name: status, in: query, description: 'claimed, done or failed.', schema: {type: string}, example: claimed}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {remediationRestartReport: {value: false}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: It does not exist.
          content:
            text/plain:
              schema: {type: string}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4121, name: remediationRestartReport, target: '/v1/remediation/restart/cart?run=63&step=1&status=claimed', status: 200}

  /v1/remediation/stop:
    put:
      tags: [remediation]
      operationId: remediationStop
      summary: Stop all remediation in the datacenter.
      x-permission: operator:write
      parameters:
        - {name: reason, in: query, description: 'For other operators.', schema: {type: string}, example: drill}
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {remediationStop: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4122, name: remediationStop, target: '/v1/remediation/stop', status: 200}

  /v1/remediation/resume:
    put:
      tags: [remediation]
      operationId: remediationResume
      summary: Allow remediation again.
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {remediationResume: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4124, name: remediationResume, target: '/v1/remediation/resume', status: 200}

  /v1/segments/check:
    get:
      tags: [segment]
      operationId: segmentCheck
      summary: Test whether one network segment may discover another.
      x-permission: operator:read
      parameters:
        - {name: from, in: query, required: true, description: 'The segment of the client.', schema: {type: string}, example: web}
        - {name: to, in: query, required: true, description: 'The segment of the node or service.', schema: {type: string}, example: db}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The decision.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [From, To, Allowed, Reason], properties: {From: {type: string}, To: {type: string}, Allowed: {type: boolean}, Reason: {type: string}}}
              examples: {segmentCheck: {value: {"From":"web","To":"db","Allowed":true,"Reason":"the Discover list of web contains db"}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2804, name: segmentCheck, target: '/v1/segments/check?from=web&to=db', status: 200}

  /v1/segments/self:
    get:
      tags: [segment]
      operationId: segmentSelf
      summary: Show the caller's network segment and the segments that it may discover.
      x-permission: any token
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The caller's segment.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Segment, Source, Restricted, Discover], properties: {Segment: {type: string}, Source: {type: string, enum: [cidr, node, unassigned]}, Restricted: {type: boolean}, Discover: {type: array, items: {type: string}}}}
              examples: {segmentSelf: {value: {"Segment":"default","Source":"node","Restricted":true,"Discover":["default"]}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2805, name: segmentSelf, target: '/v1/segments/self', status: 200}

  /v1/segments/members:
    get:
      tags: [segment]
      operationId: segmentMembers
      summary: Count the nodes and service instances in each network segment.
      x-permission: operator:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The counts for all namespaces, by name.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {type: object, required: [Name, Defined, Nodes, Instances], properties: {Name: {type: string}, Defined: {type: boolean}, Nodes: {type: integer}, Instances: {type: integer}}}}
              examples: {segmentMembers: {value: [{"Name":"default","Defined":false,"Nodes":2,"Instances":1},{"Name":"web","Defined":true,"Nodes":0,"Instances":0}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2806, name: segmentMembers, target: '/v1/segments/members', status: 200}

  /v1/segments/nftables:
    get:
      tags: [segment]
      operationId: segmentNftables
      summary: Generate nftables rules that enforce the network segments on service ports.
      x-permission: operator:read
      parameters:
        - {name: node, in: query, description: 'Protect the services of this node.', schema: {type: string}, example: ''}
        - {name: segment, in: query, description: 'Or those of this segment.', schema: {type: string}, example: web}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: A script for `nft -f`.
          headers: *readHeaders
          content:
            text/plain:
              schema: {type: string}
              examples: {segmentNftables: {value: "# Generated by Konsul from the network segments.\ntable inet konsul_segments\ndelete table inet konsul_segments\ntable inet konsul_segments {\n}\n"}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: There is no such node or segment.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 2807, name: segmentNftables, target: '/v1/segments/nftables?segment=web', status: 200}

  /v1/operator/usage:
    get:
      tags: [operator]
      operationId: operatorUsage
      summary: 'Count nodes, services and service instances.'
      x-permission: operator:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: Counts by datacenter.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: object
                required: [Usage]
                properties:
                  Index: {type: integer}
                  KnownLeader: {type: boolean}
                  Usage:
                    type: object
                    additionalProperties:
                      type: object
                      properties:
                        Nodes: {type: integer}
                        Services: {type: integer}
                        ServiceInstances: {type: integer}
                        ConnectServiceInstances: {type: object, additionalProperties: {type: integer}}
                        BillableServiceInstances: {type: integer, description: Excludes proxies and the servers' own service.}
              examples:
                usage:
                  value: {"Index":25,"KnownLeader":true,"Usage":{"dc1":{"Nodes":1,"Services":1,"ServiceInstances":1,"ConnectServiceInstances":{"api-gateway":0,"connect-native":0,"connect-proxy":0,"inference-gateway":0,"ingress-gateway":0,"mesh-gateway":0,"terminating-gateway":0},"BillableServiceInstances":1}}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1028, name: usage, target: /v1/operator/usage, status: 200}

  /v1/discovery/prometheus:
    get:
      tags: [catalog]
      operationId: discoveryPrometheus
      summary: List service instances as Prometheus targets.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - {name: service, in: query, description: Filter by service name., schema: {type: string}, example: web}
        - {name: passing, in: query, description: Only instances whose service and node checks all pass., allowEmptyValue: true, schema: {type: string}, example: ''}
        - {name: tag, in: query, description: 'Filter by tag. If repeated, all must match.', schema: {type: string}, example: v1}
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/node_meta'
      responses:
        '200':
          description: One target per instance, with the labels of Prometheus's Consul service discovery.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  required: [targets, labels]
                  properties:
                    targets: {type: array, items: {type: string}}
                    labels: {type: object, additionalProperties: {type: string}}
              examples:
                targets:
                  value:
                    [{"targets":["10.0.0.7:80"],"labels":{"__meta_consul_address":"10.0.0.7","__meta_consul_dc":"dc1","__meta_consul_health":"passing","__meta_consul_node":"w1","__meta_consul_service":"web","__meta_consul_service_address":"","__meta_consul_service_id":"web","__meta_consul_service_port":"80","__meta_consul_tags":",v1,"}}]
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1029, name: targets, target: '/v1/discovery/prometheus?service=web', status: 200}

  /v1/config:
    put:
      tags: [config]
      operationId: configWrite
      summary: Create or replace a config entry.
      x-permission: per-kind
      parameters:
        - {name: cas, in: query, description: 'Write only if the entry has this ModifyIndex; 0: only if it does not exist.', schema: {type: integer}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: &configEntry {type: object, description: 'A config entry; docs/reference/config-entries.md lists the fields of each kind.', additionalProperties: true}
            examples: {configWrite: {value: {"Kind":"service-defaults","Name":"billing","Protocol":"http"}}, resolver: {value: {"Kind":"service-resolver","Name":"ledger"}}}
      responses:
        '200':
          description: Whether the entry is stored; false if `cas` does not match. Each `Konsul-Warning` header names a part that has no effect.
          content:
            application/json:
              schema: {type: boolean}
              examples: {configWrite: {value: true}, resolver: {value: true}}
        '400': {$ref: '#/components/responses/BadBody'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3000, name: configWrite, target: '/v1/config?cas=0', status: 200}
        - {step: 4401, name: resolver, target: '/v1/config', status: 200}

  /v1/config/{entry}:
    parameters:
      - {name: entry, in: path, required: true, description: 'KIND/NAME; to list entries, KIND or nothing.', schema: {type: string}, example: service-defaults/billing}
    get:
      tags: [config]
      operationId: configRead
      summary: 'Read a config entry, or list the entries of a kind.'
      x-permission: per-kind
      parameters:
        - {name: filter, in: query, description: List only the entries that match this expression., schema: {type: string}, example: 'Protocol == http'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The entry, or a list of entries.
          headers: *readHeaders
          content:
            application/json:
              schema: {oneOf: [*configEntry, {type: array, items: *configEntry}]}
              examples:
                configRead: {value: {"Kind":"service-defaults","Name":"billing","Protocol":"http","TransparentProxy":{},"MeshGateway":{},"Expose":{},"CreateIndex":43,"ModifyIndex":43}}
                configList: {value: [{"Kind":"service-defaults","Name":"billing","Protocol":"http","TransparentProxy":{},"MeshGateway":{},"Expose":{},"CreateIndex":43,"ModifyIndex":43}]}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: The entry does not exist.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3001, name: configRead, target: '/v1/config/service-defaults/billing', status: 200}
        - {step: 3002, name: configList, target: '/v1/config/service-defaults', status: 200}
    delete:
      tags: [config]
      operationId: configDelete
      summary: Delete a config entry.
      x-permission: per-kind
      parameters:
        - {name: cas, in: query, description: 'Delete only if the entry has this ModifyIndex.', schema: {type: integer}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: An empty object; with `cas`, whether the entry was deleted.
          content:
            application/json:
              schema: {oneOf: [{type: object}, {type: boolean}]}
              examples: {configDelete: {value: {}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3003, name: configDelete, target: '/v1/config/service-defaults/billing', status: 200}

  /v1/connect/intentions:
    get:
      tags: [intention]
      operationId: intentionList
      summary: List intentions by precedence.
      x-permission: intention:read
      parameters:
        - {name: filter, in: query, description: 'A filter expression.', schema: {type: string}, example: 'Action == deny'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The readable intentions.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Intention'}}
              examples: {intentionList: {value: [{"SourceNS":"default","SourceName":"web","DestinationNS":"default","DestinationName":"db","SourceType":"consul","Action":"deny","Precedence":9,"Hash":"0fe224ea76f9e7f9","CreateIndex":45,"ModifyIndex":45}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3202, name: intentionList, target: '/v1/connect/intentions', status: 200}
    post:
      tags: [intention]
      operationId: intentionCreate
      summary: Create an intention with an ID.
      x-permission: intention:write
      deprecated: true
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Intention'}
      responses:
        '200':
          description: The ID of the new intention.
          content:
            application/json:
              schema: {type: object, required: [ID], properties: {ID: {type: string}}}
        '400': {$ref: '#/components/responses/BadBody'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_intentions.py

  /v1/connect/intentions/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The ID of the intention., schema: {type: string}}
    get:
      tags: [intention]
      operationId: intentionRead
      summary: Read an intention by ID.
      x-permission: intention:read
      deprecated: true
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The intention.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Intention'}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: There is no such intention.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_intentions.py
    put:
      tags: [intention]
      operationId: intentionUpdate
      summary: Update an intention by ID.
      x-permission: intention:write
      deprecated: true
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Intention'}
      responses:
        '200':
          description: The ID.
          content:
            application/json:
              schema: {type: object, required: [ID], properties: {ID: {type: string}}}
        '400': {$ref: '#/components/responses/BadBody'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_intentions.py
    delete:
      tags: [intention]
      operationId: intentionDelete
      summary: Delete an intention by ID.
      x-permission: intention:write
      deprecated: true
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The intention is deleted.
          content:
            application/json:
              schema: {type: boolean}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_intentions.py

  /v1/connect/intentions/exact:
    get:
      tags: [intention]
      operationId: intentionReadExact
      summary: Read an intention by source and destination.
      x-permission: intention:read
      parameters:
        - {name: source, in: query, required: true, description: 'The name of the calling service.', schema: {type: string}, example: 'web'}
        - {name: destination, in: query, required: true, description: 'The name of the called service.', schema: {type: string}, example: 'db'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The intention.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Intention'}
              examples: {intentionReadExact: {value: {"SourceNS":"default","SourceName":"web","DestinationNS":"default","DestinationName":"db","SourceType":"consul","Action":"deny","Precedence":9,"Hash":"0fe224ea76f9e7f9","CreateIndex":45,"ModifyIndex":45}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: There is no such intention.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3201, name: intentionReadExact, target: '/v1/connect/intentions/exact?source=web&destination=db', status: 200}
    put:
      tags: [intention]
      operationId: intentionPutExact
      summary: Create or replace an intention by source and destination.
      x-permission: intention:write
      parameters:
        - {name: source, in: query, required: true, description: 'The name of the calling service.', schema: {type: string}, example: 'web'}
        - {name: destination, in: query, required: true, description: 'The name of the called service.', schema: {type: string}, example: 'db'}
        - {name: cas, in: query, description: 'The Hash that the intention must have, or 0 if it must not exist.', schema: {type: string}, example: '0'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Intention'}
            examples: {intentionPutExact: {value: {"Action":"deny"}}}
      responses:
        '200':
          description: False if cas does not match.
          content:
            application/json:
              schema: {type: boolean}
              examples: {intentionPutExact: {value: true}}
        '400': {$ref: '#/components/responses/BadBody'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3200, name: intentionPutExact, target: '/v1/connect/intentions/exact?source=web&destination=db', status: 200}
    delete:
      tags: [intention]
      operationId: intentionDeleteExact
      summary: Delete an intention by source and destination.
      x-permission: intention:write
      parameters:
        - {name: source, in: query, required: true, description: 'The name of the calling service.', schema: {type: string}, example: 'web'}
        - {name: destination, in: query, required: true, description: 'The name of the called service.', schema: {type: string}, example: 'db'}
        - {name: cas, in: query, description: 'The Hash that the intention must have, or 0 if it must not exist.', schema: {type: string}, example: '0'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if cas does not match.
          content:
            application/json:
              schema: {type: boolean}
              examples: {intentionDeleteExact: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3210, name: intentionDeleteExact, target: '/v1/connect/intentions/exact?source=web&destination=db', status: 200}

  /v1/connect/intentions/match:
    get:
      tags: [intention]
      operationId: intentionMatch
      summary: List the intentions that apply to a source or destination.
      x-permission: intention:read
      parameters:
        - {name: by, in: query, required: true, description: 'source or destination.', schema: {type: string}, example: 'destination'}
        - {name: name, in: query, required: true, description: 'A service name. May be repeated.', schema: {type: string}, example: 'db'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The intentions of each name, by precedence. The header X-Konsul-Default-Intention-Policy is allow or deny.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, additionalProperties: {type: array, items: {$ref: '#/components/schemas/Intention'}}}
              examples: {intentionMatch: {value: {"db":[{"SourceNS":"default","SourceName":"web","DestinationNS":"default","DestinationName":"db","SourceType":"consul","Action":"deny","Precedence":9,"Hash":"0fe224ea76f9e7f9","CreateIndex":45,"ModifyIndex":45}]}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3203, name: intentionMatch, target: '/v1/connect/intentions/match?by=destination&name=db', status: 200}

  /v1/connect/intentions/check:
    get:
      tags: [intention]
      operationId: intentionCheck
      summary: Test whether intentions allow a connection.
      x-permission: service:read
      parameters:
        - {name: source, in: query, required: true, description: 'The name of the calling service.', schema: {type: string}, example: 'web'}
        - {name: destination, in: query, required: true, description: 'The name of the called service.', schema: {type: string}, example: 'db'}
        - {name: source-type, in: query, description: 'Only consul.', schema: {type: string}, example: 'consul'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The decision. An intention with permissions denies.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Allowed], properties: {Allowed: {type: boolean}}}
              examples: {intentionCheck: {value: {"Allowed":false}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 3204, name: intentionCheck, target: '/v1/connect/intentions/check?source=web&destination=db', status: 200}

  /v1/connect/intentions/explain:
    get:
      tags: [intention]
      operationId: intentionExplain
      summary: Explain why one service can or cannot reach another through the mesh.
      x-permission: service:read
      parameters:
        - {name: source, in: query, required: true, description: 'The name of the calling service.', schema: {type: string}, example: 'web'}
        - {name: destination, in: query, required: true, description: 'The name of the called service.', schema: {type: string}, example: 'db'}
        - {name: method, in: query, description: 'The method of the request; default GET.', schema: {type: string}, example: 'POST'}
        - {name: path, in: query, description: 'The path of the request; default /.', schema: {type: string}, example: '/orders'}
        - {name: header, in: query, description: 'NAME:VALUE. May be repeated.', schema: {type: string}, example: 'x-team:a'}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The decision, and everything else that prevents a connection.
          content:
            application/json:
              schema: {type: object, properties: {Source: {type: string}, Destination: {type: string}, Allowed: {type: boolean}, Reachable: {type: boolean}, Reason: {type: string}, DefaultPolicy: {type: string}, Intention: {$ref: '#/components/schemas/Intention'}, Permission: {type: integer}, Causes: {type: array, items: {type: object, properties: {Kind: {type: string}, Blocking: {type: boolean}, Message: {type: string}, Fix: {type: string}}}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_intentions.py

  /v1/agent/connect/authorize:
    post:
      tags: [intention]
      operationId: agentConnectAuthorize
      summary: Authorize an inbound connection to a local service.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {type: object, required: [Target, ClientCertURI], properties: {Target: {type: string}, ClientCertURI: {type: string}, ClientCertSerial: {type: string}}}
      responses:
        '200':
          description: The decision.
          content:
            application/json:
              schema: {type: object, required: [Authorized, Reason], properties: {Authorized: {type: boolean}, Reason: {type: string}}}
        '400': {$ref: '#/components/responses/BadBody'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_intentions.py

  /v1/query:
    parameters:
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    post:
      tags: [query]
      operationId: queryCreate
      summary: Create a prepared query.
      x-permission: query:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PreparedQueryRequest'}
            examples:
              created: {value: {Name: web, Service: {Service: web, OnlyPassing: true}, DNS: {TTL: 10s}}}
              nameless: {value: {Service: {Service: web}}}
      responses:
        '200':
          description: The new ID.
          content:
            application/json:
              schema: {type: object, required: [ID], properties: {ID: {type: string, format: uuid}}}
              examples:
                created:
                  value:
                    {"ID":"3af91076-1661-4d91-b40a-3c51d9fddd93"}
        '400': {$ref: '#/components/responses/BadBody'}
        '413': {description: The definition is longer than 64 KiB., content: {text/plain: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500':
          description: Failed; the body gives the reason.
          content:
            text/plain:
              schema: {type: string}
              examples:
                nameless: {value: 'Invalid prepared query: Must be bound to a session'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1500, name: created, target: /v1/query, status: 200}
        - {step: 1501, name: nameless, target: /v1/query, status: 500}
    get:
      tags: [query]
      operationId: queryList
      summary: List prepared queries.
      x-permission: query:read
      parameters: *read
      responses:
        '200':
          description: The queries, sorted by ID.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/PreparedQuery'}}
              examples:
                list:
                  value:
                    [{"ID":"3af91076-1661-4d91-b40a-3c51d9fddd93","Name":"web","Session":"","Token":"","Template":{"Type":"","Regexp":"","RemoveEmptyTags":false},"Service":{"Service":"web","SamenessGroup":"","Failover":{"NearestN":0,"Datacenters":null,"Targets":null},"OnlyPassing":true,"IgnoreCheckIDs":null,"Near":"","Tags":null,"NodeMeta":null,"ServiceMeta":null,"Connect":false,"Peer":""},"DNS":{"TTL":"10s"},"CreateIndex":30,"ModifyIndex":30}]
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1510, name: list, target: /v1/query, status: 200}

  /v1/query/{query}:
    parameters:
      - {name: query, in: path, required: true, description: Prepared query ID., schema: {type: string, format: uuid}}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [query]
      operationId: queryUpdate
      summary: Replace a prepared query.
      x-permission: query:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PreparedQueryRequest'}
            examples:
              replaced: {value: {Name: db, Service: {Service: db, Tags: [primary]}}}
      responses:
        '200': {description: Success.}
        '400': {$ref: '#/components/responses/BadBody'}
        '413': {description: The definition is longer than 64 KiB., content: {text/plain: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1520, name: replaced, target: /v1/query/3af91076-1661-4d91-b40a-3c51d9fddd93, status: 200}
    get:
      tags: [query]
      operationId: queryInfo
      summary: Read a prepared query by ID.
      x-permission: query:read
      parameters: *read
      responses:
        '200':
          description: A list with the query.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/PreparedQuery'}}
              examples:
                shown:
                  value:
                    [{"ID":"3af91076-1661-4d91-b40a-3c51d9fddd93","Name":"db","Session":"","Token":"","Template":{"Type":"","Regexp":"","RemoveEmptyTags":false},"Service":{"Service":"db","SamenessGroup":"","Failover":{"NearestN":0,"Datacenters":null,"Targets":null},"OnlyPassing":false,"IgnoreCheckIDs":null,"Near":"","Tags":["primary"],"NodeMeta":null,"ServiceMeta":null,"Connect":false,"Peer":""},"DNS":{"TTL":""},"CreateIndex":30,"ModifyIndex":31}]
        '400': {$ref: '#/components/responses/BadRead'}
        '404':
          description: Query not found.
          content:
            text/plain:
              schema: {type: string}
              examples:
                gone: {value: Query not found}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1530, name: shown, target: /v1/query/3af91076-1661-4d91-b40a-3c51d9fddd93, status: 200}
        - {step: 1590, name: gone, target: /v1/query/3af91076-1661-4d91-b40a-3c51d9fddd93, status: 404}
    delete:
      tags: [query]
      operationId: queryDelete
      summary: Delete a prepared query.
      x-permission: query:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses:
        '200': {description: Success.}
        '429': {$ref: '#/components/responses/Overloaded'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1580, name: deleted, target: /v1/query/3af91076-1661-4d91-b40a-3c51d9fddd93, status: 200}

  /v1/query/{query}/execute:
    parameters:
      - {name: query, in: path, required: true, description: 'Prepared query ID, or a name to match.', schema: {type: string}}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [query]
      operationId: queryExecute
      summary: Execute a prepared query by ID or name.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/near'
        - {name: limit, in: query, description: Maximum number of instances., schema: {$ref: '#/components/schemas/Unsigned'}, example: '3'}
        - {name: connect, in: query, description: '`true` returns mesh-capable instances.', schema: {type: string}, example: 'false'}
      responses:
        '200':
          description: Instances in random order or nearest first. Fields after Failovers repeat the headers.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: object
                required: [Service, Nodes, DNS, Datacenter, PeerName, Failovers]
                properties:
                  Service: {type: string}
                  Nodes: {type: array, items: {$ref: '#/components/schemas/Instance'}}
                  DNS: {type: object, properties: {TTL: {type: string}}}
                  Datacenter: {type: string}
                  PeerName: {type: string}
                  Failovers: {type: integer}
                  Index: {type: integer}
                  LastContact: {type: integer}
                  KnownLeader: {type: boolean}
                  ConsistencyLevel: {type: string}
                  NotModified: {type: boolean}
                  Backend: {type: integer}
                  ResultsFilteredByACLs: {type: boolean}
              examples:
                found:
                  value:
                    {"Service":"db","Nodes":[],"DNS":{"TTL":""},"Datacenter":"dc1","PeerName":"","Failovers":0,"Index":0,"LastContact":0,"KnownLeader":true,"ConsistencyLevel":"leader","NotModified":false,"Backend":0,"ResultsFilteredByACLs":false}
        '400': {$ref: '#/components/responses/BadRead'}
        '404': {description: No query matches the name., content: {text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1540, name: found, target: /v1/query/db/execute, status: 200}

  /v1/query/{query}/explain:
    parameters:
      - {name: query, in: path, required: true, description: 'Prepared query ID, or a name to match.', schema: {type: string}}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    get:
      tags: [query]
      operationId: queryExplain
      summary: 'Show the prepared query that matches a name, with its template rendered.'
      x-permission: query:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The query.
          headers: *readHeaders
          content:
            application/json:
              schema:
                type: object
                required: [Query]
                properties:
                  Query: {$ref: '#/components/schemas/PreparedQuery'}
                  Index: {type: integer}
                  LastContact: {type: integer}
                  KnownLeader: {type: boolean}
                  ConsistencyLevel: {type: string}
                  NotModified: {type: boolean}
                  Backend: {type: integer}
                  ResultsFilteredByACLs: {type: boolean}
              examples:
                explained:
                  value:
                    {"Query":{"ID":"3af91076-1661-4d91-b40a-3c51d9fddd93","Name":"db","Session":"","Token":"","Template":{"Type":"","Regexp":"","RemoveEmptyTags":false},"Service":{"Service":"db","SamenessGroup":"","Failover":{"NearestN":0,"Datacenters":null,"Targets":null},"OnlyPassing":false,"IgnoreCheckIDs":null,"Near":"","Tags":["primary"],"NodeMeta":null,"ServiceMeta":null,"Connect":false,"Peer":""},"DNS":{"TTL":""},"CreateIndex":30,"ModifyIndex":31},"Index":0,"LastContact":0,"KnownLeader":true,"ConsistencyLevel":"leader","NotModified":false,"Backend":0,"ResultsFilteredByACLs":false}
        '400': {$ref: '#/components/responses/BadRead'}
        '404': {description: No query matches the name., content: {text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1550, name: explained, target: /v1/query/db/explain, status: 200}

  /eureka/apps:
    get:
      tags: [eureka]
      operationId: eurekaApps
      summary: List all services as Eureka applications.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200': &applications
          description: XML, or JSON if requested in Accept.
          headers: *readHeaders
          content: {application/xml: {schema: {type: string}}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1610, name: all, target: /eureka/apps, status: 200, content: application/xml}

  /eureka/apps/delta:
    get:
      tags: [eureka]
      operationId: eurekaDelta
      summary: List recently changed Eureka applications.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200': *applications
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1611, name: all, target: /eureka/apps/delta, status: 200, content: application/xml}

  /eureka/apps/{app}:
    parameters:
      - {name: app, in: path, required: true, description: 'Service name; except for POST, followed by a slash and an ID to address an instance.', schema: {type: string}}
    post:
      tags: [eureka]
      operationId: eurekaRegister
      summary: Register a Eureka instance with the agent.
      x-permission: service:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [instance], properties: {instance: {type: object}}}
            examples:
              registered: {value: {instance: {instanceId: 'h:a:1', ipAddr: 10.0.0.7, status: UP}}}
          application/xml: {schema: {type: string}}
      responses:
        '204': {description: Success.}
        '400': {$ref: '#/components/responses/BadBody'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1600, name: registered, target: /eureka/apps/A, status: 204}
        - {step: 3990, name: registered, target: /eureka/apps/A, status: 204}
    put:
      tags: [eureka]
      operationId: eurekaRenew
      summary: Renew the lease of the Eureka instance APP/ID.
      x-permission: service:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses:
        '200': {description: Success.}
        '404': &noLease {description: The agent has no such lease., content: {text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1601, name: renewed, target: '/eureka/apps/A/h:a:1', status: 200}
    delete:
      tags: [eureka]
      operationId: eurekaCancel
      summary: Deregister the Eureka instance APP/ID.
      x-permission: service:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses:
        '200': {description: Success.}
        '404': *noLease
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1620, name: cancelled, target: '/eureka/apps/A/h:a:1', status: 200}
    get:
      tags: [eureka]
      operationId: eurekaApp
      summary: 'Read a Eureka application, or its instance APP/ID.'
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200': *applications
        '400': {$ref: '#/components/responses/BadRead'}
        '404': {description: Application or instance not found., content: {text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1612, name: one, target: /eureka/apps/SHOP, status: 200, content: application/xml}

  /eureka/apps/{instance}/status:
    parameters:
      - {name: instance, in: path, required: true, description: 'APP/ID.', schema: {type: string}}
    put:
      tags: [eureka]
      operationId: eurekaOverride
      summary: Override the status of the Eureka instance APP/ID.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: value, in: query, required: true, description: '`UP`, `DOWN`, `STARTING`, `OUT_OF_SERVICE` or `UNKNOWN`.', schema: {type: string}, example: UP}
      responses:
        '200': {description: Success.}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': *noLease
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1602, name: out, target: '/eureka/apps/A/h:a:1/status?value=OUT_OF_SERVICE', status: 200}
    delete:
      tags: [eureka]
      operationId: eurekaEndOverride
      summary: Remove the status override of the Eureka instance APP/ID.
      x-permission: service:write
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: value, in: query, description: The instance's new status., schema: {type: string}, example: UP}
      responses:
        '200': {description: Success.}
        '404': *noLease
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1603, name: back, target: '/eureka/apps/A/h:a:1/status', status: 200}

  /eureka/apps/{instance}/metadata:
    parameters:
      - {name: instance, in: path, required: true, description: 'APP/ID.', schema: {type: string}}
    put:
      tags: [eureka]
      operationId: eurekaMetadata
      summary: Add the query parameters to the metadata of the Eureka instance APP/ID.
      x-permission: service:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses:
        '200': {description: Updated.}
        '404': {description: The agent has no such lease., content: {text/plain: {schema: {type: string}, examples: {unknown: {value: ''}}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1720, name: unknown, target: '/eureka/apps/A/missing/metadata', status: 404}
        - {step: 3991, name: updated, target: '/eureka/apps/A/h:a:1/metadata?color=red&ns=default', status: 200}

  /eureka/instances/{instance}:
    parameters:
      - {name: instance, in: path, required: true, description: The instance ID., schema: {type: string}}
    get:
      tags: [eureka]
      operationId: eurekaInstance
      summary: Read a Eureka instance by its ID.
      x-permission: service:read
      parameters: &eurekaRead
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200': {description: The instance., content: {application/json: {schema: {type: object}}, application/xml: {schema: {type: string}}}}
        '404': {description: Instance not found., content: {text/plain: {schema: {type: string}, examples: {unknown: {value: ''}}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1613, name: one, target: '/eureka/instances/w2:shop', status: 200, content: application/xml}
        - {step: 1721, name: unknown, target: /eureka/instances/missing, status: 404}

  /eureka/vips/{vip}:
    parameters: &vip
      - {name: vip, in: path, required: true, description: The virtual address., schema: {type: string}}
    get:
      tags: [eureka]
      operationId: eurekaVip
      summary: List the Eureka instances with a virtual address.
      x-permission: service:read
      parameters: *eurekaRead
      responses:
        '200': *applications
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1722, name: all, target: /eureka/vips/web, status: 200, content: application/xml}

  /eureka/svips/{vip}:
    parameters: *vip
    get:
      tags: [eureka]
      operationId: eurekaSecureVip
      summary: List the Eureka instances with a secure virtual address.
      x-permission: service:read
      parameters: *eurekaRead
      responses:
        '200': *applications
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1723, name: all, target: /eureka/svips/web, status: 200, content: application/xml}

  /v1/browse/summary:
    get:
      tags: [browse]
      operationId: browseSummary
      summary: 'Count services, instances and nodes by health.'
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - &browse_fold {name: fold-sidecars, in: query, description: 'Count the health of a sidecar proxy as part of its instance.', allowEmptyValue: true, schema: {type: string}, example: ''}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The readable services, instances and nodes, counted by status.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BrowseSummary'}
              examples:
                browseSummary:
                  value: {"Services":{"Total":1,"Passing":1,"Warning":0,"Critical":0},"Instances":{"Total":1,"Passing":1,"Warning":0,"Critical":0},"Nodes":{"Total":2,"Passing":2,"Warning":0,"Critical":0}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1900, name: browseSummary, target: '/v1/browse/summary', status: 200}

  /v1/browse/services:
    get:
      tags: [browse]
      operationId: browseServices
      summary: 'List services with their health, page by page.'
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: q, in: query, description: 'Case-insensitive substring of the name or a tag.', schema: {type: string}, example: web}
        - &browse_status {name: status, in: query, description: 'Only this status. Repeatable.', schema: {type: string, enum: [passing, warning, critical]}, example: critical}
        - &browse_tag {name: tag, in: query, description: 'Filter by tag (case-insensitive). If repeated, all must match.', schema: {type: string}, example: v1}
        - &browse_name {name: name, in: query, description: 'Exact name (case-insensitive). Repeatable.', schema: {type: string}, example: web}
        - &browse_sort {name: sort, in: query, description: '`health` puts critical before warning before passing.', schema: {type: string, enum: [health, name], default: health}, example: name}
        - &browse_limit {name: limit, in: query, description: 'Items per page.', schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, example: 10}
        - &browse_cursor {name: cursor, in: query, description: '`Next` of the previous page.', schema: {type: string}, example: ''}
        - *browse_fold
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: One page of services.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/BrowseService'}}, Next: &browse_next {type: string, description: The cursor of the next page; empty after the last.}}}
              examples:
                browseServices:
                  value: {"Items":[{"Name":"shop","Kind":"","Tags":[],"Status":"passing","Instances":1,"Passing":1,"Warning":0,"Critical":0,"Maintenance":0}],"Next":""}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1901, name: browseServices, target: '/v1/browse/services?name=shop', status: 200}

  /v1/browse/instances:
    get:
      tags: [browse]
      operationId: browseInstances
      summary: 'List the instances of a service or node with their health, page by page.'
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: service, in: query, description: 'The service. Required without `node`.', schema: {type: string}, example: shop}
        - {name: node, in: query, description: 'The node. Required without `service`.', schema: {type: string}, example: w2}
        - {name: id, in: query, description: 'The ID of an instance.', schema: {type: string}, example: shop}
        - {name: q, in: query, description: 'Case-insensitive substring of the ID, service, node, address or a tag.', schema: {type: string}, example: web}
        - *browse_status
        - *browse_tag
        - $ref: '#/components/parameters/filter'
        - *browse_sort
        - *browse_limit
        - *browse_cursor
        - *browse_fold
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: One page of instances. It may be empty before the last page.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/BrowseInstance'}}, Next: *browse_next}}
              examples:
                browseInstances:
                  value: {"Items":[{"Node":{"ID":"","Node":"w2","Address":"10.0.0.8","Datacenter":"dc1","TaggedAddresses":null,"Meta":null,"CreateIndex":27,"ModifyIndex":27},"Service":{"ID":"shop","Service":"shop","Tags":[],"Address":"","Meta":{"depends-on":"db"},"Port":0,"Weights":{"Passing":1,"Warning":1},"EnableTagOverride":false,"Proxy":{"Mode":"","MeshGateway":{},"Expose":{}},"Connect":{},"CreateIndex":27,"ModifyIndex":27},"Checks":[],"Status":"passing","Maintenance":false}],"Next":""}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1902, name: browseInstances, target: '/v1/browse/instances?service=shop', status: 200}

  /v1/browse/nodes:
    get:
      tags: [browse]
      operationId: browseNodes
      summary: 'List nodes with their health, page by page.'
      x-permission: node:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: q, in: query, description: 'Case-insensitive substring of the name, address or a metadata value.', schema: {type: string}, example: web}
        - *browse_status
        - *browse_name
        - $ref: '#/components/parameters/node_meta'
        - *browse_sort
        - *browse_limit
        - *browse_cursor
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: One page of nodes. It may be empty before the last page.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/BrowseNode'}}, Next: *browse_next}}
              examples:
                browseNodes:
                  value: {"Items":[{"Node":"w2","ID":"","Address":"10.0.0.8","Meta":{},"Status":"passing","Maintenance":false,"Agent":false,"Services":1,"Checks":[]}],"Next":""}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1903, name: browseNodes, target: '/v1/browse/nodes?name=w2', status: 200}

  /v1/browse/dependencies:
    get:
      tags: [browse]
      operationId: browseDependencies
      summary: 'Read part of the service dependency graph, with health and impact.'
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: service, in: query, description: 'Only this service, its dependencies and its dependents.', schema: {type: string}, example: shop}
        - {name: depth, in: query, description: 'With `service`, the most edges between it and another service.', schema: {type: integer, minimum: 0}, example: 2}
        - {name: limit, in: query, description: 'The most services to return.', schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, example: 10}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The nearest services first, or without `service` the failing ones.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BrowseGraph'}
              examples:
                browseDependencies:
                  value: {"Services":[{"Name":"db","Status":"","Impacted":false},{"Name":"shop","Status":"passing","Impacted":true}],"Edges":[{"From":"shop","To":"db","Cycle":false}],"Impacted":1,"Truncated":false}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1904, name: browseDependencies, target: '/v1/browse/dependencies?service=db', status: 200}

  /v1/browse/kv:
    get:
      tags: [browse]
      operationId: browseKv
      summary: 'List the keys and folders of one level, page by page.'
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: prefix, in: query, description: 'The folder, with its trailing slash.', schema: {type: string}, example: app/}
        - *browse_limit
        - *browse_cursor
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: One page of keys and folders.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/BrowseKey'}}, Next: *browse_next}}
              examples:
                browseKv:
                  value: {"Items":[],"Next":""}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1905, name: browseKv, target: '/v1/browse/kv?prefix=app/', status: 200}

  /v1/browse/kv-usage:
    get:
      tags: [browse]
      operationId: browseKvUsage
      summary: 'Count the keys, bytes and locks below a prefix.'
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: prefix, in: query, description: 'As for a recursive delete.', schema: {type: string}, example: app/}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The totals of the readable keys.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BrowseKvUsage'}
              examples:
                browseKvUsage:
                  value: {"Keys":0,"Bytes":0,"Locked":0}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1906, name: browseKvUsage, target: '/v1/browse/kv-usage?prefix=app/', status: 200}

  /v1/browse/sessions:
    get:
      tags: [browse]
      operationId: browseSessions
      summary: 'List sessions with their number of locks, page by page.'
      x-permission: session:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: node, in: query, description: 'Only sessions of this node.', schema: {type: string}, example: n1}
        - {name: q, in: query, description: 'Case-insensitive substring of the ID, name or node.', schema: {type: string}, example: web}
        - *browse_limit
        - *browse_cursor
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: One page of sessions, by ID. It may be empty before the last page.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/BrowseSession'}}, Next: *browse_next}}
              examples:
                browseSessions:
                  value: {"Items":[],"Next":""}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1907, name: browseSessions, target: '/v1/browse/sessions?node=w2', status: 200}

  /v1/browse/locks:
    get:
      tags: [browse]
      operationId: browseLocks
      summary: 'List locked keys, page by page.'
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: session, in: query, description: 'Only keys held by this session.', schema: {type: string}, example: 912fba0b-dc0d-41ee-9fcf-9a39c997f0ad}
        - *browse_limit
        - *browse_cursor
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: One page of locks, by session.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/BrowseLock'}}, Next: *browse_next}}
              examples:
                browseLocks:
                  value: {"Items":[],"Next":""}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1908, name: browseLocks, target: '/v1/browse/locks', status: 200}

  /v1/browse/tokens:
    get:
      tags: [browse]
      operationId: browseTokens
      summary: 'List ACL tokens without their secrets, page by page.'
      x-permission: acl:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: q, in: query, description: 'Case-insensitive substring of the accessor ID, description, or name of a policy, role or identity.', schema: {type: string}, example: web}
        - &browse_policy {name: policy, in: query, description: 'Only those linked to the policy with this ID.', schema: {type: string}, example: ''}
        - {name: role, in: query, description: 'Only those linked to the role with this ID.', schema: {type: string}, example: ''}
        - *browse_limit
        - *browse_cursor
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: One page of tokens, by accessor ID. It may be empty before the last page.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/AclToken'}}, Next: *browse_next}}
        default: {$ref: '#/components/responses/AclError'}
      x-untried: net/api/browse_test.cc

  /v1/browse/policies:
    get:
      tags: [browse]
      operationId: browsePolicies
      summary: 'List ACL policies without their rules, page by page.'
      x-permission: acl:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: q, in: query, description: 'Case-insensitive substring of the ID, name or description.', schema: {type: string}, example: web}
        - *browse_limit
        - *browse_cursor
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: One page of policies, by name. It may be empty before the last page.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/AclPolicy'}}, Next: *browse_next}}
        default: {$ref: '#/components/responses/AclError'}
      x-untried: net/api/browse_test.cc

  /v1/browse/roles:
    get:
      tags: [browse]
      operationId: browseRoles
      summary: 'List ACL roles, page by page.'
      x-permission: acl:read
      parameters:
        - $ref: '#/components/parameters/ns'
        - {name: q, in: query, description: 'Case-insensitive substring of the ID, name, description, or name of a policy or identity.', schema: {type: string}, example: web}
        - *browse_policy
        - *browse_limit
        - *browse_cursor
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: One page of roles, by name. It may be empty before the last page.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/AclRole'}}, Next: *browse_next}}
        default: {$ref: '#/components/responses/AclError'}
      x-untried: net/api/browse_test.cc

  /v1/browse/conflicts:
    get:
      tags: [browse]
      operationId: browseConflicts
      summary: 'List replication conflicts and lost writes, page by page.'
      x-permission: operator:read
      parameters:
        - *browse_limit
        - *browse_cursor
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: One page of the entries that the token may read, oldest first.
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/ReplicationConflict'}}, Next: *browse_next}}
        default: {$ref: '#/components/responses/AclError'}
      x-untried: tests/cluster/test_replication.py

  /v1/acl/bootstrap:
    put:
      tags: [acl]
      operationId: aclBootstrap
      summary: Create the first management token.
      x-permission: anyone
      requestBody: {content: {application/json: {schema: {type: object, properties: {BootstrapSecret: {type: string, format: uuid}}}}}}
      responses: &isAclToken {'200': {description: The object., content: {application/json: {schema: {$ref: '#/components/schemas/AclToken'}}}}, default: &aclError {$ref: '#/components/responses/AclError'}}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/policy:
    put:
      tags: [acl]
      operationId: aclPolicyCreate
      summary: Create an ACL policy.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: &newAclPolicy {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/AclPolicy'}}}}
      responses: &isAclPolicy {'200': {description: The object., content: {application/json: {schema: {$ref: '#/components/schemas/AclPolicy'}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/policy/{id}:
    parameters: &aclPath_id [{name: id, in: path, required: true, description: The object's ID; for a token its accessor ID., schema: {type: string}}]
    get:
      tags: [acl]
      operationId: aclPolicyRead
      summary: Read an ACL policy by ID.
      x-permission: acl:read
      parameters: *read
      responses: *isAclPolicy
      x-untried: tests/cluster/test_acl.py
    put:
      tags: [acl]
      operationId: aclPolicyUpdate
      summary: Replace an ACL policy.
      x-permission: acl:write
      parameters: &ifHash [{$ref: '#/components/parameters/ns'}, {name: if-hash, in: query, description: 'Update only if the object still has this Hash; otherwise 409.', schema: {type: string}, example: AAAA}]
      requestBody: *newAclPolicy
      responses: *isAclPolicy
      x-untried: tests/cluster/test_acl.py
    delete:
      tags: [acl]
      operationId: aclPolicyDelete
      summary: Delete an ACL policy.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: &aclTrue {'200': {description: Always true., content: {application/json: {schema: {type: boolean}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/policy/name/{name}:
    parameters: &aclPath_name [{name: name, in: path, required: true, description: The object's name., schema: {type: string}}]
    get:
      tags: [acl]
      operationId: aclPolicyReadByName
      summary: Read an ACL policy by name.
      x-permission: acl:read
      parameters: *read
      responses: *isAclPolicy
      x-untried: tests/cluster/test_acl.py

  /v1/acl/policies:
    get:
      tags: [acl]
      operationId: aclPolicyList
      summary: List ACL policies without their rules.
      x-permission: acl:read
      parameters: *read
      responses: {'200': {description: The objects., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/AclPolicy'}}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/role:
    put:
      tags: [acl]
      operationId: aclRoleCreate
      summary: Create an ACL role.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: &newAclRole {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/AclRole'}}}}
      responses: &isAclRole {'200': {description: The object., content: {application/json: {schema: {$ref: '#/components/schemas/AclRole'}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/role/{id}:
    parameters: *aclPath_id
    get:
      tags: [acl]
      operationId: aclRoleRead
      summary: Read an ACL role by ID.
      x-permission: acl:read
      parameters: *read
      responses: *isAclRole
      x-untried: tests/cluster/test_acl.py
    put:
      tags: [acl]
      operationId: aclRoleUpdate
      summary: Replace an ACL role.
      x-permission: acl:write
      parameters: *ifHash
      requestBody: *newAclRole
      responses: *isAclRole
      x-untried: tests/cluster/test_acl.py
    delete:
      tags: [acl]
      operationId: aclRoleDelete
      summary: Delete an ACL role.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: *aclTrue
      x-untried: tests/cluster/test_acl.py

  /v1/acl/role/name/{name}:
    parameters: *aclPath_name
    get:
      tags: [acl]
      operationId: aclRoleReadByName
      summary: Read an ACL role by name.
      x-permission: acl:read
      parameters: *read
      responses: *isAclRole
      x-untried: tests/cluster/test_acl.py

  /v1/acl/roles:
    get:
      tags: [acl]
      operationId: aclRoleList
      summary: List ACL roles.
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}, &acl_stale {$ref: '#/components/parameters/stale'}, &acl_consistent {$ref: '#/components/parameters/consistent'}, &acl_max_stale {$ref: '#/components/parameters/max_stale'}, &acl_index {$ref: '#/components/parameters/index'}, &acl_wait {$ref: '#/components/parameters/wait'}, &acl_cached {$ref: '#/components/parameters/cached'}, &acl_policy {name: policy, in: query, description: Only objects linked to this policy ID., schema: {type: string}}]
      responses: {'200': {description: The objects., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/AclRole'}}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/assignment:
    put:
      tags: [acl]
      operationId: aclAssignmentCreate
      summary: 'Assign a role to a user, group or token, permanently or until a given time.'
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: {required: true, content: {application/json: {schema: {allOf: [{$ref: '#/components/schemas/AclAssignment'}, {type: object, properties: {ExpirationTTL: {$ref: '#/components/schemas/Duration'}}}]}}}}
      responses: &isAclAssignment {'200': {description: The assignment., content: {application/json: {schema: {$ref: '#/components/schemas/AclAssignment'}}}}, default: *aclError}
      x-untried: tests/cluster/test_roles.py

  /v1/acl/assignment/{id}:
    parameters: *aclPath_id
    get:
      tags: [acl]
      operationId: aclAssignmentRead
      summary: Read a role assignment.
      x-permission: acl:read
      parameters: *read
      responses: *isAclAssignment
      x-untried: tests/cluster/test_roles.py
    delete:
      tags: [acl]
      operationId: aclAssignmentDelete
      summary: Delete a role assignment.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: *aclTrue
      x-untried: tests/cluster/test_roles.py

  /v1/acl/assignment/{id}/extend:
    parameters: *aclPath_id
    put:
      tags: [acl]
      operationId: aclAssignmentExtend
      summary: Postpone the expiration of a temporary role assignment.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, properties: {ExpirationTTL: {$ref: '#/components/schemas/Duration'}, ExpirationTime: {type: string}}}}}}
      responses: *isAclAssignment
      x-untried: tests/cluster/test_roles.py

  /v1/acl/assignments:
    get:
      tags: [acl]
      operationId: aclAssignmentList
      summary: List role assignments.
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}, *acl_stale, *acl_consistent, *acl_max_stale, *acl_index, *acl_wait, *acl_cached, &roles_role {name: role, in: query, description: A role name or ID., schema: {type: string}}, &roles_method {name: authmethod, in: query, description: An auth method., schema: {type: string}}, &roles_user {name: user, in: query, description: A user name., schema: {type: string}}, &roles_group {name: group, in: query, description: A group name., schema: {type: string}}, &roles_accessor {name: accessor, in: query, description: An accessor ID., schema: {type: string}}, {name: expires-within, in: query, description: Only assignments that expire within this duration., schema: {type: string}}]
      responses: {'200': {description: The assignments., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/AclAssignment'}}}}}, default: *aclError}
      x-untried: tests/cluster/test_roles.py

  /v1/acl/users:
    get:
      tags: [acl]
      operationId: aclUserList
      summary: 'List the users who have logged in, with their groups.'
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}, *acl_stale, *acl_consistent, *acl_max_stale, *acl_index, *acl_wait, *acl_cached, *roles_method, *roles_user, *roles_group]
      responses: {'200': {description: The users., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/AclUser'}}}}}, default: *aclError}
      x-untried: tests/cluster/test_users.py

  /v1/acl/user/{id}:
    parameters: *aclPath_id
    get:
      tags: [acl]
      operationId: aclUserRead
      summary: Read a user.
      x-permission: acl:read
      parameters: *read
      responses: {'200': {description: The user., content: {application/json: {schema: {$ref: '#/components/schemas/AclUser'}}}}, default: *aclError}
      x-untried: tests/cluster/test_users.py
    delete:
      tags: [acl]
      operationId: aclUserDelete
      summary: Delete a user and revoke their tokens.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: *aclTrue
      x-untried: tests/cluster/test_users.py

  /v1/acl/groups:
    get:
      tags: [acl]
      operationId: aclGroupList
      summary: List the groups of the users who have logged in.
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}, *acl_stale, *acl_consistent, *acl_max_stale, *acl_index, *acl_wait, *acl_cached, *roles_method]
      responses: {'200': {description: The groups., content: {application/json: {schema: {type: array, items: {type: object, properties: {AuthMethod: {type: string}, Name: {type: string}, Users: {type: integer}, Namespace: {type: string}}}}}}}, default: *aclError}
      x-untried: tests/cluster/test_users.py

  /v1/acl/sync:
    get:
      tags: [acl]
      operationId: aclSyncList
      summary: Show the last user sync of each auth method.
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}, *acl_stale, *acl_consistent, *roles_method]
      responses: {'200': {description: The results., content: {application/json: {schema: {type: array, items: {type: object, properties: {AuthMethod: {type: string}, Interval: {type: string}, LastAttempt: {type: string}, LastSuccess: {type: string}, Error: {type: string}, Users: {type: integer}, Changed: {type: integer}, Removed: {type: integer}, Failed: {type: integer}, Latest: {type: boolean}, Namespace: {type: string}}}}}}}, default: *aclError}
      x-untried: tests/cluster/test_users.py

  /v1/acl/sync/{name}:
    parameters: *aclPath_name
    put:
      tags: [acl]
      operationId: aclSyncNow
      summary: Refresh an auth method's users from its identity provider now.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: {'200': {description: The result., content: {application/json: {schema: {type: object, properties: {AuthMethod: {type: string}, Interval: {type: string}, LastAttempt: {type: string}, LastSuccess: {type: string}, Error: {type: string}, Users: {type: integer}, Changed: {type: integer}, Removed: {type: integer}, Failed: {type: integer}, Latest: {type: boolean}, Namespace: {type: string}}}}}}, default: *aclError}
      x-untried: tests/cluster/test_users.py

  /v1/acl/effective:
    get:
      tags: [acl]
      operationId: aclEffective
      summary: 'Show the effective roles and policies of a token, role, user or group.'
      x-permission: any token
      parameters: [{$ref: '#/components/parameters/ns'}, *acl_stale, *acl_consistent, *roles_accessor, *roles_role, *roles_method, *roles_user, *roles_group]
      responses: {'200': {description: The permissions., content: {application/json: {schema: {type: object, properties: {Roles: {type: array, items: {type: object, properties: {ID: {type: string}, Name: {type: string}, Namespace: {type: string}, Path: {type: array, items: {type: string}}, Assignment: {type: string}, ExpirationTime: {type: string}}}}, Policies: {type: array, items: {type: object, properties: {Source: {type: string}, Namespace: {type: string}, Rules: {type: string}, ExpirationTime: {type: string}}}}, Groups: {type: array, items: {type: string}}}}}}}, default: *aclError}
      x-untried: tests/cluster/test_roles.py

  /v1/acl/token:
    put:
      tags: [acl]
      operationId: aclTokenCreate
      summary: Create an ACL token.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: &newAclToken {required: true, content: {application/json: {schema: {allOf: [{$ref: '#/components/schemas/AclToken'}, {type: object, properties: {ExpirationTTL: {$ref: '#/components/schemas/Duration'}}}]}}}}
      responses: *isAclToken
      x-untried: tests/cluster/test_acl.py

  /v1/acl/token/{id}:
    parameters: *aclPath_id
    get:
      tags: [acl]
      operationId: aclTokenRead
      summary: Read an ACL token by accessor ID.
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}, *acl_stale, *acl_consistent, *acl_max_stale, *acl_index, *acl_wait, *acl_cached, &acl_expanded {name: expanded, in: query, description: Add the token's policies and roles., allowEmptyValue: true, schema: {type: string}}]
      responses: *isAclToken
      x-untried: tests/cluster/test_acl.py
    put:
      tags: [acl]
      operationId: aclTokenUpdate
      summary: Replace an ACL token's description and links.
      x-permission: acl:write
      parameters: *ifHash
      requestBody: *newAclToken
      responses: *isAclToken
      x-untried: tests/cluster/test_acl.py
    delete:
      tags: [acl]
      operationId: aclTokenDelete
      summary: Revoke an ACL token.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: *aclTrue
      x-untried: tests/cluster/test_acl.py

  /v1/acl/token/self:
    get:
      tags: [acl]
      operationId: aclTokenSelf
      summary: Read the request's own ACL token.
      x-permission: any token
      parameters: [*acl_stale, *acl_consistent, *acl_max_stale, *acl_index, *acl_wait, *acl_cached, *acl_expanded]
      responses: *isAclToken
      x-untried: tests/cluster/test_acl.py

  /v1/acl/token/{id}/clone:
    parameters: *aclPath_id
    put:
      tags: [acl]
      operationId: aclTokenClone
      summary: Create an ACL token with the links of another.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {Description: {type: string}}}}}}
      responses: *isAclToken
      x-untried: tests/cluster/test_acl.py

  /v1/acl/tokens:
    get:
      tags: [acl]
      operationId: aclTokenList
      summary: List ACL tokens.
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}, *acl_stale, *acl_consistent, *acl_max_stale, *acl_index, *acl_wait, *acl_cached, *acl_policy, &acl_role {name: role, in: query, description: Only tokens linked to this role ID., schema: {type: string}}, &acl_authmethod {name: authmethod, in: query, description: Only objects of this auth method., schema: {type: string}}, &acl_servicename {name: servicename, in: query, description: Only tokens with this service identity., schema: {type: string}}]
      responses: {'200': {description: The objects., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/AclToken'}}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/auth-method:
    put:
      tags: [acl]
      operationId: aclAuthMethodCreate
      summary: Create an auth method.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: &newAclAuthMethod {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/AclAuthMethod'}}}}
      responses: &isAclAuthMethod {'200': {description: The object., content: {application/json: {schema: {$ref: '#/components/schemas/AclAuthMethod'}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/auth-method/{name}:
    parameters: *aclPath_name
    get:
      tags: [acl]
      operationId: aclAuthMethodRead
      summary: Read an auth method.
      x-permission: acl:read
      parameters: *read
      responses: *isAclAuthMethod
      x-untried: tests/cluster/test_acl.py
    put:
      tags: [acl]
      operationId: aclAuthMethodUpdate
      summary: Replace an auth method.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: *newAclAuthMethod
      responses: *isAclAuthMethod
      x-untried: tests/cluster/test_acl.py
    delete:
      tags: [acl]
      operationId: aclAuthMethodDelete
      summary: Delete an auth method with its binding rules and tokens.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: *aclTrue
      x-untried: tests/cluster/test_acl.py

  /v1/acl/auth-methods:
    get:
      tags: [acl]
      operationId: aclAuthMethodList
      summary: List auth methods without their configuration.
      x-permission: acl:read
      parameters: *read
      responses: {'200': {description: The objects., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/AclAuthMethod'}}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/binding-rule:
    put:
      tags: [acl]
      operationId: aclBindingRuleCreate
      summary: Create a binding rule.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: &newAclBindingRule {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/AclBindingRule'}}}}
      responses: &isAclBindingRule {'200': {description: The object., content: {application/json: {schema: {$ref: '#/components/schemas/AclBindingRule'}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/binding-rule/{id}:
    parameters: *aclPath_id
    get:
      tags: [acl]
      operationId: aclBindingRuleRead
      summary: Read a binding rule.
      x-permission: acl:read
      parameters: *read
      responses: *isAclBindingRule
      x-untried: tests/cluster/test_acl.py
    put:
      tags: [acl]
      operationId: aclBindingRuleUpdate
      summary: Replace a binding rule.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: *newAclBindingRule
      responses: *isAclBindingRule
      x-untried: tests/cluster/test_acl.py
    delete:
      tags: [acl]
      operationId: aclBindingRuleDelete
      summary: Delete a binding rule.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: *aclTrue
      x-untried: tests/cluster/test_acl.py

  /v1/acl/binding-rules:
    get:
      tags: [acl]
      operationId: aclBindingRuleList
      summary: List binding rules.
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}, *acl_stale, *acl_consistent, *acl_max_stale, *acl_index, *acl_wait, *acl_cached, *acl_authmethod]
      responses: {'200': {description: The objects., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/AclBindingRule'}}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/import/{kind}:
    parameters: &aclPath_kind204 [{name: kind, in: path, required: true, description: The kind of object or token., schema: {type: string, enum: [policy, role, auth-method, binding-rule, token]}}]
    put:
      tags: [acl]
      operationId: aclImport
      summary: Store an ACL object of another cluster with its IDs and secret.
      x-permission: acl:write
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, description: The object as its read endpoint returned it.}}}}
      responses: {'200': {description: 'The stored object, or true if it was ignored.', content: {application/json: {schema: {type: [object, boolean]}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/login:
    post:
      tags: [acl]
      operationId: aclLogin
      summary: 'Exchange a bearer token, or a user name and password, for an ACL token.'
      x-permission: anyone
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, properties: {AuthMethod: {type: string}, BearerToken: {type: string}, Username: {type: string}, Password: {type: string}, Meta: {$ref: '#/components/schemas/Texts'}}}}}}
      responses: *isAclToken
      x-untried: tests/cluster/test_acl.py

  /v1/acl/login-methods:
    get:
      tags: [acl]
      operationId: aclLoginMethods
      summary: List the auth methods that people can sign in with.
      x-permission: anyone
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: {'200': {description: 'The methods of type oidc, github, saml and ldap.', content: {application/json: {schema: {type: array, items: {type: object, properties: {Name: {type: string}, DisplayName: {type: string}, Type: {type: string}}}}}}}, default: *aclError}
      x-untried: tests/cluster/test_oidc.py

  /v1/acl/oidc/auth-url:
    post:
      tags: [acl]
      operationId: aclOidcAuthUrl
      summary: 'Start a browser login, and get the identity provider''s URL.'
      x-permission: anyone
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, properties: {AuthMethod: {type: string}, RedirectURI: {type: string}, ClientNonce: {type: string}, Meta: {$ref: '#/components/schemas/Texts'}}}}}}
      responses: {'200': {description: The URL to open in a browser., content: {application/json: {schema: {type: object, properties: {AuthURL: {type: string}}}}}}, default: *aclError}
      x-untried: tests/cluster/test_oidc.py

  /v1/acl/oidc/callback:
    post:
      tags: [acl]
      operationId: aclOidcCallback
      summary: Exchange the identity provider's response for an ACL token.
      x-permission: anyone
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, properties: {AuthMethod: {type: string}, State: {type: string}, Code: {type: string}, ClientNonce: {type: string}, Meta: {$ref: '#/components/schemas/Texts'}}}}}}
      responses: *isAclToken
      x-untried: tests/cluster/test_oidc.py

  /v1/acl/logout:
    post:
      tags: [acl]
      operationId: aclLogout
      summary: 'Revoke the request''s token, which a login created.'
      x-permission: any token
      responses: *aclTrue
      x-untried: tests/cluster/test_acl.py

  /v1/acl/saml/metadata/{name}:
    parameters: *aclPath_name
    get:
      tags: [acl]
      operationId: aclSamlMetadata
      summary: Read the service provider metadata of a saml auth method.
      x-permission: anyone
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: {'200': {description: An EntityDescriptor., content: {application/samlmetadata+xml: {schema: {type: string}}}}, default: *aclError}
      x-untried: tests/cluster/test_saml.py

  /v1/acl/replication:
    get:
      tags: [acl]
      operationId: aclReplication
      summary: Read the status of ACL replication.
      x-permission: anyone
      responses: {'200': {description: Enabled only in a secondary datacenter., content: {application/json: {schema: {$ref: '#/components/schemas/AclReplication'}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/templated-policies:
    get:
      tags: [acl]
      operationId: aclTemplateList
      summary: List the policy templates.
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: {'200': {description: The templates by name., content: {application/json: {schema: {type: object, additionalProperties: {$ref: '#/components/schemas/AclTemplate'}}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/templated-policy/name/{name}:
    parameters: *aclPath_name
    get:
      tags: [acl]
      operationId: aclTemplateRead
      summary: Read a policy template.
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}]
      responses: {'200': {description: The template., content: {application/json: {schema: {$ref: '#/components/schemas/AclTemplate'}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/acl/templated-policy/preview/{name}:
    parameters: *aclPath_name
    post:
      tags: [acl]
      operationId: aclTemplatePreview
      summary: Render a policy template.
      x-permission: acl:read
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {Name: {type: string}}}}}}
      responses: *isAclPolicy
      x-untried: tests/cluster/test_acl.py

  /v1/acl/explain:
    post:
      tags: [acl]
      operationId: aclExplain
      summary: Test a permission and name the rule that decides it.
      x-permission: any token
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: {required: true, content: {application/json: {schema: {allOf: [{$ref: '#/components/schemas/AclPermission'}, {type: object, properties: {AccessorID: {type: string}, Rules: {type: string}}}]}}}}
      responses: {'200': {description: The decision and its rule., content: {application/json: {schema: {type: object, properties: {Allow: {type: boolean}, AccessorID: {type: string}, Source: {type: string}, Rule: {type: string}, Reason: {type: string}}}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/internal/acl/authorize:
    post:
      tags: [acl]
      operationId: aclAuthorize
      summary: Test several permissions of the request's token.
      x-permission: any token
      parameters: [{$ref: '#/components/parameters/ns'}]
      requestBody: {required: true, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/AclPermission'}}}}}
      responses: {'200': {description: One decision per permission., content: {application/json: {schema: {type: array, items: {allOf: [{$ref: '#/components/schemas/AclPermission'}, {type: object, properties: {Allow: {type: boolean}}}]}}}}}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/agent/token/{kind}:
    parameters: &aclPath_kind266 [{name: kind, in: path, required: true, description: The kind of object or token., schema: {type: string, enum: [default, agent, agent_recovery, replication, config_file_service_registration, dns, acl_token, acl_agent_token, agent_master, acl_agent_master_token, acl_replication_token]}}]
    put:
      tags: [agent]
      operationId: agentToken
      summary: Set one of the agent's own ACL tokens.
      x-permission: agent:write
      requestBody: {required: true, content: {application/json: {schema: {type: object, properties: {Token: {type: string}}}}}}
      responses: {'200': {description: The token is set. Empty body.}, default: *aclError}
      x-untried: tests/cluster/test_acl.py

  /v1/operator/replication:
    parameters: *plain
    get:
      tags: [replication]
      operationId: replicationStatus
      summary: Read the state and lag of each replication stream.
      x-permission: operator:read
      responses:
        '200':
          description: The roles and incoming streams of this datacenter.
          content: {application/json: {schema: {$ref: '#/components/schemas/ReplicationStatus'}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_replication.py

  /v1/operator/replication/kv:
    parameters: *plain
    get:
      tags: [replication]
      operationId: replicationRuleList
      summary: List the replicated KV prefixes.
      x-permission: operator:read
      parameters:
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The rules that include this datacenter.
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/ReplicationRule'}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_replication.py
    put:
      tags: [replication]
      operationId: replicationRulePut
      summary: Replicate a KV prefix between datacenters.
      x-permission: operator:write
      parameters:
        - $ref: '#/components/parameters/local'
        - $ref: '#/components/parameters/dry_run'
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ReplicationRule'}}}}
      responses:
        '200':
          description: Always true.
          content: {application/json: {schema: {type: boolean}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_replication.py
    delete:
      tags: [replication]
      operationId: replicationRuleDelete
      summary: Stop replicating a KV prefix; its keys stay.
      x-permission: operator:write
      parameters:
        - {name: prefix, in: query, required: true, description: The prefix of the rule., schema: {type: string}}
        - $ref: '#/components/parameters/local'
        - $ref: '#/components/parameters/dry_run'
      responses:
        '200':
          description: Always true.
          content: {application/json: {schema: {type: boolean}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: The prefix has no rule here., content: {text/plain: {schema: {type: string}}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_replication.py

  /v1/operator/replication/roots:
    parameters: *plain
    get:
      tags: [replication]
      operationId: replicationRootList
      summary: List the CA certificates of the primary datacenter.
      x-permission: operator:read
      parameters:
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: Public certificates in PEM.
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/ReplicationRoot'}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_replication.py

  /v1/operator/replication/conflicts:
    parameters: *plain
    get:
      tags: [replication]
      operationId: replicationConflictList
      summary: List writes that lost a conflict or were lost in a failover.
      x-permission: operator:read
      parameters:
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The entries that the token may read, oldest first.
          headers: {X-Konsul-Conflicts-Dropped: {description: Older entries that exceeded the limit., schema: {type: integer}}}
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/ReplicationConflict'}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_replication.py
    delete:
      tags: [replication]
      operationId: replicationConflictClear
      summary: Clear the list of conflicts.
      x-permission: operator:write
      parameters:
        - {name: until, in: query, description: Clear only the entries up to and including this ID., schema: {$ref: '#/components/schemas/Unsigned'}}
      responses:
        '200':
          description: Always true.
          content: {application/json: {schema: {type: boolean}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_replication.py

  /v1/operator/replication/verify:
    parameters: *plain
    put:
      tags: [replication]
      operationId: replicationVerify
      summary: 'Compare replicas with their sources by digest, and repair them.'
      x-permission: operator:write
      parameters:
        - {name: stream, in: query, description: 'Only this stream: acl, dr or kv:PREFIX.', schema: {type: string}}
        - {name: source, in: query, description: Only the stream from this datacenter., schema: {type: string}}
      responses:
        '200':
          description: One result per stream.
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/ReplicationVerification'}}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_replication.py

  /v1/operator/replication/accept:
    parameters: *plain
    put:
      tags: [replication]
      operationId: replicationAccept
      summary: Let a held stream replace the local rows.
      x-permission: acl:write
      parameters:
        - {name: stream, in: query, required: true, description: 'The held stream: acl, dr or kv:PREFIX.', schema: {type: string}}
        - {name: source, in: query, description: Only the stream from this datacenter., schema: {type: string}}
      responses:
        '200':
          description: Always true.
          content: {application/json: {schema: {type: boolean}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_replication.py

  /v1/operator/replication/promote:
    parameters: *plain
    put:
      tags: [replication]
      operationId: replicationPromote
      summary: Make this datacenter the ACL primary.
      x-permission: acl:write
      parameters:
        - $ref: '#/components/parameters/force'
      responses:
        '200':
          description: The status after the handover.
          content: {application/json: {schema: {$ref: '#/components/schemas/ReplicationStatus'}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_replication.py

  /v1/operator/migration:
    parameters: *plain
    get:
      tags: [migration]
      operationId: migrationRead
      summary: Read the state of the migration from Consul.
      x-permission: operator:read
      parameters:
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
        - $ref: '#/components/parameters/max_stale'
        - $ref: '#/components/parameters/index'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/cached'
      responses:
        '200':
          description: The state.
          headers: *readHeaders
          content: {application/json: {schema: {$ref: '#/components/schemas/Migration'}}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/conformance/test_move_keys.py
    put:
      tags: [migration]
      operationId: migrationStart
      summary: 'Let Consul own the keys, or change its addresses.'
      x-permission: management
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MigrationStart'}}}}
      responses:
        '200':
          description: The index of the change.
          content: {application/json: {schema: {type: object, required: [Index], properties: {Index: {type: integer}}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/conformance/test_move_keys.py
    delete:
      tags: [migration]
      operationId: migrationEnd
      summary: 'End the migration, so that no request goes to Consul.'
      x-permission: management
      responses:
        '200':
          description: The index of the change.
          content: {application/json: {schema: {type: object, required: [Index], properties: {Index: {type: integer}}}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/conformance/test_move_keys.py

  /v1/operator/migration/cutover/{step}:
    parameters:
      - {name: step, in: path, required: true, description: The step; docs/internals/migration.md., schema: {type: string, enum: [prepare, hold, release, commit, cancel]}}
      - $ref: '#/components/parameters/dc'
      - $ref: '#/components/parameters/pretty'
    put:
      tags: [migration]
      operationId: migrationStep
      summary: Take one step of a cut-over.
      x-permission: management
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MigrationStep'}}}}
      responses:
        '200':
          description: The index of the change.
          content: {application/json: {schema: {type: object, required: [Index], properties: {Index: {type: integer}}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/conformance/test_move_keys.py

  /v1/operator/migration/import:
    parameters: *plain
    put:
      tags: [migration]
      operationId: migrationImport
      summary: Store Consul's keys and sessions during a cut-over.
      x-permission: management
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MigrationImport'}}}}
      responses:
        '200':
          description: The index of the change.
          content: {application/json: {schema: {type: object, required: [Index], properties: {Index: {type: integer}}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/conformance/test_move_keys.py

  /v1/operator/migration/mirror:
    parameters: *plain
    put:
      tags: [migration]
      operationId: migrationMirror
      summary: 'Store the bridge''s marks, prepared queries and report.'
      x-permission: management
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MigrationMirror'}}}}
      responses:
        '200':
          description: The index of the change.
          content: {application/json: {schema: {type: object, required: [Index], properties: {Index: {type: integer}}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/conformance/test_move_keys.py

  /v1/operator/migration/marks:
    parameters: *plain
    get:
      tags: [migration]
      operationId: migrationMarks
      summary: 'List the mirrored objects, and the keys written during a cut-over.'
      x-permission: management
      parameters:
        - {name: prefix, in: query, description: Only the marks whose name has this prefix., schema: {type: string}, example: /v1/acl/}
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The marks, by name.
          headers: *readHeaders
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/MigrationMark'}}}}
        '400': {$ref: '#/components/responses/BadRead'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/conformance/test_move_keys.py

  /v1/operator/dr:
    parameters: *plain
    get:
      tags: [replication]
      operationId: drStatus
      summary: Read this datacenter's disaster recovery role.
      x-permission: operator:read
      responses:
        '200':
          description: The role and the state of the pair.
          content: {application/json: {schema: {$ref: '#/components/schemas/DrStatus'}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_dr.py
    put:
      tags: [replication]
      operationId: drSetup
      summary: Pair a primary datacenter with a standby.
      x-permission: acl:write
      parameters:
        - $ref: '#/components/parameters/local'
        - $ref: '#/components/parameters/dry_run'
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/DrPair'}}}}
      responses:
        '200':
          description: Always true.
          content: {application/json: {schema: {type: boolean}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_dr.py
    delete:
      tags: [replication]
      operationId: drRemove
      summary: Dissolve the DR pair; both datacenters become writable.
      x-permission: acl:write
      parameters:
        - $ref: '#/components/parameters/local'
        - $ref: '#/components/parameters/dry_run'
      responses:
        '200':
          description: Always true.
          content: {application/json: {schema: {type: boolean}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_dr.py

  /v1/operator/dr/promote:
    parameters: *plain
    put:
      tags: [replication]
      operationId: drPromote
      summary: Make this standby the DR primary.
      x-permission: acl:write
      parameters:
        - $ref: '#/components/parameters/force'
      responses:
        '200':
          description: The status after the handover.
          content: {application/json: {schema: {$ref: '#/components/schemas/DrStatus'}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_dr.py

  /v1/operator/dr/demote:
    parameters: *plain
    put:
      tags: [replication]
      operationId: drDemote
      summary: Hand the DR primary role to the standby without losing writes.
      x-permission: acl:write
      responses:
        '200':
          description: The status after the handover.
          content: {application/json: {schema: {$ref: '#/components/schemas/DrStatus'}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_dr.py

  /v1/operator/credentials:
    parameters: *plain
    get:
      tags: [operator]
      operationId: credentialsList
      summary: 'List the credentials of a secure cluster, with their age and expiry.'
      x-permission: operator:read
      responses:
        '200':
          description: The credentials, without secrets.
          content:
            application/json:
              schema:
                type: object
                properties:
                  Secure: {type: boolean}
                  Rotating: {type: string}
                  WaitingFor: {type: array, items: {type: string}}
                  Credentials:
                    type: array
                    items: {type: object, properties: {Name: {type: string}, ID: {type: string}, Created: {type: string}, Expires: {type: string}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_credentials.py

  /v1/operator/credentials/rotate/{name}:
    parameters: *plain
    put:
      tags: [operator]
      operationId: credentialsRotate
      summary: Begin to replace a credential of a secure cluster.
      x-permission: management
      parameters:
        - {name: name, in: path, required: true, description: The credential., schema: {type: string, enum: [ca, server-join-token, agent-join-token, gossip-key, management-token]}}
        - {name: force, in: query, description: Rotate even if some client agents cannot follow., allowEmptyValue: true, schema: {type: string}}
      responses:
        '200':
          description: The rotation has begun. The token is empty unless it is replaced too.
          content:
            application/json:
              schema: {type: object, properties: {ManagementToken: {type: string}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_credentials.py

  /v1/operator/federation/token:
    parameters: *plain
    put:
      tags: [operator]
      operationId: federationToken
      summary: Create a single-use token with which another secure cluster federates.
      x-permission: management
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                TTL: {type: string, description: From 1s to 168h. Defaults to 1h.}
      responses:
        '200':
          description: The token.
          content:
            application/json:
              schema: {type: object, properties: {Token: {type: string}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_credentials.py

  /v1/operator/federation/join:
    parameters: *plain
    put:
      tags: [operator]
      operationId: federationJoin
      summary: Federate this secure cluster with the one that issued a token.
      x-permission: management
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                Token: {type: string}
                KeepACLs: {type: boolean, description: Do not replicate from the ACL primary.}
                Force: {type: boolean, description: Join even if the primary would replace local objects.}
      responses:
        '200':
          description: The ACL primary of this datacenter after the join.
          content:
            application/json:
              schema: {type: object, properties: {Primary: {type: string}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_credentials.py

  /v1/operator/federation/datacenter/{name}:
    parameters: *plain
    delete:
      tags: [operator]
      operationId: federationRemove
      summary: Stop trusting a datacenter of a secure federation.
      x-permission: management
      parameters:
        - {name: name, in: path, required: true, description: The datacenter., schema: {type: string}}
      responses:
        '200':
          description: It is removed.
          content:
            application/json:
              schema: {type: boolean}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-untried: tests/cluster/test_credentials.py

  /v1/edge/nodes:
    get:
      tags: [edge]
      operationId: edgeNodeList
      summary: List edge nodes.
      x-permission: node:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/EdgeNode'}}
              examples: {edgeNodeList: {value: [{"Name":"shop","Prefixes":["config/"],"SharedPrefixes":[],"Services":["web"],"Heartbeat":"30s","Meta":{},"Status":{"Online":false,"LastContact":"","Address":"","Version":"","Error":"","PendingWrites":0,"QueuedBytes":0},"CreateIndex":69,"ModifyIndex":69}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4302, name: edgeNodeList, target: '/v1/edge/nodes', status: 200}

  /v1/edge/node/{name}:
    parameters:
      - {name: name, in: path, required: true, description: 'The edge node.', schema: {type: string}, example: shop}
    get:
      tags: [edge]
      operationId: edgeNodeRead
      summary: Read an edge node.
      x-permission: node:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EdgeNode'}
              examples: {edgeNodeRead: {value: {"Name":"shop","Prefixes":["config/"],"SharedPrefixes":[],"Services":["web"],"Heartbeat":"30s","Meta":{},"Status":{"Online":false,"LastContact":"","Address":"","Version":"","Error":"","PendingWrites":0,"QueuedBytes":0},"CreateIndex":69,"ModifyIndex":69}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: It does not exist., content: {text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4301, name: edgeNodeRead, target: '/v1/edge/node/shop', status: 200}
    put:
      tags: [edge]
      operationId: edgeNodeWrite
      summary: Create or replace an edge node.
      x-permission: acl:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/EdgeNode'}
            examples: {edgeNodeWrite: {value: {"Prefixes":["config/"],"Services":["web"]}}}
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {edgeNodeWrite: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4300, name: edgeNodeWrite, target: '/v1/edge/node/shop', status: 200}
    delete:
      tags: [edge]
      operationId: edgeNodeDelete
      summary: Delete an edge node and its devices.
      x-permission: acl:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {edgeNodeDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4353, name: edgeNodeDelete, target: '/v1/edge/node/shop', status: 200}

  /v1/edge/node-token/{name}:
    parameters:
      - {name: name, in: path, required: true, description: 'The edge node.', schema: {type: string}, example: shop}
    post:
      tags: [edge]
      operationId: edgeNodeTokenCreate
      summary: Replace an edge node's enrollment token.
      x-permission: acl:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 409 if it differs.', schema: {type: integer, format: uint64, minimum: 0}, example: 1}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {type: object, required: [Servers], properties: {Servers: {type: array, minItems: 1, maxItems: 16, items: {type: string}}, CACert: {type: string}}}
            examples: {edgeNodeTokenCreate: {value: {"Servers":["https://konsul.example:8501"]}}}
      responses:
        '200':
          description: The token, which is shown only once.
          content:
            application/json:
              schema: {type: object, required: [Token], properties: {Token: {type: string}}}
              examples: {edgeNodeTokenCreate: {value: {"Token":"konsul-edge.GAAAAAAAEgAkAAQACAAMABAAFAAAABgAEgAAACAAAAAoAAAAMAAAADQAAABcAAAAAAwHjGO_2BQAAAAABAAAAHNob3AAAAAABwAAAGRlZmF1bHQAAwAAAGRjMQAkAAAAYjE0OTM0ZTQtZjc0Ny00YWQ1LWExZjMtZTlkOTMwNjkxMGY0AAAAAAEAAAAEAAAAGwAAAGh0dHBzOi8va29uc3VsLmV4YW1wbGU6ODUwMQA"}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: It does not exist., content: {text/plain: {schema: {type: string}}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4303, name: edgeNodeTokenCreate, target: '/v1/edge/node-token/shop', status: 200}
    delete:
      tags: [edge]
      operationId: edgeNodeTokenDelete
      summary: Revoke an edge node.
      x-permission: acl:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 409 if it differs.', schema: {type: integer, format: uint64, minimum: 0}, example: 1}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The token is revoked.
          content:
            application/json:
              schema: {type: boolean}
              examples: {edgeNodeTokenDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: It does not exist., content: {text/plain: {schema: {type: string}}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4304, name: edgeNodeTokenDelete, target: '/v1/edge/node-token/shop', status: 200}

  /v1/edge/types:
    get:
      tags: [edge]
      operationId: deviceTypeList
      summary: List device types.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/DeviceType'}}
              examples: {deviceTypeList: {value: [{"Name":"sensor","Publish":["readings/{device}"],"Subscribe":[],"CreateIndex":72,"ModifyIndex":72}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4312, name: deviceTypeList, target: '/v1/edge/types', status: 200}

  /v1/edge/type/{name}:
    parameters:
      - {name: name, in: path, required: true, description: 'The device type.', schema: {type: string}, example: sensor}
    get:
      tags: [edge]
      operationId: deviceTypeRead
      summary: Read a device type.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DeviceType'}
              examples: {deviceTypeRead: {value: {"Name":"sensor","Publish":["readings/{device}"],"Subscribe":[],"CreateIndex":72,"ModifyIndex":72}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: It does not exist., content: {text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4311, name: deviceTypeRead, target: '/v1/edge/type/sensor', status: 200}
    put:
      tags: [edge]
      operationId: deviceTypeWrite
      summary: Create or replace a device type.
      x-permission: acl:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DeviceType'}
            examples: {deviceTypeWrite: {value: {"Publish":["readings/{device}"]}}}
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {deviceTypeWrite: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4310, name: deviceTypeWrite, target: '/v1/edge/type/sensor', status: 200}
    delete:
      tags: [edge]
      operationId: deviceTypeDelete
      summary: Delete a device type.
      x-permission: acl:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {deviceTypeDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4352, name: deviceTypeDelete, target: '/v1/edge/type/sensor', status: 200}

  /v1/edge/type-token/{name}:
    parameters:
      - {name: name, in: path, required: true, description: 'The device type.', schema: {type: string}, example: sensor}
    post:
      tags: [edge]
      operationId: deviceTypeTokenCreate
      summary: Replace a device type's registration token.
      x-permission: acl:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 409 if it differs.', schema: {type: integer, format: uint64, minimum: 0}, example: 1}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The token, which is shown only once.
          content:
            application/json:
              schema: {type: object, required: [Token], properties: {Token: {type: string}}}
              examples: {deviceTypeTokenCreate: {value: {"Token":"7732f8b6-aba2-4f1d-8e85-fed706d20053"}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: It does not exist., content: {text/plain: {schema: {type: string}}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4313, name: deviceTypeTokenCreate, target: '/v1/edge/type-token/sensor', status: 200}
    delete:
      tags: [edge]
      operationId: deviceTypeTokenDelete
      summary: Revoke a device type's registration token.
      x-permission: acl:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 409 if it differs.', schema: {type: integer, format: uint64, minimum: 0}, example: 1}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The token is revoked.
          content:
            application/json:
              schema: {type: boolean}
              examples: {deviceTypeTokenDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: It does not exist., content: {text/plain: {schema: {type: string}}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4314, name: deviceTypeTokenDelete, target: '/v1/edge/type-token/sensor', status: 200}

  /v1/edge/devices:
    get:
      tags: [edge]
      operationId: deviceList
      summary: List devices.
      x-permission: service:read
      parameters:
        - {name: node, in: query, description: 'Only the devices of this edge node.', schema: {type: string}, example: shop}
        - {name: type, in: query, description: 'Only the devices of this type.', schema: {type: string}, example: sensor}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Device'}}
              examples: {deviceList: {value: [{"Name":"shop.s1","Type":"sensor","Meta":{},"Desired":{"interval":60},"Disabled":false,"Status":{"Connected":false,"Reported":{},"Firmware":"","Update":"","UpdateDetail":""},"CreateIndex":75,"ModifyIndex":75}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4322, name: deviceList, target: '/v1/edge/devices', status: 200}

  /v1/edge/device/{name}:
    parameters:
      - {name: name, in: path, required: true, description: 'The device, as NODE.ID.', schema: {type: string}, example: shop.s1}
    get:
      tags: [edge]
      operationId: deviceRead
      summary: Read a device.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Device'}
              examples: {deviceRead: {value: {"Name":"shop.s1","Type":"sensor","Meta":{},"Desired":{"interval":60},"Disabled":false,"Status":{"Connected":false,"Reported":{},"Firmware":"","Update":"","UpdateDetail":""},"CreateIndex":75,"ModifyIndex":75}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: It does not exist., content: {text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4321, name: deviceRead, target: '/v1/edge/device/shop.s1', status: 200}
    put:
      tags: [edge]
      operationId: deviceWrite
      summary: Create or replace a device.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Device'}
            examples: {deviceWrite: {value: {"Type":"sensor","Desired":{"interval":60}}}}
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {deviceWrite: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4320, name: deviceWrite, target: '/v1/edge/device/shop.s1', status: 200}
    delete:
      tags: [edge]
      operationId: deviceDelete
      summary: Delete a device.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {deviceDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4351, name: deviceDelete, target: '/v1/edge/device/shop.s1', status: 200}

  /v1/edge/device-token/{name}:
    parameters:
      - {name: name, in: path, required: true, description: 'The device, as NODE.ID.', schema: {type: string}, example: shop.s1}
    post:
      tags: [edge]
      operationId: deviceTokenCreate
      summary: Replace a device's token.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 409 if it differs.', schema: {type: integer, format: uint64, minimum: 0}, example: 1}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The token, which is shown only once.
          content:
            application/json:
              schema: {type: object, required: [Token], properties: {Token: {type: string}}}
              examples: {deviceTokenCreate: {value: {"Token":"8a56d803-0a5d-4b9c-a6b7-efac2bf00fb9"}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: It does not exist., content: {text/plain: {schema: {type: string}}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4323, name: deviceTokenCreate, target: '/v1/edge/device-token/shop.s1', status: 200}
    delete:
      tags: [edge]
      operationId: deviceTokenDelete
      summary: Revoke a device's token.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 409 if it differs.', schema: {type: integer, format: uint64, minimum: 0}, example: 1}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: The token is revoked.
          content:
            application/json:
              schema: {type: boolean}
              examples: {deviceTokenDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: It does not exist., content: {text/plain: {schema: {type: string}}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4324, name: deviceTokenDelete, target: '/v1/edge/device-token/shop.s1', status: 200}

  /v1/edge/rollouts:
    get:
      tags: [edge]
      operationId: rolloutList
      summary: List firmware rollouts.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/Rollout'}}
              examples: {rolloutList: {value: [{"Name":"sensor","Version":"1.1","URL":"https://firmware.example/sensor-1.1.bin","SHA256":"0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef","Waves":["1","10%","100%"],"ErrorPercent":10,"CompletionPercent":90,"Paused":false,"Status":{"State":"running","Wave":1,"Devices":1,"Released":1,"Succeeded":0,"Failed":0},"CreateIndex":78,"ModifyIndex":78}]}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4332, name: rolloutList, target: '/v1/edge/rollouts', status: 200}

  /v1/edge/rollout/{name}:
    parameters:
      - {name: name, in: path, required: true, description: 'The device type.', schema: {type: string}, example: sensor}
    get:
      tags: [edge]
      operationId: rolloutRead
      summary: Read a device type's firmware rollout.
      x-permission: service:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rollout'}
              examples: {rolloutRead: {value: {"Name":"sensor","Version":"1.1","URL":"https://firmware.example/sensor-1.1.bin","SHA256":"0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef","Waves":["1","10%","100%"],"ErrorPercent":10,"CompletionPercent":90,"Paused":false,"Status":{"State":"running","Wave":1,"Devices":1,"Released":1,"Succeeded":0,"Failed":0},"CreateIndex":78,"ModifyIndex":78}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404': {description: It does not exist., content: {text/plain: {schema: {type: string}}}}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4331, name: rolloutRead, target: '/v1/edge/rollout/sensor', status: 200}
    put:
      tags: [edge]
      operationId: rolloutWrite
      summary: Start or change a firmware rollout.
      x-permission: service:write
      parameters:
        - {name: retry, in: query, description: 'Start again from the first wave.', schema: {type: boolean}, example: true}
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Rollout'}
            examples: {rolloutWrite: {value: {"Version":"1.1","URL":"https://firmware.example/sensor-1.1.bin","SHA256":"0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}}}
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {rolloutWrite: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4330, name: rolloutWrite, target: '/v1/edge/rollout/sensor', status: 200}
    delete:
      tags: [edge]
      operationId: rolloutDelete
      summary: Delete a firmware rollout.
      x-permission: service:write
      parameters:
        - {name: cas, in: query, description: 'The required ModifyIndex; 0 if the object must not be stored yet.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
      responses:
        '200':
          description: False if another change came first.
          content:
            application/json:
              schema: {type: boolean}
              examples: {rolloutDelete: {value: true}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4350, name: rolloutDelete, target: '/v1/edge/rollout/sensor', status: 200}

  /v1/edge/conflicts:
    get:
      tags: [edge]
      operationId: edgeConflictList
      summary: List the writes that have lost below shared prefixes.
      x-permission: key:read
      parameters:
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The result.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/EdgeConflict'}}
              examples: {edgeConflictList: {value: []}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4340, name: edgeConflictList, target: '/v1/edge/conflicts', status: 200}

  /v1/edge/sync/{name}:
    parameters:
      - {name: name, in: path, required: true, description: 'The edge node.', schema: {type: string}, example: shop}
    get:
      tags: [edge]
      operationId: edgePoll
      summary: 'Wait for changes, as an edge node.'
      x-permission: anyone
      description: A binary protocol that only edge nodes use; docs/internals/edge.md.
      parameters:
        - {name: space, in: query, description: 'The namespace of the edge node.', schema: {type: string}, example: default}
        - {name: hash, in: query, description: 'The hash of the data that the node stores.', schema: {type: integer, format: uint64, minimum: 0}, example: 0}
        - {name: wait, in: query, description: 'The longest wait for a change.', schema: {type: string}, example: 1s}
        - $ref: '#/components/parameters/dc'
      responses:
        '200':
          description: The result.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '403':
          description: The edge node is not authorized.
          content:
            text/plain:
              schema: {type: string}
              examples: {edgePoll: {value: "Permission denied: the edge node's token is unknown or revoked"}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4341, name: edgePoll, target: '/v1/edge/sync/shop', status: 403}
    post:
      tags: [edge]
      operationId: edgeExchange
      summary: 'Fetch or report changes, as an edge node.'
      x-permission: anyone
      description: A binary protocol that only edge nodes use; docs/internals/edge.md.
      parameters:
        - {name: space, in: query, description: 'The namespace of the edge node.', schema: {type: string}, example: default}
        - $ref: '#/components/parameters/dc'
      requestBody:
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        '200':
          description: The result.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '403':
          description: The edge node is not authorized.
          content:
            text/plain:
              schema: {type: string}
              examples: {edgeExchange: {value: "Permission denied: the edge node's token is unknown or revoked"}}
        '409': {$ref: '#/components/responses/Conflict'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 4342, name: edgeExchange, target: '/v1/edge/sync/shop', status: 403}

  /v1/portal/services:
    get:
      tags: [portal]
      operationId: portalServices
      summary: 'List services with their owners and scores, page by page.'
      x-permission: service:read
      description: 'The response header `Konsul-Complete` is `true` unless ACLs or network segments may hide a service or an instance.'
      parameters:
        - {name: q, in: query, description: 'Case-insensitive substring of the name, a tag or a label.', schema: {type: string}, example: shop}
        - {name: owner, in: query, description: 'Only this owner (case-insensitive); empty for none.', schema: {type: string}, example: payments}
        - {name: filter, in: query, description: 'A filter expression.', schema: {type: string}, example: 'Nodes == 1'}
        - &portal_scorecard {name: scorecard, in: query, description: 'The scorecard to use.', schema: {type: string, default: production}, example: production}
        - *browse_limit
        - *browse_cursor
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: One page of services.
          headers: *readHeaders
          content:
            application/json:
              schema: {type: object, required: [Items, Next], properties: {Items: {type: array, items: {$ref: '#/components/schemas/PortalService'}}, Next: *browse_next}}
              examples: {portalServices: {value: {"Items":[],"Next":""}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1950, name: portalServices, target: '/v1/portal/services?owner=payments', status: 200}

  /v1/portal/service/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The service., schema: {type: string}, example: shop}
    get:
      tags: [portal]
      operationId: portalService
      summary: 'Read a service''s owner, links, page and score.'
      x-permission: service:read
      parameters:
        - *portal_scorecard
        - $ref: '#/components/parameters/ns'
        - $ref: '#/components/parameters/dc'
        - $ref: '#/components/parameters/pretty'
        - $ref: '#/components/parameters/stale'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The service.
          headers: *readHeaders
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PortalService'}
              examples: {portalService: {value: {"Name":"shop","Owner":"","System":"","Lifecycle":"","Type":"","Description":"","Repository":"","Runbook":"","APIDocs":"","Page":"","Tags":[],"DependsOn":["db"],"Instances":1,"Healthy":1,"Unchecked":1,"Nodes":1,"HasEntry":false,"InMesh":false,"HasIntentions":false,"HasKeys":false,"HasSchema":false,"Idle":false,"Rules":4,"Failed":[{"Rule":"owner","Fix":"Set the meta key owner, or run `konsulctl catalog profile write -owner=TEAM SERVICE`."},{"Rule":"health-check","Fix":"Register every instance with an HTTP, TCP, gRPC, database or TTL check of its own."},{"Rule":"two-nodes","Fix":"Run instances on at least two nodes."}]}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '404':
          description: It has no instance and no catalog entry.
          content:
            text/plain:
              schema: {type: string}
        '500': {$ref: '#/components/responses/ServerError'}
        default: {$ref: '#/components/responses/Error'}
      x-tried:
        - {step: 1951, name: portalService, target: '/v1/portal/service/shop', status: 200}

components:
  securitySchemes:
    token: {type: apiKey, in: header, name: X-Consul-Token, description: The secret ID of an ACL token.}
    bearer: {type: http, scheme: bearer, description: The same secret as a bearer token.}
  headers:
    Idempotent-Replayed: {description: 'Present if this is the stored result of an earlier request with the same Idempotency-Key. Its locks may have been lost since.', schema: {type: boolean}}
    X-Consul-Index: {description: Index of the last change affecting the result; at least 1., schema: {type: integer, minimum: 1}}
    X-Consul-KnownLeader: {description: Whether the server knows a leader., schema: {type: boolean}}
    X-Consul-LastContact: {description: 'Milliseconds since the last contact with the leader, or the age of the data on a server that lags.', schema: {type: integer}}
    X-Consul-Effective-Consistency: {description: The consistency mode used., schema: {type: string, enum: [leader, consistent, stale]}}
  parameters:
    peer: {name: peer, in: query, description: Read what this cluster peer exports., schema: {type: string}, example: east}
    dc: {name: dc, in: query, description: The datacenter that serves the request; ignored under /v1/agent. An unknown one returns 500 `No path to datacenter`., schema: {type: string}, example: dc1}
    ns: {name: ns, in: query, description: 'The namespace (docs/reference/api/namespaces.md). Defaults to that of the token.', schema: {type: string}, example: default}
    idempotency_key: {name: Idempotency-Key, in: header, description: 'Makes a retry return the first result (docs/reference/api/idempotency.md).', schema: {type: string, pattern: '^[!-~]{1,128}$'}}
    pretty: {name: pretty, in: query, description: Indent the JSON by 4 spaces., allowEmptyValue: true, schema: {type: string}, example: ''}
    filter: {name: filter, in: query, description: Filter expression (docs/reference/api/filtering.md)., schema: {type: string}, example: ''}
    node_meta: {name: node-meta, in: query, description: 'Filter by node metadata KEY:VALUE. If repeated, all must match.', schema: {type: string}, example: 'rack:r7'}
    near: {name: near, in: query, description: Sort by round-trip time from this node or `_agent`., schema: {type: string}, example: _agent}
    stale: {name: stale, in: query, description: Read this server's local state. Conflicts with `consistent`., allowEmptyValue: true, schema: {type: string}, example: ''}
    consistent: {name: consistent, in: query, description: Confirm leadership with a quorum before reading., allowEmptyValue: true, schema: {type: string}, example: ''}
    max_stale: {name: max_stale, in: query, description: Allow a stale read if the last leader contact was within this time., schema: {type: string}, example: 5s}
    index: {name: index, in: query, description: Block until X-Consul-Index exceeds this value., schema: {$ref: '#/components/schemas/Unsigned'}, example: '1'}
    wait: {name: wait, in: query, description: Maximum wait with `index`. Defaults to 5m; capped at 10m., schema: {type: string}, example: 10ms}
    cached: {name: cached, in: query, description: Use the agent's automatically refreshed cache. Ignored by servers. Conflicts with `consistent`., allowEmptyValue: true, schema: {type: string}, example: ''}
    local: {name: local, in: query, description: Change only the datacenter that serves the request., allowEmptyValue: true, schema: {type: string}}
    dry_run: {name: dry-run, in: query, description: Check the request in all its datacenters and change nothing., allowEmptyValue: true, schema: {type: string}}
    force: {name: force, in: query, description: Promote without the old primary; its unreplicated writes are lost., allowEmptyValue: true, schema: {type: string}}
    history_key: {name: key, in: query, description: One key. Conflicts with `prefix`., schema: {type: string}, example: versioned/port}
    history_prefix: {name: prefix, in: query, description: All keys with this prefix. One history rule must cover it., schema: {type: string}}
    history_at: {name: at, in: query, description: 'The index, inclusive. Conflicts with `time`.', schema: {type: integer}, example: 42}
    history_time: {name: time, in: query, description: 'The time, inclusive.', schema: {type: string, format: date-time}}
    service_id: {name: id, in: path, required: true, description: Local service ID., schema: {type: string}}
    check_id: {name: id, in: path, required: true, description: Local check ID., schema: {type: string}}
    session: {name: id, x-go-name: SessionID, in: path, required: true, description: Session ID., schema: {type: string, format: uuid}}
  responses:
    Error:
      description: 'Any other error: 400 for a malformed request, 403 for a denial, 406 for an unsupported API version, 429 at a limit, or 500.'
      content: {text/plain: {schema: {type: string}}}
    BadRead:
      description: Conflicting or malformed parameters.
      content:
        text/plain:
          schema: {type: string}
          examples:
            conflict: {value: 'Cannot specify ?stale with ?consistent, conflicting semantics.'}
            index: {value: Invalid index}
            wait: {value: Invalid wait time}
    BadRequest:
      description: Invalid request.
      content: {text/plain: {schema: {type: string}}}
    BadBody:
      description: Invalid request body.
      content: {text/plain: {schema: {type: string}}}
    AclError:
      description: 401 with ACLs disabled; 403 for a denial or a missing token or policy; 404 for other missing objects; 400 or 500 for invalid input.
      content: {text/plain: {schema: {type: string}}}
    Conflict:
      description: The request conflicts with the cluster's state.
      content: {text/plain: {schema: {type: string}}}
    NoHistory:
      description: No history rule covers the key or prefix.
      content: {text/plain: {schema: {type: string}}}
    HistoryGone:
      description: The point is outside the retained history. The text names a usable index.
      content: {text/plain: {schema: {type: string}}}
    Overloaded:
      description: The cluster is overloaded. Nothing was changed.
      headers: {Retry-After: {description: Seconds., schema: {type: integer}}}
      content: {text/plain: {schema: {type: string}}}
    ServerError:
      description: '`No cluster leader` or another failure. A write with an unknown outcome may still commit.'
      content: {text/plain: {schema: {type: string}}}
  schemas:
    Peering:
      type: object
      required: [ID, Name, State, StreamStatus, Remote]
      properties:
        ID: {type: string}
        Name: {type: string}
        State: {type: string, enum: [PENDING, ESTABLISHING, ACTIVE, FAILING, TERMINATED]}
        Error: {type: string}
        Meta: {type: object, additionalProperties: {type: string}}
        PeerID: {type: string}
        PeerServerAddresses: {type: array, items: {type: string}}
        PeerCAPems: {type: array, items: {type: string}}
        TokenExpirationTime: {type: string, description: Of the unused token.}
        StreamStatus:
          type: object
          properties:
            ImportedServices: {type: array, items: {type: string}}
            ExportedServices: {type: array, items: {type: string}}
            LastHeartbeat: {type: [string, 'null']}
            LastReceive: {type: [string, 'null']}
            LastSend: {type: [string, 'null']}
        Remote:
          type: object
          properties:
            Partition: {type: string}
            Datacenter: {type: string}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    AnomalyTrack:
      type: object
      properties:
        Start: {type: string}
        StepSeconds: {type: integer, format: uint64, minimum: 0}
        Values: {type: array, items: {type: [number, 'null']}}
    AnomalySeries:
      type: object
      properties:
        Service: {type: string}
        Metric: {type: string}
        Namespace: {type: string}
        Learning: {type: boolean}
        Time: {type: string}
        Value: {type: [number, 'null']}
        Recent: {$ref: '#/components/schemas/AnomalyTrack'}
        Hourly: {$ref: '#/components/schemas/AnomalyTrack'}
    Capacity:
      type: object
      properties:
        Service: {type: string}
        Metric: {type: string}
        Status: {type: string}
        Note: {type: string}
        Instances: {type: integer, format: uint64, minimum: 0}
        PerInstance: {type: integer, format: uint64, minimum: 0}
        Replicas: {type: integer, format: uint64, minimum: 0}
        Load: {type: [number, 'null']}
        Peak: {type: [number, 'null']}
        BacktestError: {type: [number, 'null']}
        YesterdayError: {type: [number, 'null']}
        LastWeekError: {type: [number, 'null']}
        Forecast: {type: array, items: {type: object, properties: {Time: {type: string}, Value: {type: [number, 'null']}, Low: {type: [number, 'null']}, High: {type: [number, 'null']}}}}
    RemediationRequest:
      type: object
      properties:
        Service: {type: string}
        Policy: {type: string}
        Steps: {type: array, items: {type: object, properties: {Action: {type: string}, For: {type: string}, Destination: {type: string}, Weight: {type: integer, format: uint64, minimum: 0}}}}
        Instances: {type: array, items: {type: object, properties: {Node: {type: string}, ID: {type: string}}}}
        Trigger: {type: string}
    Intention:
      type: object
      properties:
        ID: {type: string, description: Only for intentions that were created with POST.}
        Description: {type: string}
        SourceNS: {type: string}
        SourceName: {type: string}
        DestinationNS: {type: string}
        DestinationName: {type: string}
        SourceType: {type: string}
        Action: {type: string, description: allow or deny; absent with Permissions.}
        Permissions: {type: array, items: {type: object}}
        Meta: {type: object, additionalProperties: {type: string}}
        Precedence: {type: integer}
        Hash: {type: string, description: For the parameter cas.}
        CreatedAt: {type: string}
        UpdatedAt: {type: string}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    Unsigned: {type: integer, format: uint64, minimum: 0, maximum: 18446744073709551615}
    NodeId: {type: string, pattern: '^[0-9a-f]{16}$'}
    NodeUuid:
      description: Node ID as a UUID. Requests also accept the 16-digit short form.
      type: string
      pattern: '^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-8000-6b6f6e73756c$'
    Coordinate:
      description: Network coordinate in seconds; the distance between two estimates the round-trip time.
      type: object
      required: [Vec, Error, Adjustment, Height]
      properties:
        Vec: {type: array, minItems: 8, maxItems: 8, items: {type: number}}
        Error: {type: number}
        Adjustment: {type: number}
        Height: {type: number}
    NodeCoordinate:
      type: object
      required: [Node, Segment, Coord]
      properties:
        Node: {type: string}
        Segment: {type: string}
        Coord: {$ref: '#/components/schemas/Coordinate'}
    DatacenterCoordinates:
      type: object
      required: [Datacenter, AreaID, Coordinates]
      properties:
        Datacenter: {type: string}
        AreaID: {type: string}
        Coordinates: {type: array, items: {$ref: '#/components/schemas/NodeCoordinate'}}
    GossipKey: {type: object, required: [Key], properties: {Key: {description: '16, 24 or 32 bytes in base64.', type: string}}}
    Keyring:
      description: The keys of a pool, with the number of members that have each.
      type: object
      required: [WAN, Datacenter, Segment, PrimaryKeys, Keys, NumNodes]
      properties:
        WAN: {type: boolean}
        Datacenter: {type: string}
        Segment: {type: string}
        PrimaryKeys: {description: The keys used for encryption., type: object, additionalProperties: {$ref: '#/components/schemas/Unsigned'}}
        Keys: {type: object, additionalProperties: {$ref: '#/components/schemas/Unsigned'}}
        NumNodes: {$ref: '#/components/schemas/Unsigned'}
    Success: {type: object, required: [Success], properties: {Success: {type: boolean}}}
    Duration:
      description: A string such as "10s" or "1m30s", or nanoseconds.
      type: [string, integer]
    Names: {type: [array, 'null'], items: {type: string}}
    Texts: {type: [object, 'null'], additionalProperties: {type: string}}
    AclPermission: {type: object, required: [Resource, Access], properties: {Resource: {type: string}, Segment: {type: string}, Access: {type: string, enum: [read, list, write, write-prefix, write-any]}}}
    AclTemplate: {type: object, properties: {TemplateName: {type: string}, Schema: {type: string}, Template: {type: string}, Description: {type: string}}}
    TxnOp:
      type: object
      description: Exactly one of the five operation types.
      properties:
        KV: {$ref: '#/components/schemas/KvOp'}
        Node:
          type: object
          required: [Verb, Node]
          properties:
            Verb: {type: string, description: 'get, set, cas, delete or delete-cas.'}
            Node: {$ref: '#/components/schemas/Node'}
        Service:
          type: object
          required: [Verb, Node, Service]
          properties:
            Verb: {type: string, description: 'get, set, cas, delete or delete-cas.'}
            Node: {type: string}
            Service: {$ref: '#/components/schemas/Service'}
        Check:
          type: object
          required: [Verb, Check]
          properties:
            Verb: {type: string, description: 'get, set, cas, delete or delete-cas.'}
            Check: {$ref: '#/components/schemas/Check'}
        Session:
          type: object
          required: [Verb, Session]
          properties:
            Verb: {type: string, const: delete}
            Session: {type: object, required: [ID], properties: {ID: {type: string}}}
    TxnReply:
      type: object
      required: [Results, Errors]
      properties:
        Results:
          type: [array, 'null']
          items:
            type: object
            description: One of the four result types; only get verbs return `Value`.
            properties:
              KV: {$ref: '#/components/schemas/KvEntry'}
              Node: {$ref: '#/components/schemas/Node'}
              Service: {$ref: '#/components/schemas/Service'}
              Check: {$ref: '#/components/schemas/Check'}
        Errors:
          type: [array, 'null']
          items: {$ref: '#/components/schemas/TxnFailure'}
    ServiceDefinition:
      type: object
      required: [Name]
      properties:
        Name: {type: string}
        ID: {type: string, description: Defaults to the name.}
        Tags: {$ref: '#/components/schemas/Names'}
        Address: {type: string}
        Port: {type: integer}
        SocketPath: {type: string}
        TaggedAddresses: {type: [object, 'null']}
        Meta: {$ref: '#/components/schemas/Texts'}
        Weights: {type: [object, 'null'], properties: {Passing: {type: integer}, Warning: {type: integer}}}
        EnableTagOverride: {type: boolean}
        Check: {$ref: '#/components/schemas/CheckDefinition'}
        Checks: {type: [array, 'null'], items: {$ref: '#/components/schemas/CheckDefinition'}}
        Kind: {type: string, description: 'connect-proxy, mesh-gateway, terminating-gateway, ingress-gateway or api-gateway. Empty for other services.'}
        Ports: {type: [array, 'null'], items: {$ref: '#/components/schemas/NamedPort'}}
        Locality: {$ref: '#/components/schemas/Locality'}
        Proxy: {$ref: '#/components/schemas/ProxyDefinition'}
        Connect: {$ref: '#/components/schemas/ConnectDefinition'}
    NamedPort:
      type: object
      required: [Name, Port]
      properties:
        Name: {type: string}
        Port: {type: integer}
        Default: {type: boolean, description: Whether this is the service's Port.}
    Locality:
      type: object
      properties:
        Region: {type: string}
        Zone: {type: string}
    ConnectDefinition:
      type: object
      properties:
        Native: {type: boolean, description: The service joins the mesh without a proxy.}
        SidecarService: {$ref: '#/components/schemas/SidecarDefinition'}
    SidecarDefinition:
      type: object
      description: A proxy that is registered and deregistered with its service. An empty object selects all defaults.
      properties:
        Name: {type: string, description: Defaults to the service's name with the suffix -sidecar-proxy.}
        Kind: {type: string, description: Defaults to connect-proxy.}
        Tags: {$ref: '#/components/schemas/Names'}
        Address: {type: string}
        Port: {type: integer, description: Defaults to a free port of the agent's sidecar range.}
        SocketPath: {type: string}
        TaggedAddresses: {type: [object, 'null']}
        Meta: {$ref: '#/components/schemas/Texts'}
        Weights: {type: [object, 'null'], properties: {Passing: {type: integer}, Warning: {type: integer}}}
        EnableTagOverride: {type: boolean}
        Locality: {$ref: '#/components/schemas/Locality'}
        Check: {$ref: '#/components/schemas/CheckDefinition'}
        Checks: {type: [array, 'null'], items: {$ref: '#/components/schemas/CheckDefinition'}}
        Proxy: {$ref: '#/components/schemas/ProxyDefinition'}
    ProxyDefinition:
      type: object
      description: The settings of a proxy or gateway. A sidecar's destination and local service default to its service.
      properties:
        DestinationServiceName: {type: string}
        DestinationServiceID: {type: string}
        LocalServiceAddress: {type: string}
        LocalServicePort: {type: integer}
        LocalServiceSocketPath: {type: string}
        Mode: {type: string, description: direct or transparent.}
        MutualTLSMode: {type: string}
        Config: {type: object, additionalProperties: {}}
        Upstreams: {type: array, items: {$ref: '#/components/schemas/UpstreamDefinition'}}
        MeshGateway: {$ref: '#/components/schemas/MeshGatewayConfig'}
        Expose: {$ref: '#/components/schemas/ExposeConfig'}
        TransparentProxy: {$ref: '#/components/schemas/TransparentProxyConfig'}
        AccessLogs: {$ref: '#/components/schemas/AccessLogsConfig'}
        EnvoyExtensions: {type: array, items: {$ref: '#/components/schemas/EnvoyExtension'}}
    UpstreamDefinition:
      type: object
      required: [DestinationName]
      properties:
        DestinationType: {type: string, description: 'service (the default) or prepared_query.'}
        DestinationName: {type: string}
        DestinationNamespace: {type: string}
        DestinationPartition: {type: string, description: Only default.}
        DestinationPeer: {type: string}
        Datacenter: {type: string}
        LocalBindAddress: {type: string}
        LocalBindPort: {type: integer, description: 'This or LocalBindSocketPath is required, except in transparent mode.'}
        LocalBindSocketPath: {type: string}
        LocalBindSocketMode: {type: string}
        Config: {type: object, additionalProperties: {}}
        MeshGateway: {$ref: '#/components/schemas/MeshGatewayConfig'}
    MeshGatewayConfig:
      type: object
      properties:
        Mode: {type: string, description: 'none, local or remote.'}
    ExposeConfig:
      type: object
      properties:
        Checks: {type: boolean}
        Paths: {type: array, items: {$ref: '#/components/schemas/ExposePath'}}
    ExposePath:
      type: object
      required: [Path, ListenerPort]
      properties:
        Path: {type: string}
        ListenerPort: {type: integer}
        LocalPathPort: {type: integer}
        Protocol: {type: string, description: http or http2.}
    TransparentProxyConfig:
      type: object
      properties:
        OutboundListenerPort: {type: integer}
        DialedDirectly: {type: boolean}
    AccessLogsConfig:
      type: object
      properties:
        Enabled: {type: boolean}
        DisableListenerLogs: {type: boolean}
        Type: {type: string}
        Path: {type: string}
        JSONFormat: {type: string}
        TextFormat: {type: string}
    EnvoyExtension:
      type: object
      description: Stored but not applied. A required extension and builtin/ext-authz are rejected.
      properties:
        Name: {type: string}
        Required: {type: boolean}
        Arguments: {type: object, additionalProperties: {}}
        ConsulVersion: {type: string}
        EnvoyVersion: {type: string}
    DeregisterRequest:
      type: object
      required: [Node]
      properties:
        Node: {type: string}
        ServiceID: {type: string}
        CheckID: {type: string}
        Datacenter: {type: string}
    KvOp:
      type: object
      required: [Verb, Key]
      properties:
        Verb: {type: string, description: 'set, cas, lock, unlock, get, get-or-empty, get-tree, check-index, check-session, check-not-exists, delete, delete-tree or delete-cas.'}
        Key: {type: string}
        Value: {type: string, contentEncoding: base64}
        Flags: {$ref: '#/components/schemas/Unsigned'}
        Index: {$ref: '#/components/schemas/Unsigned'}
        Session: {type: string}
    TxnFailure:
      type: object
      required: [OpIndex, What]
      properties:
        OpIndex: {type: integer}
        What: {type: string}
    SnapshotCounts:
      type: object
      required: [Added, Changed, Removed, Unchanged]
      properties:
        Added: {type: integer}
        Changed: {type: integer}
        Removed: {type: integer}
        Unchanged: {type: integer}
    SnapshotDiff:
      type: object
      required: [SnapshotIndex, Keys, Sessions, Nodes, Checks, LocksLost, Changes]
      properties:
        SnapshotIndex: {type: integer, format: uint64}
        Keys: {$ref: '#/components/schemas/SnapshotCounts'}
        Sessions: {$ref: '#/components/schemas/SnapshotCounts'}
        Nodes: {$ref: '#/components/schemas/SnapshotCounts'}
        Checks: {$ref: '#/components/schemas/SnapshotCounts'}
        Services: {$ref: '#/components/schemas/SnapshotCounts'}
        Queries: {$ref: '#/components/schemas/SnapshotCounts'}
        Policies: {$ref: '#/components/schemas/SnapshotCounts'}
        Roles: {$ref: '#/components/schemas/SnapshotCounts'}
        AuthMethods: {$ref: '#/components/schemas/SnapshotCounts'}
        BindingRules: {$ref: '#/components/schemas/SnapshotCounts'}
        Tokens: {$ref: '#/components/schemas/SnapshotCounts'}
        HistoryRules: {$ref: '#/components/schemas/SnapshotCounts'}
        Versions: {$ref: '#/components/schemas/SnapshotCounts'}
        Namespaces: {$ref: '#/components/schemas/SnapshotCounts'}
        Assignments: {$ref: '#/components/schemas/SnapshotCounts'}
        Users: {$ref: '#/components/schemas/SnapshotCounts'}
        Segments: {$ref: '#/components/schemas/SnapshotCounts'}
        TokenQuotas: {$ref: '#/components/schemas/SnapshotCounts'}
        Usage: {$ref: '#/components/schemas/SnapshotCounts'}
        UsageSettings: {$ref: '#/components/schemas/SnapshotCounts'}
        ConfigEntries: {$ref: '#/components/schemas/SnapshotCounts'}
        CARoots: {$ref: '#/components/schemas/SnapshotCounts'}
        CAConfigurations: {$ref: '#/components/schemas/SnapshotCounts'}
        KVSchemas: {$ref: '#/components/schemas/SnapshotCounts'}
        AlertRules: {$ref: '#/components/schemas/SnapshotCounts'}
        Silences: {$ref: '#/components/schemas/SnapshotCounts'}
        AlertDestinations: {$ref: '#/components/schemas/SnapshotCounts'}
        AnomalyWatches: {$ref: '#/components/schemas/SnapshotCounts'}
        RemediationPolicies: {$ref: '#/components/schemas/SnapshotCounts'}
        EdgeNodes: {$ref: '#/components/schemas/SnapshotCounts'}
        DeviceTypes: {$ref: '#/components/schemas/SnapshotCounts'}
        Devices: {$ref: '#/components/schemas/SnapshotCounts'}
        Rollouts: {$ref: '#/components/schemas/SnapshotCounts'}
        VirtualAddresses: {$ref: '#/components/schemas/SnapshotCounts'}
        Peerings: {$ref: '#/components/schemas/SnapshotCounts'}
        RemediationRuns: {$ref: '#/components/schemas/SnapshotCounts'}
        LocksLost: {type: integer}
        Changes:
          type: array
          maxItems: 1000
          items:
            type: object
            required: [Change, Kind, Key]
            properties:
              Change: {type: string, enum: [added, changed, removed]}
              Kind: {type: string, description: 'Such as key, session, node or ACL token.'}
              Key: {type: string}
    PreparedQueryRequest:
      type: object
      required: [Service]
      properties:
        Name: {type: string, maxLength: 255, description: Case-insensitive query name. Required unless Session is set.}
        Session: {type: string, description: The query is deleted when this session is invalidated.}
        Token: {type: string}
        Template: {type: object, description: docs/reference/api/query.md}
        Service:
          type: object
          description: docs/reference/api/query.md
          required: [Service]
          properties:
            Service: {type: string}
            Failover: {type: object}
            OnlyPassing: {type: boolean}
            IgnoreCheckIDs: {type: array, items: {type: string}}
            Near: {type: string}
            Tags: {type: array, items: {type: string}}
            NodeMeta: {type: object}
            ServiceMeta: {type: object}
            Connect: {type: boolean}
        DNS: {type: object, properties: {TTL: {type: string}}}
    SessionRequest:
      type: object
      properties:
        Name: {type: string}
        Node: {type: string, description: The node the session is bound to. Defaults to the queried agent.}
        TTL: {type: [string, integer], description: '10s to 24h, as a string or nanoseconds. Defaults to no expiry.'}
        LockDelay: {$ref: '#/components/schemas/Duration'}
        Behavior: {type: string, enum: [release, delete]}
        Checks:
          type: array
          description: Consul's legacy name for NodeChecks. If either is present and empty, the session uses no check from either.
          items: {type: string}
        NodeChecks: {type: array, items: {type: string}}
        ServiceChecks:
          type: array
          items: {type: object, required: [ID], properties: {ID: {type: string}, Namespace: {type: string}}}
    RegisterRequest:
      type: object
      required: [Node]
      properties:
        ID: {type: string}
        Node: {type: string}
        Address: {type: string}
        Datacenter: {type: string}
        TaggedAddresses: {$ref: '#/components/schemas/Texts'}
        NodeMeta: {$ref: '#/components/schemas/Texts'}
        SkipNodeUpdate: {type: boolean}
        Service: {$ref: '#/components/schemas/Service'}
        Check: {$ref: '#/components/schemas/RegisteredCheck'}
        Checks: {type: array, items: {$ref: '#/components/schemas/RegisteredCheck'}}
    RegisteredCheck:
      type: object
      properties:
        Node: {type: string}
        CheckID: {type: string}
        Name: {type: string}
        Status: {type: string, enum: [passing, warning, critical]}
        Notes: {type: string}
        Output: {type: string}
        ServiceID: {type: string, description: ID of a service on the node. Omit for a node check.}
        Type: {type: string}
    AgentVersion:
      type: object
      required: [SHA, BuildDate, HumanVersion, FIPS]
      properties:
        SHA: {type: string}
        BuildDate: {type: string}
        HumanVersion: {type: string}
        FIPS: {type: string}
    AgentSelf:
      type: object
      required: [Config, DebugConfig, Coord, Member, Stats, Meta]
      properties:
        Config:
          type: object
          required: [Datacenter, NodeName, NodeID, Server, Version, SessionTTLMin]
          properties:
            Datacenter: {type: string}
            PrimaryDatacenter: {type: string}
            NodeName: {type: string}
            NodeID: {type: string}
            Server: {type: boolean}
            Revision: {type: string}
            Version: {type: string, description: 'The compatible Consul version, then a plus sign and the Konsul version.'}
            SessionTTLMin: {type: integer, description: Nanoseconds.}
        DebugConfig:
          type: object
          properties:
            ConnectEnabled: {type: boolean}
            GRPCPort: {type: integer, description: -1 if the port is closed.}
            GRPCAddrs: {type: array, items: {type: string}}
            GRPCTLSPort: {type: integer}
            GRPCTLSAddrs: {type: array, items: {type: string}}
            SerfAdvertiseAddrLAN: {type: string}
            AdvertiseAddrLAN: {type: string}
            AdvertiseAddrWAN: {type: string}
            TaggedAddresses: {type: object, additionalProperties: {type: string}}
            SessionTTLMin: {type: integer}
            Telemetry:
              type: object
              description: Lets collectors detect whether Consul-named metrics are available.
              properties:
                MetricsPrefix: {type: string}
                DisableHostname: {type: boolean}
                PrometheusOpts: {type: object, properties: {Expiration: {type: string}}}
        Coord: {type: 'null'}
        Member:
          oneOf: [{$ref: '#/components/schemas/AgentMember'}, {type: 'null'}]
        Stats: {type: object, additionalProperties: {type: object, additionalProperties: {type: string}}}
        Meta: {type: 'null'}
        xDS:
          type: object
          description: Only with an open gRPC port.
          properties:
            SupportedProxies: {type: object, additionalProperties: {type: array, items: {type: string}}}
            Port: {type: integer}
            Ports: {type: object, properties: {Plaintext: {type: integer}, TLS: {type: integer}}}
    Metrics:
      type: object
      required: [Timestamp, Gauges, Points, Counters, Samples]
      properties:
        Timestamp: {type: string}
        Gauges: {type: array, items: {$ref: '#/components/schemas/Metric'}}
        Points: {type: array, items: {$ref: '#/components/schemas/Metric'}}
        Counters: {type: array, items: {$ref: '#/components/schemas/Metric'}}
        Samples: {type: array, items: {$ref: '#/components/schemas/Metric'}}
    Metric:
      type: object
      required: [Name, Labels]
      properties:
        Name: {type: string}
        Labels: {type: object, additionalProperties: {type: string}}
        Value: {type: number}
        Count: {type: number}
        Sum: {type: number}
        Min: {type: number}
        Max: {type: number}
        Mean: {type: number}
        Stddev: {type: number}
    Host:
      type: object
      required: [Memory, CPU, Host, Disk, CollectionTime, Errors]
      properties:
        Memory: {type: [object, 'null'], additionalProperties: {type: number}, description: Bytes.}
        CPU:
          type: [array, 'null']
          items:
            type: object
            properties:
              cpu: {type: integer}
              vendorId: {type: string}
              family: {type: string}
              model: {type: string}
              stepping: {type: integer}
              physicalId: {type: string}
              coreId: {type: string}
              cores: {type: integer}
              modelName: {type: string}
              mhz: {type: number}
              cacheSize: {type: integer, description: KiB.}
              flags: {type: array, items: {type: string}}
              microcode: {type: string}
        Host:
          type: [object, 'null']
          properties:
            hostname: {type: string}
            uptime: {type: integer, description: Seconds.}
            bootTime: {type: integer, description: Seconds since the epoch.}
            procs: {type: integer}
            os: {type: string}
            platform: {type: string}
            platformFamily: {type: string}
            platformVersion: {type: string}
            kernelVersion: {type: string}
            kernelArch: {type: string}
            virtualizationSystem: {type: string}
            virtualizationRole: {type: string}
            hostId: {type: string}
        Disk:
          type: [object, 'null']
          description: The file system of the data directory.
          properties:
            path: {type: string}
            fstype: {type: string}
            total: {type: integer}
            free: {type: integer}
            used: {type: integer}
            usedPercent: {type: number}
            inodesTotal: {type: integer}
            inodesUsed: {type: integer}
            inodesFree: {type: integer}
            inodesUsedPercent: {type: number}
        CollectionTime: {type: integer, description: Nanoseconds since the epoch.}
        Errors: {$ref: '#/components/schemas/Names'}
    RaftConfiguration:
      type: object
      required: [Servers, Index]
      properties:
        Servers:
          type: array
          items:
            type: object
            required: [ID, Node, Address, Leader, ProtocolVersion, Voter, LastIndex]
            properties:
              ID: {$ref: '#/components/schemas/NodeUuid'}
              Node: {type: string}
              Address: {type: string}
              Leader: {type: boolean}
              ProtocolVersion: {type: string}
              Voter: {type: boolean}
              LastIndex: {type: integer, format: uint64}
        Index: {type: integer, format: uint64}
    AutopilotServer:
      type: object
      required: [ID, Name, Address, LastContact, LastTerm, LastIndex, Healthy]
      properties:
        ID: {$ref: '#/components/schemas/NodeUuid'}
        Name: {type: string}
        Address: {type: string}
        SerfStatus: {type: string}
        NodeStatus: {type: string}
        Leader: {type: boolean}
        LastContact: {type: string}
        Version: {type: string}
        StableSince: {type: string}
        LastTerm: {type: integer, format: uint64}
        LastIndex: {type: integer, format: uint64}
        Healthy: {type: boolean}
        Voter: {type: boolean}
        ReadReplica: {type: boolean}
        Status: {type: string}
        NodeType: {type: string}
        RedundancyZone: {type: string}
    AutopilotHealth:
      type: object
      required: [Healthy, FailureTolerance, Servers]
      properties:
        Healthy: {type: boolean}
        FailureTolerance: {type: integer}
        Servers: {type: array, items: {$ref: '#/components/schemas/AutopilotServer'}}
    AutopilotState:
      type: object
      required: [Healthy, FailureTolerance, OptimisticFailureTolerance, Servers, Leader, Voters]
      properties:
        Healthy: {type: boolean}
        FailureTolerance: {type: integer}
        OptimisticFailureTolerance: {type: integer}
        Servers: {type: object, additionalProperties: {$ref: '#/components/schemas/AutopilotServer'}}
        Leader: {type: string}
        Voters: {type: array, items: {type: string}}
        ReadReplicas: {type: array, items: {type: string}}
        RedundancyZones: {type: object, additionalProperties: {$ref: '#/components/schemas/AutopilotZone'}}
    AutopilotZone:
      type: object
      required: [Servers, Voters, FailureTolerance]
      properties:
        Servers: {type: array, items: {type: string}}
        Voters: {type: array, items: {type: string}}
        FailureTolerance: {type: integer}
    Member:
      type: object
      required: [ID, Node, Address]
      properties:
        ID: {$ref: '#/components/schemas/NodeId'}
        Node: {type: string}
        Address: {type: string}
    ClusterStatus:
      type: object
      required: [ID, Node, Cluster, State, Term, Leader, Voters, Servers, Changing, Member]
      properties:
        ID: {$ref: '#/components/schemas/NodeId'}
        Node: {type: string}
        Cluster: {type: string}
        State: {type: string, enum: [follower, pre-candidate, candidate, leader]}
        Term: {type: integer, format: uint64}
        LastContact: {type: string}
        LastIndex: {type: integer, format: uint64}
        CommitIndex: {type: integer, format: uint64}
        AppliedIndex: {type: integer, format: uint64}
        Leader:
          oneOf: [{$ref: '#/components/schemas/Member'}, {type: 'null'}]
        Voters: {type: integer}
        Servers: {type: integer}
        Changing: {type: boolean}
        Member: {type: boolean}
    ClusterPeers:
      type: object
      required: [Index, Term, LastIndex, Changing, Peers]
      properties:
        Index: {type: integer, format: uint64}
        Term: {type: integer, format: uint64}
        LastIndex: {type: integer, format: uint64}
        Changing: {type: boolean}
        Peers:
          type: array
          items:
            type: object
            required: [ID, Node, Address, Leader, Voter, Leaving]
            properties:
              ID: {$ref: '#/components/schemas/NodeId'}
              Node: {type: string}
              Address: {type: string}
              Leader: {type: boolean}
              Voter: {type: boolean}
              Leaving: {type: boolean}
              MatchIndex: {type: integer, format: uint64}
              Lag: {type: integer}
              LastContact: {type: string}
              Snapshot: {type: boolean}
    Timing:
      type: object
      required: [Count, Sum, Max]
      properties:
        Count: {type: integer}
        Sum: {type: string}
        Max: {type: string}
    ClusterStats:
      type: object
      required: [ID, Node, Cluster, State, Term]
      properties:
        ID: {$ref: '#/components/schemas/NodeId'}
        Node: {type: string}
        Cluster: {type: string}
        State: {type: string}
        Term: {type: integer, format: uint64}
        LastContact: {type: string}
        LastIndex: {type: integer, format: uint64}
        CommitIndex: {type: integer, format: uint64}
        AppliedIndex: {type: integer, format: uint64}
        Leader: {type: string}
        DurableIndex: {type: integer, format: uint64}
        LogBaseIndex: {type: integer, format: uint64}
        SnapshotIndex: {type: integer, format: uint64}
        SnapshotBytes: {type: integer}
        LeaderChanges: {type: integer}
        Elections: {type: integer}
        LogEntries: {type: integer}
        RejectedProposals: {type: integer}
        UncommittedBytes: {type: integer}
        SnapshotsSent: {type: integer}
        SnapshotsInstalled: {type: integer}
        FollowersGoneBack: {type: integer}
        CommitTime: {$ref: '#/components/schemas/Timing'}
        ApplyTime: {$ref: '#/components/schemas/Timing'}
        SyncTime: {$ref: '#/components/schemas/Timing'}
        SnapshotTime: {$ref: '#/components/schemas/Timing'}
    AclReplication:
      type: object
      properties:
        Enabled: {type: boolean}
        Running: {type: boolean, description: False while the stream is held.}
        SourceDatacenter: {type: string}
        ReplicationType: {type: string, enum: ['', tokens]}
        ReplicatedIndex: {type: integer, format: uint64}
        ReplicatedRoleIndex: {type: integer, format: uint64, description: Equal to ReplicatedIndex.}
        ReplicatedTokenIndex: {type: integer, format: uint64, description: Equal to ReplicatedIndex.}
        LastSuccess: {type: string, format: date-time}
        LastError: {type: string, format: date-time, description: The current time while an error lasts.}
        LastErrorMessage: {type: string, description: Missing when empty.}
    ReplicationStream:
      type: object
      properties:
        Stream: {type: string, description: 'acl, dr or kv:PREFIX.'}
        Source: {type: string}
        State: {type: string, enum: [syncing, replicating, held, failing]}
        ReplicatedIndex: {type: integer, format: uint64, description: An index of the source; 0 until a sync completes.}
        LagMillis: {type: integer, description: Upper bound on staleness; -1 if unknown.}
        LastSuccess: {type: string, format: date-time}
        LastError: {type: string}
        Verified: {type: string, description: End of the last digest comparison in RFC 3339; empty before the first.}
        Repairs: {type: integer, description: Ranges that verification found different.}
        Skipped: {type: array, items: {type: string}, description: Rows that could not be stored.}
    ReplicationStatus:
      type: object
      properties:
        Datacenter: {type: string}
        Primary: {anyOf: [{$ref: '#/components/schemas/ReplicationRole'}, {type: 'null'}]}
        DR: {anyOf: [{$ref: '#/components/schemas/ReplicationRole'}, {type: 'null'}]}
        Streams: {type: array, items: {$ref: '#/components/schemas/ReplicationStream'}}
        SplitBrain: {type: array, items: {type: string}}
        Conflicts: {type: integer}
    ReplicationVerification:
      type: object
      properties:
        Stream: {type: string}
        Source: {type: string}
        Equal: {type: boolean, description: Nothing was repaired or skipped.}
        Repairs: {type: integer}
    MigrationConsul:
      type: object
      properties:
        Servers: {type: array, items: {type: string}, description: 'The API addresses of Consul''s servers, as IP:PORT.'}
        HTTPS: {type: boolean}
        CA: {type: string, description: The CA certificates in PEM. Defaults to those that health checks trust.}
        ServerName: {type: string, description: 'The name in the servers'' certificates. Defaults to their address, or with UseAgentCertificate to server.DATACENTER.DOMAIN.'}
        UseAgentCertificate: {type: boolean, description: Use each server's own RPC certificate and CAs.}
        MaxConnections: {type: integer, description: From each server to each of Consul's. Defaults to 160.}
    MigrationSample:
      type: object
      properties:
        Count: {type: integer}
        Names: {type: array, items: {type: string}, description: The first 50.}
    MigrationReport:
      type: object
      properties:
        OnConsul: {$ref: '#/components/schemas/MigrationSample'}
        OnKonsul: {$ref: '#/components/schemas/MigrationSample'}
        Problems: {$ref: '#/components/schemas/MigrationSample'}
        Lag: {type: integer, description: 'Nanoseconds, in whole seconds.'}
        NextStep: {type: string}
    Migration:
      type: object
      properties:
        Phase: {type: string, enum: [none, forwarding, preparing, holding, cut-over]}
        Consul: {$ref: '#/components/schemas/MigrationConsul'}
        Report: {$ref: '#/components/schemas/MigrationReport'}
        Attempt: {type: integer}
        LateIndex: {type: integer}
        WantedIndex: {type: integer}
        MirroredIndex: {type: integer}
        BridgeActive: {type: boolean, description: The report is out of date unless this is true.}
        OwnsACLs: {type: boolean, description: False in a secondary datacenter.}
    MigrationStart:
      type: object
      required: [Consul]
      properties:
        Consul: {$ref: '#/components/schemas/MigrationConsul'}
        ConsulIndex: {type: integer, description: A recent index of Consul.}
    MigrationStep:
      type: object
      properties:
        Attempt: {type: integer, description: The index that prepare has returned.}
        Limit: {$ref: '#/components/schemas/Duration'}
        ConsulIndex: {type: integer, description: A recent index of Consul.}
        LateIndex: {type: integer, description: 'For commit, the state''s LateIndex before Consul was last read.'}
        Queries: {type: array, items: {type: object}, description: 'For commit, the prepared queries that have a session.'}
    MigrationImport:
      type: object
      required: [Attempt]
      properties:
        Attempt: {type: integer}
        Sessions: {type: array, items: {type: object}, description: 'Each as the body that creates one, with its ID.'}
        Deleted: {type: array, items: {type: string}}
        Keys: {type: array, items: {$ref: '#/components/schemas/KvEntry'}}
        Delayed: {type: array, items: {type: string}, description: The keys that cannot be locked for LockDelay.}
        LockDelay: {$ref: '#/components/schemas/Duration'}
    MigrationMirror:
      type: object
      properties:
        Marks: {type: array, items: {$ref: '#/components/schemas/MigrationMark'}}
        Unmarked: {type: array, items: {type: string}}
        Queries: {type: array, items: {type: object}, description: Prepared queries with their IDs.}
        MirroredIndex: {type: integer}
        Report: {$ref: '#/components/schemas/MigrationReport'}
    DrPair:
      type: object
      required: [Standby]
      properties:
        Primary: {type: string, description: Defaults to the datacenter that serves the request.}
        Standby: {type: string}
        Witness: {type: string, description: A third datacenter.}
        Automatic: {type: boolean, description: Fail over without an operator; needs a Witness.}
        FailoverAfter: {$ref: '#/components/schemas/Duration'}
        ID: {type: string, description: Identifies this setup of the pair; generated unless the request is local.}
    DrStatus:
      type: object
      properties:
        Datacenter: {type: string}
        Role: {type: string, enum: [primary, standby, witness, promoting, demoted, none]}
        Writable: {type: boolean}
        State: {anyOf: [{$ref: '#/components/schemas/ReplicationRole'}, {type: 'null'}]}
        Replication: {anyOf: [{$ref: '#/components/schemas/ReplicationStream'}, {type: 'null'}]}
        SplitBrain: {type: array, items: {type: string}}
        LostWrites: {type: integer}
    # Records, written by net/api/openapi_test.cc.
    AclAssignment:
      type: object
      properties:
        ID: {type: string}
        Description: {type: string}
        Role: {type: object, properties: {ID: {type: string}, Name: {type: string}}}
        AuthMethod: {type: string, description: Missing when empty.}
        AuthMethodNamespace: {type: string, description: Missing when empty.}
        User: {type: string, description: Missing when empty.}
        Group: {type: string, description: Missing when empty.}
        AccessorID: {type: string, description: Missing when empty.}
        ExpirationTime: {type: string, description: Missing when empty.}
        CreateTime: {type: string, description: Missing when empty.}
        CreatedBy: {type: string, description: Missing when empty.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
        Namespace: {type: string, description: Missing when empty.}
    AclAuthMethod:
      type: object
      properties:
        Name: {type: string}
        Type: {type: string}
        DisplayName: {type: string, description: Missing when empty.}
        Description: {type: string}
        MaxTokenTTL: {type: string, description: Missing when empty.}
        TokenLocality: {type: string, description: Missing when empty.}
        Config: {type: object, additionalProperties: {}, description: Missing when empty.}
        NamespaceRules: {type: array, items: {type: object, properties: {Selector: {type: string}, BindNamespace: {type: string}}}, description: Missing when empty.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
        Namespace: {type: string, description: Missing when empty.}
    AclBindingRule:
      type: object
      properties:
        ID: {type: string}
        Description: {type: string}
        AuthMethod: {type: string}
        Selector: {type: string}
        BindType: {type: string}
        BindName: {type: string}
        BindVars: {type: object, properties: {Name: {type: string}}, description: Missing when empty.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
        Namespace: {type: string, description: Missing when empty.}
    AclPolicy:
      type: object
      properties:
        ID: {type: string}
        Name: {type: string}
        Description: {type: string}
        Rules: {type: string, description: Missing when empty.}
        Datacenters: {type: [array, 'null'], items: {type: string}}
        Hash: {type: [string, 'null'], contentEncoding: base64}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
        Namespace: {type: string, description: Missing when empty.}
    AclRole:
      type: object
      properties:
        ID: {type: string}
        Name: {type: string}
        Description: {type: string}
        Inherits: {type: array, items: {type: object, properties: {ID: {type: string}, Name: {type: string}}}, description: Missing when empty.}
        Policies: {type: array, items: {type: object, properties: {ID: {type: string}, Name: {type: string}}}, description: Missing when empty.}
        ServiceIdentities: {type: array, items: {type: object, properties: {ServiceName: {type: string}, Datacenters: {type: array, items: {type: string}}}}, description: Missing when empty.}
        NodeIdentities: {type: array, items: {type: object, properties: {NodeName: {type: string}, Datacenter: {type: string}}}, description: Missing when empty.}
        TemplatedPolicies: {type: array, items: {type: object, properties: {TemplateName: {type: string}, TemplateVariables: {type: object, properties: {Name: {type: string}}}, Datacenters: {type: array, items: {type: string}}}}, description: Missing when empty.}
        Hash: {type: [string, 'null'], contentEncoding: base64}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
        Namespace: {type: string, description: Missing when empty.}
    AclToken:
      type: object
      properties:
        AccessorID: {type: string}
        SecretID: {type: string}
        Description: {type: string}
        Roles: {type: array, items: {type: object, properties: {ID: {type: string}, Name: {type: string}}}, description: Missing when empty.}
        Local: {type: boolean}
        AuthMethod: {type: string, description: Missing when empty.}
        ExpirationTime: {type: string, description: Missing when empty.}
        CreateTime: {type: string}
        User: {type: string, description: Missing when empty.}
        AuthMethodNamespace: {type: string, description: Missing when empty.}
        Policies: {type: array, items: {type: object, properties: {ID: {type: string}, Name: {type: string}}}, description: Missing when empty.}
        ServiceIdentities: {type: array, items: {type: object, properties: {ServiceName: {type: string}, Datacenters: {type: array, items: {type: string}}}}, description: Missing when empty.}
        NodeIdentities: {type: array, items: {type: object, properties: {NodeName: {type: string}, Datacenter: {type: string}}}, description: Missing when empty.}
        TemplatedPolicies: {type: array, items: {type: object, properties: {TemplateName: {type: string}, TemplateVariables: {type: object, properties: {Name: {type: string}}}, Datacenters: {type: array, items: {type: string}}}}, description: Missing when empty.}
        Hash: {type: [string, 'null'], contentEncoding: base64}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
        Namespace: {type: string, description: Missing when empty.}
    AclUser:
      type: object
      properties:
        ID: {type: string}
        AuthMethod: {type: string}
        Name: {type: string}
        Groups: {type: array, items: {type: string}}
        LastLogin: {type: string}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
        Namespace: {type: string, description: Missing when empty.}
    AgentMember:
      type: object
      properties:
        Name: {type: string}
        Addr: {type: string}
        Port: {type: integer}
        Tags: {type: [object, 'null'], additionalProperties: {type: string}}
        Status: {type: integer, description: '1 alive, 2 leaving, 3 left, 4 failed.'}
        ProtocolMin: {type: integer}
        ProtocolMax: {type: integer}
        ProtocolCur: {type: integer}
        DelegateMin: {type: integer}
        DelegateMax: {type: integer}
        DelegateCur: {type: integer}
    AgentService:
      type: object
      properties:
        Kind: {type: string, description: Missing when empty.}
        ID: {type: string}
        Service: {type: string}
        Tags: {type: array, items: {type: string}}
        Meta: {type: object, additionalProperties: {type: string}}
        Port: {type: integer}
        Ports: {type: array, items: {type: object, properties: {Name: {type: string}, Port: {type: integer}, Default: {type: boolean}}}, description: Missing when empty.}
        Address: {type: string}
        SocketPath: {type: string, description: Missing when empty.}
        TaggedAddresses: {type: object, additionalProperties: {type: object, properties: {Address: {type: string}, Port: {type: integer}}}, description: Missing when empty.}
        Weights: {type: object, properties: {Passing: {type: integer}, Warning: {type: integer}}}
        EnableTagOverride: {type: boolean}
        ContentHash: {type: string, description: Missing when empty.}
        Proxy: {type: object, additionalProperties: {}, description: Missing when empty.}
        Connect: {type: object, properties: {Native: {type: boolean}}, description: Missing when empty.}
        Datacenter: {type: string}
        Locality: {type: object, additionalProperties: {}, description: Missing when empty.}
    AgentServiceHealth:
      type: object
      properties:
        AggregatedStatus: {type: string}
        Service: {type: object, properties: {Kind: {type: string}, ID: {type: string}, Service: {type: string}, Tags: {type: array, items: {type: string}}, Meta: {type: object, additionalProperties: {type: string}}, Port: {type: integer}, Ports: {type: array, items: {type: object, properties: {Name: {type: string}, Port: {type: integer}, Default: {type: boolean}}}}, Address: {type: string}, SocketPath: {type: string}, TaggedAddresses: {type: object, additionalProperties: {type: object, properties: {Address: {type: string}, Port: {type: integer}}}}, Weights: {type: object, properties: {Passing: {type: integer}, Warning: {type: integer}}}, EnableTagOverride: {type: boolean}, ContentHash: {type: string}, Proxy: {type: object, additionalProperties: {}}, Connect: {type: object, properties: {Native: {type: boolean}}}, Datacenter: {type: string}, Locality: {type: object, additionalProperties: {}}}}
        Checks: {type: array, items: {type: object, properties: {Node: {type: string}, CheckID: {type: string}, Name: {type: string}, Status: {type: string}, Notes: {type: string}, Output: {type: string}, ServiceID: {type: string}, ServiceName: {type: string}, ServiceTags: {type: array, items: {type: string}}, Type: {type: string}, Interval: {type: string}, Timeout: {type: string}, ExposedPort: {type: integer}, Definition: {type: object, additionalProperties: {}}, CreateIndex: {type: integer, format: uint64}, ModifyIndex: {type: integer, format: uint64}}}}
    Alert:
      type: object
      properties:
        ID: {type: string}
        Rule: {type: string}
        Type: {type: string}
        Namespace: {type: string}
        Service: {type: string}
        Subject: {type: string}
        Severity: {type: string}
        Status: {type: string, description: '`firing` or `resolved`.'}
        Summary: {type: string}
        StartsAt: {type: string}
        EndsAt: {type: string}
        Silenced: {type: boolean}
        Owner: {type: string, description: Missing when empty.}
    AlertDestination:
      type: object
      properties:
        Name: {type: string}
        Type: {type: string}
        Host: {type: string}
        Namespaces: {type: array, items: {type: string}}
        Services: {type: array, items: {type: string}}
        Owners: {type: array, items: {type: string}, description: Missing when empty.}
        MinSeverity: {type: string}
        GroupWait: {type: string}
        Heartbeat: {type: string}
        Pending: {type: integer, format: uint64, description: Alerts that await delivery.}
        Error: {type: string}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    AlertRule:
      type: object
      properties:
        Name: {type: string}
        Type: {type: string}
        Service: {type: string}
        Threshold: {type: integer, format: uint64}
        For: {type: string}
        Severity: {type: string}
        Description: {type: string}
        Disabled: {type: boolean}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    AlertSilence:
      type: object
      properties:
        Name: {type: string}
        Rule: {type: string}
        Service: {type: string}
        Comment: {type: string}
        EndsAt: {type: string}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    Anomaly:
      type: object
      properties:
        ID: {type: string}
        Service: {type: string}
        Metric: {type: string}
        Severity: {type: string}
        Explanation: {type: string}
        StartsAt: {type: string}
        EndsAt: {type: string}
    AnomalyWatch:
      type: object
      properties:
        Name: {type: string}
        Service: {type: string}
        Interval: {type: string}
        Source: {type: string}
        Query: {type: string}
        PerInstance: {type: integer, format: uint64}
        MinReplicas: {type: integer, format: uint64}
        MaxReplicas: {type: integer, format: uint64}
        Error: {type: string, description: Missing when empty.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    AutopilotConfiguration:
      type: object
      properties:
        CleanupDeadServers: {type: boolean, description: Demote and eventually remove failed servers.}
        LastContactThreshold: {type: string}
        MaxTrailingLogs: {type: integer, format: uint64}
        MinQuorum: {type: integer, format: uint64}
        ServerStabilizationTime: {type: string}
        RedundancyZoneTag: {type: string}
        DisableUpgradeMigration: {type: boolean}
        UpgradeVersionTag: {type: string}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    BrowseGraph:
      type: object
      properties:
        Services: {type: array, items: {type: object, properties: {Name: {type: string}, Status: {type: string}, Impacted: {type: boolean}}}}
        Edges: {type: array, items: {type: object, properties: {From: {type: string}, To: {type: string}, Cycle: {type: boolean}, Intention: {type: string}}}}
        Impacted: {type: integer, format: uint64, description: Includes omitted services.}
        Truncated: {type: boolean}
    BrowseInstance:
      type: object
      properties:
        Node: {type: object, properties: {ID: {type: string}, Node: {type: string}, Address: {type: string}, Datacenter: {type: string}, TaggedAddresses: {type: [object, 'null'], additionalProperties: {type: string}}, Meta: {type: [object, 'null'], additionalProperties: {type: string}}, CreateIndex: {type: integer, format: uint64}, ModifyIndex: {type: integer, format: uint64}}}
        Service: {type: object, properties: {Kind: {type: string}, ID: {type: string}, Service: {type: string}, Tags: {type: array, items: {type: string}}, Address: {type: string}, TaggedAddresses: {type: object, additionalProperties: {type: object, properties: {Address: {type: string}, Port: {type: integer}}}}, Meta: {type: object, additionalProperties: {type: string}}, Port: {type: integer}, Ports: {type: array, items: {type: object, properties: {Name: {type: string}, Port: {type: integer}, Default: {type: boolean}}}}, SocketPath: {type: string}, Weights: {type: object, properties: {Passing: {type: integer}, Warning: {type: integer}}}, EnableTagOverride: {type: boolean}, Proxy: {type: object, additionalProperties: {}}, Connect: {type: object, properties: {Native: {type: boolean}}}, Locality: {type: object, additionalProperties: {}}, CreateIndex: {type: integer, format: uint64}, ModifyIndex: {type: integer, format: uint64}}}
        Checks: {type: array, items: {type: object, properties: {Node: {type: string}, CheckID: {type: string}, Name: {type: string}, Status: {type: string}, Notes: {type: string}, Output: {type: string}, ServiceID: {type: string}, ServiceName: {type: string}, ServiceTags: {type: array, items: {type: string}}, Type: {type: string}, Interval: {type: string}, Timeout: {type: string}, ExposedPort: {type: integer}, Definition: {type: object, additionalProperties: {}}, CreateIndex: {type: integer, format: uint64}, ModifyIndex: {type: integer, format: uint64}}}}
        Status: {type: string}
        Maintenance: {type: boolean}
        Sidecar: {type: object, properties: {ID: {type: string}, Service: {type: string}, Checks: {type: array, items: {type: object, properties: {Node: {type: string}, CheckID: {type: string}, Name: {type: string}, Status: {type: string}, Notes: {type: string}, Output: {type: string}, ServiceID: {type: string}, ServiceName: {type: string}, ServiceTags: {type: array, items: {type: string}}, Type: {type: string}, Interval: {type: string}, Timeout: {type: string}, ExposedPort: {type: integer}, Definition: {type: object, additionalProperties: {}}, CreateIndex: {type: integer, format: uint64}, ModifyIndex: {type: integer, format: uint64}}}}}, description: 'With fold-sidecars: its least healthy sidecar proxy. Missing when empty.'}
    BrowseKey:
      type: object
      properties:
        Key: {type: string}
        Folder: {type: boolean, description: 'If true, the other fields are empty.'}
        Size: {type: integer, format: uint64, description: Bytes of the value.}
        Flags: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
        Session: {type: string, description: 'The lock holder, or empty.'}
    BrowseKvUsage:
      type: object
      properties:
        Keys: {type: integer, format: uint64}
        Bytes: {type: integer, format: uint64, description: Of the values.}
        Locked: {type: integer, format: uint64, description: Keys with a lock.}
    BrowseLock:
      type: object
      properties:
        Key: {type: string}
        Session: {type: string}
        LockIndex: {type: integer, format: uint64}
    BrowseNode:
      type: object
      properties:
        Node: {type: string}
        ID: {type: string}
        Address: {type: string}
        Meta: {type: object, additionalProperties: {type: string}}
        Status: {type: string, description: That of the worst node-level check.}
        Maintenance: {type: boolean}
        Agent: {type: boolean, description: Whether it has a serfHealth check.}
        Services: {type: integer, format: uint64, description: Readable instances on the node.}
        Checks: {type: array, items: {type: object, properties: {Node: {type: string}, CheckID: {type: string}, Name: {type: string}, Status: {type: string}, Notes: {type: string}, Output: {type: string}, ServiceID: {type: string}, ServiceName: {type: string}, ServiceTags: {type: array, items: {type: string}}, Type: {type: string}, Interval: {type: string}, Timeout: {type: string}, ExposedPort: {type: integer}, Definition: {type: object, additionalProperties: {}}, CreateIndex: {type: integer, format: uint64}, ModifyIndex: {type: integer, format: uint64}}}, description: Node-level checks.}
    BrowseService:
      type: object
      properties:
        Name: {type: string}
        Kind: {type: string}
        Tags: {type: array, items: {type: string}, description: The first 16 in sorted order.}
        Status: {type: string, description: That of the worst instance.}
        Instances: {type: integer, format: uint64}
        Passing: {type: integer}
        Warning: {type: integer}
        Critical: {type: integer}
        Maintenance: {type: integer, description: Instances in maintenance; also counted as critical.}
        Primaries: {type: integer, format: uint64, description: Non-critical instances that a database check has tagged primary. Those tagged multi-primary count as one. Missing when empty.}
        Sidecars: {type: integer, format: uint64, description: 'With fold-sidecars: the number of its sidecar proxies. Missing when empty.'}
    BrowseSession:
      type: object
      properties:
        ID: {type: string}
        Name: {type: string}
        Node: {type: string}
        LockDelay: {type: integer, format: uint64, description: Nanoseconds.}
        Behavior: {type: string}
        TTL: {type: string}
        NodeChecks: {type: array, items: {type: string}}
        ServiceChecks: {type: [array, 'null'], items: {type: object, properties: {ID: {type: string}, Namespace: {type: string}}}}
        Checks: {type: array, items: {type: string}, description: Missing when empty.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
        Locks: {type: integer, format: uint64, description: Readable keys that it holds.}
    BrowseSummary:
      type: object
      properties:
        Services: {type: object, properties: {Total: {type: integer, format: uint64}, Passing: {type: integer}, Warning: {type: integer}, Critical: {type: integer}}}
        Instances: {type: object, properties: {Total: {type: integer, format: uint64}, Passing: {type: integer}, Warning: {type: integer}, Critical: {type: integer}}}
        Nodes: {type: object, properties: {Total: {type: integer, format: uint64}, Passing: {type: integer}, Warning: {type: integer}, Critical: {type: integer}}}
    CARoot:
      type: object
      properties:
        ID: {type: string}
        Name: {type: string}
        SerialNumber: {type: integer, format: uint64}
        SigningKeyID: {type: string}
        ExternalTrustDomain: {type: string}
        NotBefore: {type: string}
        NotAfter: {type: string}
        RootCert: {type: string}
        IntermediateCerts: {type: [array, 'null'], items: {type: string}}
        Active: {type: boolean}
        PrivateKeyType: {type: string}
        PrivateKeyBits: {type: integer, format: uint64}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    Check:
      type: object
      properties:
        Node: {type: string}
        CheckID: {type: string, description: Defaults to the name in requests.}
        Name: {type: string}
        Status: {type: string, description: 'passing, warning or critical.'}
        Notes: {type: string}
        Output: {type: string}
        ServiceID: {type: string}
        ServiceName: {type: string}
        ServiceTags: {type: array, items: {type: string}}
        Type: {type: string}
        Interval: {type: string}
        Timeout: {type: string}
        ExposedPort: {type: integer}
        Definition: {title: ExternalDefinition, type: object, additionalProperties: {}}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    CheckDefinition:
      type: object
      properties:
        ID: {type: string, description: Defaults to the name.}
        Name: {type: string}
        Notes: {type: string}
        ServiceID: {type: string}
        Status: {type: string, description: 'Initial status: passing, warning or critical.'}
        TTL: {type: integer, format: uint64, description: Like other durations also accepts a string such as "30s".}
        HTTP: {type: string}
        Method: {type: string}
        Body: {type: string}
        Header: {type: object, additionalProperties: {type: array, items: {type: string}}}
        TCP: {type: string}
        Interval: {type: integer, format: uint64}
        Timeout: {type: integer, format: uint64}
        DeregisterCriticalServiceAfter: {type: integer, format: uint64}
        SuccessBeforePassing: {type: integer}
        FailuresBeforeWarning: {type: integer}
        FailuresBeforeCritical: {type: integer}
        UDP: {type: string}
        Args: {type: array, items: {type: string}, description: The program and its arguments.}
        AliasNode: {type: string}
        AliasService: {type: string}
        DisableRedirects: {type: boolean}
        OutputMaxSize: {type: integer, format: uint64}
        GRPC: {type: string, description: An address with an optional /SERVICE suffix.}
        GRPCUseTLS: {type: boolean}
        TCPUseTLS: {type: boolean}
        H2PING: {type: string}
        H2PingUseTLS: {type: boolean, description: Defaults to true.}
        TLSSkipVerify: {type: boolean}
        TLSServerName: {type: string, description: Name to verify the certificate against. Defaults to the host.}
        DockerContainerID: {type: string, description: The container in which Args run.}
        CheckID: {type: string, description: Takes precedence over ID.}
        AliasNamespace: {type: string, description: The namespace of AliasService. Defaults to that of the check.}
        PostgreSQL: {type: string, description: 'Like the other databases and brokers, HOST or HOST:PORT.'}
        MySQL: {type: string}
        MariaDB: {type: string}
        Redis: {type: string}
        MongoDB: {type: string}
        Kafka: {type: string}
        Elasticsearch: {type: string}
        RabbitMQ: {type: string}
        NATS: {type: string}
        Username: {type: string}
        PasswordFile: {type: string, description: A file that the agent's check_password_files allows.}
        Database: {type: string}
        SASLMechanism: {type: string}
        UseTLS: {type: boolean}
        MaxLag: {type: integer, format: uint64, description: A replica with more lag is critical.}
        ExpectStatus: {type: string, description: 'The HTTP status codes that pass, such as "200-299,404".'}
        ExpectBody: {type: string, description: A regular expression that the first 64 KiB of the body must match.}
        PassingTags: {type: array, items: {type: string}, description: Tags that the service has only while this check passes.}
        WarningTags: {type: array, items: {type: string}}
        CriticalTags: {type: array, items: {type: string}}
    CheckResult:
      type: object
      properties:
        Time: {type: string}
        Status: {type: string}
        Output: {type: string}
    Dependent:
      type: object
      properties:
        Service: {type: string}
        Registered: {type: boolean, description: 'False: a dependency without instances.'}
        DependsOn: {type: array, items: {type: string}}
        Cycle: {type: string, description: Shared by all services in a dependency cycle.}
    Device:
      type: object
      properties:
        Name: {type: string}
        Type: {type: string}
        Meta: {type: object, additionalProperties: {type: string}}
        Desired: {type: object, additionalProperties: {}}
        Disabled: {type: boolean}
        Status: {type: object, properties: {Connected: {type: boolean}, Reported: {type: object, additionalProperties: {}}, Firmware: {type: string}, Update: {type: string}, UpdateDetail: {type: string}}}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    DeviceType:
      type: object
      properties:
        Name: {type: string}
        Publish: {type: array, items: {type: string}}
        Subscribe: {type: array, items: {type: string}}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    EdgeConflict:
      type: object
      properties:
        ID: {type: integer, format: uint64}
        Key: {type: string}
        Value: {type: [string, 'null'], contentEncoding: base64}
        Size: {type: integer, format: uint64}
        Flags: {type: integer, format: uint64}
        Deleted: {type: boolean}
        Node: {type: string, description: Empty for a write in the cluster.}
        Time: {type: string}
        Reason: {type: string}
    EdgeNode:
      type: object
      properties:
        Name: {type: string}
        Prefixes: {type: array, items: {type: string}}
        SharedPrefixes: {type: array, items: {type: string}}
        Services: {type: array, items: {type: string}}
        Heartbeat: {type: string}
        Meta: {type: object, additionalProperties: {type: string}}
        Status: {type: object, properties: {Online: {type: boolean}, LastContact: {type: string}, Address: {type: string}, Version: {type: string}, Error: {type: string}, PendingWrites: {type: integer, format: uint64}, QueuedBytes: {type: integer, format: uint64}}}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    Event:
      type: object
      properties:
        ID: {type: string}
        Name: {type: string}
        Payload: {type: [string, 'null'], contentEncoding: base64}
        NodeFilter: {type: string}
        ServiceFilter: {type: string}
        TagFilter: {type: string}
        Version: {type: integer}
        LTime: {type: integer, format: uint64}
    Explanation:
      type: object
      properties:
        Node: {type: string}
        ServiceID: {type: string}
        Returned: {type: boolean}
        Why: {type: array, items: {type: string}}
        Checks: {type: array, items: {type: object, properties: {CheckID: {type: string}, Name: {type: string}, OfNode: {type: boolean}, Status: {type: string}, Since: {type: string}, Output: {type: string}}}}
        History: {type: array, items: {type: object, properties: {Time: {type: string}, Index: {type: integer, format: uint64}, CheckID: {type: string}, Status: {type: string}, Output: {type: string}}}, description: Changes in the last hour (oldest first).}
    HistoryChange:
      type: object
      properties:
        Key: {type: string}
        Index: {type: integer, format: uint64}
        Time: {type: string, description: Briefly empty for a change without a caller.}
        Op: {type: string, description: '`create`, `update` or `delete`.'}
        Size: {type: integer, format: uint64, description: Bytes of the new value.}
        Author: {type: object, properties: {AccessorID: {type: string}, Description: {type: string}, Address: {type: string}}}
    HistoryRollback:
      type: object
      properties:
        Index: {type: integer, format: uint64, description: 'The index of the rollback; after a dry run, the value to pass as `cas`.'}
        Created: {type: integer, format: uint64}
        Updated: {type: integer, format: uint64}
        Deleted: {type: integer, format: uint64}
    HistoryRule:
      type: object
      properties:
        Prefix: {type: string}
        MaxVersions: {type: integer, format: uint64, description: Changes retained per key.}
        MaxAge: {type: string}
        MaxBytes: {type: integer, format: uint64}
        Changes: {type: integer, format: uint64, description: This and the following fields need `key:read` on the whole prefix.}
        Bytes: {type: integer, format: uint64}
        OldestIndex: {type: integer, format: uint64, description: No earlier index can be read.}
        OldestTime: {type: string}
    Instance:
      type: object
      properties:
        Node: {type: object, properties: {ID: {type: string}, Node: {type: string}, Address: {type: string}, Datacenter: {type: string}, TaggedAddresses: {type: [object, 'null'], additionalProperties: {type: string}}, Meta: {type: [object, 'null'], additionalProperties: {type: string}}, CreateIndex: {type: integer, format: uint64}, ModifyIndex: {type: integer, format: uint64}}}
        Service: {type: object, properties: {Kind: {type: string}, ID: {type: string}, Service: {type: string}, Tags: {type: array, items: {type: string}}, Address: {type: string}, TaggedAddresses: {type: object, additionalProperties: {type: object, properties: {Address: {type: string}, Port: {type: integer}}}}, Meta: {type: object, additionalProperties: {type: string}}, Port: {type: integer}, Ports: {type: array, items: {type: object, properties: {Name: {type: string}, Port: {type: integer}, Default: {type: boolean}}}}, SocketPath: {type: string}, Weights: {type: object, properties: {Passing: {type: integer}, Warning: {type: integer}}}, EnableTagOverride: {type: boolean}, Proxy: {type: object, additionalProperties: {}}, Connect: {type: object, properties: {Native: {type: boolean}}}, Locality: {type: object, additionalProperties: {}}, CreateIndex: {type: integer, format: uint64}, ModifyIndex: {type: integer, format: uint64}}}
        Checks: {type: array, items: {type: object, properties: {Node: {type: string}, CheckID: {type: string}, Name: {type: string}, Status: {type: string}, Notes: {type: string}, Output: {type: string}, ServiceID: {type: string}, ServiceName: {type: string}, ServiceTags: {type: array, items: {type: string}}, Type: {type: string}, Interval: {type: string}, Timeout: {type: string}, ExposedPort: {type: integer}, Definition: {type: object, additionalProperties: {}}, CreateIndex: {type: integer, format: uint64}, ModifyIndex: {type: integer, format: uint64}}}}
    KvEntry:
      type: object
      properties:
        LockIndex: {type: integer, format: uint64, description: Number of acquisitions by a new lock holder.}
        Key: {type: string}
        Flags: {type: integer, format: uint64}
        Value: {type: [string, 'null'], contentEncoding: base64}
        Session: {type: string, description: The session holding the lock. Missing when empty.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    KvMatch:
      type: object
      properties:
        Key: {type: string}
        Size: {type: integer, format: uint64, description: Bytes of the value.}
        ModifyIndex: {type: integer, format: uint64}
        InKey: {type: boolean}
        InValue: {type: boolean}
        Before: {type: string, description: Up to 40 bytes before the match.}
        Match: {type: string, description: The first match in the value; empty without one.}
        After: {type: string, description: Up to 40 bytes after the match.}
    KvSchema:
      type: object
      properties:
        Prefix: {type: string}
        Version: {type: integer, format: uint64}
        OldestVersion: {type: integer, format: uint64, description: The oldest retained version.}
        Schema: {type: string, description: 'The JSON Schema, as text.'}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64, description: The index of the current version.}
        Violations: {type: array, items: {type: object, properties: {Key: {type: string}, Prefix: {type: string}, Version: {type: integer, format: uint64}, Field: {type: string}, Reason: {type: string}}}, description: 'In the response to a `PUT`: the first violations by existing values. Missing when empty.'}
    KvSchemaVerdict:
      type: object
      properties:
        Valid: {type: boolean}
        Violations: {type: array, items: {type: object, properties: {Key: {type: string}, Prefix: {type: string}, Version: {type: integer, format: uint64}, Field: {type: string}, Reason: {type: string}}}}
    MigrationMark:
      type: object
      properties:
        Name: {type: string}
        Value: {type: [string, 'null'], contentEncoding: base64}
        Index: {type: integer, format: uint64}
    Namespace:
      type: object
      properties:
        Name: {type: string}
        Description: {type: string}
        ACLs: {type: object, properties: {PolicyDefaults: {type: array, items: {type: object, properties: {ID: {type: string}, Name: {type: string}}}}, RoleDefaults: {type: array, items: {type: object, properties: {ID: {type: string}, Name: {type: string}}}}}}
        Meta: {type: [object, 'null'], additionalProperties: {type: string}}
        Quota: {type: object, properties: {Keys: {type: integer, format: uint64}, Bytes: {type: integer, format: uint64}, Instances: {type: integer, format: uint64}, Sessions: {type: integer, format: uint64}, Watches: {type: integer, format: uint64}, RequestsPerSecond: {type: integer, format: uint64}, Burst: {type: integer, format: uint64}}}
        Suspended: {type: boolean}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    Node:
      type: object
      properties:
        ID: {type: string}
        Node: {type: string}
        Address: {type: string}
        Datacenter: {type: string}
        TaggedAddresses: {type: [object, 'null'], additionalProperties: {type: string}}
        Meta: {type: [object, 'null'], additionalProperties: {type: string}}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    PortalService:
      type: object
      properties:
        Name: {type: string}
        Owner: {type: string}
        System: {type: string}
        Lifecycle: {type: string}
        Type: {type: string}
        Description: {type: string}
        Repository: {type: string}
        Runbook: {type: string}
        APIDocs: {type: string}
        Page: {type: string, description: Markdown. Empty in lists.}
        Tags: {type: array, items: {type: string}}
        DependsOn: {type: array, items: {type: string}}
        Instances: {type: integer, format: uint64}
        Healthy: {type: integer, format: uint64}
        Unchecked: {type: integer, format: uint64}
        Nodes: {type: integer, format: uint64}
        HasEntry: {type: boolean}
        InMesh: {type: boolean}
        HasIntentions: {type: boolean}
        HasKeys: {type: boolean}
        HasSchema: {type: boolean}
        Idle: {type: boolean}
        Rules: {type: integer, format: uint64, description: The scorecard's rules that apply.}
        Failed: {type: array, items: {type: object, properties: {Rule: {type: string}, Fix: {type: string}}}}
    PreparedQuery:
      type: object
      properties:
        ID: {type: string}
        Name: {type: string}
        Session: {type: string}
        Token: {type: string}
        Template: {type: object, properties: {Type: {type: string}, Regexp: {type: string}, RemoveEmptyTags: {type: boolean}}}
        Service: {type: object, properties: {Service: {type: string}, SamenessGroup: {type: string}, Failover: {type: object, properties: {NearestN: {type: integer, format: uint64}, Datacenters: {type: [array, 'null'], items: {type: string}}, Targets: {type: [array, 'null'], items: {type: object, properties: {Peer: {type: string}, Datacenter: {type: string}, Service: {type: string}}}}, CriticalAsLastResort: {type: boolean}}}, OnlyPassing: {type: boolean}, IgnoreCheckIDs: {type: [array, 'null'], items: {type: string}}, Near: {type: string}, Tags: {type: [array, 'null'], items: {type: string}}, NodeMeta: {type: [object, 'null'], additionalProperties: {type: string}}, ServiceMeta: {type: [object, 'null'], additionalProperties: {type: string}}, Connect: {type: boolean}, Peer: {type: string}}}
        DNS: {type: object, properties: {TTL: {type: string}}}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    ProxyReport:
      type: object
      properties:
        Node: {type: string}
        ProxyID: {type: string}
        Service: {type: string, description: 'The proxy''s destination, or the gateway.'}
        Rejections: {type: array, items: {type: object, properties: {Type: {type: string}, Message: {type: string}}}}
        Program: {type: string, description: 'envoy or built-in, once the proxy has responded to its configuration. Missing when empty.'}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    RemediationPolicy:
      type: object
      properties:
        Name: {type: string}
        Service: {type: string}
        Rule: {type: string}
        Metric: {type: string}
        Steps: {type: array, items: {type: object, properties: {Action: {type: string}, For: {type: string}, Destination: {type: string}, Weight: {type: integer, format: uint64}}}}
        DryRun: {type: boolean}
        Token: {type: string}
        Within: {type: string}
        Cooldown: {type: string}
        MaxInstances: {type: integer, format: uint64}
        MaxFailures: {type: integer, format: uint64}
        Blocked: {type: string, description: Missing when empty.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    RemediationRun:
      type: object
      properties:
        ID: {type: integer, format: uint64}
        Policy: {type: string}
        Service: {type: string}
        Status: {type: string}
        Reason: {type: string}
        Trigger: {type: string}
        Token: {type: string}
        Steps: {type: array, items: {type: object, properties: {Action: {type: string}, For: {type: string}, Destination: {type: string}, Weight: {type: integer, format: uint64}}}}
        Instances: {type: array, items: {type: object, properties: {Node: {type: string}, ID: {type: string}}}}
        Cause: {type: string}
        Change: {type: integer, format: uint64}
        Keys: {type: array, items: {type: string}}
        Entry: {type: string}
        Events: {type: array, items: {type: object, properties: {Step: {type: integer, format: uint64}, Status: {type: string}, Message: {type: string}, Time: {type: string}, Index: {type: integer, format: uint64}}}}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    ReplicationConflict:
      type: object
      properties:
        ID: {type: integer, format: uint64}
        Kind: {type: string}
        Type: {type: string}
        Key: {type: string}
        Value: {type: [string, 'null'], contentEncoding: base64}
        Flags: {type: integer, format: uint64}
        Deleted: {type: boolean}
        Datacenter: {type: string}
        Time: {type: string}
        Winner: {type: string}
        Index: {type: integer, format: uint64}
        Namespace: {type: string, description: Missing when empty.}
    ReplicationRole:
      type: object
      properties:
        Primary: {type: string}
        Standby: {type: string}
        Witness: {type: string}
        Automatic: {type: boolean}
        FailoverAfter: {type: string}
        Epoch: {type: integer, format: uint64}
        Pending: {type: boolean}
        Forced: {type: boolean}
        Previous: {type: string}
        ReplicatedIndex: {type: integer, format: uint64}
    ReplicationRoot:
      type: object
      properties:
        ID: {type: string}
        Certificate: {type: string}
        Datacenter: {type: string}
    ReplicationRule:
      type: object
      properties:
        Prefix: {type: string}
        Mode: {type: string}
        Writer: {type: string}
        Datacenters: {type: array, items: {type: string}}
    Rollout:
      type: object
      properties:
        Name: {type: string}
        Version: {type: string}
        URL: {type: string}
        SHA256: {type: string}
        Waves: {type: array, items: {type: string}}
        ErrorPercent: {type: integer, format: uint64}
        CompletionPercent: {type: integer, format: uint64}
        Paused: {type: boolean}
        Status: {type: object, properties: {State: {type: string}, Wave: {type: integer, format: uint64}, Devices: {type: integer, format: uint64}, Released: {type: integer, format: uint64}, Succeeded: {type: integer, format: uint64}, Failed: {type: integer, format: uint64}}}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    Segment:
      type: object
      properties:
        Name: {type: string}
        Description: {type: string}
        CIDRs: {type: array, items: {type: string}, description: Networks whose clients and nodes belong to it.}
        Discover: {type: array, items: {type: string}, description: Other segments that it may discover; * for all.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    Service:
      type: object
      properties:
        Kind: {type: string, description: Missing when empty.}
        ID: {type: string}
        Service: {type: string}
        Tags: {type: array, items: {type: string}}
        Address: {type: string}
        TaggedAddresses: {type: object, additionalProperties: {type: object, properties: {Address: {type: string}, Port: {type: integer}}}, description: Missing when empty.}
        Meta: {type: object, additionalProperties: {type: string}}
        Port: {type: integer}
        Ports: {type: array, items: {type: object, properties: {Name: {type: string}, Port: {type: integer}, Default: {type: boolean}}}, description: Missing when empty.}
        SocketPath: {type: string, description: Missing when empty.}
        Weights: {type: object, properties: {Passing: {type: integer}, Warning: {type: integer}}}
        EnableTagOverride: {type: boolean}
        Proxy: {type: object, additionalProperties: {}}
        Connect: {type: object, properties: {Native: {type: boolean}}}
        Locality: {type: object, additionalProperties: {}, description: Missing when empty.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    ServiceNode:
      type: object
      properties:
        ID: {type: string}
        Node: {type: string}
        Address: {type: string}
        Datacenter: {type: string}
        TaggedAddresses: {type: [object, 'null'], additionalProperties: {type: string}}
        NodeMeta: {type: [object, 'null'], additionalProperties: {type: string}}
        ServiceKind: {type: string}
        ServiceID: {type: string}
        ServiceName: {type: string}
        ServiceTags: {type: array, items: {type: string}}
        ServiceAddress: {type: string}
        ServiceTaggedAddresses: {type: object, additionalProperties: {type: object, properties: {Address: {type: string}, Port: {type: integer}}}, description: Missing when empty.}
        ServiceWeights: {type: object, properties: {Passing: {type: integer}, Warning: {type: integer}}}
        ServiceMeta: {type: object, additionalProperties: {type: string}}
        ServicePort: {type: integer}
        ServicePorts: {type: array, items: {type: object, properties: {Name: {type: string}, Port: {type: integer}, Default: {type: boolean}}}, description: Missing when empty.}
        ServiceSocketPath: {type: string}
        ServiceEnableTagOverride: {type: boolean}
        ServiceProxy: {type: object, additionalProperties: {}}
        ServiceConnect: {type: object, properties: {Native: {type: boolean}}}
        ServiceLocality: {type: object, additionalProperties: {}, description: Missing when empty.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    Session:
      type: object
      properties:
        ID: {type: string}
        Name: {type: string}
        Node: {type: string}
        LockDelay: {type: integer, format: uint64, description: Nanoseconds.}
        Behavior: {type: string}
        TTL: {type: string}
        NodeChecks: {type: array, items: {type: string}}
        ServiceChecks: {type: [array, 'null'], items: {type: object, properties: {ID: {type: string}, Namespace: {type: string}}}}
        Checks: {type: array, items: {type: string}, description: Missing when empty.}
        CreateIndex: {type: integer, format: uint64}
        ModifyIndex: {type: integer, format: uint64}
    TimedEvent:
      type: object
      properties:
        ID: {type: string}
        Name: {type: string}
        Payload: {type: [string, 'null'], contentEncoding: base64}
        NodeFilter: {type: string}
        ServiceFilter: {type: string}
        TagFilter: {type: string}
        Version: {type: integer}
        LTime: {type: integer, format: uint64}
        Time: {type: string, description: RFC 3339; empty below feature level 4.}
    Timeline:
      type: object
      properties:
        Service: {type: string}
        Instances: {type: integer, format: uint64}
        Healthy: {type: integer, format: uint64}
        Dependencies: {type: array, items: {type: string}}
        Prefixes: {type: array, items: {type: string}}
        Failure: {type: object, properties: {Index: {type: integer, format: uint64}, Time: {type: string}, Summary: {type: string}, Detail: {type: string}, Ongoing: {type: boolean}}}
        Causes: {type: array, items: {type: object, properties: {Index: {type: integer, format: uint64}, Time: {type: string}, Kind: {type: string}, Service: {type: string}, Summary: {type: string}, Detail: {type: string}, Undo: {type: string}, Hint: {type: string}, Why: {type: string}}}, description: Most likely first.}
        Changes: {type: array, items: {type: object, properties: {Index: {type: integer, format: uint64}, Time: {type: string}, Kind: {type: string}, Service: {type: string}, Summary: {type: string}, Detail: {type: string}, Undo: {type: string}, Hint: {type: string}, Why: {type: string}}}, description: In log order.}
        Truncated: {type: boolean}
    TokenLimits:
      type: object
      properties:
        Watches: {type: integer, format: uint64}
        RequestsPerSecond: {type: integer, format: uint64}
        Burst: {type: integer, format: uint64}
        Suspended: {type: boolean}
    # End of the records.
