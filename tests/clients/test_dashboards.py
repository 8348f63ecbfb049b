"""Dashboard and alarms of cmd/packages/dashboards, and the queries of dashboards for Consul, in Debian's Prometheus.
"""

import json
import os
import re
import subprocess
import unittest
import urllib.parse

from clients import HERE, ClientTest
from harness import wait_until

FOLDER = os.path.join(HERE, "../../cmd/packages/dashboards")
ALERTS = os.path.join(FOLDER, "alerts.yaml")
GUIDE = os.path.join(HERE, "../../docs/guides/prometheus.md")

# What public dashboards and alarms ask for, without what Konsul does not have (docs/reference/metrics.md).
FOR_CONSUL = {
    "Consul Server Monitoring (grafana.com 13396)": [
        "consul_raft_commitTime", "rate(consul_raft_apply[5m])", "consul_raft_leader_lastContact != 0",
        "rate(consul_raft_state_candidate[1m])", "rate(consul_raft_state_leader[1m])", "consul_autopilot_healthy",
        "rate(consul_kvs_apply_count[5m])", "consul_kvs_apply", "consul_txn_apply",
        "rate(consul_catalog_register_count[5m])", "rate(consul_catalog_deregister_count[5m])",
        "consul_catalog_register", "consul_catalog_deregister"],
    "Google Cloud's monitoring-dashboard-samples": ["consul_runtime_sys_bytes", "consul_raft_state_candidate"],
    "GitLab's runbooks": [
        "consul_autopilot_failure_tolerance", "rate(consul_kvs_apply_sum[1m])", "rate(consul_txn_apply_sum[1m])"],
    "netdata's collector": [
        'consul_raft_leader_lastContact{quantile="0.5"}', "consul_server_isLeader == 1",
        'consul_raft_boltdb_storeLogs{quantile="0.99"}'],
    "Zabbix's templates": [
        'consul_kvs_apply{quantile="0.9"}', "consul_memberlist_health_score", "process_open_fds / process_max_fds",
        'sum(consul_api_http_count{method="PUT"})', "process_resident_memory_bytes", "process_cpu_seconds_total"],
    "the alarms of awesome-prometheus-alerts and consul-mixin": ["consul_raft_peers == 3"],
    "others": [
        "max(consul_members_servers)", "max(consul_members_clients)", "max(consul_state_nodes) == 3",
        "max(consul_state_services)", "max(consul_state_service_instances)", "max(consul_state_kv_entries)",
        "rate(consul_rpc_query[1m])", "consul_rpc_queries_blocking", "consul_runtime_num_goroutines",
        "max by (version) (consul_version)", "consul_raft_applied_index", "consul_raft_last_index",
        'max by (path) (consul_api_http{quantile="0.9",method=~"PUT|DELETE"})', "consul_raft_fsm_apply_count"],
}

# For each alarm, series that set it off: {series: values}, one each minute.
ALARMING = {
    "KonsulNoLeader": {'konsul_raft_state{job="k",state="leader"}': "0x20"},
    "KonsulNoServerToSpare": {'konsul_cluster_failure_tolerance{job="k"}': "0x20",
                              'konsul_raft_members{job="k",voter="true"}': "3x20"},
    "KonsulLeaderChanges": {'konsul_raft_leader_changes_total{job="k"}': "0+1x20"},
    "KonsulFollowerBehind": {'konsul_raft_replication_lag_entries{job="k",node="n2"}': "300+9x20"},
    "KonsulSlowDisk": {'konsul_raft_sync_time_seconds_sum{job="k"}': "0+2x20",
                       'konsul_raft_sync_time_seconds_count{job="k"}': "0+100x20"},
    "KonsulWritesRefused": {'konsul_raft_rejected_proposals_total{job="k"}': "0+1x20"},
    "KonsulDiskFilling": {'konsul_disk_free_bytes{job="k"}': "5e8x20"},
    "KonsulConnectionsRefused": {'konsul_http_refused_connections_total{job="k"}': "0+1x20"},
    "KonsulCertificateExpiring": {'konsul_tls_certificate_expiry_seconds{job="k"}': "1e6x20"},
    "KonsulAuditEntriesLost": {'konsul_audit_lost_entries_total{job="k"}': "0 0 0 1x20"},
    "KonsulStateDiverged": {'konsul_state_digest_mismatches{job="k"}': "1x20"},
    "KonsulDiskWentBack": {'konsul_raft_followers_gone_back_total{job="k"}': "0 0 0 1x20"},
    "KonsulDatacenterUnreachable": {'konsul_wan_datacenter_up{job="k",datacenter="dc2"}': "0x20"},
    "KonsulReplicationLag": {'konsul_replication_lag_seconds{job="k",stream="dr",source="dc2"}': "0+60x20",
                             # A standby, for which this is no alarm.
                             'konsul_dr_writable{job="k"}': "0x20"},
    "KonsulReplicationRowsSkipped": {'konsul_replication_skipped_rows{job="k",stream="acl",source="dc2"}': "1x20"},
    "KonsulSplitBrain": {'konsul_replication_split_brain{job="k"}': "1x20"},
    "KonsulDrNotWritable": {'konsul_dr_writable{job="k"}': "0x20"},
}


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


class Dashboards(ClientTest):
    def query(self, prometheus, expression):
        """The series that it yields."""
        reply = prometheus.request("GET", "/api/v1/query?query=" + urllib.parse.quote(expression))
        self.assertEqual(reply.status, 200, f"{expression}: {reply.body}")
        return reply.json()["data"]["result"]

    def panels(self):
        return [panel for panel in json.loads(read(f"{FOLDER}/grafana.json"))["panels"] if panel["type"] != "row"]

    def test_queries(self):
        cluster = self.cluster(3, ["-hcl=telemetry { prometheus_retention_time = \"60s\" }"])
        prometheus = self.scraper(cluster[0].host, {
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [os.path.abspath(ALERTS)],
            "scrape_configs": [{
                "job_name": "konsul", "metrics_path": "/v1/agent/metrics", "params": {"format": ["prometheus"]},
                "static_configs": [{"targets": [server.http_address() for server in cluster]}]}]},
            "prometheus", "--config.file={settings}", "--web.listen-address={address}", "--storage.tsdb.path={data}")
        wait_until("Prometheus to answer",
                   lambda: prometheus.request("GET", "/-/ready").status == 200)
        wait_until("two scrapes of each", lambda: len(
            self.query(prometheus, "count_over_time(up[1m]) > 1 and up == 1")) == 3)
        # Of everything that is measured, something lately.
        leader = cluster.wait_for_leader().api
        leader.put("key", b"value")
        for target, body in (("/v1/txn", [{"KV": {"Verb": "set", "Key": "key", "Value": ""}}]),
                             ("/v1/catalog/register", {"Node": "other", "Address": "10.0.0.9"}),
                             ("/v1/catalog/deregister", {"Node": "other"})):
            self.assertEqual(leader.request("PUT", target, json.dumps(body)).status, 200)
        wait_until("Prometheus to know", lambda: self.query(
            prometheus, 'consul_catalog_deregister{quantile="0.5"}'))

        ours = [target["expr"].replace("$job", "konsul").replace("$__rate_interval", "1m")
                for panel in self.panels() for target in panel["targets"]]
        for expression in ours + sum(FOR_CONSUL.values(), []):
            self.assertTrue(self.query(prometheus, expression), f"{expression} yields nothing")

        known = prometheus.request("GET", "/api/v1/label/__name__/values").json()["data"]
        self.assertEqual(set(re.findall(r"\bkonsul_\w+", read(ALERTS))) - set(known),
                         # Only nodes with TLS, an audit log and other datacenters have these.
                         {"konsul_tls_certificate_expiry_seconds", "konsul_audit_lost_entries_total",
                          "konsul_wan_datacenter_up", "konsul_replication_lag_seconds", "konsul_dr_writable",
                          "konsul_replication_skipped_rows", "konsul_replication_split_brain"})
        rules = prometheus.request("GET", "/api/v1/rules").json()["data"]["groups"][0]["rules"]
        self.assertEqual({rule["name"]: rule["health"] for rule in rules}, dict.fromkeys(ALARMING, "ok"))
        for server in list(cluster)[1:]:
            server.kill()
        wait_until("the alarm that there is no leader", lambda: self.query(
            prometheus, 'ALERTS{alertname="KonsulNoLeader",job="konsul"}'))

    def test_each_alarm_goes_off(self):
        tests = os.path.join(self.directory, "tests.yaml")
        all_down = {'konsul_raft_state{job="k",state="leader"}': "1 1 stale"}
        with open(tests, "w", encoding="utf-8") as file:
            json.dump({"rule_files": [os.path.abspath(ALERTS)], "evaluation_interval": "1m", "tests": [{
                "interval": "1m",
                "input_series": [{"series": name, "values": values} for name, values in series.items()],
                "promql_expr_test": [{
                    "expr": 'count by (alertname) (ALERTS{alertstate="firing"})', "eval_time": "15m",
                    "exp_samples": [{"labels": f'{{alertname="{alarm}"}}', "value": 1}]}],
            } for alarm, series in [*ALARMING.items(), ("KonsulNoLeader", all_down)]]}, file)
        done = subprocess.run(["promtool", "test", "rules", tests], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(set(re.findall(r"alert: (\w+)", read(ALERTS))), set(ALARMING))
        self.assertEqual(set(re.findall(r"^\| `(Konsul\w+)`", read(GUIDE), re.M)), set(ALARMING))

    def test_shape_of_the_dashboard(self):
        """What Grafana wants of a file that it imports."""
        dashboard = json.loads(read(f"{FOLDER}/grafana.json"))
        self.assertGreaterEqual(dashboard["schemaVersion"], 36)  # since 9.0
        self.assertEqual([v["name"] for v in dashboard["templating"]["list"]], ["datasource", "job"])
        ids = [panel["id"] for panel in dashboard["panels"]]
        self.assertEqual(len(set(ids)), len(ids))
        taken = set()
        for panel in dashboard["panels"]:
            place = panel["gridPos"]
            cells = {(x, y) for x in range(place["x"], place["x"] + place["w"])
                     for y in range(place["y"], place["y"] + place["h"])}
            self.assertFalse(cells & taken, panel["title"])
            self.assertLessEqual(place["x"] + place["w"], 24, panel["title"])
            taken |= cells
        for panel in self.panels():
            self.assertTrue(panel["description"], panel["title"])
            for part in [panel] + panel["targets"]:
                self.assertEqual(part["datasource"], {"type": "prometheus", "uid": "${datasource}"})
            for target in panel["targets"]:
                self.assertIn('job=~"$job"', target["expr"])


if __name__ == "__main__":
    unittest.main()
