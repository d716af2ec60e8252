// The rows of the engine, which know more of their subject than those of a pack.
import type { IncidentKind, IncidentLength, IncidentParts, IncidentRemedies } from "../../../lab/pack/incident-kind.ts";
import type { Draft } from "../../../lab/pack/incident.ts";
import type { Micros } from "../../../trace/record.ts";
import type { Incident, Prelude } from "../incident.ts";
import type { Site } from "../../../survey/survey.ts";

export interface Row<Subject>
  extends
    Omit<IncidentKind, "faults" | "length">,
    Pick<
      Incident,
      | "replaces"
      | "position"
      | "reconnectResets"
      | "isEarly"
      | "restartsUsers"
      | "timingsMax"
      | "hitCalls"
      | "ways"
      | "watch"
      | "namesVictim"
      | "surgingGroup"
      | "sparesLeader"
      | "takesTurns"
      | "awaitsReaction"
    > {
  readonly length: IncidentLength | ((subject: Subject) => Micros);
  /** True if callers retry until its faults end. Its timings then differ in length, so that they end at different points of a wait. */
  readonly variesLength?: boolean;
  readonly faults: (parts: IncidentParts, subject: Subject, timing: number) => readonly Draft[];
  readonly prelude?: (parts: IncidentParts, subject: Subject, timing: number) => Prelude | undefined;
  /** The calls at which it may begin. Default: all calls of the subject. */
  readonly sites?: (subject: Subject) => readonly Site[];
  /** Default: every subject has this row. */
  readonly fits?: (subject: Subject) => boolean;
  /**
   * The moment of the work that tells most. Default: just after an effect, before the service has recorded it.
   *
   * - `before-write`: the victim's write then arrives late.
   * - `blocked-call`: a call that waits at its server is the hardest to recover.
   * - `connection`: the same, unless a check of the user's names another call.
   * - `any-time`: it waits for no call.
   */
  readonly aim?: "before-write" | "blocked-call" | "connection" | "any-time";
  /** Of the row that a pack has replaced. They count where the pack's do not fit. */
  readonly otherRemedies?: IncidentRemedies | undefined;
}

/** A dependency, a service or a cluster. */
export interface Subject {
  /** The name of its nodes together. */
  readonly target: string;
  /** One of them, for a title: `the leader of worker`. */
  readonly victim: string;
  readonly nodes: readonly string[];
}

/** A kill spares what a process has written without a sync, and a power loss does not. */
export const POWER_LOSS: Row<{ readonly writesFiles: boolean }> = {
  kind: "crash",
  name: "{target} loses power",
  title: "{victim} loses power for {length}",
  families: ["power-loss"],
  length: "restart",
  faults: ({ victim, length }) => [{ kind: "crash", node: victim, for: length }],
  fits: ({ writesFiles }) => writesFiles,
  variesLength: false,
};

export const REPEATED =
  "Send an idempotency key that is the same in every attempt, such as the id of the job, so that the receiver can drop a repetition.";
