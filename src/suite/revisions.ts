// What each release of Faultline has changed about the rows of a suite. An upgrade alone must not turn a build red, so accepted results
// store the revision that measured them, and whatever was added since then only warns until `--update`. Nor must it turn a red
// build green, so a failure that the old release would have found too is never excused.
import type { NodeGroup } from "../lab/scenario/nodes.ts";
import { matchesName } from "./incidents/choose-incidents.ts";
import type { Accepted, Cost, PlannedRow } from "./suite.ts";

/** A new default for nodes. */
export interface NodeChange {
  /** The names of the rows that it changes, in which `*` is any text. */
  readonly rows: string;
  /** The settings that give a group its former behaviour; `undefined` if the change does not concern the group. */
  readonly undo: (group: NodeGroup) => Partial<Pick<NodeGroup, "service" | "surge">> | undefined;
}

export interface Revision {
  /** The metrics that it adds, or whose definition or timing it changes. */
  readonly metrics: readonly string[];
  /** The names of the built-in incidents that it adds, in which `*` is any text. */
  readonly incidents: readonly string[];
  /** How it changes existing rows. See `former-timing.ts`. */
  readonly nodeChanges?: readonly NodeChange[];
  /** True if its incidents no longer wait for a whole turn of the slowest job. */
  readonly beginsSooner?: true;
  /** True if it changes what an incident sends and measures. See `KeptConditions`. */
  readonly changesMeasuring?: true;
}

/** Append an entry for each such change. Version 1 of the accepted results has revision 0, which precedes them all. */
export const REVISIONS: readonly Revision[] = [
  {
    metrics: ["downtime", "recovery", "wait", "extra-delay", "failed-calls", "handover", "overlap"],
    incidents: [
      "* is cut from *",
      "* is paused briefly",
      "* never answers some calls",
      "a clock of * jumps and is corrected",
      "clients give up",
    ],
    nodeChanges: [
      { rows: "*", undo: ({ service }) => (service === true ? { service: false } : undefined) },
      {
        rows: "* is deployed",
        undo: ({ run, surge }) => (run !== undefined && surge === undefined ? { surge: false } : undefined),
      },
    ],
  },
  { metrics: [], incidents: [], beginsSooner: true },
  {
    metrics: [],
    incidents: [
      "the leader of * is isolated while its clock goes back",
      "the leader of * is cut off behind slow links",
      "a voter of * restarts during a cut",
      "the link of a follower of * flaps",
      "* never answers after an outage",
      "each call to * fails once",
      "a message of * is cut short by a reset",
    ],
    changesMeasuring: true,
  },
];

export const REVISION = REVISIONS.length;

/** The metrics that two revisions measure in different ways. */
export function listRedefinedMetrics(first = 0, second = 0, revisions = REVISIONS): string[] {
  return revisions.slice(Math.min(first, second), Math.max(first, second)).flatMap(({ metrics }) => metrics);
}

/** An accepted row keeps its timings until `--update`, as it keeps its length. Its results then stay comparable after an upgrade. */
export function waitsWholeTurn({ revision = 0 }: Cost): boolean {
  return REVISIONS.slice(revision).some(({ beginsSooner }) => beginsSooner);
}

/** The same for what it sends, and for the work whose downtime counts. */
export function followsRevision2({ revision = 0 }: Cost): boolean {
  return REVISIONS.slice(revision).some(({ changesMeasuring }) => changesMeasuring);
}

/** The revision that has measured a row, or for a new row the oldest of the file. */
export function findRevision(name: string, accepted: Accepted | undefined): number {
  const old = accepted?.get(name);
  const rows = old === undefined ? [...(accepted?.values() ?? [])] : [old];
  return Math.min(REVISION, ...rows.map(({ revision = 0 }) => revision));
}

/** True for a built-in incident that the release of the accepted results did not have. */
export function isAddedSince({ name, faults }: PlannedRow, accepted: Accepted, revisions = REVISIONS): boolean {
  if (faults !== undefined || accepted.has(name)) return false;
  const patterns = revisions.slice(findRevision(name, accepted)).flatMap(({ incidents }) => incidents);
  return patterns.some((pattern) => matchesName(name, pattern));
}

/** The changes of a row after this revision. */
export function listNodeChanges(name: string, revision: number): NodeChange[] {
  const changes = REVISIONS.slice(revision).flatMap(({ nodeChanges = [] }) => nodeChanges);
  return changes.filter(({ rows }) => matchesName(name, rows));
}
