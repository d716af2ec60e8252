/**
 * Characters that control a terminal, change the text direction, or are invalid in XML. Line ends and tabs are
 * excluded.
 */
const HIDDEN =
  // eslint-disable-next-line no-control-regex -- They are what is looked for.
  /\r(?!\n)|[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f\u2028-\u202e\u2066-\u2069\ufffe\uffff]|\p{Cs}/gu;

/** Replaces invisible characters and terminal commands in a text with their escapes, such as `\u001b`. */
export function visibleText(text: string): string {
  return text.replace(HIDDEN, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
