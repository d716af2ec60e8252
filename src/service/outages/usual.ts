// What goes wrong in a scenario without any fault. An outage neither excuses such errors, nor is it charged with them.
import { maskIds } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { describeEnd, isCleanExit, isOwnEnd, isProcessRecord, type LastLines } from "../../trace/process-ends.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../trace/record.ts";
import { findGroup } from "../../lab/checkers/views/calls-view.ts";
import type { RunFacts } from "../../lab/checkers/facts.ts";
import type { Reading } from "../../lab/checkers/other-runs.ts";
import { OUTPUT } from "../../lab/checkers/stack/views.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { nameReply } from "./attempt.ts";
import { conflictsView, type Conflicts } from "./conflicts.ts";
import { connectionLog, type ConnectionLog, type LinkUse } from "./connections.ts";
import { contactsView, type Contacts } from "./contacts.ts";
import { requestLog, type RequestLog } from "./requests.ts";

/** Plain data. */
export interface UsualReplies {
  /** By {@link nameReply}: the requests for each microsecond that are lost in that way. It is 0 if retries make up for them all. */
  readonly lossRates: ReadonlyMap<string, number>;
  readonly refusedSteps: ReadonlySet<string>;
  /** By step: the longest wait for any answer. */
  readonly waits: ReadonlyMap<string, Micros>;
}

/** Plain data. */
export interface Usual extends UsualReplies {
  /** By {@link ErrorLog.name}: the first time of each. */
  readonly errors: ReadonlyMap<string, Micros>;
  /** {@link Conflicts.kinds} */
  readonly conflicts: ReadonlySet<string>;
  readonly links: readonly LinkUse[];
}

/** Reads the time from the first success of each workload up to `until`. What fails before that success belongs to the start-up. */
export function readUsualReplies({ loads }: RequestLog, until: Micros): UsualReplies {
  const lossRates = new Map<string, number>();
  const refusedSteps = new Set<string>();
  const waits = new Map<string, Micros>();
  for (const { demand, failures, steps, firstSuccessAt, lastAttemptAt } of loads) {
    for (const [step, wait] of steps.readWaits()) waits.set(step, Math.max(wait, waits.get(step) ?? 0));
    const from = firstSuccessAt === Infinity ? 0 : firstSuccessAt;
    const length = Math.max(demand.period, Math.min(until, lastAttemptAt) - from);
    for (const [name, { last }] of failures)
      if (last.begunAt > from && last.time < until) lossRates.getOrInsertComputed(name, () => 0);
    for (const { attempt, begunAt, requests, skipped } of demand.listLosses(until)) {
      if (begunAt < from || attempt.time >= until) continue;
      const name = nameReply(attempt);
      lossRates.set(name, (lossRates.get(name) ?? 0) + (requests + skipped) / length);
      if (attempt.grade === "refused") refusedSteps.add(attempt.step);
    }
  }
  return { lossRates, refusedSteps, waits };
}

/** Names the unmet expectations of clients and the failed exits of processes, so that two runs can be compared. */
export class ErrorLog implements TraceListener {
  readonly triggers = ["point:client.violation", "state:process"];
  readonly #run: RunFacts;
  readonly #requests: RequestLog;
  readonly #contacts: Contacts;
  readonly #conflicts: Conflicts;
  readonly #connections: ConnectionLog;
  readonly #output: LastLines;
  readonly #errors = new Map<string, { readonly node: string; readonly first: Micros; last: Micros }>();

  constructor(views: Views) {
    this.#run = views.run;
    this.#requests = views.of(requestLog);
    this.#contacts = views.of(contactsView);
    this.#conflicts = views.of(conflictsView);
    this.#connections = views.of(connectionLog);
    this.#output = views.of(OUTPUT);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point" && !(isProcessRecord(record) && isOwnEnd(record) && !isCleanExit(record))) return;
    const name = this.name(record);
    if (name === undefined) return;
    const { node, time } = record;
    this.#errors.getOrInsertComputed(name, () => ({ node, first: time, last: time })).last = time;
  }

  /** Call it at that record. @returns `undefined` for a process that gave up on a server, as it may while the stack starts. */
  name(record: PointRecord | StateRecord): string | undefined {
    const { node, time, fields } = record;
    if (record.kind === "point") {
      const attempt = this.#requests.findLast(node);
      return attempt && `${nameReply(attempt)} ${maskIds(textOf(fields["observed"]))}`;
    }
    if (this.#contacts.of(node).hasGivenUp(time)) return undefined;
    return `${findGroup(this.#run, node)} ${describeEnd(record)} ${maskIds(this.#output.readFinalOutput(node, time))}`;
  }

  read(endTime: Micros): Usual {
    // At one seed the first request may come before the service has connected to its store. Its 503 is like that of an outage.
    const errors = [...this.#errors].filter(([, { node, last }]) => {
      const { firstSuccessAt = Infinity } = this.#requests.findLoad(node) ?? {};
      return last > firstSuccessAt || firstSuccessAt === Infinity;
    });
    return {
      ...readUsualReplies(this.#requests, endTime),
      errors: new Map(errors.map(([name, { first }]) => [name, first])),
      conflicts: this.#conflicts.kinds,
      links: this.#connections.list(endTime),
    };
  }
}

export const errorLog = defineView((views) => new ErrorLog(views));

export const USUAL: Reading<ErrorLog, Usual> = {
  sharedAs: "usual",
  view: errorLog,
  read: (log, endTime) => log.read(endTime),
};
