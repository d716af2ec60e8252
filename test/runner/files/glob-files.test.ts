import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { globFiles } from "../../../src/runner/files/glob-files.ts";
import { testFolder } from "../../e2e/run-cli.ts";

const folder = testFolder();
for (const name of ["a", "d.yaml", ".git", "node_modules"]) mkdirSync(join(folder.path, name));
for (const file of ["b.yaml", ".env", "a/.env", "a/c.yaml", "d.yaml/e.txt", ".git/f.yaml", "node_modules/g.yaml"])
  folder.write(file, "");
symlinkSync(join(folder.path, "a"), join(folder.path, "link"), "junction");

it.each([
  ["**/*.yaml", ["a/c.yaml", "b.yaml", "link/c.yaml"]],
  ["*/*.yaml", ["a/c.yaml", "link/c.yaml"]],
  ["{,a/}.env{,.*}", [".env", "a/.env"]],
  [
    ["**/*.yaml", "!link/**"],
    ["a/c.yaml", "b.yaml"],
  ],
])("lists the files of %j", (patterns, files) => {
  expect(globFiles(patterns, folder.path)).toEqual(files);
});
