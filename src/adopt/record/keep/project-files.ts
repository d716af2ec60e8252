// The files of a project that a fresh clone has, and those that it lacks.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, resolve } from "node:path";
import { readLayer } from "../../init/environment.ts";
import { readProjectCode } from "../../project-code.ts";
import { isInCode } from "../secrets.ts";
import type { Variables } from "../service.ts";
import { globFiles } from "../../../runner/files/glob-files.ts";

const EXAMPLE = /example|sample|template|dist$|defaults$/;

function askGit(folder: string, args: readonly string[], input = ""): string[] {
  const { status, stdout } = spawnSync("git", args, { cwd: folder, input, encoding: "utf8", maxBuffer: 1 << 28 });
  return status === 0 ? stdout.split("\0").filter(Boolean) : [];
}

/** The files that git ignores among some of the project, outside of its packages. */
export function listIgnored(paths: readonly string[]): string[] {
  const own = paths.filter((path) => !/^\.\.|node_modules/.test(path));
  return askGit(".", ["check-ignore", "-z", "--stdin"], own.join("\0"));
}

/** The files that a service may read with dotenv or the like, from its folder. */
export function listEnvFiles(folder: string): { readonly shared: string[]; readonly local: string[] } {
  const files = globFiles(["{,*/,*/*/}.env{,.*}", "{,*/,*/*/}*.env"], folder);
  const tracked = new Set(askGit(folder, ["ls-files", "-z"]));
  const isShared = (file: string): boolean => tracked.has(file) || EXAMPLE.test(basename(file));
  return { shared: files.filter(isShared), local: files.filter((file) => !isShared(file)) };
}

/** The variables of those local files that belong to a value of NODE_ENV. A longer name wins, as `.env.test` over `.env`. */
export function readLocalVariables(folder: string, mode = "development"): Variables {
  const files = listEnvFiles(folder).local.filter((file) => {
    const named = /test|development|production|staging/.exec(basename(file))?.[0];
    return named === undefined || named === mode;
  });
  const layers = files.sort((a, b) => a.length - b.length).map((file) => readLayer(resolve(folder, file)).exact);
  return Object.assign({}, ...layers) as Variables;
}

/** @returns a test for values that the project already shows to everyone who clones it. */
export function createPublicTest(): (value: string) => boolean {
  const code = readProjectCode();
  const settings = [...listEnvFiles(".").shared, ...globFiles(["package.json", "*compose*.y{,a}ml"])];
  const words = new Set(settings.flatMap((file) => readFileSync(file, "utf8").split(/[\s"'=:@]+/)));
  const values = new Set(listEnvFiles(".").shared.flatMap((file) => Object.values(readLayer(file).exact)));
  return (value) => words.has(value) || values.has(value) || isInCode(value, code) || code.includes(`:${value}@`);
}
