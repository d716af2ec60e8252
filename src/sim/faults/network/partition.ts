import type { Arbitrary } from "fast-check";
import { z } from "zod";
import type { SimWorld } from "../../world.ts";
import { defineFault } from "../define-fault.ts";
import type { Drawing, Effect } from "../drawing.ts";
import { needsStart } from "../trigger.ts";
import { commonFields, endAll, needsNodes, nodeFields, nodesOf, type Contradiction, type NodesSpec } from "../fault.ts";
import { beginningOfShape, cutLinks, type Shape } from "./shapes.ts";
import { isRole, parseHolder, parseRole, membersOf, targetSchema, type NodeId, type Target } from "../targets.ts";

const group = z.array(targetSchema).min(1);
const sides = z
  .array(group)
  .min(2)
  .describe("The sides of the partition. A node that is on no side keeps all its links.");

const splitFields = { shape: z.literal("split"), groups: sides };
const isolateFields = { shape: z.literal("isolate"), ...nodeFields };
const deafFields = { shape: z.literal("deaf"), ...nodeFields };
const muteFields = { shape: z.literal("mute"), ...nodeFields };
const oneWayFields = {
  shape: z.literal("one-way"),
  a: z.union([targetSchema, group]).describe("These nodes still receive messages from b."),
  b: z.union([targetSchema, group]).describe("These nodes receive no messages from a."),
};
const bridgeFields = {
  shape: z.literal("bridge"),
  groups: sides,
  bridge: z.union([targetSchema, group]).describe("These nodes stay connected to all sides."),
};
const ringFields = {
  shape: z.literal("majorities-ring"),
  nodes: group
    .default(["all"])
    .describe(
      "The nodes, arranged in a ring. Each reaches a majority made of its neighbours, and no two reach the same majority.",
    ),
};
const hubLossFields = {
  shape: z.literal("hub-loss"),
  hub: z
    .union([targetSchema, group])
    .describe("The nodes that connect the sites. They are cut off, so the sites also lose each other."),
  groups: sides
    .optional()
    .describe("The sites. Nodes within a site stay connected. By default, every node is a site of its own."),
};
const halvesFields = { shape: z.literal("random-halves") };
const chainFields = {
  shape: z.literal("chain"),
  nodes: group.default(["all"]).describe("The nodes in order; each reaches only its neighbours."),
};
const linksFields = {
  shape: z.literal("links"),
  links: z
    .array(z.tuple([targetSchema, targetSchema]))
    .min(1)
    .describe("Pairs of sender and receiver."),
  both: z.boolean().default(false).describe("Cut the links in both directions."),
};

/** Every shape, each with these fields beside its own. */
function shapesWith<Base extends z.ZodRawShape>(base: Base) {
  const hasNodes = (spec: unknown, context: z.RefinementCtx): void => needsNodes(spec as NodesSpec, context);
  return z.discriminatedUnion("shape", [
    z.strictObject({ ...base, ...splitFields }),
    z.strictObject({ ...base, ...isolateFields }).superRefine(hasNodes),
    z.strictObject({ ...base, ...deafFields }).superRefine(hasNodes),
    z.strictObject({ ...base, ...muteFields }).superRefine(hasNodes),
    z.strictObject({ ...base, ...oneWayFields }),
    z.strictObject({ ...base, ...bridgeFields }),
    z.strictObject({ ...base, ...ringFields }),
    z.strictObject({ ...base, ...hubLossFields }),
    z.strictObject({ ...base, ...chainFields }),
    z.strictObject({ ...base, ...halvesFields }),
    z.strictObject({ ...base, ...linksFields }),
  ]);
}

const schema = shapesWith({ kind: z.literal("partition"), ...commonFields }).superRefine(needsStart);
/** A partition inside another fault, which has the times. */
export const shapeSchema = shapesWith({ kind: z.literal("partition").default("partition") });

/** A shape as written, its targets not resolved. */
export type ShapeSpec = z.output<typeof shapeSchema> | z.output<typeof schema>;

const listOf = (targets: Target | readonly Target[]): readonly Target[] =>
  typeof targets === "string" ? [targets] : targets;

/** The groups of a shape, as {@link Shape} wants them. */
export function shapeGroups(spec: ShapeSpec): readonly (readonly Target[])[] {
  switch (spec.shape) {
    case "split":
      return spec.groups;
    case "isolate":
    case "deaf":
    case "mute":
      return [nodesOf(spec)];
    case "one-way":
      return [listOf(spec.a), listOf(spec.b)];
    case "bridge":
      return [...spec.groups, listOf(spec.bridge)];
    case "hub-loss":
      return [...(spec.groups ?? []), listOf(spec.hub)];
    case "majorities-ring":
    case "chain":
      return [spec.nodes];
    case "random-halves":
      return [["half"], ["rest"]];
    case "links":
      return spec.links.flatMap(([from, to]) => [[from], [to]]);
  }
}

export function shapeOf(spec: ShapeSpec, groups: readonly (readonly string[])[]): Shape {
  return { shape: spec.shape, groups, ...(spec.shape === "links" ? { both: spec.both } : {}) };
}

/** A node that a shape puts on two sides, or a link from a node to itself. */
export function shapeProblems(spec: ShapeSpec, path: readonly (string | number)[]): Contradiction[] {
  if (spec.shape === "isolate" || spec.shape === "deaf" || spec.shape === "mute") return [];
  const groups = shapeGroups(spec);
  if (spec.shape === "links") {
    return spec.links.flatMap(([from, to], i) =>
      from !== to || parseRole(from).role === "any-follower" || from.startsWith("random(")
        ? []
        : [
            {
              path: [...path, "links", i],
              message: `A partition cannot cut the link of "${from}" to itself.`,
              expected: "two different nodes",
            },
          ],
    );
  }
  const seen = new Set<string>();
  for (const target of groups.flatMap((one) => [
    ...(spec.shape === "chain" || spec.shape === "majorities-ring" ? one : new Set(one)),
  ])) {
    const isOnce =
      !isRole(target) ||
      parseHolder(target) !== undefined ||
      ["leader", "primary", "minority", "half", "majority", "rest"].includes(parseRole(target).role);
    if (isOnce && seen.has(target)) {
      return [{ path: [...path], message: `The partition contains "${target}" twice.`, expected: "each node once" }];
    }
    seen.add(target);
  }
  return [];
}

/** Cuts the links of a shape for `fault`. @returns Takes the cuts away again. */
export function cut(cluster: SimWorld, shape: Shape, effect: { fault: string; touch: () => void }): () => void {
  const members = membersOf(cluster).map((node) => node.id);
  const links = cutLinks(shape, members) as (readonly [NodeId, NodeId])[];
  const { network } = cluster;
  const ends = links.map(([from, to]) => network.addEffect(from, to, { ...effect, cut: true }));
  if (shape.shape !== "isolate") return endAll(ends);
  const nodes = shape.groups[0] as readonly NodeId[];
  return endAll([...ends, network.resolvers.add({ nodes, isUnreachable: true, touch: effect.touch })]);
}

export function drawnShape({ fc, oneNode }: Drawing): Arbitrary<Effect> {
  return fc.oneof(
    fc.constantFrom<Effect>(
      { shape: "split", groups: [["leader", "any-follower"], ["rest"]] },
      { shape: "split", groups: [["minority"], ["rest"]] },
      { shape: "split", groups: [["leader"], ["any-follower"], ["rest"]] },
      { shape: "bridge", groups: [["leader"], ["rest"]], bridge: "any-follower" },
      { shape: "chain", nodes: ["all"] },
      { shape: "majorities-ring", nodes: ["all"] },
      { shape: "random-halves" },
      { shape: "one-way", a: "leader", b: ["rest"] },
      { shape: "one-way", a: ["rest"], b: "leader" },
    ),
    fc.record({ shape: fc.constantFrom("isolate", "deaf", "mute"), node: oneNode }),
    fc.record({ shape: fc.constant("hub-loss"), hub: oneNode }),
  );
}

export const partition = defineFault({
  kind: "partition",
  live: true,
  family: "network",
  harm: "drops",
  about: "Cuts links, and drops messages in transit. An isolated node also loses DNS.",
  touches: "A message dropped because its link was cut when it was sent or when it arrived.",
  examples: [
    "{ kind: partition, shape: split, groups: [[leader, any-follower], [rest]], at: 10s, for: 30s }",
    "{ kind: partition, shape: isolate, node: leader, at: 10s, for: 5s }",
    "{ kind: partition, shape: one-way, a: leader, b: [rest], at: 10s, for: 5s }",
    "{ kind: partition, shape: deaf, node: n2, at: 10s, for: 5s }",
    "{ kind: partition, shape: mute, node: leader, at: 10s, for: 5s }",
    "{ kind: partition, shape: bridge, groups: [[n1, n2], [n4, n5]], bridge: n3, at: 10s, for: 5s }",
    "{ kind: partition, shape: majorities-ring, at: 10s, for: 5s }",
    "{ kind: partition, shape: hub-loss, hub: n3, groups: [[n1, n2], [n4, n5]], at: 10s, for: 5s }",
    "{ kind: partition, shape: random-halves, at: 10s, for: 5s }",
    "{ kind: partition, shape: chain, nodes: [n1, n2, n3, n4, n5], at: 10s, for: 5s }",
    "{ kind: partition, shape: links, links: [[n1, n2], [n3, n1]], both: true, at: 10s, for: 5s }",
  ],
  schema,
  groups: shapeGroups,
  problems: (spec) => shapeProblems(spec, []),
  start: ({ id, spec, groups, cluster, touch }) => cut(cluster, shapeOf(spec, groups), { fault: id, touch }),
  cuts: (spec) => shapeOf(spec, shapeGroups(spec)),
  disturbs: "nobody",
  begins: (fault) => beginningOfShape(fault, fault.spec),
  ends: () => "The network heals.",
  draws: { effect: drawnShape },
});
