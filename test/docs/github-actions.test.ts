// GitHub warns in each job that uses an action for a version of Node.js that it has deprecated.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

/** The first major version of each action that runs on Node.js 24. */
const FIRST_VERSIONS: Record<string, number> = {
  checkout: 5,
  "setup-node": 5,
  "setup-python": 6,
  "setup-go": 6,
  "upload-artifact": 6,
  "download-artifact": 7,
};

it("names only actions of GitHub that run on Node.js 24", () => {
  const files = [".github", "docs", "examples/github", "src/adopt"].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" }).map((file) => join(folder, file)),
  );
  const uses = ["action.yml", "README.md", ...files.filter((file) => /\.(yml|md|ts)$/.test(file))].flatMap((file) =>
    Array.from(readFileSync(file, "utf8").matchAll(/\bactions\/([\w-]+)@v(\d+)/g), ([, name = "", version]) => ({
      file,
      name,
      version: Number(version),
    })),
  );
  expect(uses.length).toBeGreaterThan(10);
  expect(uses.filter(({ name, version }) => version < (FIRST_VERSIONS[name] ?? Infinity))).toEqual([]);
});
