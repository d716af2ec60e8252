// Keeps the RedisLock of a release, its SQL components and its database node as one module each, so that tests can run them in a clone
// without history.
// For a release: node test/releases/bundle-lock.mjs COMMIT
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "rolldown";

const LOCK_FOLDER = "./src/components/lock";
const NODE_FOLDER = "./src/live/database-node";
const BUNDLES = {
  "redis-lock.mjs": { RedisLock: `${LOCK_FOLDER}/redis-lock.ts` },
  "sql-components.mjs": {
    PostgresLock: `${LOCK_FOLDER}/postgres/postgres-lock.ts`,
    SqlEpochBook: `${LOCK_FOLDER}/sql/sql-epoch-book.ts`,
    SqlFencingGuard: `${LOCK_FOLDER}/sql/sql-fencing-guard.ts`,
  },
  "database-node.mjs": { startNode: `${NODE_FOLDER}/start-node.ts`, backUpNode: `${NODE_FOLDER}/backup.ts` },
};
/** A bundle imports these packages from the checkout. */
const PACKAGES = ["node-sqlite3-wasm", "yaml", "zod"];

const commit = process.argv[2];
const folder = mkdtempSync(join(tmpdir(), "faultline-bundle-"));
try {
  const archive = execFileSync("git", ["archive", commit, "package.json", "src"], { maxBuffer: 2 ** 30 });
  execFileSync("tar", ["-x"], { cwd: folder, input: archive });
  const { version } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  for (const [file, names] of Object.entries(BUNDLES)) {
    const exports = Object.entries(names).map(([name, path]) => `export { ${name} } from "${path}";`);
    writeFileSync(join(folder, "entry.ts"), exports.join("\n"));
    await build({
      cwd: folder,
      input: "entry.ts",
      platform: "node",
      external: PACKAGES,
      output: {
        file: join(import.meta.dirname, version, file),
        comments: false,
        postBanner: `// Generated from release ${version} by: node test/releases/bundle-lock.mjs ${commit}`,
      },
    });
  }
} finally {
  rmSync(folder, { recursive: true });
}
