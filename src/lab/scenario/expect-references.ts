import type { ExpectSpec, Scenario } from "./model.ts";
import type { Path, Problem } from "./problems.ts";
import { parseMoment, parseWho, targetsOf, type Who } from "./targets.ts";
import { unknownName } from "./unknown-name.ts";
import { listMetricUnits } from "../../results/metrics.ts";
import { parseDuration } from "../../text/units.ts";

export interface ExpectNames {
  readonly scenario: Scenario;
  readonly faults: readonly string[];
  readonly ids: readonly string[];
}

/** Problems of one expectation: whom it is about, what it waits for, and what it wants. */
export function checkExpect(expect: ExpectSpec, path: Path, names: ExpectNames): Problem[] {
  if ((expect.metric ?? expect.max) !== undefined) return checkLimit(expect, path, names.scenario);
  return [...checkShape(expect, path), ...checkMoment(expect, path, names), ...checkSubjects(expect, path, names)];
}

const SUBJECTS = ["node", "some-of", "all-of"] as const;

function checkLimit({ metric, max, ...rest }: ExpectSpec, path: Path, { catalog }: Scenario): Problem[] {
  const code = "SCENARIO_EXPECT";
  const example = "{ metric: downtime, max: 2s }";
  if (metric === undefined || max === undefined)
    return [{ code, path, message: "A limit needs both metric and max.", expected: example }];
  const [other] = Object.entries(rest).find(([, value]) => value !== undefined && value !== false) ?? [];
  if (other !== undefined)
    return [
      {
        code,
        path: [...path, other],
        message: `A metric covers the whole run, and takes no ${other}.`,
        expected: example,
      },
    ];
  const units = listMetricUnits(catalog.names.metrics);
  if (!units.has(metric))
    return [unknownName(code, [...path, "metric"], `Unknown metric "${metric}".`, metric, [...units.keys()], [])];

  const isTime = units.get(metric) === "us";
  const isValid =
    typeof max === "string"
      ? isTime && (parseDuration(max) ?? -1) >= 0
      : max === 0 || (!isTime && Number.isInteger(max) && max > 0);
  const expected = isTime
    ? "a duration with a unit, such as 2s"
    : `a whole number${units.get(metric) === "requests" ? " of requests" : ""}, such as 20`;
  return isValid
    ? []
    : [{ code, path: [...path, "max"], message: `Invalid limit for ${metric}.`, expected, got: JSON.stringify(max) }];
}

function checkShape(expect: ExpectSpec, path: Path): Problem[] {
  const problems: Problem[] = [];
  const subjects = SUBJECTS.filter((key) => expect[key] !== undefined);
  const complain = (message: string, expected: string, got?: string): void => {
    problems.push({ code: "SCENARIO_EXPECT", path, message, expected, ...(got === undefined ? {} : { got }) });
  };
  if ((expect.state === undefined) === (expect.succeed === undefined)) {
    complain("An expectation needs exactly one of state, succeed and metric.", "either state, succeed or metric");
  } else if (expect.state !== undefined && subjects.length !== 1) {
    const got = subjects.length === 0 ? "none" : subjects.join(" and ");
    complain("An expectation needs exactly one of node, some-of and all-of.", "exactly one of them", got);
  } else if (expect.succeed !== undefined && subjects.length > 0) {
    complain(
      "succeed counts the operations of all clients, and cannot be limited to nodes.",
      "succeed without node, some-of, all-of",
    );
  }
  const isRelative = expect.within !== undefined && expect.after !== undefined && expect.by === undefined;
  const isAbsolute = expect.within === undefined && expect.after === undefined && expect.by !== undefined;
  // Expectations about missing events and about success rates may last until the end of the run.
  const mayBeOpen =
    (expect.never || expect.succeed !== undefined) && expect.within === undefined && expect.by === undefined;
  if (!isRelative && !isAbsolute && !mayBeOpen) {
    complain("The expectation has no time limit.", "either within and after, or by");
  }
  return problems;
}

function checkMoment(expect: ExpectSpec, path: Path, { faults }: ExpectNames): Problem[] {
  const { after } = expect;
  if (after === undefined) return [];
  const place = [...path, "after"];
  const moment = parseMoment(after);
  if (moment === undefined) {
    const expected = '"<fault>.start" or "<fault>.stop"';
    return [
      { code: "SCENARIO_EXPECT", path: place, message: `Invalid event "${after}".`, expected, got: `"${after}"` },
    ];
  }
  return faults.includes(moment.fault) ? [] : [unknownFault(moment.fault, place, faults)];
}

function checkSubjects(expect: ExpectSpec, path: Path, names: ExpectNames): Problem[] {
  const inKeys = Object.entries(expect.state ?? {}).flatMap(([key, value]) =>
    [
      ...[key, value]
        .flat()
        .join(" ")
        .matchAll(/\{([^}]*)\}/g),
    ].flatMap((match) => checkWho(parseWho(match[1] as string, names.ids), [...path, "state", key], names)),
  );
  const subjects = SUBJECTS.flatMap((key) => {
    const value = expect[key];
    if (value === undefined) return [];
    if (typeof value === "string") return checkWho(parseWho(value, names.ids), [...path, key], names);
    return value.flatMap((name, i) => checkWho(parseWho(name, names.ids), [...path, key, i], names));
  });
  return [...subjects, ...inKeys];
}

function checkWho(who: Who, path: Path, names: ExpectNames): Problem[] {
  const { scenario, faults, ids } = names;
  if (who.kind === "all") return [];
  if (who.kind === "not") return checkWho(who.who, path, names);
  if (who.kind === "node") {
    if (ids.includes(who.node)) return [];
    const roles = faults.map((fault) => `${fault}.leader`);
    return [unknownName("SCENARIO_UNKNOWN_NODE", path, `Unknown node "${who.node}".`, who.node, ids, roles)];
  }
  const fault = scenario.faults.find((candidate) => (candidate.id ?? candidate.kind) === who.fault);
  if (fault === undefined) return [unknownFault(who.fault, path, faults)];
  const groups = targetsOf(fault, scenario.catalog.faultKinds);
  if (who.kind === "group") {
    if (who.index < groups.length) return [];
    const message = `Fault "${who.fault}" has no group ${String(who.index)}.`;
    const expected = `0…${String(groups.length - 1)}`;
    return [{ code: "SCENARIO_UNKNOWN_GROUP", path, message, expected, got: String(who.index) }];
  }
  const roles = [...new Set(groups.flat())].filter((target) => !ids.includes(target));
  if (roles.includes(who.role)) return [];
  const message = `Fault "${who.fault}" does not refer to the role "${who.role}".`;
  return [unknownName("SCENARIO_UNKNOWN_ROLE", path, message, who.role, roles, [])];
}

function unknownFault(fault: string, path: Path, faults: readonly string[]): Problem {
  return unknownName("SCENARIO_UNKNOWN_FAULT", path, `Unknown fault "${fault}".`, fault, faults, []);
}
