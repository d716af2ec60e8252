// Reads the audit of a run from its records. `history/promises/audit.ts` says what that is.
import type { Audit, Exchange } from "../../../history/promises/audit.ts";
import { prepareAudit } from "../../../history/promises/pages.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { isProcessRecord, isStart } from "../../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../../trace/record.ts";
import { defineView } from "../views/views.ts";

/** Its field `exchange` has {@link ExchangeFields} as JSON. */
export const EXCHANGE_POINT = "audit.exchange";
/** Its field `audit` has an {@link AuditEnd} as JSON. */
export const AUDIT_END_POINT = "audit.end";

export interface ExchangeFields extends Omit<Exchange, "begunAt" | "time" | "record"> {
  readonly tookMs: number;
  /** Only the auditor's have it: how many of its exchanges had ended when this one began. */
  readonly after?: number | undefined;
}

export interface AuditEnd extends Pick<Audit, "steps"> {
  /** False if the run's `duration` has ended the final reads while something was still wrong. */
  readonly isSettled: boolean;
}

/**
 * A client's clock shows whole milliseconds, so the request may have begun up to one earlier. That alone would make a read that
 * follows a write at once overlap it, and such a read could never be stale.
 *
 * @param earlier  The auditor's exchanges so far.
 */
export function toExchange(
  { tookMs, after = 0, ...fields }: ExchangeFields,
  { time, id }: Pick<TraceRecord, "time" | "id">,
  earlier: readonly Exchange[],
): Exchange {
  const begunAt = Math.max(time - 1_000 * (tookMs + 1), (earlier[after - 1]?.time ?? -Infinity) + 1);
  return { ...fields, begunAt, time, record: id };
}

export class AuditLog implements TraceListener {
  readonly triggers = [`point:${EXCHANGE_POINT}`, `point:${AUDIT_END_POINT}`, "state:process"];
  readonly #nodes: ReadonlySet<string>;
  readonly #started = new Set<string>();
  readonly #exchanges: Exchange[] = [];
  readonly #ofAuditor: Exchange[] = [];
  #end: AuditEnd | undefined;
  #restartedAt: Micros | undefined;
  readonly #restarts = new Map<string, Micros>();

  constructor(nodes: readonly string[]) {
    this.#nodes = new Set(nodes);
  }

  on(record: TraceRecord): void {
    if (record.kind === "point" && record.name === AUDIT_END_POINT)
      this.#end = JSON.parse(record.fields["audit"] as string) as AuditEnd;
    else if (record.kind === "point")
      this.#add(JSON.parse(record.fields["exchange"] as string) as ExchangeFields, record);
    else if (isProcessRecord(record) && isStart(record) && this.#nodes.has(record.node) && this.#end === undefined) {
      if (this.#started.has(record.node)) this.#restarts.set(record.node, (this.#restartedAt = record.time));
      this.#started.add(record.node);
    }
  }

  #add(fields: ExchangeFields, record: TraceRecord): void {
    const exchange = toExchange(fields, record, this.#ofAuditor);
    this.#exchanges.push(exchange);
    if (fields.after !== undefined) this.#ofAuditor.push(exchange);
  }

  /** @param usualSteps  For a run that has ended before its auditor did. @returns `undefined` if the steps are unknown. */
  read(usualSteps?: Audit["steps"]): Audit | undefined {
    const { steps = usualSteps, isSettled = false } = this.#end ?? {};
    if (steps === undefined) return undefined;
    const restarts = { restartedAt: this.#restartedAt, restarts: Object.fromEntries(this.#restarts) };
    return prepareAudit({ steps, exchanges: this.#exchanges, ...restarts, isCutShort: !isSettled });
  }
}

export const auditLog = defineView(
  ({ run }) => new AuditLog(run.nodes.flatMap(({ id, role }) => (role === "node" ? id : []))),
);
