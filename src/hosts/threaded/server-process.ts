// One process of a member in a run: it joins a stock server to the node's clocks, disk and TCP.
import type { Store } from "../../lab/pack/store.ts";
import { abortRun, takeChildTurns } from "../../sim/real-processes.ts";
import { assert, FailStopError, FaultlineError, ProcessExit } from "../../ports/errors.ts";
import type { Machine } from "../../ports/machine.ts";
import type { NodeEnv, RunningProgram } from "../../ports/node.ts";
import type { Timer } from "../../ports/timers.ts";
import type { Message } from "../../ports/transport.ts";
import { truncate } from "../../trace/decoder.ts";
import type { HostFiles } from "../disk/host-files.ts";
import { DISK_MARK, NodeDisk } from "../node-disk.ts";
import { decodeLog } from "../process/turns.ts";
import type { ThreadedForkServer } from "./fork-server.ts";
import { LocalSession } from "./local-session.ts";
import { connect, listen, type NetworkOptions } from "./network.ts";
import type { ServerHooks, ServerSetup, Session, Software, ServerFields } from "./server-kind.ts";
import { Server, ServerLimit, SIGTERM, type World } from "./server.ts";

const SESSION_WAIT_MS = 100;
/** The time in which a `stop` that cannot wait must end. */
const STOP_WAIT_MS = 60_000;
/** Background threads may wake late by this part of the time since the last input, so that a long silence costs few turns. */
const SLACK_SHARE = 1 / 16;
const SLACK_US_MIN = 50_000;
/** A year. Some servers wait for decades in place of forever, which is more than a timer takes. */
const TIMER_MS_MAX = 366 * 86_400_000;

export interface ProcessOptions {
  readonly env: NodeEnv;
  readonly machine: Machine;
  readonly software: Software;
  readonly setup: ServerSetup;
  readonly config: ServerFields;
  readonly forkServer: ThreadedForkServer;
  readonly files: HostFiles;
  readonly isBooted: boolean;
  /** The server's monotonic clock at the start. */
  readonly startUs: number;
  readonly cpuLimitMs: number;
}

export class ServerProcess implements RunningProgram {
  readonly #options: ProcessOptions;
  readonly #env: NodeEnv;
  readonly #server: Server;
  readonly #disk: NodeDisk;
  readonly #network: NetworkOptions;
  readonly #timer: Timer;
  /** The distance of the server's monotonic clock from the node's. */
  readonly #offsetUs: number;
  #hooks: ServerHooks = {};
  #phase: "booting" | "listening" | "ended" = "booting";
  /** The time to which sessions have moved the server's clock. It stands there until the node's clock catches up. */
  #aheadUs = 0;
  #inputAtUs = 0;
  #armedForUs = Infinity;
  #syncCount = 0;
  #isDiskInstant = false;
  /** True once it has received SIGTERM. */
  #isStopping = false;
  /** True while a call further out will arm the timer. */
  #isSettling = false;
  #partialLine = "";
  #recordedHash = "";

  constructor(options: ProcessOptions) {
    const { env, machine, forkServer, files, software, startUs, cpuLimitMs } = (this.#options = options);
    this.#env = env;
    this.#offsetUs = startUs - this.#readNodeClock();
    const switchOff = (): void => this.onProcessEnd();
    this.#disk = new NodeDisk({ env, files, mark: DISK_MARK, clockAheadUs: this.#offsetUs, switchOff });
    this.#timer = env.timers.create(software.program, () => this.#settle());
    // A wait until a time of the wall clock may be over now, which only a turn can show.
    env.clock.watchSteps?.(() => {
      if (this.#phase === "ended") return;
      this.#armedForUs = 0;
      this.#timer.arm(0);
    });
    this.#network = { machine, onInput: () => this.#onInput() };
    const seeds = [env.random.uint32(), env.random.uint32()] as const;
    this.#server = new Server(forkServer, this.#createWorld(), { hostName: env.id, seeds, cpuLimitMs });
  }

  start(): void {
    const { setup, isBooted } = this.#options;
    this.#hooks = setup.attach?.({ env: this.#env, isBooted, connect: () => this.#openSession() }) ?? {};
    this.#onInput(() => isBooted && this.#listen());
  }

  terminate(): boolean {
    this.#isStopping = true;
    this.#onInput(() => this.#server.signal(SIGTERM));
    return true;
  }

  stop(): void {
    this.#server.signal(SIGTERM);
    this.#runAhead(() => false, STOP_WAIT_MS);
  }

  control(order: Message): void {
    this.#onInput(() => {
      if (order.type === "server.stalls") this.#server.setStalls(Number(order["share"]));
      else if (this.#hooks.control?.(order) !== true)
        throw new FaultlineError(
          "SERVER_ORDER",
          `${this.#options.software.program} has no order "${order.type}"; use its faults.`,
          { order: order.type },
        );
    });
  }

  onProcessEnd(): void {
    if (this.#phase !== "ended") this.#server.kill();
    this.#phase = "ended";
  }

  openStore(): Store {
    const store = this.#hooks.openStore?.();
    assert(store !== undefined, "a server with a store has the hook openStore");
    return store;
  }

  #readNodeClock(): number {
    const { clock } = this.#env;
    return Math.floor(clock.monotonicMicros?.() ?? clock.monotonic() * 1_000);
  }

  #readClocks(): ReturnType<World["readClocks"]> {
    const { clock } = this.#env;
    const dueUs = this.#readNodeClock() + this.#offsetUs;
    const wallUs = Math.floor(clock.wallMicros?.() ?? clock.wall() * 1_000);
    return { nowUs: Math.max(dueUs, this.#aheadUs), wallOffsetUs: wallUs - dueUs };
  }

  #createWorld(): World {
    return {
      readClocks: () => this.#readClocks(),
      sync: (done) => this.#sync(done),
      connect: (target, link) => connect(target, link, this.#network),
      onListen: (port) => {
        if (port === this.#options.setup.port) this.#listen();
      },
      onLog: (bytes) => this.#onLog(bytes),
      onTurnEnd: () => this.#disk.endTurn(),
      onStalls: (count) => this.#env.observer.point("server.stalled", { count }),
    };
  }

  #listen(): void {
    if (this.#phase !== "booting") return;
    this.#phase = "listening";
    listen(this.#server, {
      ...this.#network,
      port: this.#options.setup.port,
      admit: (client) => this.#hooks.admit?.(client) ?? {},
    });
    this.#hooks.onListen?.();
  }

  #onLog(bytes: string): void {
    if (this.#hooks.onLog === undefined) return;
    const lines = (this.#partialLine + bytes).split("\n");
    this.#partialLine = lines.pop() ?? "";
    for (const line of lines) this.#hooks.onLog(decodeLog(line));
  }

  #sync(done: (isOk: boolean) => void): void {
    if (this.#isDiskInstant) return done(true);
    this.#syncCount++;
    this.#disk.sync((isOk) => {
      this.#syncCount--;
      done(isOk);
      this.#settle();
    });
  }

  #openSession(): Session {
    return new LocalSession(this.#server, this.#options.setup.port, {
      waitMs: SESSION_WAIT_MS,
      runUntil: (isDone, waitMs) => {
        let isReached = false;
        this.#settle(() => (isReached = this.#runAhead(isDone, waitMs)));
        return isReached;
      },
      flush: () => this.#onInput(),
    });
  }

  /** Runs the server within this event, on an instant disk, and moves its clock to each deadline. */
  #runAhead(isDone: () => boolean, waitMs: number): boolean {
    const wasInstant = this.#isDiskInstant;
    this.#isDiskInstant = true;
    const limitUs = this.#readClocks().nowUs + waitMs * 1_000;
    let isReached;
    for (;;) {
      this.#runTurns();
      isReached = isDone();
      if (isReached || this.#server.exitCode !== undefined || this.#server.deadlineUs > limitUs) break;
      this.#aheadUs = this.#server.deadlineUs;
    }
    this.#isDiskInstant = wasInstant;
    return isReached;
  }

  #onInput(first?: () => unknown): void {
    this.#inputAtUs = this.#readClocks().nowUs;
    this.#settle(first);
  }

  /** Does some work, runs the server until all its threads wait, and arms the timer. Within hooks it does only the work. */
  #settle(first?: () => unknown): void {
    if (this.#isSettling) return void first?.();
    this.#isSettling = true;
    try {
      first?.();
      this.#runTurns();
      if (this.#syncCount === 0 && this.#phase === "listening" && this.#server.exitCode === undefined) {
        this.#hooks.onIdle?.();
        this.#runTurns();
      }
    } finally {
      this.#isSettling = false;
    }
    if (this.#phase === "ended") return;
    this.#recordCalls();
    if (this.#server.exitCode === undefined) this.#armTimer();
    else this.#reportExit(this.#server.exitCode);
  }

  #runTurns(): void {
    try {
      takeChildTurns(() => this.#server.settle());
    } catch (error) {
      if (!(error instanceof ServerLimit)) throw error;
      this.#abort(error);
    }
  }

  #abort({ message, isEndless }: ServerLimit): void {
    this.onProcessEnd();
    const { id: node } = this.#env;
    abortRun(
      `${this.#options.software.title} on "${node}" ${message}`,
      { node },
      isEndless ? "CHILD_WITHOUT_END" : "CHILD_UNSUPPORTED",
    );
  }

  #recordCalls(): void {
    const { callHash: hash } = this.#server;
    if (this.#options.config.hashCalls !== true || hash === this.#recordedHash) return;
    this.#recordedHash = hash;
    this.#env.observer.point("server.calls", { hash });
  }

  #reportExit(exitCode: number): void {
    const { log } = this.#server;
    // A server that is still starting has no handler for SIGTERM, or gives its start up with an error.
    if (exitCode === 0 || (this.#isStopping && !this.#disk.hasFailed)) throw new ProcessExit(exitCode);
    const line = truncate(decodeLog(log).trim().split("\n").at(-1) ?? "", 300);
    const end = `has ended with code ${exitCode}`;
    if (this.#disk.hasFailed) throw new FailStopError(`${this.#options.software.title} ${end}: ${line}`);
    // Its clients were not tested from here on, and the cause may be the simulator.
    this.#abort(
      new ServerLimit(`${end}, although its disk works. FAULTLINE_SERVER_LOG=1 shows its log, which ends: ${line}`),
    );
  }

  #armTimer(): void {
    const { deadlineUs, urgentDeadlineUs } = this.#server;
    const nowUs = this.#readNodeClock() + this.#offsetUs;
    const slackUs = this.#options.config.exact === true ? 0 : Math.floor((nowUs - this.#inputAtUs) * SLACK_SHARE);
    const atUs =
      slackUs < SLACK_US_MIN ? deadlineUs : Math.max(deadlineUs, Math.min(urgentDeadlineUs, nowUs + slackUs));
    if (atUs === this.#armedForUs && this.#timer.isArmed) return;
    this.#armedForUs = atUs;
    if (atUs === Infinity) this.#timer.cancel();
    else this.#timer.arm(Math.min(TIMER_MS_MAX, Math.max(1, Math.ceil((atUs - nowUs) / 1_000))));
  }
}
