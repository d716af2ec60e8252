// One rule for each promise of a cluster. `history/promises` finds the breaches, and `breach-words.ts` words them.
import { PROMISES, type Audit, type PromiseName } from "../../history/promises/audit.ts";
import { isCertain, listBreaches, type Breach } from "../../history/promises/breaches.ts";
import type { Lesson } from "../../history/promises/learn.ts";
import { defineChecker, type Checker, type CheckerContext } from "../../lab/checkers/checker.ts";
import { auditLog, type AuditLog } from "../../lab/checkers/history/audit-log.ts";
import type { OtherRuns, ProbeResult } from "../../lab/checkers/other-runs.ts";
import { defineView } from "../../lab/checkers/views/views.ts";
import { chooseAuditedLoad } from "../../lab/run/audited-load.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { listHeldPromises, type StatedPromises } from "../../lab/scenario/promises-schema.ts";
import { PROMISE_WORDS } from "../../results/promises.ts";
import { sentence, withoutPeriod } from "../../text/words.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { describeBreach } from "./breach-words.ts";

const UNFINISHED =
  "the run ended before the members had settled. Remove duration, so that the run waits for the final reads";

/** What the rules of one run share. */
export class PromiseJudge implements TraceListener {
  readonly triggers = [];
  /** Absent if the run is judged without further runs. */
  lesson: ProbeResult<Lesson> | undefined;
  readonly #log: AuditLog;
  #breaches: readonly Breach[] | undefined;

  constructor(log: AuditLog) {
    this.#log = log;
  }

  on(): void {}

  get audit(): Audit | undefined {
    return this.#log.read();
  }

  async consult(runs: OtherRuns): Promise<void> {
    this.lesson = await runs.learnPromises();
  }

  listBreaches(audit: Audit, lesson: Lesson, held: readonly PromiseName[]): readonly Breach[] {
    return (this.#breaches ??= listBreaches(audit, lesson, held));
  }
}

export const promiseJudge = defineView((views) => new PromiseJudge(views.of(auditLog)));

/** Empty without the key `promises`. */
export function createPromiseRules(scenario: Scenario): Checker[] {
  const { promises: stated } = scenario;
  if (stated === undefined) return [];
  const choice = chooseAuditedLoad(scenario);
  const history = "the workload records a history, which has rules of its own";
  const obstacle = choice.type === "audited" ? undefined : choice.type === "history" ? history : choice.advice;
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
        return { on: () => undefined, end: () => judgePromise(context, name, { judge, stated, obstacle }) };
      },
    });
  });
}

interface Subject {
  readonly judge: PromiseJudge;
  readonly stated: StatedPromises;
  /** Why the run has no auditor. */
  readonly obstacle: string | undefined;
}

function judgePromise(context: CheckerContext, name: PromiseName, { judge, stated, obstacle }: Subject): void {
  const isDeclared = stated[name] === true;
  const giveUp = (reason: string): void =>
    isDeclared ? context.inconclusive(`the promise cannot be judged: ${reason}`) : context.notApplicable(reason);
  if (obstacle !== undefined) return giveUp(obstacle);
  if (judge.lesson === undefined) return giveUp("it needs control runs, which this run cannot have");
  const { value: lesson, problem } = judge.lesson;
  if (lesson === undefined) return giveUp(problem);
  if (!lesson.judgeable.includes(name)) return giveUp(describeMissingEvidence(name));
  const held = listHeldPromises(stated, lesson.promises);
  if (!held.includes(name)) return context.notApplicable(PROMISE_WORDS[name].refutation);
  const { audit } = judge;
  if (audit === undefined) return context.inconclusive(UNFINISHED);

  context.judged(audit.exchanges.length);
  const own = judge.listBreaches(audit, lesson, held).filter(({ promise }) => promise === name);
  const certain = own.find(isCertain);
  const breach = certain ?? own[0];
  if (breach === undefined) return;
  const violation = describeBreach(breach, audit);
  // Fresh reads may be an accident of the design, until somebody declares or accepts them.
  if (certain === undefined || (name === "fresh" && !isDeclared)) context.warn(withoutPeriod(violation.message));
  else context.violated({ ...violation, hint: adviseOnBreach(name) });
}

function adviseOnBreach(name: PromiseName): string {
  const denial = `add promises: { ${name}: false }`;
  return name === "fresh"
    ? `The write may have been acknowledged before it was replicated. Only if stale reads are intended, ${denial}`
    : `If that is intended, ${denial}`;
}

export function describeMissingEvidence(name: PromiseName): string {
  if (name === "agree") return "no read was answered by two members";
  return name === "counted" ? "no read shows a sum of the writes" : "no read shows what the steps have written";
}
