apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: everything}
spec:
  mode: real
  real: {runs: 2, isolation: netns, backend: userspace, timeout: 3m}
  topology:
    datacenters:
      - name: dc1
        programs:
          - {name: web, replicas: 2, env: {PORT: 80}, labels: {tier: control},
             command: [sh, -c, "one\ntwo", ">log", "a long argument that keeps this list from fitting on one line of the file"]}
  steadyState:
    probes:
      - {name: up, url: "http://web-2:80/health?full", tolerance: 204, contains: "a: b", timeout: 1s}
      - {name: script, type: exec, command: ["true"], interval: 2s}
  faults:
    - {name: hog, cron: "*/10 * * * * *", type: StressChaos, stressChaos: {mode: one, duration: 1s,
       selector: {labelSelectors: {component: server}},
       stressors: {cpu: {workers: 2, load: 50}, memory: {workers: 4, size: 256MB}}}}
    - {name: down, at: 2s, type: PodChaos, podChaos: {action: pod-failure, duration: 3s, mode: one,
       selector: {nodes: [n2]}}}
    - {name: crash, at: 7s, type: PodChaos, podChaos: {action: container-kill, containerNames: [x],
       mode: one, selector: {nodes: [n3]}}}
  safety:
    blastRadius: {protect: {labelSelectors: {tier: control}}}
    abortWhen: [{probe: up, failsFor: 0s}, {host: memory_free_percent, below: 5}]
    deadman: 2s
  invariants:
    - {type: slo, name: gap, measure: leader-gap, stat: p99, max: 300ms, realFactor: 1.5}
    - {type: linearizability}
    - {type: slo, name: reads, measure: read-latency, max: 1s}
  outputs: {dir: "o/${name}", formats: [junit.xml], onFailure: {shrink: true}}
