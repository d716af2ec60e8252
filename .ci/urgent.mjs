// `node .ci/urgent.mjs FAILED PASSED_COMMIT PROJECT...` prints the test files of these projects that should run first: those that the file
// FAILED names, and those that changed since the commit in the file PASSED_COMMIT.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";

const [failedFile, passedCommitFile, ...projects] = process.argv.slice(2);

const readWords = (file) => (existsSync(file) ? readFileSync(file, "utf8").split(/\s+/).filter(Boolean) : []);

/** The lines that git prints; `undefined` if it fails, as outside a repository or for an unknown commit. */
function git(...args) {
  const { status, stdout } = spawnSync("git", args, { encoding: "utf8" });
  return status === 0 ? stdout.split("\n").filter(Boolean) : undefined;
}

/** A checkout in which no gate has passed compares with its upstream branch, or else with the previous commit. */
function listChanged() {
  const [head] = git("rev-parse", "HEAD") ?? [];
  const upstream = (git("merge-base", "HEAD", "@{upstream}") ?? []).filter((commit) => commit !== head);
  for (const base of [...readWords(passedCommitFile), ...upstream, "HEAD~", "HEAD"]) {
    const changed = git("diff", "--name-only", base, "--", "test");
    if (changed !== undefined) return [...changed, ...git("ls-files", "--others", "--exclude-standard", "test")];
  }
  return [];
}

const isOfProject = (file) => projects.some((project) => file.endsWith(`.${project}.test.ts`));
for (const file of new Set([...readWords(failedFile), ...listChanged()]))
  if (isOfProject(file) && existsSync(file)) console.log(file);
