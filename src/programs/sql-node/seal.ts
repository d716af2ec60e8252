import { formatPosition, parsePosition, type Position } from "../../components/replication/position.ts";
import type { DataFolder } from "../../ports/data-folder.ts";
import type { FileSeal } from "../../ports/sql-file.ts";
import { CONTENT, type Content } from "./origin.ts";

export const SEAL = "seal";
/** In place of a seal while the file is being replaced. */
export const REPLACING = "replacing\n";

/** The state of the database file after the node's last commit. */
export interface Seal extends FileSeal {
  readonly position: Position;
}

const NO_LOG = `${"-".repeat(16)} ${"-".repeat(24)}`;

/** Every seal has the same length. Release 0.3.0 reads and writes only its first line. */
export function formatSeal({ position, checksum, log }: Seal): string {
  return `${formatPosition(position)} ${checksum}\n${log === undefined ? NO_LOG : `${log.salt} ${log.checksum}`}\n`;
}

export function readSeal(folder: DataFolder): Seal | "replacing" | undefined {
  const text = folder.read(SEAL) ?? "";
  if (text.startsWith(REPLACING)) return "replacing";
  const [, position, checksum] = /^([\da-f]{16}\/[\da-f]{16}) ([\da-f]{24})\n/.exec(text) ?? [];
  if (position === undefined || checksum === undefined) return undefined;
  const [, salt, base] = /\n([\da-f]{16}) ([\da-f]{24})\n/.exec(text) ?? [];
  const log = salt === undefined || base === undefined ? undefined : { salt, checksum: base };
  return { position: parsePosition(position), checksum, log };
}

/** A database file, as a node finds it at its start. */
export interface FoundFile {
  /** Result of `SqlFile.scan`. */
  readonly checksums: readonly string[];
  readonly content: Content;
  /** Absent if no node has written to it. */
  readonly stored: { readonly position: Position; readonly origin: string } | undefined;
}

/**
 * `intact`: as the node left it. `outdated`: missing, or an older copy. `edited`, `foreign`: another program changed
 * or replaced it. `unsealed`: an earlier release wrote last. `suspect`: the node died between a commit and its seal,
 * and another program has opened the file since.
 */
export type Verdict = "intact" | "outdated" | "edited" | "foreign" | "unsealed" | "suspect";

/** Compares the file of a node of `origin` with its seal. */
export function checkSeal(file: FoundFile, seal: ReturnType<typeof readSeal>, origin: string): Verdict {
  const { checksums, content, stored } = file;
  if (seal === "replacing") return "outdated";
  if (seal !== undefined && seal.checksum === checksums.at(-1)) return "intact";
  if (stored === undefined && content === CONTENT.nothing) return "outdated";
  // An earlier release removes the origin from the file with its first transaction.
  if (stored !== undefined && stored.origin !== "" && stored.origin !== origin) return "foreign";
  if (seal === undefined) return "unsealed";
  if (stored === undefined) return "foreign";
  const unsealed = Number(stored.position.txid - seal.position.txid);
  if (unsealed < 0) return "outdated";
  if (unsealed === 0) return "edited";
  const sealedAt = checksums.lastIndexOf(seal.checksum);
  if (sealedAt >= 0) return checksums.length - 1 - sealedAt <= unsealed ? "intact" : "edited";
  if (stored.origin === "" && unsealed > 1) return "unsealed";
  return "suspect";
}
