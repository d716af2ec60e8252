import { FaultlineError } from "../../ports/errors.ts";
import type { SqlEngine, SqlRow, SqlValue } from "../../ports/sql-engine.ts";
import { decodeStamp, type HlcStamp } from "../hlc/stamp.ts";
import type { Settlement } from "./receipt-buffer.ts";
import type { ReceiptAnswer, ReceiptCommand } from "./receipt-command.ts";
import { type ReceiptChange, settled } from "./receipt-table.ts";
import { compareReceipts, type NewReceipt, type Receipt, type ReceiptCounts, type ReceiptStatus } from "./receipt.ts";

const VERSION = "1";

const IS_WAITING = `status IN ('pending', 'syncing')`;

/**
 * Receipts that can be claimed and that count for the capacity. The index is named, because the planner does not know
 * the number of synced receipts and would sort instead.
 */
const WAITING = `receipts INDEXED BY receipts_waiting WHERE ${IS_WAITING}`;

/**
 * The tables of a receipt buffer. The columns `hlc_…` are the stamps' parts, ms since the epoch, for people and reports: the order is
 * that of the texts, as `encodeStamp` writes them, by `BINARY` collation.
 */
const SCHEMA = `
CREATE TABLE IF NOT EXISTS receipt_buffer (key TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT;
CREATE TABLE IF NOT EXISTS receipts (
  id TEXT NOT NULL UNIQUE,
  pos_id TEXT NOT NULL,
  hlc TEXT NOT NULL,
  hlc_local_time INTEGER,
  hlc_logical_counter INTEGER,
  hlc_server_time INTEGER,
  payload TEXT NOT NULL,
  status TEXT NOT NULL CHECK (status IN ('pending', 'syncing', 'synced', 'failed')),
  retry_count INTEGER NOT NULL,
  claim TEXT NOT NULL,
  server_hlc TEXT NOT NULL
) STRICT;
CREATE INDEX IF NOT EXISTS receipts_waiting ON receipts (hlc, id) WHERE ${IS_WAITING};
CREATE INDEX IF NOT EXISTS receipts_status ON receipts (status);
CREATE INDEX IF NOT EXISTS receipts_pos ON receipts (pos_id, hlc);
CREATE TABLE IF NOT EXISTS server_epochs (epoch INTEGER PRIMARY KEY, server_id TEXT NOT NULL UNIQUE) STRICT;
INSERT INTO receipt_buffer VALUES ('version', '${VERSION}'), ('largest_claim', '0') ON CONFLICT DO NOTHING;
`;

/** Makes the tables where they are not. @throws {FaultlineError} `BUFFER_VERSION` for those of another version. */
export function createSchema(engine: SqlEngine): void {
  engine.transaction(() => {
    engine.exec(SCHEMA);
    const found = readSetting(engine, "version");
    if (found !== VERSION) {
      throw new FaultlineError(
        "BUFFER_VERSION",
        `the receipt buffer has version ${found}; this package reads ${VERSION}. Open it with the package that wrote it.`,
        { found, known: VERSION },
      );
    }
  });
}

function readSetting(engine: SqlEngine, key: "version" | "largest_claim"): string {
  return engine.all("SELECT value FROM receipt_buffer WHERE key = ?", [key])[0]?.["value"] as string;
}

/** The columns that {@link receiptOf} reads. */
const COLUMNS = "id, pos_id, hlc, payload, status, retry_count, claim, server_hlc";

function receiptOf(row: SqlRow): Receipt {
  return {
    id: row["id"] as string,
    posId: row["pos_id"] as string,
    hlc: row["hlc"] as string,
    payload: row["payload"] as string,
    status: row["status"] as ReceiptStatus,
    retryCount: row["retry_count"] as number,
    claim: row["claim"] as string,
    serverHlc: row["server_hlc"] as string,
  };
}

/** Result of a command: its answer, and the observations to report after the commit. */
export interface SqlStep {
  readonly answer: ReceiptAnswer;
  readonly changes: readonly ReceiptChange[];
}

/** The receipt table in SQL: each step is one command, to be run in a transaction of its own. */
export class SqliteReceipts {
  readonly #engine: SqlEngine;

  constructor(engine: SqlEngine) {
    this.#engine = engine;
  }

  step(command: ReceiptCommand): SqlStep {
    switch (command.op) {
      case "insert":
        return this.#insert(command.receipt, command.capacity);
      case "claim":
        return this.#claim(command.claim, command.limit);
      case "settle":
        return this.#settle(command.id, command.claim, command.how);
      case "epoch":
        return unchanged({ is: "epoch", epoch: this.#epochOf(command.serverId) });
    }
  }

  counts(): ReceiptCounts {
    const counts: Record<ReceiptStatus, number> = { pending: 0, syncing: 0, synced: 0, failed: 0 };
    for (const row of this.#engine.all("SELECT status, count(*) AS n FROM receipts GROUP BY status"))
      counts[row["status"] as ReceiptStatus] = row["n"] as number;
    return counts;
  }

  list(): Receipt[] {
    return this.#engine.all(`SELECT ${COLUMNS} FROM receipts ORDER BY hlc, id`).map(receiptOf);
  }

  listFailed(): Receipt[] {
    return this.#engine.all(`SELECT ${COLUMNS} FROM receipts WHERE status = 'failed' ORDER BY hlc, id`).map(receiptOf);
  }

  /** @throws {FaultlineError} `RECEIPT_UNKNOWN` */
  retryFailed(ids: readonly string[] | undefined): ReceiptChange[] {
    const unknown = ids?.find((id) => this.#one("SELECT 1 AS x FROM receipts WHERE id = ?", [id]) === null);
    if (unknown !== undefined)
      throw new FaultlineError("RECEIPT_UNKNOWN", `There is no receipt "${unknown}". Nothing was changed.`, {
        id: unknown,
      });
    const wanted = ids && new Set(ids);
    const failed = this.listFailed().filter(({ id }) => wanted?.has(id) !== false);
    for (const { id } of failed)
      this.#engine.run("UPDATE receipts SET status = 'pending', retry_count = 0 WHERE id = ?", [id]);
    return failed.map((receipt) => ({ from: "failed", receipt: { ...receipt, status: "pending", retryCount: 0 } }));
  }

  #insert(receipt: NewReceipt, capacity: number): SqlStep {
    const { id, posId, hlc, payload } = receipt;
    const [row] = this.#engine.all(`SELECT ${COLUMNS} FROM receipts WHERE id = ?`, [id]);
    if (row !== undefined) {
      const known = receiptOf(row);
      if (known.posId !== posId || known.payload !== payload) return unchanged({ is: "conflict", id });
      return unchanged({ is: "inserted", receipt: known, isNew: false });
    }
    const last = this.#one("SELECT max(hlc) AS x FROM receipts WHERE pos_id = ?", [posId]) as string | null;
    if (last !== null && hlc <= last) return unchanged({ is: "late", id, hlc, last });
    const waiting = this.#one(`SELECT count(*) AS x FROM ${WAITING}`) as number;
    if (waiting >= capacity) return unchanged({ is: "full", capacity });
    const stamp = stampOf(hlc);
    this.#engine.run(
      `INSERT INTO receipts (${COLUMNS}, hlc_local_time, hlc_logical_counter) VALUES (?, ?, ?, ?, 'pending', 0, '', '', ?, ?)`,
      [id, posId, hlc, payload, stamp?.ms ?? null, stamp?.counter ?? null],
    );
    const stored: Receipt = { ...receipt, status: "pending", retryCount: 0, claim: "", serverHlc: "" };
    return { answer: { is: "inserted", receipt: stored, isNew: true }, changes: [{ from: "", receipt: stored }] };
  }

  #claim(claim: string, limit: number): SqlStep {
    const largest = readSetting(this.#engine, "largest_claim");
    if (BigInt(claim) < BigInt(largest)) return unchanged({ is: "stale", claim, largest });
    if (claim !== largest) this.#engine.run("UPDATE receipt_buffer SET value = ? WHERE key = 'largest_claim'", [claim]);
    // All `syncing` receipts have an earlier claim, and none is larger than this one, so all waiting receipts may be
    // claimed.
    const first = `SELECT rowid FROM ${WAITING} ORDER BY hlc, id LIMIT ?`;
    const before = new Map<string, Receipt>();
    for (const row of this.#engine.all(`SELECT ${COLUMNS} FROM receipts WHERE rowid IN (${first})`, [limit]))
      before.set(row["id"] as string, receiptOf(row));
    const receipts = this.#engine
      .all(`UPDATE receipts SET status = 'syncing', claim = ? WHERE rowid IN (${first}) RETURNING ${COLUMNS}`, [
        claim,
        limit,
      ])
      .map(receiptOf)
      .sort(compareReceipts);
    const changes = receipts.flatMap((receipt) => {
      const was = before.get(receipt.id) as Receipt;
      return was.status === "syncing" && was.claim === claim ? [] : [{ from: was.status, receipt }];
    });
    return { answer: { is: "claimed", receipts }, changes };
  }

  #settle(id: string, claim: string, how: Settlement): SqlStep {
    const own = `id = ? AND status = 'syncing' AND claim = ?`;
    const [row] = this.#engine.all(`SELECT ${COLUMNS} FROM receipts WHERE ${own}`, [id, claim]);
    if (row === undefined) return unchanged({ is: "settled", isDone: false });
    const was = receiptOf(row);
    const receipt: Receipt = { ...was, ...settled(was, how) };
    this.#engine.run(
      `UPDATE receipts SET status = ?, retry_count = ?, server_hlc = ?, hlc_server_time = ? WHERE ${own}`,
      [receipt.status, receipt.retryCount, receipt.serverHlc, stampOf(receipt.serverHlc)?.ms ?? null, id, claim],
    );
    return { answer: { is: "settled", isDone: true }, changes: [{ from: was.status, receipt }] };
  }

  #epochOf(serverId: string): number {
    this.#engine.run(
      `INSERT INTO server_epochs SELECT coalesce(max(epoch), 0) + 1, ? FROM server_epochs WHERE true ON CONFLICT DO NOTHING`,
      [serverId],
    );
    return this.#one("SELECT epoch AS x FROM server_epochs WHERE server_id = ?", [serverId]) as number;
  }

  #one(sql: string, parameters: readonly SqlValue[] = []): SqlValue {
    return this.#engine.all(sql, parameters)[0]?.["x"] ?? null;
  }
}

function unchanged(answer: ReceiptAnswer): SqlStep {
  return { answer, changes: [] };
}

/** The parts of a stamp; `undefined` for a text that is none: another OFD's, or `""`. */
function stampOf(text: string): HlcStamp | undefined {
  try {
    return decodeStamp(text);
  } catch {
    return undefined;
  }
}
