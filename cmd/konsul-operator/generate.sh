#!/bin/sh
# Regenerates the deep-copy functions and the chart's CRDs from api/.
set -eu
cd "$(dirname "$0")"
exec go run sigs.k8s.io/controller-tools/cmd/controller-gen@v0.23.0 \
  object crd paths=./api/... output:crd:dir=chart/crds
