// Infers from a whole run who led when, if no node says so. A search may aim at any busy node, but a report must not call it the
// leader. So each kind of evidence has to pass a test that a system without a leader fails:
//
//   acknowledgements  the other nodes were asked too and refused, and the node that serves changes only after a fault
//   messages          one node stays the centre of all messages while no fault acts, although the clients ask the others too
//
// The result is one line of succession. Only roles can show two leaders at once.
import type { Moment, Period } from "../results/cluster-explanation.ts";
import { isProcessRecord } from "../trace/process-ends.ts";
import type { CompleteRecord, InvokeRecord, Micros, RecordId, TraceRecord } from "../trace/record.ts";
import { isWrite, LeaderWatch, readServer, RECENT, type LeaderEvidence } from "./leadership.ts";

/** A time in which a node seems to lead, from the first record that suggests this to the last. */
export interface LeaderSpan extends Period {
  readonly node: string;
}

export interface InferredLeaders {
  readonly evidence: Exclude<LeaderEvidence, "role">;
  /** In the order of the run. They do not overlap, and the process of each runs all the time. */
  readonly spans: readonly LeaderSpan[];
}

/** A record that suggests that a node leads. */
interface Sign extends Moment {
  readonly node: string;
}

interface Answer extends Sign {
  readonly isWrite: boolean;
  readonly isOk: boolean;
}

/** Interval at which a run is searched for the centre of its messages. */
const SAMPLE: Micros = 250_000;
/** A candidate is the centre for the moment of its campaign, so a leader needs several samples. */
const SAMPLES_MIN = 3;
/** The part of the time without faults in which one node is the centre, from its first such moment on. */
const STEADY_SHARE = 0.8;
/** A node to which the clients send more than this is busy for that reason alone. */
const ASKED_SHARE_MAX = 0.8;

/** @returns `undefined` for a cluster without a leader, and for one with roles. */
export function inferLeaders(records: Iterable<TraceRecord>, members: readonly string[]): InferredLeaders | undefined {
  const run = new LeaderSigns(members);
  for (const record of records) run.on(record);
  const evidence = run.watch.findEvidence(run.now);
  if (evidence === "role") return undefined;
  const served = evidence === "acknowledgements" ? run.listServingSpans() : undefined;
  if (served !== undefined) return { evidence: "acknowledgements", spans: served };
  // Nodes that take turns at serving also take turns at being busy.
  return evidence !== "acknowledgements" && run.hasSteadyCentre()
    ? { evidence: "messages", spans: run.join(run.centres, SAMPLES_MIN) }
    : undefined;
}

class LeaderSigns {
  readonly watch: LeaderWatch;
  readonly centres: Sign[] = [];
  now: Micros = 0;
  readonly #members: readonly string[];
  readonly #answers: Answer[] = [];
  readonly #open = new Map<RecordId, InvokeRecord>();
  /** The starts of faults, and the ends and pauses of processes. */
  readonly #disturbances: Moment[] = [];
  readonly #stops: Sign[] = [];
  /** The time since which each process runs. */
  readonly #upSince = new Map<string, Micros>();
  /** The centre at each sample before the first disturbance, if there was one. */
  readonly #calmCentres: (string | undefined)[] = [];
  #sampledAt: Micros = 0;

  constructor(members: readonly string[]) {
    this.#members = members;
    this.watch = new LeaderWatch(members);
  }

  on(record: TraceRecord): void {
    const { time, id, node } = record;
    this.now = time;
    if (time >= this.#sampledAt + SAMPLE) this.#sample({ time, record: id });
    this.watch.on(record);
    if (record.kind === "invoke") this.#open.set(id, record);
    else if (record.kind === "complete") this.#onComplete(record);
    else if (record.kind === "fault" && record.phase === "start") this.#disturbances.push({ time, record: id });
    else if (isProcessRecord(record) && this.#members.includes(node)) {
      if (record.value === "up") return void this.#upSince.set(node, time);
      this.#upSince.delete(node);
      this.#stops.push({ node, time, record: id });
      this.#disturbances.push({ time, record: id });
    }
  }

  #sample(at: Moment): void {
    this.#sampledAt = at.time;
    const busiest = this.watch.findLeader("messages", at.time);
    const since = this.#upSince.get(busiest ?? "") ?? Infinity;
    // The others go on sending to a leader that has stopped, and those messages still count just after its restart.
    const hasRestarted = since > at.time - RECENT && this.#stops.some(({ node }) => node === busiest);
    const node =
      busiest !== undefined && since <= at.time && !hasRestarted && this.watch.isCentre(busiest) ? busiest : undefined;
    if (node !== undefined) this.centres.push({ node, ...at });
    if (this.#disturbances.length === 0) this.#calmCentres.push(node);
  }

  #onComplete({ invoke: call, value, outcome, time, id }: CompleteRecord): void {
    const invoke = this.#open.get(call);
    this.#open.delete(call);
    const node = invoke && (readServer(invoke.value) ?? readServer(value));
    if (invoke === undefined || node === undefined || !this.#members.includes(node)) return;
    // An answer may still be on its way when its sender stops.
    if (outcome === "ok" && !this.#upSince.has(node)) return;
    this.#answers.push({ node, time, record: id, isWrite: isWrite(invoke), isOk: outcome === "ok" });
  }

  /** A cut makes a centre of some node in any cluster, so only the time before the faults can show that the centre leads. */
  hasSteadyCentre(): boolean {
    const centre = this.#calmCentres.findLast((node) => node !== undefined);
    if (centre === undefined) return false;
    const samples = this.#calmCentres.slice(this.#calmCentres.indexOf(centre));
    const own = samples.filter((node) => node === centre).length;
    const asked = this.#answers.filter(({ node }) => node === centre).length;
    return (
      own >= SAMPLES_MIN && own >= STEADY_SHARE * samples.length && asked <= ASKED_SHARE_MAX * this.#answers.length
    );
  }

  /** @returns `undefined` if the nodes that acknowledge writes do not behave like leaders. */
  listServingSpans(): LeaderSpan[] | undefined {
    const successes = this.#answers.filter(({ isOk }) => isOk);
    const writes = successes.filter((answer) => answer.isWrite);
    const [{ node: first, time: since } = { node: "", time: 0 }] = writes;
    const calmUntil = this.#disturbances.find(({ time }) => time > since)?.time ?? Infinity;
    const calm = this.#answers.filter(({ time }) => time >= since && time < calmUntil);
    const ofOthers = calm.filter(({ node }) => node !== first);
    const hasFaultsAtStart = this.#disturbances.some(({ time }) => time <= since);
    if (!hasFaultsAtStart && ofOthers.some((answer) => answer.isWrite && answer.isOk)) return undefined;
    if (!this.#answers.some(({ node, isOk }) => node !== first && !isOk)) return undefined;
    // Where the others refuse reads too, a read shows a new leader before its first write does.
    const refusesReads = ofOthers.some((answer) => !answer.isWrite) && !ofOthers.some(({ isOk }) => isOk);
    return this.join(refusesReads ? successes : writes, 1);
  }

  /**
   * Joins the signs of each node into spans. A deposed leader may go on for a while, and its span ends where the next one begins.
   *
   * @param signsMin  A span with fewer signs is left out.
   */
  join(signs: readonly Sign[], signsMin: number): LeaderSpan[] {
    const runs: Sign[][] = [];
    const latest = new Map<string, Sign[]>();
    for (const sign of signs) {
      const own = latest.get(sign.node);
      const last = own?.at(-1);
      const hasStopped = (stop: Sign): boolean =>
        stop.node === sign.node && stop.record > (last?.record ?? 0) && stop.record < sign.record;
      if (own !== undefined && last !== undefined && sign.time - last.time <= RECENT && !this.#stops.some(hasStopped))
        own.push(sign);
      else latest.set(sign.node, runs[runs.push([sign]) - 1] as Sign[]);
    }
    const kept = runs.filter(({ length }) => length >= signsMin);
    return kept.map((own, i) => {
      const first = own[0] as Sign;
      const last = own.findLast(({ record }) => record < (kept[i + 1]?.[0]?.record ?? Infinity)) ?? first;
      return {
        node: first.node,
        from: { time: first.time, record: first.record },
        to: { time: last.time, record: last.record },
      };
    });
  }
}
