import { existsSync, readFileSync, statSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { toolVersion } from "../../lab/run/run-scenario.ts";
import { writeWhole } from "../../lab/report/write-whole.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { shellWord } from "../../trace/replay-line.ts";
import type { FlagsOf, INIT } from "../flags.ts";
import { pc, stdout } from "../output.ts";
import { writing } from "../reports-folder.ts";
import { completePackage, newPackage } from "./package-file.ts";
import { TEMPLATES } from "./templates.ts";

/** One thing to do with one file, decided before anything is written. */
interface Step {
  readonly path: string;
  /** New content; `undefined` if the file stays unchanged. */
  readonly text?: string;
  /** True if the file already exists. */
  readonly isThere: boolean;
  readonly note: string;
  /** True if `npm test` runs other tests than the generated ones. */
  readonly hasOwnTest?: boolean;
}

/** Writes what a project needs for its first scenario, and nothing over what is there. */
export async function run({ folder, "dry-run": dryRun }: FlagsOf<typeof INIT>): Promise<number> {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === false) {
    const message = "The path is a file.";
    throw new ScenarioError({ code: "INIT", file: folder, message, expected: "an existing or new folder" });
  }
  const packageFile = packageStep(folder);
  const steps = [packageFile, ...TEMPLATES.map((template) => templateStep(folder, template))];
  for (const step of steps) {
    const isWritten = step.text === undefined || dryRun || (await write(join(folder, step.path), step));
    stdout.write(`${line(isWritten ? step : { path: step.path, isThere: true, note: LEFT_ALONE }, dryRun)}\n`);
  }
  stdout.write(dryRun ? "\nNothing was written.\n" : next(folder, packageFile.hasOwnTest === true));
  return 0;
}

const LEFT_ALONE = "exists and is unchanged";

function packageStep(folder: string): Step {
  const path = "package.json";
  const file = join(folder, path);
  if (!existsSync(file)) return { path, text: newPackage(folder, toolVersion()), isThere: false, note: "" };
  const { text, added, kept } = completePackage(readFileSync(file, "utf8"), file, toolVersion());
  const stays = kept.length === 0 ? "" : `; ${kept.join(" and ")} ${kept.length === 1 ? "stays" : "stay"} as it was`;
  const hasOwnTest = kept.includes('script "test"');
  if (text === undefined) return { path, isThere: true, note: `lacks nothing${stays}`, hasOwnTest };
  return { path, text, isThere: true, note: `gets ${added.join(", ")}${stays}`, hasOwnTest };
}

function templateStep(folder: string, { path, text, or = [] }: (typeof TEMPLATES)[number]): Step {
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

function next(folder: string, hasOwnTest: boolean): string {
  const enter = folder === "." ? [] : [`cd ${shellWord(folder)}`];
  const commands = [...enter, "npm install", hasOwnTest ? "npx vitest run" : "npm test", "npx faultline run --open"];
  return [
    `\nNext:\n${commands.map((command) => `  ${command}\n`).join("")}`,
    "\nTo run your own service on simulated nodes, unchanged: npx faultline run ./server.js\n",
    "Next steps: node_modules/faultline/docs/your-service.md\n",
  ].join("");
}
