// Chooses the tracks of a lane: one for each component and each state of the program's own that changes.
import type { Micros } from "../../trace/record.ts";
import type { NodeFold } from "./fold-states.ts";
import type { StateTrack, TrackRow } from "./model.ts";
import { splitKey, type ComponentLooks } from "./state-looks.ts";

/** A state that begins within this part of the run counts as one that the node started with. */
const EARLY_PART = 0.1;

/** Where a program records who may write, these states only repeat it. */
const IMPLIED_BY_WRITABLE = ["lease", "quorum", "failover"];

export function listTracks({ mainKey, tracks }: NodeFold, looks: ComponentLooks, endTime: Micros): TrackRow[] {
  const rows: { name: string; instance: string; keys: string[] }[] = [];
  for (const [kind, { track: name }] of looks) {
    for (const { key } of tracks.filter((track) => splitKey(track.key).kind === kind)) {
      const { instance } = splitKey(key);
      const shared = rows.find((row) => row.name === name && (instance === "" || row.instance === instance));
      if (shared === undefined) rows.push({ name, instance, keys: [key] });
      else shared.keys.push(key);
    }
  }
  const hasReacted = (key: string): boolean =>
    tracks.some((track) => track.key === key && track.bands.some(({ isShown }) => isShown));
  const implied = tracks.some(({ key }) => key === "writable") ? IMPLIED_BY_WRITABLE : [];
  const own = tracks
    .filter(({ key }) => key !== mainKey && !looks.has(splitKey(key).kind) && !implied.includes(key))
    .filter((track) => changes(track, endTime))
    .map(({ key }) => ({ name: splitKey(key).kind, instance: splitKey(key).instance, keys: [key] }));
  return [...rows.filter(({ keys }) => keys.some(hasReacted)), ...own];
}

function changes({ bands }: StateTrack, endTime: Micros): boolean {
  const [first] = bands;
  if (first === undefined) return false;
  return first.from > endTime * EARLY_PART || bands.some(({ words }) => words !== first.words);
}
