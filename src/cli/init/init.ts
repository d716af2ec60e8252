import { existsSync, readFileSync, statSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { toolVersion } from "../../lab/run/tool-version.ts";
import { writeWhole } from "../../lab/report/write-whole.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { shellWord } from "../../trace/replay-line.ts";
import type { FlagsOf, INIT } from "../flags.ts";
import { pc, stdout } from "../output.ts";
import { writing } from "../reports-folder.ts";
import { COMPOSE_NAMES } from "./compose/compose-file.ts";
import { draftFromCompose } from "./compose/from-compose.ts";
import { withLocalPostgres } from "./local-postgres.ts";
import { completePackage, newPackage } from "./package-file.ts";
import { draftFromPackage } from "./project.ts";
import { formatScenarios, type StackDraft } from "./stack-draft.ts";
import { createTemplates, TEMPLATES, type Template } from "./templates.ts";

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
export async function run({ folder, from, "dry-run": dryRun }: FlagsOf<typeof INIT>): Promise<number> {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === false) {
    const message = "The path is a file.";
    throw new ScenarioError({ code: "INIT", file: folder, message, expected: "an existing or new folder" });
  }
  const stack = findStack(folder, from);
  const scenarios = stack === undefined ? undefined : formatScenarios(stack, resolve(folder, "scenarios"));
  const templates = scenarios === undefined ? TEMPLATES : createTemplates(scenarios);
  const packageFile = packageStep(folder, stack !== undefined);
  const steps = [packageFile, ...templates.map((template) => templateStep(folder, template))];
  for (const step of steps) {
    const isWritten = step.text === undefined || dryRun || (await write(join(folder, step.path), step));
    stdout.write(`${line(isWritten ? step : { path: step.path, isThere: true, note: LEFT_ALONE }, dryRun)}\n`);
  }
  const compose = from === undefined ? COMPOSE_NAMES.find((name) => existsSync(join(folder, name))) : undefined;
  if (compose !== undefined)
    stdout.write(
      `${pc.yellow("!")} ${compose} is not read. For its services, use init --from ${compose} in place of these scenarios.\n`,
    );
  for (const gap of stack?.gaps ?? []) stdout.write(`${pc.yellow("!")} ${gap}\n`);
  stdout.write(
    dryRun
      ? "\nNothing was written.\n"
      : next(folder, packageFile.hasOwnTest === true, scenarios && templates[0]?.path),
  );
  return 0;
}

/** The services of the given Compose file, else the one that package.json starts. */
function findStack(folder: string, from: string | undefined): StackDraft | undefined {
  const project = resolve(folder);
  const stack = from === undefined ? undefined : draftFromCompose(from, project);
  if (stack?.nodes.some(({ run: file }) => file !== undefined) === true) return stack;
  // Many Compose files hold only the databases, and the service runs beside them.
  const own = draftFromPackage(project);
  const server = stack?.nodes.find(({ program }) => program === "postgres");
  if (own !== undefined)
    return withLocalPostgres({ ...own, gaps: [...(stack?.gaps ?? []), ...own.gaps] }, project, server);
  if (from === undefined || stack === undefined) return undefined;
  const message = ["No service runs a Node.js file.", ...stack.gaps].join("\n  ");
  throw new ScenarioError({
    code: "COMPOSE",
    file: from,
    message,
    expected: "a service that is built from Node.js code, or a start script in package.json",
  });
}

const LEFT_ALONE = "exists and is unchanged";

function packageStep(folder: string, hasService: boolean): Step {
  const path = "package.json";
  const file = join(folder, path);
  if (!existsSync(file)) return { path, text: newPackage(folder, toolVersion(), hasService), isThere: false, note: "" };
  const { text, added, kept } = completePackage(readFileSync(file, "utf8"), file, toolVersion());
  const stays = kept.length === 0 ? "" : `; ${kept.join(" and ")} ${kept.length === 1 ? "stays" : "stay"} as it was`;
  const hasOwnTest = kept.includes('script "test"');
  if (text === undefined) return { path, isThere: true, note: `lacks nothing${stays}`, hasOwnTest };
  return { path, text, isThere: true, note: `gets ${added.join(", ")}${stays}`, hasOwnTest };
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

/** @param scenario  Path of the first scenario about the project's own service, if it has one. */
function next(folder: string, hasOwnTest: boolean, scenario: string | undefined): string {
  const enter = folder === "." ? [] : [`cd ${shellWord(folder)}`];
  const list = (...commands: string[]): string => commands.map((command) => `  ${command}\n`).join("");
  const test = hasOwnTest ? "npx vitest run" : "npm test";
  if (scenario === undefined)
    return (
      `\nNext:\n${list(...enter, "npm install", test, "npx faultline run --open")}\n` +
      "These scenarios are examples, because no service was found in this folder.\n" +
      "To test a cluster: node_modules/faultline/docs/start/simulate-a-cluster.md\n" +
      "To test your own service: node_modules/faultline/docs/start/test-a-service.md\n"
    );
  return (
    `\nNext, see whether your service starts in the simulator:\n${list(...enter, "npm install", `npx faultline run ${scenario}`)}\n` +
    `Add your own requests and a check to ${scenario}, and search for faults that break it:\n${list(`npx faultline explore ${scenario}`)}\n` +
    `${test} runs the scenarios as tests. Tutorial: node_modules/faultline/docs/start/test-a-service.md\n`
  );
}
