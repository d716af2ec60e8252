// What a script can do. `script-run.ts` says how it takes turns with the simulation.
import type { UntimedFault } from "../../catalog/define-scenario.ts";
import type { AtCall } from "../../sim/faults/trigger.ts";

/** A simulated time with its unit, such as `"250ms"` or `"1.5s"`. */
export type Duration = "100ms" | "500ms" | "1s" | "2s" | "5s" | "10s" | (`${number}${Unit}` & {});
type Unit = "us" | "ms" | "s" | "m" | "min" | "h";

/** Any text, but editors still offer the known ones. */
type Or<Known extends string> = Known | (string & {});
type Role = "leader" | "followers" | "any-follower" | "minority" | "majority" | "all" | "rest";
/** A node, a group or a role, or a list of them. */
type Targets<Node extends string> = Or<Node | Role> | readonly Or<Node | Role>[];

type SplitBrainState = "healthy" | "split_brain_detected" | "resolved" | "failed";
/** The states of the machines and the components, with their values. The name of an instance follows `>`. */
interface OwnStates {
  process: "up" | "down" | "paused";
  role: "leader" | "follower" | "candidate" | "pre-candidate" | "primary" | "replica";
  lease: "valid" | "expired";
  snapshot: "installing" | "idle";
  fence: "open" | "fencing" | "fenced" | "failed";
  writable: "yes" | "no";
  quorum: "yes" | "no";
  coordinator: SplitBrainState;
  guard: SplitBrainState | "off" | "starting" | "broken";
  failover: "primary" | "replica";
  health: "healthy" | "degraded" | "unhealthy";
  shutdown: "under-way" | "ended" | "refuses-to-start";
  replica: "idle" | "asking" | "streaming" | "restoring" | "refused" | "stuck";
  halt: "none" | "asked" | "held" | "given-back";
  "lock>": "held" | "waiting" | "free";
  "breaker>": "closed" | "open" | "half-open";
}
/** A program may report any other state, and any value under one of these names. */
type StateKey = Or<keyof OwnStates>;
type FamilyOf<Key> = Key extends `${infer Family}>${string}` ? `${Family}>` : Key;
type StateValue<Key> = Or<OwnStates[FamilyOf<Key> & keyof OwnStates]>;

/** A fault that the script has started. */
export interface FaultHandle {
  /** Ends this fault. A second call does nothing. */
  heal(): void;
  /** True once it has started, which a fault with `at` does only at its call or message. */
  readonly hasStarted: boolean;
}

/** A message that has reached its receiver's machine. */
export interface SimMessage {
  readonly from: string;
  readonly to: string;
  /** Such as the `type` of a JSON message, or the event of Socket.IO. */
  readonly name: string;
  /** Its JSON, or else its text. */
  readonly body: unknown;
  /** The time of its arrival, as {@link Sim.now}. */
  readonly time: number;
}

export interface UntilOptions {
  /** Default `"10s"`. */
  readonly within?: Duration;
}

export interface FlapOptions {
  /** Length of each cut. Default `"500ms"`. */
  readonly down?: Duration;
  /** Time between two cuts. Default `"500ms"`. */
  readonly up?: Duration;
}

export interface RestartOptions {
  /** `crash` cuts the power, `kill` sends SIGKILL, and `stop` sends SIGTERM first. Default `"crash"`. */
  readonly how?: "crash" | "kill" | "stop";
  /** Time for which the node stays down. Default `"100ms"`. */
  readonly down?: Duration;
}

export interface SimRequestInit extends Pick<RequestInit, "method" | "headers" | "redirect" | "signal"> {
  readonly body?: string | URLSearchParams | ArrayBuffer | ArrayBufferView | null;
  /** Simulated time after which the request fails with a `TimeoutError`. Default `"5s"`. */
  readonly timeout?: Duration;
}

export interface CommandOptions {
  /** Variables beside those of the node. */
  readonly env?: Readonly<Record<string, string>>;
  /** Simulated time after which the command is killed. Default `"60s"`. */
  readonly timeout?: Duration;
}

/** A command that has exited. Its output has no final line break. */
export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * A running simulation, as its script sees it. Simulated time passes only while the script awaits a *step*: `sleep`, `until`,
 * `waitForLine`, `waitForMessage`, `waitForNormal`, `fetch` or `exec`. A fault takes effect at the beginning of the next step.
 */
export interface Sim<Node extends string = string> {
  readonly seed: string;
  /** Simulated milliseconds since the start. */
  readonly now: number;
  /** The names of all nodes, without clients. */
  readonly nodes: readonly Or<Node>[];

  /**
   * The running node that claims to lead with the highest term, if any.
   *
   * @param cluster  Its name, if several clusters have a leader. `{ of: "2" }` asks for the leader of a shard, by the state `role>2`.
   */
  leader(cluster?: string | { readonly of: string | number }): Or<Node> | undefined;
  /** The current value of a state, such as `role` or `fence`. A node that is down has only `process`. */
  state<Key extends StateKey>(node: Or<Node>, key: Key): StateValue<Key> | undefined;
  /** All current states of a node. */
  states(node: Or<Node>): Readonly<Record<string, string>>;
  /** The lines that a node has printed so far, to stdout and stderr, also before a restart. */
  output(node: Or<Node>): string[];
  /** The decoded messages that have arrived so far, such as those of WebSocket. @param pattern  `"client -> server edit"`; default all. */
  messages(pattern?: string): SimMessage[];

  /**
   * Gives a part of the test a name, under which the report shows it, and returns what its function returns. Calls can be nested.
   * It lets no time pass by itself, and does not change the run.
   */
  step<Value>(name: string, body: () => Value): Promise<Awaited<Value>>;

  /**
   * Waits until the stack is ready, which is the moment from which a fault with `since: ready` counts.
   *
   * @throws {ScriptError} `SCRIPT_UNTIL` after `within`, by default 2 minutes, with the node that is not ready.
   */
  ready(options?: UntilOptions): Promise<void>;
  /** Lets simulated time pass. */
  sleep(time: Duration): Promise<void>;
  /**
   * Lets time pass until the condition returns a truthy value, and returns that. It is called again whenever a state changes that
   * it has read. A condition that is asynchronous, or reads `now` or no state, is also called every 50 ms.
   *
   * @throws {ScriptError} `SCRIPT_UNTIL` after `within`, with the states that it saw last.
   */
  until<Value>(
    condition: () => Value,
    options?: UntilOptions,
  ): Promise<Exclude<Awaited<Value>, false | 0 | "" | null | undefined>>;
  /** Waits for the next line of a node or group that contains the text or matches, and returns it. @throws {ScriptError} `SCRIPT_UNTIL` */
  waitForLine(node: Or<Node>, pattern: string | RegExp, options?: UntilOptions): Promise<string>;
  /**
   * Waits until the next matching message or datagram arrives, and returns it.
   *
   * @param pattern  `[FROM ->] TO NAME`, as in `"server -> client ack"`.
   * @throws {ScriptError} `SCRIPT_UNTIL`
   */
  waitForMessage(pattern: string, options?: UntilOptions): Promise<SimMessage>;
  /**
   * Waits until the calls and messages that are regular without the faults succeed again, no write is multiplied, and the requests of
   * workloads no longer fail. That takes at least 5 s after a fault. `within` counts from the end of the faults that end by themselves; default 5 minutes.
   *
   * @throws {ScriptError} `SCRIPT_UNTIL`, with the work that has stopped, is multiplied or fails.
   */
  waitForNormal(options?: UntilOptions): Promise<void>;
  /**
   * What the faults have cost so far: `unserved` in requests of workloads, `lost` and `repeated` in units of work, and `downtime`,
   * `recovery`, `wait`, `delay` and `extra-delay` in milliseconds. A metric that was not measured is absent.
   * Await {@link waitForNormal} first, or the outage may still go on.
   */
  metrics(): Promise<
    Readonly<
      Partial<
        Record<
          "unserved" | "downtime" | "recovery" | "lost" | "repeated" | "delay" | "wait" | "extra-delay" | "overlap",
          number
        >
      >
    >
  >;
  /**
   * Sends an HTTP request from the client `script`. If the host is still starting, it first waits until the host listens.
   *
   * @throws {TypeError} if the connection fails, and a `TimeoutError` after `timeout`, as the global `fetch` does.
   */
  fetch(url: string | URL, init?: SimRequestInit): Promise<Response>;
  /**
   * Runs a command beside the program of a node with `command` or `image`. A text is run by `sh -c`.
   *
   * @throws {ScriptError} `SCRIPT_EXEC` if it does not start or does not exit. An exit code other than 0 is no error.
   */
  exec(node: Or<Node>, command: string | readonly string[], options?: CommandOptions): Promise<CommandResult>;

  /** Cuts nodes off from all other nodes. Clients still reach them, and so does {@link fetch}. */
  isolate(nodes: Targets<Node>): FaultHandle;
  /** Splits the network into sides. A node or client that is on no side keeps its links. One side is split from all other nodes. */
  partition(side: Targets<Node>, ...others: Targets<Node>[]): FaultHandle;
  /** Cuts nodes off again and again. */
  flap(nodes: Targets<Node>, options?: FlapOptions): FaultHandle;
  /** Cuts the power of nodes, which may lose unsynced data: the seed decides how much. Seed 1 loses all. They start again when the fault is healed. */
  crash(nodes: Targets<Node>): FaultHandle;
  /** Stops processes as SIGSTOP does. */
  pause(nodes: Targets<Node>): FaultHandle;
  /** Adds an offset, such as `"-3s"`, to wall clocks. */
  skew(nodes: Targets<Node>, offset: Duration | `${"+" | "-"}${Duration}`): FaultHandle;
  /** Takes a node down and starts it again. A node that the script has crashed is only started. */
  restart(node: Or<Node | Role>, options?: RestartOptions): void;
  /**
   * Starts any fault that a scenario can list. With `for`, it ends by itself. With `at`, it starts at a call or a message, of which
   * `nth` counts those from now on.
   */
  fault(fault: UntimedFault & { readonly at?: Omit<AtCall, "since"> }): FaultHandle;
  /** Ends all faults that the script has started. */
  heal(): void;
}
