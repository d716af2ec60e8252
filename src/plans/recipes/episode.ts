// An *episode* is one use of a recipe: a few faults that depend on each other. It begins once the system serves its clients again after
// the episode before it. This is "swap a victim for its peers", as a scenario lists it:
//
//   - { id: cut, kind: partition, shape: split, groups: [[leader], [rest]], since: earlier.stop,
//       at: { after: served, nth: 2, within: 40s }, until: { after: served, nth: 5 }, for: 9s }
//   - { kind: kill, node: cut.peers, since: cut.stop, for: 2s }
import type { Plain } from "../../data/plain.ts";
import type { Draft } from "../../lab/pack/incident.ts";
import { countMinority } from "../../sim/faults/targets.ts";
import type { RngStream } from "../../sim/kernel/rng.ts";
import type { Site } from "../../survey/survey.ts";
import type { Micros } from "../../trace/record.ts";
import { formatMs, listLinks, nameNodes, type Draw } from "../draw.ts";
import { REFUSED, type FaultRef } from "../fault-list.ts";
import { pick, shuffle } from "../pick.ts";
import { drawClockBack } from "../storm/climate.ts";
import { drawStep } from "../storm/moments.ts";
import { drawSpread } from "../storm/scale.ts";
import type { Cast } from "./cast.ts";
import { MS, SECOND } from "../../text/units.ts";

export type Fields = Readonly<Record<string, Plain>>;

export interface Recipe {
  /** Its key in the statistics of a search. */
  readonly name: string;
  /** For the reference. */
  readonly about: string;
  /** Its turns in one pass through all recipes; default 1. */
  readonly weight?: number;
  /** Present if it has runs of its own, because other faults would hide what it did: the number of its episodes in each. */
  readonly repeats?: (cast: Cast) => number;
  /** True if its victims are right to stay down, so that the cluster need not serve without another member. */
  readonly mayStopVictims?: true;
  /** True if only a search tries it. Many programs that are correct otherwise make no promise under its faults. */
  readonly isForSearch?: true;
  /** True if it comes before the files of the first boot are on the disks. */
  readonly isAtBootstrap?: true;
  /** A recipe is also left out if the scenario does not permit its faults. */
  readonly fits?: (cast: Cast) => boolean;
  readonly write: (episode: Episode) => unknown;
}

/** How a victim is taken away. `link` and `hold` act on the link to one partner. */
export type Way = "cut" | "link" | "deaf" | "mute" | "hold" | "pause" | "stop" | "kill" | "crash";

/**
 * How long it stays away. `brief`: too short for any reaction. `lag`: for a few writes. `served`: until the others have reacted, and serve
 * writes. `settled`: until the slowest timeout has run out too.
 */
export type Depth = "brief" | "lag" | "served" | "settled";

export interface Absence extends FaultRef {
  readonly way: Way;
  /** The names, if they are known before the run. */
  readonly names: readonly string[] | undefined;
  readonly nodes: readonly string[];
  /** Its longest duration. */
  readonly length: Micros;
  /** No served write ends it before this time; 0 if it waits for no reaction. */
  readonly wait: Micros;
  /** The rest of the clients during that time. */
  readonly lull: FaultRef;
}

const KINDS: Partial<Record<Way, string>> = {
  cut: "partition",
  link: "partition",
  deaf: "partition",
  mute: "partition",
};
const ROLES = ["leader", "any-follower", "followers", "caller", "callee"];
/** What comes sooner after a fault answers a closed connection, and is no reaction of the protocol. */
const REACTION_MIN: Micros = 100 * MS;
/** The time in which a client gives up a call, and tries another node. */
const CLIENT_DELAY: Micros = 3 * SECOND;
/** Clients rest only during a wait that is longer than this. */
const LULL_MIN: Micros = 2 * SECOND;
/** The share of the victims that stay alive whose clock goes back meanwhile. */
const CLOCK_BACK = 0.5;
/** The share of the victims that leave at a step, if a climate has already waited for the recovery from the episode before. */
const AT_STEP = 0.7;

export interface EpisodeOptions {
  readonly cast: Cast;
  readonly random: RngStream;
  /** The fields that start its first fault. */
  readonly start: Fields;
  /** For a first fault at a step: a moment of an earlier fault or nothing, a time after that, and whether the system has recovered by then. */
  readonly origin: { readonly since: string | undefined; readonly delay: Micros; readonly isServed: boolean };
  /** Counts the episodes of its recipe over all runs of the series. */
  readonly ordinal: number;
  /** False if the clients keep their full load. */
  readonly mayRest: boolean;
}

/** What a recipe writes with. */
export class Episode {
  readonly cast: Cast;
  readonly random: RngStream;
  readonly ordinal: number;
  readonly start: Fields;
  /** The time in which the cluster begins to replace a member, and its slowest reaction. */
  readonly failover: Micros;
  readonly slowest: Micros;
  readonly ids: string[] = [];
  readonly absences: Absence[] = [];
  /** The fault after which the next episode begins. */
  last: FaultRef | undefined;
  /** False once a fault was refused without which the recipe is not itself. */
  isWhole = true;
  readonly #draw: Draw;
  readonly #options: EpisodeOptions;

  constructor(draw: Draw, options: EpisodeOptions) {
    this.#draw = draw;
    this.#options = options;
    ({ cast: this.cast, random: this.random, ordinal: this.ordinal, start: this.start } = options);
    this.failover = this.cast.cluster.takeover ?? draw.scale.quickest;
    // A load with a fixed end has no room for a long timeout.
    const room = draw.to === undefined ? Infinity : (draw.to - draw.from) / 4;
    this.slowest = Math.max(this.failover, Math.min(room, draw.scale.slowest));
  }

  pick<const Item>(...items: readonly Item[]): Item {
    return pick(this.random, items);
  }

  chance(share: number): boolean {
    return this.random.chance(share * 1_000_000);
  }

  /** A time between two multiples of the failover. */
  failovers(least: number, most: number): Micros {
    return drawSpread(this.random, least * this.failover, most * this.failover);
  }

  /** Adds the next fault of the recipe. */
  next(fault: Draft): FaultRef {
    const ref = this.beside(fault);
    if (ref.isKept) this.last = ref;
    return ref;
  }

  /** Adds one that ends no later than the last. */
  beside(fault: Draft): FaultRef {
    const ref = this.#note(this.#draw.list.add(fault));
    this.isWhole &&= ref.isKept;
    return ref;
  }

  /** Adds one that takes nothing away, and that the recipe can do without. */
  ride(fault: Draft): FaultRef {
    return this.#draw.permit.isOff("mixed") ? REFUSED : this.#note(this.#draw.list.addFree(fault));
  }

  #note(ref: FaultRef): FaultRef {
    if (ref.isKept) this.ids.push(ref.id);
    return ref;
  }

  /** One of these ways, and if possible one that the scenario permits for these nodes. */
  way(nodes: readonly string[], ...ways: readonly Way[]): Way {
    const { permit, members, peers } = this.cast;
    const known = nodes.every((node) => members.includes(node)) ? nodes : peers;
    const isUsable = (way: Way): boolean =>
      (members.length > 1 || (KINDS[way] === undefined && way !== "hold")) &&
      known.every((node) => permit.mayHit({ kind: KINDS[way] ?? way }, node));
    const usable = ways.filter(isUsable);
    return pick(this.random, usable.length > 0 ? usable : ways);
  }

  /** True if roles can stand for the members: each of them records its role, and may be hit. */
  get hasRoles(): boolean {
    const { survey, peers, permit } = this.cast;
    return (
      survey.hasLeader &&
      peers.every((node) => permit.mayHit({ kind: "partition" }, node) || permit.mayHit({ kind: "kill" }, node))
    );
  }

  /** Without a known leader, each peer has its turn. */
  leader(): string {
    return this.hasRoles ? "leader" : this.#deal(this.cast.peers);
  }

  follower(): string {
    return this.hasRoles ? "any-follower" : this.#deal(this.cast.peers);
  }

  /** A master is one node among many, so each program is as likely as any other. */
  member(): string {
    const { members, peers } = this.cast;
    const programs = [...Map.groupBy(members, (node) => [node, ...this.cast.listKin(node)].sort().join()).values()];
    const nodes = pick(this.random, [...programs, ...programs.filter(({ length }) => length > 1)]);
    return this.hasRoles && nodes.every((node) => peers.includes(node))
      ? this.pick("leader", "leader", "any-follower")
      : this.#deal(nodes);
  }

  /** A peer by its name. */
  named(): string {
    return this.#deal(this.cast.peers);
  }

  #deal(nodes: readonly string[]): string {
    const permitted = nodes.filter((node) =>
      ["partition", "kill", "pause"].some((kind) => this.cast.permit.mayHit({ kind }, node)),
    );
    const usable = permitted.length > 0 ? permitted : nodes;
    return (this.ids.length === 0 ? usable[this.ordinal % usable.length] : pick(this.random, usable)) ?? "";
  }

  /** In a group of five or more, the loss of one member changes little. So the victim mostly keeps a minority with it. */
  withAllies(victim: string): string[] {
    const kin = victim === "leader" ? this.cast.peers.slice(1).map(() => "any-follower") : this.cast.listKin(victim);
    const allies = this.chance(0.65) ? Math.max(0, countMinority(kin.length + 1) - 1) : 0;
    return [victim, ...shuffle(this.random, kin).slice(0, allies)];
  }

  /** The members that can replace the victims: all, or as many as those. */
  peersOf({ names, peers, peer }: Absence, whom: "all" | "some"): string[] {
    if (names === undefined) return [whom === "all" ? peers : peer];
    const kin = this.cast.listKin(names[0] ?? "").filter((node) => !names.includes(node));
    const others = shuffle(this.random, kin.length > 0 ? kin : this.cast.listOthers(names));
    return whom === "all" ? others : others.slice(0, names.length);
  }

  /** A member of any program with which the victim works. */
  partnerOf(absence: Pick<Absence, "names" | "peer">): string {
    const { members, peers } = this.cast;
    const others = members.filter((node) => !(absence.names ?? peers).includes(node));
    const programs = [...Map.groupBy(others, (node) => this.cast.permit.findPermissions(node).group.join()).values()];
    const choices = absence.names === undefined ? [...programs, [absence.peer]] : programs;
    return choices.length === 0 ? "" : pick(this.random, pick(this.random, choices));
  }

  /** Starts at one of the next steps of a site, whose sender or receiver is then `caller` or `callee`. */
  atStep(sites: readonly Site[], phases: readonly string[]): Fields {
    const { name, type } = pick(this.random, sites);
    const phase = pick(
      this.random,
      phases.filter((one) => type === "call" || one !== "answered"),
    );
    return this.atPattern({ [phase]: name, nth: this.random.integer(1, 3) });
  }

  /** The system first gets the time to recover from the episode before. */
  atPattern(step: Fields): Fields {
    const { since, delay, isServed } = this.#options.origin;
    const rest = formatMs(delay + (since === undefined || isServed ? 0 : this.failovers(1, 2)));
    return {
      ...(since && { since }),
      at: { ...step, since: rest, within: formatMs(Math.min(this.slowest, 3 * SECOND)) },
    };
  }

  /** Starts at a step that the run without faults lacks, after a moment of an earlier fault. Its node is then `caller`. */
  atUnusual(
    since: string,
    { node = "", within = this.slowest }: { readonly node?: string; readonly within?: Micros } = {},
  ): Fields {
    const wait = since.endsWith(".start") ? { since: formatMs(REACTION_MIN) } : {};
    const nth = this.pick(1, 1, 2, 3, 4);
    return {
      since,
      at: { [this.pick("before", "after")]: `${node} unusual`.trim(), nth, ...wait, within: formatMs(within) },
    };
  }

  /**
   * The start of an episode that takes this node away. Just after an acknowledgement it may have no work under way, so it often leaves at
   * one of its own steps.
   */
  startFor(node: string): Fields {
    const { survey, members } = this.cast;
    // A load with a fixed end has no room for the wait.
    const mayWait = this.#options.origin.isServed && this.#draw.to === undefined;
    const isAimed = mayWait && members.includes(node) && this.chance(AT_STEP);
    const step = isAimed ? drawStep(this.random, { survey, node }) : undefined;
    return step === undefined ? this.start : this.atPattern(step);
  }

  /** Starts once the system has served a write after that moment. */
  whenServed(since: string, nth: number = this.pick(1, 2, 5)): Fields {
    return { since, at: { after: "served", nth, within: formatMs(this.slowest + CLIENT_DELAY) } };
  }

  /** Takes nodes away. @param start  Default: that of the episode. */
  away(nodes: readonly string[], way: Way, depth: Depth | Micros, start = this.start): Absence {
    const names = nodes.every((node) => this.cast.members.includes(node)) ? nodes : undefined;
    const { wait, length, end } = this.#drawEnd(depth);
    const ref = this.next({ ...this.#describe(nodes, way, names), ...start, ...end });
    const during = { since: ref.start, until: ref.stop };
    const rest = (from: Micros, to: Micros): FaultRef =>
      this.#options.mayRest && to - from > LULL_MIN
        ? this.ride({ kind: "lull", ...during, at: formatMs(from), for: formatMs(to - from) })
        : REFUSED;
    const lull = rest(Math.min(this.failover / 2, SECOND), wait);
    // The clients try for a while after the first reaction. If none is served, they rest until the slowest timeout has run out.
    if (depth === "served") rest(wait + this.failover / 2 + CLIENT_DELAY, length - CLIENT_DELAY);
    if (wait > 0 && !["stop", "kill", "crash"].includes(way) && this.chance(CLOCK_BACK))
      this.ride({ ...drawClockBack(this.random, this.#draw.scale), ...nameNodes(names ?? [ref.node]), ...during });
    const absence = { ...ref, way, names, nodes: names ?? [ref.node], length, wait, lull };
    if (ref.isKept) this.absences.push(absence);
    return absence;
  }

  /** Ends the rest of the clients at a further fault, after which the system may react sooner than its timeouts say. */
  wakeClients({ lull }: Absence, fault: FaultRef): void {
    if (lull.isKept && fault.isKept) this.#draw.list.setEnd(lull.id, fault.start);
  }

  /** A restart that is too quick for any reaction. @param start  With `until`, for one that must not come after that moment. */
  bounce(nodes: readonly string[], start: Fields, ways: readonly Way[] = ["kill", "crash", "crash"]): FaultRef {
    const fault = {
      kind: this.way(nodes, ...ways),
      ...nameNodes(nodes),
      ...start,
      for: formatMs(this.failovers(1 / 200, 1 / 8)),
    };
    return start["until"] === undefined ? this.next(fault) : this.beside(fault);
  }

  /** The fields of a partition between these nodes and all other members. */
  cut(nodes: readonly string[]): Fields {
    const { gateways, members } = this.cast;
    const bridge = gateways.filter((node) => !nodes.includes(node));
    const groups = [nodes, ["rest"]];
    return bridge.length > 0 && bridge.length + nodes.length < members.length
      ? { shape: "bridge", groups, bridge }
      : { shape: "split", groups };
  }

  #describe(nodes: readonly string[], way: Way, names: readonly string[] | undefined): Draft {
    const kind = KINDS[way] ?? way;
    if (way === "cut") return { kind, ...this.cut(nodes) };
    if (way === "deaf" || way === "mute") return { kind, shape: way, ...nameNodes(nodes) };
    if (way !== "link" && way !== "hold") return { kind, ...nameNodes(nodes) };
    const [first = ""] = nodes;
    const peer =
      ROLES.includes(first) && this.hasRoles ? (first === "leader" ? "any-follower" : "leader") : this.named();
    const links = listLinks([first], [this.partnerOf({ names, peer })]);
    return way === "hold" ? { kind, links } : { kind, shape: "links", links, both: this.chance(0.7) };
  }

  /** `wait` is the time before which no served write ends it. */
  #drawEnd(depth: Depth | Micros): { wait: Micros; length: Micros; end: Fields } {
    const { list, from, to = Infinity } = this.#draw;
    const room = Math.max(MS, (to - Math.max(from, list.latestEnd)) / 2);
    if (depth === "brief" || typeof depth === "number") {
      const length = Math.min(room, depth === "brief" ? this.failovers(1 / 64, 1) : depth);
      return { wait: 0, length, end: { for: formatMs(length) } };
    }
    const waits = {
      lag: () => 0,
      served: () => this.failovers(1, 1.5),
      settled: () => drawSpread(this.random, 1.1 * this.slowest, 1.4 * this.slowest),
    };
    const wait = Math.min(room / 2, waits[depth]());
    const length = Math.min(
      room,
      Math.max(wait + this.failover, depth === "lag" ? 0 : 1.2 * this.slowest) + CLIENT_DELAY,
    );
    if (this.cast.survey.servedAt === undefined)
      return { wait, length, end: { for: formatMs(Math.min(length, wait + this.failovers(0.5, 2))) } };
    const until = { after: "served", nth: this.pick(2, 5, 12, 25), ...(wait > 0 && { since: formatMs(wait) }) };
    return { wait, length, end: { until, for: formatMs(length) } };
  }
}
