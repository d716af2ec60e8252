import { chmodSync, lstatSync, mkdirSync, readFileSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { FailStopError, FaultlineError } from "../ports/errors.ts";
import { takeOwnership } from "./ownership.ts";
import type { Disk } from "../ports/disk.ts";
import { FsDisk } from "../ports/defaults/fs-disk.ts";

/** Has the address at which the running node listens. */
export const ADDRESS_FILE = "address";
const INCARNATION_FILE = "incarnation";
/** Directories that this process has taken. */
const taken = new Set<string>();

/**
 * Takes the data directory of a node for this process, and makes it when it is not there.
 *
 * The file `node` says for good whose directory it is, `owner` which process has it ({@link takeOwnership}).
 *
 * @returns the way to give it back.
 * @throws {FailStopError} when it is another node's, or a process may be alive that has it. Nothing was changed.
 */
export function takeDataDir(path: string, id: string): () => void {
  const directory = resolve(path);
  const refuse = (why: string, cause?: unknown): FailStopError =>
    new FailStopError(
      `Node ${id} cannot have the data directory "${directory}": ${why}.`,
      { id, directory },
      { cause },
    );
  const refuseOthers = (): void => {
    const node = nodeOf(directory);
    if (node !== undefined && node !== id) throw refuse(`it belongs to node ${node}`);
  };
  if (taken.has(directory)) throw refuse("this process has it already");
  try {
    mkdirSync(directory, { recursive: true });
  } catch (error) {
    throw refuse(`it cannot be made (${(error as NodeJS.ErrnoException).code ?? "unknown"})`, error);
  }
  refuseOthers();
  const giveBack = takeOwnership({
    file: join(directory, "owner"),
    gate: join(directory, "opening"),
    onFree: () => {
      // Again: another node may have been the first one here meanwhile.
      refuseOthers();
      if (nodeOf(directory) === undefined) enterNode(directory, id);
    },
    refuse,
  });
  taken.add(directory);
  return () => {
    if (taken.delete(directory)) giveBack();
  };
}

function enterNode(directory: string, id: string): void {
  const file = join(directory, "node");
  writeFileSync(`${file}.next`, `${id}\n`, { flush: true });
  renameSync(`${file}.next`, file);
}

/** The node to which a data directory belongs. */
export function nodeOf(directory: string): string | undefined {
  try {
    return readFileSync(join(directory, "node"), "utf8").trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/** Counts the starts of a data directory, durably, before anything else happens: no two starts share a number. */
export async function nextIncarnation(dataDir: string): Promise<number> {
  const disk = await FsDisk.open(dataDir);
  const before = await readIncarnation(disk);
  const incarnation = before + 1;
  await disk.write(`${INCARNATION_FILE}.next`, new TextEncoder().encode(`${String(incarnation)}\n`));
  await disk.sync(`${INCARNATION_FILE}.next`);
  await disk.rename(`${INCARNATION_FILE}.next`, INCARNATION_FILE);
  await disk.syncDirectory("");
  await disk.close();
  return incarnation;
}

async function readIncarnation(disk: Disk): Promise<number> {
  const bytes = await disk.read(INCARNATION_FILE);
  if (bytes === undefined) return 0;
  const text = new TextDecoder().decode(bytes);
  const value = /^[1-9]\d{0,14}\n$/.test(text) ? Number(text) : NaN;
  if (!Number.isSafeInteger(value)) {
    throw new FaultlineError(
      "LIVE_INCARNATION",
      `The file "${INCARNATION_FILE}" in the data directory is damaged; expected a number.`,
      { text },
    );
  }
  return value;
}

/** Takes the permissions of other users from the files in a folder, which an earlier release or a copy may have given them. */
export function restrictFiles(folder: string): void {
  for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    const path = join(folder, name);
    const stats = lstatSync(path);
    // A volume may hold files of another user that this one can use through its group, but may not change.
    if (stats.isFile() && (stats.mode & 0o077) !== 0 && stats.uid === process.getuid?.()) chmodSync(path, 0o600);
  }
}
