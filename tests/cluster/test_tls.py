"""TLS on the HTTPS and server ports of real processes: settings, identities, rotation and migration."""

import os
import pathlib
import re
import shutil
import signal
import ssl
import subprocess
import unittest

from harness import BIN, DEADLINE, raw_exchange, wait_until
from secured import (CLIENT_NAME, DENY, HTTPS_PORT, MANAGEMENT, SERVER_NAME, VERIFY, Authority, Client,
                     OpensslAuthority, Pair, SecuredTest, Writer, configure, connect, context, presented,
                     read, run, unverified)

HTTPS = {"https": HTTPS_PORT}
FAILED_HANDSHAKES = "konsul_tls_failed_handshakes_total"
LEADER = "/v1/status/leader"


class TlsTest(SecuredTest):
    def setUp(self):
        super().setUp()
        self.ca = Authority(self.directory)

    def https_server(self, pair=None, start=True, **https):
        """One server that has TLS on its HTTPS port only."""
        server = self.single(start=False)
        server.pair = pair or self.ca.issue("server", server.host)
        configure(server, ports=HTTPS, tls={"https": {**self.ca.files(server.pair), **https}})
        if start:
            self.start_single(server)
        return server

    def tls_agent(self, cluster, pair=None, **settings):
        agent = self.agent(cluster, start=False)
        files = self.ca.files(pair or self.ca.issue("client", agent.host))
        return configure(agent, **{"tls": {"defaults": files, "internal_rpc": VERIFY}, **settings}).start()

    def auto_agent(self, cluster, start=True, **settings):
        agent = configure(self.agent(cluster, start=False), **{
            "ca_file": self.ca.file, "verify_server_hostname": True, "auto_encrypt": {"tls": True},
            **settings})
        return agent.start() if start else agent

    def wait_for_write(self, node, token=None):
        api = self.api(node, token=token)
        wait_until(f"a write through {node.name}", lambda: api.put(f"through/{node.name}", b"1"))

    def reload(self, node, token=None):
        self.api(node, token=token).call("PUT", "/v1/agent/reload")

    def assert_refused(self, node, tls):
        # With TLS 1.3, a client learns of the refusal only when it reads.
        with self.assertRaises((ssl.SSLError, ConnectionError)):
            self.api(node, tls).request("GET", LEADER)

    def assert_not_member(self, cluster, node):
        self.assertNotIn(node.name, [peer["Node"] for peer in cluster[0].api.configuration()])
        self.assertIsNone(node.api.leader())


class Settings(TlsTest):
    def check_mutual_cluster(self, settings):
        """`settings` turns a node's files into its configuration."""
        cluster = self.cluster(3, start=False)
        agent = self.agent(cluster, start=False)
        for node in (*cluster, agent):
            pair = self.ca.issue("server" if node.is_server else "client", node.host)
            configure(node, ports=HTTPS, **settings(self.ca.files(pair)))
        cluster.start()
        self.wait_for_write(agent.start())
        cli = self.ca.issue("cli")
        for node in (*cluster, agent):
            api = self.api(node, context(self.ca.file, pair=cli))
            self.assertTrue(api.put(node.name, b"1"))
            self.assertEqual(api.get(node.name, "?consistent"), b"1")
            self.assert_refused(node, context(self.ca.file))
        self.assertEqual(run(f"{BIN}/konsulctl", "kv", "get", f"-http-addr=https://{agent.host}:{HTTPS_PORT}",
                             f"-ca-file={self.ca.file}", f"-client-cert={cli.cert}", f"-client-key={cli.key}",
                             "n1"), "1\n")
        plain = self.agent(cluster)
        self.wait_for_log(plain, "verify_incoming")
        self.assertIsNone(plain.api.leader())

    def test_tls_block_with_konsulctl_certificates(self):
        self.check_mutual_cluster(lambda files: {"tls": {
            "defaults": {**files, "verify_incoming": True, "verify_outgoing": True},
            "internal_rpc": {"verify_server_hostname": True}}})

    def test_older_keys_with_rsa_and_an_intermediate_ca(self):
        self.ca = OpensslAuthority(self.directory)
        self.check_mutual_cluster(lambda files: {**files, **VERIFY})

    def test_ca_path_and_older_keys_for_each_port(self):
        trusted = pathlib.Path(self.directory, "trusted")
        trusted.mkdir()
        (trusted / "own.pem").symlink_to(self.ca.file)
        shutil.copy(Authority(self.directory).file, trusted / "other.pem")
        self.check_mutual_cluster(lambda files: {
            "ca_path": str(trusted), "cert_file": files["cert_file"], "key_file": files["key_file"],
            "verify_incoming_rpc": True, "verify_incoming_https": True, "verify_outgoing": True})

    def test_a_certificate_that_peers_would_reject_is_logged(self):
        for pair, reason in ((Authority(self.directory).issue("server"), "not trusted"),
                             (self.ca.issue("client"), "not for server")):
            server = configure(self.single(start=False), **self.ca.files(pair), **VERIFY).start()
            self.wait_for_log(server, ("will reject this node's certificate", reason))

    def test_ca_file_alone_keeps_a_plaintext_cluster_working(self):
        cluster = self.cluster(3, [f"-ca-file={self.ca.file}"])
        self.wait_for_write(self.agent(cluster, f"-ca-file={self.ca.file}"))

    def test_ports_have_separate_authorities(self):
        public, server = Authority(self.directory), self.single(start=False)
        self.start_single(configure(server, ports=HTTPS, tls={
            "defaults": {**self.ca.files(self.ca.issue("server", server.host)), "verify_incoming": True},
            "https": public.files(public.issue("server", server.host))}))
        self.assertTrue(self.api(server, context(public.file, pair=public.issue("cli"))).put("a", b"1"))
        self.assert_refused(server, context(public.file, pair=self.ca.issue("cli")))

    def test_minimum_version_and_cipher_suites(self):
        def negotiate(version, ciphers="ALL:@SECLEVEL=0"):
            tls = context(self.ca.file)
            tls.set_ciphers(ciphers)
            tls.minimum_version = tls.maximum_version = version
            with connect(server.host, tls) as connection:
                return connection.cipher()[0]

        server = self.https_server(tls_cipher_suites="TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384")
        self.assertEqual(negotiate(ssl.TLSVersion.TLSv1_2), "ECDHE-ECDSA-AES256-GCM-SHA384")
        self.assertRaises(OSError, negotiate, ssl.TLSVersion.TLSv1_2, "ECDHE-ECDSA-AES128-GCM-SHA256")
        self.reload(configure(server, ports=HTTPS, tls_min_version="tls13", **self.ca.files(server.pair)))
        self.assertRaises(OSError, negotiate, ssl.TLSVersion.TLSv1_2)
        self.assertTrue(negotiate(ssl.TLSVersion.TLSv1_3))

    def test_unusable_files_stop_the_start_and_fail_a_reload(self):
        self.ca = OpensslAuthority(self.directory)
        server = self.https_server(start=False)
        good, other = server.pair, self.ca.issue("server")
        expired, missing = self.ca.issue("server", expired=True), f"{self.directory}/missing.pem"
        cut = pathlib.Path(self.directory, "cut.pem")
        cut.write_text(read(good.cert)[:300])
        joined = pathlib.Path(self.directory, "joined.pem")
        joined.write_text(read(self.ca.file) + read(good.cert)[:300])
        cases = [
            (self.ca.files(expired), [expired.cert, "expired"]),
            ({"key_file": other.key}, [other.key, good.cert]), ({"ca_file": str(joined)}, ["damaged"]),
            ({"cert_file": missing}, ["cert_file", missing]), ({"key_file": missing}, ["key_file", missing]),
            ({"ca_file": missing}, ["ca_file", missing]), ({"ca_path": missing}, ["ca_path", missing]),
            ({"cert_file": str(cut)}, ["cert_file", str(cut)]), ({"ca_file": good.key}, [good.key]),
            ({"key_file": good.cert}, ["key_file", good.cert]), ({"key_file": ""}, ["key_file"]),
            ({"cert_file": "", "key_file": "", "verify_incoming": True}, ["cert_file"]),
            ({"ca_file": "", "verify_incoming": True}, ["ca_file"]),
            ({"tls_cipher_suites": "TLS_UNKNOWN"}, ["TLS_UNKNOWN"])]

        def use(changes):
            configure(server, ports=HTTPS, tls={"defaults": {**self.ca.files(good), **changes}})

        def check(output, words):
            for word in words:
                self.assertIn(word, output)
            self.assertNotIn(read(good.key).splitlines()[2], output)

        for changes, words in cases:
            with self.subTest(start=changes):
                use(changes)
                check(self.refused_start(server), words)
        use({})
        self.start_single(server)
        for changes, words in cases:
            with self.subTest(reload=changes):
                use(changes)
                reply = server.api.request("PUT", "/v1/agent/reload")
                self.assertGreaterEqual(reply.status, 400)
                check(reply.body.decode(), words)
                self.assertEqual(presented(server.host, context(self.ca.file)), good.der())
        use({"cert_file": f"{missing}.sighup"})
        server.signal(signal.SIGHUP)
        self.wait_for_log(server, f"{missing}.sighup")
        self.assertEqual(presented(server.host, context(self.ca.file)), good.der())

    def test_https_port_without_a_certificate_stays_closed(self):
        server = configure(self.single(start=False), ports=HTTPS)
        self.start_single(server)
        self.wait_for_log(server, ("WARN", "ports.https"))
        self.assertRaises(ConnectionRefusedError, connect, server.host, unverified())

    def test_reload_cannot_take_the_certificate_from_an_open_port(self):
        server = self.https_server()
        configure(server, ports=HTTPS).api.request("PUT", "/v1/agent/reload")
        self.assertEqual(presented(server.host, context(self.ca.file)), server.pair.der())


class Https(TlsTest):
    def test_mutual_tls_refuses_and_names_bad_certificates(self):
        foreign, self.ca = self.ca, OpensslAuthority(self.directory)
        server = self.https_server(verify_incoming=True)
        expired = self.ca.issue("cli", expired=True)
        self.assert_refused(server, context(self.ca.file, pair=expired))
        self.wait_for_log(server, ("cli.dc1.consul", "expired"))
        for pair in (None, foreign.issue("cli"), self.ca.issue("cli", usage="serverAuth")):
            self.assert_refused(server, context(self.ca.file, pair=pair))
        wait_until("four failed handshakes", lambda: server.api.metrics()[FAILED_HANDSHAKES] == 4)
        plain = raw_exchange(server.host, HTTPS_PORT, b"PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\n\r\n")
        self.assertNotIn(b" 200 ", plain)
        self.assertIsNone(self.api(server, context(self.ca.file, pair=self.ca.issue("cli"))).get("a"))

    def test_close_notify(self):
        server = self.https_server()
        request = f"GET {LEADER} HTTP/1.1\r\nHost: a\r\n".encode()
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            tls = context(self.ca.file)
            tls.maximum_version = version
            for data, status in ((request + b"Connection: close\r\n\r\n", b" 200 "),
                                 (b"?\r\n\r\n", b" 400 ")):
                with (self.subTest(version=version, status=status), connect(server.host, tls) as connection,
                      connection.makefile("rb") as file):
                    connection.sendall(data)
                    self.assertIn(status, file.read())
            with self.subTest(version=version, first="client"), connect(server.host, tls) as connection:
                connection.sendall(request + b"\r\n")
                self.assertIn(b" 200 ", connection.recv(4096))
                connection.unwrap().close()
        with connect(server.host, tls) as idle:
            idle.sendall(request + b"\r\n")
            self.assertIn(b" 200 ", idle.recv(4096))
            self.assertEqual(server.stop(), 0)
            self.assertEqual(idle.recv(4096), b"")

    def test_pipelined_requests_in_one_record(self):
        server = self.https_server()
        server.put("a", b"1")
        request = b"GET /v1/kv/a%s HTTP/1.1\r\nHost: a\r\n%s\r\n"
        with connect(server.host, context(self.ca.file)) as connection, connection.makefile("rb") as file:
            connection.sendall(request % (b"?index=99999&wait=100ms", b"") + request % (b"", b"") * 600 +
                               request % (b"", b"Connection: close\r\n"))
            self.assertEqual(file.read().count(b"HTTP/1.1 200 "), 602)

    def test_blocking_queries_and_streams_outlive_the_handshake_timeout_and_a_reload(self):
        limits = {"https_handshake_timeout": "2s"}
        cluster = self.tls_cluster(self.ca, 1, limits=limits)
        agent = self.tls_agent(cluster, ports=HTTPS, limits=limits)
        self.wait_for_write(agent)
        cluster[0].put("app/a", b"1")
        index = cluster[0].api.request("GET", "/v1/kv/app/a").headers["X-Consul-Index"]

        def send(node, target):
            connection = self.api(node, context(self.ca.file)).open()
            self.addCleanup(connection.close)
            connection.request("GET", target)
            return connection

        nodes = (cluster[0], agent)
        queries = [send(node, f"/v1/kv/app/a?raw&index={index}") for node in nodes for _ in range(10)]
        streams = [send(node, "/v1/stream?prefix=app/").getresponse() for node in nodes]
        for stream in streams:
            self.assertIn(b"event: state\n", iter(stream.readline, b""))
        for node in nodes:
            self.reload(node)
        # Ends when the server closes this connection, which never starts its handshake.
        self.assertEqual(raw_exchange(agent.host, HTTPS_PORT, b"", DEADLINE), b"")
        self.assertEqual(agent.api.metrics()[FAILED_HANDSHAKES], 1)
        value = os.urandom(200_000)
        cluster[0].put("app/a", value)
        for query in queries:
            self.assertEqual(query.getresponse().read(), value)
        for stream in streams:
            self.assertIn(b"event: change\n", iter(stream.readline, b""))

    def test_large_snapshot_is_saved_restored_and_replicated(self):
        cluster = self.tls_cluster(self.ca, 3)
        agent = self.tls_agent(cluster, ports=HTTPS)
        self.wait_for_write(agent)
        api = self.api(agent, context(self.ca.file))
        values = {f"big/{n}": os.urandom(500_000) for n in range(64)}
        for key, value in values.items():
            self.assertTrue(api.put(key, value))
        saved = api.request("GET", "/v1/snapshot")
        self.assertEqual(saved.status, 200)
        self.assertGreater(len(saved.body), 32_000_000)
        api.kv("DELETE", "big/", "?recurse")
        restored = api.request("PUT", "/v1/snapshot", saved.body)
        self.assertEqual(restored.status, 200, restored.body)
        for server in cluster:
            own = self.api(server, context(self.ca.file))
            wait_until(f"the keys at {server.name}", lambda own=own: own.tree("big/", "&stale") == values)

    def test_watches_and_checks_work_with_only_mutual_https(self):
        """The certificate has no IP address of the agent."""
        server, seen = self.single(start=False), pathlib.Path(self.directory, "seen")
        configure(server, ports={"http": -1, **HTTPS}, **self.ca.files(self.ca.issue("server")), **VERIFY,
                  enable_agent_tls_for_checks=True,
                  checks=[{"name": "mutual", "http": f"https://{server.host}:{HTTPS_PORT}{LEADER}",
                           "tls_server_name": SERVER_NAME, "interval": "1s"}],
                  watches=[{"type": "checks", "state": "passing", "args": ["sh", "-c", f"cat >>{seen}"]}])
        server.start()
        wait_until("the watch to see the check pass", lambda: '"mutual"' in seen.read_text())


class Identity(TlsTest):
    def candidate(self, cluster, files, **verify):
        return configure(self.add_server(cluster), **files, **verify).start()

    def test_client_certificate_gives_no_server_rights(self):
        for hostname in (True, False):
            with self.subTest(verify_server_hostname=hostname):
                cluster = self.cluster(1, start=False)
                configure(cluster[0], **self.ca.files(self.ca.issue("server")),
                          **{**VERIFY, "verify_server_hostname": hostname})
                cluster.start()
                for role in ("client", "cli"):
                    node = self.candidate(cluster, self.ca.files(self.ca.issue(role)), verify_outgoing=True)
                    self.wait_for_log(node, (f"{role}.dc1.consul", SERVER_NAME))
                    self.assert_not_member(cluster, node)
                good = self.candidate(cluster, self.ca.files(self.ca.issue("server")), **VERIFY)
                cluster.wait_for_voters([cluster[0], good])

    def test_auto_encrypt_ca_gives_no_server_rights(self):
        cluster = self.tls_cluster(self.ca, 1, auto_encrypt={"allow_tls": True})
        self.wait_for_write(self.auto_agent(cluster))
        # Agents keep their keys in memory, so the test signs with the CA from the Raft log.
        stored = b"".join(file.read_bytes() for file in pathlib.Path(cluster[0].data).rglob("*.seg"))
        issuer = Authority(self.directory)
        for name, kind in (("ca", b"CERTIFICATE"), ("ca-key", b"EC PRIVATE KEY")):
            (issuer.home / f"consul-agent-{name}.pem").write_bytes(
                re.search(b"-----BEGIN %s-.*?END %s-----\n" % (kind, kind), stored, re.S).group())
        self.wait_for_write(self.tls_agent(cluster, issuer.issue("client")))
        for role in ("client", "server"):
            with self.subTest(role=role):
                node = self.candidate(cluster, self.ca.files(issuer.issue(role)), **VERIFY)
                wait_until("a refusal, or membership", lambda node=node: (
                    "refused us" in node.log() or len(cluster[0].api.configuration()) > 1))
                self.assert_not_member(cluster, node)

    def test_agent_verifies_the_server_name(self):
        self.ca = OpensslAuthority(self.directory)
        for name in (CLIENT_NAME, "server.dc2.consul", "server.dc1.consul.example"):
            with self.subTest(name=name):
                cluster = self.cluster(1, start=False)
                configure(cluster[0], **self.ca.files(self.ca.issue("server", name=name)))
                agent = self.tls_agent(cluster.start())
                self.wait_for_log(agent, (name, "a server's must be for"))
                self.assertIsNone(agent.api.leader())

    def test_verify_server_hostname_alone_forbids_plaintext(self):
        cluster = self.cluster(1)
        agent = configure(self.agent(cluster, start=False), ca_file=self.ca.file, verify_server_hostname=True)
        self.wait_for_log(agent.start(), ("WARN", "TLS"))
        self.assertIsNone(agent.api.leader())

    def test_foreign_and_one_way_certificates_are_named(self):
        foreign, self.ca = self.ca, OpensslAuthority(self.directory)
        cluster = self.tls_cluster(self.ca, 1)
        agent = self.tls_agent(cluster, foreign.issue("client"))
        self.wait_for_log(cluster[0], ("rejected certificate", CLIENT_NAME))
        self.assertIsNone(agent.api.leader())
        node = self.candidate(cluster, self.ca.files(self.ca.issue("server", usage="serverAuth")), **VERIFY)
        self.wait_for_log(cluster[0], ("rejected certificate", SERVER_NAME, "purpose"))
        self.assert_not_member(cluster, node)

    def test_servers_need_no_verify_incoming_for_verify_server_hostname(self):
        cluster = self.cluster(3, start=False)
        for server in cluster:
            configure(server, **self.ca.files(self.ca.issue("server")), verify_server_hostname=True)
        cluster.start().wait_until_caught_up()

    def test_joining_by_the_gossip_port(self):
        cluster = self.tls_cluster(self.ca, 1, auto_encrypt={"allow_tls": True})
        server = configure(self.add_server(cluster), **self.ca.files(self.ca.issue("server")), **VERIFY,
                           auto_encrypt={"allow_tls": True})
        manual = configure(self.agent(cluster, start=False), **self.ca.files(self.ca.issue("client")),
                           **VERIFY)
        for node in (server, manual, self.auto_agent(cluster, start=False)):
            with self.subTest(node=node.name):
                node.args = [f"{arg}:8301" if arg.startswith("-retry-join") else arg for arg in node.args]
                self.wait_for_write(node.start())
        cluster.wait_for_voters(cluster.servers)


class AutoEncrypt(TlsTest):
    def test_certificate_needs_node_write(self):
        cluster = self.tls_cluster(self.ca, 3, auto_encrypt={"allow_tls": True}, acl=DENY)
        admin = self.api(cluster[0], token=MANAGEMENT)
        other = wait_until("ACLs", lambda: admin.create_token("other", 'node "other" { policy = "write" }'))
        anonymous = self.auto_agent(cluster, acl={"enabled": True})
        agent = self.auto_agent(cluster, acl={"enabled": True, "tokens": {"agent": other["SecretID"]}})
        for node in (anonymous, agent):
            self.wait_for_log(node, ("cannot get a certificate", "Permission denied"))
            self.assertIsNone(node.api.leader())
        own = admin.call("PUT", "/v1/acl/token", {
            "NodeIdentities": [{"NodeName": agent.name, "Datacenter": "dc1"}]})
        configure(agent, ca_file=self.ca.file, verify_server_hostname=True, auto_encrypt={"tls": True},
                  acl={"enabled": True, "tokens": {"agent": own["SecretID"]}}).signal(signal.SIGHUP)
        self.wait_for_write(agent, MANAGEMENT)
        wait_until("the agent's node", lambda: agent.name in admin.healthy_nodes())
        # Every server trusts the certificate, whichever signed it.
        for server in cluster:
            server.kill()
            self.wait_for_write(agent, MANAGEMENT)
            server.start()
            cluster.wait_for_leader()
        self.assertNotIn(anonymous.name, self.api(agent, token=MANAGEMENT).healthy_nodes())

    def test_https_certificate_has_the_names_and_a_valid_chain_after_a_reload(self):
        cluster = self.tls_cluster(self.ca, 1, auto_encrypt={"allow_tls": True})
        agent = self.auto_agent(cluster, ports=HTTPS, auto_encrypt={
            "tls": True, "dns_san": ["web.example"], "ip_san": ["192.0.2.7"]})
        self.wait_for_write(agent)
        shown = subprocess.run(
            ["openssl", "s_client", "-showcerts", "-connect", f"{agent.host}:{HTTPS_PORT}"],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=DEADLINE)
        leaf, issuer = re.findall(r"-----BEGIN CERT.*?END CERTIFICATE-----\n", shown.stdout, re.S)
        tls = context()
        tls.load_verify_locations(cadata=issuer)
        for node in (agent, cluster[0]):
            self.reload(node)
        for name in ("web.example", "192.0.2.7", "localhost", "127.0.0.1", CLIENT_NAME):
            self.assertEqual(presented(agent.host, tls, name), ssl.PEM_cert_to_DER_cert(leaf))
        self.assertRaises(ssl.SSLCertVerificationError, presented, agent.host, tls, SERVER_NAME)
        cluster[0].kill()
        cluster[0].start()
        self.wait_for_write(agent)

    def test_server_name_is_never_signed(self):
        cluster = self.tls_cluster(self.ca, 1, auto_encrypt={"allow_tls": True})
        for name in (SERVER_NAME, SERVER_NAME.upper(), "*.dc1.consul"):
            agent = self.auto_agent(cluster, ports=HTTPS, auto_encrypt={"tls": True, "dns_san": [name]})
            self.wait_for_log(agent, ("cannot get a certificate", "matches server.DATACENTER.consul"))
            self.assert_refused(agent, unverified())

    def test_settings_of_the_other_role_stop_the_start(self):
        cluster = self.tls_cluster(self.ca, 1)
        self.wait_for_log(self.auto_agent(cluster), "auto_encrypt.allow_tls")
        agent = self.auto_agent(cluster, start=False, auto_encrypt={"allow_tls": True})
        self.assertIn("auto_encrypt.allow_tls is for servers", self.refused_start(agent))
        agent = self.auto_agent(cluster, start=False)
        self.assertIn("auto_encrypt.tls is for client agents", self.refused_start(agent, "-server"))

    def test_agent_may_start_first_and_have_verify_incoming(self):
        cluster = self.cluster(1, start=False)
        agent = self.auto_agent(cluster, ports=HTTPS, verify_incoming=True)
        wait_until("the agent to listen", lambda: agent.api.request("GET", "/"))
        configure(cluster[0], **self.ca.files(self.ca.issue("server")), **VERIFY,
                  auto_encrypt={"allow_tls": True}).start()
        self.wait_for_write(agent)
        tls, cli = unverified(), self.ca.issue("cli")
        self.assert_refused(agent, tls)
        tls.load_cert_chain(cli.cert, cli.key)
        self.assertTrue(self.api(agent, tls).put("a", b"1"))


class Changes(TlsTest):
    def assert_nothing_lost(self, writer, cluster, token=None):
        writer.wait_for_progress()
        writer.stop()
        self.assertEqual(writer.unavailable, [])
        for server in cluster:
            stored = self.api(server, token=token).tree(f"{writer.prefix}/", "&consistent")
            self.assertEqual(writer.acknowledged.items() - stored.items(), set())

    def test_certificates_and_the_ca_rotate_without_a_failed_request(self):
        old, new = self.ca, Authority(self.directory)
        cluster = self.cluster(3, start=False)
        agent = self.agent(cluster, start=False)
        nodes = [*cluster, agent]

        def install(node, issuer, *trusted):
            """Replaces the contents of the files; the configuration stays the same."""
            node.pair = issuer.issue("server" if node.is_server else "client", node.host)
            own = Pair(f"{node.directory}/cert.pem", f"{node.directory}/key.pem")
            shutil.copy(node.pair.cert, own.cert)
            shutil.copy(node.pair.key, own.key)
            bundle = pathlib.Path(node.directory, "ca.pem")
            bundle.write_text("".join(read(authority.file) for authority in trusted))
            return configure(node, ports=HTTPS, **{**old.files(own), "ca_file": str(bundle)}, **VERIFY)

        for node in nodes:
            install(node, old, old)
        cluster.start()
        self.wait_for_write(agent.start())
        before, after = (context(old.file, new.file, pair=ca.issue("cli")) for ca in (old, new))
        writer = Writer(self, "rotation", [Client(node.host, before) for node in nodes])
        established = self.api(cluster[0], before)
        self.assertTrue(established.leader())
        for issuer, trusted, tls in ((old, [old], before), (old, [old, new], before),
                                     (new, [old, new], after), (new, [new], after)):
            for client in writer.clients:
                client.tls = tls
            for node in nodes:
                install(node, issuer, *trusted).signal(signal.SIGHUP)
                wait_until(f"the new certificate of {node.name}",
                           lambda node=node, tls=tls: presented(node.host, tls) == node.pair.der())
                writer.wait_for_progress()
        self.assert_nothing_lost(writer, cluster)
        self.assertEqual(writer.errors, [])
        self.assertTrue(established.put("a", b"1"))
        for node in nodes:
            self.assert_refused(node, before)
        # New connections between the nodes work with the new CA alone.
        cluster.wait_for_leader().kill()
        self.wait_for_write(agent)

    def test_plaintext_cluster_moves_to_tls_and_default_deny_under_writes(self):
        """The steps of docs/operations/acls.md, "Securing a running cluster"."""
        cluster = self.cluster(3)
        agent = self.agent(cluster)
        self.wait_for_write(agent)
        nodes = [*cluster, agent]
        files = {node: self.ca.files(self.ca.issue("server" if node.is_server else "client", node.host))
                 for node in nodes}
        secret = "00000000-0000-4000-8000-00000000bbbb"
        writer = Writer(self, "app", [Client(node.host) for node in nodes])

        def roll(apply, **settings):
            for node in nodes:
                apply(configure(node, **files[node], **settings))
                writer.wait_for_progress()

        def restart(node):
            self.assertEqual(node.stop(), 0)
            api = self.api(node.start(), token=writer.clients[0].token)
            wait_until(f"a write through {node.name}", lambda: api.put("app/back", b"1"))
            wait_until("healthy servers", lambda: self.api(cluster[0], token=admin).call(
                "GET", "/v1/operator/autopilot/health")["FailureTolerance"] == 1)

        admin = None
        roll(restart)
        before = len(writer.errors)
        roll(self.reload, **VERIFY)
        self.assertEqual(writer.errors[before:], [])
        self.wait_for_log(self.agent(cluster), "verify_incoming")

        acl = {"enabled": True, "default_policy": "allow", "enable_token_persistence": True}
        roll(restart, **VERIFY, acl=acl)
        admin = self.api(agent).call("PUT", "/v1/acl/bootstrap")["SecretID"]
        api = self.api(agent, token=admin)
        api.call("PUT", "/v1/acl/policy", {"Name": "app", "Rules": 'key_prefix "app/" { policy = "write" }'})
        api.call("PUT", "/v1/acl/token", {"SecretID": secret, "Policies": [{"Name": "app"}]})
        for node in nodes:
            token = api.call("PUT", "/v1/acl/token", {
                "NodeIdentities": [{"NodeName": node.name, "Datacenter": "dc1"}]})
            self.api(node, token=admin).call("PUT", "/v1/agent/token/agent", {"Token": token["SecretID"]})
        for client in writer.clients:
            client.token = secret
        roll(restart, **VERIFY, acl={**acl, "default_policy": "deny"})

        self.assert_nothing_lost(writer, cluster, secret)
        self.assertEqual([error for error in writer.errors if " 403 " in error], [])
        for node in nodes:
            self.assertEqual(self.api(node).request("PUT", "/v1/kv/app/a", b"1").status, 403)
        api = self.api(agent, token=admin)
        wait_until("all nodes to be healthy", lambda: api.healthy_nodes() == {node.name for node in nodes})


if __name__ == "__main__":
    unittest.main()
