import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { HUNTED_BUGS, KNOWN_BUGS } from "./known-bugs.mjs";
import { installSystem } from "./systems.mjs";

export const ROOT = fileURLToPath(new URL("../..", import.meta.url));

export const fileOf = (bug) => `reports/bugs/${bug.name}.yaml`;

/** The bug of a finding in reports/bugs. An unknown name ends the process. */
export function findSaved(name) {
  const saved = [...KNOWN_BUGS, ...HUNTED_BUGS].filter((bug) => existsSync(join(ROOT, fileOf(bug))));
  const bug = saved.find((candidate) => candidate.name === name);
  if (bug !== undefined) return bug;
  console.error(`Invalid finding "${name}"; expected one of ${saved.map((known) => known.name).join(", ")}.`);
  return process.exit(2);
}

/** Installs the system of a bug or of its control, and runs Faultline with it. @returns the exit code. */
export function runWithSystem(system, words) {
  const env = installSystem(system);
  // The installer has printed why it failed.
  if (env === undefined) return 2;
  return spawnSync(process.execPath, ["dist/cli/main.js", ...words], { cwd: ROOT, env, stdio: "inherit" }).status ?? 70;
}
