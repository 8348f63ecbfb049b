# Servers and agents are cloned, or rolled back to an earlier disk image.
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: copies, labels: {suite: search}}
spec:
  mode: sim
  seed: random
  duration: 20s
  sim: {runs: 500, swarm: true}
  topology:
    datacenters:
      - {name: dc1, servers: 3, agents: 2, clients: 2}
    defaults: {disk: {size: 256MiB}}
  workload:
    - {name: reg, type: register, keys: 3, rate: 50/s, mix: {read: 4, write: 4, cas: 2}}
  operator: {rate: 30/m, mix: {transfer: 2, snapshot: 1}}
  faults:
    - name: clone-server
      swarm: {weight: 3}
      type: ProcessChaos
      processChaos: {action: clone, mode: one, selector: {labelSelectors: {component: server}}, duration: 15s}
    - name: clone-agent
      swarm: {weight: 3}
      type: ProcessChaos
      processChaos: {action: clone, mode: one, selector: {labelSelectors: {component: agent}}, duration: 15s}
    - name: roll-back
      swarm: {weight: 3}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {}}
      restart: {after: 0s-2s, rollback: 3s}
      strength: {rollback: 200ms-20s}
    - name: roll-back-leader
      swarm: {weight: 2}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: leader}}}
      restart: {after: 0s-100ms, rollback: 3s}
      strength: {rollback: 200ms-20s}
    - name: kill
      swarm: {weight: 1}
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {}}
      restart: {after: 0s-2s}
    - name: cut
      swarm: {weight: 1}
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {labelSelectors: {component: server}}, direction: both, duration: 3s}
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true, onExceed: skip}
  liveness: {within: 60s}
