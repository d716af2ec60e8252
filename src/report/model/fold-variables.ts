// The variables of a run, and the sentences of its account about its code, as the timeline shows them.
import type { RunResult } from "../../results/result.ts";
import type { RunAccount } from "../../results/run-account.ts";
import { UNKNOWN_TEXT, type VariableLog } from "../../trace/variables.ts";
import type { Variables } from "./model.ts";
import type { CodeSentence } from "./told-model.ts";
import { guessLanes } from "./variable-lanes.ts";

/** Ends the path under which the recording counts the fields of a plain object. */
const FIELD_COUNT = ".#size";

export function foldVariables(log: VariableLog, result: RunResult): Variables {
  const shown = withoutFieldCounts(log);
  const { time = 0, rows = [] } = result.account?.beliefs ?? {};
  const ofRule = result.verdicts.find(({ checker }) => checker === result.account?.checker)?.violation?.nodes ?? [];
  return {
    log: shown,
    lanes: guessLanes(shown, result),
    programs: Object.fromEntries(result.nodes.map(({ id, program }) => [id, program])),
    marked: { time, odd: Object.fromEntries(rows.map(({ name, odd }) => [name, odd])) },
    suspects: rows.length === 0 ? [] : [...new Set([...rows.flatMap(({ odd }) => odd), ...ofRule])],
  };
}

/** The number of an object's fields is no variable of the program. It stays only where it is all that the page has of that object. */
function withoutFieldCounts(log: VariableLog): VariableLog {
  const entries = Object.entries(log.paths);
  const followed = new Set(
    entries
      .filter(([path, changes]) => !path.endsWith(FIELD_COUNT) && changes.every(({ value }) => value !== UNKNOWN_TEXT))
      .map(([path]) => path.replace(/[.>][^.>]*$|^[^.>]*$/, "")),
  );
  const isCount = (path: string): boolean =>
    path.endsWith(FIELD_COUNT) && followed.has(path.slice(0, -FIELD_COUNT.length));
  return { ...log, paths: Object.fromEntries(entries.filter(([path]) => !isCount(path))) };
}

/** The sentences of an account that are no record. */
export function listCodeSentences({ steps, beliefs }: RunAccount): CodeSentence[] {
  const ofSteps = steps.flatMap(({ time, record, text, place, isInCode, marks: [mark] }) => {
    // The accounts of 0.13 and 0.14 have a step for a message that never left.
    const isUnsent = mark?.type === "message" && mark.fate === "unsent";
    return isInCode === true || isUnsent ? { time, record, text, ...(place && { place }) } : [];
  });
  // Each begins with the name of its node.
  return [...ofSteps, ...(beliefs?.changes ?? [])].map((one) => ({ ...one, node: one.text.split(" ", 1).join("") }));
}
