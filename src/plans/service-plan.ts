// Random faults for programs without our cluster's roles. The survey shows which faults can act on which node.
import * as fc from "fast-check";
import type { GeneratedKind } from "../sim/faults/fault.ts";
import { isRole } from "../sim/faults/targets.ts";
import type { Micros } from "../trace/record.ts";
import { formatDuration } from "../text/units.ts";
import type { Draft } from "../lab/pack/incident.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { createPermissions, type FindPermissions } from "../survey/fault-permissions.ts";
import { drawing, findGeneratedKind } from "./generated-kinds.ts";
import { retarget } from "./retarget.ts";
import type { NodeSurvey, Survey } from "../survey/survey.ts";

const MS = 1_000;
const KINDS_MAX = 5;
const LENGTH_MAX: Micros = 15_000 * MS;
/** Time for a node to return before the next fault. */
const REST: Micros = 200 * MS;
/** Kinds that act for certain on a node that has what they need. A share of lost messages may be none. */
const CERTAIN = ["partition", "blackhole", "delay", "hold", "pause", "kill", "crash", "restart", "skew", "disk-slow"];

interface Choice {
  readonly kind: GeneratedKind;
  /** Absent for a kind that names the nodes of a program itself. */
  readonly target: string | undefined;
  /** The shortest fault that overlaps some of the node's traffic. */
  readonly lengthMin: Micros;
}

/**
 * Plans of at least one fault. Without a leader, faults follow each other: one that overlapped another would find no
 * traffic, or no process. The budget `none` lets them overlap.
 *
 * @param kinds  Those that the plan names.
 */
export function servicePlanArbitrary(
  scenario: Scenario,
  survey: Survey,
  kinds: readonly GeneratedKind[] | undefined,
): fc.Arbitrary<Draft[]> {
  const from = Math.ceil(survey.window[0] / MS) * MS;
  const to = Math.max(from + MS, Math.floor(Math.min(survey.window[1], survey.healedBy ?? Infinity) / MS) * MS);
  const findPermissions = createPermissions(scenario, survey);
  const all = kinds ?? [
    ...CERTAIN.flatMap((name) => findGeneratedKind(name, scenario.catalog.faultKinds) ?? []),
    ...listKindsOfServers(scenario, survey, findPermissions),
  ];
  const certain = all
    .map((kind) => listChoices(kind, { scenario, survey, findPermissions }))
    .filter((choices) => choices.length > 0);
  // A plan whose kinds can act nowhere still gets them; the table of its sweep shows that they touched nothing.
  const targets = scenario.plan?.targets ?? ["random(1)"];
  const byKind =
    certain.length > 0
      ? certain
      : all.map((kind) => targets.map((target): Choice => ({ kind, target, lengthMin: 50 * MS })));
  const { min = 1, max = 10 } = scenario.plan?.count ?? {};
  const mayOverlap = survey.hasLeader || scenario.plan?.budget === "none";
  const one = (on: readonly (readonly Choice[])[]): fc.Arbitrary<Choice> =>
    fc.constantFrom(...on).chain((choices) => fc.constantFrom(...choices));
  return fc
    .subarray(byKind, { minLength: 1, maxLength: Math.min(KINDS_MAX, byKind.length) })
    .chain((on) => fc.array(one(on), { minLength: min, maxLength: max }))
    .chain((drawn) => {
      const slots = mayOverlap ? drawn.map((choice) => ({ choice, from, to })) : divide(drawn, from, to);
      return fc.tuple(...slots.map((slot) => draftArbitrary(slot.choice, slot.from, slot.to)));
    });
}

/** Such a fault acts on all nodes with its program, so none of them may be spared. */
function listKindsOfServers(scenario: Scenario, { sites }: Survey, findPermissions: FindPermissions): GeneratedKind[] {
  if (scenario.plan?.targets !== undefined) return [];
  return scenario.catalog.faultKinds.builtIn.flatMap(({ draws, program }) => {
    if (typeof draws === "string" || draws.isForServices !== true) return [];
    const servers = scenario.nodeList.members.flatMap(({ id, group }) => (group.program === program ? id : []));
    const isFair = servers.every((id) => findPermissions(id).mayStall);
    return isFair && sites.some(({ to }) => servers.includes(to)) ? draws : [];
  });
}

/** Gives each fault its own part of the window, and leaves out those for which there is no room. */
function divide(choices: readonly Choice[], from: Micros, to: Micros): { choice: Choice; from: Micros; to: Micros }[] {
  let free = to - from;
  const kept = choices.filter(({ lengthMin }, i) => {
    const fits = i === 0 || lengthMin + REST <= free;
    if (fits) free -= lengthMin + REST;
    return fits;
  });
  const share = Math.max(0, Math.floor(free / kept.length / MS) * MS);
  let start = from;
  return kept.map((choice) => {
    const slot = { choice, from: start, to: Math.min(to, start + choice.lengthMin + share) };
    start = slot.to + REST;
    return slot;
  });
}

function draftArbitrary({ kind, target, lengthMin }: Choice, from: Micros, to: Micros): fc.Arbitrary<Draft> {
  const room = (to - from) / MS;
  const least = Math.min(room, lengthMin / MS);
  return fc
    .tuple(fc.integer({ min: least, max: Math.max(least, Math.min(room, LENGTH_MAX / MS)) }), kind.effect(drawing))
    .chain(([length, drawn]) =>
      fc.integer({ min: 0, max: room - length }).map((offset): Draft => {
        const at = from + offset * MS;
        const effect = target === undefined ? drawn : retarget(drawn, target);
        const down = effect["down"] === undefined ? {} : { down: formatDuration(length * MS) };
        const until = kind.isMoment ? {} : { until: formatDuration(at + length * MS) };
        return { kind: kind.kind, ...effect, ...down, at: formatDuration(at), ...until, optional: true };
      }),
    );
}

function listChoices(
  kind: GeneratedKind,
  { scenario, survey, findPermissions }: { scenario: Scenario; survey: Survey; findPermissions: FindPermissions },
): Choice[] {
  const { family, program } = scenario.catalog.faultKinds.find(kind.kind) ?? {};
  if (program !== undefined) return [{ kind, target: undefined, lengthMin: 1_000 * MS }];
  const targets = scenario.plan?.targets ?? ["random(1)", "leader"];
  const named = targets.flatMap((target) => (isRole(target) ? [] : scenario.nodeList.findMembers(target)));
  const pool = survey.nodes.filter(({ id }) => named.includes(id) || targets.includes("random(1)"));
  const roles = survey.hasLeader ? targets.filter((target) => isRole(target) && target !== "random(1)") : [];
  const usable = survey.nodes.flatMap((node) => {
    const { mayStall, mayEnd, refuses } = findPermissions(node.id);
    const isFair = named.includes(node.id) || (kind.breaksPromises === true ? mayEnd : mayStall);
    const lengthMin = findLengthMin(kind.kind, family, node);
    return isFair && !refuses.includes(kind.kind) && lengthMin !== undefined ? [{ node, lengthMin }] : [];
  });
  const own = usable.filter(({ node }) => pool.includes(node));
  const lengthMin = Math.max(0, ...usable.filter(({ node }) => node.hasLed).map((one) => one.lengthMin));
  return [
    ...own.map((one) => ({ kind, target: one.node.id, lengthMin: one.lengthMin })),
    ...(lengthMin === 0 ? [] : roles.map((target) => ({ kind, target, lengthMin }))),
  ];
}

/** @returns `undefined` if a fault of this kind would find nothing to act on. */
function findLengthMin(kind: string, family: string | undefined, node: NodeSurvey): Micros | undefined {
  const gaps = {
    network: kind === "partition" ? node.gaps.members : node.gaps.traffic,
    clocks: node.gaps.clock,
    disks: node.gaps.disk,
  };
  const gap = family !== undefined && family in gaps ? gaps[family as keyof typeof gaps] : 0;
  return gap === undefined ? undefined : Math.ceil((50 * MS + 1.5 * gap) / MS) * MS;
}
