"""DNS as others see it: a library that shares no code with Konsul, and resolvers that forward to it."""

import json
import os
import shutil
import socket
import subprocess
import unittest

import dns.exception
import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.rdatatype

from harness import ClusterTest, wait_until

PORT = 8600


def ask(server, name, kind="A", tcp=False, edns=False, timeout=5.0, port=PORT):
    """(rcode, [answers as text], message). Raises dns.exception.Timeout."""
    question = dns.message.make_query(name, kind, use_edns=0 if edns else None)
    send = dns.query.tcp if tcp else dns.query.udp
    message = send(question, server.host, timeout, port)
    answers = [f"{dns.rdatatype.to_text(each.rdtype)} {data}" for each in message.answer
               for data in each]
    return dns.rcode.to_text(message.rcode()), sorted(answers), message


class Dns(ClusterTest):
    def register(self, agent, port, **more):
        body = {"Name": "web", "ID": f"web{port}", "Port": port,
                "Check": {"TTL": "1h", "Status": "passing", "CheckID": f"c{port}"}, **more}
        reply = agent.api.request("PUT", "/v1/agent/service/register", json.dumps(body))
        self.assertEqual(reply.status, 200, reply.body)

    def found(self, server, name="web.service.consul", kind="A", **how):
        return ask(server, name, kind, **how)[:2]

    def test_agents_answer_while_servers_are_away(self):
        cluster = self.cluster(1)
        server, agent = cluster[0], self.agent(cluster)
        wait_until("the agent to serve", agent.api.leader)
        self.assertEqual(self.found(agent), ("NXDOMAIN", []))
        self.register(agent, 80, Tags=["v1"])
        here = ("NOERROR", [f"A {agent.host}"])
        for each in (server, agent):
            wait_until("the service to be found", lambda: self.found(each) == here)
            self.assertEqual(self.found(each, tcp=True), here)
            self.assertEqual(self.found(each, "_web._v1.service.consul", "SRV"), (
                "NOERROR", [f"SRV 1 1 80 {agent.name}.node.dc1.consul."]))
            self.assertEqual(self.found(each, f"{agent.name}.node.consul"), here)
            self.assertEqual(self.found(each, "none.service.consul"), ("NXDOMAIN", []))

        # Nobody is sent to an instance that is not well.
        agent.api.request("PUT", "/v1/agent/check/fail/c80")
        for each in (server, agent):
            wait_until("it to be gone", lambda: self.found(each) == ("NXDOMAIN", []))
        agent.api.request("PUT", "/v1/agent/check/pass/c80")
        wait_until("it to be back", lambda: self.found(agent) == here)
        self.assertEqual(self.found(agent), here)

        server.kill()
        for _ in range(3):
            self.assertEqual(self.found(agent), here)
        # What it never knew, nobody can tell.
        self.assertEqual(self.found(agent, "none.service.consul"), ("SERVFAIL", []))
        server.start()
        wait_until("the server to answer", lambda: self.found(agent, "none.service.consul") == (
            "NXDOMAIN", []))

    def test_changes_reach_an_agent_across_a_server_failure(self):
        cluster = self.cluster(3)
        agent = self.agent(cluster)
        wait_until("the agent to serve", agent.api.leader)
        query = {"Name": "q", "Service": {"Service": "web"}}
        self.assertEqual(agent.api.request("POST", "/v1/query", json.dumps(query)).status, 200)
        healthy = set()

        def report(number, status):
            node = {"Node": f"w{number}", "Address": f"10.0.0.{number}", "Service": {"Service": "web"},
                    "Check": {"Name": "c", "ServiceID": "web", "Status": status}}
            wait_until("the registration", lambda: agent.api.request(
                "PUT", "/v1/catalog/register", json.dumps(node)).status == 200)
            (healthy.add if status == "passing" else healthy.discard)(f"A 10.0.0.{number}")
            for name in ("web.service.consul", "q.query.consul"):
                wait_until(name, lambda name=name: self.found(agent, name, tcp=True)[1] == sorted(healthy))
            target = "/v1/health/service/web?passing"
            wait_until("the cache", lambda: agent.api.request("GET", f"{target}&cached").body
                       == agent.api.request("GET", target).body)

        for number in range(1, 5):
            report(number, "passing")
        for number, server in enumerate(cluster, 1):
            server.kill()
            report(number, "critical")
            server.start()
            cluster.wait_until_caught_up()

    def test_sizes(self):
        server = self.cluster(1)[0]
        for port in range(1, 41):
            self.register(server, port, Address=f"10.0.0.{port}")
        everybody = [f"A 10.0.0.{port}" for port in range(1, 41)]
        wait_until("all to be found", lambda: self.found(server, tcp=True)[1] == sorted(everybody))
        for kind in ("A", "SRV"):
            _, all_of_them, _ = ask(server, "web.service.consul", kind, tcp=True)
            self.assertEqual(len(all_of_them), 40)
            _, three, message = ask(server, "web.service.consul", kind)
            self.assertEqual(len(three), 3)
            self.assertLessEqual(len(message.to_wire()), 512)
            _, many, message = ask(server, "web.service.consul", kind, edns=True)
            self.assertGreater(len(many), 10)
            self.assertLessEqual(set(three + many), set(all_of_them))

    def test_a_service_of_which_there_is_much_to_say(self):
        cluster = self.cluster(1)
        agent = self.agent(cluster)
        wait_until("the agent to serve", agent.api.leader)
        meta = {f"key{i}": "x" * 500 for i in range(64)}
        for port in range(1, 101):  # 3 MB, which come in pieces
            reply = cluster[0].api.request("PUT", "/v1/catalog/register", json.dumps(
                {"Node": "many", "Address": "10.0.0.1", "Service": {
                    "Service": "web", "ID": f"web{port}", "Port": port, "Meta": meta}}))
            self.assertEqual(reply.status, 200, reply.body)
        for each in (cluster[0], agent):
            wait_until("all to be found",
                       lambda: len(self.found(each, kind="SRV", tcp=True)[1]) == 100)
            self.assertEqual(len(self.found(each, kind="SRV")[1]), 3)

    def test_settings_change_while_it_runs(self):
        path = os.path.join(self.directory, "dns.hcl")

        def write(text):
            with open(path + ".new", "w") as file:
                file.write(text)
            os.replace(path + ".new", path)

        write("")
        cluster = self.cluster(1, extra=(f"-config-file={path}",))
        agent = self.agent(cluster, f"-config-file={path}")
        wait_until("the agent to serve", agent.api.leader)
        self.register(agent, 80)
        write('recursors = ["127.0.0.1:9"]\ndns_config { service_ttl { "*" = "7s" } }')
        for each in (cluster[0], agent):
            wait_until("it to be found", lambda: self.found(each)[1])
            _, _, message = ask(each, "web.service.consul")
            self.assertEqual((message.answer[0].ttl, message.flags & dns.flags.RA), (0, 0))
            self.assertEqual(each.api.request("PUT", "/v1/agent/reload").status, 200)
            _, _, message = ask(each, "web.service.consul")
            self.assertEqual((message.answer[0].ttl, message.flags & dns.flags.RA), (7, dns.flags.RA))

    def test_answers_come_from_where_it_was_asked(self):
        with socket.socket() as free:
            free.bind(("0.0.0.0", 0))
            port = free.getsockname()[1]
        server = self.single(f"-dns-port={port}", '-hcl=addresses { dns = "0.0.0.0" }')
        for tcp in (False, True):
            self.assertEqual(ask(server, "0a000001.addr.consul", tcp=tcp, port=port)[1],
                             ["A 10.0.0.1"])

    def test_other_domains(self):
        other = self.single("-domain=other.example")
        nobody = f"{other.host}:9"
        server = self.single(f"-recursor={nobody}", f"-recursor={other.host}:{PORT}",
                             "-hcl=dns_config { recursor_timeout = \"500ms\" }")
        self.register(other, 1, Address="10.0.0.1")
        self.register(server, 2, Address="web.service.other.example")
        wait_until("it to be found", lambda: self.found(other, "web.service.other.example")[1])
        for tcp in (False, True):
            self.assertEqual(self.found(server, "web.service.other.example", tcp=tcp),
                             ("NOERROR", ["A 10.0.0.1"]))
            self.assertEqual(self.found(server, "web.service.consul", tcp=tcp),
                             ("NOERROR", ["A 10.0.0.1", "CNAME web.service.other.example."]))
            self.assertEqual(self.found(server, "no.service.other.example", tcp=tcp), ("NXDOMAIN", []))
        self.assertEqual(self.found(server, "example.com")[0], "REFUSED")
        # Programs look whether a server that they have for everything says so, whatever they ask.
        self.assertTrue(ask(server, "web.service.consul")[2].flags & dns.flags.RA)

        # Two who ask each other give up.
        circle = self.single("-recursor=127.0.0.1:1", start=False)
        circle.args[-1] = f"-recursor={circle.host}:{PORT}"
        self.start_single(circle)
        self.assertEqual(self.found(circle, "example.com")[0], "SERVFAIL")

    @unittest.skipUnless(shutil.which("unbound") and shutil.which("dig"), "no unbound, or no dig")
    def test_resolvers_that_ask_label_by_label(self):
        server = self.cluster(1)[0]
        self.register(server, 80, Address="10.0.0.1", Tags=["v1"])
        wait_until("it to be found", lambda: self.found(server)[1])
        directory = os.path.join(server.directory, "unbound")
        os.makedirs(directory)
        config = os.path.join(directory, "conf")
        with open(config, "w") as file:
            file.write(f"""
server:
  interface: {server.host}
  access-control: 127.0.0.0/8 allow
  port: 8653
  do-daemonize: no
  username: ""
  chroot: ""
  directory: "{directory}"
  pidfile: ""
  use-syslog: no
  do-not-query-localhost: no
  domain-insecure: "consul."
  qname-minimisation-strict: yes
stub-zone:
  name: "consul."
  stub-addr: {server.host}@{PORT}
""")
        resolver = subprocess.Popen(["unbound", "-c", config], stderr=subprocess.DEVNULL)
        self.addCleanup(resolver.wait)
        self.addCleanup(resolver.kill)

        def dig(*question):
            done = subprocess.run(["dig", f"@{server.host}", "-p", "8653", "+short", "+time=2",
                                   "+tries=1", *question], capture_output=True, text=True)
            return done.stdout.strip()

        wait_until("unbound to answer", lambda: dig("web.service.consul") == "10.0.0.1")
        self.assertEqual(dig("v1.web.service.dc1.consul"), "10.0.0.1")
        self.assertEqual(dig("_web._tcp.service.consul", "SRV"),
                         "1 1 80 0a000001.addr.dc1.consul.")

    @unittest.skipUnless(shutil.which("dnsmasq"), "no dnsmasq")
    def test_programs_find_it_by_the_c_library_and_dnsmasq(self):
        if subprocess.run(["unshare", "-m", "true"], stderr=subprocess.DEVNULL).returncode != 0:
            self.skipTest("may not mount")
        server = self.cluster(1)[0]
        self.register(server, 80, Address="10.0.0.1")
        wait_until("it to be found", lambda: self.found(server)[1])
        forwarder = subprocess.Popen(
            ["dnsmasq", "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--user=root",
             "--pid-file=", "--bind-interfaces", f"--listen-address={server.host}",
             f"--server=/consul/{server.host}#{PORT}"], stderr=subprocess.DEVNULL)
        self.addCleanup(forwarder.wait)
        self.addCleanup(forwarder.kill)
        resolv = os.path.join(self.directory, "resolv.conf")
        with open(resolv, "w") as file:
            file.write(f"nameserver {server.host}\n")

        def look_up(name):  # with a resolv.conf that nobody else sees
            # Not ahostsv4, which finds nothing where loopback is the only interface.
            script = 'mount --bind "$1" /etc/resolv.conf && getent ahosts "$2"'
            done = subprocess.run(["unshare", "-m", "sh", "-c", script, "sh", resolv, name],
                                  capture_output=True, text=True)
            return done.returncode, done.stdout.split()[:1]

        wait_until("the C library to find it",
                   lambda: look_up("web.service.consul") == (0, ["10.0.0.1"]))
        self.assertEqual(look_up("none.service.consul"), (2, []))


if __name__ == "__main__":
    unittest.main()
