import { posix } from "node:path";
import { DockerfileParser, Env, From, Arg, type Instruction } from "dockerfile-ast";
import { interpolate } from "./variables.ts";

/** The facts of an image that decide how its container starts. */
export interface Image {
  /** The public image at the bottom of its stages. */
  readonly base: string;
  readonly env: Readonly<Record<string, string>>;
  readonly workdir?: string;
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[] | undefined;
  readonly port?: string | undefined;
}

/** Reads the stage `target`, or the last one, with the stages that it is built on. */
export function readDockerfile(
  text: string,
  target: string | undefined,
  buildArgs: Readonly<Record<string, string | null>>,
): Image | undefined {
  const stages = new Map<string, Image>();
  const args: Record<string, string> = {};
  let name = "";
  let image: Image | undefined;
  for (const instruction of DockerfileParser.parse(text).getInstructions()) {
    const known = { ...args, ...image?.env };
    const expand = (value: string): string => expandLeniently(value, known);
    if (instruction instanceof Arg) {
      const key = instruction.getProperty()?.getName() ?? "";
      args[key] = buildArgs[key] ?? instruction.getProperty()?.getValue() ?? args[key] ?? "";
    } else if (instruction instanceof From) {
      const base = expand(instruction.getImage() ?? "");
      name = (instruction.getBuildStage() ?? "").toLowerCase();
      image = stages.get(base.toLowerCase()) ?? { base, env: {} };
    } else if (image !== undefined) image = apply(image, instruction, expand);
    if (image !== undefined) stages.set(name, image);
  }
  return target === undefined ? image : stages.get(target.toLowerCase());
}

function apply(image: Image, instruction: Instruction, expand: (value: string) => string): Image {
  if (instruction instanceof Env) {
    const added = instruction.getProperties().map((one) => [one.getName(), expand(one.getValue() ?? "")] as const);
    return { ...image, env: { ...image.env, ...Object.fromEntries(added) } };
  }
  const content = (instruction.getArgumentsContent() ?? "").replace(/\\\s*\n/g, " ").trim();
  switch (instruction.getKeyword()) {
    case "WORKDIR":
      return { ...image, workdir: posix.resolve(image.workdir ?? "/", expand(content.replaceAll('"', ""))) };
    case "ENTRYPOINT":
      return { ...image, entrypoint: parseCommand(content) };
    case "CMD":
      return { ...image, command: parseCommand(content) };
    case "EXPOSE":
      return { ...image, port: image.port ?? /^\d+/.exec(expand(content))?.[0] };
    default:
      return image;
  }
}

/** A JSON list of words, or a line for the shell. */
function parseCommand(content: string): string[] {
  try {
    const words: unknown = JSON.parse(content);
    if (Array.isArray(words)) return words.map(String);
  } catch {
    // Docker gives everything else to the shell.
  }
  return ["sh", "-c", content];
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
