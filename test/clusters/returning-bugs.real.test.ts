// Bugs are kept as cases and fixed. Then they return, together with unrelated edits that shift the timing.
import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { installCopy } from "../docs/installed-copy.ts";
import { testFolder } from "../e2e/run-cli.ts";
import { longCount } from "../long-count.ts";

const { path: folder } = testFolder();
const FINDINGS = [
  "billing/draft.yaml",
  "clusters/shown/wall-clock-lease.yaml",
  "clusters/shown/early-ack.yaml",
  "clusters/shown/counted-twice.yaml",
  "clusters/shown/unsynced-decision.yaml",
].slice(0, longCount({ release: 2, full: 5 }));

type Edit = readonly [file: string, before: string, after: string];
const FIXES: readonly Edit[] = [
  ["clusters/kit.js", 'process.env.FIXED === "1"', "true /* fixed */"],
  ["billing/draft.ts", "of customers) {", "of customers) { if (fence.pass() !== epoch) return;"],
];
const pause = (ms: number): string => `await new Promise((resolve) => setTimeout(resolve, ${ms}));`;
/** Slower starts, slower requests, and another pace of billing. */
const UNRELATED: readonly Edit[] = [
  ["clusters/kit.js", "export const self", `${pause(130)}\nexport const self`],
  ["clusters/kit.js", "const result = await functions", `${pause(7)}\nconst result = await functions`],
  ["billing/draft.ts", "await sleep(200);", "await sleep(170);"],
  ["billing/draft.ts", "for (;;)", "await sleep(130);\nfor (;;)"],
];

function edit([file, before, after]: Edit): void {
  const text = readFileSync(join(folder, file), "utf8");
  expect(text).toContain(before);
  writeFileSync(join(folder, file), text.replace(before, after));
}

function faultline(...args: string[]): string {
  const command = ["node_modules/faultline/dist/cli/start.js", ...args];
  const env = { ...process.env, NO_COLOR: "1" };
  return spawnSync(process.execPath, command, { cwd: folder, encoding: "utf8", env }).stdout;
}

it("catches bugs that return with another timing", { timeout: 1_800_000, retry: 0 }, () => {
  installCopy(folder);
  symlinkSync(resolve("node_modules/ioredis"), join(folder, "node_modules/ioredis"));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  cpSync("test/clusters", join(folder, "clusters"), { recursive: true });
  cpSync("examples/billing", join(folder, "billing"), { recursive: true });
  for (const finding of FINDINGS)
    expect(faultline("shrink", finding, "--seed", "1", "--runs", "25", "--keep")).toContain("new seeds");

  for (const name of readdirSync(join(folder, "scenarios/corpus")))
    edit([`scenarios/corpus/${name}`, "\nfound:\n", "\nfound:\n  fixedBy: the fix\n"]);
  FIXES.forEach(edit);
  expect(faultline("corpus")).toContain(`${FINDINGS.length} fixed; all as expected`);

  for (const [file, before, after] of FIXES) edit([file, after, before]);
  UNRELATED.forEach(edit);
  expect(faultline("corpus")).toContain(`${FINDINGS.length} fixed; ${FINDINGS.length} not as expected`);
});
