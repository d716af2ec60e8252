// How a rule deals with faults that it cannot blame on the program. The rule always reports what it saw, and the engine decides.
//
//   faults ──▶ disturbances { kind, nodes, from, until } ──┐
//                                                          ├─▶ policy ─▶ violated · inconclusive · warning · counted
//   records ─▶ rule ─▶ violation + exposure ───────────────┘
//
// An example. A lock has one holder only while its server remembers the grant:
//
//   const KEEPS_GRANTS: Assumption = {
//     text: "The lock server keeps a grant until it ends.",
//     brokenBy: ["process-end"],
//     coveredBy: ["fencing-grows"],
//   };
//   defineChecker("one-holder", { assumptions: [KEEPS_GRANTS], … });
//   context.violated(twoHolders, { assumption: KEEPS_GRANTS, nodes: [server], from: grantedAt });
//
// The violation is tolerated if the server's process ended between the grant and the violation, and the rule then goes on judging.
// A crash of another node, or one before the grant, tolerates nothing. `tolerance.ts` has the policy.
//
// More reports of `CheckerContext` keep a rule from being silent:
//
//   warn(message)         It saw something that is probably wrong, but breaks no promise for certain.
//   unchecked(part)       It could not check this part of its promise. That never changes the verdict.
//   inconclusive(reason)  It cannot tell whether the promise holds.
//   outageAtEnd(reason)   The system had not recovered when the run ended, and its time for that was not over.
import type { Micros } from "../../trace/record.ts";
import type { DisturbanceKind, DisturbanceSpan, Violation } from "../../results/verdict.ts";
import type { Views } from "./views/views.ts";

/** Something that a rule takes for granted, and that a fault can break. The manual's table of assumptions is made from these. */
export interface Assumption {
  /** One sentence, such as "The lock server keeps a grant until it ends." */
  readonly text: string;
  /** The kinds of disturbances that break it. */
  readonly brokenBy: readonly DisturbanceKind[];
  /**
   * Rules that show a tolerated violation to be harmless. It is only counted if all of them hold, and each has checked one of its
   * nodes; see `CheckerContext.covers`. Of an inner list, one rule is enough.
   */
  readonly coveredBy?: readonly (string | readonly string[])[];
  /** True if the rule permits such failures by design, as it does a request that fails during a partition. They are only counted. */
  readonly isExpected?: boolean;
  /** For an assumption on which every violation of the rule depends. The rule then need not pass an {@link Exposure} itself. */
  readonly findExposure?: (violation: Violation, views: Views) => Omit<Exposure, "assumption"> | undefined;
}

/** Where and when one violation depended on an assumption. Only a disturbance that overlaps it can explain the violation. */
export interface Exposure {
  /** One of the rule's `assumptions`. */
  readonly assumption: Assumption;
  /** Default: the nodes of the violation. */
  readonly nodes?: readonly string[];
  /** Default: the violation's `since`, or else its time. */
  readonly from?: Micros;
  /** Default: the time of the violation. */
  readonly until?: Micros;
  /** Narrows it to disturbances that can cause this kind of failure: a full disk explains ENOSPC, but no TypeError. */
  readonly canCause?: (disturbance: DisturbanceSpan) => boolean;
  /** The cause, if the rule itself has seen it. The engine then looks for no other. */
  readonly disturbance?: DisturbanceSpan;
}
