import { EventEmitter } from "node:events";
import { existsSync } from "node:fs";
import net from "node:net";
import { dirname, posix, resolve, sep } from "node:path";
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream";
import { inspect, isDeepStrictEqual, stripVTControlCharacters } from "node:util";
import { Border } from "../api/border.ts";
import type { NodeProcess } from "../api/node-process.ts";
import { ProcessShims } from "../api/shims.ts";
import { FaultlineError } from "../../../ports/errors.ts";
import type { NodeEnv, RunningProgram } from "../../../ports/node.ts";
import type { VersionedProgram } from "../../process/node-world.ts";
import { outsideNodes as outside, sandbox } from "../patches/sandbox.ts";
import type { FileListener } from "./code-file.ts";
import { findEntryFile, findPackageFolder } from "./entry-file.ts";
import { placeFiles, type GivenFiles } from "./given-files.ts";
import { Network } from "../api/net/network.ts";
import { lineReader, type Observe } from "./observe.ts";
import { watchVariables } from "./variables/watch-variables.ts";
import { Lines } from "./own-process.ts";
import { fillPlaceholders, type EnvValue } from "./environment.ts";
import type { Runtime } from "./runtime.ts";
import { openStandardInput } from "./standard-input.ts";
import { createRuntime } from "./workers/create-runtime.ts";
import { Subprocess } from "./workers/subprocess.ts";
import { USER } from "../api/facts.ts";

export interface ProcessOptions {
  /** Absolute path of the file that a node runs, as `node FILE` would. */
  readonly file: string;
  /** Variables of `process.env`, with the placeholders of {@link fillPlaceholders}. */
  readonly env?: Readonly<Record<string, EnvValue>>;
  /** Variables without placeholders, which `env` overrides. */
  readonly baseEnv?: Readonly<Record<string, string>>;
  /** Ports of `localhost` that lead to other nodes, each as `HOST:PORT`. */
  readonly localhost?: Readonly<Record<string, string>> | undefined;
  readonly files?: GivenFiles | undefined;
  /** The nodes of its group, in order. */
  readonly group?: readonly string[];
  /** Those of them that are members now, if an operator changes that. */
  readonly members?: readonly string[] | undefined;
  /** Arguments after the file in `process.argv`; with the placeholders of `env`. */
  readonly args?: readonly EnvValue[];
  /** The working directory. Default: the folder of the file's package. */
  readonly cwd?: string;
  /** For a file that only exports: starts what it exports. */
  readonly start?: (exports: never, env: NodeEnv) => unknown;
  /** Called for each file that a node loads, at each start. */
  readonly onFile?: FileListener;
  readonly observe?: Observe | undefined;
}

/** A record keeps this many characters of a longer line. */
const LINE_MAX = 2_000;

/** Gives the running node a Node.js process, in which no code has run yet. */
export function createProcess(env: NodeEnv, options: ProcessOptions): { runtime: Runtime; node: NodeProcess } {
  const { file, args = [], onFile = () => undefined } = options;
  sandbox.applyOnce(saveGlobalSettings);
  const shims = findShims(file);
  const node = shims.process;
  const fill = (value: EnvValue): string =>
    fillPlaceholders(value, env, { group: options.group, members: options.members });
  Object.assign(node.variables, { HOME: USER.homedir }, options.baseEnv);
  for (const [key, value] of Object.entries(options.env ?? {})) node.variables[key] = fill(value);
  env.machine?.noteAside?.({ type: "environment", variables: node.variables });
  if (options.localhost !== undefined) Network.of(node).tcp.forwarded = parseForwards(options.localhost);
  node.programFolder = dirname(file);
  node.loop.timersPrecedeIo = true;
  Object.assign(
    node,
    outside(() => placeProject(options)),
  );
  if (options.files !== undefined) placeFiles(node, options.files);
  watchVariables(node, options.observe ?? {});
  const flush = printLines(node, options, env.streams);
  const launch = { file: node.border.toNode(file), args: args.map(fill), onExit: flush, onFile };
  return { runtime: createRuntime(shims, launch), node };
}

function placeProject({ file, cwd }: ProcessOptions): Pick<NodeProcess, "border" | "cwd"> {
  const folder = resolve(cwd ?? findPackageFolder(dirname(file)));
  // A working directory such as / or /srv/data may be meant for the node alone.
  const isReal = dirname(folder) !== folder && existsSync(folder);
  const border = new Border(isReal ? folder : dirname(file));
  if (isReal) return { border, cwd: border.toNode(folder) };
  return {
    border,
    cwd: cwd?.startsWith("/") === true && sep !== "/" ? posix.resolve(cwd) : border.toNodeIfOwn(folder),
  };
}

/** Starts a Node.js file as the process of the running node. */
export function startProcess(env: NodeEnv, options: ProcessOptions): RunningProgram {
  const { start } = options;
  const { runtime, node } = createProcess(env, options);
  const { own } = runtime;
  if (env.streams !== undefined) Object.assign(own.object, { stdin: openStandardInput(node, env.streams) });
  try {
    runtime.run({ start: start && ((exports) => start(exports, env)) });
  } catch (error) {
    if (own.hasEnded || !runtime.caught(error, false)) throw error;
  }
  return {
    stop: () => {
      own.terminate();
    },
    terminate: () => own.terminate(),
    handlesTermination: () => own.object.listenerCount("SIGTERM") > 0,
    evaluate: (source) => runtime.evaluate(source),
    caught: (error, isRejection) => Subprocess.takeError(error, isRejection) || runtime.caught(error, isRejection),
  };
}

function parseForwards(ports: Readonly<Record<string, string>>): Network["tcp"]["forwarded"] {
  return Object.fromEntries(
    Object.entries(ports).map(([from, to]) => {
      const [host = "", port = from] = to.split(":");
      return [from, { host, port: Number(port) }];
    }),
  );
}

function findShims(file: string): ProcessShims {
  const { shims } = sandbox;
  if (shims instanceof ProcessShims) return shims;
  const message = `${file} uses the API of Node.js, which only scenarios simulate. Run it in a scenario.`;
  throw new FaultlineError("HOSTED_PROGRAM", message, { file });
}

/** Records each printed line, without its colours, as an event of the node. @returns a function that flushes the last line. */
function printLines(node: NodeProcess, { observe }: ProcessOptions, streams: NodeEnv["streams"]): () => void {
  const { env } = node;
  const onLine = observe && lineReader(observe);
  const linesOf = (stream: "stdout" | "stderr"): Lines =>
    new Lines((line) => {
      if (stream === "stdout" && streams !== undefined) return streams.takeLine(line);
      const text = line.includes("\u001b") ? stripVTControlCharacters(line) : line;
      env.observer.point(stream, { text: text.length > LINE_MAX ? `${text.slice(0, LINE_MAX)}…` : text });
      onLine?.(stream, line, env);
    });
  const lines = { stdout: linesOf("stdout"), stderr: linesOf("stderr") };
  node.print = (stream, text) => {
    const record = (): void => lines[stream].add(text);
    node.scheduler.inTurn(node.contexts.watcher?.followOutput(text, record) ?? record);
  };
  return () =>
    node.scheduler.inTurn(() => {
      lines.stdout.end();
      lines.stderr.end();
    });
}

export interface HostedProgramOptions extends ProcessOptions {
  readonly name: string;
}

/** Creates a program that runs a Node.js file. Each start of a node loads it again. */
export function hostedProgram(options: HostedProgramOptions): VersionedProgram {
  return {
    name: options.name,
    start: (env, _, boot) => startProcess(env, { ...options, members: boot?.members }),
    withVersion: ({ run, args = [], env = {} }) =>
      hostedProgram({
        ...options,
        ...(run === undefined ? {} : { file: findEntryFile(run) ?? resolve(run) }),
        args: [...(options.args ?? []), ...args],
        env: { ...options.env, ...env },
      }),
  };
}

/**
 * Saves the process-wide settings that programs may change. @returns a function that restores them.
 */
function saveGlobalSettings(): () => void {
  const read = () => ({
    defaultMaxListeners: EventEmitter.defaultMaxListeners,
    options: { ...inspect.defaultOptions },
    bytes: getDefaultHighWaterMark(false),
    objects: getDefaultHighWaterMark(true),
    selectsFamily: net.getDefaultAutoSelectFamily(),
    attemptMs: net.getDefaultAutoSelectFamilyAttemptTimeout(),
  });
  const saved = read();
  sandbox.hasChangedSettings = () => !isDeepStrictEqual(read(), saved);
  return () => {
    const { defaultMaxListeners, options, bytes, objects, selectsFamily, attemptMs } = saved;
    sandbox.hasChangedSettings = undefined;
    setDefaultHighWaterMark(false, bytes);
    setDefaultHighWaterMark(true, objects);
    net.setDefaultAutoSelectFamily(selectsFamily);
    net.setDefaultAutoSelectFamilyAttemptTimeout(attemptMs);
    EventEmitter.defaultMaxListeners = defaultMaxListeners;
    inspect.defaultOptions = options;
  };
}
