import { describeEnd, isCleanExit, isOwnEnd, isProcessRecord } from "../../../trace/process-ends.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../../trace/units.ts";
import { formatCall } from "../calls/calls-view.ts";
import type { Explanation } from "../causes/call-causes.ts";
import { causesView } from "../causes/causes.ts";
import { exitsView } from "../causes/exits.ts";
import { faultLog, type StartedFault } from "../causes/fault-log.ts";
import { neighbourhoodsView } from "../causes/neighbourhoods.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../checker.ts";
import { textOf } from "../views/fields.ts";
import { isAllowed, mayHaveFaults, OUTPUT } from "./views.ts";
import { retransmissionsView } from "../causes/retransmissions.ts";
import { warmUpsView, type WarmUp } from "../causes/warm-ups.ts";
import type { Assumption } from "../assumption.ts";
import { disturbanceLog } from "../views/disturbance-log.ts";

const NO_FAULT_ON_THE_WAY: Assumption = {
  text: "No fault breaks a connection, a process or a call that a request needs. Otherwise it may get a 5xx or no answer, or wait longer for its `until`.",
  brokenBy: ["fault"],
  isExpected: true,
};

export const clientsSucceed = defineChecker("clients-succeed", {
  title: "Clients get what they expect",
  headline: "A client failed, or got a wrong answer",
  rule: "Each script exits with code 0, and each answer meets the expectation of its client.",
  assumptions: [NO_FAULT_ON_THE_WAY],
  live: "safety",
  triggers: [
    "state:process",
    "point:client.expected",
    "point:client.violation",
    "point:client.failed",
    "point:client.overdue",
    "state:undecided>*",
  ],
  isAsked: true,
  create: (context) => new ClientsSucceed(context),
});

class ClientsSucceed implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #causes;
  readonly #exits;
  readonly #retransmissions;
  readonly #faults;
  readonly #neighbourhoods;
  readonly #warmUps;
  readonly #output;
  readonly #disturbances;
  readonly #scripts: ReadonlySet<string>;
  /** Reasons why the run proves less than it should, by their subject. A later violation still counts. */
  readonly #doubts = new Map<string, string>();
  /** The last value of each state `undecided>NAME`, by client. */
  readonly #reported = new Map<string, Map<string, string>>();
  /** Failures that only a warm-up, or faults without an effect so far, can excuse. */
  readonly #pending: {
    readonly faults: readonly StartedFault[];
    readonly record: PointRecord;
    readonly why: string;
  }[] = [];
  /** The failed requests that have met a process which was not ready. */
  readonly #met = new WeakMap<PointRecord, WarmUp>();

  constructor(context: CheckerContext) {
    this.#context = context;
    const { stack } = context.run;
    const mayExcuse = mayHaveFaults(context.run) && (stack?.hasRequests === true || (stack?.scripts.length ?? 0) > 0);
    this.#causes = mayExcuse ? context.views.of(causesView) : undefined;
    this.#exits = mayExcuse ? context.views.of(exitsView) : undefined;
    this.#retransmissions = mayExcuse ? context.views.of(retransmissionsView) : undefined;
    this.#faults = mayExcuse ? context.views.of(faultLog) : undefined;
    this.#neighbourhoods = mayExcuse ? context.views.of(neighbourhoodsView) : undefined;
    this.#warmUps = mayExcuse && (stack?.readySigns?.size ?? 0) > 0 ? context.views.of(warmUpsView) : undefined;
    this.#disturbances = context.views.of(disturbanceLog);
    this.#output = context.views.of(OUTPUT);
    this.#scripts = new Set(context.run.stack?.scripts);
  }

  on(record: TraceRecord): void {
    if (isProcessRecord(record)) {
      if (this.#scripts.has(record.node)) this.#onScript(record);
    } else if (record.kind === "state") {
      const { key, node, value } = record;
      if (key.startsWith("undecided>"))
        this.#reported.set(key, (this.#reported.get(key) ?? new Map<string, string>()).set(node, value));
    } else if (record.kind === "point") {
      const warmUp = this.#warmUps?.findMet(record.node);
      if (warmUp !== undefined) this.#met.set(record, warmUp);
      if (record.name === "client.failed") return this.#onFailure(record);
      if (record.name === "client.overdue") return this.#onOverdue(record);
      if (record.name === "client.violation") this.#judge(record, this.#listProlonged(record));
      else this.#context.judged();
    }
  }

  end(): void {
    for (const { record, faults, why } of this.#pending) {
      const warmUp = this.#met.get(record);
      if (warmUp !== undefined && this.#warmUps?.isOverdue(warmUp, record.time) === true)
        this.#report(record, faults, ` ${warmUp.node} was never ready after its restart.`);
      else this.#report(record, [...faults, ...(warmUp?.faults ?? [])], why);
    }
    // One client without a doubt settles it for all.
    const reported = [...this.#reported.values()].map((byClient) => [...byClient.values()]);
    const shared = reported.flatMap((reasons) => (reasons.includes("") ? [] : reasons));
    const reason = [...this.#doubts.values(), ...shared].find((one) => one !== "");
    if (reason !== undefined) this.#context.inconclusive(reason);
  }

  /** A request got a 5xx or no answer, near a fault. */
  #onFailure(record: PointRecord): void {
    const { node, time, fields } = record;
    // The client counts whole milliseconds.
    const begunAt = time - (Number(fields["latencyMs"]) + 1) * 1_000;
    const settle = Number(fields["settleMs"]) * 1_000;
    const { causes = [], conflict } = this.#causes?.explainRequest(node, begunAt, time) ?? {};
    const faults = causes.flatMap((cause) =>
      (this.#retransmissions?.prolong(cause) ?? cause.until) + settle >= begunAt ? cause.fault : [],
    );
    if (faults.some(({ hasTouched }) => hasTouched)) return this.#report(record, faults);
    const why = describeLack({ causes: causes.filter(({ fault }) => fault.hasTouched), conflict }, settle);
    if (faults.length === 0) this.#judge(record, [], why);
    else this.#pending.push({ faults, record, why });
  }

  /** Only the rest of the run shows whether a warm-up ends. */
  #judge(record: PointRecord, faults: readonly StartedFault[], why = ""): void {
    if (this.#met.has(record)) this.#pending.push({ faults, record, why });
    else this.#report(record, faults, why);
  }

  /** A step with `until` has waited for its whole `within`, in which some fault acted. Its client keeps waiting. */
  #onOverdue(record: PointRecord): void {
    const { node, time, fields } = record;
    const from = time - Number(fields["withinMs"]) * 1_000;
    // Only a success shows which nodes the step needs. A worker that a fault stopped before its first call has no contacts.
    const isNear = (fault: StartedFault): boolean =>
      fields["hasSucceeded"] !== true || this.#neighbourhoods?.isNear(node, fault) !== false;
    const faults = this.#faults?.started.filter((fault) => fault.to >= from && isNear(fault)) ?? [];
    if (faults.length === 0) this.#report(record, [], " No fault acted on anything that it needed in that time.");
    // A fault without an effect so far may still get one, so the next attempt decides.
    else if (faults.some(({ hasTouched }) => hasTouched)) this.#report(record, faults);
  }

  /** A client knows only when the faults ended. It therefore reports a failure as a violation even if TCP, a breaker or a queue prolongs its cause. */
  #listProlonged({ node, time }: PointRecord): StartedFault[] {
    const begunAt = this.#causes?.findFailedRequest(node, time);
    if (begunAt === undefined) return [];
    const { causes = [] } = this.#causes?.explainRequest(node, begunAt, time) ?? {};
    return causes.flatMap(({ fault, until }) => {
      const recoveredAt = Math.max(until, this.#retransmissions?.findRecovery(fault) ?? fault.to);
      return recoveredAt > fault.to && recoveredAt >= begunAt ? fault : [];
    });
  }

  /** @param faults  Those that may have caused the failure. Only one that has had an effect explains it. */
  #report({ id, time, node, fields }: PointRecord, faults: readonly StartedFault[], why = ""): void {
    const { message, expected, observed } = fields;
    const cause = faults.find(({ hasTouched }) => hasTouched);
    const disturbance = cause && this.#disturbances.findFault(cause.id);
    const violation = {
      record: id,
      time,
      nodes: [node],
      message: textOf(message) + (disturbance === undefined ? why : ""),
      expected: textOf(expected) || "the expected answer",
      observed: textOf(observed ?? message),
    };
    if (disturbance !== undefined)
      return this.#context.violated(violation, { assumption: NO_FAULT_ON_THE_WAY, disturbance });
    this.#context.judged();
    this.#context.violated(violation);
  }

  #onScript(record: StateRecord): void {
    const { node, time, fields } = record;
    if (record.value !== "down") {
      this.#doubts.set(
        node,
        `the script of ${node} had not ended when the run did; close its connections, or set until`,
      );
      return;
    }
    const ending = `${node} ${describeEnd(record)} at ${formatSeconds(time)}`;
    // Its `until` stops it; any other end from outside cuts its assertions short.
    this.#doubts.set(node, isOwnEnd(record) || fields["reason"] === "stop" ? "" : `the script of ${ending}`);
    if (!isOwnEnd(record)) return;
    const error = textOf(fields["error"]);
    const mayGiveUp = error !== "" && !/^AssertionError\b/.test(error);
    if (mayGiveUp && (this.#exits?.findCause(record) !== undefined || isAllowed(this.#context.run, error))) {
      this.#doubts.set(node, `a script gave up: ${ending}`);
      return;
    }
    this.#context.judged();
    if (!isCleanExit(record))
      this.#violated(
        record,
        `The script of ${ending}. ${this.#output.quote(node)}`,
        "exit code 0",
        describeEnd(record),
      );
  }

  #violated({ id, time, node }: TraceRecord, message: string, expected: string, observed: string): void {
    this.#context.violated({ record: id, time, nodes: [node], message, expected, observed });
  }
}

/** A sentence on why no fault excuses a failure. */
function describeLack({ causes, conflict }: Explanation, settle: Micros): string {
  if (conflict !== undefined)
    return ` ${formatCall(conflict)} got ${conflict.answered?.text ?? ""}, and no fault explains a conflict.`;
  return causes.length === 0
    ? " No fault broke a connection, a process or a call that it needed."
    : ` No fault acted on anything that it needed in the ${formatDuration(settle)} before it.`;
}
