// Keeps the RedisLock of a release and its SQL components as one module each, so that tests can run them in a clone without history.
// For a release: node test/releases/bundle-lock.mjs COMMIT
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "rolldown";

const LOCK_FOLDER = "./src/components/lock";
const BUNDLES = {
  "redis-lock.mjs": { RedisLock: "redis-lock.ts" },
  "sql-components.mjs": {
    PostgresLock: "postgres/postgres-lock.ts",
    SqlEpochBook: "sql/sql-epoch-book.ts",
    SqlFencingGuard: "sql/sql-fencing-guard.ts",
  },
};

const commit = process.argv[2];
const folder = mkdtempSync(join(tmpdir(), "faultline-bundle-"));
try {
  const archive = execFileSync("git", ["archive", commit, "package.json", "src"], { maxBuffer: 2 ** 30 });
  execFileSync("tar", ["-x"], { cwd: folder, input: archive });
  const { version } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  for (const [file, names] of Object.entries(BUNDLES)) {
    const exports = Object.entries(names).map(([name, path]) => `export { ${name} } from "${LOCK_FOLDER}/${path}";`);
    writeFileSync(join(folder, "entry.ts"), exports.join("\n"));
    await build({
      cwd: folder,
      input: "entry.ts",
      platform: "node",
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
