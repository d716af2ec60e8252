// What happens to a replica of a service: to its leader or the holder of its lock, if it has one.
import { formatDuration, SECOND } from "../../../text/units.ts";
import { offBeat } from "./lengths.ts";
import { REPEATED, type Row, POWER_LOSS } from "./row.ts";
import type { Service } from "./subjects.ts";
import { createDeploymentRow, DEPLOYMENT_NAME, listScalingRows, SCALING_NAME } from "./deployment.ts";

/** The load balancers and NAT gateways of clouds forget an idle connection after about 4 to 10 minutes. */
const IDLE_LIMIT = 240 * SECOND;

export function listServiceRows(service: Service): Row<Service>[] {
  return [
    ...PROCESS_ROWS,
    createDeploymentRow(service.deployment),
    ...listScalingRows(service.deployment, service),
    ...SURROUNDING_ROWS,
  ];
}

/** One row for all workloads. Pools have 10 to 50 places, and the requests spread over a few replicas and routes. */
export const CLIENTS_ROW: Row<Service> = {
  kind: "abandon",
  name: "clients give up",
  title: "clients give up on 300 requests",
  families: ["losses"],
  length: "none",
  faults: () => [{ kind: "abandon", requests: 300 }],
  aim: "any-time",
  timingsMax: 2,
  remedies: {
    stuck:
      "Release what a request holds in `finally`, or on the `close` event of its response. `finish` never comes for a client that has left.",
    removes: ["endless-wait", "kept-lock"],
    crashed: "Catch the error of reading a request's body, which fails when its client hangs up.",
  },
};

const PROCESS_ROWS: readonly Row<Service>[] = [
  {
    kind: "kill",
    name: "{target} is killed",
    title: "{victim} is killed for {length}",
    families: ["kills"],
    length: ({ nodes, lengths }) => (nodes.length > 1 ? lengths.lease : lengths.restart),
    faults: ({ victim, length }) => [{ kind: "kill", node: victim, for: length }],
    isEarly: true,
    remedies: { repeated: REPEATED },
  },
  POWER_LOSS,
  {
    kind: "pause",
    name: "{target} is paused",
    title: "{victim} is paused for {length}",
    families: ["pauses"],
    length: "lease",
    faults: ({ victim, length }) => [{ kind: "pause", node: victim, for: length }],
    isEarly: true,
    aim: "before-write",
  },
  {
    // After the longer pause, a timeout ends the work that was under way, and its stale write is never made.
    kind: "brief-pause",
    name: "{target} is paused briefly",
    title: "{victim} is paused briefly, for {length}",
    families: ["pauses"],
    length: ({ briefPause }) => briefPause,
    faults: ({ victim, length }) => [{ kind: "pause", node: victim, for: length }],
    fits: ({ nodes, dependencies, briefPause, lengths }) =>
      nodes.length > 1 && dependencies.length > 0 && briefPause < lengths.lease,
    timingsMax: 4,
  },
  {
    kind: "cut",
    name: "{target} is cut off",
    title: "{victim} is cut off for {length}",
    variesLength: true,
    families: ["partitions"],
    length: "lease",
    faults: ({ victim, length }) => [{ kind: "partition", shape: "isolate", node: victim, for: length }],
    isEarly: true,
    aim: "before-write",
  },
];

const SURROUNDING_ROWS: readonly Row<Service>[] = [
  {
    // Its peers hear the first part of a goodbye, and never the rest. The timings take the later calls in turn.
    kind: "cut-shutdown",
    name: "{target} is killed while it shuts down",
    title: "{victim} is killed while it shuts down",
    families: ["deployments", "kills"],
    length: "restart",
    faults: ({ victim, length }, { shutdownCalls: [, ...later] }, timing) => [
      { kind: "stop", node: victim, for: length },
      { kind: "kill", node: victim, at: { before: later[(timing - 1) % later.length] ?? "" }, for: length },
    ],
    fits: ({ shutdownCalls }) => shutdownCalls.length > 1,
    aim: "any-time",
    timingsMax: 3,
    remedies: { stuck: "Let a state that a shutdown announces expire, or let the next start reset it." },
  },
  {
    kind: "flap",
    name: "the link of {target} flaps",
    title: "the link of {victim} flaps for {length}",
    families: ["partitions"],
    length: "outage",
    faults: ({ victim, length }) => [
      { kind: "flap", shape: { shape: "isolate", node: victim }, down: "2.3s", up: "1.4s", for: length },
    ],
    fits: ({ dependencies }) => dependencies.length > 0,
  },
  {
    kind: "clock-ahead",
    name: "a clock of {target} runs ahead",
    title: "the clock of {victim} runs {length} ahead",
    families: ["clocks"],
    length: "lease",
    faults: ({ victim, length }) => [{ kind: "step", node: victim, by: `+${length}` }],
    fits: ({ readsClock }) => readsClock,
    position: "last",
    aim: "before-write",
    remedies: {
      repeated:
        "Take the time from one clock, such as `TIME` of Redis or `now()` of the database, or record finished work under a key that does not expire.",
    },
    unless: "its clocks are never that far apart",
  },
  {
    // Each timer fires once in that time, and whatever is stamped meanwhile stays in the future.
    kind: "clock-jump",
    name: "a clock of {target} jumps and is corrected",
    title: "the clock of {victim} is a day ahead for {length}, and watched for 5 min",
    watch: 300 * SECOND,
    families: ["clocks"],
    length: "timeout",
    faults: ({ victim, length }) => [{ kind: "skew", node: victim, offset: "+24h", for: length }],
    fits: ({ readsClock }) => readsClock,
    aim: "before-write",
    timingsMax: 3,
    remedies: {
      stuck:
        "Measure intervals with `performance.now()`. Take a stored time from the clock of the store, or distrust it if it lies too far in the future.",
      removes: ["kept-lock"],
    },
    unless: "its clocks never jump that far",
  },
  {
    kind: "idle",
    name: "idle connections of {target} are dropped",
    title: "idle connections of {target} are dropped in a lull",
    families: ["losses"],
    length: () => offBeat(IDLE_LIMIT + 10 * SECOND),
    faults: ({ length }, { nodes, dependencies }) => [
      { kind: "lull", for: length },
      {
        kind: "idle-drop",
        links: nodes.flatMap((node) => dependencies.map((dependency) => [node, dependency])),
        after: formatDuration(IDLE_LIMIT),
        for: length,
      },
    ],
    fits: ({ dependencies, hasRestingLoad }) => hasRestingLoad && dependencies.length > 0,
    aim: "any-time",
    // After minutes without work, the moment of the start makes no difference.
    timingsMax: 1,
    remedies: {
      stuck: "Switch on TCP keepalive with a delay below 4 minutes, or let the pool close idle connections.",
      removes: ["endless-wait"],
      librarySetting: "idle",
    },
    unless: "no NAT or load balancer lies between {target} and its dependencies",
  },
];

export const SERVICE_NAMES: readonly string[] = [
  ...[...PROCESS_ROWS, ...SURROUNDING_ROWS].map(({ name }) => name),
  DEPLOYMENT_NAME,
  SCALING_NAME,
];
