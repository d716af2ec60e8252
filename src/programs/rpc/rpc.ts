import { FaultlineError } from "../../ports/errors.ts";
import { nodeId, type NodeEnv, type NodeId } from "../../ports/node.ts";
import type { Timer } from "../../ports/timers.ts";
import type { Message, Plain, Transport } from "../../ports/transport.ts";
import { RpcRefusal, type RpcReply, type RpcRequest } from "./protocol.ts";
import { ServedCalls } from "./served-calls.ts";

/** Time limits of a call. Integer ms of the caller's monotonic clock, ≥ 1. */
export interface RpcTimes {
  /** All attempts together. Default 1,000. */
  readonly timeoutMs?: number;
  /** Without an answer the request is sent again after this. Default 250. */
  readonly attemptTimeoutMs?: number;
}

export interface RpcOptions extends RpcTimes {
  /** Begins the types of its messages. Default `rpc`. A node that has several services names each. */
  readonly name?: string;
}

/**
 * Result of a call.
 *
 * `error` is the reason of an {@link RpcRefusal}, or `timeout`, `closed` (this side ended), `not-served` (the other
 * node has no such method). `definite`: the call certainly had no effect; otherwise its effect is unknown.
 */
export type RpcResult<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly error: string; readonly definite: boolean; readonly facts: Plain };

/** The methods of a service: each takes one plain value, or none, and gives one. */
export type RpcService<Service> = { readonly [Method in keyof Service]: (argument: never) => unknown };

type ArgumentOf<Method> = Method extends (...values: infer Values) => unknown
  ? Values extends [infer Argument, ...unknown[]]
    ? Argument
    : undefined
  : never;
/** Arguments after the method's name: the value, if there is one, and optional time limits. */
type Rest<Method> =
  ArgumentOf<Method> extends undefined
    ? [argument?: undefined, times?: RpcTimes]
    : [argument: ArgumentOf<Method>, times?: RpcTimes];
type ValueOf<Method> = Method extends (...values: never) => infer Value ? Awaited<Value> : never;

/** Answers a call: at once, or with a promise. It may throw an {@link RpcRefusal}; any other error ends the process, as everywhere. */
export type RpcHandlers<Service> = {
  readonly [Method in keyof Service]?: (
    argument: ArgumentOf<Service[Method]>,
    from: NodeId,
  ) => ValueOf<Service[Method]> | Promise<ValueOf<Service[Method]>>;
};

/** Calls to other nodes, and the answers to theirs. */
export interface Rpc<Service> {
  /**
   * Asks a node, again and again until it answers or the time is over. Never rejects.
   *
   * The other node handles the call once, however often it is asked, unless it restarts meanwhile.
   */
  call<Method extends keyof Service & string>(
    to: string,
    method: Method,
    ...rest: Rest<Service[Method]>
  ): Promise<RpcResult<ValueOf<Service[Method]>>>;
  /** Answers calls to these methods from now on. */
  serve(handlers: RpcHandlers<Service>): void;
  /** For the program's `stop`: calls under way end as `closed`, and nothing is answered any more. */
  close(): void;
}

/**
 * Creates an endpoint for calls between nodes, with timeouts and retries, over `env.transport` and `env.timers`. It
 * works in a scenario and under `runLive`.
 *
 * @throws {FaultlineError} `RPC_NAME` when this node has a service of that name already.
 * @example
 * interface Counter {
 *   add(amount: number): number;
 * }
 * const counter = rpc<Counter>(env);
 * counter.serve({ add: (amount) => (total += amount) });
 * const added = await counter.call("n2", "add", 1);
 * if (!added.ok && !added.definite) observer.point("unsure", {});
 */
export function rpc<Service extends RpcService<Service>>(env: NodeEnv, options: RpcOptions = {}): Rpc<Service> {
  return new RpcNode(env, options) as unknown as Rpc<Service>;
}

/** Names in use: two services of one name would take each other's answers. */
const NAMES = new WeakMap<Transport, Set<string>>();

interface Call {
  readonly to: NodeId;
  readonly request: RpcRequest;
  readonly giveUpAtMs: number;
  readonly attemptTimeoutMs: number;
  readonly timer: Timer;
  readonly resolve: (result: RpcResult<Plain>) => void;
  attempts: number;
}

type Handler = (argument: Plain, from: NodeId) => unknown;

class RpcNode {
  readonly #env: NodeEnv;
  readonly #name: string;
  readonly #times: RpcTimes;
  readonly #calls = new Map<number, Call>();
  readonly #served = new ServedCalls();
  readonly #handlers = new Map<string, Handler>();
  readonly #unsubscribe: () => void;
  /**
   * Distinguishes its calls from those of its former lives, also where a disk was wiped and incarnations begin again.
   */
  readonly #life: number;
  #count = 0;
  #isClosed = false;

  constructor(env: NodeEnv, options: RpcOptions) {
    const { name = "rpc" } = options;
    this.#env = env;
    this.#name = name;
    this.#times = options;
    this.#life = env.random.integer(0, 0x7fffffff);
    const names = NAMES.get(env.transport) ?? new Set();
    if (names.has(name))
      throw new FaultlineError(
        "RPC_NAME",
        `${env.id} has a service "${name}" already. Use that one, or give this one another name.`,
        { name },
      );
    NAMES.set(env.transport, names.add(name));
    this.#unsubscribe = env.transport.subscribe((from, message) => this.#receive(from, message));
  }

  call(to: string, method: string, argument: Plain | undefined, times: RpcTimes = {}): Promise<RpcResult<Plain>> {
    const { timeoutMs = 1_000, attemptTimeoutMs = 250 } = { ...this.#times, ...times };
    for (const [name, ms] of Object.entries({ timeoutMs, attemptTimeoutMs }))
      if (!Number.isSafeInteger(ms) || ms < 1)
        throw new RangeError(`The ${name} of "${method}" is ${String(ms)}; expected an integer of at least 1 ms.`);
    if (this.#isClosed) return Promise.resolve({ ok: false, error: "closed", definite: true, facts: {} });
    const { timers, clock } = this.#env;
    const id = ++this.#count;
    const request = { type: `${this.#name}.${method}`, life: this.#life, call: id, argument: argument ?? null };
    return new Promise((resolve) => {
      const timer = timers.create(`answer to ${request.type}`, () => this.#onSilence(id));
      const giveUpAtMs = clock.monotonic() + timeoutMs;
      const call: Call = { to: nodeId(to), request, giveUpAtMs, attemptTimeoutMs, timer, resolve, attempts: 0 };
      this.#calls.set(id, call);
      this.#send(call);
    });
  }

  serve(handlers: Readonly<Record<string, Handler | undefined>>): void {
    for (const [method, handler] of Object.entries(handlers))
      if (handler !== undefined) this.#handlers.set(`${this.#name}.${method}`, handler);
  }

  close(): void {
    this.#isClosed = true;
    this.#unsubscribe();
    NAMES.get(this.#env.transport)?.delete(this.#name);
    for (const id of [...this.#calls.keys()]) this.#end(id, { ok: false, error: "closed", definite: false, facts: {} });
  }

  #send(call: Call): void {
    const left = call.giveUpAtMs - this.#env.clock.monotonic();
    call.attempts++;
    call.timer.arm(Math.min(call.attemptTimeoutMs, left));
    this.#env.transport.send(call.to, call.request);
  }

  #onSilence(id: number): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    if (this.#env.clock.monotonic() < call.giveUpAtMs) this.#send(call);
    else this.#end(id, { ok: false, error: "timeout", definite: false, facts: {} });
  }

  #end(id: number, result: RpcResult<Plain>): void {
    const call = this.#calls.get(id);
    this.#calls.delete(id);
    call?.timer.cancel();
    call?.resolve(result);
  }

  #receive(from: NodeId, message: Message): void {
    if (!message.type.startsWith(`${this.#name}.`) || typeof message["call"] !== "number") return;
    if (message.type.endsWith(".reply")) this.#onReply(from, message as RpcReply);
    else this.#onRequest(from, message as RpcRequest);
  }

  #onReply(from: NodeId, { life, call: id, error, value }: RpcReply): void {
    const call = this.#calls.get(id);
    if (call === undefined || life !== this.#life || from !== call.to) return;
    if (error === "") this.#end(id, { ok: true, value });
    // An earlier attempt may have been handled by a process that has restarted since.
    else this.#end(id, { ok: false, error, definite: call.attempts === 1, facts: value });
  }

  #onRequest(from: NodeId, request: RpcRequest): void {
    const known = this.#served.begin(from, request);
    if (known === undefined) return;
    if (known !== "new") {
      this.#env.transport.send(from, known);
      return;
    }
    const answer = (error: string, value: unknown): void => {
      const { type, life, call } = request;
      const reply: RpcReply = { type: `${type}.reply`, life, call, error, value: (value ?? null) as Plain };
      this.#served.end(from, reply);
      if (!this.#isClosed) this.#env.transport.send(from, reply);
    };
    const refuse = (error: unknown): void => {
      if (!(error instanceof RpcRefusal)) throw error;
      answer(error.reason, error.facts);
    };
    const handler = this.#handlers.get(request.type);
    if (handler === undefined) {
      answer("not-served", {});
      return;
    }
    try {
      const value = handler(request.argument, from);
      if (isPromise(value)) void value.then((later) => answer("", later), refuse);
      else answer("", value);
    } catch (error) {
      refuse(error);
    }
  }
}

function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === "function";
}
