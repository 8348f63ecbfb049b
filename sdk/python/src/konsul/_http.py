"""Requests, responses and the classification of failures. No I/O."""

import json
import math
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote, urlencode

from ._errors import APIError, KonsulError, OutcomeUnknown, PermissionDenied, Unavailable

Params = Mapping[str, str | int | Sequence[str] | None]

# A forwarding agent that discards the server's response reports 429 with the server's name.
NOT_APPLIED = re.compile(
    r"429 (?!server )|503 Too many|403 .*cannot be verified"
    r"|500 (No cluster leader|No server of the cluster can be reached"
    r"|Remote DC has no server currently reachable)")
# Consul's API reports these client errors with status 500.
REJECTED = re.compile(
    r"(?i)500 (invalid|missing|must |no path to datacenter|keys below|datacenter \S+ has a read-only"
    r"|the dr primary (is |has no lease))")
KEYED = re.compile(r"(PUT|DELETE) /v1/kv/|PUT /v1/(txn$|session/create$|event/fire/)")


def escape(name: str) -> str:
    """Percent-encodes a key or name for a URL path. Raises ValueError for "", "." and ".."."""
    if name in ("", ".", ".."):
        raise ValueError(f"{name!r} is not a valid key or name")
    return quote(name, safe="")


def duration(seconds: float) -> str:
    if not 0 <= seconds < math.inf:
        raise ValueError(f"{seconds} is not a valid duration")
    return f"{math.ceil(seconds * 1000)}ms"


def encode(value: object) -> bytes:
    return json.dumps(value, ensure_ascii=False).encode()


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    params: Params = field(default_factory=dict)
    body: bytes = field(default=b"", repr=False)
    accept: Collection[int] = ()
    idempotent: bool = False
    timeout: float | None = None
    token: str | None = field(default=None, repr=False)  # replaces the client's
    key: str = ""  # the Idempotency-Key

    @property
    def takes_key(self) -> bool:
        """Whether it needs an Idempotency-Key to be retried. Locks resolve unknown outcomes themselves."""
        return bool(KEYED.match(f"{self.method} {self.path}")) and not (
            self.idempotent or "acquire" in self.params)

    @property
    def is_read(self) -> bool:
        return self.method in ("GET", "HEAD")

    def target(self, defaults: Params) -> bytes:
        if not re.fullmatch(r"/[!-~]*", self.path) or re.search("[?#]", self.path):
            raise ValueError("the path must start with /; use konsul.escape for names and params for a query")
        params = {name: "true" if value is True else value
                  for name, value in {**defaults, **self.params}.items()
                  if value is not None and value is not False}
        query = urlencode(params, doseq=True, quote_via=quote)
        return f"{self.path}?{query}".rstrip("?").encode()


@dataclass(frozen=True)
class Response:
    """An HTTP response."""

    status: int
    headers: Mapping[str, str]
    """Names are case-insensitive."""
    body: bytes = field(repr=False)
    started: float
    """`time.monotonic()` at the start of the attempt that got this response."""

    @property
    def index(self) -> int:
        """`X-Consul-Index`, and at least 1."""
        return max(1, number(self.headers.get("X-Consul-Index", "")))

    def json(self) -> Any:
        """The decoded body."""
        try:
            return json.loads(self.body)
        except ValueError:
            raise KonsulError(f"the response with status {self.status} is not JSON") from None


def number(header: str) -> int:
    return int(header) if header.isdecimal() else 0


def check(request: Request, response: Response, agent: object, token: str) -> Response:
    """Raises Unavailable if the request was not applied, and OutcomeUnknown if it may have been."""
    status = response.status
    if 200 <= status < 300 or status in request.accept:
        return response
    message = response.body.decode(errors="replace").strip()
    # A short token, such as "root", would also match ordinary words.
    message = (message.replace(token, "<token>") if len(token) >= 16 else message)[:1000]
    error = APIError(status, message, number(response.headers.get("Retry-After", "")))
    if NOT_APPLIED.match(f"{status} {message}"):
        raise Unavailable(f"{agent}: {error}") from error
    if (status >= 500 or status == 429) and not REJECTED.match(f"{status} {message}"):
        raise (Unavailable if request.is_read else OutcomeUnknown)(f"{agent}: {error}") from error
    raise PermissionDenied(status, message) if status == 403 else error
