import { describeCut } from "../describe-cut.ts";
import { groupByCluster } from "../../topology/clusters.ts";
import { byCodeUnit } from "../../trace/plain.ts";
import type { FaultRecord, Micros, RecordId, StateRecord } from "../../trace/record.ts";
import type { FaultOutcome, RunResult } from "../../trace/result.ts";
import { formatSeconds } from "../../trace/units.ts";
import type { FaultWindow, LinkCuts, Partition } from "./model.ts";
import { groupLetter } from "../words.ts";
import { shorten } from "../../trace/words.ts";

/** Faults that are at once in more rows than this share the last one. */
const ROWS_MAX = 6;
const GROUP_NAMES_MAX = 6;

/** The shape of a fault that cuts links between groups: every kind that does so has a field for it. */
function shapeOf({ spec }: FaultOutcome): unknown {
  return spec !== null && typeof spec === "object" ? (spec as Readonly<Record<string, unknown>>)["shape"] : undefined;
}

/**
 * The groups a fault divides the nodes into; a single group stands against all the others.
 *
 * @returns `undefined` when groups overlap or there is only one (chains, bridges, single links): no area of lanes is a side then.
 */
export function dividedGroups(
  fault: FaultOutcome,
  nodes: readonly string[],
): readonly (readonly string[])[] | undefined {
  if (fault.startedAt < 0 || shapeOf(fault) === undefined) return undefined;
  const groups = fault.groups
    .map((group) => group.filter((name) => nodes.includes(name)))
    .filter((group) => group.length > 0);
  const named = groups.flat();
  if (new Set(named).size !== named.length) return undefined;
  const rest = nodes.filter((name) => !named.includes(name));
  if (groups.length === 1 && rest.length > 0) groups.push(rest);
  return groups.length > 1 ? groups : undefined;
}

interface LinkSpan {
  readonly from: Micros;
  readonly to: Micros;
  readonly fault: string;
  readonly sender: string;
  readonly receiver: string;
}

/** When faults started, and when they cut which links. */
export class LinkFold {
  /** The record at which each fault started, by its id. */
  readonly starts = new Map<string, RecordId>();
  readonly #cut = new Map<string, Omit<LinkSpan, "to">>();
  readonly #spans: LinkSpan[] = [];

  state(record: StateRecord): void {
    const receiver = record.key.slice("link>".length);
    const link = `${record.node}>${receiver}`;
    const open = this.#cut.get(link);
    if (record.value === "cut" && open === undefined) {
      this.#cut.set(link, {
        from: record.time,
        fault: String(record.fields["fault"] ?? ""),
        sender: record.node,
        receiver,
      });
    } else if (record.value !== "cut" && open !== undefined) {
      this.#cut.delete(link);
      this.#spans.push({ ...open, to: record.time });
    }
  }

  fault({ id, fault, phase }: FaultRecord): void {
    if (phase === "start" && !this.starts.has(fault)) this.starts.set(fault, id);
  }

  cuts(names: readonly string[], endTime: Micros): LinkCuts {
    const places = new Map(names.map((name, place) => [name, place]));
    const spans = this.#listSpans(endTime)
      .filter(({ sender, receiver }) => places.has(sender) && places.has(receiver))
      .sort((a, b) => a.from - b.from);
    return {
      sender: spans.map(({ sender }) => places.get(sender) as number),
      receiver: spans.map(({ receiver }) => places.get(receiver) as number),
      from: spans.map(({ from }) => from),
      to: spans.map(({ to }) => to),
    };
  }

  #listSpans(endTime: Micros): LinkSpan[] {
    return [...this.#spans, ...[...this.#cut.values()].map((open) => ({ ...open, to: endTime }))];
  }

  partitions(faults: readonly FaultOutcome[], nodes: readonly string[], endTime: Micros): Partition[] {
    const all = this.#listSpans(endTime);
    return faults.flatMap((fault) => {
      const groups = dividedGroups(fault, nodes);
      if (groups === undefined) return [];
      const spans = all.filter((span) => span.fault === fault.id).sort((a, b) => a.from - b.from);
      const to = fault.stoppedAt < 0 ? endTime : fault.stoppedAt;
      const crosses = (a: number, b: number): boolean =>
        spans.some((span) => groups[a]?.includes(span.sender) === true && groups[b]?.includes(span.receiver) === true);
      const forth = crosses(0, 1);
      const back = crosses(1, 0);
      return [
        {
          fault: fault.id,
          from: fault.startedAt,
          to,
          groups: groups.map((group) => group.map((name) => nodes.indexOf(name))),
          cuts: spans.length === 0 ? [{ from: fault.startedAt, to }] : union(spans),
          open:
            forth === back ? ("none" as const) : forth ? ("second-to-first" as const) : ("first-to-second" as const),
        },
      ];
    });
  }
}

function union(spans: readonly { from: Micros; to: Micros }[]): { from: Micros; to: Micros }[] {
  const joined: { from: Micros; to: Micros }[] = [];
  for (const { from, to } of spans) {
    const last = joined[joined.length - 1];
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else joined.push({ from, to });
  }
  return joined;
}

/** Faults as rows: each in the first row that is free when it starts. */
export function faultWindows(
  { faults, endTime }: RunResult,
  nodes: readonly string[],
  starts: ReadonlyMap<string, RecordId>,
): FaultWindow[] {
  const freeAt: Micros[] = [];
  const started = faults.filter((fault) => fault.startedAt >= 0).sort((a, b) => a.startedAt - b.startedAt);
  return started.map((fault) => {
    const to = fault.stoppedAt < 0 ? endTime : fault.stoppedAt;
    let row = freeAt.findIndex((free) => free <= fault.startedAt);
    if (row < 0) row = Math.min(freeAt.length, ROWS_MAX - 1);
    freeAt[row] = Math.max(freeAt[row] ?? 0, to);
    return {
      id: fault.id,
      kind: fault.kind,
      from: fault.startedAt,
      to,
      isOpen: fault.stoppedAt < 0,
      words: faultWords(fault, nodes),
      target: shorten(describeTarget(fault, nodes), 80),
      record: starts.get(fault.id) ?? -1,
      touched: fault.touched,
      row,
    };
  });
}

/** Names of a group; of a large one the first, the last and how many. */
function groupWords(group: readonly string[]): string {
  if (group.length <= GROUP_NAMES_MAX) return group.join(" ");
  return `${group[0] ?? ""} … ${group[group.length - 1] ?? ""} (${group.length} nodes)`;
}

function faultWords(fault: FaultOutcome, nodes: readonly string[]): string {
  const shape = shapeOf(fault);
  const kind = fault.kind + (typeof shape === "string" && shape !== "" && shape !== "split" ? ` ${shape}` : "");
  const groups = dividedGroups(fault, nodes) ?? fault.groups;
  const who =
    groups.length < 2
      ? groupWords(groups[0] ?? [])
      : groups.map((group, index) => `${groupLetter(index)} = ${groupWords(group)}`).join(", ");
  const until =
    fault.stoppedAt < 0
      ? "to the end"
      : fault.stoppedAt === fault.startedAt
        ? ""
        : `until ${formatSeconds(fault.stoppedAt)}`;
  return shorten([kind, who, until].filter((part) => part !== "").join(", "), 120);
}

function describeTarget(fault: FaultOutcome, nodes: readonly string[]): string {
  const { shape, offset } = (fault.spec ?? {}) as { readonly shape?: unknown; readonly offset?: unknown };
  const cut = describeCut(shape, fault.groups.map(groupWords));
  if (cut !== undefined) return cut;
  const groups = (dividedGroups(fault, nodes) ?? fault.groups).map(groupWords).join(" | ");
  return typeof offset === "string" ? `${groups} ${offset.replace(/^\d/, "+$&").replace("-", "−")}` : groups;
}

/**
 * Nodes in the order of the scenario's clusters, and within a cluster by name.
 *
 * @param results  A run, or several that are to have their lanes in one order.
 */
export function laneOrder(...results: readonly RunResult[]): string[] {
  const clusters = groupByCluster(results.flatMap(({ nodes }) => nodes));
  return [...new Set([...clusters.values()].flatMap((nodes) => nodes.map(({ id }) => id).sort(byNumberedName)))];
}

/** Orders `n2` before `n10`. */
export function byNumberedName(a: string, b: string): number {
  const numberOf = (name: string): number => Number(/\d{1,9}$/.exec(name)?.[0] ?? -1);
  const stem = (name: string): string => name.replace(/\d{1,9}$/, "");
  return byCodeUnit(stem(a), stem(b)) || numberOf(a) - numberOf(b) || byCodeUnit(a, b);
}
