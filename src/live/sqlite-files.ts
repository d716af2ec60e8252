import { createHash, randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { dirname, resolve } from "node:path";
import type { FileSeal } from "../ports/sql-file.ts";
import { BLOCK_BYTES, HEADER_BYTES, readBlocks, readPageSize, sumPages } from "./sqlite-pages.ts";
import { coversAllPages, excludesWal, isInWalMode, isJournalOfSwitch, judgeWal } from "./sqlite-pairing.ts";
import { addCommits, readBytes, readWal, type Wal } from "./sqlite-wal.ts";
import { syncFolderNow } from "../ports/defaults/sync-folder.ts";

/** The limit of Linux. */
const LINKS_MAX = 40;

/** Result of {@link SqliteFiles.judge}. */
export type Judgement =
  | { readonly kind: "sound" }
  | { readonly kind: "refused"; readonly reason: string }
  /** Only a trial on a copy can show more. */
  | { readonly kind: "plausible"; readonly wal: string; readonly coversAllPages: boolean };

/**
 * A database and the logs beside it, as bytes that no engine has used yet. It changes no byte and deletes nothing: a
 * log of another database gets another name.
 */
export class SqliteFiles {
  /** Behind any symbolic link, where SQLite's own builds look for the logs. */
  readonly path: string;
  /** Messages about the logs that were renamed. */
  readonly notes: string[] = [];
  /** Names beside which logs can lie: node-sqlite3-wasm, and operators, put them beside a link. */
  readonly #names: readonly string[];
  /** Open until {@link close}: closing any descriptor of a file ends this process's POSIX locks on it. */
  #file: number | undefined;

  constructor(path: string) {
    this.path = followLinks(path);
    this.#names = [...new Set([this.path, path])];
  }

  /** True if the first statement of an engine, or its end, would write to a file that exists. */
  get isChangedByUse(): boolean {
    const header = this.#header;
    const hasLogs = this.#logs("-wal").length + this.#hotJournals.length > 0;
    return hasLogs || (readPageSize(header) !== undefined && !isInWalMode(header));
  }
  /** True if the file has more than its first page, which holds no rows. */
  get mayHaveRows(): boolean {
    const pageBytes = readPageSize(this.#header);
    return pageBytes !== undefined && fs.fstatSync(this.#descriptor).size > pageBytes;
  }
  /** Reason not to use a file that has a rollback journal, in which nothing names its database. */
  get journalRefusal(): string | undefined {
    const [journal] = this.#hotJournals;
    if (journal === undefined) return undefined;
    return `"${journal}" is an unfinished transaction, and nothing shows whether it is one of "${this.path}". Nothing was changed. If it is, run \`sqlite3 FILE "PRAGMA integrity_check"\` on the database, which rolls it back. If not, move the journal away.`;
  }

  /** Renames the logs that the header alone rules out. SQLite would delete them, or apply them. */
  setStraysAside(): void {
    for (const wal of this.#logs("-wal")) if (withWal(wal, (log) => excludesWal(this.#header, log))) this.setAside(wal);
    // Even an empty log makes node-sqlite3-wasm read the file in WAL mode.
    if (excludesWal(this.#header, undefined)) fs.rmSync(`${this.path}-wal`, { force: true });
    for (const journal of this.#hotJournals)
      if (this.#header.length === 0 || withFile(journal, (file) => isJournalOfSwitch(this.#descriptor, file)))
        this.setAside(journal);
  }

  /** Decides if an engine may use the file and its logs. Renames those that belong to another file. */
  judge(seal: FileSeal | undefined): Judgement {
    this.setStraysAside();
    const refusal = this.journalRefusal;
    if (refusal !== undefined) return { kind: "refused", reason: refusal };
    const [first, second] = this.#logs("-wal").flatMap((wal) => {
      const pairing = withWal(wal, (log) => log && judgeWal(this.#descriptor, log, seal));
      if (pairing === "stray") this.setAside(wal);
      return pairing === undefined || pairing === "stray" ? [] : [{ wal, pairing }];
    });
    const reason = this.#linkRefusal(first?.wal, seal);
    if (reason !== undefined) return { kind: "refused", reason };
    if (first === undefined) return { kind: "sound" };
    const { wal, pairing } = first;
    if (second !== undefined) return { kind: "refused", reason: this.describeDoubt(wal, `"${second.wal}" exists too`) };
    if (pairing === "misfit")
      return { kind: "refused", reason: this.describeDoubt(wal, "it does not continue the file's header") };
    if (pairing === "own") return { kind: "sound" };
    return { kind: "plausible", wal, coversAllPages: withWal(wal, (log) => log !== undefined && coversAllPages(log)) };
  }

  describeDoubt(wal: string, reason: string): string {
    return `"${wal}" may be the log of another database than "${this.path}": ${reason}. Nothing was changed. If another file has left it, move it away. If it came with this file, run \`sqlite3 FILE "PRAGMA wal_checkpoint"\` on a copy of both, and use that copy.`;
  }

  /** Renames the logs that are another file's, as far as that shows without a seal. */
  setStrayWalsAside(): void {
    for (const wal of this.#logs("-wal"))
      if (withWal(wal, (log) => log && judgeWal(this.#descriptor, log, undefined)) === "stray") this.setAside(wal);
  }

  /** Moves a log that lies beside a link to the file, unless that has one. */
  gatherWal(): void {
    const own = `${this.path}-wal`;
    const [wal, other] = this.#logs("-wal").filter((one) => withWal(one, (log) => log !== undefined));
    if (wal === undefined || wal === own || other !== undefined) return;
    withFile(wal, (file) => copyDurably(file, own));
    fs.rmSync(wal);
  }

  /** Checksums of the file, and after each commit of a log. */
  checksums(wal: string | undefined): string[] {
    const sum = sumPages(this.#descriptor);
    return wal === undefined ? [sum.checksum] : withWal(wal, (log) => addCommits(sum, log));
  }

  /** SHA-256 of the bytes of the file and its logs. */
  async hash(): Promise<string> {
    const hash = createHash("sha256");
    const logs = this.#logs("-wal").map((wal) => fs.openSync(wal, "r"));
    try {
      for (const file of [this.#descriptor, ...logs])
        for await (const block of readBlocks(() => file)) hash.update(block);
    } finally {
      for (const file of logs) fs.closeSync(file);
    }
    return hash.digest("hex");
  }

  /** Copies the file, and a log of it if one is given. */
  copyTo(path: string, wal?: string): void {
    copyDurably(this.#descriptor, path);
    if (wal !== undefined) withFile(wal, (file) => copyDurably(file, `${path}-wal`));
  }

  /** The logs with content, by both names of the file. */
  get logs(): readonly string[] {
    return [...this.#logs("-wal"), ...this.#hotJournals];
  }

  /** Gives a log a name under which no engine pairs it with a database. */
  setAside(log: string): void {
    const name = log.slice(0, log.lastIndexOf("-"));
    const kind = log.slice(log.lastIndexOf("-") + 1);
    const path = freePath((number) => `${name}.stray-${number}.${kind}`);
    fs.renameSync(log, path);
    fs.rmSync(`${name}-shm`, { force: true });
    syncFolderNow(dirname(log));
    this.notes.push(`"${log}" is not known to belong to the database beside it, and is kept as "${path}".`);
  }

  close(): void {
    if (this.#file !== undefined) fs.closeSync(this.#file);
    this.#file = undefined;
  }

  /** A write would change the file under its other names, beside which it may also have a log. */
  #linkRefusal(wal: string | undefined, seal: FileSeal | undefined): string | undefined {
    const own = `${this.path}-wal`;
    if (fs.lstatSync(own, { throwIfNoEntry: false })?.isSymbolicLink() === true)
      return `"${own}" is a symbolic link. Nothing was changed. Put the log itself there, or remove the link.`;
    const shared = [this.path, wal].find((one) => one && (fs.statSync(one, { throwIfNoEntry: false })?.nlink ?? 0) > 1);
    if (shared === undefined || this.#header.length === 0) return undefined;
    if (seal !== undefined && this.checksums(wal).includes(seal.checksum)) return undefined;
    return `"${shared}" is a hard link, and a write would change the file under its other names too. Nothing was changed. Put a copy in its place.`;
  }

  get #descriptor(): number {
    return (this.#file ??= fs.openSync(this.path, "r"));
  }
  /** Empty for a file that is empty or missing. */
  get #header(): Buffer {
    const isFile = this.#file !== undefined || fs.statSync(this.path, { throwIfNoEntry: false })?.isFile() === true;
    return isFile ? readBytes(this.#descriptor, 0, HEADER_BYTES) : Buffer.alloc(0);
  }
  get #hotJournals(): string[] {
    return this.#logs("-journal").filter(isHotJournal);
  }

  /** Files with content; one that has two names counts once. */
  #logs(suffix: "-wal" | "-journal"): string[] {
    const logs = new Map<string, string>();
    for (const name of this.#names) {
      const { size = 0n, dev, ino } = fs.statSync(name + suffix, { bigint: true, throwIfNoEntry: false }) ?? {};
      if (size > 0n && !logs.has(`${dev}/${ino}`)) logs.set(`${dev}/${ino}`, name + suffix);
    }
    return [...logs.values()];
  }
}

/** True for a journal that SQLite would roll back. It ignores one that is empty or begins with a zero. */
function isHotJournal(path: string): boolean {
  return fs.existsSync(path) && withFile(path, (file) => (readBytes(file, 0, 1)[0] ?? 0) !== 0);
}

/** The target of a symbolic link, which need not exist. Any other path stays as it is. */
export function followLinks(path: string): string {
  let target = path;
  for (let links = 0; links < LINKS_MAX; links++) {
    if (fs.lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink() !== true) break;
    target = resolve(fs.realpathSync(dirname(target)), fs.readlinkSync(target));
  }
  return target;
}

/** The first of `PATH.kept-1`, `PATH.kept-2`, … that does not exist, and has no log. */
export function freeKeptPath(path: string): string {
  return freePath((number) => `${path}.kept-${number}`);
}

function freePath(pathOf: (number: number) => string): string {
  const isTaken = (path: string): boolean =>
    ["", "-wal", "-journal"].some((suffix) => fs.lstatSync(path + suffix, { throwIfNoEntry: false }) !== undefined);
  let number = 1;
  while (isTaken(pathOf(number))) number++;
  return pathOf(number);
}

/** The copy is as private as the file, and has its name only when it is whole. */
function copyDurably(file: number, path: string): void {
  const part = `${path}.${randomBytes(4).toString("hex")}.part`;
  const target = fs.openSync(part, "wx", (fs.fstatSync(file).mode & 0o777) | 0o600);
  try {
    const block = Buffer.allocUnsafe(BLOCK_BYTES);
    for (let at = 0, bytes; (bytes = fs.readSync(file, block, 0, BLOCK_BYTES, at)) > 0; at += bytes)
      fs.writeFileSync(target, block.subarray(0, bytes));
    fs.fsyncSync(target);
    fs.renameSync(part, path);
  } finally {
    fs.closeSync(target);
    fs.rmSync(part, { force: true });
  }
  syncFolderNow(dirname(path));
}

function withWal<T>(path: string, work: (wal: Wal | undefined) => T): T {
  return withFile(path, (file) => work(readWal(file)));
}

function withFile<T>(path: string, work: (file: number) => T): T {
  const file = fs.openSync(path, "r");
  try {
    return work(file);
  } finally {
    fs.closeSync(file);
  }
}
