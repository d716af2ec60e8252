// The timeline in daily use: its address, its filter, large runs and small screens.
import { join } from "node:path";
import type { Page } from "playwright-core";
import { beforeAll, describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { runScenario, type ScenarioInput } from "../../src/index.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { syntheticRun } from "../report/synthetic.ts";
import { drawn } from "./browser-frames.ts";
import { WATCH_CANVAS } from "./browser-labels.ts";
import { cursorOf, eventRows, PHONE, SIDEWAYS, usePages } from "./browser-page.ts";
import { hasChromium } from "./chromium.ts";
import { testFolder } from "./run-cli.ts";

const SERVER = `import { createServer } from "node:http";
let served = 0;
let lastPath = "";
createServer((request, response) => {
  served++;
  lastPath = request.url;
  console.log(JSON.stringify({ level: "info", time: Date.now(), msg: "served a request", shard: 2, role: "primary" }));
  response.end("ok");
  if (performance.now() > 2000) throw new Error("worn out after " + served + lastPath);
}).listen(80);`;
const SERVICE = `nodes: [{ name: inventory-service-replica, count: 2, run: ./server.mjs }]
workload: [{ kind: http, target: "http://inventory-service-replica", rate: 4/s, steps: [{ request: GET /stock }] }]
faults: [{ kind: pause, node: inventory-service-replica2, at: 1s, for: 200ms }]
duration: 3s
`;

/** All that a reader sees of the timeline, apart from its canvas. */
async function readScreen(page: Page): Promise<unknown> {
  await drawn(page);
  return page.evaluate(`({
    page: document.body.dataset.view,
    range: document.querySelector(".brush.range").ariaValueText,
    fields: [...document.querySelectorAll(".panes input, .panes select")].map(({ value, checked }) => [value, checked]),
    pressed: [...document.querySelectorAll(".panes [aria-pressed=true]")].map(({ textContent }) => textContent),
    lanes: [...document.querySelectorAll(".folder")].map(({ title, ariaExpanded }) => [title, ariaExpanded]),
    texts: ["#details", "#observe-entry"].map((id) => document.querySelector(id)?.textContent),
  })`);
}

async function listCanvasTexts(page: Page): Promise<string[]> {
  await drawn(page);
  return page.evaluate("canvasFrame.texts.map(({ text }) => text)");
}

describe.skipIf(!hasChromium)("the view of a run in a browser", () => {
  const pages = usePages();
  const folder = testFolder();
  const writeFile = async (path: string, seed: string): Promise<string> => {
    const run = await runScenario((await loadFile(path))[0]!, { seed, keepTrace: true, isForPage: true });
    return pages.write(await explainRun(run, { isForPage: true }));
  };
  let service: string;
  beforeAll(async () => {
    folder.write("server.mjs", SERVER);
    folder.write("service.yaml", SERVICE);
    service = await writeFile(join(folder.path, "service.yaml"), "1");
  });

  it("is the same in a fresh browser after each choice, and Back and Forward retrace the choices", async () => {
    const page = await pages.open(service);
    const choices = [
      () => page.click("#views >> text=Timeline"),
      () => page.check("text=Heartbeats"),
      () => page.click("#list-tabs >> text=Requests"),
      () => page.click("#request-rows-1"),
      () => page.click("#list-tabs >> text=Variables"),
      () => page.locator("#variables input[type=search]").pressSequentially("last"),
      () => page.click("#variables tbody button"),
      () => page.click("text=Go to failure"),
      () => page.click("#views >> text=Summary"),
    ];
    const screens: unknown[] = [];
    const fresh = await pages.open(service);
    for (const choose of choices) {
      await choose();
      const screen = await readScreen(page);
      expect(screen).not.toEqual(screens.at(-1));
      screens.push(screen);
      await page.click("text=Copy link");
      await fresh.goto("about:blank");
      await fresh.goto(page.url());
      await fresh.waitForSelector("html[data-ready]", { state: "attached" });
      if (choose === choices.at(-1)) await fresh.click("#views >> text=Timeline");
      await expect.poll(() => readScreen(fresh)).toEqual({ ...(screen as object), page: "timeline" });
    }
    for (const screen of screens.slice(0, -1).reverse()) {
      await page.goBack();
      await expect.poll(() => readScreen(page)).toEqual(screen);
    }
    await page.goForward();
    await expect.poll(() => readScreen(page)).toEqual(screens[1]);
  });

  it("finds the words of the list, with the fields of a printed line, and says why it cannot read a query", async () => {
    const page = await pages.open(`${service}#timeline`);
    for (const [query, row] of [
      ["reply", /reply 200/],
      ["paused", /process: paused/],
      ["role=primary 1500ms..", /^1\.[5-9]\d+ s .* served a request shard=2 role=primary$/],
    ] as const) {
      await page.fill("#query", query);
      await expect.poll(async () => (await eventRows(page)).some((text) => row.test(text))).toBe(true);
    }
    await page.fill("#query", "2x..");
    await page.waitForSelector("#query[aria-invalid=true]");
    expect(await page.innerText("#found-note")).toContain("a range of time was expected");
  });

  it("lists every match of a large run", async () => {
    const run = syntheticRun({ seconds: 40, heartbeatMs: 10 });
    const page = await pages.open(`${await pages.write(run)}#f=kind:message`);
    expect(run.result.counts.sent).toBeGreaterThan(20_000);
    await page.press("#event-rows", "End");
    expect(await page.getAttribute("#event-rows [aria-selected=true]", "aria-posinset")).toBe(
      String(run.result.counts.sent),
    );
  });

  it("reads a typed time with its unit, and keeps the theme", async () => {
    const page = await pages.open(`${service}#timeline`);
    for (const time of ["500ms", "soon"]) {
      await page.fill("#goto", time);
      await page.press("#goto", "Enter");
      expect(await cursorOf(page)).toBe("0.500");
    }
    expect(await page.innerText("#notice")).toContain('"soon" is not a time');
    await page.click("#actions .square");
    await page.reload();
    await page.waitForSelector("html[data-ready][data-theme=dark]", { state: "attached" });
    expect(await cursorOf(page)).toBe("0.500");
  });

  it("measures true time on the axis of the HLC", async () => {
    const page = await pages.open(
      `${await writeFile("scenarios/poc-5/seed-hlc-skew.yaml", "7")}#x=hlc&z=0-99000000&open=`,
    );
    // This till's clock is five seconds behind. A click on its lane moves the cursor to the true time there.
    const { y } = (await page.locator(".folder[title^=pos2]").boundingBox())!;
    await page.keyboard.down("Shift");
    await page.mouse.move(400, y + 12);
    await page.mouse.down();
    await page.mouse.move(600, y + 12, { steps: 2 });
    await page.mouse.up();
    await page.keyboard.up("Shift");
    const legend = await page.innerText("#legend");
    await page.keyboard.press("Escape");
    await page.mouse.click(400, y + 2);
    expect(legend).toContain(`of true time, from ${await cursorOf(page)} to`);
  });

  it("gives lanes to the nodes that faults hit among 27, and keeps their names apart", async () => {
    const name = (number: number): string => `payments-database-replica${number}`;
    const scenario = {
      name: "many",
      nodes: [{ program: "ha-node", name: "payments-database-replica", count: 27 }],
      faults: [
        { kind: "crash", node: name(23), at: "200ms" },
        { kind: "skew", node: name(17), offset: "+2s", at: "100ms" },
      ],
      duration: "400ms",
    } as ScenarioInput;
    const html = await pages.write(await runScenario(scenario, { seed: "1", keepTrace: true }));
    for (const look of [{}, PHONE]) {
      const texts = await listCanvasTexts(await pages.open(`${html}#timeline`, { ...look, initScript: WATCH_CANVAS }));
      for (const number of [17, 23]) expect(texts).toContainEqual(expect.stringMatching(`^pa[\\w-]*…${number}$`));
    }
  });

  it.each([PHONE, SIDEWAYS])("shows lanes and every control at $viewport.width px", async (look) => {
    const countControls = (page: Page): Promise<number> =>
      page.locator(":is(#tools, #actions) :is(button:not(.phone), select, input):visible").count();
    const page = await pages.open(`${service}#timeline`, look);
    const { y, height } = (await page.locator("#stage").boundingBox())!;
    expect(Math.min(y + height, look.viewport.height) - y).toBeGreaterThan(190);
    await page.getByRole("button", { name: "More controls" }).click();
    expect(await countControls(page)).toBe(await countControls(await pages.open(`${service}#timeline`)));
    expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
  });

  it("leads from the red step of a stall to its failure", async () => {
    const page = await pages.open(await writeFile("examples/rates/stalled.yaml", "7"));
    await page.click(".steps a.bad");
    expect(await page.innerText("#details h2")).toBe("Rule failed");
    expect(await page.innerText("#details .failure")).toContain("Work resumes after the faults");
  });
});
