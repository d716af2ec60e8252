// The scheduler of a real PostgreSQL. It knows neither the kernel nor SQL.
//
// Models: one process at a time, in an order of the seed; a switch wherever a process waits; signals, forks and exits as events.
// Omits: a switch between two waits, and the time of computing.
import { failForShortage } from "../../../../hosts/shortage.ts";
import { chargeCpu } from "../../../../sim/real-processes.ts";
import { CHUNK, decodeTuning, encodeEnds, HEARTBEAT_MS, WAIT_REASONS } from "../host/channel.ts";
import type { Channel, Order, Report, SocketAddress, Tuning } from "../host/channel.ts";
import { failLostProcess, POSTMASTER_PID, type PostgresForkServer } from "../host/fork-server.ts";

export const SIGINT = 2;
export const SIGTERM = 15;
/** SIGABRT and SIGKILL, which end a process before it can report that. */
const FATAL_SIGNALS = (1 << 6) | (1 << 9);
/** Room of a client that takes everything. */
const UNLIMITED = Number.MAX_SAFE_INTEGER;

/** One connection. Bytes are Latin-1 strings. */
export interface Client {
  /** A client without an address is local, and needs no password. */
  readonly remote?: SocketAddress | undefined;
  /** The server's end, if the connection is TCP. */
  readonly local?: SocketAddress;
  /** True once the client has closed its side or the connection broke, even if bytes are left to read. */
  readonly hasLeft?: boolean;
  /** @returns the empty string if nothing has arrived, and `undefined` at the end. */
  read(bytesMax: number): string | undefined;
  write(bytes: string): void;
  /** @returns the number of bytes that `write` may take, or −1 for a broken connection. After a 0, {@link Scheduler.settle} follows a change. */
  findRoom?(): number;
  tune?(tuning: Tuning): void;
  close(): void;
}

export interface LockWait<Peer> {
  readonly waiter: Peer;
  /** Absent if it is a process of the server, or a prepared transaction. */
  readonly holder: Peer | undefined;
  /** PostgreSQL's `LockTagType`. */
  readonly lockType: number;
  readonly statement: string;
}

/** All that the server learns of the world, and all that it reports to it. */
export interface World<Peer> {
  /** CPU time that the server may use in one call of {@link Scheduler.settle}, ms. */
  readonly cpuLimitMs: number;
  monotonicUs(): number;
  wallUs(): number;
  uint32(): number;
  /** A flush of the WAL begins. If `done` is called later, a call of {@link Scheduler.settle} must follow. */
  flush(done: (isOk: boolean) => void): void;
  onLog(bytes: string, client: Peer | undefined): void;
  onLockWait?(wait: LockWait<Peer>): void;
}

interface Process<Peer> {
  readonly pid: number;
  readonly channel: Channel;
  readonly client: Peer | undefined;
  /** It can run while it has orders or signals, or when its deadline is reached. */
  readonly orders: Order[];
  signals: number;
  deadlineUs: number;
  waitsFor: (typeof WAIT_REASONS)[number] | "start";
  /** Bytes of its client that it has not read. They are few, so that its write to itself never blocks. */
  unread: number;
  isHungUp: boolean;
  /** True while it waits for room in its client's socket. */
  isStalled: boolean;
  /** Bytes for its client from the current turn. */
  output: string;
  /** The lock and the holder that it reported last, since it last sent something. */
  blockedBy: string;
  cpuUs: number;
}

/** The server reached {@link World.cpuLimitMs}. Only {@link Scheduler.kill} may follow. */
export class EndlessTurn extends Error {
  /** The start of the statement, as bytes; empty if none ran. */
  readonly statement: string;

  constructor(statement: string) {
    super("PostgreSQL never becomes idle.");
    this.statement = statement;
  }
}

/** One life of a server, from its boot. Its processes run only inside {@link Scheduler.settle}. */
export class Scheduler<Peer extends Client = Client> {
  readonly #forkServer: PostgresForkServer;
  readonly #world: World<Peer>;
  readonly #processes = new Map<number, Process<Peer>>();
  /** Clients without a backend. The postmaster accepts one in a turn. */
  readonly #arriving: Peer[] = [];
  #isAccepting = false;
  #nextPid = POSTMASTER_PID;
  #spentMs = 0;
  #busyWith = "";

  constructor(forkServer: PostgresForkServer, world: World<Peer>) {
    this.#forkServer = forkServer;
    this.#world = world;
    this.#add(POSTMASTER_PID, forkServer.boot(), undefined);
  }

  /** False once the postmaster has exited. */
  get isRunning(): boolean {
    return this.#processes.has(POSTMASTER_PID);
  }

  /** The clients that have a backend. */
  get clients(): Peer[] {
    return [...this.#processes.values()].flatMap(({ client }) => client ?? []);
  }

  connect(client: Peer): void {
    this.#arriving.push(client);
  }

  /** Sends a signal to the backend of a client, or else to the postmaster. */
  signal(signal: number, client?: Peer): void {
    for (const process of this.#processes.values())
      if (client === undefined ? process.pid === POSTMASTER_PID : process.client === client)
        process.signals |= 1 << signal;
  }

  /**
   * Gives turns until all processes wait.
   *
   * @returns the next deadline on the monotonic clock, µs.
   * @throws {EndlessTurn}
   */
  settle(): number {
    const nowUs = this.#world.monotonicUs();
    this.#spentMs = 0;
    this.#busyWith = "";
    while (this.isRunning) {
      const ready: Process<Peer>[] = [];
      let nextUs = Infinity;
      for (const process of this.#processes.values()) {
        if (process.waitsFor === "event" && process.orders.length === 0) this.#feed(process);
        if (process.orders.length > 0 || process.signals !== 0 || process.deadlineUs <= nowUs) ready.push(process);
        nextUs = Math.min(nextUs, process.deadlineUs);
      }
      if (ready.length === 0) return nextUs;
      this.#giveTurn(this.#choose(ready), nowUs);
    }
    return Infinity;
  }

  kill(): void {
    this.#forkServer.killAll();
    for (const { channel } of this.#processes.values()) channel.close();
    this.#processes.clear();
  }

  /** Turns what has arrived for a process into an order. */
  #feed(process: Process<Peer>): void {
    const { pid, client, orders } = process;
    if (pid === POSTMASTER_PID && this.#arriving.length > 0 && !this.#isAccepting) {
      const { remote, local } = this.#arriving[0] ?? {};
      this.#isAccepting = true;
      orders.push({ order: "connect", bytes: encodeEnds(remote, local) });
    }
    if (client === undefined) return;
    if (process.isStalled && client.findRoom?.() !== 0) return void orders.push({ order: "run" });
    // client_connection_check_interval sees an end that follows unread bytes.
    if (process.isHungUp || process.unread > (client.hasLeft === true ? CHUNK : 0)) return;
    const bytes = client.read(CHUNK);
    if (bytes === "") return;
    process.isHungUp = bytes === undefined;
    orders.push(bytes === undefined ? { order: "hang-up" } : { order: "receive", bytes });
  }

  #choose(ready: readonly Process<Peer>[]): Process<Peer> {
    const drawn = ready[ready.length > 1 ? this.#world.uint32() % ready.length : 0] as Process<Peer>;
    if (drawn.client === undefined) return drawn;
    // A backend spins, without a call of libc, until its new parallel worker has attached. So that worker goes first.
    return ready.find(({ waitsFor, client }) => waitsFor === "start" && client === undefined) ?? drawn;
  }

  #giveTurn(process: Process<Peer>, monotonicUs: number): void {
    const world = this.#world;
    const order = process.orders.shift() ?? { order: "run" };
    const seed = process.waitsFor === "start" ? ([world.uint32(), world.uint32()] as const) : undefined;
    const room = process.client?.findRoom?.() ?? UNLIMITED;
    const turn = { nextPid: this.#nextPid, signals: process.signals, monotonicUs, wallUs: world.wallUs(), room, seed };
    process.isStalled &&= room === 0;
    process.signals = 0;
    // The next flush may follow within this turn.
    if (order.order === "flushed") process.waitsFor = "event";
    let mayEnd = (turn.signals & FATAL_SIGNALS) !== 0;
    const isAlive = process.channel.giveTurn(order, turn, (report) => {
      mayEnd ||= report.type === "exits";
      this.#onReport(process, report);
    });
    if (!isAlive && !mayEnd) failLostProcess();
    if (process.output !== "") process.client?.write(process.output);
    process.output = "";
    if (isAlive) return;
    process.channel.close();
    process.client?.close();
    this.#processes.delete(process.pid);
    this.#processes.get(POSTMASTER_PID)?.orders.push({ order: "reap", a: process.pid });
  }

  #onReport(process: Process<Peer>, report: Report): void {
    const { a, b, bytes } = report;
    switch (report.type) {
      case "waits":
        this.#onWait(process, report);
        return this.#charge(process, report);
      case "busy":
        this.#busyWith = bytes;
        return this.#charge(process, report);
      case "sends":
        process.output += bytes;
        process.blockedBy = "";
        return;
      case "exits":
        return;
      case "reaps":
        return this.#processes.has(a) ? failLostProcess() : undefined;
      case "shortage":
        return failForShortage(a, bytes);
      case "stalls":
        process.isStalled = true;
        return;
      case "tunes":
        return process.client?.tune?.(decodeTuning(bytes));
      case "signals": {
        const receiver = this.#processes.get(a);
        if (receiver !== undefined) receiver.signals |= 1 << b;
        return;
      }
      case "posts":
        for (const other of this.#processes.values()) if (other.waitsFor === "semaphore") other.deadlineUs = 0;
        return;
      case "forks":
        this.#isAccepting &&= b === 0;
        return this.#add(a, this.#forkServer.openChannel(a), b === 0 ? undefined : this.#arriving.shift());
      case "logs":
        return this.#world.onLog(bytes, process.client);
      case "blocked":
        if (process.client === undefined || process.blockedBy === `${a} ${b}`) return;
        process.blockedBy = `${a} ${b}`;
        this.#world.onLockWait?.({
          waiter: process.client,
          holder: this.#processes.get(b)?.client,
          lockType: a,
          statement: bytes,
        });
    }
  }

  #onWait(process: Process<Peer>, { a, b, deadlineUs }: Report): void {
    const reason = WAIT_REASONS[a] ?? "event";
    // A signal interrupts the wait for a flush, but not the flush.
    if (reason === "disk" && process.waitsFor !== "disk")
      this.#world.flush((isOk) => process.orders.push({ order: "flushed", a: isOk ? 0 : 1 }));
    process.waitsFor = reason;
    process.deadlineUs = deadlineUs;
    process.unread = b;
  }

  #charge(process: Process<Peer>, { cpuUs }: Report): void {
    const ms = (cpuUs - process.cpuUs) / 1_000;
    process.cpuUs = cpuUs;
    this.#spentMs += ms;
    chargeCpu(ms);
    // One heartbeat early, since the kernel's own limit could not name the statement.
    if (this.#spentMs >= Math.max(HEARTBEAT_MS, this.#world.cpuLimitMs - HEARTBEAT_MS))
      throw new EndlessTurn(this.#busyWith);
  }

  #add(pid: number, channel: Channel, client: Peer | undefined): void {
    this.#nextPid = pid + 1;
    this.#processes.set(pid, {
      pid,
      channel,
      client,
      orders: [],
      signals: 0,
      deadlineUs: 0,
      waitsFor: "start",
      unread: 0,
      isHungUp: false,
      isStalled: false,
      output: "",
      blockedBy: "",
      cpuUs: 0,
    });
  }
}
