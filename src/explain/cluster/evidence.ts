// Gives each sentence and mark the records that it rests on. A claim is a fact unless its author has called it an inference.
import { assert } from "../../ports/errors.ts";
import {
  isInference,
  listMoments,
  type Claim,
  type AccountStep,
  type Evidence,
  type LaneBand,
  type Mark,
  type Moment,
} from "../../results/cluster-explanation.ts";
import type { RecordId } from "../../trace/record.ts";
import type { ClusterRun } from "./cluster-run.ts";

type Grounds = readonly Pick<Moment, "record">[];

const RECORDS_MAX = 24;

export function fact(grounds: Grounds): Evidence {
  return { kind: "fact", records: grounds.map(({ record }) => record) };
}

export function inference(grounds: Grounds): Evidence {
  return { kind: "inference", records: grounds.map(({ record }) => record) };
}

/** A mark rests on its own moments, and a sentence on its marks, beside the records that either names. */
export function groundStep(step: AccountStep, run: ClusterRun): AccountStep {
  const marks = step.marks.map((mark) => ground(mark, listMoments(mark), run));
  assert(!marks.some((mark) => isInference(mark) && isRed(mark)), "an inference is never red");
  assert(!(isInference(step) && step.isBad === true), "the contradiction is a fact");
  const ofMarks = marks.flatMap((mark) =>
    isInference(mark) && !isInference(step) ? [] : (mark.evidence?.records ?? []),
  );
  return ground({ ...step, marks }, [step, ...ofMarks.map((record) => ({ record }))], run);
}

export function groundBand(band: LaneBand, run: ClusterRun): LaneBand {
  return ground(band, [band.from, band.to], run);
}

function ground<One extends Claim>(claim: One, own: Grounds, { trace }: ClusterRun): One {
  const { kind = "fact", records: named = [] } = claim.evidence ?? {};
  // A deadline and the end of the run lie between the records.
  const exists = (record: RecordId): boolean => record >= 0 && record < trace.count;
  const records = [...new Set([...named, ...own.map(({ record }) => record)])].filter(exists).sort((a, b) => a - b);
  records.splice(RECORDS_MAX / 2, Math.max(0, records.length - RECORDS_MAX));
  return { ...claim, evidence: { kind, records } };
}

/** The picture draws an inferred message without colour. */
function isRed(mark: Mark): boolean {
  if (mark.type === "operation") return mark.tone === "bad";
  if (mark.type === "event") return mark.isBad === true;
  return mark.type === "writes" ? mark.isLost : mark.type === "conflict";
}
