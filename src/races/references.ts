// Judges an experiment by the observations of the same requests in turn. It asks for a reference only when the verdict needs it.
import type { RequestList } from "../lab/pack/request-list.ts";
import type { ListRuleOptions } from "../lab/scenario/list-rules.ts";
import {
  compareData,
  findNearestMatch,
  isViolation,
  isWarning,
  listBodies,
  listWrongProbes,
  takeSample,
  type Candidate,
  type Match,
  type Tolerance,
} from "./compare.ts";
import type { Observation, Role, Schedule, SentRequest, TestCase, Analysis } from "./experiment.ts";
import { createLocationMatcher, joinLocation, Noise, type NoisyLocations, type Sample } from "./noise.ts";

export interface ExperimentVerdict extends Match {
  readonly observation: Observation;
  /** The observations to show beside it, each under its heading. */
  readonly shown: readonly (readonly [heading: string, observation: Observation])[];
  readonly tolerance: Tolerance;
}

export interface ComparisonOptions extends Pick<ListRuleOptions, "ignore" | "bookkeeping"> {
  readonly list: RequestList;
  /** The noise that a survey of the whole list has found. */
  readonly noise?: NoisyLocations;
}

const ROLES = [0, 1] as const;

export class References {
  readonly testCase: TestCase;
  readonly #tolerance: Tolerance;
  readonly #known = new Map<string, Observation>();
  readonly #isTwice: boolean;
  /** The locations and the orders that a repetition has covered. */
  readonly #sampled = new Set<string>();
  readonly #repeated = new Set<string>();

  constructor(testCase: TestCase, { list, ignore, bookkeeping, noise }: ComparisonOptions) {
    this.testCase = { ...testCase, bookkeeping };
    this.#isTwice = JSON.stringify(testCase.requests[0]) === JSON.stringify(testCase.requests[1]);
    this.#tolerance = {
      noise: new Noise(noise),
      isIgnored: createLocationMatcher(ignore),
      isBookkeeping: createLocationMatcher(bookkeeping),
      requests: testCase.requests.map((step) => list.describe(step)),
      probes: testCase.probes.map((step) => list.describe(step)),
    };
  }

  *inTurn(order: readonly Role[], isHurried = false): Analysis<Observation> {
    const key = `${order.join()} ${isHurried}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    let observation: Observation;
    if (order[0] === 1 && this.#isTwice && this.testCase.probes.length === 0) {
      const mirrored = yield* this.inTurn(order.length === 1 ? [0] : [0, 1], isHurried);
      observation = { ...mirrored, answers: mirrored.answers.toReversed() };
    } else observation = yield { ...this.testCase, schedule: { type: "in-turn", order, isHurried } };
    this.#known.set(key, observation);
    return observation;
  }

  /** @returns the answer of a request that no order accepts. */
  *findRefusal(): Analysis<SentRequest | undefined> {
    const orders = [yield* this.inTurn([0, 1]), yield* this.inTurn([1, 0])];
    const role = ROLES.find((one) => orders.every(({ answers }) => answers[one]?.type !== "accepted"));
    return role === undefined ? undefined : orders[role]?.answers[role];
  }

  *judgeOverlap(observation: Observation): Analysis<ExperimentVerdict> {
    const ab = yield* this.inTurn([0, 1]);
    const ba = yield* this.inTurn([1, 0]);
    const candidates: Candidate[] = [{ observation: ab }, { observation: ba }];
    const judge = (): Match => findNearestMatch(observation, candidates, this.#tolerance);
    const isAlarm = (): boolean => isViolation(judge().level) || isWarning(judge().level);
    const orders: (readonly Role[])[] = [
      [0, 1],
      [1, 0],
    ];
    // A request may be refused for the other one, if it then leaves no trace.
    const refused = ROLES.filter((role) => observation.answers[role]?.type !== "accepted");
    const omissions = [...refused.map((role) => [role]), ...(refused.length === 2 ? [refused] : [])];
    for (const without of omissions) {
      if (!isAlarm()) break;
      const order = ROLES.filter((role) => !without.includes(role));
      orders.push(order);
      candidates.push({ without, observation: yield* this.inTurn(order) });
    }
    yield* this.#learnNoise(observation, orders, judge);
    // A read that lists things in the order of their arrival may show any order after an overlap.
    this.#tolerance.noise.learnOrder(this.#sampleProbes(ab), this.#sampleProbes(ba));
    // A cache without invalidation may have expired only because the references rest.
    if (judge().level === "read")
      candidates.push(
        { observation: yield* this.inTurn([0, 1], true) },
        { observation: yield* this.inTurn([1, 0], true) },
      );
    const shown = [["A, then B", ab] as const, ["B, then A", ba] as const];
    return { ...judge(), observation, shown, tolerance: this.#tolerance };
  }

  /** @param schedule  The one that gave the observation. */
  *judgeInterruption(
    observation: Observation,
    schedule: Extract<Schedule, { type: "interrupt" }>,
  ): Analysis<ExperimentVerdict> {
    const once = yield* this.inTurn([0]);
    const shown: (readonly [string, Observation])[] = [["once", once]];
    const allowed = [once];
    const judge = (): Match =>
      findNearestMatch(
        observation,
        allowed.map((one) => ({ observation: one, without: [0, 1] })),
        this.#tolerance,
      );
    const others = [
      ["twice", [0, 1], observation.answers[1] !== undefined],
      ["not at all", [], observation.answers.every((answer) => answer?.type !== "accepted")],
    ] as const;
    for (const [heading, order, isAllowed] of others) {
      if (!isViolation(judge().level)) break;
      const reference = yield* this.inTurn(order);
      shown.push([heading, reference]);
      if (isAllowed) allowed.push(reference);
    }
    yield* this.#learnNoise(observation, [[0, 1]], judge);
    const isUndone = isViolation(judge().level) && (yield* this.#isCompensated(schedule));
    const match: Match =
      isViolation(judge().level) && !isUndone ? judge() : { level: "same", extra: [], missing: [], nearest: once };
    return { ...match, observation, shown, tolerance: this.#tolerance };
  }

  /** A failure may make the service write what it never writes otherwise. That is its own way to undo the request. */
  *#isCompensated(schedule: Extract<Schedule, { type: "interrupt" }>): Analysis<boolean> {
    if (schedule.by !== "reset") return false;
    const listCalls = ({ answers }: Observation): SentRequest["calls"] =>
      answers.flatMap((answer) => answer?.calls ?? []);
    const usual = new Set(listCalls(yield* this.inTurn([0, 1])).map(({ site }) => site));
    const alone = yield { ...this.testCase, schedule: { ...schedule, isRetried: false } };
    return listCalls(alone).some(({ site, writes }) => writes.length > 0 && !usual.has(site));
  }

  /** Repeats references in another run, for as long as the observation differs in values that may be noise. */
  *#learnNoise(observation: Observation, orders: readonly (readonly Role[])[], judge: () => Match): Analysis<void> {
    const tolerance = this.#tolerance;
    for (const order of orders) {
      const { level, nearest } = judge();
      // Noise in a column that is not compared would excuse a wrong read.
      if (!isViolation(level) && listWrongProbes(observation, nearest, tolerance).length === 0) return;
      const reference = yield* this.inTurn(order);
      const locations = new Set([...observation.changes, ...reference.changes].map(({ location }) => location));
      const written = reference.changes.map(({ location, column }) => joinLocation(location, column));
      // One order may draw a value where the other writes a constant, as for a name that is taken.
      const hasOwnValues = compareData(reference, yield* this.inTurn([0, 1]), tolerance).extra.length > 0;
      const isNews = this.#repeated.size === 0 || hasOwnValues || written.some((one) => !this.#sampled.has(one));
      if (!isNews || this.#repeated.has(order.join())) continue;
      this.#repeated.add(order.join());
      for (const one of written) this.#sampled.add(one);
      const repetition = yield { ...this.testCase, schedule: { type: "in-turn", order }, isRepeat: true };
      tolerance.noise.learn(takeSample(reference, tolerance, locations), takeSample(repetition, tolerance, locations));
    }
  }

  #sampleProbes(observation: Observation): Sample {
    return { context: observation, values: listBodies(observation.probes, this.#tolerance.probes) };
  }
}
