import { join } from "node:path";
import { surveyScenario } from "../../../src/examine/discovery.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { measureModel } from "../../../src/runner/faults/failover.ts";
import { chooseIncidents } from "../../../src/suite/incidents/choose-incidents.ts";
import { fitRemedies } from "../../../src/suite/incidents/fit-remedies.ts";
import { findIncidentBase, withIncidentSurvey } from "../../../src/suite/incidents/incident-base.ts";
import { playTiming } from "../../../src/suite/incidents/incident-run.ts";
import { judgeTiming } from "../../../src/suite/incidents/judge-timing.ts";
import { nameTimingSeed } from "../../../src/suite/incidents/timings.ts";

export const SERVICES = join(import.meta.dirname, "services.mjs");
export const LOAD = [
  { kind: "http", target: "http://app", rate: "1/s", until: "6s", steps: [{ request: "POST /", expect: 200 }] },
];

/** `app` runs a service of `services.mjs`, and calls `db`. */
export function createStack(
  service: string,
  db: object,
  { env = {}, nodes = [], ...rest }: { env?: object; nodes?: object[]; [key: string]: unknown } = {},
) {
  const app = { name: "app", run: SERVICES, args: [service], after: "db", env };
  const end = "workload" in rest ? {} : { duration: "12s" };
  return { name: "stack", nodes: [{ name: "db", ...db }, ...nodes, app], ...end, ...rest };
}

export async function listRows(scenario: object) {
  const loaded = toLoadedScenario(scenario as never);
  const base = findIncidentBase(
    loaded,
    await withIncidentSurvey(loaded, await measureModel(loaded, (await surveyScenario(loaded)).survey)),
  );
  const incidents = chooseIncidents(base);
  async function play(name: string, timing = 1) {
    const incident = incidents.find((candidate) => candidate.name === name);
    if (incident === undefined)
      throw new Error(`No row "${name}" among: ${incidents.map((row) => row.name).join(", ")}`);
    const options = { seed: nameTimingSeed(name, timing) };
    const run = await playTiming(base, { incident, timing }, options);
    return {
      ...judgeTiming(run, { base, incident: await fitRemedies(incident, run.trial, options) }),
      trial: run.trial,
    };
  }
  return { incidents, names: incidents.map(({ name }) => name), play };
}

/** The verdicts of one row for a service with its bug and with its fix, and the advice for the bug. */
export async function tryRemedy(row: string, service: string, db: object, more: { env?: object } = {}) {
  const bug = createStack(service, db, more);
  const fix = createStack(service, db, { ...more, env: { ...more.env, FIXED: "1" } });
  const failed = await (await listRows(bug)).play(row);
  const fixed = await (await listRows(fix)).play(row);
  return { verdicts: [failed.verdict, fixed.reason ?? fixed.verdict], advice: failed.advice?.join("\n") ?? "" };
}
