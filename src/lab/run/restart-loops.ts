import { CRASH_RULES } from "../../results/findings.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { describeEnd, isOwnEnd, isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import type { FaultOutcome } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import type { Scenario } from "../scenario/model.ts";
import { addWarnings, type EndedRun, type RunFindings, type RunHooks } from "./extension.ts";

/** One or two exits may be a deliberate restart. */
const EXITS_MIN = 3;

/** A process that ended by itself. */
interface Life {
  readonly from: Micros;
  readonly to: Micros;
  /** Such as `exited with code 0`. */
  readonly end: string;
}

/**
 * Warns of a node that keeps exiting and restarting without a fault. A node that exits a few times while it waits for its database,
 * and then stays up, is in no such loop.
 */
export class RestartLoops implements TraceListener, RunHooks {
  readonly triggers = ["state:process"];
  readonly listeners = [this];
  readonly #members: ReadonlySet<string>;
  readonly #upSince = new Map<string, Micros>();
  readonly #lives = new Map<string, Life[]>();

  constructor({ nodeList }: Scenario) {
    this.#members = new Set(nodeList.memberIds);
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    if (!isProcessRecord(record) || !this.#members.has(node)) return;
    if (isStart(record)) this.#upSince.set(node, time);
    if (record.value !== "down") return;
    const life = { from: this.#upSince.get(node) ?? time, to: time, end: describeEnd(record) };
    if (isOwnEnd(record)) this.#lives.getOrInsertComputed(node, () => []).push(life);
    this.#upSince.delete(node);
  }

  review(findings: RunFindings, { kernel }: EndedRun): RunFindings {
    const crashed = findings.verdicts.flatMap(({ checker, violation }) =>
      CRASH_RULES.includes(checker) ? (violation?.nodes ?? []) : [],
    );
    const warnings = [...this.#lives].flatMap(([node, all]): Warning[] => {
      const lives = all.filter((life) => !findings.faults.some((fault) => overlaps(fault, life)));
      const last = lives.at(-1);
      if (last === undefined || lives.length < EXITS_MIN || crashed.includes(node)) return [];
      const longest = lives.reduce((max, { from, to }) => Math.max(max, to - from), 0);
      const hasSettled = kernel.now - (this.#upSince.get(node) ?? kernel.now) > 2 * longest;
      if (hasSettled) return [];
      const text = `${node} keeps restarting: it ended ${lives.length} times without a fault. The last time, it ${last.end} at ${formatSeconds(last.to)}.`;
      return [{ kind: "restart-loop", text, nodes: [node] }];
    });
    return addWarnings(findings, warnings);
  }
}

function overlaps({ touched, startedAt, stoppedAt }: FaultOutcome, { from, to }: Life): boolean {
  return touched > 0 && startedAt >= 0 && startedAt <= to && (stoppedAt < 0 || stoppedAt >= from);
}
