// The blocking commands of the simulated Redis, with two to four clients, against those of a real server.
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { afterAll, beforeAll, expect, it } from "vitest";
import { Engine } from "../../src/programs/redis/engine/engine.ts";
import { Session } from "../../src/programs/redis/engine/session.ts";
import { splitLine } from "../../src/programs/redis/resp/command-parser.ts";
import { longCount } from "../long-count.ts";
import { RedisServer } from "./redis-server.ts";
import { drawSequence, GROUPS, KEYS, type Sequence, type Step } from "./resp/blocking-steps.ts";
import { countReplies, encodeCommand, splitReplies } from "./resp/wire.ts";
import { simWorld } from "./sim-world.ts";

/** A connection to either server. */
abstract class Connection {
  protected received = "";
  /** The commands whose replies have not been taken. */
  #due = 0;

  protected abstract write(bytes: string): void;
  /** Resolves when more bytes have come. */
  protected abstract receive(): Promise<unknown>;
  abstract close(): void;

  /** Resolves when the server has read the lines, which it shows by answering a `PING` in the same write. */
  async send(lines: readonly string[]): Promise<void> {
    this.write(["PING", ...lines].map((line) => encodeCommand(splitLine(line)!)).join(""));
    this.#due = 1 + lines.length;
    while (countReplies(this.received) === 0) await this.receive();
  }

  /** Waits for the replies to the last lines. */
  async takeReplies(): Promise<string[]> {
    while (countReplies(this.received) < this.#due) await this.receive();
    const replies = splitReplies(this.received).slice(1);
    this.received = "";
    this.#due = 0;
    return replies;
  }

  async ask(...lines: readonly string[]): Promise<string[]> {
    await this.send(lines);
    return this.takeReplies();
  }
}

class RealConnection extends Connection {
  readonly #socket: Socket;

  constructor(port: number) {
    super();
    this.#socket = connect({ port, host: "127.0.0.1", noDelay: true }).setEncoding("latin1");
    this.#socket.on("data", (bytes: string) => (this.received += bytes));
  }
  protected write(bytes: string): void {
    this.#socket.write(bytes, "latin1");
  }
  protected receive(): Promise<unknown> {
    return once(this.#socket, "data");
  }
  close(): void {
    this.#socket.destroy();
  }
}

class SimulatedConnection extends Connection {
  readonly #session: Session;

  constructor(engine: Engine) {
    super();
    this.#session = new Session(engine, "client", { write: (bytes) => (this.received += bytes), close: () => {} });
  }
  protected write(bytes: string): void {
    this.#session.receive(bytes);
  }
  protected receive(): Promise<unknown> {
    throw new Error(`A client that is not blocked lacks a reply after ${JSON.stringify(this.received)}.`);
  }
  close(): void {
    this.#session.close();
  }
}

/** What remains in each key. A command for another type gives an error, which is compared too. */
const FINAL_READS = KEYS.flatMap((key) => [
  `LRANGE ${key} 0 -1`,
  `ZRANGE ${key} 0 -1 WITHSCORES`,
  `XRANGE ${key} - +`,
  ...GROUPS.flatMap((group) => [
    `XPENDING ${key} ${group}`,
    `XREADGROUP GROUP ${group} last STREAMS ${key} >`,
    ...["c1", "c2"].map((consumer) => `XGROUP CREATECONSUMER ${key} ${group} ${consumer}`),
  ]),
]);

/** @returns a line for each step, for each reply, and for the clients that are blocked after a step. */
async function play({ clients: count, steps }: Sequence, open: () => Connection): Promise<string[]> {
  const operator = open();
  const clients = Array.from({ length: count }, open);
  const ids: string[] = [];
  for (const client of clients) ids.push((await client.ask("CLIENT ID"))[0]!.slice(1, -2));
  await operator.ask("FLUSHALL");
  const log: string[] = [];
  let blocked: number[] = [];

  const take = async (step: Step): Promise<void> => {
    if (step.type === "send" && blocked.includes(step.client)) return;
    log.push(`c${step.client} ${step.type === "send" ? step.lines.join("; ") : `is unblocked by ${step.reason}`}`);
    if (step.type === "send") await clients[step.client]!.send(step.lines);
    else log.push(...(await operator.ask(`CLIENT UNBLOCK ${ids[step.client]} ${step.reason}`)));
    const [list = ""] = await operator.ask("CLIENT LIST");
    blocked = ids.flatMap((id, i) => (new RegExp(`\\bid=${id} .* flags=\\w*b`).test(list) ? i : []));
    for (const [i, client] of clients.entries()) {
      const replies = blocked.includes(i) ? [] : await client.takeReplies();
      // The reply to HELLO has the id of the client.
      for (const reply of replies) log.push(`  c${i} gets ${reply.includes("proto") ? "a greeting" : reply}`);
    }
    log.push(`  blocked: ${blocked.join()}`);
  };

  for (const step of steps) await take(step);
  while (blocked.length > 0) await take({ type: "unblock", client: blocked[0]!, reason: "TIMEOUT" });
  const finals = await operator.ask(...FINAL_READS);
  for (const connection of [operator, ...clients]) connection.close();
  const lines = [...log, ...finals.map((reply, i) => `${FINAL_READS[i]} gives ${reply}`)];
  return lines.map((line) => line.replaceAll("\r\n", " "));
}

let server: RedisServer;
beforeAll(async () => void (server = await RedisServer.start()));
afterAll(() => server.stop());

/** @returns the first difference of each sequence that has one, with the steps before it. */
async function compare(count: number): Promise<string[]> {
  const differences: string[] = [];
  for (let seed = 1; seed <= count; seed++) {
    const sequence = drawSequence(seed);
    const real = await play(sequence, () => new RealConnection(server.port));
    const simulated = await simWorld().run((env) => {
      const engine = new Engine(env, () => undefined);
      return play(sequence, () => new SimulatedConnection(engine));
    });
    const at = real.findIndex((line, i) => line !== simulated[i]);
    if (at < 0) continue;
    const story = [`seed ${seed}`, ...real.slice(0, at), `real:      ${real[at]}`, `simulated: ${simulated[at]}`];
    differences.push(story.join("\n"));
  }
  return differences;
}

it("answers 100 sequences as the real server does", async () => {
  expect(await compare(100)).toEqual([]);
});

const SEQUENCES = longCount({ release: 1_000, full: 10_000 });

it(`answers ${SEQUENCES} sequences as the real server does`, { timeout: 1_800_000 }, async () => {
  expect(await compare(SEQUENCES)).toEqual([]);
});
