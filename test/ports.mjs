// Ports for the servers that tests start. A server that can listen on port 0 and report its port needs none of this.
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

/** The system takes the ports of outgoing connections, and those for port 0, from 32,768 upwards. */
const PORTS = { first: 20_000, count: 12_000 };

/**
 * Returns a free TCP port of 127.0.0.1 that no other test gets while this process lives, even if its server stops and starts again.
 * The reservation is a UDP socket with the same number. The kernel gives that to one process only, and frees it however the process ends.
 */
export async function reservePort() {
  const start = Math.floor(Math.random() * PORTS.count);
  for (let step = 0; step < PORTS.count; step++) {
    const port = PORTS.first + ((start + step) % PORTS.count);
    const reservation = createSocket("udp4").bind(port, "127.0.0.1").unref();
    if ((await listens(reservation)) && (await isUnused(port))) return port;
    reservation.close();
  }
  throw new Error(`None of the ${PORTS.count} ports from ${PORTS.first} on is free.`);
}

/** Returns addresses such as `127.0.0.1:20417`, each with a port of {@link reservePort}. */
export async function reserveAddresses(count) {
  const ports = await Promise.all(Array.from({ length: count }, reservePort));
  return ports.map((port) => `127.0.0.1:${port}`);
}

/** False if a program outside the tests listens on the port. */
async function isUnused(port) {
  const probe = createServer().listen(port, "127.0.0.1");
  if (!(await listens(probe))) return false;
  await once(probe.close(), "close");
  return true;
}

async function listens(socket) {
  try {
    await once(socket, "listening");
    return true;
  } catch (error) {
    if (error.code === "EADDRINUSE") return false;
    throw error;
  }
}
