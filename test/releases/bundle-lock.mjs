// Keeps the RedisLock of a release as one module, so that tests can run it in a clone without history.
// For a release: node test/releases/bundle-lock.mjs COMMIT
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "rolldown";

const commit = process.argv[2];
const folder = mkdtempSync(join(tmpdir(), "faultline-bundle-"));
try {
  const archive = execFileSync("git", ["archive", commit, "package.json", "src/system"], { maxBuffer: 2 ** 30 });
  execFileSync("tar", ["-x"], { cwd: folder, input: archive });
  const { version } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  writeFileSync(join(folder, "entry.ts"), 'export { RedisLock } from "./src/system/components/lock/redis-lock.ts";');
  await build({
    cwd: folder,
    input: "entry.ts",
    platform: "node",
    output: {
      file: join(import.meta.dirname, version, "redis-lock.mjs"),
      comments: false,
      postBanner: `// Generated from release ${version} by: node test/releases/bundle-lock.mjs ${commit}`,
    },
  });
} finally {
  rmSync(folder, { recursive: true });
}
