# Two replicas of a shell script write heartbeats while they are cut off and killed (real clusters only).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: own-program}
spec:
  mode: real
  duration: 5s
  topology:
    datacenters:
      - name: dc1
        servers: 3
        clients: 1
        programs:
          - name: worker
            replicas: 2
            command:
              - sh
              - -c
              - |
                while sleep 0.2; do
                  curl -s -m 1 -X PUT -d "$(date +%s)" "http://$CONSUL_HTTP_ADDR/v1/kv/beat/$KONSUL_CHAOS_NODE"
                done
  workload:
    - {name: reg, type: register, keys: 4, rate: 50/s}
  steadyState:
    probes:
      - name: worker-1-is-recent
        type: exec
        command: [sh, -c, 'test $(($(date +%s) - $(curl -sf "http://$CONSUL_HTTP_ADDR/v1/kv/beat/worker-1?raw" || echo 0))) -le 1']
  faults:
    - name: cut-worker
      at: 500ms
      type: NetworkChaos
      networkChaos:
        action: partition
        mode: one
        selector: {labelSelectors: {node: worker-1}}
        direction: both
        duration: 2s
    - name: kill-worker
      at: 3s
      type: PodChaos
      podChaos:
        action: pod-kill
        mode: one
        selector: {labelSelectors: {program: worker}}
      restart: {after: 1s}
