// Each figure on the page of a table, a sweep or a search is that of the console, and that of the run to which it leads.
import { symlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import type { Measurement } from "../../src/results/metrics.ts";
import type { RunResult } from "../../src/results/result.ts";
import { readText } from "../read-text.mjs";
import { createFolder } from "../suite/folder.ts";
import { readPage, type Figure } from "./read-page.ts";
import type { SuiteResult } from "../../src/suite/suite.ts";

type Folder = ReturnType<typeof createFolder>;

const OPTIONS = { retry: 0, timeout: 300_000 };

/** The metric behind each column of a table, and each line of a sweep. */
const METRICS: Readonly<Record<string, string>> = {
  "failed requests": "unserved",
  downtime: "downtime",
  recovery: "recovery",
  "longest extra wait": "wait",
  failover: "failover",
  "Failed requests": "unserved",
  Downtime: "downtime",
  "Time to recover after a fault": "recovery",
  "Longest extra wait of a client": "wait",
  "Time of the slowest failover": "failover",
  "Time of a lock's handover": "handover",
};

const ELECTION = {
  name: "election",
  files: {
    // The example after the fix of its tutorial.
    "peer.mjs": readText("test/verdicts/damage/election/fixed-peer.mjs"),
    "app.yaml": readText("examples/election/cluster.yaml").replace(/^incidents: .*\n/m, ""),
  },
  incidents: "{ timings: 2, only: [a member of n reboots twice, the leader of n is killed] }",
  faults:
    "faults: [{ kind: kill, node: n2, at: 4s, for: 3s }, { kind: kill, node: n3, at: 4s, for: 3s }]\nduration: 12s",
};

const RATES = {
  name: "rates",
  files: {
    "package.json": readText("examples/rates/package.json"),
    "worker.js": readText("examples/rates/worker.js").replace(
      "console.error(`Refresh failed",
      "setTimeout(refresh, 60_000);\n    $&",
    ),
    "app.yaml": readText("examples/rates/stalled.yaml")
      .replace(/^(name|about): .*\n|^faults:\n.*\n/gm, "")
      .replace("after: redis,", "after: redis, restart: always,"),
  },
  incidents: "{ timings: 3, only: [worker is killed, worker is cut off] }",
  faults: "faults: [{ kind: partition, shape: isolate, node: bank, at: 110s, for: 37s }]",
};

function createExample({ files }: { readonly files: Record<string, string> }, keys: string): Folder {
  const folder = createFolder({ ...files, "app.yaml": `${files["app.yaml"]}${keys}\n` });
  symlinkSync(resolve("node_modules"), join(folder.path, "node_modules"), "junction");
  return folder;
}

/** Runs each command of a page once. */
function createRuns(folder: Folder): (command: string) => { readonly result: RunResult; readonly page: string } {
  const runs = new Map<string, { readonly result: RunResult; readonly page: string }>();
  return (command) =>
    runs.getOrInsertComputed(command, () => {
      const { text } = folder.run(command.replace(/^(npx )?faultline | --open$/g, ""));
      const page = /report (\S+timeline\.html)/.exec(text)?.[1];
      expect(page, text).toBeDefined();
      const result = JSON.parse(folder.read(join(dirname(page!), "result.json"))) as RunResult;
      return { result, page: folder.read(page!) };
    });
}

/** A shown figure is the measured one, to half a unit of its last digit. */
function expectShown(text: string, { value, unit }: Measurement, label: string): void {
  const [, whole = "", fraction = ""] = /([\d,]+)(?:\.(\d+))?/.exec(text) ?? [];
  const shown = Number(`${whole.replaceAll(",", "")}.${fraction}`);
  const step = unit === "us" ? 10 ** -Math.max(1, fraction.length) : 1;
  expect(Math.abs(shown - (unit === "us" ? value / 1e6 : value)), label).toBeLessThanOrEqual(step / 2 + 1e-9);
}

function checkRows(folder: Folder, figures: readonly Figure[], printed: string): void {
  const runOf = createRuns(folder);
  expect(figures.length).toBeGreaterThan(1);
  for (const { title, column, text, chart, command } of figures) {
    const label = `${title}: ${column} ${text}`;
    // The console breaks a long title.
    const line = printed
      .split("\n")
      .find((own) => /^ {2}[✓!] /.test(own) && title.startsWith(own.slice(4).split("  ")[0]!));
    expect(line?.split(/ {2,}/), label).toContain(text);

    const { result, page } = runOf(command!);
    const metric = METRICS[column];
    if (metric === undefined) expect(result.row?.counts, label).toContain(`${column} ${text}`);
    else expectShown(text, result.metrics![metric]!, label);
    const timeline = readPage(page);
    expect(/[\d,]+ failed$/.exec(chart)?.[0], label).toBe(timeline.texts(".glance .work .totals .bad")[0]);
    if (column === "downtime") expect(timeline.texts(".glance .outage").join(), label).toContain(`down for ${text}`);
  }
}

describe.each([ELECTION, RATES])("the example $name", (example) => {
  it("leads from each figure of its table to the timing that has it", OPTIONS, () => {
    const folder = createExample(example, `incidents: ${example.incidents}`);
    const { code, stdout } = folder.run("run app.yaml --update");
    expect(code).toBe(0);
    const page = readPage(folder.read("reports/suite-app/index.html"));
    const figures = page.listFigures();
    expect(figures.filter(({ isBorrowed }) => isBorrowed)).not.toEqual([]);
    checkRows(folder, figures, stdout);

    const told = page.texts(".known-facts li, .gaps summary, .gaps p");
    expect(told.length).toBeGreaterThan(1);
    for (const text of told) expect(stdout.replaceAll("`", "")).toContain(text);
    const { rows } = JSON.parse(folder.read("reports/suite-app/suite.json")) as SuiteResult;
    const killed = rows.find(({ name }) => name.endsWith("is killed"))!;
    const kills = page.texts(".harm").find((text) => text.startsWith("kills "));
    expect(Number(kills?.split(" ")[1])).toBeGreaterThanOrEqual(killed.ran);
    expect(page.texts("#tested h2")[0]).toContain(`in ${rows[0]!.ran + rows[1]!.ran} runs`);
  });

  it("leads from each figure of its sweep to the seed that has it", OPTIONS, () => {
    const folder = createExample(example, example.faults);
    const { stdout } = folder.run("sweep app.yaml --seeds 1..3");
    const page = readPage(folder.read("reports/sweep-app/index.html"));
    const runOf = createRuns(folder);
    const figures = page.listSweptFigures();
    expect(figures.length).toBeGreaterThan(2);
    for (const { metric: title, text, command } of figures) {
      const metric = METRICS[title]!;
      const line = stdout.split("\n").find((own) => own.startsWith(`    ${metric} `));
      expect(line?.split(/ {2,}/), title).toContain(text);
      expectShown(text, runOf(command).result.metrics![metric]!, `${title} ${text}`);
    }
    const hits = page.texts(".hits li");
    if (example.name === "election") expect(hits).toEqual(["nkills 3 only 2 of 3 nodes", "n – nnot hit"]);
    else expect(hits.filter((text) => !text.endsWith("not hit"))).toEqual(["bank – workerpartitions 3"]);
  });

  it("says on the page of its search what the console says", OPTIONS, () => {
    const folder = createExample(example, `incidents: ${example.incidents}`);
    // A search with a finding does not print what it has covered, and no fault crashes these programs.
    const { stdout } = folder.run("explore app.yaml --runs 3 --checks no-uncaught-exception");
    const page = readPage(folder.read("reports/explore-app/index.html"));
    // Only the election has a rule beside that of crashes. The other search is marked as partial, here as on the console.
    const [mark, title] = example === ELECTION ? ["✓", /^No finding in 3 runs/] : ["?", /^3 runs, no finding$/];
    expect(stdout).toContain(`\n${mark} 3 runs, no finding`);
    expect(page.texts("h1")[0]).toMatch(title);
    // 1 − 0.05^(1/3)
    expect(page.texts("#progress p")[0]).toBe("Too few runs to rule out a bug that shows in up to 63% of runs.");
    expect(stdout).toContain("(too few runs to rule out a bug that shows in up to 63% of runs)");

    const goals = new Map(page.texts(".goals span").map((title, i) => [title, page.texts(".goals b")[i]]));
    const count = (pattern: RegExp): number => Number(pattern.exec(stdout)?.[1] ?? 0);
    const tried = stdout.match(/^ +\d+ {2}[a-z]/gm)?.length ?? 0;
    if (example.name === "election") {
      const reached = tried - count(/(\d+) recipes? never took effect/);
      expect(goals.get("recipes")).toBe(`${reached} of ${tried + count(/(\d+) recipes? never ran/)}`);
    } else {
      expect(goals.get("incidents")).toBe(`${stdout.match(/survived one timing/g)?.length} of 2`);
      checkRows(folder, page.listFigures(), stdout);
    }
    const untried = /\d+ combinations? of an injection point.*/.exec(stdout)?.[0];
    if (untried !== undefined) expect(page.texts("#progress p")).toContain(untried);
    const [reached, total] = [...goals.values()]
      .map((text) => text!.split(" of ").map(Number))
      .reduce(([a = 0, b = 0], [c = 0, d = 0]) => [a + c, b + d]);
    expect(page.texts("#coverage summary .dim")).toEqual([`${reached} of ${total} situations reached`]);
  });
});

it("shows the facts of a cluster on the page of its storms", OPTIONS, () => {
  const folder = createExample(ELECTION, "plan: { kinds: [partition] }");
  expect(folder.run("sweep app.yaml --seeds 1..2").code).toBe(0);
  const facts = readPage(folder.read("reports/sweep-app/index.html")).texts(".known-facts li");
  expect(facts.join("\n")).toMatch(/^Writers of n: one [^]*^Failover: /m);
});
