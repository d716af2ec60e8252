import type { z } from "zod";
import type { Micros } from "../../../trace/record.ts";
import type { SimWorld } from "../../world.ts";
import {
  certainInterval,
  endAll,
  nodesOf,
  type CommonSpec,
  type FaultContext,
  type NodesSpec,
  type Outage,
} from "../fault.ts";
import { type NodeId, mayBeRole } from "../targets.ts";
import { durationSchema } from "../units.ts";
import type { FaultNarration } from "../words.ts";
import { formatDuration } from "../../../text/units.ts";

/** Ways to take a process down: with the machine's power, or alone. */
export type Takedown = "crash" | "kill";

/** Default time between SIGTERM and SIGKILL, as in Docker. */
export const GRACE: Micros = 10_000_000;

export const graceSchema = durationSchema({ min: 1 })
  .optional()
  .describe(
    `For a stop: time between SIGTERM and SIGKILL; default the node's \`stopGrace\`, or ${formatDuration(GRACE)}.`,
  );

/** Describes the values of `how` that take a node down. */
export const HOW = "crash cuts the power, kill sends SIGKILL, and stop sends SIGTERM and then SIGKILL after `grace`";

export interface TakedownOptions {
  readonly how: Takedown | "stop";
  readonly grace?: Micros | undefined;
  /** Also start a program that had finished: see `SimNode.isRestartable`. */
  readonly reruns?: boolean;
}

/** For `superRefine`: `grace` needs `how: stop`. */
export function checkGrace(
  { how, grace }: { how: string; grace?: Micros | undefined },
  context: z.RefinementCtx,
): void {
  if (grace !== undefined && how !== "stop")
    context.addIssue({ code: "custom", message: "the key grace only with how: stop", path: ["grace"] });
}

/**
 * Takes a node down.
 *
 * @param onDown  Called when the node is down: at once, except while a stopped process shuts down.
 * @returns a function that starts it again once it is down, unless another fault has taken over; `undefined` if the
 * node was down already.
 */
export function takeDown(
  cluster: SimWorld,
  id: NodeId,
  { how, grace, reruns = false }: TakedownOptions,
  onDown?: () => void,
): (() => void) | undefined {
  const node = cluster.node(id);
  const { incarnation } = node;
  const wasMember = node.standing !== "spare";
  // A process that was down before stays down: only the power returns.
  const isRerun = reruns && node.isRestartable;
  let mayStart = node.state !== "down" || isRerun;
  let isStopping = how === "stop" && node.state !== "down";
  let isStartDue = false;
  const startAgain = (): void => {
    isStartDue = true;
    // The operator may have removed it meanwhile.
    if (wasMember && node.standing === "spare") return;
    if (!isStopping && mayStart && node.state === "down" && node.incarnation === incarnation) cluster.restart(id);
  };
  if (isStopping) {
    node.terminate(grace ?? node.stopGrace ?? GRACE, (isKilled) => {
      isStopping = false;
      mayStart = !isKilled;
      if (isStartDue) startAgain();
      onDown?.();
    });
    return startAgain;
  }
  const hasChanged = how === "crash" ? cluster.crash(id) : cluster.kill(id);
  onDown?.();
  return hasChanged || isRerun ? startAgain : undefined;
}

/**
 * For a fault of your own: ends the processes of its target nodes. Each one that was running counts as an effect of the
 * fault.
 *
 * @returns a function that starts them again.
 */
export function takeNodesDown<Spec>({ cluster, nodes, touch }: FaultContext<Spec>, how: Takedown): () => void {
  return endAll(
    nodes.flatMap((id) => {
      const start = takeDown(cluster, id, { how });
      if (start === undefined) return [];
      touch();
      return [start];
    }),
  );
}

/** The story's sentence for the end of a fault that took nodes down. */
export function startAgain({ does }: FaultNarration): string {
  return `${does("starts", "start")} again.`;
}

/** Outages of the nodes a spec names for sure: its own names, or all. */
export function outagesOf(
  spec: CommonSpec & Partial<NodesSpec>,
  how: Outage["how"],
  span: { readonly from: Micros; readonly to: Micros } = certainInterval(spec),
): Outage[] {
  const names = nodesOf(spec).filter((target) => target === "all" || !mayBeRole(target));
  return names.map((node) => ({ node, ...span, how }));
}
