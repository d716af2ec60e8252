// Joins the compiler's declarations, one for each source, into a few files. Each becomes an ambient module with its text unchanged,
// so no type is renamed, and interfaces that several sources declare still merge. zod is compiled into dist, so its declarations
// are joined in the same way, and no user needs that package.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix, resolve } from "node:path";
import { fileURLToPath } from "node:url";

/** The compiler's output, which the package leaves out. */
const DECLARATIONS = ".types";
const JOINED = "types";
/** A relative module name or one of zod, after `from`, `import`, `import(` or `declare module`. */
const MODULE_NAME = /(\bfrom |\bimport |\bimport\(|\bmodule )"(?:(\.{1,2}\/[^"]+?)\.[jt]s|(zod|zod\/v4\/core))"/g;
const DOC_COMMENT = /^ *\/\*\*(?! @ts-)[^]*?\*\/\n/gm;
const ZOD = /^zod\//;

/**
 * @typedef {object} Declaration
 * @property {string} text  Its ambient module.
 * @property {string[]} imports  Paths in src, or in node_modules for zod, without extension.
 */

/** Writes the types of every entry point into `dist`. */
export function writeTypes(root) {
  const dist = join(root, "dist");
  const { exports, version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const entries = Object.values(exports).flatMap((entry) => /^\.\/dist\/(.*)\.js$/.exec(entry.default)?.[1] ?? []);
  // Ambient names are global, so two versions in one project need different ones.
  const nameOf = (path) => `faultline/${version}/${path}`;
  const declarations = new Map();
  const read = (path) => declarations.getOrInsertComputed(path, () => readDeclaration(root, path, nameOf));
  const groups = groupByEntries(entries, read);

  rmSync(join(dist, JOINED), { recursive: true, force: true });
  for (const { file, paths } of groups) write(join(dist, file), paths.map((path) => read(path).text).join(""));
  for (const entry of entries) {
    const references = groups
      .filter((group) => group.entries.includes(findFamily(entry)))
      .map(({ file }) => `/// <reference path="${posix.relative(posix.dirname(entry), file)}" />\n`);
    // Since TypeScript 6, a project gets the types of Node.js only if it asks for them. The components need none.
    if (!/^(components|ports|live|programs)\//.test(entry)) references.unshift('/// <reference types="node" />\n');
    const text = `${references.join("")}export * from "${nameOf(entry)}";\n`;
    for (const extension of ["d.ts", "d.cts"]) write(join(dist, `${entry}.${extension}`), text);
  }
}

/** Declarations share a file if the same entry points need them, so the types of a component need none of the simulator's. */
function groupByEntries(entries, read) {
  const entriesOf = new Map();
  for (const entry of entries) {
    const reached = new Set([entry]);
    for (const path of reached) for (const imported of read(path).imports) reached.add(imported);
    for (const path of reached) entriesOf.set(path, [...new Set(entriesOf.get(path)).add(findFamily(entry))]);
  }
  const groups = new Map();
  for (const path of [...entriesOf.keys()].toSorted()) {
    const key = entriesOf.get(path).join();
    const file = `${JOINED}/${path.replaceAll("/", "-")}.d.ts`;
    if (!groups.has(key)) groups.set(key, { file, entries: entriesOf.get(path), paths: [] });
    groups.get(key).paths.push(path);
  }
  return [...groups.values()];
}

/** The components count as one entry point, except for `settings`, whose types need zod. */
function findFamily(entry) {
  return /^components\/(?!settings\/)[^/]+\/index$/.test(entry) ? "components" : entry;
}

/** The declarations that some sources reach, as the ambient modules of one file. */
export function joinTypes(root, entries, nameOf) {
  const reached = new Set(entries);
  let text = "";
  for (const path of reached) {
    const declaration = readDeclaration(root, path, nameOf);
    for (const imported of declaration.imports) reached.add(imported);
    text += declaration.text;
  }
  return text;
}

/** @returns {Declaration} */
function readDeclaration(root, path, nameOf) {
  const folder = ZOD.test(path) ? "node_modules" : join("dist", DECLARATIONS);
  const written = readFileSync(join(root, folder, `${path}.d.ts`), "utf8");
  const source = ZOD.test(path) ? written.replace(DOC_COMMENT, "").replace(/^ +/gm, "") : written;
  const imports = [];
  // The types of schemas are deeply nested, so tabs make the package smaller.
  const withTabs = source.replace(/^(?: {4})+/gm, (indent) => "\t".repeat(indent.length / 4));
  const text = withTabs.replace(MODULE_NAME, (_, keyword, name, entry) => {
    const imported = name === undefined ? `${entry}/index` : posix.join(posix.dirname(path), name);
    imports.push(imported);
    return `${keyword}"${nameOf(imported)}"`;
  });
  // Everything inside an ambient module is ambient already, and the compiler rejects the word there.
  const body = text.replace(/^(export )?declare /gm, "$1");
  return { text: `declare module "${nameOf(path)}" {\n${body}}\n`, imports };
}

function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

if (resolve(process.argv[1]) === fileURLToPath(import.meta.url))
  writeTypes(fileURLToPath(new URL("../..", import.meta.url)));
