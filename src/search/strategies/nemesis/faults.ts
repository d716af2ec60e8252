// Turns a move of the nemesis into ordinary faults, once its victims are known.
import type { SearchFamily } from "../../../sim/faults/actions.ts";
import type { RngStream } from "../../../sim/kernel/rng.ts";
import type { Plain } from "../../../data/plain.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration } from "../../../text/units.ts";
import type { Scenario } from "../../../lab/scenario/model.ts";
import { hasGenerator } from "../../../lab/scenario/timeline.ts";
import { PARTITION } from "../../../runner/faults/cluster-members.ts";
import type { SearchAction } from "../../../runner/faults/actions.ts";
import { pick } from "../../../plans/pick.ts";
import { CHANCES_PPM } from "../shares.ts";

/** The nodes and times of one move. */
export interface Aim {
  /** At least one. */
  readonly victims: readonly string[];
  /** The members from which the victims can be cut; at least one for a fault on links. */
  readonly others: readonly string[];
  /** Those of the others that can replace the first victim. */
  readonly followers: readonly string[];
  /** The clients and gateways, which a cut seldom includes. */
  readonly callers: readonly string[];
  /** The node to which the step of the move's trigger goes, if it has such a step. */
  readonly receiver: string | undefined;
  readonly length: Micros;
  readonly failover: Micros;
  readonly random: RngStream;
  readonly scenario: Scenario;
  /** Counts the episodes of a tactic that has runs of its own, over all those runs. */
  readonly ordinal: number;
}

/** The fields of a fault beside its id and times. */
export type Fields = Readonly<Record<string, Plain>>;

/** One fault of a move. By default it has the kind of its definition, and begins and ends with the move. */
export type DrawnFault = Fields & {
  readonly kind?: string;
  /** Its start after that of the move, and its length, which is 0 for a fault that takes no `for`. */
  readonly timing?: readonly [delay: Micros, length: Micros];
};

export interface FaultDefinition {
  readonly kind: string;
  readonly family: SearchFamily;
  /** Permission that it needs of its victims. */
  readonly needs: SearchAction["needs"];
  /** `links` needs a second member, `datagrams` also traffic in those, and `disks` a victim that changes files. */
  readonly on: "nodes" | "links" | "datagrams" | "disks";
  /** False for a node on which it makes no sense. A tactic is left out if one of its moves fits no node. */
  readonly fits?: (node: string, scenario: Scenario) => boolean;
  /** Further faults that it brings along, and that its victims must therefore permit too. */
  readonly includes?: readonly MoveFault[];
  /** True if its faults take no `for`. */
  readonly isMoment?: boolean;
  /** One entry for each fault. */
  readonly draw: (aim: Aim) => readonly DrawnFault[];
}

/** The sets of so many links fit into the bits of an integer. */
const LINKS_MAX = 30;

const CUT = { ...PARTITION, on: "links" } as const;
const LATE = { family: "delays", needs: "mayDelay", on: "links" } as const;
const LOSSY = { family: "losses", needs: "mayReset", on: "links" } as const;
const SKEW = { kind: "skew", family: "clocks", needs: "mayStepClock", on: "nodes" } as const;
const onVictims = ({ victims }: Aim): Fields[] => [nameNodes(victims)];

const FAULTS = {
  cut: { ...CUT, draw: (aim) => [split(aim.victims, [...aim.others, ...drawCutCallers(aim)])] },
  "cut-from-peers": { ...CUT, draw: ({ victims, others }) => [split(victims, others)] },
  "cut-next-set": { ...CUT, draw: (aim) => [split(aim.victims, chooseNextSet(aim))] },
  "cut-from-coordinator": { ...CUT, draw: (aim) => [split(aim.victims, chooseCoordinatorsAndFollower(aim))] },
  "cut-from-some": { ...CUT, draw: (aim) => [split(aim.victims, drawSome(aim))] },
  deaf: { ...CUT, draw: (aim) => [{ shape: "one-way", a: drawSomeOrAll(aim), b: aim.victims }] },
  mute: { ...CUT, draw: (aim) => [{ shape: "one-way", a: aim.victims, b: drawSomeOrAll(aim) }] },
  bridge: { ...CUT, draw: (aim) => [drawBridge(aim)] },
  minority: { ...CUT, draw: (aim) => [drawMinority(aim)] },
  flap: { ...CUT, kind: "flap", draw: (aim) => [drawFlap(aim)] },

  hold: { ...LATE, kind: "hold", draw: (aim) => [{ links: listLinks(aim.victims, drawSomeOrAll(aim)) }] },
  delay: {
    ...LATE,
    kind: "delay",
    draw: (aim) => [{ links: listLinks(aim.victims, drawSome(aim)), by: drawDelay(aim) }],
  },
  jitter: { ...LATE, kind: "jitter", draw: (aim) => [{ ...nameAllLinks(aim), upTo: drawDelay(aim) }] },
  loss: { ...LOSSY, kind: "loss", draw: (aim) => [{ ...nameAllLinks(aim), rate: drawShare(aim) }] },
  duplicates: {
    ...LOSSY,
    kind: "duplicate",
    on: "datagrams",
    draw: (aim) => [{ ...nameAllLinks(aim), rate: pick(aim.random, ["30%", "100%"]) }],
  },
  reset: { ...LOSSY, kind: "reset", isMoment: true, draw: (aim) => [nameAllLinks(aim)] },

  pause: { kind: "pause", family: "pauses", needs: "mayStall", on: "nodes", draw: onVictims },
  stop: { kind: "stop", family: "deployments", needs: "mayEnd", on: "nodes", draw: onVictims },
  kill: { kind: "kill", family: "kills", needs: "mayEnd", on: "nodes", draw: onVictims },
  "power-loss": { kind: "crash", family: "power-loss", needs: "mayEnd", on: "nodes", draw: onVictims },
  "stuck-disk": { kind: "disk-stuck", family: "delays", needs: "mayEnd", on: "disks", draw: onVictims },

  "clock-back": { ...SKEW, draw: (aim) => [{ ...nameNodes(aim.victims), offset: drawOffset("-", aim) }] },
  "clock-forward": { ...SKEW, draw: (aim) => [{ ...nameNodes(aim.victims), offset: drawOffset("+", aim) }] },
  "clocks-apart": { ...SKEW, draw: drawOwnOffsets },
} as const satisfies Record<string, FaultDefinition>;

/** The name of a usual fault, or the definition of one that a tactic brings along. */
export type MoveFault = keyof typeof FAULTS | FaultDefinition;

export function findDefinition(fault: MoveFault): FaultDefinition {
  return typeof fault === "string" ? FAULTS[fault] : fault;
}

export const WRITE_BURST: FaultDefinition = {
  kind: "write-burst",
  family: "partitions",
  needs: "mayStall",
  on: "links",
  isMoment: true,
  fits: (_node, scenario) => scenario.workload.some(hasGenerator),
  draw: ({ victims }) => [nameNodes(victims.slice(0, 1))],
};

/** The clients then stay quiet for twice the length of the move, which leaves time for a recovery after a fault of that length. */
export const BURST_AND_QUIET: FaultDefinition = {
  ...WRITE_BURST,
  draw: ({ victims, length }) => [{ ...nameNodes(victims.slice(0, 1)), quiet: formatDuration(2 * length) }],
};

export function nameNodes(nodes: readonly string[]): Fields {
  return nodes.length === 1 ? { node: nodes[0] as string } : { nodes };
}

export function split(side: readonly string[], otherSide: readonly string[]): Fields {
  return { shape: "split", groups: [side, otherSide] };
}

export function shuffle<Item>(random: RngStream, items: readonly Item[]): Item[] {
  const left = [...items];
  return items.flatMap(() => left.splice(random.integer(0, left.length - 1), 1));
}

/** A node that keeps its clients can go on to serve them wrongly, so most cuts leave those links alone. */
function drawCutCallers({ callers, random }: Aim): readonly string[] {
  return random.chance(CHANCES_PPM.cutIncludesClients) ? callers : [];
}

/** Some of the others, but not all if there are several. */
function drawSome({ others, random }: Aim): string[] {
  const chosen = shuffle(random, others).slice(0, random.integer(1, Math.max(1, others.length - 1)));
  return others.filter((node) => chosen.includes(node));
}

/** The bits of a number from 1 name a set of the others, so that consecutive episodes go through all sets. */
function chooseNextSet({ others, ordinal }: Aim): string[] {
  const links = others.slice(0, LINKS_MAX);
  const bits = (ordinal % ((1 << links.length) - 1)) + 1;
  return links.filter((_, i) => ((bits >> i) & 1) === 1);
}

/** Consecutive episodes take the followers in turn. */
function chooseCoordinatorsAndFollower({ others, followers, ordinal }: Aim): string[] {
  return others.filter((node) => !followers.includes(node) || node === followers[ordinal % followers.length]);
}

function drawSomeOrAll(aim: Aim): readonly string[] {
  return aim.random.chance(CHANCES_PPM.allPeers) ? aim.others : drawSome(aim);
}

/** Two sides that reach each other only through one node. */
function drawBridge({ victims, others, random }: Aim): Fields {
  const [bridge, ...rest] = shuffle(random, others);
  if (bridge === undefined || rest.length === 0) return split(victims, others);
  const allies = rest.splice(0, Math.floor((rest.length - victims.length) / 2));
  return { shape: "bridge", groups: [[...victims, ...allies], rest], bridge };
}

/** The victims keep as many peers as leaves the others a majority. */
function drawMinority({ victims, others, random }: Aim): Fields {
  const rest = shuffle(random, others);
  const allies = rest.splice(0, Math.floor((victims.length + others.length - 1) / 2) - victims.length);
  return split([...victims, ...allies], rest);
}

/** Each cut may or may not last until the leader is replaced. */
function drawFlap(aim: Aim): Fields {
  const { victims, failover } = aim;
  const range = { min: formatMilliseconds(failover / 5), max: formatMilliseconds(failover * 1.5) };
  return { shape: split(victims, drawSomeOrAll(aim)), down: range, up: range };
}

export function listLinks(senders: readonly string[], receivers: readonly string[]): string[][] {
  return senders.flatMap((from) => receivers.map((to) => [from, to]));
}

/** The links of the victims to all members, and not those to clients. */
function nameAllLinks({ victims, others }: Aim): Fields {
  return { links: victims.flatMap((from, i) => listLinks([from], [...victims.slice(i + 1), ...others])), both: true };
}

function drawDelay({ failover, random }: Aim): string {
  return formatMilliseconds(failover * pick(random, [0.03, 0.1, 0.3, 0.7]));
}

function drawShare({ random }: Aim): string {
  return pick(random, ["10%", "30%", "30%", "50%"]);
}

/** Most steps outlast a lease, which is seldom longer than the failover. */
function drawOffset(sign: string, { failover, random }: Aim): string {
  return sign + formatDuration(Math.ceil((failover * pick(random, [0.5, 2, 5, 10, 30])) / 100_000) * 100_000);
}

/** With one clock wrong, the others still agree. Here no two do. */
function drawOwnOffsets(aim: Aim): Fields[] {
  const { victims, others, random } = aim;
  return [...victims, ...others].map((node) => ({ node, offset: drawOffset(pick(random, ["+", "-"]), aim) }));
}

function formatMilliseconds(time: number): string {
  return formatDuration(Math.max(1, Math.round(time / 1_000)) * 1_000);
}
