// The grants of RedisLock and PostgresLock as their calls show them. Their events tell the rules who holds a lock. Only the calls show
// each attempt that found it busy, and a holder that a fault has stopped before it could announce its grant.
import { STATEMENT_START, unescapeText } from "../../../components/lock/postgres/lock-statements.ts";
import type { Call, CallPhase } from "../../../trace/calls/call.ts";
import type { LeaseEvent, LeaseSource } from "../../../trace/tasks/lease.ts";

interface Attempt {
  readonly key: string;
  readonly isGranted: boolean;
}

const NONE: readonly LeaseEvent[] = [];

export class LockCalls implements LeaseSource {
  readonly triggers = [];
  readonly isAlsoAnnounced = true;
  readonly #keys = new Set<string>();

  isLeaseCall({ protocol, request }: Call): boolean {
    return protocol === "postgres" && request.kind.startsWith(STATEMENT_START);
  }

  onCall(call: Call, phase: CallPhase): readonly LeaseEvent[] {
    const { protocol, from: node, to: server, answered } = call;
    if (phase !== "answered" || answered?.outcome !== "ok") return NONE;
    const attempt = protocol === "resp" ? (readScript(call) ?? this.#readPoll(call)) : readStatement(call);
    if (attempt === undefined) return NONE;
    const { key, isGranted } = attempt;
    const step = { server, key, owner: node, node, call, at: { time: answered.time, record: answered.record } };
    if (!isGranted) return [{ ...step, type: "denied", reason: "busy" }];
    if (protocol === "resp") this.#keys.add(key);
    return [{ ...step, type: "granted", kind: "lock", evidence: "protocol", scope: "task" }];
  }

  /** A waiter reads the key, and asks for the lock only if that is free. */
  #readPoll({ request, answered }: Call): Attempt | undefined {
    const key = this.#keys.size === 0 ? undefined : request.field?.("key");
    if (key === undefined || !this.#keys.has(key) || !request.operation.startsWith("GET ")) return undefined;
    return answered?.text === "nil" ? undefined : { key, isGranted: false };
  }
}

/** The scripts that grant a lock and that find its holder name its key, and then `fence:{KEY}`. */
function readScript({ request, answered }: Call): Attempt | undefined {
  const word = answered?.values?.[1];
  if (word !== "granted" && word !== "busy" && word !== "held") return undefined;
  if (request.field?.("args.3")?.includes("fence:") !== true) return undefined;
  return { key: request.field("key") ?? "", isGranted: word === "granted" };
}

/** The row of a grant has the columns `now`, `token` and `last`. That of a holder has `owner` and `token`, which are empty for a free lock. */
function readStatement({ request, answered }: Call): Attempt | undefined {
  const { columns, rows } = (answered?.details ?? {}) as { columns?: string[]; rows?: string[][] };
  if (columns?.[1] !== "token" || !request.operation.startsWith(STATEMENT_START)) return undefined;
  const key = unescapeText(request.field?.("$1") ?? "");
  const hasToken = (rows?.[0]?.[1] ?? "") !== "";
  if (columns[0] === "owner") return hasToken ? { key, isGranted: false } : undefined;
  return columns[2] === "last" ? { key, isGranted: hasToken } : undefined;
}
