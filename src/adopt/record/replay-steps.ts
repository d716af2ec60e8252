// Sends a list of steps once in the simulator, and notes what each of them gets, and what went wrong on the way.
import { stripVTControlCharacters } from "node:util";
import type { Steering } from "../../lab/run/extension.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { createMask } from "../../catalog/find-secrets.ts";
import { STEP_POINT } from "../../packs/http/workload/client.ts";
import { CallTracker } from "../../trace/calls/tracker.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { RunResult } from "../../results/result.ts";
import { shorten } from "../../text/words.ts";
import type { Terminal } from "../terminal.ts";
import type { Keys } from "./step-keys.ts";
import { examine } from "../../examine/examine.ts";

export interface StepResult {
  /** 0 without an answer. */
  readonly status: number;
  /** The status and the start of the answer. */
  readonly answer: string;
  /** Set if the answer lacks a value to keep. */
  readonly problem: string | undefined;
  /** The last call of the service that failed, or else the last error that it printed. */
  readonly failure: string | undefined;
  /** A host that the service looked for in vain. */
  readonly unknownHost: string | undefined;
}

export interface Replay {
  /** Shorter than the list if the run ended early. */
  readonly results: readonly StepResult[];
  /** The ports that each node listened on. */
  readonly ports: ReadonlyMap<string, readonly number[]>;
  /** The last lines that the programs printed. */
  readonly printed: readonly string[];
  readonly run: RunResult;
  /** Hides the secrets of the run in a text. */
  readonly mask: (text: string) => string;
}

const LINES_KEPT = 50;
const TEXT_MAX = 160;
const ERROR_LINE = /error|exception|failed|\bE[A-Z]{5,}\b/i;

/** The keys of a scenario that sends these steps, and goes on whatever they get. */
export function createReplayKeys(workload: Keys): Keys {
  // A redirect is followed unless the recording has it as the answer.
  const steps = (workload["steps"] as readonly Keys[]).map((step) => {
    const isRedirect = Math.floor(Number(step["expect"]) / 100) === 3;
    return { ...step, expect: ["2xx", "4xx", "5xx", ...(isRedirect ? ["3xx"] : [])] };
  });
  return { workload: [{ ...workload, keepGoing: true, steps }], checks: ["no-uncaught-exception"] };
}

/** @param loaded  A scenario with the keys of {@link createReplayKeys}. */
export async function replaySteps(loaded: LoadedScenario, terminal: Terminal, title: string): Promise<Replay> {
  let watcher = new ReplayWatcher(loaded);
  const connect = ({ cluster }: Steering): void => {
    const { onListen } = cluster;
    cluster.onListen = (id, port) => {
      if (port !== undefined) watcher.ports.set(id, [...(watcher.ports.get(id) ?? []), port]);
      onListen?.(id, port);
    };
  };
  const { result } = await terminal.withStatus(({ signal, show }) =>
    examine({
      scenario: loaded,
      seed: "1",
      extensions: [() => ({ connect })],
      listeners: () => (watcher = new ReplayWatcher(loaded)).listeners,
      signal,
      onTime: () => show(() => title),
      guardsMemory: true,
    }),
  );
  const { results, ports, printed } = watcher;
  return { results, ports, printed, run: result, mask: createMask({ result }) };
}

class ReplayWatcher {
  readonly results: StepResult[] = [];
  readonly ports = new Map<string, number[]>();
  readonly printed: string[] = [];
  readonly listeners: TraceListener[];
  /** The troubles of the step that is under way. */
  #seen: { call?: string; line?: string; unknownHost?: string } = {};

  constructor({ scenario }: LoadedScenario) {
    const tracker = new CallTracker(scenario.catalog.decoders);
    tracker.listen(({ to, protocol, request, answered }, phase) => {
      if (phase !== "answered" || answered === undefined || answered.outcome === "ok" || protocol === "http") return;
      this.#seen.call = `${to} answered "${shorten(request.operation, TEXT_MAX / 2)}" with ${shorten(answered.text, TEXT_MAX)}`;
    });
    const points: TraceListener = {
      triggers: ["invoke", "point:stdout", "point:stderr", "point:dns.unknown", `point:${STEP_POINT}`],
      on: (record) => {
        if (record.kind === "point") this.#onPoint(record.fields);
        else this.#seen = {};
      },
    };
    this.listeners = [tracker, points];
  }

  #onPoint({ text, name, index, status, answer, problem }: Keys): void {
    if (typeof name === "string") this.#seen.unknownHost = name;
    else if (typeof text === "string") {
      const line = shorten(stripVTControlCharacters(text).trim(), TEXT_MAX);
      if (/\w/.test(line) && !line.startsWith("at ") && this.printed.push(line) > LINES_KEPT) this.printed.shift();
      if (ERROR_LINE.test(line) && !line.startsWith("at ")) this.#seen.line ??= `the service printed "${line}"`;
    } else {
      const { call, line, unknownHost } = this.#seen;
      const result = { status: Number(status), answer: answer as string, problem: problem as string | undefined };
      this.results[Number(index)] = { ...result, failure: call ?? line, unknownHost };
    }
  }
}

/** The index of the first step that does not do what it did in the recording; −1 if all do. */
export function findDifference(
  requests: readonly { readonly status: number }[],
  { results }: Replay,
  from = 0,
): number {
  return requests.findIndex(({ status }, i) => i >= from && !isSame(status, results[i]));
}

export function isSame(status: number, result: StepResult | undefined): boolean {
  return result?.status === status && result.problem === undefined;
}

/** The reason why a run ended early, or never answered. */
export function describeFailure({ run: { error, errors, verdicts, unproven, outcome }, mask }: Replay): string {
  const violation = verdicts.find((verdict) => verdict.violation !== undefined)?.violation;
  return mask(
    error?.message ?? errors?.[0]?.message ?? violation?.message ?? unproven?.[0] ?? `the run is ${outcome}.`,
  );
}
