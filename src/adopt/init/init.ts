import { existsSync, readFileSync, statSync } from "node:fs";
import { chmod, mkdir, realpath, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { writeWhole } from "../../report/write-whole.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { shellWord } from "../../results/replay-line.ts";
import type { Colors, Terminal } from "../terminal.ts";
import { bootStack } from "./boot.ts";
import { createClient } from "./client-template.ts";
import { listStopGaps } from "./compose/lifecycle.ts";
import { isUneditedDraft, markAsDraft } from "./draft-mark.ts";
import { formatPath, listAncestors, listDependencies, readCode } from "./files.ts";
import { findStack } from "./find-stack.ts";
import { formatScenarios } from "./format-scenarios.ts";
import { describeNextStep, describeStack, listCommands } from "./next-step.ts";
import { findOwnSource, formatOwnAddition, formatOwnInstall } from "./own-source.ts";
import { completePackage, newPackage, type TestRunner } from "./package-file.ts";
import { findManager, findPreparation, listForeignInstalls, listPreparation } from "./preparation.ts";
import { hasServerPackage } from "./project.ts";
import { findRepositoryPlace } from "./repository-place.ts";
import type { NodeDraft } from "./stack-draft.ts";
import { createExamples, createTemplates, type ProjectStyle, type FileTemplate } from "./templates.ts";
import { planWorkflowSetup } from "./workflow-setup.ts";
import { LAUNCHERS } from "./workflow-template.ts";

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
  /** True if it does not list Faultline, whose address is not known. */
  readonly lacksFaultline: boolean;
}

export interface InitOptions {
  readonly folder: string;
  /** Empty for the file that Compose would find. */
  readonly composeFiles: readonly string[];
  /** Start the stack once in the simulator. */
  readonly boots: boolean;
  /** Also write a scenario for a rolling deployment. */
  readonly hasDeployment: boolean;
  readonly isDryRun: boolean;
}

/** Writes the files that a project needs for its first scenario, and replaces none but its own drafts. */
export async function initProject(options: InitOptions, terminal: Terminal): Promise<void> {
  const { folder, composeFiles, boots, hasDeployment, isDryRun } = options;
  const { colors } = terminal;
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === false) {
    const message = "The path is a file.";
    throw new ScenarioError({ code: "INIT", file: folder, message, expected: "an existing or new folder" });
  }
  const found = findStack(folder, composeFiles);
  if (found.nodes === undefined && hasServerPackage(folder)) {
    terminal.print(describeMissingStart(found.gaps));
    return;
  }
  const lacksPackage = found.nodes !== undefined && !existsSync(join(folder, "package.json"));
  const packageFile = lacksPackage ? undefined : packageStep(folder);
  const booted = found.nodes !== undefined && boots && !isDryRun ? await bootStack(found, folder, terminal) : undefined;
  const started = booted?.stack ?? (found.nodes === undefined ? undefined : found);
  const stack = started && { ...started, gaps: [...started.gaps, ...listStopGaps(started.nodes)] };
  const { style, gaps: workflowGaps } = findStyle(folder, packageFile, stack?.nodes ?? []);
  const launcher = LAUNCHERS[style.manager];
  const scenarios = stack && formatScenarios(stack, resolve(folder, "scenarios"), hasDeployment);
  if (["install", "build", "source", "open"].includes(booted?.obstacle?.kind ?? ""))
    for (const [name, text] of scenarios ?? []) scenarios?.set(name, markAsDraft(text));
  const templates = scenarios === undefined ? createExamples(style) : createTemplates(scenarios, style);
  const steps = [...templates, ...(stack === undefined ? [] : createClient(stack))].map((template) =>
    templateStep(folder, template, lacksPackage),
  );
  // A project in another language gets no workflow that could only fail. A scenario that stays may have been repaired by hand.
  const isForeign = stack?.nodes.some(({ foreign }) => foreign !== undefined) === true;
  const isPostponed = lacksPackage && isForeign && booted?.obstacle !== undefined && steps[0]?.text !== undefined;
  const due = steps.filter(({ path }) => !isPostponed || path.startsWith("scenarios/"));
  for (const step of [packageFile ?? [], due].flat()) {
    const file = join(folder, step.path);
    const needsWrite = step.text !== undefined && !isDryRun;
    const hasAppeared = needsWrite && !(await terminal.writing(file, () => write(file, step)));
    const shown = hasAppeared ? { path: step.path, isThere: true, note: LEFT_ALONE } : step;
    terminal.print(`${formatStep(shown, isDryRun, colors)}\n`);
  }
  if (stack !== undefined) terminal.print(`\n${describeStack(stack, resolve(folder), colors)}`);
  for (const gap of [...(stack ?? found).gaps, ...(booted?.gaps ?? []), ...workflowGaps])
    terminal.print(`${colors.yellow("!")} ${gap}\n`);
  if (isDryRun) terminal.print("\nNothing was written.\n");
  else if (stack === undefined) terminal.print(describeExamples(folder, packageFile as PackageStep));
  else {
    const summary = {
      folder,
      scenario: templates[0]?.path ?? "",
      stack,
      booted,
      launcher,
      again: formatCommand(options, launcher),
    };
    terminal.print(describeNextStep(summary, colors));
    if (booted?.obstacle !== undefined) terminal.print(describeFailure(isPostponed, colors));
    else if (lacksPackage) terminal.print(describeOwnInstall(folder));
  }
}

function formatCommand({ folder, composeFiles, hasDeployment }: InitOptions, launcher: string): string {
  const from = composeFiles.map((path) => ` --from ${shellWord(formatPath(resolve(folder), resolve(path)))}`);
  return `${launcher} init${from.join("")}${hasDeployment ? " --deploy" : ""}`;
}

/** @param packageFile  `undefined` for a project that has no package.json, and gets none. */
function findStyle(
  folder: string,
  packageFile: PackageStep | undefined,
  nodes: readonly NodeDraft[],
): { style: ProjectStyle; gaps: readonly string[] } {
  const { runner = "none", hasOwnTest = true } = packageFile ?? {};
  const { installs, builds } = listPreparation(folder, nodes);
  const place = findRepositoryPlace(folder);
  const manager = packageFile === undefined ? "npm" : findManager(folder);
  const setup = planWorkflowSetup(folder, nodes, place);
  const source = findOwnSource(folder);
  const ownInstall =
    source === undefined ? { fillIn: `install Faultline with ${formatOwnInstall()}` } : formatOwnInstall(source);
  const corepack = "npm install --global --force corepack && corepack enable";
  const style = {
    runner,
    manager,
    hasTsconfig: existsSync(join(folder, "tsconfig.json")),
    lacksPackage: packageFile === undefined,
    preparation: [
      ...setup.steps,
      ...(packageFile === undefined ? [ownInstall] : []),
      ...(packageFile?.lacksFaultline === true
        ? [{ fillIn: `add Faultline to package.json with ${formatOwnAddition(manager)}` }]
        : []),
      ...installs.map((install) =>
        install.startsWith("npm ") ? `${install} --no-audit --no-fund` : `${corepack} && ${install}`,
      ),
      ...listForeignInstalls(nodes),
      ...builds,
    ],
    build: builds.join(" && "),
    hasOnlyOurTests: !hasOwnTest,
    place,
  };
  return { style, gaps: setup.gaps };
}

/** True if the project or its workspace depends on Faultline. */
function isListed(folder: string): boolean {
  return listAncestors(resolve(folder)).flatMap(listDependencies).includes("faultline");
}

const LEFT_ALONE = "exists and is unchanged";

function packageStep(folder: string): PackageStep {
  const path = "package.json";
  const file = join(folder, path);
  const source = findOwnSource(folder);
  const lacksFaultline = source === undefined && !isListed(folder);
  if (!existsSync(file))
    return {
      path,
      text: newPackage(folder, source),
      isThere: false,
      note: "",
      hasOwnTest: false,
      runner: "vitest",
      lacksFaultline,
    };
  const { text, added, kept, runner } = completePackage(readFileSync(file, "utf8"), file, source);
  const stays = kept.length === 0 ? "" : `; ${kept.join(" and ")} ${kept.length === 1 ? "stays" : "stay"} as it was`;
  const hasOwnTest = kept.includes('script "test"');
  const facts = { path, isThere: true, hasOwnTest, runner, lacksFaultline };
  const advice = lacksFaultline
    ? `; no registry has Faultline, so add it with ${formatOwnAddition(findManager(folder))}`
    : "";
  if (text === undefined)
    return { ...facts, note: `lacks ${lacksFaultline ? "only Faultline" : "nothing"}${stays}${advice}` };
  return { ...facts, text, note: `gets ${added.join(", ")}${stays}${advice}` };
}

function templateStep(folder: string, { path, text, or = [] }: FileTemplate, lacksPackage: boolean): Step {
  const there = [path, ...or].find((one) => existsSync(join(folder, one)));
  if (there === undefined) return { path, text, isThere: false, note: "" };
  if (isUneditedDraft(readCode(join(folder, there)).replaceAll("\r\n", "\n")))
    return { path, text, isThere: true, note: "gets a new version in place of its draft" };
  const isIgnored = (name: string): boolean => new RegExp(`^/?${name}/?$`, "m").test(readCode(join(folder, path)));
  const wanted = lacksPackage ? ["node_modules", "reports"] : ["reports"];
  const missing = path === ".gitignore" ? wanted.filter((name) => !isIgnored(name)) : [];
  const advice = missing.length > 0 ? `; consider adding ${missing.map((name) => `${name}/`).join(" and ")}` : "";
  return { path: there, isThere: true, note: LEFT_ALONE + advice };
}

/** @returns false when the file has come since it was looked for. */
async function write(file: string, { text = "", isThere }: Step): Promise<boolean> {
  await mkdir(dirname(file), { recursive: true });
  if (isThere) {
    // A link stays a link, and the file keeps its mode.
    const target = await realpath(file);
    const { mode } = statSync(target);
    await writeWhole(target, text);
    await chmod(target, mode);
    return true;
  }
  try {
    await writeFile(file, text, { flag: "wx" });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

function formatStep({ path, text, isThere, note }: Step, isDryRun: boolean, colors: Colors): string {
  if (text === undefined) return `${colors.dim("–")} ${path}  ${colors.dim(note)}`;
  const done = isThere ? note : "written";
  const planned = isThere ? note.replace(/^gets/, "would get") : "would be written";
  return `${colors.green(isDryRun ? "+" : "✓")} ${colors.bold(path)}  ${colors.dim(isDryRun ? planned : done)}`;
}

/** The exit code is 0 all the same, so the last line has to say it. */
function describeFailure(isPostponed: boolean, colors: Colors): string {
  const rest = isPostponed ? " It wrote only the scenario. Once that starts, run init again for the workflow." : "";
  return `\n${colors.red("✗")} init could not start the service.${rest}\n`;
}

function describeOwnInstall(folder: string): string {
  const commands = [formatOwnInstall(findOwnSource(folder)), "npx faultline run"];
  return `\nThis project needs no package.json. With Node.js installed, each member of your team runs:\n${listCommands(".", commands)}`;
}

function describeMissingStart(gaps: readonly string[]): string {
  return (
    gaps.map((gap) => `${gap}\n`).join("") +
    "This project has a service, but no script starts it, so nothing was written.\n" +
    "\nNext, add a start script to package.json, or record the tests and name the file that starts it:\n" +
    "  npx faultline record --entry FILE -- npm test\n"
  );
}

function describeExamples(folder: string, { runner, hasOwnTest, lacksFaultline }: PackageStep): string {
  const manager = findManager(folder);
  const test = runner === "none" ? [] : [hasOwnTest ? "npx vitest run" : `${manager} test`];
  const install = lacksFaultline ? formatOwnAddition(manager) : findPreparation(folder).install;
  return (
    `\nNext:\n${listCommands(folder, [install, ...test, `${LAUNCHERS[manager]} run --open`])}\n` +
    "These scenarios are examples, because no service was found in this folder.\n" +
    "To test a cluster: node_modules/faultline/docs/start/simulate-a-cluster.md\n" +
    "To test your own service: node_modules/faultline/docs/start/test-a-worker.md\n"
  );
}
