// A fault may depend on another one for its start, its end and its targets:
//
//   - { id: lag, kind: pause, node: any-follower, at: 2s, for: 1s }
//   - { kind: crash, nodes: [lag.peers], since: lag.stop, for: 3s }

const FAULT_ID = "[a-z][a-zA-Z0-9-]{0,63}";
export const MOMENT = new RegExp(`^(${FAULT_ID})\\.(start|stop)$`);
const REFERENCE = new RegExp(`^(${FAULT_ID})\\.(node|peers|peer)$`);

/** The start or the end of a fault. */
export interface FaultMoment {
  readonly fault: string;
  readonly phase: "start" | "stop";
}

/** The victims of a fault, all other members of their cluster, or one of those. */
export interface Reference {
  readonly fault: string;
  readonly part: "node" | "peers" | "peer";
}

/** Reads `cut.start` and `cut.stop`. */
export function parseFaultMoment(value: unknown): FaultMoment | undefined {
  const [, fault, phase] = (typeof value === "string" && MOMENT.exec(value)) || [];
  return fault === undefined ? undefined : { fault, phase: phase as FaultMoment["phase"] };
}

/** Reads `cut.node`, `cut.peers` and `cut.peer`. A node with such a name has priority. */
export function parseReference(target: string): Reference | undefined {
  const [, fault, part] = REFERENCE.exec(target) ?? [];
  return fault === undefined ? undefined : { fault, part: part as Reference["part"] };
}

/** The moment of another fault from which the times of this one count. */
export function findFollowed(fault: object): FaultMoment | undefined {
  return "since" in fault ? parseFaultMoment(fault.since) : undefined;
}
