// The services that nodes may call. Each is as weak as Maelstrom's doc/services.md allows.
import type { NodeEnv, Program } from "../../ports/node.ts";
import type { Random } from "../../ports/random.ts";
import type { Message } from "../../ports/transport.ts";
import { toCanonicalText } from "../../data/exact-json.ts";
import type { Plain } from "../../data/plain.ts";
import { ERRORS, quote, toEnvelope, toMessage, type Body } from "./messages.ts";
import type { ServiceName } from "./names.ts";

export interface Service {
  answer(request: Body, caller: string): Body;
}

/** `undefined` for a key that does not exist. */
type Stored = Plain | undefined;

const SERVICES: Readonly<Record<ServiceName, (env: NodeEnv) => Service>> = {
  "lin-kv": () => new LinearizableStore(),
  "seq-kv": ({ random }) => new SequentialStore(random),
  "lww-kv": ({ random, clock }) => new LastWriteWinsStore(random, () => clock.monotonic()),
  "lin-tso": () => new TimestampOracle(),
};

export function createService(name: ServiceName): Program {
  return {
    name,
    start(env) {
      const service = SERVICES[name](env);
      // A request that the network repeats takes effect once, or no store could be linearizable.
      const received = new WeakSet<Message>();
      env.transport.subscribe((from, message) => {
        if (received.has(message)) return;
        received.add(message);
        const { src, body } = toEnvelope(from, message);
        const answer = { ...service.answer(body, src), in_reply_to: body["msg_id"] ?? null };
        env.transport.send(src, toMessage(name, { src: name, body: answer }));
      });
      return {};
    },
  };
}

function refuse(code: number, text: string): Body {
  return { type: "error", code, text };
}

function keyOf(request: Body): string {
  return toCanonicalText(request["key"] ?? null);
}

function areEqual(first: Stored, second: Stored): boolean {
  return first === undefined || second === undefined
    ? first === second
    : toCanonicalText(first) === toCanonicalText(second);
}

/** Applies a request to the value of its key. A missing field counts as null, since Go's library omits empty ones. */
function apply(request: Body, stored: Stored): { readonly answer: Body; readonly written?: Plain } {
  const { type = null, value = null, from = null, to = null } = request;
  const missing = { answer: refuse(ERRORS.keyDoesNotExist, "key does not exist") };
  switch (type) {
    case "read":
      return stored === undefined ? missing : { answer: { type: "read_ok", value: stored } };
    case "write":
      return { answer: { type: "write_ok" }, written: value };
    case "cas":
      if (stored === undefined && request["create_if_not_exists"] !== true) return missing;
      if (stored === undefined || areEqual(stored, from)) return { answer: { type: "cas_ok" }, written: to };
      return { answer: refuse(ERRORS.preconditionFailed, `current value ${quote(stored)} is not ${quote(from)}`) };
    default:
      return { answer: refuse(ERRORS.notSupported, `the type ${quote(type)} is not read, write or cas`) };
  }
}

export class LinearizableStore implements Service {
  readonly #values = new Map<string, Plain>();

  answer(request: Body): Body {
    const key = keyOf(request);
    const { answer, written } = apply(request, this.#values.get(key));
    if (written !== undefined) this.#values.set(key, written);
    return answer;
  }
}

/** A caller sees one of so many past states, as in Maelstrom. So one that keeps reading soon sees the present. */
const PAST_STATES = 32;

/** A request that changes nothing acts on any state since the last one that its caller saw. That includes a write of the same value. */
export class SequentialStore implements Service {
  readonly #random: Random;
  readonly #values = new Map<string, Plain>();
  /** The latest changes, the oldest first. */
  readonly #changes: { readonly key: string; readonly before: Stored }[] = [];
  /** A state is named by the number of changes before it. */
  #present = 0;
  readonly #seenByCaller = new Map<string, number>();

  constructor(random: Random) {
    this.#random = random;
  }

  answer(request: Body, caller: string): Body {
    const key = keyOf(request);
    const oldest = this.#present - this.#changes.length;
    const state = this.#random.integer(Math.max(oldest, this.#seenByCaller.get(caller) ?? 0), this.#present);
    const nextChange = this.#changes.slice(state - oldest).find((change) => change.key === key);
    const past = nextChange === undefined ? this.#values.get(key) : nextChange.before;
    const inPast = apply(request, past);
    if (inPast.written === undefined || areEqual(inPast.written, past)) {
      this.#seenByCaller.set(caller, state);
      return inPast.answer;
    }
    const { answer, written } = apply(request, this.#values.get(key));
    if (written !== undefined) this.#change(key, written);
    this.#seenByCaller.set(caller, this.#present);
    return answer;
  }

  #change(key: string, value: Plain): void {
    this.#changes.push({ key, before: this.#values.get(key) });
    if (this.#changes.length > PAST_STATES) this.#changes.shift();
    this.#values.set(key, value);
    this.#present++;
  }
}

const REPLICAS = 5;
/** The most by which the clock of a replica is wrong, and the longest time until gossip brings it a write. */
const SKEW_MS = 20;
const GOSSIP_MS = 100;

interface Version {
  readonly value: Plain;
  readonly timestamp: number;
  /** The time from which each replica has it. */
  readonly arrivalsMs: readonly number[];
}

/** A random replica answers each request by itself. Of the writes that have reached it, the one with the highest timestamp counts. */
export class LastWriteWinsStore implements Service {
  readonly #random: Random;
  readonly #readClock: () => number;
  readonly #skewsMs: readonly number[];
  /** For each key, the writes that some replica may still return, in the order of their timestamps. */
  readonly #versions = new Map<string, Version[]>();

  constructor(random: Random, readClock: () => number) {
    this.#random = random;
    this.#readClock = readClock;
    this.#skewsMs = Array.from({ length: REPLICAS }, () => random.integer(-SKEW_MS, SKEW_MS));
  }

  answer(request: Body): Body {
    const key = keyOf(request);
    const nowMs = this.#readClock();
    const replica = this.#random.integer(0, REPLICAS - 1);
    const versions = this.#versions.get(key) ?? [];
    const visible = versions.findLast(({ arrivalsMs }) => (arrivalsMs[replica] as number) <= nowMs);
    const { answer, written } = apply(request, visible?.value);
    if (written === undefined) return answer;
    const arrivalsMs = this.#skewsMs.map(
      (_, other) => nowMs + (other === replica ? 0 : this.#random.integer(1, GOSSIP_MS)),
    );
    versions.push({ value: written, timestamp: nowMs + (this.#skewsMs[replica] as number), arrivalsMs });
    versions.sort((a, b) => a.timestamp - b.timestamp);
    const lastEverywhere = versions.findLastIndex((version) => Math.max(...version.arrivalsMs) <= nowMs);
    this.#versions.set(key, versions.slice(Math.max(0, lastEverywhere)));
    return answer;
  }
}

export class TimestampOracle implements Service {
  #next = 0;

  answer({ type = null }: Body): Body {
    if (type !== "ts") return refuse(ERRORS.notSupported, `the type ${quote(type)} is not ts`);
    return { type: "ts_ok", ts: this.#next++ };
  }
}
