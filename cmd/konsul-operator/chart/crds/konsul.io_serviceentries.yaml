---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: serviceentries.konsul.io
spec:
  group: konsul.io
  names:
    categories:
    - konsul
    kind: ServiceEntry
    listKind: ServiceEntryList
    plural: serviceentries
    singular: serviceentry
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .spec.port
      name: Port
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: ServiceEntry declares the instances of an external service.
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
            description: ServiceEntrySpec is the desired state of a ServiceEntry.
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
              deletionPolicy:
                description: 'Retain leaves objects in Konsul when they are no longer
                  declared. Default: Delete.'
                enum:
                - Delete
                - Retain
                type: string
              endpoints:
                items:
                  description: Endpoint is one instance of a service.
                  properties:
                    address:
                      description: An IP address or a host name.
                      minLength: 1
                      type: string
                    id:
                      description: 'Default: NAME-ADDRESS-PORT.'
                      type: string
                    meta:
                      additionalProperties:
                        type: string
                      description: Overrides the service's meta.
                      type: object
                    node:
                      description: 'Default: external-NAME.'
                      type: string
                    port:
                      format: int32
                      maximum: 65535
                      minimum: 0
                      type: integer
                    tags:
                      description: Added to the service's tags.
                      items:
                        type: string
                      type: array
                  required:
                  - address
                  type: object
                type: array
              meta:
                additionalProperties:
                  type: string
                type: object
              name:
                description: 'The name of the service. Default: metadata.name.'
                type: string
              namespace:
                description: 'The Konsul namespace. Default: default.'
                maxLength: 63
                type: string
              port:
                description: The port of endpoints that have none.
                format: int32
                maximum: 65535
                minimum: 0
                type: integer
              tags:
                items:
                  type: string
                type: array
            required:
            - endpoints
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
