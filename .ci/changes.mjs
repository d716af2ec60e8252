// Finds the entries that test what has changed. It compares contents with the hashes in the ledger and needs no history, so a shallow
// clone and a rebased branch get the same answer.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { secondsOf } from "./batches.mjs";
import { isTestFile, projectOf } from "./entries.mjs";

/** Where the tests of a folder are, other than in its mirror: the first letters of their entries. */
const TESTED_BY = {
  ".ci": ["test/gate"],
  ".github": ["test/docs/ci"],
  "README.md": ["test/docs/"],
  docs: ["test/docs/"],
  examples: ["test/docs/", "test/e2e/examples"],
  native: ["sanitizer:", "test/hosts/", "test/packs/command/"],
  scripts: ["test/e2e/package", "test/e2e/entry-points", "test/e2e/components-package"],
  "src/cli": ["test/e2e/cli-"],
  "src/report": ["test/e2e/browser-"],
  "test/mutants": ["mutants"],
  "test/platforms": ["arm64", "folders", "wine"],
  "test/soak": ["soak"],
};

/** A folder and those above it, without `src` or `test` itself. */
function listAncestors(folder) {
  const parts = folder.split("/");
  return parts.slice(1).map((_, up) => parts.slice(0, parts.length - up).join("/"));
}

/** The folder or file whose hash covers a file; `undefined` if its change selects no test. */
function findOwner(path, testFolders) {
  // Every gate runs the project `unit`.
  if (isTestFile(path)) return projectOf(path) === "unit" ? undefined : path;
  const [top] = path.split("/");
  if (top === "src") return posix.dirname(path);
  if (top !== "test") return Object.hasOwn(TESTED_BY, top) ? top : undefined;
  // Helpers and fixtures belong to the nearest folder with tests.
  const ancestors = listAncestors(posix.dirname(path));
  return ancestors.find((folder) => testFolders.has(folder)) ?? ancestors.at(-1);
}

/** The hash of each folder and test file. That of a folder in `src` leaves out its subfolders. */
export function hashFiles(files) {
  const testFolders = new Set(files.filter(isTestFile).map((file) => posix.dirname(file)));
  const owned = Map.groupBy(files, (path) => findOwner(path, testFolders));
  owned.delete(undefined);
  const hashes = new Map();
  for (const [owner, paths] of owned) {
    const hash = createHash("sha256");
    for (const path of paths) hash.update(`${path}\0`).update(readFileSync(path));
    hashes.set(owner, hash.digest("hex").slice(0, 10));
  }
  return hashes;
}

function listImportedFolders(file) {
  const paths = readFileSync(file, "utf8").matchAll(/from "(\.[^"]+)"/g);
  return new Set(paths.map(([, path]) => posix.dirname(posix.join(posix.dirname(file), path))));
}

/**
 * How far an entry is from a changed path: 0 for a changed test file, 1 for the tests of a changed folder, 2 for those of its parent and
 * those that import it, 3 for those of its grandparent, and so on. It is Infinity if they have nothing to do with each other.
 */
function measureDistance({ name, test }, importedFolders, path) {
  if (isTestFile(path)) {
    if (name === path) return 0;
    return test !== undefined && name.startsWith(path) ? 1 : Infinity;
  }
  const distances = [path, ...listAncestors(path).slice(1)].map((folder, up) => {
    const prefixes = [`${folder.replace(/^src\//, "test/")}/`, ...(TESTED_BY[folder] ?? [])];
    return prefixes.some((prefix) => name.startsWith(prefix)) ? 1 + up : Infinity;
  });
  return Math.min(...distances, importedFolders.has(path) ? 2 : Infinity);
}

/** The entries that test some paths: the nearest first, and among those the cheapest. */
function rankEntries(entries, paths) {
  const ranked = entries.map((entry) => {
    const imported = entry.name.startsWith("test/") ? listImportedFolders(entry.file) : new Set();
    return { entry, distance: Math.min(...paths.map((path) => measureDistance(entry, imported, path))) };
  });
  return ranked
    .filter(({ distance }) => distance < Infinity)
    .sort((a, b) => a.distance - b.distance || secondsOf(a.entry) - secondsOf(b.entry))
    .map(({ entry }) => entry);
}

/**
 * The entries that test a change, the most urgent first. What changed since the ledger's update comes before what changed just before it,
 * which is still listed so that an update between a change and its gate does not hide the change.
 */
export function listChangedEntries(entries, ledger, hashes) {
  const paths = [...new Set([...hashes.keys(), ...ledger.hashes.keys()])];
  const since = paths.filter((path) => hashes.get(path) !== ledger.hashes.get(path)?.hash);
  const before = paths.filter((path) => ledger.hashes.get(path)?.wasChanged);
  return [...new Set([...rankEntries(entries, since), ...rankEntries(entries, before)])];
}
