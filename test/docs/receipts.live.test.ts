import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { javascriptOf } from "../contract/javascript.ts";
import { compileSystem } from "../contract/live-process.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-receipts-"));
afterAll(() => rmSync(folder, { recursive: true }));

interface Ran {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs an example, with the sources of now for the package. */
function run(file: string, ...args: readonly string[]): Ran {
  const text = readFileSync(`examples/components/${file}`, "utf8");
  const program = join(folder, file.replace(/ts$/, "js"));
  writeFileSync(
    program,
    javascriptOf(file, text)
      .replaceAll(/"faultline\/components\/(\w+)"/g, `"./src/components/$1/index.js"`)
      .replaceAll(`"faultline/live"`, `"./src/live/index.js"`),
  );
  const env = { NO_COLOR: "1" };
  return spawnSync(process.execPath, [program, ...args], { encoding: "utf8", cwd: folder, env });
}

beforeAll(() => void compileSystem(folder));

describe("the page about receipts", () => {
  it("has a till that finds its receipts again when it is started again", () => {
    const data = join(folder, "pos");
    mkdirSync(data);
    expect(run("till.ts", data).stderr).toBe("");
    // Number 7 is over in the second life too.
    const second = run("till.ts", data);
    expect(second.stdout).toBe("created { pending: 0, syncing: 1, synced: 1, failed: 0 }\n");
    expect(second.stderr).toContain("STALE_CLAIM");
    expect(second.status).toBe(1);
  });
});
