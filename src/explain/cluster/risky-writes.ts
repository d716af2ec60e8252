// A script, a final check or a sum shows that data is wrong, but not by which writes. These steps show the calls that were at risk, and claim no more.
import type { Call, CallEvent } from "../../trace/calls/call.ts";
import type { AccountStep, Moment, WritesMark } from "../../results/cluster-explanation.ts";
import { truncateWords } from "../../trace/decoder.ts";
import type { Violation } from "../../results/verdict.ts";
import { listWords, plural } from "../../text/words.ts";
import { describeCall } from "../step-text.ts";
import { sampleMoments } from "./anomaly-steps.ts";
import type { ClusterRun } from "./cluster-run.ts";
import { isPowerLoss } from "./power-losses.ts";

type Confirmed = Call & { readonly answered: CallEvent };

const CALL_MAX = 48;
/** Time in which a script reads an answer and fails, µs. */
const REACTION = 20_000;

/** For each node, the writes that it confirmed while it was cut off from a majority, or between its last sync and a power loss. */
export function describeRiskyWrites(run: ClusterRun, until: Moment): AccountStep[] {
  const isClient = (node: string): boolean =>
    !run.members.includes(node) || (run.isOwnCode(node) && run.topology.listPeers(node).length === 0);
  const clients = new Set(run.result.nodes.map(({ id }) => id).filter(isClient));
  const writes = run.log.calls
    .map(({ call }) => call)
    .filter((call): call is Confirmed => isConfirmedWrite(call) && clients.has(call.from))
    .filter(({ answered }) => answered.record <= until.record);
  return [...Map.groupBy(writes, ({ to }) => to)].flatMap(([node, own]) => {
    const peers = run.topology.listPeers(node);
    const listCutPeers = ({ answered }: Confirmed): string[] =>
      peers.filter((peer) => {
        const cut = run.findCut(node, peer, answered);
        return cut !== undefined && !run.isRuledOut(cut.id);
      });
    const alone = own.filter((call) => peers.length > 0 && 2 * listCutPeers(call).length >= peers.length + 1);
    const [first] = alone;
    if (first !== undefined) {
      const cutOff = `While it is cut off from ${listWords(listCutPeers(first))}`;
      return [describeWrites(alone, { opening: cutOff, label: "confirmed while cut off" })];
    }
    const crash = run
      .statesOf(node)
      .findLast((state) => isPowerLoss(state) && state.id < until.record && !run.isRuledOut(state.id));
    if (crash === undefined || run.writesOf(node).length === 0) return [];
    const sync = run.diskOf(node).findLast(({ name, id }) => name === "disk.sync" && id < crash.id)?.id ?? -1;
    const unsynced = own.filter(
      ({ received, answered }) => (received?.record ?? -1) > sync && answered.record < crash.id,
    );
    return unsynced.length === 0
      ? []
      : [describeWrites(unsynced, { opening: "Without a sync", label: "confirmed without a sync" })];
  });
}

function isConfirmedWrite({ request, answered }: Call): boolean {
  if (answered?.outcome !== "ok" || request.isHandshake === true || request.isTentative === true) return false;
  return request.control === "commit" || (request.isRead === false && request.control === undefined);
}

function describeWrites(
  calls: readonly Confirmed[],
  { opening, label }: { opening: string; label: string },
): AccountStep {
  const [first] = calls as [Confirmed];
  const moments = calls.map(({ answered: { time, record } }) => ({ time, record })).sort((a, b) => a.record - b.record);
  // The method of a request to a service does not prove that it writes.
  const noun = first.decoder.isForServices === true ? "request" : "write";
  const count = plural(calls.length, noun);
  const example = `${calls.length > 1 ? ", such as" : ":"} ${nameCall(first)}`;
  const mark: WritesMark = {
    type: "writes",
    node: first.to,
    moments: sampleMoments(moments),
    text: `${count} ${label}`,
    isLost: false,
  };
  return { ...(moments[0] as Moment), text: `${opening}, ${first.to} confirms ${count}${example}.`, marks: [mark] };
}

function nameCall(call: Call): string {
  return truncateWords(describeCall(call, { isBare: false }), CALL_MAX);
}

/** The answer on which a client failed at once. If a service read that from one server, the answer of that server. */
export function describeLastAnswer(run: ClusterRun, { nodes: [client = ""], time }: Violation): AccountStep[] {
  if (run.members.includes(client)) return [];
  const step = run.log.calls.findLast(
    ({ call: { from, returned } }) => from === client && returned !== undefined && returned.time <= time,
  );
  if (step === undefined || time - (step.call.returned?.time ?? 0) > REACTION) return [];
  const inner = (step.served?.steps ?? []).flatMap((one) =>
    one.type === "call" && one.call.request.isHandshake !== true ? [one.call] : [],
  );
  const [only] = inner;
  const call =
    only !== undefined && inner.length === 1 && run.topology.listPeers(step.call.to).length === 0 ? only : step.call;
  const { received, answered, to: node } = call;
  if (received === undefined || answered === undefined) return [];
  const from = { time: received.time, record: received.record };
  const to = { time: answered.time, record: answered.record };
  const text = `${node} answers ${nameCall(call)} with ${truncateWords(answered.text, CALL_MAX)}`;
  const label = truncateWords(nameCall(call), 28);
  return [
    {
      ...to,
      text: `${text.replace(/\.$/, "")}${text.endsWith("…") ? "" : "."}`,
      marks: [{ type: "operation", node, from, to, text: label, tone: "read" }],
    },
  ];
}
