"""A delta ADS stream as raw HTTP/2 frames: cheap enough for benchmarks, and free to misbehave."""

import socket
import struct
from collections.abc import Iterator

METHOD = b"/envoy.service.discovery.v3.AggregatedDiscoveryService/DeltaAggregatedResources"
URLS = [b"type.googleapis.com/envoy." + name for name in (
    b"config.cluster.v3.Cluster", b"config.endpoint.v3.ClusterLoadAssignment",
    b"config.listener.v3.Listener", b"config.route.v3.RouteConfiguration",
    b"extensions.transport_sockets.tls.v3.Secret")]
DATA, HEADERS, RESET, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 3, 4, 6, 8
END_STREAM = ACK = 1
END_HEADERS, INITIAL_WINDOW_SIZE = 4, 4
WINDOW = 1 << 30


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload


def field(number: int, value: bytes) -> bytes:
    """A protobuf field of less than 128 bytes."""
    return bytes([number << 3 | 2, len(value)]) + value


def request(message: bytes, stream: int = 1) -> bytes:
    return frame(DATA, 0, stream, struct.pack(">BI", 0, len(message)) + message)


def ack(response: bytes) -> bytes:
    """Konsul's responses without removals end with the type URL and a nonce of 16 bytes."""
    url = response[response.rindex(b"type.googleapis.com/"):-18]
    return request(field(2, url) + field(6, response[-16:]))


class RawAds:
    """Subscribes to all types. With `window` 0, the server can send it no response."""

    def __init__(self, address: tuple[str, int], proxy: str, token: str = "", window: int = WINDOW,
                 requests: bool = True) -> None:
        self.socket = socket.create_connection(address, timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.frames = self.messages = b""
        self.ended = False
        self.head = {b":method": b"POST", b":scheme": b"http", b":authority": b"konsul", b":path": METHOD,
                     b"content-type": b"application/grpc", b"x-consul-token": token.encode()}
        node = field(1, field(1, proxy.encode()))
        self.socket.sendall(b"".join([
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
            frame(SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW_SIZE, window)),
            frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", WINDOW)),
            self.open(1), *(request(node + field(2, url)) for url in URLS if requests)]))

    def open(self, stream: int) -> bytes:
        return frame(HEADERS, END_HEADERS, stream, b"".join(
            bytes([0, len(name)]) + name + bytes([len(value)]) + value for name, value in self.head.items()))

    def receive(self) -> Iterator[bytes]:
        """Reads once, and yields the responses that are complete."""
        chunk = self.socket.recv(1 << 16)
        self.ended |= not chunk
        self.frames += chunk
        while len(self.frames) >= (end := 9 + int.from_bytes(self.frames[:3], "big")):
            kind, flags, payload = self.frames[3], self.frames[4], self.frames[9:end]
            self.frames = self.frames[end:]
            if kind == DATA:
                self.messages += payload
            elif kind in (SETTINGS, PING) and not flags & ACK:
                self.socket.sendall(frame(kind, ACK, 0, payload if kind == PING else b""))
            self.ended |= kind == RESET or kind == HEADERS and bool(flags & END_STREAM)
        while len(self.messages) >= (end := 5 + int.from_bytes(self.messages[1:5], "big")):
            response, self.messages = self.messages[5:end], self.messages[end:]
            yield response
