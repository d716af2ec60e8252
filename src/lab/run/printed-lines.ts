import { fitLine, isErrorLine, isUnrelatedLine } from "../../trace/log-lines.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, RecordId, TraceRecord } from "../../trace/record.ts";
import type { PrintedLine, Verdict, Violation } from "../../results/verdict.ts";
import { listViolationsOf, withViolations } from "../../results/violations.ts";
import type { RunFindings, RunHooks } from "./extension.ts";
import { shorten } from "../../text/words.ts";

/** Lines that a violation quotes of each node, and the number of such nodes. */
const LINES_QUOTED = 5;
const NODES_QUOTED = 3;
/** Lines that are kept of each node. Beyond that, those of the middle of the run are dropped. */
const KEPT_MAX = 100_000;
const MESSAGE_QUOTE_MAX = 200;

interface Line {
  readonly id: RecordId;
  readonly time: Micros;
  readonly text: string;
  /** The last of the states that `observe` read from it; its own id if there is none. */
  lastId: RecordId;
  /** True if the lines after it were dropped. */
  isBeforeGap?: true;
}

/** Keeps what programs print, so that a violation can quote it without the run's records. */
export class PrintedLines implements TraceListener, RunHooks {
  readonly triggers: readonly string[];
  readonly listeners = [this];
  readonly #lines = new Map<string, Line[]>();
  #firstFaultAt: Micros | undefined;

  /** @param stateTriggers  Filters for the states that `observe` reads. */
  constructor(stateTriggers: readonly string[]) {
    this.triggers = ["point:stdout", "point:stderr", "fault", ...stateTriggers];
  }

  on(record: TraceRecord): void {
    const { id, time, node } = record;
    if (record.kind === "fault") return void (this.#firstFaultAt ??= time);
    let lines = this.#lines.get(node);
    if (record.kind !== "point") {
      const last = lines?.at(-1);
      if (last?.lastId === id - 1) last.lastId = id;
      return;
    }
    if (lines === undefined) this.#lines.set(node, (lines = []));
    if (lines.length === KEPT_MAX) {
      lines.splice(KEPT_MAX / 2, KEPT_MAX / 4);
      (lines[KEPT_MAX / 2 - 1] as Line).isBeforeGap = true;
    }
    lines.push({ id, time, text: String(record.fields["text"] ?? ""), lastId: id });
  }

  review(findings: RunFindings): RunFindings {
    const quote = (verdict: Verdict): Violation[] => listViolationsOf(verdict).map((one) => this.#quote(one));
    return { ...findings, verdicts: findings.verdicts.map((verdict) => withViolations(verdict, quote(verdict))) };
  }

  /** Adds the last lines of its nodes to a violation. A single line that broke the rule also goes into the message. */
  #quote(violation: Violation): Violation {
    const lines = violation.nodes
      .slice(0, NODES_QUOTED)
      .flatMap((node) => this.#findLast(node, violation).map((line) => ({ node, line })))
      .sort((a, b) => a.line.id - b.line.id)
      .map(({ node, line }): PrintedLine => {
        const { time, text } = line;
        return isNamedBy(violation, line) ? { node, time, text, isCause: true } : { node, time, text };
      });
    if (lines.every(({ text }) => violation.message.includes(text.trim()))) return violation;
    const cause = lines.findLast(({ isCause, time }) => isCause === true && time === violation.time);
    const isQuoted = cause === undefined || violation.nodes.length > 1 || violation.message.includes(cause.text);
    const message = isQuoted ? violation.message : `${violation.message}: "${fitQuote(cause.text)}"`;
    return { ...violation, message, lines };
  }

  /** A node's last lines up to the violation, after any earlier line that the violation names. */
  #findLast(node: string, violation: Violation): Line[] {
    const all = this.#lines.get(node) ?? [];
    const lastNamed = Math.max(violation.record, ...(violation.related ?? []));
    const end = all.findLastIndex(({ id, time }) => time < violation.time || id <= lastNamed) + 1;
    const last = chooseLast(all.slice(0, end));
    const times = { failedAt: violation.time, firstFaultAt: this.#firstFaultAt };
    const contiguous = last
      .slice(last.findLastIndex(({ isBeforeGap }) => isBeforeGap) + 1)
      .filter((line) => !isUnrelatedLine(line, times));
    const named = all.filter((line) => isNamedBy(violation, line) && !contiguous.includes(line));
    return [...named.slice(-LINES_QUOTED), ...contiguous];
  }
}

/** A long error ends with its stack or its advice. So the first error among the lines that were printed together is quoted too. */
function chooseLast(lines: readonly Line[]): Line[] {
  const last = lines.slice(-LINES_QUOTED);
  const head = lines.find(({ time, text }) => time === last[0]?.time && isErrorLine(text));
  return head === undefined || last.includes(head) ? last : [head, ...last.slice(1)];
}

function isNamedBy({ record, related = [] }: Violation, { id, lastId }: Line): boolean {
  return (id <= record && record <= lastId) || related.some((one) => id <= one && one <= lastId);
}

function fitQuote(line: string): string {
  return shorten(fitLine(line, MESSAGE_QUOTE_MAX), MESSAGE_QUOTE_MAX);
}
