// Questions about a syntax tree that the probes ask.
import type { AnyNode, BlockStatement, Identifier, PrivateIdentifier } from "acorn";

export type Name = Identifier | PrivateIdentifier;

/** The methods that change an array, a Map or a Set. */
const CHANGERS = new Set([
  "set",
  "add",
  "delete",
  "clear",
  "push",
  "pop",
  "shift",
  "unshift",
  "splice",
  "sort",
  "fill",
]);

/** Without the names of fields, which are no uses of variables. */
export function listChildren(node: AnyNode): AnyNode[] {
  const isComputed = "computed" in node && node.computed;
  return Object.entries(node)
    .filter(([key]) => isComputed || (key !== "key" && key !== "property"))
    .flatMap(([, value]: [string, unknown]) => value)
    .filter((child): child is AnyNode => typeof (child as Partial<AnyNode> | null | undefined)?.type === "string");
}

export function isLoop({ type }: AnyNode): boolean {
  return /^(For|While|DoWhile)/.test(type);
}

/** The identifiers that a pattern binds. */
export function listBound(pattern: AnyNode): Identifier[] {
  if (pattern.type === "Identifier") return [pattern];
  if (pattern.type === "MemberExpression") return [];
  if (pattern.type === "AssignmentPattern") return listBound(pattern.left);
  return (pattern.type === "Property" ? [pattern.value] : listChildren(pattern)).flatMap(listBound);
}

/** What an expression changes: the target of an assignment, or the collection of a call such as `push`. Empty for any other. */
export function listWritten(node: AnyNode): readonly AnyNode[] {
  if (node.type === "AssignmentExpression") return [node.left];
  if (node.type === "UpdateExpression" || (node.type === "UnaryExpression" && node.operator === "delete"))
    return [node.argument];
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return [];
  const { object, property } = node.callee;
  const method = property.type === "Identifier" ? property.name : "";
  if (object.type === "Identifier" && object.name === "Object" && method === "assign") return node.arguments;
  return CHANGERS.has(method) && object.type !== "Super" ? [object] : [];
}

/** True for the value of a declaration that is code, and no data. */
export function isCode(init: AnyNode | null | undefined): boolean {
  if (init?.type === "MemberExpression") return isCode(init.object);
  if (init?.type === "AwaitExpression") return init.argument.type === "ImportExpression";
  if (init?.type !== "CallExpression") return /(Function|Class)Expression$/.test(init?.type ?? "");
  return init.callee.type === "Identifier" && /^(require|_interopRequire|__toESM|__import)/.test(init.callee.name);
}

/** True for a comparison, and for what combines or negates conditions. */
export function isBoolean(node: AnyNode): boolean {
  if (node.type === "LogicalExpression") return node.operator !== "??" && isBoolean(node.right);
  if (node.type === "UnaryExpression") return node.operator === "!";
  return node.type === "BinaryExpression" && /^([!=]==?|[<>]=?|in|instanceof)$/.test(node.operator);
}

/** True for `a?.b` and `a?.b.c()`. */
export function hasOptionalLink(node: AnyNode): boolean {
  if (node.type !== "MemberExpression" && node.type !== "CallExpression") return false;
  return node.optional || hasOptionalLink(node.type === "CallExpression" ? node.callee : node.object);
}

/** After its directives, such as `"use strict"`. */
export function findBodyPlace({ start, body }: BlockStatement): number {
  return body.findLast((statement) => "directive" in statement)?.end ?? start + 1;
}
