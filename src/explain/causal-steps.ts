// The steps of a failure that has no other explanation: the faults, the last messages that were missing, and what decided.
import { findRunCatalog } from "../catalog/catalog.ts";
import { decodeRecords, findSecrets } from "../catalog/find-secrets.ts";
import type { Contribution } from "../results/run-account.ts";
import type { ContextLine } from "../results/cluster-explanation.ts";
import { whySlice } from "../results/why/slice.ts";
import type { WhyRecord } from "../results/why/why-slice.ts";
import { decodeRecord, truncate, type Decoder } from "../trace/decoder.ts";
import type { TraceRecord } from "../trace/record.ts";
import { recordText } from "../trace/text-trace.ts";
import type { Trace } from "../trace/trace.ts";
import type { FailedRun } from "./failed-run.ts";

/** Number of records that get a step, for each role; the page has the rest. */
const SHOWN = { fault: 2, missing: 2, decisive: 3 };
const TEXT_MAX = 72;

export function listCausalSteps({ result, trace, account }: FailedRun): Contribution | undefined {
  const { violation } = account.main;
  if (account.figure !== "none" || violation.comparison !== undefined) return undefined;
  const { decoders } = findRunCatalog(result);
  const { mask, maskValues } = findSecrets({ result, trace });
  const decoded = decodeRecords({ result, trace });
  const slice = whySlice(trace, violation, account.neededFaults);
  const records = slice.records.filter(({ index }) => !isEndOfEventLoop(trace.record(index)));
  const readFault = ({ index }: WhyRecord): string | undefined => {
    const record = trace.record(index);
    return record.kind === "fault" ? record.fault : undefined;
  };
  const isNeeded = (one: WhyRecord): boolean => account.neededFaults.includes(readFault(one) ?? "");
  const isUndecided = (one: WhyRecord): boolean =>
    !isNeeded(one) && result.faults.some(({ id, isNeeded: own }) => id === readFault(one) && own === undefined);
  const others = (["missing", "decisive"] as const).flatMap((role) => lastOf(records, role, violation.record));
  const describe = ({ index, because }: WhyRecord): ContextLine => ({
    time: trace.time(index),
    record: index,
    text: `${truncate(mask(textOf(decoded, index, decoders)), TEXT_MAX)}: ${maskValues(because)}.`,
  });
  return {
    steps: [...records.filter(isNeeded), ...others].map((one) => ({ ...describe(one), marks: [] })),
    context: lastOf(records.filter(isUndecided), "fault", violation.record).map(describe),
  };
}

/** This timer precedes every natural exit, so it explains none. */
function isEndOfEventLoop(record: TraceRecord): boolean {
  return record.kind === "timer" && record.name === "event loop is empty";
}

/** The last record of a role. For a fault it is the start record. The violation itself is printed above. */
function lastOf(records: readonly WhyRecord[], role: keyof typeof SHOWN, violating: number): readonly WhyRecord[] {
  return records.filter((one) => one.role === role && one.index !== violating).slice(-SHOWN[role]);
}

/** A message as its ends read it. The reason of a loss stands beside it already. */
function describeMessage(trace: Trace, record: TraceRecord, decoders: readonly Decoder[]): string | undefined {
  const decoded = decodeRecord(decoders, trace, record);
  switch (record.kind) {
    case "sent":
      return decoded && `${record.node} -> ${record.to} ${decoded.text}`;
    case "delivered":
      return `${record.node} receives ${decoded?.text ?? record.type} from ${record.from}`;
    case "duplicated":
      return `${record.node} receives ${record.type} from ${record.from} once more`;
    case "dropped":
      return decoded?.kind === "connect"
        ? `${record.from} cannot connect to ${record.node}`
        : `${record.node} misses ${decoded?.text ?? record.type} from ${record.from}`;
    default:
      return undefined;
  }
}

function textOf(trace: Trace, index: number, decoders: readonly Decoder[]): string {
  const record = trace.record(index);
  if (record.kind === "fault") {
    const kind = record.fields["kind"];
    if (typeof kind !== "string") return `fault ${record.fault} ${record.phase}`;
    // A fault without an id is named after its kind.
    return record.fault.startsWith(kind) ? `fault ${record.fault}` : `fault ${record.fault} (${kind})`;
  }
  // The time stands before it already.
  return describeMessage(trace, record, decoders) ?? recordText(record).replace(/^\S+ /, "");
}
