// One rule for each promise of a cluster. `history/promises` finds the breaches, and `breach-words.ts` words them.
import { nameSubject, type Audit, type Exchange } from "../../history/promises/audit.ts";
import { PROMISES, type PromiseName } from "../../history/promises/names.ts";
import { isCertain, listBreaches, type Breach, listReadsOf } from "../../history/promises/breaches.ts";
import { listGaps } from "../../history/promises/gaps.ts";
import { type Lesson, listFreshReads } from "../../history/promises/learn.ts";
import { defineChecker, type Checker, type CheckerContext } from "../../lab/checkers/checker.ts";
import { faultLog, type FaultLog } from "../../lab/checkers/faults/fault-log.ts";
import { auditLog, type AuditLog } from "../../lab/checkers/history/audit-log.ts";
import type { OtherRuns, ProbeResult } from "../../lab/checkers/other-runs.ts";
import { defineView } from "../../lab/checkers/views/views.ts";
import { chooseAuditedLoads } from "../../lab/run/audited-load.ts";
import { hasAuditor, isAuditAlone } from "../../lab/scenario/auditor.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { listHeldPromises, type StatedPromises } from "../../lab/scenario/promises-schema.ts";
import { PROMISE_WORDS } from "../../results/promises.ts";
import { sentence, withoutPeriod, listWords } from "../../text/words.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { nameControlSeed } from "../../history/promises/control-seeds.ts";
import { describeBreach, describeGap } from "./breach-words.ts";

const UNFINISHED =
  "the run ended before the members had settled. Remove duration, so that the run waits for the final reads";

/** What the rules of one run share. */
export class PromiseJudge implements TraceListener {
  readonly triggers = [];
  /** Absent if the run is judged without further runs. */
  lesson: ProbeResult<Lesson> | undefined;
  readonly #log: AuditLog;
  #judged: { readonly audit: Audit; readonly breaches: readonly Breach[] } | undefined;

  constructor(log: AuditLog) {
    this.#log = log;
  }

  on(): void {}

  async consult(runs: OtherRuns): Promise<void> {
    this.lesson = await runs.learnPromises();
  }

  judge(lesson: Lesson, held: readonly PromiseName[]): { readonly audit: Audit; readonly breaches: readonly Breach[] } {
    if (this.#judged !== undefined) return this.#judged;
    const audit = this.#log.read(lesson.steps) as Audit;
    return (this.#judged = { audit, breaches: listBreaches(audit, lesson, held) });
  }
}

export const promiseJudge = defineView((views) => new PromiseJudge(views.of(auditLog)));

/** Empty without the key `promises`, and if the auditor gets a run of its own. */
export function createPromiseRules(scenario: Scenario): Checker[] {
  const { promises: stated } = scenario;
  if (stated === undefined) return [];
  const choice = chooseAuditedLoads(scenario);
  if (choice.type === "audited" && !hasAuditor(scenario)) return [];
  const history = "the workload records a history, which has rules of its own. Remove the key promises";
  const obstacle = choice.type === "audited" ? undefined : choice.type === "history" ? history : choice.advice;
  const isRow = scenario.workload.some(({ audit }) => audit?.until !== undefined);
  const hasOwnChecks = isAuditAlone(scenario);
  return PROMISES.filter((name) => stated[name] !== false).map((name) => {
    const { rule, claim, headline } = PROMISE_WORDS[name];
    return defineChecker(rule, {
      title: withoutPeriod(sentence(claim)),
      headline,
      rule: sentence(claim),
      isAsked: true,
      triggers: [],
      create(context) {
        const judge = context.views.of(promiseJudge);
        const faults = context.views.of(faultLog);
        const subject = { judge, stated, obstacle, isRow, hasOwnChecks, faults };
        return { on: () => undefined, end: () => judgePromise(context, name, subject) };
      },
    });
  });
}

interface Subject {
  readonly judge: PromiseJudge;
  readonly stated: StatedPromises;
  /** Why the run has no auditor. */
  readonly obstacle: string | undefined;
  /** True in a table, where a control that breaks a promise has a row of its own. */
  readonly isRow: boolean;
  /** True if another run has judged the scenario's own checks. Its data is then not the only point of the test. */
  readonly hasOwnChecks: boolean;
  readonly faults: FaultLog;
}

function judgePromise(context: CheckerContext, name: PromiseName, subject: Subject): void {
  const { judge, stated, obstacle, isRow, hasOwnChecks, faults } = subject;
  const isDeclared = stated[name] === true;
  const giveUp = (reason: string): void =>
    isDeclared ? context.inconclusive(`the promise cannot be judged: ${reason}`) : context.notApplicable(reason);
  if (obstacle !== undefined) return giveUp(obstacle);
  if (judge.lesson === undefined) return giveUp("it needs control runs, which this run cannot have");
  const { value: lesson, problem } = judge.lesson;
  if (lesson === undefined) return context.inconclusive(`the data cannot be judged: ${problem}`);
  const assumed = listFreshReads(lesson).length > 0 ? [...lesson.promises, "fresh" as const] : lesson.promises;
  const held = listHeldPromises(stated, assumed).filter((own) => lesson.judgeable.includes(own));
  const lagging = stated.fresh === true ? [] : lesson.lagging;
  const hasFaults = faults.started.some(({ from }) => from > 0);
  if (isRow && hasFaults && held.includes(name) && isBrokenWithoutFaults(name, { ...lesson, lagging }))
    return context.warn(`it could not be judged, because the control run without faults breaks it`);
  const { audit, breaches } = judge.judge({ ...lesson, lagging }, held);
  const own = breaches.filter(({ promise }) => promise === name);
  const certain = Map.groupBy(own.filter(isCertain), (breach) => nameBreachSite(breach, audit));
  const isTested = name !== "durable" || audit.restartedAt !== undefined;
  if (held.includes(name) && isTested) context.judged(audit.exchanges.length);
  for (const [site, alike] of certain) {
    const [first] = alike as [Breach];
    const hint = adviseOnBreach(first, audit, lesson);
    context.violated({ ...describeBreach(first, audit), site, amount: countDamage(alike), hint });
  }
  if (certain.size > 0) return;

  // One rule speaks for all about what is missing.
  const undenied = listHeldPromises(stated, PROMISES);
  const [gap] = name === undenied[0] && !audit.isCutShort ? listGaps(audit, lesson, undenied) : [];
  // A table names the steps that no read shows, once for all rows.
  const isMinor = gap?.type === "unmatched" && hasOwnChecks && (isRow || !isDeclared);
  if (gap !== undefined && !isMinor) return context.inconclusive(describeGap(gap, lesson));
  if (gap !== undefined && !isRow) context.warn(describeGap(gap, lesson));
  if (!lesson.judgeable.includes(name)) return giveUp(describeMissingEvidence(name));
  if (!held.includes(name)) return context.notApplicable(describeExemption(name, lesson));
  if (audit.isCutShort === true) return context.inconclusive(UNFINISHED);
  const [control] = Object.entries(lesson.broken ?? {}).find(([, names]) => names.includes(name)) ?? [];
  const isPartial = name === "fresh" && lagging.length > 0;
  if (isPartial) context.unchecked(`${nameLagging(lesson)}, because a control run shows old data there`);
  if (control !== undefined && !isRow && !isPartial)
    return context.inconclusive(
      `a control run breaks this promise. To see that, use --seed ${nameControlSeed(control)}`,
    );
  if (!isTested) return context.notApplicable("no node was restarted");
  if (own[0] !== undefined) context.warn(withoutPeriod(describeBreach(own[0], audit).message));
}

const BREACH_WORDS: Readonly<Record<Breach["type"], string>> = {
  miss: "a missing write",
  count: "a wrong count",
  repeat: "a repeated write",
  difference: "a difference",
  silence: "no answer",
};

function nameBreachSite(breach: Breach, { steps }: Audit): string {
  const { step } = listReadsOf(breach)[0] as Exchange;
  return `${BREACH_WORDS[breach.type]} in ${steps[step]?.name ?? ""}`;
}

/** A write that several members or phases lack counts once. Of wrong counts, the worst one counts by its error. */
function countDamage(breaches: readonly Breach[]): number {
  const errors = breaches.map((breach) =>
    breach.type === "count"
      ? Math.max(breach.count.least - breach.count.value, breach.count.value - breach.count.most)
      : 0,
  );
  const subjects = breaches.map((breach) => {
    if (breach.type === "miss") return breach.miss.write.record;
    return breach.type === "repeat" ? breach.repeat.mark : nameSubject(listReadsOf(breach)[0] as Exchange);
  });
  return errors.reduce((most, error) => Math.max(most, Math.ceil(error)), new Set(subjects).size);
}

/** Such a failure is told once, in the row of that control. A write that is lost without a fault is lost at a restart too. */
function isBrokenWithoutFaults(name: PromiseName, { broken: { calm = [] } = {}, lagging }: Lesson): boolean {
  if (name === "fresh" && lagging.length > 0) return false;
  return calm.includes(name) || (name === "durable" && calm.includes("kept"));
}

/** Each denial hides the damage just shown, and says so. */
function adviseOnBreach(breach: Breach, { exchanges, steps }: Audit, { lagging }: Lesson): string {
  const { promise } = breach;
  const denial = `Only if that is intended, add promises: { ${promise}: false }, which turns this rule off`;
  if (promise === "fresh") {
    const { step } = listReadsOf(breach)[0] as Exchange;
    const fact = lagging.includes(step) ? "" : `${nameSteps(steps, [step])} is fresh in every control run. `;
    return `${fact}The write may have been acknowledged before it was replicated. ${denial}`;
  }
  if (promise === "agree") return `${denial}. If the members only need longer, write promises: { within: 30m }`;
  if (breach.type !== "miss") return denial;
  const { read, write } = breach.miss;
  const marks = write.marks.filter((mark) => mark !== write.key);
  const other = exchanges.find(
    (own) => own.phase === read.phase && own.step !== read.step && marks.some((mark) => own.marks.includes(mark)),
  );
  return other === undefined
    ? denial
    : `${other.request} still shows that write. Only if ${read.request} hides it by design, give its step audit: false`;
}

/** Why a promise for which the steps give evidence is not assumed, as a clause. */
export function describeExemption(name: PromiseName, lesson: Lesson): string {
  if (name !== "fresh") return "the members write their data to no file";
  return `a control run shows old data for ${nameLagging(lesson)}`;
}

export function nameLagging({ steps, lagging }: Lesson): string {
  return nameSteps(steps, lagging);
}

/** Steps with one request line, as in GraphQL, differ by their numbers. */
export function nameSteps(steps: Audit["steps"], chosen: readonly number[]): string {
  const names = chosen.map((step) => {
    const name = steps[step]?.name ?? "";
    const isAmbiguous = steps.some((other, i) => other.name === name && !chosen.includes(i));
    return isAmbiguous ? `${name} (step ${step + 1})` : name;
  });
  return listWords([...new Set(names)]);
}

export function describeMissingEvidence(name: PromiseName): string {
  if (name === "agree") return "no read was answered by two members";
  return name === "counted"
    ? "no read shows a sum or a list of the writes"
    : "no read shows what the steps have written";
}
