import { chooseDrain, inTurn, type DrainMode } from "../sim/node/patches/drain.ts";
import { watchResources } from "../sim/node/patches/resource-watch.ts";
import { readFullStack, sandbox } from "../sim/node/patches/sandbox.ts";
import { RECORD_KINDS, type RecordId, type TraceRecord } from "../trace/record.ts";
import type { TraceListener } from "../trace/listeners.ts";
import type { Trace } from "../trace/trace.ts";
import type { ProgramError } from "../sim/process/node-world.ts";
import { recordText } from "../trace/text-trace.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import { placeOf, programFrames } from "../lab/run/stack-frames.ts";
import { examine } from "../examine/examine.ts";

/** One place at which a program lets something in that no seed decides. */
export interface Leak {
  /**
   * `escape`: an intercepted call. `resource`: a real resource that was opened without one. `outside`: code of a node
   * that ran outside any event. `rejection`: an unhandled rejection.
   */
  readonly kind: "escape" | "resource" | "outside" | "rejection";
  /** The call, as people write it, or what was rejected. */
  readonly what: string;
  /** Its program has `ambient: "refuse"`: it takes everything from its ports. */
  readonly isRefused?: boolean;
  /** The next step, if {@link Leak.what} does not determine it. */
  readonly advice?: string;
  /** `""` if unknown. */
  readonly node: string;
  /** Virtual time, µs. */
  readonly timeUs: number;
  /** The record whose handling leaked, −1 for none, and its text. */
  readonly record: RecordId;
  readonly event: string;
  /** `file:line:col`; absent when the stack has no frame of the program's. */
  readonly place?: string;
  readonly stack: readonly string[];
  /** Number of occurrences at the same place of the same node. */
  readonly times: number;
}

export interface Checkup {
  readonly leaks: readonly Leak[];
  readonly run: FinishedRun;
}

/** Short, and with a wait after each of the first, so that what is late from the real world finds the run still going on. */
const SLICE_EVENTS = 128;
const WAITS = 20;
const WAIT_MS = 5;
const STACK_FRAMES = 50;

/** Which drain the kernel uses on this runtime. */
export function ownDrain(): Promise<DrainMode> {
  return inTurn(chooseDrain);
}

/**
 * Installs the patches before code loads, so that globals which it captures are patched too. @returns the undo
 * function.
 */
export function installSandbox(): () => void {
  sandbox.install();
  return () => sandbox.dispose();
}

/**
 * Runs a scenario once to see where its programs leave the simulation. It does not end at the first place: what only reads gets the
 * real value, anything else throws into the program.
 */
export async function checkUp(loaded: LoadedScenario, options: { readonly seed: string }): Promise<Checkup> {
  const found = new Findings();
  let waits = 0;
  const framesBefore = Error.stackTraceLimit;
  Error.stackTraceLimit = STACK_FRAMES;
  const isTick = (await ownDrain()) === "tick";
  const unwatch = isTick ? watchResources() : () => undefined;
  try {
    let rejections: readonly ProgramError[] = [];
    const run = await examine({
      scenario: loaded,
      seed: options.seed,
      keepTrace: true,
      batchEvents: SLICE_EVENTS,
      listeners: [outsideListener(found)],
      betweenBatches: async () => {
        if (waits++ < WAITS) await new Promise((resolve) => setTimeout(resolve, WAIT_MS));
      },
      onErrors: (errors) => (rejections = errors.filter(({ isRejection }) => isRejection)),
      onNonDeterministicCall: ({ api, node, timeUs, record, stack, isRefused, advice }) =>
        found.add({
          kind: / \([A-Za-z0-9]+\)$/.test(api) ? "resource" : "escape",
          what: api,
          isRefused,
          ...(advice && { advice }),
          node,
          timeUs,
          record,
          stack,
        }),
    });
    for (const { node, time, error, record } of rejections) {
      const what = `${error.name}: ${error.message}`;
      found.add({ kind: "rejection", what, node, timeUs: time, record, stack: readFullStack(error) });
    }
    return { leaks: found.leaks(run.trace), run };
  } finally {
    unwatch();
    Error.stackTraceLimit = framesBefore;
  }
}

/** Sees what a program says while no event runs. */
function outsideListener(found: Findings): TraceListener {
  return {
    triggers: ["sent", "state", "point", "invoke", "complete"],
    on(record) {
      // A record with a cause was written within an event, such as a FIN for a killed process.
      if (sandbox.node !== undefined || record.cause >= 0 || isOfTheWorld(record)) return;
      const stack = readFullStack(new Error("Where it was written."));
      const { node, time: timeUs } = record;
      found.add({ kind: "outside", what: recordText(record), node, timeUs, record: -1, stack });
    },
  };
}

function isOfTheWorld(record: TraceRecord): boolean {
  return (record.kind === "state" || record.kind === "point") && record.origin === "world";
}

type Finding = Omit<Leak, "event" | "place" | "stack" | "times"> & { readonly stack: string };

/** Leaks in the order in which they were first seen, each place of a node once. */
class Findings {
  readonly #byPlace = new Map<string, { first: Finding; frames: readonly string[]; times: number }>();

  add(finding: Finding): void {
    const frames = programFrames(finding.stack);
    const key = [finding.kind, finding.kind === "outside" ? "" : finding.what, finding.node, placeOf(frames)].join(
      "\n",
    );
    const known = this.#byPlace.get(key);
    if (known === undefined) this.#byPlace.set(key, { first: finding, frames, times: 1 });
    else known.times++;
  }

  leaks(trace: Trace | undefined): Leak[] {
    return [...this.#byPlace.values()].map(({ first, frames, times }) => {
      const place = placeOf(frames);
      const event = formatEvent(trace, first.record);
      return { ...first, event, stack: frames, times, ...(place === undefined ? {} : { place }) };
    });
  }
}

/** Event that a node was handling, as one line; `""` for none. */
export function formatEvent(trace: Trace | undefined, record: RecordId): string {
  return trace === undefined || record < 0 || record >= trace.count ? "" : recordText(trace.record(record));
}

/** Takes down who writes one record: the program's frames, once it is written. */
export class WriterOf implements TraceListener {
  readonly triggers = RECORD_KINDS;
  readonly #record: RecordId;
  #stack = "";

  constructor(record: RecordId) {
    this.#record = record;
  }

  /** Innermost first; none for what the world itself writes. */
  get frames(): readonly string[] {
    return programFrames(this.#stack);
  }

  on(record: TraceRecord): void {
    if (record.id !== this.#record) return;
    const before = Error.stackTraceLimit;
    Error.stackTraceLimit = STACK_FRAMES;
    this.#stack = readFullStack(new Error("Where it was written."));
    Error.stackTraceLimit = before;
  }
}
