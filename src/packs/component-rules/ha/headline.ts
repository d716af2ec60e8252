// The first sentences about programs that record write access. Their numbers are the metrics of the run.
import { Impairments } from "../../../lab/checkers/faults/impairments.ts";
import type { MetricValues } from "../../../lab/checkers/meter.ts";
import type { Headline, HeadlineFacts } from "../../../lab/pack/page.ts";
import { writeGaps } from "../../../lab/pack/write-spans.ts";
import { plural } from "../../../text/words.ts";
import { replayTrace } from "../../../trace/listeners.ts";
import type { RunResult } from "../../../results/result.ts";
import type { Trace } from "../../../trace/trace.ts";
import { formatSeconds } from "../../../text/units.ts";
import { LeadershipFold } from "./metrics/leadership.ts";
import { LostWritesFold } from "./metrics/lost-writes.ts";

export function writersHeadline(result: RunResult, facts: HeadlineFacts): Headline | undefined {
  if (facts.writers === undefined) return undefined;
  const metrics = result.metrics?.["no-writer"] === undefined ? measureStoredRun(result, facts.trace) : result.metrics;
  if (result.outcome === "holds") return describeFailover(result, metrics, facts);
  const damage = describeDamage(metrics);
  return result.outcome === "violated" && damage !== undefined ? { opening: `${damage}.` } : undefined;
}

/** `49 acknowledged writes were lost, and two nodes could write for 19.628 s` */
export function describeDamage(metrics: MetricValues): string | undefined {
  const lost = describeLoss(metrics);
  const { value = 0, isOpen } = metrics["two-writers"] ?? {};
  if (value === 0) return lost;
  const overlap = `nodes could write for ${isOpen === true ? "at least " : ""}${formatSeconds(value)}`;
  return lost === undefined ? `Two ${overlap}` : `${lost}, and two ${overlap}`;
}

function describeLoss(metrics: MetricValues): string | undefined {
  const { value = 0 } = metrics["lost-writes"] ?? {};
  return value === 0 ? undefined : `${plural(value, "acknowledged write was", "acknowledged writes were")} lost`;
}

/** The results of releases before 0.10 lack these metrics. */
function measureStoredRun({ nodes, endTime }: RunResult, trace: Trace): MetricValues {
  const impairments = new Impairments({ faults: [] });
  const leadership = new LeadershipFold(nodes, impairments);
  const losses = new LostWritesFold(nodes);
  replayTrace(trace, [impairments, leadership, losses]);
  return { ...leadership.read(endTime), ...losses.read() };
}

function describeFailover({ verdicts }: RunResult, metrics: MetricValues, facts: HeadlineFacts): Headline | undefined {
  const { names, writers = [], firstFault } = facts;
  if (firstFault === undefined) return undefined;
  const lost = describeLoss(metrics);
  const opening = lost === undefined ? [] : [`${lost}.`];
  const { value = 0, isOpen } = metrics["no-writer"] ?? {};
  if (value === 0 || isOpen === true) return lost === undefined ? undefined : { lede: opening.join("") };

  const length = formatSeconds(value);
  // The page still shows a paused leader as the writer, and then has no such gap.
  const gap = writeGaps(writers).find(({ from, to }) => to - from === value);
  const before = names[gap?.before ?? -1] ?? "";
  const after = names[gap?.after ?? -1] ?? "";
  let who = `The old leader ${before} gave up writing ${length} before ${after} began`;
  if (gap === undefined) who = `No node could write for ${length}`;
  else if (before === after) who = `${before} could not write for ${length}`;
  const isNothingLost =
    lost === undefined && verdicts.some(({ checker, verdict }) => checker === "no-lost-ack" && verdict === "holds");
  const { value: wait = 0 } = metrics["wait"] ?? {};
  const sentences = [
    ...opening,
    `${who}${isNothingLost ? ", and no acknowledged write was lost" : ""}.`,
    ...(wait > 0 ? [`Clients waited up to ${formatSeconds(wait)} longer than usual.`] : []),
  ];
  return { lede: sentences.join(" ") };
}
