apiVersion: chaos-mesh.org/v1alpha1
kind: Workflow
metadata: {name: drill}
spec:
  entry: main
  templates:
    - {name: main, templateType: Serial, deadline: 2m, children: [both, wait, disk, hog]}
    - {name: both, templateType: Parallel, children: [kills, skew]}
    - {name: wait, templateType: Suspend, deadline: 2s}
    - name: kills
      templateType: Schedule
      deadline: 10s
      schedule:
        schedule: "@every 4s"
        concurrencyPolicy: Allow
        type: PodChaos
        podChaos: {action: pod-kill, mode: one, selector: {pods: {shop: [db-0]}}}
    - name: skew
      templateType: TimeChaos
      deadline: 5s
      timeChaos:
        timeOffset: -1m
        clockIds: [CLOCK_REALTIME]
        mode: all
        selector:
          expressionSelectors: [{key: apps.kubernetes.io/pod-index, operator: In, values: ["0"]}]
    - name: disk
      templateType: IOChaos
      deadline: 5s
      ioChaos: {action: fault, errno: 5, percent: 50, methods: [WRITE, flush], mode: fixed, value: "1",
                volumePath: /konsul/data, path: "/konsul/data/**/*", selector: {nodes: [worker]}}
    - name: hog
      templateType: StressChaos
      stressChaos:
        mode: one
        selector: {labelSelectors: {app: db}}
        stressors: {cpu: {workers: 1, load: 20}, memory: {workers: 1, size: 64MB}}
