// Judges an experiment by the outcomes of the same requests in turn. It asks for a reference only when the verdict needs it.
import type { RequestList } from "../lab/pack/request-list.ts";
import type { ListRuleOptions } from "../lab/scenario/list-rules.ts";
import {
  findLikeness,
  isViolation,
  isWarning,
  takeSample,
  type Candidate,
  type Likeness,
  type Tolerance,
} from "./compare.ts";
import type { Experiment, Outcome, Role, Schedule, SentRequest, Setting, Study } from "./experiment.ts";
import { createPlaceMatcher, findNoise } from "./noise.ts";

export interface Judgement extends Likeness {
  readonly outcome: Outcome;
  /** The outcomes to show beside it, each under its heading. */
  readonly shown: readonly (readonly [heading: string, outcome: Outcome])[];
  readonly tolerance: Tolerance;
}

export interface Knowledge extends Pick<ListRuleOptions, "ignore" | "bookkeeping"> {
  readonly list: RequestList;
  readonly noise?: readonly string[];
}

export class References {
  readonly setting: Setting;
  readonly #tolerance: Tolerance;
  readonly #known = new Map<string, Outcome>();
  readonly #isTwice: boolean;
  #hasLearned = false;

  constructor(setting: Setting, { list, ignore, bookkeeping, noise }: Knowledge) {
    this.setting = { ...setting, bookkeeping };
    this.#isTwice = JSON.stringify(setting.requests[0]) === JSON.stringify(setting.requests[1]);
    this.#tolerance = {
      noise: new Set(noise),
      isIgnored: createPlaceMatcher(ignore),
      isBookkeeping: createPlaceMatcher(bookkeeping),
      requests: setting.requests.map((step) => list.describe(step)),
      probes: setting.probes.map((step) => list.describe(step)),
    };
  }

  *inTurn(order: readonly Role[], isHurried = false): Study<Outcome> {
    const key = `${order.join()} ${isHurried}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    let outcome: Outcome;
    if (order[0] === 1 && this.#isTwice && this.setting.probes.length === 0) {
      const mirrored = yield* this.inTurn(order.length === 1 ? [0] : [0, 1], isHurried);
      outcome = { ...mirrored, answers: mirrored.answers.toReversed() };
    } else outcome = yield { ...this.setting, schedule: { type: "in-turn", order, isHurried } };
    this.#known.set(key, outcome);
    return outcome;
  }

  /** @returns the answer of a request that no order accepts. */
  *findRefusal(): Study<SentRequest | undefined> {
    const orders = [yield* this.inTurn([0, 1]), yield* this.inTurn([1, 0])];
    const role = ([0, 1] as const).find((one) => orders.every(({ answers }) => answers[one]?.type !== "accepted"));
    return role === undefined ? undefined : orders[role]?.answers[role];
  }

  *judgeOverlap(outcome: Outcome): Study<Judgement> {
    const ab = yield* this.inTurn([0, 1]);
    const ba = yield* this.inTurn([1, 0]);
    const candidates: Candidate[] = [{ outcome: ab }, { outcome: ba }];
    const judge = (): Likeness => findLikeness(outcome, candidates, this.#tolerance);
    const isAlarm = (): boolean => isViolation(judge().level) || isWarning(judge().level);
    // A request may be refused for the other one, if it then leaves no trace.
    const refused = ([0, 1] as const).filter((role) => outcome.answers[role]?.type !== "accepted");
    for (const without of [...refused.map((role) => [role]), ...(refused.length === 2 ? [refused] : [])])
      if (isAlarm())
        candidates.push({
          without,
          outcome: yield* this.inTurn(([0, 1] as const).filter((role) => !without.includes(role))),
        });
    yield* this.#learnNoise(judge());
    // A cache without invalidation may have expired only because the references rest.
    if (judge().level === "read")
      candidates.push({ outcome: yield* this.inTurn([0, 1], true) }, { outcome: yield* this.inTurn([1, 0], true) });
    const shown = [["A, then B", ab] as const, ["B, then A", ba] as const];
    return { ...judge(), outcome, shown, tolerance: this.#tolerance };
  }

  /** @param schedule  The one that gave the outcome. */
  *judgeInterruption(outcome: Outcome, schedule: Extract<Schedule, { type: "interrupt" }>): Study<Judgement> {
    const once = yield* this.inTurn([0]);
    const shown: (readonly [string, Outcome])[] = [["once", once]];
    const allowed = [once];
    const judge = (): Likeness =>
      findLikeness(
        outcome,
        allowed.map((one) => ({ outcome: one, without: [0, 1] })),
        this.#tolerance,
      );
    const others = [
      ["twice", [0, 1], outcome.answers[1] !== undefined],
      ["not at all", [], outcome.answers.every((answer) => answer?.type !== "accepted")],
    ] as const;
    for (const [heading, order, isAllowed] of others) {
      if (!isViolation(judge().level)) break;
      const reference = yield* this.inTurn(order);
      shown.push([heading, reference]);
      if (isAllowed) allowed.push(reference);
    }
    yield* this.#learnNoise(judge());
    const isUndone = isViolation(judge().level) && (yield* this.#isCompensated(schedule));
    const likeness: Likeness =
      isViolation(judge().level) && !isUndone ? judge() : { level: "same", extra: [], missing: [], nearest: once };
    return { ...likeness, outcome, shown, tolerance: this.#tolerance };
  }

  /** A failure may make the service write what it never writes otherwise. That is its own way to undo the request. */
  *#isCompensated(schedule: Extract<Schedule, { type: "interrupt" }>): Study<boolean> {
    if (schedule.by !== "reset") return false;
    const listCalls = ({ answers }: Outcome): SentRequest["calls"] => answers.flatMap((answer) => answer?.calls ?? []);
    const usual = new Set(listCalls(yield* this.inTurn([0, 1])).map(({ site }) => site));
    const alone = yield { ...this.setting, schedule: { ...schedule, isRetried: false } };
    return listCalls(alone).some(({ site, writes }) => writes.length > 0 && !usual.has(site));
  }

  /** Noise cannot change the number of rows, so such a difference needs no further run. */
  *#learnNoise({ level, extra, missing }: Likeness): Study<void> {
    const countAdded = (lines: Likeness["extra"]): number => lines.filter(({ change }) => change.type !== "set").length;
    if (this.#hasLearned || !isViolation(level) || countAdded(extra) !== countAdded(missing)) return;
    this.#hasLearned = true;
    const experiment: Experiment = { ...this.setting, schedule: { type: "in-turn", order: [0, 1] }, isRepeat: true };
    const first = takeSample(yield* this.inTurn([0, 1]), this.#tolerance);
    const second = takeSample(yield experiment, this.#tolerance);
    for (const place of findNoise(first, second)) this.#tolerance.noise.add(place);
  }
}
