// Builds the scripts that every page with a timeline carries: the modules of src/report/viewer and what they import, in one file,
// and the small one that unpacks it, without types and comments. The page of many runs has a third one.
import { readFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { Script } from "node:vm";
import { rolldown } from "rolldown";
import { failOnWarning } from "./bundle/warnings.mjs";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");

/** Scripts by the module they begin with. */
const SCRIPTS = { "timeline.js": "main.tsx", "suite.js": "suite-page.ts", "start.js": "start.ts" };

async function scriptOf(input) {
  const bundle = await rolldown({
    input: resolve(root, "src/report/viewer", input),
    tsconfig: false,
    transform: { target: "es2022", jsx: { runtime: "automatic", importSource: "preact" } },
    plugins: [ownOnly],
    onLog: failOnWarning,
  });
  const { output } = await bundle.generate({ format: "iife", minify: true });
  await bundle.close();
  // Notes to bundlers are left out.
  const script = output[0].code.replace(/(?<=[\w$])\/\* @__PURE__ \*\/ ?/g, " ").replace(/\/\* @__PURE__ \*\/ ?/g, "");
  // Parsed, not run: what is left out must leave a script.
  new Script(script, { filename: input });
  if (output.length > 1) throw new Error(`${input} gives more than one script.`);
  if (/<\/script|<!--/i.test(script)) throw new Error(`The script of ${input} could end its own element.`);
  if (script.includes(".getOrInsert")) throw new Error(`${input} uses getOrInsert, which browsers before 2026 lack.`);
  return input === "main.tsx" ? `${formatNotice()}${script}` : script;
}

/** Each page is a copy of Preact, so it carries the licence. */
function formatNotice() {
  return `/*! Includes Preact.\n${readFileSync(resolve(root, "node_modules/preact/LICENSE"), "utf8")}*/\n`;
}

/** Preact is the only package in the page. */
const ownOnly = {
  name: "own-only",
  resolveId(name, importer) {
    if (importer === undefined || name.startsWith(".") || /^preact(\/hooks|\/jsx-runtime)?$/.test(name)) return null;
    throw new Error(`${relative(root, importer)} imports "${name}"; the viewer has no package but Preact.`);
  },
};

/** @returns {Promise<Map<string, string>>} The scripts, by their path in dist. */
export async function bundleViewer() {
  const files = new Map();
  for (const [file, input] of Object.entries(SCRIPTS)) files.set(`report/viewer/${file}`, await scriptOf(input));
  return files;
}
