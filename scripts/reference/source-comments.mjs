// Tables whose meanings are one-line doc comments in src, because editors must show the same text.
import { readFileSync } from "node:fs";
import { table } from "./schema-tables.mjs";

/** The comment before each name that `pattern` finds in a file, by that name. */
function readComments(path, pattern) {
  const text = readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
  const found = text.matchAll(new RegExp(String.raw`/\*\* (.*) \*/\s+${pattern.source}`, "g"));
  return new Map([...found].map(([, comment, name]) => [name, comment]));
}

/** The settings that have no flag of their own name. */
const FLAGS = {
  build: "–",
  scenarios: "the paths",
  reporters: "`--reporter`",
  outputFiles: "`--output-file`",
  report: "`--no-report`",
};

/** The keys of the config file, each with its variable, its flag and its default. */
export function formatConfigKeys({ configSchema, DEFAULTS, variableOf }) {
  const comments = readComments("src/cli/config/config-schema.ts", /(\w+):/);
  const rows = Object.keys(configSchema.shape).map((key) => [
    `\`${key}\``,
    `\`${variableOf(key)}\``,
    FLAGS[key] ?? `\`--${key}\``,
    // For `bail`, 0 means that there is no limit.
    DEFAULTS[key] === undefined || DEFAULTS[key] === 0 ? "–" : `\`${DEFAULTS[key]}\``,
    comments.get(key) ?? "",
  ]);
  return table(["key", "variable", "flag", "default", "meaning"], rows);
}

export function formatScriptErrorCodes() {
  const comments = readComments("src/runner/script/script-error.ts", /\| "(SCRIPT_\w+)"/);
  return table(
    ["code", "cause"],
    [...comments].map(([code, cause]) => [`\`${code}\``, cause]),
  );
}
