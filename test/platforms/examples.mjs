// Every example with only Node.js programs must have one digest in two checkouts.
import { spawnSync } from "node:child_process";
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));
const IS_SCENARIO = /^nodes:|^export default defineScenario/m;
const HAS_REAL_PROGRAM =
  /\b(?:command|image|compose):|\bprogram: "?(?:postgres|mongodb|mysql|mariadb|redis-server|redis-sentinel|maelstrom)/;
/** Its packages are not among those of a checkout. */
const NEEDS_INSTALL = "examples/mqtt/**";

const files = globSync("examples/**/*.{yaml,ts}", { cwd: root, exclude: ["**/node_modules/**", NEEDS_INSTALL] })
  .filter((file) => {
    const text = readFileSync(join(root, file), "utf8");
    const base = /^extends: (\S+)/m.exec(text)?.[1];
    const inherited = base === undefined ? "" : readFileSync(join(root, file, "..", base), "utf8");
    return IS_SCENARIO.test(text) && !HAS_REAL_PROGRAM.test(text + inherited);
  })
  .sort();

/** @returns the digests by file and scenario. */
function runAll(cwd) {
  const args = ["dist/cli/start.js", "run", ...files, "--seed", "1", "--json", "--no-report"];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: "utf8", maxBuffer: 1 << 30 });
  const results = stdout.split("\n").flatMap((line) => (line.startsWith("{") ? JSON.parse(line) : []));
  if (results.length < files.length) throw new Error(`${results.length} results of ${files.length} files:\n${stderr}`);
  return new Map(results.map(({ source, scenarioName, digest }) => [`${source.path} ${scenarioName}`, digest]));
}

const top = mkdtempSync(join(tmpdir(), "faultline-examples-"));
const copy = join(top, "another place", "checkout");
for (const part of ["package.json", "dist", "vendor", "examples", "node_modules"])
  cpSync(join(root, part), join(copy, part), { recursive: true, verbatimSymlinks: true });

const own = runAll(root);
const other = runAll(copy);
rmSync(top, { recursive: true });

for (const [name, digest] of own) {
  const isEqual = other.get(name) === digest;
  console.log(`${isEqual ? "✓" : "✗"} ${digest} ${name}`);
  if (isEqual) continue;
  console.log(`  ${other.get(name)} in the other checkout`);
  process.exitCode = 1;
}
console.log(`${own.size} examples, here and in another checkout`);
