/** Prevents a line break within a time such as `37.3 s`. */
export function keepUnits(text: string): string {
  return text.replace(/(?<=\d) (?=(?:s|min)\b)/g, "\u00a0");
}
