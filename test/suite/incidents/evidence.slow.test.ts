import { join } from "node:path";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { RunExtension } from "../../../src/lab/run/extension.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { chooseIncidents } from "../../../src/suite/incidents/choose-incidents.ts";
import { findIncidentBase } from "../../../src/suite/incidents/incident-base.ts";
import { playIncidents, playWritten } from "../../../src/suite/incidents/incident-run.ts";
import { judgeTiming } from "../../../src/suite/incidents/judge-timing.ts";
import { aimTiming } from "../../../src/suite/incidents/timings.ts";
import { planSuite } from "../../../src/suite/plan-suite.ts";

const MEMBER = join(import.meta.dirname, "term-member.mjs");
const OWN = { name: "n3 is paused", faults: [{ kind: "pause", node: "n3", for: "1s" }] };

async function open(env: object) {
  const nodes = [{ name: "n", count: 3, run: MEMBER, env: { ID: "{id}", PEERS: "{peers}", ...env } }];
  const workload = [{ kind: "http", target: "http://n1", rate: "2/s", steps: [{ request: "GET /" }] }];
  const loaded = toLoadedScenario({
    name: "own",
    nodes,
    workload,
    duration: "10s",
    incidents: { add: [OWN] },
  });
  const { survey } = await planSuite(loaded, { hasIncidents: true });
  const base = findIncidentBase(loaded, survey as never);
  const incidents = chooseIncidents(base);
  const play = async (name: string, extensions: RunExtension[] = []) => {
    const incident = incidents.find((own) => own.name === name) ?? expect.unreachable(name);
    const aim = aimTiming(incident, 1, { work: [], window: base.survey.window });
    const run = await playIncidents(base, [aim], { seed: "1", extensions });
    return { ...judgeTiming(run, { base, incident }), result: run.trial.result, run };
  };
  return { names: incidents.map(({ name }) => name), play };
}

it("injects its fault although the leader reports a term without any vote", async () => {
  const { reason } = await (await open({ TAKEOVER: "broken" })).play("the leader of n is killed");
  expect(reason).toContain("the takeover is broken");
});

it("never passes an incident that was interrupted", async () => {
  const { names, play } = await open({});
  const whole = new Map<string, Awaited<ReturnType<typeof play>>>();
  for (const name of names) whole.set(name, await play(name));
  const passing = names.filter((name) => whole.get(name)?.verdict === "passed");
  expect(passing).toContain(OWN.name);
  expect(passing.length).toBeGreaterThan(5);

  const property = fc.property(fc.constantFrom(...passing), fc.integer({ min: 1, max: 100 }), async (name, percent) => {
    const healedAt = Math.max(...(whole.get(name)?.result.faults ?? []).map(({ stoppedAt }) => stoppedAt));
    const time = Math.round((healedAt * percent) / 100);
    const interrupt: RunExtension = () => ({
      connect: ({ cluster }) => cluster.at(time, () => cluster.kernel.stop()),
    });
    expect((await play(name, [interrupt])).verdict).toBe("inconclusive");
  });
  await fc.assert(property, { numRuns: 30 });
});

it("does not count written faults that meet no work", async () => {
  const nodes = [{ name: "api", program: "http-stub" }];
  const play = async (at: string) => {
    const workload = [{ kind: "http", target: "http://api", rate: "2/s", until: "3s", steps: [{ request: "GET /" }] }];
    const faults = [{ kind: "pause", node: "api", at, for: "1s" }];
    const loaded = toLoadedScenario({ name: "own", nodes, workload, faults, duration: "10s" } as never);
    return judgeTiming(await playWritten(loaded, { seed: "1" })).verdict;
  };
  expect(await play("1s")).not.toBe("not-exercised");
  expect(await play("6s")).not.toBe("passed");
});

it("shows no overlap of zero beside a rule that has found two leaders", async () => {
  const { run, result } = await (await open({})).play(OWN.name);
  const overlap = { value: 0, unit: "us" };
  const measure = (isDoubling: boolean) => {
    const violation = { message: "both keep sending", nodes: [], time: 0, facts: { isDoubling } };
    const verdicts = [{ ...result.verdicts[0], violation }];
    const trial = { ...run.trial, result: { ...result, verdicts, metrics: { overlap } } };
    return judgeTiming({ ...run, trial } as never).metrics;
  };
  expect(measure(false)).toMatchObject({ overlap });
  expect(measure(true)).not.toHaveProperty("overlap");
});
