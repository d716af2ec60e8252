// A run that follows the code of its programs. `code-watcher` sees what they do, and `socket-notes` passes that on to their calls.
// For the rules, `chains` knows the earlier steps of the running code. For an explanation, `flow` and `tasks` know its request, and
// `project-code` its lines. This file collects the results.
import type { CallPlace } from "../../sim/faults/trigger.ts";
import type { Step } from "../../trace/calls/step.ts";
import type { CallTracker } from "../../trace/calls/tracker.ts";
import {
  ORIGINS_VERSION,
  type ErrorOrigin,
  type Origin,
  type Origins,
  type SourceLine,
  type Task,
  type LeaseOrigin,
} from "../../trace/origins.ts";
import type { PointRecord, RecordId, SentRecord, StateRecord } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import { STEP_EVENTS, type FollowedTasks } from "../../trace/tasks/steps.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import { parseFrames } from "../../lab/run/stack-frames.ts";
import { chains } from "./chains.ts";
import { CodeWatcher, type WatcherOptions } from "./code-watcher.ts";
import { isOwn, type CodeFrame, type StepNote } from "./scope.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import type { CodeObserver, RunHooks } from "../../lab/run/extension.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { sandbox } from "../../sim/node/patches/sandbox.ts";
import { ClockReads } from "./clock-reads.ts";

type Noted<Key extends "calls" | "points" | "faults"> = readonly [
  StepNote | undefined,
  Omit<Origins[Key][number], keyof Origin>,
];

const POINTS = ["stdout", "stderr", "disk.write", "disk.rename", "disk.remove", "disk.sync"];

/** Events of components, whose lines of code the steps of a violation name. */
const COMPONENT_EVENTS = [
  ...["fence.pass", "fence.config", "election.config", "breaker.config", "lock.unavailable"].map(
    (name) => `point:${name}`,
  ),
  "state:lock>*",
];

/** A line that leads to this many different stacks in a package mounts an application. */
const MOUNT_WAYS = 5;

interface OriginOptions extends WatcherOptions {
  /** The one that the rules of the run read. */
  readonly tracker: CallTracker;
  readonly faultKinds: Scenario["catalog"]["faultKinds"];
}

export interface FollowOptions extends Partial<
  Pick<WatcherOptions, "hasLines" | "hasSteps" | "mayGiveUp" | "onExposed">
> {
  /** Whether the origins have the messages too. Default: if this run fails. */
  readonly listsMessages?: boolean;
}

export interface FollowingHooks extends RunHooks {
  /** The steps so far, with the option `hasSteps`. */
  readTasks(): FollowedTasks | undefined;
  /** {@link CodeWatcher.isExposed} */
  isExposed(): boolean;
  /** The lines of the project that have made a call, from the innermost: `shop.mjs:30`. */
  findLines(place: CallPlace, operation: string): string[];
  /** The longer uses of the connections of pools; `undefined` if no program has a pool. */
  listLeases(): Pick<LeaseOrigin, "takenAt" | "releasedAt">[] | undefined;
}

/** By default, notes the request and the line of code behind each step in `trace.origins`. The digest stays the same. */
export async function noteOrigins(
  { catalog: { packs, decoders, faultKinds } }: Scenario,
  { listsMessages, hasLines = true, hasSteps = true, mayGiveUp = false, onExposed }: FollowOptions = {},
): Promise<FollowingHooks> {
  const drivers = (await Promise.all(packs.flatMap((pack) => pack.drivers?.() ?? []))).flat();
  let log: OriginLog | undefined;
  return {
    views: [callsView],
    watchCode({ trace, checkers }) {
      log = new OriginLog(trace, {
        tracker: checkers.read(callsView),
        faultKinds,
        decoders,
        drivers,
        hasLines,
        hasSteps,
        mayGiveUp,
        onExposed,
      });
      return log;
    },
    readTasks: () => log?.readTasks(),
    findLines({ connection, index }, operation) {
      const frames = log?.watcher.sockets.find(connection, index, operation)?.frames ?? [];
      return frames.filter(isOwn).map(({ source: { file, line } }) => `${file}:${line}`);
    },
    listLeases() {
      const waits = log?.watcher.tasks.waits;
      return waits?.hasPools === true ? waits.listLeases().map(([, lease]) => lease) : undefined;
    },
    isExposed: () => log?.watcher.isExposed === true,
    annotate(trace, result) {
      if (log?.watcher.isFollowing === true && hasLines)
        trace.origins = log.finish(result, listsMessages ?? result.outcome === "violated");
    },
  };
}

/** Collects the origins of one run. */
class OriginLog implements CodeObserver {
  readonly watcher: CodeWatcher;
  readonly #calls: Noted<"calls">[] = [];
  readonly #points: Noted<"points">[] = [];
  readonly #rejections: Noted<"points">[] = [];
  readonly #faults: Noted<"faults">[] = [];
  readonly #clockReads: ClockReads;
  /** The latest sync that completed outside the code of its process. */
  #sync: RecordId | undefined;

  constructor(trace: TraceWriter, { tracker, faultKinds, ...options }: OriginOptions) {
    this.watcher = new CodeWatcher(trace, options);
    this.#clockReads = new ClockReads(this.watcher.code, faultKinds);
    const { steps, hasLines } = this.watcher;
    tracker.listen((call, phase) => {
      if (phase !== "sent" || !this.watcher.isFollowing) return;
      const { from, port, to, index, sent } = call;
      const note = this.watcher.sockets.take(call);
      if (note?.step !== undefined) steps?.calls.set(call.id, note.step);
      if (hasLines && isKnown(note))
        this.#calls.push([note, { from, port, to, index, ...(note.time < sent.time && { issuedAt: note.time }) }]);
    });
    if (steps !== undefined)
      trace.listen({
        triggers: STEP_EVENTS,
        on({ id }) {
          if (!steps.claimForHeld(id)) chains.add("event", { record: id });
        },
      });
    if (!hasLines) return;
    trace.listen({ triggers: POINTS.map((name) => `point:${name}`), on: (point: PointRecord) => this.#onPoint(point) });
    trace.listen({ triggers: COMPONENT_EVENTS, on: ({ id }) => this.#onComponentEvent(id) });
    trace.listen({ triggers: ["state:process"], on: (record: StateRecord) => this.#onProcess(record) });
    trace.listen({ triggers: ["sent"], on: (sent: SentRecord) => this.watcher.messages.onSent(sent) });
    trace.listen(this.#clockReads);
    this.watcher.onClockRead = (call) => this.#clockReads.note(sandbox.node ?? "", { call, time: trace.time });
    this.watcher.onJob = (note) => {
      if (this.#sync !== trace.cause) return;
      if (isKnown(note)) this.#points.push([note, { record: this.#sync }]);
      this.#sync = undefined;
    };
  }

  stop(): void {
    this.watcher.stop();
  }

  readTasks(): FollowedTasks | undefined {
    const { steps, sockets, isFollowing } = this.watcher;
    if (!isFollowing) return undefined;
    const unsent = sockets.listUnsent().flatMap(([{ step }, call]) => (step === undefined ? [] : { ...call, step }));
    return steps && { all: steps.all, calls: steps.calls, records: steps.records, unsent };
  }

  /** Called in the event of the step at which a fault is to start. */
  readonly onFaultStep = (fault: string, step: Step, place: CallPlace | undefined): void => {
    const { operation, kind, request } = step;
    this.#faults.push([this.#findNote(step, place), { fault, text: request?.summary ?? operation, kind }]);
  };

  #findNote({ type, operation }: Step, place: CallPlace | undefined): StepNote | undefined {
    const { sockets } = this.watcher;
    if (place !== undefined) return sockets.find(place.connection, place.index, operation);
    return type === "write" ? sockets.sender : this.watcher.noteFileCall();
  }

  finish({ digest, faults, errors = [], verdicts }: RunResult, listsMessages: boolean): Origins {
    const started = new Set(faults.filter(({ startedAt }) => startedAt >= 0).map(({ id }) => id));
    const startedFaults = this.#faults.filter(([, { fault }]) => started.has(fault));
    const waits = this.watcher.tasks.waits.listWaits();
    const leases = this.watcher.tasks.waits.listLeases();
    const unsent = this.watcher.sockets.listUnsent();
    const notes = [
      ...this.#calls,
      ...unsent,
      ...this.#points,
      ...this.#rejections,
      ...startedFaults,
      ...waits,
      ...leases,
    ].flatMap(([note]) => note ?? []);
    const tasks = this.watcher.tasks.list(new Set(notes.map(({ task }) => task)));
    const indexes = new Map<Task | undefined, number>(tasks.map((task, i) => [task, i]));
    const findStack = createStackFinder(notes);
    const complete = <Rest>([note, rest]: readonly [StepNote | undefined, Rest]): Rest & Origin => {
      const task = indexes.get(note?.task);
      return { ...rest, ...(task !== undefined && { task }), stack: note === undefined ? [] : findStack(note) };
    };
    const files = new Set(notes.flatMap((note) => findStack(note).map(({ file }) => file)));
    const thrown = errors.map(({ record, stack, node, time }): ErrorOrigin => {
      const unheard = this.watcher.unheardErrors.findLast((one) => one.node === node && one.time === time);
      if (unheard === undefined)
        return { record, stack: parseFrames(stack).filter(({ file }) => this.watcher.code.addSource(file)) };
      const frames = unheard.creation?.frames.filter(({ isImported }) => !isImported) ?? [];
      return { record, emitter: unheard.name, stack: frames.map(({ source }) => source) };
    });
    const messages = listsMessages ? this.watcher.messages.list() : [];
    const clockReads = listsMessages ? this.#clockReads.list() : [];
    for (const { file } of [...thrown, ...messages, ...clockReads].flatMap(({ stack }) => stack)) files.add(file);
    const assertions = verdicts.flatMap(
      ({ violation }) => /^(.*):\d+$/.exec(String(violation?.facts?.["place"]))?.[1] ?? [],
    );
    for (const file of assertions) if (this.watcher.code.addSource(file)) files.add(file);
    return {
      schema: ORIGINS_VERSION,
      digest,
      tasks,
      calls: this.#calls.map(complete),
      ...(unsent.length > 0 && { unsent: unsent.map(complete) }),
      points: this.#points.map(complete),
      faults: startedFaults.map(complete),
      errors: thrown,
      ...(this.#rejections.length > 0 && { rejections: this.#rejections.map(complete) }),
      ...(messages.length > 0 && { messages }),
      ...(clockReads.length > 0 && { clockReads }),
      waits: waits.map(complete),
      leases: leases.map(complete),
      sources: Object.fromEntries([...files].map((file) => [file, this.watcher.code.readText(file)])),
    };
  }

  /** It belongs to no task, since it is no step of a request. */
  #onComponentEvent(record: RecordId): void {
    const frames = this.watcher.code.readFrames().filter(isOwn);
    if (frames.length > 0) this.#points.push([{ task: undefined, frames, time: 0 }, { record }]);
  }

  #onProcess({ id, node, fields }: StateRecord): void {
    const note = fields["reason"] === "uncaught" ? this.watcher.tasks.findRejectedCall(node) : undefined;
    if (note !== undefined) this.#rejections.push([note, { record: id }]);
  }

  #onPoint({ id, name }: PointRecord): void {
    const note = this.watcher.noteFileCall();
    if (isKnown(note)) this.#points.push([note, { record: id }]);
    else if (name === "disk.sync") this.#sync = id;
  }
}

/** The frames of an imported package count where the project has none, or where its line only hands the request to the package. */
function createStackFinder(notes: readonly StepNote[]): (note: StepNote) => SourceLine[] {
  const name = (frame: CodeFrame | undefined): string => (frame === undefined ? "" : `${frame.row} ${frame.path}`);
  const ways = new Map<string, Set<string>>();
  for (const { frames } of notes) {
    const depth = frames.findIndex(isOwn);
    if (depth <= 0) continue;
    const key = name(frames[depth]);
    ways.set(key, (ways.get(key) ?? new Set<string>()).add(frames.slice(0, depth).map(name).join()));
  }
  return ({ frames }) => {
    const own = frames.filter(isOwn);
    const isMount = own.length === 0 || (ways.get(name(own[0]))?.size ?? 0) >= MOUNT_WAYS;
    return (isMount ? frames : own).map(({ source }) => source);
  };
}

function isKnown(note: StepNote | undefined): note is StepNote {
  return note !== undefined && (note.task !== undefined || note.frames.length > 0);
}
