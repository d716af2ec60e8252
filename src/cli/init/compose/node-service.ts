import { existsSync, readFileSync } from "node:fs";
import { join, posix, relative, resolve } from "node:path";
import { decodeText } from "../../../lab/scenario/decode-text.ts";
import { readEnvFile } from "../../../lab/scenario/env-file.ts";
import { findEntryFile } from "../../../sim/node/loader/entry-file.ts";
import { findPortInCode } from "../project.ts";
import { splitCommands } from "../shell-words.ts";
import type { NodeDraft } from "../stack-draft.ts";
import { findStart, mergeVariables, type Place } from "../start-file.ts";
import type { Service } from "./compose-file.ts";
import { readDockerfile, type Image } from "./dockerfile.ts";
import { hasRedisPassword, PLACEHOLDER, redact } from "./variables.ts";

/** The process of a service, as far as it could be found. */
export interface NodeService {
  readonly process?: Pick<NodeDraft, "run" | "args" | "cwd" | "env" | "envFile">;
  readonly port?: number | undefined;
  readonly gaps: readonly string[];
}

/** Variables of a container that mean nothing to a simulated machine. */
const OF_CONTAINER = /^(PATH|PNPM_HOME|NPM_CONFIG_\w+)$/i;

/** The image of a service: its Dockerfile's stage, or only a name. */
export function readImage({ build, image, folder }: Service): Image & { readonly context?: string } {
  if (build === undefined) return { base: image ?? "", env: {} };
  const options = typeof build === "string" ? { context: build } : build;
  const context = resolve(folder, options.context ?? ".");
  const path = resolve(context, options.dockerfile ?? "Dockerfile");
  const text = options.dockerfile_inline ?? (existsSync(path) ? decodeText(readFileSync(path), path, "CONFIG") : "");
  return {
    base: "",
    env: {},
    ...readDockerfile(text.replaceAll("\r\n", "\n"), options.target, options.args ?? {}),
    context,
  };
}

/** Finds the start file and the environment of a service that runs a project's code. */
export function readNodeService(service: Service, image: ReturnType<typeof readImage>, dotEnv: string): NodeService {
  const place = findPlace(service, image);
  if (place === undefined) return { gaps: ["left out, because it has no build and no mounted folder with its code."] };
  const toWords = (given: string | string[] | null | undefined): readonly string[] | undefined =>
    typeof given === "string"
      ? splitCommands(given).flatMap((words, i) => (i === 0 ? words : ["&&", ...words]))
      : (given ?? undefined);
  const entrypoint = toWords(service.entrypoint);
  const command = toWords(service.command) ?? (entrypoint === undefined ? image.command : undefined) ?? [];
  const words = [...(entrypoint ?? image.entrypoint ?? []), ...command];
  const start = words.includes("&&")
    ? findStart(["sh", "-c", words.join(" ")], place)
    : findStart(words.length === 0 ? ["npm", "start"] : words, place);
  if (start === undefined) {
    const shown =
      words.length === 0
        ? "npm start"
        : words
            .slice(0, 3)
            .map((word) => redact("", word))
            .join(" ");
    return { gaps: [`left out, because "${shown}" leads to no Node.js file; add a node with run: FILE.`] };
  }
  const gaps = start.skipped.map((skipped) => `${skipped} does not run before it.`);
  if (findEntryFile(start.file) === undefined)
    gaps.push(`${relative(service.folder, start.file)} does not exist; build the project first.`);

  const envFile = [...start.envFiles, ...(service.passedOn.length === 0 ? [] : [dotEnv])];
  for (const entry of [service.env_file ?? []].flat()) {
    const { path, required } = typeof entry === "string" ? { path: entry, required: undefined } : entry;
    if (existsSync(resolve(service.folder, path))) envFile.push(resolve(service.folder, path));
    else if (required !== "false") gaps.push(`the env_file ${path} does not exist.`);
  }
  const files = envFile.filter((path, i) => envFile.lastIndexOf(path) === i && existsSync(path));
  const inFiles = Object.fromEntries(files.flatMap((path) => Object.entries(readEnvFile(path))));
  const { env, replaced } = createEnvironment(service, { image: image.env, start: start.env, inFiles });
  if (replaced.length > 0)
    gaps.push(`the secret in ${replaced.join(", ")} is not copied; put it into an envFile if the value matters.`);
  const expanding = Object.keys(inFiles).filter((key) => !(key in env) && /\$\{\w/.test(inFiles[key] ?? ""));
  if (expanding.length > 0) gaps.push(`variables inside ${expanding.join(", ")} of its env_file are not expanded.`);

  const known = { ...inFiles, ...env };
  const args = start.args.map((arg, i) => {
    const expanded = arg.replace(/\$\{?([A-Za-z_]\w*)\}?/g, (whole, key: string) => env[key] ?? whole);
    const flag = start.args[i - 1];
    return redact(flag?.startsWith("-") === true && !flag.includes("=") ? flag.replaceAll("-", "_") : "", expanded);
  });
  const port = findPort(service, known["PORT"]) ?? (image.port === undefined ? undefined : Number(image.port));
  const isServer =
    service.ports !== undefined || service.expose !== undefined || findPortInCode(start.file) !== undefined;
  return {
    process: { run: start.file, args, cwd: start.cwd, env, envFile: files },
    port: isServer ? (port ?? findPortInCode(start.file)) : undefined,
    gaps,
  };
}

/** The folder on this machine that is the container's working directory. */
function findPlace(
  { volumes, working_dir: own, folder }: Service,
  { context, workdir: built }: ReturnType<typeof readImage>,
): Place | undefined {
  const workdir = own ?? built;
  for (const volume of volumes ?? []) {
    const [source = "", target = ""] = typeof volume === "string" ? volume.split(":") : [volume.source, volume.target];
    const inside = workdir === undefined || !posix.isAbsolute(target) ? ".." : posix.relative(target, workdir);
    if (source.startsWith(".") && !inside.startsWith("..")) return { folder: resolve(folder, source, inside), workdir };
  }
  if (context === undefined) return undefined;
  // A service of a monorepo works in a folder below the copied one.
  const parts = (workdir ?? "").split("/").slice(2);
  const below = parts
    .map((_, i) => join(context, ...parts.slice(i)))
    .find((path) => existsSync(join(path, "package.json")));
  return { folder: below ?? context, workdir };
}

interface Sources {
  readonly image: Readonly<Record<string, string>>;
  readonly inFiles: Readonly<Record<string, string>>;
  readonly start: Readonly<Record<string, string>>;
}

/** The values for `env`, in Compose's order of precedence. Those that the files supply are left to them. */
function createEnvironment(
  { environment, passedOn }: Service,
  { image, inFiles, start }: Sources,
): { env: Record<string, string>; replaced: string[] } {
  const fromImage = Object.entries(image).filter(([key]) => !(key in inFiles) && !OF_CONTAINER.test(key));
  const own = Object.entries(environment ?? {}).flatMap(([key, value]) => {
    const isInFile = passedOn.includes(key) && (value === null || redact(key, inFiles[key] ?? "") === value);
    return value === null || isInFile ? [] : [[key, value] as const];
  });
  const all = Object.entries(mergeVariables(Object.fromEntries([...fromImage, ...own]), start));
  // The simulated Redis has the placeholder as its password.
  const passwords = Object.entries(inFiles).filter(([key, value]) => hasRedisPassword(key, value));
  const entries = [...passwords, ...all];
  const env = Object.fromEntries(entries.map(([key, value]) => [key, redact(key, value)]));
  return {
    env,
    replaced: all.filter(([key, value]) => env[key] !== value || value.includes(PLACEHOLDER)).map(([key]) => key),
  };
}

/** The port inside the container. `PORT` wins, because the first published one may be a debugger's. */
function findPort({ ports, expose = [] }: Service, variable: string | undefined): number | undefined {
  const targets = [...(ports ?? []), ...expose].map((port) =>
    typeof port === "string" ? port.split(":").at(-1) : port.target,
  );
  const numbers = [variable, ...targets].map((port) => Number.parseInt(port ?? "", 10));
  return numbers.find((port) => port > 0 && port !== 9229);
}
