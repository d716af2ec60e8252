// `node bench/bugs/replay.mjs NAME [FLAG …]`: installs the system of a finding in reports/bugs, and replays that finding.
// The flags go to `faultline replay`, whose exit code is 1 if the finding recurs.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { HUNTED_BUGS, KNOWN_BUGS } from "./known-bugs.mjs";
import { installSystem } from "./systems.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

const [name = "", ...flags] = process.argv.slice(2);
const fileOf = (bug) => `reports/bugs/${bug.name}.yaml`;
const saved = [...KNOWN_BUGS, ...HUNTED_BUGS].filter((bug) => existsSync(join(ROOT, fileOf(bug))));
const bug = saved.find((candidate) => candidate.name === name);
if (bug === undefined) {
  console.error(`Invalid finding "${name}"; expected one of ${saved.map((known) => known.name).join(", ")}.`);
  process.exit(2);
}
// The installer has printed why it failed.
const env = installSystem(bug) ?? process.exit(2);
const command = ["dist/cli/main.js", "replay", fileOf(bug), ...flags];
process.exitCode = spawnSync(process.execPath, command, { cwd: ROOT, env, stdio: "inherit" }).status ?? 70;
