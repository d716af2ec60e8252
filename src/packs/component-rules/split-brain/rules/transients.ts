import type { Micros, StateRecord } from "../../../../trace/record.ts";
import type { GroupComponent, MemberSettings } from "../../group/cluster.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";

/** Conditions of a transient state beside the time of its own node. */
export type Waits =
  /** Nothing but its own timers. */
  | "alone"
  /** Its own disk, which must be well. */
  | "disk"
  /** A leader that is connected with the others, and with it. */
  | "leader"
  /** The primary that it names, writable and within reach. */
  | "primary";

/** A state that no member may stay in for long. */
export interface Transient {
  readonly key: string;
  readonly value: string;
  /** The component whose settings bound it. */
  readonly of: GroupComponent;
  readonly waits: Waits;
  /** The longest it may last while what it waits for is there, ms of the member's own clock. */
  limitMs(settings: MemberSettings): number;
  /** Distinguishes two stays in the same value. */
  stayOf?(record: StateRecord): string;
}

/** Snapshots, and the answers of a primary: the bound of reintegration. */
const T_REINTEGRATE_MS = 5_000;
/** Steps of an orderly end, each of which is left to itself after a second. */
const SHUTDOWN_STEPS_MS = 6 * 1_000;

/** From a detection to the fence that holds, as the coordinator allows it. */
function detectionToFenceMs({ electionTimeoutMs }: MemberSettings): number {
  return 2 * electionTimeoutMs + 200;
}

/** The transient states of a member, with their bounds. */
export const TRANSIENTS: readonly Transient[] = [
  {
    key: "role",
    of: "raft",
    value: "candidate",
    waits: "alone",
    // The timer of a campaign is below 2·ET, and one that a pause made late is armed once more.
    limitMs: ({ electionTimeoutMs }) => 2 * electionTimeoutMs,
    stayOf: (record) => String(intOf(record.fields["term"])),
  },
  {
    key: "role",
    of: "raft",
    value: "pre-candidate",
    waits: "leader",
    limitMs: ({ electionTimeoutMs }) => 10 * electionTimeoutMs,
  },
  {
    key: "coordinator",
    of: "watch",
    value: "split_brain_detected",
    waits: "alone",
    // A longer stay is reported as failed at one of the next polls.
    limitMs: (settings) => detectionToFenceMs(settings) + 4 * settings.pollMs,
  },
  { key: "fence", of: "watch", value: "fencing", waits: "disk", limitMs: detectionToFenceMs },
  {
    // A snapshot of the log, in pieces; a follower does not wait for a leader that stopped sending.
    key: "snapshot",
    of: "raft",
    value: "installing",
    waits: "leader",
    limitMs: () => T_REINTEGRATE_MS,
    stayOf: (record) => `${textOf(record.fields["from"])} ${intOf(record.fields["index"])}`,
  },
  { key: "replica", of: "database", value: "restoring", waits: "disk", limitMs: () => T_REINTEGRATE_MS },
  {
    key: "replica",
    of: "database",
    value: "asking",
    waits: "primary",
    limitMs: () => T_REINTEGRATE_MS,
    stayOf: (record) => `${textOf(record.fields["primary"])} ${intOf(record.fields["epoch"])}`,
  },
  { key: "shutdown", of: "database", value: "under-way", waits: "alone", limitMs: () => SHUTDOWN_STEPS_MS },
  // Kept by the checker itself: a transfer is recorded as events.
  {
    key: "transfer",
    of: "raft",
    value: "running",
    waits: "alone",
    limitMs: ({ electionTimeoutMs }) => electionTimeoutMs,
  },
];

/** A stay of one member in one transient state. */
export interface Stay {
  readonly transient: Transient;
  /** Return value of {@link Transient.stayOf}. */
  readonly name: string;
  readonly since: Micros;
  readonly record: StateRecord["id"];
  /** Primary that a replica asks. */
  readonly primary: string;
}
