import { z } from "zod";
import { CALL_PATTERN, parseCallPattern } from "../../trace/calls/pattern.ts";
import { findStepType, STEP_TEXT_MAX, type Step } from "../../trace/calls/step.ts";
import { truncate } from "../../trace/decoder.ts";
import { parseDuration } from "../../text/units.ts";
import type { Connection } from "../tcp/connection.ts";
import type { Micros } from "../../trace/record.ts";
import { findFollowed } from "./relations.ts";
import type { NodeId } from "./targets.ts";

export const callPatternSchema = z
  .string({ error: CALL_PATTERN })
  .refine((text) => parseCallPattern(text) !== undefined, { error: CALL_PATTERN });

const PHASES = ["before", "after", "answered"] as const;

const SIGN = /^(?:([\w.*-]+)\s+)?(served|takeover|unusual)$/;

/** A sign of `signs.ts`, and the nodes at which it counts. */
export interface SignPattern {
  readonly sign: "served" | "takeover" | "unusual";
  readonly node: string;
}

/** Reads `served` and `n2 unusual`. */
export function parseSign(text: string): SignPattern | undefined {
  const [, node = "*", sign] = SIGN.exec(text.trim()) ?? [];
  return sign === undefined ? undefined : { sign: sign as SignPattern["sign"], node };
}

const A_STEP = `${CALL_PATTERN}, or one of served, takeover and unusual`;
const stepSchema = z
  .string({ error: A_STEP })
  .refine((text) => (parseSign(text) ?? parseCallPattern(text)) !== undefined, { error: A_STEP });
const timeSchema = z.string().refine((text) => (parseDuration(text) ?? -1) >= 0, { error: 'a time, such as "10s"' });

export const atCallSchema = z
  .strictObject({
    before: stepSchema.optional().describe("A call that has not yet had its effect, or the sign `unusual`."),
    after: stepSchema
      .optional()
      .describe("A call that has had its effect, of which the caller does not know, or a sign."),
    answered: callPatternSchema.optional().describe("A call whose answer has just left the server."),
    nth: z.int().min(1).optional().describe("Number of the call among those that match, from 1; default 1."),
    since: timeSchema.optional().describe("Time before which no call is counted; default the start of the run."),
    within: timeSchema
      .optional()
      .describe(
        "The longest wait, from `since` on. The fault then starts without the call, unless it needs that for its targets.",
      ),
  })
  .refine((at) => PHASES.filter((phase) => at[phase] !== undefined).length === 1, {
    error: "one of before, after and answered",
  })
  .refine(
    ({ answered = "" }) =>
      parseSign(answered) === undefined && findStepType(parseCallPattern(answered)?.operation ?? "") === "call",
    { error: "before or after, since only a call has an answer" },
  )
  .refine(({ before = "" }) => (parseSign(before)?.sign ?? "unusual") === "unusual", {
    error: "after, since served and takeover are known only afterwards",
  });

export type AtCall = z.output<typeof atCallSchema>;
export type Phase = (typeof PHASES)[number];

/** The key of a start at a call, and its pattern. */
export function readAtCall(at: AtCall): { readonly phase: Phase; readonly text: string } {
  const phase = PHASES.find((one) => at[one] !== undefined) ?? "before";
  return { phase, text: at[phase] ?? "" };
}

/** The times from its origin between which a fault waits for its call. The second is `Infinity` without `within`. */
export function readWait({ since = "0s", within = "" }: AtCall): readonly [Micros, Micros] {
  const from = parseDuration(since) ?? 0;
  return [from, from + (parseDuration(within) ?? Infinity)];
}

/** A fault whose step has come. */
export interface DueFault {
  readonly phase: Phase;
  readonly start: (trigger: Trigger) => void;
}

/** A call by its connection at the caller, and its number there from 0. */
export interface CallPlace {
  readonly connection: Connection;
  readonly index: number;
}

/** Counts a step. @returns the faults that start at it. */
export type MatchStep = (step: Step, place?: CallPlace) => readonly DueFault[];

/** For the story: `after api1 → pay POST /charges`. */
export function describeStep(phase: Phase, { from, to, operation }: Step): string {
  const step = `${from === to ? from : `${from} → ${to}`} ${truncate(operation, STEP_TEXT_MAX)}`;
  return phase === "answered" ? `after the answer to ${step}` : `${phase} ${step}`;
}

const A_STATE = "a state, such as { job: busy }";
const stateValue = z.union([z.string(), z.number(), z.boolean()]);

export const whenSchema = z
  .record(z.string(), z.union([stateValue, z.array(stateValue).min(1)], { error: "a value, or a list of values" }), {
    error: A_STATE,
  })
  .refine((states) => Object.keys(states).length > 0, { error: A_STATE });

export type When = z.output<typeof whenSchema>;

/** Returns the states of `when` with their values as texts. */
export function listWantedStates(when: When): Record<string, string[]> {
  return Object.fromEntries(Object.entries(when).map(([key, values]) => [key, [values].flat().map(String)]));
}

/** The event that started a fault without a time. */
export interface Trigger {
  /** The caller, or the node that entered the state. */
  readonly node: NodeId;
  /** The receiver of a call, a write or a message. */
  readonly server?: NodeId;
  readonly call?: {
    /** The end that was about to write: the caller's before a call, and the server's after it. */
    readonly connection: Connection;
    readonly writer: NodeId;
    /** Calls the listener when a later write to the same subject, on another connection, is answered. @returns its end. */
    readonly whenOvertaken: (listener: () => void) => () => void;
  };
  /** For the story: `after api1 → pay POST /charges`. */
  readonly text: string;
  /** True for `served` and `takeover`. */
  readonly isSign?: true;
}

export function isAtCall(at: unknown): at is AtCall {
  return typeof at === "object" && at !== null && !Array.isArray(at);
}

/** True if a fault counts from a sign, or starts or ends at one. */
export function awaitsSign(spec: object): boolean {
  const { since, at, until } = spec as Readonly<Record<string, unknown>>;
  return since === "served" || [at, until].some((step) => isAtCall(step) && parseSign(readAtCall(step).text));
}

/** True if a fault starts at a state or at a call. */
export function isTriggered(spec: object): boolean {
  const { at, when } = spec as { readonly at?: unknown; readonly when?: unknown };
  return at === undefined ? when !== undefined : isAtCall(at);
}

/** For `superRefine`: one of `at` and `when`, or neither for a fault that starts at a moment of another. */
export function needsStart(fault: unknown, context: z.RefinementCtx): void {
  const spec = fault as { readonly at?: unknown; readonly when?: unknown; readonly since?: unknown };
  if (typeof spec.since === "number" && spec.when === undefined)
    context.addIssue({
      code: "custom",
      message:
        "ready, served, start, or a moment of another fault such as cut.stop; a time belongs beside when, or inside at",
      path: ["since"],
    });
  if ((spec.at === undefined) !== (spec.when === undefined)) return;
  if (spec.at !== undefined) context.addIssue({ code: "custom", message: "either at or when", path: ["when"] });
  else if (findFollowed(spec) === undefined) {
    const message = 'a time, such as "10s", or a call; or the key when, with a state';
    context.addIssue({ code: "invalid_type", expected: "string", message, path: ["at"] });
  }
}
