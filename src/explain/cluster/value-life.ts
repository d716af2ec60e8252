// The life of a lost value, for a rule that does not name its write as an operation: who took it, where it was copied, and what it missed.
import type { CitedOperation } from "../../history/anomaly.ts";
import type { AccountStep, MessageMark, Moment } from "../../results/cluster-explanation.ts";
import { PROMISE_WORDS } from "../../results/promises.ts";
import type { Verdict } from "../../results/verdict.ts";
import { sentence } from "../../text/words.ts";
import type { InvokeRecord, SentRecord } from "../../trace/record.ts";
import { findOperation } from "../causes/subject.ts";
import { describeGroup } from "./anomaly-steps.ts";
import { momentOf, type ClusterRun } from "./cluster-run.ts";
import { tellFact } from "./code-steps.ts";
import type { ClusterCore } from "./core.ts";
import { HANDLING_US } from "./decisions.ts";
import { nameMessage, quoteContent } from "./message-names.ts";
import { readInvocation, readOperation } from "./named-records.ts";
import { findWrittenValue } from "./operation-words.ts";
import { findService, type Service } from "./served-operations.ts";
import { describeSpread, followWrite } from "./spread.ts";
import { toToken } from "./value-search.ts";

interface Sighting {
  readonly token: string;
  /** The node that has shown the value. */
  readonly witness: string;
  /** Where it was contradicted. */
  readonly reader: Service;
}

/**
 * For a value that one node has shown, and that a later step contradicts.
 *
 * @returns `undefined` unless exactly one operation of a client had written it.
 */
export function addLostValue(core: ClusterCore, run: ClusterRun, sighting: Sighting): ClusterCore | undefined {
  const { token, witness, reader } = sighting;
  const [call, another] = [...run.completions.keys()].filter(
    (id) =>
      id < reader.from.record &&
      toToken(findWrittenValue(readInvocation(run.trace.record(id) as InvokeRecord))) === token,
  );
  if (call === undefined || another !== undefined) return undefined;
  const operation = readOperation(call, run);
  const write = { operation, service: findService(operation, run) };
  const { node, from, hasArrived } = write.service;
  if (!hasArrived) return undefined;
  const { marks, holders } = followWrite(write, run, { reader, readers: [], witness });
  const copies = marks.filter((mark) => mark.node === witness && mark.fate === "delivered");
  const unsaved = copies.filter(
    (copy) => run.hasDisk(copy.sender) && !run.hasSynced(copy.sender, { from, to: copy.from }),
  );
  const describeCopy = (copy: MessageMark): AccountStep => {
    const text = `${copy.sender} hands ${token} to ${copy.node}${unsaved.includes(copy) ? " before it has saved it" : ""}.`;
    return { ...copy.from, text, marks: [copy] };
  };
  // The end of an operation without an answer is only a timeout, which would stretch the picture.
  const taken = operation.outcome === "ok" ? write : { operation, service: { ...write.service, to: from } };
  return {
    ...core,
    steps: [describeGroup([taken]), ...copies.map(describeCopy), ...core.steps],
    nodes: [...new Set([node, ...core.nodes])],
    damage: { from, to: copies[0]?.to ?? from },
    holders,
    contest: { write: write.service, wrong: [reader], unsaved: token },
    code: [
      ...unsaved.map(({ from: { record }, sender, node: to }) => ({
        record,
        role: `${sender} hands ${token} to ${to}`,
      })),
      ...core.code,
    ],
  };
}

/** For a broken promise, whose rule has the steps of the write and of the answers. Adds the way of the write, and the answer that was judged. */
export function addPromisedWrite(core: ClusterCore, { checker, violation }: Verdict, run: ClusterRun): ClusterCore {
  const { facts = {}, record = -1 } = violation ?? {};
  const serve = (id: unknown): Service | undefined => {
    const [found] = findOperation(Number(id ?? -1), { trace: run.trace, members: new Set(run.members) });
    if (found?.answer.kind !== "sent") return undefined;
    const from: Moment = { time: run.trace.time(found.since), record: found.since };
    return { node: found.answer.node, from, to: momentOf(found.answer), hasArrived: true, answer: found.answer.id };
  };
  const judged = run.trace.record(serve(record)?.answer ?? record);
  const steps = core.steps.map((step) =>
    step.isBad === true && judged.kind === "sent" && facts["shown"] !== undefined
      ? { ...step, text: sentence(`${step.text} It sends ${quoteContent(judged, run)}`) }
      : step,
  );
  const service = serve(facts["acknowledged"]);
  const reader = serve(facts["lacking"]);
  const value = String(facts["lost"] ?? "");
  if (service === undefined || reader === undefined || value === "") return { ...core, steps };
  const call = service.from.record;
  const operation: CitedOperation = {
    process: "",
    f: "write",
    value: /^\d{1,15}$/.test(value) ? Number(value) : value,
    outcome: "ok",
    call,
    note: "",
  };
  const spread = followWrite({ operation, service }, run, { reader, readers: [reader.node] });
  // If the members differ for good, the message that nobody sent again is the damage.
  const drop = spread.marks.find(
    ({ node, fate }) => checker === PROMISE_WORDS.agree.rule && node === reader.node && fate === "dropped",
  );
  const drops = drop === undefined ? [] : spread.marks.filter(({ fate }) => fate === "dropped");
  const others = spread.marks.filter((mark) => !drops.includes(mark));
  const way = drop === undefined ? spread.text : describeSpread(others, { service, down: [] });
  const loss = describeLoss(drop, value, run).map((step) => ({
    ...step,
    marks: [...step.marks, ...drops.filter((mark) => mark !== drop)],
  }));
  const addSpread = (step: AccountStep): AccountStep =>
    step.record === facts["acknowledged"]
      ? { ...step, text: `${step.text.replace(/\.$/, "")}${way}.`, marks: [...step.marks, ...others] }
      : step;
  return {
    ...core,
    steps: [...steps.map(addSpread), ...loss, ...(loss.length === 0 && spread.catchUp ? [spread.catchUp] : [])],
    damage: { from: service.from, to: service.to },
    holders: spread.holders,
    contest: { write: service, wrong: [reader] },
    code: drop === undefined ? [] : [{ record: drop.from.record, role: `${drop.sender} sends the lost message` }],
  };
}

/** The one step about a message with the value that did not arrive. */
function describeLoss(drop: MessageMark | undefined, value: string, run: ClusterRun): AccountStep[] {
  const attempt = run.trace.origins?.facts?.find(({ isAttempt }) => isAttempt);
  const told = attempt && tellFact(attempt);
  if (drop === undefined) return told ? [told] : [];
  const marks = [{ ...drop, text: `${value} is lost` }];
  // A call that waits behind an earlier segment has no record, and what is dropped later is that segment.
  if (told && drop.from.time - told.time > HANDLING_US) return [{ ...told, marks: [...told.marks, ...marks] }];
  const name = nameMessage(run.trace.record(drop.from.record) as SentRecord, run);
  const text = `${drop.sender} sends ${name} to ${drop.node}, which is dropped, and ${value} never gets there.`;
  return [{ ...drop.from, text, marks, ...(told?.place && { text: told.text, place: told.place }) }];
}
