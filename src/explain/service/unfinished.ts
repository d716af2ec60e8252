// Work that a stalled service has left undone: a first call that it never repeats, and jobs that nobody takes.
import type { Micros } from "../../trace/record.ts";
import { listWords, plural } from "../../text/words.ts";
import { formatLine } from "../code-locations.ts";
import type { CallStep } from "../request-log.ts";
import { livesOn, placeAt, type Change, type Stall } from "./stall-facts.ts";
import { describeAnswer } from "./work-series.ts";

/** A call that failed under the faults and that its process never made again, while that process goes on failing its requests. */
export function findKeptFailure(stall: Stall): Change | undefined {
  const { activity, work, since, healedAt, until } = stall;
  const isFailing = (node: string): boolean =>
    work.some(({ type, attempts }) => {
      const last = attempts.findLast((attempt) => attempt.node === node && attempt.outcome !== "open");
      return type === "request" && last?.outcome === "failed" && last.time > healedAt;
    });
  const sent = work.flatMap(({ type, operation: kind, attempts }) =>
    type === "request"
      ? []
      : attempts.flatMap((attempt) => (attempt.step ? { ...attempt, kind, stack: attempt.step.stack, attempt } : [])),
  );
  const unsent = (activity.trace.origins?.unsent ?? []).map(({ from, to, kind, issuedAt, stack }) => ({
    node: from,
    peer: to,
    kind,
    time: issuedAt,
    end: issuedAt,
    record: -1,
    stack,
    attempt: undefined,
  }));
  const calls = [...sent, ...unsent].filter((call) => call.time <= until && livesOn(call, stall));
  for (const [call, another] of Map.groupBy(calls, ({ node, kind }) => `${node} ${kind}`).values()) {
    if (call?.stack[0] === undefined || another !== undefined) continue;
    const { node, peer, kind, time, end, record, stack, attempt } = call;
    if (end < since || time > healedAt || (attempt && attempt.outcome !== "failed") || !isFailing(node)) continue;
    const answer = attempt ? describeAnswer(attempt, activity) : "no connection";
    const text = `${node}'s first ${activity.quote(kind)} to ${peer} at ${formatLine(call.stack[0])} gets ${answer}. It never makes that call again.`;
    return { record, time, node, text, label: "fails its first call", stack };
  }
  return undefined;
}

/** Writes to a queue that succeed after the last time at which any worker took from it. */
export function findBacklog({ activity, stopped, since, until }: Stall): Change | undefined {
  for (const { attempts, successes } of stopped) {
    const poll = attempts.at(-1)?.step?.call.request;
    const queue = poll?.mayWait === true ? poll.accesses?.[0]?.name : undefined;
    if (queue === undefined) continue;
    const workers = new Set(attempts.map(({ node }) => node));
    const from: Micros = Math.max(since, successes.at(-1)?.end ?? 0);
    // The upkeep of a worker's library names the queue too.
    const isProducer = ({ node, request, call }: CallStep): boolean =>
      !workers.has(node) || request?.kind === "request" || call.request.change === "adds";
    const writes = activity.log.calls.filter((step) => {
      const { request, answered } = step.call;
      const isWrite = answered?.outcome === "ok" && request.isRead !== true && request.mayWait !== true;
      return (
        step.time > from &&
        step.time <= until &&
        isWrite &&
        isProducer(step) &&
        request.accesses?.some(({ name }) => name === queue)
      );
    });
    if (writes[0] === undefined) continue;
    const producers = listWords([...new Set(writes.map(({ node }) => node))]);
    const text = `From here on, accepted jobs wait: ${activity.quote(queue)} gets ${plural(writes.length, "write")} from ${producers}, and no worker's wait on it succeeds.`;
    const { hasCode: _, ...place } = placeAt(writes[0]);
    return { ...place, text, label: "adds jobs that wait", isAction: true };
  }
  return undefined;
}
