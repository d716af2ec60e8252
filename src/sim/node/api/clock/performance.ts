import type { PerformanceObserver } from "node:perf_hooks";
import type { NodeProcess } from "../node-process.ts";
import type { Original, Shim, Shims } from "../shim.ts";
import { type Entry, createEntry, Timeline } from "./timeline.ts";

interface MarkOptions {
  readonly startTime?: unknown;
  readonly detail?: unknown;
}

interface MeasureOptions {
  readonly start?: unknown;
  readonly end?: unknown;
  readonly duration?: unknown;
  readonly detail?: unknown;
}

/** Startup milestones of Node.js, ms; their names are reserved. */
const MILESTONES = { nodeStart: 1, v8Start: 3, environment: 10, bootstrapComplete: 20, loopStart: 24, loopExit: -1 };

/** `performance`, with marks and measures of this process alone. */
export function performanceReadings({ time, timeline }: NodeProcess): Shims {
  const nodeTiming = (): object => ({
    name: "node",
    entryType: "node",
    startTime: 0,
    duration: time.now(),
    ...MILESTONES,
    idleTime: 0,
  });

  /** Creates a mark. Node.js itself rejects invalid names and options. */
  const createMark = (args: readonly unknown[], refuse: Original): Entry => {
    const [name, options] = args as readonly [unknown, (MarkOptions | null)?];
    const startTime = options?.startTime ?? time.now();
    const isRight = args.length > 0 && !(String(name) in MILESTONES) && typeof startTime === "number" && startTime >= 0;
    if (!isRight) return refuse(...args) as Entry;
    return { name: String(name), entryType: "mark", startTime, duration: 0, detail: copyOf(options?.detail) };
  };

  /** Resolves the start or end of a measure: a time, or a mark. */
  const moment = (given: unknown): number => {
    if (typeof given === "number") return given;
    const name = String(given);
    const found = (MILESTONES as Readonly<Record<string, number>>)[name] ?? timeline.timeOf(name);
    if (found === undefined) throw new DOMException(`The "${name}" performance mark has not been set`, "SyntaxError");
    return found;
  };
  const spanOf = (from: unknown, to: unknown): { readonly start: number; readonly end: number } => {
    const {
      start,
      end = to,
      duration,
    }: MeasureOptions = typeof from === "object" && from !== null ? from : { start: from };
    if (start !== undefined && end === undefined && duration !== undefined)
      return { start: moment(start), end: moment(start) + Number(duration) };
    const until = end === undefined ? time.now() : moment(end);
    if (start === undefined)
      return { start: duration === undefined || end === undefined ? 0 : until - Number(duration), end: until };
    return { start: moment(start), end: until };
  };

  return {
    "performance.now": () => time.now(),
    "performance.timeOrigin": () => time.origin,
    "performance.nodeTiming": nodeTiming,
    "performance.toJSON": () => ({
      nodeTiming: nodeTiming(),
      timeOrigin: time.origin,
      eventLoopUtilization: performance.eventLoopUtilization(),
    }),
    "performance.mark": (args, original, self) => timeline.add(PerformanceMark, createMark(args, original.bind(self))),
    "new PerformanceMark": (args, original) => createEntry(PerformanceMark, createMark(args, original)),
    "performance.measure": ([name, from, to], original) => {
      if (typeof name !== "string") return original(name);
      const { start, end } = spanOf(from ?? undefined, to);
      const detail = copyOf((from as MeasureOptions | undefined)?.detail);
      return timeline.add(PerformanceMeasure, {
        name,
        entryType: "measure",
        startTime: start,
        duration: end - start,
        detail,
      });
    },
    "performance.getEntries": () => timeline.find({}),
    "performance.getEntriesByName": ([name, type]) => timeline.find({ name: String(name), type }),
    "performance.getEntriesByType": ([type]) => timeline.find({ type: String(type) }),
    "performance.clearMarks": ([name]) => {
      timeline.clear("mark", name as string | undefined);
    },
    "performance.clearMeasures": ([name]) => {
      timeline.clear("measure", name as string | undefined);
    },
  };
}

function copyOf(detail: unknown): unknown {
  return detail === undefined || detail === null ? null : structuredClone(detail);
}

type Callback = (list: object, observer: PerformanceObserver) => void;

interface Observation {
  readonly types: Set<unknown>;
  /** Entries that were not delivered yet. */
  records: Entry[];
}

/** `PerformanceObserver`, which receives only the marks and measures of its own process. */
export function performanceObservers({ timers, timeline }: NodeProcess): Shims {
  const callbacks = new WeakMap<object, Callback>();
  const observations = new Map<PerformanceObserver, Observation>();

  const tell = (observer: PerformanceObserver, observation: Observation, entry: Entry): void => {
    if (observation.records.push(entry) > 1) return;
    timers.soon(() => {
      const records = observation.records.splice(0);
      if (records.length > 0) callbacks.get(observer)?.(new Timeline(records).asList(), observer);
    });
  };
  timeline.onEntry = (entry) => {
    for (const [observer, observation] of observations)
      if (observation.types.has(entry.entryType)) tell(observer, observation, entry);
  };

  const observe: Shim = ([options], _original, self) => {
    const observer = self as PerformanceObserver;
    const { entryTypes, type, buffered } = options as Parameters<PerformanceObserver["observe"]>[0] & {
      readonly entryTypes?: readonly string[];
      readonly type?: string;
    };
    const observation = observations.get(observer) ?? { types: new Set(), records: [] };
    observations.set(observer, observation);
    for (const one of entryTypes ?? [type]) observation.types.add(one);
    if (buffered === true) for (const entry of timeline.find({ type })) tell(observer, observation, entry);
  };
  return {
    "new PerformanceObserver": (args, original) => {
      const observer = original(...args) as object;
      callbacks.set(observer, args[0] as Callback);
      return observer;
    },
    "PerformanceObserver.observe": observe,
    "PerformanceObserver.disconnect": (_args, _original, self) => {
      observations.delete(self as PerformanceObserver);
    },
    "PerformanceObserver.takeRecords": (_args, _original, self) =>
      observations.get(self as PerformanceObserver)?.records.splice(0) ?? [],
  };
}
