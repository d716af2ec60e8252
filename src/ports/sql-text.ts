/** A piece of an SQL text as SQLite's tokenizer cuts it; white space and comments are none. */
export interface SqlToken {
  /** `word`: a keyword or a bare name; `name`: a quoted one; `text`: a string; `variable`: a parameter; `sign`: everything else. */
  readonly kind: "word" | "name" | "text" | "variable" | "sign";
  readonly text: string;
  /** Offset in the SQL text. */
  readonly at: number;
}

const KINDS = ["text", "name", "variable", "word", "sign"] as const;
const TOKEN = new RegExp(
  [
    String.raw`\s+|--[^\n]*|\/\*[^]*?(?:\*\/|$)`,
    String.raw`('[^']*(?:''[^']*)*')`,
    String.raw`("[^"]*(?:""[^"]*)*"|\u0060[^\u0060]*(?:\u0060\u0060[^\u0060]*)*\u0060|\[[^\]]*\])`,
    String.raw`(\?\d*|[:@$#][\w$\u0080-\uffff]+(?:::[\w$\u0080-\uffff]*)*(?:\([^\s)]*\))?)`,
    String.raw`([A-Za-z_\u0080-\uffff][\w$\u0080-\uffff]*)`,
    String.raw`((?:\d[\w.]*(?:(?<=[eE])[+-]\d+)?)|[^])`,
  ].join("|"),
  "y",
);

/** The tokens of an SQL text, as https://www.sqlite.org/lang_keywords.html and `tokenize.c` have them. */
export function sqlTokens(sql: string): SqlToken[] {
  const tokens: SqlToken[] = [];
  TOKEN.lastIndex = 0;
  for (;;) {
    const match = TOKEN.exec(sql);
    if (match === null) return tokens;
    const kind = KINDS.find((_, i) => match[i + 1] !== undefined);
    if (kind !== undefined) tokens.push({ kind, text: match[0], at: match.index });
  }
}

/** True if a token is one of these keywords, given in lower case. */
export function isWord(token: SqlToken | undefined, ...words: readonly string[]): boolean {
  return token?.kind === "word" && words.includes(token.text.toLowerCase());
}

/** Depth of each token in parentheses; a parenthesis itself counts as outside. */
export function depthsOf(tokens: readonly SqlToken[]): number[] {
  let depth = 0;
  return tokens.map(({ text }) => {
    if (text === ")") depth--;
    return text === "(" ? depth++ : depth;
  });
}

/**
 * Where the first statement ends: the index of its `;`, or the number of tokens.
 *
 * A trigger's body has semicolons of its own, and its end is `; END`, as `sqlite3_complete` has it.
 */
export function statementEnd(tokens: readonly SqlToken[]): number {
  const create = isWord(tokens[0], "explain") ? 1 : 0;
  const trigger = isWord(tokens[create + 1], "temp", "temporary") ? create + 2 : create + 1;
  const isTrigger = isWord(tokens[create], "create") && isWord(tokens[trigger], "trigger");
  const end = tokens.findIndex(
    ({ text }, i) => text === ";" && (!isTrigger || (isWord(tokens[i - 1], "end") && tokens[i - 2]?.text === ";")),
  );
  return end < 0 ? tokens.length : end;
}

/** Verb of a statement in lower case: `insert`, `create`; also for `WITH … INSERT`. `""` for none. */
export function sqlVerb(tokens: readonly SqlToken[]): string {
  if (!isWord(tokens[0], "with")) return tokens[0]?.kind === "word" ? tokens[0].text.toLowerCase() : "";
  const depths = depthsOf(tokens);
  const verbs = ["select", "values", "insert", "replace", "update", "delete"];
  const verb = tokens.find((token, i) => depths[i] === 0 && isWord(token, ...verbs));
  return verb?.text.toLowerCase() ?? "";
}
