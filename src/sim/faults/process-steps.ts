// Steps that are not on a connection. A fault `before` one starts inside the event of the process. Program code cannot be
// interrupted, but nothing that an ended process does reaches the disk or the network.
import { UDP_DATAGRAM } from "../../ports/machine.ts";
import { nameDatagram } from "../../trace/calls/message-names.ts";
import { describeMessage } from "../../trace/calls/message.ts";
import { maskIds } from "../../trace/calls/call.ts";
import { findLineShape } from "../../trace/calls/shape.ts";
import type { Step } from "../../trace/calls/step.ts";
import type { PointRecord, StateRecord } from "../../trace/record.ts";
import type { SimWorld } from "../world.ts";
import type { NodeId } from "./targets.ts";
import { describeStep, type MatchStep } from "./trigger.ts";
import type { Caller } from "../process/assertion-log.ts";
import { outsideNodes } from "../node/patches/sandbox.ts";

/** The random part in the temporary file of a component, `bound.HEX.new`. A pattern may call that file `bound.new`. */
const DRAFT_SUFFIX = /\.[0-9a-f]{16}\.new$/;
/** Paths and states may have ids, so that their names never repeat. */
const NAMES_MAX = 4_096;

export function tapMessages(cluster: SimWorld, match: MatchStep): void {
  const operations = new Map<string, string>();
  cluster.network.onSend = (from, to, { type, [UDP_DATAGRAM]: data }) => {
    let operation = operations.get(type);
    if (operation === undefined) operations.set(type, (operation = `message ${type}`.trimEnd()));
    const step: Step = { type: "message", from, to, operation, kind: operation };
    const message = nameDatagram(data);
    startFaults(
      cluster,
      match,
      message ? { ...step, operation: `message ${describeMessage(message)}`, message } : step,
    );
  };
}

export function tapDisks(cluster: SimWorld, match: MatchStep): void {
  const name = reuseNames((call, path) => {
    const operation = `disk ${call === "syncDirectory" ? "sync" : call} ${path}`.trimEnd();
    const rawKind = DRAFT_SUFFIX.test(path) ? operation.replace(DRAFT_SUFFIX, ".new") : undefined;
    return { operation, kind: maskIds(operation), rawKind };
  });
  for (const { id, disk } of cluster.nodes) {
    disk.watch((call, path) => {
      if (call === "read" || call === "list") return;
      const { operation, kind, rawKind } = name(call, path);
      startFaults(cluster, match, { type: "disk", from: id, to: id, operation, kind, rawKind });
    });
  }
}

export function tapStates(cluster: SimWorld, match: MatchStep): void {
  const name = reuseNames((key, value) => ({
    operation: `state ${key}=${value}`,
    kind: `state ${key.split(">").map(maskIds).join(">")}=${maskIds(value)}`,
  }));
  cluster.trace.listen({
    triggers: ["state"],
    on: ({ node, key, value, origin }: StateRecord) => {
      if (origin !== "program") return;
      const { operation, kind } = name(key, value);
      startFaults(cluster, match, { type: "state", from: node, to: node, operation, kind });
    },
  });
}

type NameStep = (first: string, second: string) => Pick<Step, "operation" | "kind" | "rawKind">;

/** A search looks up the names of each step in several maps, and V8 must flatten and hash a new string for that. */
function reuseNames(create: NameStep): NameStep {
  const known = new Map<string, Map<string, ReturnType<NameStep>>>();
  let count = 0;
  return (first, second) => {
    const found = known.get(first)?.get(second);
    if (found !== undefined) return found;
    if (++count % NAMES_MAX === 0) known.clear();
    const names = create(first, second);
    known.getOrInsertComputed(first, () => new Map()).set(second, names);
    return names;
  };
}

export function tapOutput(cluster: SimWorld, match: MatchStep): void {
  cluster.trace.listen({
    triggers: ["point:stdout", "point:stderr"],
    on: ({ node, fields }: PointRecord) => {
      const line = String(fields["text"]);
      const kind = `print ${findLineShape(line)}`.trimEnd();
      const operation = `print ${line.trim().replace(/\s+/g, " ")}`;
      startFaults(cluster, match, { type: "print", from: node, to: node, operation, kind });
    },
  });
}

export function tapFaultPoints(cluster: SimWorld, match: MatchStep): void {
  cluster.assertions.onFaultPoint = (caller, name) => {
    const { node } = caller;
    const operation = `point ${name}`;
    const step: Step = { type: "point", from: node, to: node, operation, kind: operation };
    for (const { phase, start } of match(step))
      interrupt(cluster, caller, () => start({ node, text: describeStep(phase, step) }));
  };
}

/**
 * Starts a fault between two statements of a running program. JavaScript cannot be stopped there, so the rest of the event still runs. If
 * the process has ended, that has no effect. If it is paused, the effects wait until it goes on.
 */
export function interrupt(cluster: SimWorld, { node, busy }: Caller, start: () => void): void {
  const { cause } = cluster.trace;
  // What the program has done up to here has happened, also if the world has not yet caught up with it.
  busy.commit();
  outsideNodes(start);
  cluster.trace.cause = cause;
  if (cluster.node(node).state === "paused") busy.spend(1);
  cluster.at(cluster.kernel.now, () => cluster.node(node).closeLeftovers());
}

function startFaults(cluster: SimWorld, match: MatchStep, step: Step): void {
  for (const { phase, start } of match(step)) {
    const { cause } = cluster.trace;
    const server = step.from === step.to ? {} : { server: step.to as NodeId };
    const run = (): void => {
      cluster.trace.cause = cause;
      start({ node: step.from, ...server, text: describeStep(phase, step) });
      cluster.trace.cause = cause;
    };
    // States and lines are seen by a listener, which must not write records.
    const isAtOnce = phase === "before" && step.type !== "state" && step.type !== "print";
    if (isAtOnce) run();
    cluster.at(cluster.kernel.now, isAtOnce ? () => cluster.node(step.from).closeLeftovers() : run);
  }
}
