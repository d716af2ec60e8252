import { visibleText } from "../../text/visible-text.ts";

const ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/** Makes any text safe in HTML content and in quoted attributes. Every text of a run goes through here. */
export function escapeHtml(text: string): string {
  return visibleText(text).replace(/[&<>"']/g, (character) => ENTITIES[character] as string);
}

/** The address of an event in the timeline, escaped for an attribute. @param event.record  −1 for only its time. */
export function hrefOf({ time, record }: { readonly time: number; readonly record: number }): string {
  return record < 0 ? `#t=${time}` : `#t=${time}&amp;sel=e${record}`;
}

/** Escapes one of our own sentences, and shows what it has in backticks as code. */
export function sentenceHtml(text: string): string {
  return escapeHtml(text).replace(/`([^`]+)`/g, "<code>$1</code>");
}
