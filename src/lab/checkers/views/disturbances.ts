import type { Disturbance } from "../../../trace/disturbance.ts";
import type { FaultRecord, Micros } from "../../../trace/record.ts";
import { textOf, configEntry } from "./fields.ts";
import type { FaultFacts, RunFacts } from "../facts.ts";

/** Tolerated delay of messages where no program has a heartbeat. */
const HEARTBEAT_MS = 50;
/** Loss that bounds on time allow for, in parts per million. */
const MILD_LOSS_PPM = 20_000;
/** The longest delay of a service's answers that does not count as a disturbance. It is far below the timeout of a call. */
export const MILD_ANSWER_DELAY: Micros = 500_000;

/** Effect of a starting fault on rules about time. */
export interface Disturbed {
  readonly whom: "nobody" | "everybody" | "nodes";
  readonly nodes: readonly string[];
  /** Its nodes do what is due, and later than it is due. */
  readonly isSlow: boolean;
}

/** The faults of a run, and the delay of messages that bounds on time allow for. */
export interface Tolerance {
  readonly faults: readonly FaultFacts[];
  readonly heartbeat: Micros;
}

/** The shortest heartbeat interval of any node, or else a usual one. */
export function findHeartbeat({ nodes }: RunFacts): Micros {
  const intervals = nodes
    .map(({ config }) => configEntry(config, "heartbeatMs"))
    .filter((ms) => typeof ms === "number");
  return 1_000 * (intervals.length === 0 ? HEARTBEAT_MS : Math.min(...intervals));
}

/** Returns the nodes for which a fault suspends the time limits of rules. An unknown fault disturbs the nodes that it names. */
export function disturbedBy(start: FaultRecord, { faults, heartbeat }: Tolerance): Disturbed {
  const nodes = (JSON.parse(textOf(start.fields["groups"]) || "[]") as string[][]).flat();
  const disturbance = faults.find(({ id }) => id === start.fault)?.disturbs ?? { whom: "its-nodes" };
  const isSlow = disturbance.slowsNodes === true;
  if (disturbance.whom === "nobody" || isMild(disturbance, heartbeat)) return { whom: "nobody", nodes, isSlow };
  return { whom: disturbance.whom === "everybody" || nodes.length === 0 ? "everybody" : "nodes", nodes, isSlow };
}

/** Tracks when each fault had its first effect. Only from then on does it suspend a rule's time limit. */
export class Onsets {
  readonly #tolerance: Tolerance;
  readonly #idle = new Map<string, FaultRecord>();

  constructor(tolerance: Tolerance) {
    this.#tolerance = tolerance;
  }

  /** @returns the disturbance that begins with this record. */
  on(record: FaultRecord): Disturbed | undefined {
    const start = this.#idle.get(record.fault);
    if (record.phase === "start") this.#idle.set(record.fault, record);
    else this.#idle.delete(record.fault);
    return record.phase === "touch" && start !== undefined ? disturbedBy(start, this.#tolerance) : undefined;
  }
}

/**
 * True if a fault stays within the tolerance of rules about time: a delay up to the shortest heartbeat interval, and
 * little loss.
 */
function isMild({ messagesLateBy, answersLateBy, lostPpm }: Disturbance, heartbeat: Micros): boolean {
  const parts = [
    ...(messagesLateBy === undefined ? [] : [messagesLateBy <= heartbeat]),
    ...(answersLateBy === undefined ? [] : [answersLateBy <= MILD_ANSWER_DELAY]),
    ...(lostPpm === undefined ? [] : [lostPpm <= MILD_LOSS_PPM]),
  ];
  return parts.length > 0 && parts.every(Boolean);
}
