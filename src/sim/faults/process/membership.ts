import { defineFault } from "../define-fault.ts";
import { needsNodes, nodeFields, nodesOf } from "../fault.ts";
import { targetSchema } from "../targets.ts";
import { durationSchema } from "../units.ts";
import { formatDuration } from "../../../text/units.ts";

/** Default time for one change, µs. */
export const CHANGE_TIMEOUT = 30_000_000;

const changeFields = {
  via: targetSchema.optional().describe("The member on which the command is tried first; default any that runs."),
  timeout: durationSchema({ min: 1 })
    .optional()
    .describe(
      `Time for which the operator waits until the change is safe, and repeats its command; default ${formatDuration(CHANGE_TIMEOUT)}.`,
    ),
};
const DRAWS = "It needs the group's own command, so the search of a cluster makes it.";

export const join = defineFault({
  kind: "join",
  live: true,
  family: "processes",
  about:
    "Adds the next spare node to a group with `operator.join`. It waits until earlier changes have ended and a majority of the new members can run, and it ends when the new member is ready.",
  touches: "A spare node that began to join.",
  examples: ["{ kind: join, via: leader, at: 10s }"],
  on: "own-fields",
  fields: changeFields,
  groups: ({ via }) => (via === undefined ? [] : [[via]]),
  endsItself: true,
  start: ({ cluster, nodes: [via], spec: { timeout }, touch, finish }) => {
    cluster.operator?.change({ kind: "join", via, timeout, onBegin: touch, onEnd: finish });
  },
  disturbs: "everybody",
  begins: () => "The operator begins to add a member.",
  ends: () => "",
  draws: DRAWS,
});

export const leave = defineFault({
  kind: "leave",
  live: true,
  family: "processes",
  about:
    "Removes a member from a group with `operator.leave`, and then ends its process. It waits until earlier changes have ended and a majority runs without that member. A group never shrinks below a majority of its `count`.",
  touches: "A member that began to leave.",
  examples: ["{ kind: leave, node: n2, at: 20s, returnsAfter: 2s }"],
  on: "own-fields",
  fields: {
    node: nodeFields.node.describe("The member that leaves."),
    ...changeFields,
    returnsAfter: durationSchema({ min: 1 })
      .optional()
      .describe("Starts the removed node again after this time, with its old disk, as a forgotten machine would."),
  },
  check: (spec, context) => needsNodes({ node: spec.node }, context),
  groups: (spec) => [nodesOf(spec), spec.via === undefined ? [] : [spec.via]],
  endsItself: true,
  start: ({ cluster, nodes: [node], groups, spec: { timeout, returnsAfter }, touch, finish }) => {
    const via = groups[1]?.[0];
    cluster.operator?.change({ kind: "leave", node, via, timeout, returnsAfter, onBegin: touch, onEnd: finish });
  },
  disturbs: "everybody",
  begins: ({ groups }) => `The operator begins to remove ${groups[0]?.[0] ?? "a member"}.`,
  ends: () => "",
  draws: DRAWS,
});
