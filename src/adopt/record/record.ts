// `faultline record`: from the requests of a command or of a HAR file to the steps of a scenario.
import { resolve } from "node:path";
import { writeWhole } from "../../report/write-whole.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { createMask } from "../../lab/secrets/find-secrets.ts";
import type { Plain } from "../../trace/plain.ts";
import { shellWord } from "../../trace/replay-line.ts";
import type { RunResult } from "../../trace/result.ts";
import { maskSecrets } from "../../trace/secrets/masks.ts";
import { readProjectCode } from "../project-code.ts";
import type { Terminal } from "../terminal.ts";
import { isLoopback, readHar } from "./har.ts";
import { linkSteps } from "./link-steps.ts";
import type { Keys } from "./recorded-step.ts";
import { reduceSteps, splitFlows, STEPS_MAX } from "./reduce-steps.ts";
import { replaySteps, type StepResult } from "./replay-steps.ts";
import { recordCommand } from "./run-command.ts";
import { SecretFilter } from "./secrets.ts";
import { settleList, type Difference } from "./settle-list.ts";
import { chooseFile, findDatabaseUrl, formatRecording, listVariables, type StackScenario } from "./stack-scenario.ts";
import { readTimeline, type Timeline } from "./timeline.ts";

interface Recording extends Timeline {
  readonly origin: string;
  /** The time of its end, in ms since 1970. */
  readonly endedAt: number;
  readonly notes: readonly string[];
}

/** A date, a number of seconds or ms since 1970, or a token with such a time. */
const TIME = /\d{4}-\d\d-\d\d|\b1[6-9]\d{8}(\d{3})?\b|\beyJ/;
const IDLE_MS = 30_000;
const SHOWN_MAX = 10;
const TEXT_MAX = 130;

export interface RecordOptions {
  readonly stack: StackScenario;
  /** The command that runs the tests. It is ignored with `har`. */
  readonly command: readonly string[];
  readonly har: string | undefined;
  /** The host of the service in the recording. Default: this machine. */
  readonly host: string | undefined;
  /** Time without work or requests after which the command is ended. */
  readonly idleMs: number | undefined;
}

/** Records requests, and writes them into a scenario. @returns false if none of them replays, so that nothing was written. */
export async function recordRequests(options: RecordOptions, terminal: Terminal): Promise<boolean> {
  const { stack, har, host } = options;
  const { colors } = terminal;
  const recording = har === undefined ? await fromCommand(options, terminal) : fromHar(har, host);
  const database = findDatabaseUrl(stack);
  const lanes = recording.lanes.map((calls) =>
    linkSteps(database === undefined ? calls.filter(({ kind }) => kind === "request") : calls),
  );
  const { groups, omitted } = reduceSteps(lanes);
  const { variables, stackNames } = listVariables(stack);
  const secrets = new SecretFilter({
    variables: [...variables, ...recording.variables],
    stackNames,
    readCode: readProjectCode,
  });
  const builder = new ScenarioBuilder(stack, secrets, recording.endedAt);
  const { steps, written, differences, lost } = await settleList(groups, (list) => builder.replay(list, terminal));
  const safe = secrets.protect(written);
  const named = differences
    .slice(0, SHOWN_MAX)
    .map((one) => describeDifference({ ...one, keys: secrets.protect([one.keys])[0] as Keys }));
  if (differences.length > SHOWN_MAX) named.push(`${differences.length - SHOWN_MAX} more steps differ.`);
  const notes = [
    ...recording.notes,
    ...describeMissed(recording.missed),
    ...listSome("Requests to these hosts are left out; --host names the service", recording.otherHosts),
    ...listSome("These requests are left out, because their bodies are too long or no text", recording.unreadable),
    ...(omitted === 0
      ? []
      : [`${omitted} further distinct requests are left out, because a list has at most ${STEPS_MAX} steps.`]),
    ...listSome("These secrets are replaced", [...secrets.places]),
  ];
  const file = chooseFile(stack);
  const requests = steps.filter(({ kind }) => kind === "request").length;
  const flows = splitFlows(steps).filter((flow) => flow.some(({ kind }) => kind === "request")).length;
  terminal.print(`\n${colors.green("✓")} ${count(recording.requests, "request")} recorded\n`);
  for (const note of [...notes, ...named]) terminal.print(`${colors.yellow("!")} ${note}\n`);
  if (requests === 0) {
    terminal.print(
      `${colors.red("✗")} No request is answered in the simulator as it was recorded, so nothing was written.\n`,
    );
    return false;
  }
  const text = formatRecording(stack, file, {
    origin: recording.origin,
    ...builder.build(safe),
    env: secrets.env,
    notes: named,
  });
  await terminal.writing(file, () => writeWhole(file, text));
  const same = requests - differences.filter(({ removed }) => removed === 0).length;
  const statements = steps.length === requests ? "" : ` and ${count(steps.length - requests, "statement")}`;
  terminal.print(
    `${colors.green("✓")} ${same} of ${count(requests + lost, "distinct request")} do the same in the simulator\n`,
  );
  terminal.print(
    `${colors.green("✓")} ${colors.bold(file)}  ${colors.dim(`has ${count(requests, "request")}${statements} in ${count(flows, "flow")}`)}\n`,
  );
  terminal.print(`\nNext, search them for races:\n  npx faultline explore ${shellWord(file)}\n`);
  return true;
}

async function fromCommand(
  { stack, command, host, idleMs = IDLE_MS }: RecordOptions,
  terminal: Terminal,
): Promise<Recording> {
  const isService = (url: URL): boolean =>
    host === undefined ? isLoopback(url) : url.host === host || url.hostname === host;
  const ownFiles = stack.loaded.scenario.nodes.flatMap(({ run: file }) => (file === undefined ? [] : resolve(file)));
  const onWaiting = (): void =>
    terminal.print(
      `${terminal.colors.yellow("!")} The command is idle, and has sent no request yet. Ctrl-C ends it.\n`,
    );
  const { ending, result } = await recordCommand({ words: command, idleMs, onWaiting }, (lanes) =>
    readTimeline(lanes, { isService, ownFiles }),
  );
  const origin = maskSecrets(command.map(shellWord).join(" "));
  const failure = ending === 0 || typeof ending === "string" ? undefined : `The command ended with exit code ${ending}`;
  const stopped = `The command was ended after ${idleMs / 1_000} s without work or requests. If its tests wait for longer, raise --idle.`;
  if (result.requests > 0)
    return {
      ...result,
      origin,
      endedAt: Date.now(),
      notes:
        ending === "idle" ? [stopped] : failure === undefined ? [] : [`${failure}, so some requests may be missing.`],
    };
  const others =
    result.otherHosts.length === 0 ? "" : ` It sent some to ${result.otherHosts.join(", ")}; --host names the service.`;
  throw new ScenarioError({
    code: "RECORD",
    file: origin,
    message: `${failure === undefined ? "The command" : `${failure}, and`} sent no request to ${host ?? "this machine"}.${others}`,
    expected: "tests that use supertest, fetch, node:http or Fastify's inject, with their stores running",
  });
}

function fromHar(path: string, host: string | undefined): Recording {
  const { exchanges, others } = readHar(path, host);
  const timeline = readTimeline([() => exchanges], { isService: () => true, ownFiles: [] });
  if (timeline.requests === 0)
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
  return {
    ...timeline,
    otherHosts: others,
    origin: path,
    endedAt: exchanges.reduce((last, { end }) => Math.max(last, end), 0),
    notes,
  };
}

/** Puts steps into the stack's scenario, for the file and for its replays. */
class ScenarioBuilder {
  readonly #stack: StackScenario;
  readonly #secrets: SecretFilter;
  readonly #endedAt: number;

  constructor(stack: StackScenario, secrets: SecretFilter, endedAt: number) {
    this.#stack = stack;
    this.#secrets = secrets;
    this.#endedAt = endedAt;
  }

  /** The statements before the first request are sent once, as `setup`. */
  build(all: readonly Keys[]): { readonly workload: Keys; readonly keys: Keys } {
    const first = all.findIndex((step) => "request" in step);
    const database = all.some((step) => "sql" in step) ? findDatabaseUrl(this.#stack) : undefined;
    const { nodes, snapshot } = this.#stack.loaded.input;
    const awaited = nodes.flatMap(({ after = [] }) => after);
    const hasSetUp = nodes.some(({ run: file, name = "" }) => file !== undefined && awaited.includes(name));
    return {
      workload: {
        kind: "http",
        target: this.#stack.target,
        ...(database !== undefined && { database }),
        clients: 1,
        rounds: 1,
        mayEndEarly: true,
        ...(first > 0 && { setup: all.slice(0, first) }),
        steps: all.slice(first),
      },
      keys: {
        // Times that a test computed from its clock must mean the same.
        ...(TIME.test(JSON.stringify(all)) && { date: new Date(this.#endedAt).toISOString().replace(/\.\d+/, "") }),
        ...(hasSetUp && snapshot === undefined && { snapshot: true }),
      },
    };
  }

  /** @throws {ScenarioError} if the stack itself does not work. */
  async replay(written: readonly Keys[], terminal: Terminal): Promise<readonly StepResult[]> {
    const all = this.#secrets.protect(written);
    const { workload, keys } = this.build(all);
    const { setup: _, ...rest } = workload;
    // Any status is an answer here. A redirect is followed unless the recording has it as the answer.
    const steps = all.map((step) => {
      const { expect } = step;
      return typeof expect === "number"
        ? { ...step, expect: ["2xx", "4xx", "5xx", ...(expect >= 300 && expect < 400 ? ["3xx"] : [])] }
        : step;
    });
    const { input, scenario } = this.#stack.loaded;
    const env = Object.fromEntries(this.#secrets.env);
    const nodes = input.nodes.map((node, i) =>
      node.run === undefined ? node : { ...node, env: { ...scenario.nodes[i]?.env, ...env } },
    );
    const changed = { ...keys, nodes: nodes as unknown as Plain, workload: [{ ...rest, keepGoing: true, steps }] };
    const { results, run: result } = await terminal.withStatus((status) =>
      replaySteps(this.#stack.loaded, changed, status),
    );
    const hasAnswered = result.outcome !== "interrupted" && results.some(({ status }) => status > 0);
    // Without the step that reached a limit of the simulator, the list would look sound and test nothing of it.
    if (hasAnswered && result.error === undefined) return results;
    const step = hasAnswered ? all[results.length] : undefined;
    const subject = step === undefined ? "does not answer" : `cannot run ${nameStep(step)}`;
    const message = `The service ${subject} in the simulator: ${createMask({ result })(describeFailure(result))}`;
    throw new ScenarioError({
      code: "RECORD",
      file: this.#stack.path,
      message,
      expected: hasAnswered
        ? "a service that uses only what the simulator can run"
        : `a stack that starts; see faultline run ${shellWord(this.#stack.path)} --logs`,
    });
  }
}

function describeFailure({ error, errors, verdicts, unproven, outcome }: RunResult): string {
  const violation = verdicts.find((verdict) => verdict.violation !== undefined)?.violation;
  return error?.message ?? errors?.[0]?.message ?? violation?.message ?? unproven?.[0] ?? `the run is ${outcome}.`;
}

function nameStep(keys: Keys): string {
  return ((keys["request"] ?? keys["sql"]) as string).replace(/\s+/g, " ").slice(0, 80);
}

function describeDifference({ keys, text, removed }: Difference): string {
  const name = nameStep(keys);
  const fate =
    removed === 0 ? "" : ` It is left out${removed === 1 ? "" : `, with ${count(removed - 1, "step")} after it`}.`;
  return `${name} ${text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}…` : text.replace(/\.?$/, ".")}${fate}`;
}

function describeMissed(missed: Timeline["missed"]): string[] {
  return [...new Set(missed.map(({ store }) => store))].flatMap((store) => {
    const texts = new Set(missed.flatMap((one) => (one.store === store ? one.text : [])));
    const advice = store === "Redis" ? "" : " Put the data that requests need into config.init of its node.";
    return listSome(`Your tests change ${store} directly, which is not recorded`, [...texts]).map(
      (line) => line + advice,
    );
  });
}

function listSome(text: string, names: readonly string[]): string[] {
  return names.length === 0
    ? []
    : [`${text}: ${names.slice(0, SHOWN_MAX).join(", ")}${names.length > SHOWN_MAX ? ", …" : ""}.`];
}

function count(number: number, noun: string): string {
  return `${number.toLocaleString("en")} ${noun}${number === 1 ? "" : "s"}`;
}
