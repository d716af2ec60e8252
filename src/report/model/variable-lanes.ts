// The variables that get a lane before the reader has chosen any. The guess reads no names, and prefers no lane to a useless one.
import type { RunResult } from "../../results/result.ts";
import type { Micros } from "../../trace/record.ts";
import {
  isClock,
  isLabel,
  isSizePath,
  OBJECT_TEXT,
  type VariableChange,
  type VariableLog,
} from "../../trace/variables.ts";
import { SECOND } from "../../text/units.ts";

const LANES_MAX = 5;
const SCORE_MIN = 3;
/** A lane with more values, or with more than a change a second, is a blur. */
const VALUES_MAX = 24;
/** A value that lasts this long can be read, and a change this soon after a fault belongs to it. */
const LASTING: Micros = 300_000;
const AFTERMATH: Micros = 2_000_000;

/** Those of the account come first. */
export function guessLanes({ paths }: VariableLog, result: RunResult): string[] {
  const ofAccount = result.account?.beliefs?.rows.map(({ name }) => name.replace(/^.* \((.*)\)$/, "$1")) ?? [];
  const rated = Object.entries(paths)
    .filter(([path]) => !/[>‹(]|\.\w*\d\w*(\.|$)/.test(path))
    .map(([path, changes]) => ({ path, score: rateLane(path, changes, result), print: printChanges(changes) }))
    .filter(({ score }) => score >= SCORE_MIN)
    .sort((a, b) => b.score - a.score);
  // Two names for the same changes need one lane.
  const distinct = rated.filter(({ print }, i) => rated.findIndex((other) => other.print === print) === i);
  const chosen = [...ofAccount.filter((path) => Object.hasOwn(paths, path)), ...distinct.map(({ path }) => path)];
  return [...new Set(chosen)].slice(0, LANES_MAX);
}

function printChanges(changes: readonly VariableChange[]): string {
  return changes.map(({ node, time, value, isInitial }) => (isInitial ? "" : `${node} ${time} ${value}`)).join();
}

function rateLane(path: string, changes: readonly VariableChange[], { faults, endTime }: RunResult): number {
  const byNode = [...Map.groupBy(changes, ({ node }) => node).values()];
  const later = changes.filter(({ isInitial }) => isInitial !== true);
  const values = [...new Set(changes.map(({ value }) => value))];
  const perNode = later.length / byNode.length;
  const isBlur = values.length > VALUES_MAX || perNode > endTime / SECOND;
  if (later.length === 0 || values.length < 2 || isBlur || isClock(changes) || values.some(isLabel)) return 0;
  const lengths = byNode.flatMap((own) =>
    own.flatMap(({ time, value }, i) => (value === null ? [] : (own[i + 1]?.time ?? endTime) - time)),
  );
  const isNearFault = ({ time }: VariableChange): boolean =>
    faults.some(({ startedAt, stoppedAt }) => time >= startedAt && (stoppedAt < 0 || time <= stoppedAt + AFTERMATH));
  const isChoice = values.some(
    (value) => typeof value === "boolean" || (typeof value === "string" && value !== OBJECT_TEXT),
  );
  const differs = new Set(byNode.map((own) => own.map(({ value }) => value).join())).size > 1;
  return (
    (isChoice ? 3 : values.some((value) => typeof value === "number") ? 1.5 : 1) +
    (2 * lengths.filter((length) => length > LASTING).length) / Math.max(1, lengths.length) +
    later.filter(isNearFault).length / later.length +
    (differs ? 0.5 : 0) -
    0.75 * Math.log2(Math.max(1, perNode / 4)) -
    0.4 * (path.split(".").length - 1) -
    (isSizePath(path) ? 1.5 : 0)
  );
}
