import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { SUSPENSIONS } from "../../../../lab/checkers/views/suspensions.ts";
import { ACK, PING_SENT } from "../../group/views/layouts.ts";
import { WORLD } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext } from "../../group/rule.ts";
import { Suspicions } from "../steps/suspicions.ts";

const PINGS = 64;
/** Numbers of one pair, side by side, so that an acknowledgement in a large cluster reads one place of the memory. */
const PAIR = 3;
// Their places: time of the last acknowledgement, time of the last sure one, and its number.
const ANY = 0;
const SURE = 1;
const SURE_SEQ = 2;

/**
 * The truth is the arrival of `detector.ack` messages. Two bounds are kept for each peer: any acknowledgement in time, and one that
 * every detector takes as evidence (the first for its ping, and in time); the report must lie between them, one heartbeat aside.
 */
export const heartbeatTruth = defineClusterRule("heartbeat-truth", {
  invariant: "I18",
  title: "Heartbeat ages are correct",
  headline: "A node misreported when it last heard from a peer",
  rule: "The failure detector reports the time since a peer last answered, correct to within one heartbeat.",
  details: [
    "That time is never negative, and is infinite only if the peer has never answered.",
    "The detector suspects a peer after 1 to 1.5 election timeouts without a timely answer, but not just after a pause of its own.",
  ],
  triggers: ["sent:detector.ping", "delivered:detector.ack", "point:detector.report", "state:process"],
  create: (context) => new HeartbeatTruth(context),
});

class HeartbeatTruth implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #suspensions;
  readonly #world;
  /** {@link PAIR} numbers for each member and peer; −1 for never in this incarnation. */
  readonly #pairs: Float64Array;
  readonly #pingSeq: Float64Array;
  readonly #pingTime: Float64Array;
  readonly rowReaders = [
    rowReader(PING_SENT, (head, { seq }) => this.#onPing(head, seq)),
    rowReader(ACK, (head, { seq }) => this.#onAck(head, seq)),
  ];

  constructor(context: ClusterContext) {
    const n = context.cluster.size;
    this.#context = context;
    this.#suspensions = context.views.of(SUSPENSIONS);
    this.#world = context.views.of(WORLD);
    this.#pairs = new Float64Array(n * n * PAIR).fill(-1);
    this.#pingSeq = new Float64Array(n * PINGS).fill(-1);
    this.#pingTime = new Float64Array(n * PINGS);
    if (!context.cluster.has("pings")) {
      context.unchecked(
        "the list of reachable peers, because no node runs a PingFailureDetector with the usual timeout",
      );
      return;
    }
    const timeAt =
      (place: number) =>
      (member: number, peer: number): Micros =>
        this.#pairs[(member * n + peer) * PAIR + place] as Micros;
    context.views.addStep(new Suspicions(context, { lastPossible: timeAt(ANY), lastCertain: timeAt(SURE) }));
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "point") this.#onReport(member, record);
    else if (record.kind === "state" && record.origin === "world" && record.value === "down") this.#forget(member);
  }

  #forget(member: number): void {
    const n = this.#context.cluster.size;
    this.#pairs.fill(-1, member * n * PAIR, (member + 1) * n * PAIR);
    this.#pingSeq.fill(-1, member * PINGS, member * PINGS + PINGS);
  }

  #onPing({ member, time }: RowHead, seq: number): void {
    const cell = member * PINGS + (seq % PINGS);
    if (seq < 0 || this.#pingSeq[cell] === seq) return;
    this.#pingSeq[cell] = seq;
    this.#pingTime[cell] = time;
  }

  #onAck({ member, time, peerMember: peer }: RowHead, seq: number): void {
    if (peer < 0) return;
    const cell = (member * this.#context.cluster.size + peer) * PAIR;
    const ping = member * PINGS + (seq % PINGS);
    if (this.#context.cluster.has("pings") && this.#isTooLate(member, seq, time)) return;
    this.#pairs[cell + ANY] = time;
    // Any detector waits for an answer at least as long as an election timeout on the fastest clock.
    const patience = this.#context.cluster.of(member).electionTimeoutMs * 900;
    if (
      seq <= (this.#pairs[cell + SURE_SEQ] as number) ||
      this.#pingSeq[ping] !== seq ||
      time - (this.#pingTime[ping] as number) > patience
    )
      return;
    this.#pairs[cell + SURE_SEQ] = seq;
    this.#pairs[cell + SURE] = time;
  }

  /** An answer after the detector's window of 1.5 election timeouts proves nothing about the present. */
  #isTooLate(member: number, seq: number, time: Micros): boolean {
    const ping = member * PINGS + (seq % PINGS);
    if (this.#pingSeq[ping] !== seq) return (this.#pingSeq[ping] as number) > seq;
    const windowMs = 1.5 * this.#context.cluster.of(member).electionTimeoutMs + 2;
    const sentAt = this.#pingTime[ping] as number;
    const asleep = this.#suspensions.measure(this.#context.cluster.id(member), sentAt);
    return time - sentAt - asleep > this.#world.longest(member, windowMs);
  }

  #onReport(member: number, record: PointRecord): void {
    const { cluster } = this.#context;
    for (const [id, value] of Object.entries(record.fields)) {
      const peer = cluster.number(id);
      if (peer < 0 || peer === member || typeof value !== "number") continue;
      this.#context.judged();
      this.#judge(member, peer, value, record);
    }
  }

  #judge(member: number, peer: number, age: number, record: PointRecord): void {
    const cell = (member * this.#context.cluster.size + peer) * PAIR;
    const any = this.#pairs[cell + ANY] as Micros;
    const sure = this.#pairs[cell + SURE] as Micros;
    const { heartbeatMs } = this.#context.cluster.of(member);
    const awake = record.time - any - this.#suspensions.measure(record.node, any);
    const youngest = any < 0 ? -1 : this.#ownMs(awake, this.#world.slowestPpm(member, any)) - heartbeatMs - 2;
    const oldest =
      sure < 0 ? Infinity : this.#ownMs(record.time - sure, this.#world.fastestPpm(member, sure)) + heartbeatMs + 2;
    const isRight = age === -1 ? sure < 0 : age >= 0 && any >= 0 && age >= youngest && age <= oldest;
    if (isRight) return;
    const id = this.#context.cluster.id(peer);
    const reported = age === -1 ? "it never heard" : `${age} ms since it heard`;
    const truth =
      any < 0 ? "no acknowledgement ever arrived" : `the last one arrived at ${formatSeconds(sure < 0 ? any : sure)}`;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node, id],
      message: `${record.node} reports ${reported} ${id} at ${formatSeconds(record.time)}, but ${truth}`,
      expected:
        any < 0 ? "−1" : `${Math.floor((record.time - (sure < 0 ? any : sure)) / 1_000)} ms ± ${heartbeatMs} ms`,
      observed: `${age} ms`,
    });
  }

  #ownMs(elapsed: Micros, ppm: number): number {
    return Math.floor((elapsed * (1_000_000 + ppm)) / 1_000_000_000);
  }
}
