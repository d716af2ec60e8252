// One call of `defineFault` defines a kind of fault: its fields, its effect, its text in reports and its random values. The schema, the
// reference, the story, the rules and random plans all read that definition. Plans and searches also name some kinds of the engine, such as
// `partition` and `pause`, but none of a pack.
import type { Arbitrary } from "fast-check";
import { z } from "zod";
import type { Drawing, DrawnFields, Effect } from "./drawing.ts";
import { FAMILIES } from "./families.ts";
import {
  commonFields,
  needsNodes,
  nodeFields,
  nodesOf,
  type CommonSpec,
  type GeneratedKind,
  type FaultDefinition,
  type FaultKind,
  type NodesSpec,
} from "./fault.ts";
import { linkFields, linkGroups, oneScope, type LinksSpec } from "./network/links.ts";
import { allowsNodes, servicesOf } from "./service/services.ts";
import { outagesOf } from "./process/outage.ts";
import type { Target } from "./targets.ts";
import { needsStart, type Trigger } from "./trigger.ts";
import { startOfFault } from "./words.ts";

/**
 * Targets of a kind: nodes, links, every node with a program unless others are named, or targets in its own fields.
 */
export type ActsOn = "nodes" | "links" | "own-fields" | { readonly program: string };

const noFields = {};
type TargetFields<On extends ActsOn> = On extends "links"
  ? typeof linkFields
  : On extends "own-fields"
    ? typeof noFields
    : typeof nodeFields;

/** Schema of a kind: the fields that every fault has, those that say whom it acts on, and its own. */
export type FaultSchema<Kind extends string, On extends ActsOn, Fields extends z.ZodRawShape> = z.ZodObject<
  { kind: z.ZodLiteral<Kind> } & typeof commonFields & TargetFields<On> & Fields,
  z.core.$strict
>;

type Untimed<Written> = Written extends unknown ? Omit<Written, "kind" | "at"> : never;

/** A kind of fault. Called with its fields it makes a fault for a scenario, which `at` gives its time. */
export type DefinedFault<Kind extends string, Schema extends z.ZodType> = FaultKind<z.output<Schema>> & {
  readonly kind: Kind;
  readonly schema: Schema;
} & ((fields: Untimed<z.input<Schema>>) => Untimed<z.input<Schema>> & { readonly kind: Kind });

/** A definition by fields: the usual one. */
export interface DefinitionByFields<Kind extends string, On extends ActsOn, Fields extends z.ZodRawShape> extends Omit<
  FaultDefinition<z.output<FaultSchema<Kind, NoInfer<On>, NoInfer<Fields>>>>,
  "kind"
> {
  readonly kind: Kind;
  readonly on?: On;
  readonly fields?: Fields;
  check?(spec: z.output<FaultSchema<Kind, On, Fields>>, context: z.RefinementCtx): void;
}

/** Defines a kind whose fields depend on each other, so that it brings a whole schema. */
export function defineFault<const Kind extends string, Schema extends z.ZodType<CommonSpec>>(
  definition: Omit<FaultDefinition<z.output<Schema>>, "kind"> & {
    readonly kind: Kind;
    readonly schema: Schema;
    readonly on?: ActsOn;
  },
): DefinedFault<Kind, Schema>;
/**
 * Defines a kind of fault: everything about it in one place.
 *
 * @example
 * export const crash = defineFault({
 *   kind: "crash",
 *   family: "processes",
 *   about: "Cuts the power of nodes. The process ends, and unsynced data is lost. The nodes start again when the fault ends.",
 *   touches: "A machine that had power.",
 *   begins: ({ does }) => `${does("loses", "lose")} power.`,
 *   start: (fault) => takeNodesDown(fault, "crash"),
 * });
 */
export function defineFault<
  const Kind extends string,
  const On extends ActsOn = "nodes",
  Fields extends z.ZodRawShape = typeof noFields,
>(definition: DefinitionByFields<Kind, On, Fields>): DefinedFault<Kind, FaultSchema<Kind, On, Fields>>;
export function defineFault(definition: object): unknown {
  const { on = "nodes", fields = noFields, check, schema, ...own } = definition as AnyDefinition;
  const { kind, outages, draws = {}, disturbs, endsItself = false } = own;
  const family = FAMILIES[own.family];
  const target = targetOf(on);
  const complete: FaultKind<CommonSpec> = {
    begins: startOfFault,
    ends: family.ends,
    examples: [],
    groups: target.groups,
    defaultTargets: (spec, trigger) => findDefaultTargets(on, spec as CommonSpec & LinksSpec, trigger),
    mayLeaveDown: false,
    problems: () => [],
    startsNodes: () => false,
    ...own,
    ...(typeof on === "object" ? { program: on.program } : {}),
    schema:
      schema ??
      z
        .strictObject({ kind: z.literal(kind), ...commonFields, ...target.fields, ...fields })
        .superRefine((spec, context) => {
          // A project's kind may have a field `when` of its own.
          needsStart("when" in fields ? { at: spec.at } : spec, context);
          target.check(spec, context);
          check?.(spec, context);
        }),
    endsItself,
    takesDown: outages === "down",
    outages: (spec) => (typeof outages === "function" ? outages(spec) : outages ? outagesOf(spec, outages) : []),
    disturbs: (spec) => (typeof disturbs === "function" ? disturbs(spec) : { whom: disturbs ?? family.disturbs }),
    draws:
      typeof draws === "string"
        ? draws
        : ({
            effect: (draw) => target.draw(draw, draws.fields?.(draw)),
            risks: family.risks,
            isMoment: endsItself,
            ...draws,
            kind,
          } satisfies GeneratedKind),
  };
  return Object.assign((written: object) => ({ ...written, kind }), complete);
}

function findDefaultTargets(on: ActsOn, spec: LinksSpec, { node, server }: Trigger): object | undefined {
  if ((on !== "nodes" && on !== "links") || nodesOf(spec).length > 0 || spec.links !== undefined) return undefined;
  return on === "links" && server !== undefined ? { links: [[node, server]], both: true } : { node };
}

interface AnyDefinition extends FaultDefinition<CommonSpec> {
  readonly on?: ActsOn;
  readonly fields?: z.ZodRawShape;
  readonly schema?: z.ZodType<CommonSpec>;
  readonly check?: (spec: CommonSpec, context: z.RefinementCtx) => void;
}

interface TargetKind {
  readonly fields: z.ZodRawShape;
  readonly check: (spec: unknown, context: z.RefinementCtx) => void;
  readonly groups: (spec: unknown) => readonly (readonly Target[])[];
  readonly draw: (draw: Drawing, fields: DrawnFields | undefined) => Arbitrary<Effect>;
}

function targetOf(on: ActsOn): TargetKind {
  switch (on) {
    case "nodes":
      return {
        fields: nodeFields,
        check: (spec, context) => needsNodes(spec as NodesSpec, context),
        groups: (spec) => [nodesOf(spec as NodesSpec)],
        draw: ({ onNode }, fields) => onNode(fields),
      };
    case "links":
      return {
        fields: linkFields,
        check: (spec, context) => oneScope(spec as LinksSpec, context),
        groups: (spec) => linkGroups(spec as LinksSpec),
        draw: ({ onLinks }, fields) => onLinks(fields),
      };
    case "own-fields":
      return {
        fields: noFields,
        check: () => undefined,
        groups: () => [],
        draw: ({ fc }, fields) => (fields === undefined ? fc.constant({}) : fc.record(fields)),
      };
    default:
      return {
        fields: nodeFields,
        check: (spec, context) => allowsNodes(spec as NodesSpec, context),
        groups: (spec) => [servicesOf(spec as NodesSpec, on.program)],
        draw: ({ fc }, fields) => (fields === undefined ? fc.constant({}) : fc.record(fields)),
      };
  }
}
