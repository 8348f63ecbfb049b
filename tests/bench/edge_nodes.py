"""konsul-edge: QoS 1 rate beside Mosquitto's, memory with 1,000 devices, and 1,000 nodes on a server."""

import argparse
import contextlib
import json
import resource
import socket
import statistics
import subprocess
import time
import urllib.request
from typing import Any

import report
from deployment import (
    HTTP_PORT,
    Client,
    Datacenter,
    Failed,
    cpu_seconds,
    fresh_subnet,
    memory_bytes,
    program,
    scratch,
    wait_until,
)
from secured import Authority, context

COUNT = 1000


def start(stack: contextlib.ExitStack, name: str, *flags: str, **more: Any) -> int:
    process = stack.enter_context(
        subprocess.Popen([program(name), *flags], stderr=subprocess.DEVNULL, **more)
    )
    stack.callback(process.kill)
    return process.pid


def start_node(stack: contextlib.ExitStack, host: str, *flags: str) -> int:
    ports = [f"-mqtt-addr={host}:1883", f"-http-addr={host}:8500", f"-dns-addr={host}:8600"]
    return start(stack, "konsul-edge", f"-data-dir={scratch(stack)}", *ports, *flags)


def get(address: str, path: str) -> bytes:
    with urllib.request.urlopen(f"http://{address}/v1/{path}") as response:
        return bytes(response.read())


def rate(broker: str, window: int) -> dict[str, int]:
    with contextlib.ExitStack() as stack:
        host = f"{fresh_subnet()}.1"
        if broker == "mosquitto":
            # Without its limits, with which it would acknowledge and drop most messages.
            (config := scratch(stack) / "conf").write_text(
                f"listener 1883 {host}\nallow_anonymous true\nset_tcp_nodelay true\n"
                "max_queued_messages 0\nmax_inflight_messages 0\n"
            )
            start(stack, broker, "-c", str(config))
        else:
            start_node(stack, host, "-dev")
        time.sleep(1)
        command = [program("konsul-bench"), "mqtt", f"-addr={host}:1883", f"-window={window}"]
        return dict(json.loads(subprocess.check_output(command)))


def enroll(admin: Client, server: str, name: str) -> str:
    admin.call("PUT", f"/v1/edge/node/{name}", {"Prefixes": ["config/"]})
    return str(admin.call("POST", f"/v1/edge/node-token/{name}", {"Servers": [server]})["Token"])


def packet(first: int, *parts: str | bytes) -> bytes:
    body = b"".join(len(x).to_bytes(2) + x.encode() if isinstance(x, str) else x for x in parts)
    return bytes([first, len(body)]) + body


def memory(admin: Client, server: str, tls: bool) -> float:
    """The peak in MiB, while each device registers, subscribes and reports."""
    with contextlib.ExitStack() as stack:
        host, directory, name = f"{fresh_subnet()}.1", scratch(stack), f"devices-{tls:d}"
        admin.call("PUT", "/v1/edge/type/sensor", {})
        secret = admin.call("POST", "/v1/edge/type-token/sensor")["Token"]
        (directory / "token").write_text(enroll(admin, server, name))
        authority = Authority(directory)
        files = authority.files(authority.issue("server", host))
        flags = [
            f"-mqtt-tls-addr={host}:8883",
            f"-cert-file={files['cert_file']}",
            f"-key-file={files['key_file']}",
        ]
        pid = start_node(stack, host, f"-token-file={directory}/token", *flags * tls)
        wait_until("the first sync", lambda: get(f"{host}:8500", "kv/config/0"))
        trust = context(authority.file)
        for device in (f"d{i}" for i in range(COUNT)):
            link = stack.enter_context(socket.create_connection((host, 8883 if tls else 1883), 10))
            if tls:
                link = stack.enter_context(trust.wrap_socket(link, server_hostname=host))
            link.sendall(
                packet(0x10, "MQTT", b"\4\xc0\0\0", device, device, f"{secret}:{device:x<16}")
                + packet(0x82, b"\0\1", f"$konsul/device/{device}/desired", b"\0")
                + packet(0x32, f"$konsul/device/{device}/reported", b'\0\2{"firmware": "1.0"}')
            )
        path = f"/v1/edge/devices?node={name}"
        wait_until(
            "all devices", lambda: sum(x["Status"]["Connected"] for x in admin.call("GET", path)) == COUNT
        )
        return memory_bytes(pid, "VmHWM") / 2**20


def fleet(admin: Client, server: str, pid: int) -> dict[str, float]:
    with contextlib.ExitStack() as stack:
        host, tokens, before = f"{fresh_subnet()}.1", scratch(stack) / "tokens", memory_bytes(pid, "RssAnon")
        tokens.write_text("\n".join(enroll(admin, server, f"n{i}") for i in range(COUNT)))
        start(stack, "konsul-bench", "edge", f"-host={host}", stdin=stack.enter_context(tokens.open()))

        def spread(value: str) -> float:
            began = time.monotonic()
            admin.call("PUT", "/v1/kv/config/0", [value])
            for port in range(20_000, 20_000 + COUNT):
                wait_until(
                    "a change", lambda at=f"{host}:{port}": value in get(at, "kv/config/0?raw").decode()
                )
            return time.monotonic() - began

        first, cpu = spread("first"), cpu_seconds([pid])
        time.sleep(60)
        idle = (cpu_seconds([pid]) - cpu) / 60 * 100
        if sum(x["Status"]["Online"] for x in admin.call("GET", "/v1/edge/nodes")) < COUNT:
            raise Failed("some nodes are offline")
        return {
            "first": first,
            "cpu": idle,
            "change": spread("second"),
            "heap": (memory_bytes(pid, "RssAnon") - before) / 2**20,
        }


def measure(_: argparse.Namespace) -> report.Outcome:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    lines, verdicts = [], []
    rows: dict[str, Any] = {}
    for window in (1, 20):
        runs = rows[f"window {window}"] = [
            (rate("konsul", window), rate("mosquitto", window)) for _ in range(3)
        ]
        for what in ("acknowledged", "delivered"):
            ours, theirs = (statistics.median(each[side][what] for each in runs) for side in (0, 1))
            verdicts.append(report.Bound("at least", theirs).verdict(ours))
            lines.append(f"Window {window}: {ours:,}/s {what}, Mosquitto {theirs:,}/s: {verdicts[-1]}")
    with contextlib.ExitStack() as stack:
        site = Datacenter(stack, size=1)
        leader = site.leader()
        admin, server = stack.enter_context(site.client(leader)), f"http://{leader.host}:{HTTP_PORT}"
        for i in range(100):
            admin.call("PUT", f"/v1/kv/config/{i}", ["x" * 100])
        rows["fleet"] = fleet(admin, server, leader.process.pid)
        text = "enrolled in {first:.1f} s, a change in {change:.1f} s; {cpu:.1f}% of a core, {heap:.0f} MiB"
        lines.append(f"{COUNT} nodes: {text.format(**rows['fleet'])}")
        for name in ("TCP", "TLS"):
            rows[name] = memory(admin, server, name == "TLS")
            verdicts.append(report.Bound("under", 30).verdict(rows[name]))
            lines.append(f"{COUNT} devices over {name}: {rows[name]:.1f} MiB: {verdicts[-1]}")
    return report.Outcome(lines, rows, verdicts)


def main(arguments: list[str]) -> int:
    return report.conclude(measure, report.parser_for("edge", __doc__).parse_args(arguments))
