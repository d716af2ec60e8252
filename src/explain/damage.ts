// The start of every explanation: the data, the request or the error that a violation is about.
import { findError } from "../trace/findings.ts";
import type { ErrorOutcome, RunResult } from "../trace/result.ts";
import type { Verdict, Violation } from "../trace/verdict.ts";
import type { CallStep, Request, RequestLog, RequestStep } from "./request-log.ts";
import { findBest, findIdsIn, hasFailed, listCalls, listIds } from "./requests.ts";
import { findIn, isTelling, listChanged, listTouches, type Touch, type Touches } from "./touches.ts";

/** Strength of the link to the damage: none, its table, its row or id, or the violation names it. */
export type Link = 0 | 1 | 2 | 3;

export interface Damage {
  /**
   * `failure`: a request hung, failed or threw. `twice`: an effect happened twice. `data`: a value or an answer is wrong.
   * `pair`: two requests at once left other data than their two orders.
   */
  readonly kind: "data" | "twice" | "failure" | "pair";
  /** The requests and steps that the violation is about. The offending step is the last. */
  readonly requests: readonly Request[];
  readonly steps: readonly RequestStep[];
  /** The reads that saw the wrong data. */
  readonly probes: readonly Touch[];
  /** Ids in the violation's own words, and in the rows of a failed check. */
  readonly ids: ReadonlySet<string>;
  /** True if the check expected no rows, so that those it returned are the wrong ones. */
  readonly listsOffenders: boolean;
  /** The tables, columns, keys and routes in which the run differs from those that pass. `*` stands for any text. */
  readonly places?: readonly string[];
  readonly error?: ErrorOutcome | undefined;
}

const FAILURE_RULES = /^(requests-end|recovers|no-uncaught-exception|no-failed-exit)$/;
const PROBES_MAX = 200;
/** Time in which a client reads the body of an answer and reacts, µs. */
const REACTION = 20_000;

/** A broken rule about data says more than the crash beside it. */
export function findFirstViolated(result: RunResult): Verdict | undefined {
  const isCrash = ({ violation }: Verdict): number =>
    Number(violation !== undefined && findCrash(result, violation) !== undefined);
  return result.verdicts
    .filter(({ violation }) => violation !== undefined)
    .sort((a, b) => isCrash(a) - isCrash(b) || (a.violation?.time ?? 0) - (b.violation?.time ?? 0))[0];
}

function findCrash(result: RunResult, violation: Violation): ErrorOutcome | undefined {
  return violation.nodes.every((id) => isMember(result, id)) ? findError(result, violation) : undefined;
}

export function isMember({ nodes }: RunResult, id: string): boolean {
  return nodes.some((node) => node.id === id && node.role === "node");
}

export function findDamage(
  { checker }: Verdict,
  violation: Violation,
  { result, log }: { result: RunResult; log: RequestLog },
): Damage {
  const records = new Set([violation.record, ...(violation.related ?? [])]);
  const causes = violation.lines?.filter(({ isCause }) => isCause) ?? [];
  const named = [
    ...log.calls.filter(({ call }) =>
      [call.sent, call.effect, call.answered, call.returned, call.lost].some((one) => one && records.has(one.record)),
    ),
    ...log.points.filter(
      ({ record, node, time, point }) =>
        records.has(record) ||
        causes.some((line) => line.node === node && line.time === time && line.text === point.fields["text"]),
    ),
  ].sort((a, b) => a.record - b.record);
  const [node = ""] = violation.nodes;
  const own = isMember(result, node)
    ? []
    : log.calls.filter(
        (step) => step.node === node && step.time <= violation.time && step.call.request.isHandshake !== true,
      );
  const ids = new Set(
    findIdsIn(violation.message.replace(/\b\d+\.\d{3} s\b|\bcode \d+|:\d+:\d+|\b\d+(ms|s|m)\b/g, "")),
  );
  for (const { id } of result.nodes) ids.delete(id);
  const base = { requests: [], steps: [], probes: [], ids, listsOffenders: false };
  if (violation.comparison !== undefined) {
    const { requests: compared, places } = violation.comparison;
    const requests = compared.flatMap(({ call }) => findHandler(log.calls.find((step) => step.call.id === call)) ?? []);
    return { ...base, kind: compared.length > 1 ? "pair" : "data", requests, places, ids: new Set() };
  }
  if (checker === "finally") {
    const probes = own.slice(-PROBES_MAX).flatMap(listProbes);
    const listsOffenders = violation.observed.endsWith("expected []");
    if (listsOffenders) for (const id of own.slice(-1).flatMap(listIds)) ids.add(id);
    return { ...base, kind: "data", probes, listsOffenders };
  }
  const findOwner = (step: RequestStep): Request[] => {
    const request = isMember(result, step.node) || step.type === "point" ? step.request : step.served;
    return request !== undefined && isMember(result, request.node) ? [request] : [];
  };
  if (checker.startsWith("at-most-once") && named.length > 1) {
    const steps = [named[0], named.at(-1)] as RequestStep[];
    return { ...base, kind: "twice", steps, requests: [...new Set(steps.flatMap(findOwner))] };
  }
  const call = findReported(own, violation, ids);
  const steps = named.length > 0 ? named : call === undefined ? [] : [call];
  const hung =
    checker === "requests-end"
      ? log.requests.findLast((one) => one.node === node && one.kind === "request" && one.record <= violation.record)
      : undefined;
  const requests = [...new Set(hung === undefined ? steps.flatMap(findOwner) : [hung])];
  const offending = steps.at(-1);
  const isFailure = FAILURE_RULES.test(checker) || (offending?.type === "call" && hasFailed(offending.call));
  if (isFailure)
    return { ...base, kind: "failure", steps, requests, ids: new Set(), error: findCrash(result, violation) };
  return {
    ...base,
    kind: "data",
    steps,
    requests,
    probes: steps.flatMap((step) => (step.type === "call" ? listProbes(step) : [])),
  };
}

/** The call that a client complains about: it has just ended, or it has an id of the complaint. */
function findReported(calls: readonly CallStep[], { time }: Violation, ids: ReadonlySet<string>): CallStep | undefined {
  return findBest(calls.toReversed(), (step) => {
    const { returned, lost } = step.call;
    const age = time - Math.min(returned?.time ?? Infinity, lost?.time ?? Infinity);
    const hasId = listIds(step).some((id) => ids.has(id));
    const isRecent = age >= 0 && age <= REACTION;
    return age >= 0 && (isRecent || hasId)
      ? 4 * Number(isRecent) + 3 * Number(hasId) + Number(age === 0) + Number(returned !== undefined) / 2
      : 0;
  });
}

/** The request that handled a call, behind any proxy that only passed it on. */
function findHandler(step: CallStep | undefined): Request | undefined {
  const [only, ...others] = step?.served === undefined ? [] : listCalls(step.served);
  const isPassedOn = others.length === 0 && only?.call.request.operation === step?.call.request.operation;
  return (isPassedOn && only !== undefined ? findHandler(only) : undefined) ?? step?.served;
}

/** The reads of a call, also those that a service made for it. */
function listProbes(step: CallStep): Touch[] {
  const inner = step.served === undefined ? [] : listCalls(step.served).flatMap(listProbes);
  return [...listTouches(step).filter(({ mode }) => mode === "read"), ...inner];
}

function isAt(touch: Touch, place: string): boolean {
  const parts = place.split("*").map((part) => part.replace(/[^\w]/g, "\\$&"));
  const pattern = new RegExp(`^${parts.join(".*")}(\\.|$)`);
  const columns = touch.mode === "update" ? listChanged(touch).map((column) => `${touch.name}.${column}`) : [];
  const isNamed = [touch.name, touch.step.call.request.kind].some(
    (name) => place === name || (touch.mode !== "update" && place.startsWith(`${name}.`)),
  );
  return isNamed || columns.includes(place) || (parts.length > 1 && pattern.test(touch.name));
}

/** Rates how much a step or a request has to do with the damage. */
export class Links {
  readonly #damage: Damage;
  readonly #touches: Touches;
  readonly #ofRequests = new Map<Request, Link>();

  constructor(damage: Damage, touches: Touches) {
    this.#damage = damage;
    this.#touches = touches;
  }

  hasId(step: RequestStep | undefined): boolean {
    const { ids } = this.#damage;
    return step !== undefined && ids.size > 0 && listIds(step).some((id) => ids.has(id));
  }

  ofTouch(touch: Touch): Link {
    if (this.#damage.steps.includes(touch.step)) return 3;
    if (
      this.hasId(touch.step) ||
      (touch.mode !== "read" && this.#damage.places?.some((place) => isAt(touch, place)) === true)
    )
      return 2;
    return Math.max(0, ...this.#damage.probes.map((probe) => this.#compare(probe, touch))) as Link;
  }

  ofRequest(request: Request): Link {
    let link = this.#ofRequests.get(request);
    if (link !== undefined) return link;
    const { requests, ids } = this.#damage;
    const hasId =
      [request.inbound, ...request.steps].some((step) => this.hasId(step)) ||
      findIdsIn(request.name).some((id) => ids.has(id));
    const writes = this.#touches.of(request).filter(({ mode }) => mode !== "read");
    link = requests.includes(request)
      ? 3
      : hasId
        ? 2
        : writes.reduce<Link>((most, one) => Math.max(most, this.ofTouch(one)) as Link, 0);
    this.#ofRequests.set(request, link);
    return link;
  }

  #compare(probe: Touch, touch: Touch): Link {
    const overlap = this.#touches.compare(probe, touch);
    if (overlap === "none") return 0;
    const row = this.#touches.describeRow(touch);
    const cells = probe.rows
      .flatMap((one) => Object.entries(one))
      .filter(([column, value]) => isTelling(value) && findIn(row, column) !== undefined);
    if (cells.some(([column, value]) => findIn(row, column)?.includes(value as string))) return 2;
    if (this.#damage.listsOffenders && cells.length > 0) return 0;
    const conditions = Object.entries(probe.where ?? {}).filter(([, values]) => values.some(isTelling));
    const setsWanted = conditions.some(
      ([column, values]) => listChanged(touch).includes(column) && values.includes(findIn(touch.sets, column) ?? ""),
    );
    const isOwnKey = probe.where === undefined && this.#damage.ids.size === 0;
    return setsWanted || (overlap === "proved" && (conditions.length > 0 || isOwnKey)) ? 2 : 1;
  }
}
