// Runs the incidents of generated clusters, and compares what Faultline says with their truth.
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { chooseIncidents } from "../../../src/suite/incidents/choose-incidents.ts";
import { findIncidentBase } from "../../../src/suite/incidents/incident-base.ts";
import { playTiming } from "../../../src/suite/incidents/incident-run.ts";
import { judgeTiming } from "../../../src/suite/incidents/judge-timing.ts";
import { nameTimingSeed } from "../../../src/suite/incidents/timings.ts";
import { planSuite } from "../../../src/suite/plan-suite.ts";
import { writeScenario, type Form } from "./generate.mjs";
import { findTruth, type Line } from "./truth.mjs";
import type { PointRecord } from "../../../src/trace/record.ts";

export type ScoredTiming = Awaited<ReturnType<Awaited<ReturnType<typeof openCluster>>["play"]>>;

export async function openCluster(form: Form) {
  const loaded = toLoadedScenario(writeScenario(form) as never);
  const { survey } = await planSuite(loaded, { hasIncidents: true });
  const base = findIncidentBase(loaded, survey as never);
  const incidents = chooseIncidents(base);
  if (incidents.length === 0) throw new Error(`No rows for ${JSON.stringify(form)}`);

  async function play(name: string, timing = 1) {
    const incident = incidents.find((own) => own.name === name);
    if (incident === undefined) throw new Error(`No row "${name}" among: ${incidents.map((own) => own.name).join()}`);
    // A repeated run has the same records again.
    const lines = new Map<number, Line>();
    const on = ({ id, node, time, fields }: PointRecord) =>
      lines.set(id, { node, time: time / 1e6, text: String(fields["text"]) });
    const listeners = [{ triggers: ["point:stdout"], on }];
    const run = await playTiming(base, { incident, timing }, { seed: nameTimingSeed(name, timing), listeners });
    const { verdict, reason, metrics = {} } = judgeTiming(run, { base, incident });
    const read = (metric: string) => (metrics[metric]?.value ?? (metric === "overlap" ? 0 : NaN)) / 1e6;
    const measured = { downtime: read("downtime"), failover: read("failover"), overlap: read("overlap") };
    const truth = findTruth([...lines.values()], run.trial.result.endTime / 1e6);
    return { form, name, timing, verdict, reason, measured, truth, trial: run.trial, chart: run.chart };
  }
  return { names: incidents.map(({ name }) => name), play };
}

export function agrees(measured: number, truth: number): boolean {
  return Math.abs(measured - truth) <= Math.max(0.5, 0.15 * truth);
}

/** No probe reads, so a longer outage of the reads may be seen in part. That of the writes must be seen in full. */
export function isDowntimeRight({ measured, truth }: Pick<ScoredTiming, "measured" | "truth">): boolean {
  const nearest = Math.max(truth.downtime, Math.min(measured.downtime, truth.readDowntime));
  return agrees(measured.downtime, nearest);
}

/** Each score is a count, and the number of the timings that it is about. */
export function sumScores(timings: readonly Omit<ScoredTiming, "trial" | "chart">[]) {
  const count = (some: typeof timings, isRight: (timing: (typeof timings)[number]) => boolean) => ({
    count: some.filter(isRight).length,
    of: some.length,
  });
  const correct = timings.filter(({ form }) => form.MISTAKE === undefined);
  const led = timings.filter(({ form }) => form.ELECTION !== "quorum");
  const overlaps = timings.filter(({ form, truth }) => form.MISTAKE !== undefined && truth.overlap >= 1);
  return {
    downtime: count(timings, isDowntimeRight),
    failover: count(led, ({ measured, truth }) => agrees(measured.failover, truth.failover)),
    overlapsReported: count(overlaps, ({ measured, verdict }) => measured.overlap > 0 && verdict !== "passed"),
    overlapsRight: count(overlaps, ({ measured, truth }) => agrees(measured.overlap, truth.overlap)),
    falseFailures: count(correct, ({ verdict }) => verdict === "failed" || verdict === "inconclusive"),
    falseWarnings: count(correct, ({ verdict }) => verdict === "warned"),
  };
}
