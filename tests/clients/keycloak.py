"""A real Keycloak on loopback, from `.ci/install-tools clients`, with an in-memory database."""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import urllib.parse
from typing import Any

from harness import Api, HttpError, wait_until

PROGRAM = shutil.which("kc.sh")
PORT = 8081


class Keycloak:
    def __init__(self, host: str, directory: str) -> None:
        assert PROGRAM
        self.url, self.api = f"http://{host}:{PORT}", Api(host, PORT, timeout=120)
        self.log = pathlib.Path(directory, "keycloak.log")
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                [os.path.realpath(PROGRAM), "start", "--optimized", "--http-enabled=true", "--cache=local",
                 f"--hostname={self.url}", f"--http-host={host}", f"--http-port={PORT}",
                 "--db-url=jdbc:h2:mem:keycloak;DB_CLOSE_DELAY=-1;NON_KEYWORDS=VALUE"],
                stdout=log, stderr=log, start_new_session=True,
                env={**os.environ, "KC_BOOTSTRAP_ADMIN_USERNAME": "admin",
                     "KC_BOOTSTRAP_ADMIN_PASSWORD": "admin", "JAVA_OPTS_KC_HEAP": "-Xms64m -Xmx512m",
                     "JAVA_OPTS_APPEND": "-XX:TieredStopAtLevel=1"})

    def wait(self) -> None:
        def ready() -> str:
            assert self.process.poll() is None, self.log.read_text()
            return self.token()
        wait_until("Keycloak", ready, 400)

    def stop(self) -> None:
        self.api.close()
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def token(self) -> str:
        form = {"grant_type": "password", "client_id": "admin-cli", "username": "admin", "password": "admin"}
        return self.api.request(
            "POST", "/realms/master/protocol/openid-connect/token", urllib.parse.urlencode(form),
            {"Content-Type": "application/x-www-form-urlencoded"}).json().get("access_token", "")

    def admin(self, method: str, path: str, body: object = None) -> Any:
        """A request below /admin/realms."""
        reply = self.api.request(method, f"/admin/realms{path}", None if body is None else json.dumps(body), {
            "Authorization": f"Bearer {self.token()}", "Content-Type": "application/json"})
        if reply.status >= 300:
            raise HttpError(f"{method} {path}: {reply.status} {reply.body!r}")
        return reply.json() if reply.body else None
