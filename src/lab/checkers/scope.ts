// A rule about one cluster runs once for each cluster of a run, and each of these runs sees only its own records.
import type { TraceListener } from "../../trace/listeners.ts";
import type { FaultRecord, TraceRecord } from "../../trace/record.ts";
import type { Members, RowHead, RowReader } from "../../trace/rows.ts";
import type { Verdict } from "../../results/verdict.ts";
import { listViolationsOf, withViolations } from "../../results/violations.ts";
import type { RunFacts } from "./facts.ts";
import { textOf } from "./views/fields.ts";

/** A part of a run that a rule judges by itself. */
export interface Scope {
  /** Nodes that it is about. Their messages belong to it, with any node at the other end. */
  readonly members: ReadonlySet<string>;
  /** Nodes and clients of other scopes. Faults that name only them are left out, and so are their records, but for those of their processes and clocks. */
  readonly hidden: ReadonlySet<string>;
  /** For a scope whose extent shows only during the run. */
  readonly filter?: RecordFilter;
}

/** Hides further records from a scope. It receives the records of its triggers before it is asked about them. */
export interface RecordFilter extends TraceListener {
  accepts(record: TraceRecord): boolean;
}

/** Divides a run into scopes; none for a run that is judged as a whole. Rules with the same function share their views. */
export type FindScopes = (run: RunFacts) => readonly Scope[];

/** The facts of a run in which the hidden nodes do not exist. */
export function narrowFacts(run: RunFacts, { hidden }: Scope): RunFacts {
  const nodes = run.nodes.filter(({ id }) => !hidden.has(id));
  return { ...run, nodes, records: nodes.flatMap(({ program }) => run.recordsByProgram?.get(program) ?? []) };
}

/** Counts every node as a member, so that the records of all scopes become rows. */
export const ALL_MEMBERS: TraceListener = { triggers: [], on: () => undefined, rowMembers: { number: () => 0 } };

/** Passes on the records of a scope to its listeners, with rows numbered by the scope's own members. */
export function narrowListeners(listeners: readonly TraceListener[], scope: Scope): TraceListener[] {
  const members = listeners.find(({ rowMembers }) => rowMembers !== undefined)?.rowMembers;
  // Shared, so that a listener which is added later knows the faults that have started before.
  const hiddenFaults = new Set<string>();
  const hidesNothing = scope.hidden.size === 0 && scope.filter === undefined;
  const narrow = (listener: TraceListener): TraceListener => {
    const target = listener.target ?? listener;
    const onIfInScope = (record: TraceRecord): void => {
      if (record.kind === "fault" && record.phase === "start") {
        if (isOnHiddenNodes(record, scope)) hiddenFaults.add(record.fault);
        else hiddenFaults.delete(record.fault);
      }
      const isHidden = record.kind === "fault" && hiddenFaults.has(record.fault);
      if (!isHidden && isInScope(record, scope) && scope.filter?.accepts(record) !== false) target.on(record);
    };
    return {
      triggers: listener.triggers,
      get isDone() {
        return listener.isDone === true;
      },
      rowReaders: (target.rowReaders ?? []).map((reader) => renumber(reader, members)),
      attach: (all) => listener.attach?.({ add: (added) => all.add(narrow(added)), reroute: () => all.reroute() }),
      on: hidesNothing ? target.on.bind(target) : onIfInScope,
    };
  };
  return [scope.filter ?? [], listeners.map(narrow)].flat();
}

/** A fault on another cluster, or on its links, must not suspend the time limits of this one. */
function isOnHiddenNodes({ fields }: FaultRecord, { hidden }: Scope): boolean {
  const targets = (JSON.parse(textOf(fields["groups"]) || "[]") as string[][]).flat();
  return targets.length > 0 && targets.every((node) => hidden.has(node));
}

function isInScope(record: TraceRecord, { members, hidden }: Scope): boolean {
  // A rule may depend on a server that is a cluster of its own, so its crash or its clock can explain a violation.
  if (record.kind === "state" && record.origin === "world" && (record.key === "process" || record.key === "clock"))
    return true;
  const peer = record.kind === "sent" ? record.to : record.kind === "delivered" ? record.from : record.node;
  return members.has(record.node) || members.has(peer) || !(hidden.has(record.node) || hidden.has(peer));
}

function renumber({ layout, read }: RowReader, members: Members | undefined): RowReader {
  return {
    layout,
    read({ id, time, node, peer }: RowHead, row) {
      const member = members?.number(node) ?? -1;
      if (member >= 0) read({ id, time, node, member, peer, peerMember: members?.number(peer) ?? -1 }, row);
    },
  };
}

/** The verdict of a rule in one scope. */
export interface ScopeVerdict {
  readonly verdict: Verdict;
  /** True if the scope had nothing for the rule to judge. */
  readonly isVacuous: boolean;
}

/** One verdict for all scopes: their violations from the earliest, else an undecided scope, else one that holds. */
export function mergeVerdicts(all: readonly [ScopeVerdict, ...ScopeVerdict[]]): Verdict {
  const judging = all.filter(({ isVacuous }) => !isVacuous).map(({ verdict }) => verdict);
  const [first = all[0].verdict] = [
    ...judging
      .filter(({ verdict }) => verdict === "violated")
      .sort((a, b) => (a.violation?.time ?? 0) - (b.violation?.time ?? 0)),
    ...judging.filter(({ verdict }) => verdict === "inconclusive"),
    // It holds only up to some time there.
    ...judging.filter(({ reason }) => reason !== undefined),
    ...judging,
  ];
  const orders = judging.flatMap(({ orders = [] }) => orders);
  const note = all.find(({ verdict }) => verdict.note !== undefined)?.verdict.note;
  const warnings = [...new Set(all.flatMap(({ verdict }) => verdict.warnings ?? []))];
  const unchecked = [...new Set(all.flatMap(({ verdict }) => verdict.unchecked ?? []))];
  const violations = [first, ...judging].flatMap(listViolationsOf);
  return {
    ...withViolations(first, violations),
    ...(warnings.length > 0 && { warnings }),
    ...(unchecked.length > 0 && { unchecked }),
    judged: all.reduce((sum, { verdict }) => sum + verdict.judged, 0),
    ...(note === undefined ? {} : { note }),
    ...(orders.length === 0 ? {} : { orders }),
  };
}
