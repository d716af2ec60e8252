import { stripVTControlCharacters } from "node:util";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Fields } from "../../../ports/transport.ts";
import { matchSafely } from "./safe-match.ts";
import { parseExpression } from "./variables/expression.ts";

/** Receives each complete line that a process prints; runs as node code. */
export type LineListener = (stream: "stdout" | "stderr", line: string, env: NodeEnv) => void;

/** Way to read a state from a line: a pattern, one of several, or a value in a line of JSON (`json: user.role`). */
export type LinePattern = string | RegExp | readonly (string | RegExp)[] | { readonly json: string };

/** A variable of a Node.js program, such as `raft.term`, or a value that is computed from variables and clocks. */
export type NamedVariable = ({ readonly variable: string } | { readonly expression: string }) & {
  /** A package whose closures and private fields the path leads through. */
  readonly package?: string | undefined;
};

export function isNamedVariable(source: Observe[string]): source is NamedVariable {
  return typeof source === "object" && ("variable" in source || "expression" in source);
}

export function listNamedVariables(observe: Observe): (readonly [name: string, source: NamedVariable])[] {
  return Object.entries(observe).flatMap(([name, source]) =>
    isNamedVariable(source) ? [[name, source] as const] : [],
  );
}

/**
 * States read off variables, or off printed lines. `{ "lock=held": "^holds" }` gives the state `lock` the value `held` at a line that matches; without a value,
 * as in `{ role: "^I am (\\w+)" }`, it is the group that is called like the state, or else the first that fills no placeholder.
 */
export type Observe = Readonly<Record<string, LinePattern | NamedVariable>>;

interface Reading {
  readonly value: string;
  /** Contents of the pattern's named groups. */
  readonly names: Readonly<Record<string, string>>;
}

/** A state as `observe` names it: `lock=held`, `role`, `lock>{job}=held`. */
export interface ObservedState {
  readonly key: string;
  /** Absent where the line has it. */
  readonly value: string | undefined;
}

/** Placeholders in a state's name, filled from named groups or JSON fields. */
export const PLACEHOLDERS = /\{(\w+)\}/g;

export function observedState(name: string): ObservedState {
  const equals = name.indexOf("=");
  return equals < 0 ? { key: name, value: undefined } : { key: name.slice(0, equals), value: name.slice(equals + 1) };
}

/** Creates a listener that records states from printed lines. @throws {SyntaxError} for an invalid pattern. */
export function lineReader(observe: Observe): LineListener {
  const parse = createStateParser(observe);
  return (_stream, text, { observer }) => {
    for (const { key, value, fields } of parse(text)) observer.state(key, value, fields);
  };
}

interface ParsedState {
  readonly key: string;
  readonly value: string;
  readonly fields: Fields | undefined;
}

/** Creates a function that returns the states of a printed line. @throws {SyntaxError} for an invalid pattern. */
export function createStateParser(observe: Observe): (text: string) => ParsedState[] {
  const readers = Object.entries(observe).flatMap(([name, pattern]) => {
    const state = observedState(name);
    return isNamedVariable(pattern) ? [] : { key: state.key, read: createReader(state, pattern) };
  });
  return (text) => {
    const line = new Line(text);
    const states: ParsedState[] = [];
    for (const { key, read } of readers) {
      const reading = read(line);
      if (reading === undefined) continue;
      const { names, value } = reading;
      const isKnown = [...key.matchAll(PLACEHOLDERS)].every(
        ([, name = ""]) => (names[name] ?? line.field(name)) !== undefined,
      );
      if (!isKnown) continue;
      const fields: Fields = Object.fromEntries(Object.entries(names).filter(([name]) => !key.includes(`{${name}}`)));
      const filled = key.replace(PLACEHOLDERS, (_, name: string) => names[name] ?? line.field(name) ?? "");
      states.push({ key: filled, value, fields: Object.keys(fields).length === 0 ? undefined : fields });
    }
    return states;
  };
}

/** True if a printed line matches a pattern, as for `observe`: without colours, and in the message of a JSON line. */
export function matchesLine(pattern: string, text: string): boolean {
  return new Line(text).match(new RegExp(pattern)) !== undefined;
}

type Reader = (line: Line) => Reading | undefined;

function createReader({ key, value }: ObservedState, pattern: LinePattern): Reader {
  if (typeof pattern === "object" && "json" in pattern) {
    return (line) => {
      const found = line.field(pattern.json);
      return found === undefined ? undefined : { value: found, names: {} };
    };
  }
  const [family = key] = key.split(">");
  const patterns = [pattern]
    .flat()
    .map((written) => ({ regex: asPattern(written), group: findValueGroup(key, written) }));
  return (line) => {
    for (const { regex, group } of patterns) {
      const match = line.match(regex);
      if (match === undefined) continue;
      const names = definedOnly(match.groups ?? {});
      const { [family]: own = match[group], ...others } = names;
      const found = value ?? own;
      if (found !== undefined) return { value: found, names: value === undefined ? others : names };
    }
    return undefined;
  };
}

/** The opening of a capturing group, with its name. Escapes and classes match too, so that their brackets are skipped. */
const GROUP_START = /\\.|\[(?:\\.|[^\]\\])*\]|(\((?!\?)|\(\?<(?![=!])([^>]+)>)/g;

/** The number of the first group that fills no placeholder in the state's name; 1 if all do. */
function findValueGroup(key: string, pattern: string | RegExp): number {
  const groups = [...asPattern(pattern).source.matchAll(GROUP_START)].filter(([, start]) => start !== undefined);
  return groups.findIndex(([, , name]) => name === undefined || !key.includes(`{${name}}`)) + 1 || 1;
}

/** Keeps the flags of a RegExp, except the stateful `g` and `y`. */
function asPattern(pattern: string | RegExp): RegExp {
  return typeof pattern === "string" ? new RegExp(pattern) : new RegExp(pattern, pattern.flags.replace(/[gy]/g, ""));
}

function definedOnly(groups: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(groups).filter((entry): entry is [string, string] => entry[1] !== undefined),
  );
}

/** One printed line. Patterns also match the message of a JSON line, so one pattern fits both ways of logging. */
class Line {
  readonly #text: string;
  #json: Readonly<Record<string, unknown>> | undefined | "unread" = "unread";

  constructor(text: string) {
    this.#text = text.includes("\u001b") ? stripVTControlCharacters(text) : text;
  }

  match(pattern: RegExp): RegExpExecArray | undefined {
    const message = this.field("msg") ?? this.field("message");
    return (
      (message === undefined ? null : matchSafely(pattern, message)) ?? matchSafely(pattern, this.#text) ?? undefined
    );
  }

  /** A field of a JSON line by its path, such as `user.role`; `undefined` unless it is a string, number or boolean. */
  field(path: string): string | undefined {
    let value: unknown = this.#object;
    for (const key of path.split(".")) {
      if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
      value = (value as Readonly<Record<string, unknown>>)[key];
    }
    return ["string", "number", "boolean"].includes(typeof value) ? String(value) : undefined;
  }

  get #object(): Readonly<Record<string, unknown>> | undefined {
    if (this.#json !== "unread") return this.#json;
    this.#json = undefined;
    if (!this.#text.startsWith("{")) return undefined;
    try {
      this.#json = JSON.parse(this.#text) as Readonly<Record<string, unknown>>;
    } catch {
      // The line starts with a brace, but is not JSON.
    }
    return this.#json;
  }
}

/** Valid names of states, with placeholders for named groups: `lock>{job}`. */
const NAME = /^[\w.-]+(>[\w.{}-]+)?(=.+)?$/;
/** States that the simulator records of every node. */
const TAKEN = /^(process|clock|link>.*)$/;

/** Finds invalid entries of `observe`: name of the entry and expected form. */
export function observeProblems(observe: Observe): { readonly name: string; readonly expected: string }[] {
  return Object.entries(observe).flatMap(([name, pattern]) => {
    const expected =
      nameProblem(name) ?? (isNamedVariable(pattern) ? variableProblem(name, pattern) : patternProblem(name, pattern));
    return expected === undefined ? [] : [{ name, expected }];
  });
}

function nameProblem(name: string): string | undefined {
  const { key } = observedState(name);
  if (!NAME.test(name)) return 'the name of a state, such as role, or one with its value, such as "lock=held"';
  return TAKEN.test(key) ? `another name: the simulator records "${key}" of every node` : undefined;
}

const PATH = /^(?:[^\s:]+:)*[\p{L}_$][\p{L}\d_$]*(?:\(\d+\))?(?:\.#?[\p{L}\d_$-]+|>[^\s.>]+)*$/u;

function variableProblem(name: string, source: NamedVariable): string | undefined {
  const { key, value } = observedState(name);
  if (value !== undefined)
    return `only ${key} as its name, because the variable has the value. For a condition, write { expression: 'role === "${value}"' }`;
  if (!("expression" in source))
    return PATH.test(source.variable)
      ? undefined
      : "a path such as isLeader, state.term, Store.#epoch or peers>n2. For anything computed, write expression in place of variable";
  const parsed = parseExpression(source.expression);
  return "expected" in parsed ? parsed.expected : undefined;
}

function patternProblem(name: string, pattern: LinePattern): string | undefined {
  const { key, value } = observedState(name);
  if (typeof pattern === "object" && "json" in pattern)
    return value === undefined ? undefined : `only ${key} as its name, because the field has the value`;
  for (const one of [pattern].flat()) {
    const groups = countGroups(one);
    if (typeof groups === "string") return `a regular expression: ${groups}`;
    if (new RegExp(one).test("")) return "a pattern that does not match every line";
    if (value === undefined && groups === 0)
      return `a group that holds the value, such as "is (leader|follower)", or "${key}=VALUE" as its name${typeof one === "string" && PATH.test(one) ? `. For a variable, write { variable: ${one} }` : ""}`;
  }
  return undefined;
}

/** Number of groups in a pattern, or the error for an invalid one. */
function countGroups(pattern: string | RegExp): number | string {
  try {
    const source = new RegExp(pattern).source;
    // The empty alternative always matches, so the result has an entry for each group.
    return (new RegExp(`${source}|`).exec("")?.length ?? 1) - 1;
  } catch (error) {
    return (error as Error).message.replace(/^.*\/: /s, "");
  }
}
