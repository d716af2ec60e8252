import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { javascriptOf } from "../contract/javascript.ts";
import { compileSystem } from "../contract/live-process.ts";

const FOLDER = "examples/components";

/** A program of examples/components, and the output that its last lines state. */
export interface ComponentExample {
  readonly file: string;
  readonly text: string;
  readonly printed: string;
}

/** The examples; each ends with its output as comments. */
export function componentExamples(): ComponentExample[] {
  return readdirSync(FOLDER).map((file) => exampleOf(join(FOLDER, file)));
}

export function exampleOf(path: string): ComponentExample {
  const text = readFileSync(path, "utf8");
  const [, output = ""] = text.split("\n// Output:\n");
  return { file: basename(path), text, printed: output.replaceAll(/^\/\/ /gm, "") };
}

/** A folder in which the package, made of the sources of now, is installed with the peers that the examples name. */
export function exampleFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "faultline-components-"));
  const modules = join(folder, "node_modules");
  const installed = join(modules, "faultline");
  mkdirSync(installed, { recursive: true });
  for (const name of ["ioredis", "zod"]) symlinkSync(resolve("node_modules", name), join(modules, name));
  compileSystem(installed);
  const { name, exports } = JSON.parse(readFileSync("package.json", "utf8")) as Record<string, unknown>;
  const doors = JSON.stringify({ name, type: "module", exports }).replaceAll('"./dist/', '"./src/');
  writeFileSync(join(installed, "package.json"), doors);
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }\n');
  mkdirSync(join(folder, "data"));
  return folder;
}

/** Runs an example as a program of its own. */
export function runExample(
  folder: string,
  { file, text }: ComponentExample,
): { stdout: string; stderr: string; status: number | null } {
  const program = join(folder, file.replace(/\.ts$/, ".mjs"));
  writeFileSync(program, javascriptOf(file, text));
  return spawnSync(process.execPath, [program], {
    cwd: folder,
    encoding: "utf8",
    timeout: 180_000,
    env: { PATH: process.env["PATH"] ?? "", NO_COLOR: "1" },
  });
}
