// The election as six real processes on loopback, in real time.
import { fork } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { PLAN } from "./election.mjs";

async function findFreePorts(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

/** @returns the CPU seconds of all processes. */
export async function runRealProcesses(wire) {
  const ports = await findFreePorts(5);
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  const start = (env) => fork(new URL("peer.mjs", import.meta.url), { env: { REAL: "1", WIRE: wire, ...env } });
  const peers = ports.map((port, i) => start({ ID: `n${i + 1}`, PORT: port, PEERS: addresses.toSpliced(i, 1).join() }));
  const processes = [...peers, start({ ID: "client", PEERS: addresses.join() })];

  await sleep(PLAN.cutAtMs);
  for (const [i, peer] of peers.entries())
    peer.send({ unreachable: i < 2 ? addresses.slice(2) : addresses.slice(0, 2) });
  await sleep(PLAN.healAtMs - PLAN.cutAtMs);
  for (const peer of peers) peer.send({ unreachable: [] });
  await sleep(PLAN.endAtMs - PLAN.healAtMs);

  let total = 0;
  for (const child of processes) {
    child.send({});
    const [{ user, system }] = await once(child, "message");
    total += (user + system) / 1e6;
  }
  return total;
}
