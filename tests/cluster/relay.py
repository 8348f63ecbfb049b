"""A WAN in user space: it delays, counts and cuts the traffic between datacenters.

Each server advertises an address of the relay with -advertise-wan.
"""

import asyncio
import collections
import contextlib
import os
import socket
import threading

from harness import RPC_PORT

WAN_PORT = 8302


def owns(process, inode):
    with contextlib.suppress(OSError):
        for number in os.listdir(f"/proc/{process.pid}/fd"):
            with contextlib.suppress(OSError):
                if os.readlink(f"/proc/{process.pid}/fd/{number}") == f"socket:[{inode}]":
                    return True
    return False


class Relay:
    """Runs in a thread of its own until close(). `delay` is one way, in seconds."""

    def __init__(self, delay=0.0):
        self.delay = delay
        self.delays = {}  # {frozenset of two datacenters: seconds}, overriding `delay`
        self.request_bytes = 0  # both directions of the server port, so without gossip
        self.connections = collections.Counter()  # {(from, to): open ones to the server port}
        self._datacenters = {}  # by bind address
        self._servers = []
        self._cuts = {}  # {frozenset of two datacenters: whether it is silent}
        self._writers = {}  # {writer: its pair of datacenters}
        self._listeners = []
        self._sockets = {}
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()

    def add(self, datacenter, server, wan_host):
        """Passes what arrives at `wan_host` to the harness.Server."""
        self._datacenters[server.host] = datacenter
        self._servers.append(server)
        self._run(self._listen(server.host, wan_host))

    def cut(self, one, *others, silent=False):
        """Resets the connections between datacenters, or with `silent` holds their data back."""
        async def apply():
            self._cuts |= {frozenset((one, other)): silent for other in others}
            for writer, pair in self._writers.items():
                if self._cuts.get(pair) is False:
                    writer.transport.abort()
        self._run(apply())

    def heal(self):
        self._cuts = {}

    def close(self):
        async def stop():
            for listener in self._listeners:
                listener.close()
            for udp in self._sockets.values():
                self._loop.remove_reader(udp)
                udp.close()
            self.heal()
            # Repeatedly, because a connection may have been accepted and not be listed yet.
            while others := asyncio.all_tasks() - {asyncio.current_task()}:
                for writer in self._writers:
                    writer.transport.abort()
                await asyncio.wait(others, timeout=0.02)
        self._run(stop())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def _run(self, coroutine):
        asyncio.run_coroutine_threadsafe(coroutine, self._loop).result()

    def _pair(self, *hosts):
        return frozenset(self._datacenters.get(host) for host in hosts)

    def _delay(self, pair):
        return self.delays.get(pair, self.delay) if len(pair) == 2 else 0

    async def _listen(self, host, wan_host):
        for port in (RPC_PORT, WAN_PORT):
            self._listeners.append(await asyncio.start_server(
                lambda reader, writer, port=port: self._serve(reader, writer, host, port), wan_host, port))

        def inward(data, sender):
            # One socket for each sender, so that replies find their way back.
            pair = self._pair(sender[0], host)
            if (sender, host) not in self._sockets:
                self._udp((sender, host), (wan_host, 0), lambda reply, _: self._send(
                    pair, self._sockets[host], reply, sender))
            self._send(pair, self._sockets[sender, host], data, (host, WAN_PORT))
        self._udp(host, (wan_host, WAN_PORT), inward)

    def _udp(self, key, address, receive):
        udp = self._sockets[key] = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        udp.bind(address)
        self._loop.add_reader(udp, lambda: receive(*udp.recvfrom(65536)))

    def _send(self, pair, udp, data, to):
        if pair not in self._cuts:
            self._loop.call_later(self._delay(pair), lambda: udp.fileno() < 0 or udp.sendto(data, to))

    def _sender(self, writer):
        """The address of the server that dialed. All connections come from 127.0.0.1."""
        ends = " ".join(f"{socket.inet_aton(host)[::-1].hex().upper()}:{port:04X}"
                        for host, port in map(writer.get_extra_info, ("peername", "sockname")))
        with open("/proc/net/tcp") as table:
            inode = next((line.split()[9] for line in table if ends in line), None)
        return next((each.host for each in self._servers if each.process and owns(each.process, inode)), None)

    async def _serve(self, reader, writer, host, port):
        sender = self._sender(writer)
        if sender is None:
            return writer.transport.abort()
        pair = self._pair(sender, host)
        try:
            server_reader, server_writer = await asyncio.open_connection(host, port)
        except OSError:
            return writer.transport.abort()
        ends = (self._datacenters.get(sender), self._datacenters[host])
        self._writers |= {writer: pair, server_writer: pair}
        self.connections[ends] += port == RPC_PORT
        if self._cuts.get(pair) is not False:
            await asyncio.gather(self._pump(reader, server_writer, pair, port),
                                 self._pump(server_reader, writer, pair, port))
        self.connections[ends] -= port == RPC_PORT
        for each in (writer, server_writer):
            del self._writers[each]
            each.close()

    async def _pump(self, reader, writer, pair, port):
        queue = asyncio.Queue()

        async def deliver():
            while True:
                due, data = await queue.get()
                await asyncio.sleep(due - self._loop.time())
                while self._cuts.get(pair):
                    await asyncio.sleep(0.02)
                if not data or writer.is_closing():
                    return writer.close()
                self.request_bytes += len(data) if port == RPC_PORT else 0
                writer.write(data)
        delivery = asyncio.create_task(deliver())
        with contextlib.suppress(OSError):
            while data := await reader.read(1 << 20):
                queue.put_nowait((self._loop.time() + self._delay(pair), data))
        queue.put_nowait((0, b""))
        await delivery
