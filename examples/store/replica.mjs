// A replica applies a write, answers, and sends the change to its peers. The higher version wins.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";

const { ID, PEERS } = process.env;
const entries = new Map();

function merge(changes) {
  for (const [key, entry] of changes) {
    const { version = 0, by = "" } = entries.get(key) ?? {};
    if (entry.version > version || (entry.version === version && entry.by > by)) entries.set(key, entry);
  }
}

function send(changes) {
  const body = JSON.stringify(changes);
  for (const peer of PEERS.split(","))
    fetch(`http://${peer}:8000/sync`, { method: "POST", body, signal: AbortSignal.timeout(500) })
      .then((response) => response.text())
      .catch(() => {});
}

createServer(async (request, response) => {
  const [, route, key] = request.url.split("/");
  const body = await json(request).catch(() => undefined);
  if (route === "sync") merge(body ?? []);
  else if (request.method === "PUT" && body) {
    const changes = [[key, { value: body.value, version: (entries.get(key)?.version ?? 0) + 1, by: ID }]];
    merge(changes);
    send(changes);
  }
  response.setHeader("content-type", "application/json").end(JSON.stringify({ value: entries.get(key)?.value }));
}).listen(8000);
