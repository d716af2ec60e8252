import type { Fields, Plain } from "../data/plain.ts";
import type { Micros, TraceRecord } from "./record.ts";
import { describeDropCause } from "./drop-causes.ts";

/**
 * One record as one line, to the microsecond: `t=12.408113 n1 -> n2 vote term=3 …`.
 *
 * @returns Everything the record says but its id and its cause.
 */
export function recordText(record: TraceRecord): string {
  return `t=${timeText(record.time)} ${bodyText(record)}`;
}

function bodyText(record: TraceRecord): string {
  switch (record.kind) {
    case "sent":
      return `${record.node} -> ${record.to} ${record.type}${fieldsText(record.message)}`;
    case "delivered":
      return `${record.node} <- ${record.from} ${record.type} #${record.sent}`;
    case "dropped":
      return `${record.node} misses ${record.type} #${record.sent} from ${record.from}: ${describeDropCause(record.reason, record.fault)}`;
    case "duplicated":
      return `${record.node} <= ${record.from} ${record.type} #${record.sent} once more${record.fault === "" ? "" : ` by ${record.fault}`}`;
    case "state":
      return `${record.node} ${record.key}=${record.value}${fieldsText(record.fields)}`;
    case "point":
      return `${record.node} ${record.name}${fieldsText(record.fields)}`;
    case "invoke":
      return `${record.node} calls ${record.name} ${record.key}${record.value === null ? "" : ` ${JSON.stringify(record.value)}`}`;
    case "complete":
      return `${record.node} gets ${record.outcome} #${record.invoke}${record.value === null ? "" : ` ${JSON.stringify(record.value)}`}`;
    case "fault":
      return `fault ${record.fault} ${record.phase}${fieldsText(record.fields)}`;
    case "timer":
      return `${record.node} timer ${record.name}`;
  }
}

function fieldsText(fields: Fields | Readonly<Record<string, Plain>>): string {
  let text = "";
  for (const [key, value] of Object.entries(fields))
    if (key !== "type") text += ` ${key}=${typeof value === "string" ? value : JSON.stringify(value)}`;
  return text;
}

function timeText(time: Micros): string {
  return `${Math.floor(time / 1_000_000)}.${String(time % 1_000_000).padStart(6, "0")}`;
}
