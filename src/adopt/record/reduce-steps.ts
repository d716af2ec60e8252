// Reduces a recording to its distinct flows. A request is distinct by its shape and by what happened to its subjects before.
// It stays together with the steps that bring about that state.
import { createHash } from "node:crypto";
import { describeKeys, listProducers, type RecordedStep, type Segment } from "./recorded-step.ts";

/** A subject with more steps is shared by many tests, as an administrator is. Only its origin counts then. */
const STEPS_OF_SUBJECT_MAX = 12;
/** Up to this number, all fixtures before a request stay, since a request may need one without naming it. */
const FIXTURES_MAX = 20;
/** The list ends after this number of steps, because the search grows with it. */
export const STEPS_MAX = 300;

export interface Reduction {
  /** The steps of each segment, in the order of the recording. */
  readonly groups: readonly (readonly RecordedStep[])[];
  /** Distinct requests beyond {@link STEPS_MAX}. */
  readonly omitted: number;
}

export function reduceSteps(lanes: readonly (readonly RecordedStep[])[]): Reduction {
  const segments = new Map<Segment, RecordedStep[]>();
  for (const step of lanes.flat())
    segments
      .set(step.segment, segments.get(step.segment) ?? [])
      .get(step.segment)
      ?.push(step);
  const needs = new Map<RecordedStep, readonly RecordedStep[]>();
  const distinct = new Map<string, RecordedStep>();
  for (const steps of segments.values())
    for (const [step, { signature, earlier }] of traceHistories(steps)) {
      needs.set(step, earlier);
      if (step.kind === "request" && !distinct.has(signature)) distinct.set(signature, step);
    }
  const kept = new Set<RecordedStep>();
  // A process without requests prepared the database for the others.
  const prepared = lanes
    .filter((steps) => steps.every(({ kind }) => kind !== "request"))
    .flatMap((steps) => steps.filter(({ isWrite }) => isWrite));
  const paid = new Set<unknown>();
  let omitted = 0;
  for (const step of [...prepared.slice(0, STEPS_MAX / 3), ...byWorth([...distinct.values()])]) {
    const added = new Set([step]);
    for (const one of added) for (const other of needs.get(one) ?? []) if (!kept.has(other)) added.add(other);
    // Equal fixtures of several tests are sent once.
    const costs = new Set(
      [...added]
        .map((one) => (one.kind === "fixture" ? describeKeys(one.keys) : one))
        .filter((cost) => !paid.has(cost)),
    );
    if (paid.size + costs.size > STEPS_MAX) omitted++;
    else {
      for (const one of added) kept.add(one);
      for (const cost of costs) paid.add(cost);
    }
  }
  const groups = [...segments].map(([{ isConcurrent }, steps]) => {
    const own = steps.filter((step) => kept.has(step));
    return isConcurrent ? splitFlows(own).flat() : own;
  });
  return { groups: groups.filter((steps) => steps.length > 0), omitted };
}

/** Races need writes, and one of each kind is worth more than a second one. */
function byWorth(steps: readonly RecordedStep[]): RecordedStep[] {
  const seen = new Set<string>();
  const rank = ({ shape, isWrite, status }: RecordedStep): number =>
    (seen.size === seen.add(shape).size ? 3 : 0) + (isWrite ? 0 : status < 400 ? 1 : 2);
  return steps
    .map((step) => ({ step, rank: rank(step) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ step }) => step);
}

function* traceHistories(
  steps: readonly RecordedStep[],
): Generator<[RecordedStep, { signature: string; earlier: RecordedStep[] }]> {
  const counts = new Map<unknown, number>();
  for (const { subjects } of steps) for (const subject of subjects) counts.set(subject, (counts.get(subject) ?? 0) + 1);
  const writes = new Map<unknown, RecordedStep[]>();
  const fixtures = new Map<unknown, RecordedStep>();
  const hasFewFixtures = steps.filter(({ kind }) => kind === "fixture").length <= FIXTURES_MAX;
  for (const step of steps) {
    const histories = step.subjects.map((subject) => writes.get(subject) ?? []);
    const producers = listProducers(step);
    const shapes = [...new Set([...producers, ...histories.flat()])].map(({ shape }) => shape).sort();
    const signature = createHash("sha1")
      .update([step.shape, ...shapes].join("\0"))
      .digest("base64");
    yield [step, { signature, earlier: [...producers, ...histories.flat(), ...fixtures.values()] }];
    const key = hasFewFixtures ? step : step.shape;
    if (step.kind === "fixture" && !fixtures.has(key) && fixtures.size < FIXTURES_MAX) fixtures.set(key, step);
    if (!step.isWrite) continue;
    step.subjects.forEach((subject, i) => {
      const history = histories[i] ?? [];
      const isShared = (counts.get(subject) ?? 0) > STEPS_OF_SUBJECT_MAX;
      // The first write of a typed name is its origin.
      if (!isShared || (history.length === 0 && typeof subject === "string")) writes.set(subject, [...history, step]);
    });
  }
}

/** Groups the steps that share a subject or an answer, by their first step. Fixtures come first, for all of them. */
export function splitFlows(steps: readonly RecordedStep[]): RecordedStep[][] {
  const parents = new Map<unknown, unknown>();
  const find = (key: unknown): unknown => (parents.has(key) ? find(parents.get(key)) : key);
  for (const step of steps)
    for (const other of [...step.subjects, ...listProducers(step)])
      if (find(other) !== find(step)) parents.set(find(other), find(step));
  const flows = new Map<unknown, RecordedStep[]>();
  for (const step of steps) flows.set(find(step), [...(flows.get(find(step)) ?? []), step]);
  const hasRequest = (flow: readonly RecordedStep[]): number => Number(flow.some(({ kind }) => kind === "request"));
  return [...flows.values()].sort((a, b) => hasRequest(a) - hasRequest(b));
}
