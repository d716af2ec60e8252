import type { SimWorld } from "../../sim/world.ts";
import type { FaultRun } from "../../sim/faults/schedule.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { isCleanExit, isOwnEnd, isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import type { Warning } from "../../results/warning-kinds.ts";

/** A process that ran so long has recovered, as for Docker's supervisor. */
export const STABLE: Micros = 10_000_000;
/** The wait before a restart doubles from this time up to `DELAY_MAX`, as Docker's does. */
const DELAY_FIRST: Micros = 100_000;
/** The restarts that a node has left once the run limits them. */
const LAST_RESTARTS = 2;
const DELAY_MAX: Micros = 60_000_000;

export type RestartPolicy = "on-failure" | "always" | "and-report";

export interface RestartPlan {
  readonly restarts: ReadonlyMap<string, RestartPolicy>;
  /** The nodes whose restarts have a limit. */
  readonly maxRestarts: ReadonlyMap<string, number>;
}

interface Supervised {
  readonly policy: RestartPolicy;
  readonly maxRestarts: number;
  delay: Micros;
  startedAt: Micros;
  /** Its restarts since another than the supervisor has started it. */
  restarts: number;
  isRestarting: boolean;
  isGivenUp: boolean;
}

/** Starts a process again that ended by itself. The delay is Docker's: 100 ms, doubled up to 1 min, reset after 10 s of running. */
export class Supervisor implements TraceListener {
  readonly triggers: readonly string[];
  readonly #cluster: SimWorld;
  readonly #restartsLeft = new Map<string, number>();
  readonly #faults: () => Pick<FaultRun, "keepsDown">;
  readonly #nodes: Map<string, Supervised>;

  constructor(
    cluster: SimWorld,
    { restarts: policies, maxRestarts }: RestartPlan,
    faults: () => Pick<FaultRun, "keepsDown">,
  ) {
    this.#cluster = cluster;
    this.#faults = faults;
    const state = { delay: 0, startedAt: 0, restarts: 0, isRestarting: false, isGivenUp: false };
    this.#nodes = new Map(
      [...policies].map(([id, policy]) => [id, { policy, maxRestarts: maxRestarts.get(id) ?? Infinity, ...state }]),
    );
    this.triggers = policies.size === 0 ? [] : ["state:process"];
  }

  supervises(id: string): boolean {
    return this.#nodes.get(id)?.isGivenUp === false;
  }

  /** One warning for each node that is down because it has reached its limit of restarts. */
  warnOfGivenUp(): Warning[] {
    return [...this.#nodes]
      .filter(([, { isGivenUp }]) => isGivenUp)
      .map(([id, { maxRestarts }]) => ({
        kind: "restart-loop",
        text: `${id} stayed down, because it reached its restart limit of ${maxRestarts}.`,
        nodes: [id],
      }));
  }

  /** From now on, a node whose crashes are reported is started only a few more times. */
  limitRestarts(id: string): void {
    if (this.#nodes.get(id)?.policy === "and-report") this.#restartsLeft.set(id, LAST_RESTARTS);
  }

  on(record: TraceRecord): void {
    const own = this.#nodes.get(record.node);
    if (own === undefined || !isProcessRecord(record)) return;
    if (isStart(record)) {
      own.startedAt = record.time;
      own.restarts = own.isRestarting ? own.restarts + 1 : 0;
      own.isRestarting = false;
      own.isGivenUp = false;
    }
    if (!isOwnEnd(record) || (own.policy !== "always" && isCleanExit(record))) return;
    own.isGivenUp = own.restarts >= own.maxRestarts;
    if (own.isGivenUp) return;
    const left = this.#restartsLeft.get(record.node);
    if (left === 0) return;
    if (left !== undefined) this.#restartsLeft.set(record.node, left - 1);
    own.delay =
      record.time - own.startedAt >= STABLE ? DELAY_FIRST : Math.min(DELAY_MAX, Math.max(DELAY_FIRST, 2 * own.delay));
    const node = this.#cluster.node(record.node);
    const { incarnation } = node;
    const attempt = (): void => {
      if (node.incarnation !== incarnation || node.standing !== "member") return;
      this.#cluster.trace.cause = record.id;
      if (this.#faults().keepsDown(node.id)) this.#cluster.at(this.#cluster.kernel.now + DELAY_FIRST, attempt);
      else {
        own.isRestarting = true;
        this.#cluster.restart(node.id);
      }
    };
    this.#cluster.at(record.time + own.delay, attempt);
  }
}
