import { formatSeconds } from "../../text/units.ts";
import type { Operations, ReportModel } from "../model/model.ts";
import { isOvertaken, isSecondCopy } from "../model/overtaken.ts";
import { formatTook } from "../requests/request-table.ts";

/** By the outcome of an operation in the model. */
const CALL_OUTCOMES = ["ok", "failed", "no answer", "never returned"];

export function describeCallEnd({ outcome, status }: Operations, place: number): string {
  return status[place] === 0 ? (CALL_OUTCOMES[outcome[place] as number] ?? "") : `answered ${status[place]}`;
}

/** A decoder begins the text of an answer with an arrow, which the timeline has for itself. */
export function nameType(name: string): string {
  return name.replace(/^→ /, "reply ");
}

export function nameMessage({ messages, messageTypes }: ReportModel, row: number): string {
  return nameType(messageTypes[messages.type[row] as number]?.name ?? "");
}

/** In the list: how long a message took, or why it did not arrive. */
export function describeFate({ messages, dropCauses }: ReportModel, row: number): string {
  const fate = messages.fate[row] as number;
  return fate === -1 ? formatTook(messages.took[row] as number) : (dropCauses[fate]?.words ?? "still in flight");
}

export const ODDITIES = { duplicate: ", duplicate", reordered: ", reordered" } as const;

/** In the list: what follows the fate of a delivered message; usually `""`. */
export function describeOddity(model: ReportModel, row: number): string {
  if (model.messages.fate[row] !== -1) return "";
  if (isSecondCopy(model.messages.flags[row] as number)) return ODDITIES.duplicate;
  return isOvertaken(model, row) ? ODDITIES.reordered : "";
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
