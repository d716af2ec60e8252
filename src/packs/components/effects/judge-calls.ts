// The parts of `no-stale-token` and `breaker-open-zero` that judge a service's own calls. Each suspects from the records, confirms in
// the explaining run, and says what it has learned.
import { findGroup } from "../../../lab/checkers/calls/calls-view.ts";
import type { CheckerContext } from "../../../lab/checkers/checker.ts";
import type { OtherRuns } from "../../../lab/checkers/other-runs.ts";
import { textOf } from "../../../lab/checkers/views/fields.ts";
import { groupBy } from "../../../trace/maps.ts";
import type { Micros } from "../../../trace/record.ts";
import { listWords } from "../../../trace/words.ts";
import { ACTIVITY, type Activity } from "./activity.ts";
import { findBaseline, learnBeforeFaults, type Baseline, type Habit } from "./baseline.ts";
import { isPermit, nameFamily, type Span } from "./holdings.ts";
import { describeLateWrites } from "./late-write-story.ts";
import { findLateWrites, type LateWritesInput } from "./late-writes.ts";
import { findBypasses, listUnexplainedAttempts, type OpenBreakersInput } from "./open-breakers.ts";
import { findStaleEffects } from "./stale-effects.ts";
import { describeFamily, formatKind, type Finding } from "./words.ts";

const KINDS_SHOWN = 4;

/** Asks for the baseline if a component is in use, and for the explaining run if the records alone give a suspicion. */
abstract class CallJudge {
  protected readonly context: CheckerContext;
  protected readonly activity: Activity;
  #input: OpenBreakersInput | undefined;

  constructor(context: CheckerContext) {
    this.context = context;
    this.activity = context.views.of(ACTIVITY);
  }

  async consult(runs: OtherRuns, endTime: Micros): Promise<void> {
    const { activity } = this;
    if (!this.isUsed()) return;
    const baseline = (await findBaseline(activity, runs)) ?? learnBeforeFaults(activity, endTime);
    const input = { activity, baseline };
    this.#input = this.isSuspect(input)
      ? { ...input, issueTimes: await runs.findIssueTimes(), unsent: await runs.listUnsentCalls() }
      : input;
  }

  end(endTime: Micros): void {
    const { activity, context } = this;
    if (!this.isUsed()) return;
    const input = this.#input ?? { activity, baseline: learnBeforeFaults(activity, endTime) };
    const { problem } = input.baseline;
    if (problem !== undefined) context.warn(`it may have missed calls that are protected, because ${problem}`);
    report(context, this.judge(input));
  }

  abstract isUsed(): boolean;
  protected abstract isSuspect(input: OpenBreakersInput): boolean;
  protected abstract judge(input: OpenBreakersInput): readonly Finding[];
}

/** A node writes only with its lock or fence, and the resource refuses stale tokens. */
export class ProtectedWrites extends CallJudge {
  readonly #findQuietTime: LateWritesInput["findQuietTime"];

  constructor(context: CheckerContext, findQuietTime: LateWritesInput["findQuietTime"]) {
    super(context);
    this.#findQuietTime = findQuietTime;
  }

  isUsed(): boolean {
    const { holdings, declarations } = this.activity;
    return holdings.spans.some(isPermit) || declarations.has("lock", "fence") || this.#listAnnounced().length > 0;
  }

  protected isSuspect(input: OpenBreakersInput): boolean {
    return findLateWrites({ ...input, findQuietTime: this.#findQuietTime }).series.length > 0;
  }

  protected judge(input: OpenBreakersInput): Finding[] {
    const { context, activity } = this;
    const late = findLateWrites({ ...input, findQuietTime: this.#findQuietTime });
    const stale = findStaleEffects(activity);
    context.judged(late.count + stale.count);
    // A check before each write does not make two holders harmless. Only a guard at the resource does.
    context.covers();
    for (const kind of stale.stubbed) context.unchecked(`the tokens of ${kind}, because a stub accepts all of them`);
    for (const text of activity.declarations.describeUnused("lock", "fence")) context.warn(text);
    const permits = activity.holdings.spans.filter(isPermit);
    const used = withoutElectionLocks(permits);
    for (const fact of describeLearned(input, { used, list: listPermits })) context.learned(fact);
    return [...late.series.map((series) => describeLateWrites(activity, series)), ...stale.findings];
  }

  #listAnnounced(): unknown[] {
    return this.activity.announcements.filter(({ name }) => name === "lock.config" || name === "fence.config");
  }
}

/** No call reaches a dependency past its open breaker. */
export class GuardedCalls extends CallJudge {
  /** In a live run, a call may be recorded after the event that followed it. */
  isUsed(): boolean {
    const { announcements, declarations, run } = this.activity;
    const hasBreaker = announcements.some(({ name }) => name === "breaker.config") || declarations.has("breaker");
    return hasBreaker && run.isLive !== true;
  }

  protected isSuspect(input: OpenBreakersInput): boolean {
    return findBypasses(input).length > 0 || listUnexplainedAttempts(input).length > 0;
  }

  protected judge(input: OpenBreakersInput): Finding[] {
    const { context, activity } = this;
    const { announcements, holdings, declarations } = activity;
    const used = announcements
      .filter(({ name }) => name === "breaker.config")
      .map(({ node, fields }) => ({ node, type: "admitted" as const, name: textOf(fields["name"]) }));
    context.judged(holdings.spans.filter(({ type }) => type === "open").length);
    for (const text of declarations.describeUnused("breaker")) context.warn(text);
    for (const fact of describeLearned(input, { used, list: ({ breakers }) => breakers })) context.learned(fact);
    const links = listUnexplainedAttempts(input).map(({ node, to }) => `${findGroup(activity.run, node)} to ${to}`);
    for (const link of new Set(links))
      context.unchecked(`calls of ${link} that a driver may have held back, because it could not connect`);
    return findBypasses(input);
  }
}

/** Reports the warnings, and then the earliest failure, which ends the rule. */
export function report(context: CheckerContext, findings: readonly Finding[]): void {
  const certain = findings.filter(({ isCertain }) => isCertain).sort((a, b) => a.violation.time - b.violation.time);
  if (certain[0] !== undefined) context.violated(certain[0].violation);
  else for (const { violation } of findings) context.warn(violation.message);
}

/** The fence of an election stands for its lock. */
function listPermits({ permits }: Habit): readonly string[] {
  const fences = permits.filter((family) => family.startsWith("fence"));
  return fences.length > 0 ? fences : permits;
}

function withoutElectionLocks(spans: readonly Span[]): Span[] {
  const fenced = new Set(spans.flatMap(({ node, type, token }) => (type === "fence" ? `${node} ${token}` : [])));
  const ofElections = new Set(spans.flatMap((span) => (fenced.has(`${span.node} ${span.token}`) ? span.name : [])));
  return spans.filter(({ type, name }) => type === "fence" || !ofElections.has(name));
}

/** Such as `POST /invoices is protected by the fence of w`. Components that protected nothing are named too. */
function describeLearned(
  { activity, baseline }: { readonly activity: Activity; readonly baseline: Baseline },
  options: { used: readonly Pick<Span, "node" | "type" | "name">[]; list: (habit: Habit) => readonly string[] },
): string[] {
  const { used, list } = options;
  const protecting = baseline.habits.filter((habit) => list(habit).length > 0);
  const describeOwner = (habit: Habit): string =>
    `${list(habit).slice(0, KINDS_SHOWN).map(describeFamily).join(" or ")} of ${habit.from}`;
  const learned = [...groupBy(protecting, describeOwner)].map(([owner, habits]) => {
    const kinds = [...new Set(habits.map(formatKind))];
    const more = kinds.length > KINDS_SHOWN ? [`${kinds.length - KINDS_SHOWN} more kinds of call`] : [];
    return `${listWords([...kinds.slice(0, KINDS_SHOWN), ...more])} ${kinds.length > 1 ? "are" : "is"} protected by ${owner}`;
  });
  const known = new Set(protecting.flatMap((habit) => [...list(habit), ...habit.permits]));
  const guarded = new Set(activity.listActions().flatMap(({ node, guard }) => (guard === undefined ? [] : node)));
  const idle = used
    .filter((span) => !known.has(nameFamily(span)) && (span.type === "admitted" || !guarded.has(span.node)))
    .map((span) => `${describeFamily(nameFamily(span))} of ${findGroup(activity.run, span.node)}`);
  const unused = [...new Set(idle)].slice(0, KINDS_SHOWN);
  const rest = unused.length === 0 ? [] : [`${listWords(unused)} protected no call that was seen without faults`];
  return [...learned, ...rest];
}
