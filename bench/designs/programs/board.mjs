// Replicas of a board follow a hub over a WebSocket. The mistake: a replica that connects again does not get what it has missed.
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocket, WebSocketServer } from "ws";
import { hasMistake, openLog, serve } from "./parts.mjs";

function runHub() {
  const log = openLog();
  const cards = new Set(log.entries);
  const server = new WebSocketServer({ port: 7000 }).on("connection", (socket) => {
    if (!hasMistake) socket.send(JSON.stringify([...cards]));
    socket.on("error", () => {});
    socket.on("message", (data) => {
      log.append(String(data));
      cards.add(String(data));
      for (const client of server.clients) client.send(JSON.stringify([String(data)]));
    });
  });
}

async function runReplica() {
  const cards = new Set();
  let socket;
  let heardAt;
  serve(async ({ method, body }) => {
    if (method === "GET") return [200, { cards: [...cards].sort() }];
    const { title } = JSON.parse(body);
    if (socket?.readyState !== WebSocket.OPEN) return [503];
    socket.send(title);
    for (let tries = 0; tries < 20 && !cards.has(title); tries++) await sleep(25);
    return [cards.has(title) ? 201 : 504];
  });
  for (;;) {
    heardAt = performance.now();
    socket = new WebSocket("ws://hub:7000").on("error", () => {}).on("pong", () => (heardAt = performance.now()));
    socket.on("message", (data) => JSON.parse(data).forEach((title) => cards.add(title)));
    do {
      await sleep(1_000);
      if (socket.readyState === WebSocket.OPEN) socket.ping();
    } while (socket.readyState <= WebSocket.OPEN && performance.now() < heardAt + 3_000);
    socket.terminate();
  }
}

if (process.argv[2] === "hub") runHub();
else await runReplica();
