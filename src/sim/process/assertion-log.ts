// What the programs of one world have asserted. A broken assertion becomes a record. All others are only noted, so that adding one to a
// program changes no digest.
import { inspect, isDeepStrictEqual } from "node:util";
import type { AssertionCall, AssertionKind } from "../../ports/events.ts";
import { truncate } from "../../trace/decoder.ts";
import type { Micros } from "../../trace/record.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import { outsideNodes } from "../node/patches/sandbox.ts";
import type { BusyTime } from "./busy-time.ts";

/** The name of the point that a broken assertion writes. */
export const BROKEN_ASSERTION = "assertion.broken";
/** A message may have an id in it, and a run then any number of them. */
const SITES_MAX = 2_000;
const SHOWN = { breakLength: Infinity, compact: true, maxStringLength: 80, maxArrayLength: 8, depth: 2 } as const;
const WHOLE = {
  breakLength: Infinity,
  maxStringLength: null,
  maxArrayLength: null,
  depth: null,
  sorted: true,
} as const;

/** `assert` stands for a failure of `node:assert` or `console.assert`. */
export type Assertion = Omit<AssertionCall, "kind"> & { readonly kind: AssertionKind | "assert" };

/** One line of code with an assertion, in one run. */
export interface AssertionSite {
  readonly kind: Assertion["kind"];
  /** With `#` for each number, if its calls may differ in them. */
  readonly name: string;
  /** At its first call. */
  readonly stack: string;
  /** The nodes that have called it. */
  readonly nodes: Set<string>;
  /** When its condition first held. */
  trueAt: Micros | undefined;
  isBroken: boolean;
}

/** The process that makes a call. */
export interface Caller {
  readonly node: string;
  readonly busy: BusyTime;
  readonly isOpen: boolean;
}

interface Report {
  readonly node: string;
  readonly time: Micros;
  readonly value: unknown;
}

export class AssertionLog {
  /** Called at each fault point, before its next statement. */
  onFaultPoint: ((caller: Caller, name: string) => void) | undefined;
  /** Called when a program publishes a state of its own, before its next statement. */
  readonly stateWatchers = new Set<(caller: Caller, key: string, value: string) => void>();
  /** Each says whether a call of `rarely` is true. */
  readonly rareChoices = new Set<(node: string, name: string) => boolean>();
  readonly #trace: TraceWriter;
  readonly #sites = new Map<string, AssertionSite>();
  /** By the name as it was given, which saves masking its numbers in a loop. */
  readonly #recent = new Map<string, AssertionSite>();
  readonly #agreed = new Map<string, Report>();

  constructor(trace: TraceWriter) {
    this.#trace = trace;
  }

  get sites(): readonly AssertionSite[] {
    return [...this.#sites.values()];
  }

  /** The rest of an event still runs after a fault has ended its process. Its calls then never happened. */
  note(caller: Caller, call: Assertion): void {
    if (!caller.isOpen) return;
    const { kind } = call;
    const { node } = caller;
    // A program in JavaScript may pass anything.
    const given: unknown = call.name;
    const name = String(given);
    const site = this.#findSite(call, name);
    if (kind === "rarely") call.isTrue = [...this.rareChoices].some((choose) => choose(node, name));
    site.nodes.add(node);
    if (call.isTrue) site.trueAt ??= this.#trace.time;
    if (kind === "faultPoint") this.onFaultPoint?.(caller, name);
    else if (kind === "agree") {
      const value = toComparable(call.value);
      caller.busy.inTurn(() => this.#agree(site, name, { node, time: this.#trace.time, value }));
    } else if (!call.isTrue && kind !== "sometimes" && kind !== "rarely" && !site.isBroken) {
      const values = call.value === undefined ? {} : { values: outsideNodes(() => inspect(call.value, SHOWN)) };
      caller.busy.inTurn(() => this.#break(site, node, { name, ...values }));
    }
  }

  #findSite({ kind, callee }: Assertion, name: string): AssertionSite {
    const recent = this.#recent.get(name);
    if (recent?.kind === kind) return recent;
    // Faults name the last two, and so need their names whole.
    const shape = kind === "faultPoint" || kind === "rarely" ? name : name.replace(/\d+/g, "#");
    const key = `${kind} ${this.#sites.size < SITES_MAX || this.#sites.has(`${kind} ${shape}`) ? shape : "…"}`;
    const site = this.#sites.getOrInsertComputed(key, () => ({
      kind,
      name: shape,
      stack: captureStack(callee),
      nodes: new Set(),
      trueAt: undefined,
      isBroken: false,
    }));
    if (this.#recent.size < SITES_MAX) this.#recent.set(name, site);
    return site;
  }

  #agree(site: AssertionSite, key: string, report: Report): void {
    const first = this.#agreed.getOrInsert(key, report);
    if (first === report || isDeepStrictEqual(first.value, report.value)) return;
    const earlier = { firstNode: first.node, firstTime: first.time, firstValue: show(first.value) };
    this.#break(site, report.node, { name: key, values: show(report.value), ...earlier });
  }

  /** One record for each site is enough, since a broken invariant tends to stay broken. */
  #break(site: AssertionSite, node: string, fields: Readonly<Record<string, string | number>>): void {
    if (site.isBroken) return;
    site.isBroken = true;
    this.#trace.pointAt(0, this.#trace.name(node), BROKEN_ASSERTION, { kind: site.kind, site: site.name, ...fields });
  }
}

/** An object may change after the call, so its text is kept. */
function toComparable(value: unknown): unknown {
  return typeof value === "object" && value !== null ? { text: outsideNodes(() => inspect(value, WHOLE)) } : value;
}

function show(value: unknown): string {
  if (typeof value !== "object" || value === null) return outsideNodes(() => inspect(value, SHOWN));
  return truncate((value as { readonly text: string }).text, 200);
}

/** Outside the node, the stack has the paths of the host and has passed the source maps. */
function captureStack(callee: Assertion["callee"]): string {
  return outsideNodes(() => {
    const holder = new Error();
    Error.captureStackTrace(holder, callee);
    return holder.stack ?? "";
  });
}
