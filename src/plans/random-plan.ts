// Gives a scenario the faults of one seed, and a load that outlasts them.
import type { Draft } from "../lab/pack/incident.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { defaultWindow } from "../lab/scenario/timeline.ts";
import { Rng } from "../sim/kernel/rng.ts";
import { hasProjectNodes, isServiceStack } from "../survey/fault-permissions.ts";
import type { Survey } from "../survey/survey.ts";
import type { Micros } from "../trace/record.ts";
import type { Budget } from "./budget.ts";
import { canProlong } from "./cluster-load.ts";
import { type Draw, type Drawn, type Subject } from "./draw.ts";
import { FaultList } from "./fault-list.ts";
import { canFollowFaults, countFromServed, fitLoad } from "./fit-load.ts";
import { addValidFaults, recheck } from "./generate-plan.ts";
import { DENSE, dealSeed, type Turn } from "./generators.ts";
import { Permit } from "./permit.ts";
import { BUILT_IN_SCALE } from "./storm/scale.ts";
import { drawVariations } from "./variation.ts";
import { MS } from "../text/units.ts";

export interface PlanOptions {
  /** Replaces the budget of the plan. */
  readonly budget?: Budget | undefined;
  /** With its scale. Absent for Faultline's own programs. */
  readonly survey?: Survey | undefined;
}

export interface DrawnRun extends Drawn {
  /** Without a plan. */
  readonly loaded: LoadedScenario;
}

const subjects = new WeakMap<LoadedScenario, Subject>();

/**
 * The scenario that a seed runs. One with a `plan` keeps its written faults. For any other, the drawn faults replace its faults and its
 * expectations.
 *
 * @throws {ScenarioError} `SCENARIO_PLAN` if the plan names a kind that cannot be drawn.
 */
export function drawPlan(template: LoadedScenario, seed: string, { survey, budget }: PlanOptions = {}): LoadedScenario {
  const known = budget === undefined ? subjects.get(template) : undefined;
  const isKnown = known !== undefined && known.survey === survey;
  const subject = isKnown ? known : openSubject(withoutOwnFaults(template), { survey, budget, isSearch: false });
  if (budget === undefined) subjects.set(template, subject);
  return drawRun(subject, dealSeed(subject, seed), { seed, base: drawVariations(subject.template, seed) }).loaded;
}

function withoutOwnFaults(loaded: LoadedScenario): LoadedScenario {
  const { plan, faults = [], expect = [] } = loaded.input;
  return plan !== undefined || faults.length + expect.length === 0
    ? loaded
    : recheck(loaded, { ...loaded.input, faults: [], expect: [] });
}

export function openSubject(
  template: LoadedScenario,
  { survey, budget, isSearch }: PlanOptions & Pick<Subject, "isSearch">,
): Subject {
  const { scenario } = template;
  const permit = new Permit(scenario, survey, { budget, followsPlan: !isSearch || scenario.explore === undefined });
  return { template, survey, permit, isSearch };
}

export interface RunChoices extends Pick<Draw, "seed" | "branch"> {
  /** The subject's scenario with what else the seed varies. */
  readonly base: LoadedScenario;
  /** Replaces that of the subject, which may lack the scale. */
  readonly survey?: Survey;
  /** False keeps the clients and the end of the scenario as they are written, also in a search. */
  readonly mayChangeLoad?: boolean;
}

export function drawRun(
  subject: Subject,
  turn: Turn,
  { seed, branch, base, survey = subject.survey, mayChangeLoad = true }: RunChoices,
): DrawnRun {
  const { scenario } = base;
  // The dense storms of Faultline's own programs are the same in every command.
  const seen = turn.generator === DENSE && !hasProjectNodes(scenario) ? undefined : survey;
  const mayProlong = subject.isSearch && mayChangeLoad;
  const { from, to } = findWindow(base, seen, { mayProlong, isAimed: turn.generator.needsScale !== true });
  const isOpen = to === undefined && turn.generator.needsScale === true && canFollowFaults(scenario, seen);
  const { drawn, list } = drawFaults(subject, turn, { seed, branch, template: base, survey, from, to, isOpen });
  const varied = mayChangeLoad && drawn.vary !== undefined ? recheck(base, drawn.vary(base.input)) : base;
  const { plan: _, ...input } =
    seen === undefined
      ? varied.input
      : fitLoad(varied, seen, { drawn, list, isFree: to === undefined, isOpen, mayChangeLoad });
  const hasSetUp = seen?.cluster?.role === "under-test" || seen?.nodes.some(({ isSetUp }) => isSetUp) === true;
  const mayShift = seen?.servedAt !== undefined && to === undefined && (isOpen || (hasSetUp && scenario.isOpenEnded));
  const faults: readonly Draft[] = mayShift ? countFromServed(list.faults, seen) : list.faults;
  return { ...drawn, loaded: addValidFaults({ ...base, input }, faults) };
}

/** Only the faults, for a caller that decides the length of the run itself. */
export function drawFaults(
  subject: Subject,
  { generator, ...turn }: Turn,
  choices: Pick<Draw, "seed" | "branch" | "template" | "survey" | "from" | "to" | "isOpen">,
): { readonly drawn: Drawn; readonly list: FaultList } {
  const { template, survey, seed } = choices;
  // A plan may have changed the nodes.
  const permit = template.input.drawn === undefined ? subject.permit : subject.permit.forScenario(template.scenario);
  const scale = survey?.scale ?? BUILT_IN_SCALE;
  const list = new FaultList({ scenario: template.scenario, survey, permit, scale });
  return {
    drawn: generator.draw({ ...subject, ...turn, ...choices, subject, permit, list, scale, rng: new Rng(seed) }),
    list,
  };
}

/** @returns no end if the scenario states none, so that the generator may choose it. */
function findWindow(
  loaded: LoadedScenario,
  survey: Survey | undefined,
  { mayProlong, isAimed }: { readonly mayProlong: boolean; readonly isAimed: boolean },
): { readonly from: Micros; readonly to: Micros | undefined } {
  const { scenario, input } = loaded;
  const [first, last] = scenario.plan?.window ?? defaultWindow(scenario);
  if (survey === undefined || scenario.plan?.window !== undefined) return { from: first, to: last };
  const statesEnd = input.duration !== undefined || input.workload?.some(({ until }) => until !== undefined) === true;
  const isFree = (mayProlong || !statesEnd) && canProlong(loaded, survey);
  const { formedAt = 0, role } = survey.cluster ?? {};
  const mayWait = role === "under-test" && formedAt < survey.window[1];
  const from = Math.max(survey.window[0], mayWait ? Math.ceil(formedAt / MS) * MS : 0);
  if (isFree) return { from, to: undefined };
  if (!isAimed && !isServiceStack(scenario, survey))
    return { from: Math.max(first, mayWait && from < last ? from : 0), to: last };
  return { from, to: Math.min(survey.window[1], survey.healedBy ?? Infinity) };
}
