// The copy that `run --base` works in. Whatever the project looks like, and whatever its build writes, the project stays as it was.
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { Repository } from "../../../src/suite/blame/repository.ts";
import { TrialTree } from "../../../src/suite/blame/trial-tree.ts";
import { createFolder } from "../folder.ts";

const COMMIT = "git -c user.name=a -c user.email=a@example.com commit -qm change";

/** Runs a script in a new repository `project`, which has a neighbour `outside`, and unpacks its last commit. */
function unpack(script: string) {
  const { path } = createFolder({ "project/a": "a", "outside/file": "outside", "tmp/.keep": "" });
  const root = join(path, "project");
  execFileSync("sh", ["-ec", `git init -qb main\n${script}`], { cwd: root, stdio: "pipe" });
  const before = process.cwd();
  process.chdir(root);
  vi.stubEnv("TMPDIR", join(path, "tmp"));
  onTestFinished(() => {
    process.chdir(before);
    vi.unstubAllEnvs();
  });
  const snapshot = () => [...listEntries(root), ...listEntries(join(path, "outside"))];
  const original = snapshot();
  const tree = new TrialTree(new Repository("main"));
  tree.unpack();
  return {
    tree,
    temporary: join(path, "tmp"),
    read: (file: string) => fs.readFileSync(tree.locate(join(root, file)), "utf8").trim(),
    switchTo: (name: string, files: Record<string, string | undefined>) => {
      const contents = Object.entries(files).map(([file, text]) => [file, text && Buffer.from(text)] as const);
      tree.switchTo(name, new Map(contents as [string, Buffer | undefined][]));
    },
    build: (command: string) => tree.build({ command, folder: root }, new AbortController().signal),
    expectUntouched: () => {
      tree.remove();
      expect(snapshot()).toEqual(original);
    },
  };
}

/** Includes `.git`, and follows no link. */
function listEntries(path: string): string[] {
  const entry = fs.lstatSync(path);
  if (entry.isSymbolicLink()) return [`${path} -> ${fs.readlinkSync(path)}`];
  if (entry.isDirectory()) return [path, ...fs.readdirSync(path).flatMap((name) => listEntries(join(path, name)))];
  return [`${path} ${entry.mtimeMs} ${fs.readFileSync(path, "base64")}`];
}

it("gives a vendored package the files of each version, beside those that git lacks", async () => {
  const { tree, read, switchTo, build, expectUntouched } = unpack(`
    mkdir -p node_modules/patched/node_modules/inner; cd node_modules/patched
    echo {} > package.json; echo old > index.js; echo inner > node_modules/inner/index.js
    git add package.json index.js; ${COMMIT}; echo new > index.js`);
  tree.providePackages("linked");
  expect(read("node_modules/patched/index.js")).toBe("old");
  switchTo("patched", { "node_modules/patched/index.js": "version" });
  expect(await build("echo built > node_modules/patched/node_modules/inner/index.js")).toBeUndefined();
  expect(read("node_modules/patched/index.js")).toBe("version");
  tree.providePackages("linked");
  expect(read("node_modules/patched/node_modules/inner/index.js")).toBe("inner");
  expectUntouched();
});

it("lets a build write through any link without a change outside the copy", async () => {
  const { read, build, expectUntouched } = unpack(`
    printf '*.env\\nlocal\\nnode_modules\\n' > .gitignore; echo local > local; mkdir src node_modules node_modules/p; echo b > src/b
    ln -s local .env; ln -s ../outside/file far.env
    ln -s "$PWD/a" to-file; ln -s "$PWD/src" to-folder; ln -s "$PWD/../outside/file" far; ln -s "$PWD/../outside/none" broken
    ln -s "$PWD/a" node_modules/p/link
    git init -q sub; (cd sub; echo c > c; ln -s c link; git add .; ${COMMIT})
    git add .; ${COMMIT}`);
  const links = [".env", "far.env", "to-file", "to-folder/b", "far", "broken", "node_modules/p/link", "sub/link"];
  expect(await build(links.map((link) => `echo built >> ${link}`).join(" && "))).toBeUndefined();
  expect(read(".env")).toBe("local\nbuilt");
  expect(read("src/b")).toBe("b\nbuilt");
  expect(read("sub/c")).toBe("c\nbuilt");
  expectUntouched();
});

it("keeps the git commands of a build from the repository, also inside a hook", async () => {
  const { build, expectUntouched } = unpack(`git add .; ${COMMIT}`);
  vi.stubEnv("GIT_DIR", join(process.cwd(), ".git"));
  expect(await build("git config core.hooksPath .husky")).toMatch(/not in a git directory/);
  expectUntouched();
});

it("refuses a version whose file lies behind a link to another folder", () => {
  const { switchTo, expectUntouched } = unpack(`ln -s ../outside lib; git add .; ${COMMIT}`);
  expect(() => switchTo("changed", { "lib/file": "changed" })).toThrow(/changes nothing outside/);
  expectUntouched();
});

it("replaces a file by a folder, and a folder by a file", () => {
  const { read, switchTo } = unpack(`echo file > notes; mkdir docs; echo page > docs/a; git add .; ${COMMIT}`);
  const added = { "notes/a": "inner", docs: "flat" };
  for (const round of [1, 2]) {
    switchTo(`whole-${round}`, { ...added, notes: undefined, "docs/a": undefined });
    expect(["notes/a", "docs"].map(read)).toEqual(["inner", "flat"]);
    switchTo(`half-${round}`, round === 1 ? added : {});
    expect(["notes", "docs/a"].map(read)).toEqual(["file", "page"]);
  }
});

it("removes the folders of searches that have ended, and no other", () => {
  const { temporary } = unpack(`git add .; ${COMMIT}`);
  const running = fs.readdirSync(temporary).find((name) => name.startsWith("faultline-base-"))!;
  const endedPid = execFileSync("sh", ["-c", "echo $$"], { encoding: "utf8" }).trim();
  const killed = running.replace(`-${process.pid}-`, `-${endedPid}-`);
  for (const name of [killed, "faultline-base-old", "faultline-base-recent"]) fs.mkdirSync(join(temporary, name));
  fs.utimesSync(join(temporary, "faultline-base-old"), 0, 0);
  new TrialTree(new Repository("main")).remove();
  expect(fs.readdirSync(temporary).sort()).toEqual([".keep", running, "faultline-base-recent"].sort());
});
