// One boot of a command in a run: it gives the guest its turns, on the clocks and the disk of its node.
import { stripVTControlCharacters } from "node:util";
import type { LineListener } from "../../sim/node/loader/observe.ts";
import { abortRun, chargeCpu, failSetUp, onRealMachine, takeChildTurns } from "../../sim/real-processes.ts";
import type { RealFiles } from "../../ports/disk.ts";
import { ProcessExit } from "../../ports/errors.ts";
import type { Machine } from "../../ports/machine.ts";
import type { NodeEnv, RunningProgram } from "../../ports/node.ts";
import type { Timer } from "../../ports/timers.ts";
import { truncate } from "../../trace/decoder.ts";
import { DISK_MARK, NodeDisk } from "../node-disk.ts";
import { CHUNK, readCallHash, readTurnCpuMs, type Request, type Reply } from "../process/channel.ts";
import { createForkRequest, BOOT_US, LOG_LEVEL, printLog, decodeLog, toMicros } from "../process/turns.ts";
import { failForShortage } from "../shortage.ts";
import { ASSERTION_STREAM, AssertionFile } from "./assertion-file.ts";
import type { Box } from "./box.ts";
import { describeCall, nameSocketOption } from "./constant-names.ts";
import { describeExcess, OutputMeter } from "./excess.ts";
import { ExecProcesses, type ExecOptions } from "./exec.ts";
import { isState, nameOnDisk } from "./file-names.ts";
import { LastWords } from "./last-words.ts";
import { GuestNetwork } from "./network.ts";
import type { NodeVolumes } from "./shared-volumes.ts";
import { describeLoaderFailure, describeRefusedStart } from "./start-failures.ts";
import { createCommandError } from "./view.ts";

const EIO = 5;
const ENOSYS = 38;
/** INPUT_CONNECTION of native/command. */
const INPUT_CONNECTION = 0x7fff_ffff;
/** The low bits of a status from `wait` hold the signal that ended the process. */
const SIGNAL_BITS = 127;
/** A record keeps this many characters of a longer line. */
const LINE_MAX = 2_000;
/** A line is broken after this many bytes. */
const PARTIAL_LINE_MAX = 16 * 1_024 * 1_024;
/** A year. Some programs wait for decades in place of forever, which is more than a timer takes. */
const TIMER_MS_MAX = 366 * 86_400_000;
/** The streams by their descriptors. The trace of calls has the number 0, and reaches no record. */
const STREAMS = [undefined, "stdout", "stderr"] as const;
/** The changes of a file that the reply `writes` shows, by their numbers. */
const FILE_STEPS = ["write", "rename", "remove"] as const;

export interface GuestOptions {
  readonly env: NodeEnv;
  readonly machine: Machine;
  readonly realFiles: RealFiles;
  /** Its settings for this boot are written. */
  readonly box: Box;
  /** The program's name, for messages. */
  readonly title: string;
  readonly hashesCalls: boolean;
  /** The signal by which `stop` asks it to end. */
  readonly stopSignal: number;
  readonly cpuLimitMs: number;
  readonly onLine: LineListener | undefined;
  readonly exec: ExecOptions;
  readonly volumes: NodeVolumes;
}

export class Guest implements RunningProgram {
  readonly access: ExecProcesses;
  readonly #options: GuestOptions;
  readonly #env: NodeEnv;
  readonly #network: GuestNetwork;
  readonly #disk: NodeDisk;
  readonly #timer: Timer;
  readonly #partialLines = { stdout: "", stderr: "", shown: "" };
  readonly #outputMeter = new OutputMeter();
  readonly #lastWords = new LastWords();
  readonly #writtenPaths = new Set<string>();
  readonly #assertions = new AssertionFile((assertion) =>
    this.#options.machine.noteAside?.({ type: "assertion", assertion }),
  );
  #requests: Request[];
  /** `running` means that real processes exist. */
  #phase: "new" | "running" | "ended" = "new";
  #isSettling = false;
  /** True once a fault or a limit has ended it. The rest of its last turn then never happened. */
  #isKilled = false;
  #deadlineUs = 0;
  #armedForUs = Infinity;
  #cpuMs = 0;
  /** The processor time at which all its threads last waited of their own accord. */
  #cpuAtRestMs = 0;
  #awaitsWallClock = false;
  #hasClockStepped = false;
  #callHash = "";
  #isTerminating = false;
  #endingSignal = 0;

  constructor(options: GuestOptions) {
    const { env, machine, cpuLimitMs } = (this.#options = options);
    this.#env = env;
    this.#timer = env.timers.create("command", () => this.settle());
    const request = (one: Request): void => void this.#requests.push(one);
    this.#network = new GuestNetwork({
      machine,
      env,
      request,
      settle: () => this.settle(),
      refuse: (problem) => this.#abort(problem),
    });
    this.access = new ExecProcesses(options.exec, { request, settle: () => this.settle() });
    const switchOff = (): void => this.#switchOff();
    this.#disk = new NodeDisk({ env, files: options.box.files, mark: DISK_MARK, clockAheadUs: BOOT_US, switchOff });
    env.clock.watchSteps?.(() => this.#noteClockStep());
    this.#requests = [createForkRequest([env.random.uint32(), env.random.uint32()], cpuLimitMs)];
    env.streams?.connectInput((text) => this.#writeInput(text));
  }

  /** Runs the guest until all its threads wait, and arms the timer. @throws {ProcessExit} when it has ended. */
  settle(): void {
    if (this.#isSettling || this.#isOver()) return;
    this.#isSettling = true;
    try {
      takeChildTurns(() => this.#runTurns());
    } finally {
      this.#isSettling = false;
    }
    if (!this.#isOver()) this.#armTimer();
  }

  terminate(): boolean {
    this.#isTerminating = true;
    this.#requests.push({ type: "signal", a: this.#options.stopSignal });
    this.settle();
    return true;
  }

  onProcessEnd(): void {
    const { box } = this.#options;
    const wasRunning = this.#phase === "running";
    this.#phase = "ended";
    this.#options.volumes.onProcessEnd();
    this.#isKilled = true;
    if (wasRunning && box.isAlive) onRealMachine(() => box.exchange([{ type: "exit" }], () => undefined));
  }

  /** The page cache outlives the guest, so this also comes after its end. */
  #switchOff(): void {
    const { box } = this.#options;
    this.onProcessEnd();
    const request: Request = { type: "power-off", x: BigInt(this.#readClock()) * 1_000n };
    if (box.isAlive) onRealMachine(() => box.exchange([request], () => undefined));
  }

  /** Input that comes before the boot waits for the first turn. */
  #writeInput(text: string): void {
    const bytes = Buffer.from(text).toString("latin1");
    for (let at = 0; at < bytes.length; at += CHUNK)
      this.#requests.push({ type: "receive", id: INPUT_CONNECTION, bytes: bytes.slice(at, at + CHUNK) });
    if (this.#phase !== "new") this.settle();
  }

  /** A wait until a time of the wall clock may be over now, which only a turn can show. */
  #noteClockStep(): void {
    this.#hasClockStepped = true;
    if (!this.#awaitsWallClock || this.#isOver()) return;
    this.#deadlineUs = this.#armedForUs = 0;
    this.#timer.arm(0);
  }

  #isOver(): boolean {
    return this.#phase === "ended";
  }

  /** The guest's monotonic clock, µs. */
  #readClock(): number {
    const { clock } = this.#env;
    return BOOT_US + Math.floor(clock.monotonicMicros?.() ?? clock.monotonic() * 1_000);
  }

  #runTurns(): void {
    const cpuLimitMs = this.#cpuAtRestMs + this.#options.cpuLimitMs;
    while (!this.#isOver() && (this.#requests.length > 0 || this.#deadlineUs <= this.#readClock())) {
      if (this.#cpuMs > cpuLimitMs) return this.#abortEndless(0);
      const replies = this.#runTurn();
      this.#disk.endTurn();
      for (const reply of replies) if (!this.#isKilled) this.#handle(reply);
      this.#network.endTurn();
    }
  }

  #runTurn(): Reply[] {
    const { box, title } = this.#options;
    const { clock, id } = this.#env;
    const nowUs = this.#readClock();
    const wallUs = Math.floor(clock.wallMicros?.() ?? clock.wall() * 1_000);
    const requests = this.#requests;
    const a = Number(this.#hasClockStepped);
    this.#hasClockStepped = false;
    requests.push({ type: "run", a, x: BigInt(nowUs) * 1_000n, y: BigInt(wallUs - nowUs) * 1_000n });
    this.#requests = [];
    this.#phase = "running";
    const replies: Reply[] = [];
    onRealMachine(() => {
      box.exchange(requests, (reply) => {
        // The kernel must see that time at once, or it takes a long turn for a hang.
        if (reply.type === "busy") this.#charge(Number(reply.x) / 1e6);
        else replies.push(reply);
        if (reply.type === "logs" && LOG_LEVEL !== "") this.#show(reply.bytes);
      });
      const last = replies.at(-1);
      if (last?.type !== "waits") this.#phase = "ended";
      if (box.isAlive && (last?.type === "waits" || ((last?.a ?? 0) & SIGNAL_BITS) === 0)) return;
      throw new Error(
        `A real process of ${title} on "${id}" was killed, which no fault asked for. Check the machine's memory, and run again.`,
      );
    });
    return replies;
  }

  /** Prints whole lines on the real terminal, each with the node's name. */
  #show(bytes: string): void {
    const lines = (this.#partialLines.shown + bytes).split("\n");
    this.#partialLines.shown = lines.pop() ?? "";
    for (const line of lines) printLog(this.#env.id, `${line}\n`);
  }

  #handle(reply: Reply): void {
    const { type, id, a, bytes } = reply;
    const excess = type === "logs" && id !== 0 ? this.#outputMeter.add(bytes, this.#readClock()) : undefined;
    if (excess !== undefined) return this.#abort(excess, "CHILD_WITHOUT_END");
    if (this.access.take(reply)) return;
    switch (type) {
      case "waits":
        this.#deadlineUs = toMicros(reply.x);
        this.#awaitsWallClock = id === 1;
        this.#takeFacts(bytes);
        if (a === 0) this.#cpuAtRestMs = this.#cpuMs;
        return;
      case "ends":
        this.#endingSignal = a;
        return this.#takeFacts(bytes);
      case "exited":
        return this.#exit(a >> 8);
      case "logs":
        return id === ASSERTION_STREAM ? this.#assert(a, bytes) : this.#print(STREAMS[id], bytes);
      case "writes":
        return this.#showChange(FILE_STEPS[a], decodeLog(bytes));
      case "uses-volume":
        return this.#useVolume(reply);
      case "owns":
        return this.#options.volumes.noteOwner(reply);
      case "syncs":
        return this.#sync(id, bytes);
      case "lacks":
        return this.#abortForLack(reply);
      case "declines":
        return this.#noteRefusal(reply);
      case "crashed":
        return this.#abort(`has crashed the simulator's kernel: ${bytes}.`);
      case "refused":
        return this.#failSetUp(onRealMachine(() => describeRefusedStart(a)));
      case "endless":
        return this.#abortEndless(a);
      default:
        return this.#network.handle(reply);
    }
  }

  #takeFacts(bytes: string): void {
    this.#charge(readTurnCpuMs(bytes));
    if (!this.#options.hashesCalls) return;
    const hash = readCallHash(bytes);
    if (hash !== this.#callHash) this.#env.observer.point("server.calls", { hash });
    this.#callHash = hash;
  }

  #charge(cpuMs: number): void {
    chargeCpu(Math.max(0, cpuMs - this.#cpuMs));
    this.#cpuMs = cpuMs;
  }

  #print(stream: (typeof STREAMS)[number], bytes: string): void {
    if (stream === undefined) return;
    const lines = bytes.split("\n");
    lines[0] = this.#partialLines[stream] + (lines[0] as string);
    this.#partialLines[stream] = (lines.at(-1) as string).length > PARTIAL_LINE_MAX ? "" : (lines.pop() as string);
    for (const raw of lines) {
      const line = decodeLog(raw.endsWith("\r") ? raw.slice(0, -1) : raw);
      if (stream === "stdout" && this.#env.streams !== undefined) {
        this.#env.streams.takeLine(line);
        continue;
      }
      const text = line.includes("\u001b") ? stripVTControlCharacters(line) : line;
      this.#lastWords.noteLine(text, this.#readClock());
      this.#env.observer.point(stream, { text: truncate(text, LINE_MAX) });
      this.#options.onLine?.(stream, line, this.#env);
    }
  }

  #assert(opened: number, bytes: string): void {
    const problem = this.#assertions.write(opened, bytes);
    if (problem !== undefined) this.#failSetUp(problem);
  }

  /** Of the writes to a file, only the first is a step. */
  #showChange(call: (typeof FILE_STEPS)[number] | undefined, path: string): void {
    if (!isState(path) || (call === "write" && this.#writtenPaths.has(path))) return;
    if (call === "write") this.#writtenPaths.add(path);
    this.#options.realFiles.showWrite(nameOnDisk(path), call);
  }

  #useVolume(reply: Reply): void {
    const problem = this.#options.volumes.use(reply);
    if (problem !== undefined) this.#abort(problem);
  }

  #sync(thread: number, path: string): void {
    const end = (isOk: boolean): void => {
      this.#requests.push({ type: "synced", id: thread, a: isOk ? 0 : EIO });
      this.settle();
    };
    this.#disk.sync(end, nameOnDisk(decodeLog(path)));
  }

  #exit(code: number): void {
    for (const stream of ["stdout", "stderr"] as const)
      if (this.#partialLines[stream] !== "") this.#print(stream, "\n");
    this.#options.volumes.onProcessEnd();
    if (code === 0 && !this.#isTerminating) this.#options.volumes.handOver();
    // A program without a handler obeys a stop by dying of its signal.
    if (code === 0 || (this.#isTerminating && this.#endingSignal === this.#options.stopSignal))
      throw new ProcessExit(0);
    const { loaderFailure } = this.#lastWords;
    if (loaderFailure !== undefined) return this.#failSetUp(describeLoaderFailure(loaderFailure));
    const missed = this.#lastWords.findMissedCall(this.#readClock());
    if (missed !== undefined)
      return this.#abort(`has ended for lack of the system call ${missed}, which the simulator does not offer.`);
    // `no-failed-exit` decides whether a fault of the disk explains this exit.
    throw new ProcessExit(code);
  }

  #noteRefusal({ a, id, bytes }: Reply): void {
    const call = describeCall(a, bytes);
    if (id === ENOSYS) this.#lastWords.noteAbsentCall(call);
    this.#env.observer.point("syscall.refused", { call });
  }

  #abortForLack({ id: errno, a, bytes }: Reply): void {
    if (errno !== 0) failForShortage(errno, decodeLog(bytes));
    const option = nameSocketOption(bytes);
    const advice =
      option === undefined ? "" : ` If the program works without it, set config: { ignoreSocketOptions: [${option}] }.`;
    this.#abort(`needs the system call ${describeCall(a, bytes)}, which the simulator lacks.${advice}`);
  }

  #abortEndless(limit: number): void {
    this.#abort(describeExcess(limit, this.#options.cpuLimitMs), "CHILD_WITHOUT_END");
  }

  /** Ends the command with an error of the set-up. */
  #failSetUp(problem: string): void {
    this.onProcessEnd();
    failSetUp(createCommandError(`${this.#options.title} on "${this.#env.id}" ${problem}`));
  }

  /** Ends the run as not decided, and the guest without a record. */
  #abort(message: string, code: Parameters<typeof abortRun>[2] = "CHILD_UNSUPPORTED"): void {
    const { id: node } = this.#env;
    const text = `${this.#options.title} on "${node}" ${message}`;
    this.onProcessEnd();
    abortRun(text, { node }, code);
  }

  #armTimer(): void {
    const atUs = this.#deadlineUs;
    if (atUs === this.#armedForUs && this.#timer.isArmed) return;
    this.#armedForUs = atUs;
    if (atUs === Infinity) this.#timer.cancel();
    else this.#timer.arm(Math.min(TIMER_MS_MAX, Math.max(1, Math.ceil((atUs - this.#readClock()) / 1_000))));
  }
}
