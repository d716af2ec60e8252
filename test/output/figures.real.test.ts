// A timing has one list of outages, so its column, its chart, its `--seed` command and its timeline give the same figures.
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import type { OutageChart } from "../../src/report/suite/suite-model.ts";
import type { Measurement } from "../../src/results/metrics.ts";
import type { SuiteResult } from "../../src/suite/suite.ts";
import { decodeTrace } from "../../src/trace/codec.ts";
import { formatAmount } from "../../src/suite/incidents/row-words.ts";
import { formatRounded } from "../../src/text/words.ts";
import { readPage } from "./read-page.ts";
import { createFolder } from "../suite/folder.ts";

const SCENARIO = `nodes: [{ name: n, count: 3, run: ./peer.mjs, env: { ID: "{id}", PEERS: "{peers}" } }]
workload: [{ kind: http, target: "http://n:8000", clients: 3, rate: 6/s, steps: [{ request: POST /bookings }] }]
incidents: { only: ["*leader*"], timings: 1 }
duration: 25s
`;

type Figures = Record<"unserved" | "downtime", Measurement>;

const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0);

it("gives ten rows the same figures and verdicts in each output", { retry: 0, timeout: 300_000 }, () => {
  const peer = readFileSync("test/verdicts/damage/election/fixed-peer.mjs", "utf8");
  const folder = createFolder({ "peer.mjs": peer, "cluster.yaml": SCENARIO });
  const { rows } = (JSON.parse(folder.run("run cluster.yaml --reporter json").stdout) as { suite: SuiteResult }).suite;
  expect(rows).toHaveLength(10);
  expect(rows.filter(({ worst }) => worst!.metrics!["unserved"]!.value > 0).length).toBeGreaterThanOrEqual(5);
  const table = readPage(folder.read("reports/suite-cluster/index.html"));
  expect(table.texts("h1")).toEqual(["All 10 tests passed"]);
  const readTable = () => ["index.html", "suite.json"].map((file) => folder.read(`reports/suite-cluster/${file}`));
  const before = readTable();
  const offered = new Set(table.commands.map((line) => line.replace(/^(npx )?faultline | --open$/g, "")));
  for (const { name, title, worst } of rows) {
    const { seed } = worst!;
    const chart = worst!.chart as Required<OutageChart>;
    const { unserved, downtime } = worst!.metrics as Figures;
    expect(Math.abs(sum(chart.failed) - unserved.value), name).toBeLessThanOrEqual(0.6);
    // The chart places each end to a thousandth of its length.
    const drawn = sum(chart.outages.map(([from, to]) => (to - from) * chart.length));
    expect(Math.abs(drawn - downtime.value), name).toBeLessThanOrEqual((chart.outages.length * chart.length) / 1_000);

    const command = `run cluster.yaml --seed ${seed}`;
    expect(offered.delete(command), command).toBe(true);
    const { code, text } = folder.run(command);
    expect(code, command).toBe(0);
    expect(text).toContain(`In the row "${name}", this timing has the verdict survived`);
    const stored = `reports/cluster-${seed}`;
    const { metrics } = JSON.parse(folder.read(`${stored}/result.json`)) as { metrics: Figures };
    expect([metrics.unserved, metrics.downtime], name).toEqual([unserved, downtime]);
    const { outage } = decodeTrace(readFileSync(`${folder.path}/${stored}/trace.bin`)).annotations;
    const onTimeline = sum(outage!.downtime.map(({ from, to }) => to - from));
    expect(Math.round(onTimeline / 1_000) * 1_000, name).toBe(downtime.value);

    const cells = table.readRow(title);
    const length = formatAmount(downtime.value, "us");
    expect(cells, name).toMatchObject({ "failed requests": String(Math.round(unserved.value)), downtime: length });
    const page = readPage(folder.read(`${stored}/timeline.html`));
    const failed = unserved.value === 0 ? [] : [`${cells["failed requests"]} failed`];
    expect(page.texts(".glance .work .totals .bad").slice(0, 1), name).toEqual(failed);
    // The chart has the sentences of the console.
    const [cost = ""] = page.texts(".glance .outage [data-name=Outage]");
    for (const sentence of cost.split(/(?<=\.) /)) expect(text, name).toContain(sentence);
    expect(cost, name).toContain(
      downtime.value === 0 ? "No work was down" : `was down for ${formatRounded(downtime.value)}`,
    );
  }
  // The page offers no other command, and none of them has touched the table.
  expect([...offered].filter((command) => !command.endsWith("--update"))).toEqual([]);
  expect(readTable()).toEqual(before);
});
