// Divides a file into the functions by which a place is scored.
import { stripTypeScriptTypes } from "node:module";
import { parse } from "acorn";

const FUNCTIONS = new Set(["FunctionDeclaration", "FunctionExpression", "ArrowFunctionExpression"]);

/** The name of a function's variable, method or property, or else of the call that receives it. */
function nameFunction(node, parent) {
  const id = node.id ?? parent.id ?? parent.key;
  if (id !== undefined) return id.type === "PrivateIdentifier" ? `#${id.name}` : id.name;
  return `callback of ${parent.callee?.name ?? parent.callee?.property?.name ?? "a call"}`;
}

/**
 * The outermost functions of a file, as `{ name, first, last }` with their lines. A callback or a local function counts as
 * the function around it. The last entry is the top level, which has all remaining lines.
 */
export function listFunctions(file, text) {
  const code = file.endsWith(".ts") ? stripTypeScriptTypes(text) : text;
  const functions = [];
  const visit = (node, parent) => {
    if (FUNCTIONS.has(node.type)) {
      functions.push({ name: nameFunction(node, parent), first: node.loc.start.line, last: node.loc.end.line });
      return;
    }
    for (const child of Object.values(node).flat()) if (typeof child?.type === "string") visit(child, node);
  };
  visit(parse(code, { ecmaVersion: "latest", sourceType: "module", locations: true }));
  return [...functions, { name: "top level", first: 1, last: Infinity }];
}

export const findFunction = (functions, line) => functions.find(({ first, last }) => first <= line && line <= last);
