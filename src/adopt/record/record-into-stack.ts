// Writes requests that have no copies, such as those of a browser, as the steps of a stack's scenario. That file is meant to be
// committed, so its secrets are replaced.
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { writeWhole } from "../../report/write-whole.ts";
import { shellWord } from "../../results/replay-line.ts";
import { plural } from "../../text/words.ts";
import { readProjectCode } from "../project-code.ts";
import type { Terminal } from "../terminal.ts";
import { describeLosses, listSome } from "./causes.ts";
import type { Exchange } from "./events.ts";
import { isReadable, listWritingRoutes, STEPS_MAX, thinSteps } from "./flows.ts";
import { linkSteps } from "./link-steps.ts";
import { addRoute, type Routed } from "./recording.ts";
import { dropDifferences } from "./replay-flows.ts";
import { createReplayKeys, describeFailure, replaySteps, type Replay } from "./replay-steps.ts";
import { SecretFilter } from "./secrets.ts";
import { chooseFile, formatRecording, listVariables, type StackScenario } from "./stack-scenario.ts";
import type { Keys } from "./step-keys.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { surveyScenario } from "../../examine/discovery.ts";
import { withIncidentSurvey } from "../../suite/incidents/incident-base.ts";

export interface StackRecording {
  readonly stack: StackScenario;
  /** The command or the file that the requests come from. */
  readonly origin: string;
  readonly exchanges: readonly Exchange[];
  /** Hosts whose requests were left out. */
  readonly others: readonly string[];
  readonly notes: readonly string[];
  /** False after a command that failed. */
  readonly isComplete: boolean;
  /** The variables of the recorded processes. */
  readonly variables: readonly (readonly [name: string, value: string | undefined])[];
  /** The time of its end, in ms since 1970. */
  readonly date: number;
}

/** A date, a number of seconds or ms since 1970, or a token with such a time. */
const TIME = /\d{4}-\d\d-\d\d|\b1[6-9]\d{8}(\d{3})?\b|\beyJ/;

/** @returns false if fewer than half of the writing routes replay. */
export async function recordIntoStack(recording: StackRecording, terminal: Terminal): Promise<boolean> {
  const { stack, origin, exchanges, isComplete } = recording;
  const { green, red, yellow, bold, dim } = terminal.colors;
  const all = exchanges.map((exchange) => addRoute(exchange));
  const readable = all.filter(isReadable);
  const requests = readable.slice(0, STEPS_MAX);
  const writer = new StepWriter(recording);
  const { kept, losses } = await dropDifferences(requests, (some) => writer.replay(some, terminal));
  const steps = thinSteps(writer.createSteps(kept), kept, false);
  const lost = describeLosses(losses, []);
  const notes = [
    ...recording.notes,
    ...listSome("Requests to these hosts are left out; --host names the service", recording.others),
    ...listSome(
      "These requests are left out, because their bodies are too long or no text",
      all.flatMap((one) => (isReadable(one) ? [] : one.route)),
    ),
    ...(readable.length > STEPS_MAX ? [`Only the first ${STEPS_MAX} requests become steps.`] : []),
    ...listSome("These secrets are replaced", [...writer.secrets.places]),
    ...lost,
  ];
  terminal.print(`\n${green("✓")} ${plural(all.length, "request")} recorded\n`);
  for (const note of notes) terminal.print(`${yellow("!")} ${note}\n`);
  if (steps.length === 0) {
    terminal.print(`${red("✗")} No request is answered in the simulator as it was recorded, so nothing was written.\n`);
    return false;
  }
  const file = chooseFile(stack, isComplete ? steps.length : 0);
  const { workload, keys } = writer.build(steps);
  const obstacle = await writer.findIncidentObstacle(steps, terminal);
  if (obstacle !== undefined) terminal.print(`${yellow("!")} The scenario gets no incidents, because ${obstacle}.\n`);
  const incidents =
    obstacle === undefined
      ? stack.loaded.input.incidents === undefined
        ? { incidents: "all" }
        : {}
      : { incidents: undefined };
  const text = formatRecording(stack, file, {
    origin,
    workload,
    keys: { ...keys, ...incidents },
    env: writer.secrets.env,
    notes: lost,
  });
  await terminal.writing(file, () => writeWhole(file, text));
  const isEnough = 2 * listWritingRoutes(kept).length >= listWritingRoutes(requests).length;
  terminal.print(
    `${isEnough ? green("✓") : red("✗")} ${kept.length} of ${plural(requests.length, "request")} replay in the simulator\n`,
  );
  terminal.print(`${green("✓")} ${bold(file)}  ${dim(`has ${plural(steps.length, "step")}`)}\n`);
  terminal.print(`\nNext, search them for races:\n  npx faultline explore ${shellWord(file)}\n`);
  return isEnough;
}

/** Puts steps into the stack's scenario, for the file and for its replays. */
class StepWriter {
  readonly secrets: SecretFilter;
  readonly #stack: StackScenario;
  readonly #date: number;

  constructor({ stack, variables: recorded, date }: StackRecording) {
    const { variables, stackNames } = listVariables(stack);
    const all = [...variables, ...recorded.map(([name, value = ""]) => [name, value] as const)];
    this.secrets = new SecretFilter({ variables: all, stackNames, readCode: readProjectCode });
    this.#stack = stack;
    this.#date = date;
  }

  createSteps(requests: readonly Routed[]): Keys[] {
    // A token stands in for its key until the filter has found that.
    return this.secrets.protect(linkSteps(requests, { findKey: (token) => token }));
  }

  build(steps: readonly Keys[]): { readonly workload: Keys; readonly keys: Keys } {
    const { nodes, snapshot } = this.#stack.loaded.input;
    const awaited = nodes.flatMap(({ after = [] }) => after);
    const hasSetUp = nodes.some(({ run: file, name = "" }) => file !== undefined && awaited.includes(name));
    return {
      workload: { kind: "http", target: this.#stack.target, clients: 1, rounds: 1, mayEndEarly: true, steps },
      keys: {
        // Times that a client computed from its clock must mean the same.
        ...(TIME.test(JSON.stringify(steps)) && { date: new Date(this.#date).toISOString().replace(/\.\d+/, "") }),
        ...(hasSetUp && snapshot === undefined && { snapshot: true }),
      },
    };
  }

  /** Incidents send the steps again and again, as a slow load. @returns the reason why that does not work. */
  async findIncidentObstacle(steps: readonly Keys[], terminal: Terminal): Promise<string | undefined> {
    const { workload, keys } = this.build(steps);
    const loaded = this.#load({ ...keys, workload: [workload], incidents: "all" });
    const { ofIncidents } = await terminal.withStatus(async ({ show }) => {
      show(() => "Repeating the requests in the simulator");
      return withIncidentSurvey(loaded, (await surveyScenario(loaded)).survey);
    });
    return ofIncidents?.obstacle;
  }

  #load(keys: Keys): LoadedScenario {
    const { loaded: stack } = this.#stack;
    const { plan: _plan, duration: _duration, ...kept } = stack.input;
    const env = Object.fromEntries(this.secrets.env);
    const nodes = kept.nodes.map((node, i) =>
      node.run === undefined ? node : { ...node, env: { ...stack.scenario.nodes[i]?.env, ...env } },
    );
    const input = { ...kept, faults: [], expect: [], finally: [], ...keys, nodes };
    const { loaded, problems } = checkScenario(input, stack.scenario.catalog);
    if (loaded === undefined) throw new ScenarioError(problems);
    return loaded;
  }

  /** @throws {ScenarioError} if the stack itself does not work. */
  async replay(requests: readonly Routed[], terminal: Terminal): Promise<Replay> {
    const { workload, keys } = this.build(this.createSteps(requests));
    const { path } = this.#stack;
    const loaded = this.#load({ ...keys, ...createReplayKeys(workload) });
    const replay = await replaySteps(loaded, terminal, "Replaying the requests in the simulator");
    if (replay.run.outcome !== "interrupted" && replay.results.some(({ status }) => status > 0)) return replay;
    throw new ScenarioError({
      code: "RECORD",
      file: path,
      message: `The service does not answer in the simulator: ${describeFailure(replay)}`,
      expected: `a stack that starts; see faultline run ${shellWord(path)} --logs`,
    });
  }
}
