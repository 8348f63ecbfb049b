---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: aclpolicies.konsul.io
spec:
  group: konsul.io
  names:
    categories:
    - konsul
    kind: ACLPolicy
    listKind: ACLPolicyList
    plural: aclpolicies
    singular: aclpolicy
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .spec.description
      name: Description
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: ACLPolicy declares an ACL policy.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: ACLPolicySpec is the desired state of an ACLPolicy.
            properties:
              cluster:
                description: A KonsulCluster in the same Kubernetes namespace. Optional
                  if there is exactly one.
                maxLength: 253
                type: string
              datacenter:
                description: 'Default: the cluster''s datacenter.'
                maxLength: 128
                type: string
              datacenters:
                description: 'The datacenters in which the policy applies. Default:
                  all.'
                items:
                  type: string
                type: array
              deletionPolicy:
                description: 'Retain leaves objects in Konsul when they are no longer
                  declared. Default: Delete.'
                enum:
                - Delete
                - Retain
                type: string
              description:
                type: string
              name:
                description: 'The name of the policy. Default: metadata.name.'
                type: string
              namespace:
                description: 'The Konsul namespace. Default: default.'
                maxLength: 63
                type: string
              rules:
                description: ACL rules in HCL or JSON.
                type: string
            required:
            - rules
            type: object
          status:
            default:
              observedGeneration: -1
            description: ResourceStatus is the status of all resources except KonsulCluster.
            properties:
              conditions:
                description: Ready, and Reconciling or Stalled while they are true.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      default: ""
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              locations:
                description: Where the resource may own objects, newest last. Saved
                  before the first write to a location.
                items:
                  description: Location is a Konsul namespace in one datacenter, as
                    reached through a KonsulCluster.
                  properties:
                    cluster:
                      type: string
                    datacenter:
                      type: string
                    namespace:
                      type: string
                  required:
                  - cluster
                  - datacenter
                  - namespace
                  type: object
                type: array
              observedGeneration:
                description: The generation that the conditions describe; -1 until
                  the operator has seen the resource.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
