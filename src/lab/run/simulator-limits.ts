import type { TraceListener } from "../../trace/listeners.ts";
import { isOwnEnd, isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, PointRecord, TraceRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Verdict } from "../../results/verdict.ts";
import { listViolationsOf, withViolations } from "../../results/violations.ts";
import type { JudgedExpect } from "./state-expectations.ts";
import type { RunFindings, RunHooks } from "./extension.ts";

/** Time after the start of a process in which it may probe for a tool, and go on without it. */
const START_UP: Micros = 1_000_000;

/**
 * Finds the first child process that a program needed and could not start. A real machine would have run it, so nothing that goes
 * wrong from then on is the program's violation.
 */
export class SimulatorLimits implements TraceListener, RunHooks {
  readonly triggers = ["point:spawn.failed", "point:request.begin", "state:process"];
  readonly listeners = [this];
  /** Starts of the processes that have received no request yet. */
  readonly #starting = new Map<string, Micros>();
  /** Commands whose output a starting process asked for. They count only if it ends without them. */
  readonly #probes = new Map<string, PointRecord>();
  #first: PointRecord | undefined;

  on(record: TraceRecord): void {
    const { node, time } = record;
    if (isProcessRecord(record)) {
      const probe = this.#probes.get(node);
      if (isStart(record)) this.#starting.set(node, time);
      else if (isOwnEnd(record) && record.fields["code"] !== 0 && time - (probe?.time ?? -Infinity) <= START_UP)
        this.#first ??= probe;
    } else if (record.kind === "point" && record.name === "request.begin") {
      // This record follows the event in which the handler began.
      const probe = this.#probes.get(node);
      if (probe?.time === time) this.#first ??= probe;
      this.#starting.delete(node);
    } else if (record.kind === "point") {
      const isStarting = time - (this.#starting.get(node) ?? -Infinity) <= START_UP;
      if (isStarting && record.fields["awaitsOutput"] === true) this.#probes.set(node, record);
      else this.#first ??= record;
    }
  }

  review(findings: RunFindings): RunFindings {
    return {
      ...findings,
      verdicts: findings.verdicts.map((verdict) => this.#excuseVerdict(verdict)),
      expects: findings.expects.map((judged) => this.#excuseExpect(judged)),
    };
  }

  #excuseVerdict(verdict: Verdict): Verdict {
    const all = listViolationsOf(verdict);
    const excused = all.find(({ time }) => this.#describe(time) !== undefined);
    if (excused === undefined) return verdict;
    const reason = `${this.#describe(excused.time) ?? ""}. After that: ${excused.message}`;
    const earlier = all.filter(({ time }) => this.#describe(time) === undefined);
    return withViolations(verdict, earlier, { verdict: "inconclusive", reason });
  }

  #excuseExpect(judged: JudgedExpect): JudgedExpect {
    const { outcome, undecided } = judged;
    const limit = outcome.held || undecided ? undefined : this.#describe(outcome.at);
    return limit === undefined
      ? judged
      : { undecided: true, outcome: { ...outcome, undecided: true, reason: `${limit}.` } };
  }

  #describe(time: Micros): string | undefined {
    const first = this.#first;
    if (first === undefined || first.time > time) return undefined;
    return `${first.node} tried to start "${String(first.fields["command"])}" at ${formatSeconds(first.time)}, and child processes are not simulated unless they run Node.js asynchronously`;
  }
}
