// The states that programs have recorded, in the form of variables. A state that is data gets a path for each of its values.
import { isObject } from "../../data/read-safely.ts";
import { NO_VALUE, SHAPE_FIELD } from "../../data/state-data.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { Micros, StateRecord } from "../../trace/record.ts";
import { familyOf } from "../../trace/state-table.ts";
import type { Trace } from "../../trace/trace.ts";
import type { VariableChange, VariableLog, VariableValue } from "../../trace/variables.ts";

/** @param isWanted  Gets the name of a state's family, such as `copy` for `copy>2`. */
export function listStateChanges(
  trace: Trace,
  { until, isWanted }: { readonly until: Micros; readonly isWanted: (family: string) => boolean },
): Pick<VariableLog, "paths" | "ends"> {
  const paths = new Map<string, VariableChange[]>();
  const ends = new Map<string, Micros[]>();
  const latest = new Map<string, Map<string, VariableValue>>();
  for (const record of trace) {
    if (record.time > until) break;
    if (record.kind !== "state") continue;
    const { node, key, time, id } = record;
    if (isProcessRecord(record) && record.value === "down") {
      ends.getOrInsertComputed(node, () => []).push(time);
      for (const place of latest.keys()) if (place.startsWith(`${node} `)) latest.delete(place);
    }
    if (record.origin !== "program" || !isWanted(familyOf(key))) continue;
    const before = latest.get(`${node} ${key}`) ?? new Map<string, VariableValue>();
    const now = new Map(listValues(record));
    latest.set(`${node} ${key}`, now);
    for (const path of new Set([...now.keys(), ...before.keys()])) {
      const value = now.get(path) ?? null;
      if (before.get(path) !== value) paths.getOrInsertComputed(path, () => []).push({ time, record: id, node, value });
    }
  }
  return { paths: Object.fromEntries(paths), ends: Object.fromEntries(ends) };
}

function listValues({ key, value, fields }: StateRecord): [string, VariableValue][] {
  const flatten = (path: string, data: unknown): [string, VariableValue][] =>
    isObject(data)
      ? Object.entries(data).flatMap(([name, part]) => flatten(`${path}.${name}`, part))
      : [[path, data as VariableValue]];
  return fields[SHAPE_FIELD] === undefined
    ? [[key, value === NO_VALUE ? null : value]]
    : flatten(key, JSON.parse(value));
}
