import type { TraceListener } from "../../../trace/listeners.ts";
import { isStart } from "../../../trace/process-ends.ts";
import type { FaultRecord, Micros, PointRecord, StateRecord, TraceRecord } from "../../../trace/record.ts";
import type { DisturbanceKind, DisturbanceSpan } from "../../../trace/verdict.ts";
import { listWords } from "../../../trace/words.ts";
import type { RunFacts } from "../facts.ts";
import { ClockRates } from "./clock-rates.ts";
import { findHeartbeat, Onsets } from "./disturbances.ts";
import { textOf } from "./fields.ts";
import { defineView } from "./views.ts";

type Entry = { -readonly [Key in keyof DisturbanceSpan]: DisturbanceSpan[Key] };

/** A fault between its start and its stop. */
interface ActiveFault {
  readonly id: string;
  readonly family: string | undefined;
  readonly nodes: readonly string[];
  /** The disturbances that end with it. */
  readonly entries: Entry[];
}

const DISK_ERRORS: Readonly<Record<string, string>> = {
  DISK_FULL: "was full",
  DISK_READ_ONLY: "was read-only",
  DISK_IO: "had an I/O error",
};

/** Everything that faults have done to the nodes so far. All rules share it, so none keeps its own record of what to tolerate. */
export class DisturbanceLog implements TraceListener {
  readonly triggers = [
    "fault",
    "state:process",
    "state:clock",
    "point:disk.error",
    "point:disk.damage",
    "point:disk.rot",
    "point:disk.lost",
  ];
  readonly #run: RunFacts;
  readonly #onsets: Onsets;
  readonly #rates = new ClockRates();
  readonly #entries: Entry[] = [];
  /** The latest entry of each kind and node. */
  readonly #latest = new Map<string, Entry>();
  #faults: ActiveFault[] = [];
  /** The fault that stopped last, whose end may still change a clock at that moment. */
  #stopped: { readonly fault: ActiveFault; readonly time: Micros } | undefined;

  constructor(run: RunFacts) {
    this.#run = run;
    this.#onsets = new Onsets({ faults: run.faults, heartbeat: findHeartbeat(run) });
  }

  /** The disturbances of these kinds that touched one of the nodes in the closed interval, the latest first. */
  list(query: {
    readonly kinds: readonly DisturbanceKind[];
    readonly nodes: readonly string[];
    readonly from: Micros;
    readonly until: Micros;
  }): DisturbanceSpan[] {
    const overlaps = ({ kind, nodes, from, until = Infinity }: Entry): boolean =>
      from <= query.until &&
      until >= query.from &&
      query.kinds.includes(kind) &&
      (nodes.length === 0 || nodes.some((node) => query.nodes.includes(node)));
    return this.#entries.filter(overlaps).reverse();
  }

  /** Adds a disturbance that only the records of a pack show, such as a server's loss of its last writes. */
  add(disturbance: DisturbanceSpan): void {
    this.#entries.push(disturbance);
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") this.#onFault(record);
    else if (record.kind === "point" && record.origin === "world") this.#onDisk(record);
    else if (record.kind !== "state" || record.origin !== "world") return;
    else if (record.key === "clock") this.#onClock(record);
    else this.#onProcess(record);
  }

  #onFault(record: FaultRecord): void {
    const { fault: id, phase, time, fields } = record;
    const onset = this.#onsets.on(record);
    const facts = this.#run.faults.find((fault) => fault.id === id);
    if (phase === "start") {
      const nodes = [...new Set((JSON.parse(textOf(fields["groups"]) || "[]") as string[][]).flat())];
      this.#faults.push({ id, family: facts?.family, nodes, entries: [] });
      return;
    }
    const fault = this.#faults.findLast((active) => active.id === id);
    if (fault === undefined) return;
    if (phase === "stop") {
      for (const entry of fault.entries) entry.until = time;
      this.#faults = this.#faults.filter((active) => active !== fault);
      this.#stopped = { fault, time };
    } else if (onset !== undefined) {
      const begin = (kind: DisturbanceKind, nodes: readonly string[], verb: string): void => {
        const what = `a fault (${facts?.kind ?? id}) ${verb} ${nodes.length === 0 ? "all nodes" : listWords(nodes)}`;
        const entry = { kind, nodes, from: time, what, fault: id };
        this.#entries.push(entry);
        fault.entries.push(entry);
      };
      begin("fault", fault.nodes, "acted on");
      if (onset.whom !== "nobody") begin("delay", onset.whom === "everybody" ? [] : fault.nodes, "delayed");
    }
  }

  #onProcess(record: StateRecord): void {
    const { node, value, time } = record;
    if (value === "paused") {
      this.#begin(record, { kind: "pause", what: `${node} was paused` }, "processes");
      return;
    }
    this.#end("pause", node, time);
    if (isStart(record)) this.#end("process-end", node, time);
    else if (value === "down") this.#begin(record, { kind: "process-end", what: `${node} was down` }, "processes");
  }

  #onClock(record: StateRecord): void {
    const { node, time, fields } = record;
    const oldPpm = this.#rates.ppm(node);
    const isStepped = this.#rates.change(record);
    const ppm = this.#rates.ppm(node);
    if (ppm !== oldPpm) {
      this.#end("clock-rate", node, time);
      const what = `the clock of ${node} ran ${Math.abs(ppm) / 10_000} % ${ppm > 0 ? "fast" : "slow"}`;
      if (ppm !== 0) this.#begin(record, { kind: "clock-rate", what, ppm }, "clocks");
    }
    if (!isStepped) return;
    const isFrozen = fields["frozen"] === true;
    this.#end("clock-step", node, time);
    this.#begin(
      record,
      { kind: "clock-step", what: `the clock of ${node} ${isFrozen ? "froze" : "jumped"}` },
      "clocks",
    );
    if (!isFrozen) this.#end("clock-step", node, time);
  }

  #onDisk(record: PointRecord): void {
    const { name, node, time, fields } = record;
    if (name === "disk.lost") {
      // A wipe has one record for each file.
      if (fields["what"] !== "wipe" || this.#latest.get(`wipe ${node}`)?.from === time) return;
      this.#end("disk-damage", node, time);
      this.#begin(record, { kind: "wipe", what: `the disk of ${node} was wiped` }, undefined).until = time;
      return;
    }
    const code = textOf(fields["code"]);
    if (name === "disk.error") this.#onDiskError(record, code);
    // A failed sync gives up writes that the program takes for done.
    const isDamage = name !== "disk.error" || (fields["operation"] === "sync" && code === "DISK_IO");
    if (isDamage && !this.#isOpen("disk-damage", node))
      this.#begin(record, { kind: "disk-damage", what: `the disk of ${node} lost or changed data` }, "disks");
  }

  /** It lasts from the first failed call to the end of its fault. A disk that fills up without a fault has one for each call. */
  #onDiskError(record: PointRecord, code: string): void {
    const { node, time } = record;
    const how = DISK_ERRORS[code];
    const what = `the disk of ${node} ${how}`;
    if (how === undefined) return;
    const latest = this.#latest.get(`disk-error ${node}`);
    if (latest?.what === what && (latest.until ?? time) === time) return;
    const fault = this.#findFault(record, "disks");
    if (fault === undefined && latest?.what === what && latest.fault === undefined) {
      latest.until = time;
      return;
    }
    const entry = this.#begin(record, { kind: "disk-error", what }, "disks");
    if (fault !== undefined && this.#faults.includes(fault)) fault.entries.push(entry);
    else entry.until = time;
  }

  /** @param family  Of the faults that can cause it; `undefined` for any. */
  #begin(record: TraceRecord, facts: Pick<Entry, "kind" | "what" | "ppm">, family: string | undefined): Entry {
    const fault = this.#findFault(record, family);
    const entry: Entry = { ...facts, nodes: [record.node], from: record.time, ...(fault && { fault: fault.id }) };
    this.#entries.push(entry);
    this.#latest.set(`${facts.kind} ${record.node}`, entry);
    return entry;
  }

  #findFault({ node, time }: TraceRecord, family: string | undefined): ActiveFault | undefined {
    const candidates = this.#stopped?.time === time ? [this.#stopped.fault, ...this.#faults] : this.#faults;
    return candidates.findLast((fault) => (family ?? fault.family) === fault.family && fault.nodes.includes(node));
  }

  #isOpen(kind: DisturbanceKind, node: string): boolean {
    const entry = this.#latest.get(`${kind} ${node}`);
    return entry !== undefined && entry.until === undefined;
  }

  #end(kind: DisturbanceKind, node: string, time: Micros): void {
    const entry = this.#latest.get(`${kind} ${node}`);
    if (entry !== undefined) entry.until ??= time;
  }
}

export const disturbanceLog = defineView(({ run }) => new DisturbanceLog(run));
