// A cluster that refuses every read shows no anomaly, although its clients have lost their data for as long as that lasts.
import { readServer } from "../../topology/leadership.ts";
import type { AccountStep, EventMark } from "../../results/cluster-explanation.ts";
import { truncateWords } from "../../trace/decoder.ts";
import type { Plain } from "../../data/plain.ts";
import type { CompleteRecord, InvokeRecord, Micros } from "../../trace/record.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { formatSeconds } from "../../text/units.ts";
import { formatCount, plural } from "../../text/words.ts";
import { momentOf, type ClusterRun } from "./cluster-run.ts";
import { fact } from "./evidence.ts";
import { isReadOperation } from "./operation-words.ts";

const ERROR_MAX = 80;
/** Fewer failures than this do not show that a cluster refuses reads. */
const ATTEMPTS_MIN = 3;
/** A later write of its key replaces one of these, so only the last counts. */
const REPLACING = ["write", "put", "cas"];
const ADDING = ["add", "enqueue", "append", "transfer", "send"];

export interface Unreadable {
  readonly headline: string;
  readonly step: AccountStep;
  /** The end of the last read that succeeded. */
  readonly since: Micros;
}

interface Completed {
  readonly invoke: InvokeRecord;
  readonly end: CompleteRecord;
}

/** @returns `undefined` unless writes were acknowledged, and all reads failed that began after the faults. */
export function describeUnreadable(run: ClusterRun): Unreadable | undefined {
  const operations = [...run.completions.values()].map((end) => ({
    invoke: run.trace.record(end.invoke) as InvokeRecord,
    end,
  }));
  const reads = operations.filter(({ invoke }) => isReadOperation({ f: invoke.name }));
  const lastSuccess = reads.findLast(({ end }) => end.outcome === "ok")?.end.id ?? -1;
  const healed = run.faults.findLast(({ phase }) => phase !== "touch")?.id ?? -1;
  const late = reads.filter(({ invoke }) => invoke.id > healed).map(({ end }) => end);
  if (late.some(({ outcome }) => outcome === "ok")) return undefined;
  // A client that cannot even connect records no operation.
  const errors = [...late, ...run.failedOpenings.filter(({ id }) => id > healed)];
  const count = countWrites(operations);
  const last = errors.sort((a, b) => a.id - b.id).at(-1);
  if (last === undefined || errors.length < ATTEMPTS_MIN || count === 0) return undefined;

  const readError = (one: (typeof errors)[number]): string =>
    readText(one.kind === "point" ? one.fields : one.value, "error");
  const [commonest] = [...Map.groupBy(errors, (one) => readError(one).replace(/\d+/g, "#")).values()].sort(
    (a, b) => b.length - a.length,
  );
  const quote = `"${truncateWords(maskSecrets(readError(commonest?.at(-1) ?? last)), ERROR_MAX)}"`;
  const writes = `${formatCount(count)} acknowledged ${count === 1 ? "write" : "writes"}`;
  const since = lastSuccess < 0 ? "" : ` after ${formatSeconds(run.trace.time(lastSuccess))}`;
  const asked =
    last.kind === "point" ? readServer(last.fields) : readServer((run.trace.record(last.invoke) as InvokeRecord).value);
  const mark: EventMark = {
    type: "event",
    node: asked ?? last.node,
    at: momentOf(last),
    text: "no read succeeds",
    isBad: true,
  };
  const text = `No read succeeds${since}, so ${writes} cannot be read. After the faults, all ${plural(errors.length, "attempt")} fail, ${formatCount(commonest?.length ?? 0)} of them with ${quote}.`;
  return {
    since: lastSuccess < 0 ? 0 : run.trace.time(lastSuccess),
    headline: `${writes} cannot be read: the clients get ${quote}`,
    step: { ...mark.at, text, marks: [mark], isBad: true, evidence: fact(errors.map(momentOf)) },
  };
}

function countWrites(operations: readonly Completed[]): number {
  const acknowledged = operations.filter(({ end }) => end.outcome === "ok").map(({ invoke }) => invoke);
  const keys = new Set(acknowledged.filter(({ name }) => REPLACING.includes(name)).map(({ key }) => key));
  const taken = operations.filter(
    ({ invoke: { name }, end }) =>
      end.outcome === "ok" && (name === "remove" || (name === "dequeue" && readText(end.value, "value") !== "null")),
  );
  return keys.size + Math.max(0, acknowledged.filter(({ name }) => ADDING.includes(name)).length - taken.length);
}

function readText(body: Plain, name: string): string {
  const value = typeof body === "object" && body !== null ? (body as Readonly<Record<string, Plain>>)[name] : body;
  return typeof value === "string" ? value : JSON.stringify(value ?? null);
}
