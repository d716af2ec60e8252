import type { Micros, PointRecord, RecordId, StateRecord, TraceRecord } from "../../../trace/record.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { ClockRates } from "../../../lab/checkers/views/clock-rates.ts";
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import { type NodeWorld, NODES } from "../../../lab/checkers/views/node-world.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";

/** A running process that has not taken back an expired lock within this time acts on it still. */
export const LOCK_GRACE: Micros = 20_000;
/** The same for a real process, which a busy machine may hold up for that long unnoticed. */
const LIVE_LOCK_GRACE: Micros = 150_000;

/** As the server of a grant: a group that keeps it by its log. */
export const GROUP = "";

/** Reason why a grant is void although its server never ended it. */
export type GrantFlaw = "forgotten" | "clock stepped";

/** A grant by the server's own record. */
export interface LockGrant {
  readonly key: string;
  readonly token: string;
  readonly fencing: string;
  readonly server: string;
  readonly record: RecordId;
  readonly time: Micros;
  /** Its grant or its last extension. */
  renewedAt: Micros;
  /** When its server released it or let it expire; `Infinity` before that. */
  endedAt: Micros;
  /** When its time is over, extensions included, at the server's rate. */
  end: Micros;
  /** Reading of the server's wall clock at the end of the grant; differs from `end` after a change of the clock. */
  endWall: Micros;
  isStanding: boolean;
  flaw: GrantFlaw | undefined;
}

/** A node's claim to hold a lock. */
export interface LockClaim {
  readonly node: string;
  readonly key: string;
  readonly token: string;
  readonly fencing: string;
  readonly record: RecordId;
  readonly since: Micros;
  /** When it last asked for the grant, if it names its TTL; else its `since`. */
  readonly askedAt: Micros;
  /** Its own deadline in true time, at the rate of its clock; `Infinity` if it names none. */
  end: Micros;
  /** Another grant that the same node still claimed when this claim was made. */
  readonly beside: LockClaim | undefined;
}

/** Locks as their servers record them, and as their holders claim them. */
export class LockView implements TraceListener {
  readonly triggers = [
    "point:lock.grant",
    "point:lock.extend",
    "point:lock.release",
    "point:lock.expire",
    "point:lock.forget",
    "point:lock.apply",
    "state:lock>*",
    "state:process",
    "state:clock",
  ];
  readonly rates = new ClockRates();
  readonly #world: NodeWorld;
  /** The last grant of each key. */
  readonly #last = new Map<string, LockGrant>();
  /** The last grant of each key by each server: a lock may be kept by several that know nothing of each other. */
  readonly #byServer = new Map<string, Map<string, LockGrant>>();
  readonly #byToken = new Map<string, Map<string, LockGrant>>();
  /** By key and holder; see {@link holderOf}. */
  readonly #claims = new Map<string, Map<string, LockClaim>>();
  readonly #waiting = new Map<string, Map<string, string>>();
  /** Last entry of a group's log that some copy applied. */
  #applied = 0;
  readonly #grace: Micros;

  constructor(world: NodeWorld, { isLive = false } = {}) {
    this.#world = world;
    this.#grace = isLive ? LIVE_LOCK_GRACE : LOCK_GRACE;
  }

  /** The last grant of a key, standing or not. */
  grant(key: string): LockGrant | undefined {
    return this.#last.get(key);
  }
  /** The last grant of a key by each server that ever granted it. */
  grants(key: string): LockGrant[] {
    return [...(this.#byServer.get(key)?.values() ?? [])];
  }
  /** The grants of a key to a token, of each server that gave it one. */
  grantsTo(key: string, token: string): LockGrant[] {
    return [...(this.#byToken.get(`${key} ${token}`)?.values() ?? [])];
  }
  /** The grant of a key to a token by this server. */
  grantBy(server: string, key: string, token: string): LockGrant | undefined {
    return this.#byToken.get(`${key} ${token}`)?.get(server);
  }
  /** When the server ends a grant, unless its clock is stepped; `Infinity` while that is frozen. */
  overAt({ server, endWall, end }: LockGrant, now: Micros): Micros {
    return server === GROUP ? end : this.rates.whenWall(server, endWall, now);
  }
  /** The claim of a node; of its latest lock client, if several have one. */
  claim(key: string, node: string): LockClaim | undefined {
    return this.claims(key).findLast((claim) => claim.node === node);
  }
  /** The claim that a state `lock>KEY` has made. */
  claimOf(record: StateRecord): LockClaim | undefined {
    return this.#claims.get(record.key.slice("lock>".length))?.get(holderOf(record));
  }
  /** Keys that have been claimed. */
  claimed(): string[] {
    return [...this.#claims.keys()];
  }
  /** Claims of a key that have not been taken back, over or not. */
  claims(key: string): LockClaim[] {
    return [...(this.#claims.get(key)?.values() ?? [])];
  }
  /** Nodes that wait for a key, in the order in which they began. */
  waiting(key: string): string[] {
    return [...(this.#waiting.get(key)?.values() ?? [])];
  }
  /** Keys with waiting clients. */
  waitedFor(): string[] {
    return [...this.#waiting.keys()];
  }
  /** Keys with a grant. */
  keys(): string[] {
    return [...this.#last.keys()];
  }

  /**
   * When a claim ends or ended, as far as is known at `now`: a paused holder cannot say that its time is over; one that runs past it
   * without saying so acts on it still (`Infinity`).
   */
  until(claim: LockClaim, now: Micros): Micros {
    if (now < claim.end) return claim.end;
    const silentSince = Math.max(claim.end, this.#world.runningSince(claim.node));
    return silentSince + this.#grace < now ? Infinity : claim.end;
  }

  on(record: TraceRecord): void {
    if (record.kind === "point") this.#onPoint(record);
    else if (record.kind === "state") {
      if (record.key.startsWith("lock>")) this.#onClaim(record);
      else if (record.origin === "world" && record.key === "clock") this.#onClock(record);
      else if (record.origin === "world" && record.key === "process" && record.value === "down")
        this.#onDown(record.node);
    }
  }

  #onPoint(record: PointRecord): void {
    if (record.name === "lock.apply") {
      this.#onApply(record);
      return;
    }
    const key = textOf(record.fields["key"]);
    const ttl = intOf(record.fields["ttlMs"]) * 1_000;
    if (record.name === "lock.grant") {
      this.#grant(record, key, record.node);
      return;
    }
    if (record.name === "lock.forget") {
      this.#onForget(record, key);
      return;
    }
    const grant = this.#byServer.get(key)?.get(record.node);
    if (grant === undefined) return;
    if (record.name !== "lock.extend") {
      grant.isStanding = false;
      grant.endedAt = record.time;
    } else {
      this.#lasts(grant, record.time, ttl);
      // An extension proves that the grant lasted, and that no other node had the lock.
      if (!grant.isStanding) return;
      grant.flaw = undefined;
      grant.renewedAt = record.time;
    }
  }

  #grant(record: PointRecord, key: string, server: string): void {
    const grant: LockGrant = {
      key,
      token: textOf(record.fields["token"]),
      fencing: textOf(record.fields["fencing"]),
      server,
      record: record.id,
      time: record.time,
      renewedAt: record.time,
      endedAt: Infinity,
      end: 0,
      endWall: 0,
      isStanding: true,
      flaw: undefined,
    };
    this.#lasts(grant, record.time, intOf(record.fields["ttlMs"]) * 1_000);
    this.#keep(grant);
    put(this.#byToken, `${key} ${grant.token}`, new Map<string, LockGrant>()).set(server, grant);
  }

  #keep(grant: LockGrant): void {
    this.#last.set(grant.key, grant);
    put(this.#byServer, grant.key, new Map<string, LockGrant>()).set(grant.server, grant);
  }

  /** From `now` on it lasts for so much of the server's time. */
  #lasts(grant: LockGrant, now: Micros, own: Micros): void {
    grant.end = now + this.rates.trueTime(grant.server, own);
    grant.endWall = this.rates.wall(grant.server, now) + own;
  }

  /** An entry of a group's log: what the first copy says that applies it. No node alone keeps such a lock, and none can forget it. */
  #onApply(record: PointRecord): void {
    const index = intOf(record.fields["index"]);
    if (index <= this.#applied) return;
    this.#applied = index;
    const key = textOf(record.fields["key"]);
    const what = textOf(record.fields["what"]);
    const grant = this.#last.get(key);
    if (what === "grant") this.#grant(record, key, GROUP);
    else if (what === "release" && grant !== undefined) grant.isStanding = false;
  }

  /** A server lost its last writes: a grant of them, the extension of a grant, or its end, so that it stands again. */
  #onForget(record: PointRecord, key: string): void {
    const grant = this.grantBy(record.node, key, textOf(record.fields["token"]));
    if (grant === undefined) return;
    grant.flaw = "forgotten";
    grant.endedAt = Infinity;
    grant.isStanding = textOf(record.fields["what"]) !== "grant";
    if (!grant.isStanding) return;
    this.#lasts(grant, record.time, intOf(record.fields["leftMs"]) * 1_000);
    this.#keep(grant);
  }

  #onClaim(record: StateRecord): void {
    const key = record.key.slice("lock>".length);
    const holder = holderOf(record);
    const old = this.claimOf(record);
    this.#waiting.get(key)?.delete(holder);
    if (record.value === "held") {
      const { node, time, fields } = record;
      const token = textOf(fields["token"]);
      // `leftMs` is rounded up by at most one ms (the clock reads rounded down).
      const leftMs = "leftMs" in fields ? Math.max(0, intOf(fields["leftMs"]) - 1) : Infinity;
      const since = old?.token === token ? old.since : time;
      const usedMs = intOf(fields["ttlMs"]) - leftMs;
      const claim: LockClaim = {
        node,
        key,
        token,
        fencing: String(fields["fencing"] ?? ""),
        record: record.id,
        since,
        askedAt: usedMs < 0 ? since : time - usedMs * 1_000,
        end: time + this.rates.trueTime(node, leftMs * 1_000),
        beside: old?.token === token ? undefined : old,
      };
      put(this.#claims, key, new Map<string, LockClaim>()).set(holder, claim);
      return;
    }
    this.#claims.get(key)?.delete(holder);
    if (record.value === "waiting") put(this.#waiting, key, new Map<string, string>()).set(holder, record.node);
  }

  #onDown(node: string): void {
    for (const claims of this.#claims.values())
      for (const [holder, claim] of claims) if (claim.node === node) claims.delete(holder);
    for (const waiting of this.#waiting.values())
      for (const [holder, waiter] of waiting) if (waiter === node) waiting.delete(holder);
    for (const grant of this.#of(node)) {
      if (!grant.isStanding) continue;
      grant.isStanding = false;
      grant.flaw = "forgotten";
    }
  }

  /** The last grant of each key by this server. */
  #of(server: string): LockGrant[] {
    return [...this.#byServer.values()].flatMap((grants) => grants.get(server) ?? []);
  }

  #onClock(record: StateRecord): void {
    const { node, time } = record;
    const grants = this.#of(node);
    const running: { end: Micros }[] = [...grants];
    for (const claims of this.#claims.values())
      for (const claim of claims.values()) if (claim.node === node && claim.end < Infinity) running.push(claim);
    const left = running.map(({ end }) => this.rates.ownTime(node, Math.max(0, end - time)));
    const isStepped = this.rates.change(record);
    running.forEach((one, i) => {
      if (one.end > time) one.end = time + this.rates.trueTime(node, left[i] as number);
    });
    if (!isStepped) return;
    for (const grant of grants) if (grant.isStanding) grant.flaw = "clock stepped";
  }
}

/** Names one lock client: a process may have several, each with states of its own. */
function holderOf({ node, fields }: StateRecord): string {
  return `${node} ${intOf(fields["client"])}`;
}

function put<K, V>(map: Map<K, V>, key: K, fresh: V): V {
  const old = map.get(key);
  if (old !== undefined) return old;
  map.set(key, fresh);
  return fresh;
}

export const LOCKS = defineView((views) => new LockView(views.of(NODES), views.run));

/** Records of a lock's server or holder. */
export const LOCK_RECORDS = ["point:lock.*", "state:lock>*"];
