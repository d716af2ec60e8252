// Locks that are a key in Redis, whichever library takes them.
//
// An example. w1 sends `SET job 7f3a NX PX 2000`, and gets OK. That is a *claim*, which a cache or an idempotency key makes too. Later
// w1 runs a script that deletes `job` if it still holds `7f3a`. Only a lock is treated so, and from then on `job` counts as one.
//
// Omits: counting semaphores, locks in hashes, and functions. A lock with a quorum of servers has holders, but no rule judges it.
import { maskIds, type Call, type CallEvent, type CallPhase } from "../../../../trace/calls/call.ts";
import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import type { LeaseEvent, LeaseSource, LeaseStep } from "../../../../trace/tasks/lease.ts";
import { Command, decodeUtf8 } from "../call-reader.ts";
import { LockCommands, type LockCommand } from "./lock-commands.ts";

/** After a fault, the key of a lock is now and then used like data: a client repeats a DEL, or reads a key that has expired. */
const OWN_USES_PER_DATA_USE = 4;
/** Claims of one node on one key that a command without a value may be meant for. */
const CLAIMS_KEPT = 16;

interface Claim {
  readonly step: LeaseStep;
  readonly value: string;
  expiresAt: Micros;
  isReleased: boolean;
  /** True if it seems to fill a cache. It then becomes no lease, unless a renewal shows it to be one. */
  isHidden: boolean;
}

interface Key {
  readonly name: string;
  readonly usage: Usage;
  /** The claim that the server has, as far as its answers show. */
  current: Claim | undefined;
  /** By owner. */
  readonly claims: Map<string, Claim>;
  /** The claims of each node, in order. Several of its tasks have one if the earlier ones lost the key. */
  readonly byNode: Map<string, Claim[]>;
}

/** How the keys of one family were used. */
interface Usage {
  claims: number;
  /** Releases and renewals by the node of a claim. */
  ownUses: number;
  /** Changes of the value, deletions without a claim, and claims after a read that found nothing. */
  dataUses: number;
  isOwnerChecked: boolean;
  hasQuorum: boolean;
  lastClaim?: LeaseStep;
}

/** A command for one of its keys. */
interface Use {
  readonly call: Call;
  readonly command: LockCommand;
  readonly key: Key;
  /** The caller's claim that it is meant for. */
  readonly own: Claim | undefined;
}

const NONE: readonly LeaseEvent[] = [];

export class KeyLocks implements LeaseSource {
  readonly triggers = ["state:process"];
  readonly #commands = new LockCommands();
  /** By server and name. Only a key that some call has tried to take is here. */
  readonly #keys = new Map<string, Key>();
  readonly #usages = new Map<string, Usage>();
  /** For each node, the keys in which its last read found nothing. */
  readonly #misses = new Map<string, Set<string>>();
  readonly #exits = new Map<string, Micros>();
  readonly #uses = new WeakMap<Call, readonly Use[]>();

  isLock(key: string): boolean {
    const usage = this.#usages.get(maskIds(key));
    return usage !== undefined && isUsedAsLock(usage) && !usage.hasQuorum;
  }

  isLeaseCall({ request }: Call): boolean {
    if (this.#usages.size === 0 || !(request instanceof Command)) return false;
    const usage = this.#usages.get(maskIds(request.field("key") ?? ""));
    return usage !== undefined && isUsedAsLock(usage);
  }

  onRecord(record: TraceRecord): readonly LeaseEvent[] {
    if (record.kind === "state" && record.key === "process" && record.value === "down")
      this.#exits.set(record.node, record.time);
    return NONE;
  }

  onCall(call: Call, phase: CallPhase): readonly LeaseEvent[] {
    const { request, answered, returned } = call;
    if (phase === "received" || !(request instanceof Command)) return NONE;
    if (phase === "sent") return this.#onSent(call, request);
    if (answered === undefined) return NONE;
    if (phase === "answered" && request.name === "GET" && answered.text === "nil")
      this.#misses.getOrInsertComputed(call.from, () => new Set<string>()).add(request.field("key") ?? "");
    const uses = this.#uses.get(call);
    const isDone = uses && readSuccess(call, request);
    if (uses === undefined || isDone === undefined) return NONE;
    const events: LeaseEvent[] = [];
    if (phase === "answered")
      for (const use of uses) events.push(...(isDone ? this.#onDone(use, answered) : onRefused(use, answered)));
    if (phase !== "returned" || returned === undefined || isDone) return events;
    // A release that finds nothing shows the loss too, and redlock throws for it.
    for (const { command, own } of uses)
      if (own !== undefined && (command.action === "release" || (command.action === "renew" && !own.isReleased)))
        events.push({ ...own.step, type: "noticed", at: returned, call });
    return events;
  }

  /** A holder has let go when it sends its release, whenever that arrives. */
  #onSent(call: Call, request: Command): readonly LeaseEvent[] {
    const command = this.#commands.read(request);
    if (command === undefined || (command.action !== "take" && this.#keys.size === 0)) return NONE;
    const uses: Use[] = [];
    for (const bytes of command.keys) {
      const name = decodeUtf8(bytes);
      const id = `${call.to} ${name}`;
      const key =
        command.action === "take"
          ? this.#keys.getOrInsertComputed(id, () => this.#createKey(name))
          : this.#keys.get(id);
      if (key !== undefined) uses.push({ call, command, key, own: this.#findOwn(call, key, command) });
    }
    if (uses.length > 0) this.#uses.set(call, uses);
    if (command.action !== "release") return NONE;
    const events: LeaseEvent[] = [];
    for (const { key, own } of uses) {
      if (own === undefined && command.proofs === undefined) key.usage.dataUses++;
      if (own === undefined || own.isReleased) continue;
      own.isReleased = true;
      countOwnUse(key.usage, command);
      events.push({ ...own.step, type: "released", at: call.sent, call });
    }
    return events;
  }

  #createKey(name: string): Key {
    const create = (): Usage => ({ claims: 0, ownUses: 0, dataUses: 0, isOwnerChecked: false, hasQuorum: false });
    const usage = this.#usages.getOrInsertComputed(maskIds(name), create);
    return { name, usage, current: undefined, claims: new Map(), byNode: new Map() };
  }

  #findOwn({ from: node, sent }: Call, { claims, byNode }: Key, { action, proofs }: LockCommand): Claim | undefined {
    if (proofs !== undefined) return proofs.map((value) => claims.get(nameOwner(node, value))).find(Boolean);
    const startedAt = this.#exits.get(node) ?? -1;
    const open = byNode.get(node)?.filter(({ isReleased, step }) => !isReleased && step.at.time > startedAt) ?? [];
    // The task that began first is likely to end first. A claim that has expired may have been forgotten.
    return (action === "release" ? open.find(({ expiresAt }) => sent.time < expiresAt) : undefined) ?? open.at(-1);
  }

  #onDone(use: Use, { time, record }: CallEvent): LeaseEvent[] {
    const { call, command, key, own } = use;
    const { action, value, proofs } = command;
    const { current, usage } = key;
    const at = { time, record };
    // A script may take a free key or else renew its own, and SET may renew by writing the same value.
    const isInherited = current?.step.node === call.from && this.#isOrphaned(current, time);
    const isRepeated =
      current !== undefined && (current === own || isInherited) && current.value === value && time < current.expiresAt;
    if (action === "take" && !isRepeated) return this.#grant(use, at);
    if (current === undefined) return [];
    const isCompareAndSet = action === "renew" && value !== undefined && value !== current.value;
    if ((action === "overwrite" && !isRepeated) || isCompareAndSet) {
      usage.dataUses++;
      return end(key, at);
    }
    const isOwn = proofs === undefined ? current.step.node === call.from : proofs.includes(current.value);
    // A script may answer the same whether or not it found its value.
    if (!isOwn && proofs !== undefined) return [];
    const step = { ...current.step, at, call };
    const misuses: LeaseEvent[] =
      isOwn || own === undefined
        ? []
        : [{ ...step, type: "misused", how: action === "release" ? "deleted" : "renewed" }];
    if (action === "release") {
      if (!isOwn || (own ?? current) !== current) return [...misuses, ...end(key, at)];
      key.current = undefined;
      return current.isReleased ? [] : [{ ...step, type: "released" }];
    }
    if (isOwn && this.#isOrphaned(current, time)) return this.#inherit(use, current, at);
    // The EXPIRE after a SETNX is a part of the claim.
    if (isOwn && current.expiresAt < Infinity) countOwnUse(usage, command);
    current.expiresAt = time + (command.ttl ?? Infinity);
    const grants = current.isHidden && isUsedAsLock(usage) ? [createGrant(step, command.ttl)] : [];
    current.isHidden &&= grants.length === 0;
    return [...grants, ...misuses, { ...step, type: "renewed", ttl: command.ttl }];
  }

  /** True if the key still has a claim whose process has ended. */
  #isOrphaned({ step, expiresAt }: Claim, now: Micros): boolean {
    return now < expiresAt && step.at.time <= (this.#exits.get(step.node) ?? -1);
  }

  /** A value such as a host name outlives its process. The process that renews it is the new holder. */
  #inherit(use: Use, { step, value }: Claim, at: CallEvent): LeaseEvent[] {
    countOwnUse(use.key.usage, use.command);
    use.key.current = undefined;
    return [{ ...step, type: "released", at }, ...this.#grant({ ...use, command: { ...use.command, value } }, at)];
  }

  #grant({ call, command: { value = "", ttl }, key }: Use, at: CallEvent): LeaseEvent[] {
    const { from: node, to: server } = call;
    const { name, usage } = key;
    const step = { server, key: name, owner: nameOwner(node, value), node, at, call };
    const ended = end(key, at);
    const { lastClaim } = usage;
    usage.hasQuorum ||= lastClaim?.owner === step.owner && lastClaim.key === name && lastClaim.server !== server;
    usage.lastClaim = step;
    const wasLock = isUsedAsLock(usage);
    usage.claims++;
    const isAfterMiss = this.#misses.get(node)?.delete(name) === true;
    const isHidden = isAfterMiss && !usage.isOwnerChecked && !wasLock;
    if (isHidden) usage.dataUses++;
    key.current = { step, value, expiresAt: at.time + (ttl ?? Infinity), isReleased: false, isHidden };
    key.claims.set(step.owner, key.current);
    const own = key.byNode.getOrInsertComputed(node, () => []);
    if (own.push(key.current) > CLAIMS_KEPT) own.shift();
    return isHidden ? ended : [...ended, createGrant(step, ttl)];
  }
}

function createGrant(step: LeaseStep, ttl: Micros | undefined): LeaseEvent {
  return { ...step, type: "granted", kind: "lock", evidence: "guessed", scope: "task", ttl };
}

function onRefused({ call, command, key, own }: Use, { time, record }: CallEvent): LeaseEvent[] {
  const at = { time, record };
  if (command.action !== "take") return key.current === own || command.proofs === undefined ? end(key, at) : [];
  if (key.current?.isHidden === true) return [];
  const owner = nameOwner(call.from, command.value ?? "");
  return [{ type: "denied", reason: "busy", server: call.to, key: key.name, owner, node: call.from, at, call }];
}

/** An answer has shown that the server no longer has a key's claim. An expiry has no record of its own. */
function end(key: Key, { time, record }: CallEvent): LeaseEvent[] {
  if (key.current === undefined) return [];
  const { step, expiresAt } = key.current;
  key.current = undefined;
  // Redis counts whole milliseconds.
  const reason = time + 1_000 >= expiresAt ? "expired" : "taken";
  return [{ ...step, type: "ended", reason, at: { time: Math.min(time, expiresAt), record } }];
}

function countOwnUse(usage: Usage, { proofs }: LockCommand): void {
  usage.ownUses++;
  usage.isOwnerChecked ||= proofs !== undefined;
}

/** Most holders of a lock give it back or renew it. An entry of a cache or an idempotency key is left to expire. */
function isUsedAsLock({ claims, ownUses, dataUses, isOwnerChecked }: Usage): boolean {
  return (isOwnerChecked || 2 * ownUses > claims) && (isOwnerChecked ? 1 : OWN_USES_PER_DATA_USE) * dataUses <= ownUses;
}

/** @returns `undefined` for an error, and for any other answer that says neither. */
function readSuccess({ answered }: Call, command: Command): boolean | undefined {
  const { text = "", outcome } = answered ?? {};
  if (outcome === "ok" && !command.name.startsWith("EVAL")) return true;
  if (text === "nil" || text === "0") return false;
  return outcome === "ok" && /^(OK|[1-9]\d*)$/.test(text) ? true : undefined;
}

function nameOwner(node: string, value: string): string {
  return `${node} ${value}`;
}
