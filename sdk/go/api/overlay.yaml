# Leaves only components.schemas for the generator.
overlay: 1.0.0
info: {title: Go types, version: '1'}
actions:
  - target: $.components.parameters
    remove: true
  - target: $.components.responses
    remove: true
  - target: $.paths.*
    remove: true
  # Nested objects become anonymous structs, which programs spell out in full. A new field would
  # break those programs, so these structs keep the fields of their first release.
  - target: $.components.schemas.*.properties.Service.properties.Ports
    remove: true
  - target: $.components.schemas.PreparedQuery.properties.Service.properties.Failover.properties.CriticalAsLastResort
    remove: true
  - target: $.components.schemas.PreparedQuery.properties.Service.properties.Failover.properties.Targets.items.properties.Service
    remove: true
  # Pointers, because an empty sidecar and `false` differ from an omitted field.
  - target: $.components.schemas.ConnectDefinition.properties.SidecarService
    update: {x-go-type-skip-optional-pointer: false}
  - target: $.components.schemas.CheckDefinition.properties.H2PingUseTLS
    update: {x-go-type-skip-optional-pointer: false}
