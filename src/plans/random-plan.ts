// Draws the faults of a scenario with a `plan` from its seed.
import * as fc from "fast-check";
import { xorshift128plus } from "pure-rand/generator/xorshift128plus";
import type { Micros } from "../trace/record.ts";
import type { GeneratedKind } from "../sim/faults/fault.ts";
import { hashText } from "../data/hash.ts";
import { formatDuration } from "../text/units.ts";
import type { Draft, Drafted } from "../lab/pack/incident.ts";
import type { FaultInput, LoadedScenario, Scenario, ScenarioInput, Catalog } from "../lab/scenario/model.ts";
import type { CountRange } from "../lab/scenario/plan-schema.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { unknownName } from "../lab/scenario/unknown-name.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { retarget } from "./retarget.ts";
import { resolveBudget, countVoters, fitsBudget, minorityBudget, type Budget } from "./budget.ts";
import { drawing, findGeneratedKind, listGeneratedKinds } from "./generated-kinds.ts";
import { incidentArbitrary } from "./incidents.ts";
import { findExcludedNodes, withoutExcluded } from "./excluded-nodes.ts";
import { isServiceStack } from "../survey/fault-permissions.ts";
import { recheck } from "./generate-plan.ts";
import { servicePlanArbitrary } from "./service-plan.ts";
import { measureDisruption, withTimeToSettle } from "./settling.ts";
import type { Survey } from "../survey/survey.ts";
import { drawVariations } from "./variation.ts";
import { defaultWindow, endsWithWorkloads, HEALING_MAX } from "../lab/scenario/timeline.ts";

const KINDS_MAX = 5;
const MS = 1_000;

/**
 * Generates a plan by swarm testing. It first draws the kinds of faults that are on, and then their number, times and strengths.
 * That finds more than a little of every kind in each run. In the last part of the run a quorum heals first, while a drawn
 * minority stays away, and then all nodes heal.
 *
 * @see Groce et al. 2012, "Swarm Testing". TigerBeetle's simulator, "liveness mode" (a core that must recover without the others).
 */
function planArbitrary(scenario: Scenario, budget: Budget, taken: readonly string[]): fc.Arbitrary<FaultInput[]> {
  const { plan } = scenario;
  const { faultKinds } = scenario.catalog;
  const all =
    listNamedKinds(scenario) ?? listGeneratedKinds(new Set(scenario.nodes.map(({ program }) => program)), faultKinds);
  const kinds = fc.subarray([...all], { minLength: 1, maxLength: Math.min(KINDS_MAX, all.length) });
  const window = plan?.window ?? defaultWindow(scenario);
  const several = <PlanPart>(part: fc.Arbitrary<PlanPart>, { min, max }: CountRange): fc.Arbitrary<PlanPart[]> =>
    fc.array(part, { minLength: min, maxLength: max });
  const faults = kinds.chain((on) =>
    several(
      fc.constantFrom(...on).chain((kind) => draftArbitrary(kind, window, scenario)),
      plan?.count ?? { min: 1, max: 10 },
    ),
  );
  const incidents = plan?.incidents?.max
    ? several(incidentArbitrary(scenario, window), plan.incidents)
    : fc.constant([]);
  // Later draws never change earlier ones.
  return fc
    .tuple(faults, stragglersArbitrary(scenario, budget, window[1]), incidents)
    .map(([drafts, stragglers, more]) => {
      const kept = keepWithinBudget([...drafts, ...more], budget).flatMap((one) => one.drafts);
      const excluded = findExcludedNodes(scenario);
      const all = stragglers === undefined ? kept : [...kept, stragglers];
      return withIds(
        all.flatMap((draft) => withoutExcluded(draft, excluded, faultKinds) ?? []),
        taken,
      );
    });
}

function draftArbitrary(
  kind: GeneratedKind,
  window: readonly [Micros, Micros],
  scenario: Scenario,
): fc.Arbitrary<Drafted> {
  const { plan, duration } = scenario;
  const first = Math.ceil(window[0] / MS);
  const last = Math.max(first, Math.floor(window[1] / MS) - 1);
  const times = fc
    .tuple(fc.integer({ min: first, max: last }), fc.integer({ min: 50, max: 15_000 }))
    .map(([from, length]) => ({ from: from * MS, to: Math.min(from + length, last + 1) * MS }));
  const own = kind.effect(drawing);
  const effect =
    plan?.targets === undefined
      ? own
      : fc.tuple(own, fc.constantFrom(...plan.targets)).map(([drawn, target]) => retarget(drawn, target));
  return fc.tuple(times, effect).map(([drawnTimes, drawn]) => {
    // Faults that end by themselves start early enough to end before the recovery.
    const lasts = kind.lasts?.(drawn, scenario.nodeList.memberIds.length) ?? 0;
    const from = Math.max(first * MS, Math.min(drawnTimes.from, (last + 1) * MS - lasts));
    const to = kind.isMoment ? from + lasts : drawnTimes.to;
    return {
      drafts: [
        {
          kind: kind.kind,
          ...drawn,
          at: formatDuration(from),
          // A moment, not a length: a fault that has to wait for a leader must not reach into the part that heals.
          ...(kind.isMoment ? {} : { until: formatDuration(to) }),
          // A drawn fault that touched nothing appears in the table and is no error.
          optional: true,
        },
      ],
      cost: {
        from,
        to: scenario.catalog.faultKinds.find(kind.kind)?.mayLeaveDown === true ? duration : to,
        takesDown: kind.risks === "node" ? 1 : 0,
        endangersQuorum: kind.risks !== "nothing",
      },
    };
  });
}

/**
 * Keeps a random minority away for the first half of the recovery, while the others, which have a quorum, must
 * recover without it. Some plans keep no node away, so all recover at once. Each node away is isolated, deaf, mute,
 * without power, or paused.
 */
function stragglersArbitrary(scenario: Scenario, budget: Budget, healFrom: Micros): fc.Arbitrary<Draft | undefined> {
  const { duration, plan } = scenario;
  const targets = plan?.targets;
  const stragglers = plan?.stragglers ?? plan?.window === undefined;
  const half = Math.floor(Math.min(HEALING_MAX, duration - healFrom) / 2 / MS) * MS;
  const minority = minorityBudget(countVoters(scenario)).downMax;
  if (half < 2 * MS || minority === 0 || endsWithWorkloads(scenario)) return fc.constant(undefined);
  const times = {
    // Faults that end when the recovery starts have ended by then.
    at: formatDuration(Math.ceil(healFrom / MS) * MS + MS),
    until: formatDuration(Math.ceil(healFrom / MS) * MS + half),
    optional: true,
  };
  const anyMinority = minority === 1 ? fc.constant("minority") : fc.constantFrom("minority", "random(1)");
  const stragglerArbitrary =
    targets === undefined || targets.includes("random(1)") ? anyMinority : fc.constantFrom(...targets);
  const ways: ((target: string) => Draft | undefined)[] = [];
  ways.push((target) => ({ kind: "partition", shape: "split", groups: [[target], ["rest"]], ...times }));
  for (const shape of ["isolate", "deaf", "mute"])
    ways.push((target) => ({ kind: "partition", shape, nodes: [target], ...times }));
  if (budget.downMax >= minority)
    for (const kind of ["crash", "pause"]) ways.push((target) => ({ kind, nodes: [target], ...times }));
  ways.push(() => undefined);
  return fc
    .tuple(fc.constantFrom(...ways), stragglerArbitrary)
    .map(([way, target]) => (stragglers ? way(target) : undefined));
}

/** The faults that the budget has room for, the first drawn first. */
function keepWithinBudget(drafts: readonly Drafted[], budget: Budget): readonly Drafted[] {
  const kept: Drafted[] = [];
  for (const draft of drafts) {
    const costs = [...kept, draft].map(({ cost }) => cost);
    if (fitsBudget(costs, budget)) kept.push(draft);
  }
  return kept;
}

/** `crash-1`, `crash-2` …; names that others have are left out. */
function withIds(drafts: readonly Draft[], taken: readonly string[]): FaultInput[] {
  const used = new Set(taken);
  return drafts.map((draft) => {
    let number = 1;
    while (used.has(`${draft.kind}-${number}`)) number++;
    const id = `${draft.kind}-${number}`;
    used.add(id);
    return { id, ...draft } as unknown as FaultInput;
  });
}

/**
 * Generates the scenarios of seeds, with drawn faults. A scenario with a `plan` keeps its written faults. For any
 * other scenario, drawn faults replace the written ones, and its expectations are removed. Generated scenarios have
 * no `plan`.
 *
 * @param budget  Replaces the plan's budget.
 * @throws {ScenarioError} `SCENARIO_PLAN` if the plan names a kind that cannot be drawn.
 */
function faultsArbitrary(template: LoadedScenario, budget?: Budget, survey?: Survey): fc.Arbitrary<LoadedScenario> {
  const { scenario, input } = template;
  const kept = input.plan === undefined ? { faults: [], expect: [] } : { faults: [...(input.faults ?? [])] };
  const limits = budget ?? resolveBudget(scenario.plan?.budget ?? "quorum-returns", countVoters(scenario));
  const taken = kept.faults.map(({ id, kind }) => id ?? kind);
  const first = kept.faults.length;
  const complete = (base: ScenarioInput, faults: readonly FaultInput[]): LoadedScenario => {
    const { plan: _, ...rest } = base;
    return recheck(
      template,
      withoutInvalidFaults({ ...rest, ...kept, faults: [...kept.faults, ...faults] }, first, scenario.catalog),
    );
  };
  if (survey === undefined || !isServiceStack(scenario, survey))
    return planArbitrary(scenario, limits, taken).map((faults) => complete(template.input, faults));
  const { incidents: { min = 0, max = 0 } = {} } = scenario.plan ?? {};
  const incidents = fc.array(incidentArbitrary(scenario, survey.window), { minLength: min, maxLength: max });
  return fc.tuple(servicePlanArbitrary(scenario, survey, listNamedKinds(scenario)), incidents).map(([own, more]) => {
    const drafts = [...own, ...more.flatMap((one) => one.drafts)];
    return complete(
      withTimeToSettle(template, survey, measureDisruption(drafts, scenario.catalog)),
      withIds(drafts, taken),
    );
  });
}

/** The scenario that a seed runs: see {@link faultsArbitrary}; what its plan varies is drawn first, from streams of its own. */
export function drawPlan(template: LoadedScenario, seed: string, budget?: Budget, survey?: Survey): LoadedScenario {
  const arbitrary = faultsArbitrary(drawVariations(template, seed), budget, survey);
  // The first value that `fc.sample` gives for this seed, which it gives only asynchronously.
  const generator = xorshift128plus(hashText(`plan/${seed}`)[0] | 0);
  generator.jump();
  return arbitrary.generate(new fc.Random(generator), undefined).value;
}

function listNamedKinds({ plan, catalog }: Scenario): GeneratedKind[] | undefined {
  return plan?.kinds?.map((name, index) => resolveKind(name, index, catalog));
}

function resolveKind(name: string, index: number, { faultKinds }: Catalog): GeneratedKind {
  const kind = findGeneratedKind(name, faultKinds);
  if (kind !== undefined) return kind;
  const names = faultKinds.all.flatMap(({ kind: one, draws }) => (typeof draws === "string" ? [] : [one]));
  const message = `Plans cannot generate faults of kind "${name}". Add the fault under faults.`;
  throw new ScenarioError([unknownName("SCENARIO_PLAN", ["plan", "kinds", index], message, name, names, [])]);
}

/** Without the drawn faults (from the index `first` on) that contradict others, or that this scenario has no nodes for. */
function withoutInvalidFaults(input: ScenarioInput, first: number, catalog: Catalog): ScenarioInput {
  let current = input;
  for (let tries = (input.faults?.length ?? 0) - first; tries > 0; tries--) {
    const { problems } = checkScenario(current, catalog);
    if (problems.length === 0) return current;
    // The later of two that contradict each other may be one that is written.
    const blamed = problems.find(({ path }) => path[0] === "faults" && Number(path[1]) >= first);
    const faults = current.faults ?? [];
    const index = blamed === undefined ? faults.length - 1 : Number(blamed.path[1]);
    current = { ...current, faults: faults.toSpliced(index, 1) };
  }
  return current;
}
