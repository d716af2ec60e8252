// Decides if a log belongs to the database beside it. SQLite does not: it applies any log that has the right name.
// https://www.sqlite.org/howtocorrupt.html#mispairing_database_files_and_hot_journals
import { fstatSync } from "node:fs";
import { parsePosition } from "../components/replication/position.ts";
import type { FileSeal } from "../ports/sql-file.ts";
import { HEADER_BYTES, readPageSize, sumPages } from "./sqlite-pages.ts";
import { addCommits, readBytes, type Wal } from "./sqlite-wal.ts";

/**
 * `own`: written for this file, or without effect on it. `stray`: written for another file. `misfit`: SQLite would
 * not have written it for this file. `plausible`: nothing speaks against it, and nothing proves it.
 */
export type Pairing = "own" | "stray" | "misfit" | "plausible";

/** Offsets in the database's header. https://www.sqlite.org/fileformat2.html#the_database_header */
const AT = { readVersion: 19, changeCounter: 24, pageCount: 28, schemaCookie: 40, largestRoot: 52 } as const;
const WAL_VERSION = 2;
const TABLE_LEAF = 13;

export function isInWalMode(header: Buffer): boolean {
  return header[AT.readVersion] === WAL_VERSION;
}

/** True if a header alone rules a log out: SQLite marks the file before it writes the first frame. */
export function excludesWal(header: Buffer, wal: Wal | undefined): boolean {
  const pageBytes = readPageSize(header);
  if (pageBytes === undefined) return header.length === 0 && wal !== undefined;
  return !isInWalMode(header) || pageBytes !== (wal?.pageBytes ?? pageBytes);
}

/** @param file  The open database. Only a seal makes this call read all of it. */
export function judgeWal(file: number, wal: Wal, seal: FileSeal | undefined): Pairing {
  const readPage = (page: number): Buffer => readBytes(file, (page - 1) * wal.pageBytes, wal.pageBytes);
  const first = readPage(1);
  if (excludesWal(first, wal)) return "stray";
  if (readPageSize(first) === undefined || first.length < wal.pageBytes) return "misfit";
  const latest = new Map(wal.frames.map((frame) => [frame.page, frame]));
  const pages = wal.frames.at(-1)?.pagesAfterCommit ?? 0;
  const isApplied = [...latest].every(([page, frame]) => page > pages || frame.read().equals(readPage(page)));
  if (isApplied && fstatSync(file).size === pages * wal.pageBytes) return "own";
  if (seal?.log?.salt === wal.salt) return sumPages(file).checksum === seal.log.checksum ? "own" : "stray";
  const positions = comparePositions(wal, readPage);
  if (positions === "restarted" && latest.size === 1) return "own";
  if (positions === "continued" && seal && addCommits(sumPages(file), wal).includes(seal.checksum)) return "own";
  const headers = wal.frames.filter(({ page }) => page === 1).map((frame) => frame.read());
  // Within one history, a position appears or jumps only together with a change of the schema.
  const keepsSchema = headers.every((one) => word(one, "schemaCookie") === word(first, "schemaCookie"));
  if ((positions === "broken" || positions === "missing") && keepsSchema) return "stray";
  // The file has a page 1 of the log once a checkpoint has begun.
  return headers.some((one) => one.equals(first)) || continuesHeader(wal, first) ? "plausible" : "misfit";
}

/** True if a log writes every page of its database, so that the result is sound whatever the file holds. */
export function coversAllPages({ frames }: Wal): boolean {
  const pages = frames.at(-1)?.pagesAfterCommit ?? 0;
  return new Set(frames.flatMap(({ page }) => (page <= pages ? [page] : []))).size === pages;
}

/** True if the first commits of a log can follow this page 1. Each change of size or schema writes that page. */
function continuesHeader({ frames }: Wal, before: Buffer): boolean {
  const pages = word(before, "pageCount");
  const at = frames.findIndex(({ page }) => page === 1);
  if (frames.slice(0, at < 0 ? undefined : at).some((one) => ![0, pages].includes(one.pagesAfterCommit))) return false;
  const after = frames[at]?.read();
  if (after === undefined) return true;
  const rise = (field: keyof typeof AT): number => (word(after, field) - word(before, field)) | 0;
  // In WAL mode a connection adds 1 to the counter that it has read, however often it writes the page.
  if (![0, 1].includes(rise("changeCounter"))) return false;
  if (rise("schemaCookie") !== 0) return rise("schemaCookie") > 0;
  const vacuumsItself = word(before, "largestRoot") !== 0;
  return (
    vacuumsItself || (rise("pageCount") >= 0 && after.subarray(HEADER_BYTES).equals(before.subarray(HEADER_BYTES)))
  );
}

/**
 * Compares the positions in a node's log with the one in the file. `absent`: no node wrote the log. `missing`: the
 * file has no position on that page. `restarted`: the log begins another history, as after a restore.
 */
function comparePositions(
  wal: Wal,
  readPage: (page: number) => Buffer,
): "absent" | "missing" | "continued" | "broken" | "restarted" {
  const page = wal.frames.findLast((frame) => readPosition(frame.read()) !== undefined)?.page;
  if (page === undefined) return "absent";
  const logged = wal.frames.flatMap((frame) => (frame.page === page ? (readPosition(frame.read()) ?? []) : []));
  const stored = readPosition(readPage(page));
  if (stored === undefined) return "missing";
  const isNext = logged[0]?.origin === stored.origin && logged[0].txid === stored.txid + 1n;
  if (isNext || logged.some(({ text }) => text === stored.text)) return "continued";
  return logged[0]?.origin === stored.origin ? "broken" : "restarted";
}

/** The only row of the position's table: after the sizes, rowid 1, and the types NULL and text of 33 bytes. */
// eslint-disable-next-line no-control-regex
const POSITION_ROW = /^.\x01[\x03\x04]\x00\x4f.?([\da-f]{16}\/[\da-f]{16})([\da-f]{16})?/s;

function readPosition(page: Buffer): { text: string; txid: bigint; origin: string } | undefined {
  if (page.length < HEADER_BYTES || page[0] !== TABLE_LEAF || page.readUInt16BE(3) !== 1) return undefined;
  const at = page.readUInt16BE(8);
  const [, position, origin = ""] = POSITION_ROW.exec(page.toString("latin1", at, at + 64)) ?? [];
  return position === undefined ? undefined : { text: position + origin, txid: parsePosition(position).txid, origin };
}

function word(header: Buffer, field: keyof typeof AT): number {
  return header.readUInt32BE(AT[field]);
}

/**
 * True if a rollback journal is that of a switch to WAL mode, which changes only the header. A process that dies at
 * that moment leaves one. https://www.sqlite.org/fileformat2.html#the_rollback_journal
 */
export function isJournalOfSwitch(file: number, journal: number): boolean {
  const header = readBytes(journal, 0, 28);
  if (header.length < 28) return false;
  const pages = header.readUInt32BE(16);
  const sectorBytes = header.readUInt32BE(20);
  const pageBytes = header.readUInt32BE(24);
  const fileBytes = fstatSync(file).size;
  const journalBytes = fstatSync(journal).size;
  if (pageBytes < 512 || pageBytes > 65_536 || journalBytes >= sectorBytes + 2 * pageBytes) return false;
  if (pages === 0) return fileBytes <= pageBytes;
  const record = readBytes(journal, sectorBytes, 4 + pageBytes);
  const isFirstPage = record.length === 4 + pageBytes && record.readUInt32BE(0) === 1;
  const content = readBytes(file, HEADER_BYTES, pageBytes - HEADER_BYTES);
  return isFirstPage && fileBytes === pages * pageBytes && record.subarray(4 + HEADER_BYTES).equals(content);
}
