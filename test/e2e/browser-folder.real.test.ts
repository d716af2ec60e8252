// A folder of reports after a merge, an upload and a download.
import { execSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { CLI, createFolder, POLLER } from "../suite/folder.ts";
import { usePages } from "./browser-page.ts";
import { hasChromium } from "./chromium.ts";

const BROKEN = {
  "broken.mjs": 'setTimeout(() => { throw new Error("broken"); }, 100);',
  "broken.yaml": "nodes: [{ name: app, run: ./broken.mjs }]\nduration: 1s\n",
};

/** Moves what the action uploads, and deletes the rest. */
function download(project: string): string {
  const target = join(project, "down loads #1 100%");
  cpSync(join(project, "reports"), target, { recursive: true, filter: (path) => !/(trace\.bin|\.yaml)$/.test(path) });
  for (const name of ["reports", "parts"]) rmSync(join(project, name), { recursive: true, force: true });
  return target;
}

describe.skipIf(!hasChromium)("a moved folder of reports", () => {
  const pages = usePages();

  it("has every page that a link of a merge leads to", async () => {
    const project = createFolder({ ...POLLER, ...BROKEN });
    for (const index of [1, 2]) project.run(`run poller.yaml broken.yaml --shard ${index}/2 --reports parts/${index}`);
    expect(project.run("merge parts").code).toBe(1);
    const moved = download(project.path);

    const visited = new Set([join(moved, "index.html"), join(moved, "suite-poller/index.html")]);
    for (const file of visited) {
      expect(existsSync(file), file).toBe(true);
      const page = await pages.open(pathToFileURL(file).href);
      const links = await page.evaluate<string[]>("[...document.links].map(({ href }) => href)");
      for (const link of links) visited.add(fileURLToPath(link));
    }
    const written = readdirSync(moved, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".html"));
    expect([...visited].sort()).toEqual(written.map((path) => join(moved, path)).sort());
    expect(written.filter((path) => path.endsWith("timeline.html")).length).toBeGreaterThan(1);
  });

  it("has commands for a finding that work where it is now", async () => {
    const project = createFolder(POLLER);
    project.edit("poller.yaml", ', "* licence go silent"', "");
    expect(project.run("explore poller.yaml --seeds incidents-1").code).toBe(1);
    const page = await pages.open(pathToFileURL(join(download(project.path), "explore-poller/index.html")).href);
    const command = await page.innerText("#failures code");
    await page.click("#failures a");
    await page.waitForSelector("html[data-ready]", { state: "attached" });
    expect(await page.innerText("#replay")).toBe(command);

    const line = `${command.replace(/^.*?faultline/, `"${process.execPath}" "${CLI}"`)} --no-report || true`;
    expect(execSync(line, { cwd: project.path, env: project.env, encoding: "utf8" })).toContain("the same run");
  });
});
