// The experiments for one pair, or for one request that is interrupted.
import type { NodeNames } from "../../../trace/calls/pattern.ts";
import { compareLevels, isViolation, isWarning } from "../../../races/compare.ts";
import type { Observation, Role, Schedule, SeenCall, Analysis } from "../../../races/experiment.ts";
import { findHoldLimit, joinFootprints, nameBreakpoint } from "../../../races/gaps.ts";
import { createLocationMatcher, joinLocation, listLocations } from "../../../races/noise.ts";
import { PATIENCE_MS, WAIT_MS } from "../../../races/experiment-runner.ts";
import { References, type ExperimentVerdict } from "../../../races/references.ts";
import { listGaps } from "./choose-pairs.ts";
import { indexOf, type List } from "./list.ts";
import { filterCalls } from "./survey-list.ts";
import { range, type TestCases } from "./test-cases.ts";
import type {
  StepRef,
  TestCaseRef,
  ExperimentRef,
  PairTask,
  SurveyedStep,
  ListSurvey,
} from "../../../races/pair-model.ts";
import { assert } from "../../../ports/errors.ts";

/** An observation that no order has, before a run of its own has confirmed it. */
export interface Alarm {
  readonly judgement: ExperimentVerdict;
  /** The shortest first. */
  readonly testCases: readonly ExperimentRef[];
  /** The call that was held or interrupted; empty without one. */
  readonly site: string;
}

export interface TaskResult {
  /** Number of overlaps or interruptions that were judged. */
  tried: number;
  /** The worst one. */
  alarm?: Alarm;
  /** Why a test case did not work. */
  obstacle?: string;
  /** The latest overlap or interruption, which may have ended a process. */
  latest?: ExperimentRef | undefined;
}

interface ScheduleAtSite {
  readonly schedule: Exclude<Schedule, { type: "in-turn" }>;
  readonly site: string;
}

/** Gaps of one request that are tried. */
const GAPS_MAX = 8;
/** Repetitions within which a request may reach a limit: one on rows, on a counter, and on a counter that falls. */
const REPEATS_FOR_ROWS = [4, 12];
const REPEATS_FOR_COUNTER = [...REPEATS_FOR_ROWS, 60];
const REPEATS_MAX = 200;

export class PairJudge {
  readonly result: TaskResult = { tried: 0 };
  readonly #list: List;
  readonly #survey: ListSurvey;
  readonly #cases: TestCases;
  readonly #names: NodeNames;

  constructor(options: { list: List; survey: ListSurvey; cases: TestCases; names: NodeNames }) {
    this.#list = options.list;
    this.#survey = options.survey;
    this.#cases = options.cases;
    this.#names = options.names;
  }

  *run([a, b]: PairTask): Analysis<void> {
    assert(b === undefined || a <= b, "a pair names its steps in the order of the list");
    const cases = this.#cases;
    if (b === undefined) return yield* this.#interrupt({ ...cases.create(range(a), [a, a]), isSameNode: true });
    if (a === b) return yield* this.#twice(a);
    for (const testCases of [...cases.listAcross(a, b), ...cases.listWithEmptyCache(a, b)])
      for (const testCase of testCases) if (this.#isSettled || (yield* this.#overlap(testCase)) !== undefined) break;
  }

  get #isSettled(): boolean {
    return isViolation(this.result.alarm?.judgement.level ?? "same");
  }

  *#twice(index: number): Analysis<void> {
    const isRenewable = this.#list.isRenewable(index);
    let repeated: Observation | undefined;
    for (const [i, testCase] of this.#cases.listTwice(index).entries()) {
      const inTurn = this.#isSettled ? undefined : yield* this.#overlap(testCase);
      if (i === (isRenewable ? 1 : 0)) repeated = inTurn;
    }
    if (this.#isSettled || this.#list.facts[index]?.isRead === true) return;
    if (repeated?.answers[1]?.type === "accepted") yield* this.#raceForLastSuccess(index, repeated);
  }

  /** Repeats a request until it is refused, and overlaps its last success with the refusal. */
  *#raceForLastSuccess(index: number, repeated: Observation): Analysis<void> {
    const repeat = (round: number): StepRef => ({ index, round });
    for (const count of listRepeatCounts(repeated)) {
      const repeats = range(count).map(repeat);
      const testCase = this.#list.resolveCase(this.#cases.create([...range(index), ...repeats], [index, index]));
      const { failedSteps } = yield { ...testCase, probes: [], schedule: { type: "in-turn", order: [] } };
      const refused = repeats.findIndex((ref) => failedSteps.includes(this.#list.resolve(ref)));
      if (refused < 0) continue;
      const before = [...range(index), ...repeats.slice(0, Math.max(0, refused - 1))];
      if (refused > 1) yield* this.#overlap(this.#cases.create(before, [repeat(refused - 1), repeat(refused)]));
      return;
    }
  }

  /** @returns the observation of A and then B; `undefined` if no order accepts one of them. */
  *#overlap(testCase: TestCaseRef): Analysis<Observation | undefined> {
    const references = this.#createReferences(testCase, "serializable");
    const refusal = yield* references.findRefusal();
    if (refusal !== undefined) {
      this.result.obstacle ??= `no order accepts both; one gets ${refusal.status}`;
      return undefined;
    }
    const orders = [yield* references.inTurn([0, 1]), yield* references.inTurn([1, 0])] as const;
    const [a, b] = references.testCase.requests.map((step) => JSON.stringify(step));
    const held = (a === b ? ([0] as const) : ([0, 1] as const)).flatMap((role) =>
      this.#listHolds(testCase, orders, role),
    );
    yield* this.#try(testCase, references, [...held, { schedule: { type: "overlap", first: 0 }, site: "" }]);
    return orders[0];
  }

  #listHolds({ requests }: TestCaseRef, orders: readonly [Observation, Observation], first: Role): ScheduleAtSite[] {
    const { steps, hasJobs, restMs } = this.#survey;
    const second = first === 0 ? 1 : 0;
    // A request that only the other one makes possible has its calls in the second place.
    const { calls = [] } = orders[first].answers[first] ?? {};
    const own = filterCalls(calls, this.#survey);
    const theirs = joinFootprints(
      filterCalls(
        orders.flatMap(({ answers }) => answers[second]?.calls ?? []),
        this.#survey,
      ),
    );
    const step = steps[indexOf(requests[first])] as SurveyedStep;
    const other = steps[indexOf(requests[second])] as SurveyedStep;
    const [a, b] = orders[first].answers;
    const isOneProcess = a?.node === b?.node;
    const hold = (position: number, phase?: "after"): ScheduleAtSite[] => {
      const { site, step: call } = own[position] as SeenCall;
      const index = calls.findIndex((one) => one.step === call);
      const gate = nameBreakpoint(calls, index, this.#names);
      const limitMs = findHoldLimit(own, position);
      const patienceMs = Math.min(PATIENCE_MS, limitMs);
      const waitMs = Math.min(hasJobs ? restMs : WAIT_MS, limitMs - patienceMs);
      if (gate === undefined) return [];
      return [{ site, schedule: { type: "overlap", first, gate, ...(phase && { phase }), patienceMs, waitMs } }];
    };
    const gaps = listGaps(own, step, { ...other, ...theirs }).slice(0, GAPS_MAX);
    // In one process, the other request may queue behind a held call on their shared connection. Holding the answer of the
    // previous call opens the same gap, if that call went to another server.
    const isAfterOtherServer = (gap: number): boolean => gap > 0 && own[gap - 1]?.server !== own[gap]?.server;
    const answers = isOneProcess ? gaps.filter(isAfterOtherServer).flatMap((gap) => hold(gap - 1, "after")) : [];
    return [...gaps.flatMap((gap) => hold(gap)), ...answers];
  }

  /** A reset or a kill around each write that lasts. */
  *#interrupt(testCase: TestCaseRef): Analysis<void> {
    const references = this.#createReferences(testCase, "atomic");
    const { calls = [] } = (yield* references.inTurn([0])).answers[0] ?? {};
    const lasting = filterCalls(calls, this.#survey).filter(
      ({ writes, step }) => writes.length > 0 && step.request?.isTentative !== true,
    );
    const schedules = lasting.slice(0, GAPS_MAX).flatMap(({ step, site }, i) => {
      const gate = nameBreakpoint(
        calls,
        calls.findIndex((one) => one.step === step),
        this.#names,
      );
      const faults = [
        ["before", "reset"],
        ["after", "reset"],
        ["before", "kill"],
        ...(i + 1 === lasting.length ? [["after", "kill"] as const] : []),
      ] as const;
      return gate === undefined
        ? []
        : faults.map(([phase, by]) => ({
            site,
            schedule: { type: "interrupt", gate, phase, by, isRetried: true } as const,
          }));
    });
    yield* this.#try(testCase, references, schedules);
  }

  *#try(testCase: TestCaseRef, references: References, schedules: readonly ScheduleAtSite[]): Analysis<void> {
    const { result } = this;
    for (const { schedule, site } of schedules) {
      const judgement = yield* this.#judge(testCase, references, schedule);
      if (judgement === undefined) continue;
      result.tried++;
      const { level } = judgement;
      const isAlarm = isViolation(level) || isWarning(level);
      const isWorst = compareLevels(level, result.alarm?.judgement.level ?? "same") > 0;
      if (!isAlarm || !isWorst) continue;
      const whole = this.#describe(testCase, schedule, judgement);
      result.alarm = { judgement, site, testCases: [whole] };
      if (!isViolation(level)) continue;
      const shorter = yield* this.#shorten(whole, judgement);
      if (shorter !== undefined) result.alarm = { judgement, site, testCases: [shorter, whole] };
      return;
    }
  }

  *#judge(
    testCase: TestCaseRef,
    references: References,
    schedule: ScheduleAtSite["schedule"],
  ): Analysis<ExperimentVerdict | undefined> {
    this.result.latest = { ...testCase, schedule, bookkeeping: this.#survey.bookkeeping };
    const observation = yield { ...references.testCase, schedule };
    this.result.latest = undefined;
    if (observation.breakpoint === "missed" || observation.breakpoint === "given-up") return undefined;
    return yield* schedule.type === "overlap"
      ? references.judgeOverlap(observation)
      : references.judgeInterruption(observation, schedule);
  }

  /** Returns the test case with fewer steps before its requests, if the same damage remains. */
  *#shorten(whole: ExperimentRef, { level }: ExperimentVerdict): Analysis<ExperimentRef | undefined> {
    const schedule = whole.schedule as ScheduleAtSite["schedule"];
    const probes = level === "read" ? whole.probes : [];
    for (const before of [
      ...this.#cases.listShorter({ ...whole, probes }),
      ...(probes.length < whole.probes.length ? [whole.before] : []),
    ]) {
      const testCase = { ...whole, before, probes };
      const references = this.#createReferences(testCase, schedule.type === "overlap" ? "serializable" : "atomic");
      const { failedSteps, answers } = yield* references.inTurn([0, 1]);
      if (failedSteps.length > 0 || answers.every((answer) => answer?.type !== "accepted")) continue;
      if ((yield* this.#judge(testCase, references, schedule))?.level === level) return testCase;
    }
    return undefined;
  }

  #describe(testCase: TestCaseRef, schedule: Schedule, { observation, shown }: ExperimentVerdict): ExperimentRef {
    const changes = [observation, ...shown.map(([, one]) => one)].flatMap((one) => one.changes);
    const locations = changes.flatMap(({ server, location, column, value }) => [
      ...listLocations(value, joinLocation(location, column)),
      `${server} ${location}`,
    ]);
    const bookkeeping = this.#survey.bookkeeping.filter((entry) => locations.some(createLocationMatcher([entry])));
    const before = testCase.before.filter((ref) => !observation.failedSteps.includes(this.#list.resolve(ref)));
    return { ...testCase, before, schedule, bookkeeping };
  }

  #createReferences(testCase: TestCaseRef, rule: "serializable" | "atomic"): References {
    const { pack, rules } = this.#list;
    const bookkeeping = [...this.#survey.bookkeeping, ...(rules[rule]?.bookkeeping ?? [])];
    const { noise: random, times = [], unordered = [] } = this.#survey;
    const options = { list: pack, ignore: rules[rule]?.ignore, bookkeeping, noise: { random, times, unordered } };
    return new References(this.#list.resolveCase(testCase), options);
  }
}

/** The numbers of repetitions that are worth trying, after a request was accepted twice. */
function listRepeatCounts({ changes }: Observation): readonly number[] {
  const counters = changes.flatMap(({ type, value, was }) => {
    const from = Number(was ?? NaN);
    const to = Number(value ?? NaN);
    return type === "set" && Number.isFinite(from - to) && typeof value !== "boolean"
      ? { from, step: (from - to) / 2 }
      : [];
  });
  const mayReachZero = counters.some(({ from, step }) => step > 0 && from / step < REPEATS_MAX);
  if (mayReachZero) return [...REPEATS_FOR_COUNTER, REPEATS_MAX];
  if (counters.length > 0) return REPEATS_FOR_COUNTER;
  return changes.some(({ type }) => type === "new") ? REPEATS_FOR_ROWS : [];
}
