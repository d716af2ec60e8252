// One process of a stock server, and its turns. It knows neither the kernel nor any server.
import { chargeCpu, onRealMachine } from "../../sim/real-processes.ts";
import { createLostProcessError } from "../process/fork-server.ts";
import { CHUNK, readCallHash, readTurnCpuMs, type Request, type Reply } from "../process/channel.ts";
import { createForkRequest, toMicros, LOG_LEVEL, printLog } from "../process/turns.ts";
import { failForShortage } from "../shortage.ts";
import type { ThreadedForkServer } from "./fork-server.ts";
import { nameSystemCall } from "../process/system-calls.ts";

export const SIGTERM = 15;
const SIGKILL = 9;
const EIO = 5;
const LOG_BYTES_KEPT = 4_000;
/** A connect that fails at once takes no time, so a loop around it would never let the clock move. */
const CONNECTS_AT_ONCE_MAX = 1_000;

/** The world as a server sees it. */
export interface World {
  /** The monotonic clock, and the distance of the wall clock from it, in whole microseconds. */
  readClocks(): { readonly nowUs: number; readonly wallOffsetUs: number };
  sync(done: (isOk: boolean) => void): void;
  /** Opens a connection of the server, and reports its fate by {@link Link.finishConnect}. */
  connect(target: Target, link: Link): Peer;
  onListen(port: number): void;
  onLog?(bytes: string): void;
  /** Runs after each turn, before its replies are handled. */
  onTurnEnd?(): void;
  onStalls?(count: number): void;
}

export interface Target {
  /** The name that the server looked up, or else the empty string. */
  readonly name: string;
  /** In dots. */
  readonly address: string;
  readonly port: number;
}

/** The other end of one of the server's connections. */
export interface Peer {
  onData(bytes: string): void;
  /** The server has closed the connection. */
  onClose(): void;
}

/** The server's end of a connection. Each call takes effect at the next turn. */
export interface Link {
  send(bytes: string): void;
  hangUp(): void;
  finishConnect(errno: number): void;
}

export interface ServerOptions {
  readonly hostName: string;
  readonly seeds: readonly [number, number];
  readonly cpuLimitMs: number;
}

/** The server cannot go on for a reason that is not its own. The message continues its name. */
export class ServerLimit extends Error {
  readonly isEndless: boolean;

  constructor(message: string, isEndless = false) {
    super(message);
    this.isEndless = isEndless;
  }
}

export class Server {
  /** As a shell reports it, once the process has ended. */
  exitCode: number | undefined;
  /** The next deadline of any thread, and that of the threads that serve clients. */
  deadlineUs = 0;
  urgentDeadlineUs = 0;
  /** A hash of all system calls so far, with their threads and times. */
  callHash = "";
  /** The end of its output. */
  log = "";
  readonly #forkServer: ThreadedForkServer;
  readonly #world: World;
  readonly #options: ServerOptions;
  readonly #peers = new Map<number, Peer>();
  #requests: Request[];
  /** The replies of the last turn, and the first one that is not handled yet. A handler may cause further turns. */
  #replies: Reply[] = [];
  #handled = 0;
  #lastConnection = 0;
  #cpuMs = 0;
  #isRunning = false;
  /** The time of the last turn, the processor time before the first turn at that time, and the connects since. */
  #instant = { nowUs: -1, cpuMs: 0, connects: 0 };

  constructor(forkServer: ThreadedForkServer, world: World, options: ServerOptions) {
    const { hostName, seeds, cpuLimitMs } = (this.#options = options);
    this.#forkServer = forkServer;
    this.#world = world;
    this.#requests = [createForkRequest(seeds, cpuLimitMs, hostName)];
  }

  /** True if {@link settle} has something to do. */
  get isDue(): boolean {
    return (
      this.exitCode === undefined && (this.#requests.length > 0 || this.deadlineUs <= this.#world.readClocks().nowUs)
    );
  }

  accept(peer: Peer, ends: { readonly port: number; readonly address: string; readonly peerPort: number }): Link {
    const id = ++this.#lastConnection;
    const address = ends.address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
    this.#peers.set(id, peer);
    this.#request({ type: "accept", id, a: ends.port, x: BigInt(address), y: BigInt(ends.peerPort) });
    return this.#createLink(id);
  }

  signal(number: number): void {
    this.#request({ type: "signal", a: number });
  }

  /** Lets threads that serve a client sleep before this share of their mutexes. */
  setStalls(share: number): void {
    this.#request({ type: "stall", a: Math.round(share * 65_536) });
  }

  /** Runs the server until all its threads wait, or it has ended. @throws {ServerLimit} */
  settle(): void {
    for (;;) {
      const reply = this.#replies[this.#handled];
      if (reply !== undefined) {
        this.#handled++;
        this.#handle(reply);
      } else if (this.isDue) this.#runTurn();
      else return;
    }
  }

  /** Turns the fork server into a snapshot of this server, which has settled. */
  freeze(): void {
    this.#forkServer.exchange([{ type: "freeze" }], () => undefined);
    this.#isRunning = false;
    this.exitCode = 0;
  }

  /** Ends the process at once. */
  kill(): void {
    const exit: Request = { type: "exit" };
    if (this.#isRunning && this.#forkServer.isAlive)
      onRealMachine(() => this.#forkServer.exchange([exit], () => undefined));
    this.#isRunning = false;
    this.#replies = [];
    this.exitCode ??= 128 + SIGKILL;
  }

  #request(request: Request): void {
    if (this.exitCode === undefined) this.#requests.push(request);
  }

  #createLink(id: number): Link {
    return {
      send: (bytes) => {
        for (let at = 0; at < bytes.length; at += CHUNK)
          this.#request({ type: "receive", id, bytes: bytes.slice(at, at + CHUNK) });
      },
      hangUp: () => this.#request({ type: "hang-up", id }),
      finishConnect: (errno) => this.#request({ type: "connected", id, a: errno }),
    };
  }

  #runTurn(): void {
    const { nowUs, wallOffsetUs } = this.#world.readClocks();
    if (nowUs !== this.#instant.nowUs) this.#instant = { nowUs, cpuMs: this.#cpuMs, connects: 0 };
    else if (this.#cpuMs - this.#instant.cpuMs > this.#options.cpuLimitMs) throw this.#createCpuLimit();
    const requests = this.#requests;
    requests.push({ type: "run", x: BigInt(nowUs) * 1_000n, y: BigInt(wallOffsetUs) * 1_000n });
    this.#requests = [];
    this.#replies = [];
    this.#handled = 0;
    this.#isRunning = true;
    onRealMachine(() => {
      this.#forkServer.exchange(requests, (reply) => this.#receive(reply));
      if (!this.#forkServer.isAlive) throw createLostProcessError("a server");
    });
    this.#world.onTurnEnd?.();
  }

  /** Runs on the real machine, and keeps the replies that touch the world for afterwards. */
  #receive(reply: Reply): void {
    if (reply.type === "busy" || reply.type === "endless") this.#charge(Number(reply.x) / 1e6);
    else if (reply.type === "logs" && LOG_LEVEL !== "") printLog(this.#options.hostName, reply.bytes);
    else if (reply.type === "waits") {
      this.#charge(readTurnCpuMs(reply.bytes));
      this.callHash = readCallHash(reply.bytes);
      this.deadlineUs = toMicros(reply.x);
      this.urgentDeadlineUs = toMicros(reply.y);
    } else if (reply.type === "exited") {
      const signal = reply.a & 127;
      this.#isRunning = false;
      if (signal === SIGKILL) throw createLostProcessError("a server");
      this.exitCode = signal === 0 ? reply.a >> 8 : 128 + signal;
      // The handler of a fault cannot run on a stack that has overflowed.
      if (signal !== 0) this.#replies.push({ ...reply, type: "crashed", bytes: `signal ${signal}` });
    }
    this.#replies.push(reply);
  }

  #createCpuLimit(): ServerLimit {
    return new ServerLimit(
      `used ${this.#options.cpuLimitMs} ms of CPU time without a wait. If it is not an endless loop, raise limits.cpuPerEvent in the scenario.`,
      true,
    );
  }

  #charge(cpuMs: number): void {
    chargeCpu(Math.max(0, cpuMs - this.#cpuMs));
    this.#cpuMs = cpuMs;
  }

  #handle({ type, id, a, x, bytes }: Reply): void {
    switch (type) {
      case "sends":
        return this.#peers.get(id)?.onData(bytes);
      case "closes": {
        const peer = this.#peers.get(id);
        this.#peers.delete(id);
        return peer?.onClose();
      }
      case "connects": {
        if (++this.#instant.connects > CONNECTS_AT_ONCE_MAX)
          throw new ServerLimit(`opened ${CONNECTS_AT_ONCE_MAX} connections without a wait.`, true);
        const address = [24n, 16n, 8n, 0n].map((shift) => (x >> shift) & 255n).join(".");
        return void this.#peers.set(id, this.#world.connect({ name: bytes, address, port: a }, this.#createLink(id)));
      }
      case "listens":
        return this.#world.onListen(a);
      case "syncs":
        return this.#world.sync((isOk) => this.#request({ type: "synced", id, a: isOk ? 0 : EIO }));
      case "logs":
        this.log = (this.log + bytes).slice(-LOG_BYTES_KEPT);
        return this.#world.onLog?.(bytes);
      case "waits":
        return a > 0 ? this.#world.onStalls?.(a) : undefined;
      case "lacks":
        if (id !== 0) failForShortage(id, bytes);
        throw new ServerLimit(
          `needs the system call ${`${nameSystemCall(a)} ${bytes}`.trim()}, which the simulator lacks.`,
        );
      case "crashed":
        throw new ServerLimit(`has crashed, which may be the simulator's fault: ${bytes}.`);
      case "endless":
        throw this.#createCpuLimit();
      default:
        return;
    }
  }
}
