#!/bin/sh
# Generates api/types.gen.go, or the file with the given absolute path, from the OpenAPI file.
set -eu
cd "$(dirname "$0")/api"
go run github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@v2.9.0 \
  -config oapi-codegen.yaml -o "${1:-types.gen.go}" ../../../docs/reference/openapi.yaml
