import { beforeAll, describe, expect, it } from "vitest";
import { runShop } from "../report/shop-run.ts";
import { cursorOf, eventRows, findAxeViolations, selectMatch, usePages } from "./browser-page.ts";
import { hasChromium } from "./chromium.ts";

const SELECTED = "#request-rows [aria-selected=true]";

describe.skipIf(!hasChromium)("the requests of a service in a browser", () => {
  const pages = usePages();
  let html: string;
  beforeAll(async () => {
    html = await pages.write(await runShop());
  });

  it("filters, and shows a request's steps with their headers and their lines of code", async () => {
    const page = await pages.open(`${html}#requests`);
    expect(await page.innerText(SELECTED)).toMatch(/^A/);
    await page.fill("#request-filter", "503");
    await page.locator("#request-count", { hasText: /^1 found$/ }).waitFor();
    await page.click("#request-rows .item");
    await expect
      .poll(() => page.innerText("#fall-details"))
      .toMatch(/authorization: •••\n[^]*<img src=x[^]*503[^]*private-receipt/i);
    expect((await page.locator("#fall-rows .item").allInnerTexts()).filter((row) => row.includes("log"))).toEqual([
      expect.stringContaining("checking ••• <img src=x"),
      expect.stringContaining("charge by •••"),
    ]);
    await page.click("#fall-rows .item:has-text('INCR')");
    expect(await page.innerText("#source")).toMatch(/shop\.mjs:11/);
    expect(await page.locator("img").count()).toBe(0);
  });

  it("lists the logs among the events, and finds them by their text", async () => {
    const page = await pages.open(`${html}#timeline`);
    await selectMatch(page, "checking kind:point");
    expect((await eventRows(page))[0]).toMatch(/api stdout checking •••/);
    expect(await page.innerText("#events .check:has-text('Logs')")).toMatch(/Logs\s+10/);
  });

  it("moves through the list by key, and back by a time of the summary", async () => {
    const page = await pages.open(`${html}#requests`);
    await page.press("#request-rows", "End");
    expect(await page.innerText(SELECTED)).toMatch(/^\s*0\.9/);
    await page.click("#views >> text=Summary");
    const link = page.locator(".race .key a").last();
    const time = await link.innerText();
    await link.click();
    expect(await cursorOf(page)).toBe(time);
    expect(await page.innerText(SELECTED)).toMatch(/^A/);
  });

  it.each([
    ["light", 1440],
    ["dark", 390],
  ] as const)("gives axe nothing to find, %s at %i px", async (colorScheme, width) => {
    const page = await pages.open(html, { colorScheme, viewport: { width, height: 900 } });
    await page.evaluate(`for (const details of document.querySelectorAll("details")) details.open = true`);
    expect(await findAxeViolations(page)).toEqual([]);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width);
    await page.evaluate(`location.hash = "#requests"`);
    await page.click("#fall-rows .item");
    expect(await findAxeViolations(page)).toEqual([]);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width);
  });
});
