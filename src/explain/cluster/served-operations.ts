// A history has the view of the clients. This file finds the node that served an operation, and the moments at which it did.
import type { ClientOperation } from "../../history/client-operation.ts";
import type { Call } from "../../trace/calls/call.ts";
import type { Moment, Period } from "../../results/cluster-explanation.ts";
import type { DeliveredRecord, RecordId, SentRecord } from "../../trace/record.ts";
import { carriesData, momentOf, type ClusterRun } from "./cluster-run.ts";

type Operation = Pick<ClientOperation, "process" | "node" | "call" | "return" | "outcome">;

/** From the arrival of the request to the answer. Where the records do not show those, the client's call and its end. */
export interface Service extends Period {
  /** The client itself, if no member is known to have been asked. */
  readonly node: string;
  /** True if the records show that the request reached the node. */
  readonly hasArrived: boolean;
  /** The message with the answer. */
  readonly answer?: RecordId | undefined;
  /** A node that only passed the operation on. */
  readonly front?: string;
}

/** Timers between the arrival of an answer and the completion that it causes. */
const HOPS_MAX = 6;
/** Records after a call that are searched for its request. */
const SCAN_MAX = 50_000;

export function findService(operation: Operation, run: ClusterRun): Service {
  const { trace } = run;
  const { process: client, call } = operation;
  const last = operation.return ?? trace.count - 1;
  const requests: SentRecord[] = [];
  const arrivals: DeliveredRecord[] = [];
  const answers: DeliveredRecord[] = [];
  for (let id = call; id <= Math.min(last, call + SCAN_MAX); id++) {
    const record = trace.record(id);
    if (record.kind === "sent" && record.node === client && (carriesData(record) || record.type === "tcp.connect"))
      requests.push(record);
    if (record.kind !== "delivered" || record.sent < call || !carriesData(record)) continue;
    if (record.from === client) arrivals.push(record);
    else if (record.node === client) answers.push(record);
  }

  const responder = operation.outcome === "ok" ? findResponder(operation, run) : undefined;
  const asked = [responder, operation.node, requests.at(-1)?.to].find((one) => run.members.includes(one ?? ""));
  const node = asked ?? client;
  const arrival = arrivals.find((one) => one.node === node);
  const answer = operation.outcome === "info" ? undefined : answers.findLast(({ from }) => from === node)?.sent;
  const at = (record: RecordId): Moment => ({ time: trace.time(record), record });
  const from = arrival === undefined ? at(call) : momentOf(arrival);
  const to = at(answer !== undefined && answer > from.record ? answer : last);
  const direct = { node, from, to, hasArrived: arrival !== undefined, answer };

  const relay = trace.origins?.relays?.find((own) => own.answer === answer);
  if (relay !== undefined) {
    const { request, reply } = relay;
    return { ...direct, node: trace.record(reply).node, from: at(request), to: at(reply), answer: reply, front: node };
  }
  const behind = findCallBehind({ client, node, first: call, last }, run);
  if (behind?.received === undefined) return direct;
  const answered = operation.outcome === "info" ? undefined : behind.answered;
  const end = answered ?? to;
  return {
    node: behind.to,
    from: { time: behind.received.time, record: behind.received.record },
    to: { time: end.time, record: end.record },
    hasArrived: true,
    front: node,
  };
}

/** The sender of the message whose handling completed the operation. A client that follows redirects may have asked another node first. */
function findResponder(
  { process: client, call, return: end = -1 }: Operation,
  { trace }: ClusterRun,
): string | undefined {
  let id = end;
  for (let hops = 0; hops < HOPS_MAX && id > call; hops++) {
    const record = trace.record(id);
    if (record.node !== client) return undefined;
    if (record.kind === "delivered") return record.from;
    id = record.cause;
  }
  return undefined;
}

/** The call by which a service without peers passed a request on to one server of another kind. */
function findCallBehind(
  { client, node, first, last }: { client: string; node: string; first: RecordId; last: RecordId },
  run: ClusterRun,
): Call | undefined {
  if (!run.isOwnCode(node) || run.topology.listPeers(node).length > 0) return undefined;
  const inbound = run.log.calls.filter(
    ({ record, call }) => record >= first && record <= last && call.from === client && call.to === node,
  );
  // Two sessions of one client may overlap. The first request after the call is then the operation's own.
  const calls = (inbound[0]?.served?.steps ?? []).flatMap((step) =>
    step.type === "call" && step.record <= last && step.call.request.isHandshake !== true ? [step.call] : [],
  );
  const wasRefused = ({ answered }: Call): boolean => answered?.outcome === "failed" && answered.record <= last;
  const accepted = calls.filter((call) => call.received !== undefined && !wasRefused(call));
  const servers = new Set(accepted.map(({ to }) => to));
  const [server = ""] = servers;
  if (servers.size !== 1 || run.isOwnCode(server)) return undefined;
  return accepted.findLast(({ request }) => request.isRead === false) ?? accepted.at(-1);
}
