// Joins the standard streams of one process to the simulated network, and begins with the handshake: `init` and `topology`.
import type { Scenario } from "../../lab/scenario/model.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { StandardStreams } from "../../ports/streams.ts";
import type { Timer } from "../../ports/timers.ts";
import type { Message } from "../../ports/transport.ts";
import { formatExactJson } from "../../data/exact-json.ts";
import { listWords } from "../../text/words.ts";
import { parseLine, quote, reportBreach, toEnvelope, toMessage, type Body, type Breach } from "./messages.ts";
import { DEFAULT_TOPOLOGY, POINTS, SERVICES, type TopologyName } from "./names.ts";
import { listNeighbours } from "./topologies.ts";

/** The sender of the handshake. It is no machine, so no fault can keep a node from starting. Clients count from c1. */
const STARTER = "c0";
/** Maelstrom's own limit. It is counted in single seconds, so that a pause of the process counts as one. */
const HANDSHAKE_SECONDS = 10;

interface Cluster {
  readonly nodes: readonly string[];
  /** Present if the workload has one. */
  readonly topology: Body | undefined;
}

export function prepareBridges({ workload }: Scenario, nodes: readonly string[]): (env: NodeEnv) => StandardStreams {
  const broadcast = workload.find(({ kind }) => kind === "broadcast");
  const topology =
    broadcast && listNeighbours((broadcast.fields["topology"] ?? DEFAULT_TOPOLOGY) as TopologyName, nodes);
  return (env) => new Bridge(env, { nodes, topology });
}

class Bridge implements StandardStreams {
  readonly #env: NodeEnv;
  readonly #cluster: Cluster;
  readonly #addresses: ReadonlySet<string>;
  /** The requests of the handshake that the process has not answered. It has received the first. */
  readonly #handshake: Body[];
  readonly #timer: Timer;
  /** The network repeats a message as the same object. */
  readonly #received = new WeakSet<Message>();
  #write: (text: string) => void = () => undefined;
  #lineCount = 0;
  #waitedSeconds = 0;
  #hasBreached = false;
  #hasRepeated = false;

  constructor(env: NodeEnv, cluster: Cluster) {
    const { nodes, topology } = cluster;
    this.#env = env;
    this.#cluster = cluster;
    this.#addresses = new Set([STARTER, ...(env.machine?.names ?? [])]);
    this.#handshake = [{ type: "init", msg_id: 1, node_id: env.id, node_ids: nodes }];
    if (topology !== undefined) this.#handshake.push({ type: "topology", msg_id: 2, topology });
    this.#timer = env.timers.create("maelstrom init", () => this.#awaitAnswer());
  }

  connectInput(write: (text: string) => void): void {
    this.#write = write;
    this.#env.transport.subscribe((from, message) => this.#receive(from, message));
    this.#continueHandshake();
  }

  takeLine(line: string): void {
    if (line.trim() === "") return;
    const parsed = parseLine(line);
    if (!parsed.isValid) return this.#breach({ problem: parsed.problem, expected: parsed.expected, text: line });
    const { src, dest, body } = parsed;
    const stranger = [dest, src].find((name) => !this.#addresses.has(name));
    if (stranger !== undefined) {
      const problem = `printed a message ${stranger === dest ? "to" : "from"} ${quote(stranger)}, which does not exist`;
      const expected = `a node of node_ids, a client, or one of the services ${listWords(SERVICES)}`;
      return this.#breach({ problem, expected, text: line });
    }
    if (dest === STARTER) this.#takeAnswer(body, line);
    else this.#env.transport.send(dest, toMessage(this.#env.id, { src, body }));
  }

  /** Only messages between nodes arrive twice. No program can distinguish a repeated `add` of a client from a second one. */
  #receive(from: NodeId, message: Message): void {
    if (this.#received.has(message)) {
      if (!this.#cluster.nodes.includes(from)) return;
      if (!this.#hasRepeated) this.#env.observer.point(POINTS.repeated);
      this.#hasRepeated = true;
    }
    this.#received.add(message);
    const { src, body } = toEnvelope(from, message);
    this.#writeLine(src, body);
  }

  /** Maelstrom adds an `id` to each message, which its documentation omits and some programs require. */
  #writeLine(src: string, body: Body): void {
    this.#write(`${formatExactJson({ id: this.#lineCount++, src, dest: this.#env.id, body })}\n`);
  }

  #continueHandshake(): void {
    const [request] = this.#handshake;
    if (request === undefined) return this.#becomeReady();
    this.#waitedSeconds = 0;
    this.#timer.arm(1_000);
    this.#writeLine(STARTER, request);
  }

  #takeAnswer(body: Body, line: string): void {
    const [request] = this.#handshake;
    // Maelstrom ignores a second answer too.
    if (
      request === undefined ||
      (typeof body["in_reply_to"] === "number" && body["in_reply_to"] < (request["msg_id"] as number))
    )
      return;
    const answer = describeAnswer(request);
    if (body["type"] !== answer.type || body["in_reply_to"] !== answer.in_reply_to)
      this.#breach({
        problem: `gave a wrong answer to ${request["type"] as string}`,
        expected: quote(answer),
        text: line,
      });
    this.#handshake.shift();
    this.#continueHandshake();
  }

  /** After a restart, a node may rightly wait for peers that a fault hides. */
  #awaitAnswer(): void {
    if (++this.#waitedSeconds < HANDSHAKE_SECONDS) return this.#timer.arm(1_000);
    if (this.#env.incarnation > 1) return;
    const request = this.#handshake[0] as Body;
    this.#breach({
      problem: `did not answer ${request["type"] as string} within ${HANDSHAKE_SECONDS} s`,
      expected: `the body ${quote(describeAnswer(request))} in a line that ends with a newline, and a flush of stdout after it`,
      text: "",
    });
    this.#becomeReady();
  }

  #becomeReady(): void {
    this.#handshake.length = 0;
    this.#timer.cancel();
    this.#env.observer.point(POINTS.ready);
    this.#env.machine?.reportReady?.();
  }

  /** A program that logs to stdout does so all the time, and the first line says it all. */
  #breach(breach: Omit<Breach, "node">): void {
    if (!this.#hasBreached) reportBreach(this.#env.observer, { node: this.#env.id, ...breach });
    this.#hasBreached = true;
  }
}

function describeAnswer({ type, msg_id }: Body): { readonly type: string; readonly in_reply_to: number } {
  return { type: `${type as string}_ok`, in_reply_to: msg_id as number };
}
