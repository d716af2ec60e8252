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

/**
 * The address of an event in the timeline, escaped for an attribute.
 *
 * @param event.record  −1 for only its time.
 * @param sentence  Its index among the sentences of the model, if it is one of those.
 */
export function hrefOf({ time, record }: { readonly time: number; readonly record: number }, sentence = -1): string {
  if (sentence >= 0) return `#t=${time}&amp;sel=c${sentence}`;
  return record < 0 ? `#t=${time}` : `#t=${time}&amp;sel=e${record}`;
}

/** Escapes one of our own sentences, and shows what it has in backticks as code. */
export function sentenceHtml(text: string): string {
  return escapeHtml(text).replace(/`([^`]+)`/g, "<code>$1</code>");
}

/** The value of an `href`, which needs no escaping. A path may contain `#`, `?` or `:`, which mean something else in a URL. */
export function formatHref(path: string): string {
  return path.split(/[\\/]/).map(encodeURIComponent).join("/");
}

/** A folder of reports that a command ends with: that word, and the folder's address from the page. */
export interface NamedFolder {
  readonly word: string;
  readonly href: string;
}

/** A command whose lines end only between its options. The page's script replaces its folder by the place where that is now. */
export function commandWordsHtml(command: string, folder?: NamedFolder): string {
  const hasFolder = folder !== undefined && command.endsWith(` ${folder.word}`);
  const words = escapeHtml(hasFolder ? command.slice(0, -folder.word.length) : command).replace(
    /--[a-z-]+(?: (?!--)\S{1,30})?(?!\S)/g,
    (option) => `<span class="option">${option}</span>`,
  );
  return hasFolder ? `${words}<span data-folder="${escapeHtml(folder.href)}">${escapeHtml(folder.word)}</span>` : words;
}
