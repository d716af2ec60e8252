/**
 * Compiles a pattern of `KEYS`: `*`, `?`, `[a-c]`, `[^a]`, and `\` before a literal character. The time is at most
 * proportional to the product of both lengths.
 */
export function matcher(pattern: string): (text: string) => boolean {
  if (pattern === "*") return () => true;
  const parts = partsOf(pattern);
  return (text) => matches(parts, text);
}

/** Any number of characters, or a test of one. */
type Part = "any" | ((character: string) => boolean);

function partsOf(pattern: string): Part[] {
  const parts: Part[] = [];
  let at = 0;
  while (at < pattern.length) {
    const letter = pattern[at++] as string;
    if (letter === "*") {
      if (parts.at(-1) !== "any") parts.push("any");
    } else if (letter === "?") parts.push(() => true);
    else if (letter === "[") {
      const end = endOfClass(pattern, at);
      parts.push(classOf(pattern.slice(at, end)));
      at = end + 1;
    } else {
      const meant = letter === "\\" && at < pattern.length ? (pattern[at++] as string) : letter;
      parts.push((character) => character === meant);
    }
  }
  return parts;
}

function endOfClass(pattern: string, start: number): number {
  let at = start;
  while (at < pattern.length && pattern[at] !== "]") at += pattern[at] === "\\" ? 2 : 1;
  return at;
}

function classOf(text: string): (character: string) => boolean {
  const isNegative = text.startsWith("^");
  const ranges: [string, string][] = [];
  let at = isNegative ? 1 : 0;
  const take = (): string => {
    if (text[at] === "\\" && at + 1 < text.length) at++;
    return text[at++] ?? "";
  };
  while (at < text.length) {
    const first = take();
    if (text[at] !== "-" || at + 1 >= text.length) {
      ranges.push([first, first]);
      continue;
    }
    at++;
    const last = take();
    ranges.push(first <= last ? [first, last] : [last, first]);
  }
  return (character) => ranges.some(([first, last]) => first <= character && character <= last) !== isNegative;
}

/** Backtracks only to the last `*`, because an earlier one cannot succeed where that one fails. */
function matches(parts: readonly Part[], text: string): boolean {
  let part = 0;
  let at = 0;
  let anyPart = -1;
  let anyAt = 0;
  while (at < text.length) {
    const test = parts[part];
    if (test === "any") {
      anyPart = part++;
      anyAt = at;
    } else if (test?.(text[at] as string) === true) {
      part++;
      at++;
    } else if (anyPart < 0) return false;
    else {
      part = anyPart + 1;
      at = ++anyAt;
    }
  }
  while (parts[part] === "any") part++;
  return part === parts.length;
}
