// Replays the flows of a recording. Where a step differs, the flow is cut, and goes on from the copy before that step.
import { resolve } from "node:path";
import { createCatalog } from "../../catalog/catalog.ts";
import { ScenarioError, type Problem } from "../../lab/scenario/problems.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { formatPath, readText } from "../init/files.ts";
import type { Terminal } from "../terminal.ts";
import type { Borrowing } from "./borrow.ts";
import type { Flow } from "./flows.ts";
import { addPrefix, listPrefixes } from "./path-prefix.ts";
import { APP, type RecordedStack } from "./recorded-stack.ts";
import { hasWholeCopy, listChangedStores, type RecordedRequest, type Routed } from "./recording.ts";
import { createReplayKeys, describeFailure, findDifference, isSame, replaySteps, type Replay } from "./replay-steps.ts";
import type { Keys } from "./step-keys.ts";

/** A request that does not replay, with its place in the run that showed this. */
export interface Loss<Request extends Routed = Routed> {
  readonly request: Request;
  readonly replay: Replay;
  readonly index: number;
}

export interface Settled<Request extends Routed> {
  readonly kept: readonly Request[];
  readonly losses: readonly Loss<Request>[];
}

/** A file did not start the service. */
export class StartError extends ScenarioError {
  readonly replay: Replay;

  constructor(problem: Omit<Problem, "path">, replay: Replay) {
    super(problem);
    this.replay = replay;
  }
}

const PRINTED_SHOWN = 5;
const NOT_FOUND = 404;
/** A flow that differs for another reason does not decide between two addresses, so a few may try. */
const ADDRESS_TRIALS = 4;
/** A search sends a flow later than its date. A borrowed request may fit only in the first second, in which a log-in repeats a token. */
const LATER = { from: "3s" };

/** Leaves out the requests that differ, until the others do what they did. This is for requests without a copy to go on from. */
export async function dropDifferences<Request extends Routed>(
  requests: readonly Request[],
  send: (requests: readonly Request[]) => Promise<Replay>,
): Promise<Settled<Request>> {
  const losses: Loss<Request>[] = [];
  let kept = requests;
  while (kept.length > 0) {
    const replay = await send(kept);
    const differing = kept.flatMap((request, index) => {
      // The steps after the end of a run were never tried.
      const wasTried = index <= replay.results.length;
      return wasTried && !isSame(request.status, replay.results[index]) ? { request, replay, index } : [];
    });
    if (differing.length === 0) break;
    losses.push(...differing);
    kept = kept.filter((request) => !differing.some((loss) => loss.request === request));
  }
  return { kept, losses };
}

export class FlowReplayer {
  /** The parts of the flows that replay as they were recorded. */
  readonly flows: Flow[] = [];
  readonly losses: Loss<RecordedRequest>[] = [];
  readonly #stack: RecordedStack;
  readonly #terminal: Terminal;
  readonly #catalog = createCatalog();
  #hasStarted = false;
  #addressTrialsLeft = ADDRESS_TRIALS;
  #isPrefixKnown = false;
  #title = "";

  constructor(stack: RecordedStack, terminal: Terminal) {
    this.#stack = stack;
    this.#terminal = terminal;
  }

  /** @throws {StartError} if the service does not start. */
  async replayAll(flows: readonly Flow[]): Promise<void> {
    for (const [i, flow] of flows.entries()) {
      this.#title = `Replaying flow ${i + 1} of ${flows.length} in the simulator`;
      if (flow.every(hasWholeCopy)) await this.#replayWithCuts(flow);
      else {
        const { kept, losses } = await dropDifferences(flow, (requests) => this.#send(requests));
        this.losses.push(...losses);
        if (kept.length > 0) this.flows.push(kept);
      }
    }
  }

  /** @returns the flow with the borrowed requests that fit it; `undefined` if none does. */
  async tryBorrowing({ flow, borrowed }: Borrowing): Promise<Flow | undefined> {
    this.#title = "Trying the requests of other tests in a flow";
    const { kept } = await dropDifferences(flow, (requests) => this.#replayOnce(requests, LATER));
    return kept[0] === flow[0] && kept.some((request) => borrowed.has(request)) ? kept : undefined;
  }

  async #replayWithCuts(flow: Flow): Promise<void> {
    let rest = flow;
    // After a cut, a request may also lack a session in memory. Its answer within the flow shows the true cause.
    let atCut: Loss<RecordedRequest> | undefined;
    while (rest.length > 0) {
      const replay = await this.#send(rest);
      const bad = findDifference(rest, replay);
      if (bad !== 0) this.flows.push(bad < 0 ? rest : rest.slice(0, bad));
      if (bad < 0) return;
      const lost = bad === 0 ? countLost(rest, replay) : 0;
      for (const [index, request] of rest.slice(0, lost).entries())
        this.losses.push(atCut?.request === request ? atCut : { request, replay, index });
      atCut = { request: rest[bad] as RecordedRequest, replay, index: bad };
      rest = rest.slice(bad + lost);
    }
  }

  /** Learns on the way whether the service has its routes under a prefix. */
  async #send(flow: Flow): Promise<Replay> {
    const stack = this.#stack;
    const replay = await this.#reach(flow);
    const index = flow.findIndex(({ status }) => status !== NOT_FOUND);
    const request = flow[index];
    if (this.#isPrefixKnown || request === undefined) return replay;
    const isMissing = replay.results[index]?.status === NOT_FOUND;
    // A check of health often stands outside of the prefix, so it decides nothing.
    this.#isPrefixKnown = isMissing || request.isWrite;
    if (!isMissing) return replay;
    const prefixes = listPrefixes(readText(stack.entry.file) ?? "", request);
    const { results } = await this.#replayOnce(prefixes.map((prefix) => addPrefix(request, prefix)));
    const answering = prefixes.filter((_, i) => (results[i]?.status ?? NOT_FOUND) !== NOT_FOUND);
    for (const prefix of answering) {
      stack.prefix = prefix;
      const prefixed = await this.#run(flow);
      if (isSame(request.status, prefixed.results[index])) return prefixed;
    }
    stack.prefix = "";
    return replay;
  }

  /** Learns on the way where the service listens, and whether it does so by itself. */
  async #reach(flow: Flow): Promise<Replay> {
    const stack = this.#stack;
    const first = await this.#run(flow);
    let replay = first;
    const isSilent = (one: Replay): boolean => !one.ports.has(APP);
    // As the main module, a file may fail on a store that the tests, which only import it, never used.
    if (!this.#hasStarted && isSilent(first) && first.run.error === undefined) {
      stack.useLauncher();
      replay = await this.#run(flow);
      if (first.run.errors !== undefined && replay.run.errors !== undefined) replay = first;
    }
    if (!this.#hasStarted && isSilent(replay)) throw this.#createStartError(first);
    this.#hasStarted = true;
    const [port, ...others] = replay.ports.get(APP) ?? [];
    if (port === undefined || [port, ...others].includes(stack.port)) return replay;
    stack.port = port;
    return this.#run(flow);
  }

  /** Where a flow differs, it also tries the addresses as the tests had them, and goes on with the better ones. */
  async #run(flow: Flow): Promise<Replay> {
    const stack = this.#stack;
    const replay = await this.#replayOnce(flow);
    const isAtOtherPort = replay.ports.get(APP)?.includes(stack.port) === false;
    const isInDoubt = this.#addressTrialsLeft > 0 && !isAtOtherPort && findDifference(flow, replay) >= 0;
    if (!isInDoubt || !stack.namesOtherDatabase(flow)) return replay;
    stack.keepsDatabaseNames = true;
    const other = await this.#replayOnce(flow);
    const gain = measureProgress(flow, other) - measureProgress(flow, replay);
    this.#addressTrialsLeft = gain === 0 ? this.#addressTrialsLeft - 1 : 0;
    stack.keepsDatabaseNames = gain > 0;
    return gain > 0 ? other : replay;
  }

  async #replayOnce(flow: Flow, timing: Keys = {}): Promise<Replay> {
    const scenario = this.#stack.createScenario(flow, this.#stack.createSteps(flow), resolve());
    const [workload] = scenario["workload"] as [Keys];
    const { loaded, problems } = checkScenario(
      { name: "replay", ...scenario, ...createReplayKeys({ ...workload, ...timing }) },
      this.#catalog,
    );
    if (loaded === undefined) throw new ScenarioError(problems);
    const replay = await replaySteps(loaded, this.#terminal, this.#title);
    if (replay.run.outcome !== "interrupted") return replay;
    throw new ScenarioError({
      code: "RECORD",
      message: "The replay was interrupted.",
      expected: "faultline record --replay, to begin it again",
    });
  }

  #createStartError(replay: Replay): StartError {
    const { error, errors, notes = [] } = replay.run;
    const reason =
      (error ?? errors) === undefined ? "It neither listens on a port nor exports an app." : describeFailure(replay);
    const lines = [...notes, ...replay.printed.slice(-PRINTED_SHOWN)].map((line) => `\n    ${replay.mask(line)}`);
    return new StartError(
      {
        code: "RECORD",
        file: formatPath(".", this.#stack.entry.file),
        message: `The service does not start in the simulator. ${reason}${lines.join("")}`,
        expected: `${this.#stack.entry.isUnbuilt === true ? "a built project, or " : ""}a file that starts it, as --entry FILE names one. The recording is kept, and faultline record --replay tries it again`,
      },
      replay,
    );
  }
}

/** One point for listening, and one for each step that does what it did. */
function measureProgress(flow: Flow, { ports, results }: Replay): number {
  return Number(ports.has(APP)) + flow.filter(({ status }, i) => isSame(status, results[i])).length;
}

/** The first step differs. Those after it that differ too, and that began from the same copy, need no run of their own. */
function countLost(flow: Flow, { results }: Replay): number {
  const { before } = flow[0] as RecordedRequest;
  const index = flow.findIndex(
    (request, i) =>
      i > 0 &&
      (i >= results.length ||
        isSame(request.status, results[i]) ||
        listChangedStores(before, request.before).length > 0),
  );
  return index < 0 ? flow.length : index;
}
