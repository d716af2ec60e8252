// A shell on a node that runs a Linux program. It is the node's own `sh`, as an exec process.
import { splitWords } from "../../text/shell-words.ts";
import { ExecProcesses } from "../../hosts/command/exec.ts";
import { enterMachine } from "../../sim/process/exec.ts";
import type { Exec } from "../../ports/exec.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration } from "../../text/units.ts";
import { stdout } from "../../output/console/output.ts";
import type { Moment } from "../../runner/steering/moment.ts";
import type { Screen } from "./screen.ts";
import type { Terminal } from "./terminal.ts";

/** Time after a command in which the program can react to it, as Java does to SIGQUIT. */
const REACTION: Micros = 10_000;
/** Limit on a command that no user can interrupt. */
const COMMAND_MAX: Micros = 600_000_000;
const SIGNALS = { HUP: 1, INT: 2, QUIT: 3, ABRT: 6, KILL: 9, USR1: 10, USR2: 12, TERM: 15 } as const;
/** The exit codes of a shell for invalid syntax, for a missing program, and for a process that was killed. */
const EXIT_SYNTAX = 2;
const EXIT_NOT_FOUND = 127;
const EXIT_KILLED = 137;
/** A private character as the prompt of `sh`, which is replaced by ours. */
const OWN_PROMPT = "\ue000";
const VARIABLES = { PS1: OWN_PROMPT, ENV: "", TERM: "dumb" };

export interface ShellParts {
  readonly moment: Moment;
  readonly node: string;
  readonly screen: Screen;
}

/** A process of the shell. It has ended once it has a code, or its node has gone down. */
interface Job {
  process?: Exec;
  code?: number;
  isLost: boolean;
  isReading: boolean;
}

export class CommandShell {
  readonly #moment: Moment;
  readonly #node: string;
  readonly #screen: Screen;
  #hasSh: boolean | undefined;

  constructor({ moment, node, screen }: ShellParts) {
    this.#moment = moment;
    this.#node = node;
    this.#screen = screen;
  }

  /** The reports of all threads of the node, for a core file. */
  async listThreads(): Promise<ReturnType<ExecProcesses["listThreads"]>> {
    let threads: ReturnType<ExecProcesses["listThreads"]> = [];
    if (this.#moment.world.node(this.#node).state === "down") return threads;
    let isListed = false;
    await this.#prepareMachine();
    enterMachine(this.#moment.world, this.#node, (access) => {
      isListed = true;
      this.#moment.wake();
      if (access instanceof ExecProcesses) threads = access.listThreads();
    });
    this.#moment.world.node(this.#node).awaitEnd(() => {
      isListed = true;
      this.#moment.wake();
    });
    await this.#moment.passUntil(() => isListed);
    return threads;
  }

  /** Runs one line without input. @returns its exit code. */
  async runLine(line: string): Promise<number> {
    const words = (await this.#findSh()) ? ["sh", "-c", line] : splitWords(line);
    return words === undefined ? this.#refuseSyntax() : this.#runJob(words, undefined);
  }

  /** Takes lines until the user leaves. @returns the exit code of the shell. */
  async converse(terminal: Terminal): Promise<number> {
    if (!(await this.#findSh())) return this.#converseWithoutSh(terminal);
    for (;;) {
      const { incarnation } = this.#moment.world.node(this.#node);
      // Job control would need a terminal on the node.
      const code = await this.#runJob(terminal.isInteractive ? ["sh", "-i", "+m"] : ["sh"], terminal);
      const node = this.#moment.world.node(this.#node);
      const isLost = code === EXIT_KILLED && (node.state === "down" || node.incarnation !== incarnation);
      if (!isLost) return code;
    }
  }

  async #converseWithoutSh(terminal: Terminal): Promise<number> {
    this.#screen.say(`${this.#node} has no sh. Each line is a program with its arguments, or kill -SIGNAL, or exit.`);
    for (let code = 0; ;) {
      const input = await terminal.read(`${this.#screen.place} $ `);
      if (input.type === "interrupt") stdout.write("\n");
      const words = input.type === "line" ? splitWords(input.text) : [];
      if (input.type === "end" || words?.[0] === "exit") return code;
      if (words === undefined) code = this.#refuseSyntax();
      else if (words.length > 0) code = await this.#runJob(words, terminal);
    }
  }

  #refuseSyntax(): number {
    this.#screen.add("stderr", `Without sh on ${this.#node}, close every quote, and put any of ; & | < > in quotes.\n`);
    return EXIT_SYNTAX;
  }

  /** Many images have nothing but their server and its tools. */
  async #findSh(): Promise<boolean> {
    if (this.#hasSh !== undefined) return this.#hasSh;
    await this.#prepareMachine();
    const job = this.#start(["sh", "-c", ""], { isSilent: true, hasInput: false });
    await this.#moment.passUntil(() => hasEnded(job));
    return (this.#hasSh = job.code !== EXIT_NOT_FOUND);
  }

  /** A process needs a machine that runs. One that is down boots without its program, so that its files stay as they are. */
  async #prepareMachine(): Promise<void> {
    const node = this.#moment.world.node(this.#node);
    this.#screen.flush();
    if (node.resume()) this.#screen.say(`${node.id} was paused, and goes on now.`);
    if (node.state !== "down") return;
    this.#screen.say(`${node.id} is down. Its machine starts without its program.`);
    node.holdsProgram = node.isInRescue = true;
    node.start("restart");
    await this.#moment.pass(0);
  }

  async #runJob(words: readonly string[], terminal: Terminal | undefined): Promise<number> {
    const moment = this.#moment;
    const screen = this.#screen;
    await this.#prepareMachine();
    const job = words[0] === "kill" ? this.#kill(words) : this.#start(words, { hasInput: terminal !== undefined });
    if (terminal?.isInteractive === true) terminal.onInterrupt = () => this.#signal(job, SIGNALS.INT);
    else if (terminal === undefined) this.#limit(job);
    for (let isFirst = true; ; isFirst = false) {
      await moment.passUntil(() => {
        screen.flush();
        return job.isReading || hasEnded(job);
      });
      if (!isFirst || hasEnded(job)) await moment.pass(REACTION, screen.flush);
      if (hasEnded(job) || terminal === undefined) break;
      await this.#feed(job, terminal);
    }
    screen.finish();
    return job.code ?? EXIT_KILLED;
  }

  async #feed(job: Job, terminal: Terminal): Promise<void> {
    const screen = this.#screen;
    let prompt = terminal.isInteractive ? screen.takeUnfinished() : "";
    if (prompt.endsWith(OWN_PROMPT)) {
      if (prompt !== OWN_PROMPT) stdout.write(`${prompt.replaceAll(OWN_PROMPT, "")}\n`);
      prompt = `${screen.place} $ `;
    }
    const input = await terminal.read(prompt);
    job.isReading = false;
    const bytes = input.type === "line" ? Buffer.from(`${input.text}\n`).toString("latin1") : "";
    if (input.type === "interrupt") this.#signal(job, SIGNALS.INT);
    else this.#enter(() => job.process?.write(bytes));
  }

  #start(command: readonly string[], { isSilent = false, hasInput }: { isSilent?: boolean; hasInput: boolean }): Job {
    const { world, wake } = this.#moment;
    const job: Job = { isLost: false, isReading: false };
    const update = (facts: Partial<Job>): void => {
      Object.assign(job, facts);
      wake();
    };
    world.node(this.#node).awaitEnd(() => update({ isLost: true }));
    enterMachine(world, this.#node, (access) => {
      job.process = access.exec({
        command,
        // systemd has this name for the id of a service's process.
        env: { MAINPID: String(access.mainPid), ...VARIABLES },
        isLiteral: true,
        onOutput: isSilent ? () => undefined : this.#screen.add,
        onExit: (code) => update({ code }),
        ...(hasInput && { onRead: () => update({ isReading: true }) }),
      });
    });
    return job;
  }

  /** Stands in for the `kill` of a shell, and always means the node's program. */
  #kill([, option = ""]: readonly string[]): Job {
    const name = option.replace(/^-(SIG)?/, "");
    const signal = Object.entries(SIGNALS).find(([known, number]) => name === known || name === String(number))?.[1];
    if (signal === undefined) this.#screen.say(`Expected kill with one of -${Object.keys(SIGNALS).join(", -")}.`);
    else enterMachine(this.#moment.world, this.#node, (access) => access.signal(signal));
    return { code: signal === undefined ? 1 : 0, isLost: false, isReading: false };
  }

  #limit(job: Job): void {
    this.#moment.world.at(this.#moment.now + COMMAND_MAX, () => {
      if (hasEnded(job)) return;
      this.#screen.add("stderr", `The command is killed after ${formatDuration(COMMAND_MAX)} of simulated time.\n`);
      this.#signal(job, SIGNALS.KILL);
    });
  }

  #signal(job: Job, signal: number): void {
    this.#enter(() => (job.isLost ? undefined : job.process?.signal(signal)));
  }

  #enter(work: () => void): void {
    enterMachine(this.#moment.world, this.#node, work);
  }
}

function hasEnded({ code, isLost }: Job): boolean {
  return code !== undefined || isLost;
}
