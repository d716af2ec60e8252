// What happens to a node that a service calls.
import type { IncidentParts } from "../../../lab/pack/incident-kind.ts";
import type { Draft } from "../../../lab/pack/incident.ts";
import { offBeat } from "./lengths.ts";
import { DOUBLE_REBOOT, ROLLING_RESTART } from "./member-rows.ts";
import { REPEATED, type Row, POWER_LOSS } from "./row.ts";
import type { Dependency } from "./subjects.ts";

/** The worker of a queue has about three connections, and each is to be hit. */
const RECONNECT_RESETS = 4;
/** The time in which a service that has started again finds its dependency down. */
const FAILED_START = 7_000_000;
/** A timer that the outage has left behind may stop the work after it has come back. */
const LATE_STOP = 60_000_000;

const LOST_CONNECTION = {
  stuck:
    "Let the client reconnect without a limit, and plan the next attempt after an error too, as in a `finally` block.",
  removes: [],
  misreported:
    "The service reports a failure of its dependency as the client's mistake. Answer 503, so that clients retry.",
  crashed: "Add a listener for the `error` event of the client or pool.",
  rejected: "A failed call was left unhandled. Await it inside a `try` block, or give it a `.catch`.",
  repeated: REPEATED,
};

const listLinks = ({ victim, users }: IncidentParts): string[][] => users.map((user) => [user, victim]);
const reset = (parts: IncidentParts): Draft => ({ kind: "reset", links: listLinks(parts) });
const cut = ({ victim, users, length }: IncidentParts): Draft => ({
  kind: "partition",
  shape: "split",
  groups: [users, [victim]],
  for: length,
});

const refuseFirst: Row<Dependency>["prelude"] = ({ users, length }, { nodes }) => ({
  faults: [{ kind: "refuse", nodes, clients: users, for: length }],
  pause: 0,
});

const UNANSWERED: Omit<Row<Dependency>, "kind" | "name"> = {
  families: ["losses"],
  length: "breaker",
  faults: () => [{ kind: "no-answer" }],
  hitCalls: 3,
  sites: ({ requests }) => requests,
  fits: ({ requests }) => requests.length > 0,
  remedies: {
    stuck:
      "Give each call a timeout, as with `signal: AbortSignal.timeout(5000)`. A circuit breaker must count a probe that times out as a failure.",
    removes: ["endless-wait", "kept-lock"],
    repeated: REPEATED,
  },
};

export const DEPENDENCY_ROWS: readonly Row<Dependency>[] = [
  {
    kind: "restart",
    name: "{target} restarts",
    title: "{victim} restarts in {length}",
    families: ["deployments"],
    length: "restart",
    faults: ({ victim, length }) => [{ kind: "restart", node: victim, how: "stop", down: length }],
    fits: ({ isOutside }) => !isOutside,
    isEarly: true,
    remedies: LOST_CONNECTION,
  },
  {
    kind: "new-address",
    name: "{target} restarts at a new address",
    title: "{victim} restarts at a new address in {length}",
    families: ["deployments"],
    length: "restart",
    faults: ({ victim, length }) => [{ kind: "restart", node: victim, how: "stop", down: length, newAddress: true }],
    fits: ({ isKnownByAddress }) => isKnownByAddress,
    timingsMax: 4,
    remedies: { ...LOST_CONNECTION, stuck: "Connect by name, or look the name up again for each new connection." },
    unless: "the address of {target} never changes",
  },
  {
    kind: "outage",
    name: "{target} is down",
    replaces: ["{target} is unreachable", "{target} refuses connections"],
    title: "{victim} is down for {length}",
    families: ["kills"],
    length: "outage",
    watch: LATE_STOP,
    faults: ({ victim, length }) => [{ kind: "kill", node: victim, for: length }],
    fits: ({ mayBeKilled }) => mayBeKilled,
    isEarly: true,
    remedies: LOST_CONNECTION,
  },
  {
    // The second outage meets a client that has only just connected again, or that is still restoring its state.
    ...DOUBLE_REBOOT,
    name: "{target} reboots twice",
    title: "{victim} reboots twice",
    variesLength: false,
    fits: ({ mayBeKilled }) => mayBeKilled,
    remedies: LOST_CONNECTION,
  },
  { ...POWER_LOSS, remedies: LOST_CONNECTION },
  {
    // The client of a cluster runs other code when it has lost every server.
    kind: "full-outage",
    name: "all of {target} is down",
    title: "all of {target} is down for {length}",
    families: ["kills"],
    length: "silence",
    faults: ({ length }, { nodes }) => [{ kind: "kill", nodes, for: length }],
    fits: ({ nodes, mayBeKilled }) => nodes.length > 1 && mayBeKilled,
    remedies: LOST_CONNECTION,
    timingsMax: 4,
  },
  {
    ...ROLLING_RESTART,
    length: "restart",
    fits: ({ nodes, isOutside }) => nodes.length > 1 && !isOutside,
    namesVictim: true,
    remedies: LOST_CONNECTION,
    timingsMax: 4,
  },
  {
    kind: "outage",
    name: "{target} is unreachable",
    title: "{victim} is unreachable for {length}",
    families: ["losses", "partitions"],
    length: "outage",
    watch: LATE_STOP,
    faults: (parts, { hasConnections }) => [...(hasConnections ? [reset(parts)] : []), cut(parts)],
    fits: ({ mayBeKilled }) => !mayBeKilled,
    isEarly: true,
    remedies: LOST_CONNECTION,
  },
  {
    kind: "reset",
    name: "connections to {target} are reset",
    title: "connections to {victim} are reset",
    families: ["losses"],
    length: "none",
    faults: (parts) => [reset(parts)],
    needsConnections: true,
    isEarly: true,
    remedies: LOST_CONNECTION,
  },
  {
    // As when a machine is replaced: nothing closes the old connections, and only a client that sends on one learns of its end.
    kind: "silence",
    name: "connections to {target} go silent",
    title: "connections to {victim} go silent for {length}",
    families: ["losses", "partitions"],
    length: "silence",
    faults: (parts) => [{ kind: "half-open", links: listLinks(parts), end: "server", how: "reset" }, cut(parts)],
    needsConnections: true,
    isEarly: true,
    aim: "blocked-call",
    remedies: {
      ...LOST_CONNECTION,
      stuck:
        "If a call or a subscription still waits, give it a time limit or a ping in the client, and connect again when that fails. After an error, plan the next attempt too.",
      removes: ["endless-wait"],
    },
  },
  {
    // A blocked call or a subscription must be restored on the next connection. A proxy without a server accepts that, and drops it too.
    kind: "reconnect",
    name: "reconnects to {target} are reset too",
    title: "reconnects to {victim} are reset too",
    families: ["losses"],
    // Most clients first try to connect again within this time.
    length: "restart",
    faults: (parts) => [reset(parts)],
    variesLength: false,
    reconnectResets: RECONNECT_RESETS,
    needsConnections: true,
    fits: ({ sites }) => sites.some(({ mayWait, type }) => mayWait === true || type === "write"),
    isEarly: true,
    aim: "blocked-call",
  },
  {
    // An attempt fails at once, so a limit on retries is soon used up. A dependency that is killed does the same.
    kind: "refusal",
    name: "{target} refuses connections",
    replaces: ["{target} is down"],
    title: "{victim} refuses connections for {length}",
    families: ["losses"],
    length: "outage",
    watch: LATE_STOP,
    faults: ({ victim, users, length }) => [{ kind: "refuse", node: victim, clients: users, for: length }],
    needsConnections: true,
    fits: ({ mayBeKilled }) => !mayBeKilled,
    remedies: LOST_CONNECTION,
  },
  {
    // Its machine accepts connections and requests. Those take effect in the end, after their callers have given up.
    kind: "slow",
    name: "{target} is slow",
    title: "{victim} is slow, and answers after {length}",
    families: ["pauses"],
    length: "timeout",
    faults: ({ victim, length }) => [{ kind: "pause", node: victim, for: length }],
    remedies: { repeated: REPEATED },
  },
  {
    ...UNANSWERED,
    kind: "no-answer",
    name: "{target} never answers some calls",
    variesLength: false,
    timingsMax: 4,
  },
  {
    // The first call after an outage is the probe of a circuit breaker.
    ...UNANSWERED,
    kind: "hanging-probe",
    name: "{target} never answers after an outage",
    title: "{target} is down for {length}, and then never answers some calls",
    prelude: refuseFirst,
    timingsMax: 4,
  },
  {
    // Open connections stay, so that the old processes can finish their work.
    kind: "start",
    name: "{target} is down at a start",
    title: "{victim} is down while its users start",
    families: ["losses"],
    length: ({ stopGrace }) => offBeat(stopGrace + FAILED_START),
    faults: ({ victim, length }, { stoppableUsers }) => [
      { kind: "refuse", node: victim, clients: stoppableUsers, connections: "new", for: length },
      { kind: "stop", nodes: stoppableUsers, for: "1s" },
    ],
    needsConnections: true,
    fits: ({ stoppableUsers }) => stoppableUsers.length > 0,
    restartsUsers: true,
    aim: "any-time",
    remedies: {
      onlyAfter: "refuse",
      stuck:
        "Retry the first connection until it succeeds, or exit with an error so that a supervisor starts the service again.",
      removes: [],
    },
  },
];

/** A controller talks to its members in their own protocol, in which no call shows what waits for it. */
export const CONTROLLER_ROW: Row<Dependency> = {
  kind: "controller-outage",
  name: "the controller {target} is down",
  title: "the controller {target} is down for {length}",
  families: ["kills"],
  length: "silence",
  faults: ({ victim, length }) => [{ kind: "kill", node: victim, for: length }],
  aim: "any-time",
  takesTurns: true,
  timingsMax: 4,
};
