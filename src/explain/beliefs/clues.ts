// What a failure itself says about the variables that matter: its nodes, its key, its lost values, and the start of its trouble.
import type { Micros, SentRecord } from "../../trace/record.ts";
import type { FailedRun } from "../failed-run.ts";

/** Without a fault, the trouble is sought in so much time before the failure. */
const RECENT: Micros = 2_000_000;
/** Records before the failure in which the last request of a client is sought. */
const RECORDS_MAX = 20_000;

export interface Clues {
  readonly time: Micros;
  /** The start of the first fault. What held before it counts as usual. */
  readonly since: Micros;
  /** The members that the failure is about, the most concerned first. */
  readonly nodes: readonly string[];
  /** Those that the violation itself names. */
  readonly blamed: readonly string[];
  /** Words that name the entry which is wrong. */
  readonly keys: ReadonlySet<string>;
  /** The values that should have been there, and those that were there in their place. */
  readonly expected: ReadonlySet<string>;
  readonly observed: ReadonlySet<string>;
  /** The words of the rule's own message. */
  readonly mentioned: ReadonlySet<string>;
  /** For a failure that a client has seen: the time of its last request. */
  readonly askedAt: Micros | undefined;
}

export function gatherClues(run: FailedRun): Clues {
  const { result, trace, account } = run;
  const { violation } = account.main;
  const { time } = account.moment;
  const members = new Set(result.nodes.flatMap(({ id, role }) => (role === "node" ? id : [])));
  const faults = result.faults.filter(({ touched, startedAt }) => touched > 0 && startedAt > 0 && startedAt <= time);
  const { operations = [], culprit = -1 } = violation.anomaly ?? {};
  const isOfClient = operations.length === 0 && !violation.nodes.some((node) => members.has(node));
  const request = isOfClient ? findLastRequest(run, members) : undefined;
  const marked = account.steps.flatMap(({ marks }) => marks.flatMap((mark) => ("node" in mark ? mark.node : [])));
  const named = [...violation.nodes, ...operations.flatMap(({ node }) => node ?? []), ...(request ? [request.to] : [])];
  const hit = faults.flatMap(({ groups }) => groups[0] ?? []);
  const own = [...named, ...(operations.length > 0 ? marked : [])].filter((node) => members.has(node));
  const [firstLine = ""] =
    typeof request?.message["data"] === "string" ? request.message["data"].split(/ \S*\r?\n/, 1) : [];
  const key = violation.facts?.["key"] ?? violation.anomaly?.key ?? operations[culprit]?.key ?? firstLine;
  const changed = violation.record >= 0 && violation.record < trace.count ? trace.record(violation.record) : undefined;
  const values = operations.filter((_, i) => i !== culprit).map(({ value }) => value);
  // What a rule has observed may also name the values that would have been right.
  const wrongRead = operations[culprit]?.f === "read" ? JSON.stringify(operations[culprit].value) : undefined;
  const answer = String(violation.facts?.["shown"] ?? wrongRead ?? violation.observed);
  return {
    time,
    since: faults.length > 0 ? Math.min(...faults.map(({ startedAt }) => startedAt)) : time - RECENT,
    nodes: [...new Set([...own, ...(own.length < 2 ? hit.filter((node) => members.has(node)) : [])])],
    blamed: own,
    keys: listWords(String(key)),
    expected: listWords(`${violation.expected} ${violation.observed} ${JSON.stringify(values)}`),
    observed: listWords(answer),
    mentioned: new Set(
      `${account.checker} ${violation.message} ${String(key)} ${changed?.kind === "state" ? changed.key : ""}`.split(
        /[^\w.>-]+/,
      ),
    ),
    askedAt: request?.time,
  };
}

function listWords(text: string): Set<string> {
  return new Set(text.match(/[\w@-]+(?:\.\d+)?/g));
}

function findLastRequest({ trace, account }: FailedRun, members: ReadonlySet<string>): SentRecord | undefined {
  const { time, record: last } = account.moment;
  const end = last < 0 || last >= trace.count ? trace.count - 1 : last;
  for (let id = end; id >= Math.max(0, end - RECORDS_MAX); id--) {
    const record = trace.record(id);
    const isRequest = record.kind === "sent" && !members.has(record.node) && members.has(record.to);
    if (isRequest && record.time <= time && typeof record.message["data"] === "string" && record.message["data"] !== "")
      return record;
  }
  return undefined;
}
