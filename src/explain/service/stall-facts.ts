// What the parts of a stall's explanation share.
import type { SourceLine } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import type { Obstacle, ViolationStep } from "../../results/verdict.ts";
import { formatLine } from "../code-locations.ts";
import type { RequestStep } from "../request-log.ts";
import type { Activity } from "./activity.ts";
import type { Attempt, WorkSeries } from "./work-series.ts";
import type { WorkChart } from "../../results/cluster-explanation.ts";

export interface Stall {
  readonly activity: Activity;
  /** The same seed without faults. */
  readonly control: Activity | undefined;
  /** The start of the first fault, the end of the last one, and the failure. */
  readonly since: Micros;
  readonly healedAt: Micros;
  readonly until: Micros;
  /** All work, with the attempts that began before the failure. */
  readonly work: readonly WorkSeries[];
  /** The part of it that no longer succeeds, although it does without faults. */
  readonly stopped: readonly WorkSeries[];
  /** The services that the rule names, and those whose work has stopped. */
  readonly nodes: readonly string[];
}

/** Something that still differs from the usual when the rule fails. It states what the records show, and draws no conclusion. */
export interface Change extends ViolationStep {
  /** Set if it shows what blocks the work, which decides whether a remedy fits. */
  readonly obstacle?: Obstacle;
  /** True if the label of a call says what the node does, and is not the name of the call. */
  readonly isAction?: boolean;
  /** The same event on other replicas. */
  readonly others?: readonly Pick<ViolationStep, "node" | "time" | "record">[];
  /** Its line of code, if that is not the one of its record. */
  readonly stack?: readonly SourceLine[];
}

export interface NamedHold {
  readonly node: string;
  readonly from: Micros;
  readonly to: Micros;
  readonly text: string;
}

export interface ServiceSteps {
  /** The locks that the lanes show. */
  readonly holds?: readonly NamedHold[];
  readonly steps: readonly Change[];
  readonly chart?: WorkChart | undefined;
}

/** The fields of a step at a call or a printed line. */
export function placeAt(step: RequestStep): Pick<Change, "record" | "time" | "node" | "call" | "hasCode"> {
  const { record, time, node } = step;
  return { record, time, node, hasCode: true, ...(step.type === "call" && { call: step.call.id }) };
}

/** ` at worker.mjs:6`, or nothing. */
export function formatPlace(step: RequestStep | undefined): string {
  return step?.place === undefined ? "" : ` at ${formatLine(step.place)}`;
}

/** The attempts at the same work without faults, in the time after them. */
export function listUsual(
  { id }: WorkSeries,
  { control, healedAt, until }: Pick<Stall, "control" | "healedAt" | "until">,
): Attempt[] {
  return (
    control?.work.find((work) => work.id === id)?.attempts.filter(({ time }) => time > healedAt && time <= until) ?? []
  );
}

/** True if the process that ran on a node at that time still runs at the failure. */
export function livesOn({ node, time }: Pick<Attempt, "node" | "time">, { activity, until }: Stall): boolean {
  return (activity.findLifetime(node, time)?.end?.time ?? Infinity) > until;
}
