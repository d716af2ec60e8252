// `faultline shell`: replays a run to a moment, and opens a shell on one of its nodes.
import "../catalog/all-packs.ts";
import { writeCoreFile } from "../hosts/command/core-file.ts";
import { nearest } from "../text/nearest.ts";
import type { Micros } from "../trace/record.ts";
import { shellWord } from "../results/replay-line.ts";
import { chooseShellNode, findFailure } from "../results/shell-line.ts";
import { computeDigest } from "../trace/trace.ts";
import { formatSeconds, parseDuration } from "../text/units.ts";
import { plural } from "../text/words.ts";
import { settingsFor } from "./config/settings.ts";
import type { FlagsOf, SHELL } from "./flags.ts";
import { pc, stderr } from "../output/console/output.ts";
import { writing } from "../output/reports-folder.ts";
import { CommandShell } from "./shell/command-shell.ts";
import type { Moment } from "../runner/steering/moment.ts";
import { visitMoment } from "./shell/visit-moment.ts";
import { NodeRepl } from "./shell/node-repl.ts";
import { Screen } from "./shell/screen.ts";
import { Terminal } from "./shell/terminal.ts";
import { loadStoredRun, type StoredRun } from "./stored-run.ts";
import { UsageError } from "./usage.ts";
import { examine } from "../examine/examine.ts";

const EXIT_NOT_DECIDED = 3;
const EXIT_NOT_DETERMINISTIC = 4;

interface Wishes {
  readonly node: string;
  readonly isCommand: boolean;
  readonly lines: readonly string[];
  readonly core: string | undefined;
}

/** @returns the exit code of the shell, or the first of its commands that is not 0. */
export async function run(flags: FlagsOf<typeof SHELL>): Promise<number> {
  const { at = [], command: lines = [], core } = flags;
  const given = at.map(parseMoment);
  if (given.length > 1 && (lines.length === 0 || core !== undefined))
    throw new UsageError("--at was given several times; expected one moment for a terminal or for --core, or else -c.");
  await settingsFor({ config: flags.config });
  const named = await loadStoredRun(flags.path, flags.seed);
  checkNode(named, flags.on);
  // Only a run shows where a scenario fails.
  const needsRun = named.result === undefined && given.length === 0;
  const stored = needsRun
    ? { ...named, ...(await examine({ scenario: named.loaded, seed: named.seed, keepTrace: true })) }
    : named;
  const node = flags.on ?? (stored.result && chooseShellNode(stored.result)) ?? listNodes(stored)[0] ?? "";
  const isCommand = stored.loaded.scenario.nodeList.members.some(({ id, group }) => id === node && group.command);
  if (core !== undefined && !isCommand)
    throw new UsageError(`--core needs a node with command or image, and ${node} runs a Node.js file.`);
  let exitCode = 0;
  for (const time of given.length > 0 ? given : [findDefaultMoment(stored)]) {
    const code = await visit(stored, time, { node, isCommand, lines, core });
    exitCode ||= code;
  }
  return exitCode;
}

function parseMoment(text: string): Micros {
  const time = parseDuration(text);
  if (time !== undefined && time >= 0) return time;
  throw new UsageError(
    `Invalid --at ${JSON.stringify(text)}; expected a time of the run with its unit, such as 10.4s.`,
  );
}

function findDefaultMoment({ result }: StoredRun): Micros {
  const time = result && findFailure(result)?.time;
  if (time !== undefined) return time;
  throw new UsageError(
    `The run violates no rule; expected --at with a time up to ${formatSeconds(result?.endTime ?? 0)}.`,
  );
}

/** The nodes that run a Linux program or a Node.js file. */
function listNodes({ loaded: { scenario } }: StoredRun): string[] {
  return scenario.nodeList.members.flatMap(({ id, group: { command, run: file, program } }) =>
    (command ?? file) !== undefined || "file" in (scenario.catalog.code.program.get(program) ?? {}) ? id : [],
  );
}

function checkNode(stored: StoredRun, node: string | undefined): void {
  const able = listNodes(stored);
  if (able.length === 0)
    throw new UsageError("No node of this run has a shell; expected one with command, image or run.");
  if (node === undefined || able.includes(node)) return;
  const isBuiltIn = stored.loaded.scenario.nodeList.memberIds.includes(node);
  const near = isBuiltIn ? undefined : nearest(node, able);
  const hint = isBuiltIn ? " It runs a program that has no shell." : near === undefined ? "" : ` Did you mean ${near}?`;
  throw new UsageError(`Invalid --on ${JSON.stringify(node)}; expected one of ${able.join(", ")}.${hint}`);
}

async function visit(stored: StoredRun, time: Micros, wishes: Wishes): Promise<number> {
  const refuseLate = (end: Micros): never => {
    throw new UsageError(
      `The run ends at ${formatSeconds(end)}, before ${formatSeconds(time)}; expected an earlier --at.`,
    );
  };
  if (time > (stored.result?.endTime ?? Infinity)) refuseLate(stored.result?.endTime ?? 0);
  const { code, isReached, result } = await visitMoment({ ...stored, time }, (moment) =>
    isSameRun(stored, moment, wishes.node) ? work(moment, wishes) : Promise.resolve(EXIT_NOT_DETERMINISTIC),
  );
  if (code !== undefined) return code;
  if (!isReached && result.error === undefined) refuseLate(result.endTime);
  const reason = result.error?.message ?? "Every process waits for ever.";
  stderr.write(`${pc.yellow("?")} The simulation has ended. ${reason}\n`);
  return EXIT_NOT_DECIDED;
}

/** Compares the replay with the records of the run, where those are at hand, and prints the outcome. */
function isSameRun({ trace, result }: StoredRun, { world, now }: Moment, node: string): boolean {
  const { count } = world.trace;
  const digest = world.trace.digest();
  const expected = trace && computeDigest(trace, Math.min(count, trace.count));
  if (expected !== undefined && expected !== digest) {
    const version = result === undefined ? "" : ` Version ${result.tool.version} wrote it.`;
    stderr.write(
      `${pc.red("✗")} The replay differs from the stored run before ${formatSeconds(now)}.${version} faultline replay shows where.\n`,
    );
    return false;
  }
  const same = expected === undefined ? "" : ", the same as in the run";
  stderr.write(
    `${pc.bold(`${node} at ${formatSeconds(now)}`)}  ${pc.dim(`${plural(count, "record")}, digest ${digest}${same}`)}\n`,
  );
  return true;
}

async function work(moment: Moment, { node, isCommand, lines, core }: Wishes): Promise<number> {
  const parts = { moment, node, screen: new Screen(moment, node) };
  const shell = isCommand ? new CommandShell(parts) : new NodeRepl(parts);
  let exitCode = core !== undefined && shell instanceof CommandShell ? await dumpCore(shell, core, node) : 0;
  for (const line of lines) {
    const code = await shell.runLine(line);
    exitCode ||= code;
  }
  if (lines.length > 0 || core !== undefined) return exitCode;
  const terminal = new Terminal();
  const hint = isCommand ? "$MAINPID is the program." : "require() and import() return the program's own modules.";
  if (terminal.isInteractive)
    parts.screen.say(`Simulated time passes only while a command runs. ${hint} Ctrl-D leaves.`);
  try {
    return await shell.converse(terminal);
  } finally {
    terminal.close();
  }
}

async function dumpCore(shell: CommandShell, path: string, node: string): Promise<number> {
  const threads = await shell.listThreads();
  const core = await writing(path, () => Promise.resolve(writeCoreFile(path, threads)));
  if (core === undefined)
    throw new UsageError(`No program runs on ${node} at that moment; expected another --at or --on.`);
  const root = core.root === undefined ? "" : ` -iex ${shellWord(`set sysroot ${core.root}`)}`;
  stderr.write(`  wrote ${path}, with ${plural(core.threads, "thread")} of process ${core.process}\n`);
  stderr.write(`  debug gdb${root} ${shellWord(core.program)} ${shellWord(path)}\n`);
  return 0;
}
