// node websocket_session.js HOST:PORT
const assert = require("node:assert/strict");
const { on, once } = require("node:events");
const WebSocket = require("ws");

const address = process.argv[2];

async function put(path, body) {
  const response = await fetch(`http://${address}${path}`, { method: "PUT", body });
  assert.equal(response.status, 200, await response.text());
}

async function connect() {
  const socket = new WebSocket(`ws://${address}/v1/ws`);
  const messages = on(socket, "message");
  await once(socket, "open");
  socket.next = async () => {
    for (;;) {
      const message = JSON.parse((await messages.next()).value[0]);
      if (!["heartbeat", "progress"].includes(message.Event)) return message;
    }
  };
  return socket;
}

async function main() {
  const subscription = { Op: "subscribe", ID: "ä", Topic: "kv", Params: { prefix: ["app/"] } };
  let socket = await connect();
  const text = JSON.stringify(subscription);
  socket.send(text.slice(0, 9), { fin: false });
  socket.ping("between");
  socket.send(text.slice(9));
  assert.equal(String((await once(socket, "pong"))[0]), "between");
  let message = await socket.next();
  assert.deepEqual([message.ID, message.Event, message.Data.Pairs], ["ä", "state", []]);

  // These sizes need 16-bit and 64-bit frame lengths.
  for (const size of [1000, 500000]) {
    await put("/v1/kv/app/key", "x".repeat(size));
    message = await socket.next();
    assert.equal(Buffer.from(message.Data.Changes[0].Pair.Value, "base64").length, size);
  }
  socket.close(4000, "done");
  assert.equal((await once(socket, "close"))[0], 4000);

  await put("/v1/kv/app/missed", "1");
  socket = await connect();
  socket.send(JSON.stringify({ ...subscription, Index: message.Index }));
  assert.equal((await socket.next()).Data.Changes[0].Pair.Key, "app/missed");
  socket.send("x".repeat(1 << 20));
  assert.equal((await once(socket, "close"))[0], 1009);

  const foreign = new WebSocket(`ws://${address}/v1/ws`, { origin: "https://other.example" });
  assert.match((await once(foreign, "error"))[0].message, /403/);
  console.log("all done");
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
