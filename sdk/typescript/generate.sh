#!/bin/sh
# Regenerates src/generated.ts from docs/reference/openapi.yaml, or writes it to the given file.
set -eu
cd "$(dirname "$0")"
npm ls >/dev/null 2>&1 || npm ci --ignore-scripts --loglevel=error
node generate.js ../../docs/reference/openapi.yaml "${1:-src/generated.ts}"
