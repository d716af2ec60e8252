// Faults: scheduled changes to links, clocks, processes, disks and services.
//
// Models: a start by time, state or call, targets that are resolved at the start, an optional end, and a count of
// effects. Each fault has its own random streams, so a fault without effect changes no other event.
// Omits: Byzantine behaviour of programs, memory corruption, and exhaustion of memory or file descriptors.

import type { Arbitrary } from "fast-check";
import { z } from "zod";
import type { Disturbance, Disturbed, Harm } from "../../trace/disturbance.ts";
import type { Plain } from "../../data/plain.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { SimWorld } from "../world.ts";
import type { RngStream } from "../kernel/rng.ts";
import type { Drawing, DrawnFields, Effect } from "./drawing.ts";
import type { FamilyName, Risk } from "./families.ts";
import type { Shape } from "./network/shapes.ts";
import { targetSchema, type NodeId, type Target } from "./targets.ts";
import { findFollowed, MOMENT, parseFaultMoment } from "./relations.ts";
import { atCallSchema, isAtCall, isTriggered, readWait, whenSchema, type AtCall, type Trigger } from "./trigger.ts";
import { durationSchema } from "./units.ts";
import type { FaultNarration } from "./words.ts";
import type { FaultAction } from "./actions.ts";

const momentSchema = z.string().regex(MOMENT);
/** The forms of `until`. */
export const END_SCHEMAS = [durationSchema({ min: 1 }), momentSchema, atCallSchema] as const;
export const AN_END =
  'a time, such as "10s", a moment of another fault, such as cut.stop, or a sign, such as { after: served }';

export const commonFields = {
  id: z
    .string()
    .regex(/^[a-z][a-zA-Z0-9-]{0,63}$/, { error: "a name, such as cut or slow-disk-2" })
    .optional()
    .describe("Name of the fault, unique in its scenario; default its kind."),
  at: z
    .union([durationSchema(), z.tuple([durationSchema(), durationSchema()]), atCallSchema], {
      error:
        'a time, such as "10s", a range for a random time, such as ["5s", "15s"], or a call, such as { after: "pay POST /charges" }',
    })
    .meta({ id: "FaultStart" })
    .optional()
    .describe("The start: a time, a range from which the seed picks a time, a call, or a sign."),
  when: whenSchema
    .meta({ id: "FaultState" })
    .optional()
    .describe("Instead of `at`: the fault starts when a node enters this state."),
  since: z
    .union([z.enum(["ready", "served", "start"]), durationSchema(), momentSchema], {
      error: 'ready, served, start, a moment of another fault such as cut.stop, or beside when a time such as "2s"',
    })
    .meta({ id: "FaultOrigin" })
    .optional()
    .describe(
      "With `ready`, its times and calls count from the moment when the stack is ready, with `served` from the first acknowledged write, and with `cut.start` or `cut.stop` from that moment of the fault `cut`. By default they count from the start of the run, and `start` says that it is meant to hit the start-up. Beside `when`, a time: the state is awaited only from then on.",
    ),
  for: z
    .union([durationSchema({ min: 1 }), z.tuple([durationSchema({ min: 1 }), durationSchema({ min: 1 })])], {
      error: 'a duration with a unit, such as "10s", or a range for a random one, such as ["20s", "40s"]',
    })
    .meta({ id: "FaultLength" })
    .optional()
    .describe("Duration of the fault, counted from its actual start, or a range from which the seed picks a duration."),
  until: z
    .union(END_SCHEMAS, { error: AN_END })
    .meta({ id: "FaultEnd" })
    .optional()
    .describe(
      "The end: a time, a moment of another fault such as `cut.stop`, a call, or a sign. Unless start and end are both times, the fault may have `for` too, and ends at the earlier one.",
    ),
  optional: z
    .boolean()
    .default(false)
    .describe(
      "Lets the run pass even if the fault has no effect. As after a generated fault, the limit of `eventually` then starts at the next TCP retransmission.",
    ),
};

/** Common fields of parsed faults; durations and moments in µs. */
export interface CommonSpec {
  readonly id?: string | undefined;
  readonly kind: string;
  /** Absent for a fault that starts at a state. */
  readonly at?: Micros | readonly [Micros, Micros] | AtCall | undefined;
  readonly for?: Micros | readonly [Micros, Micros] | undefined;
  /** `Infinity` for a hold that lasts until its call is overtaken. */
  readonly until?: Micros | string | AtCall | undefined;
  readonly optional: boolean;
}

/** Facts and functions for an active fault. */
export interface FaultContext<Spec> {
  readonly id: string;
  /** A range in `for` has been replaced by the duration that the seed has picked. */
  readonly spec: Spec & { readonly for?: Micros | undefined };
  readonly cluster: SimWorld;
  /** The stream `faults/<id>`. */
  readonly random: RngStream;
  /** Resolved targets, one entry for each group of {@link FaultDefinition.groups}. */
  readonly groups: readonly (readonly NodeId[])[];
  /** The nodes of the first group, which are its targets. */
  readonly nodes: readonly NodeId[];
  /** The stream `faults/<id>/<name>`. */
  readonly stream: (name: string) => RngStream;
  /** Counts effects of the fault; the first one is recorded. */
  readonly touch: (count?: number) => void;
  /** Schedules work of the fault so many µs from now; it is dropped when the fault has ended by then. */
  readonly after: (delay: Micros, work: () => void) => void;
  /** Ends the fault at this moment, before the time its spec says. */
  readonly finish: () => void;
  /**
   * Keeps the fault active until the returned function is called, for an effect that takes time to pass. Its changes are still
   * undone at its end, and only the record of that end waits.
   */
  readonly linger: () => () => void;
  readonly startRecord: RecordId;
  /** The call at which it started, if it names no targets of its own. */
  readonly call?: Trigger["call"];
}

/** Interval in which a fault certainly keeps a node from running; `node` is `"all"` for all of them. */
export interface Outage {
  readonly node: string;
  readonly from: Micros;
  readonly to: Micros;
  readonly how: "down" | "paused";
}

/** Two faults, or two parts of one, that cannot both be meant. `path` starts at the list of faults. */
export interface Contradiction {
  readonly path: (string | number)[];
  readonly message: string;
  readonly expected: string;
}

export interface KnownFault {
  readonly spec: CommonSpec;
  readonly kind: FaultKind<never>;
}

/** Generator for random faults of a kind. Without `fields` and `effect`, only the targets are drawn. */
export interface Draws {
  readonly fields?: (draw: Drawing) => DrawnFields;
  /** Instead of `fields`, for a kind that has special targets: everything but kind, name and times. */
  readonly effect?: (draw: Drawing) => Arbitrary<Effect>;
  /** Possible loss while it lasts; default that of its family. */
  readonly risks?: Risk;
  /** Draw it without an end; default for kinds that end by themselves. */
  readonly isMoment?: boolean;
  /** Duration of a fault without an end in a cluster of this size, µs; default 0. */
  readonly lasts?: (effect: Effect, nodes: number) => Micros;
  /** True if a node loses promises in its memory, or ends them early by a wrong clock. */
  readonly breaksPromises?: boolean;
  /** Why only a plan that names the kind draws it. Without it, a correct program survives the fault whenever it comes. */
  readonly onlyNamed?: string;
  /** True if the plans for a service draw it in spite of that, where a node with its program is called. */
  readonly isForServices?: boolean;
}

/** Functions that undo a fault, called in this order. */
export type Ends = (() => unknown) | readonly (() => unknown)[] | undefined;

/**
 * Definition of a fault kind. Scenarios, story, rules, random plans, reports and the reference read it, and name no
 * kind themselves.
 */
export interface FaultDefinition<Spec> {
  /** Name in scenarios: `disk-full`. */
  readonly kind: string;
  /** Affected part of the system; provides the defaults of the definition. */
  readonly family: FamilyName;
  /** One or two sentences for people: what it does, and what its end does. */
  readonly about: string;
  /** Description of what counts as an effect. */
  readonly touches: string;
  /** Faults as a scenario in YAML lists them, for the reference. Together they make sense in one scenario, or each alone. */
  readonly examples?: readonly string[];
  /** True if it can act on the real processes of a live run. Default false: such a run refuses it. */
  readonly live?: boolean;
  /** True if it ends by itself; such a kind accepts neither `for` nor `until`. */
  readonly endsItself?: boolean;
  /** Targets to be resolved when it starts; default those of the fields that say whom it acts on. */
  groups?(spec: Spec): readonly (readonly Target[])[];
  /** Targets for a fault that names none and starts at a state or call; default the caller, or its link. */
  defaultTargets?(spec: Spec, trigger: Trigger): object | undefined;
  /** Finds errors between fields, or between this fault and the others of its scenario; paths start in the spec. */
  problems?(spec: Spec, others: readonly KnownFault[]): Contradiction[];
  /** Outage of the named nodes: for its whole duration, or as far as it is known before the run. */
  readonly outages?: Outage["how"] | ((spec: Spec) => Outage[]);
  /** True if programs may stop because of it and stay down after its end. */
  readonly mayLeaveDown?: boolean;
  /** Converts the written fault for its start record, which must not depend on the working directory. */
  toRecord?(written: Plain): Plain;
  /** True if it starts nodes that another fault left down. */
  startsNodes?(spec: Spec): boolean;
  /** The partition that it makes, with unresolved targets; `faultline show` prints its connectivity. */
  cuts?(spec: Spec): Shape;
  /** Nodes whose time bounds do not hold while it lasts; default that of its family. */
  readonly disturbs?: Disturbed | ((spec: Spec) => Disturbance);
  /** A fault that only `delays` begins an outage only if something then fails or waits; default `breaks`. */
  readonly harm?: Harm;
  begins?(fault: FaultNarration): string;
  /** The story's sentence for its end; `""` when that is no event of its own. */
  ends?(fault: FaultNarration): string;
  /** Generator for random plans, or the reason why there is none. */
  readonly draws?: Draws | string;
  /** The ways in which `explore` tries it at calls. */
  readonly actions?: readonly FaultAction[];
  /** Takes effect at this moment. @returns its ends, if there is anything to undo; calling one twice is the same as once. */
  start(context: FaultContext<Spec>): Ends;
}

/** A fault definition with all defaults filled in. */
export interface FaultKind<Spec> extends FaultDefinition<Spec> {
  readonly schema: z.ZodType<Spec>;
  /** The program of the services that it breaks. */
  readonly program?: string;
  readonly examples: readonly string[];
  readonly endsItself: boolean;
  readonly mayLeaveDown: boolean;
  /** Returns the targets for a fault that names none and starts at a state or call; `undefined` if it needs none. */
  defaultTargets(spec: Spec, trigger: Trigger): object | undefined;
  /** True if its nodes are down until it ends. */
  readonly takesDown: boolean;
  groups(spec: Spec): readonly (readonly Target[])[];
  problems(spec: Spec, others: readonly KnownFault[]): Contradiction[];
  outages(spec: Spec): Outage[];
  startsNodes(spec: Spec): boolean;
  disturbs(spec: Spec): Disturbance;
  begins(fault: FaultNarration): string;
  ends(fault: FaultNarration): string;
  readonly draws: GeneratedKind | string;
}

/** Facts about a kind for random plans. */
export interface GeneratedKind extends Draws {
  readonly kind: string;
  readonly effect: (draw: Drawing) => Arbitrary<Effect>;
  readonly risks: Risk;
  readonly isMoment: boolean;
}

/** Fields of a kind that acts on nodes: `node: n1` or `nodes: [n1, n2]`. */
export const nodeFields = {
  node: targetSchema.optional().describe("The node it acts on."),
  nodes: z.array(targetSchema).min(1).optional().describe("The nodes it acts on."),
};

export interface NodesSpec {
  readonly node?: Target | undefined;
  readonly nodes?: readonly Target[] | undefined;
}

/** Returns the targets of a fault as one list, whether it was written with `node` or with `nodes`. */
export function nodesOf(spec: NodesSpec): readonly Target[] {
  return spec.nodes ?? (spec.node === undefined ? [] : [spec.node]);
}

/** For `superRefine`: one of `node` and `nodes`, or neither for a fault that starts at a state or call. */
export function needsNodes(spec: NodesSpec, context: z.RefinementCtx): void {
  if (nodesOf(spec).length === 0 && isTriggered(spec)) return;
  if ((spec.node === undefined) !== (spec.nodes === undefined)) return;
  const message = "either node or nodes";
  context.addIssue({ code: "custom", message, path: spec.nodes === undefined ? [] : ["nodes"] });
}

/** True if the times of a fault count from the moment when the stack is ready. A project's kind may have its own field `since`. */
export function countsFromReady(fault: object): boolean {
  return "since" in fault && fault.since === "ready";
}

/** The moment from which the times of a fault count: `start`, `ready`, `served`, or one such as `cut.stop`. */
export function findClock(fault: object): string {
  const { since } = fault as { readonly since?: unknown };
  return since === "ready" || since === "served" || findFollowed(fault) !== undefined ? (since as string) : "start";
}

/** False if a fault surely starts no earlier than another. */
export function mayStartBefore(first: CommonSpec, second: CommonSpec): boolean {
  const isComparable = findClock(first) === findClock(second) || findClock(second) === "start";
  return !isComparable || startRange(first)[0] < startRange(second)[1];
}

/** The earliest and the latest moment at which a fault is due to start, on its own clock: see {@link findClock}. */
export function startRange(spec: CommonSpec): readonly [Micros, Micros] {
  const { at = 0 } = spec;
  if (isTriggered(spec) || isAtCall(at)) return [0, Infinity];
  return typeof at === "number" ? [at, at] : at;
}

/**
 * For each fault, the latest times at which it is due to start and to end, if the stack is ready at once. Either is `Infinity` if the
 * scenario sets no limit. A fault without an end has that of its start.
 */
export function listLatestTimes(faults: readonly CommonSpec[]): Record<"start" | "stop", Micros>[] {
  const byId = new Map<string, Record<"start" | "stop", Micros>>();
  const findTime = (value: unknown): Micros | undefined => {
    const moment = parseFaultMoment(value);
    return moment && (byId.get(moment.fault)?.[moment.phase] ?? Infinity);
  };
  return faults.map((spec) => {
    const origin = findTime(findClock(spec)) ?? 0;
    const start = origin + (isAtCall(spec.at) ? readWait(spec.at) : startRange(spec))[1];
    const length = lengthRange(spec)?.[1];
    const stop = Math.min(
      origin + (fixedEnd(spec) ?? Infinity),
      start + (length ?? (spec.until === undefined ? 0 : Infinity)),
      findTime(spec.until) ?? Infinity,
    );
    byId.set(spec.id ?? spec.kind, { start, stop });
    return { start, stop };
  });
}

/** The shortest and the longest duration of a fault, if it has the key `for`. */
export function lengthRange({ for: length }: CommonSpec): readonly [Micros, Micros] | undefined {
  return typeof length === "number" ? [length, length] : length;
}

/** The moment at which a fault ends, if it states one. */
export function fixedEnd({ until }: CommonSpec): Micros | undefined {
  return typeof until === "number" && until < Infinity ? until : undefined;
}

/** Interval in which a fault is certainly active, if it starts on time; empty when `from` ≥ `to`. */
export function certainInterval(spec: CommonSpec): { readonly from: Micros; readonly to: Micros } {
  const [earliest, latest] = startRange(spec);
  if (spec.until !== undefined && typeof spec.until !== "number") return { from: latest, to: earliest };
  return { from: latest, to: fixedEnd(spec) ?? earliest + (lengthRange(spec)?.[0] ?? Infinity) };
}

export function endAll(ends: readonly (() => void)[]): () => void {
  return () => {
    for (const end of ends) end();
  };
}
