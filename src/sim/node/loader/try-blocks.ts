// Decides whether a program is prepared for an add-on that fails to load, from the `try` blocks on the stack.
//
//   try { sharp = require("sharp"); } catch {}                                  a fallback
//   try { hash = require("./native-hash.js"); } catch { hash = slowHash; }      a fallback, one file further out
//   try { serve(require(controller)); } catch (error) { report(error); }        none: a framework catches the errors of all files
import { existsSync } from "node:fs";
import { getLineInfo, tokenizer, tokTypes } from "./acorn.ts";
import { sandbox } from "../patches/sandbox.ts";
import { captureFrames, toPath } from "./caller-file.ts";
import { codeFile } from "./code-file.ts";

/** A line and a column as one number that sorts like them. */
type Position = number;

interface TryBlock {
  readonly from: Position;
  readonly to: Position;
  /** True if it keeps a module that it names, and so is about that module. */
  readonly keepsModule: boolean;
}

const KEPT_MODULE = /(?:=|\breturn)\s*require\(\s*(["'])[^"']*\1\s*\)/;

const toPosition = (line: number, column: number): Position => line * (1 << 28) + column;
const createBlockCache = (): Map<string, readonly TryBlock[]> => new Map();

/**
 * Any `try` counts in the packages that ask for the add-on, and in the project's file that asks for those. Beyond that file, the error
 * would discard code of the project, which only a block that is about one module expects.
 *
 * @param isOwnFile  True for the files of the program, with its packages.
 * @returns the file of the innermost such block.
 */
export function findFallback(isOwnFile: (path: string) => boolean): string | undefined {
  const known = sandbox.cached(createBlockCache);
  let asker: string | undefined;
  for (const frame of captureFrames(findFallback, Infinity)) {
    const file = toPath(frame.getFileName() ?? "");
    if (!isOwnFile(file)) continue;
    if (!file.includes("node_modules")) asker ??= file;
    const isNear = asker === undefined || asker === file;
    const blocks = known.getOrInsertComputed(file, () => findTryBlocks(existsSync(file) ? codeFile(file).text : ""));
    const at = toPosition(frame.getLineNumber() ?? 0, frame.getColumnNumber() ?? 0);
    if (blocks.some(({ from, to, keepsModule }) => from <= at && at <= to && (isNear || keepsModule))) return file;
  }
  return undefined;
}

function findTryBlocks(text: string): TryBlock[] {
  const locate = (offset: number): Position => {
    const { line, column } = getLineInfo(text, offset);
    return toPosition(line, column);
  };
  const blocks: TryBlock[] = [];
  /** For each open brace, its offset if it begins a `try` block. */
  const braces: (number | undefined)[] = [];
  let isAfterTry = false;
  try {
    for (const { type, start } of tokenizer(text, { ecmaVersion: "latest", allowHashBang: true })) {
      if (type === tokTypes.braceL || type === tokTypes.dollarBraceL) braces.push(isAfterTry ? start : undefined);
      const from = type === tokTypes.braceR ? braces.pop() : undefined;
      if (from !== undefined)
        blocks.push({ from: locate(from), to: locate(start), keepsModule: KEPT_MODULE.test(text.slice(from, start)) });
      isAfterTry = type === tokTypes._try;
    }
  } catch {
    // Without a parser, a few regular expressions look like divisions. The blocks before them are right.
  }
  return blocks;
}
