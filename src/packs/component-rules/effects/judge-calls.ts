// The parts of `no-stale-token` and `breaker-open-zero` that judge a service's own calls. Each suspects from the records, decides in a
// repetition that follows the tasks, and says what it has learned.
import { generalize } from "../../../lab/checkers/sites.ts";
import { findGroup } from "../../../lab/checkers/views/calls-view.ts";
import { isSought, type CheckerContext } from "../../../lab/checkers/checker.ts";
import type { OtherRuns } from "../../../lab/checkers/other-runs.ts";
import type { Micros } from "../../../trace/record.ts";
import { ACTIVITY, type Activity } from "./activity.ts";
import { findBaseline, findMistakes, learn, type Baseline } from "./baseline.ts";
import { findIgnoredGuards } from "./ignored-guards.ts";
import { describeLateWrites, describeUndecided } from "./late-write-story.ts";
import { findLateWrites, type FindQuietTime } from "./late-writes.ts";
import { describeGuardedCalls, describeProtectedWrites } from "./learned.ts";
import { findMissedFailures, mayMissFailures } from "./missed-failures.ts";
import { findBypasses, listUnexplainedAttempts, mayBypass } from "./open-breakers.ts";
import { Permits } from "./permits.ts";
import { Service } from "./service.ts";
import { findStaleEffects } from "./stale-effects.ts";
import type { Finding } from "./words.ts";

/** What the inferred tasks suggest. `doubt`: only the followed ones can tell. */
type Suspicion = "none" | "doubt" | "failure";

/** Asks for the baseline if a component is in use, and for the followed tasks if the records alone give a suspicion. */
abstract class CallJudge {
  protected readonly context: CheckerContext;
  protected readonly activity: Activity;
  #service: Service | undefined;
  #baseline: Baseline | undefined;

  constructor(context: CheckerContext) {
    this.context = context;
    this.activity = context.views.of(ACTIVITY);
  }

  async consult(runs: OtherRuns, endTime: Micros): Promise<void> {
    const { activity } = this;
    if (!this.isUsed()) return;
    const inferred = new Service(activity);
    const other = await findBaseline(activity, runs);
    const baseline = other ?? learn(inferred, endTime);
    const suspicion = this.suspect(inferred, baseline);
    const followed =
      suspicion === "none" ? undefined : await runs.followTasks({ expectsFailure: suspicion === "failure" });
    this.#service = followed === undefined ? inferred : new Service(activity, followed);
    this.#baseline = followed === undefined ? baseline : other;
  }

  end(endTime: Micros): void {
    const { activity, context } = this;
    if (!this.isUsed()) return;
    const service = this.#service ?? new Service(activity);
    const baseline = this.#baseline ?? learn(service, endTime);
    const { problem } = baseline;
    if (problem !== undefined) context.warn(`it may have missed calls that are protected, because ${problem}`);
    report(context, this.judge(service, baseline));
  }

  abstract isUsed(): boolean;
  protected abstract suspect(inferred: Service, baseline: Baseline): Suspicion;
  protected abstract judge(service: Service, baseline: Baseline): readonly Finding[];
}

/** A task writes only with its lock or fence, and the resource refuses stale tokens. */
export class ProtectedWrites extends CallJudge {
  readonly #findQuietTime: FindQuietTime;

  constructor(context: CheckerContext, findQuietTime: FindQuietTime) {
    super(context);
    this.#findQuietTime = findQuietTime;
  }

  isUsed(): boolean {
    const { workView, declarations, announcements } = this.activity;
    return (
      announcements.some(({ name }) => name === "lock.config" || name === "fence.config") ||
      declarations.has("lock", "fence") ||
      workView.listLeases().some(({ kind }) => kind !== "leader")
    );
  }

  protected suspect(inferred: Service, { profile, mistakes }: Baseline): Suspicion {
    const { work, actions, firstFault } = inferred;
    const permits = new Permits(inferred, profile);
    const stale = findStaleEffects(inferred);
    const { series, undecided } = findLateWrites(inferred, permits, this.#findQuietTime);
    if (series.some(({ doubt }) => doubt === undefined) || stale.findings.some(({ isCertain }) => isCertain))
      return "failure";
    // A run without faults is its own baseline.
    const needsProfile =
      firstFault === Infinity &&
      work.leases.some(({ scope }) => scope === "task") &&
      actions.some(({ isWrite }) => isWrite);
    const isOpen = needsProfile || mistakes.length > 0 || stale.isSuspect;
    return isOpen || series.length > 0 || undecided.length > 0 || permits.mayHideFinding() ? "doubt" : "none";
  }

  protected judge(service: Service, baseline: Baseline): Finding[] {
    const { context, activity } = this;
    const permits = new Permits(service, baseline.profile);
    const late = findLateWrites(service, permits, this.#findQuietTime);
    const stale = findStaleEffects(service);
    const mistakes = findMistakes(service);
    context.judged(permits.writes.length + stale.count + mistakes.length);
    // A check before each write does not make two holders harmless. Only a guard at the resource does.
    context.covers();
    for (const kind of stale.stubbed) context.unchecked(`the tokens of ${kind}, because a stub accepts all of them`);
    for (const text of activity.declarations.describeUnused("lock", "fence")) context.warn(text);
    for (const text of findIgnoredGuards(service)) context.warn(text);
    for (const write of late.undecided) context.warn(describeUndecided(service, write));
    if (mistakes.length === 0) for (const text of baseline.mistakes) context.warn(`in the run without faults, ${text}`);
    for (const fact of describeProtectedWrites(service, baseline)) context.learned(fact);
    const trustsGuesses = isSought(context, { name: "no-stale-token" });
    return [
      ...mistakes,
      ...late.series.map((series) => describeLateWrites(service, series, trustsGuesses)),
      ...stale.findings,
    ];
  }
}

/** No call reaches a dependency past its open breaker, and the breaker sees the dependency's failures. */
export class GuardedCalls extends CallJudge {
  /** In a live run, a call may be recorded after the event that followed it. */
  isUsed(): boolean {
    const { announcements, declarations, run } = this.activity;
    const hasBreaker = announcements.some(({ name }) => name === "breaker.config") || declarations.has("breaker");
    return hasBreaker && run.isLive !== true;
  }

  protected suspect(inferred: Service, baseline: Baseline): Suspicion {
    if (findBypasses(inferred, baseline).some(({ isCertain }) => isCertain)) return "failure";
    return mayBypass(inferred, baseline) || mayMissFailures(inferred) ? "doubt" : "none";
  }

  protected judge(service: Service, baseline: Baseline): Finding[] {
    const { context } = this;
    const { breakers, declarations, run } = this.activity;
    const missed = findMissedFailures(service);
    context.judged(breakers.openings.length + missed.length);
    for (const text of [...declarations.describeUnused("breaker"), ...missed]) context.warn(text);
    for (const fact of describeGuardedCalls(service, baseline)) context.learned(fact);
    const links = listUnexplainedAttempts(service, baseline).map(({ node, to }) => `${findGroup(run, node)} to ${to}`);
    for (const link of new Set(links))
      context.unchecked(`calls of ${link} that a driver may have held back, because it could not connect`);
    return findBypasses(service, baseline);
  }
}

/** Reports the failures from the earliest, or else the warnings. */
export function report(context: CheckerContext, findings: readonly Finding[]): void {
  const certain = findings.filter(({ isCertain }) => isCertain).sort((a, b) => a.violation.time - b.violation.time);
  for (const { violation } of certain) {
    const wrong = violation.steps?.findLast(({ isBad }) => isBad);
    const site = wrong && `${findGroup(context.run, wrong.node)} ${generalize(wrong.label, context.run)}`;
    context.violated({ ...violation, ...(site !== undefined && { site }) });
  }
  if (certain.length === 0)
    for (const { violation } of findings)
      context.warn([violation.message, violation.hint?.slice(0, -1) ?? []].flat().join(". "));
}
