// A *prober* is a further client that watches one node during an incident. It sends a write every 250 ms, and does not wait for the
// one before, so its answers show to a quarter of a second when that node serves.
//
// Once another node has begun to acknowledge writes, a prober also reads what was written there. A deposed leader that still serves
// then returns an old value, whether or not a client of the workload happens to ask it.
import { findUntilMs, type ClientConfig, type ProberConfig } from "../../../lab/pack/workload.ts";
import { assert } from "../../../ports/errors.ts";
import type { NodeEnv } from "../../../ports/node.ts";

const PERIOD_MS = 250;
const READ_PERIOD_MS = 1_000;
/** More than the writes that can be open at once under the default time limit of 2 s. */
const CONNECTIONS_MAX = 12;

/** One connection to the prober's node. It makes one request at a time. */
export interface ProbeConnection<Write> {
  /** @returns what it has written, if the node acknowledged that. */
  write(): Promise<Write | undefined>;
  /** Does nothing if the workload cannot read a write back. */
  read(write: Write): Promise<unknown>;
  close(): unknown;
}

/** By node, from the oldest takeover: the latest write of each node that has begun to acknowledge after a failure. */
type Takeovers = Map<string, unknown>;

const TAKEOVERS = new WeakMap<object, Map<string, Takeovers>>();

export class Prober<Write> {
  readonly #env: NodeEnv;
  readonly #config: Pick<ClientConfig, "untilMs">;
  readonly #probe: ProberConfig;
  readonly #connect: () => ProbeConnection<Write>;
  readonly #takeovers: Takeovers;
  readonly #idle: ProbeConnection<Write>[] = [];
  #busy = 0;
  #hasAcknowledged = false;
  #hasFailed = false;
  /** `Infinity` while a read is open. */
  #readAtMs = 0;

  constructor(
    env: NodeEnv,
    config: Pick<ClientConfig, "untilMs" | "firstClient" | "probe">,
    connect: () => ProbeConnection<Write>,
  ) {
    const { firstClient = "", probe } = config;
    assert(env.machine !== undefined && probe !== undefined, "a prober runs on a simulated machine, and has a node");
    const ofRun = TAKEOVERS.get(env.machine.names) ?? new Map<string, Takeovers>();
    this.#takeovers = ofRun.get(firstClient) ?? new Map<string, unknown>();
    TAKEOVERS.set(env.machine.names, ofRun.set(firstClient, this.#takeovers));
    this.#env = env;
    this.#config = config;
    this.#probe = probe;
    this.#connect = connect;
  }

  start(): void {
    const { clock, timers, observer } = this.#env;
    const { index, count } = this.#probe;
    const startMs = clock.monotonic();
    const timer = timers.create("probe", () => {
      const { fromMs, untilMs } = this.#probe.findSpan?.() ?? this.#probe;
      const nowMs = clock.monotonic() - startMs;
      const isOver = nowMs >= Math.min(untilMs, findUntilMs(this.#config));
      if (isOver && this.#busy === 0) {
        void Promise.all(this.#idle.map((own) => Promise.resolve(own.close()))).then(() =>
          observer.state("workload", "done"),
        );
        return;
      }
      timer.arm(PERIOD_MS);
      if (isOver || nowMs < fromMs) return;
      this.#use((connection) => this.#write(connection));
      this.#askOldLeader();
    });
    // The probers take turns, so a cluster in which every node serves is watched more closely.
    timer.arm(Math.floor((index * PERIOD_MS) / count));
  }

  async #write(connection: ProbeConnection<Write>): Promise<void> {
    const { node } = this.#probe;
    const write = await connection.write();
    if (write !== undefined && this.#hasFailed) this.#takeovers.delete(node);
    if (write !== undefined && (this.#hasFailed || this.#takeovers.has(node))) this.#takeovers.set(node, write);
    this.#hasAcknowledged ||= write !== undefined;
    this.#hasFailed = write === undefined;
  }

  #askOldLeader(): void {
    const { clock } = this.#env;
    const [, write] = [...this.#takeovers].findLast(([node]) => node !== this.#probe.node) ?? [];
    if (write === undefined || !this.#hasAcknowledged || clock.monotonic() < this.#readAtMs) return;
    this.#use(async (connection) => {
      const nextMs = clock.monotonic() + READ_PERIOD_MS;
      this.#readAtMs = Infinity;
      await connection.read(write as Write);
      this.#readAtMs = nextMs;
    });
  }

  #use(request: (connection: ProbeConnection<Write>) => Promise<void>): void {
    if (this.#busy >= CONNECTIONS_MAX) return;
    const connection = this.#idle.pop() ?? this.#connect();
    this.#busy++;
    void request(connection).then(() => {
      this.#busy--;
      this.#idle.push(connection);
    });
  }
}
