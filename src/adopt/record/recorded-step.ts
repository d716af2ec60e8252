// A recorded request or statement, with the values that flow into it from earlier answers.
import type { Plain } from "../../trace/plain.ts";
import type { Changes } from "./events.ts";

export type Keys = Readonly<Record<string, Plain>>;

/** A value in the answer of a step. */
export interface Source {
  readonly step: RecordedStep;
  /** As `keep` writes it. */
  readonly path: string;
  /** A name for it, such as `order`. */
  readonly noun: string;
}

/** The steps of one process between two clearings of the database. */
export interface Segment {
  /** The statements that cleared the database before it. */
  readonly clears: RecordedStep[];
  /** True if some of its requests were under way at the same time. */
  isConcurrent: boolean;
}

export interface RecordedStep {
  /** `fixture` writes to the database, and `query` reads it. */
  readonly kind: "request" | "fixture" | "query" | "clear";
  readonly segment: Segment;
  /** Its keys in a scenario. {@link markSource} stands for the values of `sources`. */
  readonly keys: Keys;
  readonly sources: readonly Source[];
  /** The step that gave it its cookies. */
  readonly session: RecordedStep | undefined;
  /** The cookies that it shares with other steps. */
  readonly jar: object | undefined;
  /** The ids, names and sessions that it works on. */
  readonly subjects: readonly unknown[];
  /** Equal for steps that do the same to different things. */
  readonly shape: string;
  readonly isWrite: boolean;
  readonly status: number;
  /** Absent if its server was not recorded. */
  readonly changes: Changes | undefined;
}

/** Letters for private use enclose the index in `sources`, so that no recorded text is taken for a placeholder. */
export const SOURCE_MARK = /\uE000(\d+)\uE001/g;

export function markSource(index: number): string {
  return `\uE000${index}\uE001`;
}

/** Changes each text in a value. The listener also receives the key that the text stands under. */
export function mapTexts(value: Plain, change: (text: string, key: string) => Plain, key = ""): Plain {
  if (typeof value === "string") return change(value, key);
  if (Array.isArray(value)) return (value as readonly Plain[]).map((item) => mapTexts(item, change, key));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, mapTexts(part, change, name)]));
}

/** The steps whose answers a step needs. */
export function listProducers({ sources, session }: RecordedStep): RecordedStep[] {
  return [...sources.map(({ step }) => step), ...(session === undefined ? [] : [session])];
}

/** A text that is equal for keys that differ only in times and in the salts of password hashes. */
export function describeKeys(keys: Keys): string {
  return JSON.stringify(keys).replace(/\$2[abxy]\$[\w$./]+|\d{4}-\d\d-\d\d[T ]\d[\d:.+Z-]+/g, "*");
}
