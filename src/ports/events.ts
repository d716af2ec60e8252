// What the components publish on `node:diagnostics_channel`. dist/reference/records.md describes each event.
import type { Fields } from "./transport.ts";

/** The name of the `node:diagnostics_channel` on which components publish their states and events. */
export const EVENT_CHANNEL = "faultline";
/** The channel of {@link InstanceRequest}s. */
export const INSTANCE_CHANNEL = "faultline.instance";

/** The channel of {@link AssertionCall}s. Only a simulation, or the writer of a file of assertions, subscribes to it. */
export const ASSERTION_CHANNEL = "faultline.assertion";

export const ASSERTION_KINDS = [
  "always",
  "sometimes",
  "unreachable",
  "agree",
  "exclusive",
  "monotonic",
  "faultPoint",
  "rarely",
] as const;
export type AssertionKind = (typeof ASSERTION_KINDS)[number];

/** One call of `always` or its siblings. */
export interface AssertionCall {
  readonly kind: AssertionKind;
  /** Its message, its key or its name. */
  readonly name: string;
  /** Its condition. For `rarely`, the subscriber sets it. */
  isTrue: boolean;
  /** That condition as it was given. */
  readonly condition?: unknown;
  /** Its details, or the value that it reports. */
  readonly value: unknown;
  /** The function that was called. Its caller is the line of the assertion. */
  readonly callee: (...args: never[]) => unknown;
}

/** Asks a subscriber that tells the instances of a process apart to set `number`. Without such a subscriber it stays 1. */
export interface InstanceRequest {
  readonly subject: string;
  number: number;
}

/** A state has a new value, which lasts until the next event of the same `state`. */
export interface StateEvent<State extends string = string, Value extends string = string, Facts = Fields> {
  readonly state: State;
  readonly value: Value;
  readonly fields: Facts;
  readonly point?: never;
}

/** Something happened at one moment. */
export interface PointEvent<Point extends string = string, Facts = Fields> {
  readonly point: Point;
  readonly fields: Facts;
  readonly state?: never;
}

/** The state of an instance without a name, or with the name after `>`. */
type Named<State extends string> = State | `${State}>${string}`;

interface StateFields {
  breaker: { readonly generation: number; readonly reason: string; readonly isManual: boolean };
  held: { readonly token: string; readonly fencing: string; readonly ttlMs: number; readonly leftMs: number };
  role: { readonly term?: number; readonly leader?: string; readonly election?: string };
  fence: { readonly epoch: number; readonly reason?: string };
}

type PointFields = {
  "assertion.broken": { kind: "always" | "unreachable"; message: string; details?: unknown };
  "breaker.config": {
    name: string;
    mode: "consecutive" | "count" | "time";
    failureThreshold: number;
    recoveryTimeoutMs: number;
    successThreshold: number;
    halfOpenCallsMax: number;
    callTimeoutMs: number;
  };
  "breaker.call": { name: string; id: number };
  "breaker.result": { name: string; id: number; result: "success" | "failure" | "timeout" | "ignored" };
  "breaker.refuse": { name: string; retryAfterMs: number };
  "lock.config": { kind: "redis" | "postgres" | "redlock" | "raft" | "custom"; server: string };
  "lock.unavailable": { key: string; error: string; warning?: string };
  "lock.eviction": { policy: string };
  "token.accept": { name: string; key: string; fencing: string };
  "token.reject": { name: string; key: string; fencing: string; highest: string };
  "fence.config": { name: string; directory: string };
  "fence.pass": { name: string; epoch: number };
  "fence.gate": { name: string; epoch: number };
  "fence.verified": { name?: string; epoch: number };
  "fence.restore": { name?: string; epoch: number; fenceEpoch: number };
  "detector.config": { name: string; kind?: "raft" | "lock" | "custom"; electionTimeoutMs: number; pollMs?: number };
  "stale-leadership": { name?: string; reason: string };
  "hlc.open": { name: string; maxOffsetMs: number; isDurable: boolean };
  hlc: { stamp: string; via: "now" | "receive"; wallMs: number; remote?: string };
  "hlc.reject": { name: string; remote: string; aheadMs: number };
  "hlc.jump": { name: string; direction: "back" | "forward"; byMs: number; isRefused?: boolean };
};

/**
 * The main events of the five components, with their main fields. The channel also carries others, such as those of Raft, so a
 * subscriber ignores the names that it does not know.
 */
export type ComponentEvent =
  | StateEvent<Named<"breaker">, "closed" | "open" | "half-open", StateFields["breaker"]>
  | StateEvent<`lock>${string}`, "held", StateFields["held"]>
  | StateEvent<`lock>${string}`, "waiting" | "free", { readonly reason?: string }>
  | StateEvent<Named<"role">, "follower" | "pre-candidate" | "candidate" | "leader", StateFields["role"]>
  | StateEvent<Named<"fence">, "open" | "fencing" | "fenced" | "failed", StateFields["fence"]>
  | StateEvent<
      Named<"coordinator">,
      "healthy" | "split_brain_detected" | "resolved" | "failed",
      { readonly reason: string }
    >
  | { [Name in keyof PointFields]: PointEvent<Name, Readonly<PointFields[Name]>> }[keyof PointFields];
