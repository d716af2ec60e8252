// The user under which real servers run, and the temporary folders that belong to it.
import { chownSync, mkdtempSync, realpathSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createSetupError } from "./setup-error.ts";

const NOBODY = 65_534;

/** `undefined` stands for the user of this process. */
export type ServerUser = { readonly uid: number; readonly gid: number } | undefined;

/** A server never runs as root, but as the user `nobody` instead. */
export function findServerUser(): ServerUser {
  return process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;
}

/** The reasons for which a temporary folder cannot be used, each with the way out. */
const FOLDER_PROBLEMS: Readonly<Record<string, string>> = {
  EROFS: "is read-only. Mount a tmpfs there, or set TMPDIR.",
  EACCES: "cannot be written by this user. Set TMPDIR to a folder that can.",
  ENOENT: "does not exist. Create it, or set TMPDIR.",
  ENOTDIR: "is no folder. Set TMPDIR to one.",
  ENOSPC: "is full. Free some space there, or set TMPDIR.",
};

/** Creates a folder that the server's user can reach and remove. @throws {ScenarioError} without a usable temporary folder. */
export function createServerFolder(program: string, user: ServerUser): string {
  try {
    return createFolder(program, user);
  } catch (error) {
    const { code = "", syscall, path = "" } = error as NodeJS.ErrnoException;
    const problem = FOLDER_PROBLEMS[code];
    if (problem === undefined) throw error;
    const parent = syscall === "mkdtemp" ? dirname(path) : tmpdir();
    const title = program === "command" ? "A `command` node" : "A real server";
    throw createSetupError({ program }, `${title} needs a temporary folder, and ${parent} ${problem}`);
  }
}

function createFolder(program: string, user: ServerUser): string {
  const isOpen = (path: string): boolean =>
    path === "/" || ((statSync(path).mode & 0o001) !== 0 && isOpen(dirname(path)));
  const own = realpathSync(tmpdir());
  const parent = user === undefined || (isOpen(own) && (statSync(own).mode & 0o002) !== 0) ? own : "/tmp";
  const folder = mkdtempSync(join(parent, `faultline-${program}-`));
  if (user !== undefined) chownSync(folder, user.uid, user.gid);
  return folder;
}
