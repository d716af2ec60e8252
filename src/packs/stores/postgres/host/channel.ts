// The simulator's half of the protocol in native/postgres/lockstep.c, whose numbers and layouts these are.
import { closeSync, readSync, unlinkSync, writeSync } from "node:fs";
import { onRealMachine } from "../../../../sim/real-processes.ts";
import { openEnd } from "../../../../hosts/process/fifos.ts";

const ORDERS = ["run", "receive", "hang-up", "connect", "reap", "flushed", "boot", "kill-all"] as const;
const REPORTS = [
  "waits",
  "sends",
  "signals",
  "posts",
  "forks",
  "logs",
  "blocked",
  "busy",
  "stalls",
  "tunes",
  "exits",
  "reaps",
  "shortage",
] as const;
export const WAIT_REASONS = ["event", "semaphore", "disk"] as const;
/** Most bytes that follow a turn or a report. */
export const CHUNK = 32_768;
export const HEARTBEAT_MS = 100;
const TURN_BYTES = 56;
const REPORT_BYTES = 32;

/**
 * The first act of a process in its turn. `connect` has the bytes of {@link encodeEnds}, `reap` a pid in `a`, and `flushed` 1 in `a`
 * for a failure.
 */
export interface Order {
  readonly order: (typeof ORDERS)[number];
  readonly a?: number;
  readonly b?: number;
  readonly bytes?: string;
}

/** All that a process learns of the world in a turn. */
export interface Turn {
  readonly nextPid: number;
  /** A bit for each signal. */
  readonly signals: number;
  readonly monotonicUs: number;
  readonly wallUs: number;
  /** Bytes that its client's socket takes; −1 if the connection is broken. */
  readonly room: number;
  /** 64 bits, for the first turn. */
  readonly seed: readonly [number, number] | undefined;
}

/**
 * `waits` has the index of its reason in `a` and the unread bytes in `b`; `signals` a pid and a signal; `forks` the pid, or 0, and 1 for
 * the backend of a client; `blocked` the type of the lock and its holder; `reaps` the pid of a child that has
 * ended; `tunes` the bytes for {@link decodeTuning}.
 */
export interface Report {
  readonly type: (typeof REPORTS)[number];
  readonly a: number;
  readonly b: number;
  /** One character a byte. */
  readonly bytes: string;
  /** On the monotonic clock; `Infinity` for none. */
  readonly deadlineUs: number;
  /** Real CPU time of the process so far, or 0. It must not reach a record. */
  readonly cpuUs: number;
}

/** An IPv4 address in dots, and a port. */
export interface SocketAddress {
  readonly address: string;
  readonly port: number;
}

/** The TCP options of a backend's socket. */
export interface Tuning {
  readonly keepAlive: { readonly idleMs: number; readonly intervalMs: number; readonly probes: number };
  /** 0 for none. */
  readonly userTimeoutMs: number;
}

const outgoing = Buffer.alloc(TURN_BYTES + CHUNK);
const incoming = Buffer.alloc(8 * CHUNK);

/** The two FIFOs of one process. */
export class Channel {
  readonly #down: number;
  readonly #up: number;

  /** Opens and unlinks `BASE.down` and `BASE.up`. */
  constructor(base: string) {
    [this.#down, this.#up] = onRealMachine(() => [openFifo(`${base}.down`, "r+"), openFifo(`${base}.up`, "r")]);
  }

  /** Lets the process run, and blocks until it waits again. @returns false if it has exited. */
  giveTurn(order: Order, turn: Turn, onReport: (report: Report) => void): boolean {
    const length = encodeTurn(order, turn);
    onRealMachine(() => writeSync(this.#down, outgoing, 0, length));
    for (let start = 0, end = 0; ;) {
      const next = end - start < REPORT_BYTES ? Infinity : start + REPORT_BYTES + incoming.readUInt32LE(start + 4);
      if (next <= end) {
        const report = decodeReport(start, next);
        if (report.type === "forks" && report.a === 0) onRealMachine(failFork);
        onReport(report);
        if (report.type === "waits") return true;
        start = next;
        continue;
      }
      end = incoming.copy(incoming, 0, start, end);
      start = 0;
      const count = onRealMachine(() => readSync(this.#up, incoming, end, incoming.length - end, null));
      if (count === 0) return false;
      end += count;
    }
  }

  close(): void {
    onRealMachine(() => [this.#down, this.#up].forEach((fd) => closeSync(fd)));
  }
}

/** The addresses of a client and of the server, in network byte order. A missing one is all zeros. */
export function encodeEnds(...ends: readonly (SocketAddress | undefined)[]): string {
  const encode = ({ address, port }: SocketAddress = { address: "0.0.0.0", port: 0 }): string =>
    String.fromCharCode(...address.split(".").map(Number), port >> 8, port & 0xff);
  return ends.map(encode).join("");
}

export function decodeTuning(bytes: string): Tuning {
  const buffer = Buffer.from(bytes, "latin1");
  const read = (index: number): number => buffer.readInt32LE(4 * index);
  return {
    keepAlive: { idleMs: read(0) * 1_000, intervalMs: read(1) * 1_000, probes: read(2) },
    userTimeoutMs: read(3),
  };
}

function failFork(): never {
  throw new Error("The machine has no room for another process of PostgreSQL.");
}

function openFifo(path: string, flags: "r" | "r+"): number {
  const end = openEnd(path, flags);
  unlinkSync(path);
  return end;
}

function encodeTurn({ order, a = 0, b = 0, bytes = "" }: Order, turn: Turn): number {
  outgoing.writeUInt32LE(ORDERS.indexOf(order), 0);
  outgoing.writeUInt32LE(bytes.length, 4);
  outgoing.writeUInt32LE(a, 8);
  outgoing.writeUInt32LE(b, 12);
  outgoing.writeUInt32LE(turn.nextPid, 16);
  outgoing.writeUInt32LE(turn.signals >>> 0, 20);
  outgoing.writeBigInt64LE(BigInt(turn.monotonicUs), 24);
  outgoing.writeBigInt64LE(BigInt(turn.wallUs), 32);
  turn.seed?.forEach((half, i) => outgoing.writeUInt32LE(half, 40 + 4 * i));
  outgoing.writeBigInt64LE(BigInt(turn.room), 48);
  return TURN_BYTES + outgoing.write(bytes, TURN_BYTES, "latin1");
}

function decodeReport(start: number, end: number): Report {
  const deadlineUs = Number(incoming.readBigInt64LE(start + 16));
  return {
    type: REPORTS[incoming.readUInt32LE(start)] as Report["type"],
    a: incoming.readUInt32LE(start + 8),
    b: incoming.readUInt32LE(start + 12),
    bytes: incoming.toString("latin1", start + REPORT_BYTES, end),
    deadlineUs: deadlineUs < 0 ? Infinity : deadlineUs,
    cpuUs: incoming.readUIntLE(start + 24, 6),
  };
}
