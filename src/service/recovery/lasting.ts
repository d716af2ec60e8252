// Decides whether failures that an outage has left at the end of a run go on for good. Failed requests, failed calls and exits share
// these steps, and so have one deadline:
//
// 1. The run goes on with its load for about a minute. Nearly always that ends them.
//    If the clients have rested in the middle of the failures, the run is made again without that rest.
// 2. Those that the shared control has too need no fault, and are left out.
// 3. The run goes on for over 20 minutes, and then gets the remedies of an operator.
// 4. The same seed without faults must lack them too.
import type { TraceListener } from "../../trace/listeners.ts";
import type { Fields } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { isPlainService, ROUTINE } from "../regular/regular-work.ts";
import { GAPS, PROOF_MIN, TIMES } from "../times.ts";
import type { LongRun, OtherRuns, Probe } from "../../lab/checkers/other-runs.ts";
import type { View } from "../../lab/checkers/views/views.ts";
import type { Place } from "./circumstances.ts";
import type { Inquiry } from "./inquiry.ts";
import { findRemedy, isUnexplainedWait, type Remedy, type RemedyPlan } from "./probes.ts";
import { planRemedies } from "./stopped-work.ts";
import { adviseOnBound, describeLateRemedy, describeMoment, formatRoughly } from "./words.ts";

/** Failures of one kind. Plain data. */
export interface Failures {
  /** Equal in all runs of a scenario. */
  readonly id: string;
  readonly lastAt: Micros;
  readonly isOver: boolean;
  /** True if nobody has tried again since the end of the judged run. */
  readonly isUntried?: boolean;
}

export type RunReader = Pick<LongRun, "now" | "read">;

export interface Watch<Kind extends Failures, Detail = undefined> {
  /** Has everything on which its functions depend, for the cache. */
  readonly settings: readonly unknown[];
  /** The rules that may report it. */
  readonly rules: readonly string[];
  readonly views: readonly View<TraceListener>[];
  readonly place: Place;
  /** The usual time between two attempts. */
  readonly gap: Micros;
  readonly list: (run: RunReader) => Kind[];
  /** False while too little has happened since the faults, even without a failure. */
  readonly isProven?: (run: RunReader) => boolean;
  /** Further data of the long run. `receive` may be called after the verdicts, if all has ended and is proven. */
  readonly detail?: { readonly read: (run: RunReader) => Detail; readonly receive: (detail: Detail) => void };
}

/** `ending` continues a sentence whose subject is the failures. */
export type Course<Kind> =
  | { readonly type: "ended" }
  /** The run cannot be continued, or nothing is tried again in it. */
  | { readonly type: "unknown" }
  | { readonly type: "warning" | "failure"; readonly failures: Kind; readonly ending: string; readonly facts: Fields };

interface Sight<Kind, Detail> {
  readonly until: Micros;
  readonly all: readonly Kind[];
  readonly isProven: boolean;
  readonly detail?: Detail | undefined;
  readonly remedy?: Remedy;
}

export const ENDED = { type: "ended" } as const;
export const UNKNOWN = { type: "unknown" } as const;
const ASSUMED: Sight<never, never> = { until: 0, all: [], isProven: true };

export interface Judged {
  readonly inquiry: Inquiry;
  readonly runs: OtherRuns;
  readonly endTime: Micros;
}

export class LastingFailures<Kind extends Failures, Detail = undefined> {
  readonly #watch: Watch<Kind, Detail>;
  readonly #judged: Judged;
  readonly #healedAt: Micros;
  readonly #outageMax: Micros;
  readonly #turns: Micros;
  #loadGoesOnAt: Micros | undefined;

  constructor(watch: Watch<Kind, Detail>, judged: Judged) {
    const { circumstances, log, rules } = judged.inquiry;
    this.#watch = watch;
    this.#judged = judged;
    this.#healedAt = circumstances.findHealedAt(watch.place);
    this.#turns = GAPS * watch.gap;
    this.#outageMax = Math.max(TIMES.outage + this.#turns, log.run.bounds[rules.stopped ?? ""]?.bound ?? 0);
  }

  /** @param ended  The judged run at its end. */
  async judge(ended: RunReader): Promise<Course<Kind>> {
    const { runs, inquiry, endTime } = this.#judged;
    const own = this.#look(ended, []);
    if (this.#isNormal(own)) return this.#findLate(own.all);
    this.#loadGoesOnAt = this.#findRest(own);
    const glance = isPlainService(inquiry.log) ? await this.#glance() : undefined;
    if (glance === undefined) return UNKNOWN;
    const open = glance.all.filter(({ isOver }) => !isOver);
    if (open.length === 0) return this.#findLate(glance.all);
    if (open.every(({ isUntried }) => isUntried)) return UNKNOWN;

    const { value: usual } = await runs.probeSharedControl(this.#listIds(TIMES.sharedControl), this.#watch.gap);
    if (usual === undefined) return UNKNOWN;
    const suspects = open.filter(({ id }) => !usual.includes(id));
    if (suspects.length === 0) return ENDED;
    const recent = suspects.find(({ lastAt }) => lastAt > (endTime + glance.until) / 2);
    if (recent !== undefined && this.#watch.rules.some((rule) => runs.confirmedRules.includes(rule)))
      return { type: "failure", failures: recent, ending: this.#describeWait(glance), facts: { isProvisional: true } };
    return this.#waitLong(usual);
  }

  /**
   * A pool keeps a broken connection for as long as requests come, and closes it once it has been idle for 10 s. A run rests for longer
   * than that at its end, so its continuation would show a recovery that never comes under a load.
   *
   * @returns the start of a rest that has interrupted failures which had outlived the faults.
   */
  #findRest({ all }: Sight<Kind, Detail>): Micros | undefined {
    const { inquiry, endTime } = this.#judged;
    const { load, run } = inquiry.log;
    if (load === undefined || run.stack?.resumable?.[0] === undefined || endTime - load.to <= PROOF_MIN)
      return undefined;
    const isLasting = ({ isOver, lastAt }: Kind): boolean =>
      !isOver && Math.min(lastAt, load.to) - this.#healedAt >= PROOF_MIN;
    return all.some(isLasting) ? load.to : undefined;
  }

  async #glance(): Promise<Sight<Kind, Detail> | undefined> {
    const { runs, inquiry, endTime } = this.#judged;
    const { circumstances } = inquiry;
    const expiry =
      this.#healedAt + circumstances.findBackoff(this.#watch.place) + Math.min(TIMES.outage, circumstances.leaseMax);
    const until = Math.max(endTime, expiry) + 2 * TIMES.patience + this.#turns;
    const confirm = (sight: Sight<Kind, Detail>): boolean => {
      this.#receive(sight);
      return this.#isNormal(sight) && this.#findLate(sight.all) === ENDED;
    };
    const probe = this.#defineOwn(["glance", until], async (run) => {
      await run.waitUntil(until, () => this.#isNormal(this.#look(run, [])));
      return { ...this.#look(run, []), detail: this.#watch.detail?.read(run) };
    });
    const { value } = await runs.probeLongRun<Sight<Kind, Detail>>(probe, ASSUMED, confirm);
    if (value !== undefined) this.#receive(value);
    return value;
  }

  async #waitLong(usual: readonly string[]): Promise<Course<Kind>> {
    const { runs, inquiry, endTime } = this.#judged;
    const { work: all = [] } = (await runs.readBaseline(ROUTINE)).value ?? {};
    const plan = planRemedies({ log: inquiry.log, circumstances: inquiry.circumstances, all }, this.#turns);
    const until =
      Math.max(endTime, this.#healedAt + Math.max(TIMES.wait, this.#outageMax + TIMES.outage)) + plan.patience;
    let { value: sight } = await runs.probeLongRun(this.#wait(usual, until, plan));
    if (sight?.remedy?.type === "restart" && !sight.remedy.isPrompt) {
      // A lease of 25 minutes ends after the restart too, and so would seem to need it.
      const { value: untouched } = await runs.probeLongRun(this.#wait(usual, sight.remedy.at + plan.patience));
      if (untouched?.all.every(({ isOver }) => isOver) === true) sight = untouched;
    }
    if (sight === undefined) return UNKNOWN;
    this.#receive(sight);
    if (sight.remedy === undefined && this.#findLate(sight.all) === ENDED) return ENDED;

    const { value: control } = await runs.probeControl(this.#listIds(TIMES.control));
    if (control === undefined) return UNKNOWN;
    const confirmed = { ...sight, all: sight.all.filter(({ id }) => !control.includes(id)) };
    const [failures] = this.#listLasting(confirmed);
    if (failures === undefined || sight.remedy === undefined) return this.#findLate(confirmed.all);
    const { type } = sight.remedy;
    // A claim that ends at a stored time only makes the outage long.
    const isClaim = sight.remedy.type === "clock-step" && sight.remedy.expiry !== undefined;
    const isUnexplained =
      isUnexplainedWait(sight.remedy) && (!isClaim || inquiry.circumstances.hasClockFault(this.#watch.place));
    // A restart does not help against a fault that lasts.
    const isCertain =
      type === "restart" ||
      ((type === "none" || isUnexplained) && !inquiry.circumstances.hasLastingFault(this.#watch.place));
    const advice = adviseOnBound(sight.remedy, inquiry.rules.stopped);
    const ending = this.#describeWait(sight) + describeRemedy(sight.remedy, plan) + (advice ? `. ${advice}` : "");
    return {
      type: isCertain ? "failure" : "warning",
      failures,
      ending,
      facts: {},
    };
  }

  #wait(usual: readonly string[], until: Micros, plan?: RemedyPlan): Probe<Sight<Kind, Detail>> {
    return this.#defineOwn(["wait", usual, until, plan], async (run) => {
      const areOver = (): boolean => this.#look(run, usual).all.every(({ isOver }) => isOver);
      await run.waitUntil(until, areOver);
      const sight = { ...this.#look(run, usual), detail: this.#watch.detail?.read(run) };
      const lasting = this.#listLasting(sight).map(({ id }) => id);
      if (plan === undefined || lasting.length === 0) return sight;
      // Rare failures must stay away for a while, or any remedy would seem to work.
      const isCured = (): boolean =>
        this.#watch
          .list(run)
          .every(
            ({ id, isOver, lastAt }) => !lasting.includes(id) || (isOver && run.now - lastAt >= TIMES.control.lead),
          );
      return {
        ...sight,
        remedy: await findRemedy(run, isCured, { ...plan, patience: plan.patience + TIMES.control.lead }),
      };
    });
  }

  #listIds({ lead, length }: { readonly lead: Micros; readonly length: Micros }): Probe<string[]> {
    return this.#define(["ids", lead, length], async (run) => {
      const from = run.now;
      await run.waitUntil(from + lead + length + this.#turns);
      return this.#watch.list(run).flatMap(({ id, lastAt }) => (lastAt > from ? id : []));
    });
  }

  #define<Value>(settings: readonly unknown[], carryOut: Probe<Value>["carryOut"]): Probe<Value> {
    return { name: JSON.stringify([this.#watch.settings, settings]), views: this.#watch.views, carryOut };
  }

  /** A probe of the judged run, and not of a control. */
  #defineOwn<Value>(settings: readonly unknown[], carryOut: Probe<Value>["carryOut"]): Probe<Value> {
    const loadGoesOnAt = this.#loadGoesOnAt;
    return { ...this.#define([settings, loadGoesOnAt], carryOut), loadGoesOnAt };
  }

  #look(run: RunReader, usual: readonly string[]): Sight<Kind, Detail> {
    const all = this.#watch.list(run).filter(({ id }) => !usual.includes(id));
    return { until: run.now, all, isProven: this.#watch.isProven?.(run) ?? true };
  }

  #isNormal({ all, isProven }: Sight<Kind, Detail>): boolean {
    return isProven && all.every(({ isOver }) => isOver);
  }

  #receive({ detail }: Sight<Kind, Detail>): void {
    if (detail !== undefined) this.#watch.detail?.receive(detail);
  }

  #listLasting({ all, until }: Sight<Kind, Detail>): Kind[] {
    return all.filter(({ isOver, lastAt }) => !isOver && until - lastAt < TIMES.outage + this.#turns);
  }

  #findLate(all: readonly Kind[]): Course<Kind> {
    const failures = all.find(({ lastAt }) => lastAt - this.#healedAt > this.#outageMax);
    if (failures === undefined) return ENDED;
    const ending = `ended only at ${formatSeconds(failures.lastAt)}, ${formatRoughly(failures.lastAt - this.#healedAt)} after the faults`;
    return { type: "warning", failures, ending, facts: {} };
  }

  #describeWait({ until }: Sight<Kind, Detail>): string {
    return `had not ended ${describeMoment(until, this.#judged.endTime)}`;
  }
}

function describeRemedy(remedy: Remedy, { restarted }: RemedyPlan): string {
  switch (remedy.type) {
    case "restart":
      return ". A restart of the service ended it";
    case "none":
      return restarted.length === 0 ? "" : ". A restart did not help";
    case "long-stop":
    case "long-lease":
    case "clock-step":
      return `. ${describeLateRemedy(remedy)}`;
    case "dead-session":
      return `. It ended once ${remedy.server} had dropped a dead connection of ${remedy.client}`;
  }
}
