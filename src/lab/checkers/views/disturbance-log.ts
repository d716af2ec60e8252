import type { TraceListener } from "../../../trace/listeners.ts";
import { isStart } from "../../../trace/process-ends.ts";
import type { FaultRecord, Micros, PointRecord, StateRecord, TraceRecord } from "../../../trace/record.ts";
import type { DisturbanceKind, DisturbanceSpan } from "../../../results/verdict.ts";
import { listWords } from "../../../text/words.ts";
import type { RunFacts } from "../facts.ts";
import { ClockRates } from "./clock-rates.ts";
import { findHeartbeat, Onsets } from "./disturbances.ts";
import { textOf } from "./fields.ts";
import { defineView } from "./views.ts";
import { MEMBERSHIP } from "../../../topology/membership.ts";

type Place = Pick<TraceRecord, "node" | "time">;
type Entry = { -readonly [Key in keyof DisturbanceSpan]: DisturbanceSpan[Key] };

/** Asks for a disturbance of one of these kinds, on one of these nodes, in this closed interval. */
export interface DisturbanceQuery {
  readonly kinds: readonly DisturbanceKind[];
  readonly nodes: readonly string[];
  readonly from: Micros;
  readonly until: Micros;
  readonly canCause?: ((disturbance: DisturbanceSpan) => boolean) | undefined;
}

/** A fault between its start and its stop. */
interface ActiveFault {
  readonly id: string;
  readonly family: string | undefined;
  readonly nodes: readonly string[];
  /** The disturbances that end with it. */
  readonly entries: Entry[];
}

const STANDSTILL_PPM = -1_000_000;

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
    `state:${MEMBERSHIP}`,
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

  /** The latest disturbance that fits a query. */
  find(query: DisturbanceQuery): DisturbanceSpan | undefined {
    return this.#entries.findLast((entry) => {
      const { kind, nodes, from, until = Infinity } = entry;
      if (from > query.until || until < query.from || !query.kinds.includes(kind)) return false;
      const isOnNode = nodes.length === 0 || nodes.some((node) => query.nodes.includes(node));
      return isOnNode && (query.canCause?.(entry) ?? true);
    });
  }

  /** The most that any one clock has jumped forward in all, from a time on. */
  sumForwardJumps(since: Micros): Micros {
    const sums = new Map<string | undefined, Micros>();
    for (const { kind, nodes, from, jumpUs = 0 } of this.#entries)
      if (kind === "clock-step" && from >= since && jumpUs > 0) sums.set(nodes[0], (sums.get(nodes[0]) ?? 0) + jumpUs);
    return Math.max(0, ...sums.values());
  }

  /** The disturbance of the kind `fault` of the latest start of this fault; `undefined` unless it has had an effect. */
  findFault(id: string): DisturbanceSpan | undefined {
    return this.#entries.findLast(({ kind, fault }) => kind === "fault" && fault === id);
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
    else if (record.key === MEMBERSHIP) this.#onMembership(record);
    else this.#onProcess(record);
  }

  #onFault(record: FaultRecord): void {
    const { fault: id, phase, time, fields } = record;
    const onset = this.#onsets.on(record);
    const facts = this.#run.faults.find((fault) => fault.id === id);
    const name = `a fault (${facts?.kind ?? id})`;
    if (phase === "start") {
      const nodes = [...new Set((JSON.parse(textOf(fields["groups"]) || "[]") as string[][]).flat())];
      const started = { id, family: facts?.family, nodes, entries: [] };
      this.#faults.push(started);
      if (facts?.family === "disks")
        this.#beginForFault(started, {
          kind: "disk-fault",
          nodes,
          from: time,
          what: `${name} was on the disk of ${nameNodes(nodes)}`,
        });
      // An empty disk loses no file, so no other record shows its wipe.
      if (fields["kind"] === "wipe") for (const node of nodes) this.#onWipe({ node, time });
      return;
    }
    const fault = this.#faults.findLast((active) => active.id === id);
    if (fault === undefined) return;
    if (phase === "stop") {
      for (const entry of fault.entries) entry.until = time;
      this.#faults = this.#faults.filter((active) => active !== fault);
      this.#stopped = { fault, time };
    } else if (onset !== undefined) {
      const { nodes } = fault;
      this.#beginForFault(fault, { kind: "fault", nodes, from: time, what: `${name} acted on ${nameNodes(nodes)}` });
      if (onset.whom === "nobody") return;
      const late = onset.whom === "everybody" ? [] : nodes;
      this.#beginForFault(fault, {
        kind: "delay",
        nodes: late,
        from: time,
        what: `${name} delayed ${nameNodes(late)}`,
      });
    }
  }

  /** Begins a disturbance that ends with its fault. */
  #beginForFault(fault: ActiveFault, disturbance: DisturbanceSpan): void {
    const entry = { ...disturbance, fault: fault.id };
    this.#entries.push(entry);
    fault.entries.push(entry);
  }

  #onProcess(record: StateRecord): void {
    const { node, value, time } = record;
    if (value === "paused") {
      this.#begin(record, { kind: "pause", what: `${node} was paused` }, "processes");
      if (record.fields["reason"] !== "suspend") return;
      const facts = {
        kind: "clock-rate",
        what: `the monotonic clock of ${node} stood still`,
        ppm: STANDSTILL_PPM,
      } as const;
      const entry: Entry = { ...facts, nodes: [node], from: time };
      const fault = this.#findCause(record, "processes");
      if (fault !== undefined) this.#beginForFault(fault, entry);
      return;
    }
    this.#end("pause", node, time);
    if (isStart(record)) this.#end("process-end", node, time);
    else if (value === "down") this.#begin(record, { kind: "process-end", what: `${node} was down` }, "processes");
  }

  #onMembership(record: StateRecord): void {
    const { node, value, time } = record;
    if (value === "member") this.#end("removal", node, time);
    else if (!this.#isOpen("removal", node))
      this.#begin(record, { kind: "removal", what: `${node} was not a member` }, undefined);
  }

  #onClock(record: StateRecord): void {
    const { node, time, fields } = record;
    const oldPpm = this.#rates.ppm(node);
    const oldWall = this.#rates.wall(node, time);
    const isStepped = this.#rates.change(record);
    const jumpUs = this.#rates.wall(node, time) - oldWall;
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
      { kind: "clock-step", what: `the clock of ${node} ${isFrozen ? "froze" : "jumped"}`, jumpUs },
      "clocks",
    );
    if (!isFrozen) this.#end("clock-step", node, time);
  }

  #onDisk(record: PointRecord): void {
    const { name, node, fields } = record;
    if (name === "disk.lost") {
      if (fields["what"] === "wipe") this.#onWipe(record);
      return;
    }
    const code = textOf(fields["code"]);
    if (name === "disk.error") this.#onDiskError(record, code);
    // A failed sync gives up writes that the program takes for done.
    const isDamage = name !== "disk.error" || (fields["operation"] === "sync" && code === "DISK_IO");
    if (isDamage && !this.#isOpen("disk-damage", node))
      this.#begin(record, { kind: "disk-damage", what: `the disk of ${node} lost or changed data` }, "disks");
  }

  /** A wipe has one record for each file. */
  #onWipe(place: Place): void {
    const { node, time } = place;
    if (this.#latest.get(`wipe ${node}`)?.from === time) return;
    this.#end("disk-damage", node, time);
    this.#begin(place, { kind: "wipe", what: `the disk of ${node} was wiped` }, undefined).until = time;
  }

  /** It lasts from the first failed call to the end of its fault. A disk that fills up without a fault has one for each call. */
  #onDiskError(record: PointRecord, code: string): void {
    const { node, time } = record;
    const how = DISK_ERRORS[code];
    const what = `the disk of ${node} ${how}`;
    if (how === undefined) return;
    const latest = this.#latest.get(`disk-error ${node}`);
    if (latest?.what === what && (latest.until ?? time) === time) return;
    const fault = this.#findCause(record, "disks");
    if (fault === undefined && latest?.what === what && latest.fault === undefined) {
      latest.until = time;
      return;
    }
    const entry = this.#begin(record, { kind: "disk-error", what }, "disks");
    if (fault !== undefined && this.#faults.includes(fault)) fault.entries.push(entry);
    else entry.until = time;
  }

  /** @param family  Of the faults that can cause it; `undefined` for any. */
  #begin(record: Place, facts: Pick<Entry, "kind" | "what" | "ppm" | "jumpUs">, family: string | undefined): Entry {
    const fault = this.#findCause(record, family);
    const entry: Entry = { ...facts, nodes: [record.node], from: record.time, ...(fault && { fault: fault.id }) };
    this.#entries.push(entry);
    this.#latest.set(`${facts.kind} ${record.node}`, entry);
    return entry;
  }

  #findCause({ node, time }: Place, family: string | undefined): ActiveFault | undefined {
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

function nameNodes(nodes: readonly string[]): string {
  return nodes.length === 0 ? "all nodes" : listWords(nodes);
}

/** A view for rules: which faults have affected which nodes, and when. Read it with `context.views.of`. */
export const disturbanceLog = defineView(({ run }) => new DisturbanceLog(run));
