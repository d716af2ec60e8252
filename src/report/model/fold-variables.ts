// The variables of a run, and the sentences of its account about its code, as the timeline shows them.
import type { RunResult } from "../../results/result.ts";
import type { RunAccount } from "../../results/run-account.ts";
import type { Origins } from "../../trace/origins.ts";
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

/** The sentences of an account that are no record: its facts about the code, and the messages that never left. */
export function listCodeSentences(
  { steps, beliefs }: RunAccount,
  { facts = [] }: Partial<Origins> = {},
): CodeSentence[] {
  const findFact = ({ record, text }: Pick<CodeSentence, "record" | "text">): (typeof facts)[number] | undefined =>
    facts.find((fact) => fact.record === record && text.startsWith(`${fact.node} ${fact.place?.role ?? ""}`));
  const unsent = steps.flatMap(({ time, record, text, marks }) => {
    const mark = marks.find((one) => one.type === "message" && one.fate === "unsent");
    if (mark?.type !== "message") return [];
    const place = findFact({ record, text })?.place;
    return { time, record, text, node: mark.sender, ...(place && { place: { file: place.file, line: place.line } }) };
  });
  // Each fact begins with the name of its node.
  const ofCode = (beliefs?.changes ?? []).map((fact) => ({ ...fact, node: fact.text.split(" ", 1).join("") }));
  return [...unsent, ...ofCode];
}
