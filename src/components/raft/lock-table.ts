import { addPorts } from "../../ports/defaults/ports.ts";
import type { Clock } from "../../ports/clock.ts";
import type { Observer } from "../../ports/observer.ts";
import type { Plain } from "../../ports/transport.ts";
import type { LogEntry } from "./raft-log.ts";
import type { Applied, StateMachinePort } from "./state-machine-port.ts";

/** Request of a lock client to the group. A plain value that can be sent to the leader unchanged. */
export interface LockRequest {
  readonly operation: "lock.acquire" | "lock.extend" | "lock.release" | "lock.take-over";
  readonly key: string;
  readonly token: string;
  /** Integer ms; 0 for a release. */
  readonly ttlMs: number;
  /** Token of the grant to take over. */
  readonly from?: string;
}

/** The command that a request puts into the log. */
export interface LockCommand extends LockRequest {
  /** Of an acquisition: index of the entry from which the time of the grant counts that its leader saw end; 0 for none. */
  readonly over: number;
}

/** Result of a request; `fencing` is a decimal text, `""` unless granted. */
export interface LockAnswer {
  readonly outcome: "granted" | "busy" | "done" | "lost";
  readonly fencing: string;
}

/** A grant as all members have it. */
interface StoredGrant {
  readonly token: string;
  /** Index of the entry that granted it: its fencing token. */
  readonly index: number;
  /** Index of the entry from which its time counts. */
  readonly since: number;
  readonly ttlMs: number;
}

interface Grant extends StoredGrant {
  /** When this node applied that entry, ms of its monotonic clock: no part of the replicated state. */
  readonly seenMs: number;
}

const OPERATIONS: ReadonlySet<string> = new Set<LockRequest["operation"]>([
  ...(["lock.acquire", "lock.extend", "lock.release", "lock.take-over"] as const),
]);
const BUSY: LockAnswer = { outcome: "busy", fencing: "" };
const DONE: LockAnswer = { outcome: "done", fencing: "" };
const LOST: LockAnswer = { outcome: "lost", fencing: "" };

/**
 * Locks as a replicated state machine. The log alone decides each owner, and the fencing token of a grant is the
 * index of its entry.
 *
 * No clock decides the effect of an entry. A leader that measured the end of a grant includes this in the next
 * acquisition ({@link LockTable.prepare}). The acquisition succeeds only if the grant was not extended meanwhile, in
 * the order of the log.
 *
 * @remarks A new leader needs no waiting time. A holder starts its time before it proposes, and every node applies
 * the entry later. So the time since a node applied the entry is shorter than the holder's own time. When it exceeds
 * the TTL (plus 1 % and 2 ms for different clocks), the holder has stopped. A node that restarts or restores a
 * snapshot measures again from the beginning, which can only delay the end.
 */
export class LockTable implements StateMachinePort {
  readonly #clock: Clock;
  readonly #observer: Observer;
  readonly #grants = new Map<string, Grant>();

  constructor(given: { clock?: Clock; observer?: Observer } = {}) {
    const options = addPorts(given, ["clock", "observer"]);
    this.#clock = options.clock;
    this.#observer = options.observer;
  }

  /** Creates the entry for a request; `undefined` if the lock is busy, which needs no entry. */
  prepare(request: LockRequest): LockCommand | undefined {
    const grant = this.#grants.get(request.key);
    if (request.operation !== "lock.acquire" || grant === undefined || grant.token === request.token)
      return { ...request, over: 0 };
    return this.#isOver(grant) ? { ...request, over: grant.since } : undefined;
  }

  /** True if an entry belongs to this state machine. */
  static isLockCommand(command: Plain): boolean {
    const operation = (command as Partial<LockCommand> | null)?.operation;
    return operation !== undefined && OPERATIONS.has(operation);
  }

  /** Applies a committed command, whose result is a {@link LockAnswer}. */
  apply({ index, command }: LogEntry): Applied {
    const request = command as unknown as LockCommand;
    const grant = this.#grants.get(request.key);
    const isOwn = grant?.token === request.token;
    switch (request.operation) {
      case "lock.acquire":
        // Its own grant once more: the first answer was lost.
        if (grant !== undefined && isOwn) return this.#extend(grant, request, index, granted(grant.index));
        if (grant !== undefined && grant.since !== request.over) return applied(BUSY, false);
        this.#put(request, { index, since: index });
        this.#observe("grant", request, index, index);
        return applied(granted(index), true);
      case "lock.take-over":
        if (grant !== undefined && isOwn) return this.#extend(grant, request, index, granted(grant.index));
        if (grant === undefined || grant.token !== request.from) return applied(BUSY, false);
        this.#put(request, { index, since: index });
        this.#observe("grant", request, index, index);
        return applied(granted(index), true);
      case "lock.extend":
        return grant !== undefined && isOwn ? this.#extend(grant, request, index, DONE) : applied(LOST, false);
      case "lock.release":
        if (grant === undefined || !isOwn) return applied(LOST, false);
        this.#grants.delete(request.key);
        this.#observe("release", request, index, grant.index);
        return applied(DONE, true);
    }
  }

  snapshot(): Plain {
    const grants = [...this.#grants].map(([key, { token, index, since, ttlMs }]) => [
      key,
      { token, index, since, ttlMs },
    ]);
    return grants;
  }

  restore(state: Plain): void {
    const seenMs = this.#clock.monotonic();
    this.#grants.clear();
    for (const [key, grant] of state as unknown as readonly (readonly [string, StoredGrant])[])
      this.#grants.set(key, { ...grant, seenMs });
  }

  #extend(grant: Grant, request: LockCommand, index: number, answer: LockAnswer): Applied {
    this.#put(request, { index: grant.index, since: index });
    this.#observe("extend", request, index, grant.index);
    return applied(answer, true);
  }

  #put({ key, token, ttlMs }: LockCommand, at: { index: number; since: number }): void {
    this.#grants.set(key, { token, ttlMs, ...at, seenMs: this.#clock.monotonic() });
  }

  #isOver({ seenMs, ttlMs }: Grant): boolean {
    return this.#clock.monotonic() - seenMs >= ttlMs + Math.ceil(ttlMs / 100) + 2;
  }

  #observe(what: "grant" | "extend" | "release", request: LockCommand, index: number, fencing: number): void {
    const { key, token, ttlMs } = request;
    this.#observer.point("lock.apply", { index, what, key, token, fencing: String(fencing), ttlMs });
  }
}

function granted(index: number): LockAnswer {
  return { outcome: "granted", fencing: String(index) };
}

function applied(answer: LockAnswer, hasEffect: boolean): Applied {
  return { result: answer as unknown as Plain, hasEffect };
}
