import { spawnSync } from "node:child_process";
import {
  closeSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  rmSync,
  statfsSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { hostname } from "node:os";
import { dirname } from "node:path";

/** Something on a disk that one process has at a time: a folder, a database file. */
export interface Owned {
  /** File that names the owner while there is one, and carries its lock. */
  readonly file: string;
  /** Folder that keeps other processes out for a moment, where files cannot be locked. */
  readonly gate: string;
  /** Runs once no other process has it, before it is this one's. @param before  Its dead owner; `undefined` when it was given back. */
  readonly onFree: (before: ProcessOwner | undefined) => void;
  /** Makes the error that the caller gets. */
  readonly refuse: (why: string, cause?: unknown) => Error;
}

/**
 * Makes this process the owner, until it gives the thing back or ends.
 *
 * The owner holds the kernel's lock on `file`. So a free lock proves that an earlier owner is dead, whatever its host name and PID
 * namespace were, and a held one that it lives. Where files cannot be locked, and for owners that held no lock (Faultline 0.1.0), the
 * process named in the file is looked for; one that cannot be seen from here is never displaced.
 *
 * @returns the way to give it back.
 */
export function takeOwnership(owned: Owned): () => void {
  const { file, refuse } = owned;
  for (;;) {
    const descriptor = openOwner(owned);
    let isTaken = false;
    try {
      const attempt = lockFile(descriptor);
      if (attempt === "held") throw refuse(`${nameOfHolder(owned)} has it open`);
      // The last owner removed the file after it was opened here, so no other process would find the lock.
      if (!isStillThere(file, descriptor)) continue;
      if (attempt === "taken") settle(owned, { isLocked: true });
      else throughGate(owned, () => settle(owned, { isLocked: false, why: attempt.unavailable }));
      isTaken = true;
    } finally {
      if (!isTaken) closeSync(descriptor);
    }
    return () => {
      rmSync(file, { force: true });
      closeSync(descriptor);
    };
  }
}

function openOwner({ file, refuse }: Owned): number {
  try {
    return openSync(file, "a+");
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") throw refuse(`the folder "${dirname(file)}" does not exist`, error);
    if (code === "EACCES" || code === "EPERM" || code === "EROFS")
      throw refuse(`this user (${String(process.getuid?.() ?? "unknown")}) may not write "${file}" (${code})`, error);
    throw refuse(`"${file}" cannot be opened (${code})`, error);
  }
}

function isStillThere(file: string, descriptor: number): boolean {
  const named = statSync(file, { throwIfNoEntry: false });
  const opened = fstatSync(descriptor);
  return named?.ino === opened.ino && named.dev === opened.dev;
}

/** Judges the owner that the file names, and puts this process in its place. */
function settle(owned: Owned, lock: { readonly isLocked: boolean; readonly why?: string }): void {
  const { file, refuse } = owned;
  const before = readOwner(owned);
  const self = thisProcess();
  const isProvenDead =
    before === undefined ||
    (lock.isLocked && before.isLocked === true && (isSameBoot(before, self) || isLocalFileSystem(file)));
  if (!isProvenDead) {
    const state = stateOf(before, self);
    if (state === "alive") throw refuse(`${nameOf(before)} has it open`);
    if (state === "out of sight") {
      const because = lock.why === undefined ? "" : `, and the file cannot be locked (${lock.why})`;
      throw refuse(
        `${nameOf(before)} has it, which cannot be seen from here${because}; if that process is dead, remove "${file}"`,
      );
    }
  }
  try {
    owned.onFree(before);
    writeFileSync(file, JSON.stringify(lock.isLocked ? { ...self, isLocked: true } : self), { flush: true });
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    throw syscall === undefined ? error : refuse(`nothing can be written there (${code ?? syscall})`, error);
  }
}

function throughGate({ gate, refuse }: Owned, work: () => void): void {
  try {
    mkdirSync(gate);
  } catch (error) {
    throw refuse(`another process is just opening it; if none is, remove "${gate}"`, error);
  }
  try {
    work();
  } finally {
    rmdirSync(gate);
  }
}

/** `undefined` for none. One that was not written to its end had not yet touched anything. */
function readOwner({ file, refuse }: Owned): ProcessOwner | undefined {
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw refuse("its owner cannot be read", error);
  }
  try {
    return JSON.parse(text) as ProcessOwner;
  } catch {
    return undefined;
  }
}

function nameOfHolder(owned: Owned): string {
  const holder = readOwner(owned);
  return holder === undefined ? "another process" : nameOf(holder);
}

/** `taken`, `held` by another process, or the reason why files cannot be locked here. */
type LockAttempt = "taken" | "held" | { readonly unavailable: string };

/**
 * Takes the kernel's exclusive lock (`flock(2)`) on an open file, without waiting.
 *
 * Node has no call for it. The command `flock` of util-linux and of BusyBox locks a descriptor that it inherits; the lock belongs to the open
 * file, not to the command, so it stays with this process and ends with it, however it ends.
 */
function lockFile(descriptor: number): LockAttempt {
  const { status, stderr, error } = spawnSync("flock", ["-n", "3"], {
    stdio: ["ignore", "ignore", "pipe", descriptor],
    encoding: "utf8",
  });
  if (status === 0) return "taken";
  // Both commands end with 1 and without a word when another process has the lock, and explain everything else.
  if (status === 1 && stderr === "") return "held";
  return { unavailable: error?.message ?? stderr.trim() };
}

/** `f_type` of ext2/3/4, XFS, Btrfs, F2FS, ZFS, tmpfs and OverlayFS, from statfs(2). */
const LOCAL_FILE_SYSTEMS = new Set([0xef53, 0x58465342, 0x9123683e, 0xf2f52010, 0x2fc12fc1, 0x01021994, 0x794c7630]);

/**
 * True if a file system belongs to one machine at a time, so that a free lock is free everywhere.
 *
 * For others it depends on the mount: NFS with `local_lock`, and many FUSE file systems, keep locks to one machine.
 */
function isLocalFileSystem(path: string): boolean {
  return LOCAL_FILE_SYSTEMS.has(statfsSync(path).type >>> 0);
}

/** A process, so that no other one of any time is taken for it. */
interface ProcessOwner {
  readonly host: string;
  /** The machine's boot; `""` where it is not known. */
  readonly boot: string;
  readonly pid: number;
  /** When the process started, in the kernel's words; `""` where it is not known. */
  readonly started: string;
  /** The PID namespace in which `pid` counts: a container has its own. Missing where it is not known. */
  readonly namespace?: string;
  /** True if it holds the kernel's lock on the file that names it; the lock then shows if it lives. */
  readonly isLocked?: boolean;
}

/** For people: `process 4711 on till-1`. */
function nameOf(owner: ProcessOwner): string {
  return `process ${String(owner.pid)} on ${owner.host}`;
}

/** True if both were written on the same boot of a machine. */
function isSameBoot(owner: ProcessOwner, self: ProcessOwner): boolean {
  return owner.boot !== "" && owner.boot === self.boot;
}

/**
 * State of another process without a lock. `out of sight` is one on another machine or in another container.
 *
 * A process with this process's own number is an earlier one: the caller knows its own files, and in a container
 * every main process has the number 1.
 */
function stateOf(owner: ProcessOwner, self: ProcessOwner): "alive" | "dead" | "out of sight" {
  const isHere =
    isSameBoot(owner, self) && owner.namespace !== undefined
      ? owner.namespace === self.namespace
      : owner.host === self.host;
  if (!isHere) return "out of sight";
  if (owner.boot !== self.boot || owner.pid === self.pid) return "dead";
  try {
    process.kill(owner.pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ESRCH") return "dead";
  }
  // Another user's process may hide when it started.
  const started = startOf(owner.pid);
  return started === "" || started === owner.started ? "alive" : "dead";
}

export function thisProcess(): ProcessOwner {
  const namespace = namespaceOfThis();
  return {
    host: hostname(),
    boot: textOf("/proc/sys/kernel/random/boot_id"),
    pid: process.pid,
    started: startOf(process.pid),
    ...(namespace === undefined ? {} : { namespace }),
  };
}

function namespaceOfThis(): string | undefined {
  try {
    return readlinkSync("/proc/self/ns/pid");
  } catch {
    return undefined;
  }
}

/** Field 22 of `/proc/PID/stat`, after the command's name, which may hold anything. */
function startOf(pid: number): string {
  const stat = textOf(`/proc/${String(pid)}/stat`);
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19] ?? "";
}

function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8").trim();
  } catch {
    return "";
  }
}
