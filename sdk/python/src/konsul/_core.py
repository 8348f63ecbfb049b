"""Connections, failover, retries and shutdown of one client."""

import asyncio
import contextlib
import logging
import random
import ssl
import uuid
from dataclasses import dataclass, replace
from time import monotonic
from typing import Any

import httpx

from ._config import TLS, Login, basic_auth, ssl_context, variable
from ._errors import (
    TRANSIENT,
    APIError,
    Closed,
    KonsulError,
    LockLost,
    OutcomeUnknown,
    PermissionDenied,
    Unavailable,
)
from ._http import Params, Request, Response, check
from ._login import LoginToken
from ._replay import lock_check, still_held
from ._tasks import race

log = logging.getLogger("konsul")

CONCURRENT_REQUESTS = 32
KEYED_RETRY_FOR = 60  # Servers keep the result of a write for at least twice as long.


@dataclass
class Keyed:
    """An exactly-once write, and the last attempt whose outcome was not yet unknown."""

    key: str
    token: str = ""
    sent: float = 0


def untrusted(error: BaseException | None) -> bool:
    """Whether the error was caused by an agent's certificate."""
    while error and not isinstance(error, ssl.SSLCertVerificationError):
        error = error.__cause__ or error.__context__
    return error is not None


class Backoff:
    """Pauses after each round in which every agent has failed."""

    def __init__(self, agents: int, retry_for: float = float("inf")) -> None:
        self._agents = agents
        self._deadline = monotonic() + retry_for
        self._failures = 0
        self._pause = 0.1

    def next(self, error: Exception) -> float | None:
        """The time to wait after a failure, or None if no further attempt may start."""
        self._failures += 1
        pause = 0.0
        if self._failures % self._agents == 0:
            retry_after = error.__cause__.retry_after if isinstance(error.__cause__, APIError) else 0
            pause = max(random.uniform(0.5, 1) * self._pause, min(2, retry_after))
            self._pause = min(2, self._pause * 2)
        return None if self._failures >= self._agents and monotonic() + pause >= self._deadline else pause


class Core:
    def __init__(self, urls: list[httpx.URL], token: str, login: Login | None, params: Params, tls: TLS,
                 timeout: float, retry_for: float, exactly_once: bool) -> None:
        self.urls = urls
        self.current = 0
        self.timeout = timeout
        self.retry_for = retry_for
        self.closing = asyncio.Event()  # ends watches, locks and registrations
        self.closed = asyncio.Event()  # ends all requests
        self.jobs: set[asyncio.Task[None]] = set()  # `close` waits for these
        self._token = token
        self._exactly_once = exactly_once
        self._login = LoginToken(self, login) if login else None
        self._params = params
        self._headers = {"User-Agent": "konsul-python", **basic_auth()}
        self._server_name = tls.server_name or variable("TLS_SERVER_NAME") or None
        self._slots = asyncio.Semaphore(CONCURRENT_REQUESTS)
        self._shutdown: asyncio.Task[None] | None = None
        secure = any(url.scheme == "https" for url in urls)
        # Unlike httpx.AsyncClient, the transport has no redirects, cookies or proxy variables.
        self._transport = httpx.AsyncHTTPTransport(
            verify=ssl_context(tls) if secure else ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT),
            limits=httpx.Limits(max_connections=None, max_keepalive_connections=None, keepalive_expiry=30))

    async def token(self) -> str:
        return await self._login.get() if self._login else self._token

    async def send(self, request: Request, retry_for: float | None = None,
                   agent: int | None = None) -> Response:
        """Retries where that is safe, on the next agent unless `agent` is given."""
        response = await self._retry(request, retry_for, agent)
        keyed = self._exactly_once and request.takes_key
        if keyed and response.status == 200 and (read := lock_check(request)):
            try:
                current = await self._retry(read, retry_for, agent)
            except KonsulError as error:
                raise OutcomeUnknown(f"the write was applied, but a lock may be lost: {error}") from error
            if not still_held(response, current):
                raise LockLost("the write was applied, but its lock has since been lost")
        return response

    async def _retry(self, request: Request, retry_for: float | None, agent: int | None) -> Response:
        # Blocking queries and renewals have their own timeout, and must not queue behind other requests.
        async with self._slots if request.timeout is None else contextlib.nullcontext():
            count = len(self.urls)
            agents = [(self.current + i) % count for i in range(count)] if agent is None else [agent]
            backoff = Backoff(len(agents), self.retry_for if retry_for is None else retry_for)
            unknown = None
            may_help = set(agents)  # Waiting does not help with an untrusted certificate.
            deadline = monotonic() + self.retry_for
            tried = 0
            keyed = Keyed(str(uuid.uuid4())) if self._exactly_once and request.takes_key else None
            request = replace(request, key=keyed.key) if keyed else request
            while True:
                try:
                    return await self.attempt(request, agents[0], None if unknown else keyed)
                except TRANSIENT as error:
                    if isinstance(error, OutcomeUnknown):
                        unknown = error
                    pause = backoff.next(error)
                    tried += 1
                    if untrusted(error):
                        may_help.discard(agents[0])
                        if not may_help or (tried >= len(agents) and monotonic() >= deadline):
                            pause = None
                    repeatable = request.idempotent
                    if unknown and keyed:
                        request = replace(request, token=keyed.token)  # The key belongs to the token.
                        repeatable = monotonic() < keyed.sent + KEYED_RETRY_FOR
                    if pause is None or (unknown and not repeatable) or self.closed.is_set():
                        raise unknown or error  # noqa: B904 - both already have their cause
                    log.debug("retrying %s %s: %s", request.method, request.path, error)
                except Exception as error:
                    if unknown:
                        raise OutcomeUnknown(f"{unknown}; a retry failed: {error}") from error
                    raise
                agents.append(agents.pop(0))
                with contextlib.suppress(Closed):  # The next attempt reports it.
                    await race(asyncio.sleep(pause), until=[self.closed])

    async def attempt(self, request: Request, agent: int, keyed: Keyed | None = None) -> Response:
        """Sends to one agent. Repeats the request only with a new login token."""
        login = self._login if request.token is None else None
        repeated = False
        while True:
            if self.closed.is_set():
                raise Closed("the client is closed")
            token = await self.token() if request.token is None else request.token
            if keyed:
                keyed.token, keyed.sent = token, monotonic()
            renew_at = login.renew_at if login else 0
            try:
                return check(request, await self._exchange(request, agent, token), self.urls[agent], token)
            except TRANSIENT:
                if self.current == agent:
                    self.current = (agent + 1) % len(self.urls)
                raise
            except PermissionDenied as error:
                # A blocking query can outlive any number of tokens.
                outlived = "index" in request.params and monotonic() >= renew_at
                if not login or "ACL not found" not in error.message or (repeated and not outlived):
                    raise
                login.drop(token)
                repeated = True

    async def _exchange(self, request: Request, agent: int, token: str) -> Response:
        started, sent = monotonic(), False
        connection: Any = None
        timeout = request.timeout or self.timeout

        async def trace(event: str, info: dict[str, Any]) -> None:
            nonlocal sent, connection
            if event == "connection.connect_tcp.complete":
                connection = info["return_value"]
            elif event == "connection.start_tls.failed":
                await connection.aclose()  # httpcore leaves it open after a cancellation.
            elif event == "http11.send_request_headers.started":
                sent = True

        async def exchange() -> Response:
            async with contextlib.aclosing(await self._transport.handle_async_request(message)) as response:
                return Response(response.status_code, response.headers, await response.aread(), started)

        message = httpx.Request(
            request.method, self.urls[agent], content=request.body,
            headers={**self._headers, **({"X-Consul-Token": token} if token else {}),
                     **({"Idempotency-Key": request.key} if request.key else {})},
            extensions={"target": request.target(self._params), "sni_hostname": self._server_name,
                        "timeout": {"connect": min(timeout, 3)}, "trace": trace})
        try:
            return await race(exchange(), until=[self.closed], timeout=timeout)
        except (httpx.RequestError, OSError, Closed) as error:
            reason = f"{self.urls[agent]}: {str(error) or type(error).__name__}"
            if sent and not request.is_read:
                raise OutcomeUnknown(reason) from error
            if isinstance(error, Closed):
                raise
            raise Unavailable(reason) from error

    async def try_send(self, request: Request, agent: int | None = None) -> None:
        """Sends a cleanup request. A failure is only logged, because a TTL has the same effect later."""
        request = replace(request, idempotent=True, timeout=min(self.timeout, 2))
        try:
            await race(self.send(request, min(self.retry_for, 2), agent), timeout=5)
        except Exception as error:
            log.warning("%s %s failed: %s", request.method, request.path, error)

    async def close(self) -> None:
        self.closing.set()
        self._shutdown = self._shutdown or asyncio.create_task(self._shut_down())
        if not self._shutdown.done():
            await asyncio.shield(self._shutdown)

    async def _shut_down(self) -> None:
        try:
            if self.jobs:
                await asyncio.wait(self.jobs)
            if self._login and self._login.secret:
                await self.try_send(Request("POST", "/v1/acl/logout", accept=[403], token=self._login.secret))
        finally:
            self.closed.set()
            if self._login and self._login.task:
                await asyncio.wait([self._login.task])
            await self._transport.aclose()
