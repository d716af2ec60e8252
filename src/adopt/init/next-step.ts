// The end of `init`'s output: the stack, what works, and the one next step.
import { readdirSync } from "node:fs";
import { resolve } from "node:path";
import { shellWord } from "../../results/replay-line.ts";
import type { Colors } from "../terminal.ts";
import type { Boot } from "./boot.ts";
import { nameClient } from "./client-template.ts";
import { formatPath, readPackage } from "./files.ts";
import { EXAMPLE_STEP } from "./format-scenarios.ts";
import type { NodeDraft, StackDraft } from "./stack-draft.ts";

const TEST_SCRIPTS = ["test:e2e", "e2e", "test:integration", "test:api", "test"];
/** The scripts that `init` writes itself, and placeholders such as that of `npm init`. */
const NO_TESTS = /^(vitest run|node --test test\/\*\.test\.mjs|true|exit \d|echo [^&;]*(&& exit \d)?)$/;

export function listCommands(folder: string, commands: readonly string[]): string {
  return [...(folder === "." ? [] : [`cd ${shellWord(folder)}`]), ...commands]
    .map((command) => `  ${command}\n`)
    .join("");
}

export function describeStack({ origin, nodes, notes }: StackDraft, project: string, colors: Colors): string {
  const width = Math.max(...nodes.map(({ name }) => name.length));
  const describe = ({ program, run = "", args = [], init = [], real }: NodeDraft): string => {
    if (real !== undefined) return real.command.join(" ");
    const files = init.filter((path) => path === resolve(path)).map((path) => formatPath(project, path));
    if (program === undefined) return [formatPath(project, run), ...args].join(" ");
    return files.length === 0 ? program : `${program}, with ${files.join(", ")}`;
  };
  const rows = nodes.map((node) => `  ${node.name.padEnd(width)}  ${colors.dim(describe(node))}\n`);
  return `The stack of ${origin}:\n${rows.join("")}${notes.map((note) => `${colors.dim("–")} ${note}\n`).join("")}`;
}

export interface InitSummary {
  readonly folder: string;
  /** Path of the first scenario in the folder. */
  readonly scenario: string;
  readonly stack: StackDraft;
  readonly booted: Boot | undefined;
  /** The command that starts the project's Faultline. */
  readonly launcher: string;
  /** The command that repeats this one in the folder. */
  readonly again: string;
}

export function describeNextStep(
  { folder, scenario, stack, booted, launcher, again }: InitSummary,
  colors: Colors,
): string {
  const step = (text: string, ...commands: string[]): string => `\nNext, ${text}:\n${listCommands(folder, commands)}`;
  const run = `${launcher} run ${scenario}`;
  if (booted === undefined) return step("see whether your service starts in the simulator", run);
  const { successes, obstacle } = booted;
  const lines = [
    ...successes.map((line) => `${colors.green("✓")} ${line}`),
    ...(obstacle ? [`${colors.red("✗")} ${obstacle.text}`] : []),
  ];
  const seen = `\nIn the simulator:\n${lines.map((line) => `${line}\n`).join("")}`;
  const command = findTestCommand(folder);
  // Only the requests of a Node.js program can be recorded.
  const canRecord = stack.nodes.some((node) => node.run !== undefined);
  const orRecord = !canRecord
    ? ""
    : `\nOr take the schema and the variables from your tests:\n${listCommands(folder, [`${launcher} record -- ${command ?? "YOUR TEST COMMAND"}`])}`;
  if (obstacle?.commands !== undefined)
    return (
      seen +
      step(obstacle.kind === "install" ? "install the packages" : "build the project", ...obstacle.commands, again)
    );
  if (obstacle?.kind === "source") return seen + step(`${obstacle.advice ?? ""}. Then start again`, again);
  if (obstacle?.kind === "scenario") return seen + step("solve that, and start the stack again", run) + orRecord;
  if (obstacle?.advice !== undefined)
    return seen + step(`${obstacle.advice} in ${scenario}`, `${run} --logs`) + orRecord;
  if (obstacle !== undefined) return seen + step("read what the programs print", `${run} --logs`) + orRecord;
  if (stack.awaitsClient !== undefined)
    return (
      seen +
      step(
        `send your own requests in scenarios/${nameClient(stack)}, and see what each incident costs the service`,
        run,
      )
    );
  if (stack.front === undefined) {
    const first = booted.lacksHost === true ? "add a node for that host, such as an http-stub, and " : "";
    return seen + step(`${first}see what each incident costs the service`, run);
  }
  const collection = command === undefined ? findCollection(folder) : undefined;
  const sender = collection === undefined ? command : `npx newman run ${shellWord(collection)}`;
  const text =
    collection === undefined
      ? "record the requests of your tests"
      : "start the service, record the requests of its Postman collection";
  const record =
    `\nThen ${text}, and search them for races:\n` +
    listCommands(".", [`${launcher} record -- ${sender ?? "YOUR TEST COMMAND"}`, `${launcher} explore`]);
  return (
    seen +
    step("see what each incident costs the service", run) +
    `\nThat load has one request, which may reach neither a store nor a queue. Add a few of yours to its steps:\n  ${EXAMPLE_STEP}\n` +
    (canRecord ? record : "")
  );
}

function findTestCommand(folder: string): string | undefined {
  const { scripts = {} } = readPackage(folder);
  const test = TEST_SCRIPTS.find((name) => scripts[name] !== undefined && !NO_TESTS.test(scripts[name]));
  return test === undefined ? undefined : formatScriptCommand(test);
}

function findCollection(folder: string): string | undefined {
  return readdirSync(folder).find((name) => name.endsWith(".postman_collection.json"));
}

function formatScriptCommand(script: string): string {
  return script === "test" ? "npm test" : `npm run ${script}`;
}
