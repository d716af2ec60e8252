// Reads the image that a Dockerfile would build, without building it.
import { basename, join, posix, resolve } from "node:path";
import { listCopiedPaths, type Copy } from "../commands/shell-context.ts";
import { isFile, readText } from "../files.ts";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import { listBuildCommands, type BuildCommand } from "./build-commands.ts";
import { listInstructions, parseList, type Instruction } from "./dockerfile-instructions.ts";
import { expandText, expandWord, splitRawWords, type Variables } from "./dockerfile-words.ts";

/** An instruction of which the other facts of an image say nothing. */
export interface UnreadInstruction {
  readonly line: number;
  readonly words: readonly string[];
}

/** The facts of an image that decide how its container starts. */
export interface ContainerImage {
  /** The public image at the bottom of its stages, with its tag. */
  readonly base: string;
  readonly env: Readonly<Record<string, string>>;
  readonly workdir?: string;
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[] | undefined;
  readonly ports: readonly number[];
  readonly copies: readonly Copy[];
  /** As in a Compose file, with `CMD`, `CMD-SHELL` or `NONE` first. */
  readonly healthTest?: readonly string[];
  /** The folders of its `VOLUME` and `RUN mkdir`. */
  readonly folders?: readonly string[];
  readonly stopSignal?: string;
  /** The files that here-documents create, by their paths. */
  readonly texts?: Readonly<Record<string, string>>;
  /** The commands of `RUN` in its own stage and in those that it needs, apart from the ones that `folders` and `copies` stand for. */
  readonly buildCommands?: readonly BuildCommand[];
  readonly unread?: readonly UnreadInstruction[];
  /** The public images of the stages that it copies from. */
  readonly builders?: readonly string[];
  /** The name of its Dockerfile, and the path of the file that keeps parts of the context out of it. */
  readonly dockerfile?: string;
  readonly ignoreFile?: string | undefined;
  /** The folder that it is built from; absent for a published image. */
  readonly context?: string;
}

interface Build {
  readonly known?: ReadonlyMap<string, ContainerImage> | undefined;
  readonly context: string;
  readonly target?: string | undefined;
  readonly args?: Readonly<Record<string, string | null>> | undefined;
}

/** An image while it is built. A stage that is built on it inherits all of this. */
interface Stage extends ContainerImage {
  readonly args: Variables;
  readonly shell: readonly string[];
  /** False while its command is the inherited one. */
  readonly hasOwnCommand: boolean;
}

/** What an instruction can see beside its own stage. */
interface Scope {
  /** By their numbers and names. */
  readonly stages: ReadonlyMap<string, Stage>;
  /** The arguments before the first `FROM`, which a stage sees only if it declares them again. */
  readonly globals: Variables;
  readonly given: NonNullable<Build["args"]>;
}

/** BuildKit defines these for the only platform on which commands run. */
const PLATFORM_ARGS = {
  TARGETPLATFORM: "linux/amd64",
  TARGETOS: "linux",
  TARGETARCH: "amd64",
  BUILDPLATFORM: "linux/amd64",
  BUILDOS: "linux",
  BUILDARCH: "amd64",
};
const REMOTE_SOURCE = /^(https?:\/\/|git@)/;
const INTO_FOLDER = /(^|\/)\.?$/;

/**
 * The image of a service: its Dockerfile's stage, or only a name.
 *
 * @param known  The images that a `FROM` may name, as far as their content is known.
 */
export function readImage(
  { build, image = "", folder }: Pick<Service, "build" | "image" | "folder">,
  known?: Build["known"],
): ContainerImage {
  if (build === undefined) return { base: image, env: {}, ports: [], copies: [] };
  const { context = folder, dockerfile = "Dockerfile", dockerfile_inline: inline } = build;
  const path = resolve(context, dockerfile);
  return {
    ...readDockerfile(inline ?? readText(path) ?? "", { ...build, context, known }),
    dockerfile: inline === undefined ? basename(path) : "dockerfile_inline",
    ignoreFile: [`${path}.dockerignore`, resolve(context, ".dockerignore")].find(isFile),
  };
}

/** The files of this machine that a container has: those of its image, and then its mounts. */
export function listCopies({ volumes = [] }: Service, { copies }: ContainerImage): Copy[] {
  return [
    ...copies,
    ...volumes.flatMap(({ source, target }) => (source === undefined ? [] : { source, target, isMount: true })),
  ];
}

/** Reads the stage `target`, or the last one, with the stages that it is built on. */
function readDockerfile(text: string, { context, target, args: given = {}, known }: Build): ContainerImage {
  const stages = new Map<string, Stage>();
  const empty: Stage = {
    base: "",
    env: {},
    ports: [],
    copies: [],
    context,
    args: {},
    shell: ["/bin/sh", "-c"],
    hasOwnCommand: false,
  };
  let globals: Variables = PLATFORM_ARGS;
  let names: string[] = [];
  let count = 0;
  let stage = empty;
  for (const instruction of listInstructions(text)) {
    if (instruction.keyword === "FROM") {
      const [written = "", , name] = splitRawWords(instruction.text);
      const base = expandWord(written, globals);
      names = [`${count++}`, ...(name === undefined ? [] : [name.toLowerCase()])];
      const parent = stages.get(base.toLowerCase()) ?? {
        ...empty,
        base,
        ...known?.get(base),
        context,
        buildCommands: [],
        unread: [],
      };
      stage = { ...parent, hasOwnCommand: false };
    } else if (count === 0) globals = { ...globals, ...readArgs(instruction, globals, { stages, globals, given }) };
    else stage = apply(stage, instruction, { stages, globals, given });
    for (const name of names) stages.set(name, stage);
  }
  return target === undefined ? stage : (stages.get(target.toLowerCase()) ?? empty);
}

function apply(stage: Stage, instruction: Instruction, scope: Scope): Stage {
  const { keyword, text, list, line } = instruction;
  const { workdir = "/" } = stage;
  const variables = { ...stage.args, ...stage.env };
  const expand = (word: string): string => expandWord(word, variables);
  switch (keyword) {
    case "ARG":
      return { ...stage, args: { ...stage.args, ...readArgs(instruction, variables, scope) } };
    case "ENV":
      return { ...stage, env: { ...stage.env, ...readEnv(text, variables) } };
    case "WORKDIR":
      return { ...stage, workdir: posix.resolve(workdir, expand(text)) };
    case "SHELL":
      return { ...stage, shell: list ?? stage.shell };
    case "ENTRYPOINT":
      // An entry point resets the command that the stage inherited. The shell form ignores the command, which `sh -c` does too.
      return {
        ...stage,
        entrypoint: list ?? [...stage.shell, text],
        command: stage.hasOwnCommand ? stage.command : undefined,
      };
    case "CMD":
      return { ...stage, command: list ?? [...stage.shell, text], hasOwnCommand: true };
    case "STOPSIGNAL":
      return { ...stage, stopSignal: expand(text) };
    case "RUN":
      return listBuildCommands(instruction, { workdir, env: variables, copies: stage.copies }).reduce(applyRun, stage);
    case "COPY":
    case "ADD":
      return applyCopy(stage, instruction, scope);
    case "VOLUME":
      return withFolders(stage, (list ?? splitRawWords(text)).map(expand), workdir);
    case "HEALTHCHECK":
      return { ...stage, healthTest: readHealthTest(text) };
    case "EXPOSE":
      return { ...stage, ports: [...stage.ports, ...(expand(text).match(/(?<![\d-])\d+/g) ?? []).map(Number)] };
    // No program can see these.
    case "LABEL":
    case "MAINTAINER":
      return stage;
    default:
      return withUnread(stage, { line, words: [keyword, ...splitRawWords(text).map(expand)] });
  }
}

function withUnread(stage: Stage, instruction: UnreadInstruction): Stage {
  return { ...stage, unread: [...(stage.unread ?? []), instruction] };
}

/** A value of the build wins over the default. Without either, a global argument keeps its value. */
function readArgs({ text }: Instruction, variables: Variables, { globals, given }: Scope): Variables {
  const entries = splitRawWords(text).flatMap((word) => {
    const [key = "", written] = word.split(/=(.*)/s);
    const value = given[key] ?? (written === undefined ? globals[key] : expandWord(written, variables));
    return value === undefined ? [] : [[key, value] as const];
  });
  return Object.fromEntries(entries);
}

/** All values see the variables from before the instruction. In the old form, `ENV KEY VALUE`, the value is the rest of the line. */
function readEnv(text: string, variables: Variables): Variables {
  const words = splitRawWords(text);
  const pairs = words[0]?.includes("=") === true ? words.map((word) => word.split(/=(.*)/s)) : [text.split(/\s+(.*)/s)];
  return Object.fromEntries(
    pairs.map(([key = "", value = ""]) => [expandWord(key, variables), expandWord(value, variables)]),
  );
}

function readHealthTest(text: string): string[] {
  const command = /^CMD\s+(.*)/is.exec(text)?.[1];
  if (command === undefined) return ["NONE"];
  const words = parseList(command);
  return words === undefined ? ["CMD-SHELL", command] : ["CMD", ...words];
}

function applyRun(stage: Stage, command: BuildCommand): Stage {
  const [program, ...args] = command.words;
  if (program === "mkdir")
    return withFolders(
      stage,
      args.filter((_, i) => args[i - 1] !== "-m"),
      command.workdir,
    );
  return followCopyCommand(stage, command) ?? { ...stage, buildCommands: [...(stage.buildCommands ?? []), command] };
}

function withFolders(stage: Stage, words: readonly string[], workdir: string): Stage {
  const folders = words.filter((word) => /^[\w./][\w./-]*$/.test(word)).map((path) => posix.resolve(workdir, path));
  return { ...stage, folders: [...(stage.folders ?? []), ...folders] };
}

/** Follows `cp` and `mv` of one file, by which an image gets a config file from its example. `undefined` for any other command. */
function followCopyCommand(stage: Stage, { words, workdir, isConditional }: BuildCommand): Stage | undefined {
  const [program = "", from = "", to, ...more] = words.filter((word) => !word.startsWith("-"));
  if (!/^(cp|mv)$/.test(program) || to === undefined || more.length > 0) return undefined;
  const { copies } = stage;
  const source = listCopiedPaths(posix.resolve(workdir, from), copies).find(isFile);
  if (source === undefined) return undefined;
  // The usual condition is that the target is missing.
  if (isConditional === true && listCopiedPaths(posix.resolve(workdir, to), copies).some(isFile)) return stage;
  const copy = { source, target: posix.resolve(workdir, to), isIntoFolder: INTO_FOLDER.test(to), isInside: true };
  return { ...stage, copies: [...copies, copy] };
}

function applyCopy(stage: Stage, { keyword, text, list, flags, documents, line }: Instruction, scope: Scope): Stage {
  const variables = { ...stage.args, ...stage.env };
  const words = (list ?? splitRawWords(text)).filter((word) => !word.startsWith("<<"));
  const paths = words.map((word) => expandWord(word, variables));
  const written = paths.pop() ?? ".";
  const target = posix.resolve(stage.workdir ?? "/", written);
  const isIntoFolder = INTO_FOLDER.test(written) || paths.length + documents.length > 1;
  const from = flags["from"] === undefined ? undefined : expandWord(flags["from"], { ...scope.globals, ...variables });
  const other = from === undefined ? undefined : scope.stages.get(from.toLowerCase());
  if (from !== undefined && other === undefined) return withUnread(stage, { line, words: [keyword, "from", from] });
  if (paths.some((path) => REMOTE_SOURCE.test(path)))
    return withUnread(stage, { line, words: [keyword, "from", "a URL"] });

  const texts = documents.map(
    ({ name, text: body, isLiteral }) =>
      [isIntoFolder ? posix.join(target, name) : target, isLiteral ? body : expandText(body, variables)] as const,
  );
  const copies = readCopies({ paths, target, isIntoFolder }, stage.context ?? "", other);
  const copied = {
    ...stage,
    copies: [...stage.copies, ...copies],
    texts: { ...stage.texts, ...Object.fromEntries(texts) },
  };
  if (other === undefined) return copied;
  const unite = <T>(first: readonly T[] = [], second: readonly T[] = []): T[] => [...new Set([...first, ...second])];
  return {
    ...copied,
    buildCommands: unite(other.buildCommands, stage.buildCommands),
    unread: unite(
      other.unread?.filter(({ words: [own] }) => own !== "USER"),
      stage.unread,
    ),
    builders: unite([other.base, ...(other.builders ?? [])], stage.builders),
  };
}

/** A copy from another stage leads back to the files that this stage got from the project. */
function readCopies(
  {
    paths,
    target,
    isIntoFolder,
  }: { readonly paths: readonly string[]; readonly target: string; readonly isIntoFolder: boolean },
  context: string,
  stage: Stage | undefined,
): Copy[] {
  const sources = paths.flatMap((path) => {
    const plain = path.replace(/package\*?\.json\*?$/, "package.json");
    return stage === undefined ? join(context, plain) : listCopiedPaths(posix.resolve("/", plain), stage.copies);
  });
  // A folder of another stage brings the files that were copied into it there.
  const inner = (stage?.copies ?? []).flatMap((copy) =>
    paths
      .map((path) => posix.relative(posix.resolve("/", path), copy.target))
      .filter((below) => isFile(copy.source) && !below.startsWith("..") && (below !== "" || copy.isIntoFolder === true))
      .map((below) => ({ ...copy, target: posix.join(target, below), isInside: true })),
  );
  return [...sources.reverse().map((source) => ({ source, target, isIntoFolder })), ...inner];
}
