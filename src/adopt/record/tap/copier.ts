// The worker thread that copies stores. Each table is a file that is named by its hash, so copies share what has not changed.
import { createHash } from "node:crypto";
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { threadId, workerData, type MessagePort } from "node:worker_threads";
import { Wire, type StoreLogin, type StorePart } from "../../../packs/host/store-copy.ts";
import { loadCopier } from "../copiers.ts";
import { COPIES, nameStore, STORE_MEGABYTES_MAX, type RecordedEvent, type StoreCopy } from "../events.ts";

export interface CopierData {
  readonly port: MessagePort;
  /** Set to 1 after each result. */
  readonly isDone: Int32Array;
  readonly folder: string;
}

export interface CopyOrder {
  readonly login: StoreLogin;
  /** The words in the writes that the process has sent to the store, in lower case. */
  readonly words: ReadonlySet<string>;
}

export type CopyResult =
  | {
      readonly type: "copied";
      readonly copy: StoreCopy;
      readonly transaction: string | undefined;
      readonly events: RecordedEvent[];
    }
  | { readonly type: "gone" }
  | { readonly type: "large" | "failed"; readonly detail: string };

interface ReadTable {
  readonly stamp: string;
  readonly bytes: number;
  /** Absent for a table without content. */
  readonly file: string | undefined;
}

/** A smaller table is read for each copy, which costs about as much as asking whether it has changed. */
const LARGE_BYTES = 256 * 1_024;
const MEGABYTE = 1_024 * 1_024;
const IDS_MAX = 200;

const { port, isDone, folder } = workerData as CopierData;
/** The latest reading of each table, by store and name. */
const tables = new Map<string, ReadTable>();
/** The stores and files that the recording already knows. */
const announced = new Set<string>();

port.on("message", (order: CopyOrder) => {
  void copyStore(order)
    .catch(describeError)
    .then((result) => {
      port.postMessage(result);
      Atomics.store(isDone, 0, 1);
      Atomics.notify(isDone, 0);
    });
});

function describeError({ code, message }: NodeJS.ErrnoException): CopyResult {
  // Some suites start a server for each test file.
  return code === "ECONNREFUSED" || code === "ENOENT" ? { type: "gone" } : { type: "failed", detail: message };
}

/** No connection stays open, since that would block a test that drops its database. */
async function copyStore({ login, words }: CopyOrder): Promise<CopyResult> {
  const copier = await loadCopier(login.kind);
  const store = nameStore(login);
  const wire = await Wire.open(login);
  try {
    const listing = await copier.list(wire, login);
    if (listing === undefined) return { type: "gone" };
    const { parts, program, config = {}, transaction } = listing;
    const megabytes = Math.ceil(parts.reduce((sum, { bytes }) => sum + bytes, 0) / MEGABYTE);
    if (megabytes > STORE_MEGABYTES_MAX) return { type: "large", detail: `${megabytes} MB` };
    const events: RecordedEvent[] = announced.has(store) ? [] : [{ type: "store", login, program, config }];
    const copy: [string, string][] = [];
    for (const part of parts) {
      const key = `${store} ${part.table}`;
      const known = tables.get(key);
      const read =
        known !== undefined && isUnchanged(part, known, words) ? known : await savePart(part, copier.extension, events);
      tables.set(key, read);
      if (read.file !== undefined) copy.push([part.table, read.file]);
    }
    announced.add(store);
    return { type: "copied", copy, transaction, events };
  } finally {
    wire.close();
  }
}

function isUnchanged({ table, stamp }: StorePart, known: ReadTable, words: ReadonlySet<string>): boolean {
  const isNamed = (table.toLowerCase().match(/[a-z_][\w$]*/g) ?? []).every((word) => words.has(word));
  return known.bytes > LARGE_BYTES && known.stamp === stamp && !isNamed;
}

async function savePart(part: StorePart, extension: string, events: RecordedEvent[]): Promise<ReadTable> {
  const { text, ids } = await part.read();
  const read = { stamp: part.stamp, bytes: text.length };
  if (text === "") return { ...read, file: undefined };
  const hash = createHash("sha256").update(text, "latin1").digest("hex").slice(0, 16);
  const file = `${part.table.replace(/[^\w-]/g, "_").slice(0, 40) || "part"}-${hash}.${extension}`;
  const path = join(folder, COPIES, file);
  if (!existsSync(path)) {
    // A runner may kill this process at any moment.
    const draft = `${path}.${process.pid}-${threadId}`;
    writeFileSync(draft, text, { encoding: "latin1", mode: 0o600 });
    renameSync(draft, path);
  }
  if (!announced.has(file) && ids.length > 0) events.push({ type: "ids", file, ids: ids.slice(-IDS_MAX) });
  announced.add(file);
  return { ...read, file };
}
