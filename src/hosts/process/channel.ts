// The simulator's half of the protocol in native/core, whose numbers and layout these are.
import { closeSync, readSync, writeSync } from "node:fs";

const REQUESTS = [
  "run",
  "accept",
  "receive",
  "hang-up",
  "connected",
  "synced",
  "signal",
  "stall",
  "fork",
  "freeze",
  "exit",
  "break",
  "room",
  "fragment",
  "datagram",
  "power-off",
  "spawn",
  "signal-exec",
  "input",
  "release",
  "list-threads",
] as const;
const REPLIES = [
  "waits",
  "listens",
  "sends",
  "closes",
  "connects",
  "syncs",
  "logs",
  "exited",
  "busy",
  "lacks",
  "crashed",
  "endless",
  "refused",
  "declines",
  "queues",
  "dequeues",
  "takes",
  "fragment",
  "unlistens",
  "shuts",
  "keeps-alive",
  "binds",
  "unbinds",
  "datagram",
  "ends",
  "listens-locally",
  "writes",
  "uses-volume",
  "owns",
  "finishes",
  "reads",
  "has-thread",
] as const;
/** Most bytes that follow a request or a reply. */
export const CHUNK = 32_768;
const HEAD_BYTES = 32;
const WORD_BYTES = 8;

/**
 * | request | fields |
 * | --- | --- |
 * | `run` | `x` the monotonic clock, `y` the distance of the wall clock from it, both ns. It begins a turn. |
 * | `accept` | connection `id`, `a` the server's port, `x` and `y` the client's address and port |
 * | `receive`, `hang-up` | connection `id`, and its `bytes` |
 * | `connected` | connection `id`, `a` an errno or 0 |
 * | `synced` | thread `id`, `a` an errno or 0 |
 * | `signal`, `stall` | `a` the signal, or the chance of a stall in 65,536 |
 * | `fork` | `x` and `y` seeds, `a` the processor time of a turn in ms, `bytes` the host name |
 *
 * Only a `command` takes these, and the local port in `y` of `connected`:
 *
 * | request | fields |
 * | --- | --- |
 * | `break` | connection `id`, `a` the errno that ended it |
 * | `run` | also `a` 1 if the wall clock has stepped since the last turn |
 * | `room` | connection `id`, `x` the bytes that its peer has acknowledged, `y` the size of its send buffer |
 * | `fragment` | `bytes` the start of the next datagram, which is too long for one request |
 * | `datagram` | `id` the local port, `x` and `y` the sender's address and port, its `bytes`, or else `a` an errno |
 * | `power-off` | `x` the monotonic clock. The fork server takes it while no process runs, and completes the log of the page cache. |
 * | `spawn` | exec process `id`, `bytes` its `a` arguments and then its variables, each with a zero, `x` 1 if it has input |
 * | `signal-exec`, `input` | exec process `id`, and the signal `a` or the `bytes` |
 * | `release` | none. The held program reads its settings again, and begins. |
 * | `list-threads` | none |
 */
export interface Request {
  readonly type: (typeof REQUESTS)[number];
  readonly id?: number;
  readonly a?: number;
  readonly x?: bigint;
  readonly y?: bigint;
  readonly bytes?: string;
}

/**
 * | reply | fields |
 * | --- | --- |
 * | `waits` | `x` the next deadline, `y` that of a thread with a client, `a` the stalls, `bytes` processor time and hash of calls |
 * | `exited` | `a` the status as from `wait`. Like `waits`, it ends a turn. |
 * | `listens` | `a` the port |
 * | `sends`, `closes` | connection `id`, and its `bytes` |
 * | `connects` | connection `id`, `a` the port, `bytes` the name or else `x` the address |
 * | `syncs` | thread `id` |
 * | `busy`, `endless` | `x` the processor time, ns |
 * | `lacks` | `a` the number of a system call, `bytes` the use of it |
 * | `logs`, `crashed`, `refused` | `bytes` a text |
 *
 * Only a `command` sends these, the stream in `id` of `logs`, the file's path in `bytes` of `syncs`, and 1 for a reset in `a` of `closes`:
 *
 * | reply | fields |
 * | --- | --- |
 * | `waits` | also `a` 1 if a thread only waits because it has used up its slice, `id` 1 if a step of the wall clock could end a wait |
 * | `endless` | also `a` the limit, as in native/command/limits.c |
 * | `declines` | as `lacks`, for a call that has only failed, with the errno `id` |
 * | `queues` | `a` a port, `x` the connections that the queues of its listeners hold |
 * | `dequeues`, `takes` | connection `id`, which has left such a queue, or of which `x` bytes have been read |
 * | `fragment` | as the request |
 * | `unlistens`, `binds`, `unbinds` | `a` the port, of TCP for the first and of UDP for the others |
 * | `listens-locally` | `a` a port of TCP that is open only on a loopback address |
 * | `shuts` | connection `id`, which sends no more |
 * | `keeps-alive` | connection `id`, `bytes` seven 32-bit numbers: on, idle seconds, interval, probes, user timeout in ms, and the two buffers or 0 |
 * | `datagram` | `id` the local port, `x` and `y` the receiver's address and port, `a` 1 from a connected socket, its `bytes` |
 * | `ends` | `a` the signal that ended the program or 0, `bytes` as for `waits` |
 * | `writes` | `bytes` the path of a file, `a` 0 at the first write after each open, 1 for its rename and 2 for its removal |
 * | `finishes`, `reads` | exec process `id`, which has ended with the status `a`, or waits for input |
 * | `has-thread` | thread `id`, `x` the address of its registers, `bytes` as native/command/further.c writes them |
 */
export interface Reply extends Required<Omit<Request, "type">> {
  readonly type: (typeof REPLIES)[number];
}

const outgoing = Buffer.alloc(4 * CHUNK);
const incoming = Buffer.alloc(8 * CHUNK);

/** The two FIFOs of a server and of all its copies. */
export class Channel {
  readonly #requests: number;
  readonly #replies: number;

  constructor(ends: { readonly requests: number; readonly replies: number }) {
    this.#requests = ends.requests;
    this.#replies = ends.replies;
  }

  /** Sends requests, and blocks until the turn ends. @returns false if the server's first process has ended. */
  exchange(requests: readonly Request[], onReply: (reply: Reply) => void): boolean {
    if (!this.#send(requests)) return false;
    for (let start = 0, end = 0; ;) {
      const next = end - start < HEAD_BYTES ? Infinity : start + HEAD_BYTES + incoming.readUInt32LE(start + 4);
      if (next <= end) {
        const reply = decodeReply(start, next);
        onReply(reply);
        if (reply.type === "waits" || reply.type === "exited") return true;
        start = next;
        continue;
      }
      end = incoming.copy(incoming, 0, start, end);
      start = 0;
      const count = readSync(this.#replies, incoming, end, incoming.length - end, null);
      if (count === 0) return false;
      end += count;
    }
  }

  close(): void {
    closeSync(this.#requests);
    closeSync(this.#replies);
  }

  #send(requests: readonly Request[]): boolean {
    let length = 0;
    for (const request of requests) {
      if (length + HEAD_BYTES + CHUNK > outgoing.length) {
        if (!this.#write(length)) return false;
        length = 0;
      }
      length = encodeRequest(request, length);
    }
    return this.#write(length);
  }

  #write(length: number): boolean {
    try {
      for (let done = 0; done < length;) done += writeSync(this.#requests, outgoing, done, length - done);
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EPIPE") return false;
      throw error;
    }
  }
}

/** Reads the first word in the bytes of the reply `waits`. The processor time is real, so it must not reach a record. */
export function readTurnCpuMs(facts: string): number {
  let ns = 0;
  for (let at = WORD_BYTES - 1; at >= 0; at--) ns = ns * 256 + facts.charCodeAt(at);
  return ns / 1e6;
}

/** Reads the second word there. */
export function readCallHash(facts: string): string {
  return Buffer.from(facts, "latin1").toString("hex", WORD_BYTES);
}

/** @returns the offset after it. */
function encodeRequest({ type, id = 0, a = 0, x = 0n, y = 0n, bytes = "" }: Request, at: number): number {
  outgoing.writeUInt32LE(REQUESTS.indexOf(type), at);
  outgoing.writeUInt32LE(bytes.length, at + 4);
  outgoing.writeUInt32LE(id, at + 8);
  outgoing.writeUInt32LE(a, at + 12);
  outgoing.writeBigInt64LE(x, at + 16);
  outgoing.writeBigInt64LE(y, at + 24);
  if (bytes !== "") outgoing.write(bytes, at + HEAD_BYTES, "latin1");
  return at + HEAD_BYTES + bytes.length;
}

function decodeReply(start: number, end: number): Reply {
  return {
    type: REPLIES[incoming.readUInt32LE(start)] as Reply["type"],
    id: incoming.readUInt32LE(start + 8),
    a: incoming.readUInt32LE(start + 12),
    x: incoming.readBigInt64LE(start + 16),
    y: incoming.readBigInt64LE(start + 24),
    bytes: end === start + HEAD_BYTES ? "" : incoming.toString("latin1", start + HEAD_BYTES, end),
  };
}
