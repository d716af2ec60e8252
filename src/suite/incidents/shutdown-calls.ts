// The calls that a service makes only while it shuts down. The run without faults never shows them, so one more run sends SIGTERM.
import type { Steering } from "../../lab/run/extension.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { recheck, withoutPlan } from "../../plans/generate-plan.ts";
import { StepLog } from "../../survey/step-log.ts";
import { SURVEY_SEED, type Survey } from "../../survey/survey.ts";
import { GRACE } from "../../sim/faults/process/outage.ts";
import { formatDuration } from "../../text/units.ts";
import { examine } from "../../examine/examine.ts";

/** SIGTERM comes after this much of the load. */
const SETTLING = 5_000_000;

/** Adds {@link Survey.shutdownCalls}, if a program handles SIGTERM. */
export async function withShutdownCalls(template: LoadedScenario, survey: Survey): Promise<Survey> {
  const { groups } = template.scenario.nodeList;
  const stopped = groups.filter(({ ids }) => survey.nodes.some(({ id, handlesStop }) => id === ids[0] && handlesStop));
  const [from, to] = survey.window;
  const shutdownCalls = new Map<string, string[]>();
  // One at a time, since a service may call another one while it shuts down.
  for (const {
    ids: [node = ""],
    spec,
  } of stopped) {
    const time = 1_000 * Math.floor(Math.min(from + SETTLING, (from + to) / 2) / 1_000);
    const quiet = withoutPlan(template);
    const stop = { kind: "stop", node, at: formatDuration(time), optional: true } as const;
    const loaded = recheck(quiet, { ...quiet.input, faults: [...(quiet.input.faults ?? []), stop] });
    const connect = ({ cluster, faults }: Steering): void => {
      const log = new StepLog(loaded.scenario);
      // A goodbye may be the same call as the greeting, such as a list of services that is now empty.
      const usual = new Set(survey.sites.flatMap(({ name, isOfStartUp }) => (isOfStartUp === true ? [] : name)));
      faults.observe((step) => {
        if (step.type === "print") return;
        const site = log.count(step);
        if (cluster.kernel.now < time) return;
        const isShutdownCall = step.from === node && step.to !== node && !usual.has(site);
        usual.add(site);
        if (isShutdownCall && step.request?.isHandshake !== true)
          shutdownCalls.getOrInsertComputed(node, () => []).push(site);
      });
      cluster.at(time, () => cluster.node(node).awaitEnd(() => cluster.kernel.stop()));
      cluster.at(time + (spec.stopGrace ?? GRACE), () => cluster.kernel.stop());
    };
    const options = { seed: SURVEY_SEED, strict: false, createOtherRuns: undefined, extensions: [() => ({ connect })] };
    await examine({ scenario: loaded, ...options, purpose: "first baseline" });
  }
  return shutdownCalls.size === 0 ? survey : { ...survey, shutdownCalls: Object.fromEntries(shutdownCalls) };
}
