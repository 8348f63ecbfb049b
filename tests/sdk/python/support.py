"""Runs async scenarios with AsyncClient or, if SDK_CLIENT is "sync", with Client in worker threads."""

import asyncio
import concurrent.futures
import http.client
import inspect
import json
import logging
import os
import threading
import time
import unittest
import uuid

import konsul

ENV = dict(os.environ)
SYNC = ENV["SDK_CLIENT"] == "sync"
SERVERS = ENV["CONSUL_HTTP_ADDR"].split(",")
PROXIES = ENV["SDK_PROXY_ADDRS"].split(",")
DEAD = ENV["SDK_DEAD_ADDR"]
TOKEN = ENV["CONSUL_HTTP_TOKEN"]

logging.getLogger("konsul").addHandler(logging.NullHandler())


class Threaded:
    """Gives an object of the blocking API the interface of its async counterpart."""

    def __init__(self, inner):
        self.inner = inner

    def __getattr__(self, name):
        value = getattr(self.inner, name)
        if not callable(value):
            return wrap(value)
        if inspect.iscoroutinefunction(getattr(getattr(konsul, f"Async{type(self.inner).__name__}"), name)):
            return lambda *args, **options: asyncio.to_thread(value, *args, **options)
        return lambda *args, **options: wrap(value(*args, **options))

    async def __aenter__(self):
        return wrap(await asyncio.to_thread(self.inner.__enter__))

    async def __aexit__(self, *exc_info):
        await asyncio.to_thread(self.inner.__exit__, *exc_info)

    def __aiter__(self):
        return wrap(iter(self.inner))

    async def __anext__(self):
        if event := await asyncio.to_thread(next, self.inner, None):
            return event
        raise StopAsyncIteration


def wrap(value):
    return Threaded(value) if type(value).__module__ == "konsul._sync" else value


async def control(name, **arguments):
    def post():
        connection = http.client.HTTPConnection(ENV["SDK_CONTROL"].removeprefix("http://"))
        connection.request("POST", f"/{name}", json.dumps(arguments))
        response = connection.getresponse()
        body = response.read()
        connection.close()
        assert response.status == 200, body
        return json.loads(body)

    return await asyncio.to_thread(post)


async def requests(match):
    return (await control("requests", match=match))["requests"]


async def leader_first():
    leader = (await control("leader"))["agent"]
    return SERVERS[leader:] + SERVERS[:leader]


async def eventually(condition, timeout=20):
    deadline = time.monotonic() + timeout
    while not (result := await condition()):
        assert time.monotonic() < deadline, "the condition was not met in time"
        await asyncio.sleep(0.1)
    return result


class Case(unittest.IsolatedAsyncioTestCase):
    """Fails if a test's clients leave a thread or task behind after they are closed."""

    async def asyncSetUp(self):
        loop = asyncio.get_running_loop()
        loop.set_debug(False)
        loop.set_default_executor(concurrent.futures.ThreadPoolExecutor(64, "test"))
        await control("reset")
        self.clients = []
        self.key = f"py-{uuid.uuid4().hex[:8]}"
        self.admin = self.client()

    async def asyncTearDown(self):
        await control("heal")
        for client in self.clients:
            await client.close()
        self.assertEqual(asyncio.all_tasks(), {asyncio.current_task()})
        self.assertEqual([each.name for each in threading.enumerate()
                          if not each.name.startswith(("test", "MainThread"))], [])

    def client(self, *args, **options):
        self.clients.append(wrap((konsul.Client if SYNC else konsul.AsyncClient)(*args, **options)))
        return self.clients[-1]

    async def sessions(self):
        return {each["ID"] for each in (await self.admin.request("GET", "/v1/session/list")).json()}
