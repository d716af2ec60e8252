import type { FaultRecord, Micros, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import { RHO_PPM, type Cluster } from "../cluster.ts";
import { Onsets } from "../../../../lab/checkers/views/disturbances.ts";
import { Reachability } from "./reachability.ts";
import { ClockRates } from "../../../../lab/checkers/views/clock-rates.ts";

const LIMITS_IN_A_ROW = 4;
const RECENT_MARGIN: Micros = 1_000_000;

/**
 * Receives changes of the world: `before` while the view still has the old state, `after` once it has the new one.
 *
 * @param members Members whose own state or reachable peers may change.
 */
export interface WorldWatcher {
  before?(time: Micros, members: readonly number[]): void;
  after?(time: Micros, members: readonly number[]): void;
}

/**
 * State of members, links and clocks, from records of the world alone.
 *
 * A member *reaches* another while their link is up in both directions and the other process runs without a pause.
 * Only then can a round trip between them be acknowledged. Members are up from their first `process=up` on.
 */
export class WorldView implements TraceListener {
  readonly triggers = ["state:process", "state:clock", "state:link>*", "fault"];
  readonly #cluster: Cluster;
  readonly #onsets: Onsets;
  readonly #watchers: WorldWatcher[] = [];
  readonly #isUp: Uint8Array;
  readonly #isPaused: Uint8Array;
  /** Faults that make its CPU slow. */
  readonly #slowdowns: Int32Array;
  readonly #runningSince: Float64Array;
  readonly #upSince: Float64Array;
  readonly #reach: Reachability;
  readonly #everybody: readonly number[];
  readonly #ppm: Float64Array;
  readonly #rates = new ClockRates();
  /** 1 for a member whose clock has run at a wrong rate. */
  readonly #hasDrifted: Uint8Array;
  readonly #clock: { readonly now: Micros };
  readonly #faults = new Map<
    string,
    {
      readonly isGlobal: boolean;
      readonly isSlow: boolean;
      readonly nodes: readonly string[];
    }
  >();
  readonly #nodeFaults: Int32Array;
  readonly #nodeCalmSince: Float64Array;
  #networkFaults = 0;
  #networkCalmSince: Micros = 0;
  /** Valid until the next change of the world. */
  #allCalmSince: Micros | undefined;

  /** @param clock  A recent time of the run. */
  constructor(cluster: Cluster, clock: { readonly now: Micros }) {
    const n = cluster.size;
    this.#clock = clock;
    this.#cluster = cluster;
    this.#onsets = new Onsets(cluster);
    this.#isUp = new Uint8Array(n);
    this.#isPaused = new Uint8Array(n);
    this.#slowdowns = new Int32Array(n);
    this.#runningSince = new Float64Array(n).fill(Infinity);
    this.#upSince = new Float64Array(n).fill(Infinity);
    this.#reach = new Reachability(cluster);
    this.#everybody = cluster.ids.map((_, member) => member);
    this.#ppm = new Float64Array(n);
    this.#hasDrifted = new Uint8Array(n);
    this.#nodeFaults = new Int32Array(n);
    this.#nodeCalmSince = new Float64Array(n);
  }

  watch(watcher: WorldWatcher): void {
    this.#watchers.push(watcher);
  }

  isUp(member: number): boolean {
    return this.#isUp[member] === 1;
  }
  /** Up and not paused. */
  isRunning(member: number): boolean {
    return this.#isUp[member] === 1 && this.#isPaused[member] === 0;
  }
  /** Since when it runs without a stop, a pause or a slow CPU, and so does what is due; `Infinity` when it does not. */
  runningSince(member: number): Micros {
    return this.#runningSince[member] as Micros;
  }
  /** When its present incarnation started; `Infinity` when it is down. */
  upSince(member: number): Micros {
    return this.#upSince[member] as Micros;
  }
  /** Both directions are up. */
  isLinked(a: number, b: number): boolean {
    return this.#reach.isLinked(a, b);
  }
  /** True if all these members are linked with each other. */
  areLinked(members: readonly number[]): boolean {
    return this.#reach.areLinked(members);
  }
  reaches(from: number, to: number): boolean {
    return this.#reach.reaches(from, to);
  }
  /** Since when without a gap; `Infinity` when it does not reach it. */
  reachableSince(from: number, to: number): Micros {
    return this.#reach.since(from, to);
  }

  /** The last moment at which `from` reached `to`; 0 for never. */
  lastReached(from: number, to: number, now: Micros): Micros {
    return this.#reach.last(from, to, now);
  }
  /** The last moment at which `member` had reached, each at some time since, enough other voters for a quorum. */
  lastQuorum(member: number, now: Micros): Micros {
    return this.#reach.lastQuorum(member, now);
  }
  /** Number of other voters that it has reached without interruption since `since`. */
  steadyPeers(member: number, since: Micros): number {
    return this.#reach.votersSince(member, since);
  }
  /** True if it reaches a quorum now. */
  reachesQuorum(member: number, now: Micros): boolean {
    return this.steadyPeers(member, now) >= this.#cluster.peersNeeded(member);
  }

  ppm(member: number): number {
    return this.#ppm[member] as number;
  }
  /** The slowest rate of its clock since then, in ppm; never above 0. Default: in the whole run. */
  slowestPpm(member: number, since: Micros = 0): number {
    return this.#hasDrifted[member] === 0 ? 0 : this.#rates.slowest(this.#cluster.id(member), since);
  }
  /** The same for the fastest rate; never below 0. */
  fastestPpm(member: number, since: Micros = 0): number {
    return this.#hasDrifted[member] === 0 ? 0 : this.#rates.fastest(this.#cluster.id(member), since);
  }
  /** The longest true time that a recent span of `ms` on its own clock may have taken. */
  longest(member: number, ms: number): Micros {
    return Math.ceil((ms * 1_000 * 1_000_000) / (1_000_000 + this.slowestPpm(member, this.#findRecent(ms))));
  }
  /** The shortest true time that such a span may have taken, less the rounding of two readings. */
  shortest(member: number, ms: number): Micros {
    return Math.floor(((ms - 2) * 1_000 * 1_000_000) / (1_000_000 + this.fastestPpm(member, this.#findRecent(ms))));
  }
  /** A drift that ended before this time cannot affect a limit of `ms`, even where a rule adds several such limits. */
  #findRecent(ms: number): Micros {
    return this.#clock.now - LIMITS_IN_A_ROW * ms * 1_000 - RECENT_MARGIN;
  }

  /** No fault makes time bounds meaningless for it: since when, or `Infinity` while one does. */
  calmSince(member: number): Micros {
    if (this.#networkFaults > 0 || (this.#nodeFaults[member] as number) > 0) return Infinity;
    if (Math.abs(this.ppm(member)) > RHO_PPM) return Infinity;
    return Math.max(this.#networkCalmSince, this.#nodeCalmSince[member] as number);
  }

  /** The latest {@link WorldView.calmSince} of all members. */
  get allCalmSince(): Micros {
    return (this.#allCalmSince ??= this.#everybody.reduce(
      (latest, member) => Math.max(latest, this.calmSince(member)),
      0,
    ));
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") this.#onFault(record);
    else if (record.kind === "state" && record.origin === "world") this.#onState(record);
  }

  #onState(record: StateRecord): void {
    const member = this.#cluster.number(record.node);
    if (member < 0) return;
    if (record.key === "clock") this.#onClock(member, record);
    else if (record.key === "process")
      this.#change(record.time, this.#everybody, () => this.#onProcess(member, record));
    else {
      const to = this.#cluster.number(record.key.slice("link>".length));
      if (to < 0) return;
      const isCut = record.value === "cut";
      this.#change(record.time, [member, to], () => this.#reach.setCut(member, to, isCut, record.time));
    }
  }

  #onProcess(member: number, record: StateRecord): void {
    const isUp = record.value !== "down";
    if (!isUp) this.#upSince[member] = Infinity;
    else if (this.#isUp[member] === 0) this.#upSince[member] = record.time;
    this.#isUp[member] = isUp ? 1 : 0;
    this.#isPaused[member] = record.value === "paused" ? 1 : 0;
    this.#reach.setRunning(member, this.isRunning(member), record.time);
    this.#onRunning(member, record.time);
  }

  #onRunning(member: number, time: Micros): void {
    if (!this.isRunning(member) || this.#slowdowns[member] !== 0) this.#runningSince[member] = Infinity;
    else if (this.#runningSince[member] === Infinity) this.#runningSince[member] = time;
  }

  #onClock(member: number, record: StateRecord): void {
    const ppm = Number(record.fields["ppm"] ?? 0);
    this.#change(record.time, [member], () => {
      if (Math.abs(this.ppm(member)) > RHO_PPM && Math.abs(ppm) <= RHO_PPM) this.#nodeCalmSince[member] = record.time;
      this.#ppm[member] = ppm;
      this.#rates.change(record);
      if (ppm !== 0) this.#hasDrifted[member] = 1;
    });
  }

  #onFault(record: FaultRecord): void {
    const onset = this.#onsets.on(record);
    if (onset !== undefined) {
      const { whom, nodes, isSlow } = onset;
      if (whom === "nobody") return;
      this.#faults.set(record.fault, { isGlobal: whom === "everybody", isSlow, nodes });
      this.#change(record.time, this.#everybody, () => this.#disturb(record, 1));
    } else if (record.phase === "stop" && this.#faults.has(record.fault)) {
      this.#change(record.time, this.#everybody, () => this.#disturb(record, -1));
      this.#faults.delete(record.fault);
    }
  }

  #disturb(record: FaultRecord, by: 1 | -1): void {
    const fault = this.#faults.get(record.fault);
    if (fault === undefined) return;
    if (fault.isGlobal) {
      this.#networkFaults += by;
      this.#networkCalmSince = record.time;
      return;
    }
    for (const node of fault.nodes) {
      const member = this.#cluster.number(node);
      if (member < 0) continue;
      if (fault.isSlow) {
        this.#slowdowns[member] = (this.#slowdowns[member] as number) + by;
        this.#onRunning(member, record.time);
      }
      this.#nodeFaults[member] = (this.#nodeFaults[member] as number) + by;
      this.#nodeCalmSince[member] = record.time;
    }
  }

  #change(time: Micros, members: readonly number[], apply: () => void): void {
    for (const watcher of this.#watchers) watcher.before?.(time, members);
    apply();
    this.#allCalmSince = undefined;
    for (const watcher of this.#watchers) watcher.after?.(time, members);
  }
}
