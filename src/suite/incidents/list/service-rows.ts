// What happens to a replica of a service: to its leader or the holder of its lock, if it has one.
import { formatDuration } from "../../../trace/units.ts";
import { offBeat } from "./lengths.ts";
import { REPEATED, type Row } from "./row.ts";
import type { Service } from "./subjects.ts";

const SECOND = 1_000_000;
/** The load balancers and NAT gateways of clouds forget an idle connection after about 4 to 10 minutes. */
const IDLE_LIMIT = 240 * SECOND;

export const SERVICE_ROWS: readonly Row<Service>[] = [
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
    kind: "cut",
    name: "{target} is cut off",
    title: "{victim} is cut off for {length}",
    families: ["partitions"],
    length: "lease",
    faults: ({ victim, length }) => [{ kind: "partition", shape: "isolate", node: victim, for: length }],
    isEarly: true,
    aim: "before-write",
  },
  {
    // The victim is at work, and goes first.
    kind: "deployment",
    name: "{target} is deployed",
    title: "{target} is deployed at work, with SIGTERM",
    families: ["deployments"],
    length: () => offBeat(SECOND),
    faults: ({ victim, length }, { nodes }) => [
      { kind: "rolling-restart", nodes: [...new Set([victim, ...nodes])], how: "stop", down: length, gap: "5s" },
    ],
    remedies: { repeated: "On SIGTERM, take no further work, finish what is under way, and only then exit." },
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
    unless: "its clocks are never that far apart",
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
      librarySetting: "idle",
    },
    unless: "no NAT or load balancer lies between {target} and its dependencies",
  },
];
