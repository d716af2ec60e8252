// The steps of a write that took effect twice: its first effect, the write that replaced it, its repetition, and its second effect.
import type { Anomaly } from "../../history/anomaly.ts";
import { identityOf } from "../../history/client-operation.ts";
import type { AccountStep } from "../../results/cluster-explanation.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import { plural } from "../../text/words.ts";
import type { ClusterCore } from "./core.ts";
import { describeCulprit, describeGroup } from "./anomaly-steps.ts";
import { findRepeatedCall, findResentValue } from "./broken-exchanges.ts";
import type { ClusterRun } from "./cluster-run.ts";
import { fact } from "./evidence.ts";
import { isReadOperation, showBriefly } from "./operation-words.ts";
import { findService } from "./served-operations.ts";
import { followWrite, type ContestedWrite as Served } from "./spread.ts";
import { toToken } from "./value-search.ts";

/** A history alone cannot rule this out, but the records of a run can. */
const OR_LOST = ", or a later one was lost";

export function describeRepeatedWrite(anomaly: Anomaly, run: ClusterRun): ClusterCore {
  const served = anomaly.operations.map((operation) => ({ operation, service: findService(operation, run) }));
  const culprit = served[anomaly.culprit] as Served;
  const newer = served.find(({ operation }) => operation.note.startsWith("replaces ")) as Served;
  const firstReads = served.filter(({ operation }) => operation.note === "sees the first effect");
  const firstRead = firstReads[0] as Served;
  const { value } = firstRead.operation;
  const isOfValue = ({ operation }: Served): boolean => identityOf(operation.value) === identityOf(value);
  const write = served.find((one) => one.operation.f === "write" && isOfValue(one)) as Served;
  const sources = served.filter((one) => one !== newer && one.operation.f === "write" && !isOfValue(one));

  const token = toToken(value);
  const period = { from: write.service.from, to: culprit.service.to };
  const sent = { node: write.service.node, period, since: firstRead.service.to };
  const exchange =
    token === undefined ? undefined : (findRepeatedCall(run, { period, token }) ?? findResentValue(run, token, sent));
  const seen = describeGroup([firstRead]);
  const more =
    firstReads.length > 1
      ? `, as ${plural(firstReads.length - 1, "later read")} ${firstReads.length > 2 ? "do" : "does"}`
      : "";
  const firstEffect: AccountStep = {
    ...seen,
    text: `${seen.text.replace(/\.$/, "")}${more}, so the write has taken effect once.`,
    evidence: fact(firstReads.map(({ service }) => service.to)),
  };
  const isPlain = exchange !== undefined || !mayBeLoss(newer, culprit, run);
  const replaced = isReadOperation(newer.operation) ? "a newer value had been read" : "a newer write was acknowledged";
  return {
    headline: isPlain
      ? anomaly.headline.replace(OR_LOST, "")
      : `${culprit.service.node} returned ${showBriefly(value)} again after ${replaced}`,
    steps: [
      describeGroup([write]),
      firstEffect,
      describeGroup([...sources, newer]),
      ...(exchange?.steps ?? []),
      describeCulprit([culprit], anomaly, undefined),
    ],
    nodes: [...new Set([write, newer, culprit].map(({ service }) => service.node))],
    damage: { from: write.service.from, to: write.service.from },
    holders: new Map(),
    code: exchange?.code ?? [],
    missers: isPlain ? run.members : undefined,
  };
}

/** True if the newer value may have been lost, or may have missed the culprit's node. To clients, that looks like a repetition. */
function mayBeLoss(newer: Served, culprit: Served, run: ClusterRun): boolean {
  const isBetween = (id: number): boolean => id > newer.service.from.record && id < culprit.service.to.record;
  const hasStop = run.members.some((node) =>
    run.statesOf(node).some((state) => isProcessRecord(state) && state.value === "down" && isBetween(state.id)),
  );
  const reader = culprit.service;
  const { marks } = followWrite(newer, run, { reader, readers: [reader.node] });
  const hasDiscard = run.discards.some(({ id }) => isBetween(id));
  return hasStop || hasDiscard || marks.some(({ node, fate }) => node === reader.node && fate !== "delivered");
}
