#!/bin/sh
# Type-checks and lints the SDK with the web UI's tools and rules. Run `.ci/install-tools ui` first.
# tests/sdk/test_typescript.py type-checks test/, against the installed package.
set -eu
cd "$(dirname "$0")"
ui=../../ui
PATH=$ui/node_modules/.bin:$PATH
tsc --typeRoots "$ui/node_modules/@types"
eslint --config "$ui/eslint.config.js" --ignore-pattern src/generated.ts \
  src test examples generate.js
prettier --config "$ui/.prettierrc.json" --check src test examples ./*.js '!src/generated.ts'
