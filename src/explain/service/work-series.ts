// Each attempt at each kind of work, of which the rules keep only a tally.
import { isRecent } from "../../service/regular/normal.ts";
import { classifyWork, WORK_TYPES, type WorkType } from "../../service/regular/regular-work.ts";
import { CLIENTS, hasSucceeded } from "../../service/regular/success-log.ts";
import type { Sighting, Span } from "../../service/regular/tally.ts";
import { findClusterName } from "../../topology/clusters.ts";
import { isErrorAnswer, type Call } from "../../trace/calls/call.ts";
import type { Micros } from "../../trace/record.ts";
import { PROBE_NODE } from "../../trace/script-records.ts";
import type { CallStep } from "../request-log.ts";
import type { ServiceRun } from "./service-run.ts";
import { withoutPeriod } from "../../text/words.ts";

/** Fewer or closer successes are one job, and show no rhythm. */
const RHYTHM = { count: 3, length: 1_000_000 } as const;

/** One call or message. For a request of a client, `node` is its server. */
export interface Attempt extends Sighting {
  /** `refused`: a working server did nothing, as for a busy lock. `open`: no answer came while the process lived. */
  readonly outcome: "ok" | "refused" | "failed" | "open";
  readonly end: Micros;
  readonly step?: CallStep;
}

export interface WorkSeries {
  /** Equal in all runs of a scenario. */
  readonly id: string;
  readonly operation: string;
  /** `POST /prices`, masked. */
  readonly label: string;
  readonly type: WorkType;
  /** True for the calls of a lock. */
  readonly isOfLock: boolean;
  readonly attempts: readonly Attempt[];
  /** Those of processes that had finished their start, in the order of their ends. */
  readonly successes: readonly Attempt[];
  /** The longest time between two successes with no fault between them; absent if it shows no rhythm. */
  readonly gapMax: Micros | undefined;
  /** The usual time for an answer. */
  readonly latency: Micros;
}

/** A time without a success, from the end of `last` to that of `next` or of the run. */
export interface Pause extends Span {
  readonly last: Attempt;
  readonly next: Attempt | undefined;
}

export function listWorkSeries(run: ServiceRun): WorkSeries[] {
  const { log, services, result } = run;
  const clusters = new Map(result.nodes.map((one) => [one.id, one.role === "client" ? CLIENTS : findClusterName(one)]));
  const groups = new Map(result.nodes.map(({ id, group = id }) => [id, group]));
  const kinds = new Map<string, { id: string; operation: string; attempts: Attempt[] }>();
  const add = (operation: string, attempt: Attempt): void => {
    const id = `${clusters.get(attempt.node)} ${clusters.get(attempt.peer)} ${operation}`;
    // A server and its client may run one file, and the two directions between them are not the same work.
    const isInCluster = attempt.step === undefined && clusters.get(attempt.node) === clusters.get(attempt.peer);
    const key = isInCluster ? `${id} ${groups.get(attempt.peer)}` : id;
    if (services.includes(attempt.node))
      kinds.getOrInsertComputed(key, () => ({ id, operation, attempts: [] })).attempts.push(attempt);
  };
  for (const step of log.calls) {
    const { id, from, to, request, sent, returned, closed } = step.call;
    if (request.isHandshake === true || from === PROBE_NODE) continue;
    const ends = clusters.get(from) === CLIENTS ? { node: to, peer: from } : { node: from, peer: to };
    const end = Math.min(
      returned?.time ?? Infinity,
      closed?.time ?? Infinity,
      run.findLifetime(from, sent.time)?.to ?? run.endTime,
    );
    add(request.kind, { ...sent, ...ends, call: id, outcome: findOutcome(step.call), end, step });
  }
  for (const { from, to, time, record } of log.deliveries) {
    const ends = services.includes(to) ? { node: to, peer: from } : { node: from, peer: to };
    add(ends.node === to ? "messages from" : "messages to", { time, record, ...ends, outcome: "ok", end: time });
  }

  // A client sends a whole script only while its server lacks it, so that call has no rhythm.
  const fallbacks = new Set(
    log.calls.flatMap(({ call: { request, answered } }) =>
      answered?.retryKind === request.kind ? [] : (answered?.retryKind ?? []),
    ),
  );
  const all = [...kinds.values()].map(({ id, operation, attempts }): WorkSeries => {
    const { node: own, peer, step } = attempts.at(-1) as Attempt;
    const group = groups.get(peer) === groups.get(own) ? "its peers" : (groups.get(peer) ?? peer);
    const successes = attempts
      .filter(({ outcome, node, time }) => outcome === "ok" && time >= (run.findLifetime(node, time)?.readyAt ?? 0))
      .sort((a, b) => a.end - b.end);
    return {
      id,
      operation,
      label:
        step === undefined ? `${operation} ${group}` : run.quote(step.call.request.label ?? shortenKind(operation)),
      // A poll for a job says less than the job.
      type:
        step?.call.request.mayWait === true && services.includes(step.node)
          ? "read"
          : classifyWork({ cluster: clusters.get(step?.node ?? "") ?? "", lastCall: step?.call }),
      isOfLock: step !== undefined && log.leases.isLeaseCall(step.call),
      attempts,
      successes,
      gapMax: fallbacks.has(operation) ? undefined : measureGap(successes, run.faults),
      latency: measureLatency(attempts, run.faults),
    };
  });
  const rank = ({ type, isOfLock }: WorkSeries): number => (isOfLock ? WORK_TYPES.length : WORK_TYPES.indexOf(type));
  return all.sort((a, b) => rank(a) - rank(b) || b.successes.length - a.successes.length);
}

/** A list in brackets after the first few words says little, and would fill the label. */
function shortenKind(kind: string): string {
  return kind.replace(/^((?:[^\s(]+ ){2}[^\s(]+) \([^()]*,.*/s, "$1");
}

export function findOutcome(call: Call): Attempt["outcome"] {
  const { answered, returned, lost, closed } = call;
  if (answered === undefined || returned === undefined) return closed === undefined ? "open" : "failed";
  if (hasSucceeded(call)) return "ok";
  return isErrorAnswer(answered) || lost?.by === "caller" ? "failed" : "refused";
}

export function overlaps(one: Span, other: Span): boolean {
  return one.from <= other.to && other.from <= one.to;
}

function listGaps(successes: readonly Attempt[], endTime: Micros): Pause[] {
  return successes.map((last, i) => ({
    from: last.end,
    to: successes[i + 1]?.end ?? endTime,
    last,
    next: successes[i + 1],
  }));
}

function measureGap(successes: readonly Attempt[], faults: readonly Span[]): Micros | undefined {
  const calm = listGaps(successes, 0).filter((gap) => gap.next && !faults.some((fault) => overlaps(fault, gap)));
  const length = calm.reduce((sum, { from, to }) => sum + to - from, 0);
  if (successes.length < RHYTHM.count || length < RHYTHM.length) return undefined;
  return calm.reduce((longest, { from, to }) => Math.max(longest, to - from), 0);
}

/** A call that waits for an event may take its whole timeout at any time. */
function measureLatency(attempts: readonly Attempt[], faults: readonly Span[]): Micros {
  const calm = attempts.filter(
    ({ step, time, end }) => step?.call.returned && !faults.some((fault) => overlaps(fault, { from: time, to: end })),
  );
  const lengths = calm.map(({ time, end }) => end - time).sort((a, b) => a - b);
  return lengths.at(calm[0]?.step?.call.request.mayWait === true ? -1 : lengths.length >> 1) ?? 0;
}

/** The times in which the work missed its rhythm on all nodes before `endTime`. */
export function listPauses({ successes, gapMax }: WorkSeries, endTime: Micros): Pause[] {
  if (gapMax === undefined) return [];
  return listGaps(successes, endTime).filter(
    ({ from, to }) => !isRecent({ last: from }, gapMax, Math.min(to, endTime)),
  );
}

/** True if an attempt waited far longer for its answer than is usual. */
export function isSlow({ time, end }: Attempt, { latency }: WorkSeries): boolean {
  return !isRecent({ last: time }, latency, end);
}

/** Continues "gets". */
export function describeAnswer({ step }: Attempt, run: ServiceRun): string {
  const { answered, returned, lost, closed } = step?.call ?? {};
  if (answered !== undefined && returned !== undefined && lost?.by !== "caller")
    return withoutPeriod(run.quote(answered.text, 90));
  return closed?.by === "server" ? "a closed connection" : "no answer";
}
