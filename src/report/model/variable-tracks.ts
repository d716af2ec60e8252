// The lanes of variables on one node.
import { formatValue, type VariableLog } from "../../trace/variables.ts";
import { formatPlace } from "../words.ts";
import type { Band, ReportModel, Track } from "./model.ts";

/** @param paths  Those that the node has never had get no track. */
export function listVariableTracks(
  { variables, endTime }: Pick<ReportModel, "variables" | "endTime">,
  node: string,
  paths = variables?.lanes ?? [],
): Track[] {
  return paths.flatMap((path) => {
    const bands = variables === undefined ? [] : listBands(variables.log, { path, node, endTime });
    return bands.length === 0 ? [] : { name: path, instance: "", bands, isVariable: true };
  });
}

function listBands(
  { paths, lines, ends }: VariableLog,
  { path, node, endTime }: { readonly path: string; readonly node: string; readonly endTime: number },
): Band[] {
  const own = Object.hasOwn(paths, path) ? (paths[path]?.filter((change) => change.node === node) ?? []) : [];
  return own.flatMap(({ time, value, line }, i): Band[] => {
    const to = Math.min(own[i + 1]?.time ?? endTime, ends[node]?.find((end) => end >= time) ?? endTime);
    const text = formatValue(value);
    const place = lines[line ?? -1];
    const words = place === undefined ? text : `${text}, ${formatPlace(place)}`;
    const isShown = value !== null && value !== false;
    // A change has no record of its own.
    const band = { from: time, to, value: text, words, letter: text.charAt(0).toUpperCase(), record: -1, cause: -1 };
    return to > time ? [{ ...band, isShown, tone: "plain" }] : [];
  });
}
