// The moments for which a kill, a power loss or a pause of a storm may wait. A protocol's dangerous gaps last for milliseconds, so a
// random time seldom meets one. But they all lie beside a sync or a message, whatever the protocol is.
import type { Plain } from "../../data/plain.ts";
import type { RngStream } from "../../sim/kernel/rng.ts";
import type { MarkedPoint, Survey } from "../../survey/survey.ts";
import type { StepType } from "../../trace/calls/step.ts";
import { pick } from "../pick.ts";

/** The kinds that take effect between two statements. */
export const MOMENT_KINDS = ["kill", "crash", "pause"];

type Moment = Readonly<Record<string, Plain>>;

/** By the type of step that a node makes. Most steps on the network are heartbeats, so the disk counts twice. */
const STEPS: Partial<Record<StepType, (node: string) => Moment[]>> = {
  disk: (node) => ["before", "after", "after"].map((side) => ({ [side]: `${node} disk sync` })),
  call: (node) => [{ answered: `${node} *` }, { before: `${node} -> * *` }],
  write: (node) => [{ after: `${node} -> * write` }],
  message: (node) => [{ after: `${node} -> * message` }],
};

/** The peer of a node that has made a step may make it after a failover. */
function listAlike({ cluster }: Survey, node: string): readonly string[] {
  return cluster?.peers.includes(node) === true ? cluster.peers : [node];
}

/** @param points  The fault points that are on. @returns `undefined` if the node reaches none. */
export function drawFaultPoint(
  random: RngStream,
  { survey, node, points }: { readonly survey: Survey; readonly node: string; readonly points: readonly MarkedPoint[] },
): Moment | undefined {
  const alike = listAlike(survey, node);
  const own = points.filter(
    ({ kind, nodes }) => kind === "faultPoint" && (nodes.length === 0 || nodes.some((id) => alike.includes(id))),
  );
  return own.length === 0 ? undefined : { before: `${node} point ${pick(random, own).name}` };
}

/** Only the types of a node's steps count, so a change of its messages keeps the storms. */
export function drawStep(
  random: RngStream,
  { survey, node }: { readonly survey: Survey; readonly node: string },
): Moment | undefined {
  const alike = listAlike(survey, node);
  const types = new Set(
    survey.sites.flatMap(({ type, from, to }) => (alike.includes(from) || alike.includes(to) ? type : [])),
  );
  const moments = Object.entries(STEPS).flatMap(([type, list]) => (types.has(type as StepType) ? list(node) : []));
  return moments.length === 0 ? undefined : { ...pick(random, moments), nth: random.integer(1, 2) };
}
