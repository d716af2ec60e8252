import { findStepType, type Step } from "./step.ts";

/** Selects calls: `[FROM ->] TO OPERATION`, with `*` as a wildcard. */
export interface CallPattern {
  /** `*` if the pattern names no caller. */
  readonly from: string;
  readonly to: string;
  readonly operation: string;
}

export const CALL_PATTERN =
  'a call as "[FROM ->] TO OPERATION", such as "api -> pay POST /charges" or "cache SET lock:*"';

/** Returns the names by which patterns may refer to a node: its own, its group's and its aliases. */
export type NodeNames = (node: string) => readonly string[];

export type CallMatcher = (from: string, to: string, operation: string) => boolean;

/** @returns `undefined` for a text of another form. */
export function parseCallPattern(text: string): CallPattern | undefined {
  const [, from = "*", to, operation = ""] =
    /^(?:([\w.*-]+?)\s*->\s*)?([\w.*-]+)\s+(?!->)(\S.*)$/s.exec(text.trim()) ?? [];
  return to === undefined ? undefined : { from, to, operation: operation.replace(/\s+/g, " ") };
}

/**
 * The pattern's operation matches whole words at the start of a call's, so `SADD jobs` matches `SADD jobs 7`, and `GET /a`
 * matches `GET /a?b`. The case of the first word is ignored. `/:name` matches one segment of a path.
 */
export function createCallMatcher({ from, to, operation }: CallPattern, names: NodeNames): CallMatcher {
  const source = toSource(upperFirstWord(operation));
  const start = new RegExp(`^${source}(?:$|[ ?])`, "s");
  const isCaller = createNodeMatcher(from, names);
  const isServer = createNodeMatcher(to, names);
  return (caller, server, text) => isServer(server) && isCaller(caller) && start.test(upperFirstWord(text));
}

/**
 * A pattern also matches a call by its kind, so `EVAL lock:*` needs no script. Other steps match only by their first word. A decoded
 * message also matches as a `message`, and by its bare name.
 */
export function createStepMatcher(pattern: CallPattern, names: NodeNames): (step: Step) => boolean {
  const matches = createCallMatcher(pattern, names);
  const wanted = findStepType(pattern.operation);
  const namesMessage = wanted === "message" || (wanted === "call" && !pattern.operation.startsWith("*"));
  const spell = (text: string): string => text.replace(/^(write|message) /, wanted === "call" ? "" : "message ");
  const siteStart = `${pattern.operation.split(" ", wanted === "write" ? 2 : 1).join(" ")} `;
  return ({ type, from, to, operation, kind, message, rawKind, site }) => {
    if (site !== undefined && `${site} `.startsWith(siteStart) && matches(from, to, site)) return true;
    if (
      message !== undefined &&
      namesMessage &&
      (matches(from, to, spell(operation)) || matches(from, to, spell(kind)))
    )
      return true;
    if (type !== "call" && type !== wanted) return false;
    if (rawKind !== undefined && matches(from, to, rawKind)) return true;
    return matches(from, to, operation) || (kind !== operation && matches(from, to, kind));
  };
}

/** Length of a pattern on the console. */
const SHOWN_MAX = 100;

/** A pattern for a reader. A long statement loses its middle, since its start has the verb, and its end the condition. */
export function abbreviatePattern(text: string): string {
  return text.length <= SHOWN_MAX ? text : `${text.slice(0, SHOWN_MAX / 2 - 1)}…${text.slice(-SHOWN_MAX / 2)}`;
}

export function createNodeMatcher(name: string, names: NodeNames): (node: string) => boolean {
  const whole = new RegExp(`^${toSource(name)}$`, "i");
  const known = new Map<string, boolean>();
  return (node) => {
    let isMeant = known.get(node);
    if (isMeant === undefined) known.set(node, (isMeant = names(node).some((one) => whole.test(one))));
    return isMeant;
  };
}

const NAMED_SEGMENT = /\/:[A-Za-z_]\w*/;

/** A part between two stars takes its first match for good. Otherwise the time to fail doubles with each star. */
function toSource(text: string): string {
  const parts = text.split(/\*+/).map((part) =>
    part
      .split(NAMED_SEGMENT)
      .map((literal) => RegExp.escape(literal))
      .join("/[^/ ?]+?"),
  );
  const toPart = (part: string, i: number): string =>
    i === parts.length - 1 ? `.*${part}` : `(?=(.*?${part}))(?:\\${i})`;
  return parts.map((part, i) => (i === 0 ? part : toPart(part, i))).join("");
}

function upperFirstWord(text: string): string {
  return text.replace(/^[a-z]+(?= |$)/i, (word) => word.toUpperCase());
}
