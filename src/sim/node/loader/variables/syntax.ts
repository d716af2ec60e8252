// Questions about a syntax tree that the probes ask.
import type { AnyNode, Identifier, PrivateIdentifier } from "acorn";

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

/** The names in the target of a write, the outermost first: `a.b[c].d` has `a`, `b` and `d`. */
export function listTargetNames(node: AnyNode): Name[] {
  if (node.type === "Identifier" || node.type === "PrivateIdentifier") return [node];
  if (node.type === "MemberExpression")
    return [node.object, ...(node.computed ? [] : [node.property])].flatMap(listTargetNames);
  if (node.type === "CallExpression")
    return node.callee.type === "MemberExpression" ? listTargetNames(node.callee.object) : [];
  if (node.type === "AssignmentPattern") return listTargetNames(node.left);
  if (node.type === "ObjectExpression")
    return node.properties.flatMap((field) => (field.type === "Property" ? listTargetNames(field.key) : []));
  return /Pattern$|^(Property|RestElement|ChainExpression)$/.test(node.type)
    ? listChildren(node).flatMap(listTargetNames)
    : [];
}

/** True for the value of a declaration that is code, and no data. */
export function isCode(init: AnyNode | null | undefined): boolean {
  if (init?.type === "MemberExpression") return isCode(init.object);
  if (init?.type === "AwaitExpression") return init.argument.type === "ImportExpression";
  if (init?.type !== "CallExpression") return /(Function|Class)Expression$/.test(init?.type ?? "");
  return init.callee.type === "Identifier" && /^(require|_interopRequire|__toESM|__import)/.test(init.callee.name);
}
