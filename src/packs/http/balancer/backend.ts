// One server behind the balancer: its health as the balancer knows it, and the kept connections to it.
import type { NodeEnv, NodeId } from "../../../ports/node.ts";
import { SocketReader } from "../../../ports/socket-reader.ts";
import { ClientConnection } from "../client-connection.ts";
import { formatHead, openTcp } from "../wire.ts";
import { BALANCER_DEFAULTS, IDLE_POINT, type BalancerConfig } from "./config.ts";

const CHECK_TIMEOUT_MS = 3_000;
/** Interval of the checks while a stack starts, so that the balancer does not delay it. */
const STARTUP_INTERVAL_MS = 100;
const STARTUP_MS = 10_000;
/** Idle time of a kept connection without the setting `idle`; below the 5 s after which Node.js closes it. */
const IDLE_MS_MAX = BALANCER_DEFAULTS.idleMs;

export class Backend {
  readonly id: NodeId;
  /** True while it receives requests. */
  isUp = false;
  readonly #env: NodeEnv;
  readonly #config: BalancerConfig;
  readonly #port: number;
  readonly #onUp: () => void;
  readonly #idle: ClientConnection[] = [];
  readonly #startedAtMs: number;
  readonly #nextCheck;
  readonly #checkTimeout;
  #check: { close(): void } | undefined;
  /** Result of the last check: empty if it passed, and `undefined` before the first. */
  #problem: string | undefined;
  #wasEverUp = false;
  #hasWarned = false;
  #isClosed = false;

  constructor(env: NodeEnv, config: BalancerConfig, { id, port }: { id: NodeId; port: number }, onUp: () => void) {
    this.id = id;
    this.#env = env;
    this.#config = config;
    this.#port = port;
    this.#onUp = onUp;
    this.#startedAtMs = env.clock.monotonic();
    this.#nextCheck = env.timers.create("health check", () => this.#startCheck());
    this.#checkTimeout = env.timers.create("health check timeout", () => this.#endCheck("no answer"));
    this.#nextCheck.arm(0);
  }

  /** Returns a kept connection, if one is usable. */
  takeIdle(): ClientConnection | undefined {
    for (let connection = this.#idle.pop(); connection !== undefined; connection = this.#idle.pop()) {
      if (this.#isUsable(connection)) return connection;
      connection.close();
    }
    return undefined;
  }

  connect(): ClientConnection | undefined {
    const socket = openTcp(this.#env).connect(this.id, this.#port);
    return typeof socket === "string" ? undefined : new ClientConnection(this.#env, socket);
  }

  release(connection: ClientConnection): void {
    const { idleMs = 0 } = this.#config;
    const { serverIdleMs } = connection;
    // A server announces whole seconds, and Node.js 22 and later close a second after that time.
    if (serverIdleMs + 1_000 <= idleMs && !this.#hasWarned) {
      this.#hasWarned = true;
      this.#env.observer.point(IDLE_POINT, { idleMs, serverIdleMs });
    }
    if (this.isUp && this.#isUsable(connection)) this.#idle.push(connection);
    else connection.close();
  }

  /** Forgets the server. Requests that are under way go on. */
  close(): void {
    this.#isClosed = true;
    this.isUp = false;
    this.#check?.close();
    this.#checkTimeout.cancel();
    this.#nextCheck.cancel();
    for (const connection of this.#idle.splice(0)) connection.close();
    this.#env.observer.state(`backend>${this.id}`, "removed");
  }

  #isUsable(connection: ClientConnection): boolean {
    const { idleMs } = this.#config;
    const isYoung = this.#env.clock.monotonic() - connection.usedAtMs < (idleMs ?? IDLE_MS_MAX);
    return isYoung && (idleMs === undefined ? connection.isReusable : connection.isOpen);
  }

  #startCheck(): void {
    const { health } = this.#config;
    const socket = openTcp(this.#env).connect(this.id, this.#port);
    if (typeof socket === "string") return this.#endCheck(socket);
    this.#checkTimeout.arm(CHECK_TIMEOUT_MS);
    if (health === undefined) {
      this.#check = socket;
      new SocketReader(socket, { onConnect: () => this.#endCheck(""), onFailure: (errno) => this.#endCheck(errno) });
      return;
    }
    const connection = (this.#check = new ClientConnection(this.#env, socket));
    const head = formatHead(`GET ${health} HTTP/1.1`, [
      ["host", `${this.id}:${this.#port}`],
      ["user-agent", "faultline-health-check"],
      ["connection", "close"],
    ]);
    let status = 0;
    connection.send("GET", head, {
      onHead: (response) => (status = response.status),
      onBody: () => undefined,
      onEnd: () => this.#endCheck(status < 400 ? "" : `GET ${health} got ${status}`),
      onError: ({ error }) => this.#endCheck(error),
    });
  }

  #endCheck(problem: string): void {
    const { timers, clock, observer } = this.#env;
    const { intervalMs = BALANCER_DEFAULTS.intervalMs, delayMs = BALANCER_DEFAULTS.delayMs } = this.#config;
    this.#check?.close();
    this.#checkTimeout.cancel();
    const before = this.#problem;
    this.#problem = problem;
    // If no server ever passes, these lines are the message.
    if (!this.#wasEverUp && problem !== "" && problem !== before)
      observer.point("stdout", { text: `${this.id}:${this.#port} fails its health check: ${problem}` });
    if (!this.#wasEverUp) this.#route(problem);
    else if ((problem === "") !== (before === "")) timers.create("routing", () => this.#route(problem)).arm(delayMs);
    const isStarting = !this.#wasEverUp && clock.monotonic() - this.#startedAtMs < STARTUP_MS;
    this.#nextCheck.arm(isStarting ? Math.min(intervalMs, STARTUP_INTERVAL_MS) : intervalMs);
  }

  #route(problem: string): void {
    if (this.#isClosed) return;
    this.isUp = problem === "";
    this.#wasEverUp ||= this.isUp;
    this.#env.observer.state(`backend>${this.id}`, this.isUp ? "up" : "down", { problem });
    if (this.isUp) this.#onUp();
    else for (const connection of this.#idle.splice(0)) connection.close();
  }
}
