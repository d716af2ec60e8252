// What programs, command lines and files of users may name. For a release: node test/releases/surface.mjs CHECKOUT > test/releases/VERSION/surface.json
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import ts from "typescript";

/** Names that a built checkout exports, takes and prints. */
export function surfaceOf(root) {
  const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  return {
    exports: exportsOf(root, manifest),
    flags: flagsOf(resolve(root, manifest.bin.faultline)),
    scenario: [...namesIn(JSON.parse(readFileSync(join(root, "schema/scenario.json"), "utf8")))].sort(),
    result: resultOf(resolve(root, manifest.bin.faultline), root),
  };
}

/** Of each entry point, values and types alike. */
function exportsOf(root, { exports }) {
  const entries = Object.entries(exports).flatMap(([name, { types }]) =>
    types === undefined ? [] : [[name, join(root, types.default ?? types)]],
  );
  const options = { module: ts.ModuleKind.NodeNext, moduleResolution: ts.ModuleResolutionKind.NodeNext };
  const program = ts.createProgram(
    entries.map(([, file]) => file),
    { ...options, skipLibCheck: true, noEmit: true, noLib: true, types: [] },
  );
  const checker = program.getTypeChecker();
  return Object.fromEntries(
    entries.map(([name, file]) => {
      const symbol = checker.getSymbolAtLocation(program.getSourceFile(file));
      return [
        name,
        checker
          .getExportsOfModule(symbol)
          .map((one) => one.name)
          .sort(),
      ];
    }),
  );
}

/** Of each verb. */
function flagsOf(command) {
  const help = (...args) =>
    execFileSync(process.execPath, [command, ...args, "--help"], { encoding: "utf8", env: { NO_COLOR: "1" } });
  const verbs = [...help().matchAll(/^ {2}faultline (\w+)/gm)].map(([, verb]) => verb);
  const unlisted = ["backup", "restore"].filter((verb) => help(verb).startsWith(`faultline ${verb} `));
  return Object.fromEntries(
    [...new Set([...verbs, ...unlisted])].map((verb) => [
      verb,
      [...help(verb).matchAll(/^ +(?:-\w, )?--([\w-]+)/gm)].map(([, flag]) => flag),
    ]),
  );
}

/** Keys, and values of which one is chosen. */
function namesIn(schema, names = new Set()) {
  if (typeof schema !== "object" || schema === null) return names;
  for (const [key, value] of Object.entries(schema)) {
    if (key === "properties") for (const name of Object.keys(value)) names.add(name);
    if (key === "const") names.add(String(value));
    if (key === "enum") for (const one of value) names.add(String(one));
    namesIn(value, names);
  }
  return names;
}

/** The fields of a run's result, as `run --json` prints it. */
function resultOf(command, root) {
  const args = [command, "run", join(root, "scenarios/seed/split-2-3.yaml"), "--json", "--no-report"];
  return [...fieldsOf(JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8", stdio: "pipe" })))].sort();
}

function fieldsOf(value, path = "", fields = new Set()) {
  if (typeof value !== "object" || value === null) return fields;
  for (const [key, inner] of Object.entries(value)) {
    const here = Array.isArray(value) ? `${path}[]` : `${path}.${key}`;
    // What the user wrote, and names of theirs, are no fields.
    if (/^\.(scenario|faults\[\]\.(spec|roles)|nodes\[\]\.config)\./.test(here)) continue;
    if (!Array.isArray(value)) fields.add(here);
    fieldsOf(inner, here, fields);
  }
  return fields;
}

if (resolve(process.argv[1]) === fileURLToPath(import.meta.url))
  console.log(JSON.stringify(surfaceOf(resolve(process.argv[2] ?? ".")), undefined, 1));
