import type { BrowserContextOptions, Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { writeDiff } from "../../src/report/diff/html-diff.ts";
import { firstDivergence } from "../../src/runner/verify.ts";
import { syntheticRun, type SyntheticOptions } from "../report/synthetic.ts";
import { drawn } from "./browser-frames.ts";
import { cursorOf, eventRows, findAxeViolations, rangeOf, selectMatch, usePages } from "./browser-page.ts";
import { hasChromium } from "./chromium.ts";

/** A picture of one run's canvas, to check whether it was drawn again with something else. */
const picture = (page: Page, run: "a" | "b"): Promise<string> =>
  page.evaluate(`document.getElementById("canvas-${run}").toDataURL()`);

describe.skipIf(!hasChromium)("the page of two runs in a browser", () => {
  const pages = usePages();
  /** Most tests open the same two runs. */
  let usual: { html: string; time: number } | undefined;

  async function write(first: SyntheticOptions, second: SyntheticOptions): Promise<{ html: string; time: number }> {
    const a = syntheticRun(first);
    const b = syntheticRun(second);
    const record = firstDivergence(a.trace, b.trace)?.record ?? -1;
    const runs = { first: { ...a, label: "a" }, second: { ...b, label: "b" } };
    const facts = [{ name: "outcome", first: a.result.outcome, second: b.result.outcome }];
    const html = await writeDiff(pages.folder(), runs, { record, facts });
    return { html, time: Math.min(a.trace.time(record), b.trace.time(record)) / 1e6 };
  }

  async function open(hash = "#timeline", look: BrowserContextOptions = {}): Promise<{ page: Page; time: number }> {
    usual ??= await write({}, { isFailing: true });
    return { page: await pages.open(usual.html + hash, look), time: usual.time };
  }

  it("opens at the first difference, steps to the next by key, and a link opens at the same moment and range", async () => {
    const { page, time } = await open();
    expect(await cursorOf(page)).toBe(time.toFixed(3));
    const [from, to] = (await rangeOf(page)).split(" to ").map(Number.parseFloat);
    expect(from).toBeLessThan(time);
    expect(to).toBeGreaterThan(time);
    expect(await picture(page, "a")).not.toBe(await picture(page, "b"));
    await page.keyboard.press("ArrowRight");
    const next = await cursorOf(page);
    expect(next).not.toBe(time.toFixed(3));
    await page.keyboard.press("s");
    await page.keyboard.press("l");
    const again = await pages.open(page.url());
    expect(await cursorOf(again)).toBe(next);
    expect(await rangeOf(again)).toBe(await rangeOf(page));
  });

  it("moves both timelines and the cursor when one is dragged, zoomed, clicked or played", async () => {
    const { page } = await open();
    const changes = async (act: () => Promise<unknown>): Promise<void> => {
      const before = [await picture(page, "a"), await picture(page, "b")];
      await act();
      await drawn(page);
      expect(await picture(page, "a")).not.toBe(before[0]);
      expect(await picture(page, "b")).not.toBe(before[1]);
    };
    const box = (await page.locator("#stage-a").boundingBox())!;
    const first = await rangeOf(page);
    await changes(async () => {
      await page.mouse.move(box.x + 700, box.y + 60);
      await page.mouse.down();
      await page.mouse.move(box.x + 500, box.y + 60, { steps: 4 });
      await page.mouse.up();
    });
    expect(await rangeOf(page)).not.toBe(first);
    await changes(() => page.keyboard.press("w"));
    const before = await cursorOf(page);
    await changes(() => page.locator("#stage-b").click({ position: { x: 900, y: 70 } }));
    const clicked = await cursorOf(page);
    expect(clicked).not.toBe(before);
    await changes(() => page.keyboard.press("x"));
    expect(page.url()).toContain("&x=order");
    await page.keyboard.press("Space");
    await expect.poll(() => cursorOf(page)).not.toBe(clicked);
  });

  it("filters both runs at once, lists A and B apart, and keeps the filter in the link", async () => {
    const { page } = await open();
    await selectMatch(page, "only-b kind:violation");
    expect(await page.locator("#runs button").allInnerTexts()).toEqual(["A (0)", "B (1)"]);
    const rows = await eventRows(page);
    expect(rows).toEqual([expect.stringMatching(/Rule failed .* ▲ only here$/)]);
    expect(rows[0]).toContain(`${await cursorOf(page)} s`);
    expect(page.url()).toContain("&f=only-b%20kind%3Aviolation&in=b");
    const again = await pages.open(page.url());
    expect(await eventRows(again)).toEqual(rows);
    await again.fill("#query", "n1->nobody");
    await again.waitForSelector("#query[aria-invalid=true]");
    expect(await again.innerText("#found-note")).toMatch(/nobody/);
  });

  it("lists the states that differ at the cursor, also where the system forces its colours", async () => {
    const { page } = await open("#t=10700000", { forcedColors: "active" });
    expect(await page.innerText("#state-words")).toMatch(/^\d of 5 nodes differ\. A: .* B: /);
    expect(await page.innerText("#state tbody")).toMatch(/n1 may write\s+no\s+yes/);
  });

  it("stays right when the runs have other nodes and another length", async () => {
    const { html } = await write({ isFailing: true }, { fifth: "n9", seconds: 20 });
    const page = await pages.open(`${html}#timeline`);
    expect(await page.innerText("#state tbody")).toMatch(/n5\s+present\s+absent\s+n9\s+absent\s+present/);
    await page.fill("#goto", "30");
    await page.press("#goto", "Enter");
    expect(await page.innerText("#state-words")).toContain("B had ended at 20.000 s.");
    await selectMatch(page, "node:n9");
    expect(await page.innerText("#runs")).toMatch(/^A \(0\)\s+B \([1-9]/);
    expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
  });

  it("tells all its keys and marks", async () => {
    const { page } = await open();
    await page.keyboard.press("?");
    expect(await page.innerText("#help")).toMatch(/Go to the first difference[^]*only-A/);
    expect(await findAxeViolations(page)).toEqual([]);
    await page.keyboard.press("Escape");
    expect(await page.locator("#help").isVisible()).toBe(false);
  });

  it("lists the differences of one mark and kind", async () => {
    const { page } = await open("");
    const rows = page.locator("#rows tbody tr:visible");
    await page.selectOption("#group", "");
    const all = await rows.count();
    await page.selectOption("#mark", "moved");
    await page.selectOption("#group", "events");
    const shown = await rows.count();
    expect(shown).toBeGreaterThan(0);
    expect(shown).toBeLessThan(all);
    expect(await page.innerText("#shown")).toBe(`${String(shown)} row${shown === 1 ? "" : "s"}`);
    const time = await rows.first().locator("a").innerText();
    await rows.first().locator("a").click();
    expect(await cursorOf(page)).toBe(time);
  });

  it("prints the first difference, what differs and the head of the list, on at most four pages", async () => {
    const { page } = await open("");
    const pdf = (await page.pdf({ format: "A4" })).toString("latin1");
    const count = pdf.match(/\/Type\s*\/Page\b/g)?.length ?? 0;
    expect(count).toBeGreaterThan(0);
    expect(count).toBeLessThanOrEqual(4);
    await page.emulateMedia({ media: "print" });
    expect(await page.locator("#rows tbody tr:visible").count()).toBeLessThanOrEqual(40);
  });

  it.each(["light", "dark"] as const)("has names, roles and contrast that axe accepts, %s", async (colorScheme) => {
    const { page } = await open("", { colorScheme });
    expect(await findAxeViolations(page)).toEqual([]);
    await page.click("#views >> text=Timeline");
    await selectMatch(page, "only-b");
    expect(await findAxeViolations(page)).toEqual([]);
  });
});
