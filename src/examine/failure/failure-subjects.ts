// The call or the line of code that a violation is about.
import { existsSync, readFileSync } from "node:fs";
import { hashLine } from "../../data/source-hash.ts";
import { isDamage } from "../../results/damage.ts";
import { findSite, type IdentifiedViolation } from "../../results/violations.ts";
import { buildRequestLog } from "../../explain/request-log.ts";
import { createNodeNames } from "../../lab/scenario/check-calls.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { hasSucceeded } from "../../service/regular/success-log.ts";
import { nameConnection } from "../../trace/calls/call.ts";
import { ALWAYS_JUDGED, CRASH_RULES, findError } from "../../results/findings.ts";
import { isDependencyLine, type SourceLine } from "../../trace/origins.ts";
import type { Micros, RecordId, StateRecord } from "../../trace/record.ts";
import type { ErrorOutcome, RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import type { Violation } from "../../results/verdict.ts";
import { maskNumbers, withoutNodes } from "./failure.ts";

/** A helper that throws the message which it is given. */
const SHARED_THROW = /\bnew \w*Error\([\w.]+[,)]/;

export interface Subject {
  /** Empty if the rule alone identifies the failure. */
  readonly text: string;
  /** The hash of its line of code. */
  readonly line?: string;
  /** True if that line fails for several callers, which only the text tells apart. */
  readonly isShared?: true;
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
  readonly mask: (text: string) => string;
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
    const { result, trace } = this.#run;
    const files = Object.keys(result.files ?? {}).filter((file) => existsSync(file));
    const sources = [
      ...Object.values(trace?.origins?.sources ?? {}),
      ...files.map((file) => readFileSync(file, "utf8")),
    ];
    return sources.some((code) => code.split("\n").some((text) => hashLine(text) === hash));
  }

  /** The site of a violation, in words that outlast an edit of the code. Its tasks can show that it has several causes. */
  list({ rule, violation }: IdentifiedViolation): Subject[] {
    const { calls, check } = violation.facts ?? {};
    if (typeof calls === "string" && check === undefined) return this.#listWork(calls.split("\n"));
    const crashes = rule === ALWAYS_JUDGED ? this.#listCrashes(violation) : [];
    if (crashes.length > 0) return crashes;
    const [, text = "", line] = /^(.*?)(?: #([\da-f]{8}))?$/s.exec(findSite(violation)) ?? [];
    if (CRASH_RULES.includes(rule)) return [{ text: text.replace(/ at \S+:\d+$/, "").replaceAll("#", "*") }];
    const call = isAboutCall({ rule, violation }) ? this.#findCall(violation) : undefined;
    return [call ?? { text, ...(line !== undefined && { line }) }];
  }

  /** The call at which it shows, whether or not that is its site. */
  nameCall(violation: Violation): string | undefined {
    return this.#findCall(violation)?.text;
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
    const { result, trace } = this.#run;
    const subjects = new Map<string, Subject>();
    for (const id of trace === undefined ? [] : [first.record, ...(first.repeats ?? [])]) {
      const record = trace?.record(id) as StateRecord;
      const text = String(record.fields["error"]);
      // Equal errors have one outcome.
      const error =
        findError(result, first) ?? result.errors?.findLast((seen) => seen.record < id && seen.message === text);
      if (error === undefined) continue;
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
    const isShared = SHARED_THROW.test(this.#readPlace(stack) ?? "");
    const thrown = {
      text: `${group} throws ${this.#generalize(error.message)}`,
      ...line,
      ...(isShared && { isShared }),
    };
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
    const text = this.#readPlace(stack);
    return text === undefined ? {} : { line: hashLine(text) };
  }

  #readPlace(stack: readonly SourceLine[]): string | undefined {
    const place = stack.find((frame) => !isDependencyLine(frame));
    return place && this.#run.trace?.origins?.sources[place.file]?.split("\n")[place.line - 1];
  }

  #generalize(message: string): string {
    return maskNumbers(withoutNodes(this.#run.mask(message).split("\n")[0] ?? "", this.#run.result), "*");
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

/** True if the calls of the run say more than its site: work stops at whichever call comes next, and some rules have no sites. */
export function isAboutCall({ rule, violation }: Pick<IdentifiedViolation, "rule" | "violation">): boolean {
  const { facts = {}, steps = [] } = violation;
  if (facts["check"] !== undefined || violation.anomaly !== undefined || isDamage(rule)) return false;
  const hasBadCall = steps.some(({ call, isBad }) => call !== undefined && isBad);
  return findSite(violation) === "" || hasBadCall || (facts.isStall ?? facts.isUnserved ?? rule === "requests-end");
}
