#!/bin/sh
# Type-checks and lints the SDK with the web UI's tools and rules. Run `.ci/install-tools ui` first.
# tests/sdk/test_typescript.py type-checks test/, against the installed package.
# Also lints sdk/backstage and the MCP test client, which their tests type-check.
set -eu
cd "$(dirname "$0")"
ui=$PWD/../../ui
PATH=$ui/node_modules/.bin:$PATH
tsc --typeRoots "$ui/node_modules/@types"
cd ../..
generated=sdk/typescript/src/generated.ts
set -- sdk/typescript/src sdk/typescript/test sdk/typescript/examples sdk/typescript/*.js \
  sdk/backstage/src sdk/backstage/test tests/clients/assistants/*.mts
eslint --config "$ui/eslint.config.js" --ignore-pattern "$generated" "$@"
prettier --config "$ui/.prettierrc.json" --check "$@" "!$generated"
