// Counts how the operations of each workload ended. The rule `enough-operations` and the summary of a run read the counts.
import { readFacts } from "../../lab/checkers/history/recorded-operations.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { CompleteRecord, InvokeRecord, PointRecord, RecordId, TraceRecord } from "../../trace/record.ts";
import { POINTS } from "./points.ts";
import { isProber, type NodeFacts } from "../../lab/checkers/facts.ts";

export interface Count {
  begun: number;
  ok: number;
  /** Calls that returned, also with a refusal such as that of a compare-and-set. */
  answered: number;
  /** The first text of each error and its number, by the text without its digits. */
  readonly errors: Map<string, { readonly text: string; count: number }>;
}

export interface WorkloadCounts {
  readonly all: Count;
  /** Operations that began while a fault acted. */
  readonly duringFaults: Count;
  readonly byFunction: Map<string, Count>;
}

/** Different errors that are counted. */
const ERRORS_MAX = 100;

/** Leaves out the final reads and the probes, which show nothing about the load. */
export class Tally implements TraceListener {
  readonly triggers = ["invoke", "complete", "fault", `point:${POINTS.notOpened}`];
  readonly byModel = new Map<string, WorkloadCounts>();
  /** Operations and failures to open, by the node that was asked. */
  readonly byNode = new Map<string, Count>();
  readonly failedOpens = createCount();
  readonly #activeFaults = new Set<string>();
  readonly #open = new Map<RecordId, Count[]>();
  readonly #probers: ReadonlySet<string>;

  constructor(nodes: readonly Pick<NodeFacts, "id" | "role" | "config">[]) {
    this.#probers = new Set(nodes.filter(isProber).map(({ id }) => id));
  }

  on(record: TraceRecord): void {
    if (this.#probers.has(record.node)) return;
    if (record.kind === "invoke") this.#begin(record);
    else if (record.kind === "complete") this.#end(record);
    else if (record.kind === "point") this.#noteFailedOpen(record);
    else if (record.kind !== "fault") return;
    else if (record.phase === "start") this.#activeFaults.add(record.fault);
    else if (record.phase === "stop") this.#activeFaults.delete(record.fault);
  }

  #noteFailedOpen({ fields }: PointRecord): void {
    addError(this.failedOpens, String(fields["error"]));
    addError(findCount(this.byNode, String(fields["node"])), String(fields["error"]));
  }

  #begin(record: InvokeRecord): void {
    const isOfRegister = record.name === "read" || record.name === "write";
    const { model = isOfRegister ? "register" : undefined, node, round, isDelete } = readFacts(record);
    if (model === undefined || round !== undefined) return;
    const workload = this.byModel.get(model) ?? {
      all: createCount(),
      duringFaults: createCount(),
      byFunction: new Map<string, Count>(),
    };
    this.byModel.set(model, workload);
    const counts = [workload.all, findCount(workload.byFunction, isDelete === true ? "remove" : record.name)];
    if (this.#activeFaults.size > 0) counts.push(workload.duringFaults);
    if (node !== undefined) counts.push(findCount(this.byNode, node));
    for (const count of counts) count.begun++;
    this.#open.set(record.id, counts);
  }

  #end(record: CompleteRecord): void {
    const { error, node } = readFacts(record);
    const counts = this.#open.get(record.invoke) ?? [];
    // An HTTP client knows its node only once it has a connection.
    if (node !== undefined && counts.length > 0) {
      const atNode = findCount(this.byNode, node);
      atNode.begun++;
      counts.push(atNode);
    }
    for (const count of counts) {
      if (record.outcome === "ok") count.ok++;
      if (error === undefined) count.answered++;
      else addError(count, error);
    }
    this.#open.delete(record.invoke);
  }
}

function findCount(counts: Map<string, Count>, name: string): Count {
  const count = counts.get(name) ?? createCount();
  counts.set(name, count);
  return count;
}

function createCount(): Count {
  return { begun: 0, ok: 0, answered: 0, errors: new Map() };
}

function addError({ errors }: Count, text: string): void {
  const shape = text.replace(/\d+/g, "");
  const known = errors.get(shape);
  if (known !== undefined) known.count++;
  else if (errors.size < ERRORS_MAX) errors.set(shape, { text, count: 1 });
}

export function findCommonestError({ errors }: Count): { readonly text: string; readonly count: number } | undefined {
  return [...errors.values()].sort((a, b) => b.count - a.count)[0];
}
