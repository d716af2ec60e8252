import { declaresComponent } from "../../../../lab/checkers/facts.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import type { NodeFacts, RunFacts } from "../../../../lab/checkers/facts.ts";
import { textOf, configEntry } from "../../../../lab/checkers/views/fields.ts";
import { OFD_HEALTH_TRIGGERS, OfdHealth } from "../views/ofd-health.ts";
import { NODES } from "../../../../lab/checkers/views/node-world.ts";
import { BREAKER_RECORDS } from "../../circuit-breaker/breaker-view.ts";
import { RECEIPT_RECORDS } from "../views/receipt-view.ts";
import { SyncRounds } from "../steps/sync-rounds.ts";

/** Work, elections and retries of messages. */
const BASE: Micros = 15_000_000;
const PER_RECEIPT: Micros = 50_000;
/** The longest pause of a worker after failures. */
const BACKOFF: Micros = 60_000_000;

/** A receipt that some running copy holds and no copy has as final. */
interface Waiting {
  /** Nodes whose copies contain it. */
  readonly nodes: Set<string>;
  status: string;
  claim: string;
  since: Micros;
  record: number;
}

/**
 * A round includes the receipts that wait at its beginning; the next round begins once all are final. Changes of
 * processes, links, clocks or faults restart it. It is judged only while every running adapter reaches its Redis, a
 * well OFD and the other adapters, and a shared buffer has a running majority.
 *
 * The bound adds up all configured delays: a dead holder's lock and a call under way. If a breaker is not closed or a
 * worker not idle, it also includes one recovery or the longest pause after failures.
 */
export const receiptsDrain = defineChecker("receipts-drain", {
  invariant: "I46",
  unexercised: "no receipt waited while all was well",
  title: "Pending receipts are sent",
  headline: "Receipts were not sent as they should be",
  rule: "Once the OFD, Redis, the network and the quorum have recovered, every waiting receipt is synced or abandoned.",
  details: [
    "Only lock timeouts, open breakers and pauses between retries may delay that.",
    "Each sync releases its lock, and the next one follows after its pause.",
  ],
  takesBound: true,
  needs: RECEIPT_RECORDS,
  triggers: [
    "point:receipt.status",
    "point:receipt.recover",
    "state:sync",
    "state:breaker>ofd",
    "state:clock",
    ...OFD_HEALTH_TRIGGERS,
  ],
  premises,
  create: (context) => new ReceiptsDrain(context),
});

function premises({ nodes, network }: RunFacts): string | undefined {
  if (!nodes.some((node) => declaresComponent(node, "receipts"))) return "no program declares the component receipts";
  if (network === undefined || network.lossPpm <= 20_000) return undefined;
  return `the network loses ${network.lossPpm / 10_000} % of all messages by itself; bounds are stated for up to 2 %`;
}

class ReceiptsDrain implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #nodes;
  readonly #health: OfdHealth;
  readonly #adapters: readonly NodeFacts[];
  readonly #redis: readonly string[];
  readonly #deadline;
  readonly #waiting = new Map<string, Waiting>();
  readonly #final = new Set<string>();
  /** Last value of the states that may explain a delay of the first sync, by node and key. */
  readonly #states = new Map<string, string>();
  readonly #offsets = new Map<string, number>();
  /**
   * Total backward steps of a Redis server's clock. It may keep a lock that much longer, and for ever if it is frozen.
   */
  #setBack: Micros = 0;
  readonly #frozen = new Set<string>();
  /** Receipts of the present round, and how many there were. */
  #round: Set<string> | undefined;
  #roundSize = 0;
  #roundSince: Micros = 0;
  #isWhole = false;

  constructor(context: CheckerContext) {
    this.#context = context;
    context.views.addStep(new SyncRounds(context));
    this.#nodes = context.views.of(NODES);
    this.#health = new OfdHealth(context);
    this.#adapters = context.run.nodes.filter((node) => declaresComponent(node, "receipts"));
    this.#redis = context.run.nodes.filter((node) => declaresComponent(node, "lock-server")).map(({ id }) => id);
    this.#deadline = context.views
      .timetable({ triggers: [...RECEIPT_RECORDS, ...BREAKER_RECORDS] })
      .create((due) => this.#onDue(due));
    context.awaits(this.#deadline, "the buffered receipts to be sent");
  }

  on(record: TraceRecord): void {
    this.#health.on(record);
    if (record.kind === "point") this.#onReceipt(record);
    else if (record.kind === "state" && record.origin === "program" && record.key !== "ofd")
      this.#states.set(`${record.node} ${record.key}`, record.value);
    else this.#onWorld(record);
  }

  #onReceipt(record: PointRecord): void {
    const { fields, node, time } = record;
    const id = textOf(fields["id"]);
    const status = textOf(fields[record.name === "receipt.status" ? "to" : "status"]);
    if (status === "synced" || status === "failed") {
      this.#final.add(id);
      this.#waiting.delete(id);
      if (this.#round?.delete(id) === true && this.#round.size === 0) this.#drained(time);
    } else if (!this.#final.has(id)) {
      const old = this.#waiting.get(id);
      const claim = textOf(fields["claim"]);
      const isSame = old?.status === status && old.claim === claim;
      const nodes = (old?.nodes ?? new Set<string>()).add(node);
      const since = isSame ? old.since : time;
      this.#waiting.set(id, { nodes, status, claim, since, record: record.id });
      if (this.#isWhole && this.#round === undefined) this.#beginRound(time);
    }
  }

  /** After this time, a clock alone may have delayed the waiting receipts, so their outcome is unknown. */
  end(endTime: Micros): void {
    const held = this.#heldUp;
    if (this.#waitingForTimers().length === 0 || held === 0) return;
    if (this.#roundSince + this.#limit(this.#roundSize, 0) >= endTime) return;
    this.#context.premiseBroken(
      `not everything was sent by the end of the run (${this.#waiting.size} still waiting), for the clock of a Redis server ${held === Infinity ? "stands still" : `was set back by ${formatSeconds(held)}`}, and so much longer it may keep a lock`,
    );
  }

  #drained(time: Micros): void {
    this.#context.judged(this.#roundSize);
    this.#beginRound(time);
  }

  /** Something of the world changed, or an OFD its mode. */
  #onWorld(record: TraceRecord): void {
    if (record.kind === "state" && record.key === "clock") this.#onClock(record);
    if (record.kind === "state" && record.key === "process" && record.value === "down") this.#forget(record.node);
    this.#isWhole = this.#adapters.some(({ id }) => this.#nodes.isRunning(id)) && this.#isWell();
    if (this.#isWhole) this.#beginRound(record.time);
    else this.#endRound();
  }

  #onClock(record: StateRecord): void {
    const offset = Number(record.fields["offsetUs"] ?? 0);
    const back = (this.#offsets.get(record.node) ?? 0) - offset;
    this.#offsets.set(record.node, offset);
    if (!this.#redis.includes(record.node)) return;
    this.#setBack = Math.max(this.#setBack, back);
    if (record.fields["frozen"] === true) this.#frozen.add(record.node);
    else this.#frozen.delete(record.node);
  }

  /** By how much longer than its time a lock may be kept. */
  get #heldUp(): Micros {
    return this.#frozen.size > 0 ? Infinity : this.#setBack;
  }

  #forget(node: string): void {
    for (const [id, { nodes }] of this.#waiting) {
      nodes.delete(node);
      if (nodes.size === 0) this.#waiting.delete(id);
    }
    for (const key of [...this.#states.keys()]) if (key.startsWith(`${node} `)) this.#states.delete(key);
  }

  #isWell(): boolean {
    const running = this.#running();
    const replicated = this.#adapters.filter(isReplicated);
    const present = replicated.filter(({ id }) => this.#nodes.isRunning(id));
    if (replicated.length > 0 && present.length * 2 <= replicated.length) return false;
    return running.every(
      (a) =>
        this.#health.isWellFor(a.id) &&
        this.#redisOf(a).every((redis) => this.#nodes.isRunning(redis) && this.#nodes.isLinked(a.id, redis)) &&
        running.every((b) => a === b || this.#nodes.isLinked(a.id, b.id)),
    );
  }

  #running(): readonly NodeFacts[] {
    return this.#adapters.filter(({ id }) => this.#nodes.isRunning(id));
  }

  #redisOf({ config }: NodeFacts): readonly string[] {
    const named = configEntry(config, "redis");
    return typeof named === "string" ? [named] : this.#redis;
  }

  #beginRound(now: Micros): void {
    this.#endRound();
    const ids = [...this.#waiting.keys()];
    if (ids.length === 0) return;
    this.#round = new Set(ids);
    this.#roundSize = ids.length;
    this.#roundSince = now;
    // A worker that is only asked by hand owes nothing at any time.
    if (this.#waitingForTimers().length > 0) this.#deadline.arm(now + this.#limit(ids.length));
  }

  #endRound(): void {
    this.#round = undefined;
    this.#deadline.cancel();
  }

  /** Receipts of the round that a worker which syncs by itself must have sent by now. */
  #waitingForTimers(): readonly string[] {
    const timed = this.#running().filter((one) => msOf(one, "syncIntervalMs") > 0);
    const isShared = timed.some(isReplicated);
    const isTimed = (node: string): boolean => isShared || timed.some(({ id }) => id === node);
    return [...(this.#round ?? [])].filter((id) => [...(this.#waiting.get(id)?.nodes ?? [])].some(isTimed));
  }

  #limit(count: number, heldUp = this.#heldUp): Micros {
    const running = this.#running();
    const longest = (key: string): Micros => 1_000 * Math.max(...running.map((one) => msOf(one, key)), 0);
    const call = longest("callTimeoutMs");
    const isHeldUp = running.some(
      ({ id }) => !this.#says(id, "sync", "idle") || !this.#says(id, "breaker>ofd", "closed"),
    );
    const pause = isHeldUp ? Math.max(longest("recoveryTimeoutMs") + call, BACKOFF) : 0;
    const lock = longest("lockTtlMs") + heldUp;
    return this.#context.bound(
      BASE + lock + call + longest("syncIntervalMs") + pause + count * (PER_RECEIPT + this.#health.delay),
    );
  }

  #says(node: string, key: string, value: string): boolean {
    return (this.#states.get(`${node} ${key}`) ?? value) === value;
  }

  #onDue(due: Micros): void {
    const late = this.#waitingForTimers();
    const [id] = late;
    const one = this.#waiting.get(id ?? "");
    if (id === undefined || one === undefined) return;
    const claim = one.status === "syncing" ? ` under claim ${one.claim}` : "";
    this.#context.judged();
    this.#context.violated({
      record: one.record,
      time: due,
      nodes: [...one.nodes],
      message: `Receipt "${id}" is still ${one.status}${claim} at ${formatSeconds(due)}, ${one.status} since ${formatSeconds(one.since)}, though OFD, Redis and links have been well since ${formatSeconds(this.#roundSince)}`,
      expected: `synced or failed within ${formatSeconds(due - this.#roundSince)}`,
      observed: `${late.length} of ${this.#roundSize} still wait`,
    });
  }
}

function isReplicated({ config }: NodeFacts): boolean {
  return configEntry(config, "buffer") === "replicated";
}

function msOf({ config }: NodeFacts, key: string): number {
  return Number(configEntry(config, key));
}
