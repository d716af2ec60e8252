import { runOnNode, type ExecOptions } from "../../sim/process/exec.ts";
import type { SimWorld } from "../../sim/world.ts";
import type { NodeId } from "../../ports/node.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { describeEnd, isCleanExit, isOwnEnd, isProcessRecord, type LastLines } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { findDifference, parseRow, type Rows } from "./final-rows.ts";

/** Pause before an entry with `within` runs again. */
const REPEAT: Micros = 1_000_000;

/** An entry of `finally`, and the client that runs it. */
export interface FinalCheck {
  readonly id: NodeId;
  /** Its name for people: the script, or the request. */
  readonly label: string;
  readonly wait: Micros;
  readonly within: Micros;
  readonly name?: string | undefined;
  /** Name of the entry whose rows it must have. */
  readonly sameAs?: string | undefined;
  /** In place of its client: a command that runs on each of these nodes that is a member then. */
  readonly exec?: (ExecOptions & { readonly nodes: readonly string[] }) | undefined;
}

interface Result {
  readonly holds: boolean;
  readonly message: string;
}

/** Runs the entries of `finally` in order, and records one point `finally.verdict` for each. */
export class FinalChecks implements TraceListener {
  readonly triggers = ["state:process", "state:workload", "point:finally.result", "point:stdout"];
  readonly #cluster: SimWorld;
  readonly #output: LastLines;
  readonly #all: readonly FinalCheck[];
  readonly #left: FinalCheck[];
  /** The rows of each named entry that passed. */
  readonly #rows = new Map<string, Rows>();
  readonly #failed = new Set<FinalCheck>();
  /** The lines that the running entry printed, if its rows are needed. */
  #printed: string[] = [];
  #settledAt: Micros = 0;
  #deadline: Micros = 0;
  #running: FinalCheck | undefined;

  constructor(cluster: SimWorld, checks: readonly FinalCheck[], output: LastLines) {
    this.#cluster = cluster;
    this.#output = output;
    this.#all = checks;
    this.#left = [...checks];
  }

  get isDone(): boolean {
    return this.#left.length === 0;
  }

  /** The entry whose process runs now. */
  get running(): FinalCheck | undefined {
    return this.#running;
  }

  /** All workloads and faults have ended at this moment. */
  begin(): void {
    this.#settledAt = this.#cluster.kernel.now;
    this.#next();
  }

  on(record: TraceRecord): void {
    // The entries describe what the workloads leave. Without its setup, a workload did none of its work.
    if (record.kind === "state" && record.key === "workload" && record.fields["isPrepared"] === false)
      this.#left.length = 0;
    const check = this.running;
    if (check?.id !== record.node) return;
    if (record.kind === "point" && record.name === "stdout") {
      if ((check.name ?? check.sameAs) !== undefined) this.#printed.push(String(record.fields["text"]));
    } else if (record.kind === "point") {
      const { holds, message = "", rows } = record.fields;
      const table = typeof rows === "string" ? (JSON.parse(rows) as Rows) : undefined;
      this.#finish(check, record, this.#compare(check, { holds: holds === true, message: String(message) }, table));
    } else if (isProcessRecord(record) && isOwnEnd(record)) {
      const result = {
        holds: isCleanExit(record),
        message: `it ${describeEnd(record)}. ${this.#output.quote(check.id)}`,
      };
      const lines = this.#printed.filter((line) => line.trim() !== "");
      this.#finish(check, record, this.#compare(check, result, lines.map(parseRow)));
    }
  }

  #next(): void {
    const [check] = this.#left;
    if (check === undefined) return;
    const start = Math.max(this.#cluster.kernel.now, this.#settledAt + check.wait);
    this.#deadline = start + check.within;
    this.#startAt(check, start);
  }

  #startAt(check: FinalCheck, time: Micros): void {
    this.#cluster.at(time, () => {
      this.#running = check;
      this.#printed = [];
      const { exec } = check;
      if (exec === undefined) return void this.#cluster.start(check.id);
      const members = exec.nodes.filter((id) => this.#cluster.node(id).standing === "member");
      this.#runOn(members.length > 0 ? members : exec.nodes, check, []);
    });
  }

  /** Runs the command of a check on one node after another, until it fails. */
  #runOn([id, ...rest]: readonly string[], check: FinalCheck, printed: readonly string[]): void {
    const { trace, kernel } = this.#cluster;
    const finish = (result: Result): void => this.#finish(check, { id: trace.cause, time: kernel.now }, result);
    if (id === undefined) return finish(this.#compare(check, { holds: true, message: "" }, printed.map(parseRow)));
    const { command, env } = check.exec as ExecOptions;
    const members = this.#cluster.node(id).groupMembers;
    runOnNode(this.#cluster, id, { command, env, members }, ({ code, stdout, description }) => {
      if (code !== 0) return finish({ holds: false, message: `on ${id}, it ${description}` });
      this.#runOn(rest, check, [...printed, ...stdout.filter((line) => line.trim() !== "")]);
    });
  }

  #compare({ name, sameAs }: FinalCheck, result: Result, rows: Rows | undefined): Result {
    if (!result.holds) return result;
    if (name !== undefined && rows !== undefined) this.#rows.set(name, rows);
    const other = sameAs === undefined ? undefined : this.#all.find((one) => one.name === sameAs);
    // An entry that failed has a verdict of its own.
    if (other === undefined || this.#failed.has(other)) return result;
    const otherRows = this.#rows.get(sameAs as string);
    if (rows === undefined || otherRows === undefined)
      return {
        holds: false,
        message: `${rows === undefined ? "it" : other.label} gives no rows that sameAs could compare`,
      };
    const message = findDifference(rows, otherRows, other.label);
    return message === undefined ? result : { holds: false, message };
  }

  #finish(check: FinalCheck, record: Pick<TraceRecord, "id" | "time">, { holds, message }: Result): void {
    const cluster = this.#cluster;
    this.#running = undefined;
    // A listener must not write records.
    cluster.at(record.time, () => {
      const due = this.#left[0] as FinalCheck;
      const isRepeated = check !== due || (!holds && record.time < this.#deadline);
      cluster.trace.cause = record.id;
      if (!isRepeated) cluster.trace.point(1, check.id, "finally.verdict", { holds, check: check.label, message });
      cluster.kill(check.id);
      if (check !== due) return this.#startAt(due, record.time);
      // The other side of a comparison may have changed too, so it is read again first.
      const first = this.#all.find(({ name }) => name !== undefined && name === check.sameAs) ?? check;
      if (isRepeated) return this.#startAt(first, Math.min(this.#deadline, record.time + REPEAT));
      if (!holds) this.#failed.add(check);
      this.#left.shift();
      this.#next();
    });
  }
}
