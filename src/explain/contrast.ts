import { truncate } from "../trace/decoder.ts";
import type { Contrast, Explanation } from "../results/explanation.ts";
import { findMainLine, formatLine } from "./code-locations.ts";
import type { CallStep, LoggedRequest, RequestLog } from "./request-log.ts";
import { describeAnswer } from "./step-text.ts";
import { hasFailed, listCalls, readWhole } from "./requests.ts";

const DIFFERENCES_MAX = 3;
const ANSWER_MAX = 32;

type Difference = Contrast["differences"][number];

/**
 * Finds the answers that differ in a run of the same seed that passes. Only those of the explanation's numbered steps and of its
 * requests count, and only if both runs got one: that a fault prevents a call or an answer is no news.
 */
export function compareAnswers({ columns, rows }: Explanation, here: RequestLog, there: RequestLog): Difference[] {
  const records = new Set(rows.flatMap(({ number, record }) => (number === undefined ? [] : record)));
  const isNumbered = ({ call }: CallStep): boolean =>
    [call.effect, call.answered, call.received].some((one) => one && records.has(one.record));
  const all = columns.flatMap(({ letter, task }) => {
    const request = here.requests[task];
    const twin = request && findTwin(request, here, there);
    if (request === undefined || twin === undefined) return [];
    const others = listCalls(twin);
    const steps = listCalls(request).flatMap((step, i, own) => {
      const isSame = (other: CallStep): boolean => readWhole(other.call) === readWhole(step.call);
      const what = `${letter}'s ${step.call.request.kind.split(" ", 1).join("")}${step.place ? ` at ${formatLine(findMainLine(step) ?? step.place)}` : ""}`;
      return isNumbered(step) ? compare(what, step, others.filter(isSame)[own.slice(0, i).filter(isSame).length]) : [];
    });
    return [...steps, ...compare(`${letter}'s answer`, request.inbound, twin.inbound)];
  });
  return all.slice(0, DIFFERENCES_MAX);
}

/** A request is matched by its client, its text and its number among equal ones. Timers and loops have no such identity. */
function findTwin(request: LoggedRequest, here: RequestLog, there: RequestLog): LoggedRequest | undefined {
  const identify = ({ kind, name, inbound, node }: LoggedRequest): string =>
    inbound === undefined ? `${kind} ${node} ${name}` : `${inbound.node} ${readWhole(inbound.call)}`;
  const isSame = (one: LoggedRequest): boolean => identify(one) === identify(request);
  return request.kind === "tick"
    ? undefined
    : there.requests.filter(isSame)[here.requests.filter(isSame).indexOf(request)];
}

function compare(what: string, own: CallStep | undefined, other: CallStep | undefined): Difference[] {
  if (own === undefined || other === undefined || hasFailed(own.call) || hasFailed(other.call)) return [];
  const [here, there] = [own, other].map(({ call }) => describeAnswer(call, { isBare: false })) as [string, string];
  // Rows with generated ids and times always differ.
  const isReadable =
    Math.max(here.length, there.length) <= ANSWER_MAX || here.split(":", 1)[0] !== there.split(":", 1)[0];
  return here === there || !isReadable
    ? []
    : [{ what, here: truncate(here, ANSWER_MAX), there: truncate(there, ANSWER_MAX) }];
}
