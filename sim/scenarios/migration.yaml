# A gradual migration from a second cluster, while servers, bridges, cut-overs and their links fail.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: migration, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 30s
  # With slower links, most cut-overs would follow the faults.
  sim: {runs: 500, swarm: true, tunables: {latency: 1ms}}
  topology:
    datacenters:
      - {name: konsul, servers: 3, clients: 2}
      - {name: consul, servers: 3, clients: 0}
    wan: {latency: 1ms-3ms, jitter: 1ms}
    defaults: {disk: {size: 256MiB}}
  workload:
    - {name: kv, type: kv, keys: 4, rate: 10/s, lockers: 3, watchers: 3, mix: {get: 4, put: 2, cas: 2, delete: 1, txn: 1}}
    - {name: migration, type: migration}
  faults:
    # Forwarded writes reach Consul during a hold.
    - name: slow-forwarding
      swarm: {weight: 6}
      type: NetworkChaos
      networkChaos:
        action: netem
        mode: one
        selector: {labelSelectors: {dc: konsul, component: server}}
        direction: to
        target: {mode: all, selector: {labelSelectors: {dc: consul}}}
        delay: {latency: 200ms, jitter: 200ms}
        duration: 10s
      strength: {latency: 50ms-500ms}
    - name: cut-from-consul
      swarm: {weight: 2}
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: random-max-percent
        value: "100"
        selector: {labelSelectors: {dc: konsul}}
        direction: both
        target: {mode: all, selector: {labelSelectors: {dc: consul}}}
        duration: 3s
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
    - name: reset
      swarm: {weight: 1}
      type: NetworkChaos
      networkChaos: {action: reset, mode: one, selector: {}, direction: both}
    - name: kill-server
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 0s-2s}
    - name: outage
      swarm: {weight: 1}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {}}
      group: dc
      restart: {after: 0s-2s, loseUnsynced: true}
    - name: kill-bridge
      swarm: {weight: 1}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: client}}}
      restart: {after: 0s-2s}
    - name: pause
      swarm: {weight: 1}
      type: ProcessChaos
      processChaos: {action: pause, mode: one, selector: {labelSelectors: {component: server}}, duration: 2s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, maxConcurrent: 5, onExceed: skip}
  liveness: {heal: all, within: 60s, require: [leader-per-dc, acked-write, logs-equal]}
