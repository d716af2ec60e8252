// A file is a sequence of frames. Each is a line with a checksum and JSON.

import { crc32 } from "../../../ports/crc32.ts";
import type { DiskNow } from "../../../ports/disk.ts";
import { DiskError, FailStopError } from "../../../ports/errors.ts";

const CHECKSUM_BYTES = 8;

const formatChecksum = (bytes: Uint8Array): string => crc32(bytes).toString(16).padStart(CHECKSUM_BYTES, "0");

export function encodeFrame(value: unknown): Buffer {
  const body = Buffer.from(`${JSON.stringify(value)}\n`, "latin1");
  return Buffer.concat([Buffer.from(formatChecksum(body)), body]);
}

/**
 * Reads the frames of a file up to the first damaged one, such as a torn write leaves.
 *
 * @returns `undefined` for a missing file. `bytes` is the length of the intact part.
 * @throws {FailStopError} if the first frame is damaged, which was synced before the file got its name.
 */
export function readFrames(disk: DiskNow, path: string): { frames: unknown[]; bytes: number } | undefined {
  const data = disk.read(path);
  if (data === undefined) return undefined;
  const file = Buffer.from(data.buffer, data.byteOffset, data.length);
  const frames: unknown[] = [];
  let bytes = 0;
  for (let end; (end = file.indexOf("\n", bytes) + 1) > 0; bytes = end) {
    const body = file.subarray(bytes + CHECKSUM_BYTES, end);
    if (file.toString("latin1", bytes, bytes + CHECKSUM_BYTES) !== formatChecksum(body)) break;
    frames.push(JSON.parse(body.toString("latin1")));
  }
  if (frames.length === 0) throw new FailStopError(`Redis cannot load ${path}: wrong checksum.`, { path });
  return { frames, bytes };
}

/** Replaces a file atomically and durably. @throws {DiskError} */
export function replaceFile(disk: DiskNow, path: string, bytes: Uint8Array): void {
  const temporary = `temp-${path}`;
  disk.write(temporary, bytes);
  disk.sync(temporary);
  disk.rename(temporary, path);
  disk.syncDirectory("");
}

/** The text of `strerror` for a failed call. Other errors are thrown again. */
export function describeDiskError(error: unknown): string {
  if (!(error instanceof DiskError)) throw error;
  if (error.code === "DISK_FULL") return "No space left on device";
  return error.code === "DISK_READ_ONLY" ? "Read-only file system" : "Input/output error";
}
