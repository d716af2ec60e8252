import type { Grant } from "../lock-ledger.ts";
import type { Settings } from "../settings/settings.ts";
import type { Database } from "./database.ts";

/** A database whose entries can carry a lock grant. */
export type Db = Database<Grant>;

/** The data of a server, and its settings. */
export interface Keyspace {
  readonly settings: Settings;
  /** Databases that were used, by their index. */
  readonly databases: ReadonlyMap<number, Db>;
  /** @throws {ReplyError} */
  database(index: number): Db;
}
