import { describeEnd, isCleanExit, isOwnEnd, isProcessRecord } from "../../trace/process-ends.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import { nameReply, isFailure, type Attempt } from "../outages/attempt.ts";
import { contactsView } from "../outages/contacts.ts";
import { clientDoubtsView, requestLog } from "../outages/requests.ts";
import { PROOF_MIN, TIMES } from "../times.ts";
import type { Violation } from "../../results/verdict.ts";
import type { Assumption } from "../../lab/checkers/assumption.ts";
import { defineChecker, isSought, type CheckerContext, type CheckerFold } from "../../lab/checkers/checker.ts";
import { aftermathView } from "./aftermath.ts";
import { faultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { neighbourhoodsView } from "../../lab/checkers/faults/neighbourhoods.ts";
import { retransmissionsView } from "../../lab/checkers/faults/retransmissions.ts";
import { warmUpsView, type WarmUp } from "./warm-ups.ts";
import type { OtherRuns } from "../../lab/checkers/other-runs.ts";
import { requestInquiryView } from "../recovery/failing-requests.ts";
import { disturbanceLog } from "../../lab/checkers/views/disturbance-log.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import type { Views } from "../../lab/checkers/views/views.ts";
import { generalize } from "../../lab/checkers/sites.ts";
import { OutageErrors } from "./outage-errors.ts";
import { isAllowed, mayHaveFaults, OUTPUT } from "../../lab/checkers/stack/views.ts";

const NO_FAULT_ON_THE_WAY: Assumption = {
  text: "No fault begins an outage. During one, a request may get a 5xx or no answer, or wait longer for its `until`.",
  brokenBy: ["fault"],
  isExpected: true,
};

/** The answers of a server or a proxy that has no routes yet. */
const NOT_YET_SERVING = /^(404|502|503)\b/;
/** What a client records for a server error, or for a request without an answer. */
const UNSERVED = /^5\d\d\b|no answer/;
/** A client with the usual rate of 1/s sends its first request within this time. */
const FIRST_REQUEST_MAX: Micros = 2_000_000;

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
  ],
  isAsked: true,
  create: (context) => new ClientsSucceed(context),
});

/** What the rule needs in a run with faults and clients. */
function readOutageViews(views: Views) {
  const { readySigns, hasRequests = false } = views.run.stack ?? {};
  return {
    faults: views.of(faultLog),
    neighbourhoods: views.of(neighbourhoodsView),
    retransmissions: views.of(retransmissionsView),
    contacts: views.of(contactsView),
    requests: views.of(requestLog),
    errors: new OutageErrors(views),
    aftermath: hasRequests ? views.of(aftermathView) : undefined,
    inquiry: hasRequests ? views.of(requestInquiryView) : undefined,
    warmUps: (readySigns?.size ?? 0) > 0 ? views.of(warmUpsView) : undefined,
  } as const;
}

class ClientsSucceed implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #views: ReturnType<typeof readOutageViews> | undefined;
  readonly #output;
  readonly #disturbances;
  readonly #clientDoubts;
  readonly #scripts: ReadonlySet<string>;
  /** Reasons why a script proves less than it should, by its client. A later violation still counts. */
  readonly #doubts = new Map<string, string>();
  /** Failures that only a warm-up, or faults without an effect so far, can excuse. */
  readonly #pending: {
    readonly faults: readonly StartedFault[];
    readonly record: PointRecord;
    readonly why: string;
  }[] = [];
  /** The failed requests that have met a process which was not ready. */
  readonly #met = new WeakMap<PointRecord, WarmUp>();
  /** The step of each failed request. */
  readonly #steps = new WeakMap<PointRecord, string | undefined>();
  /** By {@link nameReply}: the last failed request that an outage has covered. */
  readonly #counted = new Map<string, { readonly record: PointRecord; readonly attempt: Attempt }>();
  /** The clients that have had an expected answer. */
  readonly #served = new Set<string>();
  #hasOtherFailure = false;

  constructor(context: CheckerContext) {
    this.#context = context;
    const { run, views } = context;
    const hasClients = run.stack?.hasRequests === true || (run.stack?.scripts.length ?? 0) > 0;
    this.#views = hasClients && mayHaveFaults(run) ? readOutageViews(views) : undefined;
    this.#disturbances = views.of(disturbanceLog);
    this.#output = views.of(OUTPUT);
    this.#clientDoubts = views.of(clientDoubtsView);
    this.#scripts = new Set(run.stack?.scripts);
  }

  on(record: TraceRecord): void {
    if (isProcessRecord(record)) {
      if (this.#scripts.has(record.node)) this.#onScript(record);
    } else if (record.kind === "point") {
      const warmUp = this.#views?.warmUps?.findMet(record.node);
      if (warmUp !== undefined) this.#met.set(record, warmUp);
      if (record.name !== "client.expected") this.#steps.set(record, this.#views?.requests.findLast(record.node)?.step);
      if (record.name === "client.failed") return this.#onFailure(record);
      if (record.name === "client.overdue") return this.#onOverdue(record);
      if (record.name === "client.violation") this.#onViolation(record);
      else {
        this.#served.add(record.node);
        this.#context.judged();
      }
    }
  }

  consults(): "early" | "last" | "never" {
    if (this.#views === undefined || (this.#counted.size === 0 && this.#clientDoubts.findFirst() === undefined))
      return "never";
    return this.#views.errors.hasConflict || isSought(this.#context, clientsSucceed) ? "early" : "last";
  }

  async consult(runs: OtherRuns, endTime: Micros, hasFailed: boolean): Promise<void> {
    const { errors, inquiry } = this.#views ?? {};
    await errors?.consult(runs);
    this.#hasOtherFailure = hasFailed && !isSought(this.#context, clientsSucceed);
    if (!this.#hasOtherFailure && errors?.listOwn(endTime)[0] === undefined) await inquiry?.consult(runs, endTime);
  }

  end(endTime: Micros): void {
    const { errors, inquiry, warmUps } = this.#views ?? {};
    for (const { record, faults, why } of this.#pending) {
      const warmUp = this.#met.get(record);
      if (warmUp !== undefined && warmUps?.isOverdue(warmUp, record.time) === true)
        this.#report(record, faults, ` ${warmUp.node} was never ready after its restart.`);
      else this.#report(record, [...faults, ...(warmUp?.faults ?? [])], why);
    }
    for (const own of errors?.listOwn(endTime) ?? []) this.#context.violated(own);
    this.#judgeOpenOutage(endTime);
    const isDecided = inquiry !== undefined && (inquiry.clearsDoubts || "failures" in inquiry.course);
    const reason =
      [...this.#doubts.values()].find((one) => one !== "") ?? (isDecided ? undefined : this.#clientDoubts.findFirst());
    if (reason !== undefined) this.#context.inconclusive(reason);
  }

  #judgeOpenOutage(endTime: Micros): void {
    const { inquiry, retransmissions, faults } = this.#views ?? {};
    if (inquiry === undefined || inquiry.course.type === "ended") return;
    const { course } = inquiry;
    if (course.type !== "unknown") {
      const isOwn = [...this.#counted.values()].some(({ attempt }) => attempt.step === course.failures.last.step);
      if (isOwn || this.#clientDoubts.findFirst() !== undefined) inquiry.report(this.#context, endTime);
      return;
    }
    const damage = inquiry.findLastingDamage(endTime);
    if (damage !== undefined && inquiry.listOpen().some(({ id }) => this.#counted.has(id)))
      return this.#context.unchecked(`whether the outage ends, because ${damage}`);
    const healedAt = inquiry.findHealedAt(endTime) ?? Infinity;
    const recoveries = faults?.effective.map((fault) => retransmissions?.findRecovery(fault) ?? 0) ?? [];
    const freeAt = Math.max(healedAt, ...recoveries.filter(Number.isFinite));
    // A connection that broke while it was idle fails once, however late.
    const unended = inquiry.listOpen().filter(({ failed }) => failed > 1);
    for (const { record, attempt } of unended.flatMap(({ id }) => this.#counted.get(id) ?? [])) {
      const late = attempt.begunAt - freeAt;
      if (late <= PROOF_MIN || this.#views?.requests.findLoad(record.node)?.facts.settle !== undefined) continue;
      const open = `${nameReply(attempt)} as late as ${formatSeconds(record.time)}, although the faults had ended at ${formatSeconds(healedAt)}`;
      if (this.#hasOtherFailure)
        this.#context.unchecked(`whether the outage ends, because another rule had failed; ${open}`);
      else if (late <= TIMES.patience)
        this.#context.warn(`${open}. This run cannot be continued, so let its workload run longer`);
      else
        this.#report(
          record,
          [],
          ` The faults had ended at ${formatSeconds(healedAt)}, and the outage lasted until the end of the run.`,
        );
    }
  }

  /** A request got a 5xx or no answer, after a fault. */
  #onFailure(record: PointRecord): void {
    const { errors, requests } = this.#views ?? {};
    const attempt = requests?.findLast(record.node);
    if (errors === undefined || attempt === undefined) return this.#report(record, []);
    const faults = errors.add(record, { ...attempt, violation: this.#describeFailure(record) });
    if (faults.length === 0) return this.#judge(record, [], errors.explainLack(record, attempt.begunAt));

    const settle = requests?.findLoad(record.node)?.facts.settle;
    const isLate = settle !== undefined && record.fields["isLate"] === true;
    const timely = isLate ? this.#keepActing(faults, attempt.begunAt) : faults;
    if (timely.length === 0)
      return this.#judge(
        record,
        [],
        ` No fault acted during the request or in the ${formatDuration(settle ?? 0)} before it, which is the workload's settle.`,
      );
    this.#counted.set(nameReply(attempt), { record, attempt });
    if (timely.some(({ hasTouched }) => hasTouched)) this.#report(record, timely);
    else this.#pending.push({ faults: timely, record, why: errors.explainLack(record, attempt.begunAt) });
  }

  /** The `within` of a step may run out while the last fault still acts in ways that its client cannot see. */
  #onViolation(record: PointRecord): void {
    const attempt = this.#views?.requests.findLast(record.node);
    const hasFailed = attempt?.time === record.time && isFailure(attempt);
    this.#judge(record, hasFailed ? this.#keepActing(this.#views?.faults.effective ?? [], attempt.begunAt) : []);
  }

  #keepActing(faults: readonly StartedFault[], time: Micros): StartedFault[] {
    return faults.filter(
      (fault) => fault.to < Infinity && (this.#views?.aftermath?.findEnd(fault) ?? fault.to) >= time,
    );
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
      fields["hasSucceeded"] !== true || this.#views?.neighbourhoods.isNear(node, fault) !== false;
    const faults = this.#views?.faults.started.filter((fault) => fault.to >= from && isNear(fault)) ?? [];
    if (faults.length === 0) this.#report(record, [], " No fault acted on anything that it needed in that time.");
    // A fault without an effect so far may still get one, so the next attempt decides.
    else if (faults.some(({ hasTouched }) => hasTouched)) this.#report(record, faults);
  }

  /** @param faults  Those that may have caused the failure. Only one that has had an effect explains it. */
  #report(record: PointRecord, faults: readonly StartedFault[], why = ""): void {
    const cause = faults.find(({ hasTouched }) => hasTouched);
    const disturbance = cause && this.#disturbances.findFault(cause.id);
    const violation = this.#describeFailure(record, disturbance === undefined ? why : "");
    if (disturbance !== undefined)
      return this.#context.violated(violation, { assumption: NO_FAULT_ON_THE_WAY, disturbance });
    const hint = this.#suggestReady(violation);
    this.#context.judged();
    this.#context.violated({ ...violation, ...(hint !== undefined && { hint }) });
  }

  /** A client starts as soon as its server listens, which may be before that server has its routes or its upstream. */
  #suggestReady({ nodes: [client = ""], time, observed }: Violation): string | undefined {
    if (this.#served.has(client) || !NOT_YET_SERVING.test(observed)) return undefined;
    const { listenTimes = new Map<string, Micros[]>(), stack } = this.#context.run;
    const [server, times] =
      [...listenTimes].sort(([, [a = 0]], [, [b = 0]]) => b - a).find(([, [first = 0]]) => first <= time) ?? [];
    const isFirstRequest = times !== undefined && time - (times[0] ?? 0) <= FIRST_REQUEST_MAX;
    if (server === undefined || !isFirstRequest || stack?.readySigns?.has(server) === true) return undefined;
    return `${server} had only just opened its port. If it listens before it can serve, give it ready: { request: METHOD /PATH }.`;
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
    if (mayGiveUp && (this.#hasGivenUp(record) || isAllowed(this.#context.run, error))) {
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

  /** A script checks the system, so its error is a finding unless it follows the damage of an outage, with no success in between. */
  #hasGivenUp({ node, time }: StateRecord): boolean {
    if (this.#views === undefined) return false;
    const { errors, contacts, retransmissions } = this.#views;
    const caller = contacts.of(node);
    const faults = errors.listFaultsOfEnd(node, time);
    // A look-up that fails and a write that is held leave no call.
    const isUnseen = (fault: StartedFault): boolean =>
      !fault.isOfClocks &&
      fault.touchedAt >= caller.succeededAt &&
      retransmissions.findRecovery(fault) + TIMES.patience >= time;
    return faults.length > 0 && (caller.hasGivenUp(time) || (caller.succeededAt < time && faults.some(isUnseen)));
  }

  #violated({ id, time, node }: TraceRecord, message: string, expected: string, observed: string): void {
    const { run } = this.#context;
    const crash = this.#output.findCrash(node, time)?.signature;
    const site = `the script ${generalize(crash === undefined ? observed : `fails with ${crash}`, run)}`;
    this.#context.violated({ record: id, time, nodes: [node], site, message, expected, observed });
  }

  #describeFailure(record: PointRecord, why = ""): Violation {
    const { id, time, node, fields } = record;
    const { message, expected, observed, step = this.#steps.get(record) } = fields;
    const answer = textOf(observed ?? message);
    const isUnserved = UNSERVED.test(answer);
    const subject = step === undefined ? generalize(textOf(message), this.#context.run) : textOf(step);
    return {
      record: id,
      time,
      nodes: [node],
      site: `${isUnserved ? "no good" : "a wrong"} answer to ${subject}`,
      message: textOf(message) + why,
      expected: textOf(expected) || "the expected answer",
      observed: answer,
      ...(isUnserved && { facts: { isUnserved } }),
    };
  }
}
