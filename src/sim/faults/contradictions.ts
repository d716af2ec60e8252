import { formatDuration } from "../../text/units.ts";
import {
  findClock,
  fixedEnd,
  mayStartBefore,
  lengthRange,
  startRange,
  type CommonSpec,
  type Contradiction,
  type FaultKind,
  type KnownFault,
  type Outage,
} from "./fault.ts";
import { CALL_ROLES, mayBeRole } from "./targets.ts";
import { findFollowed, parseFaultMoment } from "./relations.ts";
import { isAtCall, isTriggered } from "./trigger.ts";

/** Finds contradictions in a list of faults before the run, from names and times; roles are not resolved. */
export function listContradictions(faults: readonly KnownFault[]): Contradiction[] {
  return [
    ...faults.flatMap(({ spec, kind }, i) =>
      [...timeProblems(spec, kind), ...kind.problems(spec as never, faults.toSpliced(i, 1))].map((found) => ({
        ...found,
        path: [i, ...found.path],
      })),
    ),
    ...sameIds(faults),
    ...missingMoments(faults),
    ...outageClashes(faults),
    ...startsOfNobody(faults),
  ];
}

function timeProblems(spec: CommonSpec, kind: FaultKind<never>): Contradiction[] {
  const [earliest, latest] = startRange(spec);
  const problem = (path: string, message: string, expected: string): Contradiction[] => [
    { path: [path], message, expected },
  ];
  if (earliest > latest)
    return problem("at", "The end of the start range is before its beginning.", "[earliest, latest]");
  const [shortest = 0, longest = 0] = lengthRange(spec) ?? [];
  if (shortest > longest)
    return problem("for", "The range of durations begins with the longer one.", "[shortest, longest]");
  if (kind.endsItself && (spec.for ?? spec.until) !== undefined) {
    const key = spec.for === undefined ? "until" : "for";
    return problem(key, `A fault of kind ${spec.kind} ends by itself.`, "neither for nor until");
  }
  const role = kind
    .groups(spec as never)
    .flat()
    .find((target) => CALL_ROLES.includes(target));
  if (role !== undefined && !isAtCall(spec.at))
    return problem("at", `The target "${role}" needs a call.`, 'a start such as { before: "api -> db COMMIT" }');
  if (isAtCall(spec.until) && (spec.for === undefined || spec.until.within !== undefined))
    return problem(
      "until",
      "The call or the sign may never come.",
      "the key for as the longest duration, and no within",
    );
  const until = fixedEnd(spec);
  // The start of a fault at a call is unknown, so either end may come first.
  if (spec.for !== undefined && until !== undefined && latest < Infinity) {
    return problem("until", "The fault has two ends, for and until.", "either for or until");
  }
  if (until !== undefined && until <= latest && latest < Infinity) {
    return problem("until", "The fault ends before it starts.", `a time after ${formatDuration(latest)}`);
  }
  return [];
}

function sameIds(faults: readonly KnownFault[]): Contradiction[] {
  const seen = new Set<string>();
  return faults.flatMap(({ spec: { id } }, i) => {
    if (id === undefined) return [];
    if (!seen.has(id)) {
      seen.add(id);
      return [];
    }
    return [{ path: [i, "id"], message: `Two faults have the id "${id}".`, expected: "unique ids" }];
  });
}

/** A fault follows one that the list has before it, so no two wait for each other. */
function missingMoments(faults: readonly KnownFault[]): Contradiction[] {
  const ids = faults.map(({ spec }) => spec.id ?? spec.kind);
  return faults.flatMap(({ spec }, i) =>
    Object.entries({ since: findFollowed(spec), until: parseFaultMoment(spec.until) }).flatMap(([key, moment]) => {
      if (moment === undefined) return [];
      const known = key === "since" ? ids.slice(0, i) : ids.toSpliced(i, 1);
      const path = [i, key];
      if (!known.includes(moment.fault)) {
        const message = `No ${key === "since" ? "earlier" : "other"} fault has the id "${moment.fault}".`;
        return { path, message, expected: known.length > 0 ? `one of ${known.join(", ")}` : "a fault with that id" };
      }
      const other = faults[ids.indexOf(moment.fault)] as KnownFault;
      if (moment.phase === "start" || other.kind.endsItself || (other.spec.for ?? other.spec.until) !== undefined)
        return [];
      return { path, message: `The fault "${moment.fault}" never ends.`, expected: "for or until in that fault" };
    }),
  );
}

interface PlacedOutage extends Outage {
  readonly index: number;
  readonly name: string;
  readonly clock: string;
}

function outagesIn(faults: readonly KnownFault[]): PlacedOutage[] {
  return faults.flatMap(({ spec, kind }, index) =>
    kind
      .outages(spec as never)
      .filter((outage) => outage.from < outage.to)
      .map((outage) => ({ ...outage, index, name: spec.id ?? spec.kind, clock: findClock(spec) })),
  );
}

/** Nodes that are taken down or paused while another fault has them down or paused already. */
function outageClashes(faults: readonly KnownFault[]): Contradiction[] {
  const starts = faults.filter(isStart);
  const outages = outagesIn(faults)
    .map((outage) => ({ ...outage, to: Math.min(outage.to, startOf(starts, outage) ?? Infinity) }))
    .sort((a, b) => a.from - b.from || a.index - b.index);
  const blamed = new Set<number>();
  const found: Contradiction[] = [];
  for (const [i, first] of outages.entries()) {
    for (const second of outages.slice(i + 1)) {
      if (second.from >= first.to) break;
      if (blamed.has(second.index) || second.index === first.index) continue;
      if (first.clock !== second.clock) continue;
      const isSameNode = first.node === second.node || first.node === "all" || second.node === "all";
      // A paused machine can lose its power; a machine that is down can neither pause nor go down.
      if (!isSameNode || (first.how === "paused" && second.how === "down")) continue;
      blamed.add(second.index);
      const node = second.node === "all" ? first.node : second.node;
      const who = node === "all" ? "Every node" : `"${node}"`;
      const end = first.to === Infinity ? "for good" : `until ${formatDuration(first.to)}`;
      const does = second.how === "paused" ? "pause" : "take down";
      found.push({
        path: [second.index, "at"],
        message: `${who} is ${first.how} by fault "${first.name}" from ${formatDuration(first.from)} ${end}, so that "${second.name}" cannot ${does} it at ${formatDuration(second.from)}.`,
        expected:
          first.to === Infinity
            ? `an end of "${first.name}", or another node`
            : `a start at ${formatDuration(first.to)} or later, or another node`,
      });
    }
  }
  return found.sort((a, b) => (a.path[0] as number) - (b.path[0] as number));
}

/** When another fault starts the node of an outage; `undefined` when none does. */
function startOf(starting: readonly KnownFault[], outage: PlacedOutage): number | undefined {
  const starts = starting.map((fault) => ({
    at: isTriggered(fault.spec) || findClock(fault.spec) !== outage.clock ? outage.from + 1 : startRange(fault.spec)[0],
    names: targetsOf(fault),
  }));
  const times = starts
    .filter(({ at, names }) => at > outage.from && (names.includes(outage.node) || names.includes("all")))
    .map(({ at }) => at);
  return times.length === 0 ? undefined : Math.min(...times);
}

/** Starts of nodes that no earlier fault leaves down. */
function startsOfNobody(faults: readonly KnownFault[]): Contradiction[] {
  return faults.flatMap((fault, i) => {
    const { spec } = fault;
    if (!isStart(fault)) return [];
    const left = faults
      .filter((other) => leavesDown(other) && mayStartBefore(other.spec, spec))
      .flatMap((other) => (targetsOf(other).length === 0 && isTriggered(other.spec) ? ["all"] : targetsOf(other)));
    // A role may mean any node.
    const nobody = left.some(mayBeRole)
      ? undefined
      : targetsOf(fault).find((name) => left.length === 0 || (!mayBeRole(name) && !left.includes(name)));
    if (nobody === undefined) return [];
    const message = `Fault "${spec.id ?? spec.kind}" starts node "${nobody}", but no earlier fault stops it.`;
    return [{ path: [i], message, expected: "an earlier crash or kill without an end, or how: crash with down" }];
  });
}

function leavesDown({ spec, kind }: KnownFault): boolean {
  // A program that cannot rely on its disk may stop itself, whenever the fault ends.
  if (kind.mayLeaveDown) return true;
  return kind.takesDown && (spec.for ?? spec.until) === undefined;
}

function isStart({ spec, kind }: KnownFault): boolean {
  return kind.startsNodes(spec as never);
}

function targetsOf({ spec, kind }: KnownFault): readonly string[] {
  return kind.groups(spec as never)[0] ?? [];
}
