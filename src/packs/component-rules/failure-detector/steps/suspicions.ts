import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { PING_SENT } from "../../group/views/layouts.ts";
import { WORLD } from "../../group/views/views.ts";

/** Arrivals of acknowledgements, by member and peer; −1 for none in this life. */
export interface Evidence {
  /** The last one that a detector may count. */
  lastPossible(member: number, peer: number): Micros;
  /** The last one that every detector must count. */
  lastCertain(member: number, peer: number): Micros;
}

interface Watcher {
  /** A detector reports its first view at its start. It knows nothing of an earlier pause. */
  hasStarted: boolean;
  view: ReadonlySet<number>;
  /** No peer of the view can be overdue before. */
  checkAt: Micros;
  /** Start of its last run without a pause, and of the pause that ended it. */
  runningSince: Micros;
  pausedAt: Micros;
  /** After a pause of its own, it suspects no peer before. */
  holdsUntil: Micros;
}

/**
 * Judges the failure detector's own list of reachable peers. The quorum that is built on it also needs a leader's heartbeats, and so
 * hides most mistakes of the list.
 */
export class Suspicions implements TraceListener {
  readonly triggers = [...PING_SENT.triggers, "state:view", "state:process"];
  readonly rowReaders = [rowReader(PING_SENT, (head) => this.#onPing(head))];
  readonly #context: ClusterContext;
  readonly #evidence: Evidence;
  readonly #world;
  readonly #watchers: Watcher[];

  constructor(context: ClusterContext, evidence: Evidence) {
    this.#context = context;
    this.#evidence = evidence;
    this.#world = context.views.of(WORLD);
    this.#watchers = context.cluster.ids.map(() => newWatcher(0));
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    const watcher = this.#watchers[member];
    if (watcher === undefined || record.kind !== "state") return;
    if (record.key === "view") this.#onView(member, watcher, record);
    // A member need not notice a suspension, in which its monotonic clock stands still.
    else if (record.fields["reason"] === "suspend") watcher.pausedAt = Infinity;
    else if (record.value === "paused") watcher.pausedAt = record.time;
    else if (record.fields["reason"] === "resume") this.#onResume(member, watcher, record.time);
    else this.#watchers[member] = newWatcher(record.time);
  }

  #onResume(member: number, watcher: Watcher, time: Micros): void {
    const { heartbeatMs } = this.#context.cluster.of(member);
    const windowMs = this.#windowMs(member);
    const isNoticed = time - watcher.pausedAt > this.#world.longest(member, 2 * heartbeatMs + 2);
    const wasCalm = this.#world.calmSince(member) <= watcher.runningSince;
    if (watcher.hasStarted && isNoticed && wasCalm) watcher.holdsUntil = time + this.#world.shortest(member, windowMs);
    watcher.runningSince = time;
  }

  #onView(member: number, watcher: Watcher, record: StateRecord): void {
    const { cluster } = this.#context;
    const before = watcher.view;
    const peers = record.value.split(" ").map((id) => cluster.number(id));
    watcher.view = new Set(peers.filter((peer) => peer >= 0));
    // A replicated database also reports the ages of its heartbeats, which are counted instead.
    if (cluster.isService) this.#context.judged();
    watcher.hasStarted = true;
    watcher.checkAt = 0;
    for (const peer of before) if (!watcher.view.has(peer)) this.#onSuspected(member, peer, record);
    // A hold keeps peers in the view, and adds none.
    const limit = this.#world.longest(member, this.#windowMs(member) + 2);
    for (const peer of watcher.view) if (!before.has(peer)) this.#requireAnswer(record, { member, peer, limit });
  }

  #onSuspected(member: number, peer: number, record: StateRecord): void {
    const { cluster } = this.#context;
    const did = `suspected ${cluster.id(peer)}`;
    const answeredAt = this.#evidence.lastCertain(member, peer);
    const { holdsUntil, runningSince } = this.#watchers[member] as Watcher;
    if (
      answeredAt >= 0 &&
      record.time - answeredAt < this.#world.shortest(member, cluster.of(member).electionTimeoutMs)
    )
      reportStep(this.#context, record, {
        did,
        although: `an answer had arrived at ${formatSeconds(answeredAt)}`,
        expected: "a silence of one election timeout first",
      });
    else if (record.time < holdsUntil)
      reportStep(this.#context, record, {
        did,
        although: `it was paused itself until ${formatSeconds(runningSince)}`,
        expected: "no suspicion for 1.5 election timeouts after a pause",
      });
  }

  /** The view is that of the last heartbeat, because a new one is recorded after the pings. */
  #onPing(head: RowHead): void {
    const { member, time } = head;
    const watcher = this.#watchers[member] as Watcher;
    if (time <= watcher.checkAt) return;
    const { cluster } = this.#context;
    const limit = this.#world.longest(member, this.#windowMs(member) + 2 * cluster.of(member).heartbeatMs);
    // A pause or a slow processor begins a hold.
    const heldUntil = this.#world.runningSince(member) + limit;
    if (time <= heldUntil) return;
    watcher.checkAt = Infinity;
    for (const peer of watcher.view) {
      watcher.checkAt = Math.min(watcher.checkAt, this.#evidence.lastPossible(member, peer) + limit);
      this.#requireAnswer(head, { member, peer, limit });
    }
  }

  #requireAnswer(place: RecordPlace, { member, peer, limit }: { member: number; peer: number; limit: Micros }): void {
    const answeredAt = this.#evidence.lastPossible(member, peer);
    if (answeredAt >= 0 && place.time <= answeredAt + limit) return;
    reportStep(this.#context, place, {
      did: `treated ${this.#context.cluster.id(peer)} as reachable`,
      although:
        answeredAt < 0
          ? "it had never answered in time"
          : `its last timely answer arrived at ${formatSeconds(answeredAt)}`,
      expected: "a suspicion after 1.5 election timeouts",
    });
  }

  #windowMs(member: number): number {
    return Math.ceil(1.5 * this.#context.cluster.of(member).electionTimeoutMs);
  }
}

function newWatcher(runningSince: Micros): Watcher {
  return { hasStarted: false, view: new Set(), checkAt: Infinity, runningSince, pausedAt: Infinity, holdsUntil: -1 };
}
