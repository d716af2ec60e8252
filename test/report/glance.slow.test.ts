// The summary chart, and the chain from each of its reactions to a fault.
import { expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { runScenario, type ScenarioInput } from "../../src/index.ts";
import { buildPageContent, type PageContent } from "../../src/report/model/page-content.ts";
import { glanceHtml } from "../../src/report/page/glance-html.ts";
import { tickLabel, tickStep } from "../../src/report/page/axis.ts";

const DATABASE = { nodes: [{ program: "ha-node", count: 3 }], workload: [{ kind: "kv", rate: "20/s" }] };
const TILL = {
  nodes: [
    { program: "pos-adapter", name: "pos", config: { callTimeout: "500ms", failureThreshold: 1 } },
    { program: "redis", prefix: "redis" },
    { program: "ofd", prefix: "ofd" },
  ],
  workload: [{ kind: "receipts", rate: "8/s" }],
};

async function show(scenario: object | string) {
  const input =
    typeof scenario === "string"
      ? (await loadFile(scenario))[0]!
      : ({ name: "chart", duration: "7s", ...scenario } as ScenarioInput);
  const { result, trace } = await runScenario(input, { seed: "7", keepTrace: true });
  return {
    ...buildPageContent(result, trace!, { isBare: false }),
    result,
    story: result.story.map(({ text }) => text).join("\n"),
  };
}

function readChain({ glance, model }: PageContent, name: string): string | undefined {
  const { record } = glance!.rows.find((row) => row.name === name)!.step!;
  return model.reactions
    .find((reaction) => reaction.record === record)
    ?.steps.map(({ text }) => text)
    .join(" > ");
}

it.each([
  ["scenarios/examples/five-components.yaml", "leaseMs: 225", "flap"],
  ["examples/billing/billing.yaml", "ttlMs: 1000", "partition"],
])("leads from all five reactions of %s to their faults", async (file, lease, cut) => {
  const page = await show(file);
  const lost = (fault: string, setting: string): RegExp =>
    new RegExp(`^Fault: ${fault},[^>]* > [^>]*never arrives.*${setting}`);
  expect(readChain(page, "Split-brain detector")).toMatch(lost("partition", lease));
  expect(readChain(page, "Write fencer")).toMatch(lost("partition", lease));
  expect(readChain(page, "Circuit breaker")).toMatch(lost(cut, "callTimeoutMs.*failureThreshold"));
  expect(readChain(page, "Distributed lock")).toMatch(lost(cut, "ttlMs: 1000"));
  expect(readChain(page, "Hybrid logical clock")).toMatch(/^Fault: skew.*clock is off/);
});

it("does not blame a fault on another link of the node", async () => {
  const faults = [
    { kind: "delay", links: [["pos", "ofd1"]], by: "2s", at: "2s", for: "2s" },
    { kind: "loss", links: [["c1", "pos"]], rate: "50%", at: "2s", for: "2s" },
  ];
  const chain = readChain(await show({ ...TILL, faults }), "Circuit breaker");
  expect(chain).toMatch(/^Fault: delay.*ofd.register from pos to ofd1 arrives 2/);
  expect(chain).not.toContain("loss");
});

it("draws the unserved requests and the downtime that the metrics count", async () => {
  const page = await show({ ...DATABASE, faults: [{ kind: "hold", at: "1s", for: "3s" }] });
  const { rows, work, outages } = page.glance!;
  const { unserved, downtime } = page.result.metrics!;
  expect(rows.map(({ name }) => name)).toEqual(["Fault: hold", "Leader", "Split-brain detector", "Write fencer"]);
  expect(unserved!.value).toBeGreaterThan(20);
  expect(work[0]!.bars.reduce((sum, bar) => sum + bar.unserved, 0)).toBeCloseTo(unserved!.value, 0);
  expect(outages[0]!.bands.reduce((sum, { from, to }) => sum + to - from, 0)).toBeCloseTo(downtime!.value, -3);
  expect(readChain(page, "Write fencer")).toMatch(/^Fault: hold/);
  // The held heartbeats of the old leader arrive first.
  expect(page.story).toMatch(/arrive\. n\d follows (n\d) after 0\.[1-9].*\n\1 is elected/);
});

it("gives many faults a row for each kind, and a run without any no chart", async () => {
  const faults = Array.from({ length: 8 }, (_, i) => ({
    kind: "loss",
    node: "n1",
    rate: "90%",
    at: `${1_000 + 200 * i}ms`,
    for: "100ms",
  }));
  const { glance } = await show({ ...DATABASE, faults, duration: "3s" });
  expect(glance!.rows.filter(({ kind }) => kind === "fault")).toMatchObject([
    { name: "Fault: loss", bands: { length: 8 } },
  ]);
  expect((await show({ ...DATABASE, duration: "1s" })).glance).toBeUndefined();
});

it("labels a long run in hours and minutes", () => {
  expect(tickLabel(5_400e6, tickStep(7_200e6, 10))).toBe("1 h 30 min");
});

it("shows a clock that is wrong from the start, and leads a rejected stamp back to it", async () => {
  const config = { buffer: "replicated", announce: true };
  const page = await show({
    ...TILL,
    duration: "3s",
    workload: [{ kind: "receipts", rate: "8/s", target: "all", clients: 3 }],
    nodes: [
      { program: "pos-adapter", prefix: "pos", count: 2, config },
      { program: "pos-adapter", prefix: "pos", config, clock: { offset: "1h" } },
      ...TILL.nodes.slice(1),
    ],
  });
  expect(page.glance!.rows[0]).toMatchObject({ name: "Wrong clock", caption: "pos3: clock 1h ahead" });
  expect(readChain(page, "Hybrid logical clock")).toMatch(/^pos3's clock is off.*rejects a stamp/);
});

it("shows the demo with one outage, its lock on one line, and short tokens", async () => {
  const page = await show("scenarios/examples/five-components.yaml");
  expect(page.glance!.outages).toMatchObject([
    { name: "Outage", caption: expect.stringMatching(/^Reads and writes were down/) },
  ]);
  const html = glanceHtml(page.glance!, page.model);
  expect(html).toMatch(/Distributed lock<span class="holders">.*pos1 .*pos2, in turn/);
  expect(html).not.toMatch(/several|saw a split brain/);
  const { nodes, story, reactions, lede } = page.model;
  expect(JSON.stringify(nodes)).toContain("held, token 8");
  expect(JSON.stringify([nodes, story, reactions, lede]).match(/.{60}\b4294967\d{3}/g)).toBeNull();
});

it("counts the openings of a breaker, and numbers two faults of one kind", async () => {
  const config = { callTimeout: "300ms", failureThreshold: 1, recoveryTimeout: "500ms" };
  const page = await show({
    ...TILL,
    nodes: [{ program: "pos-adapter", name: "pos", config }, ...TILL.nodes.slice(1)],
    faults: ["2s", "9s"].map((at) => ({ kind: "ofd-fails", at, for: "6s" })),
    duration: "16s",
  });
  const opened = page.model.nodes
    .flatMap(({ states }) => states.flatMap(({ bands }) => bands))
    .filter(({ value }) => value === "open");
  expect(opened.length).toBeGreaterThan(2);
  const html = glanceHtml(page.glance!, page.model);
  expect(html).toContain(`>pos opens ${opened.length} times<`);
  expect(html).not.toContain("<span>pos</span> <span>makes no calls");
  expect(page.glance!.rows.slice(0, 2).map(({ name }) => name)).toEqual(["Fault: ofd-fails 1", "Fault: ofd-fails 2"]);
});

it("draws no work as served during an outage", async () => {
  const { glance } = await show("scenarios/receipts/kleppmann-gc.yaml");
  const { bars, bucket } = glance!.work.find(({ name }) => name === "Requests")!;
  const drawn = bars.map(({ from, servedIn }) => servedIn ?? { from, to: from + bucket });
  // Clients wait from 4.6 s to 25 s.
  expect(drawn.filter(({ from, to }) => to > 4_700_000 && from < 25_000_000)).toEqual([]);
  expect(bars.reduce((sum, { served }) => sum + served, 0)).toBeCloseTo(5);
});
