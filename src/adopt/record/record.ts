// `faultline record`: from a test run to the scenarios of its flows.
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { shellWord } from "../../results/replay-line.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { plural } from "../../text/words.ts";
import { formatPath } from "../init/files.ts";
import type { Terminal } from "../terminal.ts";
import { borrowRequests } from "./borrow.ts";
import { describeLosses, describeObstacles, describeProblem, listSome } from "./causes.ts";
import { isLoopback } from "./events.ts";
import {
  chooseFlows,
  findTokenLifetime,
  isReadable,
  listDistinctFlows,
  listWritingRoutes,
  mapPatterns,
  splitFlows,
  thinSteps,
  type Flow,
} from "./flows.ts";
import { readHar } from "./har.ts";
import { recordIntoStack } from "./record-into-stack.ts";
import type { RecordedStack } from "./recorded-stack.ts";
import {
  createAttempt,
  CURRENT,
  FLOWS,
  promote,
  reopenLatest,
  writeManifest,
  type Manifest,
} from "./recording-folder.ts";
import { hasWholeCopy, readRecording, type Recording } from "./recording.ts";
import { recordCommand, type Ending } from "./run-command.ts";
import { checkEntry } from "./service.ts";
import { formatFlow, type StackScenario } from "./stack-scenario.ts";
import { OutOfReachError, replayService } from "./start-service.ts";

/** Beside the folder of the flows. */
const SUITE = "incidents.yaml";

export interface RecordOptions {
  /** The command that runs the tests. Without one, the latest recording is replayed again. */
  readonly command: readonly string[];
  /** The file that starts the service. Default: that of the start script. */
  readonly entry: string | undefined;
  /** The host of a service that runs outside of the command. Default: this machine. */
  readonly host: string | undefined;
  readonly storeHosts: readonly string[];
  /** Time without work or requests after which the command is ended. */
  readonly idleMs: number;
  /** Loads the scenario of a stack that the user has written, which receives requests that have no copies. */
  readonly loadStack: () => Promise<StackScenario | undefined>;
  /** True if that scenario receives the requests in any case. */
  readonly isIntoStack: boolean;
}

/** Runs a command, and writes scenarios for its requests. @returns false if too few of them replay. */
export async function recordTests(options: RecordOptions, terminal: Terminal): Promise<boolean> {
  const { command, storeHosts, idleMs, entry } = options;
  if (entry !== undefined) checkEntry(entry);
  if (command.length === 0) {
    const { folder, isComplete } = reopenLatest();
    return writeFlows(readRecording(folder), { entry, isComplete, notes: [] }, terminal);
  }
  const named = options.isIntoStack ? await options.loadStack() : undefined;
  const folder = createAttempt();
  const onWaiting = (): void =>
    printNotes(["The command is idle, and has sent no request yet. Ctrl-C ends it."], terminal);
  const ending = await recordCommand({ words: command, storeHosts, idleMs, onWaiting }, folder);
  const recording = readRecording(folder);
  const origin = maskSecrets(command.map(shellWord).join(" "));
  const notes = describeEnding(ending, idleMs);
  const isComplete = ending === 0 || ending === "idle";
  const large = recording.problems.find(({ reason }) => reason === "large");
  if (large === undefined && recording.lanes.length > 0 && named === undefined && options.host === undefined)
    return writeFlows(recording, { entry, isComplete, notes }, terminal);
  rmSync(folder, { recursive: true });
  if (large !== undefined)
    throw new ScenarioError({
      code: "RECORD",
      file: origin,
      message: describeProblem(large),
      expected: "a smaller database for the tests",
    });
  const { exchanges, others } = chooseExchanges(recording, options.host);
  if (exchanges.length === 0) throw createSilenceError({ origin, ending, others, host: options.host });
  const stack = named ?? (await requireStack(options.loadStack, origin));
  const variables = recording.lanes.flatMap((lane) => Object.entries(lane[0]?.process.variables ?? {}));
  return recordIntoStack(
    { stack, origin, exchanges, others, notes, isComplete, variables, date: Date.now() },
    terminal,
  );
}

/** Writes the requests of a HAR file into the scenario of a stack. @returns false if too few of them replay. */
export async function recordArchive(
  path: string,
  { host, loadStack }: Pick<RecordOptions, "host" | "loadStack">,
  terminal: Terminal,
): Promise<boolean> {
  const { exchanges, others } = readHar(path, host);
  if (exchanges.length === 0)
    throw new ScenarioError({
      code: "RECORD",
      file: path,
      message: "The file has no request but those for assets.",
      expected: "requests to your service",
    });
  const isSanitized = exchanges.every(
    ({ headers, cookies }) => cookies.length === 0 && !("cookie" in headers || "authorization" in headers),
  );
  const notes = isSanitized
    ? ["The file has no cookies or tokens. If your service needs them, save it with sensitive data."]
    : [];
  const date = exchanges.reduce((last, { end }) => Math.max(last, end), 0);
  const stack = await requireStack(loadStack, path);
  return recordIntoStack(
    { stack, origin: path, exchanges, others, notes, isComplete: true, variables: [], date },
    terminal,
  );
}

async function writeFlows(
  recording: Recording,
  {
    entry,
    isComplete,
    notes,
  }: { readonly entry: string | undefined; readonly isComplete: boolean; readonly notes: readonly string[] },
  terminal: Terminal,
): Promise<boolean> {
  const { folder, lanes, stores } = recording;
  const { green, red } = terminal.colors;
  const requests = lanes.flat();
  const routes = listWritingRoutes(requests);
  const copied =
    stores.size === 0
      ? ""
      : `, with copies of ${[...new Set([...stores.values()].map(({ program }) => program))].join(" and ")}`;
  terminal.print(`\n${green("✓")} ${plural(requests.length, "request")} recorded${copied}\n`);
  const unreadable = requests.filter((request) => !isReadable(request)).map(({ route }) => route);
  const obstacles = [
    ...describeObstacles(recording),
    ...listSome("These requests are left out, because their bodies are too long or no text", unreadable),
  ];
  printNotes(notes, terminal);
  const flows = listDistinctFlows(lanes.flatMap((lane) => splitFlows(lane.filter(isReadable))));
  let replayed: string[] = [];
  // With a manifest, the recording can be replayed even if this process is killed.
  writeManifest(folder, { isComplete, replayed });
  let stop: Manifest["stop"];
  try {
    const { stack, replayer } = await replayService(recording, { flows, entry }, terminal);
    printNotes(obstacles.splice(0), terminal);
    printNotes(describeLosses(replayer.losses, recording.sent), terminal);
    const candidates = [...replayer.flows];
    for (const borrowing of borrowRequests(replayer.flows, recording)) {
      const flow = await replayer.tryBorrowing(borrowing);
      if (flow !== undefined) candidates.push(flow);
    }
    replayed = listWritingRoutes(replayer.flows.flat());
    const leftOut = routes.filter((route) => !replayed.includes(route));
    saveFlows(chooseFlows(candidates), { stack, folder: join(folder, FLOWS), leftOut });
    const mark = replayed.length > 0 && 2 * replayed.length >= routes.length ? green("✓") : red("✗");
    const counts = `${replayer.flows.flat().length} of ${plural(flows.flat().length, "distinct request")}`;
    terminal.print(
      `${mark} ${counts} replay in the simulator, with ${replayed.length} of ${plural(routes.length, "writing route")}\n`,
    );
  } catch (error) {
    if (error instanceof ScenarioError) stop = error.problems[0];
    // Other obstacles would only distract from one that cannot be removed.
    if (!(error instanceof OutOfReachError)) printNotes(obstacles, terminal);
    throw error;
  } finally {
    writeManifest(folder, { isComplete, replayed, stop });
  }
  if (routes.length === 0) terminal.print("No request changed any data, so there is no race to search for.\n");
  if (replayed.length > 0) announce(folder, terminal);
  return replayed.length > 0 && 2 * replayed.length >= routes.length;
}

function saveFlows(
  flows: readonly Flow[],
  {
    stack,
    folder,
    leftOut,
  }: { readonly stack: RecordedStack; readonly folder: string; readonly leftOut: readonly string[] },
): void {
  mkdirSync(folder, { mode: 0o700 });
  const [widest] = flows.toSorted((a, b) => listWritingRoutes(b).length - listWritingRoutes(a).length);
  for (const [i, flow] of flows.entries()) {
    const name = `flow-${String(i + 1).padStart(String(flows.length).length, "0")}`;
    const all = stack.createSteps(flow);
    const steps = thinSteps(all, flow, flow.every(hasWholeCopy));
    const patterns = mapPatterns(all, flow);
    const tokenLifetimeMs = findTokenLifetime(flow);
    const recording = {
      name: "tests",
      writing: listWritingRoutes(flow),
      ...(leftOut.length > 0 && { leftOut }),
      ...(Object.keys(patterns).length > 0 && { patterns }),
      ...(tokenLifetimeMs !== undefined && { tokenLifetimeMs }),
    };
    const checks = ["all", { serializable: { recording } }];
    const scenario = {
      name,
      about: listWritingRoutes(flow).join(", "),
      ...stack.createScenario(flow, steps, folder),
      checks,
    };
    writeFileSync(join(folder, `${name}.yaml`), formatFlow(scenario), { mode: 0o600 });
    if (flow === widest) {
      const suite = { extends: `./${FLOWS}/${name}.yaml`, checks: ["all"], incidents: "all" };
      writeFileSync(join(folder, "..", SUITE), formatFlow(suite), { mode: 0o600 });
    }
  }
}

function announce(attempt: string, terminal: Terminal): void {
  const { green, bold, dim } = terminal.colors;
  const reason = promote(attempt);
  const flows = join(reason === undefined ? CURRENT : formatPath(".", attempt), FLOWS);
  if (reason !== undefined)
    printNotes(
      [
        `The earlier recording stays, because ${reason}. To replace it, delete ${CURRENT} and run faultline record --replay.`,
      ],
      terminal,
    );
  terminal.print(
    `${green("✓")} ${bold(flows)}  ${dim("has the scenarios; git ignores them, since they hold your tests' data")}\n`,
  );
  terminal.print(
    `${green("✓")} ${bold(join(flows, "..", SUITE))}  ${dim("repeats one of them through each incident, with faultline run")}\n`,
  );
  terminal.print(`\nNext, search them for races:\n  npx faultline explore${reason === undefined ? "" : ` ${flows}`}\n`);
}

function printNotes(notes: readonly string[], terminal: Terminal): void {
  for (const note of notes) terminal.print(`${terminal.colors.yellow("!")} ${note}\n`);
}

function describeEnding(ending: Ending, idleMs: number): string[] {
  if (ending === "idle")
    return [
      `The command was ended after ${idleMs / 1_000} s without work or requests. If its tests wait for longer, raise --idle.`,
    ];
  return ending === 0 || ending === "signal"
    ? []
    : [`The command ended with exit code ${ending}, so some requests may be missing.`];
}

/** The requests to the service as its server saw them, or else as its clients did. */
function chooseExchanges({ lanes, sent }: Recording, host: string | undefined): ReturnType<typeof readHar> {
  if (host === undefined && lanes.length > 0) return { exchanges: lanes.flat(), others: [] };
  const isService = ({ host: own, hostname }: URL): boolean =>
    host === undefined ? isLoopback(hostname) : own === host || hostname === host;
  const valid = sent.filter(({ url }) => URL.canParse(url));
  const others = valid.map(({ url }) => new URL(url)).filter((url) => !isService(url));
  return {
    exchanges: valid.filter(({ url }) => isService(new URL(url))),
    others: [...new Set(others.map(({ hostname }) => hostname))],
  };
}

function createSilenceError(facts: {
  origin: string;
  ending: Ending;
  others: readonly string[];
  host: string | undefined;
}): ScenarioError {
  const { origin, ending, others, host = "this machine" } = facts;
  const subject =
    ending === 0 || typeof ending === "string" ? "The command" : `The command ended with exit code ${ending}, and`;
  const elsewhere = others.length === 0 ? "" : ` It sent some to ${others.join(", ")}; --host names the service.`;
  return new ScenarioError({
    code: "RECORD",
    file: origin,
    message: `${subject} sent no request to ${host}.${elsewhere}`,
    expected: "tests that send requests to your service, with their stores running",
  });
}

async function requireStack(load: RecordOptions["loadStack"], origin: string): Promise<StackScenario> {
  const stack = await load();
  if (stack !== undefined) return stack;
  throw new ScenarioError({
    code: "RECORD",
    file: origin,
    message: "The service ran outside of the recording, so its stores were not copied, and no scenario describes it.",
    expected: "a command that starts the service too, or a scenario from faultline init",
  });
}
