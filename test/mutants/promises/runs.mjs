// Runs of the build that has the bugs of all promises, under written faults or under drawn ones.
import { join } from "node:path";
import { parse } from "yaml";
import { readText } from "../../read-text.mjs";
import { PROBED } from "../catalogue.mjs";
import { root, withBug } from "../mutate.mjs";
import { switches } from "./switches.mjs";

export const CASES_FILE = new URL("cases.yaml", import.meta.url);

const templates = new Map();

/** @returns by the id of a promise, the keys that replace those of its scenario. */
export function readCases() {
  return parse(readText(CASES_FILE));
}

async function loadTemplate(name) {
  const { loadFile } = await withBug(PROBED)("cli/scenario-files.js");
  if (!templates.has(name)) templates.set(name, (await loadFile(join(root, `scenarios/random/${name}.yaml`)))[0]);
  return templates.get(name);
}

/** A scenario of scenarios/random without its plan, and with the keys of a case. */
export async function applyCase(name, keys) {
  const { plan: _plan, ...input } = (await loadTemplate(name)).input;
  return { ...input, ...keys };
}

/** A scenario of scenarios/random with the settings and faults that a seed draws. */
export async function drawScenario(name, seed) {
  const { drawPlan } = await withBug(PROBED)("plans/random-plan.js");
  return drawPlan(await loadTemplate(name), String(seed)).input;
}

/**
 * @param options.bug  Id of the bug that is on, if any.
 * @returns the bugs that acted or would have acted, and the rules that were violated.
 */
export async function run(input, { seed, bug = "" }) {
  const { runScenario } = await withBug(PROBED)("index.js");
  switches.active = bug;
  switches.fired = new Set();
  const { result } = await runScenario(input, { seed: String(seed), keepTrace: false, strict: false });
  const verdicts = result.verdicts.filter(({ verdict }) => verdict === "violated");
  return { fired: switches.fired, violated: new Set(verdicts.map(({ checker }) => checker)) };
}
