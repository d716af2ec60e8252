import { maskNumbers, type Failure } from "../../examine/failure/failure.ts";
import { plural } from "../../text/words.ts";

/** Failures of one fingerprint. */
export interface FailureGroup {
  readonly fingerprint: string;
  readonly count: number;
  readonly what: readonly string[];
  readonly message: string;
  /** The first failing seed in the order of the sweep. */
  readonly first: string;
  /** The seed whose run has the fewest records: the quickest to look at. */
  readonly quickest: string;
  /** True for a rule that was only ever violated after another one, so that its runs are in other groups too. */
  readonly isSecondary?: true;
}

/** Failures by fingerprint, the most frequent first. A secondary group follows for each violated rule that leads no group. */
export function groupFailures(failures: readonly Failure[]): FailureGroup[] {
  const leading = new Set(
    failures.flatMap(({ what, also = [] }) => what.filter((name) => also.every(({ rule }) => rule !== name))),
  );
  const secondary = failures.flatMap((failure) =>
    (failure.also ?? [])
      .filter(({ rule }) => !leading.has(rule))
      .map(({ rule, message }) => ({ ...failure, fingerprint: nameSecondary(rule), what: [rule], message })),
  );
  return [...collect(failures), ...collect(secondary).map((group) => ({ ...group, isSecondary: true as const }))];
}

/** The runs of a finding that have one headline, apart from its numbers. */
export interface Headline {
  readonly text: string;
  readonly count: number;
  /** The first such run. */
  readonly seed: string;
}

/** The different headlines of some runs, the most frequent first. Empty if all have the same one. */
export function listHeadlines(failures: readonly Failure[]): Headline[] {
  const titled = failures.filter(({ headline }) => headline !== undefined).toSorted((a, b) => a.place - b.place);
  // Singular and plural are alike, and so are lists of any length.
  const findShape = ({ headline = "" }: Failure): string =>
    maskNumbers(headline)
      .replace(/#(?:(?:\W+| and )#)+(?: more)?/g, "#")
      .replace(/\b(?:is|are|was|were)\b|s\b/g, "");
  const headlines = [...Map.groupBy(titled, findShape).values()].map((same) => {
    const [{ headline: text = "", seed }] = same as [Failure];
    return { text, count: same.length, seed };
  });
  return headlines.length < 2 ? [] : headlines.sort((a, b) => b.count - a.count);
}

/** The values of `plan.vary` that some failed runs had, one text for each setting: `electionTimeout 1s (8 runs), 300ms (1 run)`. */
export function describeDrawn(failures: readonly Failure[]): string[] {
  const settings = Map.groupBy(
    failures.flatMap(({ drawn = [] }) => drawn),
    ({ name }) => name,
  );
  return [...settings].map(([name, drawn]) => {
    const values = [...Map.groupBy(drawn, ({ value }) => value)].sort(([, a], [, b]) => b.length - a.length);
    const shown = values.slice(0, DRAWN_SHOWN).map(([value, { length }]) => `${value} (${plural(length, "run")})`);
    return `${name} ${shown.join(", ")}${values.length > DRAWN_SHOWN ? ", …" : ""}`;
  });
}

const DRAWN_SHOWN = 6;

/** True if two failed runs of a cluster had the same kinds of faults. */
export function haveSameDisruptions(first: Failure, second: Failure): boolean {
  return first.disruptions?.join() === second.disruptions?.join();
}

/** True if a failure belongs to the group with this fingerprint. */
export function isInGroup({ fingerprint: own, also = [] }: Failure, fingerprint: string): boolean {
  return own === fingerprint || also.some(({ rule }) => nameSecondary(rule) === fingerprint);
}

function nameSecondary(rule: string): string {
  return `${rule}:secondary`;
}

function collect(failures: readonly Failure[]): FailureGroup[] {
  return [...Map.groupBy(failures, ({ fingerprint }) => fingerprint)]
    .map(([fingerprint, members]) => {
      const first = members.reduce((a, b) => (b.place < a.place ? b : a));
      const quickest = members.reduce((a, b) =>
        b.records < a.records || (b.records === a.records && b.place < a.place) ? b : a,
      );
      const { what, message } = quickest;
      return { fingerprint, count: members.length, what, message, first: first.seed, quickest: quickest.seed };
    })
    .sort((a, b) => b.count - a.count || (a.fingerprint < b.fingerprint ? -1 : 1));
}
