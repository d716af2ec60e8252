import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { beforeAll, describe, expect, it } from "vitest";
import { consoleReport } from "../../src/output/console/console-report.ts";
import { loadFile } from "../../src/cli/scenario-files.ts";
import type { Transfer } from "../../src/explain/cluster/cluster-run.ts";
import { findCarriers } from "../../src/explain/cluster/value-search.ts";
import { buildPageContent } from "../../src/report/model/page-content.ts";
import { renderHtml } from "../../src/report/page/html.ts";
import { layOutCluster } from "../../src/report/picture/cluster-layout.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { describeAssertion } from "../../src/results/assertion.ts";
import { describeViolation } from "../../src/results/headline.ts";
import { expectFirstScreen, listMarks } from "./first-screen.ts";

/** n1 acknowledges a write without waiting for n2, and never syncs it. */
const COPY = `const fs = require("node:fs");
let value = "none";
const reply = (response) => response.end(JSON.stringify({ value }));
require("node:http").createServer((request, response) => {
  const given = new URL(request.url, "http://x").searchParams.get("v");
  if (given === null) return reply(response);
  fs.appendFileSync("log", (value = given));
  if (request.method === "PUT" && !process.env.ALONE) fetch("http://n2/?v=" + given, { method: "POST" }).catch(() => {});
  reply(response);
}).listen(80);
if (process.env.ALONE) fetch("http://n2/").catch(() => {});`;

const CUT = "{ kind: partition, shape: links, links: [[n1, n2]], both: true, at: 0s, for: 2s }";

async function explain(scenario: string, files: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-cluster-"));
  try {
    for (const [name, text] of Object.entries({ ...files, "case.yaml": `name: case\n${scenario}` }))
      writeFileSync(join(folder, name), text);
    const [loaded] = await loadFile(join(folder, "case.yaml"));
    const { result, trace } = await explainRun(await runScenario(loaded!, { seed: "1", keepTrace: true }));
    return { result, trace: trace! };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function explainCopy({ faults = "", value = "one", env = "{}", readAt = "n2" }) {
  const scenario = `nodes: [{ name: n, count: 2, run: ./copy.cjs, env: ${env} }]
workload:
  - { kind: http, target: "http://n1", from: 100ms, rounds: 1, steps: [{ request: "PUT /?v=${value}", as: { write: x, value: "${value}" } }] }
  - { kind: http, target: "http://${readAt}", prefix: r, from: 1500ms, rounds: 1, steps: [{ request: GET /, as: { read: x, value: json.value } }] }
faults: [${faults}]
checks: [linearizable]
duration: 3s`;
  return explain(scenario, { "copy.cjs": COPY });
}

describe("a stale read behind a partition", () => {
  let run: Awaited<ReturnType<typeof explain>>;
  beforeAll(async () => {
    run = await explainCopy({ faults: CUT });
  });

  it("names both operations, and the message that was dropped", async () => {
    const { headline } = await expectFirstScreen(run, {
      faults: ["partition"],
      operations: ['n1 write "one" ✓', 'n2 read "none", not "one"'],
      messages: ["n2 dropped"],
    });
    expect(headline).toBe('n2 returned "none" after a write of "one" was acknowledged');
  });

  it("keeps the explanation of a service in its result, and does not print it", () => {
    const { explanation, ...without } = run.result;
    expect(explanation?.rule.name).toBe("linearizable");
    expect(consoleReport(run)).toBe(consoleReport({ ...run, result: without }));
  });

  it("has the same headline and sentences in the console and on the page", () => {
    const { headline, steps } = run.result.clusterExplanation!;
    const printed = stripVTControlCharacters(consoleReport(run));
    const page = renderHtml(buildPageContent(run.result, run.trace, { isBare: false }), undefined);
    const unescaped = page.replaceAll("&quot;", '"').replace(/&#39;|&#x27;/g, "'");
    for (const text of [headline, ...steps.map((step) => step.text)]) {
      expect(printed).toContain(text);
      expect(unescaped).toContain(text);
    }
    expect(printed).toMatch(/n1 +─+\[2 write "one"\]/);
    const places = ["picture", "findings", "timeline"].map((id) => page.indexOf(`id="${id}"`));
    expect(places).not.toContain(-1);
    expect(places).toEqual(places.toSorted((a, b) => a - b));
  });

  it("opens the timeline at the write, and not at the read", () => {
    const { window } = buildPageContent(run.result, run.trace, { isBare: false }).model;
    const [write] = listMarks(run.result.clusterExplanation!, "operation");
    expect(window.from).toBeLessThanOrEqual(write!.from.time);
    expect(window.to).toBeGreaterThanOrEqual(write!.to.time);
    expect(window.to).toBeLessThan(1_500_000);
  });

  it("has no values on a bare page", () => {
    const page = renderHtml(buildPageContent(run.result, run.trace, { isBare: true }), undefined);
    expect(page.slice(0, page.indexOf("<script"))).not.toMatch(/quot;one|quot;none/);
  });

  it.each([760, 1_180])("keeps every label inside a picture of %i px, and inside its bar", (width) => {
    const { lanes, scale } = layOutCluster(run.result.clusterExplanation!, width);
    for (const { mark, textLeft, right, side } of lanes.flatMap(({ labels }) => labels)) {
      expect(textLeft).toBeGreaterThanOrEqual(0);
      expect(right).toBeLessThanOrEqual(scale.width);
      if (mark.type === "operation") expect(side).toBe("inside");
    }
  });
});

it("says that a write was never sent, and that no fault is involved", async () => {
  const run = await explainCopy({ env: '{ ALONE: "1" }' });
  await expectFirstScreen(run, {
    faults: [],
    operations: ['n1 write "one" ✓', 'n2 read "none", not "one"'],
    messages: ["n2 unsent"],
  });
  expect(consoleReport(run)).toContain("No fault is involved.");
});

it("shows who had the write, and that a power loss came before any sync", async () => {
  await expectFirstScreen(
    await explainCopy({ faults: "{ kind: crash, node: n1, at: 500ms, for: 100ms }", readAt: "n1" }),
    {
      faults: ["crash"],
      operations: ['n1 write "one" ✓', 'n1 read "none", not "one"'],
      messages: ["n2 delivered"],
      says: ["n1 loses power (for 100 ms); it has never synced its disk"],
    },
  );
});

it("keeps a value as text on the page", async () => {
  const run = await explainCopy({ faults: CUT, value: "<b>x" });
  const page = renderHtml(buildPageContent(run.result, run.trace, { isBare: false }), undefined);
  expect(page).toContain("&lt;b&gt;x");
  expect(page).not.toContain("<b>x");
});

describe("the search for a value", () => {
  const send = (id: number, data: string): Transfer => ({
    sent: {
      kind: "sent",
      id,
      time: id,
      node: "n1",
      to: "n2",
      cause: -1,
      type: "udp.datagram",
      message: { type: "udp.datagram", data },
    },
  });
  const examples = [3, 4].map((value) => ({ token: String(value), call: 10 * value, return: 10 * value + 3 }));
  const write = { token: "5", call: 50 };
  const past = [3, 4].flatMap((value) => [
    send(10 * value + 1, `{"term":5,"value":${value}}`),
    send(10 * value + 8, `{"commit":${value}}`),
  ]);
  const find = (...later: Transfer[]): number[] =>
    [...findCarriers(write, examples, [...past, ...later]).certain].map(({ sent }) => sent.id);

  it("finds the field in which other writes travel", () => {
    expect(find(send(51, '{"term":5,"value":5}'))).toEqual([51]);
  });

  it("takes neither a term, nor a length, nor a counter that trails the values for it", () => {
    const others = [
      send(51, '{"term":5}'),
      send(52, "POST / HTTP/1.1\r\nContent-Length: 5\r\n\r\nhello"),
      send(58, '{"commit":5}'),
    ];
    expect(find(...others)).toEqual([]);
  });
});

describe("a headline", () => {
  it("of a user's rule is not replaced by the line that broke it", () => {
    const violation = {
      record: 1,
      time: 1,
      nodes: ["n1"],
      message: "n1 read a total of 90.",
      expected: "100",
      observed: "90",
    };
    const lines = [{ node: "n1", time: 1, text: '{"a":50,"b":40}', isCause: true as const }];
    const verdict = {
      checker: "total-kept",
      invariant: "",
      rule: "",
      title: "",
      verdict: "violated" as const,
      judged: 2,
    };
    const broken = { ...verdict, violation: { ...violation, lines } };
    expect(describeViolation({ ...broken, headline: "Money was lost" }, { nodes: [] })).toBe("Money was lost");
    expect(describeViolation(broken, { nodes: [] })).toBe("n1 read a total of 90");
  });

  it.each([
    ["assert.deepStrictEqual([1, 2], [1, 2, 3])", "The assertion at check.cjs:2 failed: the result lacks 3"],
    [
      'assert.deepStrictEqual({ a: "x" }, { a: "y" })',
      "The assertion at check.cjs:2 failed: got a: 'x', expected a: 'y'",
    ],
    ["assert.strictEqual(4, 5)", "The assertion at check.cjs:2 failed: got 4, expected 5"],
  ])("of %s has the difference, and no diff", async (code, expected) => {
    const { result } = await explain("nodes: [{ name: n, run: ./check.cjs }]\nduration: 1s", {
      "check.cjs": `const assert = require("node:assert");\n${code};`,
    });
    expect(
      describeViolation(
        result.verdicts.find(({ violation }) => violation)!,
        result,
      ),
    ).toBe(expected);
  });

  it("of an assertion with a message has only that message", () => {
    expect(describeAssertion("orders are lost + actual - expected [ - 3 ]", undefined)).toBe("orders are lost");
  });
});
