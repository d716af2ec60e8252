// Servers outside of any run, on a clock and with random numbers of their own. All seeds therefore start from the same state.
import { hash } from "node:crypto";
import type { NodeId } from "../../ports/node.ts";
import { BOOT_US, ERRNO, decodeLog } from "../process/turns.ts";
import type { ThreadedForkServer } from "./fork-server.ts";
import { LocalSession } from "./local-session.ts";
import type { Bench, Session } from "./server-kind.ts";
import { Server, type Link, type Peer, type Target, type World } from "./server.ts";

export const NO_PEER: Peer = { onData: () => undefined, onClose: () => undefined };
const WAIT_MS = 3_600_000;

export interface BenchOptions {
  readonly forkServers: ReadonlyMap<NodeId, ThreadedForkServer>;
  readonly port: number;
  /** The wall clock at the boot. */
  readonly wallMs: number;
  readonly cpuLimitMs: number;
  /** Must differ for a second boot on the same files, which would otherwise draw the ids that they already hold. */
  readonly seed?: number;
}

export class ServerBench implements Bench {
  nowUs = BOOT_US;
  readonly #options: BenchOptions;
  readonly #servers = new Map<NodeId, Server>();
  readonly #listening = new Set<NodeId>();

  constructor(options: BenchOptions) {
    const { forkServers, cpuLimitMs, seed = 0 } = (this.#options = options);
    for (const [id, forkServer] of forkServers) {
      // Members must not draw the same ids for themselves.
      const seeds = [1, parseInt(hash("sha256", id).slice(0, 8), 16) + seed] as const;
      this.#servers.set(id, new Server(forkServer, this.#createWorld(id), { hostName: id, seeds, cpuLimitMs }));
    }
  }

  readLog(id: NodeId): string {
    return decodeLog(this.#find(id).log);
  }

  connect(id: NodeId): Session {
    const server = this.#find(id);
    return new LocalSession(server, this.#options.port, {
      waitMs: WAIT_MS,
      runUntil: (isDone, waitMs) => this.#runUntil(() => isDone() || server.exitCode !== undefined, waitMs),
      flush: () => this.#settle(),
    });
  }

  sleep(ms: number): void {
    const endUs = this.nowUs + Math.ceil(Math.max(0, ms) * 1_000);
    this.#runUntil(() => false, ms);
    this.nowUs = Math.max(this.nowUs, endUs);
    this.#settle();
  }

  /** Runs until all members listen. @returns one that has ended or hangs instead. */
  awaitListeners(): NodeId | undefined {
    const findMissing = (): NodeId | undefined => [...this.#servers.keys()].find((id) => !this.#listening.has(id));
    this.#runUntil(() => findMissing() === undefined || this.findEnded() !== undefined, WAIT_MS);
    return this.findEnded() ?? findMissing();
  }

  /** @returns the exit code of a member, or `undefined` if it does not end. */
  awaitExit(id: NodeId): number | undefined {
    this.#runUntil(() => this.#find(id).exitCode !== undefined, WAIT_MS);
    return this.#find(id).exitCode;
  }

  findEnded(): NodeId | undefined {
    return [...this.#servers].find(([, server]) => server.exitCode !== undefined)?.[0];
  }

  /** Turns the fork servers into snapshots of this moment. */
  freeze(): void {
    for (const server of this.#servers.values()) server.freeze();
  }

  #find(id: NodeId): Server {
    const server = this.#servers.get(id);
    if (server === undefined) throw new Error(`"${id}" is no member of the group.`);
    return server;
  }

  #settle(): void {
    const servers = [...this.#servers.values()];
    do for (const server of servers) server.settle();
    while (servers.some((server) => server.isDue));
  }

  #runUntil(isDone: () => boolean, waitMs: number): boolean {
    for (const limitUs = this.nowUs + waitMs * 1_000; ;) {
      this.#settle();
      if (isDone()) return true;
      const running = [...this.#servers.values()].filter(({ exitCode }) => exitCode === undefined);
      const nextUs = Math.min(...running.map(({ deadlineUs }) => deadlineUs));
      if (nextUs > limitUs) return false;
      this.nowUs = nextUs;
    }
  }

  #createWorld(id: NodeId): World {
    const { port: ownPort } = this.#options;
    return {
      readClocks: () => ({ nowUs: this.nowUs, wallOffsetUs: this.#options.wallMs * 1_000 - BOOT_US }),
      sync: (done) => done(true),
      connect: (target, link) => this.#join(id, target, link),
      onListen: (port) => {
        if (port === ownPort) this.#listening.add(id);
      },
    };
  }

  #join(from: NodeId, { name, port }: Target, link: Link): Peer {
    const ids = [...this.#servers.keys()];
    const to = ids.find((id) => id.toLowerCase() === name.toLowerCase());
    if (to === undefined || !this.#listening.has(to)) {
      link.finishConnect(ERRNO[to === undefined ? "EHOSTUNREACH" : "ECONNREFUSED"] as number);
      return NO_PEER;
    }
    const ends = { port, address: `10.254.0.${ids.indexOf(from) + 1}`, peerPort: 40_000 };
    const back = this.#find(to).accept({ onData: (bytes) => link.send(bytes), onClose: () => link.hangUp() }, ends);
    link.finishConnect(0);
    return { onData: (bytes) => back.send(bytes), onClose: () => back.hangUp() };
  }
}
