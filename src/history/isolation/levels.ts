import { ISOLATION_LEVELS, type CycleKind, type IsolationLevel } from "../anomaly.ts";

/** The cycles that a level forbids. Each class includes those before it. */
const CYCLE_CLASSES = ["writes", "writes-and-reads", "snapshot", "all"] as const;
export type CycleClass = (typeof CYCLE_CLASSES)[number];

/** The order that transactions must keep besides their dependencies. Each includes those before it. */
export const TIME_ORDERS = ["none", "process", "realtime"] as const;
export type TimeOrder = (typeof TIME_ORDERS)[number];

export interface Prohibition {
  readonly cycles: CycleClass;
  readonly order: TimeOrder;
}

/**
 * Each level as the cycles that it forbids. Repeatable read is Adya's PL-2.99, which differs from serializable only in
 * predicates, and these histories have none.
 *
 * @see Adya 1999, chapter 3; Cerone & Gotsman 2016 for snapshot isolation; Daudjee & Salem 2006 for the strong levels.
 */
export const PROHIBITIONS: Readonly<Record<IsolationLevel, Prohibition>> = {
  "read-uncommitted": { cycles: "writes", order: "none" },
  "read-committed": { cycles: "writes-and-reads", order: "none" },
  "repeatable-read": { cycles: "all", order: "none" },
  "snapshot-isolation": { cycles: "snapshot", order: "none" },
  serializable: { cycles: "all", order: "none" },
  "strong-session-snapshot-isolation": { cycles: "snapshot", order: "process" },
  "strong-session-serializable": { cycles: "all", order: "process" },
  "strong-snapshot-isolation": { cycles: "snapshot", order: "realtime" },
  "strict-serializable": { cycles: "all", order: "realtime" },
};

/** The first class that includes each kind of cycle. */
export const CLASS_OF_CYCLE: Readonly<Record<CycleKind, CycleClass>> = {
  G0: "writes",
  G1c: "writes-and-reads",
  "G-single": "snapshot",
  "G-nonadjacent": "snapshot",
  "G2-item": "all",
};

/** True if `strong` forbids everything that `weak` does. */
export function includes(strong: Prohibition, weak: Prohibition): boolean {
  return (
    CYCLE_CLASSES.indexOf(strong.cycles) >= CYCLE_CLASSES.indexOf(weak.cycles) &&
    TIME_ORDERS.indexOf(strong.order) >= TIME_ORDERS.indexOf(weak.order)
  );
}

export function levelsThatForbid(cycles: CycleClass, order: TimeOrder = "none"): IsolationLevel[] {
  return ISOLATION_LEVELS.filter((level) => includes(PROHIBITIONS[level], { cycles, order }));
}
