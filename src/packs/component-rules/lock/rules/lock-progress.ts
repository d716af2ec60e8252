import type { Micros, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import { declaresComponent, type NodeFacts, type RunFacts } from "../../../../lab/checkers/facts.ts";
import type { Deadline } from "../../../../lab/checkers/views/deadlines.ts";
import { LOCK_CLIENTS } from "../lock-clients.ts";
import { QUIET_LINKS } from "../quiet-links.ts";
import { GROUP, type LockGrant, type LockView, LOCKS, LOCK_RECORDS } from "../lock-view.ts";
import { configEntry, intOf } from "../../../../lab/checkers/views/fields.ts";
import { NODES } from "../../../../lab/checkers/views/node-world.ts";

/** Maximum time for which an expired grant may block others, and for which a free lock may keep a waiter. */
const DELTA: Micros = 5_000_000;
/** Redis gives its uptime in whole seconds. */
const UPTIME_STEP: Micros = 1_000_000;

/** Service of a client that waits for a key. */
interface Service {
  readonly deadline: Deadline;
  isDue: boolean;
}

interface Waiter {
  readonly node: string;
  /** None if they are not known. */
  readonly servers: readonly string[];
  /** From when on nothing keeps it from the lock; `Infinity` while something does. */
  readonly from: Micros;
}

/**
 * Time counts while the server runs at its clock's normal rate. For a waiter, it must also run, be linked to the server
 * both ways, and suffer no fault on bounds of time. Any new holder satisfies all waiters. If several independent
 * servers keep a lock, a waiter must receive it once none of them holds it and all are reachable.
 *
 * A server ends a grant by its wall clock. A clock that was set back or is frozen rightly keeps it longer. A grant that
 * lasts until the end of the run proves nothing.
 */
export const lockProgress = defineChecker("lock-progress", {
  invariant: "I48",
  unexercised: "no lock used",
  title: "A dead holder's lock comes free",
  headline: "A lock stayed out of reach for too long",
  rule: "A lock that is not extended becomes free at most 5 s after its TTL.",
  details: [
    "A running node that waits for a free lock gets it within 5 s. A server that has restarted may first wait for one TTL.",
  ],
  takesBound: true,
  needs: LOCK_RECORDS,
  triggers: [
    "point:lock.grant",
    "point:lock.extend",
    "point:lock.release",
    "point:lock.expire",
    "point:lock.forget",
    "state:lock>*",
    "state:process",
    "state:clock",
    "state:link>*",
    "fault",
  ],
  premises: lossPrecondition,
  create: (context) => new LockProgress(context),
});

function lossPrecondition({ network }: RunFacts): string | undefined {
  if (network === undefined || network.lossPpm <= 20_000) return undefined;
  return `the network loses ${network.lossPpm / 10_000} % of all messages by itself; bounds are stated for up to 2 %`;
}

class LockProgress implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #locks: LockView;
  readonly #nodes;
  /** Requested at once, so that it receives every record. */
  readonly #deadlines;
  readonly #limit: Micros;
  /** By server and key: a grant ends. */
  readonly #ends = new Map<string, Deadline>();
  readonly #services = new Map<string, Service>();
  readonly #clients;
  readonly #links;
  /** The servers that record their grants. */
  readonly #recording: readonly string[];
  /** By key, where no server records the grants: the longest TTL, and when the last one may end at its server. */
  readonly #unrecorded = new Map<string, { ttl: Micros; end: Micros }>();
  /** Nodes that keep a buffer together, and in it the epochs of lock servers: a server that is new to them grants nothing without them. */
  readonly #group: readonly string[];
  /** The latest start of each node whose process has been down; `Infinity` while it is. */
  readonly #restarts = new Map<string, Micros>();

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#locks = context.views.of(LOCKS);
    this.#nodes = context.views.of(NODES);
    this.#deadlines = context.views.timetable({ triggers: LOCK_RECORDS });
    this.#limit = context.bound(DELTA);
    this.#clients = context.views.of(LOCK_CLIENTS);
    this.#links = context.views.of(QUIET_LINKS);
    this.#recording = context.run.nodes.filter((node) => declaresComponent(node, "lock-server")).map(({ id }) => id);
    const isReplicated = ({ config }: NodeFacts): boolean => configEntry(config, "buffer") === "replicated";
    this.#group = context.run.nodes.filter(isReplicated).map((node) => node.id);
  }

  on(record: TraceRecord): void {
    // A member that starts may wait 3 s for its clock before it joins its group, so the waiters' time begins again.
    if (record.kind === "state" && record.key === "process" && this.#group.includes(record.node))
      for (const service of this.#services.values()) service.isDue = false;
    if (record.kind === "state" && record.origin === "world" && record.key === "process") this.#onProcess(record);
    if (record.kind === "state" && record.value === "held") this.#onClaim(record);
    for (const key of new Set([...this.#locks.keys(), ...this.#locks.waitedFor()])) {
      for (const grant of this.#locks.grants(key)) this.#watchEnd(grant, record.time);
      this.#watchService(key, record.time);
    }
    if (record.kind === "point" && record.name !== "lock.extend") this.#context.judged();
  }

  end(endTime: Micros): void {
    const grants = this.#locks.keys().flatMap((key) => this.#locks.grants(key));
    for (const grant of grants) {
      const { server, key, end, flaw } = grant;
      if (!grant.isStanding || flaw !== "clock stepped" || end + this.#limit >= endTime) continue;
      this.#context.premiseBroken(
        `${server} still keeps the lock "${key}" at the end of the run, granted at ${formatSeconds(grant.time)} and over at ${formatSeconds(end)}, for its clock was set anew`,
      );
    }
  }

  #onProcess({ node, value, time }: StateRecord): void {
    if (value === "down") this.#restarts.set(node, Infinity);
    else if (this.#restarts.get(node) === Infinity) this.#restarts.set(node, time);
  }

  #onClaim(record: StateRecord): void {
    const key = record.key.slice("lock>".length);
    if (!this.#isByWord(key)) return;
    const ttl = Math.max(this.#unrecorded.get(key)?.ttl ?? 0, 1_000 * intOf(record.fields["ttlMs"]));
    if (ttl > 0) this.#unrecorded.set(key, { ttl, end: record.time + ttl });
    if (this.#services.get(key)?.isDue === true) this.#context.judged();
  }

  /** True if no server that records its grants keeps this lock: it is in a real Redis, or in a Raft group. */
  #isByWord(key: string): boolean {
    return this.#locks.grants(key).every(({ server }) => server === GROUP);
  }

  #watchEnd(grant: LockGrant, now: Micros): void {
    const { server, key, isStanding, end, flaw } = grant;
    const name = `${server} ${key}`;
    const serving = this.#nodes.runningSince(server);
    if (!isStanding || serving === Infinity || flaw === "forgotten") {
      this.#ends.get(name)?.cancel();
      return;
    }
    let deadline = this.#ends.get(name);
    if (deadline === undefined) {
      deadline = this.#deadlines.create((due) => this.#unending(server, key, due));
      this.#ends.set(name, deadline);
    }
    // After a forward step of the clock, the next request ends the grant at once.
    deadline.arm(Math.max(end, this.#locks.overAt(grant, now), serving) + this.#limit);
  }

  #watchService(key: string, now: Micros): void {
    let service = this.#services.get(key);
    if (service === undefined) {
      const deadline = this.#deadlines.create((due) => this.#unserved(key, due));
      this.#context.awaits(deadline, `the free lock "${key}" to be granted`);
      this.#services.set(key, (service = { deadline, isDue: false }));
    }
    const from = this.#findWaiter(key)?.from ?? Infinity;
    if (from === Infinity) {
      service.isDue = false;
      service.deadline.cancel();
    } else if (!service.isDue || from + this.#limit > service.deadline.due) {
      service.isDue = true;
      service.deadline.arm(Math.max(now, from) + this.#limit);
    }
  }

  /** The waiting client that could receive the free lock first, and from when on. */
  #findWaiter(key: string): Waiter | undefined {
    const waiters = this.#locks
      .waiting(key)
      .filter((node) => this.#nodes.isRunning(node) && this.#reachesGroup(node))
      .map((node) => this.#describeWaiter(key, node));
    return waiters.sort((a, b) => (a.from === b.from ? 0 : a.from - b.from))[0];
  }

  #describeWaiter(key: string, node: string): Waiter {
    const isDeclared = this.#clients.isDeclared(node);
    const servers = this.#serversOf(key, node);
    const isCalm = servers.length === 0 ? this.#nodes.isCalm : this.#nodes.isCalmAt([node, ...servers, ...this.#group]);
    if (!isCalm) return { node, servers, from: Infinity };
    // The connections of a user's program need time to recover.
    const quiet =
      servers.length === 0
        ? this.#links.allSince
        : Math.max(...servers.map((server) => this.#links.since(node, server)));
    if (servers.length > 0 && servers.every((server) => this.#recording.includes(server) || !this.#isByWord(key))) {
      const isFree = this.#locks.grants(key).every(({ isStanding }) => !isStanding);
      const isServed = (server: string): boolean =>
        this.#nodes.runningSince(server) !== Infinity && this.#nodes.isLinked(node, server);
      // A server with a prefix before its keys records them under other names.
      const from = isDeclared ? 0 : Math.max(quiet, this.#findUnrecordedEnd(key, quiet));
      const waits = servers.map((server) => this.#findEndOfWait(key, server));
      return { node, servers, from: isFree && servers.every(isServed) ? Math.max(from, ...waits) : Infinity };
    }
    const isKnown = this.#unrecorded.has(key) && this.#clients.has(node);
    return { node, servers, from: isKnown ? this.#findUnrecordedEnd(key, quiet) : Infinity };
  }

  /** A server that has restarted may have lost a grant, and so grants nothing for one TTL of its clock. Only a grant shows that TTL. */
  #findEndOfWait(key: string, server: string): Micros {
    const start = this.#restarts.get(server);
    if (start === undefined) return 0;
    const last = this.#locks.grants(key).find((grant) => grant.server === server);
    if (last === undefined) return Infinity;
    if (last.time >= start) return 0;
    return this.#hasWrongClock ? Infinity : start + (last.end - last.renewedAt) + UPTIME_STEP;
  }

  get #hasWrongClock(): boolean {
    return this.#context.run.faults.some(({ family }) => family === "clocks");
  }

  /** When a lock is free for certain, by the word of its holders. A grant whose answer was lost may last for one more TTL. */
  #findUnrecordedEnd(key: string, quiet: Micros): Micros {
    const known = this.#isByWord(key) ? this.#unrecorded.get(key) : undefined;
    if (known === undefined) return 0;
    return this.#hasWrongClock ? Infinity : Math.max(known.end, quiet + known.ttl);
  }

  /** Servers that keep the lock: every server that ever granted it, or else those that the client names. */
  #serversOf(key: string, node: string): readonly string[] {
    const grants = this.#locks.grants(key);
    if (grants.length > 0) return grants.flatMap(({ server }) => (server === GROUP ? [] : server));
    const named = this.#clients.findNamedServers(node);
    return named.length === 0 && this.#clients.isDeclared(node) ? this.#recording.slice(0, 1) : named;
  }

  #reachesGroup(node: string): boolean {
    if (!this.#group.includes(node)) return true;
    const near = this.#group.filter(
      (one) => one === node || (this.#nodes.isRunning(one) && this.#nodes.isLinked(node, one)),
    );
    return near.length * 2 > this.#group.length;
  }

  #unending(server: string, key: string, due: Micros): void {
    const grant = this.#locks.grants(key).find((one) => one.server === server);
    if (grant === undefined) return;
    this.#context.judged();
    this.#context.violated({
      record: grant.record,
      time: due,
      nodes: [grant.server],
      message: `${grant.server} still keeps the lock "${grant.key}" at ${formatSeconds(due)}, granted at ${formatSeconds(grant.time)} and over at ${formatSeconds(grant.end)}`,
      expected: `grantable within ${formatSeconds(this.#limit)} of its end`,
      observed: `kept for ${formatSeconds(due - grant.end)} more`,
      facts: { key: grant.key, token: grant.token },
    });
  }

  #unserved(key: string, due: Micros): void {
    const { node: waiter = "", servers = [] } = this.#findWaiter(key) ?? {};
    const since = formatSeconds(due - this.#limit);
    this.#context.judged();
    this.#context.violated({
      record: this.#locks.grant(key)?.record ?? -1,
      time: due,
      nodes: [waiter],
      message: `${waiter} waits for the lock "${key}" at ${formatSeconds(due)}, although it is free and ${servers.join(", ") || "every node"} within reach since ${since}`,
      expected: `a grant within ${formatSeconds(this.#limit)}`,
      observed: `none for ${formatSeconds(this.#limit)}`,
      facts: { key },
    });
  }
}
