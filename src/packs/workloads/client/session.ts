// The user's client, opened at one node: calls its functions, and decides whether each ended `ok`, `fail` or `info`.
import type { ClientModule, OpenedConnections } from "../../../sim/client-module.ts";
import { assert } from "../../../ports/errors.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import { formatDuration } from "../../../text/units.ts";
import { shorten } from "../../../text/words.ts";
import { OK, ONLY_KEY, type Completion, type Kind, type Request } from "../kind.ts";
import { POINTS } from "../points.ts";
import { ClientError, isResponse } from "../results.ts";
import { ClientInstance, meansFailure, type Functions, type Instance } from "./functions.ts";
import { RemoteInstance } from "./remote-instance.ts";
import type { CallEnd, Waits } from "./waits.ts";

/** The start of the error of a call that got no answer. */
export const TIMED_OUT = "timeout after";
const ERROR_MAX = 200;
const CLOSE_MS = 250;
/** Least time limit of `open`, and that of `setup` and of the module's top level. */
const OPEN_MS = 3_000;
const SETUP_MS = 30_000;

export interface SessionOptions {
  readonly kind: Kind;
  readonly module: ClientModule;
  readonly waits: Waits;
  readonly timeoutMs: number;
  /** The second argument of `open`. */
  readonly context: { readonly nodes: readonly string[]; readonly client: number };
}

interface OpenClient {
  readonly node: string;
  /** False if the client has no `open`, so that the node means nothing to it. */
  readonly isAddressed: boolean;
  readonly operations: Functions;
}

export class Session {
  readonly #env: NodeEnv;
  readonly #options: SessionOptions;
  #namespace: object | undefined;
  #instance: Instance | undefined;
  #connections: OpenedConnections | undefined;
  #open: OpenClient | undefined;

  constructor(env: NodeEnv, options: SessionOptions) {
    this.#env = env;
    this.#options = options;
  }

  /** The node at which it is open, if the client takes one. */
  get node(): string | undefined {
    return this.#open?.isAddressed === true ? this.#open.node : undefined;
  }

  get hasSetup(): boolean {
    return this.#instance?.listLifecycle().has("setup") === true;
  }

  get takesKey(): boolean {
    return this.#open?.operations.get(this.#options.kind.functions[0].name)?.takesKey === true;
  }

  countParameters(name: string): number | undefined {
    return this.#open?.operations.get(name)?.parameterCount;
  }

  /**
   * Opens the client at a node, unless it is open there.
   *
   * @returns the error, if that failed.
   * @throws {ClientError} for a module that cannot work.
   */
  async open(node: string): Promise<string | undefined> {
    if (this.#open?.node === node) return undefined;
    await this.close();
    const { kind, module, waits, timeoutMs, context } = this.#options;
    const failure = await this.#load();
    if (failure !== undefined) return failure;
    const instance = module.callRemote
      ? new RemoteInstance(kind, module.callRemote)
      : new ClientInstance(kind, this.#namespace as object);
    const limitMs = Math.max(OPEN_MS, timeoutMs);
    this.#instance = instance;
    this.#connections = module.watchConnections();
    const end = await waits.call(() => instance.open(node, { ...context, nodes: [...context.nodes] }), limitMs);
    this.#connections.stop();
    if (end.type === "returned") {
      this.#open = { node, isAddressed: end.value === true, operations: instance.listOperations() };
      return undefined;
    }
    const error = describeFailure("open", end, limitMs);
    this.#env.observer.point(POINTS.notOpened, { node, error });
    await this.close();
    return error;
  }

  /** Calls the client's `setup`. @returns the error, if that failed. */
  async setUp(parameters: readonly unknown[]): Promise<string | undefined> {
    const setup = this.#instance?.listLifecycle().get("setup");
    const end = await this.#options.waits.call(() => setup?.call(...parameters), SETUP_MS);
    return end.type === "returned" ? undefined : describeFailure("setup", end, SETUP_MS);
  }

  /**
   * @param interpret  Turns the function's result into a completion.
   * @throws {ClientError} for a wrong result, or an error that only a mistake in the client's code explains.
   */
  async call(request: Request, interpret: (returned: unknown) => Completion = () => OK): Promise<Completion> {
    const { waits } = this.#options;
    const { timeoutMs = this.#options.timeoutMs } = request;
    const operation = this.#open?.operations.get(request.call);
    assert(operation !== undefined, "a generator requests only functions that the open client has");
    const key = operation.takesKey === true ? [request.key ?? ONLY_KEY] : [];
    const end = await waits.call(() => operation.call(...key, ...request.arguments), timeoutMs);
    if (end.type !== "returned") {
      const hasFailed = end.type === "threw" && meansFailure(this.#instance, end.error);
      return { outcome: hasFailed ? "fail" : "info", error: describeFailure(request.call, end, timeoutMs) };
    }
    // `fetch` does not throw for a status, which a client of one line would pass off as a success.
    if (isResponse(end.value) && !end.value.ok) return { outcome: "info", error: `status ${end.value.status}` };
    return interpret(end.value);
  }

  /** A client without a `close` that works loses the connections of its `open`, or the server would keep their locks. */
  async close(): Promise<void> {
    if (this.#instance === undefined) return;
    const { waits } = this.#options;
    const close = this.#instance.listLifecycle().get("close");
    this.#instance = undefined;
    this.#open = undefined;
    const end = close && (await waits.call(() => close.call(), CLOSE_MS));
    if (end?.type !== "returned") this.#connections?.destroy();
    await waits.sleep(1);
    if (waits.abandoned.size === 0) return;
    // A call that goes on would use the module's variables, and so send the rest of its transaction on the next connection.
    waits.abandoned.clear();
    if (this.#options.kind.keepsVariables !== true) this.#namespace = undefined;
  }

  /** The top level of a module may connect to a server, and fail like `open`. */
  async #load(): Promise<string | undefined> {
    if (this.#namespace !== undefined) return undefined;
    const end = await this.#options.waits.call(() => this.#options.module.load(), SETUP_MS);
    if (end.type !== "returned") return describeFailure("loading it", end, SETUP_MS);
    this.#namespace = end.value as object;
    return undefined;
  }
}

/** @throws {ClientError} for an error that no server can have caused. */
function describeFailure(action: string, end: Exclude<CallEnd, { type: "returned" }>, limitMs: number): string {
  if (end.type === "timed-out") return `${TIMED_OUT} ${formatDuration(limitMs * 1_000)}`;
  const text = describeError(end.error);
  const { name, code } = (end.error ?? {}) as { readonly name?: unknown; readonly code?: unknown };
  const isMissingFile = typeof code === "string" && /MODULE_NOT_FOUND$/.test(code);
  // `JSON.parse` throws a SyntaxError for a server's error page.
  const isUnparsable = name === "SyntaxError" && action === "loading it";
  if (name === "ReferenceError" || isMissingFile || isUnparsable) throw new ClientError(`${action} failed: ${text}`);
  return text;
}

/** True if the text of an error is about the connection, so that the node may not have answered at all. */
export function isConnectionError(error: string): boolean {
  return /timeout|timed ?out|ECONN|EHOSTUNREACH|EPIPE|connect|closed|hang up/i.test(error);
}

/** The first line of an error, with that of its cause: `fetch` has its reason there. */
export function describeError(error: unknown): string {
  const describeOne = (one: unknown): string => {
    const { name, message, code } = (one ?? {}) as Readonly<Record<string, unknown>>;
    const text = [message, code, one].find((part) => typeof part === "string" && part !== "") as string | undefined;
    const [line = ""] = (text ?? "an error without a message").split("\n");
    return typeof name === "string" && /^(Type|Range|Reference|Syntax)Error$/.test(name) ? `${name}: ${line}` : line;
  };
  const cause = (error as { readonly cause?: unknown } | null | undefined)?.cause;
  return shorten(cause === undefined ? describeOne(error) : `${describeOne(error)} (${describeOne(cause)})`, ERROR_MAX);
}
