import type { TraceListener } from "../../../../trace/listeners.ts";
import type { TraceRecord } from "../../../../trace/record.ts";
import type { Members, RowReader } from "../../../../trace/rows.ts";

type Receiver = (record: TraceRecord) => void;

/** Passes records that are already objects to listeners, as a trace would: by their triggers, and as rows where they ask for that. */
export function createDispatcher(listeners: readonly TraceListener[], members: Members): Receiver {
  const routes = new Map<string, Receiver[]>();
  return (record) => {
    const trigger = `${record.kind}:${nameOf(record)}`;
    let route = routes.get(trigger);
    if (route === undefined) {
      route = listeners
        .filter(({ triggers }) => triggers.some((filter) => matches(filter, trigger)))
        .map((listener) => {
          const target = listener.target ?? listener;
          const reader = target.rowReaders?.find(({ layout }) => layout.triggers.includes(trigger));
          return reader === undefined ? (one) => target.on(one) : (one) => readRow(one, reader, members);
        });
      routes.set(trigger, route);
    }
    for (const receive of route) receive(record);
  };
}

function nameOf(record: TraceRecord): string {
  if ("type" in record) return record.type;
  if (record.kind === "state") return record.key;
  if (record.kind === "fault") return record.fault;
  return record.kind === "complete" ? record.outcome : record.name;
}

function matches(filter: string, trigger: string): boolean {
  if (!filter.includes(":")) return trigger.startsWith(`${filter}:`);
  return filter.endsWith("*") ? trigger.startsWith(filter.slice(0, -1)) : filter === trigger;
}

function readRow(record: TraceRecord, { layout, read }: RowReader, members: Members): void {
  const { id, time, node } = record;
  const member = members.number(node);
  const peer = "to" in record ? record.to : "from" in record ? record.from : "";
  const fields = "message" in record ? record.message : "fields" in record ? record.fields : {};
  if (member >= 0) read({ id, time, node, member, peer, peerMember: members.number(peer) }, layout.rowOf(fields));
}
