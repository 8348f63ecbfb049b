package: api
generate:
  models: true
compatibility:
  always-prefix-enum-values: true
output-options:
  overlay:
    path: overlay.yaml
  skip-prune: true
  skip-enum-validate: true
  # Plain values instead of pointers. Unlike omitempty, omitzero drops unset structs and keeps an
  # empty list, which can differ from no list (a session's NodeChecks).
  prefer-skip-optional-pointer: true
  struct-tags:
    tags:
      - name: json
        template: '{{.FieldName}}{{if .IsOptional}},omitzero{{end}}'
  type-mapping:
    number:
      default: {type: float64}
