// Reads and writes the accepted results of one scenario.
import { readFileSync } from "node:fs";
import { Document, isSeq, visit } from "yaml";
import { z } from "zod";
import { decodeText } from "../lab/scenario/decode-text.ts";
import { explainIssues } from "../lab/scenario/explain.ts";
import { readYaml } from "../lab/scenario/load-yaml.ts";
import { ScenarioError, valueAt, type Problem } from "../lab/scenario/problems.ts";
import { durationSchema } from "../sim/faults/units.ts";
import { byCodeUnit } from "../trace/plain.ts";
import { commandLine } from "../trace/replay-line.ts";
import { formatDuration, parseDuration } from "../trace/units.ts";
import type { Accepted, Cost, Range } from "./suite.ts";

const VERSION = 1;
const HEADER =
  " Accepted results, written by faultline run --update. Commit this file.\n Each metric is [least, typical, most] over the timings of its row.";
const CONFLICT_MARKER = /^(?:<{7}|={7}|>{7})(?: |\r?$)/;
const RANGE_TEXT = "three rising counts or durations, such as [1s, 1.5s, 4s]";

const fileSchema = z.strictObject({
  version: z.literal(VERSION),
  rows: z.record(
    z.string(),
    z.strictObject({
      length: durationSchema().optional(),
      load: z.string().optional(),
      faults: z.string().optional(),
      fails: z.array(z.string()).default([]),
      metrics: z.record(
        z.string(),
        z.unknown().refine((range) => parseRange(range) !== undefined, { error: RANGE_TEXT }),
      ),
    }),
  ),
});

/** @returns `undefined` if there is no such file. @throws {ScenarioError} `ACCEPTED_FILE` for a damaged one. */
export function readAccepted(path: string | undefined): Accepted | undefined {
  if (path === undefined) return undefined;
  try {
    return parseAccepted(decodeText(readFileSync(path), path), path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    throw error instanceof ScenarioError
      ? error
      : refuse(path, { message: `The file cannot be read (${code ?? "?"}).` });
  }
}

export function parseAccepted(text: string, file: string): Accepted {
  const conflict = text.split("\n").findIndex((line) => CONFLICT_MARKER.test(line));
  if (conflict >= 0) {
    const message = `The accepted results have the markers of a merge conflict. Keep either side, and then run ${commandLine("run --update")}.`;
    throw new ScenarioError({
      code: "ACCEPTED_FILE",
      file,
      line: conflict + 1,
      col: 1,
      message,
      expected: "a merged file",
    });
  }
  const yaml = readYaml(text);
  if (yaml.problems[0] !== undefined) throw refuse(file, yaml.problems[0]);
  const version = valueAt(yaml.value, ["version"]);
  if (typeof version === "number" && version > VERSION) {
    const message = "A later release of Faultline wrote these accepted results. Upgrade Faultline.";
    const versions = { expected: `version ${VERSION}`, got: String(version) };
    throw new ScenarioError({
      code: "ACCEPTED_FILE",
      file,
      ...yaml.locate(["version"], "value"),
      message,
      ...versions,
    });
  }
  const parsed = fileSchema.safeParse(yaml.value);
  if (!parsed.success) {
    const [problem] = explainIssues(parsed.error.issues, { input: yaml.value, schema: fileSchema }) as [Problem];
    throw refuse(file, {
      ...problem,
      message: problem.message.replace(/the scenario/i, "the file"),
      ...yaml.locate(problem.path, "value"),
    });
  }
  return new Map(
    Object.entries(parsed.data.rows).map(([name, row]) => {
      const metrics = Object.entries(row.metrics).map(
        ([metric, range]) => [metric, parseRange(range) as Range] as const,
      );
      return [name, { ...row, metrics: Object.fromEntries(metrics) }];
    }),
  );
}

function refuse(file: string, problem: Partial<Problem> & Pick<Problem, "message">): ScenarioError {
  const next = `Restore the file from git, or delete it and run ${commandLine("run --update")}.`;
  return new ScenarioError({
    ...problem,
    code: "ACCEPTED_FILE",
    file,
    message: `The accepted results are damaged: ${problem.message} ${next}`,
  });
}

function parseRange(written: unknown): Range | undefined {
  if (!Array.isArray(written) || written.length !== 3) return undefined;
  const unit = written.every((value) => typeof value === "number") ? "requests" : "us";
  const read = (value: unknown): number => (typeof value === "string" ? (parseDuration(value) ?? NaN) : NaN);
  const [least = NaN, typical = NaN, most = NaN] = unit === "us" ? written.map(read) : (written as number[]);
  return least >= 0 && typical >= least && most >= typical && most < Infinity
    ? { unit, least, typical, most }
    : undefined;
}

/** Sorted, with an empty line between rows, so that branches which change different rows merge. */
export function formatAccepted(accepted: Accepted): string {
  const rows = new Map(sortEntries([...accepted]).map(([name, cost]) => [name, formatCost(cost)]));
  const document = new Document({ version: VERSION, rows }, { aliasDuplicateObjects: false });
  visit(document, {
    Pair(_, { key, value }) {
      if (isSeq(value)) value.flow = String(key) !== "fails";
    },
  });
  document.commentBefore = HEADER;
  return document.toString({ lineWidth: 0, flowCollectionPadding: false }).replace(/(?<!\nrows:)\n(?= {2}\S)/g, "\n\n");
}

function formatCost({ length, load, faults, fails, metrics }: Cost): object {
  const ranges = sortEntries(Object.entries(metrics)).map(([metric, { unit, least, typical, most }]) => {
    return [metric, [least, typical, most].map((value) => (unit === "us" ? `${value / 1_000_000}s` : value))] as const;
  });
  return {
    length: length === undefined ? undefined : formatDuration(length),
    load,
    faults,
    fails: fails.length === 0 ? undefined : fails.toSorted(byCodeUnit),
    metrics: Object.fromEntries(ranges),
  };
}

function sortEntries<Value>(entries: readonly [string, Value][]): [string, Value][] {
  return entries.toSorted(([a], [b]) => byCodeUnit(a, b));
}
