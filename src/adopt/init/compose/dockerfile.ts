import { join, posix, resolve } from "node:path";
import { DockerfileParser, Env, From, Arg, type Instruction } from "dockerfile-ast";
import { listCopiedPaths, type Copy } from "../commands/shell-context.ts";
import { splitCommands } from "../../../text/shell-words.ts";
import { isFile, readText } from "../files.ts";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import { interpolate } from "../../../lab/scenario/compose/interpolate.ts";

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
  /** The commands of `RUN` in all stages of its Dockerfile. */
  readonly buildCommands?: readonly (readonly string[])[];
  /** The folder that it is built from; absent for a published image. */
  readonly context?: string;
}

interface Build {
  readonly known?: ReadonlyMap<string, ContainerImage> | undefined;
  readonly context: string;
  readonly target?: string | undefined;
  readonly args?: Readonly<Record<string, string | null>> | undefined;
}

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
  return readDockerfile(inline ?? readText(resolve(context, dockerfile)) ?? "", { ...build, context, known });
}

/** The files of this machine that a container has: those of its image, and then its mounts. */
export function listCopies({ volumes = [] }: Service, { copies }: ContainerImage): Copy[] {
  return [...copies, ...volumes.flatMap(({ source, target }) => (source === undefined ? [] : { source, target }))];
}

/** Reads the stage `target`, or the last one, with the stages that it is built on. */
function readDockerfile(text: string, { context, target, args: given = {}, known: bases }: Build): ContainerImage {
  const stages = new Map<string, ContainerImage>();
  const args: Record<string, string> = {};
  let names: string[] = [];
  let count = 0;
  let image: ContainerImage = { base: "", env: {}, ports: [], copies: [], context };
  const empty = image;
  let hasOwnCommand = false;
  const buildCommands: string[][] = [];
  for (const instruction of DockerfileParser.parse(text).getInstructions()) {
    const known = { ...args, ...image.env };
    const expand = (value: string): string => expandLeniently(value, known);
    if (instruction instanceof Arg) {
      const key = instruction.getProperty()?.getName() ?? "";
      args[key] = given[key] ?? instruction.getProperty()?.getValue() ?? args[key] ?? "";
    } else if (instruction instanceof From) {
      const base = expand(
        instruction
          .getArguments()
          .find((word) => !word.getValue().startsWith("--"))
          ?.getValue() ?? "",
      );
      names = [`${count++}`, (instruction.getBuildStage() ?? "").toLowerCase()];
      image = stages.get(base.toLowerCase()) ?? { ...empty, base, ...bases?.get(base), context };
      hasOwnCommand = false;
    } else {
      const keyword = instruction.getKeyword();
      hasOwnCommand ||= keyword === "CMD";
      if (keyword === "RUN") buildCommands.push(...splitCommands(expand(readArguments(instruction))));
      // An entry point resets the command that the stage inherited.
      if (keyword === "ENTRYPOINT" && !hasOwnCommand) image = { ...image, command: undefined };
      if (keyword === "COPY" || keyword === "ADD")
        image = {
          ...image,
          copies: [...image.copies, ...readCopies(expand(instruction.getTextContent()), image, stages)],
        };
      else image = apply(image, instruction, expand);
    }
    for (const name of names) if (name !== "") stages.set(name, image);
  }
  return { ...(target === undefined ? image : (stages.get(target.toLowerCase()) ?? empty)), buildCommands };
}

function readArguments(instruction: Instruction): string {
  return (instruction.getArgumentsContent() ?? "").replace(/\\\s*\n/g, " ").trim();
}

function apply(image: ContainerImage, instruction: Instruction, expand: (value: string) => string): ContainerImage {
  if (instruction instanceof Env) {
    const added = instruction.getProperties().map((one) => [one.getName(), expand(one.getValue() ?? "")] as const);
    return { ...image, env: { ...image.env, ...Object.fromEntries(added) } };
  }
  const content = readArguments(instruction);
  switch (instruction.getKeyword()) {
    case "WORKDIR":
      return { ...image, workdir: posix.resolve(image.workdir ?? "/", expand(content.replaceAll('"', ""))) };
    case "ENTRYPOINT":
      // The shell form ignores the command, which `sh -c` does too.
      return { ...image, entrypoint: parseList(content) ?? ["sh", "-c", content] };
    case "CMD":
      return { ...image, command: parseList(content) ?? ["sh", "-c", content] };
    case "RUN":
      return splitCommands(expand(content)).reduce(
        (last, words) => applyMkdir(applyCopyCommand(last, words), words),
        image,
      );
    case "VOLUME":
      return applyMkdir(image, ["mkdir", ...(parseList(expand(content)) ?? expand(content).split(/\s+/))]);
    case "HEALTHCHECK": {
      const command = /(?:^|\s)CMD\s+(.*)/is.exec(content)?.[1];
      if (command === undefined) return { ...image, healthTest: ["NONE"] };
      const words = parseList(command);
      return { ...image, healthTest: words === undefined ? ["CMD-SHELL", command] : ["CMD", ...words] };
    }
    case "EXPOSE":
      return { ...image, ports: [...image.ports, ...(expand(content).match(/(?<![\d-])\d+/g) ?? []).map(Number)] };
    default:
      return image;
  }
}

function applyMkdir(image: ContainerImage, [program, ...args]: readonly string[]): ContainerImage {
  if (program !== "mkdir") return image;
  const paths = args.filter((word, i) => /^[\w./][\w./-]*$/.test(word) && args[i - 1] !== "-m");
  const folders = paths.map((path) => posix.resolve(image.workdir ?? "/", path));
  return { ...image, folders: [...(image.folders ?? []), ...folders] };
}

/** Follows `cp` and `mv` of one file, by which an image gets a config file from its example. */
function applyCopyCommand(image: ContainerImage, words: readonly string[]): ContainerImage {
  const [program = "", from = "", to, ...more] = words.filter((word) => !word.startsWith("-") && word !== "then");
  if (!/^(cp|mv)$/.test(program) || to === undefined || more.length > 0) return image;
  const { workdir = "/", copies } = image;
  const source = listCopiedPaths(posix.resolve(workdir, from), copies).find(isFile);
  // The usual condition is that the target is missing.
  const isSkipped = words[0] === "then" && listCopiedPaths(posix.resolve(workdir, to), copies).some(isFile);
  if (source === undefined || isSkipped) return image;
  const copy = { source, target: posix.resolve(workdir, to), isIntoFolder: INTO_FOLDER.test(to), isInside: true };
  return { ...image, copies: [...copies, copy] };
}

/** A copy from another stage leads back to the files that this stage got from the project. */
function readCopies(
  line: string,
  { context = "", workdir = "/" }: ContainerImage,
  stages: ReadonlyMap<string, ContainerImage>,
): Copy[] {
  const words = parseList(/\[.*/s.exec(line)?.[0] ?? "") ?? splitCommands(line).flat().slice(1);
  const paths = words.filter((word) => !word.startsWith("--"));
  const written = paths.pop() ?? ".";
  const target = posix.resolve(workdir, written);
  const from = /--from=(\S+)/.exec(line)?.[1]?.toLowerCase();
  const stage = from === undefined ? undefined : stages.get(from);
  const sources = paths.flatMap((path) => {
    const plain = path.replace(/package\*?\.json\*?$/, "package.json");
    return from === undefined ? join(context, plain) : listCopiedPaths(posix.resolve("/", plain), stage?.copies ?? []);
  });
  const isIntoFolder = INTO_FOLDER.test(written) || paths.length > 1;
  // A folder of another stage brings the files that were copied into it there.
  const inner = (stage?.copies ?? []).flatMap((copy) =>
    paths
      .map((path) => posix.relative(posix.resolve("/", path), copy.target))
      .filter((below) => isFile(copy.source) && !below.startsWith("..") && (below !== "" || copy.isIntoFolder === true))
      .map((below) => ({ ...copy, target: posix.join(target, below), isInside: true })),
  );
  return [...sources.reverse().map((source) => ({ source, target, isIntoFolder })), ...inner];
}

function parseList(content: string): string[] | undefined {
  try {
    const words: unknown = JSON.parse(content);
    return Array.isArray(words) ? words.map(String) : undefined;
  } catch {
    return undefined;
  }
}

/** Dockerfiles know more expressions than Compose; those stay as they are. */
function expandLeniently(value: string, known: Readonly<Record<string, string>>): string {
  try {
    return interpolate(
      value,
      (name) => known[name],
      () => undefined,
    );
  } catch {
    return value;
  }
}
