// The lane of one variable on one node.
import { formatValue, type VariableLog } from "../../trace/variables.ts";
import type { Band, Track } from "../model/model.ts";

/** Characters of a path that fit beside a lane. */
const NAME_MAX = 18;

/** @returns `undefined` if the node has never had the variable. */
export function createVariableTrack(
  { paths, lines, ends }: VariableLog,
  { path, node, endTime }: { readonly path: string; readonly node: string; readonly endTime: number },
): Track | undefined {
  const own = Object.hasOwn(paths, path) ? (paths[path]?.filter((change) => change.node === node) ?? []) : [];
  const bands = own.flatMap(({ time, record, value, line }, i): Band[] => {
    const to = Math.min(own[i + 1]?.time ?? endTime, ends[node]?.find((end) => end >= time) ?? endTime);
    const text = formatValue(value);
    const place = lines[line ?? -1];
    const words = place === undefined ? text : `${text}, ${place.file.replace(/.*\//, "")}:${place.line}`;
    const isShown = value !== null && value !== false;
    const band = { from: time, to, value: text, words, letter: text.charAt(0).toUpperCase(), record, cause: -1 };
    return to > time ? [{ ...band, isShown, tone: "plain" }] : [];
  });
  // The end of a path says most.
  const name = path.length > NAME_MAX ? `…${path.slice(1 - NAME_MAX)}` : path;
  return bands.length === 0 ? undefined : { name, instance: "", bands };
}
