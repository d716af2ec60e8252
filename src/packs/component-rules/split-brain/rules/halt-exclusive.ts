import type { Micros, PointRecord, RecordId, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { ClockRates } from "../../../../lab/checkers/views/clock-rates.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { defineClusterRule, type ClusterContext } from "../../group/rule.ts";
import { findLeaseClocks, LEASE_CLOCKS } from "../../group/assumptions.ts";
import type { Exposure } from "../../../../lab/checkers/assumption.ts";

/** A primary reads its clock in whole ms, rounded down, when it grants a lock and when it looks whether one has ended. */
const ROUNDING: Micros = 1_000;

/** A lock by its primary's record. */
interface HaltGrant {
  readonly id: string;
  readonly holder: string;
  readonly record: RecordId;
  readonly time: Micros;
  /** When it ends in true time, at the rate of the primary's clock. */
  end: Micros;
  /** The first write after that end, at which the primary must notice it. */
  overdueAt?: Micros;
}

/** A primary's word that a lock is over. */
interface HaltEnd {
  readonly id: string;
  readonly reason: string;
  readonly record: RecordId;
  readonly time: Micros;
}

/** The newest epoch in which a node accepted a write. */
interface Newest {
  readonly epoch: number;
  readonly node: string;
  readonly record: RecordId;
  readonly time: Micros;
}

/**
 * Uses the records of the primary's database: granted locks, accepted posts, and the author of each commit. The end
 * of a lock is computed in true time, from the true rate of the granting clock. An earlier end recorded by the
 * primary also counts.
 *
 * With leases, a post is also compared with the newest epoch in which another node accepted a write. After a handover
 * only the new leader may commit, and locks granted by the old primary are void.
 */
export const haltExclusive = defineClusterRule("halt-exclusive", {
  invariant: "I38",
  unexercised: "no halt lock was granted",
  title: "A halt lock is exclusive",
  headline: "A transaction was committed against a halt lock",
  rule: "While a replica holds the halt lock, which lets it write, only its transactions are committed.",
  details: ["None of them is committed after the lock expires, or after the primary that granted it stops leading."],
  assumptions: [LEASE_CLOCKS],
  needs: ["point:halt.*"],
  triggers: [
    "point:halt.grant",
    "point:halt.end",
    "point:halt.post",
    "point:repl.commit",
    "point:store.accept",
    "state:process",
    "state:clock",
  ],
  create: (context) => new HaltExclusive(context),
});

class HaltExclusive implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #rates = new ClockRates();
  /** The last lock that each node granted and has not said to be over. */
  readonly #standing = new Map<string, HaltGrant>();
  /** The last lock that each node said to be over, in this life of it. */
  readonly #ended = new Map<string, HaltEnd>();
  /** Posts that a primary has let in and not committed yet: lock and position. */
  readonly #posted = new Set<string>();
  #newest: Newest | undefined;

  constructor(context: ClusterContext) {
    this.#context = context;
  }

  on(record: TraceRecord): void {
    if (this.#context.cluster.number(record.node) < 0) return;
    if (record.kind === "state") {
      if (record.origin !== "world") return;
      if (record.key === "clock") this.#onClock(record);
      else if (record.value === "down") {
        this.#standing.delete(record.node);
        this.#ended.delete(record.node);
      }
    } else if (record.kind === "point") this.#onPoint(record);
  }

  #onPoint(record: PointRecord): void {
    switch (record.name) {
      case "halt.grant":
        this.#onGrant(record);
        return;
      case "halt.end":
        this.#onEnd(record);
        return;
      case "halt.post":
        this.#onPost(record);
        return;
      case "repl.commit":
        this.#onCommit(record);
        return;
      default:
        this.#noteEpoch(record);
        this.#requireExpiry(record);
    }
  }

  #requireExpiry(record: PointRecord): void {
    const lock = this.#standing.get(record.node);
    if (lock === undefined || record.time <= lock.end + ROUNDING) return;
    lock.overdueAt ??= record.time;
    if (lock.overdueAt === record.time) return;
    this.#violated(record, lock, {
      what: "still held its own writes back",
      expected: `the end of the lock at ${formatSeconds(lock.overdueAt)}`,
      observed: "a lock beyond its time",
    });
  }

  #onGrant(record: PointRecord): void {
    const { fields, node, time } = record;
    const other = this.#standing.get(node);
    const id = textOf(fields["id"]);
    const holder = textOf(fields["by"]);
    this.#context.judged();
    if (other !== undefined && time < other.end - ROUNDING)
      this.#violated(record, other, {
        what: `gave ${holder} a halt lock`,
        expected: `none before that of ${other.holder} has ended`,
        observed: `two locks, of ${other.holder} and ${holder}`,
      });
    const end = time + this.#rates.trueTime(node, intOf(fields["ttlMs"]) * 1_000);
    this.#standing.set(node, { id, holder, record: record.id, time, end });
  }

  #onEnd({ fields, node, id: record, time }: PointRecord): void {
    const id = textOf(fields["id"]);
    if (this.#standing.get(node)?.id === id) this.#standing.delete(node);
    this.#ended.set(node, { id, reason: textOf(fields["reason"]), record, time });
  }

  #onPost(record: PointRecord): void {
    const { fields, node, time } = record;
    const id = textOf(fields["id"]);
    const by = textOf(fields["by"]);
    const lock = this.#standing.get(node);
    const ended = this.#ended.get(node);
    this.#context.judged();
    this.#posted.add(nameOf(record, id));
    const what = `took a transaction of ${by}`;
    if (lock === undefined || lock.id !== id || lock.holder !== by)
      this.#violated(record, lock, {
        what: `${what} by halt lock ${id}`,
        expected: lock === undefined ? "no posted transaction: no lock stands" : `transactions of ${lock.holder} only`,
        observed: `one of ${by}`,
        ...(ended?.id === id ? { ended, related: ended.record } : {}),
      });
    else if (time >= lock.end + ROUNDING)
      this.#violated(record, lock, {
        what,
        expected: `no transaction of ${by} from ${formatSeconds(lock.end)} on, when its lock ended`,
        observed: `one at ${formatSeconds(time)}`,
      });
    const newest = this.#newest;
    const epoch = intOf(fields["epoch"]);
    const { cluster } = this.#context;
    // Only leases keep epochs apart in true time.
    if (cluster.usesLeases && newest !== undefined && newest.node !== node && epoch < newest.epoch)
      this.#violated(record, lock, {
        what: `${what} in epoch ${epoch}`,
        expected: `none of an epoch below ${newest.epoch}, in which ${newest.node} takes writes since ${formatSeconds(newest.time)}`,
        observed: `epoch ${epoch}`,
        related: newest.record,
        exposures: [{ assumption: LEASE_CLOCKS, ...findLeaseClocks(cluster, time) }],
      });
    this.#noteEpoch(record);
  }

  #onCommit(record: PointRecord): void {
    const { fields, node, time } = record;
    const id = textOf(fields["halt"]);
    const lock = this.#standing.get(node);
    if (id !== "") {
      this.#context.judged();
      if (!this.#posted.delete(nameOf(record, id)))
        this.#violated(record, lock, {
          what: `committed transaction ${textOf(fields["txid"])} by halt lock ${id}`,
          expected: "a post that was let in before",
          observed: "no such post",
        });
    } else if (lock !== undefined) {
      this.#context.judged();
      if (time < lock.end - ROUNDING)
        this.#violated(record, lock, {
          what: `committed transaction ${textOf(fields["txid"])} of its own`,
          expected: `none of its own while ${lock.holder} has the lock`,
          observed: `one at ${formatSeconds(time)}`,
        });
    }
  }

  #noteEpoch(record: PointRecord): void {
    const epoch = intOf(record.fields["epoch"]);
    if (this.#newest === undefined || epoch > this.#newest.epoch)
      this.#newest = { epoch, node: record.node, record: record.id, time: record.time };
  }

  #onClock(record: TraceRecord & { readonly kind: "state" }): void {
    const { node, time } = record;
    const lock = this.#standing.get(node);
    const left = lock === undefined ? 0 : this.#rates.ownTime(node, Math.max(0, lock.end - time));
    this.#rates.change(record);
    if (lock !== undefined && lock.end > time) lock.end = time + this.#rates.trueTime(node, left);
  }

  #violated(
    record: PointRecord,
    lock: HaltGrant | undefined,
    found: {
      what: string;
      expected: string;
      observed: string;
      related?: RecordId;
      ended?: HaltEnd;
      exposures?: Exposure[];
    },
  ): void {
    const { what, expected, observed, ended, exposures = [] } = found;
    const { node, time } = record;
    const over = ended === undefined ? "" : `, which was over at ${formatSeconds(ended.time)} (${ended.reason})`;
    const since =
      lock === undefined
        ? ""
        : `; the last halt lock it granted is ${lock.id}, to ${lock.holder}, from ${formatSeconds(lock.time)} to ${formatSeconds(lock.end)}`;
    const related = [
      ...(lock === undefined ? [] : [lock.record]),
      ...(found.related === undefined ? [] : [found.related]),
    ];
    this.#context.violated(
      {
        record: record.id,
        time,
        nodes: lock === undefined || lock.holder === node ? [node] : [node, lock.holder],
        message: `${node} ${what} at ${formatSeconds(time)}${over}${since}`,
        expected,
        observed,
        related,
      },
      ...exposures,
    );
  }
}

/** A posted transaction, by lock, number and checksum. */
function nameOf({ node, fields }: PointRecord, id: string): string {
  return `${node} ${id} ${textOf(fields["txid"])}/${textOf(fields["checksum"])}`;
}
