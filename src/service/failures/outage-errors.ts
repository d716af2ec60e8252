// The failed requests or exits that one rule has counted for an outage. Two kinds of them are the program's own errors all the same:
// those that follow a conflict in a store, and those that the run without faults has too.
import type { Attempt } from "../outages/attempt.ts";
import type { Call } from "../../trace/calls/call.ts";
import type { Micros, PointRecord, StateRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Violation } from "../../results/verdict.ts";
import { conflictsView, type Conflicts } from "../outages/conflicts.ts";
import { outagesView, type Outages } from "../outages/outages.ts";
import { requestLog, type RequestLog } from "../outages/requests.ts";
import { errorLog, USUAL, type ErrorLog, type Usual } from "../outages/usual.ts";
import { formatCall } from "../../lab/checkers/views/calls-view.ts";
import { PROMPT } from "../calls/handlers-view.ts";
import type { RunFacts } from "../../lab/checkers/facts.ts";
import type { StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import type { OtherRuns } from "../../lab/checkers/other-runs.ts";
import type { Views } from "../../lab/checkers/views/views.ts";

export class OutageErrors {
  readonly #run: RunFacts;
  readonly #outages: Outages;
  readonly #conflicts: Conflicts;
  readonly #log: ErrorLog;
  readonly #requests: RequestLog;
  /** The first error of each name, and the first after each kind of conflict. */
  readonly #byName = new Map<string, Violation>();
  readonly #byConflict = new Map<string, Violation>();
  #usual: Usual | undefined;

  constructor(views: Views) {
    this.#run = views.run;
    this.#outages = views.of(outagesView);
    this.#conflicts = views.of(conflictsView);
    this.#log = views.of(errorLog);
    this.#requests = views.of(requestLog);
  }

  get hasConflict(): boolean {
    return this.#byConflict.size > 0;
  }

  /** @returns the faults of the outage that the error belongs to. */
  add(
    record: PointRecord | StateRecord,
    { violation, begunAt, hasGivenUp }: Pick<Attempt, "begunAt" | "hasGivenUp"> & { readonly violation: Violation },
  ): StartedFault[] {
    const { node, time } = record;
    const faults = this.#outages.addFailure(node, time, hasGivenUp === true ? begunAt : undefined);
    if (faults.length === 0) return faults;
    const name = this.#log.name(record);
    if (name !== undefined) this.#byName.getOrInsertComputed(name, () => violation);
    const conflict = this.#conflicts.findBehind(node, { begunAt, now: time });
    if (conflict !== undefined)
      this.#byConflict.getOrInsertComputed(conflict.request.kind, () =>
        withReason(violation, describeConflict(conflict)),
      );
    return faults;
  }

  /** A sentence after a space, on why an error that has just happened belongs to no outage. */
  explainLack({ node, time }: PointRecord, begunAt: Micros): string {
    const conflict = this.#conflicts.findBehind(node, { begunAt, now: time });
    return ` ${conflict === undefined ? "No fault broke a connection, a process or a call near that time." : describeConflict(conflict)}`;
  }

  /** The effective faults of the outage in which a process has just ended; none if that followed a conflict. */
  listFaultsOfEnd(node: string, time: Micros): StartedFault[] {
    if (this.#conflicts.findBehind(node, { begunAt: time - PROMPT, now: time }) !== undefined) return [];
    return this.#outages.addFailure(node, time).filter(({ hasTouched }) => hasTouched);
  }

  async consult(runs: OtherRuns): Promise<void> {
    // A program that is no file may share variables with a test, which a further run would change.
    const mayRepeat = this.#run.stack?.ownPrograms?.[0] === undefined && this.#run.isLive !== true;
    if (mayRepeat && (this.#byName.size > 0 || this.hasConflict)) this.#usual = (await runs.readBaseline(USUAL)).value;
  }

  /** The errors that the outage does not explain, from the earliest. */
  listOwn(endTime: Micros): Violation[] {
    // A conflict that the baseline survives is handled, and an outage may use up the retries for it.
    const ofConflicts = [...this.#byConflict].flatMap(([kind, violation]) =>
      this.#usual?.conflicts.has(kind) === true && this.#usual.errors.size === 0 ? [] : violation,
    );
    const ofBaseline = [...this.#byName].flatMap(([name, violation]) => {
      const usualAt = this.#usual?.errors.get(name) ?? Infinity;
      // The baseline may last longer than the scenario, and run out of data.
      const until = this.#requests.findLoad(violation.nodes[0] ?? "")?.lastAttemptAt ?? endTime;
      return usualAt > until
        ? []
        : withReason(violation, `The run without faults has the same error, at ${formatSeconds(usualAt)}.`);
    });
    return [...ofConflicts, ...ofBaseline].sort((a, b) => a.time - b.time);
  }
}

function describeConflict(conflict: Call): string {
  return `${formatCall(conflict)} got ${conflict.answered?.text ?? ""}, and no fault explains a conflict.`;
}

function withReason(violation: Violation, reason: string): Violation {
  return { ...violation, message: `${violation.message} ${reason}` };
}
