// Removes faults from a failed run, and fits the others to the run that remains. The faults of a recipe follow each other and their
// roles, and need only new links. Those of a dense storm or of a file were written for the run that the removed ones shaped:
//
//   - They name nodes. Without an earlier failover, the node that they name is not the leader.
//   - They count calls from the start of the run. Without an earlier outage, the 24th call comes seconds earlier, and apart from the
//     faults with a fixed time that belong to it.
//   - They draw their files from those that exist, which differ too.
//
// So the remaining faults follow the leader, count their calls from a time, and name their files. What is left is chance: every
// latency after the change is another draw. The caller therefore tries a removal with several timings.
import { createNodeNames } from "../../lab/scenario/check-calls.ts";
import { dropFaults, renameEnds } from "../../lab/scenario/drop-faults.ts";
import type { FaultInput, Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { isStartOrder } from "../../lab/scenario/start-order.ts";
import { findFollowed } from "../../sim/faults/relations.ts";
import { isAtCall, parseSign, readAtCall } from "../../sim/faults/trigger.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Trace } from "../../trace/trace.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import { HISTORY_MIN, withFaults } from "./candidates.ts";
import type { Evidence } from "./evidence.ts";

/** One way to place the faults that remain. */
export interface Timing {
  /** True if the later faults move up to the start of the first removed one, and the load gets shorter by that much. */
  readonly closesGap?: boolean;
  /** Delays all faults. */
  readonly offset?: Micros;
  /** True if the faults keep their nodes, as those must that depend on the data of a node. */
  readonly keepsNodes?: boolean;
}

const MS: Micros = 1_000;
/** A call is counted when it begins, which is this much before a fault at its answer starts. */
const CALL_LEAD: Micros = 50 * MS;
/** The load goes on for at least so long after the last fault, and after a violation that it showed. */
const LOAD_AFTER: Micros = 1_500 * MS;
/** And for at most so long after such a violation. The search may have waited in vain for a recovery, which each trial that passes would repeat. */
const LOAD_AFTER_MAX: Micros = 5_000 * MS;

/** @param removed  Faults of `input`, whose run gave the evidence. */
export function removeFaults(
  input: ScenarioInput,
  removed: readonly FaultInput[],
  { evidence, timing }: { readonly evidence: Evidence; readonly timing: Timing },
): ScenarioInput {
  const { closesGap = false, offset = 0, keepsNodes = false } = timing;
  const { of } = evidence;
  const kept = dropFaults(
    input.faults ?? [],
    removed.map(({ id }) => id),
    { run: evidence.run, closesGap },
  );
  const byStart = (a: FaultInput, b: FaultInput): number => of(a).from - of(b).from;
  const started = kept.filter((fault) => !isStartOrder(fault) && of(fault).from >= 0).sort(byStart);
  const [firstRemoved] = removed.filter((fault) => of(fault).hadEffect).sort(byStart);
  // The run stays the same up to this time.
  const changedAt = firstRemoved === undefined ? Infinity : of(firstRemoved).from;
  const later = started.filter((fault) => of(fault).from > changedAt);
  const [next] = later;
  const isBetweenFaults = started.every((fault) => later.includes(fault) || of(fault).to < changedAt);
  const gap = closesGap && next !== undefined && isBetweenFaults ? floorToMs(of(next).from - changedAt) : 0;
  const followsLeader = !keepsNodes && isBetweenFaults && firstRemoved !== undefined && next !== undefined;
  const rename = createSwap(followsLeader ? [of(next).leader, of(firstRemoved).leader] : [], evidence);

  const findShift = (fault: FaultInput): Micros => offset - (later.includes(fault) ? gap : 0);
  const refit = (fault: FaultInput): FaultInput => {
    if (findFollowed(fault) !== undefined || (input.faults ?? []).every((own) => own !== fault)) return fault;
    if (later.includes(fault)) return moveFault(renameNodes(fault, rename), findShift(fault), evidence);
    return offset !== 0 && started.includes(fault) ? moveFault(fault, offset, evidence) : fault;
  };
  const candidate = { ...withFaults(input, kept), faults: kept.map(refit) };
  if (!closesGap || started.length === 0 || input.explore?.tail !== undefined) return candidate;

  const endBefore = Math.max(...(input.faults ?? []).map((fault) => of(fault).to));
  const ends = started.map((fault) => of(fault).to + findShift(fault));
  const isSeenInLoad = evidence.failedAt < endBefore + LOAD_AFTER;
  const end = Math.max(...ends, isSeenInLoad ? evidence.failedAt - gap + offset : 0);
  const most = isSeenInLoad ? end + LOAD_AFTER_MAX : Infinity;
  return withShorterLoad(candidate, { by: endBefore - end, least: end + LOAD_AFTER, most });
}

/** Exchanges two nodes of one group, and leaves all other names alone. */
function createSwap([a, b]: readonly (string | undefined)[], { scenario }: Evidence): (name: string) => string {
  const areAlike = scenario.nodeList.groups.some(({ ids }) => ids.includes(a ?? "") && ids.includes(b ?? ""));
  if (a === undefined || b === undefined || !areAlike) return (name) => name;
  return (name) => (name === a ? b : name === b ? a : name);
}

function renameNodes(fault: FaultInput, rename: (name: string) => string): FaultInput {
  const visit = (value: unknown): unknown => {
    if (typeof value === "string") return rename(value);
    if (Array.isArray(value)) return value.map(visit);
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, visit(inner)]));
  };
  const { id, kind, at } = fault;
  return { ...(visit(fault) as object), id, kind, ...(isAtCall(at) && { at: renameEnds(at, rename) }) } as FaultInput;
}

/** Makes the start of a fault independent of the run before it. */
function moveFault(fault: FaultInput, shift: Micros, { scenario, run, of }: Evidence): FaultInput {
  const { at, until } = fault;
  if (at === undefined) return fault;
  // The evidence has the times of the run, and not those from the fault's own origin.
  const start = of(fault).from - (run.faults.find(({ id }) => id === fault.id)?.origin ?? 0) + shift;
  const end = typeof until === "string" ? parseDuration(until) : undefined;
  const moved = { ...fault, ...(end !== undefined && { until: formatDuration(end + shift) }) };
  if (start < 0) return fault;
  if (!isAtCall(at)) return { ...moved, at: formatDuration(start) };
  if (parseSign(readAtCall(at).text) !== undefined)
    return {
      ...moved,
      at: { ...at, since: formatDuration(Math.max(0, (parseDuration(at.since ?? "") ?? 0) + shift)) },
    };
  // The client that made the call may be at another node now.
  const names = createNodeNames(scenario);
  const { clientIds } = scenario.nodeList;
  const { nth, since, ...call } = renameEnds(at, (name) =>
    clientIds.includes(name) ? (names(name)[1] ?? name) : name,
  );
  // The first of its kind is a rare step, which a time could only miss.
  if (nth === undefined && since === undefined) return moved;
  return { ...moved, at: { ...call, since: formatDuration(Math.max(MS, floorToMs(start - CALL_LEAD))) } };
}

/** Only a generated history is judged alike at any length. */
function withShorterLoad(
  input: ScenarioInput,
  { by, least, most }: Record<"by" | "least" | "most", Micros>,
): ScenarioInput {
  if (input.workload === undefined || input.duration !== undefined || (input.finally ?? []).length > 0) return input;
  const workload = input.workload.map((entry) => {
    const until = parseDuration(entry.until ?? "");
    if (until === undefined || (entry.client === undefined && !("generator" in entry))) return entry;
    const end = Math.ceil(Math.max(Math.min(until - by, most), least, HISTORY_MIN) / (100 * MS)) * 100 * MS;
    return end < until ? { ...entry, until: formatDuration(end) } : entry;
  });
  return { ...input, workload };
}

/**
 * Writes down the file that each fault has chosen, and the bytes that it has cut.
 *
 * @param options.isExact  False keeps a `*` behind the path of `bit-rot`, which then draws the same bits as before.
 */
export function pinFiles(input: ScenarioInput, { of }: Evidence, { isExact }: { isExact: boolean }): ScenarioInput {
  const pin = (fault: FaultInput): FaultInput => {
    const { damage } = of(fault);
    const [{ path, how, bytes } = {}] = damage;
    if (typeof path !== "string" || damage.some((other) => other["path"] !== path)) return fault;
    if (fault.kind === "damage") {
      const isCut = how === "truncate" && damage.length === 1 && Number(bytes) > 0;
      return { ...fault, path, ...(isCut && { bytes }) } as FaultInput;
    }
    const choosesFile = "path" in fault && String(fault.path).includes("*");
    return choosesFile ? { ...fault, path: isExact ? path : `${path}*` } : fault;
  };
  return input.faults === undefined ? input : { ...input, faults: input.faults.map(pin) };
}

/**
 * Takes the spares that never ran out of the faults. They are left over when the fault that added them has gone.
 *
 * @returns `undefined` if no fault names one beside other nodes.
 */
export function withoutAbsentNodes(
  input: ScenarioInput,
  { scenario, trace }: { readonly scenario: Scenario; readonly trace: Trace },
): ScenarioInput | undefined {
  const absent = new Set(scenario.nodeList.memberIds);
  for (const record of trace) {
    if (isProcessRecord(record) && isStart(record)) absent.delete(record.node);
    if (absent.size === 0) return undefined;
  }
  const isPresent = (node: unknown): boolean => typeof node !== "string" || !absent.has(node);
  const prune = (fault: FaultInput): FaultInput => {
    const { nodes, groups, links } = fault as { nodes?: unknown; groups?: unknown; links?: unknown };
    const changed = {
      ...(Array.isArray(nodes) && { nodes: nodes.filter(isPresent) }),
      ...(Array.isArray(groups) && { groups: (groups as string[][]).map((group) => group.filter(isPresent)) }),
      ...(Array.isArray(links) && { links: links.filter((link) => [link].flat().every(isPresent)) }),
    };
    const lists = [...Object.values(changed), ...(changed.groups ?? [])];
    return lists.some(({ length }) => length === 0) ? fault : { ...fault, ...changed };
  };
  const faults = (input.faults ?? []).map(prune);
  return JSON.stringify(faults) === JSON.stringify(input.faults ?? []) ? undefined : { ...input, faults };
}

function floorToMs(time: Micros): Micros {
  return Math.floor(time / MS) * MS;
}
