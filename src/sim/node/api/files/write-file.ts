// `writeFile` and `appendFile`. Their four styles make different system calls in Node.js 26, and two of them ignore `flush`:
//
//   style         one write has    `flush: true`                           open, write and close are one job of the pool
//   synchronous   all bytes        ignored for a string with "utf8" given
//   callback      all bytes        syncs                                   without `flush`
//   promise       512 KiB          syncs                                   without `flush`, for up to 512 KiB
//   FileHandle    512 KiB          ignored
//
// @see lib/fs.js and lib/internal/fs/promises.js of Node.js. test/differential/writes compares the calls with those under strace.
import { parseBoolean } from "../argument-errors.ts";
import { parseData, parseOptions, type Options } from "./arguments.ts";
import { descriptorOperations, isDescriptor, withFile } from "./descriptor-operations.ts";
import { checkAborted } from "./errors.ts";
import type { OpenFiles } from "./open-files.ts";
import { call, inOneJob, type Operation, type Steps } from "./steps.ts";

/** `kWriteFileMaxChunkSize`. */
const CHUNK_BYTES = 524_288;

interface Request {
  /** A path or a descriptor. */
  readonly target: unknown;
  readonly data: unknown;
  readonly bytes: Buffer;
  readonly options: Options;
  readonly wantsFlush: boolean;
}

interface Plan {
  readonly writeBytesMax: number;
  readonly signal?: AbortSignal | undefined;
  readonly isOneJob?: boolean;
  /** The case in which Node.js ignores `flush`, if this is one. It completes "Node.js ignores flush: true for". */
  readonly flushIgnoredFor?: string | undefined;
}

const STYLES: Readonly<Record<string, (request: Request) => Plan>> = {
  Sync: ({ data, options: { encoding } }) => {
    const isFastPath = typeof data === "string" && (encoding === "utf8" || encoding === "utf-8");
    const flushIgnoredFor = isFastPath ? `a synchronous write of a string with encoding: "${encoding}"` : undefined;
    return { writeBytesMax: Infinity, flushIgnoredFor };
  },
  "": ({ target, options: { signal }, wantsFlush }) => ({
    writeBytesMax: Infinity,
    signal,
    isOneJob: !wantsFlush && !isDescriptor(target),
  }),
  Promise: ({ bytes, options: { signal }, wantsFlush }) => ({
    writeBytesMax: CHUNK_BYTES,
    signal,
    isOneJob: !wantsFlush && bytes.length <= CHUNK_BYTES,
  }),
  Handle: ({ options: { signal } }) => ({ writeBytesMax: CHUNK_BYTES, signal, flushIgnoredFor: "a FileHandle" }),
};

/** The operations by their names, which end in their style: `appendFile`, `appendFileSync`, `writeFilePromise`, `writeFileHandle`. */
export function writeFileOperations(files: OpenFiles): Record<string, Operation> {
  const operations: Record<string, Operation> = {};
  for (const [style, plan] of Object.entries(STYLES))
    for (const [name, usualFlag] of Object.entries({ writeFile: "w", appendFile: "a" }))
      operations[name + style] = function* (target, data, how) {
        const options = parseOptions(how);
        const wantsFlush = parseBoolean("options.flush", options["flush"] ?? false);
        const request = { target, data, bytes: parseData(data, options.encoding), options, wantsFlush };
        yield* writeFile(files, { ...request, usualFlag }, plan(request));
      };
  return operations;
}

function* writeFile(files: OpenFiles, request: Request & { readonly usualFlag: string }, plan: Plan): Steps<void> {
  const { target, bytes, options, wantsFlush, usualFlag } = request;
  const { writeBytesMax, signal, isOneJob = false, flushIgnoredFor } = plan;
  checkAborted(signal);
  const steps = withFile(files, [target, options["flag"] || usualFlag, options["mode"]], function* (fd) {
    for (let from = 0; from < bytes.length;) {
      if (!isOneJob) checkAborted(signal);
      from += yield* call({ syscall: "write" }, () => {
        const count = files.write(fd, bytes.subarray(from, from + writeBytesMax), null);
        if (wantsFlush && flushIgnoredFor !== undefined) files.get(fd).place.file?.noteIgnoredFlush(flushIgnoredFor);
        return count;
      });
    }
    if (wantsFlush && flushIgnoredFor === undefined) yield* descriptorOperations(files).fsync(fd);
  });
  yield* isOneJob ? inOneJob(steps) : steps;
  // The job cannot be stopped, but its caller still learns of the abort.
  if (isOneJob) checkAborted(signal);
}
