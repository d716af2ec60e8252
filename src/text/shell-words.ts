/** A command of a shell, with the operators around it. `""` stands for the start and the end of the text. */
export interface ShellCommand {
  readonly words: readonly string[];
  readonly before: string;
  readonly after: string;
  /** The file that receives its standard output. */
  readonly output?: string | undefined;
}

const TOKEN = new RegExp(
  [
    /'(?<single>[^']*)'/,
    /"(?<double>(?:\$\([^()]*\)|[^"\\]|\\.)*)"/,
    /\\\n|(?<![^\s;])#[^\n]*|[^\S\n]+/,
    // A redirection, with its target.
    /(?<![^\s])1?>>?[^\S\n]*(?<target>[^\s;&|>]+)/,
    /(?<![^\s])(?:\d|&)?(?:>>?|<)(?:&[\d-]|[^\S\n]*[^\s;&|]+)/,
    /\\(?<escaped>.)/,
    /(?<operator>&&|\|\||[;&|\n])/,
    /(?<plain>\$\([^()]*\)|`[^`]*`|[^\s'"\\;&|$`]+|.)/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gs",
);
/** The text of a here-document, after the rest of its first line. */
const HERE_DOCUMENT = /<<-?\s*(["']?)(\w+)\1([^\n]*)\n[^]*?^\s*\2$/gm;
/** A part of a word where no shell runs. The last group is an operator or an open quote. */
const WORD_PART = /\s+|'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|([^\s'"\\;&|<>]+)|(.)/gs;

/** Splits the text of a shell into its commands, and those into words. Nothing is expanded, and redirections are no words. */
export function parseShell(text: string): ShellCommand[] {
  const commands: ShellCommand[] = [];
  let words: string[] = [];
  let before = "";
  let output: string | undefined;
  let isInWord = false;
  for (const { groups = {} } of text.replace(HERE_DOCUMENT, "$3").matchAll(TOKEN)) {
    const { single, double, escaped, operator, plain, target } = groups;
    output = target ?? output;
    const part = single ?? double?.replace(/\\(["\\$`])/g, "$1") ?? escaped ?? plain;
    if (operator !== undefined && words.length > 0) {
      commands.push({ words, before, after: operator, output });
      output = undefined;
      words = [];
      before = operator;
    } else if (part !== undefined) addPart(words, part, isInWord);
    isInWord = part !== undefined;
  }
  return words.length === 0 ? commands : [...commands, { words, before, after: "", output }];
}

/** The words of each command of a line. */
export function splitCommands(line: string): string[][] {
  return parseShell(line).map(({ words }) => [...words]);
}

/**
 * Splits one command where no shell runs, as Compose does. Only quotes and backslashes have a meaning.
 *
 * @returns `undefined` for an operator or a redirection, which would need a shell, and for an open quote.
 */
export function splitWords(text: string): string[] | undefined {
  const words: string[] = [];
  let isInWord = false;
  for (const [, single, double, escaped, plain, other] of text.matchAll(WORD_PART)) {
    if (other !== undefined) return undefined;
    const part = single ?? double?.replace(/\\(.)/gs, "$1") ?? escaped ?? plain;
    if (part !== undefined) addPart(words, part, isInWord);
    isInWord = part !== undefined;
  }
  return words;
}

function addPart(words: string[], part: string, isInWord: boolean): void {
  words.push(isInWord ? `${words.pop() ?? ""}${part}` : part);
}

/** A line that a shell splits into these words again. */
export function joinWords(words: readonly string[]): string {
  return words.map((word) => (isPlainWord(word) ? word : inSingleQuotes(word))).join(" ");
}

/** True if a shell gives no character of the word a meaning. */
export function isPlainWord(word: string): boolean {
  return /^[\w./:=@%,+-]+$/.test(word);
}

export function inSingleQuotes(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}
