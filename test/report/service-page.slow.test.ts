import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { stdout } from "../../src/output/console/output.ts";
import { run as report } from "../../src/cli/report.ts";
import { readStored } from "../../src/cli/stored-run.ts";
import { writeDiff } from "../../src/report/diff/html-diff.ts";
import { otlpTraces, writeOtlp } from "../../src/report/exports/otlp-traces.ts";
import { buildPageContent } from "../../src/report/model/page-content.ts";
import { renderHtml } from "../../src/report/page/html.ts";
import { buildRequestLog } from "../../src/explain/request-log.ts";
import { RequestIndex } from "../../src/report/viewer/request-index.ts";
import { writeRun } from "../../src/report/write-run.ts";
import { decodeTrace, encodeTrace } from "../../src/trace/codec.ts";
import { all, parse } from "./dom.ts";
import { runShop } from "./shop-run.ts";

let root: string;
let run: Awaited<ReturnType<typeof runShop>>;
let page: string;
let folder: string;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), "faultline-service-"));
  run = await runShop();
  ({ directory: folder } = await writeRun(root, run.result, run.trace));
  page = await unpack(join(folder, "timeline.html"));
});
afterEach(() => vi.unstubAllEnvs());
afterAll(() => rm(root, { recursive: true, force: true }));

/** The page with its data in plain, and without its script. */
async function unpack(path: string): Promise<string> {
  const html = (await readFile(path, "utf8")).replace(/<script( type="text\/plain" id="script")?>.*?<\/script>/gs, "");
  return html.replace(/(?<=<script type="text\/plain" id="[\w-]+">)[^<]+/g, (data) =>
    gunzipSync(Buffer.from(data, "base64")).toString().replaceAll("<", "‹"),
  );
}

const around = (text: string, word: string): string[] => text.match(new RegExp(`.{0,40}${word}.{0,20}`, "g")) ?? [];
const sections = (html: string): string[] => all(parse(html, "text/html"), "section").map(({ id }) => id);

function tree(index: RequestIndex, request: number): string[] {
  const { spans } = index.table;
  const { first, end } = index.spansOf(request);
  return Array.from({ length: end - first }, (_, i) => first + i).map((span) =>
    [
      spans.depth[span],
      index.text(spans.node, span),
      index.text(spans.text, span).split(/[ ?]/, 2).join(" "),
      index.text(spans.place, span).replace(/.*\//, ""),
    ]
      .join(" ")
      .trim(),
  );
}

function find(index: RequestIndex, query: string, group = 0): number[] {
  const search = index.filter(query, group);
  for (let step = search.next(); ; step = search.next()) if (step.done === true) return step.value;
}

describe("the page of a service", () => {
  it("has its parts in order, no count of writes, and the violation once", () => {
    expect(sections(page)).toEqual(["whole", "findings"]);
    const text = parse(page, "text/html").querySelector("main")!.textContent;
    expect(text).toMatch(/Fault: pause.*Requests 9 served/);
    expect(text).not.toMatch(/writes acked|messages dropped|type:vote/);
    expect(text.match(/took effect twice/g)).toHaveLength(1);
  });

  it("follows a request across services, and marks that of the finding", () => {
    const { table } = buildPageContent(run.result, run.trace, { isBare: false }).requests!;
    const index = new RequestIndex(table);
    expect(index.text(table.requests.letters, table.selected)).toContain("A");
    expect(tree(index, table.selected)).toEqual([
      "0 api POST /orders",
      "1 api checking ••• shop.mjs:10",
      "1 cache INCR orders shop.mjs:11",
      "1 cache SET the-latest-order shop.mjs:12",
      "1 bank POST /charges shop.mjs:14",
      "2 bank charge by bank.mjs:4",
      "1 bank POST /charges shop.mjs:14",
      "2 bank charge by bank.mjs:4",
    ]);
    expect(find(index, "", 1)).toEqual([table.selected]);
    expect(find(index, "incr PRIVATE-3")).toEqual([table.selected]);
    expect(find(index, "503")).toEqual(find(index, "", 2));
    expect(find(index, "shop.mjs:11 -503")).toHaveLength(9);
    expect(find(index, "(.*")).toEqual([]);
  });

  it("lists the clients' calls of a run without origins", () => {
    const { explanation: _, ...result } = run.result;
    const { requests, latency } = buildPageContent(result, decodeTrace(encodeTrace(run.trace)), { isBare: false });
    expect(Array.from(requests!.table.spans.depth)).toEqual(new Array(10).fill(0));
    expect(requests!.table.lines.time).toHaveLength(22);
    expect(latency!.failed).toHaveLength(1);
  });

  it("counts an answer as failed that came after its caller gave up", () => {
    const { result, trace } = readStored(join(import.meta.dirname, "../releases/0.2.0/runs/hosted-fails-1"));
    const index = new RequestIndex(buildPageContent(result, trace!, { isBare: false }).requests!.table);
    const late = find(index, "gave up", 2);
    expect(late.map((request) => Math.round(index.table.spans.took[request]! / 1e5))).toEqual([4]);
  });

  it("stops at a limit of steps, but still has the answers of the calls before it", () => {
    const { calls, points, cutAt } = buildRequestLog(run, 20);
    expect(calls.length + points.length).toBe(20);
    expect(calls.filter(({ call, time }) => call.returned === undefined || time > cutAt!)).toEqual([]);
    const content = buildPageContent(run.result, run.trace, { isBare: false });
    const requests = { ...content.requests!, table: { ...content.requests!.table, cutAt } };
    expect(renderHtml({ ...content, requests }, undefined)).toMatch(/omits the requests and logs from 0\.\d+ s on/);
  });

  it("has headers, bodies and source, but none of the secrets", async () => {
    const records = JSON.stringify(Array.from({ length: run.trace.count }, (_, id) => run.trace.record(id)));
    expect(new Set(records.match(/hush-[a-z]+-\d/g)).size).toBe(9);
    for (const text of ["private-receipt", "private-coupon", "set-cookie: •••", "redis://:•••@cache", "await charge()"])
      expect(page).toContain(text);
    expect(around(page, "hush")).toEqual([]);
    const runs = { first: { ...run, label: "a" }, second: { ...run, label: "b" } };
    expect(around(await unpack(await writeDiff(root, runs, { record: 20, facts: [] })), "hush")).toEqual([]);
  });

  it("omits source, bodies and parameters if it is bare", async () => {
    vi.stubEnv("FAULTLINE_BARE", "1");
    const print = vi.spyOn(stdout, "write").mockReturnValue();
    onTestFinished(() => print.mockRestore());
    const out = join(root, "bare");
    await report({ path: folder, format: "html,text,otlp", out, json: false });
    const bare = await unpack(join(out, "timeline.html"));
    expect(sections(bare)).toEqual(["whole", "findings"]);
    expect(bare).toMatch(/class="race[^]*POST \/charges[^]*shop\.mjs:14/);
    const others = await Promise.all(
      ["run.md", "run.otlp.json", "overview.svg"].map((name) => readFile(join(out, name), "utf8")),
    );
    expect(around([bare, ...others].join("\n"), "(hush|private|await charge|onerror)")).toEqual([]);
    await expect(report({ path: folder, format: "ndjson", out, json: false })).rejects.toThrow(/cannot be bare/);
  });
});

type Texts = "traceId" | "spanId" | "parentSpanId" | "name" | "startTimeUnixNano" | "endTimeUnixNano" | "service";
interface OtlpSpan extends Record<Texts, string> {
  kind: number;
  attributes: unknown[];
  events: { name: string }[];
  status: { code?: number };
}
interface TracesData {
  resourceSpans: {
    resource: { attributes: [{ value: { stringValue: string } }] };
    scopeSpans: [{ spans: OtlpSpan[] }];
  }[];
}

describe("the OTLP export", () => {
  const write = (from = 0, to = Infinity): string =>
    [...otlpTraces.pieces(run.result, run.trace, { from, to })].join("");
  const spansOf = (text: string): OtlpSpan[] =>
    (JSON.parse(text) as TracesData).resourceSpans.flatMap(({ resource, scopeSpans }) =>
      scopeSpans[0].spans.map((span) => ({ ...span, service: resource.attributes[0].value.stringValue })),
    );

  it("has a trace for each request, in the encoding of the specification", () => {
    const spans = spansOf(write());
    const byId = new Map(spans.map((span) => [span.traceId + span.spanId, span]));
    expect(byId.size).toBe(spans.length);
    for (const span of spans) {
      expect(`${span.traceId} ${span.spanId} ${span.startTimeUnixNano}`).toMatch(
        /^[\da-f]{32} [\da-f]{16} 176722560\d{10}$/,
      );
      expect(BigInt(span.endTimeUnixNano)).toBeGreaterThanOrEqual(BigInt(span.startTimeUnixNano));
    }
    const path = (span: OtlpSpan): string =>
      `${span.parentSpanId ? `${path(byId.get(span.traceId + span.parentSpanId)!)} > ` : ""}${span.service} ${span.kind} ${span.name}`;
    const charges = spans.filter(({ service }) => service === "bank");
    expect(charges.map(path)).toEqual(
      new Array(11).fill("c1 3 POST /orders > api 2 POST /orders > api 3 POST /charges > bank 2 POST /charges"),
    );
    expect(new Set(charges.map(({ traceId }) => traceId)).size).toBe(10);
    expect(charges[0]?.events[0]?.name).toBe("charge by •••");
    const failed = spans.filter(({ status }) => status.code === 2);
    expect(failed).toHaveLength(2);
    expect(failed[0]?.attributes).toContainEqual({ key: "http.response.status_code", value: { intValue: "503" } });
  });

  it("is written in batches, each with an entry for its services", () => {
    const whole = spansOf(write());
    const text = [...writeOtlp(run, { from: 0, to: Infinity }, { isBare: false, batchLength: 1 })].join("");
    const services = new Set(whole.map(({ service }) => service));
    expect((JSON.parse(text) as TracesData).resourceSpans.length).toBeGreaterThan(5 * services.size);
    const byId = (a: OtlpSpan, b: OtlpSpan): number => (a.traceId + a.spanId < b.traceId + b.spanId ? -1 : 1);
    expect(spansOf(text).sort(byId)).toEqual(whole.sort(byId));
  });

  it("is masked, and keeps to its slice", () => {
    expect(around(write(), "hush")).toEqual([]);
    expect(spansOf(write(450_000, 650_000)).filter(({ service }) => service === "c1")).toHaveLength(2);
  });
});
