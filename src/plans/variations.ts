// Changes to a scenario that a search makes beside its faults: clients that collide or go on for longer, and a later end.
// Each can break a rule that counts requests or expects fresh data. So a failure counts only if its reference passes: the same
// scenario without generated faults, and with everything happening one after another.
import type { Micros } from "../trace/record.ts";
import { formatDuration, SECOND } from "../text/units.ts";
import { findWorkload } from "../lab/pack/lookups.ts";
import { isServiceStack, runsFile } from "../survey/fault-permissions.ts";
import type { Workload } from "../lab/pack/workload.ts";
import type { Survey } from "../survey/survey.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../lab/scenario/model.ts";
import { endsWithWorkloads } from "../lab/scenario/timeline.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import type { SearchFamily } from "../sim/faults/actions.ts";
import { isService } from "../lab/scenario/services.ts";

/** A scenario that is searched, without the faults that generated ones replace. */
export interface SearchedScenario {
  readonly template: LoadedScenario;
  readonly survey: Survey;
}

/** The scenario with each collision of each workload; for replicas without such a workload, as it is. */
export function listCollisions({ template, survey }: SearchedScenario): ScenarioInput[] {
  const { scenario, input } = template;
  if (!isServiceStack(scenario, survey) || scenario.plan?.vary !== undefined) return [];
  const ranked = scenario.workload.flatMap((spec, i) => {
    const all = findCollisions(scenario, spec)?.list(spec.fields, spec.clients) ?? [];
    return all.map((keys, rank) => {
      const { count: _, ...entry } = input.workload?.[i] ?? {};
      return { rank, input: { ...input, workload: input.workload?.with(i, { ...entry, ...keys }) } };
    });
  });
  const valid = ranked.filter((one) => checkScenario(one.input, scenario.catalog).loaded !== undefined);
  const hasReplicas = scenario.nodes.some((group) => group.count > 1 && runsFile(scenario, group));
  return valid.length === 0 && hasReplicas ? [input] : valid.sort((a, b) => a.rank - b.rank).map((one) => one.input);
}

/** With equal latencies, requests that begin together stay together call by call, and so do replicas that start together. */
export function withEvenLatency(input: ScenarioInput): ScenarioInput {
  return input.network?.latency === undefined ? { ...input, network: { ...input.network, latency: "2ms" } } : input;
}

/** The time in which timers fire after the clients have stopped; `undefined` if a run cannot wait for it. */
export function findLateWindow({
  template: { scenario },
  survey,
}: SearchedScenario): readonly [Micros, Micros] | undefined {
  const { lastTimer, window, isHealingFixed } = survey;
  const canWait = endsWithWorkloads(scenario) && !isHealingFixed && scenario.isOpenEnded;
  if (lastTimer === undefined || !canWait || scenario.explore?.window !== undefined) return undefined;
  return isServiceStack(scenario, survey) ? [window[1], (Math.ceil(lastTimer / SECOND) + 2) * SECOND] : undefined;
}

/** The run, and `finally`, wait for the end of the window. */
export function withWindow(input: ScenarioInput, [from, to]: readonly [Micros, Micros]): ScenarioInput {
  const window: [string, string] = [
    formatDuration(from - (from % 1_000)),
    formatDuration(Math.ceil(to / 100_000) * 100_000),
  ];
  return { ...input, explore: { ...input.explore, window } };
}

/** A cluster under test meets its faults with the files of its first boot on its disks, unless its scenario says otherwise. */
export function withSettledDisks(input: ScenarioInput, { cluster }: Survey): ScenarioInput {
  if (cluster?.role !== "under-test" || cluster.operations === "none" || cluster.durable.length === 0) return input;
  return { ...input, explore: { writeBack: true, ...input.explore } };
}

/** A slow service works off a crowd that waits long enough, and one that is stuck does not. The run ends with its clients. */
export function withPatientClients({ scenario, input }: LoadedScenario): LoadedScenario | undefined {
  const { duration: _, ...openEnded } = input;
  const workload = scenario.workload.map((spec, i) => ({
    ...input.workload?.[i],
    ...findCollisions(scenario, spec)?.patiently?.(spec.fields, spec.clients),
  }));
  return checkScenario({ ...openEnded, workload }, scenario.catalog).loaded;
}

/** @returns `undefined` for a scenario that needs no reference, or that is its own. */
export function createReference(
  { scenario, input }: LoadedScenario,
  searched: SearchedScenario,
): LoadedScenario | undefined {
  const { template, survey } = searched;
  if (!isServiceStack(template.scenario, survey) || template.scenario.plan?.vary !== undefined) return undefined;
  const turns = listTurns(scenario, searched);
  const collides = turns.some((keys) => keys !== undefined);
  const isLate = waitsForTimers(scenario, searched);
  const writtenFaults = input.faults?.filter(({ id }) => template.input.faults?.some((one) => one.id === id)) ?? [];
  const hasGeneratedFaults = writtenFaults.length < (input.faults?.length ?? 0);
  const hasMoreLoad = hasGeneratedFaults && formatLoad(scenario) !== formatLoad(template.scenario);
  if (!collides && !isLate && !hasMoreLoad) return undefined;

  const workload = input.workload?.map((entry, i) => ({ ...entry, ...turns[i] }));
  const inTurn = { ...input, faults: writtenFaults, ...(workload && { workload }) };
  const check = (one: ScenarioInput): LoadedScenario | undefined => checkScenario(one, scenario.catalog).loaded;
  if (!isLate || hasGeneratedFaults) return check(inTurn);
  // Timers of replicas fire together, so their reference has one replica.
  const nodes = input.nodes.map((group) => (isService(group) ? { ...group, count: 1 } : group));
  return check({ ...inTurn, nodes }) ?? check(inTurn);
}

function formatLoad({ workload }: Scenario): string {
  return JSON.stringify(workload.map(({ clients, until, rate, keys }) => [clients, until, rate, keys]));
}

/** The family of a run without generated faults. */
export function findMildFamily({ scenario }: LoadedScenario, searched: SearchedScenario): SearchFamily {
  if (listTurns(scenario, searched).some((keys) => keys !== undefined)) return "collisions";
  return waitsForTimers(scenario, searched) ? "timers" : "no-faults";
}

/** For each workload whose clients the search lets collide, the keys that make them take turns. */
function listTurns(scenario: Scenario, { template }: SearchedScenario): (object | undefined)[] {
  const list = (one: Scenario): (object | undefined)[] =>
    one.workload.map((spec) => findCollisions(one, spec)?.inTurn(spec.fields));
  return list(template.scenario).some((keys) => keys !== undefined) ? [] : list(scenario);
}

function waitsForTimers({ explore }: Scenario, { template, survey }: SearchedScenario): boolean {
  return template.scenario.explore?.window === undefined && (explore?.window?.[1] ?? 0) > survey.window[1] + SECOND;
}

/** True if a workload has more clients than it takes to collide. */
export function isCrowd({ workload = [] }: ScenarioInput, { scenario }: LoadedScenario): boolean {
  const most = Math.max(2, ...scenario.workload.map(({ clients }) => clients));
  return workload.some(({ clients = 1 }) => clients > most);
}

function findCollisions(scenario: Scenario, { run, kind }: Scenario["workload"][number]): Workload["collisions"] {
  return run === undefined ? findWorkload(scenario, kind).collisions : undefined;
}
