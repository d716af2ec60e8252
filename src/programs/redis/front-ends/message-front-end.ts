import { EXTEND, FIND_HOLDER, GRANT, RELEASE } from "../../../components/lock/lock-scripts.ts";
import { PUBLISH } from "../../../components/replication/lease-notes.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { RedisReply } from "../../../ports/redis.ts";
import { isGroup } from "../commands/command-table.ts";
import { ReplyError } from "../data/reply-error.ts";
import { admit, isPaused } from "../engine/admission.ts";
import type { Engine } from "../engine/engine.ts";
import { Session } from "../engine/session.ts";
import { Wait } from "../engine/waiting.ts";
import type { Primaries } from "../primaries.ts";
import { type RedisAnswer, type RedisRequest, scriptDigest } from "../protocol.ts";
import { as2, ErrorReply, isList, NO_ARRAY, type Reply, Several, Status } from "../resp/reply.ts";
import { drawDelayMs, type ServerMode } from "./server-mode.ts";

type NodeId = NodeEnv["id"];

/** The package's own scripts, which a server knows from its start. */
const OWN_SCRIPTS = [GRANT, EXTEND, RELEASE, FIND_HOLDER, PUBLISH].map((text) => [scriptDigest(text), text] as const);

/** A client's session with the primary that it reaches. */
interface Connection {
  readonly engine: Engine;
  readonly client: Session;
}

/**
 * Serves the messages of a `SimRedisClient`, and runs each command on arrival. Unlike over TCP, the network may reorder
 * two commands of a client. Each incarnation of the server runs a command at most once.
 */
export class MessageFrontEnd {
  readonly #env: NodeEnv;
  readonly #primaries: Primaries;
  readonly #mode: ServerMode;
  /** Sessions of this incarnation. */
  #sessions = new Sessions();
  #clients = new Map<string, Connection>();
  #scripts = new Map(OWN_SCRIPTS);

  constructor(env: NodeEnv, primaries: Primaries, mode: ServerMode) {
    this.#env = env;
    this.#primaries = primaries;
    this.#mode = mode;
    env.transport.subscribe((from, message) => {
      if (message.type === "redis.request") this.#receive(from, message as RedisRequest);
    });
  }

  /** Deletes all sessions at a failover. */
  forget(): void {
    this.#sessions = new Sessions();
    this.#clients = new Map();
    this.#scripts = new Map(OWN_SCRIPTS);
  }

  /** The next commands of these clients find their primary anew. */
  disconnect(clients: readonly string[]): void {
    for (const client of clients) this.#clients.delete(client);
  }

  #receive(from: NodeId, request: RedisRequest): void {
    // A retransmission during a delayed reply needs no second reply.
    if (!this.#mode.isServing || this.#sessions.isHeldBack(from, request)) return;
    const answer = this.#answer(from, request);
    if (answer === undefined) return;
    this.#connect(from).engine.release(() => {
      if (drawDelayMs(this.#mode, this.#env.random) === 0) this.#env.transport.send(from, answer);
      else this.#holdBack(from, answer);
    });
  }

  /** A delayed reply is lost with its incarnation. */
  #holdBack(to: NodeId, answer: RedisAnswer): void {
    const sessions = this.#sessions;
    sessions.holdBack(to, answer);
    this.#env.observer.point("redis.hold", { to, byMs: this.#mode.slowMs });
    const timer = this.#env.timers.create("slow answer", () => {
      if (this.#sessions !== sessions) return;
      sessions.letGo(to, answer);
      this.#env.transport.send(to, answer);
    });
    timer.arm(this.#mode.slowMs);
  }

  /** @returns `undefined` during a pause; the client repeats its request. */
  #answer(from: NodeId, { session, id, command }: RedisRequest): RedisAnswer | undefined {
    const known = this.#sessions.answer(from, session, id);
    if (known !== undefined) return known;
    if (this.#isPaused(from, command)) return undefined;
    const answer: RedisAnswer = { type: "redis.reply", session, id, ...this.#run(from, command) };
    this.#sessions.remember(from, answer);
    this.#connect(from).engine.settle();
    return answer;
  }

  #isPaused(from: NodeId, words: readonly string[]): boolean {
    const { engine, client } = this.#connect(from);
    const command = engine.pause.mode === undefined ? undefined : engine.commands.lookUp(words);
    return command !== undefined && !isGroup(command) && isPaused(engine, client, command);
  }

  #run(from: NodeId, command: readonly string[]): { value: RedisReply; error: string } {
    try {
      const reply = this.#execute(this.#connect(from), this.#withScript(command.map(toBytes)));
      if (reply instanceof ErrorReply) throw new ReplyError(reply.text);
      return { value: toPlain(reply), error: "" };
    } catch (error) {
      if (error instanceof ReplyError) return { value: null, error: error.message };
      throw error;
    }
  }

  #execute({ engine, client }: Connection, words: readonly string[]): Reply {
    const command = engine.commands.find(words);
    admit(engine, client, command, words);
    const reply = engine.run(client, command, words);
    return reply instanceof Wait ? reply.atOnce : reply;
  }

  /** Replaces a script's digest with its text, because these clients do not use SHA-1. */
  #withScript(words: readonly string[]): readonly string[] {
    const [command, script = "", ...rest] = words;
    if (command === "EVAL") this.#scripts.set(scriptDigest(toText(script)), script);
    if (command !== "EVALSHA") return words;
    const text = this.#scripts.get(script);
    return text === undefined ? words : ["EVAL", text, ...rest];
  }

  #connect(from: NodeId): Connection {
    let connection = this.#clients.get(from);
    if (connection === undefined) {
      const engine = this.#primaries.find(from);
      connection = { engine, client: new Session(engine, from) };
      this.#clients.set(from, connection);
    }
    return connection;
  }
}

const PLAIN = /^[\0-\x7f]*$/;

/** UTF-8, one byte to a character. */
function toBytes(text: string): string {
  return PLAIN.test(text) ? text : Buffer.from(text, "utf8").toString("latin1");
}
function toText(bytes: string): string {
  return PLAIN.test(bytes) ? bytes : Buffer.from(bytes, "latin1").toString("utf8");
}

function toPlain(reply: Reply): RedisReply {
  if (typeof reply === "string") return toText(reply);
  if (typeof reply === "number" || reply === null) return reply;
  if (typeof reply === "bigint") return Number(reply);
  if (isList(reply)) return reply.map(toPlain);
  if (reply === NO_ARRAY) return null;
  if (reply instanceof Status || reply instanceof ErrorReply) return toText(reply.text);
  return toPlain(reply instanceof Several ? reply.replies : as2(reply));
}

/** Limits on the stored sessions, and on the stored replies of each. */
const SESSIONS_MAX = 256;
const ANSWERS_MAX = 256;

/** Replies on each connection. A repeated command receives its stored reply and is not run again. */
class Sessions {
  readonly #sessions = new Map<string, Map<number, RedisAnswer>>();
  readonly #held = new Set<string>();

  answer(from: string, session: string, id: number): RedisAnswer | undefined {
    return this.#sessions.get(`${from}/${session}`)?.get(id);
  }

  remember(from: string, answer: RedisAnswer): void {
    const name = `${from}/${answer.session}`;
    let answers = this.#sessions.get(name);
    if (answers === undefined) {
      this.#sessions.set(name, (answers = new Map<number, RedisAnswer>()));
      trim(this.#sessions, SESSIONS_MAX);
    }
    answers.set(answer.id, answer);
    trim(answers, ANSWERS_MAX);
  }

  holdBack(from: string, call: Call): void {
    this.#held.add(nameOf(from, call));
  }
  letGo(from: string, call: Call): void {
    this.#held.delete(nameOf(from, call));
  }
  isHeldBack(from: string, call: Call): boolean {
    return this.#held.has(nameOf(from, call));
  }
}

interface Call {
  readonly session: string;
  readonly id: number;
}

function nameOf(from: string, { session, id }: Call): string {
  return `${from}/${session}/${id}`;
}

function trim(map: Map<unknown, unknown>, size: number): void {
  for (const key of map.keys()) {
    if (map.size <= size) return;
    map.delete(key);
  }
}
