import type { Micros } from "../../../../trace/record.ts";
import type { Cluster } from "../cluster.ts";

/**
 * Which member reaches which, since when, and when each last reached a quorum.
 *
 * A stopped process or a cut link costs the pairs that it changes and nothing else, so that starting a cluster costs one step a pair.
 */
export class Reachability {
  readonly #cluster: Cluster;
  readonly #size: number;
  readonly #isRunning: Uint8Array;
  /** Row = sender, column = receiver. */
  readonly #isCut: Uint8Array;
  /** Per member: other members to or from which its link is cut. */
  readonly #unlinked: Int32Array;
  /** Row = who reaches, column = who is reached. */
  readonly #since: Float64Array;
  readonly #last: Float64Array;
  /** Per member: other voters that it reaches now, and when it lost the rest. */
  readonly #voters: Int32Array;
  readonly #lost: readonly LossTimes[];
  /** When anything here last changed. */
  #changed: Micros = 0;

  constructor(cluster: Cluster) {
    const n = cluster.size;
    this.#cluster = cluster;
    this.#size = n;
    this.#isRunning = new Uint8Array(n);
    this.#isCut = new Uint8Array(n * n);
    this.#unlinked = new Int32Array(n);
    this.#since = new Float64Array(n * n).fill(Infinity);
    this.#last = new Float64Array(n * n);
    this.#voters = new Int32Array(n);
    this.#lost = cluster.settings.map((one) => new LossTimes(cluster.voters - (one.isVoter ? 1 : 0)));
  }

  isLinked(a: number, b: number): boolean {
    const n = this.#size;
    return this.#isCut[a * n + b] === 0 && this.#isCut[b * n + a] === 0;
  }
  reaches(from: number, to: number): boolean {
    return this.#since[from * this.#size + to] !== Infinity;
  }
  since(from: number, to: number): Micros {
    return this.#since[from * this.#size + to] as Micros;
  }
  /** The last moment at which `from` reached `to`; 0 for never. */
  last(from: number, to: number, now: Micros): Micros {
    return this.reaches(from, to) ? now : (this.#last[from * this.#size + to] as Micros);
  }

  /** True if all these members are linked with each other. */
  areLinked(members: readonly number[]): boolean {
    return members.every((a) => this.#unlinked[a] === 0 || members.every((b) => a === b || this.isLinked(a, b)));
  }
  /** Number of other voters that a member has reached without interruption since `since`. */
  votersSince(member: number, since: Micros): number {
    if (since >= this.#changed) return this.#voters[member] as number;
    let count = 0;
    for (let peer = 0; peer < this.#size; peer++) {
      if (peer !== member && this.#cluster.of(peer).isVoter && this.since(member, peer) <= since) count++;
    }
    return count;
  }
  /** When enough other voters for a quorum were last reached, each at that moment or later. */
  lastQuorum(member: number, now: Micros): Micros {
    const needed = this.#cluster.peersNeeded(member);
    const reached = this.#voters[member] as number;
    return needed === 0 ? Infinity : (this.#lost[member] as LossTimes).nth(needed, reached, now);
  }

  setRunning(member: number, isRunning: boolean, time: Micros): void {
    if ((this.#isRunning[member] === 1) === isRunning) return;
    this.#isRunning[member] = isRunning ? 1 : 0;
    for (let from = 0; from < this.#size; from++)
      if (this.isLinked(from, member)) this.#set(from, member, isRunning, time);
  }

  setCut(from: number, to: number, isCut: boolean, time: Micros): void {
    const wasLinked = this.isLinked(from, to);
    this.#isCut[from * this.#size + to] = isCut ? 1 : 0;
    const isLinked = this.isLinked(from, to);
    if (wasLinked === isLinked) return;
    for (const [a, b] of [
      [from, to],
      [to, from],
    ] as const) {
      this.#unlinked[a] = (this.#unlinked[a] as number) + (isLinked ? -1 : 1);
      if (this.#isRunning[b] === 1) this.#set(a, b, isLinked, time);
    }
  }

  /** Changes whether one member reaches another. */
  #set(from: number, to: number, reaches: boolean, time: Micros): void {
    this.#changed = time;
    const cell = from * this.#size + to;
    const isCounted = from !== to && this.#cluster.of(to).isVoter;
    if (reaches) {
      if (isCounted) this.#lost[from]?.remove(this.#last[cell] as Micros);
      this.#since[cell] = time;
    } else {
      if (isCounted) this.#lost[from]?.add(time);
      this.#since[cell] = Infinity;
      this.#last[cell] = time;
    }
    if (isCounted) this.#voters[from] = (this.#voters[from] as number) + (reaches ? 1 : -1);
  }
}

/**
 * When one member lost those that it does not reach: each moment once, in ascending order, with how many were lost then. There are
 * few moments, since what takes many away (a cut, a power loss) takes them at one.
 */
class LossTimes {
  readonly #times: Micros[] = [0];
  readonly #counts: number[];

  /** @param never How many it has never reached: they count as lost at time 0. */
  constructor(never: number) {
    this.#counts = [never];
  }

  add(time: Micros): void {
    const last = this.#times.length - 1;
    if (this.#times[last] === time) this.#counts[last] = (this.#counts[last] as number) + 1;
    else {
      this.#times.push(time);
      this.#counts.push(1);
    }
  }

  remove(time: Micros): void {
    const at = this.#times.lastIndexOf(time);
    const left = (this.#counts[at] as number) - 1;
    this.#counts[at] = left;
    if (left > 0) return;
    this.#times.splice(at, 1);
    this.#counts.splice(at, 1);
  }

  /** The `n`th latest time of these and `reached` times `now`, which may lie before some of them; −1 when there are fewer. */
  nth(n: number, reached: number, now: Micros): Micros {
    let at = this.#times.length - 1;
    let missing = n;
    for (; at >= 0 && (this.#times[at] as Micros) > now; at--) {
      missing -= this.#counts[at] as number;
      if (missing <= 0) return this.#times[at] as Micros;
    }
    missing -= reached;
    if (missing <= 0) return now;
    for (; at >= 0; at--) {
      missing -= this.#counts[at] as number;
      if (missing <= 0) return this.#times[at] as Micros;
    }
    return -1;
  }
}
