import { createServer } from "node:net";
import type { AddressInfo, Server } from "node:net";
import { NetWorld } from "../sim/node/api/net/net-world.ts";
import { reservePort } from "../ports.mjs";
import { Endpoint } from "./endpoint.ts";
import { wait, type Dialogue } from "./programs.ts";

/** What both endpoints saw. */
export interface Played {
  readonly server: readonly string[];
  readonly client: readonly string[];
}

const SIM_PORT = 4_000;
const SIM_CLOSED_PORT = 4_001;
/** Time for the server to receive the end of the client's work, ms. */
const REST_MS = 30;
/** Virtual: longer than any dialogue takes. */
const SIM_MS = 60_000;

function serverOf({ options = {}, serve }: Dialogue, log: Endpoint): Server {
  const server = createServer(options, (socket) => {
    if (serve === undefined) log.watch(socket);
    else serve(socket, log, server);
  });
  return server.on("close", () => {
    log.note("server closed");
  });
}

/** On this machine's loopback. */
export async function playHere(dialogue: Dialogue): Promise<Played> {
  const logs = { server: new Endpoint(), client: new Endpoint() };
  const server = serverOf(dialogue, logs.server);
  const over = new Promise((resolve) => server.once("close", resolve));
  await new Promise<void>((resolve) => {
    server.listen(0, "127.0.0.1", resolve);
  });
  const { port } = server.address() as AddressInfo;
  await dialogue.play({ host: "127.0.0.1", port }, logs.client, { closedPort: await reservePort() });
  await wait(REST_MS);
  server.close();
  await over;
  await wait(0);
  return { server: logs.server.entries, client: logs.client.entries };
}

/** In virtual time. @param machines  One, whose loopback it is, or two with 1 ms between them. */
export async function playSimulated(dialogue: Dialogue, machines: 1 | 2): Promise<Played> {
  const logs = { server: new Endpoint(), client: new Endpoint() };
  let isOver = false;
  const serve = (): void => {
    const server = serverOf(dialogue, logs.server).listen(SIM_PORT, machines === 1 ? "127.0.0.1" : "0.0.0.0");
    // Only its own node may close a socket.
    const closeWhenOver = (): void => {
      if (isOver) server.close();
      else setTimeout(closeWhenOver, 1);
    };
    closeWhenOver();
  };
  const play = (): void => {
    const host = machines === 1 ? "127.0.0.1" : "n1";
    setTimeout(() => {
      void dialogue
        .play({ host, port: SIM_PORT }, logs.client, { closedPort: SIM_CLOSED_PORT })
        .then(() => wait(REST_MS))
        .then(() => (isOver = true));
    }, 10);
  };
  const world = new NetWorld(
    machines === 1
      ? {
          n1: () => {
            serve();
            play();
          },
        }
      : { n1: serve, n2: play },
  );
  await world.run(SIM_MS);
  return { server: logs.server.entries, client: logs.client.entries };
}
