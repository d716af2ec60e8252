import { addPorts } from "../../ports/defaults/ports.ts";
import { FaultlineError } from "../../ports/errors.ts";
import type { Observer } from "../../ports/observer.ts";
import { OptionChecks } from "../../ports/option-checks.ts";

/** A fencing token or an epoch: a whole number ≥ 0, also as decimal text. */
export type FencingToken = bigint | number | string;

/** `SELECT max(…)` gives `null` for an empty table. */
type StoredToken = FencingToken | null;

export interface FencingGuardOptions {
  /** The resource that it protects, for the events. Guards of one name on a node count as one guard. */
  readonly name?: string;
  /**
   * The highest token that the resource has stored. One token holds for all keys; an object or a `Map` has that of each key. `null`
   * stands for none, and so does 0. It is required, because a guard that begins at 0 after a restart lets a stale token in.
   */
  readonly highest: StoredToken | Readonly<Record<string, StoredToken>> | ReadonlyMap<string, StoredToken>;
  readonly observer?: Observer;
}

const HIGHEST_EXPECTED =
  "the highest token that the resource has stored, or 0 if it has none or loses its data with this process";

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
  readonly #highest = new Map<string, bigint>();
  /** The highest token of a key that is not in the map. */
  #floor = 0n;
  /** True if `highest` has a token for each key, and none for the empty one. */
  readonly #needsKey: boolean;

  /** @throws {FaultlineError} `OPTION_INVALID` without `highest`, and `FENCING_TOKEN` for an invalid one. */
  constructor(given: FencingGuardOptions) {
    // JavaScript may pass no options at all.
    const options = Object(given) as Partial<FencingGuardOptions>;
    const check = new OptionChecks("FencingGuard");
    check.known(options, ["name", "highest"]);
    // `rows[0]?.token` is undefined for an empty table, so only a missing key is a mistake.
    if (!("highest" in options)) throw check.invalid("highest", HIGHEST_EXPECTED, undefined);
    check.type("name", options.name, "string");
    check.methods("observer", options.observer, ["point"]);
    const { name, highest = null, observer } = addPorts(options, ["observer"]);
    const number = name === undefined ? (observer.nextInstance?.("guard") ?? 1) : 1;
    this.#name = name ?? (number === 1 ? "" : `#${number}`);
    this.#observer = observer;
    if (highest === null || typeof highest !== "object") this.#floor = parseToken(highest ?? 0);
    else for (const [key, token] of listStored(highest)) this.#highest.set(String(key), parseToken(token ?? 0));
    this.#needsKey = highest !== null && typeof highest === "object" && !this.#highest.has("");
    observer.point("token.config", { name: this.#name });
  }

  /** The highest token that it has accepted or was given for this key; 0 for none. */
  highest(key?: string | number): bigint {
    if (key === undefined && this.#needsKey) throw missingKeyError(this.#highest.keys().next().value);
    return this.#highest.get(String(key ?? "")) ?? this.#floor;
  }

  /**
   * True if a write with this token may take effect.
   *
   * @param key  For a resource whose parts have separate locks, such as one for each customer. Required if `highest` is an object or a `Map`.
   * @throws {FaultlineError} `FENCING_TOKEN` for anything but a whole number ≥ 0, and `OPTION_INVALID` for a missing key.
   */
  admit(token: FencingToken, key?: string | number): boolean {
    const fencing = parseToken(token);
    const highest = this.highest(key);
    key ??= "";
    const fields = { name: this.#name, key: String(key), fencing: String(fencing) };
    if (fencing < highest) {
      this.#observer.point("token.reject", { ...fields, highest: String(highest) });
      return false;
    }
    this.#highest.set(String(key), fencing);
    this.#observer.point("token.accept", fields);
    return true;
  }
}

/** The usual cause is the row of a query, such as `{ max: "7" }`, in place of its value. */
function missingKeyError(firstKey: string | undefined): FaultlineError {
  const example = firstKey === undefined ? "" : `, such as "${firstKey}"`;
  const message =
    `The option highest of this FencingGuard has a token for each key${example}, but the call names no key. ` +
    "Pass the key, or give highest one token. If highest is the row of a query, pass its value.";
  return new FaultlineError("OPTION_INVALID", message, { option: "highest" });
}

function listStored(highest: object): Iterable<readonly [unknown, StoredToken]> {
  const kind = Object.prototype.toString.call(highest);
  if (kind === "[object Map]") return highest as ReadonlyMap<unknown, StoredToken>;
  if (kind === "[object Object]") return Object.entries(highest as Readonly<Record<string, StoredToken>>);
  throw new OptionChecks("FencingGuard").invalid(
    "highest",
    "a token, or an object or Map of tokens",
    highest,
    "FENCING_TOKEN",
  );
}

/** @throws {FaultlineError} `FENCING_TOKEN` for anything but a whole number ≥ 0. */
export function parseToken(token: FencingToken): bigint {
  const isExact = typeof token !== "number" || Number.isSafeInteger(token);
  if (isExact && DECIMAL.test(String(token))) return BigInt(token);
  throw new FaultlineError(
    "FENCING_TOKEN",
    `Invalid fencing token ${String(token).slice(0, 40)}; expected a whole number ≥ 0. Send a token above 2^53 as decimal text.`,
    { token },
  );
}
