// The pages of a regression, a search and a merge say what the console and the JSON say, and their commands keep all results.
import { globSync } from "node:fs";
import { expect, it } from "vitest";
import type { RunResult } from "../../src/results/result.ts";
import type { SweepResult } from "../../src/search/sweep/result.ts";
import { shortenSeed } from "../../src/suite/incidents/timings.ts";
import type { SuiteResult } from "../../src/suite/suite.ts";
import { readText } from "../read-text.mjs";
import { createFolder, POLLER, SHOP } from "../suite/folder.ts";
import { readPage } from "./read-page.ts";

type Folder = ReturnType<typeof createFolder>;

const OPTIONS = { retry: 0, timeout: 240_000 };

/** A run may be written again, but must stay the same run. Any other file of the reports must keep its bytes. */
function readResults(folder: Folder): Record<string, string> {
  const files = globSync("reports/**/*.*", { cwd: folder.path }).filter((file) => /\.(html|jsonl?|yaml)$/.test(file));
  const identify = (file: string): string => {
    if (/(timeline\.html|origins\.json)$/.test(file)) return "exists";
    if (!file.endsWith("result.json")) return folder.read(file);
    const { seed, digest, outcome, regression } = JSON.parse(folder.read(file)) as RunResult;
    return [seed, digest, outcome, regression?.headline].join();
  };
  // Each command replaces the list of its runs, which is no result.
  return Object.fromEntries(
    files.filter((file) => !file.endsWith("last-run.json")).map((file) => [file, identify(file)]),
  );
}

/**
 * @param failedSeeds  The seeds at which a rule has failed. A command that repeats one must exit with 1, and any other with 0.
 * @returns The commands.
 */
function runOfferedCommands(folder: Folder, failedSeeds: readonly string[]): string[] {
  const pages = globSync("reports/**/*.html", { cwd: folder.path });
  const offered = pages.flatMap((page) => readPage(folder.read(page)).commands);
  const commands = [...new Set(offered.map((line) => line.replace(/^(npx )?faultline | --open$/g, "")))];
  const before = readResults(folder);
  for (const command of commands) {
    const { code, text } = folder.run(command);
    // The name of a run's folder ends with its seed.
    const isFailure = failedSeeds.some((seed) =>
      new RegExp(`(--seeds? |^replay \\S+-)${RegExp.escape(seed)}( |$)`).test(command),
    );
    expect(code, `${command}\n${text}`).toBe(isFailure ? 1 : 0);
    expect(readResults(folder), command).toMatchObject(before);
  }
  return commands;
}

/** The places of the failures in the chart of a regression, in percent of its axis. */
function listRedMarks(html: string): number[] {
  return [...html.matchAll(/M([\d.]+) 0v8/g)].map(([, place]) => Number(place));
}

it("draws only the counted failures of a cluster whose followers refuse every request", OPTIONS, () => {
  const read = (file: string): string => readText(`examples/election/${file}`);
  const folder = createFolder({ "peer.mjs": read("peer.mjs"), "cluster.yaml": read("cluster.yaml") });
  folder.edit("cluster.yaml", "timings: 2", "timings: 1, only: [the leader of n is killed]");
  expect(folder.run("run cluster.yaml --update --no-report").code).toBe(0);
  folder.edit("peer.mjs", "2_000", "5_000");
  expect(folder.run("run cluster.yaml").code).toBe(1);
  const [row] = (JSON.parse(folder.read("reports/suite-cluster/suite.json")) as SuiteResult).rows;
  const html = folder.read(row!.report!);
  expect(listRedMarks(html)).toHaveLength(Math.round(row!.worst!.metrics!["unserved"]!.value));
  // The run goes on for half a minute after its last request, but the axis does not.
  expect(Number([...html.matchAll(/M([\d.]+) 4v16/g)].at(-1)![1])).toBeGreaterThan(90);
});

it("gives a regression the figures of the console and of the JSON", OPTIONS, () => {
  const folder = createFolder(SHOP);
  folder.edit("shop.yaml", '["* is unreachable", "* is killed"], timings: 3', '["tax is unreachable"], timings: 1');
  expect(folder.run("run shop.yaml --update").code).toBe(0);
  folder.edit("api.mjs", "28000", "2000");
  const { code, text } = folder.run("run shop.yaml");
  expect(code).toBe(1);
  const [row] = (JSON.parse(folder.read("reports/suite-shop/suite.json")) as SuiteResult).rows;
  const table = readPage(folder.read("reports/suite-shop/index.html"));
  const changes = table.texts(".change li");
  expect(changes).toContain(row!.differences[0]);
  for (const change of changes) expect(text).toContain(change);
  const { value: failed } = row!.worst!.metrics!["unserved"]!;
  expect(table.readRow(row!.title)["failed requests"]).toBe(String(failed));

  const page = readPage(folder.read(row!.report!));
  const costs = page.texts(".worse tbody td");
  expect(costs.length).toBeGreaterThan(0);
  for (let i = 0; i < costs.length; i += 3) expect(text).toContain(`${costs[i + 1]} → ${costs[i + 2]}`);
  expect(page.texts(".glance .work .totals .bad")[0]).toBe(`${failed} failed`);
  expect(listRedMarks(folder.read(row!.report!))).toHaveLength(failed);
  // A single run is not compared with the accepted results, and no rule has failed.
  expect(runOfferedCommands(folder, [])).toContain(`run shop.yaml --seed ${row!.worst!.seed} --reports reports/replay`);

  // The short seed of the table names the same run, whose page has the accepted figures too.
  const { seed } = row!.worst!;
  const alone = folder.run(`run shop.yaml --seed ${shortenSeed(seed)}`);
  const own = readPage(folder.read(`reports/shop-${seed}/timeline.html`));
  expect(alone.text).toContain(`shop  seed ${seed} `);
  expect(own.texts("h1")[0]).toContain("costs more than is accepted");
  for (const shown of [alone.text, own.texts(".lede")[0]]) expect(shown).toContain(row!.differences[0]);
});

it("gives a search the counts of the console and of the JSON", OPTIONS, () => {
  const folder = createFolder(POLLER);
  folder.edit("poller.yaml", ', "* licence go silent"', "");
  const { code, text } = folder.run("explore poller.yaml --seeds incidents-1,1");
  expect(code).toBe(1);
  const { failures, groups, tallies, plan } = JSON.parse(
    folder.read("reports/explore-poller/sweep.json"),
  ) as SweepResult;
  const page = readPage(folder.read("reports/explore-poller/index.html"));
  expect(page.texts("h1")).toEqual([`${failures.length} of ${tallies[0]!.runs} runs failed`]);
  expect(text).toContain(`${tallies[0]!.runs} runs, ${groups.length} finding in ${failures.length} of them`);
  expect(page.texts("#failures article")).toHaveLength(groups.length);
  // The rows that were not tried count too, although they have only a note.
  expect(page.texts(".table:has(.incidents) [data-filter='']")).toEqual([
    `All ${plan.scenarios[0]!.incidents!.length}`,
  ]);
  const failedSeeds = failures.map(({ seed }) => seed);
  expect(runOfferedCommands(folder, failedSeeds).some((command) => command.startsWith("replay "))).toBe(true);
});

it("counts the failures of rows in a merge, and calls them accepted after an update", OPTIONS, () => {
  const folder = createFolder({ ...POLLER, "calm.yaml": "nodes: [{ program: ha-node }]\nduration: 1s\n" });
  folder.edit("poller.yaml", ', "* licence go silent"', "");
  for (const index of [1, 2]) folder.run(`run poller.yaml calm.yaml --shard ${index}/2 --reports parts/${index}`);
  const { code, text } = folder.run("merge parts");
  expect(code).toBe(1);
  const { rows } = JSON.parse(folder.read("reports/suite-poller/suite.json")) as SuiteResult;
  const failed = rows.filter(({ verdict }) => verdict === "failed");
  expect(text).toContain(`poller: ${failed.length} failed, ${rows.length - failed.length} survived`);
  const page = readPage(folder.read("reports/index.html"));
  expect(page.texts("h1")).toEqual([`${failed.length} of ${rows.length + 1} tests failed`]);
  expect(page.texts(".lede")[0]).toMatch(/^1 distinct failure ·/);
  expect(page.texts("#rules td.bad")).toEqual(["failed in 1 row"]);
  expect(page.texts("tr[data-text*=no-uncaught-exception] b.bad")).toHaveLength(failed.length);
  const failedSeeds = failed.map(({ worst }) => worst!.seed);
  expect(runOfferedCommands(folder, failedSeeds)).toContain(`run poller.yaml --seed ${failedSeeds[0]}`);

  const words = `${failed.length} failed and accepted`;
  expect(folder.run("run poller.yaml --update").text).toContain(words);
  expect(readPage(folder.read("reports/suite-poller/index.html")).texts("h1")[0]).toContain(words);
});
