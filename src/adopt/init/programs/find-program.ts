// Finds the counterpart on this machine of a program that a container starts.
import { basename, join, posix } from "node:path";
import { findInstalled } from "../../../hosts/command/installed.ts";
import { locateProgram, type ShellContext } from "../commands/shell-context.ts";
import type { BuildCommand } from "../compose/build-commands.ts";
import type { ContainerImage } from "../compose/dockerfile.ts";
import { formatPath, isFile, isFolder } from "../files.ts";
import { OPEN_PROGRAM, type Obstacle } from "../stack-draft.ts";
import type { ContainerFiles } from "./container-files.ts";
import type { ContainerCommand, ProgramStep } from "./steps.ts";
import {
  findBinary,
  findCompilation,
  findGoBuild,
  findOtherBuild,
  GO_OPTION_WITH_VALUE,
  isLinuxProgram,
  listPythonInstall,
  type CodeFolder,
} from "./toolchains.ts";

export interface ProgramPlace {
  readonly files: ContainerFiles;
  readonly context: ShellContext;
  /** The folder that the image is built from. */
  readonly code: CodeFolder;
  /** The folder of the project's virtual environment of Python. */
  readonly environment: string | undefined;
}

/** The programs that a container runs. */
export interface ContainerStart extends ProgramPlace, ContainerCommand {
  readonly image: ContainerImage;
}

export interface FoundProgram {
  /** The words of the step on a command node. */
  readonly words: readonly string[];
  /** The program, if it is a compiled file of the project. It may not exist yet. */
  readonly binary?: string;
  /** The archive that it runs, if a build writes that into the project. */
  readonly archive?: string | undefined;
  /** The command that compiles what it runs, and the one of the Dockerfile that this repeats. */
  readonly build?: string | undefined;
  readonly repeats?: BuildCommand | undefined;
  readonly missing?: Obstacle | undefined;
}

/** Programs that no build of the project writes. */
const RUNTIME = /^(python[\d.]*|ruby|bundle|php(-fpm)?|java|dotnet|perl|bun|deno|elixir|mix|(ba)?sh|supervisord|air)$/;

export function findProgram(step: ProgramStep, place: ProgramPlace): FoundProgram {
  const { files, context, code, environment } = place;
  const [first = "", ...written] = step.words;
  if (first === OPEN_PROGRAM) return { words: [first] };
  const name = posix.basename(first);
  const args = written.map((word) => files.translate(word));
  const copied = locateProgram(first, { ...context, workdir: step.workdir });
  const isOnPath = !first.includes("/") || /\/s?bin\/[^/]+$/.test(first);
  if (isOnPath && environment !== undefined && isFile(join(environment, "bin", name)))
    return { words: [name, ...args] };

  const go = RUNTIME.test(name) ? undefined : findGoBuild(code, name);
  const unbuilt = files.findUnbuilt(posix.resolve(step.workdir, first));
  const names = [name, ...(unbuilt === undefined ? [] : [basename(unbuilt)])];
  const own = copied !== undefined && isLinuxProgram(copied) ? copied : findBinary(code.folder, names);
  const installed = isOnPath ? findInstalledName(name) : undefined;
  if (own === undefined && installed !== undefined) return findArchive([installed, ...args], step, place);

  const binary = own ?? findBinary(code.folder, go?.names ?? []);
  const file = binary ?? findOutputPath(code.folder, name);
  const build = RUNTIME.test(name) ? undefined : findCompilation(code, file, go);
  const repeats = build === undefined ? undefined : (go?.command ?? findOtherBuild(code));
  const words = [formatProgram(file, files.findFolder(step.workdir)), ...args];
  if (binary !== undefined) return { words, binary, build, repeats };

  const install = isOnPath && !RUNTIME.test(name) ? listPythonInstall(code, environment) : [];
  if (install.length > 0 && go === undefined)
    return {
      words: [name, ...args],
      missing: { kind: "install", text: `${name} is not installed.`, commands: install },
    };
  if (build !== undefined) {
    const text = `The program ${name} is not built for Linux.`;
    return { words, binary: file, build, repeats, missing: { kind: "build", text, commands: [build] } };
  }
  const advice = isOnPath
    ? `install ${name}, or name its folder in FAULTLINE_COMMANDS`
    : `build it for Linux as ${formatPath(code.project, file)}`;
  const missing = { kind: "source", text: `The program ${name} is not on this machine.`, advice } as const;
  return { words: isOnPath ? [name, ...args] : words, missing };
}

/** Many machines have only `python3`, and another minor version than an image. */
function findInstalledName(name: string): string | undefined {
  const names = /^python(3[\d.]*)?$/.test(name) ? ["python3", name] : [name];
  return names.find((one) => findInstalled(one) !== undefined);
}

/** `java -jar` and the like need a file that a build writes. */
function findArchive(
  words: readonly string[],
  step: ProgramStep,
  { files, code, context }: ProgramPlace,
): FoundProgram {
  const archive = step.words.find((word) => /\.(jar|war)$/.test(word));
  if (archive === undefined) return { words };
  const unbuilt = files.findUnbuilt(posix.resolve(step.workdir, archive));
  const build = findCompilation(code, unbuilt ?? archive);
  const repeats = findOtherBuild(code);
  if (unbuilt === undefined)
    return { words, build, repeats, archive: locateProgram(archive, { ...context, workdir: step.workdir }) };
  const text = `${formatPath(code.project, unbuilt)} does not exist.`;
  return {
    words,
    build,
    repeats,
    missing:
      build === undefined ? { kind: "source", text, advice: "build it" } : { kind: "build", text, commands: [build] },
  };
}

/** `go run` would compile the program at each start of each run. So a container that runs nothing else gets the compiled program. */
export function withoutGoRun(start: ContainerStart): ContainerStart {
  const { steps, code, context, dropped } = start;
  const [step] = steps;
  if (step === undefined || steps.length > 1 || !step.words.join(" ").startsWith("go run ")) return start;
  const { words, workdir } = step;
  const source = words.findIndex(
    (word, i) => i > 1 && !word.startsWith("-") && !GO_OPTION_WITH_VALUE.test(words[i - 1] ?? ""),
  );
  const end = words.findIndex((word, i) => i > source && !word.endsWith(".go"));
  const name = basename(join(code.folder, words[source] ?? "."), ".go");
  const first = { ...step, words: [`./${name}`, ...(end < 0 ? [] : words.slice(end))] };
  const build = {
    words: end < 0 ? words : words.slice(0, end),
    workdir,
    env: start.image.env,
    copies: context.copies ?? [],
    line: 0,
  };
  return {
    ...start,
    first,
    steps: [first],
    texts: [],
    dropped: [...dropped, "go run"],
    code: { ...code, buildCommands: [build] },
  };
}

/** A package of Go often has the name of its program. */
function findOutputPath(folder: string, name: string): string {
  return isFolder(join(folder, name)) ? join(folder, "bin", name) : join(folder, name);
}

function formatProgram(file: string, cwd: string): string {
  return formatPath(cwd, file).replace(/^(?!\.\.\/)/, "./");
}
