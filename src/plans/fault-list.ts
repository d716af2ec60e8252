// The list into which every generator writes. It names each fault, and refuses one that is not permitted, that would exceed the budget,
// or that depends on a refused one.
import type { Cost, Draft, Drafted } from "../lab/pack/incident.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { SearchFamily } from "../sim/faults/actions.ts";
import { microsOf } from "../sim/faults/drawing.ts";
import { FAMILIES } from "../sim/faults/families.ts";
import { fixedEnd, lengthRange, listLatestTimes, startRange } from "../sim/faults/fault.ts";
import { findFreeId, withFaultIds, type FaultSpec } from "../sim/faults/registry.ts";
import { findFollowed, parseFaultMoment } from "../sim/faults/relations.ts";
import { isAtCall, readWait } from "../sim/faults/trigger.ts";
import type { Scale, Survey } from "../survey/survey.ts";
import type { Micros } from "../trace/record.ts";
import { fitsBudget, type Budget } from "./budget.ts";
import { findFamily } from "./fault-family.ts";
import type { Permit } from "./permit.ts";
import { findReach, type Reach } from "./reach.ts";

export type NamedDraft = Draft & { readonly id: string };

/** The words by which later faults refer to one. */
export interface FaultRef extends Record<"id" | "start" | "stop" | "node" | "peers" | "peer", string> {
  readonly isKept: boolean;
}

export interface ListOptions {
  readonly scenario: Scenario;
  readonly survey: Survey | undefined;
  readonly permit: Permit;
  readonly scale: Scale;
}

interface Span {
  readonly from: Micros;
  readonly to: Micros;
}

interface Entry extends Span {
  readonly cost: Cost;
  readonly family: SearchFamily;
  /** The number of its victims that forget what only the others still know. */
  readonly forgetting: number;
}

interface Item {
  readonly draft: NamedDraft;
  readonly spec: FaultSpec;
  readonly reach: Reach;
  readonly span: Span;
  /** Absent if the budget does not count it. */
  readonly entry?: Entry;
}

/** A fault that refers to it is refused too. */
export const REFUSED: FaultRef = { ...refer("refused"), isKept: false };

export class FaultList {
  /** A generator may lower it. */
  budget: Budget | undefined;
  readonly #options: ListOptions;
  #items: Item[] = [];

  constructor(options: ListOptions) {
    this.#options = options;
    this.budget = options.permit.budget;
  }

  get faults(): NamedDraft[] {
    return this.#items.map(({ draft }) => draft);
  }

  /** Those that the budget counts. */
  get counted(): NamedDraft[] {
    return this.#items.flatMap(({ draft, entry }) => (entry === undefined ? [] : draft));
  }

  /** The time by which the counted faults have ended, if the system serves its clients at once after each. */
  get end(): Micros {
    return Math.max(0, ...this.#entries.map(({ to }) => to));
  }

  /** The same for all faults, if each waits for as long as it may. One that may wait for ever does not count. */
  get latestEnd(): Micros {
    return Math.max(0, ...this.#latestTimes.map(({ stop }) => stop).filter(Number.isFinite));
  }

  /** The latest time of a moment such as `cut.stop`; `Infinity` if nothing limits it. */
  findLatest(moment: string): Micros {
    const { fault, phase = "stop" } = parseFaultMoment(moment) ?? {};
    return this.#latestTimes[this.#items.findIndex(({ draft }) => draft.id === fault)]?.[phase] ?? Infinity;
  }

  countActive(time: Micros): number {
    return this.#entries.filter(({ from, to }) => from <= time && time < to).length;
  }

  /** Lets a fault end at a moment of a later one. */
  setEnd(id: string, until: string): void {
    this.#items = this.#items.map((item) =>
      item.draft.id === id ? { ...item, draft: { ...item.draft, until }, spec: { ...item.spec, until } } : item,
    );
  }

  /** Keeps only so many faults. */
  truncate(length: number): void {
    this.#items = this.#items.slice(0, length);
  }

  add(draft: Draft): FaultRef {
    const item = this.#judge(draft);
    const entry = item && this.#measure(item);
    return item !== undefined && entry !== undefined && this.#fits(entry) ? this.#push({ ...item, entry }) : REFUSED;
  }

  /** Adds a fault that the budget does not count: one that takes nothing away, or one before or after the others. */
  addFree(draft: Draft): FaultRef {
    const item = this.#judge(draft);
    return item === undefined ? REFUSED : this.#push(item);
  }

  /** Adds all faults of one of `plan.incidents`, or none. */
  addIncident({ drafts, cost }: Drafted): void {
    const { length } = this.#items;
    const entry = { ...cost, cost, family: "mixed", forgetting: 0 } as const;
    if (!this.#fits(entry)) return;
    for (const [i, draft] of drafts.entries()) {
      const item = this.#judge(draft, { isAsked: true });
      if (item === undefined) return this.truncate(length);
      this.#push(i === 0 ? { ...item, entry } : item);
    }
  }

  get #entries(): Entry[] {
    return this.#items.flatMap(({ entry }) => entry ?? []);
  }

  get #latestTimes(): ReturnType<typeof listLatestTimes> {
    return listLatestTimes(this.#items.map(({ spec }) => spec));
  }

  #find(id: string): Item | undefined {
    return this.#items.find(({ draft }) => draft.id === id);
  }

  #judge(given: Draft, options?: { readonly isAsked: boolean }): Item | undefined {
    const { scenario, permit } = this.#options;
    const taken = [...withFaultIds(scenario.faults), ...this.faults].map(({ id }) => id);
    // YAML would write a list that two faults share as an alias.
    const text = JSON.stringify({ id: findFreeId(given.kind, new Set(taken)), ...given, optional: true });
    if (text.includes(`${REFUSED.id}.`)) return undefined;
    const draft = JSON.parse(text) as NamedDraft;
    const spec = scenario.catalog.faultKinds.find(draft.kind)?.schema.safeParse(draft, { jitless: true }).data as
      | FaultSpec
      | undefined;
    const reach = spec && findReach(spec, { ...this.#options, findEarlier: (id) => this.#find(id)?.reach });
    if (spec === undefined || reach === undefined || !permit.judge(spec, reach, options)) return undefined;
    return { draft, spec, reach, span: this.#findSpan(spec, draft) };
  }

  #push(item: Item): FaultRef {
    this.#items.push(item);
    return refer(item.draft.id);
  }

  #findSpan(spec: FaultSpec, written: Draft): Span {
    const { catalog, nodeList } = this.#options.scenario;
    const { draws } = catalog.faultKinds.of(spec);
    const findTime = (moment: ReturnType<typeof parseFaultMoment>): Micros | undefined =>
      moment && this.#find(moment.fault)?.span[moment.phase === "start" ? "from" : "to"];
    const origin = findTime(findFollowed(spec)) ?? 0;
    const [earliest, latest] = isAtCall(spec.at) ? readWait(spec.at) : startRange(spec);
    const awaitsService = isAtCall(spec.at) && spec.at.after === "served";
    const ownLength =
      typeof draws === "string" ? microsOf(written["down"]) : (draws.lasts?.(written, nodeList.memberIds.length) ?? 0);
    const length = lengthRange(spec)?.[1] ?? (spec.until === undefined ? ownLength : Infinity);
    const ends = [(awaitsService ? earliest : latest) + length, fixedEnd(spec) ?? Infinity].map(
      (time) => origin + time,
    );
    return { from: origin + earliest, to: Math.min(...ends, findTime(parseFaultMoment(spec.until)) ?? Infinity) };
  }

  #measure({ spec, span, reach: { nodes, first } }: Item): Entry {
    const { scenario, permit } = this.#options;
    const { faultKinds } = scenario.catalog;
    const { draws, family, mayLeaveDown } = faultKinds.of(spec);
    const { risks, breaksPromises = false } = typeof draws === "string" ? { risks: FAMILIES[family].risks } : draws;
    // A rolling restart takes its nodes one at a time.
    const victims = spec.kind === "rolling-restart" ? 1 : Math.max(1, first.count);
    const cost = {
      from: span.from,
      to: mayLeaveDown && spec.kind !== "stop" ? scenario.duration : span.to,
      takesDown: risks === "node" ? victims : 0,
      endangersQuorum: risks !== "nothing",
    };
    const isWiped = spec.kind === "wipe" && scenario.plan?.budget !== "none";
    const isEmptied = family === "processes" && breaksPromises && nodes.some((node) => permit.forgetful.includes(node));
    const forgets = isWiped || isEmptied;
    return { ...span, cost, family: findFamily([spec], faultKinds), forgetting: forgets ? first.count : 0 };
  }

  #fits(entry: Entry): boolean {
    const { permit, scale } = this.#options;
    const overlap = (a: Span, b: Span): boolean => a.from < b.to && b.from < a.to;
    // What only the memory of the members holds survives the end of one of them, and only while the others are well.
    const widen = ({ from, to, forgetting }: Entry): Span =>
      forgetting > 0 ? { from: from - scale.quickest, to: to + scale.slowest } : { from, to };
    const clashes = (other: Entry): boolean =>
      entry.forgetting + other.forgetting > 0
        ? overlap(widen(entry), other) || overlap(entry, widen(other))
        : permit.isOff("mixed") && other.family !== entry.family && overlap(entry, other);
    if (entry.forgetting > 1 || this.#entries.some(clashes)) return false;
    return (
      this.budget === undefined ||
      fitsBudget(
        [...this.#entries, entry].map(({ cost }) => cost),
        this.budget,
      )
    );
  }
}

function refer(id: string): FaultRef {
  const [start, stop, node, peers, peer] = ["start", "stop", "node", "peers", "peer"].map((part) => `${id}.${part}`);
  return { id, start, stop, node, peers, peer, isKept: true } as FaultRef;
}
