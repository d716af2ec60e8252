import { addPorts } from "../../defaults/ports.ts";
import { FaultlineError } from "../../ports/errors.ts";
import type { Observer } from "../../ports/observer.ts";

/** A fencing token or an epoch: a whole number ≥ 0, also as decimal text. */
export type FencingToken = bigint | number | string;

export interface FencingGuardOptions {
  /** The resource that it protects, for the events. Guards of one name on a node count as one guard. */
  readonly name?: string;
  /** The highest token that the resource has stored, or that of each key. Without it, a restart lets a stale token in. Default 0. */
  readonly highest?: FencingToken | Readonly<Record<string, FencingToken>>;
  readonly observer?: Observer;
}

const DECIMAL = /^\d{1,20}$/;

/**
 * The resource's side of fencing: refuses a token below the highest that it has accepted. An equal token passes, because one holder
 * writes many times.
 *
 * @remarks Write in the same turn as the check, or keep the writes in the order of their checks. Store the token with the write.
 * @see Kleppmann 2016, How to do distributed locking. Checked by `no-stale-token`.
 * @example
 * const guard = new FencingGuard({ name: "invoices", highest: lastInvoice.epoch });
 * if (!guard.admit(request.epoch)) return response.writeHead(409).end();
 */
export class FencingGuard {
  readonly #name: string;
  readonly #observer: Observer;
  readonly #highest: Map<string, bigint>;

  /** @throws {FaultlineError} `FENCING_TOKEN` for an invalid `highest`. */
  constructor(options: FencingGuardOptions = {}) {
    const { name, highest = {}, observer } = addPorts(options, ["observer"]);
    const number = name === undefined ? (observer.nextInstance?.("guard") ?? 1) : 1;
    const stored = typeof highest === "object" ? Object.entries(highest) : [["", highest] as const];
    this.#name = name ?? (number === 1 ? "" : `#${number}`);
    this.#observer = observer;
    this.#highest = new Map(stored.map(([key, token]) => [key, parseToken(token)]));
    observer.point("token.config", { name: this.#name });
  }

  /** The highest token that it has accepted for this key; 0 for none. */
  highest(key = ""): bigint {
    return this.#highest.get(key) ?? 0n;
  }

  /**
   * True if a write with this token may take effect.
   *
   * @param key  For a resource whose parts have separate locks, such as one for each customer.
   * @throws {FaultlineError} `FENCING_TOKEN` for anything but a whole number ≥ 0.
   */
  admit(token: FencingToken, key = ""): boolean {
    const fencing = parseToken(token);
    const highest = this.highest(key);
    const fields = { name: this.#name, key, fencing: String(fencing) };
    if (fencing < highest) {
      this.#observer.point("token.reject", { ...fields, highest: String(highest) });
      return false;
    }
    this.#highest.set(key, fencing);
    this.#observer.point("token.accept", fields);
    return true;
  }
}

function parseToken(token: FencingToken): bigint {
  const isExact = typeof token !== "number" || Number.isSafeInteger(token);
  if (isExact && DECIMAL.test(String(token))) return BigInt(token);
  throw new FaultlineError(
    "FENCING_TOKEN",
    `Invalid fencing token ${String(token).slice(0, 40)}; expected a whole number ≥ 0. Send a token above 2^53 as decimal text.`,
    { token },
  );
}
