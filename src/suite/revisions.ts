// What each release of Faultline has changed about the rows of a suite. Accepted results store the revision that measured them.
//
// A row always runs as this release defines it, and a cost within its accepted limit passes. If a later release has changed that
// metric or that row, a cost above the limit may be the upgrade's doing. The base branch then decides, or the row is not comparable.
import { matchesName } from "./incidents/choose-incidents.ts";
import type { Accepted, PlannedRow } from "./suite.ts";

/** A correction counts as a change only if unchanged code can cost more by it. In the name of a row, `*` is any text. */
export interface Revision {
  /** The metrics whose definition it changes. */
  readonly metrics: readonly string[];
  /** The rows that it runs in another way. */
  readonly rows: readonly string[];
  /** The built-in incidents that it adds. */
  readonly incidents: readonly string[];
  /** True if it has begun to judge data by learned promises, in some or all scenarios. */
  readonly addsPromises?: true;
}

/** Append an entry for each release with such changes. Version 1 of the accepted results has revision 0, which precedes them all. */
export const REVISIONS: readonly Revision[] = [
  {
    metrics: [],
    rows: ["*"],
    incidents: [
      "* is cut from *",
      "* is paused briefly",
      "* never answers some calls",
      "a clock of * jumps and is corrected",
      "clients give up",
    ],
  },
  { metrics: [], rows: ["*"], incidents: [] },
  {
    metrics: [],
    rows: ["*"],
    incidents: [
      "the leader of * is isolated while its clock goes back",
      "the leader of * is cut off behind slow links",
      "a voter of * restarts during a cut",
      "the link of a follower of * flaps",
      "* never answers after an outage",
      "each call to * fails once",
      "a message of * is cut short by a reset",
    ],
  },
  {
    metrics: ["unserved", "wait"],
    rows: ["each call to * fails once"],
    incidents: [
      "*a member of *",
      "two members of * fail in turn",
      "* is split",
      "all of *",
      "the controller * is down",
      "the links within * are slow",
      "* has a rolling restart",
      "* is killed while it shuts down",
    ],
    addsPromises: true,
  },
  // The keepalive of fetch, its choice of a connection and the errors of ARP are those of Node.js 26 on Linux, in every row.
  {
    metrics: ["skipped-runs"],
    rows: ["*"],
    incidents: [
      "storms",
      "* restarts at a new address",
      "* reboots twice",
      "* gets another replica",
      "*the controller *",
      "* is cut from *",
    ],
  },
  // The model sets the leader, the bound on a failover and the auditor of every row.
  // TCP recovers as Linux does, and every disk is ext4. Redis takes snapshots by default, so it has a row for its restart.
  {
    metrics: ["overlap", "failover"],
    rows: ["*"],
    incidents: [
      "* loses power",
      "* restarts",
      "all of *",
      "*a member of *",
      "two members of * fail in turn",
      "the links within * are slow",
      "*the leader of *",
      "a voter of * restarts during a cut",
      "the link of a follower of * flaps",
      "* is cut from *",
    ],
    addsPromises: true,
  },
  // A run keeps each of its violations, and a failure is stored with its site, its kinds of fault and its amount.
  { metrics: [], rows: [], incidents: [] },
];

/** The first revision whose ids name every failure of a row, each by its site. */
export const REVISION_OF_SITES = 7;

export const REVISION = REVISIONS.length;

/** What lies between two revisions, for one row. */
export interface Redefinition {
  readonly isRowChanged: boolean;
  readonly metrics: readonly string[];
}

/** @param pair  The revisions of two results, in any order. */
export function findRedefinition(
  row: string,
  pair: readonly (number | undefined)[],
  revisions = REVISIONS,
): Redefinition {
  const numbers = pair.map((revision) => revision ?? 0);
  const between = revisions.slice(Math.min(...numbers), Math.max(...numbers));
  return {
    isRowChanged: between.some(({ rows }) => rows.some((pattern) => matchesName(row, pattern))),
    metrics: between.flatMap(({ metrics }) => metrics),
  };
}

/** True for a built-in incident that the release of the accepted results did not have. */
export function isAddedSince({ name, faults }: PlannedRow, accepted: Accepted, revisions = REVISIONS): boolean {
  if (faults !== undefined || accepted.has(name)) return false;
  return listLaterRevisions(accepted, revisions).some(({ incidents }) =>
    incidents.some((pattern) => matchesName(name, pattern)),
  );
}

/** True if the accepted results have no promises, and their release judged the data of fewer scenarios. */
export function precedesPromises(accepted: Accepted): boolean {
  const hasPromises = [...accepted.values()].some(({ promises }) => promises !== undefined);
  return !hasPromises && listLaterRevisions(accepted, REVISIONS).some(({ addsPromises }) => addsPromises);
}

function listLaterRevisions(accepted: Accepted, revisions: readonly Revision[]): readonly Revision[] {
  return revisions.slice(Math.min(REVISION, ...[...accepted.values()].map(({ revision = 0 }) => revision)));
}
