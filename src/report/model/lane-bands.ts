// The bands that the rows of a lane show.
import { formatSeconds } from "../../text/units.ts";
import { plural } from "../../text/words.ts";
import type { Band, NodeLane, Track } from "./model.ts";
import { bandAt, bandsOf } from "./state-at.ts";
import { signedMillis } from "../words.ts";

const PLAIN = { value: "", letter: "", tone: "plain", isShown: true, record: -1, cause: -1 } as const;

const ROLES = ["leader", "follower", "candidate", "pre-candidate", "replica"];

/** A run with more nodes shows only its key nodes at first, and folds the rest into groups. */
export const NODES_MAX = 12;
/** Kinds of states that a folded group of nodes names. The rest are `other`. */
const GROUP_STATES_MAX = 3;

export function listLaneTracks(lane: NodeLane, endTime: number): Track[] {
  const recorded = lane.rows.map(({ name, instance, keys }) => ({ name, instance, bands: mergeStates(lane, keys) }));
  const tracks = [...recorded, ...(lane.service?.tracks ?? [])];
  if (lane.clock.at.length === 0) return tracks;
  return [...tracks, { name: "Clock", instance: "", bands: listClockBands(lane, endTime), isClock: true }];
}

/** The key of the state beside a node's name; `""` if all of its states have tracks. */
export function findHeadKey({ mainKey, rows }: NodeLane): string {
  return rows.some(({ keys }) => keys.includes(mainKey)) ? "" : mainKey;
}

export function listHeadBands(lane: NodeLane, endTime: number): readonly Band[] {
  const key = findHeadKey(lane);
  if (lane.service !== undefined) return cover(lane.service.phases, bandsOf(lane, key));
  return key === "" ? [{ ...PLAIN, from: 0, to: endTime, words: "up" }] : bandsOf(lane, key);
}

/** Lays one row over another. Each must be in order and without overlap. */
export function cover<One extends Pick<Band, "from" | "to">>(lower: readonly One[], upper: readonly One[]): One[] {
  const visible = lower.flatMap((band) => {
    const above = upper.filter(({ from, to }) => from < band.to && to > band.from);
    const starts = [band.from, ...above.map(({ to }) => to)];
    return starts.map((from, i) => ({ ...band, from, to: above[i]?.from ?? band.to }));
  });
  return [...visible.filter(({ from, to }) => to > from), ...upper].sort((a, b) => a.from - b.from);
}

/** At each moment, the first of the states that is shown, or else the last one. */
function mergeStates(lane: NodeLane, keys: readonly string[]): readonly Band[] {
  if (keys.length === 1) return bandsOf(lane, keys[0]);
  const edges = listEdges(keys.flatMap((key) => bandsOf(lane, key)));
  const merged: Band[] = [];
  edges.forEach((from, place) => {
    const bands = keys.flatMap((key) => bandAt(lane, key, from) ?? []);
    const band = bands.find(({ isShown }) => isShown) ?? bands.at(-1);
    if (band !== undefined) append(merged, { ...band, from, to: edges[place + 1] ?? band.to });
  });
  return merged;
}

function listEdges(periods: readonly { readonly from: number; readonly to: number }[]): number[] {
  return [...new Set(periods.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b);
}

function append(bands: Band[], band: Band): void {
  const last = bands.at(-1);
  if (last?.to === band.from && last.words === band.words) bands[bands.length - 1] = { ...last, to: band.to };
  else bands.push(band);
}

function listClockBands({ clock }: NodeLane, endTime: number): Band[] {
  const bands: Band[] = [];
  for (let place = -1; place < clock.at.length; place++) {
    const offset = clock.value[place] ?? 0;
    const period = { from: clock.at[place] ?? 0, to: clock.at[place + 1] ?? endTime };
    if (period.to > period.from)
      append(bands, {
        ...PLAIN,
        ...period,
        words: offset === 0 ? "in sync" : formatOffset(offset),
        isShown: offset !== 0,
      });
  }
  return bands;
}

/** `+250 ms`, `−3.000 s`. */
export function formatOffset(micros: number): string {
  if (Math.abs(micros) < 1_000_000) return `${signedMillis(micros)} ms`;
  return `${micros > 0 ? "+" : ""}${formatSeconds(micros)}`;
}

/** One word for a node at a moment: `down`, `paused`, or its main state. */
export function describeNode(lane: NodeLane, at: number): string {
  const absence = lane.process.find(({ from, to }) => from <= at && at < to);
  return absence?.kind ?? bandAt(lane, findHeadKey(lane), at)?.value.replaceAll("_", " ") ?? "up";
}

/** Counts the nodes of a folded group by their states: `44 followers, 2 down`. */
export function summarizeGroup(lanes: readonly NodeLane[], endTime: number): Band[] {
  const changes = lanes
    .flatMap((lane) =>
      listEdges([...bandsOf(lane, findHeadKey(lane)), ...lane.process, { from: 0, to: 0 }]).map((at) => ({ lane, at })),
    )
    .filter(({ at }) => at < endTime)
    .sort((a, b) => a.at - b.at);
  const states = new Map<NodeLane, string>();
  const bands: Band[] = [];
  changes.forEach(({ lane, at }, place) => {
    states.set(lane, describeNode(lane, at));
    const to = changes[place + 1]?.at ?? endTime;
    if (to > at) append(bands, { ...PLAIN, from: at, to, words: countStates(states.values()) });
  });
  return bands;
}

function countStates(states: Iterable<string>): string {
  const counts = new Map<string, number>();
  for (const state of states) counts.set(state, (counts.get(state) ?? 0) + 1);
  const sorted = [...counts].sort(([, a], [, b]) => b - a);
  const rest = sorted.slice(GROUP_STATES_MAX).reduce((sum, [, count]) => sum + count, 0);
  const named = [...sorted.slice(0, GROUP_STATES_MAX), ...(rest > 0 ? [["other", rest] as const] : [])];
  return named.map(([state, count]) => (ROLES.includes(state) ? plural(count, state) : `${count} ${state}`)).join(", ");
}
