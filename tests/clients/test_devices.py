"""Devices on a real edge node: paho-mqtt, the OpenTelemetry Collector, SWUpdate and `make run-edge`."""

import contextlib
import hashlib
import http.server
import json
import os
import pathlib
import queue
import re
import shutil
import signal
import subprocess
import tempfile
import threading
import unittest

from clients import HERE, ClientTest
from edge_support import EdgeTest, Link, serve
from harness import BIN, DEADLINE, Api, fresh_subnet, wait_until
from paho.mqtt import client as mqtt
from secured import OpensslAuthority, context, presented, run
from test_telemetry import attributes, points

BAD_LOGIN, NOT_AUTHORIZED = 0x86, 0x87
UPDATE_PORT = 18080
SECRET = "sixteen-bytes-or-more"


def kill_group(process):
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


class Device:
    """One MQTT 5 connection. `code` is the reason code of its login."""

    def __init__(self, test, user=None, password=None, tls=None):
        self.codes, self.messages, self.closed = queue.Queue(), queue.Queue(), threading.Event()
        client = self.client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, protocol=mqtt.MQTTv5,
                                           reconnect_on_failure=False)
        client.on_connect = lambda *args: self.codes.put(args[3].value)
        client.on_subscribe = lambda *args: self.codes.put(args[3][0].value)
        client.on_message = lambda *args: self.messages.put((args[2].topic, args[2].payload))
        client.on_disconnect = lambda *_: self.closed.set()
        client.username_pw_set(user, password)
        if tls:
            client.tls_set_context(tls)
        client.connect(test.edge.host, 8883 if tls else 1883)
        client.loop_start()
        test.addCleanup(client.loop_stop)
        test.addCleanup(client.disconnect)
        self.code = self.codes.get(timeout=DEADLINE)

    def subscribe(self, topic):
        self.client.subscribe(topic, 1)
        return self.codes.get(timeout=DEADLINE)

    def receive(self):
        return self.messages.get(timeout=DEADLINE)


class DeviceTest(ClientTest, EdgeTest):
    def setUp(self):
        super().setUp()
        self.cli("device type set lamp -publish=up/{device}/# -subscribe=up/# -subscribe=$konsul/kv/shop/a/#")
        self.tokens = {}
        self.add("a")

    def add(self, *names):
        for name in names:
            self.cli(f"device set shop.{name} -type=lamp")
            self.tokens[name] = self.cli(f"device token shop.{name}")

    def connect(self, name="a"):
        device = Device(self, name, self.tokens[name])
        self.assertEqual(device.code, 0)
        return device

    def publish(self, topic, payload, refusal="^$"):
        login = ["-h", self.edge.host, "-u", "a", "-P", self.tokens["a"]]
        self.assertRegex(
            self.client(["mosquitto_pub", "-V", "5", "-q", "1", *login, "-t", topic, "-m", payload])[1],
            refusal,
        )


class Logins(DeviceTest):
    def test_tokens(self):
        self.add("b")
        self.enroll()
        self.assertEqual(Device(self).code, NOT_AUTHORIZED)
        for user, password in (("a", None), ("a", self.tokens["b"]), ("unknown", self.tokens["a"])):
            self.assertEqual(Device(self, user, password).code, BAD_LOGIN)
        for number, command in enumerate(("token", "revoke", "set -disabled", "delete")):
            self.add(name := f"d{number}")
            self.wait_for_sync()
            device = self.connect(name)
            self.cli(f"device {command} shop.{name}")
            self.assertTrue(device.closed.wait(DEADLINE), command)
            self.assertEqual(Device(self, name, self.tokens[name]).code, BAD_LOGIN, command)

    def test_certificates(self):
        ca = OpensslAuthority(self.directory)
        own, renewed = (ca.issue("server", self.edge.host) for _ in range(2))
        type_token = self.cli("device type token lamp")
        self.enroll(
            f"-mqtt-tls-addr={self.edge.host}:8883",
            f"-update-addr={self.edge.host}:8501",
            f"-cert-file={own.cert}",
            f"-key-file={own.key}",
            f"-device-ca-file={ca.file}",
        )
        known, new = (context(ca.file, pair=ca.issue("client", name=name)) for name in ("a", "new"))
        for login, code in (
            ((None, None, known), 0),
            (("a", self.tokens["a"], context(ca.file)), 0),
            (("a", None, new), BAD_LOGIN),
            (("new", None, new), BAD_LOGIN),
            (("new", type_token, new), 0),
            ((None, None, new), 0),
            (("new", ""), BAD_LOGIN),
        ):
            self.assertEqual(Device(self, *login).code, code, login)
        self.wait_for("device/shop.new", Connected=True)
        for pair, works in (
            (ca.issue("client", name="a"), True),
            (ca.issue("client", name="a", expired=True), False),
            (OpensslAuthority(self.directory).issue("client", name="a"), False),
        ):
            files = f"--cafile {ca.file} --cert {pair.cert} --key {pair.key}"
            code, output = self.client(f"mosquitto_pub -h {self.edge.host} {files} -q 1 -t up/a -n".split())
            self.assertEqual(code == 0, works, output)
        shutil.copy(renewed.cert, own.cert)
        shutil.copy(renewed.key, own.key)
        self.edge.signal(signal.SIGHUP)
        wait_until("the new certificate", lambda: presented(self.edge.host, known) == renewed.der())

    def test_self_registration_offline(self):
        token = self.cli("device type token lamp")
        self.enroll()
        with self.offline():
            for name, secret, code in (
                ("new", "short", BAD_LOGIN),
                ("a", SECRET, BAD_LOGIN),
                ("x/#", SECRET, BAD_LOGIN),
                ("new", SECRET, 0),
                ("both", SECRET, 0),
            ):
                self.assertEqual(Device(self, name, f"{token}:{secret}").code, code, name)
            self.add("both")
            self.edge.restart()
            device = Device(self, "new", SECRET)
        self.wait_for("device/shop.new", Connected=True)
        self.cli("device type revoke lamp")
        self.wait_for_sync()
        self.assertFalse(device.closed.is_set())
        self.connect("both")
        for name, code in {"new": 0, "both": BAD_LOGIN, "late": BAD_LOGIN}.items():
            self.assertEqual(Device(self, name, f"{token}:{SECRET}").code, code, name)


class Topics(DeviceTest):
    def test_rules_and_their_change(self):
        self.enroll()
        with self.offline():
            self.edge.restart()
            device = self.connect()
            self.assertEqual(
                [device.subscribe(each) for each in ("#", "up/#", "up/kept")], [NOT_AUTHORIZED, 1, 1]
            )
            self.publish("up/b", "1", "Not authorized")
            self.publish("up/a", "2")
            self.assertEqual(device.receive(), ("up/a", b"2"))
            self.cli("device type set lamp -publish=up/b -publish=up/kept -subscribe=up/kept")
        self.wait_for_sync()
        self.publish("up/a", "3", "Not authorized")
        self.publish("up/b", "4")
        self.publish("up/kept", "5")
        self.assertEqual(device.receive(), ("up/kept", b"5"))

    def test_keys(self):
        self.dc.write("shop/a/price", b"1")
        self.enroll("-allow-anonymous")
        device, topic = self.connect(), "$konsul/kv/shop/a/price"
        self.assertEqual(Device(self).subscribe(topic), NOT_AUTHORIZED)
        self.assertEqual(device.subscribe("$konsul/kv/#"), NOT_AUTHORIZED)
        device.subscribe("$konsul/kv/shop/a/#")
        self.assertEqual(device.receive(), (topic, b"1"))
        self.publish(topic, "2", "Not authorized")
        self.dc.delete("shop/a/price")
        self.assertEqual(device.receive(), (topic, b""))

    def test_reported_state_counts_against_the_byte_quota(self):
        self.cli("namespace create team -quota-bytes=3000")
        for line in ("edge set shop -heartbeat=1s", "device type set lamp", "device set shop.a -type=lamp"):
            self.cli(f"{line} -namespace=team")
        self.tokens["a"] = self.cli("device token shop.a -namespace=team")
        self.edge.start(self.token("-namespace=team")).wait_for(Synced=True)
        self.wait_for("node/shop?ns=team", Online=True)
        reported, small, large = "$konsul/device/a/reported", {"a": "x"}, {"a": "x" * 5000}
        self.publish(reported, json.dumps(small))
        self.wait_for("device/shop.a?ns=team", Reported=small)
        self.publish(reported, json.dumps(large))
        wait_until("the error", lambda: "Quota exceeded" in self.status("node/shop?ns=team")["Error"])
        self.connect()
        self.wait_for("device/shop.a?ns=team", Reported=small, Connected=True)
        self.cli("namespace update team -quota-bytes=9000")
        self.wait_for("device/shop.a?ns=team", Reported=large)
        self.wait_for("node/shop?ns=team", Error="")

    def test_disabling_edge_makes_a_connected_device_critical(self):
        self.enroll()
        self.connect()
        wait_until("a healthy device", lambda: self.dc.get("/v1/health/service/device-lamp?passing"))
        self.dc.node.kill()
        self.dc.node.start(["-disable-feature=edge"])
        wait_until("no healthy device", lambda: self.dc.get("/v1/health/service/device-lamp?passing") == [])
        wait_until("the node's error", lambda: "disable_features" in self.edge.status()["Error"])

    def test_desired_and_reported_state_cross_an_outage(self):
        self.enroll()
        desired, reported = "$konsul/device/a/desired", "$konsul/device/a/reported"
        with self.offline():
            self.publish(reported, '{"firmware": "1.0"}')
            for bad in ("[1]", '{"a": [1e999]}', '{"a":' * 21 + "1" + "}" * 21):
                self.publish(reported, bad, "Payload format")
            self.publish(desired, "{}", "Not authorized")
            self.publish("$konsul/device/b/reported", "{}", "Not authorized")
            self.edge.restart()
            device = self.connect()
            self.assertEqual(device.subscribe("$konsul/device/+/desired"), NOT_AUTHORIZED)
            device.subscribe(desired)
            self.assertEqual(device.receive(), (desired, b"{}"))
            self.cli("""device set shop.a -desired='{"on":true}'""")
        self.assertEqual(device.receive(), (desired, b'{"on":true}'))
        self.wait_for("device/shop.a", Reported={"firmware": "1.0"}, Firmware="1.0")
        with self.offline():
            self.cli("device delete shop.a")
            self.add("a")
        self.wait_for_sync()
        (device := self.connect()).subscribe(desired)
        self.assertEqual(device.receive(), (desired, b"{}"))
        self.wait_for("device/shop.a", Connected=True)

    def test_health_and_metrics(self):
        def wait_for_healthy(*names):
            target = "/v1/health/service/device-lamp?passing"
            wait_until(names, lambda: tuple(each["Service"]["ID"] for each in self.dc.get(target)) == names)

        self.add("b", "c")
        self.enroll()
        self.cli("snapshot save backup")
        first, _ = self.connect("a"), self.connect("b")
        self.publish("up/a", "12345")
        wait_for_healthy("a", "b")
        for name, value in {
            "devices": 3,
            "devices_connected": 2,
            "messages_total": 1,
            "message_bytes_total": 5,
        }.items():
            self.assertEqual(self.local.metric(f"konsul_edge_{name}", type="lamp"), value)
        self.assertEqual(
            self.client(
                ["promtool", "check", "metrics"],
                input=self.local.request("GET", "/v1/agent/metrics").body.decode(),
            ),
            (0, ""),
        )
        first.client.disconnect()
        wait_for_healthy("b")
        with self.offline():
            wait_for_healthy()
        wait_for_healthy("b")
        self.cli("snapshot restore -yes backup")
        wait_for_healthy("b")
        self.edge.restart()
        wait_for_healthy()

    def test_otlp_after_an_outage_and_a_crash(self):
        address, file = f"{self.edge.host}:4318", pathlib.Path(self.directory, "collected")
        self.enroll(f"-otlp-url=http://{address}", "-otlp-topic=up/#")
        for payload in ('{"air": {"celsius": 21.5}, "on": true, "text": "x"}', "no number", "7"):
            self.publish("up/a", payload)
        self.edge.restart()
        pipeline = {"receivers": ["otlp"], "exporters": ["file"]}
        settings = {
            "receivers": {"otlp": {"protocols": {"http": {"endpoint": address}}}},
            "exporters": {"file": {"path": str(file), "flush_interval": "100ms"}},
            "service": {"telemetry": {"metrics": {"level": "none"}}, "pipelines": {"metrics": pipeline}},
        }
        self.scraper(self.edge.host, settings, "otelcol", "--config={settings}")
        wait_until("an export", lambda: file.read_text().endswith("\n"))
        metrics = json.loads(file.read_text())["resourceMetrics"][0]["scopeMetrics"][0]["metrics"]
        values = {each["name"]: points(each)[0]["asDouble"] for each in metrics}
        self.assertEqual(values, {"device.air.celsius": 21.5, "device.on": 1, "device.value": 7})
        self.assertEqual(attributes(points(metrics[0])[0]), {"device": "a", "type": "lamp", "topic": "up/a"})
        self.assertEqual(self.local.metric("konsul_edge_otlp_dropped_total"), 1)
        self.edge.wait_for(QueuedBytes=0)


class Origin(http.server.BaseHTTPRequestHandler):
    """Serves server.files. With ?slow, it trickles after the first half unless a range is requested."""

    def do_GET(self):
        body = self.server.files.get(self.path.partition("?")[0])
        begin = int(self.headers.get("Range", "bytes=0-")[6:-1])
        self.server.offsets.append(begin)
        if body is None:
            return self.send_error(404)
        self.send_response(206 if begin else 200)
        self.send_header("Content-Length", len(body) - begin)
        self.send_header("Content-Range", f"bytes {begin}-{len(body) - 1}/{len(body)}")
        self.end_headers()
        end = len(body) // 2 if self.path.endswith("?slow") and not begin else len(body)
        with contextlib.suppress(OSError):
            self.wfile.write(body[begin:end])
            for at in range(end, len(body)):
                threading.Event().wait(0.1)
                self.wfile.write(body[at : at + 1])

    def log_message(self, *_):
        pass


class Updates(DeviceTest):
    def setUp(self):
        super().setUp()
        self.origin = http.server.ThreadingHTTPServer((self.edge.host, 0), Origin)
        self.origin.files, self.origin.offsets = {}, []
        self.url = serve(self, self.origin)
        self.home = pathlib.Path(self.directory)
        self.shell("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=signer -keyout key -out signer.pem")
        self.enroll(f"-update-addr={self.edge.host}:{UPDATE_PORT}")
        self.lan = Link(self, self.edge.host, UPDATE_PORT)

    def shell(self, command):
        run("sh", "-ec", command, cwd=self.home)

    def roll_out(self, version, flags="", hardware="1"):
        """Of a signed image that installs self.payload."""
        self.payload = os.urandom(2 << 20)
        (self.home / "payload").write_bytes(self.payload)
        (self.home / "sw-description").write_text(f"""software = {{
            version = "{version}"; hardware-compatibility = ["{hardware}"];
            files = ({{ filename = "payload"; path = "/tmp/installed";
                        sha256 = "{hashlib.sha256(self.payload).hexdigest()}"; }}); }}""")
        self.shell("""openssl cms -sign -in sw-description -out sw-description.sig -signer signer.pem \
                          -inkey key -outform DER -nosmimecap -binary
                      printf '%s\\n' sw-description sw-description.sig payload | cpio -o -H crc >image""")
        image = self.origin.files[f"/{version}.swu"] = (self.home / "image").read_bytes()
        self.sha256 = hashlib.sha256(image).hexdigest()
        self.cli(
            f"rollout set lamp -version={version} -url={self.url}/{version}.swu -sha256={self.sha256} {flags}"
        )
        self.wait_for_sync()

    def swupdate(self, name, flags=""):
        """One boot, until it installs or closes its action. Its /tmp is the returned directory."""
        action = self.offers()[name]
        root = pathlib.Path(tempfile.mkdtemp(dir=self.home))
        shutil.copy(self.home / "signer.pem", root)
        (root / "settings").write_text("globals: {};")
        script = f"""mount --bind {root} /tmp && cd /tmp && TMPDIR=/tmp exec swupdate -v -f settings -B none \
            -H lamp:1 -k signer.pem \
            -u '-t x -u {self.lan.url} -i {name} -k {self.tokens[name]} -w 1 {flags}'"""
        with (root / "log").open("w") as log:
            process = subprocess.Popen(
                ["unshare", "-rm", "sh", "-c", script], stdout=log, stderr=log, start_new_session=True
            )
        try:
            wait_until(
                "SWUpdate",
                lambda: (
                    process.poll()
                    or self.offers().get(name) != action
                    or b"Update successful" in (root / "log").read_bytes()
                ),
            )
            self.assertIsNone(process.poll())
        finally:
            kill_group(process)
            print((root / "log").read_text(errors="replace")[-1500:])
        return root

    def install(self, name):
        self.assertTrue((self.swupdate(name) / "installed").read_bytes() == self.payload)

    def request(self, name, method="GET", path="", body=None, **headers):
        with contextlib.closing(Api(self.edge.host, UPDATE_PORT)) as api:
            headers = {"Authorization": f"TargetToken {self.tokens[name]}", **headers}
            return api.request(method, f"/x/controller/v1/{name}{path}", body and json.dumps(body), headers)

    def offers(self):
        links = {name: self.request(name).json()["_links"].get("deploymentBase") for name in self.tokens}
        return {name: link["href"].rpartition("/")[2] for name, link in links.items() if link}

    def wait_for_offers(self, count):
        return wait_until(f"{count} offers", lambda: len(found := self.offers()) == count and found)

    def test_waves(self):
        self.add("b", "c", "d")
        self.roll_out("2", "-wave=1 -wave=75% -wave=100%")
        for wave, size in enumerate((1, 2, 1), 1):
            self.wait_for("rollout/lamp", Wave=wave, State="running")
            for name in self.wait_for_offers(size):
                self.install(name)
                self.wait_for(f"device/shop.{name}", Update="installing")
                self.swupdate(name, "-c 2")
                self.wait_for(f"device/shop.{name}", Update="succeeded", Firmware="2")
        self.wait_for("rollout/lamp", State="finished", Succeeded=4)
        self.assertEqual((self.offers(), self.origin.offsets), ({}, [0]))

    def test_a_bad_image_halts_also_offline(self):
        self.add("b", "c")
        self.roll_out("2", "-wave=2 -wave=100%", hardware="other")
        first, _ = self.wait_for_offers(2)
        with self.offline():
            self.assertFalse((self.swupdate(first) / "installed").exists())
            self.assertEqual(self.offers(), {})
        self.wait_for("rollout/lamp", State="halted", Failed=1, Released=2)
        self.assertIn("compatible", self.status(f"device/shop.{first}")["UpdateDetail"])
        self.roll_out("3")
        first, _ = self.wait_for_offers(2)
        self.install(first)
        self.swupdate(first, "-c 3")
        self.wait_for("rollout/lamp", State="halted", Failed=1)
        self.cli("rollout set lamp -retry")
        self.wait_for_offers(2)
        self.cli("rollout set lamp -paused")
        wait_until("no offers", lambda: not self.offers())

    def test_a_missing_file_and_a_wrong_sha256(self):
        self.roll_out("2", f"-url={self.url}/missing -sha256={'0' * 64}")
        self.wait_for_error("404")
        self.cli(f"rollout set lamp -url={self.url}/2.swu")
        self.wait_for_error("SHA-256")
        self.assertEqual(self.offers(), {})
        self.cli(f"rollout set lamp -sha256={self.sha256}")
        self.wait_for_offers(1)
        self.wait_for("node/shop", Error="")
        self.assertEqual(os.listdir(f"{self.edge.data}/firmware"), [self.sha256])

    def start_slow_download(self):
        self.roll_out("2", f"-url={self.url}/2.swu?slow")
        wait_until("half", lambda: os.path.getsize(f"{self.edge.data}/firmware/{self.sha256}") >= 1 << 20)

    def test_both_downloads_resume(self):
        self.start_slow_download()
        self.edge.restart()
        self.wait_for_offers(1)
        with self.offline():
            self.edge.restart()
            self.wait_for_offers(1)
            self.lan.break_at = 1 << 20
            self.install("a")
            self.assertLess(self.lan.bytes, 2.5 * 2**20)
            self.edge.restart()
            self.wait_for_offers(1)
            self.swupdate("a", "-c 2")
        self.wait_for("rollout/lamp", State="finished", Succeeded=1)
        self.assertEqual([offset >> 20 for offset in self.origin.offsets], [0, 1])

    def test_a_replaced_rollout_stops_its_download(self):
        self.start_slow_download()
        self.roll_out("3")
        self.wait_for_offers(1)

    def test_a_confirmation_counts_for_the_image_that_was_installed(self):
        self.roll_out("2")
        self.wait_for_offers(1)
        self.install("a")
        self.roll_out("3")
        self.edge.restart()
        self.wait_for_offers(1)
        self.swupdate("a", "-c 2 --disable")
        self.wait_for("device/shop.a", Firmware="2")
        self.wait_for("rollout/lamp", State="running", Succeeded=0)
        self.wait_for_offers(1)
        self.install("a")
        self.cli("rollout delete lamp")
        self.wait_for_sync()
        self.swupdate("a", "-c 2")
        self.wait_for("device/shop.a", Firmware="3", Update="succeeded")

    def test_a_withdrawn_image_is_not_installed(self):
        self.roll_out("2")
        self.request("a", path="/deploymentBase/" + self.wait_for_offers(1)["a"])
        self.roll_out("3")
        self.assertFalse((self.swupdate("a") / "installed").exists())
        self.wait_for("device/shop.a", Update="failed")
        self.wait_for("rollout/lamp", State="running", Failed=0)
        self.wait_for_offers(1)
        self.install("a")

    def test_unusual_requests(self):
        self.roll_out("2")
        action = self.wait_for_offers(1)["a"]
        base, file = f"/deploymentBase/{action}", f"/softwaremodules/{action}/artifacts/2.swu"
        self.assertEqual(self.request("a", Authorization="TargetToken wrong").status, 401)
        self.request("a", path=base)
        self.assertEqual(self.request("a", path=file, Range="bytes=1-5").body, b"70702")
        self.assertEqual(self.request("a", path=file, Range="bytes=9999999-").status, 416)
        self.assertEqual(
            self.request("a", "HEAD", file).headers["Content-Length"], str(len(self.origin.files["/2.swu"]))
        )
        for execution, code in (
            ("", 400),
            ("rejected", 200),
            ("closed", 200),
            ("closed", 200),
            ("proceeding", 410),
        ):
            status = {"execution": execution, "result": {"finished": "success"}, "details": ["x" + "ä" * 999]}
            self.assertEqual(self.request("a", "POST", base + "/feedback", {"status": status}).status, code)
        self.wait_for("device/shop.a", Update="succeeded")
        self.assertRegex(self.cli("device show shop.a"), "xä")


class RunEdge(ClientTest):
    def test_the_printed_commands_work_also_after_a_restart(self):
        output, env = pathlib.Path(self.directory, "output"), {**os.environ, "KONSUL_SUBNET": fresh_subnet()}
        for _ in range(2):
            with output.open("w") as file:
                command = [f"{HERE}/../../cmd/dev-edge.sh", BIN, f"{self.directory}/run"]
                script = subprocess.Popen(command, stdout=file, stderr=file, env=env, start_new_session=True)
            self.addCleanup(kill_group, script)
            wait_until("the instructions", lambda each=script: each.poll() or "Ctrl-C" in output.read_text())
            self.assertIsNone(script.poll(), output.read_text())
            # The pauses are those of a person who types.
            commands = "\nsleep 1\n".join(re.findall(r"^  (\S.+)", output.read_text(), re.M))
            _, text = self.client(["bash", "-ec", commands])
            self.assertRegex(text, r'(?s)t1.*celsius.*\n42\n.*"Online":false.*"PendingWrites":1.*\n17\n$')
            os.killpg(script.pid, signal.SIGINT)
            self.assertEqual(script.wait(DEADLINE), 0)


if __name__ == "__main__":
    unittest.main()
