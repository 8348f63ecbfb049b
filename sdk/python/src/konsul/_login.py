"""The token of an auth method: obtained on demand, shared by all requests, replaced before it expires."""

import asyncio
import inspect
import logging
import math
from datetime import datetime
from time import monotonic
from typing import TYPE_CHECKING

from ._config import Login, read_token
from ._errors import TRANSIENT, Unavailable
from ._http import Request, encode
from ._tasks import race
from .types import AclToken

if TYPE_CHECKING:
    from ._core import Core

log = logging.getLogger("konsul")


class LoginToken:
    def __init__(self, core: Core, options: Login) -> None:
        self._core = core
        self._options = options
        self.task: asyncio.Task[Exception | None] | None = None
        self._expires = 0.0
        self.secret = ""
        self.renew_at = 0.0

    async def get(self) -> str:
        if monotonic() < self.renew_at:
            return self.secret
        if not self.task or self.task.done():
            self.task = asyncio.create_task(self._try_login())
        task = self.task
        # While the old token is valid, a slow login must not delay a lock's renewal for long.
        await asyncio.wait([task], timeout=max(0, min(1, (self._expires - monotonic()) / 2)))
        if monotonic() >= self._expires:
            await asyncio.wait([task])
            if error := task.result():
                raise error
        return self.secret

    def drop(self, secret: str) -> None:
        if secret == self.secret:
            self.renew_at = self._expires = 0

    async def _try_login(self) -> Exception | None:
        try:
            await race(self._login(), until=[self._core.closed])
        except Exception as error:
            if monotonic() < self._expires:
                log.warning("cannot renew the login; using the old token: %s", error)
            return error
        return None

    async def _login(self) -> None:
        options = self._options
        bearer = await asyncio.to_thread(
            options.bearer_token or (lambda: read_token(options.bearer_token_file or "")))
        if inspect.isawaitable(bearer):
            bearer = await bearer
        body = {"AuthMethod": options.auth_method, "BearerToken": bearer.strip(),
                "Meta": dict(options.meta or {})}
        params = {"ns": options.namespace} if options.namespace else {}
        try:
            response = await self._core.send(Request(
                "POST", "/v1/acl/login", params, encode(body), idempotent=True,
                timeout=self._core.timeout, token=""))
        except TRANSIENT as error:
            # The request that needs the token has not been sent, so its outcome is known.
            raise Unavailable(f"cannot log in: {error}") from error
        token: AclToken = response.json()
        lifetime = math.inf
        if token.get("ExpirationTime"):
            created = datetime.fromisoformat(token["CreateTime"])
            lifetime = (datetime.fromisoformat(token["ExpirationTime"]) - created).total_seconds()
        self.secret = token["SecretID"]
        self.renew_at = response.started + lifetime * 2 / 3
        self._expires = response.started + lifetime
