import {
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  LineCounter,
  parseDocument,
  type Document,
  type Scalar,
  isAlias,
  visit,
} from "yaml";
import { parseExactNumber, readDigits } from "../../data/exact-json.ts";
import type { Path, Problem } from "./problems.ts";

/** A YAML (or JSON) text read as plain data, and the way back from a path to its line and column. */
export interface YamlSource {
  readonly value: unknown;
  readonly problems: readonly Problem[];
  /** Line and column, from 1, of the value (or its key) at a path; of the nearest thing around it when there is none. */
  locate(path: Path, what: "key" | "value"): { readonly line: number; readonly col: number };
}

/** Reads one document; never throws. */
export function readYaml(written: string): YamlSource {
  const text = withoutFence(written);
  const source = parse(text);
  const plain = source.document.errors.length === 0 ? undefined : withoutComments(text);
  const { document, lines } = plain === undefined ? source : parse(plain);
  const position = (offset: number): { line: number; col: number } => {
    const { line, col } = lines.linePos(Math.min(offset, Math.max(0, text.length - 1)));
    return { line: Math.max(1, line), col: Math.max(1, col) };
  };
  const problems = problemsOf(document, text).map(({ offset, ...problem }) => ({ ...problem, ...position(offset) }));
  let value: unknown;
  if (problems.length === 0) {
    try {
      keepTyped(document);
      keepDigits(document);
      value = document.toJS({ maxAliasCount: 100 });
    } catch (error) {
      problems.push({
        code: "SCENARIO_SYNTAX",
        path: [],
        message: `${error instanceof Error ? error.message : String(error)}.`,
        line: 1,
        col: 1,
      });
    }
  }
  return {
    value,
    problems,
    locate(path, what) {
      for (let length = path.length; length >= 0; length--) {
        const offset = offsetOf(document, path.slice(0, length), what === "key" && length === path.length);
        if (offset !== undefined) return position(offset);
      }
      return { line: 1, col: 1 };
    },
  };
}

function parse(text: string): { readonly document: Document; readonly lines: LineCounter } {
  const lines = new LineCounter();
  // Merge keys (`<<: *first`) are of YAML 1.1, and what people know.
  const options = { lineCounter: lines, prettyErrors: false, uniqueKeys: true, merge: true };
  return { document: parseDocument(text, options), lines };
}

/** Values of `env` and `args` stay as they were typed: `007`, `1.10`, or an id that is too long for a number. */
function keepTyped(document: Document): void {
  const seen = new Set<unknown>();
  const keep = (node: unknown): void => {
    if (!isNode(node) || seen.has(node)) return;
    seen.add(node);
    if (isAlias(node)) keep(node.resolve(document));
    else if (!isScalar(node)) for (const item of node.items) keep(isPair(item) ? item.value : item);
    else if (typeof node.value !== "string") node.value = node.source ?? "";
  };
  visit(document, {
    Pair(_, { key, value }, path) {
      // Document, scenario, its pair, the list, and the entry.
      const isOfEntry = path.length === 5;
      if (isOfEntry && ["env", "args"].includes(String(key)) && !isScalar(value)) keep(value);
    },
  });
}

/** Numbers that a double would round become `{ $number }` in the parts of a scenario that hold data for packs. */
function keepDigits(document: Document): void {
  const seen = new Set<unknown>();
  const keep = (node: unknown): void => {
    if (seen.has(node)) return;
    seen.add(node);
    if (isAlias(node)) keep(node.resolve(document));
    else if (isCollection(node)) node.items.forEach(keep);
    else if (isPair(node)) {
      if (isScalar(node.key) && readDigits(readExactly(node.key)) !== undefined) node.key.value = node.key.source;
      keep(node.value);
    } else if (isScalar(node)) node.value = readExactly(node);
  };
  const nodes = document.get("nodes");
  const configs = isCollection(nodes) ? nodes.items.map((one) => isMap(one) && one.get("config")) : [];
  [document.get("workload"), document.get("finally"), ...configs].forEach(keep);
}

function readExactly({ value, source = "" }: Scalar): unknown {
  if (typeof value !== "number") return value;
  const exact = parseExactNumber(
    /^0[xo]/.test(source) ? `${BigInt(source)}` : source.replace(/^\+?(-?)0*(?=\d)/, "$1"),
  );
  return typeof exact === "number" ? value : exact;
}

type Found = Problem & { readonly offset: number };

function problemsOf(document: Document, text: string): Found[] {
  const { errors, contents } = document;
  if (errors.length === 0) {
    if (contents !== null && !(isScalar(contents) && contents.value === null)) return [];
    return [{ code: "SCENARIO_SYNTAX", path: [], offset: 0, message: "The file is empty." }];
  }
  if (errors.some(({ message }) => message.includes("call stack")))
    return [
      {
        code: "SCENARIO_SYNTAX",
        path: [],
        offset: 0,
        message: "Its lists and maps are nested too deeply. Look for brackets that were repeated by mistake.",
      },
    ];
  const odd = oddSpace(text);
  if (odd !== undefined) return [odd];
  // Later syntax errors are mostly consequences of the first one.
  const first = errors.find(({ code }) => code !== "DUPLICATE_KEY");
  return errors
    .filter((error) => error === first || error.code === "DUPLICATE_KEY")
    .map(({ code, message, pos }) => ({
      code: code === "DUPLICATE_KEY" ? "SCENARIO_DUPLICATE_KEY" : "SCENARIO_SYNTAX",
      path: [],
      offset: pos[0],
      message: `${message.split("\n")[0] ?? "The file is not YAML"}${message.endsWith(".") ? "" : "."}`,
    }));
}

function offsetOf(document: Document, path: Path, wantsKey: boolean): number | undefined {
  const node: unknown = path.length === 0 ? document.contents : document.getIn(path, true);
  const isEmpty = !isNode(node) || node.range?.[0] === node.range?.[1];
  if (path.length > 0 && (wantsKey || isEmpty)) {
    // A value that is not there (`at:`) has no place of its own worth pointing at: its key has.
    const parent: unknown = path.length === 1 ? document.contents : document.getIn(path.slice(0, -1), true);
    const pair = isMap(parent)
      ? parent.items.find((item) => isPair(item) && String(item.key) === String(path.at(-1)))
      : undefined;
    if (pair !== undefined && isNode(pair.key)) return pair.key.range?.[0];
  }
  return isNode(node) ? node.range?.[0] : undefined;
}

/** A text between Markdown's fences, as copied from a page or a chat. */
const FENCED = /^(\s*)```[^\n]*\n([\s\S]*?)(\n)?```\s*$/;
const COMMENTS = /"(?:[^"\\\n]|\\.)*"|\/\/[^\n]*|\/\*[\s\S]*?\*\//g;
/** Spaces that YAML takes for letters, where only a plain one ends a key or indents a line. */
const ODD_SPACE = /^[^\S\n]*([\u00a0\u2000-\u200b\u202f\u3000])|[:,[{-][ \t]*([\u00a0\u2000-\u200b\u202f\u3000])/m;

/** The text without Markdown's fences around it; lines keep their numbers. */
export function withoutFence(text: string): string {
  return text.replace(FENCED, "$1\n$2\n");
}

/** JSON without the comments that editors allow in it, each letter at its place; `undefined` for what is no JSON, or has none. */
export function withoutComments(text: string): string | undefined {
  const plain = text.replace(COMMENTS, (part) => (part.startsWith('"') ? part : part.replace(/[^\n]/g, " ")));
  return plain !== text && /^\s*[{[]/.test(plain) ? plain : undefined;
}

/** The cause behind errors of syntax that is not to be seen: a space that is none to YAML. */
export function oddSpace(text: string): (Problem & { readonly offset: number }) | undefined {
  const match = ODD_SPACE.exec(text);
  const space = match?.[1] ?? match?.[2];
  if (match === null || space === undefined) return undefined;
  const code = space.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
  return {
    code: "SCENARIO_SYNTAX",
    path: [],
    offset: match.index + match[0].length - 1,
    message: "Invalid space character, such as in text copied from a web page.",
    expected: "a normal space (U+0020)",
    got: `U+${code}`,
  };
}
