import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ProcessExit } from "../../../src/ports/errors.ts";
import { Engine } from "../../../src/programs/redis/engine/engine.ts";
import { Session } from "../../../src/programs/redis/engine/session.ts";
import { splitLine } from "../../../src/programs/redis/resp/command-parser.ts";
import { RedisServer } from "../redis-server.ts";
import { simWorld } from "../sim-world.ts";
import { sleep } from "../world.ts";
import { countReplies, encodeCommand, splitReplies } from "./wire.ts";

/**
 * Commands of several clients, a line each. `b> PING` is one of the client b, and a line without a name one of a.
 * `! restart` kills the server and starts it again. `! wait MS` waits for the replies that this time brings.
 */
export interface Conversation {
  readonly config?: Readonly<Record<string, string>>;
  readonly lines: string;
}

/** The replies of each client, and `closed` if the server ended its connection. */
export type Transcript = Record<string, string[]>;

interface Peer {
  bytes: string;
  isClosed: boolean;
}

/** The number of replies that each client has after a step, and whether it is closed. */
type Progress = ReadonlyMap<string, readonly [number, boolean]>;

function parseSteps(lines: string): { client: string; words: string[] }[] {
  return lines
    .trim()
    .split("\n")
    .map((line) => {
      const [, client = "a", rest = ""] = /^(?:(\w+|!)(?:> |(?<=!) ))?(.*)$/.exec(line.trim()) ?? [];
      return { client, words: splitLine(rest) ?? [] };
    });
}

function transcribe(peers: ReadonlyMap<string, Peer>): Transcript {
  const entries = [...peers].map(([name, { bytes, isClosed }]) => [
    name,
    [...splitReplies(bytes.replace(/(\$2\r\nid\r\n:)\d+/g, "$1")), ...(isClosed ? ["closed"] : [])],
  ]);
  return Object.fromEntries(entries) as Transcript;
}

/** After a restart, a client has a new connection and a new part of the transcript. */
const nameIn = (incarnation: number, client: string): string => client + "'".repeat(incarnation);

function talkToSimulated({ config = {}, lines }: Conversation): Promise<[Transcript, Progress[]]> {
  return simWorld().run(async (env) => {
    const start = (): Engine => {
      const sweep = env.timers.create("expiry", () => expire());
      const expire = (): void => sweep.arm(Math.min(started.sweep(), 1_000));
      // The real server of the tests has no save points either.
      const started: Engine = new Engine(env, expire, { save: "", ...config });
      started.load(() => new Session(started, "loader"));
      return started;
    };
    let engine = start();
    let incarnation = 0;
    const peers = new Map<string, Peer & { session?: Session }>();
    const progress: Progress[] = [];
    const endProcess = (): void => peers.forEach((peer) => (peer.isClosed = true));
    for (const { client, words } of parseSteps(lines)) {
      if (words[0] === "restart") {
        endProcess();
        engine = start();
        incarnation = incarnation + 1;
      } else if (client !== "!") {
        const peer = peers.get(nameIn(incarnation, client)) ?? { bytes: "", isClosed: false };
        peers.set(nameIn(incarnation, client), peer);
        peer.session ??= new Session(engine, client, {
          write: (bytes) => (peer.bytes += bytes),
          close: () => (peer.isClosed = true),
        });
        try {
          peer.session.receive(encodeCommand(words));
        } catch (error) {
          if (!(error instanceof ProcessExit)) throw error;
          endProcess();
        }
      }
      await sleep(
        env.timers,
        words[0] === "wait" && client === "!" ? Number(words[1]) : config["appendfsync"] ? 20 : 0,
      );
      progress.push(new Map([...peers].map(([name, peer]) => [name, [countReplies(peer.bytes), peer.isClosed]])));
    }
    return [transcribe(peers), progress];
  });
}

/** Takes each step once the replies of the previous one have come. A missing reply ends the conversation. */
async function talkToReal({ config = {}, lines }: Conversation, progress: readonly Progress[]): Promise<Transcript> {
  const folder = mkdtempSync(join(tmpdir(), "redis-"));
  const flags = Object.entries(config).flatMap(([name, value]) => [`--${name}`, ...value.split(" ")]);
  // Under its default, `everysec`, Redis holds writes back while a sync is slow, so a kill on a busy disk loses them.
  // The load of this machine's disk is unknown; `packs/stores/redis/server.real.test.ts` compares that on a simulated one.
  const atOnce = config["appendonly"] === "yes" ? ["--appendfsync", "no"] : [];
  const server = await RedisServer.start(["--dir", folder, "--hz", "100", ...atOnce, ...flags]);
  const peers = new Map<string, Peer & { socket: Socket }>();
  let onEvent = (): void => undefined;
  const open = async (name: string): Promise<Socket> => {
    const socket = connect(server.port, "127.0.0.1").setNoDelay().setEncoding("latin1");
    const peer = { bytes: "", isClosed: false, socket };
    peers.set(name, peer);
    socket.on("data", (bytes: string) => (peer.bytes += bytes)).on("close", () => (peer.isClosed = true));
    for (const event of ["data", "close", "error"]) socket.on(event, () => onEvent());
    await once(socket, "connect");
    return socket;
  };
  const reach = (wanted: Progress = new Map()): Promise<boolean> =>
    new Promise((resolve) => {
      const timer = setTimeout(resolve, 10_000, false);
      (onEvent = () => {
        for (const [name, [count, isClosed]] of wanted) {
          const peer = peers.get(name);
          if (countReplies(peer?.bytes ?? "") < count || (isClosed && peer?.isClosed !== true)) return;
        }
        clearTimeout(timer);
        resolve(true);
      })();
    });
  try {
    let incarnation = 0;
    for (const [i, { client, words }] of parseSteps(lines).entries()) {
      if (words[0] === "restart") {
        await server.restart();
        while ((await server.ask("DBSIZE")).startsWith("-LOADING"));
        incarnation++;
      } else if (client !== "!") {
        const name = nameIn(incarnation, client);
        const socket = peers.get(name)?.socket ?? (await open(name));
        await new Promise((resolve) => socket.write(encodeCommand(words), "latin1", resolve));
      }
      if (!(await reach(progress[i]))) break;
    }
    return transcribe(peers);
  } finally {
    await server.stop();
    rmSync(folder, { recursive: true, maxRetries: 5 });
  }
}

export async function compareServers(conversation: Conversation): Promise<{ simulated: Transcript; real: Transcript }> {
  const [simulated, progress] = await talkToSimulated(conversation);
  return { simulated, real: await talkToReal(conversation, progress) };
}
