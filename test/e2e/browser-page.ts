import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { writeReport } from "../../src/report/write-report.ts";
import type { RunResult } from "../../src/results/result.ts";
import type { Trace } from "../../src/trace/trace.ts";
import { syntheticRun, type SyntheticOptions } from "../report/synthetic.ts";
import { drawn } from "./browser-frames.ts";
import { launchChromium } from "./chromium.ts";

export const PHONE = { viewport: { width: 390, height: 844 } } as const;

export const SIDEWAYS = { viewport: { width: 844, height: 390 } } as const;

export interface Pages {
  /** A new folder for a page. */
  folder(): string;
  write(run: { readonly result: RunResult; readonly trace?: Trace | undefined }): Promise<string>;
  /** Writes each synthetic run once. */
  synthetic(options?: SyntheticOptions): Promise<string>;
  open(address: string, options?: BrowserContextOptions & { readonly initScript?: string }): Promise<Page>;
}

/** Gives the tests of a suite one browser. Each test fails if its pages log anything, throw, or request more than their file. */
export function usePages(): Pages {
  let browser: Browser;
  let directory: string;
  let folders = 0;
  const troubles: string[] = [];
  const written = new Map<string, string>();
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), "faultline-pages-"));
    browser = await launchChromium();
  });
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close();
    expect(troubles.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await browser.close();
    await rm(directory, { recursive: true, force: true });
  });
  const pages: Pages = {
    folder: () => join(directory, String(folders++)),
    write: async ({ result, trace }) => (await writeReport(pages.folder(), result, trace!)).html,
    async synthetic(options = {}) {
      const key = JSON.stringify(options);
      if (!written.has(key)) written.set(key, await pages.write(syntheticRun(options)));
      return written.get(key)!;
    },
    async open(address, { initScript, ...options } = {}) {
      const viewport = { width: 1440, height: 900 };
      const context = await browser.newContext({ viewport, reducedMotion: "reduce", ...options });
      if (initScript !== undefined) await context.addInitScript(initScript);
      const page = await context.newPage();
      page.setDefaultTimeout(20_000);
      page.on("console", (message) => troubles.push(message.text()));
      page.on("pageerror", (error) => troubles.push(error.message));
      page.on("request", (request) => {
        if (!request.url().startsWith("file:")) troubles.push(request.url());
      });
      await page.goto(address.startsWith("file:") ? address : `file://${address}`);
      await page.waitForSelector("html[data-ready], #theme", { state: "attached" });
      return page;
    },
  };
  return pages;
}

/** The visible range, as `9.700 to 11.200 s`. */
export async function rangeOf(page: Page): Promise<string> {
  await drawn(page);
  return (await page.getAttribute(".brush.range", "aria-valuetext")) ?? "";
}

/** The time of the cursor, in seconds. */
export async function cursorOf(page: Page): Promise<string> {
  await drawn(page);
  return page.inputValue("#goto");
}

/** The rows of the list of events that have elements, each in one line. */
export async function eventRows(page: Page): Promise<string[]> {
  await drawn(page);
  return (await page.locator("#event-rows .item").allInnerTexts()).map((text) => text.replace(/\s+/g, " ").trim());
}

/** Types a filter, and selects its first match from the cursor on. */
export async function selectMatch(page: Page, query: string): Promise<void> {
  await page.fill("#query", query);
  await page.press("#query", "Enter");
  await page.press("#query", "Escape");
}

export async function findAxeViolations(page: Page): Promise<string[]> {
  // Evaluated by the browser's driver, which the page's own policy does not bind.
  await page.evaluate(await readFile(new URL(import.meta.resolve("axe-core/axe.min.js")), "utf8"));
  return page.evaluate(
    `axe.run().then(({ violations }) => violations.map(({ id, nodes }) => id + ": " + nodes[0].html))`,
  );
}
