// The release that the benchmark compares with.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

const RELEASE = { version: "0.14.0", commit: "7c8c52f" };

/** Returns the built checkout that BENCH_BASE names. Without it, the release is built once from the history of `root`. */
export function prepareBase(root) {
  const given = process.env.BENCH_BASE;
  if (given !== undefined && given !== "") {
    if (existsSync(join(given, "dist/index.js"))) return { name: given, folder: resolve(given) };
    throw new Error(`Invalid BENCH_BASE "${given}"; expected a checkout after npm ci && npm run build.`);
  }
  const { version, commit } = RELEASE;
  const folder = join(tmpdir(), `faultline-release-${commit}`);
  const marker = join(folder, ".built");
  if (!existsSync(marker)) {
    console.log(`Building ${version} in ${folder}`);
    const archive = readCommit(root, commit);
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
    execFileSync("tar", ["-x"], { cwd: folder, input: archive });
    for (const args of [
      ["ci", "--ignore-scripts", "--no-audit", "--no-fund"],
      ["run", "postprepare"],
    ])
      execFileSync("npm", [...args, "--loglevel=error"], { cwd: folder, stdio: ["ignore", "ignore", "inherit"] });
    writeFileSync(marker, "");
  }
  return { name: version, folder };
}

function readCommit(root, commit) {
  try {
    return execFileSync("git", ["archive", commit], { cwd: root, maxBuffer: 2 ** 30, stdio: "pipe" });
  } catch {
    throw new Error(`Cannot read commit ${commit}; run git fetch --unshallow, or set BENCH_BASE to a built checkout.`);
  }
}
