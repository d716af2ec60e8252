import { expect, it } from "vitest";
import { listHunks } from "../../../src/suite/blame/hunks.ts";
import { listPackageChanges, listUnreadLists } from "../../../src/suite/blame/packages.ts";

/** In each file, `VERSION` is 1.0.0 on the base and 1.1.0 on the branch. */
function change(files: Record<string, string>) {
  return listHunks(Object.keys(files), (side, path) =>
    Buffer.from(files[path]!.replaceAll("VERSION", side === "old" ? "1.0.0" : "1.1.0")),
  );
}

it.each([
  ["package-lock.json", '{ "packages": { "node_modules/a/node_modules/@s/b": { "version": "VERSION" } } }'],
  [
    "package-lock.json",
    '{ "dependencies": { "a": { "version": "2", "dependencies": { "@s/b": { "version": "VERSION" } } } } }',
  ],
  ["yarn.lock", 'a@^2:\n  version "2.0.0"\n\n"@s/b@^1.0.0", "@s/b@~1":\r\n  version "VERSION"\r\n'],
  ["yarn.lock", '__metadata:\n  version: 8\n\n"@s/b@npm:^1.0.0":\n  version: VERSION\n'],
  ["pnpm-lock.yaml", "packages:\n\n  '@s/b@VERSION':\n    a: b\nsnapshots:\n  '@s/b@VERSION(a@2.0.0)': {}\n"],
  ["pnpm-lock.yaml", "packages:\n\n  /@s/b@VERSION(a@2.0.0):\n    dev: false\n"],
  ["pnpm-lock.yaml", "packages:\n\n  /@s/b/VERSION_a@2.0.0:\n    dev: false\n"],
  ["bun.lock", '{\n  "packages": {\n    "a/@s/b": ["@s/b@VERSION", "", {}, "sha512-"],\n  }\n}'],
])("takes the versions from %s (%#), and not from package.json", (path, text) => {
  const hunks = change({ [path]: text, "package.json": '{ "dependencies": { "@s/b": "^VERSION" } }' });
  expect(listPackageChanges(hunks)).toMatchObject([{ name: "@s/b", text: "@s/b 1.0.0 → 1.1.0" }]);
});

it("takes the ranges of package.json if no lock file has changed", () => {
  const hunks = change({ "package.json": '{ "dependencies": { "a": "^VERSION", "b": "1" } }' });
  expect(listPackageChanges(hunks)).toMatchObject([{ text: "a ^1.0.0 → ^1.1.0" }]);
});

it("passes over a copy of a package that both sides have", () => {
  const lock =
    '{ "packages": { "node_modules/b": { "version": "3.0.0" }, "node_modules/a/node_modules/b": { "version": "VERSION" } } }';
  const [changed] = listPackageChanges(change({ "package-lock.json": lock }));
  expect(["3.0.0", "1.0.0", "1.1.0"].filter(changed!.affects)).toEqual(["1.1.0"]);
});

it("names a changed patch of a package, and the list of a command's packages", () => {
  const hunks = change({ "patches/@s+b+1.0.0.patch": "VERSION", "requirements.txt": "redis==VERSION" });
  expect(listPackageChanges(hunks)).toMatchObject([{ name: "@s/b", text: "patches/@s+b+1.0.0.patch" }]);
  expect(listUnreadLists(hunks, { hasCommands: true })).toEqual(["requirements.txt"]);
  expect(listUnreadLists(hunks, { hasCommands: false })).toEqual([]);
});
