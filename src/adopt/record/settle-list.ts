// Joins the segments of a recording into one list that the simulator replays as it was recorded.
//
// Races between the requests of two tests need both in one database. So a segment first runs without the statements that
// cleared the database before it, and without fixtures that are there already. It gets them back only if it differs.
import { formatSteps, type Aliases } from "./format-steps.ts";
import {
  describeKeys,
  listProducers,
  SOURCE_MARK,
  type Keys,
  type RecordedStep,
  type Segment,
  type Source,
} from "./recorded-step.ts";
import type { StepResult } from "./replay-steps.ts";

/** The repair after each replay. The last ones only remove steps, so that the list ends as one that was seen to work. */
const MEANS = ["share", "share", "share", "share", "isolate", "remove", "remove", "remove"] as const;

export interface Difference {
  /** The step as a scenario writes it. */
  readonly keys: Keys;
  readonly text: string;
  /** Number of steps that were left out for it, with itself. 0 if it stays in the list. */
  readonly removed: number;
}

export interface SettledList {
  readonly steps: readonly RecordedStep[];
  readonly written: readonly Keys[];
  readonly differences: readonly Difference[];
  /** Number of requests that were left out. */
  readonly lost: number;
}

type Replayer = (steps: readonly Keys[]) => Promise<readonly StepResult[]>;

export async function settleList(groups: readonly (readonly RecordedStep[])[], replay: Replayer): Promise<SettledList> {
  const list = new List(groups);
  for (let count = 0; ; count++) {
    const { steps, aliases } = list.arrange();
    const written = formatSteps(steps, aliases);
    if (!steps.some(({ kind }) => kind === "request"))
      return { steps: [], written: [], differences: list.differences, lost: list.lost };
    const results = await replay(written);
    const replayed = steps
      .slice(0, results.length + 1)
      .map((step, i) => ({ step, keys: written[i] as Keys, result: results[i] }));
    const means = MEANS[count];
    if (means !== undefined && list.repair(replayed, means)) continue;
    const left = replayed.flatMap(({ step, keys, result }) => {
      const text = describeStatus(step, result) ?? describeRows(step, result);
      return text === undefined ? [] : { keys, text, removed: 0 };
    });
    return { steps, written, differences: [...list.differences, ...left], lost: list.lost };
  }
}

interface Replayed {
  readonly step: RecordedStep;
  readonly keys: Keys;
  readonly result: StepResult | undefined;
}

class List {
  readonly differences: Difference[] = [];
  readonly #groups: readonly (readonly RecordedStep[])[];
  readonly #indexes: ReadonlyMap<RecordedStep, number>;
  /** Segments of one stage share a database. Each stage but the first begins by clearing it. */
  readonly #stages = new Map<Segment, number>();
  /** The segments that begin a stage, and so run as they were recorded. */
  readonly #leaders = new Set<Segment>();
  /** Steps that fail because an earlier segment has done the same. */
  readonly #repeats = new Set<RecordedStep>();
  readonly #removed = new Set<RecordedStep>();
  readonly #aliases = new Map<RecordedStep, RecordedStep>();

  constructor(groups: readonly (readonly RecordedStep[])[]) {
    const needed = new Set(
      groups
        .flat()
        .flatMap((step) => listProducers(step).flatMap(({ segment }) => (segment === step.segment ? [] : segment))),
    );
    // A test that deletes shared fixtures comes after the others.
    const rank = (steps: readonly RecordedStep[]): number =>
      Number(
        steps.some(
          ({ segment, shape, isWrite }) =>
            isWrite && /\bDELETE\b/.test(shape) && segment.clears.length > 0 && !needed.has(segment),
        ),
      );
    this.#groups = groups.toSorted((a, b) => rank(a) - rank(b));
    this.#indexes = new Map(this.#groups.flat().map((step, i) => [step, i]));
  }

  get lost(): number {
    return [...this.#removed].filter(({ kind }) => kind === "request").length;
  }

  arrange(): { readonly steps: readonly RecordedStep[]; readonly aliases: Aliases } {
    const groups = this.#groups
      .map((steps) => steps.filter((step) => !this.#removed.has(step)))
      .filter((steps) => steps.length > 0);
    const findStage = (steps: readonly RecordedStep[]): number => this.#stages.get(steps[0]?.segment as Segment) ?? 0;
    const steps: RecordedStep[] = [];
    const done = new Map<string, RecordedStep[]>();
    let stage = 0;
    this.#aliases.clear();
    this.#leaders.clear();
    for (const group of groups.sort((a, b) => findStage(a) - findStage(b))) {
      const { segment } = group[0] as RecordedStep;
      if (findStage(group) !== stage) {
        stage = findStage(group);
        done.clear();
        this.#leaders.add(segment);
        steps.push(...segment.clears.filter((step) => !this.#removed.has(step)));
      }
      const used = new Set<RecordedStep>();
      for (const step of group) {
        const identity = this.#identify(step);
        const mayShare = step.kind === "fixture" || this.#repeats.has(step);
        const earlier = mayShare
          ? done.get(identity)?.find((other) => other.segment !== segment && !used.has(other))
          : undefined;
        if (earlier === undefined) done.set(identity, [...(done.get(identity) ?? []), step]);
        if (earlier === undefined) steps.push(step);
        else used.add(this.#aliases.set(step, earlier).get(step) as RecordedStep);
      }
    }
    return { steps, aliases: this.#aliases };
  }

  /**
   * @param means  `share`: segments that differ go on to a common stage. `isolate`: each gets its own. `remove`: their steps go.
   * @returns true if the list has changed.
   */
  repair(replayed: readonly Replayed[], means: "share" | "isolate" | "remove"): boolean {
    const done = new Map<string, RecordedStep>();
    /** Steps whose results say nothing, because a step that they need is being repaired. */
    const affected = new Set<RecordedStep>();
    const moved = new Set<Segment>();
    const findFreeStage = (): number => Math.max(0, ...this.#stages.values()) + 1;
    const next = findFreeStage();
    for (const { step, keys, result } of replayed) {
      const { segment } = step;
      if (step.kind === "clear") done.clear();
      if (moved.has(segment) || listProducers(step).some((other) => affected.has(other))) affected.add(step);
      if (affected.has(step) || this.#removed.has(step)) continue;
      const text = describeStatus(step, result);
      const identity = this.#identify(step);
      const earlier = done.get(identity);
      if (text === undefined) done.set(identity, earlier ?? step);
      const mayMove = means !== "remove" && segment.clears.length > 0 && !this.#leaders.has(segment);
      if (text === undefined && !(mayMove && describeRows(step, result) !== undefined)) continue;
      affected.add(step);
      // Each test signs up the same user, which the first one has done for all.
      const isRepeat = text !== undefined && earlier !== undefined && earlier.segment !== segment && step.isWrite;
      if (isRepeat && means !== "remove" && !this.#repeats.has(step)) this.#repeats.add(step);
      else if (mayMove) this.#move(segment, means === "share" ? next : findFreeStage(), moved);
      else this.differences.push({ keys, text: text ?? "", removed: this.#remove(step) });
    }
    return affected.size > 0;
  }

  /** Equal for steps that send the same. */
  #identify({ keys, sources }: RecordedStep): string {
    const describe = ({ step, path }: Source): string =>
      `${this.#indexes.get(this.#aliases.get(step) ?? step) ?? ""}${path}`;
    return describeKeys(keys).replace(SOURCE_MARK, (_, index: string) => describe(sources[Number(index)] as Source));
  }

  /** A segment that uses answers of a moved one has to follow it. */
  #move(segment: Segment, stage: number, moved: Set<Segment>): void {
    moved.add(segment);
    this.#stages.set(segment, stage);
    for (const step of this.#indexes.keys())
      if (
        (this.#stages.get(step.segment) ?? 0) < stage &&
        listProducers(step).some((other) => other.segment === segment)
      )
        this.#move(step.segment, stage, moved);
  }

  /** @returns the number of steps that go with it. */
  #remove(first: RecordedStep): number {
    const before = this.#removed.size;
    this.#removed.add(first);
    for (const step of this.#indexes.keys())
      if (listProducers(step).some((other) => this.#removed.has(other))) this.#removed.add(step);
    const count = this.#removed.size - before;
    // The same fixture would fail for the next segment too.
    for (const [step, earlier] of this.#aliases) if (earlier === first) this.#remove(step);
    return count;
  }
}

function describeStatus({ kind, status }: RecordedStep, result: StepResult | undefined): string | undefined {
  if (result === undefined) return "got no answer before the run ended";
  if (result.status === status) return result.problem === undefined ? undefined : `differs: ${result.problem}`;
  return kind === "request"
    ? `was answered ${status}, but in the simulator ${result.answer}`
    : `fails in the simulator: ${result.answer.replace(/^409 /, "")}`;
}

/** Jobs in the background may add to the rows of a step, so only missing ones count. */
function describeRows({ changes = {} }: RecordedStep, result: StepResult | undefined): string | undefined {
  for (const verb of new Set(Object.keys(changes).map((key) => key.split(" ")[0] ?? ""))) {
    const own = Object.entries(changes).filter(([key]) => key.startsWith(verb));
    const count = own.reduce((sum, [, rows]) => sum + rows, 0);
    const replayed = result?.changes[verb] ?? 0;
    if (replayed < count)
      return `changed ${count} ${count === 1 ? "row" : "rows"} by ${own.map(([key]) => key).join(" and ")}, but in the simulator ${replayed}`;
  }
  return undefined;
}
