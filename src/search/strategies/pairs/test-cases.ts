// The test cases in which two steps can be sent. A test gives each request an object of its own, so some variations aim them at one.
import type { StepFacts } from "../../../lab/pack/request-list.ts";
import { conflict, shareLocation } from "../../../races/gaps.ts";
import { indexOf, type List } from "./list.ts";
import type { StepRef, TestCaseRef, SurveyedStep, ListSurvey } from "../../../races/pair-model.ts";

const PROBES_MAX = 3;
const SIBLINGS_MAX = 3;
/** Steps between two requests above which the list is not sent again without the first one. */
const DETOUR_MAX = 40;

export class TestCases {
  readonly #list: List;
  readonly #survey: ListSurvey;
  readonly #needs = new Map<number, readonly number[]>();

  constructor(list: List, survey: ListSurvey) {
    this.#list = list;
    this.#survey = survey;
  }

  /** A step twice: as it is, with new unique values, and about a sibling of its object or as another user. */
  listTwice(index: number): TestCaseRef[] {
    const { uses, user } = this.#facts(index);
    const before = range(index);
    const { setup, facts } = this.#list;
    const kept = [...setup, ...facts.slice(0, index)].flatMap(({ keeps }) => Object.keys(keeps)).reverse();
    const siblings = uses.flatMap((name) => {
      const other = kept.find((one) => !uses.includes(one) && this.#areAlike([name, index], [one, index]));
      return other === undefined ? [] : { names: { [name]: other } };
    });
    const signedIn = [
      ...setup,
      ...before.filter((i) => this.#survey.steps[i]?.opensSession).map((i) => this.#facts(i)),
    ];
    const others = signedIn.map((one) => one.user).filter((one) => !one.includes("{"));
    const users = [...new Set(others.reverse())].filter((other) => other !== user).map((other) => ({ user: other }));
    const hasSession = user !== "" || this.#findSession(index, user) !== undefined;
    const round = this.#list.isRenewable(index) ? { round: 1 } : undefined;
    const changes = [...siblings, ...(hasSession ? users.filter((one) => one.user !== "").slice(0, 2) : [])].slice(
      0,
      SIBLINGS_MAX,
    );
    const seconds = [
      index,
      ...(round ? [{ index, ...round }] : []),
      ...(this.#list.namesClient(index) ? [{ index, ...round, client: 1 }] : []),
      ...changes.map((change) => ({ index, ...round, ...change })),
    ];
    return [...seconds.map((second) => this.create(before, [index, second])), ...this.#listTwins(index)];
  }

  /** Two steps of one route that the list sends with other values or as other users. */
  #listTwins(index: number): TestCaseRef[] {
    const { route } = this.#facts(index);
    const text = JSON.stringify(this.#list.resolve(index));
    const twin = this.#list.facts.findIndex(
      (facts, i) => i > index && facts.route === route && JSON.stringify(this.#list.resolve(i)) !== text,
    );
    return twin < 0 ? [] : (this.listAcross(index, twin).at(-1) ?? []).slice(0, 1);
  }

  /** Two steps: with the second aimed at the object of the first, and as they are. Of each inner list, the first that works counts. */
  listAcross(a: number, b: number): TestCaseRef[][] {
    const { uses: first } = this.#facts(a);
    const { uses: second } = this.#facts(b);
    const aims = second.flatMap((name) => {
      const other = first.includes(name)
        ? undefined
        : first.find((one) => !second.includes(one) && this.#areAlike([one, a], [name, b]));
      return other === undefined ? [] : [[name, other] as const];
    });
    // The last aim is the object, where an earlier one may be the user.
    const changes = [aims, ...(aims.length > 1 ? aims.map((aim) => [aim]) : [])].filter(({ length }) => length > 0);
    const refs = [
      ...changes.slice(0, SIBLINGS_MAX).map((names) => ({ index: b, names: Object.fromEntries(names) })),
      b,
    ];
    return refs.map((ref) => {
      const needed = this.listNeeded([ref]);
      const free =
        b - a > DETOUR_MAX ? [] : [range(b).filter((i) => i < a || (i !== a && !this.#listNeeds(i).includes(a)))];
      const withoutFirst = needed.includes(a) ? [] : [[...range(a), ...needed.filter((i) => i > a)], ...free];
      const prefixes = new Map([...withoutFirst, range(b)].map((before) => [before.join(), before]));
      return [...prefixes.values()].map((before) => this.create(before, [a, ref]));
    });
  }

  /** A read that fills a cache and a write, without the earlier reads that would have filled the cache already. */
  listWithEmptyCache(a: number, b: number): TestCaseRef[][] {
    const fillsCache = (ref: StepRef): boolean => this.#survey.steps[indexOf(ref)]?.fillsCache === true;
    if (fillsCache(a) === fillsCache(b)) return [];
    return this.listAcross(a, b).map((testCases) =>
      testCases.flatMap(({ before, requests }) => {
        const needed = this.listNeeded([...before.filter((ref) => !fillsCache(ref)), ...requests]);
        const rest = before.filter((ref) => !fillsCache(ref) || needed.includes(indexOf(ref)));
        return rest.length === before.length ? [] : this.create(rest, requests);
      }),
    );
  }

  create(before: readonly StepRef[], requests: readonly [StepRef, StepRef]): TestCaseRef {
    const { restMs, isSameNode, steps } = this.#survey;
    const pair = requests.map((ref) => steps[indexOf(ref)] as SurveyedStep);
    const sent = new Set([...before, ...requests].map(indexOf));
    const isConcerned = (probe: SurveyedStep): boolean =>
      probe.hasHiddenState ||
      probe.reads.length === 0 ||
      pair.some((step) => conflict(step, probe) || step.hasHiddenState);
    const distance = (i: number): number => Math.abs(i - indexOf(requests[1]));
    const usable = steps
      .flatMap((step, i) =>
        step.isProbe && isConcerned(step) && this.#listNeeds(i).every((one) => sent.has(one)) ? i : [],
      )
      .sort((x, y) => distance(x) - distance(y));
    const distinct = new Map(
      usable.toReversed().map((i) => [JSON.stringify({ ...this.#list.resolve({ index: i }), keep: 0, expect: 0 }), i]),
    );
    const probes = usable.filter((i) => [...distinct.values()].includes(i)).slice(0, PROBES_MAX);
    return { before, requests, probes, restMs, isSameNode };
  }

  /** Shorter lists of steps before a test case's requests: those whose names and sessions they use, and also those whose data they read. */
  listShorter({ before, requests, probes }: TestCaseRef): StepRef[][] {
    const { steps } = this.#survey;
    const named = new Set(this.listNeeded([...requests, ...probes]));
    const isRepeat = (ref: StepRef): boolean => typeof ref !== "number";
    const read = new Set(named);
    const locations = [...requests, ...probes].flatMap((ref) => steps[indexOf(ref)]?.reads ?? []);
    const readsByNames = [...named].flatMap((i) => steps[i]?.reads ?? []);
    const created = new Set(named);
    for (const index of before.map(indexOf).reverse()) {
      const { reads, writes } = steps[index] as SurveyedStep;
      const add = (to: Set<number>): void => [index, ...this.#listNeeds(index)].forEach((i) => to.add(i));
      if (shareLocation(writes, [...locations, ...readsByNames]) && !shareLocation(writes, reads.slice(1)))
        add(created);
      if (shareLocation(writes, [...locations, ...readsByNames]) || this.#facts(index).isFixture) add(read);
    }
    const all = [named, created, read].map((kept) => before.filter((ref) => isRepeat(ref) || kept.has(indexOf(ref))));
    return all.filter(({ length }, i) => length < before.length && length !== all[i - 1]?.length);
  }

  /** The steps whose names and sessions these need, directly or not, in their order. */
  listNeeded(refs: readonly StepRef[]): number[] {
    const direct = refs.flatMap((ref) => {
      const index = indexOf(ref);
      const { names = {}, user = this.#facts(index).user } = typeof ref === "number" ? {} : ref;
      const sources = this.#facts(index).uses.map((name) => this.#findSource(names[name] ?? name, index));
      return [...sources, this.#findSession(index, user)].filter((source) => source !== undefined);
    });
    return [...new Set(direct.flatMap((index) => [index, ...this.#listNeeds(index)]))].sort((a, b) => a - b);
  }

  #listNeeds(index: number): readonly number[] {
    const known = this.#needs.get(index) ?? this.listNeeded([index]);
    this.#needs.set(index, known);
    return known;
  }

  #facts(index: number): StepFacts {
    return this.#list.facts[index] as StepFacts;
  }

  #findSource(name: string, before: number): number | undefined {
    const index = this.#list.facts.findLastIndex(({ keeps }, i) => i < before && name in keeps);
    return index < 0 ? undefined : index;
  }

  #findSession(before: number, user: string): number | undefined {
    const index = this.#survey.steps.findLastIndex(
      ({ opensSession }, i) => i < before && opensSession && this.#facts(i).user === user,
    );
    return index < 0 ? undefined : index;
  }

  /** True if one route gave both names, at one path of its answer. */
  #areAlike(...uses: readonly (readonly [name: string, at: number])[]): boolean {
    const [a, b] = uses.map(([name, at]) => {
      const index = this.#findSource(name, at);
      const source = index === undefined ? this.#list.setup.findLast(({ keeps }) => name in keeps) : this.#facts(index);
      return source && `${source.route} ${source.keeps[name] ?? ""}`;
    });
    return a !== undefined && a === b;
  }
}

export function range(length: number): number[] {
  return Array.from({ length }, (_, i) => i);
}
