// A program that carries Raft's messages itself, such as over HTTP, needs time after an outage until its connections work again.
import type { FaultFacts } from "../../../../lab/checkers/facts.ts";
import { NodeWorld } from "../../../../lab/checkers/views/node-world.ts";
import type { FaultRecord, Micros, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { Backoff, isOutage } from "../../lock/quiet-links.ts";
import type { Instance } from "./instances.ts";

/** Stands for the time that the program's own connections need to recover. No limit on time applies while it lasts. */
export const RECONNECTING: FaultFacts = {
  id: "(reconnecting)",
  kind: "reconnecting",
  spec: {},
  disturbs: { whom: "everybody" },
};

/**
 * Marks the fault {@link RECONNECTING} wherever the members' connections may not work although their processes and links do. That is
 * after each outage, until they have had time to recover, and during an outage of another node, which may relay their messages.
 */
export class Reconnects {
  /** Start of the reconnection that still lasts. */
  since: Micros | undefined;
  readonly #world: NodeWorld;
  readonly #members: readonly string[];
  readonly #contacts: readonly string[];
  readonly #backoff = new Backoff();
  /** The outages that the members' own processes and links do not show. */
  readonly #hidden = new Set<string>();

  /** @param contacts  The members, and all nodes that they are in contact with. Outages of other nodes do not count. */
  constructor({ run, members }: Instance, contacts: readonly string[]) {
    this.#world = new NodeWorld(run);
    this.#members = [...members];
    this.#contacts = contacts;
  }

  /** Follows a record, and returns the marks that go before it. */
  listMarks(record: TraceRecord): FaultRecord[] {
    const { time } = record;
    const marks: FaultRecord[] = [];
    if (this.since !== undefined && this.#isRecovered(time)) {
      marks.push(createMark("stop", this.#backoff.lastRetry));
      this.since = undefined;
    }
    if (record.kind === "fault") {
      this.#world.on(record);
      this.#note("fault", { isActive: !this.#world.isCalmAt(this.#contacts), isHidden: true }, time);
    } else if (record.kind === "state" && isAmong(record, this.#contacts)) {
      const outage = { isActive: isOutage(record), isHidden: !isAmong(record, this.#members) };
      this.#note(`${record.node} ${record.key}`, outage, time);
    }
    if (this.since === undefined && !this.#isRecovered(time)) {
      marks.push(createMark("start", time), createMark("touch", time));
      this.since = time;
    }
    return marks;
  }

  #isRecovered(time: Micros): boolean {
    return this.#hidden.size === 0 && this.#backoff.lastRetry <= time;
  }

  #note(cause: string, { isActive, isHidden }: { isActive: boolean; isHidden: boolean }, time: Micros): void {
    this.#backoff.set(cause, isActive, time);
    if (isActive && isHidden) this.#hidden.add(cause);
    else this.#hidden.delete(cause);
  }
}

/** True for the state of a process of these nodes, or of a link between two of them. */
function isAmong({ node, key, origin }: StateRecord, nodes: readonly string[]): boolean {
  if (origin !== "world" || !nodes.includes(node)) return false;
  return key === "process" || (key.startsWith("link>") && nodes.includes(key.slice("link>".length)));
}

function createMark(phase: FaultRecord["phase"], time: Micros): FaultRecord {
  return { kind: "fault", phase, fault: RECONNECTING.id, fields: {}, id: -1, time, node: "", cause: -1 };
}
