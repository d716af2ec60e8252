import { Dirent, Stats } from "node:fs";
import { createRequire } from "node:module";
import type { Attributes } from "../../../disk/attributes.ts";
import { outsideNodes, sandbox } from "../../patches/sandbox.ts";
import { FILE_CONSTANTS } from "../linux.ts";
import type { Place } from "./file-tree.ts";

const fs = createRequire(import.meta.url)("node:fs") as typeof import("node:fs");

/** Fixed time of all real files. */
const REAL_MS = Date.UTC(2_020, 0, 1);
export const BLOCK = 4_096;
export const USER_ID = 1_000;
const TIMES = ["atime", "mtime", "ctime", "birthtime"] as const;

/** For each kind: its bits in `mode`, its `UV_DIRENT_…` number, and the permissions of a real one. */
const KINDS = {
  file: [FILE_CONSTANTS.S_IFREG, 1, 0o644],
  directory: [FILE_CONSTANTS.S_IFDIR, 2, 0o755],
  symlink: [FILE_CONSTANTS.S_IFLNK, 3, 0o777],
  socket: [FILE_CONSTANTS.S_IFSOCK, 5, 0o755],
  device: [FILE_CONSTANTS.S_IFCHR, 6, 0o666],
} as const;

/** Derives an inode number from a path (FNV-1a), above those of the node's own files. */
function deriveInode(path: string): number {
  let hash = 2_166_136_261;
  for (let i = 0; i < path.length; i++) hash = Math.imul(hash ^ path.charCodeAt(i), 16_777_619);
  return (hash | 0x8000_0000) >>> 0;
}

export function inspectPlace({ file, key, kind = "file" }: Place): Omit<Attributes, "kind"> {
  const times = { atimeMs: REAL_MS, mtimeMs: REAL_MS, ctimeMs: REAL_MS, birthtimeMs: REAL_MS };
  return file?.attributes ?? { ino: deriveInode(key), mode: KINDS[kind][2], ...times };
}

export function sizeOf({ kind, file, real }: Place): number {
  if (kind === "directory") return BLOCK;
  const target = file?.attributes?.target;
  return target === undefined ? (file?.size ?? real?.size ?? 0) : Buffer.byteLength(target);
}

/** Node.js does not export its class for `{ bigint: true }`. */
function findBigPrototype(): object {
  return Object.getPrototypeOf(outsideNodes(() => fs.statSync("/", { bigint: true }))) as object;
}

/** @param place  `undefined` gives the zeros that `watchFile` reports for a missing file. */
export function createStats(place: Place | undefined, isBig: boolean): Stats {
  const numbers = Object.entries(listNumbers(place));
  const fields: [string, unknown][] = numbers.map(([name, value]) => {
    const known = place === undefined ? 0 : value;
    return [name, isBig ? BigInt(Math.floor(known)) : known];
  });
  const times = TIMES.map((name) => [name, place === undefined ? 0 : inspectPlace(place)[`${name}Ms`]] as const);
  if (isBig) for (const [name, ms] of times) fields.push([`${name}Ns`, BigInt(Math.floor(ms * 1_000)) * 1_000n]);
  for (const [name, ms] of times) fields.push([name, new Date(Math.round(ms))]);
  const stats = Object.create(isBig ? sandbox.cached(findBigPrototype) : Stats.prototype) as Stats;
  // Some versions compute the dates in getters of the prototype.
  for (const [name, value] of fields)
    Object.defineProperty(stats, name, { value, enumerable: true, writable: true, configurable: true });
  // The getters of the prototype need fields that only Node.js can set.
  for (const [name, ms] of isBig ? [] : times)
    Object.defineProperty(stats, `${name}Instant`, {
      get: () => toInstant(ms),
      configurable: true,
    });
  return stats;
}

/** The types of the project have no `Temporal`. */
function toInstant(ms: number): object {
  const { Temporal } = globalThis as unknown as { Temporal: { Instant: new (ns: bigint) => object } };
  return new Temporal.Instant(BigInt(Math.floor(ms * 1_000)) * 1_000n);
}

function listNumbers(given: Place | undefined): Record<string, number> {
  const place = given ?? ({ key: "" } as Place);
  const { ino, mode, atimeMs, mtimeMs, ctimeMs, birthtimeMs } = inspectPlace(place);
  const size = sizeOf(place);
  const nlink = place.kind === "directory" ? 2 : (place.file?.links ?? 1);
  return {
    dev: 1,
    mode: KINDS[place.kind ?? "file"][0] | mode,
    nlink,
    uid: USER_ID,
    gid: USER_ID,
    rdev: 0,
    blksize: BLOCK,
    ino,
    size,
    blocks: Math.ceil(size / BLOCK) * 8,
    atimeMs,
    mtimeMs,
    ctimeMs,
    birthtimeMs,
  };
}

export function createDirent(directory: string, name: string | Buffer, { kind = "file" }: Place): Dirent {
  return Reflect.construct(Dirent, [name, KINDS[kind][1], directory]) as Dirent;
}
