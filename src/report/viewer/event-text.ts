import { formatSeconds } from "../../text/units.ts";
import type { ReportModel } from "../model/model.ts";
import { isOvertaken, isSecondCopy } from "../model/overtaken.ts";

/** By the outcome of an operation in the model. */
export const CALL_OUTCOMES = ["ok", "failed", "no answer", "never returned"];

/** A decoder begins the text of an answer with an arrow, which the timeline has for itself. */
export function nameMessage({ messages, messageTypes }: ReportModel, row: number): string {
  return messageTypes[messages.type[row] as number]?.name.replace(/^→ /, "reply ") ?? "";
}

/** A message in one line: from whom to whom, what, when, and how it ended. */
export function messageText(model: ReportModel, row: number): string {
  const { messages, names } = model;
  const copy = isSecondCopy(messages.flags[row] as number)
    ? ", second copy"
    : isOvertaken(model, row)
      ? ", overtaken by a later message"
      : "";
  return `${names[messages.from[row] as number] ?? ""} → ${names[messages.to[row] as number] ?? ""}  ${nameMessage(model, row)}, sent ${formatSeconds(messages.sent[row] as number)}, ${fateText(model, row)}${copy}`;
}

export function fateText({ messages, dropCauses }: ReportModel, row: number): string {
  const fate = messages.fate[row] as number;
  if (fate === -2) return "still in flight at the end";
  if (dropCauses[fate]?.reason === "undelivered") return dropCauses[fate].words;
  const took = formatSeconds(messages.took[row] as number);
  return fate === -1 ? `delivered after ${took}` : `${dropCauses[fate]?.words ?? "dropped"} after ${took}`;
}
