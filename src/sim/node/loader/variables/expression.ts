// A computed state, such as `performance.now() < leadsUntil`. Faultline evaluates it itself, so it can call no code of the program.
//
// Time alone can change its value, also while the process is idle or paused. So each number carries its *slope*, which is 1 for a clock
// and 0 for a variable. A comparison then knows when its two sides will cross.
import type * as Acorn from "acorn";
import { createRequire } from "node:module";
import { findEntry, findKind, forEachEntry, isObject } from "../../../../data/read-safely.ts";

type Node = Acorn.AnyNode;

interface Operand {
  readonly value: unknown;
  /** Its growth in each millisecond. */
  readonly slope?: number;
}

export interface ExpressionScope {
  readonly roots: {
    readRoot(path: string): Operand | undefined;
    readMember(owner: unknown, key: unknown): Operand | undefined;
  };
  readonly readClock: (name: ClockName) => number;
}

export type Evaluation =
  /** `changesInMs`: the earliest time at which the clocks alone can change the value. */
  | { readonly type: "value"; readonly value: unknown; readonly changesInMs: number }
  | { readonly type: "missing"; readonly path: string };

const CLOCKS = ["performance.now", "Date.now"] as const;
type ClockName = (typeof CLOCKS)[number];
const FUNCTIONS = [...CLOCKS, "Math.min", "Math.max"];
const METHODS = ["get", "has", "includes"];
const OPERATORS = "! - + * / % < <= > >= == != === !== && || ??".split(" ");
const ALLOWED = `variables, fields, literals, ${OPERATORS.join(" ")} ?:, and calls of ${[...FUNCTIONS, ...METHODS].join(", ")}`;

const COMPARISONS: Readonly<Record<string, (a: number, b: number) => boolean>> = {
  "<": (a, b) => a < b,
  "<=": (a, b) => a <= b,
  ">": (a, b) => a > b,
  ">=": (a, b) => a >= b,
};

/** @returns the tree, or what was expected in its place. */
export function parseExpression(text: string): { readonly tree: Node } | { readonly expected: string } {
  // Most scenarios have no expression, and should not wait for the parser.
  const { parse } = createRequire(import.meta.url)("../acorn-library.cjs") as typeof Acorn;
  let body: Acorn.Program["body"];
  try {
    ({ body } = parse(text, { ecmaVersion: "latest", checkPrivateFields: false }));
  } catch (error) {
    return { expected: `an expression of JavaScript: ${(error as Error).message}` };
  }
  const [statement] = body;
  if (body.length !== 1 || statement?.type !== "ExpressionStatement") return { expected: "one expression" };
  const refused = findRefused(statement.expression);
  return refused === undefined
    ? { tree: statement.expression }
    : {
        expected: `an expression without ${text.slice(refused.start, refused.end)}, which could change the run. It may have ${ALLOWED}`,
      };
}

function findRefused(node: Node): Node | undefined {
  const operands = listOperands(node);
  return operands === undefined ? node : operands.map(findRefused).find((refused) => refused !== undefined);
}

/** @returns `undefined` for a node that is not allowed. */
function listOperands(node: Node): readonly Node[] | undefined {
  if ("operator" in node && !OPERATORS.includes(node.operator)) return undefined;
  if (node.type === "Identifier" || node.type === "Literal") return [];
  if (node.type === "UnaryExpression") return [node.argument];
  if (node.type === "BinaryExpression" || node.type === "LogicalExpression") return [node.left, node.right];
  if (node.type === "ConditionalExpression") return [node.test, node.consequent, node.alternate];
  if (node.type === "ChainExpression") return [node.expression];
  if (node.type === "MemberExpression") return node.computed ? [node.object, node.property] : [node.object];
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
  if (FUNCTIONS.includes(findPath(node.callee) ?? "")) return node.arguments;
  return METHODS.includes(nameMember(node.callee) ?? "") ? [node.callee.object, ...node.arguments] : undefined;
}

function nameMember({ property, computed }: Acorn.MemberExpression): string | undefined {
  if (computed || !("name" in property)) return undefined;
  return property.type === "PrivateIdentifier" ? `#${property.name}` : property.name;
}

/** `a.b.#c` as a text; `undefined` for any other expression. */
function findPath(node: Node): string | undefined {
  if (node.type !== "MemberExpression") return node.type === "Identifier" ? node.name : undefined;
  const parts = [findPath(node.object), nameMember(node)];
  return parts.includes(undefined) ? undefined : parts.join(".");
}

export function evaluate(tree: Node, scope: ExpressionScope): Evaluation {
  const evaluator = new Evaluator(scope);
  const { value } = evaluator.read(tree);
  const { missing, changesInMs } = evaluator;
  return missing === undefined ? { type: "value", value, changesInMs } : { type: "missing", path: missing };
}

class Evaluator {
  changesInMs = Infinity;
  missing: string | undefined;
  readonly #scope: ExpressionScope;

  constructor(scope: ExpressionScope) {
    this.#scope = scope;
  }

  read(node: Node): Operand {
    if (node.type === "Literal") return { value: node.value };
    if (node.type === "ChainExpression") return this.read(node.expression);
    if (node.type === "ConditionalExpression")
      return this.read(this.read(node.test).value ? node.consequent : node.alternate);
    if (node.type === "CallExpression") return this.#call(node);
    if (node.type === "BinaryExpression")
      return this.#combine(node.operator, [this.read(node.left), this.read(node.right)]);
    if (node.type === "UnaryExpression") {
      const operand = this.read(node.argument);
      return node.operator === "!" ? { value: !operand.value } : this.#combine(node.operator, [{ value: 0 }, operand]);
    }
    if (node.type !== "LogicalExpression") return this.#readVariable(node);
    const left = this.read(node.left);
    const isDecided = { "&&": !left.value, "||": Boolean(left.value), "??": (left.value ?? null) !== null }[
      node.operator
    ];
    return isDecided ? left : this.read(node.right);
  }

  #readVariable(node: Node): Operand {
    const path = findPath(node);
    if (path === "undefined") return { value: undefined };
    const root = path === undefined ? undefined : this.#scope.roots.readRoot(path);
    if (root !== undefined) return root;
    if (node.type !== "MemberExpression") {
      this.missing ??= path;
      return { value: undefined };
    }
    const wasMissing = this.missing !== undefined;
    const owner = this.read(node.object).value;
    if (!wasMissing && this.missing !== undefined) this.missing = path ?? this.missing;
    return (
      this.#scope.roots.readMember(owner, nameMember(node) ?? this.read(node.property).value) ?? { value: undefined }
    );
  }

  #call(node: Acorn.CallExpression): Operand {
    const callee = node.callee as Acorn.MemberExpression;
    const name = findPath(callee);
    const operands = node.arguments.map((argument) => this.read(argument));
    const clock = CLOCKS.find((known) => known === name);
    if (clock !== undefined) return { value: this.#scope.readClock(clock), slope: 1 };
    const [first = { value: undefined }] = operands;
    if (name === "Math.min" || name === "Math.max") {
      const operator = name === "Math.min" ? "<" : ">";
      return operands.reduce((best, next) => (this.#combine(operator, [next, best]).value ? next : best), first);
    }
    const owner = this.read(callee.object).value;
    if (!isObject(owner)) return { value: undefined };
    const kind = findKind(owner);
    const method = nameMember(callee);
    if (method === "get") return findEntry(owner, kind, first.value) ?? { value: undefined };
    if (method === "has") return { value: findEntry(owner, kind, first.value) !== undefined };
    let isIncluded = false;
    forEachEntry(owner, kind, (_, item) => (isIncluded ||= item === first.value));
    return { value: isIncluded };
  }

  #combine(operator: string, [left, right]: readonly [Operand, Operand]): Operand {
    if (/^[=!]==?$/.test(operator)) {
      const isLoose = operator.length === 2;
      const isEqual = isLoose ? (left.value ?? null) === (right.value ?? null) : left.value === right.value;
      return { value: isEqual === operator.startsWith("=") };
    }
    // An object would run its own code to become a number.
    const [a, b] = [left, right].map(({ value }) =>
      Object(value) === value || typeof value === "symbol" ? NaN : value,
    ) as [number, number];
    const { slope: slopeOfA = 0 } = left;
    const { slope: slopeOfB = 0 } = right;
    const compare = COMPARISONS[operator];
    if (compare !== undefined) {
      const crossesInMs = (b - a) / (slopeOfA - slopeOfB);
      if (crossesInMs >= 0) this.changesInMs = Math.min(this.changesInMs, crossesInMs);
      return { value: compare(a, b) };
    }
    if (operator === "+" && (typeof a === "string" || typeof b === "string")) return { value: `${a}${b}` };
    const [x = NaN, y = NaN] = [a, b].map(Number);
    if (operator === "+") return { value: x + y, slope: slopeOfA + slopeOfB };
    if (operator === "-") return { value: x - y, slope: slopeOfA - slopeOfB };
    // The moments at which a remainder of a clock begins again are not computed.
    if (operator === "%") return { value: x % y, slope: slopeOfA };
    return operator === "*"
      ? { value: x * y, slope: slopeOfA * y + slopeOfB * x }
      : { value: x / y, slope: slopeOfA / y };
  }
}
