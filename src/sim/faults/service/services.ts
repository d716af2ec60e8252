import type { z } from "zod";
import type { Message } from "../../../data/plain.ts";
import type { PointRecord, TraceRecord } from "../../../trace/record.ts";
import type { SimWorld } from "../../world.ts";
import type { SimNode } from "../../process/sim-node.ts";
import { endAll, nodesOf, type FaultContext, type NodesSpec } from "../fault.ts";
import type { Target } from "../targets.ts";

/** For `superRefine`: at most one of `node` and `nodes`. */
export function allowsNodes(spec: NodesSpec, context: z.RefinementCtx): void {
  if (spec.node === undefined || spec.nodes === undefined) return;
  context.addIssue({ code: "custom", message: "node or nodes, not both", path: ["nodes"] });
}

/** The one group of targets of a kind that acts on services. */
export function servicesOf(spec: NodesSpec, program: string): readonly Target[] {
  const named = nodesOf(spec);
  return named.length > 0 ? named : [`program(${program})`];
}

/** Admin commands in force at a node, by type, oldest first. */
const standing = new WeakMap<SimNode, Map<string, Message[]>>();

/**
 * Sends a node an admin command that lasts, also over restarts, until the returned function is called. The newest
 * command of a type is in force. When it ends, the previous one is sent again, or `normal` after the last.
 */
export function sendStandingCommand(
  node: SimNode,
  order: Message,
  normal: Message,
): { readonly end: () => void; readonly isInForce: () => boolean; readonly isTaken: boolean } {
  let orders = standing.get(node);
  if (orders === undefined) standing.set(node, (orders = new Map<string, Message[]>()));
  let stack = orders.get(order.type);
  if (stack === undefined) orders.set(order.type, (stack = []));
  const all = stack;
  // A copy, so that two faults that say the same can be told apart.
  const own = { ...order };
  all.push(own);
  return {
    isTaken: node.control(own, true),
    isInForce: () => all.at(-1) === own,
    end: () => {
      const at = all.indexOf(own);
      if (at < 0) return;
      const wasInForce = at === all.length - 1;
      all.splice(at, 1);
      if (!wasInForce) return;
      const before = all.at(-1);
      node.control(before ?? normal, before !== undefined);
    },
  };
}

const watchers = new WeakMap<SimWorld, Map<string, Set<(record: PointRecord) => void>>>();

/**
 * Calls `onPoint` for every event with this name that a program records, after all other listeners.
 *
 * @returns a function that stops it.
 */
export function watchPoints(cluster: SimWorld, name: string, onPoint: (record: PointRecord) => void): () => void {
  let names = watchers.get(cluster);
  if (names === undefined) watchers.set(cluster, (names = new Map<string, Set<(record: PointRecord) => void>>()));
  let listeners = names.get(name);
  if (listeners === undefined) {
    const all = new Set<(record: PointRecord) => void>();
    names.set(name, (listeners = all));
    cluster.trace.listen({
      triggers: [`point:${name}`],
      on: (record: TraceRecord) => {
        if (record.kind === "point") for (const listener of all) listener(record);
      },
    });
  }
  const all = listeners;
  const own = (record: PointRecord): void => onPoint(record);
  all.add(own);
  return () => all.delete(own);
}

/**
 * For a fault of your own: sends the program of each target node one control message at the fault's start, and another
 * at its end.
 *
 * @param options.normal  The command that is sent when no other is in force.
 * @param options.point  An event that counts as an effect, if a node of the fault records it while the command is in
 * force.
 * @param options.isTouch  Filter for those events; default all.
 */
export function orderNodes<Spec>(
  context: FaultContext<Spec>,
  options: {
    readonly order: Message;
    readonly normal: Message;
    readonly point: string;
    readonly isTouch?: (record: PointRecord) => boolean;
  },
): () => void {
  const { cluster, nodes, touch } = context;
  const { order, normal, point, isTouch = () => true } = options;
  return endAll(
    nodes.flatMap((id) => {
      const given = sendStandingCommand(cluster.node(id), order, normal);
      const unwatch = watchPoints(cluster, point, (record) => {
        if (record.node === id && given.isInForce() && isTouch(record)) touch();
      });
      return [given.end, unwatch];
    }),
  );
}

/** Sends each target node one admin command, and ends the fault. Each `point` that they record in return counts as an effect. */
export function orderOnce<Spec>(
  { cluster, nodes, touch, after, finish }: FaultContext<Spec>,
  { order, point }: { readonly order: Message; readonly point: string },
): () => void {
  const unwatch = watchPoints(cluster, point, ({ node }) => {
    if (nodes.some((id) => id === node)) touch();
  });
  for (const id of nodes) cluster.node(id).control(order);
  // After the events in which the servers take the command.
  after(0, finish);
  return unwatch;
}
