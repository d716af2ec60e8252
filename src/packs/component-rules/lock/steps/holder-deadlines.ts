import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { configEntry, intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { LOCK_CLIENTS } from "../lock-clients.ts";
import { LOCKS } from "../lock-view.ts";
import { SERVER_LOSSES } from "../server-losses.ts";

/** The holder reads its clock in whole milliseconds. */
const ROUNDING: Micros = 1_000;

/**
 * A holder counts from its request, which left before the server granted or extended the lock. So its deadline is earlier than the
 * server's, whether or not another node waits. And it stops holding before it releases.
 */
export class HolderDeadlines implements TraceListener {
  readonly triggers = [
    "point:lock.grant",
    "point:lock.extend",
    "point:lock.release",
    "point:lock.apply",
    "point:redis.save",
    "state:lock>*",
    "state:process",
  ];
  readonly #context: CheckerContext;
  readonly #locks;
  readonly #withMargin;
  readonly #losses;
  /** The last grant or extension by any server, by key and token. */
  readonly #renewals = new Map<string, { readonly server: string; readonly time: Micros; readonly ttlMs: number }>();
  /** The server of each lock that it may have loaded from its disk, by key and token. */
  readonly #reloaded = new Map<string, string>();
  /** The servers that have written a snapshot. */
  readonly #saved = new Set<string>();
  #applied = 0;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#locks = context.views.of(LOCKS);
    this.#withMargin = context.views.of(LOCK_CLIENTS);
    this.#losses = context.views.of(SERVER_LOSSES);
  }

  on(record: TraceRecord): void {
    if (record.kind === "point" && record.name === "redis.save") this.#saved.add(record.node);
    else if (record.kind === "point") this.#onServer(record);
    else if (record.kind === "state" && record.value === "held") this.#onHeld(record);
    else if (record.kind === "state" && record.key === "process" && record.value === "down") this.#forget(record.node);
  }

  /** A Redis that loads a lock from its disk no longer knows that it is one, and extends it without a record. */
  #forget(node: string): void {
    const config = this.#context.run.nodes.find(({ id }) => id === node)?.config;
    const isPersistent = configEntry(config, "appendonly") === "yes" || this.#saved.has(node);
    if (!isPersistent) return;
    for (const [grant, { server }] of this.#renewals) {
      if (server !== node) continue;
      this.#renewals.delete(grant);
      this.#reloaded.set(grant, node);
    }
  }

  #onServer(record: PointRecord): void {
    const { fields, name, time } = record;
    if (name === "lock.apply") {
      if (intOf(fields["index"]) <= this.#applied) return;
      this.#applied = intOf(fields["index"]);
    }
    const key = textOf(fields["key"]);
    const token = textOf(fields["token"]);
    if (name !== "lock.release" && fields["what"] !== "release") {
      this.#renewals.set(`${key} ${token}`, {
        server: name === "lock.apply" ? "" : record.node,
        time,
        ttlMs: intOf(fields["ttlMs"]),
      });
      return;
    }
    const holder = this.#locks.claims(key).find((claim) => claim.token === token && time < claim.end);
    if (holder === undefined || !this.#withMargin.has(holder.node) || fields["given"] === "") return;
    reportStep(this.#context, record, {
      did: `released the lock "${key}"`,
      although: `${holder.node} still held it`,
      expected: "a holder that stops before it releases",
    });
  }

  #onHeld(record: StateRecord): void {
    const { node, time, fields } = record;
    const key = record.key.slice("lock>".length);
    const grant = `${key} ${textOf(fields["token"])}`;
    const renewal = this.#renewals.get(grant);
    if (renewal === undefined) {
      const server = this.#reloaded.get(grant);
      if (server !== undefined)
        this.#context.unchecked(`how long ${node} counts on the lock "${key}" that survived a restart of ${server}`);
      return;
    }
    const marginMs = this.#withMargin.has(node) ? Math.ceil(renewal.ttlMs / 100) + 2 : 0;
    const used = ((time - renewal.time) * (1_000_000 + this.#locks.rates.slowest(node, renewal.time))) / 1_000_000;
    const left = (renewal.ttlMs - marginMs) * 1_000 - used + ROUNDING;
    const leftMs = intOf(fields["leftMs"]);
    if (leftMs * 1_000 <= Math.max(0, left)) return;
    if (this.#losses.findSplit(key, time - renewal.ttlMs * 1_000) !== undefined) {
      this.#context.unchecked(`how long ${node} counts on the lock "${key}" that an old primary may have extended`);
      return;
    }
    reportStep(this.#context, record, {
      did: `counted on the lock "${key}" for ${leftMs} ms more`,
      although: `its server last gave it ${renewal.ttlMs} ms at ${formatSeconds(renewal.time)}`,
      expected: `at most ${Math.max(0, Math.floor(left / 1_000))} ms, counted from the request and less ${marginMs} ms for the clocks`,
    });
  }
}
