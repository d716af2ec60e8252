/**
 * Explains the failure of a cluster as a few steps, each with one sentence and the marks that show it in a picture.
 *
 * Suppose that n1 acknowledges a write of 45 while it is cut off, and that n3 later returns 34.
 *
 * 1. `cluster-run.ts` sorts the records, and `is-cluster.ts` decides that this is a cluster's failure, and no service's.
 * 2. `anomaly-steps.ts` starts from the checker's **anomaly**. `served-operations.ts` finds the node that served each of its operations.
 *    For a rule without an anomaly, `named-records.ts` and `risky-writes.ts` take their place, or `told-steps.ts` if the rule has its own steps.
 *    `assertion-steps.ts` walks back from a broken assertion.
 *    `broken-streams.ts` adds the messages of long-lived clients, and `tcp-backoff.ts` a connection that waits for a retransmission.
 * 3. `spread.ts` follows the **contested write**, here that of 45, to the other nodes. Both of its messages were dropped.
 *    `value-life.ts` does the same for a promise, and for a value that a node showed before it was lost.
 * 4. `fault-steps.ts` words the partition, because the failure vanished without it. A fault that further runs have not shown to be
 *    **needed** is never a step. `power-losses.ts` says what a fault destroyed.
 * 5. `roles.ts` adds the change of leader, `decisions.ts` the message on which a node acted, and `code-steps.ts` what its code did.
 * 6. `code-lines.ts` names the lines of those steps, and `printed-lines.ts` quotes output.
 * 7. `evidence.ts` gives each sentence and mark its records.
 *
 * A claim is a **fact**, which the records prove, or an **inference**, which says "seems". Anything weaker is left out.
 */
import { findMainVerdict } from "../../results/account/main-failure.ts";
import { orderSteps } from "../../results/account/order-steps.ts";
import type { Anomaly } from "../../history/anomaly.ts";
import {
  byMoment,
  isInference,
  listMoments,
  type ClusterExplanation,
  type AccountStep,
  type Lane,
  type LaneBand,
  type Mark,
  type Moment,
  type Period,
} from "../../results/cluster-explanation.ts";
import type { Explanation } from "../../results/explanation.ts";
import { countRunsWithoutFaults } from "../../results/findings.ts";
import { describeViolation } from "../../results/headline.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { InvokeRecord, Micros } from "../../trace/record.ts";
import type { PrintedLine, Verdict, Violation } from "../../results/verdict.ts";
import { explainEarlyFailure } from "../service/early-failure.ts";
import { explainSecondLeader } from "../service/second-leader.ts";
import type { RecordedRun } from "../service/service-run.ts";
import { explainBlockedWork, explainStall, isStall } from "../service/stall.ts";
import type { NamedHold, ServiceSteps } from "../service/stall-facts.ts";
import type { ClusterCore } from "./core.ts";
import { describeContradiction } from "./anomaly-steps.ts";
import { describeStreams } from "./broken-streams.ts";
import { describeAssertion } from "./assertion-steps.ts";
import { listCodeSteps, listFactLines } from "./code-steps.ts";
import { referToLosses } from "./power-losses.ts";
import { addLostValue, addPromisedWrite } from "./value-life.ts";
import { findService } from "./served-operations.ts";
import { ClusterRun } from "./cluster-run.ts";
import { findCodeLines } from "./code-lines.ts";
import { findLastWords } from "./crashes.ts";
import { groundBand, groundStep } from "./evidence.ts";
import { choosePrintedLines, listLastLines } from "./printed-lines.ts";
import { describeRepeatedWrite } from "./repeated-write.ts";
import { describeUnreadable } from "./unreadable.ts";
import { findBrokenRound, findRepeatedCall } from "./broken-exchanges.ts";
import { describeDiscard, describeFault, listActedFaults } from "./fault-steps.ts";
import { isClusterFailure } from "./is-cluster.ts";
import { describeNamedRecords, listNamedOperations } from "./named-records.ts";
import { describeLastAnswer, describeRiskyWrites } from "./risky-writes.ts";
import { listClockLines } from "./clock-lines.ts";
import {
  describeSuccession,
  describeTwoWriters,
  listBands,
  listInferredLeaders,
  listLeaders,
  type Tenure,
} from "./roles.ts";
import { findClusterRemedy } from "./remedies.ts";
import { describeBackoff } from "./tcp-backoff.ts";
import { describeToldSteps } from "./told-steps.ts";

/** Lines of context. The timeline has the rest. */
const CONTEXT_MAX = 6;
const LANES_MAX = 7;
/** Bands of one lane that are kept. More are a blur. */
const BANDS_MAX = 80;
/** A step this soon after the damage is part of the timeline's first window, µs. */
const NEAR = 1_000_000;
/** The time before the last right read in which the cause of a wrong sum is still sought, µs. */
const SUSPECT_MARGIN = 3_000_000;

export interface ExplainedRun extends RecordedRun {
  /** For a stall: the same seed without faults. */
  readonly control?: RecordedRun | undefined;
}

/**
 * @param service  The explanation of the run in requests and lines of code, if it has one.
 * @returns `undefined` if no rule was broken, or if the failure is that of a service.
 */
export function explainCluster(
  { result, trace, control }: ExplainedRun,
  service?: Explanation,
): ClusterExplanation | undefined {
  const verdict = findMainVerdict(result);
  const violation = verdict?.violation;
  if (verdict === undefined || violation === undefined || violation.comparison !== undefined) return undefined;
  const run = new ClusterRun(result, trace);
  const recorded = listLeaders(run);
  const ofService = findServiceSteps(run, verdict, { service, control });
  const isTold = (ofService ?? violation.steps) !== undefined;
  if (!isTold && !isClusterFailure(run, { verdict, service, leaders: recorded })) return undefined;
  const leaders = recorded.length > 0 ? recorded : listInferredLeaders(run);

  const core = ofService ? describeToldSteps(violation, ofService.steps, run) : createCore(verdict, run);
  const noticed = core.steps.findLast(({ isBad }) => isBad) as AccountStep;
  const acted = listActedFaults(run, noticed);
  const {
    needed = [],
    unneeded = [],
    undecided = [],
  } = Object.groupBy(acted, ({ outcome: { id, isNeeded } }) => {
    if (run.needed.includes(id)) return "needed";
    return isNeeded === false ? "unneeded" : "undecided";
  });
  const faultSteps = needed.map((fault) => describeFault(run, fault, core));
  const context = undecided.slice(-CONTEXT_MAX).map((fault) => describeFault(run, fault));
  // Without a cause, the changes of leader and the output since the first fault are all there is to show.
  const [first = noticed] = [
    ...(needed.length > 0 ? needed : acted).map(({ period }) => period.from),
    core.damage.from,
  ].sort(byMoment);
  const ofCode = verdict.isAboutComponents === true ? [] : listCodeSteps(run);
  // A rule about two leaders has its own step for them.
  const isContested = core.contested?.key === "role" || (isTold && core.contest === undefined);
  const succession = isContested ? [] : describeLeaders(run, leaders, { core, from: first, to: noticed });
  // What the code has decided says more than an inference.
  const hasDecision = trace.origins?.facts?.some(({ isDecision }) => isDecision) === true;
  const isRetold = ({ record, text, isBad }: AccountStep): boolean =>
    isBad !== true && ofCode.some((own) => own.record === record && own.text.startsWith(text.slice(0, -1)));
  const isKept = (step: AccountStep): boolean => !(hasDecision && isInference(step)) && !isRetold(step);
  const all = [...faultSteps, ...[...core.steps, ...succession].filter(isKept), ...ofCode, ...findDiscard(run, core)];
  const steps = orderSteps(all.map((step) => groundStep(step, run)));

  const remedy = findClusterRemedy(verdict, { run, core, steps });
  const period = findPeriod(steps);
  const lanes = listLanes(run, { core, steps, leaders, period, holds: ofService?.holds ?? [] });
  const speakers = lanes
    .map(({ node }) => node)
    .filter((node) => run.members.includes(node) || core.nodes.includes(node));
  return {
    // The last words of a script say more than the name of its file.
    headline: core.headline ?? describeViolation(verdict, result).replace(/^\S+ failed: "(?:Error: )?(.*)"$/, "$1"),
    rule: verdict.checker,
    steps,
    context: context.map(({ time, record, text }) => ({ time, record, text })),
    ...(needed.length > 0 && {
      trials: needed.map(({ outcome: { id }, period }) => ({
        time: period.from.time,
        runs: countRunsWithoutFaults(result)[id] ?? 1,
        isNeeded: true,
      })),
    }),
    ...(unneeded.length > 0 && unneeded.length === acted.length && { failsWithoutFaults: true }),
    ...(violation.crash && { stack: violation.crash.stack }),
    ...(ofService?.chart && { chart: ofService.chart }),
    lanes,
    omitted: {
      nodes: run.members.filter((node) => !speakers.includes(node) && run.isLasting(node)).length,
      faults: undecided.length - context.length,
      ...(unneeded.length > 0 && { unneeded: unneeded.length }),
    },
    code: [
      ...findCodeLines(
        [...listClockLines(run, needed, noticed.time), ...faultSteps.flatMap((step) => referToLosses(step, run))],
        trace.origins,
      ),
      ...(verdict.isAboutComponents === true ? [] : listFactLines(trace.origins?.facts)),
      ...findCodeLines(core.code, trace.origins),
    ],
    printed: quoteOutput(run, violation, {
      speakers,
      period: { from: first, to: noticed },
      culprit: core.contest?.wrong[0]?.node,
    }),
    damage: widenDamage(core.damage, { all, causes: [...faultSteps, ...ofCode] }),
    ...(remedy !== undefined && { remedy }),
  };
}

/** A known pattern, a wait for a retransmission, and the messages of a cluster or of its sessions each say more than a stall's changes. */
function findServiceSteps(
  run: ClusterRun,
  verdict: Verdict,
  { service, control }: { readonly service: Explanation | undefined; readonly control: RecordedRun | undefined },
): ServiceSteps | undefined {
  const violation = verdict.violation as Violation;
  if (violation.facts?.isDoubling === true) return explainSecondLeader(run, violation);
  if (violation.steps !== undefined) return isStall(verdict) ? explainStall(run, violation, control) : undefined;
  if (service?.pattern !== undefined) return undefined;
  const hasPeers = (node: string): boolean => run.isOwnCode(node) && run.topology.listPeers(node).length > 0;
  if (verdict.checker === "finally") return run.members.some(hasPeers) ? undefined : explainBlockedWork(run, violation);
  if (!isStall(verdict)) return explainEarlyFailure(run, verdict);
  const streams = describeBackoff(violation, run) ?? describeStreams(violation, run);
  return violation.nodes.some(hasPeers) || streams.length > 0 ? undefined : explainStall(run, violation, control);
}

function describeLeaders(
  run: ClusterRun,
  leaders: readonly Tenure[],
  { core, ...period }: Period & { readonly core: ClusterCore },
): AccountStep[] {
  const marks = core.steps.flatMap((step) => step.marks);
  const changes = describeSuccession(run, leaders, { ...period, marks });
  // If the nodes' own roles show two leaders, that step has the cluster's words and the whole overlap.
  const allMarks = [...marks, ...changes.flatMap((step) => step.marks)];
  return describeTwoWriters(run, { ...period, marks: allMarks }) ?? changes;
}

/** A member that breaks a rule by its own record has usually just said why. A client's record says nothing about the place. */
function quoteOutput(
  run: ClusterRun,
  { record, nodes, crash, anomaly }: Violation,
  { speakers, period, culprit }: { speakers: readonly string[]; period: Period; culprit: string | undefined },
): PrintedLine[] {
  const own = record >= 0 && record < run.trace.count && anomaly === undefined ? run.trace.record(record).node : "";
  if (!run.members.includes(own)) return choosePrintedLines(run, speakers, { ...period, culprit });
  return listLastLines(
    run,
    [...new Set([own, ...nodes])],
    findLastWords(run.trace.record(record), crash, run) ?? period.to,
  );
}

function createCore(verdict: Verdict, run: ClusterRun): ClusterCore {
  const violation = verdict.violation as Violation;
  const { anomaly, message } = violation;
  if (violation.steps !== undefined) {
    const told = describeToldSteps(violation, violation.steps, run);
    if (violation.facts?.["assertion"] !== undefined) return describeAssertion(told, violation, run);
    return violation.facts?.["shown"] === undefined ? told : addPromisedWrite(told, verdict, run);
  }
  if (anomaly?.kind === "took-effect-twice") return describeRepeatedWrite(anomaly, run);
  if (anomaly !== undefined) {
    const core = describeContradiction(anomaly, run);
    // A sum does not show which write it lacks, or which it has twice.
    const hasOnlySum =
      anomaly.operations.length === 1 ||
      (anomaly.tally !== undefined && anomaly.kind !== "stale-read") ||
      anomaly.kind === "wrong-total";
    if (!hasOnlySum) return addShownValue(core, anomaly, run);
    const noticed = core.steps.at(-1) as AccountStep;
    const risky = anomaly.kind === "lost-write" ? describeRiskyWrites(run, noticed) : [];
    if (risky.length > 0) return addSuspects(core, risky);
    const period = { from: findLastGoodRead(anomaly, run), to: noticed };
    const isTooLarge = anomaly.kind !== "lost-write" && anomaly.kind !== "stale-read";
    const exchange = findBrokenRound(run, period) ?? (isTooLarge ? findRepeatedCall(run, { period }) : undefined);
    // The write that a sum cites is only an example, so its way says nothing about the cause.
    const told = { ...core, contest: undefined };
    const { steps = [], code = [] } = exchange ?? {};
    return {
      ...told,
      steps: [...steps, ...told.steps],
      code: [...code, ...told.code],
      interrupted: exchange?.interrupted,
    };
  }
  const operations = listNamedOperations(violation, run);
  const unreadable = describeUnreadable(run);
  const isRefused = unreadable !== undefined && operations.at(-1)?.outcome !== "ok";
  if (operations.length > 0 && !isRefused)
    return describeContradiction({ operations, culprit: operations.length - 1, message }, run);

  const streams = describeBackoff(violation, run) ?? describeStreams(violation, run);
  const named = describeNamedRecords(verdict, streams, run);
  if (unreadable !== undefined && named.contested === undefined && isPartOfOutage(violation, unreadable.since, run)) {
    // One step is the contradiction. The rule's own becomes its cause.
    const steps = named.steps.map(({ isBad: _, ...step }) => (operations.length > 0 ? { ...step, marks: [] } : step));
    return { ...named, headline: unreadable.headline, steps: [...steps, unreadable.step] };
  }
  const isAboutClient = !violation.nodes.some((node) => run.members.includes(node));
  if (!isAboutClient || named.contested !== undefined) return named;
  const answered = { ...named, steps: [...describeLastAnswer(run, violation), ...named.steps] };
  return addSuspects(answered, describeRiskyWrites(run, named.damage.from));
}

/** An anomaly without a write may still be about a value: one that a read has shown before another step contradicted it. */
function addShownValue(core: ClusterCore, { operations, culprit }: Anomaly, run: ClusterRun): ClusterCore {
  const [wrong] = core.contest?.wrong ?? [];
  const read = operations.find(({ note }, i) => i !== culprit && note.startsWith("has "));
  const token = /^has (\S+)/.exec(read?.note ?? "")?.[1];
  if (core.holders.size > 0 || wrong === undefined || read === undefined || token === undefined) return core;
  return addLostValue(core, run, { token, witness: findService(read, run).node, reader: wrong }) ?? core;
}

/** True for a process that failed, and for any violation after the last read that succeeded. */
function isPartOfOutage({ record, time }: Violation, since: Micros, { trace }: ClusterRun): boolean {
  return time >= since || (record >= 0 && record < trace.count && isProcessRecord(trace.record(record)));
}

/** The beginning of the last read that ended before the culprit began. The first wrong read is the culprit, so that one was right. */
function findLastGoodRead({ operations, culprit }: Anomaly, run: ClusterRun): Moment {
  const { call = 0, f, key = "", isFinal } = operations[culprit] ?? {};
  const earlier = [...run.completions.values()].findLast(({ id, invoke, outcome }) => {
    const start = outcome === "ok" && id < call ? (run.trace.record(invoke) as InvokeRecord) : undefined;
    return start !== undefined && start.name === f && start.key === key;
  });
  // A read may be too large by an add that an earlier read was still allowed to have, and only final reads need be whole.
  const time = earlier === undefined || isFinal === true ? 0 : run.trace.time(earlier.invoke) - SUSPECT_MARGIN;
  return run.findMoment(time);
}

/** The earliest of the added steps counts as the damage. */
function addSuspects(core: ClusterCore, suspects: readonly AccountStep[]): ClusterCore {
  const steps = [...suspects.toSorted(byMoment), ...core.steps];
  const [earliest] = steps as [AccountStep];
  const nodes = steps.flatMap(({ marks }) => marks.flatMap((mark) => ("node" in mark ? [mark.node] : [])));
  const damage = suspects.length === 0 ? core.damage : { from: earliest, to: earliest };
  return { ...core, steps, nodes: [...new Set([...nodes, ...core.nodes])], damage };
}

/** The first time after the damage at which the node of the damage threw away its data. */
function findDiscard(run: ClusterRun, { nodes: [node], damage, stranded = "" }: ClusterCore): AccountStep[] {
  const point = run.discards.find((one) => one.node === node && one.id > damage.from.record);
  return point === undefined ? [] : [describeDiscard(run, point, { including: stranded })];
}

function findPeriod(steps: readonly AccountStep[]): Period {
  const moments = steps.flatMap((step) => [step, ...step.marks.flatMap(listMoments)]).sort(byMoment);
  return { from: moments[0] as AccountStep, to: moments.at(-1) as AccountStep };
}

/** The members, with the sides of the first partition apart, and below them the clients that have a mark. */
function listLanes(
  run: ClusterRun,
  facts: {
    core: ClusterCore;
    steps: readonly AccountStep[];
    leaders: readonly Tenure[];
    period: Period;
    holds: readonly NamedHold[];
  },
): Lane[] {
  const { core, steps, leaders, period, holds } = facts;
  const marks = steps.flatMap((step) => step.marks);
  const marked = new Set(marks.flatMap((mark) => listMarkedNodes(mark)));
  const idle = run.members.filter((node) => !marked.has(node) && run.isLasting(node));
  const isAlike = (node: string): number => Number([...marked].some((one) => run.topology.areAlike(one, node)));
  const added = idle.toSorted((a, b) => isAlike(b) - isAlike(a)).slice(0, Math.max(0, LANES_MAX - marked.size));
  const [sides = []] = marks.flatMap((mark) => (mark.type === "fault" && mark.sides ? [mark.sides] : []));
  const sideOf = (node: string): number => sides.findIndex((side) => side.includes(node));
  const members = run.members
    .filter((node) => marked.has(node) || added.includes(node))
    .sort((a, b) => sideOf(a) - sideOf(b));
  return [...members, ...[...marked].filter((node) => !members.includes(node))].map((node) => {
    const locks = holds
      .filter((hold) => hold.node === node)
      .map(({ from, to, text }): LaneBand => ({
        from: run.findMoment(from),
        to: run.findMoment(to),
        text,
        tone: "leader",
      }));
    const bands = [...locks, ...listBands(run, node, { leaders, contested: core.contested })];
    const visible = bands.filter(({ from, to }) => to.record >= period.from.record && from.record <= period.to.record);
    const replicaSet = run.topology.findReplicaSet(node);
    return {
      node,
      ...(replicaSet !== undefined && { replicaSet }),
      bands: visible.slice(-BANDS_MAX).map((band) => groundBand(band, run)),
    };
  });
}

function listMarkedNodes(mark: Mark): readonly string[] {
  if (mark.type === "fault") return [];
  if (mark.type === "conflict") return mark.nodes;
  return mark.type === "message" ? [mark.sender, mark.node] : [mark.node];
}

/** Adds the steps that lie close to the damage, and the faults and the steps of the code that completed it, such as the kill after an answer. */
function widenDamage(
  damage: Period,
  { all, causes }: Readonly<Record<"all" | "causes", readonly AccountStep[]>>,
): Period {
  const near = all.filter(({ time }) => Math.abs(time - damage.from.time) <= NEAR);
  const isNearEnd = damage.to.time <= damage.from.time + NEAR;
  const moments = [
    damage.from,
    ...(isNearEnd ? [damage.to] : []),
    ...near,
    ...causes.filter(({ time }) => time > damage.from.time),
  ]
    .sort(byMoment)
    .map(({ time, record }) => ({ time, record }));
  return { from: moments[0] ?? damage.from, to: moments.at(-1) ?? damage.to };
}
