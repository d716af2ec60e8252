import { mkdtemp, readFile, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { writeReport } from "../../src/report/write-report.ts";
import { runShop } from "../report/shop-run.ts";
import { drawn } from "./browser-frames.ts";
import { hasChromium, launchChromium } from "./chromium.ts";

describe.skipIf(!hasChromium)("the requests of a service in a browser", () => {
  let browser: Browser;
  let directory: string;
  let html: string;
  let page: Page;
  const troubles: string[] = [];

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), "faultline-requests-"));
    const { result, trace } = await runShop();
    ({ html } = await writeReport(directory, result, trace));
    browser = await launchChromium();
  });
  afterEach(async () => {
    await page.close();
    expect(troubles.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await browser.close();
    await rm(directory, { recursive: true, force: true });
  });

  async function open(options: BrowserContextOptions = {}): Promise<void> {
    page = await browser.newPage({ viewport: { width: 1400, height: 1000 }, reducedMotion: "reduce", ...options });
    page.on("console", (message) => troubles.push(message.text()));
    page.on("pageerror", (error) => troubles.push(error.message));
    await page.goto(`file://${html}`);
    await page.waitForSelector("html[data-ready]", { state: "attached" });
  }
  const selected = (): Promise<string> => page.innerText("#request-rows [aria-selected=true]");

  it("filters, shows a request's steps and headers, and takes the logs along", async () => {
    await open();
    expect(await selected()).toMatch(/^A/);
    await page.fill("#request-filter", "503");
    await page.locator("#request-count", { hasText: /^1 found$/ }).waitFor();
    await page.click("#request-rows .row");
    await page.click("#fall-rows .row");
    await page.waitForSelector("#fall-details");
    expect(await page.innerText("#fall-details")).toMatch(
      /authorization: •••\n[^]*<img src=x[^]*503[^]*private-receipt/i,
    );
    await page.click("#logs-only");
    await drawn(page);
    expect(await page.locator("#log-rows .row").allInnerTexts()).toEqual([
      expect.stringMatching(/^0\.4\d\d\s*$/),
      expect.stringContaining("checking ••• <img src=x"),
      expect.stringContaining("charge by •••"),
    ]);
    expect(await page.locator("img").count()).toBe(0);
  });

  it("moves through the list by key, and back by a time of the first screen", async () => {
    await open();
    await page.focus("#request-rows");
    await page.keyboard.press("End");
    expect(await selected()).toMatch(/^\s*0\.9/);
    const link = page.locator(".race .key a").last();
    await link.click();
    expect(await selected()).toMatch(/^A/);
    await page.locator("#state-title", { hasText: await link.innerText() }).waitFor();
  });

  it.each([
    ["light", 1400],
    ["dark", 800],
  ] as const)("gives axe nothing to find, %s at %i px", async (colorScheme, width) => {
    await open({ colorScheme, viewport: { width, height: 1000 }, bypassCSP: true });
    await page.click("#fall-rows .row");
    await page.waitForSelector("#fall-details");
    await page.evaluate(`for (const details of document.querySelectorAll("details")) details.open = true`);
    await page.evaluate(await readFile(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8"));
    const violations = `axe.run().then(({ violations }) => violations.map(({ id, nodes }) => id + ": " + nodes[0].html))`;
    expect(await page.evaluate(violations)).toEqual([]);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width);
  });
});
