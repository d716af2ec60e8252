import { describe, expect, it } from "vitest";
import { buildModel } from "../../src/report/model/build-model.ts";
import type { Band, ReportModel } from "../../src/report/model/model.ts";
import { OVERVIEW_MARKS_MAX, renderOverview } from "../../src/report/picture/svg-overview.ts";
import { loadSvgRenderer } from "../../src/report/picture/svg-renderer.ts";
import { all, parse } from "./dom.ts";
import { syntheticRun } from "./synthetic.ts";

const renderer = await loadSvgRenderer();

function marks(svg: string): number {
  return all(parse(svg, "application/xml"), "rect, path, text, line, circle").length;
}
function overviewOf(options: Parameters<typeof syntheticRun>[0]): string {
  const { result, trace } = syntheticRun(options);
  return renderOverview(buildModel(result, trace), renderer);
}

/** A run whose first node has a further track, with bands of equal length. */
function withQueue(describeBand: (index: number) => string, count: number): ReportModel {
  const { result, trace } = syntheticRun({});
  const model = buildModel(result, trace);
  const length = model.endTime / count;
  const bands = Array.from({ length: count }, (_, index): Band => {
    const words = describeBand(index);
    const period = { from: index * length, to: (index + 1) * length };
    return { ...period, value: words, words, letter: "", tone: "plain", isShown: true, record: index, cause: -1 };
  });
  const first = model.nodes[0]!;
  const rows = [...first.rows, { name: "Queue", instance: "", keys: ["queue"] }];
  const states = [...first.states, { key: "queue", bands }];
  return { ...model, nodes: model.nodes.with(0, { ...first, rows, states }) };
}

describe("the overview", () => {
  it("is XML with its own style and few marks", () => {
    const svg = overviewOf({});
    const root = parse(svg, "application/xml");
    expect(root.tagName).toBe("svg");
    expect(root.namespaceURI).toBe("http://www.w3.org/2000/svg");
    expect(all(root, "style")).toHaveLength(1);
    expect(marks(svg)).toBeLessThan(200);
  });

  it("says who could write, when the network was cut and who was fenced", () => {
    const text = parse(overviewOf({}), "application/xml").textContent;
    for (const words of ["may write", "nobody for 0.428 s", "partition, 10 s to 40 s", "fenced", "leader, term 2"])
      expect(text).toContain(words);
  });

  it("has the tracks of the timeline, such as a state of the program's own and a wrong clock", () => {
    const model = withQueue((index) => (index === 0 ? "idle" : "draining"), 2);
    const labels = all(parse(renderOverview(model, renderer), "application/xml"), "text").map(
      (text) => text.textContent,
    );
    expect(labels).toEqual(expect.arrayContaining(["queue", "idle", "draining", "clock", "+11 ms"]));
  });

  it("stays small when a track changes many times in each pixel", () => {
    const model = withQueue((index) => `${index} waiting`, 20_000);
    expect(renderOverview(model, renderer).length).toBeLessThan(60_000);
  });

  it("stays XML with names and values that look like markup", () => {
    const svg = overviewOf({ fifth: '</style><script>"&' });
    expect(parse(svg, "application/xml").querySelector("parsererror, script")).toBeNull();
    expect(parse(svg, "application/xml").textContent).toContain('</style><script>"&');
  });

  it("keeps every violation and stays under the limit when states change all the time", () => {
    const { result, trace } = syntheticRun({ isFailing: true });
    const model = buildModel(result, trace);
    const bands = Array.from({ length: 20_000 }, (_, index): Band => ({
      from: index * 3_000,
      to: (index + 1) * 3_000,
      value: "x",
      words: `term ${String(index)}`,
      letter: "L",
      tone: index % 2 === 0 ? "leader" : "follower",
      isShown: true,
      record: index,
      cause: -1,
    }));
    const finding = model.findings[0] as ReportModel["findings"][number];
    const wild: ReportModel = {
      ...model,
      nodes: model.nodes.map((lane) => ({ ...lane, states: [{ key: "role", bands }] })),
      writers: bands.map(({ from, to }, index) => ({ from, to, writers: index % 3 === 0 ? [] : [index % 2] })),
      findings: Array.from({ length: 50 }, (_, index) => ({ ...finding, time: index * 1_000_000 })),
    };
    const svg = renderOverview(wild, renderer);
    expect(marks(svg)).toBeLessThanOrEqual(OVERVIEW_MARKS_MAX);
    const rules = all(parse(svg, "application/xml"), "path.fo-s-bad").map((path) => path.getAttribute("d") ?? "");
    // The other red path points at the time with two writers.
    expect(rules.at(-1)!.split("M")).toHaveLength(51);
  });

  it("is the same bytes for the same run", () => {
    expect(overviewOf({ isFailing: true })).toBe(overviewOf({ isFailing: true }));
  });
});

describe("the reduced d3-node of the bundle", async () => {
  const installed = await loadSvgRenderer(() => import("d3-node"));

  it.each([
    ["a run that passed", {}],
    ["a run that failed", { isFailing: true }],
    ["a long run", { seconds: 60 }],
  ])("draws %s as the installed package does", (_name, options) => {
    const { result, trace } = syntheticRun(options);
    const model = buildModel(result, trace);
    expect(renderOverview(model, renderer)).toBe(renderOverview(model, installed));
  });

  it("escapes text and attributes as the installed package does", () => {
    const [ours, theirs] = [renderer, installed].map((one) => {
      const picture = one.create(10, 10);
      picture.root.append("text").attr("aria-label", `<"é" & '☃'>`).attr("style", "fill: red").text("</svg> ]]> &amp;");
      return picture.serialize();
    });
    expect(ours).toBe(theirs);
    expect(ours).toContain("&lt;/svg&gt;");
  });
});
