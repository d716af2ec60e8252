// The requests of a run with their steps, across services. The console, the page and the exports all read this.
import { type Call, type CallEvent, nameCall, nameConnection } from "../trace/calls/call.ts";
import { CallTracker, type Delivery } from "../trace/calls/tracker.ts";
import { replayTrace } from "../trace/listeners.ts";
import type { Origins, SourceLine, Task } from "../trace/origins.ts";
import type { Micros, PointRecord, RecordId, StateRecord, TraceRecord } from "../trace/record.ts";

import type { Trace } from "../trace/trace.ts";
import { findRunCatalog } from "../catalog/catalog.ts";
import { Leases } from "../service/leases.ts";
import { CodeLocator, type CodeLocation } from "./code-locations.ts";
import type { RunResult } from "../results/result.ts";
import { FaultEffects } from "../results/why/fault-effects.ts";
import { WorldLog } from "../results/why/world-log.ts";

interface StepBase extends CodeLocation {
  readonly time: Micros;
  readonly record: RecordId;
  readonly node: string;
  /** Absent if no explaining run found it. */
  readonly request?: LoggedRequest | undefined;
  readonly stack: readonly SourceLine[];
}

export interface CallStep extends StepBase {
  readonly type: "call";
  readonly call: Call;
  /** When the program made the call, if it then waited for a connection. */
  readonly issuedAt?: Micros | undefined;
  /** The work of the server for it, if that runs Node.js. */
  readonly served?: LoggedRequest;
  /** Of a client that reports the results of its steps: its latest report. The attempts of one step have the same. */
  readonly report?: Report | undefined;
}

interface Report {
  readonly isFailure: boolean;
}

/** A printed line, or a change of a file. */
export interface PointStep extends StepBase {
  readonly type: "point";
  readonly point: PointRecord;
  /** Of the first line of a printed object: its beginning, in one line. */
  readonly joined?: string;
  /** True for a further line of a printed object or stack. */
  readonly isContinuation?: boolean;
}

export type RequestStep = CallStep | PointStep;

/** A request as its server handled it; or a job, a tick, a message or a start. */
export interface LoggedRequest extends Omit<Task, "caller"> {
  /** The call that it answers. */
  readonly inbound?: CallStep;
  /** In the order of their records. */
  readonly steps: readonly RequestStep[];
}

export interface RequestLog {
  /** In the order of their beginnings. */
  readonly requests: readonly LoggedRequest[];
  /** Every call, also those of clients and those without a known request. */
  readonly calls: readonly CallStep[];
  readonly points: readonly PointStep[];
  /** What arrived outside of calls, in a run of Node.js files. */
  readonly deliveries: readonly (Delivery & CallEvent)[];
  readonly places: CodeLocator;
  readonly leases: Leases;
  /** The record at which each fault started, by its id. */
  readonly faultStarts: ReadonlyMap<string, RecordId>;
  /** In a run with origins: the ends of processes, each with the fault behind it or `""`. */
  readonly processEnds: readonly { readonly state: StateRecord; readonly fault: string }[];
  /** Set if the steps from this time on were too many to keep. */
  readonly cutAt?: Micros | undefined;
}

type Open<Type> = { -readonly [Key in keyof Type]: Type[Key] };
type OpenRequest = Open<LoggedRequest> & { readonly steps: RequestStep[] };

const POINTS = ["stdout", "stderr", "disk.write", "disk.rename", "disk.remove", "disk.sync"];

/** A step takes about 2 KB of memory. A run with origins is short enough without this limit. */
const STEPS_MAX = 500_000;

/** The explanation, the page and the exports of a run share one pass over its records. */
const built = new WeakMap<
  Trace,
  { readonly origins: Origins | undefined; readonly stepsMax: number; readonly log: RequestLog }
>();

/** Joins the calls in a run's records with their origins. Without origins it has the calls and points alone. */
export function buildRequestLog(
  { result, trace }: { readonly result: RunResult; readonly trace: Trace },
  stepsMax = trace.origins ? Infinity : STEPS_MAX,
): RequestLog {
  const { origins } = trace;
  const known = built.get(trace);
  if (known?.stepsMax === stepsMax && known.origins === origins) return known.log;
  const requests = (origins?.tasks ?? []).map(({ caller: _, ...task }): OpenRequest => ({ ...task, steps: [] }));
  const findRequest = (task: number | undefined): OpenRequest | undefined =>
    task === undefined ? undefined : requests[task];
  const callOrigins = new Map(origins?.calls.map((one) => [nameCall(one), one]));
  const pointOrigins = new Map(origins?.points.map((one) => [one.record, one]));
  const calls: CallStep[] = [];
  const points: PointStep[] = [];
  const reports = new Map<string, Report>();
  const faultStarts = new Map<string, RecordId>();
  const ends: StateRecord[] = [];
  let cutAt: Micros | undefined;
  const isFull = (time: Micros): boolean => {
    if (calls.length + points.length >= stepsMax) cutAt ??= time;
    return cutAt !== undefined;
  };
  const catalog = findRunCatalog(result);
  const tracker = new CallTracker(catalog.decoders);
  const hasCode = (origins ?? result.files) !== undefined;
  const leases = new Leases(hasCode ? catalog.leases : [], tracker);
  const deliveries: (Delivery & CallEvent)[] = [];
  if (hasCode) tracker.listenToDeliveries((one, at) => isFull(at.time) || deliveries.push({ ...one, ...at }));
  tracker.listen((call, phase) => {
    if (phase !== "sent" || isFull(call.sent.time)) return;
    const { task, stack = [], issuedAt } = callOrigins.get(call.id) ?? {};
    const request = findRequest(task);
    const step: CallStep = {
      type: "call",
      ...call.sent,
      node: call.from,
      call,
      request,
      stack,
      issuedAt,
      report: reports.get(call.from),
    };
    calls.push(step);
    request?.steps.push(step);
  });
  const onPoint = (point: PointRecord): void => {
    if (isFull(point.time)) return;
    const { task, stack = [] } = pointOrigins.get(point.id) ?? {};
    const request = findRequest(task);
    const { time, id: record, node } = point;
    const step: PointStep = { type: "point", time, record, node, point, request, stack };
    points.push(step);
    request?.steps.push(step);
  };
  const onRecord = (record: TraceRecord): void => {
    if (record.kind === "point") onPoint(record);
    else if (record.kind === "state" && record.key === "process") {
      if (record.value === "down") ends.push(record);
    } else if (record.kind === "state") reports.set(record.node, { isFailure: record.value === "failed" });
    else if (record.kind === "invoke" && !reports.has(record.node)) reports.set(record.node, { isFailure: false });
    else if (record.kind === "fault" && record.phase === "start") faultStarts.set(record.fault, record.id);
  };
  replayTrace(trace, [
    tracker,
    leases,
    {
      triggers: [...POINTS.map((name) => `point:${name}`), "state:request", "state:process", "invoke", "fault"],
      on: onRecord,
    },
  ]);
  joinLines(points);
  const places = choosePlaces([...calls, ...points], requests, origins?.sources);
  linkServers(
    origins?.tasks ?? [],
    requests,
    Map.groupBy(calls, ({ call }) => nameConnection(call)),
  );
  const processEnds = origins === undefined ? [] : attributeEnds(ends, trace);
  const log = { requests, calls, points, deliveries, places, leases, faultStarts, processEnds, cutAt };
  if (hasCode) built.set(trace, { origins, stepsMax, log });
  return log;
}

function attributeEnds(ends: readonly StateRecord[], trace: Trace): RequestLog["processEnds"] {
  const effects = new FaultEffects(trace, new WorldLog(trace, ends.at(-1)?.id ?? -1));
  return ends.map((state) => ({ state, fault: effects.findFault(state.id) }));
}

/** No quotation has room for more of a printed object. */
const JOINED_MAX = 400;

/** An indented line or a closing bracket continues what its process has printed in the same moment. */
function joinLines(points: readonly Open<PointStep>[]): void {
  let head: Open<PointStep> | undefined;
  for (const step of points) {
    const { node, time, name, fields } = step.point;
    const text = String(fields["text"]);
    if (head?.time !== time || head.node !== node || head.point.name !== name || !/^[\s\]})]/.test(text)) {
      head = step;
      continue;
    }
    step.isContinuation = true;
    const first = String(head.point.fields["text"]);
    const { joined = first } = head;
    if (/[{[(]$/.test(first) && joined.length < JOINED_MAX) head.joined = `${joined} ${text.trim()}`;
  }
}

function choosePlaces(
  all: readonly RequestStep[],
  requests: readonly LoggedRequest[],
  sources: Origins["sources"] | undefined,
): CodeLocator {
  const known = all.filter(({ stack }) => stack.length > 0);
  const places = new CodeLocator(
    known.flatMap((step) => {
      if (step.type === "point") return [[step.point.name, step.stack] as const];
      return step.call.request.isHandshake === true ? [] : [[step.call.request.kind, step.stack] as const];
    }),
    sources,
  );
  const alone = known.filter(({ request }) => request === undefined).map((step) => [step]);
  for (const steps of [...requests.map((request) => request.steps), ...alone])
    for (const [i, place] of places.choose(steps.map(({ stack }) => stack)).entries())
      Object.assign(steps[i] as RequestStep, place);
  return places;
}

/** A server takes the requests of a connection in their order. */
function linkServers(
  tasks: readonly Task[],
  requests: OpenRequest[],
  byConnection: ReadonlyMap<string, Open<CallStep>[]>,
): void {
  const next = new Map<string, number>();
  for (const [i, { node, caller, record }] of tasks.entries()) {
    if (caller === undefined) continue;
    const key = nameConnection({ from: caller.node, port: caller.port, to: node });
    const steps = byConnection.get(key) ?? [];
    const request = requests[i] as OpenRequest;
    let at = next.get(key) ?? 0;
    // Calls that never reached a handler are skipped: a later one is there, and this one has another operation or was lost.
    const isSkipped = ({ call }: CallStep): boolean =>
      !call.request.operation.startsWith(request.name.replace(/…$|•••.*/s, "")) || call.received === undefined;
    while ((steps[at + 1]?.record ?? Infinity) <= record && isSkipped(steps[at] as CallStep)) at++;
    const inbound = steps[at];
    if (inbound === undefined || inbound.record > record) continue;
    next.set(key, at + 1);
    request.inbound = inbound;
    inbound.served = request;
  }
}
