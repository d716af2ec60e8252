// An experiment as the steps of a scenario: those before it, one `overlap` or `interrupt`, and the reads after it.
import type { Plain } from "../data/plain.ts";
import { formatDuration, parseDuration } from "../text/units.ts";
import type { ListStep } from "../lab/pack/request-list.ts";
import { LIST_DEFAULTS, findComparedStep } from "../lab/scenario/list-rules.ts";
import type { Experiment, Breakpoint } from "./experiment.ts";
import { PATIENCE_MS, WAIT_MS } from "./experiment-runner.ts";

export const REST_MS = LIST_DEFAULTS.restMs;

/** Such a step after its validation. */
interface ComparedStep {
  readonly overlap?: readonly [ListStep, ListStep];
  readonly interrupt?: ListStep;
  readonly hold?: string;
  readonly before?: string;
  readonly after?: string;
  readonly nth?: number;
  readonly by?: "reset" | "kill";
  readonly patience?: string;
  readonly wait?: string;
  readonly rest?: string;
  readonly sameNode?: boolean;
}

/** @returns `undefined` if the workload has no such step. */
export function readExperiment(fields: Readonly<Record<string, unknown>>): Experiment | undefined {
  const index = findComparedStep(fields);
  if (index < 0) return undefined;
  const steps = fields["steps"] as readonly ListStep[];
  const step = steps[index] as ComparedStep;
  const { overlap, interrupt = {}, hold, before, after = "", nth = 1, by = "reset" } = step;
  const toMs = (text: string | undefined, usual: number): number =>
    text === undefined ? usual : Math.ceil((parseDuration(text) ?? 0) / 1_000);
  const heldAnswer = step.after !== undefined && ({ gate: { call: after, nth }, phase: "after" } as const);
  const held = hold === undefined ? heldAnswer : { gate: { call: hold, nth } };
  return {
    before: steps.slice(0, index),
    requests: overlap ?? [interrupt, interrupt],
    probes: steps.slice(index + 1),
    restMs: toMs(step.rest, REST_MS),
    isSameNode: overlap === undefined || step.sameNode === true,
    schedule:
      overlap === undefined
        ? {
            type: "interrupt",
            gate: { call: before ?? after, nth },
            phase: before === undefined ? "after" : "before",
            by,
            isRetried: true,
          }
        : {
            type: "overlap",
            first: 0,
            ...held,
            patienceMs: toMs(step.patience, PATIENCE_MS),
            waitMs: toMs(step.wait, WAIT_MS),
          },
  };
}

export function writeExperiment({ before, requests, probes, restMs, isSameNode, schedule }: Experiment): ListStep[] {
  const duration = (key: string, ms: number | undefined, usual: number): Record<string, Plain> =>
    ms === undefined || ms === usual ? {} : { [key]: formatDuration(ms * 1_000) };
  const at = (key: string, gate: Breakpoint | undefined): Record<string, Plain> =>
    gate === undefined ? {} : { [key]: gate.call, ...(gate.nth > 1 && { nth: gate.nth }) };
  if (schedule.type === "in-turn") throw new RangeError("Requests in turn need no step of their own.");
  const step: ListStep =
    schedule.type === "interrupt"
      ? { interrupt: requests[0], ...at(schedule.phase, schedule.gate), by: schedule.by }
      : {
          overlap: schedule.first === 0 ? requests : requests.toReversed(),
          ...at(schedule.phase ?? "hold", schedule.gate),
          ...duration("patience", schedule.patienceMs, PATIENCE_MS),
          ...duration("wait", schedule.waitMs, WAIT_MS),
          ...(isSameNode && { sameNode: true }),
        };
  return [...before, { ...step, ...duration("rest", restMs, REST_MS) }, ...probes];
}
