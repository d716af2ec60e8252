/** Position in a history: the newest data that a session has written or seen, or that a database has. */
export interface SessionMark {
  /** Number of a transaction. Unsigned, 64 bits. */
  readonly txid: bigint;
  /** Epoch of that transaction; −1 when it is missing (a cookie of LiteFS): numbers alone are compared then. */
  readonly epoch: number;
}

/** LiteFS's own name for it. */
const COOKIE = "__txid";
const VALUE = /^([0-9a-f]{16})(?:\.(0|[1-9][0-9]{0,15}))?$/i;
/** Maximum age of a cookie. A replica with a larger lag should serve no requests. */
const LIFETIME_S = 300;

/** Reads a session's position in the database from a `Cookie` header. Returns `undefined` if it is missing or invalid. */
export function markOf(cookies: string): SessionMark | undefined {
  for (const pair of cookies.split(";")) {
    const [name = "", value = ""] = pair.split(/=(.*)/s);
    if (name.trim() !== COOKIE) continue;
    const [, txid, epoch] = VALUE.exec(value.trim().replace(/^"(.*)"$/, "$1")) ?? [];
    const mark = txid === undefined ? undefined : { txid: BigInt(`0x${txid}`), epoch: Number(epoch ?? -1) };
    return Number.isSafeInteger(mark?.epoch) ? mark : undefined;
  }
  return undefined;
}

/** Writes a session's position in the database as the value of its cookie: 16 hex digits, and the epoch. */
export function formatMark({ txid, epoch }: SessionMark): string {
  const digits = txid.toString(16).padStart(16, "0");
  return epoch < 0 ? digits : `${digits}.${String(epoch)}`;
}

/**
 * Builds the `Set-Cookie` header that stores a session's position in the database.
 *
 * @remarks `Max-Age` and not `Expires`: a server whose wall clock is behind would give a cookie that is over before it begins.
 */
export function setCookieOf(mark: SessionMark): string {
  return `${COOKIE}=${formatMark(mark)}; Path=/; HttpOnly; Max-Age=${String(LIFETIME_S)}`;
}

/** A `Set-Cookie` header that takes a session's mark away: its writes are lost, and it starts again. */
export const CLEARED_COOKIE = `${COOKIE}=; Path=/; HttpOnly; Max-Age=0`;
