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
