// A small repository with the `.ci` of this one, whose tests pass or fail as they are written.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { createFolder } from "./suite/folder.ts";

export const PASSES = 'it("works", () => {});';
export const FAILS = 'it("works", () => expect(1).toBe(2));';

const STEPS = "lint lint:types lint:format lint:c unit ledger regress arm64 folders laptop mutants soak wine".split(
  " ",
);

/** `seconds` has the times of its ledger. The steps take none. */
export function createProject(files: Record<string, string>, seconds: Record<string, number> = {}) {
  const times = [...STEPS.map((step) => [step, 0] as const), ...Object.entries(seconds)];
  const { path, read, write } = createFolder({
    ".gitignore": "node_modules\nreports\n",
    "package.json": JSON.stringify({
      scripts: { postprepare: "true", test: "node .ci/node_modules/vitest/vitest.mjs run quick.test" },
    }),
    "vitest.config.mjs": `export default {
      test: { projects: [{ test: { name: "real", globals: true, setupFiles: [".ci/measure-cpu.mjs"] } }] },
    };`,
    "test/ledger.tsv": times.map(([name, time]) => `time\t${name}\t${time}\t${time}\tmeasured\n`).join(""),
    ...files,
  });
  cpSync(".ci", join(path, ".ci"), { recursive: true });
  write(".ci/install.sh", 'env -0 >"$1/variables"\n');
  // Not the whole of node_modules, where npm would find packages that package.json lacks.
  mkdirSync(join(path, ".ci/node_modules"));
  symlinkSync(resolve("node_modules/vitest"), join(path, ".ci/node_modules/vitest"));

  const run = (command: string, args: string[]) => {
    const env = { PATH: process.env["PATH"], HOME: path, NO_COLOR: "1" };
    const { status, stdout, stderr } = spawnSync(command, args, { cwd: path, env, encoding: "utf8" });
    return { code: status, text: stdout + stderr };
  };
  /** Starts a new history, in which no earlier commit exists. */
  const forgetHistory = () => {
    rmSync(join(path, ".git"), { recursive: true, force: true });
    run("git", ["init"]);
    run("git", ["add", "."]);
    run("git", ["-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "-m", "Start"]);
  };
  forgetHistory();
  const gate = (...args: string[]) => run(".ci/run", args);
  /** The names of the entries that a command would run, in the order in which it chose them. */
  const plan = (...args: string[]): string[] => gate(...args, "--plan").text.match(/(?<=^ +~?\d+ {2}).*/gm) ?? [];
  return { read, write, remove: (name: string) => rmSync(join(path, name)), forgetHistory, gate, plan };
}
