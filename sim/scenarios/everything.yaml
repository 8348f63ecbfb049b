# Each seed draws its workloads, node options, datacenters, agents, faults and operator actions.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: everything, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 10s
  sim: {runs: 500, swarm: true, draw: 6}
  topology:
    datacenters:
      - {name: dc1, servers: 3, spares: 2, agents: 2, clients: 2}
      - {name: dc2, servers: 3, agents: 1, clients: 1}
    wan: {latency: 20ms-80ms, jitter: 5ms}
    defaults: {disk: {size: 256MiB}}
  workload:
    - {name: kv, type: kv, keys: 5, rate: 10/s, mix: {get: 2, put: 3, cas: 1, delete: 1, txn: 1}}
    - {name: watched, type: watch, watchers: 3, keys: 3, rate: 10/s}
    - {name: locks, type: lock, sessions: 3, retakers: 1, keys: 1, rate: 1/s}
    - {name: streamed, type: stream, streamers: 4, serviceStreamers: 2, keys: 3, rate: 10/s}
    - {name: sockets, type: stream, streamers: 2, serviceStreamers: 1, streamOverWebSocket: true, keys: 3, rate: 10/s}
    - {name: restores, type: restore}
    - {name: stale, type: stale-read, staleReaders: 1}
    - {name: services, type: service-watch, serviceWatchers: 3}
    - {name: local, type: agent-service}
    - {name: members, type: gossip-member}
    - {name: programs, type: program, programs: 2, dns: true}
    - {name: tokens, type: token, tokenUsers: 2}
    - {name: roles, type: role, roleUsers: 2}
    - {name: events, type: event, eventClients: 1}
    - {name: history, type: history}
    - {name: trees, type: tree}
    - {name: segments, type: segment, segmentReaders: 1}
    - {name: namespaces, type: namespace}
    - {name: metering, type: metering}
    - {name: mesh, type: mesh}
    - {name: schemas, type: schema, schemaClients: 1}
    - {name: retried, type: idempotent}
    - {name: catalog, type: catalog-model}
    - {name: rights, type: acl-model}
    - {name: agent, type: agent-model}
    - {name: views, type: view-model}
    - {name: objects, type: object-model}
    - {name: gitops, type: apply-model}
    - {name: routing, type: routing-model}
    - {name: addresses, type: virtual-address}
    - {name: names, type: dns-model}
    - {name: secrets, type: secret-model}
    - {name: hoards, type: hoard-model}
    - {name: external, type: external-check}
    - {name: syncs, type: sync-model}
    - {name: alerts, type: alert}
    - {name: incidents, type: incident}
    - {name: anomalies, type: anomaly}
    - {name: remediation, type: remediation}
    - {name: mqtt, type: mqtt}
    - {name: edge, type: edge}
    - {name: peering, type: peering}
    - {name: portal, type: portal-model}
    - {name: applications, type: application}
    # Alternatives: a seed takes at most one of them.
    - {name: federation, type: federation, keys: 3, rate: 10/s}
    - {name: global, type: federation, keys: 3, rate: 10/s, globalTokens: true}
    - {name: restored, type: federation, keys: 3, rate: 10/s, globalTokens: true, primaryRestores: true}
    - {name: routed, type: federation, keys: 3, rate: 10/s, wanGateways: true, certificates: true}
    # Node options.
    - {name: levels, type: upgrade}
    - {name: tls, type: certificate}
    - {name: enrolled, type: certificate, autoConfig: true}
    - {name: secure, type: rotation}
    - {name: gossip, type: gossip-key}
    - {name: encrypted, type: encryption}
    - {name: zones, type: zone}
    - {name: reloads, type: reload}
    - {name: audit, type: audit}
    - {name: telemetry, type: telemetry}
    - {name: https, type: https}
    - {name: disabled, type: disabled-features}
  operator: {rate: 1/s, mix: {transfer: 2, snapshot: 3, add: 2, remove: 2, leave: 1, readmit: 1, replace: 4}}
  faults:
    - name: cut
      swarm: {weight: 3}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {labelSelectors: {component: server}}, direction: both, duration: 3s}
    - name: cut-leader
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {raft: leader}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 3s
    - name: cut-agent
      swarm: {weight: 1}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {component: agent}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {component: server}}}
        duration: 3s
    - name: cut-wan
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos: {action: partition, mode: all, selector: {labelSelectors: {dc: dc2}}, direction: both, duration: 5s}
      keepGroup: true
    - name: reset
      swarm: {weight: 1}
      type: NetworkChaos
      networkChaos: {action: reset, mode: one, selector: {labelSelectors: {component: server}}, direction: both}
    - name: kill
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-2s}
    - name: power-loss
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: random-max-percent, value: "100", selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-2s, loseUnsynced: true}
    - name: kill-agent
      swarm: {weight: 1}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: agent}}}
      restart: {after: 0s-2s}
    - name: shut-down
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {}, gracePeriod: 60}
      restart: {after: 0s-2s}
    - name: rolling-upgrade
      swarm: {weight: 1}
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {component: server}}, gracePeriod: 60}
      restart: {after: 0s-500ms, version: 1000}
      rolling: true
    - name: pause
      swarm: {weight: 1}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {component: server}}, duration: 2s}
    - name: slow-disk
      swarm: {weight: 1}
      type: IOChaos
      ioChaos: {action: latency, mode: one, selector: {labelSelectors: {component: server}}, methods: [fsync], delay: 100ms, duration: 3s}
    - name: wall-clock
      swarm: {weight: 1}
      type: TimeChaos
      timeChaos: {mode: one, selector: {labelSelectors: {component: server}}, timeOffset: "-5s", duration: 5s}
    - name: slow-disks
      swarm: {weight: 1}
      type: IOChaos
      ioChaos: {action: latency, mode: all, selector: {labelSelectors: {component: server}}, methods: [fsync], delay: 1200ms, duration: 8s}
      strength: {delay: 150ms-2400ms}
    - name: black-hole
      swarm: {weight: 1}
      type: NetworkChaos
      networkChaos: {action: black-hole, mode: one, selector: {}, direction: both, duration: 5s}
      mtu: 300
    - name: clone
      swarm: {weight: 2}
      type: ProcessChaos
      processChaos: {action: clone, mode: one, selector: {}, duration: 8s}
    - name: roll-back
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {}}
      restart: {after: 0s-2s, rollback: 3s}
      strength: {rollback: 200ms-10s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {within: 60s}
