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
    } else if (part !== undefined) words.push(isInWord ? `${words.pop() ?? ""}${part}` : part);
    isInWord = part !== undefined;
  }
  return words.length === 0 ? commands : [...commands, { words, before, after: "", output }];
}

/** The words of each command of a line. */
export function splitCommands(line: string): string[][] {
  return parseShell(line).map(({ words }) => [...words]);
}

/** A line that a shell splits into these words again. */
export function joinWords(words: readonly string[]): string {
  return words.map((word) => (/^[\w./:=@,+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(" ");
}
