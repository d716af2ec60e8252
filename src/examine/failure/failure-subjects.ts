// The call or the line of code that a violation is about.
import { createHash } from "node:crypto";
import { buildRequestLog } from "../../explain/request-log.ts";
import { createNodeNames } from "../../lab/scenario/check-calls.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { hasSucceeded } from "../../service/regular/success-log.ts";
import { nameConnection } from "../../trace/calls/call.ts";
import { ALWAYS_JUDGED, CRASH_RULES } from "../../results/findings.ts";
import { isDependencyLine, type SourceLine } from "../../trace/origins.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, RecordId, StateRecord } from "../../trace/record.ts";
import type { ErrorOutcome, RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import type { Verdict, Violation } from "../../results/verdict.ts";
import { maskNumbers, withoutNodes } from "./failure.ts";

/** A process that dies sooner after its restart has not got to its work, which a rule tolerates under a fault. */
const START_UP: Micros = 1_000_000;

export interface Subject {
  /** Empty if the rule alone identifies the failure. */
  readonly text: string;
  /** The hash of its line of code. */
  readonly line?: string;
  /** The other calls of its task. Chance decides at which of them one bug shows. */
  readonly aliases?: readonly string[];
  /** For an error that the project has not thrown itself: what lacks a handler. */
  readonly handler?: string;
}

/** A call, whether or not its connection ever opened. */
interface Attempt {
  /** `worker -> bank GET /rates` */
  readonly name: string;
  readonly id: string;
  readonly from: string;
  readonly peer: string;
  readonly time: Micros;
  readonly records: readonly RecordId[];
  /** Absent for the start-up, which may lead to any work. */
  readonly task: object | undefined;
  readonly stack: string;
  readonly hasFailed: boolean;
}

interface Run {
  readonly result: RunResult;
  /** With its origins. Absent for a run without Node.js files. */
  readonly trace: Trace | undefined;
  readonly scenario: Scenario;
}

export class FailureSubjects {
  readonly #run: Run;
  readonly #findGroup: (node: string) => string;
  readonly #attempts: readonly Attempt[];

  constructor(run: Run) {
    const names = createNodeNames(run.scenario);
    this.#run = run;
    this.#findGroup = (node) => names(node)[1] ?? node;
    this.#attempts = this.#listAttempts();
  }

  listCalls(): string[] {
    return [...new Set(this.#attempts.map(({ name }) => name))];
  }

  hasLine(hash: string): boolean {
    const sources = Object.values(this.#run.trace?.origins?.sources ?? {});
    return sources.some((code) => code.split("\n").some((text) => hashLine(text) === hash));
  }

  /** A rule reports only its first violation. Crashes and stopped work can show a second bug in the same run. */
  list({ checker, violation: given }: Verdict): Subject[] {
    const violation = given as Violation;
    const { calls, check, works } = violation.facts ?? {};
    if (typeof works === "string") return works.split("\n").map((text) => ({ text }));
    if (typeof check === "string") return [{ text: check }];
    if (typeof calls === "string") return this.#listWork(calls.split("\n"));
    const crashes = checker === ALWAYS_JUDGED ? this.#listCrashes(violation) : [];
    if (crashes.length > 0) return crashes;
    if (CRASH_RULES.includes(checker)) {
      const words = this.#generalize(violation.crash?.signature ?? violation.observed);
      return [{ text: `${this.#findGroup(violation.nodes[0] ?? "")} ${words}` }];
    }
    const subject = this.#findCall(violation) ?? { text: "" };
    if (violation.anomaly === undefined) return [subject];
    // A stale read is another bug than a lost write. Results of version 0.12 name no anomaly.
    const { text, aliases = [] } = subject;
    return [{ text: violation.anomaly.kind, aliases: [text, ...aliases] }];
  }

  /** A further call counts if a task of its own makes it. A library's polls stop together with whatever uses them. */
  #listWork(calls: readonly string[]): Subject[] {
    const subjects: Subject[] = [];
    for (const text of calls) {
      const own = this.#listNeighbours(this.#attempts.filter(({ name }) => name === text));
      const isCovered = subjects.some(({ aliases }) => aliases?.includes(text));
      if (subjects.length === 0 || (own.length > 0 && !isCovered))
        subjects.push({ text, aliases: own.length > 0 ? own : calls });
    }
    return subjects;
  }

  #findCall({ record, steps = [], nodes: [node = ""], time, since = time }: Violation): Subject | undefined {
    const { clientIds } = this.#run.scenario.nodeList;
    const named = steps.findLast(({ call, isBad }) => call !== undefined && isBad)?.call;
    const attempt = this.#attempts.find(({ id, records }) =>
      named === undefined ? records.includes(record) : id === named,
    );
    if (attempt !== undefined) return { text: attempt.name, aliases: this.#listNeighbours([attempt]) };
    if (!clientIds.includes(node)) return undefined;
    const requests = this.#attempts.filter((request) => request.from === node && request.time <= time);
    const failed = requests.filter((request) => request.hasFailed && request.time >= since).map(({ name }) => name);
    const text = failed.at(-1) ?? requests.at(-1)?.name;
    return text === undefined ? undefined : { text, aliases: [...new Set(failed)] };
  }

  #listCrashes(first: Violation): Subject[] {
    const { result, trace, scenario } = this.#run;
    const allowed = Array.isArray(scenario.allowErrors) ? scenario.allowErrors : [];
    const startedAt = new Map<string, Micros>();
    const subjects = new Map<string, Subject>();
    for (const record of trace ?? []) {
      if (!isProcessRecord(record) || !scenario.nodeList.memberIds.includes(record.node)) continue;
      if (isStart(record)) startedAt.set(record.node, record.time);
      const text = String(record.fields["error"]);
      const isLater = record.id > first.record && record.time - (startedAt.get(record.node) ?? 0) > START_UP;
      if (record.fields["reason"] !== "uncaught" || (record.id !== first.record && !isLater)) continue;
      // Equal errors have one outcome.
      const error = result.errors?.findLast(
        (seen) => seen.record === record.id || (seen.record < record.id && seen.message === text),
      );
      if (error === undefined || allowed.some((words) => text.includes(words))) continue;
      const subject = this.#findCrash(record, error);
      const key = subject.handler ?? subject.line ?? subject.text;
      if (!subjects.has(key)) subjects.set(key, subject);
    }
    return [...subjects.values()];
  }

  #findCrash(end: StateRecord, error: ErrorOutcome): Subject {
    const group = this.#findGroup(end.node);
    const { emitter, stack = [] } =
      this.#run.trace?.origins?.errors?.find(({ record }) => record === error.record) ?? {};
    const line = this.#hashPlace(stack);
    if (emitter !== undefined) {
      const text = `${group} has no error listener on ${emitter}`;
      return { text, ...line, handler: `${text} ${line.line ?? ""}`.trimEnd() };
    }
    const thrown = { text: `${group} throws ${this.#generalize(error.message)}`, ...line };
    if (isThrownByProject(error)) return thrown;
    if (!error.isRejection) {
      const library = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(error.place ?? "")?.[1] ?? "Node.js";
      const text = `${group} does not handle an error of ${library}`;
      return line.line === undefined ? { text, handler: text } : thrown;
    }
    return this.#findAwaited(end) ?? thrown;
  }

  /** A call that waits in a driver's queue has no record, but earlier ones from its line name it. */
  #findAwaited({ id, node, time }: StateRecord): Subject | undefined {
    const { result, trace } = this.#run;
    const origin = trace?.origins?.rejections?.find(({ record }) => record === id);
    if (trace === undefined || origin === undefined) return undefined;
    const task = buildRequestLog({ result, trace }).requests[origin.task ?? -1];
    const earlier = this.#attempts.filter((attempt) => attempt.time <= time);
    const alike = earlier.filter(({ stack }) => stack === formatStack(origin.stack));
    const own = earlier.filter((attempt) => attempt.task !== undefined && attempt.task === task);
    const last = own.findLast((attempt) => alike.includes(attempt));
    // Of calls that run side by side, an earlier one may have failed.
    const awaited =
      last === undefined ? alike.at(-1) : last.hasFailed ? last : own.findLast(({ hasFailed }) => hasFailed);
    if (awaited === undefined) {
      const line = this.#hashPlace(origin.stack);
      const text = `${this.#findGroup(node)} does not handle a failed call`;
      return last === undefined ? { text, ...line, handler: `${text} ${line.line ?? ""}` } : undefined;
    }
    const same = this.#attempts.filter(({ name, stack }) => name === awaited.name && stack === awaited.stack);
    const aliases = this.#listNeighbours(same, awaited.peer);
    return { text: awaited.name, aliases, handler: aliases[0] ?? awaited.name };
  }

  /** The calls of the tasks that have made these. */
  #listNeighbours(attempts: readonly Attempt[], onlyPeer?: string): string[] {
    const tasks = new Set(attempts.flatMap(({ task }) => task ?? []));
    const own = this.#attempts.filter(
      ({ task, peer }) => task !== undefined && tasks.has(task) && peer === (onlyPeer ?? peer),
    );
    return [...new Set(own.map(({ name }) => name))];
  }

  #hashPlace(stack: readonly SourceLine[]): Pick<Subject, "line"> {
    const place = stack.find((frame) => !isDependencyLine(frame));
    const text = place && this.#run.trace?.origins?.sources[place.file]?.split("\n")[place.line - 1];
    return text === undefined ? {} : { line: hashLine(text) };
  }

  #generalize(message: string): string {
    return maskNumbers(withoutNodes(message.split("\n")[0] ?? "", this.#run.result), "*");
  }

  #listAttempts(): Attempt[] {
    const { result, trace } = this.#run;
    if (trace === undefined) return [];
    const { calls, requests } = buildRequestLog({ result, trace });
    const describe = (
      { from, to }: { readonly from: string; readonly to: string },
      kind: string,
    ): Pick<Attempt, "name" | "from" | "peer"> => {
      const peer = this.#findGroup(to);
      return { name: `${this.#findGroup(from)} -> ${peer} ${kind}`, from, peer };
    };
    const asTask = (task: (typeof requests)[number] | undefined): object | undefined =>
      task?.kind === "start" ? undefined : task;
    const sent = calls.flatMap(({ call, request, stack, time }): Attempt[] => {
      if (call.request.isHandshake === true) return [];
      const records = [call.sent, call.received, call.answered, call.returned, call.lost].flatMap(
        (event) => event?.record ?? [],
      );
      const hasFailed = call.returned === undefined || !hasSucceeded(call);
      return [
        {
          ...describe(call, call.request.kind),
          id: call.id,
          time,
          records,
          task: asTask(request),
          stack: formatStack(stack),
          hasFailed,
        },
      ];
    });
    const unsent = (trace.origins?.unsent ?? []).map((call): Attempt => {
      const origin = { task: asTask(requests[call.task ?? -1]), stack: formatStack(call.stack) };
      return {
        ...describe(call, call.kind),
        ...origin,
        id: nameConnection(call),
        time: call.issuedAt,
        records: [],
        hasFailed: true,
      };
    });
    return [...sent, ...unsent].sort((a, b) => a.time - b.time);
  }
}

/** False for an error of a library or of Node.js, whose stack has at most the lines that awaited it. */
export function isThrownByProject({ stack: [frame = ""] }: ErrorOutcome): boolean {
  return frame.startsWith("at ") && !frame.startsWith("at async ") && !frame.includes("node_modules/");
}

function formatStack(stack: readonly SourceLine[]): string {
  return stack.map(({ file, line }) => `${file}:${line}`).join();
}

/** A formatter may change white space, quotes and semicolons. */
function hashLine(text: string): string {
  return createHash("sha256")
    .update(text.replace(/[\s;'"`]/g, ""))
    .digest("hex")
    .slice(0, 8);
}
