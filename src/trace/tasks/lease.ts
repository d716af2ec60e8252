// Leases: the locks, open fences and leaderships that nodes hold. They are derived from records and calls, and are never stored.
import type { Call, CallEvent, CallPhase } from "../calls/call.ts";
import type { Micros, TraceRecord } from "../record.ts";

export type LeaseKind = "lock" | "fence" | "leader";

/**
 * How a lease is known. `announced`: its holder publishes it, as a component or an adapter does. `protocol`: a call asked the server
 * for a lock by that name. `guessed`: calls use a key as one would use a lock, but it may be a cache or an idempotency key.
 */
export type LeaseEvidence = "announced" | "protocol" | "guessed";

/** `taken`: the server gave it to another holder, or lost it. `exited` ends only an announced lease: a server keeps the others. */
export type LeaseEndReason = "released" | "expired" | "taken" | "disconnected" | "exited";

/** Recognises one kind of lease in one run. */
export interface LeaseSource {
  /** The records that `onRecord` needs. It also receives those that other sources need. */
  readonly triggers: readonly string[];
  /** True if the holders of its leases also announce them. It then only tells which call got a lock, and which found it busy. */
  readonly isAlsoAnnounced?: boolean;
  /** For a source that guesses: true if the run so far has used this key as a lock. */
  isLock?(key: string): boolean;
  /** True for a call that asks for, renews or releases one of its locks. */
  isLeaseCall?(call: Call): boolean;
  onRecord?(record: TraceRecord): readonly LeaseEvent[];
  onCall?(call: Call, phase: CallPhase): readonly LeaseEvent[];
}

/** Events with equal `server`, `key` and `owner` belong to one lease, until the next grant. */
export interface LeaseStep {
  /** The node that keeps the lease; `""` for an announced one. */
  readonly server: string;
  /** The key of a lock or election, or the name of a fence. */
  readonly key: string;
  /** Tells the holders of one key apart: a random value, a connection or a lock client. */
  readonly owner: string;
  /** The holder, or the node that asked. */
  readonly node: string;
  readonly at: CallEvent;
  readonly call?: Call | undefined;
}

export interface LeaseTerms {
  readonly kind: LeaseKind;
  readonly evidence: LeaseEvidence;
  /** Whether it belongs to the task that asked for it, or to the whole process. */
  readonly scope: "task" | "process";
  readonly ttl?: Micros | undefined;
  /** The fencing token or epoch, in decimal. */
  readonly token?: string | undefined;
  /** The connection with which it ends, as `nameConnection` gives it. */
  readonly session?: string | undefined;
}

export type LeaseDenial = LeaseStep & { readonly type: "denied"; readonly reason: "busy" | "unavailable" };

export type LeaseEvent =
  | LeaseDenial
  | (LeaseStep &
      (
        | ({ readonly type: "granted" } & LeaseTerms)
        | { readonly type: "renewed"; readonly ttl: Micros | undefined }
        /** The holder gives it back, perhaps after it has ended. */
        | { readonly type: "released" }
        | { readonly type: "ended"; readonly reason: "expired" | "taken" | "disconnected" }
        /** `call` acted on it, and is not its holder's. */
        | { readonly type: "misused"; readonly how: LeaseMisuse["how"] }
        /** The holder can now know of its loss. `detail` is its component's word for the reason. */
        | { readonly type: "noticed"; readonly detail?: string }
      ));

/** A former holder `deleted` or `renewed` the lease, or its server refused a release that came on the `wrong-connection`. */
export interface LeaseMisuse extends CallEvent {
  readonly how: "deleted" | "renewed" | "wrong-connection";
  readonly call: Call;
}

/** One grant. Its optional parts appear as the run goes on. The name `Lease` is public, for a connection of a pool. */
export interface HeldLease extends LeaseTerms, Omit<LeaseStep, "at" | "call"> {
  /** Equal for the leases of one lock, whatever the ids in its key: `lock order:*`. */
  readonly family: string;
  /** The holder's state record for an announced lease, and else the server's answer to `call`. */
  readonly granted: CallEvent;
  readonly call?: Call | undefined;
  /** Its last renewal. */
  readonly renewed?: CallEvent;
  /** The first evidence that it is no longer valid, from its server or its holder. */
  readonly ended?: CallEvent & { readonly reason: LeaseEndReason };
  /** From here on the holder can know that it has lost the lease. That may be long after `ended`, or never. */
  readonly noticed?: CallEvent & { readonly detail?: string | undefined };
  /** The next grant, if it came while the holder still claimed a lease that may end without any sign in the records. */
  readonly overtaken?: CallEvent;
  /** The holder gave it back, or tried to after it had ended. */
  readonly released?: CallEvent;
  /** The holder's process ended before it had released the lease or noticed its loss. */
  readonly exited?: CallEvent;
  readonly misuse?: LeaseMisuse;
  readonly previous?: HeldLease | undefined;
  /** The next grant of its key. */
  readonly next?: HeldLease;
}
