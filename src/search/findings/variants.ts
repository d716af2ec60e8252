// Forms of a shrunk scenario that depend less on the timing of one seed. Shrinking leaves faults that are just enough for that seed.
//
// A variant must still pass once the bug is fixed. So its faults are stronger only where no rule or expectation has a time limit
// that was written for the original ones.
import { listedRules } from "../../lab/pack/lookups.ts";
import type { FaultInput, LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { isAtCall } from "../../sim/faults/trigger.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";

export interface Variant {
  /** Completes "the case with …". */
  readonly change: string;
  readonly input: ScenarioInput;
}

/** Keys of a fault that name one node, a list, or a list of lists. */
export const TARGET_KEYS = ["node", "nodes", "groups", "links", "a", "b", "bridge", "hub"];
const ROUNDS = 3;
/** Time for recovery between two rounds, at least. */
const RECOVERY_US = 2_000_000;
/** Added to each round, so that the rounds meet periodic timers in different phases. */
const PHASE_SHIFT_US = 137_000;
/** Calls between two rounds of a fault at a call, at least. */
const CALLS_APART_MIN = 7;

/** Another seed may elect another node. Each variant assumes that one of the named nodes was the leader. */
export function listRoleVariants({ input, scenario }: LoadedScenario): Variant[] {
  const { faults = [] } = input;
  // Expectations and the patterns of calls name nodes too.
  if (scenario.expect.length > 0 || faults.some(({ at }) => isAtCall(at))) return [];
  const named = faults.flatMap((fault) => listTargets(fault).flatMap(([, targets]) => [targets].flat(3)));
  const members = scenario.nodeList.memberIds;
  if (named.includes("leader")) return [];
  return members
    .filter((node) => named.includes(node))
    .map((leader) => {
      const followers = members.filter((node) => node !== leader && isSameGroup(node, leader));
      const toRoles = (targets: unknown): unknown => {
        if (typeof targets === "string")
          return targets === leader ? "leader" : followers.includes(targets) ? "any-follower" : targets;
        if (!Array.isArray(targets)) return targets;
        const list = targets as string[];
        if (followers.length < 2 || !followers.every((node) => list.includes(node))) return list.map(toRoles);
        return ["followers", ...list.filter((node) => !followers.includes(node)).map(toRoles)];
      };
      const changed = faults.map((fault) => ({
        ...fault,
        ...Object.fromEntries(listTargets(fault).map(([key, targets]) => [key, toRoles(targets)])),
      }));
      return { change: `the role leader in place of ${leader}`, input: { ...input, faults: changed } };
    });
}

function listTargets(fault: FaultInput): [string, unknown][] {
  return Object.entries(fault).filter(([key]) => TARGET_KEYS.includes(key));
}

function isSameGroup(node: string, other: string): boolean {
  return node.replace(/\d+$/, "") === other.replace(/\d+$/, "");
}

/** Each fault lasts twice as long. A rule of the scenario's own may hold only for short faults, so it forbids this. */
export function listLongerVariants(loaded: LoadedScenario): Variant[] {
  const { input } = loaded;
  const { faults = [] } = input;
  const longest = Math.max(0, ...faults.map(measureLength));
  if (hasOwnRule(loaded) || hasTimeLimit(loaded) || longest === 0) return [];
  const longer = faults.map((fault) => shiftKeys(fault, ["for", "until"], measureLength(fault)));
  return [{ change: "faults that last twice as long", input: prolong({ ...input, faults: longer }, longest) }];
}

/** The faults come in several rounds, each of which may hit the bug. Only faults that end can be repeated. */
export function listRepeatedVariants(loaded: LoadedScenario): Variant[] {
  const { input } = loaded;
  const { faults = [] } = input;
  const repeated = faults.filter(({ at }) => at !== undefined);
  if (hasTimeLimit(loaded) || repeated.length === 0 || repeated.some((fault) => measureLength(fault) === 0)) return [];
  const period = findPeriod(input, repeated);
  const calls = Math.max(CALLS_APART_MIN, ...repeated.map(({ at }) => (isAtCall(at) ? (at.nth ?? 1) : 0)));
  const rounds = Array.from({ length: ROUNDS - 1 }, (_, i) => i + 1).flatMap((round) =>
    repeated.map((fault, i) => {
      const { at, kind } = fault;
      const later = isAtCall(at)
        ? { ...fault, at: { ...at, nth: (at.nth ?? 1) + round * calls } }
        : shiftKeys(fault, ["at", "until"], round * period);
      return { ...later, id: `${kind}-${faults.length + (round - 1) * repeated.length + i + 1}`, optional: true };
    }),
  );
  const variant = prolong({ ...input, faults: [...faults, ...rounds] }, (ROUNDS - 1) * period);
  return [{ change: "repeated faults", input: variant }];
}

/** The time from one round to the next. Nobody knows when a call comes, so a round with one is as long as the load. */
function findPeriod({ duration, workload = [] }: ScenarioInput, faults: readonly FaultInput[]): Micros {
  if (faults.some(({ at }) => isAtCall(at)))
    return Math.max(RECOVERY_US, readTime(duration), ...workload.map(({ until }) => readTime(until)));
  const start = Math.min(...faults.map(({ at }) => readTime(at)));
  const end = Math.max(...faults.map((fault) => readTime(fault.at) + measureLength(fault)));
  return end - start + Math.max(start, RECOVERY_US) + PHASE_SHIFT_US;
}

export function hasOwnRule({ input: { checks = [] }, scenario }: LoadedScenario): boolean {
  return (
    [checks].flat().some((check) => typeof check !== "string") ||
    listedRules(scenario).some((name) => scenario.catalog.code.checker.has(name))
  );
}

export function hasTimeLimit({ scenario }: LoadedScenario): boolean {
  return scenario.expect.length > 0 || scenario.found?.fingerprint.endsWith(":overdue") === true;
}

/** @returns 0 for a fault without a written end. */
function measureLength(fault: FaultInput): Micros {
  const {
    at,
    until,
    for: length,
  } = fault as { readonly at?: unknown; readonly until?: unknown; readonly for?: unknown };
  if (until === undefined) return readTime(length);
  return at === undefined || isAtCall(at) ? 0 : Math.max(0, readTime(until) - readTime(at));
}

/** @returns the end of a range; 0 for anything that is no time. */
function readTime(value: unknown): Micros {
  const text: unknown = Array.isArray(value) ? value.at(-1) : value;
  return (typeof text === "string" ? parseDuration(text) : undefined) ?? 0;
}

/** The run and its clients go on for longer. */
function prolong(input: ScenarioInput, by: Micros): ScenarioInput {
  const workload = input.workload?.map((entry) => shiftKeys(entry, ["until"], by));
  return { ...shiftKeys(input, ["duration"], by), ...(workload && { workload }) };
}

/** Adds to the times and the ranges of times under these keys. */
function shiftKeys<Data extends object>(data: Data, keys: readonly string[], by: Micros): Data {
  const shift = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(shift);
    const time = typeof value === "string" ? parseDuration(value) : undefined;
    return time === undefined ? value : formatDuration(time + by);
  };
  const shifted = Object.entries(data).flatMap(([key, value]) => (keys.includes(key) ? [[key, shift(value)]] : []));
  return { ...data, ...(Object.fromEntries(shifted) as object) };
}
