// Draws small clusters as a user would write them, correct or with one classic mistake. `truth.mjs` says what happened in their runs.
import { join } from "node:path";
import seedrandom from "seedrandom";

export const CHOICES = {
  /** `votes`: a majority confirms each read. `lease`: the leader reads alone. `bully`: the highest name with a majority takes over. */
  ELECTION: ["votes", "lease", "bully", "votes", "lease", "bully", "quorum"],
  /** A standby answers 503, 421 or 307, asks the leader, or first waits for one. */
  STANDBY: ["refuse", "misdirected", "redirect", "forward", "queue"],
  /** What a peer reports of itself. */
  TELL: ["nothing", "role", "term", "fence"],
  TRANSPORT: ["udp", "udp", "http"],
};

/** Each mistake, with a form in which it does damage. */
export const MISTAKES = {
  "no-quorum-check": { ELECTION: "votes", STANDBY: "refuse", TELL: "nothing" },
  "wall-clock-lease": { ELECTION: "lease", STANDBY: "refuse", TELL: "fence" },
  "early-ack": { ELECTION: "bully", STANDBY: "forward", TELL: "role" },
  "unleased-reads": { ELECTION: "votes", STANDBY: "redirect", TELL: "nothing" },
  "no-pre-vote": { ELECTION: "votes", STANDBY: "refuse", TELL: "role" },
  "deaf-leader-stays": { ELECTION: "votes", STANDBY: "refuse", TELL: "nothing" },
  "lease-from-ack": { ELECTION: "lease", STANDBY: "refuse", TELL: "nothing" },
  "forgets-promise": { ELECTION: "lease", STANDBY: "redirect", TELL: "role" },
  "no-catch-up": { ELECTION: "votes", STANDBY: "forward", TELL: "term" },
  "unsaved-state": { ELECTION: "bully", STANDBY: "refuse", TELL: "nothing" },
};

const findFile = (name) => join(import.meta.dirname, name);
const STEPS = [{ request: "PUT /kv/{key}/{n}" }, { request: "GET /kv/{key}" }];
const MARKS = [
  { write: "{key}", value: "{n}" },
  { read: "{key}", value: "json.value" },
];
const HTTP = { kind: "http", target: "http://n:8000", clients: 3, keys: 3, rate: "6/s" };

/** Each sends six requests a second. */
export const WORKLOADS = {
  register: { kind: "register", client: findFile("client.mjs"), rate: "6/s" },
  http: { ...HTTP, steps: STEPS },
  marked: { ...HTTP, steps: STEPS.map((step, i) => ({ ...step, as: MARKS[i] })) },
};

/** The built-in incidents of a cluster need a leader. */
const LEADERLESS_INCIDENTS = [
  { name: "n1 is isolated", faults: [{ kind: "partition", shape: "isolate", node: "n1", for: "6s" }] },
  { name: "n1 is killed", faults: [{ kind: "kill", node: "n1", for: "6s" }] },
  { name: "n1 and n2 are paused", faults: [{ kind: "pause", nodes: ["n1", "n2"], for: "4s" }] },
];

/** @param form  The variables of its program, `count`, and the name of a `workload`. */
export function writeScenario({ count = 3, workload = "register", ...variables }) {
  const env = { ID: "{id}", PEERS: "{peers}", TRANSPORT: "udp", MISTAKE: "none", ...variables };
  const hasLeader = env.ELECTION !== "quorum" && env.ELECTION !== "gossip";
  return {
    name: "peers",
    nodes: [{ name: "n", count, run: findFile(hasLeader ? "elected.mjs" : "leaderless.mjs"), env }],
    workload: [WORKLOADS[workload]],
    duration: "18s",
    // Storms have no costs to score.
    incidents: { skip: ["storms"], timings: 2, ...(!hasLeader && { add: LEADERLESS_INCIDENTS }) },
  };
}

/** Any text names a set of forms, and `index` one of them. Every third has a mistake that gives it two leaders. */
export function draw(set, index) {
  const random = seedrandom(`${set}/${index}`);
  const pick = (list) => list[Math.floor(random() * list.length)];
  const form = Object.fromEntries(Object.entries(CHOICES).map(([name, values]) => [name, pick(values)]));
  const rest = { count: pick([3, 3, 3, 5]), workload: pick(["register", "http"]) };
  if (index % 3 !== 2) return { ...form, ...rest };
  // A fence would stop the old leader, and so would the end of its lease.
  const mistaken = { ELECTION: pick(["votes", "bully"]), TELL: pick(["nothing", "role", "term"]) };
  return { ...form, ...rest, ...mistaken, MISTAKE: pick(["no-quorum-check", "no-quorum-check", "early-ack"]) };
}
