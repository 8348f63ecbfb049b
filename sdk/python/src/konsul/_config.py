"""Client options and their defaults from the environment."""

import base64
import os
import re
import ssl
import time
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import httpx


@dataclass(frozen=True, kw_only=True)
class TLS:
    """TLS options. An unset field defaults to its variable, with the prefix `KONSUL_` or `CONSUL_`."""

    ca_file: str | Path | None = None
    """CA certificates to trust instead of the system's (`CACERT`)."""
    ca_path: str | Path | None = None
    """A directory of such files (`CAPATH`)."""
    cert_file: str | Path | None = None
    """The client certificate (`CLIENT_CERT`)."""
    key_file: str | Path | None = None
    """The key of the client certificate (`CLIENT_KEY`)."""
    server_name: str | None = None
    """The name expected in the agent's certificate, instead of the address's host (`TLS_SERVER_NAME`)."""
    verify: bool | None = None
    """False accepts any certificate (`HTTP_SSL_VERIFY`)."""


@dataclass(frozen=True)
class Login:
    """Login with an auth method. Set either `bearer_token` or `bearer_token_file`."""

    auth_method: str
    bearer_token: Callable[[], str | Awaitable[str]] | None = None
    """Called for each login, in a worker thread. It must not use the same client."""
    bearer_token_file: str | Path | None = None
    """Read for each login."""
    meta: Mapping[str, str] | None = None
    """Added to the token's description."""
    namespace: str | None = None
    """The namespace of the auth method. Default: the client's."""

    def __post_init__(self) -> None:
        if not (callable(self.bearer_token) ^ bool(self.bearer_token_file)):
            raise ValueError("Login needs either a bearer_token function or a bearer_token_file")


def variable(name: str) -> str:
    return os.environ.get(f"KONSUL_{name}") or os.environ.get(f"CONSUL_{name}", "")


def boolean(name: str, default: bool) -> bool:
    value = variable(name).lower()
    if value not in ("", "1", "t", "true", "0", "f", "false"):
        raise ValueError(f"KONSUL_{name} and CONSUL_{name} must be true or false")
    return value in ("1", "t", "true") if value else default


def agent_urls(addresses: str | Sequence[str] | None, secure: bool) -> list[httpx.URL]:
    if addresses is None:
        addresses = variable("HTTP_ADDR") or "127.0.0.1:8500"
    if isinstance(addresses, str):
        addresses = addresses.split(",")
    if not addresses:
        raise ValueError("the list of agent addresses is empty")
    urls = []
    for position, address in enumerate(addresses, 1):
        match = re.fullmatch(r"(?:(https?)://)?([\w.-]+|\[[\da-fA-F:.]+\])(?::(\d+))?/?", address.strip())
        # The message omits the address, which may contain a password.
        invalid = ValueError(f"agent address {position} must be HOST:PORT, with optional http:// or https://")
        if not match or not 0 < int(match[3] or 1) < 65536:
            raise invalid
        scheme = match[1] or ("https" if secure or boolean("HTTP_SSL", False) else "http")
        port = match[3] or ("443" if match[1] == "https" else "8500")
        try:
            urls.append(httpx.URL(f"{scheme}://{match[2]}:{port}"))
        except httpx.InvalidURL:
            raise invalid from None
    return urls


def read_token(path: str | Path) -> str:
    return Path(path).read_text(encoding="utf-8-sig").strip()


def static_token(token: str | None) -> str:
    if token is None:
        token = variable("HTTP_TOKEN")
        if not token and (path := variable("HTTP_TOKEN_FILE")):
            token = read_token(path)
            if not token:
                raise ValueError(f"the token file {path} is empty")
    token = token.strip()
    # Otherwise the HTTP library would quote the token in its error.
    if not (token.isascii() and token.isprintable()):
        raise ValueError("the token must consist of printable ASCII characters")
    return token


def basic_auth() -> dict[str, str]:
    user, _, password = variable("HTTP_AUTH").partition(":")
    encoded = base64.b64encode(f"{user}:{password}".encode()).decode()
    return {"Authorization": f"Basic {encoded}"} if user else {}


def trust(context: ssl.SSLContext, path: Path) -> None:
    """Skips expired CAs, which OpenSSL would prefer to the renewed ones that an agent sends."""
    listing = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    listing.load_verify_locations(path)
    expired = {
        encoded
        for fields, encoded in zip(listing.get_ca_certs(), listing.get_ca_certs(True), strict=True)
        if ssl.cert_time_to_seconds(str(fields["notAfter"])) < time.time()
    }
    if not expired:
        context.load_verify_locations(path)
        return
    for text in re.findall(rb"-----BEGIN CERTIFICATE-----([^-]*)", path.read_bytes()):
        if (encoded := base64.b64decode(text)) not in expired:
            context.load_verify_locations(cadata=encoded)


def ssl_context(tls: TLS) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # As for konsulctl, an intermediate in the CA file is a trust anchor.
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    ca_file, ca_path = tls.ca_file, tls.ca_path
    if not ca_file and not ca_path:
        ca_file, ca_path = variable("CACERT"), variable("CAPATH")
    cert, key = tls.cert_file or variable("CLIENT_CERT"), tls.key_file or variable("CLIENT_KEY")
    path = ca_path
    try:
        # OpenSSL's own directory lookup finds only files with hashed names.
        files = [each for each in Path(ca_path).iterdir() if each.is_file()] if ca_path else []
        for path in filter(None, [ca_file, *files]):
            trust(context, Path(path))
        if path := cert:
            context.load_cert_chain(cert, key or None)
    except OSError as error:
        raise ValueError(f"cannot load the certificate or key of {path}: {error}") from error
    if not ca_file and not ca_path:
        context.load_default_certs()
    if not (boolean("HTTP_SSL_VERIFY", True) if tls.verify is None else tls.verify):
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    return context
