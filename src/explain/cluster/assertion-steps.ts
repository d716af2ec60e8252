// The steps that led to a broken assertion. They begin at its values, and walk back along the messages that brought them.
//
// Suppose that n3 reports "a" for slot 7, and that n1 later reports "b". Each report follows from a chain of messages with its value.
// The chains part at the node that last had a message with "a" for that slot, and then passed on one with "b".
import type { AccountStep } from "../../results/cluster-explanation.ts";
import type { Violation } from "../../results/verdict.ts";
import type { DeliveredRecord, PointRecord, RecordId, SentRecord } from "../../trace/record.ts";
import { findLastRecord } from "../causes/subject.ts";
import { createEventStep, momentOf, type ClusterRun } from "./cluster-run.ts";
import type { ClusterCore } from "./core.ts";
import { describeReceipt, findHandled, listHandled } from "./decisions.ts";
import { nameMessage, quoteContent } from "./message-names.ts";
import { addLostValue } from "./value-life.ts";
import { hasToken, readText } from "./value-search.ts";

/** Records before a message in which its receiver's earlier knowledge is sought. */
const PAST_MAX = 20_000;

interface Report {
  readonly node: string;
  /** Its own, or else the last one of its node before it. */
  readonly record: RecordId;
  readonly token: string;
}

/** @param told  The rule's own steps, one for each report. */
export function describeAssertion(told: ClusterCore, violation: Violation, run: ClusterRun): ClusterCore {
  const broken = run.trace.record(violation.record) as PointRecord;
  const core = addPlace(told, violation);
  const { firstNode, firstTime, firstValue, values, name } = broken.fields;
  const handled = findHandled(run, broken.node, broken.id);
  const last = handled === undefined ? [] : [describeReceipt(handled, run)];
  if (typeof firstNode !== "string") return { ...core, steps: [...last, ...core.steps] };

  const toToken = (value: unknown): string => String(value).replace(/^"(.*)"$/, "$1");
  const first = {
    node: firstNode,
    record: findLastRecord(run.trace, { node: firstNode, time: Number(firstTime) }),
    token: toToken(firstValue),
  };
  const second = { node: broken.node, record: broken.id, token: toToken(values) };
  const at = momentOf(broken);
  const reader = { node: broken.node, from: at, to: at, hasArrived: true };
  const ofClient = addLostValue(core, run, { token: first.token, witness: first.node, reader });
  if (ofClient !== undefined) return ofClient;
  const isAbout = createSubjectTest(String(name));
  const parting = describeParting(second, first, { run, isAbout }) ?? describeParting(first, second, { run, isAbout });
  const origin = listCarriers(first, run)
    .slice(0, 1)
    .map((delivery) => describeReceipt(delivery, run, { token: first.token }));
  return { ...core, steps: [...(parting ?? [...origin, ...last]), ...core.steps] };
}

/** All reports of one assertion are made on its line. */
function addPlace(core: ClusterCore, { facts, record }: Violation): ClusterCore {
  const [, file, line] = /^(.*):(\d+)$/.exec(String(facts?.["place"])) ?? [];
  if (file === undefined) return core;
  const place = { file, line: Number(line) };
  const steps = core.steps.map((step) => ({ ...step, place, ...(step.isBad !== true && { isInCode: true as const }) }));
  return { ...core, steps, code: [{ record, role: "the assertion that fails", stack: [place] }] };
}

/** A message is about `slot 7` if it has that number in a field of that name. */
function createSubjectTest(name: string): (sent: SentRecord) => boolean {
  const patterns = [...name.matchAll(/(?:([A-Za-z]+) )?(\w*\d\w*)/g)].map(
    ([, field = "", id = ""]) => new RegExp(`${field}\\W{1,3}${id}\\b`, "i"),
  );
  return (sent) => patterns.every((pattern) => pattern.test(readText(sent)));
}

/** The messages that brought the value of a report, the earliest first. */
function listCarriers({ record, token }: Report, run: ClusterRun): DeliveredRecord[] {
  const handled = listHandled(run, record).filter(({ from }) => run.members.includes(from));
  const end = handled.findIndex((delivery) => !hasToken(delivery, token));
  return handled.slice(0, end < 0 ? undefined : end).reverse();
}

/** The first node on the way of one value that had last sent or received the other, and the message in which it had. */
function describeParting(
  report: Report,
  rival: Report,
  { run, isAbout }: { readonly run: ClusterRun; readonly isAbout: (sent: SentRecord) => boolean },
): AccountStep[] | undefined {
  const carriers = listCarriers(report, run);
  for (const [i, delivery] of carriers.entries()) {
    const next = carriers[i + 1];
    if (next === undefined) break;
    const past = run
      .listTransfers(delivery.id - PAST_MAX, delivery.id - 1)
      .filter(({ sent }) => isAbout(sent) && hasToken(sent, rival.token) !== hasToken(sent, report.token))
      .flatMap(({ sent, end }): (SentRecord | DeliveredRecord)[] => {
        if (sent.node === delivery.node) return [sent];
        return end?.kind === "delivered" && end.node === delivery.node && end.id < delivery.id ? [end] : [];
      })
      .sort((a, b) => a.id - b.id);
    const known = past.slice(past.findLastIndex((message) => !hasToken(message, rival.token)) + 1);
    // What a node has said itself shows best what it knew.
    const own = known.findLast(({ kind }) => kind === "sent") ?? known.at(-1);
    if (own === undefined) continue;
    const earlier =
      own.kind === "delivered"
        ? describeReceipt(own, run, { token: rival.token })
        : createEventStep(own.node, momentOf(own), {
            text: `${own.node} sends ${quoteContent(own, run, rival.token)} to ${own.to}.`,
            label: `sends ${nameMessage(own, run)}`,
          });
    const action = `sends ${quoteContent(next, run, report.token)}, although it knew the value ${rival.token}`;
    return [earlier, describeReceipt(delivery, run, { action, token: report.token })];
  }
  return undefined;
}
