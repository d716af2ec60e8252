import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import type { SuiteCell, SuiteModel } from "../../src/report/suite/suite-model.ts";
import { renderSuite } from "../../src/report/suite/suite-page.ts";
import { hasChromium, launchChromium } from "./chromium.ts";
import { testFolder } from "./run-cli.ts";

const MARKUP = `"><img src=x onerror=alert(1)></script>`;
const cell = (seed: string, verdict: SuiteCell["verdict"]): SuiteCell => ({
  seed,
  verdict,
  command: `faultline run ${MARKUP} --seed ${seed}`,
});
const shown = { seed: "1", command: "faultline replay small.yaml", report: "a #1: timeline.html" };
const facts = [{ name: MARKUP, text: MARKUP, state: "untested" }] as const;
const MODEL: SuiteModel = {
  kind: "sweep",
  seeds: "1..3",
  planned: 6,
  systems: [
    {
      name: MARKUP,
      runs: 5,
      shape: { groups: [{ name: MARKUP, nodes: ["n1", MARKUP] }], links: [[MARKUP, MARKUP]] },
      hits: { parts: [{ part: MARKUP, harm: "kills", runs: 2 }], nodes: ["n1"] },
      facts: [`Writers: ${MARKUP}`],
      gaps: [`No data was judged. Add ${MARKUP}`],
      unreached: [{ name: MARKUP, place: MARKUP }],
      storms: undefined,
    },
  ],
  progress: {
    runs: 5,
    reached: 2,
    total: 4,
    kinds: [{ title: "recipes", reached: 2, total: 4 }],
    steps: [{ run: 2, count: 2 }],
    advice: "Search longer",
    missedBug: undefined,
    untried: undefined,
  },
  failures: [
    {
      title: `Rule failed: ${MARKUP}`,
      message: `n1 reported \`${MARKUP}\``,
      rules: ["one-leader", MARKUP],
      scenarios: [MARKUP],
      count: 1,
      run: shown,
      plan: { faults: [{ kind: MARKUP, text: MARKUP, from: 1e6, to: 2e6 }], failedAt: 3e6, shrunkFrom: 4 },
    },
  ],
  notes: [
    { verdict: "inconclusive", scenario: MARKUP, message: MARKUP, count: 1, run: cell("2", "inconclusive") },
    { verdict: "warned", scenario: "calm", message: "n1 was late", count: 1 },
  ],
  scenarios: [
    {
      name: MARKUP,
      counts: { passed: 1, failed: 1, inconclusive: 1, warned: 0 },
      cells: [{ ...shown, verdict: "failed", failure: 0 }, cell("2", "inconclusive"), cell("3", "passed")],
      rules: facts,
      faults: facts,
      coverage: facts,
    },
    {
      name: "calm",
      counts: { passed: 2, failed: 0, inconclusive: 0, warned: 1 },
      cells: [cell("1", "passed"), cell("2", "warned"), cell("3", "not-run")],
      properties: [{ kind: "sometimes", name: "a retry", text: "never reached · log.mjs:10", state: "untested" }],
      rules: [],
      faults: [],
      coverage: [],
    },
  ],
};

/** Two metrics for each of some variants, whose seeds name their places. */
function compare(variants: readonly (readonly string[])[]): SuiteModel {
  const metrics = ["first", "second"].map((name) => ({ name, title: name, unit: "count" }) as const);
  const rows = variants.map((values, index) => ({
    values,
    index,
    counts: { passed: 1, failed: 0, inconclusive: 0 },
    failure: undefined,
    cells: metrics.map(({ name }) => {
      const seed = `${name}-${values.join("-")}`;
      const point = { value: 15_000 + index, isOpen: false, isFailed: false, seed, command: seed };
      return { figures: { least: 1, median: point, p95: point, worst: point }, never: 0, none: 0, points: [] };
    }),
  }));
  const settings = ["drift.ppm", "skew.offset"].slice(0, variants[0]?.length);
  const comparison = { name: "clocks", about: undefined, settings, hasSameSeeds: true, metrics, rows };
  return { ...MODEL, comparisons: [{ ...comparison, zeros: [], unmeasured: [], inert: [] }] };
}

const GRID = ["-200", "-100000"].flatMap((drift) => ["1s", "9s", "11s", "1min"].map((skew) => [drift, skew]));

describe.skipIf(!hasChromium)("the suite page in a browser", () => {
  const folder = testFolder();
  const troubles: string[] = [];
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    folder.write("index.html", renderSuite(MODEL));
    folder.write(shown.report, "<title>the run</title>");
    browser = await launchChromium();
  });
  afterEach(async () => {
    await page.close();
    expect(troubles.splice(0)).toEqual([]);
  });
  afterAll(() => browser.close());

  async function open(options: BrowserContextOptions = {}, file = "index.html"): Promise<void> {
    page = await browser.newPage({ viewport: { width: 1440, height: 900 }, ...options });
    page.on("console", (message) => troubles.push(message.text()));
    page.on("pageerror", (error) => troubles.push(error.message));
    await page.goto(`file://${join(folder.path, file)}`);
  }
  const listScenarios = (): Promise<string[]> => page.locator(".grid tr:visible > td > b").allInnerTexts();

  it("keeps markup as text, filters, and switches the theme", async () => {
    await open();
    expect(await page.locator("img").count()).toBe(0);
    expect(await listScenarios()).toEqual([MARKUP, "calm"]);

    await page.getByRole("button", { name: "Warnings 1" }).click();
    expect(await listScenarios()).toEqual(["calm"]);
    expect(await page.innerText("#failures")).not.toContain("Rule failed");
    await page.getByRole("searchbox").fill("One-Leader");
    expect(await page.innerText(".no-match")).toBe("No rows match this filter.");
    await page.getByRole("button", { name: "All 5" }).click();
    expect(await listScenarios()).toEqual([MARKUP]);

    await page.click("#theme");
    expect(await page.evaluate("getComputedStyle(document.body).backgroundColor")).toBe("rgb(17, 20, 24)");
    await page.reload();
    expect(await page.evaluate("getComputedStyle(document.body).backgroundColor")).toBe("rgb(17, 20, 24)");
    expect(await listScenarios()).toEqual([MARKUP]);
  });

  it("leads by keyboard to the command of a seed, and to a report", async () => {
    await open({ permissions: ["clipboard-read", "clipboard-write"] });
    await page.focus(".grid");
    for (const key of ["Tab", "ArrowRight", "Enter", "Tab", "Enter"]) await page.keyboard.press(key);
    expect(await page.innerText(".picked b")).toBe("Seed 2: inconclusive");
    await expect.poll(() => page.evaluate("navigator.clipboard.readText()")).toBe(cell("2", "passed").command);

    for (const key of ["Shift+Tab", "Home", "Enter"]) await page.keyboard.press(key);
    await page.waitForURL(/timeline\.html$/);
    expect(await page.title()).toBe("the run");
  });

  it("begins a search with its finding, and filters its incidents by their own counts", async () => {
    const states = ["failed", "passed", "passed", "known", "untested"] as const;
    const rows = states.map((state, i) => {
      const run = state === "untested" ? undefined : cell(String(i), "passed");
      return {
        title: `row ${i}`,
        target: `t${i}`,
        state,
        verdictText: state,
        reason: undefined,
        metrics: { downtime: "1 s" },
        run,
      };
    });
    const incidents = { rows, untried: [{ ...rows[4]!, title: "row 5" }], summary: "5 rows", runs: 2, notes: [] };
    folder.write(
      "search.html",
      renderSuite({ ...MODEL, kind: "search", scenarios: [{ ...MODEL.scenarios[0]!, incidents }] }),
    );
    await open({}, "search.html");
    expect((await page.locator("#failures").boundingBox())!.y).toBeLessThan(200);
    const table = page.locator(".table:has(.incidents)");
    expect(await table.locator("h2").innerText()).toContain("they share 2 of the 3 runs");
    expect(await table.locator(".legend").innerText()).toMatch(/downtime\s*how long the work stood still/);
    const listRows = (): Promise<string[]> =>
      table.locator("tr:not(.remarks):visible > td:first-child").allInnerTexts();

    for (const [name, shown] of [
      ["All 6", [0, 1, 2, 3, 4, 5]],
      ["Untested 2", [4, 5]],
      ["Failed 1", [0]],
      ["Accepted 1", [3]],
      ["Passed 2", [1, 2]],
    ] as const) {
      await table.getByRole("button", { name }).click();
      expect(await listRows()).toEqual(shown.map((i) => `row ${i}`));
      expect(await table.locator(".no-match").textContent()).toBe("");
    }
    await table.getByRole("button", { name: "Show command" }).first().click();
    expect(await table.locator(".picked code").innerText()).toBe(`${cell("1", "passed").command} --open`);
    await page.goBack();
    await expect.poll(listRows).toEqual(["row 3"]);
  });

  const press = async (...keys: string[]): Promise<void> => {
    for (const key of keys) await page.keyboard.press(key);
  };

  it("opens the folds in which the filter finds something", async () => {
    await open();
    for (const query of ["never reached", "sometimes", "log.mjs:10"]) {
      await page.getByRole("searchbox").fill(query);
      expect(await page.locator("#properties tr:visible").last().innerText(), query).toContain("a retry");
      expect(await page.innerText(".no-match")).toBe(
        "No rows of this table match this filter. The lists below have 1 match.",
      );
    }
    await page.getByRole("searchbox").fill("");
    expect(await page.locator(".facts [open]").count()).toBe(0);
  });

  it.each([
    ["plots", [["1"], ["2"], ["3"]], ["ArrowRight", "ArrowRight"], "first-3"],
    ["heat maps", GRID, ["ArrowRight", "ArrowDown"], "first--100000-9s"],
  ])(
    "keeps the run that the arrow keys have chosen in %s on the way to its command",
    async (_, variants, keys, seed) => {
      folder.write("matrix.html", renderSuite(compare(variants)));
      await open({}, "matrix.html");
      await page.focus(".plots [tabindex='0']");
      await press(...keys, "Tab", "Tab", "Tab");
      expect(await page.evaluate("document.activeElement.ariaLabel")).toBe("Copy the command");
      expect(await page.innerText(".run code")).toBe(seed);
    },
  );

  it("fits four columns of a heat map and the titles of the folds on a phone", async () => {
    folder.write("matrix.html", renderSuite(compare(GRID)));
    await open({ viewport: { width: 390, height: 800 } }, "matrix.html");
    expect(
      await page.evaluate(
        `[...document.querySelectorAll(".plots .scroll")].some((box) => box.scrollWidth > box.clientWidth)`,
      ),
    ).toBe(false);
    expect((await page.locator("#properties summary > b").boundingBox())!.height).toBeLessThan(20);
  });

  it("leads by keyboard from a figure to the other timing that has it", async () => {
    const chart = { length: 3e6, served: [3, 0, 3], failed: [0, 5, 0], faults: [] };
    const other = {
      timing: 2,
      columns: ["downtime"],
      metrics: { downtime: "2.1 s" },
      chart,
      run: cell("a.2", "passed"),
    };
    const metrics = { downtime: "2.1 s", recovery: "0.6 s" };
    const row = {
      title: "a",
      target: "",
      state: "passed",
      verdictText: "survived",
      reason: undefined,
      metrics,
    } as const;
    const rows = [{ ...row, chart, run: cell("a.1", "passed"), timing: 1, otherTimings: [other] }];
    const scenario = { ...MODEL.scenarios[1]!, incidents: { rows, summary: "", notes: [] } };
    folder.write("timings.html", renderSuite({ ...MODEL, kind: "suite", scenarios: [scenario] }));
    await open({}, "timings.html");
    await page.focus(".incidents");
    await press("Tab", "ArrowLeft", "Enter");
    expect(await page.innerText(".picked b")).toBe("To see timing 1 of “a”:");
    await press("ArrowLeft", "Enter", "Tab");
    expect(await page.locator(".picked:visible").count()).toBe(0);
    expect(await page.locator(".detail:visible").first().innerText()).toMatch(/^Timing 2\s+2.1 s/);
    expect(await page.evaluate("document.activeElement.previousSibling.textContent")).toMatch(/--seed a.2 --open$/);
  });

  it.each([1280, 1000, 844, 390])("shows all columns and remarks of a table of incidents at %i px", async (width) => {
    const metrics = {
      "failed requests": "≥ 1,234",
      downtime: "≥ 22 min",
      recovery: "≥ 22 min",
      "longest extra wait": "9.9 s, gave up",
      "lost work": "not counted",
      "repeated work": "not counted",
      "longest extra delay": "37.3 s",
      affected: "POST /hub/api/users/{name}/tokens",
    };
    const advice = [
      "Usual remedy: Let the client reconnect without a limit, and plan the next attempt after an error too.",
    ];
    const rows = ["db restarts in 5.3 s", "db is down for 37.3 s, and then never answers some calls"].map((title) => ({
      title,
      target: "db",
      state: "failed",
      verdictText: "failed at 3 of 8 timings",
      metrics,
      advice,
      chart: { length: 3e6, served: [3, 0, 3], failed: [0, 3, 0], faults: [] },
      run: shown,
    }));
    const scenario = { ...MODEL.scenarios[1]!, incidents: { rows, summary: "2 failed", notes: [] } };
    folder.write("table.html", renderSuite({ ...MODEL, kind: "suite", scenarios: [scenario as never] }));
    await open({ viewport: { width, height: 720 } }, "table.html");
    const cut = `[...document.querySelectorAll("html, .card")].filter((box) => box.scrollWidth > box.clientWidth).length`;
    expect(await page.evaluate(cut)).toBe(0);
    expect(await page.getByText("Usual remedy").count()).toBe(1);
  });

  it.each([
    ["light", 1440],
    ["dark", 390],
  ] as const)("gives axe nothing to find, and cuts nothing off: %s at %i px", async (colorScheme, width) => {
    await open({ colorScheme, viewport: { width, height: 900 }, bypassCSP: true });
    await page.click(".cells button");
    await page.evaluate(`for (const details of document.querySelectorAll("details")) details.open = true`);
    await page.evaluate(readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8"));
    const violations = `axe.run().then(({ violations }) => violations.map(({ id, nodes }) => id + ": " + nodes[0].html))`;
    expect(await page.evaluate(violations)).toEqual([]);
    const cut = `[...document.querySelectorAll("html, .card")].filter((box) => box.scrollWidth > box.clientWidth).length`;
    expect(await page.evaluate(cut)).toBe(0);
  });
});
