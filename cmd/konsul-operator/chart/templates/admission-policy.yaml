{{- $name := include "operator.name" . }}
# RBAC grants a verb on whole objects. This policy limits the operator to the objects and fields that
# it needs; see "Permissions" in docs/reference/operator.md. It applies to no other user.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
spec:
  failurePolicy: Fail
  # Server-side apply compares this as one value, and reports a conflict if defaults are omitted.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: ["", apps, policy, konsul.io, admissionregistration.k8s.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE, DELETE]
        scope: "*"
        resources: [configmaps, secrets, serviceaccounts, services, persistentvolumeclaims, pods, pods/status,
                    pods/eviction, statefulsets, daemonsets, deployments, poddisruptionbudgets, mutatingwebhookconfigurations,
                    konsulclusters, konsulclusters/status, kvconfigs, serviceentries, aclpolicies, serviceintentions]
      - {apiGroups: [consul.hashicorp.com, gateway.networking.k8s.io], apiVersions: ["*"], operations: [UPDATE], scope: "*", resources: ["*"]}
      - {apiGroups: [coordination.k8s.io], apiVersions: ["*"], operations: [CREATE], scope: "*", resources: [leases]}
  matchConditions:
    - name: operator
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ $name }}'
  variables:
    - name: kind
      expression: request.kind.kind
    - name: written
      expression: "request.operation == 'DELETE' ? '' : variables.kind"
    - name: name
      expression: "request.operation == 'DELETE' ? oldObject.metadata.name : object.metadata.name"
    - name: labels
      expression: "(request.operation == 'CREATE' ? object : oldObject).metadata.?labels.orValue({})"
    # Whether the object is part of a Gateway.
    - name: gateway
      expression: >-
        variables.kind in ['Deployment', 'Service', 'ServiceAccount'] &&
        request.namespace in {{ .Values.gatewayNamespaces | default list | toJson }} &&
        variables.labels[?'konsul.io/gateway'].orValue('') == variables.name
    # Whether it holds the token of a PeeringAcceptor.
    - name: peering
      expression: >-
        variables.kind == 'Secret' && variables.name in {{ include "operator.peeringSecrets" . }} &&
        'konsul.io/peering' in variables.labels
    # Whether it is part of a KonsulCluster, not of these, the chart or the user's resources.
    - name: managed
      expression: >-
        request.resource.group in ['', 'apps', 'policy'] && request.namespace != '{{ .Release.Namespace }}' &&
        !variables.gateway && !variables.peering
    - name: suffix
      expression: >-
        {'ConfigMap': '-server(-join)?', 'Secret': '-(server|agent|secrets)', 'ServiceAccount': '-(agent|mesh-gateway)',
        'Service': '(-server|-agent|-mesh-gateway|-peering)?', 'Deployment': '-mesh-gateway', 'StatefulSet': '-server', 'DaemonSet': '-agent',
        'PodDisruptionBudget': '-server'}[?variables.kind].orValue('-server-[0-9]+')
    - name: templates
      expression: "variables.written in ['StatefulSet', 'DaemonSet', 'Deployment'] ? [object.spec.template] : []"
    - name: containers
      expression: "variables.templates == [] ? [] : object.spec.template.spec.containers + object.spec.template.spec.?initContainers.orValue([])"
    - name: isGateway
      expression: variables.written == 'Deployment'
  validations:
    - message: the operator may change only the caBundle of its webhook
      reason: Forbidden
      expression: >-
        variables.written != 'MutatingWebhookConfiguration' ||
        object.?webhooks.orValue([]).size() == 1 &&
        {{ include "operator.sameExcept" (list "metadata" "managedFields" "generation") }} &&
        {{ include "operator.sameExcept" (list "webhooks[0]" "clientConfig") }} &&
        {{ include "operator.sameExcept" (list "webhooks[0].clientConfig" "caBundle") }}
    - message: the operator may create only its own Lease
      reason: Forbidden
      expression: variables.written != 'Lease' || variables.name == '{{ $name }}'

    - message: the name must belong to a KonsulCluster that the chart's clusterNames allows
      reason: Forbidden
      expression: >-
        !variables.managed || variables.name.matches((variables.kind == 'PersistentVolumeClaim' ? '^data-' : '^') +
        '({{ join "|" .Values.clusterNames | default "[-a-z0-9]+" }})' + variables.suffix + '$')
    # A root Secret that was restored from a backup may lack the label.
    - message: the operator may change only objects with the label konsul.io/cluster
      reason: Forbidden
      expression: >-
        !variables.managed || request.operation == 'CREATE' ||
        'konsul.io/cluster' in oldObject.metadata.?labels.orValue({}) ||
        variables.kind == 'Secret' && ['gossip-key', 'server-token'].all(k, k in oldObject.?data.orValue({}))

    # Kubernetes fills a Secret of another type with a ServiceAccount's token, and Helm takes one with
    # the key "release" for manifests to apply.
    - message: the operator may write only Opaque Secrets and ConfigMaps with its own keys
      reason: Forbidden
      expression: >-
        !(variables.written in ['Secret', 'ConfigMap']) ||
        object.?type.orValue('Opaque') == 'Opaque' && !has(object.binaryData) &&
        object.?data.orValue({}).all(k, request.operation == 'UPDATE' && k in oldObject.?data.orValue({}) ||
        variables.peering && k != 'release' ||
        k.matches('^((ca|tls)[-.].*|gossip-key|(server-)?token|(secrets|operator|.*-server-[0-9]+)[.]json)$'))
    # External IPs capture traffic for any address (CVE-2020-8554).
    - message: the operator may write only ClusterIP Services for Konsul pods, or load balancers for gateways and peers, without externalIPs
      reason: Forbidden
      expression: >-
        variables.written != 'Service' || !has(object.spec.externalIPs) && !has(object.spec.loadBalancerIP) &&
        (object.spec.type == 'ClusterIP' || object.spec.type in ['LoadBalancer', 'NodePort'] &&
        (variables.gateway || variables.name.matches('-(mesh-gateway|peering)$'))) &&
        (variables.gateway ? 'konsul.io/gateway' : 'konsul.io/cluster') in object.spec.?selector.orValue({})
    - message: the operator may not change the spec or the owners of this object
      reason: Forbidden
      expression: >-
        !(variables.written in ['Pod', 'PersistentVolumeClaim'] ||
        request.resource.group in ['konsul.io', 'consul.hashicorp.com', 'gateway.networking.k8s.io']) ||
        object.?spec == oldObject.?spec && object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences
    # The API server and Services send traffic to the address in the status.
    - message: the operator may not change a pod's address
      reason: Forbidden
      expression: >-
        variables.written != 'Pod' ||
        object.status.?podIP == oldObject.status.?podIP && object.status.?podIPs == oldObject.status.?podIPs
    # The webhook runs this image in pods of other namespaces.
    - message: status.image must come from spec.image
      reason: Forbidden
      expression: >-
        variables.written != 'KonsulCluster' || object.?status.?image == oldObject.?status.?image ||
        object.?status.?image == object.spec.?image

    # Fields are listed if allowed, so that those of later Kubernetes versions are denied.
    - message: the operator's pods may not use host namespaces or other additional fields
      reason: Forbidden
      expression: >-
        variables.templates.all(t, t.spec.all(k, k in ['affinity', 'automountServiceAccountToken', 'containers',
        'dnsConfig', 'dnsPolicy', 'enableServiceLinks', 'imagePullSecrets', 'nodeSelector', 'priorityClassName',
        'readinessGates', 'restartPolicy', 'schedulerName', 'securityContext', 'serviceAccount', 'serviceAccountName',
        'terminationGracePeriodSeconds', 'tolerations', 'topologySpreadConstraints', 'volumes'] ||
        variables.isGateway && k == 'initContainers') &&
        t.spec.securityContext.all(k, k in ['fsGroup', 'fsGroupChangePolicy', 'runAsNonRoot', 'seccompProfile'] ||
        variables.isGateway && k == 'sysctls' &&
        t.spec.securityContext.sysctls.all(s, s.name == 'net.ipv4.ip_unprivileged_port_start')))
    # The webhook could add everything that this policy denies.
    - message: the operator's pods may not request injection or an AppArmor profile
      reason: Forbidden
      expression: >-
        variables.templates.all(t, t.metadata.?annotations.orValue({}).all(k,
        k != 'konsul.io/inject' && !k.startsWith('consul.hashicorp.com/') && !k.startsWith('container.apparmor.')))
    - message: the operator's pods may not have Kubernetes API credentials or another ServiceAccount
      reason: Forbidden
      expression: >-
        variables.templates.all(t, !t.spec.?automountServiceAccountToken.orValue(true) &&
        t.spec.?serviceAccountName.orValue('') == (variables.kind == 'StatefulSet' ? '' : variables.name))
    - message: the operator's containers must have the restricted security context
      reason: Forbidden
      expression: >-
        variables.containers.all(c, has(c.securityContext) && [c.securityContext].all(s,
        s.all(k, k in ['allowPrivilegeEscalation', 'capabilities', 'readOnlyRootFilesystem', 'runAsGroup',
        'runAsNonRoot', 'runAsUser', 'seccompProfile']) &&
        s.?runAsNonRoot.orValue(false) && !s.?allowPrivilegeEscalation.orValue(true) &&
        s.?seccompProfile.type.orValue('') == 'RuntimeDefault' &&
        'ALL' in s.?capabilities.drop.orValue([]) && !has(s.capabilities.add)))
    - message: the operator's containers may not use host ports, remote probes, hooks or variables from Secrets
      reason: Forbidden
      expression: >-
        variables.containers.all(c, c.all(k, k in ['args', 'command', 'env', 'image',
        'imagePullPolicy', 'livenessProbe', 'name', 'ports', 'readinessProbe', 'resources', 'securityContext',
        'startupProbe', 'terminationMessagePath', 'terminationMessagePolicy', 'volumeMounts'] &&
        !(k.endsWith('Probe') && (c[k].?httpGet.?host.hasValue() || c[k].?tcpSocket.?host.hasValue())) ||
        variables.isGateway && (k == 'restartPolicy' ||
        k == 'lifecycle' && c.lifecycle.all(hook, c.lifecycle[hook].all(how, how in ['exec', 'sleep'])))) &&
        c.?ports.orValue([]).all(p, !has(p.hostPort)) &&
        c.?env.orValue([]).all(e, !has(e.valueFrom) || has(e.valueFrom.fieldRef)))
    - message: the operator's pods may mount only their own configuration and a token for Konsul
      reason: Forbidden
      expression: >-
        variables.templates.all(t, t.spec.?volumes.orValue([]).all(v, has(v.emptyDir) ||
        v.?configMap.name.orValue('') == variables.name + '-join' ||
        has(v.projected) && v.projected.sources.all(s, has(s.downwardAPI) ||
        s.?secret.name.orValue('') == variables.name || s.?configMap.name.orValue('') == variables.name ||
        s.?serviceAccountToken.?audience.orValue('').startsWith('konsul.io/' + (variables.gateway ? '' : request.namespace + '/')))))
    - message: the operator's claims may not select or clone an existing volume
      reason: Forbidden
      expression: >-
        variables.written != 'StatefulSet' || object.spec.?volumeClaimTemplates.orValue([]).all(c,
        c.metadata.name == 'data' && c.spec.all(k, k in ['accessModes', 'resources', 'storageClassName', 'volumeMode']))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
spec:
  policyName: {{ $name }}
  validationActions: [{{ .Values.admissionPolicy | default "Deny" }}, Audit]
