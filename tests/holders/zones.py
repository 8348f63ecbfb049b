"""Network zones that can be cut off silently.

Each zone is a network namespace, and the test's own namespace is the router between them. The test
therefore reaches every zone during a partition. No namespace has a route to anything else.
"""

import contextlib
import ctypes
import os
import signal
import subprocess
import sys

from harness import wait_until

CLONE_NEWNET = 0x40000000
SETUP = "mount -t tmpfs none /run; ip link set lo up; echo 1 >/proc/sys/net/ipv4/ip_forward"


def isolate():
    """Restarts this script in private network, mount and PID namespaces, unless it is in them."""
    if "KONSUL_IN_ZONES" not in os.environ:
        # The shell stays as process 1, to reap orphans.
        os.execvpe("unshare", ["unshare", "-nmpf", "--kill-child", "--mount-proc", "sh", "-ec",
                               f'{SETUP}; "$@"; exit', "-", sys.executable, "-B", *sys.argv],
                   {**os.environ, "KONSUL_IN_ZONES": "1"})


def ip(*commands, options=()):
    subprocess.run(["ip", *options, "-batch", "-"], input="\n".join(commands), text=True, check=True)


def set_namespace(file):
    if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "setns")


class Zone:
    """The subnet 10.9.NUMBER.0/24."""

    def __init__(self, number):
        assert "KONSUL_IN_ZONES" in os.environ, "call isolate() first"
        self.name, self.subnet = f"zone{number}", f"10.9.{number}"
        self.rules = [f"iif {self.name} blackhole", f"from 10.9.0.0/16 to {self.subnet}.0/24 blackhole"]
        self.is_cut = False
        ip(f"netns add {self.name}", f"link add name {self.name} type veth peer name eth0 netns {self.name}",
           f"addr add {self.subnet}.254/24 dev {self.name}", f"link set {self.name} up",
           f"rule add pref 1 iif lo to {self.subnet}.0/24 lookup main")
        ip("link set lo up", "link set eth0 up",
           f"route add 10.9.0.0/16 via {self.subnet}.254 dev eth0 onlink", options=["-netns", self.name])

    def address(self, number):
        ip(f"addr add {self.subnet}.{number}/24 dev eth0", options=["-netns", self.name])
        return f"{self.subnet}.{number}"

    @contextlib.contextmanager
    def entered(self):
        """Processes that this thread starts meanwhile run in the zone."""
        with open("/proc/thread-self/ns/net") as outside, open(f"/run/netns/{self.name}") as inside:
            set_namespace(inside)
            try:
                yield
            finally:
                set_namespace(outside)

    def cut(self):
        """Drops all packets to and from other zones, without a reset or an ICMP error."""
        ip(*(f"rule add pref 2 {rule}" for rule in self.rules))
        self.is_cut = True

    def heal(self):
        ip(*(f"rule delete pref 2 {rule}" for rule in self.rules))
        self.is_cut = False

    def close(self):
        """Kills the zone's processes and removes it."""
        def is_empty():
            pids = subprocess.check_output(["ip", "netns", "pids", self.name]).split()
            for pid in pids:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(pid), signal.SIGKILL)
            return not pids
        wait_until(f"the processes of {self.name} to end", is_empty)
        if self.is_cut:
            self.heal()
        ip(f"rule delete pref 1 to {self.subnet}.0/24", f"link delete {self.name}",
           f"netns delete {self.name}")
