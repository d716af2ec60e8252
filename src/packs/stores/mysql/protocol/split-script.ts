import { findClosing, OPENING } from "./dialect.ts";

/** The first line of a dump of MariaDB, a command for its client. */
const SANDBOX = /\/\*M?!999999\\-[^*]*\*\//y;
/** The commands of the client that may stand in a script. They end with their line. */
const COMMAND = /(delimiter|source|\\[.dC]|charset|use(?=[^;\n]*(?:\n|$)))[ \t]+([^\r\n]*)/iy;

export interface ScriptStep {
  /** `source` names a file to run. */
  readonly kind: "sql" | "source";
  readonly text: string;
  /** From 1. */
  readonly line: number;
}

/** Cuts a script into statements by the rules of the client `mysql`. */
export function* splitScript(script: string): Generator<ScriptStep> {
  let line = 1;
  let counted = 0;
  let marks = createMarks(";");
  for (let at = skipBlanks(script, 0); at < script.length; at = skipBlanks(script, at)) {
    for (; counted < at; counted++) if (script[counted] === "\n") line++;
    COMMAND.lastIndex = at;
    const [whole, name = "", rest = ""] = COMMAND.exec(script) ?? [];
    if (whole === undefined) {
      const { start, end } = findDelimiter(script, marks, at);
      if (start > at) yield { kind: "sql", text: script.slice(at, start), line };
      at = end;
      continue;
    }
    at += whole.length;
    const argument = rest.trim().replace(/;$/, "");
    if (/^(delimiter|\\d)$/i.test(name))
      marks = createMarks(/\S+/.exec(rest)?.[0].replace(/^(['"`])(.+)\1$/, "$2") ?? ";");
    else if (/^(source|\\\.)$/i.test(name)) yield { kind: "source", text: argument, line };
    else yield { kind: "sql", text: `${/^use$/i.test(name) ? "USE" : "SET NAMES"} ${argument}`, line };
  }
}

/** Groups: the end of a statement. Any other match opens a quoted text or a comment. */
function createMarks(delimiter: string): RegExp {
  return new RegExp(String.raw`(${RegExp.escape(delimiter)}|\\[gG])|${OPENING.source}`, "g");
}

function findDelimiter(script: string, marks: RegExp, from: number): { readonly start: number; readonly end: number } {
  marks.lastIndex = from;
  for (let mark = marks.exec(script); mark !== null; mark = marks.exec(script)) {
    if (mark[1] !== undefined) return { start: mark.index, end: marks.lastIndex };
    marks.lastIndex = findClosing(script, mark[0], mark.index);
  }
  return { start: script.length, end: script.length };
}

/** Skips space, and the comments that the server does not run. Before a statement, `--` needs no space after it. */
function skipBlanks(script: string, from: number): number {
  const blank = /\s+|(#|--|\/\*(?!M?!))/y;
  for (let at = from; ;) {
    blank.lastIndex = SANDBOX.lastIndex = at;
    const [text, opening] = SANDBOX.exec(script) ?? blank.exec(script) ?? [];
    if (text === undefined) return at;
    at = opening === undefined ? at + text.length : findClosing(script, opening, at);
  }
}
