import { existsSync, readFileSync, statSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { toolVersion } from "../../lab/run/tool-version.ts";
import { writeWhole } from "../../lab/report/write-whole.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import type { FlagsOf, INIT } from "../flags.ts";
import { pc, stdout } from "../output.ts";
import { writing } from "../reports-folder.ts";
import { bootStack } from "./boot.ts";
import { findStack } from "./find-stack.ts";
import { formatScenarios } from "./format-scenarios.ts";
import { describeNextStep, describeStack, findPreparation, listCommands } from "./next-step.ts";
import { completePackage, newPackage, type TestRunner } from "./package-file.ts";
import { createExamples, createTemplates, type ProjectStyle, type Template } from "./templates.ts";

/** One thing to do with one file, decided before anything is written. */
interface Step {
  readonly path: string;
  /** New content; `undefined` if the file stays unchanged. */
  readonly text?: string;
  /** True if the file already exists. */
  readonly isThere: boolean;
  readonly note: string;
}

interface PackageStep extends Step {
  /** True if `npm test` runs other tests than the generated ones. */
  readonly hasOwnTest: boolean;
  readonly runner: TestRunner;
}

/** Writes what a project needs for its first scenario, and nothing over what is there. */
export async function run({ folder, from, boot, deploy, "dry-run": dryRun }: FlagsOf<typeof INIT>): Promise<number> {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === false) {
    const message = "The path is a file.";
    throw new ScenarioError({ code: "INIT", file: folder, message, expected: "an existing or new folder" });
  }
  const found = findStack(folder, from ?? []);
  const packageFile = packageStep(folder, found.nodes !== undefined);
  const booted = found.nodes !== undefined && boot && !dryRun ? await bootStack(found, folder) : undefined;
  const stack = booted?.stack ?? (found.nodes === undefined ? undefined : found);
  const style = findStyle(folder, packageFile);
  const templates =
    stack === undefined
      ? createExamples(style)
      : createTemplates(formatScenarios(stack, resolve(folder, "scenarios"), deploy), style);
  for (const step of [packageFile, ...templates.map((template) => templateStep(folder, template))]) {
    const isWritten = step.text === undefined || dryRun || (await write(join(folder, step.path), step));
    stdout.write(`${line(isWritten ? step : { path: step.path, isThere: true, note: LEFT_ALONE }, dryRun)}\n`);
  }
  if (stack !== undefined) stdout.write(`\n${describeStack(stack, resolve(folder))}`);
  for (const gap of [...(stack ?? found).gaps, ...(booted?.gaps ?? [])]) stdout.write(`${pc.yellow("!")} ${gap}\n`);
  if (dryRun) stdout.write("\nNothing was written.\n");
  else if (stack === undefined) stdout.write(describeExamples(folder, packageFile));
  else stdout.write(describeNextStep({ folder, scenario: templates[0]?.path ?? "", stack, booted }));
  return 0;
}

function findStyle(folder: string, { runner, hasOwnTest }: PackageStep): ProjectStyle {
  const { install, build } = findPreparation(folder);
  return {
    runner,
    hasTsconfig: existsSync(join(folder, "tsconfig.json")),
    preparation: [
      install === "npm install" ? `${install} --no-audit --no-fund` : `corepack enable && ${install}`,
      build ?? [],
    ].flat(),
    hasOnlyOurTests: !hasOwnTest,
  };
}

const LEFT_ALONE = "exists and is unchanged";

function packageStep(folder: string, hasService: boolean): PackageStep {
  const path = "package.json";
  const file = join(folder, path);
  if (!existsSync(file))
    return {
      path,
      text: newPackage(folder, toolVersion(), hasService),
      isThere: false,
      note: "",
      hasOwnTest: false,
      runner: "vitest",
    };
  const { text, added, kept, runner } = completePackage(readFileSync(file, "utf8"), file, toolVersion());
  const stays = kept.length === 0 ? "" : `; ${kept.join(" and ")} ${kept.length === 1 ? "stays" : "stay"} as it was`;
  const hasOwnTest = kept.includes('script "test"');
  if (text === undefined) return { path, isThere: true, note: `lacks nothing${stays}`, hasOwnTest, runner };
  return { path, text, isThere: true, note: `gets ${added.join(", ")}${stays}`, hasOwnTest, runner };
}

function templateStep(folder: string, { path, text, or = [] }: Template): Step {
  const there = [path, ...or].find((one) => existsSync(join(folder, one)));
  if (there === undefined) return { path, text, isThere: false, note: "" };
  const isMissingLine = path === ".gitignore" && !/^\/?reports\/?$/m.test(readFileSync(join(folder, path), "utf8"));
  return { path: there, isThere: true, note: `${LEFT_ALONE}${isMissingLine ? "; consider adding reports/" : ""}` };
}

/** @returns false when the file has come since it was looked for. */
async function write(file: string, { text = "", isThere }: Step): Promise<boolean> {
  return writing(file, async () => {
    await mkdir(dirname(file), { recursive: true });
    if (isThere) {
      await writeWhole(file, text);
      return true;
    }
    try {
      await writeFile(file, text, { flag: "wx" });
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
      throw error;
    }
  });
}

function line({ path, text, isThere, note }: Step, dryRun: boolean): string {
  if (text === undefined) return `${pc.dim("–")} ${path}  ${pc.dim(note)}`;
  const verb = isThere ? note : dryRun ? "would be written" : "written";
  return `${pc.green(dryRun ? "+" : "✓")} ${pc.bold(path)}  ${pc.dim(isThere && dryRun ? verb.replace(/^gets/, "would get") : verb)}`;
}

function describeExamples(folder: string, { runner, hasOwnTest }: PackageStep): string {
  const test = runner === "none" ? [] : [hasOwnTest ? "npx vitest run" : "npm test"];
  return (
    `\nNext:\n${listCommands(folder, [findPreparation(folder).install, ...test, "npx faultline run --open"])}\n` +
    "These scenarios are examples, because no service was found in this folder.\n" +
    "To test a cluster: node_modules/faultline/docs/start/simulate-a-cluster.md\n" +
    "To test your own service: node_modules/faultline/docs/start/test-a-service.md\n"
  );
}
