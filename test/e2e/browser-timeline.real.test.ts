import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { TraceWriter } from "../../src/trace/trace-writer.ts";
import { visibleText } from "../../src/text/visible-text.ts";
import { syntheticRun } from "../report/synthetic.ts";
import { drawn } from "./browser-frames.ts";
import { cursorOf, eventRows, findAxeViolations, rangeOf, selectMatch, usePages } from "./browser-page.ts";
import { hasChromium } from "./chromium.ts";
import { findPlot } from "../../src/report/viewer/view.ts";

/** How many of the canvas's pixels are not the page's own colour. */
function inkOf(page: Page): Promise<number> {
  return page.evaluate(`(() => {
    const canvas = document.getElementById("canvas");
    const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext("2d");
    copy.drawImage(canvas, 0, 0);
    const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
    let ink = 0;
    for (let at = 4; at < data.length; at += 4) if (data[at] !== data[0] || data[at + 1] !== data[1]) ink++;
    return ink;
  })()`);
}

async function drag(page: Page, [x, y]: readonly [number, number], by: number): Promise<void> {
  await page.mouse.move(x, y);
  await page.mouse.down();
  await page.mouse.move(x + by, y, { steps: 3 });
  await page.mouse.up();
}

describe.skipIf(!hasChromium)("the timeline in a browser", () => {
  const pages = usePages();
  const openTimeline = async (isFailing = false): Promise<Page> =>
    pages.open(`${await pages.synthetic(isFailing ? { isFailing, hasDetector: true, seconds: 20 } : {})}#timeline`);

  it("measures a span with Shift and a drag, and with the keyboard", async () => {
    const page = await pages.open(`${await pages.synthetic()}#t=10s&z=10000000-11000000`);
    const { width, y } = (await page.locator("#canvas").boundingBox())!;
    const { left, right } = findPlot(width);
    await page.keyboard.down("Shift");
    await drag(page, [left, y + 100], (right - left) / 2);
    await page.keyboard.up("Shift");
    expect(await page.innerText("#legend [role=status]")).toBe("Measured 0.500 s, from 10.000 to 10.500 s");
    expect(await rangeOf(page)).toBe("10.000 to 11.000 s");
    await page.keyboard.press("Escape");
    expect(await page.innerText("#legend")).not.toContain("Measured");
    for (const key of ["m", "ArrowRight", "m"]) await page.keyboard.press(key);
    const end = await cursorOf(page);
    await page.keyboard.press("ArrowRight");
    expect(await page.innerText("#legend")).toContain(`from 10.000 to ${end} s`);
  });

  it("resizes the panes with a drag and with the keyboard", async () => {
    const page = await pages.open(`${await pages.synthetic()}#timeline`);
    const boxOf = async (pane: string) => (await page.locator(pane).boundingBox())!;
    const side = await boxOf(".right");
    await drag(page, [side.x, 500], -100);
    expect((await boxOf(".right")).width).toBeCloseTo(side.width + 100, 0);
    for (const [name, pane, key] of [
      ["list", "#events", "ArrowUp"],
      ["map", "#cluster", "ArrowDown"],
    ] as const) {
      const { height } = await boxOf(pane);
      await page.press(`[aria-label="Height of the ${name}"]`, key);
      expect((await boxOf(pane)).height).toBeGreaterThan(height + 30);
      await page.keyboard.press("Enter");
      expect((await boxOf(pane)).height).toBe(height);
    }
  });

  it("draws its first range, and pans and zooms by key", async () => {
    const page = await openTimeline();
    expect(await rangeOf(page)).toBe("9.700 to 11.200 s");
    expect(await inkOf(page)).toBeGreaterThan(50_000);
    const shows = async (key: string): Promise<string> => {
      await page.keyboard.press(key);
      return rangeOf(page);
    };
    expect(await shows("d")).toBe("10.000 to 11.500 s");
    expect(await shows("a")).toBe("9.700 to 11.200 s");
    expect(await shows("w")).toBe("9.943 to 10.943 s");
    expect(await shows("f")).toBe("0.000 to 60.000 s");
    expect(await shows("h")).toBe("9.700 to 11.200 s");
  });

  it("zooms with Ctrl and the wheel but not with the wheel alone, and follows a drag and the brush", async () => {
    const page = await openTimeline();
    await page.mouse.move(600, 300);
    await page.mouse.wheel(0, 200);
    expect(await rangeOf(page)).toBe("9.700 to 11.200 s");
    await page.keyboard.down("Control");
    await page.mouse.wheel(0, -100);
    await page.keyboard.up("Control");
    await expect.poll(() => rangeOf(page)).toMatch(/^9\.8\d\d to 11\.0\d\d s$/);
    await page.keyboard.press("h");
    await drag(page, [700, 300], -200);
    expect(await rangeOf(page)).toMatch(/^10\.0\d\d to 11\.5\d\d s$/);
    // The plot of the overview has 60 s in about 873 px.
    await drag(page, [587, 125], 145);
    expect(await rangeOf(page)).toMatch(/^30\.\d{3} to (39|40)\.\d{3} s$/);
    await drag(page, [650, 125], 145);
    expect(await rangeOf(page)).toMatch(/^(39|40)\.\d{3} to (49|50)\.\d{3} s$/);
  });

  it("steps through state changes, and the map follows the cursor", async () => {
    const page = await openTimeline();
    expect(await cursorOf(page)).toBe("10.428");
    expect(await page.locator("#map .node.lead").count()).toBe(0);
    expect(await page.locator("#map .node.guard title").allTextContents()).toEqual(["n1: fenced, follower"]);
    await page.keyboard.press("ArrowRight");
    expect(await cursorOf(page)).toBe("10.520");
    for (let steps = 0; steps < 4; steps++) await page.keyboard.press("ArrowRight");
    expect(await page.locator("#map .node.lead title").allTextContents()).toEqual(["n3: leader"]);
    expect(await page.locator("#map .badge").textContent()).toContain("+11 ms");
    await page.keyboard.press("Space");
    const before = await cursorOf(page);
    await expect.poll(() => cursorOf(page)).not.toBe(before);
    await page.keyboard.press("]");
    expect(await page.inputValue("#speed")).toBe("1");
    await page.click("[aria-label=Pause]");
    expect(await page.getAttribute("#play", "aria-label")).toBe("Play");
  });

  it("names and selects what lies under the pointer, and folds a lane", async () => {
    const page = await openTimeline();
    const folder = page.locator(".folder").first();
    const { y, height } = (await folder.boundingBox())!;
    await page.mouse.move(220, y + height / 2);
    await drawn(page);
    expect(await page.innerText(".says")).toMatch(/^n1 {2}leader, term 1, 0\.000 s to 10\.236 s/);
    await page.mouse.click(220, y + height / 2);
    expect(await page.innerText("#details h2")).toBe("role: leader, term 1");
    expect(await page.innerText("#node-states")).toMatch(/writable\s+may write, epoch 1/);
    const unfolded = await inkOf(page);
    expect(await folder.getAttribute("aria-expanded")).toBe("true");
    await folder.press("Enter");
    expect(await folder.getAttribute("aria-expanded")).toBe("false");
    expect(await inkOf(page)).toBeLessThan(unfolded);
  });

  it("is read by keyboard alone: failure, causes, fault, link; and the link shows the same in a fresh browser", async () => {
    const page = await pages.open(await pages.synthetic({ isFailing: true, hasDetector: true, seconds: 20 }));
    await page.keyboard.press("n");
    expect(await cursorOf(page)).toBe("10.642");
    const steps: string[] = [];
    for (let press = 0; press < 40 && !steps.some((words) => words.includes("simulator cut")); press++) {
      await page.keyboard.press("c");
      steps.push(await page.innerText("#notice"));
    }
    expect(steps[0]).toMatch(/^10\.\d{3} s {1,2}n\d never receives .*: the fault "cut" dropped it/);
    expect(steps.at(-1)).toMatch(/^10\.000 s {1,2}simulator cut \(partition\) starts: /);
    await page.keyboard.press("l");
    const link = page.url();
    expect(link).toMatch(/#t=10000000&z=\d+-\d+&sel=e\d+&open=[n\d,]+$/);
    const fresh = await pages.open(link);
    expect(await cursorOf(fresh)).toBe("10.000");
    expect(await rangeOf(fresh)).toBe(await rangeOf(page));
    expect(await fresh.innerText("#details h2")).toBe("partition (cut)");
  });

  it("filters the whole run, steps through the matches, and keeps the filter in the link", async () => {
    const page = await openTimeline(true);
    await page.keyboard.press("/");
    await page.keyboard.type("type:vote n3->n4");
    // At once: the matches are those of all that was typed.
    await page.keyboard.press("Enter");
    expect(await page.innerText("#found-count")).toMatch(/^\d+ found$/);
    const rows = await eventRows(page);
    expect(rows[0]).toMatch(/^10\.\d{3} s n3 → n4 raft\.\S*vote/);
    expect(`${await cursorOf(page)} s`).toBe(await page.innerText("#event-rows [aria-selected=true] .time"));
    expect(page.url()).toContain("&f=type%3Avote%20n3-%3En4");
    expect(await eventRows(await pages.open(page.url()))).toEqual(rows);
    await page.fill("#query", "dropped preceded by");
    await page.waitForSelector("#query[aria-invalid=true]");
    expect(await page.innerText("#found-note")).toMatch(/^Word 2, "preceded": what comes before was expected/);
    await page.fill("#query", "term:9");
    await page.waitForSelector("#query[aria-invalid=false]");
    expect(await page.innerText("#found-note")).toMatch(/^No events match term:9\. The values of term are 1 and 2\./);
  });

  it("hides heartbeats at first, and lists only the kinds that are ticked", async () => {
    const page = await openTimeline(true);
    expect((await eventRows(page)).join()).not.toMatch(/heartbeat|ping/);
    await page.check("text=Heartbeats");
    expect((await eventRows(page)).join()).toMatch(/heartbeat|ping/);
    await page.uncheck("#events >> text=Messages");
    expect((await eventRows(page)).join()).not.toContain("→");
    await page.press("#event-rows", "Home");
    await page.press("#event-rows", "ArrowDown");
    expect(await page.getAttribute("#event-rows [aria-selected=true]", "aria-posinset")).toBe("2");
  });

  it("folds a large cluster into its key nodes and one row, and shows its sides as tiles", async () => {
    const ids = Array.from({ length: 50 }, (_, node) => `n${node + 1}`);
    const writer = new TraceWriter({ keep: true });
    for (const id of ids) writer.state(0, id, "role", id === "n7" ? "leader" : "follower");
    writer.time = 100_000;
    for (const id of ids.filter((one) => one !== "n7")) writer.state(1, "n7", `link>${id}`, "cut", { fault: "mute" });
    const nodes = ids.map((id) => ({ id, program: "own", role: "node" as const, config: {} }));
    const result = { ...syntheticRun({ seconds: 1 }).result, nodes, faults: [], story: [], verdicts: [] };
    const page = await pages.open(`${await pages.write({ result, trace: writer.trace })}#t=500000`);
    expect(await page.locator(".folder").evaluateAll((all) => all.map((one) => one.title as string))).toEqual([
      "49 nodes of own",
    ]);
    expect(await page.locator(".side p").allInnerTexts()).toEqual([
      expect.stringMatching(/^Side A\s+49 nodes$/),
      expect.stringMatching(/^Side B\s+1 node\s+× cannot reach A \(one-way\)$/),
    ]);
    await page.click(".tile.lead");
    expect(await page.locator(".tile.unreachable").count()).toBe(49);
    expect(await findAxeViolations(page)).toEqual([]);
    await page.selectOption("#nodes", "all");
    await page.mouse.move(600, 300);
    await page.mouse.wheel(0, 400);
    await expect.poll(() => page.evaluate(`document.getElementById("stage").scrollTop`)).toBeGreaterThan(300);
  });

  it("gives axe nothing to find in both views and both themes, and the Tab key reaches every pane", async () => {
    const page = await pages.open(await pages.synthetic({ isFailing: true, hasDetector: true, seconds: 20 }));
    for (const view of ["Summary", "Timeline"])
      for (const background of ["rgb(17, 20, 24)", "rgb(255, 255, 255)"]) {
        await page.click(`#views >> text=${view}`);
        await page.click("#actions .square");
        expect(await page.evaluate("getComputedStyle(document.body).backgroundColor")).toBe(background);
        expect(await findAxeViolations(page)).toEqual([]);
      }
    const reached = new Set<string>();
    for (let press = 0; press < 45; press++) {
      await page.keyboard.press("Tab");
      reached.add(await page.evaluate(`document.activeElement.closest(".panes > * > [id]")?.id ?? ""`));
    }
    expect([...reached].filter(Boolean)).toEqual(["tools", "overview", "stage", "events", "cluster", "details"]);
  });

  it("shows markup in a name, a type, a body, a state and a log line as text", async () => {
    const markup = '</script><img src=x onerror="document.title=1">';
    const name = `${markup}🧨\u202E${"مرحبا".repeat(2_000)}`;
    const writer = new TraceWriter({ keep: true });
    const message = { type: markup, [markup]: { list: [markup] } };
    writer.time = 100_000;
    writer.cause = writer.delivered("n1", name, writer.sent(name, "n1", message), message);
    writer.state(0, "n1", markup, markup);
    writer.point(0, "n1", "stdout", { text: markup, line: markup });
    const base = syntheticRun({ seconds: 1, fifth: name }).result;
    const html = await pages.write({ result: { ...base, faults: [], story: [], verdicts: [] }, trace: writer.trace });
    // It also opens without the browser's own unpacking.
    const page = await pages.open(`${html}#t=0&z=0-1000000`, { initScript: "delete globalThis.DecompressionStream" });
    expect((await eventRows(page)).filter((row) => row.includes(markup))).toHaveLength(3);
    await selectMatch(page, "kind:message");
    expect(await page.innerText("#details .tree")).toContain(JSON.stringify(markup));
    expect(await page.innerText("#details .who")).toContain(visibleText(name).slice(0, 80));
    expect(await page.locator("img").count()).toBe(0);
    expect(await page.title()).toContain("split-2-3");
    expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
  });
});
