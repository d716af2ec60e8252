// Which lines and error handlers of the project have run in this process. It reads V8's block counts, so no digest changes.
import { readFileSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { isAbsolute } from "node:path";
import { fileURLToPath } from "node:url";
import type { AnyNode } from "acorn";
import { parse } from "../../sim/node/loader/acorn.ts";
import { readCounts } from "../../sim/node/loader/coverage-counts.ts";
import type { Coverage, FileCoverage } from "./coverage.ts";
import { moveToSources } from "./to-sources.ts";

const OWN_FOLDER = fileURLToPath(new URL("../../", import.meta.url));

let session: Session | undefined;

/** Call it before any program is compiled. Code from the cache has no counters, and would get the count of its function. */
export async function startCounting(): Promise<void> {
  if (session !== undefined) return;
  process.env["FAULTLINE_CODE_CACHE"] = "off";
  session = new Session();
  session.connect();
  // Only the debugger has the text of a script. It stays on, since switching it off removes the counters of all blocks.
  await session.post("Debugger.enable");
  await session.post("Debugger.setSkipAllPauses", { skip: true });
  await session.post("Profiler.enable");
  await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
}

/** What has run since the last call. */
export async function takeCoverage(): Promise<Coverage> {
  if (session === undefined) return [];
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const files: FileCoverage[] = [];
  for (const { url, scriptId, functions } of result) {
    const path = url.startsWith("file:") ? fileURLToPath(url) : url;
    // In a workspace, the project has packages beside the working directory.
    if (!isAbsolute(path) || path.includes("node_modules") || path.startsWith(OWN_FOLDER)) continue;
    const { scriptSource: script } = await session.post("Debugger.getScriptSource", { scriptId });
    const source = readSource(path);
    // The compiled form of TypeScript has the lines of its source.
    const { text, tree } = parseFirst([source, script]) ?? {};
    if (text === undefined || tree === undefined) continue;
    const countAt = readCounts(text, script, functions);
    const read = (nodes: readonly AnyNode[]): FileCoverage["lines"] =>
      nodes.flatMap(({ loc }) => {
        const { line = 1, column = 0 } = loc?.start ?? {};
        const count = countAt(line - 1, column);
        return count === undefined ? [] : { line, column, hasRun: count > 0 };
      });
    const nodes = listNodes(tree);
    const file = { path, lines: read(nodes.filter(isStatement)), handlers: read(nodes.flatMap(findHandler)) };
    files.push(...moveToSources(file, source));
  }
  return files;
}

function readSource(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    // A program has compiled a text under that name.
    return "";
  }
}

function parseFirst(texts: readonly string[]): { readonly text: string; readonly tree: AnyNode } | undefined {
  const options = { ecmaVersion: "latest", locations: true, allowReturnOutsideFunction: true } as const;
  for (const text of texts)
    for (const sourceType of ["module", "script"] as const)
      try {
        return { text, tree: parse(text, { ...options, sourceType }) };
      } catch {
        // The next form may be JavaScript.
      }
  return undefined;
}

function listNodes(tree: AnyNode): AnyNode[] {
  const nodes = [tree];
  for (const node of nodes)
    for (const child of Object.values(node).flat() as (Partial<AnyNode> | null)[])
      if (typeof child?.type === "string") nodes.push(child as AnyNode);
  return nodes;
}

function isStatement({ type }: AnyNode): boolean {
  return type === "VariableDeclaration" || (type.endsWith("Statement") && type !== "BlockStatement");
}

/** The body of a `catch`, or of a function that is written inside `.catch()`, `.then()` or `.on("error")`. */
function findHandler(node: AnyNode): AnyNode[] {
  if (node.type === "CatchClause") return [node.body];
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return [];
  const { property } = node.callee;
  const name = property.type === "Identifier" ? property.name : "";
  const [first, second] = node.arguments;
  const isOfError = (name === "on" || name === "once") && readText(first) === "error";
  const callback = name === "catch" ? first : isOfError || name === "then" ? second : undefined;
  return callback?.type === "ArrowFunctionExpression" || callback?.type === "FunctionExpression" ? [callback.body] : [];
}

/** A minifier writes each string in backticks. */
function readText(node: AnyNode | undefined): unknown {
  if (node?.type === "TemplateLiteral") return node.expressions.length === 0 ? node.quasis[0]?.value.cooked : undefined;
  return node?.type === "Literal" ? node.value : undefined;
}
