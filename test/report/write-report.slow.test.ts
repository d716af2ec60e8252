import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { buildModel } from "../../src/report/model/build-model.ts";
import type { ReportModel } from "../../src/report/model/model.ts";
import { readBlock } from "../../src/report/packed/read-block.ts";
import { inflateGzip } from "../../src/report/viewer/inflate.ts";
import { writeReport } from "../../src/report/write-report.ts";
import type { RunResult } from "../../src/results/result.ts";
import { collectRuleWarnings } from "../../src/results/warnings.ts";
import { all, parse } from "./dom.ts";
import { syntheticRun, type SyntheticOptions } from "./synthetic.ts";

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "faultline-report-"));
});
afterEach(async () => {
  await rm(directory, { recursive: true, force: true });
});

async function pageOf(options: SyntheticOptions, name = "page"): Promise<string> {
  const { result, trace } = syntheticRun({ seconds: 12, ...options });
  const { html } = await writeReport(join(directory, name), result, trace);
  return readFile(html, "utf8");
}

describe("the written page", () => {
  it("comes with the overview beside it and leaves no drafts", async () => {
    await pageOf({});
    expect((await readdir(join(directory, "page"))).sort()).toEqual(["overview.svg", "timeline.html"]);
  });

  it("has the verdict, the whole run, the steps and the rules in its summary", async () => {
    const document = parse(await pageOf({}), "text/html");
    expect(document.querySelector("h1")?.textContent).toBe("Every rule passed");
    expect(document.querySelector(".lede")?.textContent).toContain("gave up writing 0.428 s before n3 began");
    expect(all(document, "ol.steps li")).toHaveLength(5);
    expect(all(document, "section").map((section) => section.id)).toEqual(["findings"]);
    expect(document.querySelector(".pill.passed")?.textContent).toBe("Passed");
    expect(document.querySelector("#glance .work svg")).not.toBeNull();
    expect(document.querySelector("#replay")?.textContent).toBe(
      "faultline run scenarios/examples/split-2-3.yaml --seed 8841",
    );
  });

  it("lists the rules that judged something, and keeps the others with their reasons behind one line", async () => {
    const { result } = syntheticRun({ seconds: 12 });
    const document = parse(await pageOf({}), "text/html");
    const idle = result.verdicts.filter(({ verdict }) => verdict === "not-exercised");
    expect(idle.length).toBeGreaterThan(0);
    expect(all(document, ".rules > div")).toHaveLength(result.verdicts.length - idle.length);
    expect(document.querySelector("details.idle summary")?.textContent).toMatch(/^\d+ rules? had nothing to check$/);
    expect(all(document, "details.idle li").map(({ textContent }) => textContent)).toEqual(
      idle.map(({ checker, reason }) => `${checker}: ${reason ?? ""}`),
    );
    expect(document.querySelector("details.idle")?.getAttributeNames()).toEqual(["class"]);
  });

  it("makes a card of a violation, with what was expected and what was seen", async () => {
    const document = parse(await pageOf({ isFailing: true }), "text/html");
    expect(document.querySelector("h1")?.textContent).toMatch(/^At 10.642 s two nodes had write access/);
    const card = document.querySelector(".card")?.textContent ?? "";
    for (const words of ["Expected", "its lease ends by 10.225 s", "Observed", "Overlap 0.338 s"])
      expect(card).toContain(words);
    expect(all(document, "#failure .steps .bad")).toHaveLength(1);
  });

  it("has one chain of causes, whose steps link to their events", async () => {
    const document = parse(await pageOf({ isFailing: true }), "text/html");
    const { result } = syntheticRun({ seconds: 12, isFailing: true });
    const { time, record } = result.verdicts.find(({ violation }) => violation)!.violation!;
    const links = all(document, "#failure .steps a").map((link) => link.getAttribute("href"));
    expect(links.length).toBeGreaterThan(1);
    for (const link of links) expect(link).toMatch(/^#t=\d+&sel=/);
    expect(links).toContain(`#t=${String(time)}&sel=e${String(record)}`);
    expect(all(document, ".why")).toEqual([]);
  });

  it("tells a pass with warnings from a plain pass, and a fault without effect from a failure", async () => {
    const { result, trace } = syntheticRun({ seconds: 2 });
    const lookOf = async (change: Partial<RunResult>): Promise<string> => {
      const { html } = await writeReport(directory, { ...result, ...change }, trace);
      const document = parse(await readFile(html, "utf8"), "text/html");
      return `${document.querySelector(".pill")?.textContent}, ${document.querySelector("h1 svg")?.getAttribute("class")}`;
    };
    const verdicts = result.verdicts.map((verdict) => ({ ...verdict, warnings: ["n1 looked odd"] }));
    const warnings = collectRuleWarnings(verdicts, result.nodes);
    expect(await lookOf({ verdicts, warnings })).toBe("Passed with warnings, i warned");
    expect(await lookOf({ outcome: "inert-fault" })).toBe("Inconclusive, i inconclusive");
  });

  it("holds no markup, script or request that a name or a value brought along", async () => {
    const hostile = '</script><img src="http://example.invalid/x" onerror="alert(1)">';
    const document = parse(await pageOf({ fifth: hostile }), "text/html");
    expect(all(document, "img, iframe, link, object, embed")).toHaveLength(0);
    expect(all(document, "script").length).toBe(4);
    expect(
      all(document, "*").flatMap((element) => element.getAttributeNames().filter((name) => name.startsWith("on"))),
    ).toEqual([]);
    expect(document.querySelector("#glance .fault")?.textContent).toContain(hostile);
  });

  it("asks nothing of the network and refuses every script but its own", async () => {
    const page = await pageOf({});
    const document = parse(page, "text/html");
    const policy = document.querySelector("meta[http-equiv]")?.getAttribute("content") ?? "";
    expect(policy).toMatch(
      /^default-src 'none'; style-src 'unsafe-inline'; script-src( 'sha256-[A-Za-z0-9+/=]{44}'){2}; /,
    );
    expect(page.replaceAll("http://www.w3.org/2000/svg", "")).not.toMatch(/https?:|\/\/[a-z]+\.|@import|url\(/);
    expect(page).not.toMatch(/\bfetch\(|XMLHttpRequest|WebSocket|\beval\(|innerHTML/);
  });

  it("carries the whole model, so that the page's script needs nothing else", async () => {
    const document = parse(await pageOf({}), "text/html");
    const packed = Buffer.from(document.querySelector("#data")?.textContent ?? "", "base64");
    const model = readBlock(gunzipSync(packed)) as ReportModel;
    expect(model.names).toEqual(["n1", "n2", "n3", "n4", "n5", "c1", "c2", "c3"]);
    const { result, trace } = syntheticRun({ seconds: 12 });
    const plain = (value: unknown): unknown =>
      JSON.parse(
        JSON.stringify(value, (_, item: unknown) =>
          ArrayBuffer.isView(item) ? Array.from(item as unknown as ArrayLike<number>) : item,
        ),
      );
    const overview = (await readFile(join(directory, "page", "overview.svg"), "utf8")).trimEnd();
    expect(plain(model)).toEqual(plain({ ...buildModel(result, trace), overview }));
  });

  it("is unpacked the same where the browser cannot", async () => {
    const document = parse(await pageOf({}), "text/html");
    const packed = Buffer.from(document.querySelector("#data")?.textContent ?? "", "base64");
    expect(Buffer.from(inflateGzip(packed)).equals(gunzipSync(packed))).toBe(true);
    const random = Buffer.from(Array.from({ length: 5_000 }, (_, index) => (index * 7_919) % 251));
    for (const level of [0, 1, 9])
      expect(Buffer.from(inflateGzip(gzipSync(random, { level }))).equals(random)).toBe(true);
    expect(() => inflateGzip(packed.subarray(0, packed.length - 200))).toThrow("cut short");
  });

  it("is the same bytes for the same run", async () => {
    expect(await pageOf({}, "one")).toBe(await pageOf({}, "two"));
  });
});
