{{- $name := include "konsul.name" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "konsul.labels" . | nindent 4 }}
data:
  # Not among the arguments below: another number of servers restarts none of those that are there.
  cluster.hcl: |
    bootstrap_expect = {{ .Values.servers }}
    retry_join = [
      {{- range until (int .Values.servers) }}
      "{{ $name }}-{{ . }}.{{ $name }}-servers",
      {{- end }}
    ]
  servers.hcl: |
    {{- .Values.config | nindent 4 }}
---
# The names by which servers find each other, also before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-servers
  labels: {{- include "konsul.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "konsul.labels" . | nindent 4 }}
  ports:
    - {name: rpc, port: 8300}
    - {name: gossip, port: 8301}
    - {name: wan, port: 8302}
---
# For clients: any server that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "konsul.labels" . | nindent 4 }}
spec:
  selector: {{- include "konsul.labels" . | nindent 4 }}
  ports:
    - {name: http, port: 8500}
    - {name: dns, port: 8600, protocol: UDP}
    - {name: dns-tcp, port: 8600}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "konsul.labels" . | nindent 4 }}
spec:
  # One at a time, so that of five another one may still fail meanwhile.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "konsul.labels" . | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "konsul.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-servers
  replicas: {{ .Values.servers }}
  # They need each other to begin; updates still go one by one.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "konsul.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "konsul.labels" . | nindent 8 }}
      annotations:
        # A change of the configuration restarts the servers, one after the other.
        checksum/config: {{ .Values.config | sha256sum }}
    spec:
      # A server that is stopped hands its leadership over, and stays a member.
      terminationGracePeriodSeconds: 30
      {{- include "konsul.pod" . | nindent 6 }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "konsul.labels" . | nindent 20 }}
      containers:
        - name: konsul
          {{- include "konsul.container" . | nindent 10 }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          args:
            - agent
            - -server
            - -datacenter={{ .Values.datacenter }}
            - -node=$(POD_NAME)
            - -bind=0.0.0.0
            - -advertise=$(POD_IP)
            - -client=0.0.0.0
          ports:
            - {name: rpc, containerPort: 8300}
            - {name: gossip, containerPort: 8301}
            - {name: gossip-udp, containerPort: 8301, protocol: UDP}
            - {name: wan, containerPort: 8302}
            - {name: wan-udp, containerPort: 8302, protocol: UDP}
            - {name: http, containerPort: 8500}
            - {name: dns, containerPort: 8600, protocol: UDP}
            - {name: dns-tcp, containerPort: 8600}
          # Ready is who knows a leader.
          readinessProbe:
            exec: {command: [konsulctl, status]}
            periodSeconds: 5
            timeoutSeconds: 5
          # It answers by itself, whatever the others do: a restart would not give it a leader.
          livenessProbe:
            httpGet: {path: /v1/agent/version, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Until it has read its data there is no port.
          startupProbe:
            tcpSocket: {port: http}
            periodSeconds: 2
            failureThreshold: 900
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /konsul/data}
            - {name: config, mountPath: /konsul/config}
      volumes:
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: {{ $name }}}
              {{- with .Values.configSecret }}
              - secret: {name: {{ . }}}
              {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
