// Lets src/cache/compiled-chunks.ts keep the bytecode of a chunk. The chunk stays a module with the same imports and exports, and
// its code stays on the same lines, but as the text of a function:
//
//   import { a } from "./a.js";          import { a } from "./a.js"; const [$0] = compileChunk({ … }, '(function (a, …) {\n\
//   const b = a + 1;                →    const b = a + 1;\n\
//   export { b };                        return [b]; })')(a, …); export { $0 as b };
//
// Imports and exports then keep the values that they had when the chunk loaded.
import { createHash } from "node:crypto";
import { isBuiltin } from "node:module";
import { posix } from "node:path";
import { parseSync } from "rolldown/utils";

/** Only a module has `import()` and `import.meta`. These names replace them, and are as long, so that no column moves. */
const IMPORT = "load$$";
const IMPORT_META = "import$meta";

/**
 * @param {{ fileName: string, code: string }} chunk
 * @param {string} loader  Path in dist of the chunk that exports `compileChunk`.
 * @returns {string} The new code of the chunk.
 */
export function toCachedChunk({ fileName, code }, loader) {
  const { staticImports, staticExports, dynamicImports, importMetas } = parseSync(fileName, code).module;
  if (staticExports.length !== 1)
    throw new Error(`${fileName} has ${staticExports.length} export statements; expected 1.`);
  const [{ start: bodyEnd, end: exportsEnd, entries: exported }] = staticExports;
  const bodyStart = staticImports.at(-1)?.end ?? 0;
  const head = code.slice(0, bodyStart);
  if (head.replace(/^import .*$/gm, "").trim() !== "") throw new Error(`${fileName} has code before its last import.`);

  const replacements = [
    ...dynamicImports.map(({ start }) => ({ start, name: IMPORT })),
    ...importMetas.map(({ start }) => ({ start, name: IMPORT_META })),
  ].toSorted((a, b) => a.start - b.start);
  let body = "";
  let at = bodyStart;
  for (const { start, name } of replacements) {
    body += code.slice(at, start) + name;
    at = start + name.length;
  }
  body += code.slice(at, bodyEnd);

  const imported = staticImports.flatMap(({ entries }) => entries.map(({ localName }) => localName.value));
  const results = exported.map(({ localName }) => localName.name);
  const text = `(function (${[...imported, IMPORT, IMPORT_META].join(", ")}) { "use strict";${body}return [${results.join(", ")}]; })`;
  const hash = createHash("sha256").update(text).digest("hex");
  const place = `{ url: import.meta.url, line: ${head.split("\n").length - 1}, hash: "${hash}" }`;
  const requests = dynamicImports.map(({ moduleRequest }) => code.slice(moduleRequest.start, moduleRequest.end));
  const values = [...imported, formatImporter(requests), "import.meta"];
  return [
    `${withoutBuiltinImports(head, staticImports)}import { compileChunk as compileChunk$$ } from "./${posix.relative(posix.dirname(fileName), loader)}";`,
    ` const [${exported.map((_, i) => `$$${i}`).join(", ")}] =`,
    ` compileChunk$$(${place}, ${formatLiteral(text)})(${values.join(", ")});`,
    ` export { ${exported.map(({ exportName }, i) => `$$${i} as ${exportName.name}`).join(", ")} };`,
    code.slice(exportsEnd),
  ].join("");
}

/** An import of a built-in module reads all its members, and with them loads the modules behind their getters. */
function withoutBuiltinImports(head, staticImports) {
  let text = head;
  for (const { start, end, moduleRequest, entries } of staticImports.toReversed()) {
    if (!isBuiltin(moduleRequest.value)) continue;
    const module = `process.getBuiltinModule("${moduleRequest.value}")`;
    const declarations = entries.map(({ importName: { kind, name }, localName }) => {
      const isWhole = kind !== "Name" || name === "default";
      return `const ${localName.value} = ${module}${isWhole ? "" : `.${name}`};`;
    });
    text = text.slice(0, start) + declarations.join(" ") + text.slice(end);
  }
  return text;
}

/** A string with the same lines as its text. V8 scans it in half the time of a template literal. */
function formatLiteral(text) {
  return `'${text.replace(/[\\']/g, "\\$&").replaceAll("\r", "\\r").replaceAll("\n", "\\n\\\n")}'`;
}

/** A function like `import()`. It has each constant name as an import of its own, which is where a user's bundler looks for them. */
function formatImporter(requests) {
  const constants = new Set(requests.filter((request) => /^"[^"]*"$/.test(request)));
  const cases = [...constants].map((name) => `name === ${name} ? import(${name}) : `);
  return `(name, options) => ${cases.join("")}import(name, options)`;
}
