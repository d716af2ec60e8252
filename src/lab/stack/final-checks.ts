import type { Cluster } from "../../sim/cluster.ts";
import type { NodeId } from "../../system/ports/node.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { describeEnd, isCleanExit, isOwnEnd, isProcessRecord, type LastLines } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";

/** Pause before an entry with `within` runs again. */
const REPEAT: Micros = 1_000_000;

/** An entry of `finally`, and the client that runs it. */
export interface FinalCheck {
  readonly id: NodeId;
  /** Its name for people: the script, or the request. */
  readonly label: string;
  readonly wait: Micros;
  readonly within: Micros;
}

/** Runs the entries of `finally` in order, and records one point `finally.verdict` for each. */
export class FinalChecks implements TraceListener {
  readonly triggers = ["state:process", "point:finally.result"];
  readonly #cluster: Cluster;
  readonly #output: LastLines;
  readonly #left: FinalCheck[];
  #settledAt: Micros = 0;
  #deadline: Micros = 0;
  #isRunning = false;

  constructor(cluster: Cluster, checks: readonly FinalCheck[], output: LastLines) {
    this.#cluster = cluster;
    this.#output = output;
    this.#left = [...checks];
  }

  get isDone(): boolean {
    return this.#left.length === 0;
  }

  /** The entry whose process runs now. */
  get running(): FinalCheck | undefined {
    return this.#isRunning ? this.#left[0] : undefined;
  }

  /** All workloads and faults have ended at this moment. */
  begin(): void {
    this.#settledAt = this.#cluster.kernel.now;
    this.#next();
  }

  on(record: TraceRecord): void {
    const check = this.running;
    if (check?.id !== record.node) return;
    if (record.kind === "point")
      this.#finish(check, record, record.fields["holds"] === true, String(record.fields["message"] ?? ""));
    else if (isProcessRecord(record) && isOwnEnd(record))
      this.#finish(check, record, isCleanExit(record), `it ${describeEnd(record)}. ${this.#output.quote(check.id)}`);
  }

  #next(): void {
    const [check] = this.#left;
    if (check === undefined) return;
    const start = Math.max(this.#cluster.kernel.now, this.#settledAt + check.wait);
    this.#deadline = start + check.within;
    this.#startAt(check, start);
  }

  #startAt({ id }: FinalCheck, time: Micros): void {
    this.#cluster.at(time, () => {
      this.#isRunning = true;
      this.#cluster.start(id);
    });
  }

  #finish(check: FinalCheck, record: TraceRecord, holds: boolean, message: string): void {
    const cluster = this.#cluster;
    this.#isRunning = false;
    // A listener must not write records.
    cluster.at(record.time, () => {
      const isRepeated = !holds && record.time < this.#deadline;
      cluster.trace.cause = record.id;
      if (!isRepeated) cluster.trace.point(1, check.id, "finally.verdict", { holds, check: check.label, message });
      cluster.kill(check.id);
      if (isRepeated) {
        this.#startAt(check, Math.min(this.#deadline, record.time + REPEAT));
        return;
      }
      this.#left.shift();
      this.#next();
    });
  }
}
