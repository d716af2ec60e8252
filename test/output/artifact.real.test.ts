// What CI uploads after `merge` stands alone: its links lead to its own files, and its commands run without the folders of the shards.
import { cpSync, existsSync, globSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import type { RunResult } from "../../src/results/result.ts";
import { hasChromium, launchChromium } from "../e2e/chromium.ts";
import { readText } from "../read-text.mjs";
import { createFolder, POLLER } from "../suite/folder.ts";
import { readPage } from "./read-page.ts";

type Folder = ReturnType<typeof createFolder>;

const OPTIONS = { retry: 0, timeout: 400_000 };
const LEFT_OUT = /(trace\.bin|\.yaml|\.ts|\.cjs|\.tmp)$/;

function upload(folder: Folder, from: string, to: string): void {
  cpSync(join(folder.path, from), join(folder.path, to), { recursive: true, filter: (path) => !LEFT_OUT.test(path) });
  rmSync(join(folder.path, from), { recursive: true });
}

/** Runs two shards, and merges what they have uploaded. @returns the text of `merge`. */
function mergeShards(folder: Folder, scenario: string): string {
  for (const index of [1, 2]) {
    folder.run(`run ${scenario} --shard ${index}/2 --reports job`);
    upload(folder, "job", `parts/${index}`);
  }
  const { code, stdout } = folder.run("merge parts");
  expect(code, stdout).toBe(1);
  rmSync(join(folder.path, "parts"), { recursive: true });
  return stdout;
}

/** A page names a folder by its present place only once its script has run. */
async function readInBrowser(paths: readonly string[]): Promise<{ commands: string[]; links: string[] }> {
  const browser = await launchChromium();
  const page = await browser.newPage();
  const commands: string[] = [];
  const links: string[] = [];
  for (const path of paths) {
    await page.goto(pathToFileURL(path).href);
    if (path.endsWith("timeline.html")) await page.waitForSelector("#actions button");
    const read = readPage(await page.content());
    commands.push(...read.commands);
    links.push(...read.links.map((link) => join(dirname(path), link)));
  }
  await browser.close();
  return { commands: [...new Set(commands.map((line) => line.replace(/^(npx )?faultline | --open$/g, "")))], links };
}

it.skipIf(!hasChromium)(
  "runs every command of a copied artifact with a shrunk storm, and follows every link",
  OPTIONS,
  async () => {
    const scenario = readText("examples/election/cluster.yaml").replace(
      "timings: 2",
      "timings: 6, only: [storms, the clock of the leader of n is skewed]",
    );
    const folder = createFolder({ "peer.mjs": readText("examples/election/peer.mjs"), "cluster.yaml": scenario });
    const printed = mergeShards(folder, "cluster.yaml");
    const [, stored = ""] = /shrunk .*replay reports\/(\S+)/.exec(printed) ?? [];
    const shrunk = JSON.parse(folder.read(`reports/${stored}/result.json`)) as RunResult;
    expect(printed).not.toMatch(/parts|job\//);

    // Commands write to `reports`, so the first copy stays there.
    cpSync(join(folder.path, "reports"), join(folder.path, "copy"), { recursive: true });
    upload(folder, "copy", "download");
    const table = readPage(folder.read("download/suite-cluster/index.html"));
    const remarks = table.texts(".remarks small").join(" ");
    const { faultsBefore, faults } = shrunk.account!.shrinking!;
    expect(remarks).toContain(`the shrunk run, which fails at ${(shrunk.account!.moment.time / 1e6).toFixed(3)} s.`);
    if (faults < faultsBefore) expect(remarks).toContain(`Shrunk from ${faultsBefore} faults to ${faults}.`);
    expect(remarks).toContain(readPage(folder.read(`download/${stored}/timeline.html`)).texts("h1")[0]);
    expect(table.texts(".lede")[0]).toMatch(/^1 distinct failure/);

    const listFiles = (pattern: string) =>
      globSync(pattern, { cwd: folder.path }).map((file) => join(folder.path, file));
    const { commands, links } = await readInBrowser(listFiles("download/**/*.html"));
    expect(links).toContain(join(folder.path, "download", stored, "timeline.html"));
    expect(links.filter((link) => !link.startsWith(join(folder.path, "download")) || !existsSync(link))).toEqual([]);
    expect(commands).toContain(`replay ${join(folder.path, "download", stored)}`);

    const linked = listFiles("{download,reports}/**/*.{html,json,svg}").filter(
      (file) => !file.endsWith("last-run.json"),
    );
    const readLinked = () => linked.map((file) => readFileSync(file, "utf8"));
    const before = readLinked();
    for (const command of commands) {
      const { code, text } = folder.run(command);
      const isFailure = command.startsWith("replay ") || command.includes(` ${shrunk.seed} `);
      expect(code, `${command}\n${text}`).toBe(isFailure ? 1 : 0);
      if (command.startsWith("replay ")) expect(text).toContain(`the same run  digest ${shrunk.digest}`);
    }
    expect(readLinked()).toEqual(before);
  },
);

it("links the timeline that a shard has written, although another row has the same failure", OPTIONS, () => {
  const folder = createFolder(POLLER);
  folder.edit("poller.yaml", '"connections * are reset"', '"connections to licence are reset"');
  mergeShards(folder, "poller.yaml");
  const timelines = globSync("*/timeline.html", { cwd: join(folder.path, "reports") });
  expect(timelines).toHaveLength(2);
  const { links, texts } = readPage(folder.read("reports/suite-poller/index.html"));
  expect(new Set(links)).toEqual(new Set(timelines.map((path) => `../${path}`)));
  expect(texts(".lede")[0]).toMatch(/^1 distinct failure/);
});

it("finds the shards of a sweep in the folder that holds them", OPTIONS, () => {
  const folder = createFolder({ "calm.yaml": "nodes: [{ program: ha-node }]\nduration: 1s\n" });
  for (const index of [1, 2]) folder.run(`sweep calm.yaml --seeds 1..2 --shard ${index}/2 --reports shards/${index}`);
  folder.run("sweep calm.yaml --seeds 1..2 --reports shards");
  expect(folder.run("merge shards --out whole.json").code).toBe(0);
  expect(folder.read("whole.json")).toBe(folder.read("shards/sweep-calm/sweep.json"));
  expect(folder.run("merge shards/1").text).toContain("shard 2/2 is missing");
});
