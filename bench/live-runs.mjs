// Runs a scenario live several times, one after another, and counts the passes. Root runs it as the user nobody.
//
//   node bench/live-runs.mjs SCENARIO [RUNS]
import { spawnSync } from "node:child_process";
import { chownSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const NOBODY = 65_534;
const MAIN = join(import.meta.dirname, "../dist/cli/main.js");
const [path, runs = "10"] = process.argv.slice(2);

const home = mkdtempSync(join(tmpdir(), "faultline-live-"));
process.once("exit", () => rmSync(home, { recursive: true }));
const user = process.getuid() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
if ("uid" in user) chownSync(home, NOBODY, NOBODY);
const options = { ...user, encoding: "utf8", env: { PATH: process.env.PATH, HOME: home } };
if (spawnSync(process.execPath, [MAIN, "--version"], options).status !== 0) {
  console.log("The user nobody cannot read this checkout or Node.js. Run this script as another user than root.");
  process.exit(2);
}

let passed = 0;
for (let seed = 1; seed <= Number(runs); seed++) {
  const args = [MAIN, "run", path, "--live", "--seed", String(seed), "--no-report"];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  if (status === 0) passed++;
  console.log(status === 0 ? `seed ${seed}: ${/^ {2}live +(.*)$/m.exec(stdout)?.[1]}` : stdout + stderr);
}
console.log(`${passed} of ${runs} runs passed, as the user ${user.uid ?? process.getuid()}`);
process.exitCode = passed === Number(runs) ? 0 : 1;
