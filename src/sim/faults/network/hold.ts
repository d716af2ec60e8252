import { z } from "zod";
import { parseCallPattern } from "../../../trace/calls/pattern.ts";
import { findStepType } from "../../../trace/calls/step.ts";
import type { Micros } from "../../../trace/record.ts";
import type { SimWorld } from "../../world.ts";
import { defineFault } from "../define-fault.ts";
import { AN_END, commonFields, END_SCHEMAS, endAll, nodesOf, type FaultContext } from "../fault.ts";
import { linkFields, linksOf, oneScope } from "./links.ts";
import type { NodeId } from "../targets.ts";
import { isAtCall, needsStart, readAtCall } from "../trigger.ts";
import type { FaultNarration } from "../words.ts";

/** Time for the overtaking request to finish, such as by its COMMIT. */
const OVERTAKING: Micros = 50_000;

/** Release functions of the active holds, by link. */
const standing = new WeakMap<SimWorld, Map<string, Set<() => void>>>();

function holdsOn(cluster: SimWorld, from: NodeId, to: NodeId): Set<() => void> {
  let links = standing.get(cluster);
  if (links === undefined) standing.set(cluster, (links = new Map<string, Set<() => void>>()));
  const link = `${from}>${to}`;
  let holds = links.get(link);
  if (holds === undefined) links.set(link, (holds = new Set<() => void>()));
  return holds;
}

/** Holds links for a fault, which is over when the last of them was released. @returns Lets go of all that are left. */
export function holdLinks<Spec>(
  { id: fault, cluster, touch, finish }: FaultContext<Spec>,
  links: readonly (readonly [NodeId, NodeId])[],
  holdLink = (from: NodeId, to: NodeId) => cluster.network.addEffect(from, to, { fault, touch, hold: true }),
): () => void {
  let left = links.length;
  return endAll(
    links.map(([from, to]) => {
      const letGo = holdLink(from, to);
      const holds = holdsOn(cluster, from, to);
      const release = (): void => {
        if (!holds.delete(release)) return;
        letGo();
        left--;
        if (left === 0) finish();
      };
      holds.add(release);
      return release;
    }),
  );
}

/** Ends every hold on a link. @returns how many there were. */
export function releaseLink(cluster: SimWorld, from: NodeId, to: NodeId): number {
  const holds = [...holdsOn(cluster, from, to)];
  for (const release of holds) release();
  return holds.length;
}

const overtaken = z.codec(
  z.literal("overtaken"),
  z.custom<Micros>((value) => value === Infinity),
  { decode: () => Infinity, encode: () => "overtaken" as const },
);

const schema = z
  .strictObject({
    kind: z.literal("hold"),
    ...commonFields,
    until: z
      .union([overtaken, ...END_SCHEMAS], { error: `${AN_END}, or overtaken` })
      .optional()
      .describe(
        "The end, as of any fault. At a call, `overtaken` ends it after a later write to the same key, row or id.",
      ),
    ...linkFields,
  })
  .superRefine((spec, context) => {
    needsStart(spec, context);
    oneScope(spec, context);
    const isOfOneCall = isAtCall(spec.at) && spec.links === undefined && nodesOf(spec).length === 0;
    if (spec.until !== Infinity || (isOfOneCall && spec.for !== undefined)) return;
    const message = "overtaken only at a call, without nodes or links, and with for as its limit";
    context.addIssue({ code: "custom", message, path: ["until"] });
  });

export const hold = defineFault({
  kind: "hold",
  live: true,
  family: "network",
  harm: "delays",
  about:
    "Holds back new messages. They arrive in their original order when the fault ends, or when a `release` names their link. If several holds overlap, the messages wait for the last one.",
  touches: "A delayed message.",
  examples: ["{ kind: hold, node: n2, at: 5s, for: 10s }"],
  on: "links",
  schema,
  start: (fault) => {
    const { call, touch, spec, after, finish } = fault;
    if (call === undefined) return holdLinks(fault, linksOf(fault));
    // Calls on other connections can overtake this one.
    const release = holdLinks(fault, [[call.writer, call.connection.peer]], (sender, receiver) =>
      endAll([
        call.connection.hold(touch),
        fault.cluster.network.annotate({ sender, receiver, state: "partly held", fault: fault.id }),
      ]),
    );
    return spec.until === Infinity ? [release, call.whenOvertaken(() => after(OVERTAKING, finish))] : release;
  },
  begins: (fault) => {
    const held = nameHeld(fault);
    return held === undefined ? `Messages ${fault.ofWhom} are held back.` : `${held} is delayed.`;
  },
  ends: (fault) => {
    const held = nameHeld(fault);
    return held === undefined ? `Messages ${fault.ofWhom} that were held back arrive.` : `${held} arrives.`;
  },
});

/** Of a hold at one call: the direction that it holds. */
function nameHeld({ spec: { at, links, node, nodes }, groups }: FaultNarration): string | undefined {
  if (!isAtCall(at) || (links ?? node ?? nodes) !== undefined) return undefined;
  const { phase, text } = readAtCall(at);
  if (findStepType(parseCallPattern(text)?.operation ?? "") !== "call") return undefined;
  const [[caller = ""] = [], [server = ""] = []] = groups;
  return phase === "before" ? `The request from ${caller} to ${server}` : `The answer from ${server} to ${caller}`;
}
