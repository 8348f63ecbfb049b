#!/usr/bin/env python3
"""`make bench`: runs the benchmark that the first argument names, by default the comparison with peers."""

import sys

import anomalies
import catalog_cost
import compare
import edge_nodes
import events
import external_checks
import fleet
import limits
import migration
import proxies
import scale
import sizing
import timeline
import tracing
import xds_streams

BENCHMARKS = {"compare": compare.main, "catalog": catalog_cost.main, "keys": scale.keys,
              "failover": scale.failover, "cache": scale.cache, "sizing": sizing.main,
              "xds": xds_streams.main, "proxies": proxies.main, "events": events.main, "agents": fleet.main,
              "external-checks": external_checks.main, "tracing": tracing.main, "timeline": timeline.main,
              "anomalies": anomalies.main, "edge": edge_nodes.main, "limits": limits.main,
              "migration": migration.main}

if __name__ == "__main__":
    name = sys.argv.pop(1) if sys.argv[1:] and sys.argv[1] in BENCHMARKS else "compare"
    sys.exit(BENCHMARKS[name](sys.argv[1:]))
