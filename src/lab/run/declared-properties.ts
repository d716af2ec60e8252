// Reads the assertions of a file from its text, so that a table can list those that never ran.
import { readFileSync } from "node:fs";
import type { Property, PropertyKind } from "../../results/properties.ts";

const IMPORTS_COMPONENTS = /["']faultline[/-]components(?:\/assertions)?["']/;
const CALL = /(?<![\w$])(?<!function )(always|sometimes|unreachable|agree|exclusive|monotonic|faultPoint|rarely)\(/g;
/** Comments and texts, in which a bracket or a comma means nothing. */
const TOKEN = /\/\/.*|\/\*[^]*?\*\/|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\.)*`/g;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };
const STATE_CHANNEL = /["'`]faultline:([\w.-]+)/g;

export interface Declarations {
  readonly properties: readonly Property[];
  /** The states for which it has a channel. */
  readonly states: readonly string[];
  readonly source: string;
}

const NONE: Declarations = { properties: [], states: [], source: "" };
/** By the path and the version of a file. */
const known = new Map<string, Declarations>();

/** @param version  Changes when the file does. */
export function readDeclarations(path: string, version: string): Declarations {
  return known.getOrInsertComputed(`${path} ${version}`, () => {
    try {
      const source = readFileSync(path, "utf8");
      return { ...findDeclarations(path, source), source };
    } catch {
      // A source map may name a file that was not shipped.
      return NONE;
    }
  });
}

/** A call whose message is no literal is known only once it has run. */
export function findDeclarations(path: string, source: string): Omit<Declarations, "source"> {
  const states = [...source.matchAll(STATE_CHANNEL)].map(([, state = ""]) => state);
  if (!IMPORTS_COMPONENTS.test(source)) return { properties: [], states };
  const code = source.replace(TOKEN, (token) => token.replace(/[^\n]/g, token.startsWith("/") ? " " : "\0"));
  let line = 1;
  let counted = 0;
  const properties = [...code.matchAll(CALL)].flatMap(({ 0: call, 1: word, index }): Property[] => {
    const kind = word as PropertyKind;
    const [from, to] =
      listArguments(code, index + call.length)[kind === "always" || kind === "sometimes" ? 1 : 0] ?? [];
    if (!/^\s*\0[\0\n]*\s*$/.test(code.slice(from, to)) || from === undefined) return [];
    const literal = source.slice(code.indexOf("\0", from) + 1, code.lastIndexOf("\0", to));
    const name = literal.replace(/\$\{[^}]*\}/g, "#").replace(/\\(.)/g, (_, own: string) => ESCAPES[own] ?? own);
    line += code.slice(counted, index).split("\n").length - 1;
    counted = index;
    return [
      {
        kind,
        name,
        place: `${path}:${line}`,
        reached: 0,
        broken: 0,
        ...(literal.includes("${") && { isTemplate: true }),
      },
    ];
  });
  return { properties, states };
}

/** @returns the spans of the arguments that begin at `start`. */
function listArguments(code: string, start: number): [number, number][] {
  const spans: [number, number][] = [];
  let depth = 0;
  let from = start;
  for (let index = start; index < code.length && depth >= 0; index++) {
    const character = code[index] as string;
    if ("([{".includes(character)) depth++;
    if (")]}".includes(character)) depth--;
    if (depth >= 0 && (character !== "," || depth > 0)) continue;
    spans.push([from, index]);
    from = index + 1;
  }
  return spans;
}
