import { join } from "node:path";
import { runScenario, type ScenarioInput, type SimScenario } from "../../../src/index.ts";

const ROUTES = { "POST /rows": { status: 204, takes: "20ms" }, "POST /spare": { status: 204 } };
export const ERRORS = { kind: "stub-errors", at: "9s", for: "2s" };
export const BUG = { BUG: "yes" };

export function service(shape: string, env: object = {}, keys: object = {}) {
  return { name: "w", run: join(import.meta.dirname, "programs/services.mjs"), env: { SHAPE: shape, ...env }, ...keys };
}

/** A service of `programs/outages.mjs`. */
export function api(shape: string, env: object = {}, keys: object = {}) {
  return service(shape, env, { run: join(import.meta.dirname, "programs/outages.mjs"), ...keys });
}

export function load(step: object = {}, keys: object = {}) {
  return [
    {
      kind: "http",
      target: "http://w",
      clients: 1,
      rate: "0.5/s",
      until: "28s",
      steps: [{ request: "GET /", ...step }],
      ...keys,
    },
  ];
}

export async function run(services: object | object[], keys: object = {}) {
  return (await runScenario(createScenario(services, keys), { seed: 1 })).result;
}

export function leaders(env: object = {}) {
  return { name: "w", count: 2, run: join(import.meta.dirname, "programs/leader.mjs"), env };
}

export function createScenario(services: object | object[], keys: object = {}): ScenarioInput {
  const servers = [
    { name: "redis", program: "redis" },
    { name: "store", program: "http-stub", config: { routes: ROUTES } },
  ];
  return {
    name: "recovery",
    nodes: [servers, services].flat(),
    faults: [ERRORS],
    duration: "30s",
    ...keys,
  } as ScenarioInput;
}

export function createScripted(services: object): SimScenario {
  const { name, nodes } = createScenario(services);
  return { name, nodes } as unknown as SimScenario;
}

export async function judge(scenario: ScenarioInput, rule = "work-resumes") {
  const { result } = await runScenario(scenario, { seed: 1, keepTrace: true });
  return result.verdicts.find(({ checker }) => checker === rule)!;
}
