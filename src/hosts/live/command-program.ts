// A node with `command` as a real process. It gets the program, the arguments, the variables and the files of a simulated run.
import type { CommandSpec } from "../../lab/pack/program.ts";
import { lineReader } from "../../sim/node/loader/observe.ts";
import type { VersionedProgram } from "../../sim/process/node-world.ts";
import { Hosts } from "../../sim/tcp/hosts.ts";
import { ProcessExit } from "../../ports/errors.ts";
import type { BootOptions, Exec, ExecRequest, MachineAccess, StartChanges } from "../../ports/exec.ts";
import type { NodeEnv, NodeId, RunningProgram } from "../../ports/node.ts";
import type { CommandConfig } from "../command/config.ts";
import { LastWords } from "../command/last-words.ts";
import { Launch, type Member } from "../command/launch.ts";
import { describeLoaderFailure } from "../command/start-failures.ts";
import { createCommandError } from "../command/view.ts";
import type { Command, LiveProcess } from "./boot.ts";
import type { LiveProgram } from "./live-host.ts";
import type { LiveMachine } from "./machine.ts";
import { OutputRecorder } from "./output.ts";

/** A shell reports the end by a signal as this plus its number. */
export const SIGNAL_EXIT_BASE = 128;

export interface CommandGroup {
  readonly config: CommandConfig;
  readonly spec: CommandSpec;
  readonly ids: readonly NodeId[];
}

/** @throws {ScenarioError} if the command cannot run on this machine. */
export function createLiveCommand(group: CommandGroup): LiveProgram {
  const { config, spec, ids } = group;
  const plain = new Launch(config, spec);
  return {
    describeRoot({ id, peers }, names) {
      // The texts of `files` need no more of a node than its names.
      const member = toMember({ id, peers, machine: { names } } as NodeEnv, ids);
      const launches = [...(spec.variants ?? []).map((variant) => plain.change(variant)), plain];
      return {
        hostname: config.hostname,
        entries: new Map(launches.flatMap((launch) => [...launch.listRootEntries(member, new Map())])),
        mounts: new Map(launches.flatMap((launch) => [...launch.mounts])),
      };
    },
    bind(findMachine) {
      const createVersion = (launch: Launch): Omit<VersionedProgram, "name"> => ({
        withVersion: (version) => ({ name: "command", ambient: "refuse", ...createVersion(launch.change(version)) }),
        start: (env, _config, boot = {}) =>
          new RunningCommand({ env, machine: findMachine(env.id), launch, group, boot }),
      });
      return createVersion(plain);
    },
  };
}

function toMember(env: NodeEnv, group: readonly NodeId[], members?: readonly string[]): Member {
  return { env, address: Hosts.of(env.machine?.names ?? []).addressOf(env.id) as string, group, members };
}

interface RunningCommandOptions {
  readonly env: NodeEnv;
  readonly machine: LiveMachine;
  readonly launch: Launch;
  readonly group: CommandGroup;
  readonly boot: BootOptions;
}

class RunningCommand implements RunningProgram, MachineAccess {
  readonly access: MachineAccess = this;
  readonly isDiskNew: boolean;
  readonly #options: RunningCommandOptions;
  readonly #lastWords = new LastWords();
  /** Absent while an operator holds the program. */
  #main: LiveProcess | undefined;
  #isTerminating = false;
  #hasExited = false;

  constructor(options: RunningCommandOptions) {
    const { env, machine, launch, boot } = (this.#options = options);
    this.isDiskNew = env.incarnation === 1;
    machine.begin(env);
    if (boot.isHeld !== true) this.#start(launch, boot.members);
  }

  get mainPid(): number {
    return this.#main?.pid ?? 0;
  }

  release(changes: StartChanges): void {
    this.#start(this.#options.launch.change(changes), changes.members);
  }

  signal(signal: number): void {
    this.#main?.signal(signal);
  }

  exec(request: ExecRequest): Exec {
    const { env, machine, launch, group, boot } = this.#options;
    const { args, variables } = launch.expand(toMember(env, group.ids, boot.members), request);
    const own = this.#describe(launch, boot.members);
    const names = new Set(variables.map((variable) => variable.split("=", 1)[0]));
    const inherited = own.variables.filter((variable) => !names.has(variable.split("=", 1)[0]));
    const process = machine.boot.spawn(
      { ...own, program: args[0] ?? "", args, variables: [...variables, ...inherited], input: "none" },
      {
        onOutput: (stream, bytes) => machine.enter(env, () => request.onOutput(stream, bytes.toString("latin1"))),
        onExit: (code) => machine.enter(env, () => request.onExit(code)),
      },
    );
    return { signal: (signal) => process.signal(signal, { withChildren: true }), write: () => undefined };
  }

  terminate(): boolean {
    this.#isTerminating = true;
    this.signal(this.#options.launch.stopSignal);
    return this.#main !== undefined;
  }

  onProcessEnd(): void {
    this.#options.machine.end({ isImposed: !this.#hasExited });
  }

  #describe(launch: Launch, members: readonly string[] | undefined): Command {
    const { env, group } = this.#options;
    const input = group.config.openStdin === true ? "open" : "none";
    return { ...launch.describeStart(toMember(env, group.ids, members)), input };
  }

  #start(launch: Launch, members: readonly string[] | undefined): void {
    const { env, machine, group } = this.#options;
    const readStates = group.spec.observe && lineReader(group.spec.observe);
    const output = new OutputRecorder(env, (stream, line) => {
      this.#lastWords.noteLine(line, env.clock.monotonic() * 1_000);
      readStates?.(stream, line, env);
    });
    this.#main = machine.boot.spawn(this.#describe(launch, members), {
      onOutput: (stream, bytes) => machine.enter(env, () => output.add(stream, bytes)),
      onExit: (code) =>
        machine.enter(env, () => {
          output.flush();
          this.#exit(code);
        }),
    });
    machine.watchListening(env);
  }

  #exit(code: number): void {
    const { env, machine, launch } = this.#options;
    const { loaderFailure } = this.#lastWords;
    this.#hasExited = true;
    if (code !== 0 && loaderFailure !== undefined)
      machine.run.fail(createCommandError(`${launch.title} on "${env.id}" ${describeLoaderFailure(loaderFailure)}`));
    // A program without a handler obeys a stop by dying of its signal.
    throw new ProcessExit(this.#isTerminating && code === SIGNAL_EXIT_BASE + launch.stopSignal ? 0 : code);
  }
}
