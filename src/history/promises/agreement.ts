// Compares the last answers of the members to one read.
import { isSuccess, nameSubject, showsAll, type Audit, type Exchange, type Write } from "./audit.ts";
import { readNumber, type CounterModel } from "./counters.ts";
import { Registers, type RegisterModel } from "./registers.ts";

/** The path under which the order of an answer's marks counts as one of its parts. */
export const ORDER = "the order of its entries";
const STATUS = "status";

export interface Difference {
  readonly answers: readonly Exchange[];
  /** `data`: written values differ, or an order that is data. `field`: a word does, such as a state. `doubt`: a number, an id, a time or an order does, which may mean nothing. */
  readonly kind: "data" | "field" | "doubt";
  /** Absent if the marks differ. */
  readonly path?: string;
  /** The writes that only some of the answers show. */
  readonly writes: readonly Write[];
}

export interface Meanings {
  readonly registers: readonly RegisterModel[];
  readonly counters: readonly CounterModel[];
}

export interface ComparisonOptions extends Meanings {
  readonly writes: readonly Write[];
  /** From {@link namePart}. */
  readonly volatile: ReadonlySet<string>;
  /** True if a member may have dropped a value by design. */
  readonly expires: boolean;
  /** The steps whose order of entries is data. */
  readonly ordered: readonly number[];
}

/** Equal for the same field in the answers about any key. */
export function namePart(step: number, path: string): string {
  return `${step} ${path.replace(/\d+/g, "*")}`;
}

/** @param groups  The reads of each thing at all members. */
export function listDifferences(groups: readonly (readonly Exchange[])[], options: ComparisonOptions): Difference[] {
  const registers = new Map(
    [...Map.groupBy(options.registers, ({ step }) => step)].map(([step, models]) => [
      step,
      { models, view: new Registers(models, options.writes, "none") },
    ]),
  );
  return groups.flatMap((reads): Difference[] => {
    const answers = reads.filter(showsAll);
    const [first] = answers;
    if (first === undefined || answers.length < 2) return [];
    const { models = [], view } = registers.get(first.step) ?? {};
    const isList = models.some(({ cell, scope }) => cell !== scope);
    const setters = view?.listSetters(first) ?? [];
    const shows = (read: Exchange, { marks }: Write): boolean => marks.some((mark) => read.marks.includes(mark));
    const partial = setters.filter((write) => new Set(answers.map((read) => shows(read, write))).size > 1);
    const versions = new Set(
      answers.map((read) =>
        partial
          .filter((write) => shows(read, write))
          .map(({ record }) => record)
          .join(),
      ),
    );
    versions.delete("");
    // Only some members may have heard of an entry that was never acknowledged. A miss in a cache is no other value.
    const writes = partial.filter((write) =>
      isList ? write.isAcknowledged && !options.expires : versions.size > 1 || !options.expires,
    );
    if (writes.length > 0) return [{ answers, kind: "data", writes }];
    // Such an excused entry also changes the other parts of its answer.
    if (partial.length > 0) return [];
    return compareParts(answers, isList ? setters : undefined, options);
  });
}

/** @param entries  Of a list. It may also have entries without marks, so only its order and its counters are compared. */
function compareParts(
  answers: readonly Exchange[],
  entries: readonly Write[] | undefined,
  { counters, volatile, ordered }: ComparisonOptions,
): Difference[] {
  const { step } = answers[0] as Exchange;
  const counted = counters.flatMap((model) =>
    model.step === step ? namePart(step, model.path.replace("{key}", "k0")) : [],
  );
  const isCounter = (path: string): boolean => counted.includes(namePart(step, path));
  const marks = new Set(entries?.flatMap((write) => write.marks));
  const parts = answers.map((read): Exchange["leaves"] =>
    entries === undefined
      ? readParts(read)
      : {
          ...Object.fromEntries(Object.entries(read.leaves).filter(([path]) => isCounter(path))),
          [ORDER]: read.marks.filter((mark) => marks.has(mark)).join(),
        },
  );
  const paths = [...new Set(parts.flatMap((own) => Object.keys(own)))];
  return paths.flatMap((path): Difference[] => {
    const values = parts.map((own) => own[path]);
    if (isCounter(path)) {
      const isEqual = new Set(values.map((value) => readNumber(value) ?? 0)).size === 1;
      return isEqual ? [] : [{ answers, kind: "data", path, writes: [] }];
    }
    if (new Set(values).size === 1 || volatile.has(namePart(step, path))) return [];
    if (path === ORDER && ordered.includes(step)) return [{ answers, kind: "data", path, writes: [] }];
    const isWord = path === STATUS || (path !== ORDER && values.every((value) => !/\d/.test(String(value))));
    return [{ answers, kind: isWord ? "field" : "doubt", path, writes: [] }];
  });
}

/** The body of a 404 is only an error message. */
export function readParts(read: Exchange): Exchange["leaves"] {
  return { [STATUS]: read.status, ...(isSuccess(read) && read.leaves) };
}

/** The parts that plainly belong to the member or to the moment: they name the member, or change at every final read. */
export function listPassingParts({ exchanges }: Audit): string[] {
  const finals = exchanges.filter((read) => read.phase === "final" && isSuccess(read));
  return [...Map.groupBy(finals, nameSubject).values()].flatMap((reads) => {
    const byMember = [...Map.groupBy(reads, ({ node }) => node).values()].map((own) => own.slice(-3));
    const { step, leaves } = reads[0] as Exchange;
    const namesMember = (path: string): boolean => reads.every((read) => String(read.leaves[path]).includes(read.node));
    const keepsChanging = (path: string): boolean =>
      byMember.every((own) => new Set(own.map((read) => read.leaves[path])).size === 3);
    return Object.keys(leaves).flatMap((path) =>
      namesMember(path) || keepsChanging(path) ? namePart(step, path) : [],
    );
  });
}
