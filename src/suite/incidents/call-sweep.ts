// Breaks each call site of a dependency in each way, one after another in the same run. A *site* is a kind of call together with the
// lines of the project that make it, so the same statement in two functions is broken twice.
import type { Follower } from "../../examine/runs/following.ts";
import type { CallPlace } from "../../sim/faults/trigger.ts";
import type { Step } from "../../trace/calls/step.ts";
import type { BrokenCall, CallBreaks } from "../../runner/failures/incident-outcome.ts";
import type { CallWay, Incident } from "./incident.ts";
import { truncate } from "../../trace/decoder.ts";

/** Deeper frames only say which request or job has led to the call. */
const FRAMES_MAX = 3;
/** A helper that is called from everywhere must not make a run endless. Further sites get a further run. */
const SITES_MAX = 100;

export interface DueBreak extends BrokenCall {
  readonly how: CallWay;
}

export class CallSweep {
  readonly done: BrokenCall[] = [];
  /** True while the next call with a pending break is to be broken. */
  isArmed = false;
  /** True once a failure or a stall has ended the sweep, so that its pending sites have not had their turn. */
  hasEnded = false;
  readonly #incident: Incident;
  readonly #follower: Follower;
  /** By the key of a site. */
  readonly #pending = new Map<string, DueBreak[]>();
  /** The sites beyond the limit. */
  readonly #leftOut = new Set<string>();
  /** The sites that have had a break. */
  readonly #begun = new Set<string>();
  readonly #seenCalls = new Set<string>();

  constructor(incident: Incident, follower: Follower) {
    this.#incident = incident;
    this.#follower = follower;
  }

  get hasPending(): boolean {
    const { sites, onlyBreaks } = this.#incident;
    if (onlyBreaks !== undefined) return this.done.length < onlyBreaks.length;
    return sites.some(({ name }) => !this.#seenCalls.has(name)) || [...this.#pending.values()].some(([due]) => due);
  }

  /** @param call  The pattern of the step. @returns the break to make at this step, if any. */
  meet(step: Step, call: string, place: CallPlace | undefined): DueBreak | undefined {
    if (!this.#incident.sites.some(({ name }) => name === call)) return undefined;
    const lines = place === undefined ? [] : this.#follower.findLines(place, step.operation).slice(0, FRAMES_MAX);
    const site = [call, ...lines].join(" ");
    // After a break, retries and clean-ups make the same calls from new lines.
    const isUsual = this.done.length === 0 || !this.#seenCalls.has(call) || this.#incident.onlyBreaks !== undefined;
    if (!this.#pending.has(site) && isUsual && this.#incident.finishedSites?.includes(site) !== true) {
      if (this.#pending.size < SITES_MAX) this.#pending.set(site, this.#listBreaks(step, { site, call, lines }));
      else this.#leftOut.add(site);
    }
    this.#seenCalls.add(call);
    const due = this.isArmed ? this.#pending.get(site)?.shift() : undefined;
    if (due === undefined) return undefined;
    this.#begun.add(site);
    const { how: _, ...broken } = due;
    this.done.push(broken);
    this.isArmed = false;
    return due;
  }

  read(): CallBreaks {
    const { hasEnded } = this;
    const waiting = [...this.#pending].filter(
      ([site, [due]]) => due !== undefined && !(hasEnded && this.#begun.has(site)),
    );
    const unseen = this.#incident.sites.flatMap(({ name }) =>
      this.#seenCalls.has(name) ? [] : { call: name, lines: [] },
    );
    const open = [...waiting.flatMap(([, [due]]) => due ?? []), ...unseen];
    const finished = hasEnded ? [...this.#begun] : [...this.#pending.keys()];
    const hasMore =
      this.#incident.onlyBreaks === undefined && (this.#leftOut.size > 0 || (hasEnded && open.length > 0));
    // A statement may have thousands of characters.
    const missed = open.map(({ call, lines }) => nameSite({ call: truncate(call), lines }));
    const isContinued = hasMore && finished.length > 0;
    return {
      done: this.done,
      missed: isContinued && hasEnded ? [] : [...new Set(missed)],
      ...(isContinued && { finished }),
    };
  }

  #listBreaks(step: Step, { site, call, lines }: Pick<BrokenCall, "call" | "lines"> & { site: string }): DueBreak[] {
    const { ways = [], onlyBreaks } = this.#incident;
    // A driver makes a handshake, and no line of the program.
    const fitting = step.request?.isHandshake === true ? [] : ways.filter(({ fits }) => fits?.(step) !== false);
    const all = fitting.map((how) => ({ id: `${site}: ${how.name}`, call, lines, way: how.name, how }));
    return all.filter(({ id }) => onlyBreaks?.includes(id) !== false);
  }
}

/** `shop -> erp POST /vouchers at shop.mjs:12, from shop.mjs:30` */
export function nameSite({ call, lines }: Pick<BrokenCall, "call" | "lines">): string {
  return lines.length === 0 ? call : `${call} at ${[...new Set(lines)].join(", from ")}`;
}
