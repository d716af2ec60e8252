import { basename, resolve } from "node:path";
import { ScenarioError } from "../../lab/scenario/problems.ts";

/** Scripts that a project needs in its `package.json`, beside `test`. */
const SCRIPTS = { "test:faults": "faultline run", sweep: "faultline sweep" };

/** The runner of the tests that `init` writes. With `none`, the project has another one, which would trip over them. */
export type TestRunner = "vitest" | "node:test" | "none";

const TEST_SCRIPTS = { vitest: "vitest run", "node:test": "node --test test/*.test.mjs", none: "" };

/** Default of `npm init` for a project without tests. */
const NO_TEST = 'echo "Error: no test specified" && exit 1';

/** The version of vitest that goes with this version of the package. */
const VITEST = "^4.1.0";

const BOM = /^\uFEFF/;

/** A `package.json` with what it lacked, and what of it stays as it was though a project would have it otherwise. */
interface PackageChange {
  /** `undefined` when nothing is missing. */
  readonly text: string | undefined;
  readonly added: readonly string[];
  readonly kept: readonly string[];
  readonly runner: TestRunner;
}

/** No registry has Faultline, so a project can name it only by the address from which it was installed. */
const listOwnPackage = (source: string | undefined): object => (source === undefined ? {} : { faultline: source });

/** A `package.json` for a folder that has neither one nor a service. */
export function newPackage(folder: string, source: string | undefined): string {
  const name = basename(resolve(folder))
    .toLowerCase()
    .replace(/[^a-z0-9._~-]+/g, "-")
    .replace(/^[._-]+|-+$/g, "");
  return json({
    name: name === "" ? "scenarios" : name,
    version: "0.0.0",
    private: true,
    type: "module",
    scripts: { test: TEST_SCRIPTS.vitest, ...SCRIPTS },
    devDependencies: { ...listOwnPackage(source), vitest: VITEST },
  });
}

/**
 * Adds scripts and development dependencies that are not there; whatever is there stays, and keeps its place and indentation.
 *
 * @throws {ScenarioError} `INIT` when the text is no `package.json`.
 */
export function completePackage(text: string, file: string, source: string | undefined): PackageChange {
  const value = parse(text, file);
  const { scripts, dependencies, devDependencies } = value;
  const present = { ...asRecord(dependencies), ...asRecord(devDependencies) };
  const ownScripts = Object.fromEntries(
    Object.entries(asRecord(scripts)).filter(([name, script]) => name !== "test" || script !== NO_TEST),
  );
  // The peers of vitest may conflict with any package that a project has.
  const isBare = Object.keys(present).every((name) => name === "faultline") && !("workspaces" in value);
  let runner: TestRunner = isBare ? "vitest" : "node:test";
  if ("vitest" in present) runner = "vitest";
  else if ("test" in ownScripts) runner = "none";
  const wantedScripts = Object.entries({ test: TEST_SCRIPTS[runner], ...SCRIPTS });
  const newScripts = wantedScripts.filter(([name]) => !(name in ownScripts));
  const newPackages = Object.entries({
    ...listOwnPackage(source),
    ...(runner === "vitest" && { vitest: VITEST }),
  }).filter(([name]) => !(name in present));
  const kept = wantedScripts.flatMap(([name, wanted]) =>
    name in ownScripts && ownScripts[name] !== wanted ? [`script "${name}"`] : [],
  );
  if (newScripts.length + newPackages.length === 0) return { text: undefined, added: [], kept, runner };
  const changed = {
    ...value,
    ...(newScripts.length === 0 ? {} : { scripts: { ...ownScripts, ...Object.fromEntries(newScripts) } }),
    ...(newPackages.length === 0
      ? {}
      : { devDependencies: { ...asRecord(devDependencies), ...Object.fromEntries(newPackages) } }),
  };
  const indent = /^[ \t]+(?=")/m.exec(text)?.[0] ?? "  ";
  return {
    text: keepForm(json(changed, indent), text),
    added: [...newScripts.map(([name]) => `script "${name}"`), ...newPackages.map(([name]) => name)],
    kept,
    runner,
  };
}

/** Gives a new text the byte order mark, the line ends and the last line of the old one. */
function keepForm(text: string, old: string): string {
  const lines = text.trimEnd().replaceAll("\n", old.includes("\r\n") ? "\r\n" : "\n");
  return (BOM.exec(old)?.[0] ?? "") + lines + old.slice(old.trimEnd().length);
}

function parse(text: string, file: string): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(text.replace(BOM, ""));
  } catch {
    value = undefined;
  }
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value as Record<string, unknown>;
  const problem = {
    code: "INIT",
    path: [],
    file,
    message: "The file is not a JSON object.",
    expected: "a package.json",
  };
  throw new ScenarioError([problem]);
}

function asRecord(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};
}

function json(value: unknown, indent = "  "): string {
  return `${JSON.stringify(value, undefined, indent)}\n`;
}
