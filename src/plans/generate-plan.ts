import { Rng } from "../sim/kernel/rng.ts";
import type { Draft } from "../lab/pack/incident.ts";
import type { FaultInput, LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { listStartOrder } from "../lab/scenario/start-order.ts";

/** The members of a small cluster boot within this time, ms. */
const STAGGER_MS = 40;

/** The scenario without its plan: the faults that are written, and no others. */
export function withoutPlan(loaded: LoadedScenario): LoadedScenario {
  const { plan, ...input } = loaded.input;
  if (plan === undefined) return loaded;
  const { plan: _, ...scenario } = loaded.scenario;
  return { ...loaded, scenario, input };
}

/** True for a plan that only varies settings. */
export function drawsNoFaults({ scenario: { plan } }: LoadedScenario): boolean {
  return plan?.count?.max === 0 && (plan.incidents?.max ?? 0) === 0;
}

/**
 * The scenario for generated faults. They replace its own faults and expectations, unless it has `plan` or `explore`, or a
 * rule names one of its faults.
 */
export function withoutWrittenFaults(loaded: LoadedScenario): LoadedScenario {
  const { plan, explore, faults = [], expect = [] } = loaded.input;
  if (plan !== undefined || explore !== undefined || faults.length + expect.length === 0) return loaded;
  const checked = checkScenario(
    { ...loaded.input, faults: listStartOrder(loaded.input), expect: [] },
    loaded.scenario.catalog,
  );
  return checked.loaded === undefined ? loaded : withSource(loaded, checked.loaded);
}

/**
 * Lets each command boot in a millisecond of its own, because programs seed their timeouts with the clock. A scenario keeps its
 * times if it states them, and also with a snapshot, which would have to be taken again for each seed.
 */
export function withStaggeredBoots(loaded: LoadedScenario, seed: string): LoadedScenario {
  const { input } = loaded;
  const total = input.nodes.filter(runsCommand).reduce((sum, { count = 1 }) => sum + count, 0);
  const statesTimes = input.nodes.some(({ stagger }) => stagger !== undefined) || listStartOrder(input).length > 0;
  if (total < 2 || statesTimes || input.snapshot === true) return loaded;
  const random = new Rng(seed).open("search/boots");
  const free = Array.from({ length: Math.max(total, STAGGER_MS) }, (_, ms) => `${ms}ms`);
  const draw = (): string => free.splice(random.integer(0, free.length - 1), 1)[0] as string;
  const nodes = input.nodes.map((group) =>
    runsCommand(group) ? { ...group, stagger: Array.from({ length: group.count ?? 1 }, draw) } : group,
  );
  return recheck(loaded, { ...input, nodes });
}

/** Checks a changed form of a scenario, which keeps its file. @throws {ScenarioError} */
export function recheck(original: LoadedScenario, input: ScenarioInput): LoadedScenario {
  const { loaded, problems } = checkScenario(input, original.scenario.catalog);
  if (loaded === undefined) throw new ScenarioError(problems);
  return withSource(original, loaded);
}

const judgingAll = new WeakMap<LoadedScenario, LoadedScenario>();

/** For a command that accepts some failures. An accepted failure must not leave another rule unjudged. */
export function withAllRulesJudged(loaded: LoadedScenario): LoadedScenario {
  return judgingAll.getOrInsertComputed(loaded, () => recheck(loaded, { ...loaded.input, judgeAll: true }));
}

function withSource({ source }: LoadedScenario, loaded: LoadedScenario): LoadedScenario {
  return source === undefined ? loaded : { ...loaded, source };
}

function runsCommand({ command, image }: ScenarioInput["nodes"][number]): boolean {
  return (command ?? image) !== undefined;
}

/** Leaves out the drawn faults that contradict others, or for which the scenario has no nodes. */
export function addValidFaults(loaded: LoadedScenario, drafts: readonly Draft[]): LoadedScenario {
  const { input, scenario } = loaded;
  const written = input.faults ?? [];
  let drawn = drafts as readonly FaultInput[];
  for (;;) {
    const { loaded: valid, problems } = checkScenario({ ...input, faults: [...written, ...drawn] }, scenario.catalog);
    if (valid !== undefined) return withSource(loaded, valid);
    if (drawn.length === 0) throw new ScenarioError(problems);
    const blamed = problems.flatMap(({ path }) => (path[0] === "faults" ? Number(path[1]) - written.length : []));
    // The later of two that contradict each other may be one that is written.
    const dropped = blamed.some((index) => index >= 0) ? blamed : [drawn.length - 1];
    drawn = drawn.filter((_, index) => !dropped.includes(index));
  }
}
