import { declaresComponent } from "../../../../lab/checkers/facts.ts";
import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import type { Deadline } from "../../../../lab/checkers/views/deadlines.ts";
import { configEntry, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import { ClockRates } from "../../../../lab/checkers/views/clock-rates.ts";
import { NODES } from "../../../../lab/checkers/views/node-world.ts";
import { SUSPENSIONS } from "../../../../lab/checkers/views/suspensions.ts";
import type { Micros, PointRecord, RecordId, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";

/** The pause after failed syncs is half of 2^failures seconds to all of it, and one minute at most. */
const BACKOFF_MS_MAX = 60_000;
/** Clocks that show whole milliseconds, and work at one instant. */
const SLACK: Micros = 20_000;

/** The pause after a sync by timer, in milliseconds of the till's clock. */
interface Pause {
  readonly record: RecordId;
  readonly time: Micros;
  readonly result: string;
  readonly minMs: number;
  readonly maxMs: number;
}

/** One life of a till. */
interface Life {
  failedSyncs: number;
  pause: Pause | undefined;
  syncs: number;
  /** The record with which the oldest sync under way may have begun. */
  syncingSince: RecordId;
  holdsLock: boolean;
  /** Receipts of its copy that are not final there, with their first record. */
  readonly waiting: Map<string, RecordId>;
}

interface Till {
  readonly intervalMs: number;
  /** The longest time for which its breaker refuses calls. */
  readonly refusalMs: number;
  readonly deadline: Deadline;
  life: Life;
}

/**
 * The time limit for draining a buffer must allow for a pause of one minute, and few runs last that long. This judges each sync instead. It
 * leaves neither a lock nor an untried receipt behind, and the next one comes neither too early nor too late.
 */
export class SyncRounds implements TraceListener {
  readonly triggers = [
    "point:sync.trigger",
    "point:sync.done",
    "point:receipt.status",
    "point:receipt.recover",
    "state:lock>*",
    "state:process",
    "state:clock",
  ];
  readonly #context: CheckerContext;
  readonly #suspensions;
  readonly #nodes;
  readonly #rates = new ClockRates();
  readonly #tills = new Map<string, Till>();
  /** Receipts that any copy has synced or given up. */
  readonly #final = new Set<string>();

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#suspensions = context.views.of(SUSPENSIONS);
    this.#nodes = context.views.of(NODES);
    const timetable = context.views.timetable({ triggers: ["point:sync.trigger", "point:hlc.bound"] });
    for (const { id, config } of context.run.nodes.filter((node) => declaresComponent(node, "receipts"))) {
      const msOf = (key: string): number => Number(configEntry(config, key));
      this.#tills.set(id, {
        intervalMs: msOf("syncIntervalMs"),
        refusalMs: Math.max(msOf("recoveryTimeoutMs"), msOf("callTimeoutMs")),
        deadline: timetable.create((due) => this.#onDue(id, due)),
        life: newLife(),
      });
    }
  }

  on(record: TraceRecord): void {
    const till = this.#tills.get(record.node);
    if (till === undefined) return;
    if (record.kind === "state") this.#onState(till, record);
    else if (record.kind !== "point") return;
    else if (record.name === "sync.trigger") this.#onTrigger(till, record);
    else if (record.name === "sync.done") this.#onDone(till, record);
    else this.#onReceipt(till.life, record);
  }

  #onState(till: Till, record: StateRecord): void {
    if (record.key === "clock") this.#rates.change(record);
    else if (record.key !== "process") till.life.holdsLock = record.value === "held";
    else if (record.value === "down") till.life = newLife();
    this.#arm(record.node, till);
  }

  #onReceipt({ waiting }: Life, { id: record, fields }: PointRecord): void {
    const id = textOf(fields["id"]);
    const status = textOf(fields["to"] ?? fields["status"]);
    if (status === "synced" || status === "failed") {
      this.#final.add(id);
      waiting.delete(id);
    } else if (!waiting.has(id)) waiting.set(id, record);
  }

  #onTrigger({ life, deadline }: Till, record: PointRecord): void {
    if (life.syncs++ === 0) life.syncingSince = record.id;
    const { pause } = life;
    if (record.fields["by"] !== "timer" || pause === undefined) return;
    life.pause = undefined;
    deadline.cancel();
    if (record.time - pause.time >= toTrueTime(pause.minMs, this.#rates.fastest(record.node, pause.time)) - SLACK)
      return;
    reportStep(this.#context, record, {
      did: "began a sync",
      although: describe(pause),
      expected: `a pause of at least ${pause.minMs} ms`,
    });
  }

  #onDone(till: Till, record: PointRecord): void {
    const { life } = till;
    const result = textOf(record.fields["result"]);
    life.syncs--;
    if (result === "failed") life.failedSyncs++;
    else if (result === "drained") life.failedSyncs = 0;
    if (record.fields["by"] === "timer") {
      life.pause = { record: record.id, time: record.time, result, ...findLimits(till, result) };
      this.#arm(record.node, till);
    }
    const although = this.#findRest(life, result);
    if (although === undefined) return;
    const did = `ended a sync as "${result}"`;
    reportStep(this.#context, record, { did, although, expected: "a sync that leaves nothing behind" });
  }

  #findRest({ syncs, holdsLock, waiting, syncingSince }: Life, result: string): string | undefined {
    if (syncs === 0 && holdsLock) return "it still held the lock";
    if (result !== "drained") return undefined;
    for (const [id, since] of waiting)
      if (since < syncingSince && !this.#final.has(id)) return `receipt "${id}" had waited since before its start`;
    return undefined;
  }

  #arm(node: string, { life: { pause }, deadline }: Till): void {
    if (pause === undefined) return deadline.cancel();
    const awake = toTrueTime(pause.maxMs, this.#rates.slowest(node, pause.time));
    deadline.arm(pause.time + awake + this.#suspensions.measure(node, pause.time) + SLACK);
  }

  #onDue(node: string, due: Micros): void {
    const { life, deadline } = this.#tills.get(node) as Till;
    const { pause } = life;
    if (pause === undefined) return;
    // A timer that came due while its process was paused fires afterwards.
    if (this.#nodes.runningSince(node) > due - SLACK) deadline.arm(due + toTrueTime(pause.maxMs, 0) + SLACK);
    else
      reportStep(
        this.#context,
        { id: pause.record, time: due, node },
        {
          did: "had begun no further sync",
          although: describe(pause),
          expected: `a pause of at most ${pause.maxMs} ms`,
        },
      );
  }
}

function findLimits({ intervalMs, refusalMs, life }: Till, result: string): Pick<Pause, "minMs" | "maxMs"> {
  if (result === "breaker-open") return { minMs: intervalMs, maxMs: Math.max(intervalMs, refusalMs) };
  if (result !== "failed") return { minMs: intervalMs, maxMs: intervalMs };
  const fullMs = Math.min(1_000 << Math.min(life.failedSyncs, 6), BACKOFF_MS_MAX);
  return { minMs: Math.max(intervalMs, fullMs / 2), maxMs: Math.max(intervalMs, fullMs) };
}

function toTrueTime(ms: number, ppm: number): Micros {
  return Math.ceil((ms * 1_000 * 1_000_000) / (1_000_000 + ppm));
}

function describe({ result, time }: Pause): string {
  return `its last sync had ended as "${result}" at ${formatSeconds(time)}`;
}

function newLife(): Life {
  return { failedSyncs: 0, pause: undefined, syncs: 0, syncingSince: 0, holdsLock: false, waiting: new Map() };
}
