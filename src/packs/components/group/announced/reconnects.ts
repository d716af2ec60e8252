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
 * Adds the fault {@link RECONNECTING} wherever the members' connections may not work although their processes and links do. That is
 * after each outage, until they have had time to recover, and during an outage of another node, which may relay their messages.
 *
 * @param contacts  The members, and all nodes that they are in contact with. Outages of other nodes do not count.
 */
export function addReconnects(
  records: readonly TraceRecord[],
  { run, members }: Instance,
  contacts: readonly string[],
): TraceRecord[] {
  const world = new NodeWorld(run);
  const own = [...members];
  const backoff = new Backoff();
  const hidden = new Set<string>();
  const note = (cause: string, isActive: boolean, isOfMembers: boolean, time: Micros): void => {
    backoff.set(cause, isActive, time);
    if (isActive && !isOfMembers) hidden.add(cause);
    else hidden.delete(cause);
  };
  let isReconnecting = false;
  return records.flatMap((record) => {
    const marks: FaultRecord[] = [];
    if (isReconnecting && hidden.size === 0 && backoff.lastRetry <= record.time) {
      marks.push(createMark("stop", backoff.lastRetry));
      isReconnecting = false;
    }
    if (record.kind === "fault") {
      world.on(record);
      note("fault", !world.isCalmAt(contacts), false, record.time);
    } else if (record.kind === "state" && isAmong(record, contacts))
      note(`${record.node} ${record.key}`, isOutage(record), isAmong(record, own), record.time);
    if (!isReconnecting && (hidden.size > 0 || backoff.lastRetry > record.time)) {
      marks.push(createMark("start", record.time), createMark("touch", record.time));
      isReconnecting = true;
    }
    return [...marks, record];
  });
}

/** Start of the reconnection that still lasts at the end of these records. */
export function findOpenReconnect(records: readonly TraceRecord[]): Micros | undefined {
  const last = records.findLast((record) => record.kind === "fault" && record.fault === RECONNECTING.id);
  return last?.kind === "fault" && last.phase !== "stop" ? last.time : undefined;
}

/** True for the state of a process of these nodes, or of a link between two of them. */
function isAmong({ node, key, origin }: StateRecord, nodes: readonly string[]): boolean {
  if (origin !== "world" || !nodes.includes(node)) return false;
  return key === "process" || (key.startsWith("link>") && nodes.includes(key.slice("link>".length)));
}

function createMark(phase: FaultRecord["phase"], time: Micros): FaultRecord {
  return { kind: "fault", phase, fault: RECONNECTING.id, fields: {}, id: -1, time, node: "", cause: -1 };
}
