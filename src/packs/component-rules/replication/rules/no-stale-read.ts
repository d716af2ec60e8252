import type { CompleteRecord, Micros, RecordId, TraceRecord } from "../../../../trace/record.ts";
import { rowReader } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { CLIENT_CALL_TRIGGERS, valueOf } from "../../../../lab/checkers/history/history-kinds.ts";
import { SEES_ALL_WRITES } from "../../../../lab/checkers/history/overwritten-reads.ts";
import { describeValue } from "../../../../history/linearizability/model.ts";
import type { Value } from "../../../../history/linearizability/operation.ts";
import { STORE_COMMIT, type StoreCommit } from "../../group/views/layouts.ts";
import { defineClusterRule, needsDatabase, type ClusterContext, needsQuorum } from "../../group/rule.ts";
import { ConfirmedReads } from "../steps/confirmed-reads.ts";
import {
  historyView,
  type RecordedOperations,
  type RegisterCall,
} from "../../../../lab/checkers/history/recorded-operations.ts";
import { OpenCalls } from "../../../../trace/open-calls.ts";
import { DATABASE_CLOCKS } from "../../group/assumptions.ts";

/** Commits remembered for each key. An older value is older than any that a correct node may still read. */
const REMEMBERED = 4_096;

/** A write that a client knows to have happened. */
interface Acked {
  /** Its place in the log; 0 for none. */
  readonly index: number;
  readonly value: Value;
  readonly client: string;
  readonly record: RecordId;
  readonly time: Micros;
}

interface Key {
  /** Log index at which each value was committed last. */
  readonly indexOf: Map<Value, number>;
  /** The newest in the log of the writes that were acknowledged. */
  acked: Acked;
}

const NOTHING: Acked = { index: 0, value: null, client: "", record: -1, time: 0 };

/** Writes are compared by their place in the log, as the stores recorded it, never by what clients or leaders say is newer. */
export const noStaleRead = defineClusterRule("no-stale-read", {
  invariant: "I19",
  unexercised: "no read succeeded",
  title: "No read of an overwritten value",
  headline: "A read returned an overwritten value",
  rule: "A read gives the value of the latest write to its key that was acknowledged before the read began, or of a later one.",
  details: ["A leader answers a read only under its lease, or after a majority has confirmed its leadership."],
  assumptions: [DATABASE_CLOCKS],
  live: "safety",
  triggers: [...CLIENT_CALL_TRIGGERS, "point:store.commit"],
  premises: (run, cluster) => needsDatabase(run, cluster) ?? needsQuorum(run, cluster),
  forRegisters: SEES_ALL_WRITES,
  create: (context) => new NoStaleRead(context),
});

class NoStaleRead implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #history: RecordedOperations;
  /** For each open read, what was acknowledged when it began. */
  readonly #floors = new OpenCalls<Acked>();
  readonly #keys = new Map<string, Key>();
  #committedMax = 0;
  readonly rowReaders = [rowReader(STORE_COMMIT, (_head, row) => this.#committed(row))];

  constructor(context: ClusterContext) {
    this.#context = context;
    if (context.run.isLive !== true) context.views.addStep(new ConfirmedReads(context));
    else if (context.cluster.has("database")) context.unchecked("the lease behind each read, because the run was live");
    this.#history = context.views.of(historyView);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "invoke" && record.kind !== "complete") return;
    const call = this.#history.findRegisterCall(record);
    if (call === undefined) return;
    if (record.kind === "invoke") {
      if (!call.access.isWrite) this.#floors.add(record.id, this.#keys.get(record.key)?.acked ?? NOTHING);
      return;
    }
    const floor = call.access.isWrite ? undefined : this.#floors.take(record.invoke);
    if (record.outcome !== "ok") return;
    if (floor === undefined) this.#acknowledged(call, record);
    else this.#judge(call, floor, record);
  }

  /** Every store commits in the order of the log, so an entry is new when the first of them has it. */
  #committed({ index, key, value }: StoreCommit): void {
    if (index <= this.#committedMax) return;
    this.#committedMax = index;
    const { indexOf } = this.#key(key);
    indexOf.set(valueOf(value), index);
    if (indexOf.size > REMEMBERED) indexOf.delete(indexOf.keys().next().value as Value);
  }

  #acknowledged(call: RegisterCall, answer: CompleteRecord): void {
    const key = this.#key(call.invoke.key);
    const index = key.indexOf.get(call.access.value) ?? 0;
    if (index <= key.acked.index) return;
    key.acked = { index, value: call.access.value, client: call.invoke.node, record: answer.id, time: answer.time };
  }

  #judge(call: RegisterCall, acked: Acked, read: CompleteRecord): void {
    const client = call.invoke.node;
    this.#context.judged();
    const value = valueOf(read.value);
    const index = value === null ? 0 : (this.#keys.get(call.invoke.key)?.indexOf.get(value) ?? 0);
    if (index >= acked.index) return;
    const got = `${describeValue(value)}${index > 0 ? `, entry ${index}` : ""}`;
    const wanted = `${describeValue(acked.value)}, entry ${acked.index}`;
    this.#context.violated({
      record: read.id,
      time: read.time,
      nodes: [client],
      message: `${client} read ${describeValue(value)} from "${call.invoke.key}" at ${formatSeconds(read.time)}, having asked at ${formatSeconds(call.invoke.time)}, when ${describeValue(acked.value)} had been acknowledged to ${acked.client} since ${formatSeconds(acked.time)}`,
      expected: `${wanted}, or later`,
      observed: got,
      related: [acked.record],
      facts: { key: call.invoke.key, index, acknowledged: acked.index },
    });
  }

  #key(name: string): Key {
    let key = this.#keys.get(name);
    if (key === undefined) this.#keys.set(name, (key = { indexOf: new Map<Value, number>(), acked: NOTHING }));
    return key;
  }
}
