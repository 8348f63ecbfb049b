"""The conftest.py for py-consul's own tests: each gets a Konsul agent instead of a Consul container."""

import contextlib
import json
import os
import subprocess
import time
import types
import uuid

import pytest
import requests

PORT = 8500


@contextlib.contextmanager
def agent(directory, **settings):
    file = directory / "agent.json"
    file.write_text(json.dumps({"enable_script_checks": True, **settings}))
    with subprocess.Popen([os.environ["KONSUL_PROGRAM"], "agent", "-dev", f"-config-file={file}"]) as process:
        try:
            for _ in range(600):
                with contextlib.suppress(requests.RequestException, KeyError):
                    own, nodes = (requests.get(f"http://127.0.0.1:{PORT}/v1/{path}", timeout=5).json()
                                  for path in ("agent/self", "health/service/consul"))
                    if nodes:
                        break
                time.sleep(0.05)
            yield types.SimpleNamespace(port=PORT, version=own["Config"]["Version"])
        finally:
            process.kill()


@pytest.fixture
def consul_instance(tmp_path):
    with agent(tmp_path) as instance:
        yield instance


@pytest.fixture
def acl_consul_instance(tmp_path):
    token = uuid.uuid4().hex
    with agent(tmp_path, acl={"enabled": True, "tokens": {"initial_management": token}}) as instance:
        yield instance, token


@pytest.fixture
def consul_port(consul_instance):
    return consul_instance.port, consul_instance.version
