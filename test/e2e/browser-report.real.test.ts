import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { beforeAll, describe, expect, it } from "vitest";
import { readStored } from "../../src/cli/stored-run.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { drawn } from "./browser-frames.ts";
import { findCanvasCollisions, findCollisions, findCutTexts, WATCH_CANVAS } from "./browser-labels.ts";
import { cursorOf, eventRows, findAxeViolations, PHONE, rangeOf, usePages } from "./browser-page.ts";
import { hasChromium } from "./chromium.ts";

const RELEASES = join(import.meta.dirname, "../releases");
const SCREENS = [
  ["desktop", {}],
  ["phone", PHONE],
] as const;

describe.skipIf(!hasChromium)("the page of a run in a browser", () => {
  const pages = usePages();

  /** Checks the first range of the timeline, a wider and a closer one, and the whole run. */
  async function expectClearLabels(html: string, screen: object): Promise<void> {
    const page = await pages.open(`${html}#timeline`, { ...screen, initScript: WATCH_CANVAS });
    expect(await findCutTexts(page)).toEqual([]);
    for (const keys of [[], ["s"], ["w", "w", "w"], ["f"]]) {
      for (const key of keys) await page.keyboard.press(key);
      expect(await findCanvasCollisions(page)).toEqual([]);
    }
  }

  describe("of a service that uses an invoice number twice", () => {
    let html: string;
    beforeAll(async () => {
      const [loaded] = await loadFile(join(RELEASES, "0.6.0/programs/billing.ts"));
      const run = await runScenario(loaded!, { seed: "1", keepTrace: true });
      html = await pages.write(await explainRun(run, { isForPage: true }));
    });

    /** Clicks where an element is, which fails if the reader would have to scroll to it. */
    async function clickInView(page: Page, selector: string): Promise<void> {
      const element = page.locator(selector).first();
      const { x, y, width, height } = (await element.boundingBox())!;
      expect(y + height).toBeLessThanOrEqual(page.viewportSize()!.height);
      await page.mouse.click(x + width / 2, y + height / 2);
      await drawn(page);
    }

    it("reaches both messages with that number in three clicks, without scrolling", async () => {
      const page = await pages.open(html);
      await clickInView(page, "#failure .steps a.bad");
      await page.waitForSelector("#details .leaf");
      await clickInView(page, "#details .leaf:has-text('number:')");
      const number = /\d+/.exec(await page.innerText(".leaf[aria-pressed=true]"))![0];
      const rows = await eventRows(page);
      expect(rows).toEqual([
        expect.stringMatching(new RegExp(`w\\d → ledger rpc\\.append number: ${number} `)),
        expect.stringMatching(new RegExp(`w\\d → ledger rpc\\.append number: ${number} `)),
      ]);
      const [first, second] = rows.map((row) => Number.parseFloat(row)) as [number, number];
      const [from, to] = (await rangeOf(page)).split(" to ").map(Number.parseFloat) as [number, number];
      expect(from).toBeLessThan(first);
      expect(to).toBeGreaterThan(second);

      await clickInView(page, "#details .same button");
      expect(await page.innerText("#details .bar")).toContain(/w\d → ledger/.exec(rows[0]!)![0]);
      expect(await page.innerText("#source [aria-current=true]")).toContain('books.call("ledger", "append"');
      expect(await page.evaluate("scrollY + document.documentElement.scrollHeight - innerHeight")).toBe(0);
    });

    it("gives each holder of the lock a track, and shows the cut links at the cursor", async () => {
      const page = await pages.open(`${html}#timeline`);
      const folders = await page.locator(".folder").evaluateAll((all) => all.map((one) => one.title as string));
      expect(folders.filter((label) => /Lock billing, Fence, Breaker tax, Detector/.test(label))).toHaveLength(2);
      expect(await page.locator("#map .node.failed").textContent()).toContain("ledger");
      expect(await page.locator("#map .node.lead").count()).toBe(1);
      expect(await page.locator("#map .cut").count()).toBeGreaterThanOrEqual(4);
      await page.fill("#goto", "5");
      await page.press("#goto", "Enter");
      expect(await page.locator("#map .cut, #map .node.failed").count()).toBe(0);
    });

    it("opens the event of a row of Why, and returns to the summary with the browser's Back", async () => {
      const page = await pages.open(html);
      await page.locator(".why a", { hasText: "receives rpc.append" }).first().click();
      await page.waitForSelector("#details h2:has-text('rpc.append')");
      await page.goBack();
      await page.waitForSelector("#failure h1");
    });

    it.each(SCREENS)("keeps lines and other labels off each label of the timeline on a %s", async (_, screen) => {
      await expectClearLabels(html, screen);
    });

    it("fits a phone, with the failure in view", async () => {
      const page = await pages.open(html, PHONE);
      expect(await findCollisions(page, "#picture .small text")).toEqual([]);
      expect(await findAxeViolations(page)).toEqual([]);
      await page.click("#views >> text=Timeline");
      await page.waitForSelector("#details .failure");
      const [from, to] = (await rangeOf(page)).split(" to ").map(Number.parseFloat) as [number, number];
      const failure = Number(await cursorOf(page));
      expect(from).toBeLessThan(failure);
      expect(to).toBeGreaterThan(failure);
      for (const [tab, pane] of [
        ["Cluster", "#map"],
        ["Events", "#event-rows"],
      ] as const) {
        await page.click(`#pane-tabs >> text=${tab}`);
        expect(await page.isVisible(pane)).toBe(true);
      }
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
    });
  });

  it("keeps the labels of the components' chart apart on a phone", async () => {
    const page = await pages.open(await pages.write(readStored(join(RELEASES, "0.4.0/runs/five-components-1"))), PHONE);
    expect(await findCollisions(page, ".glance :is(.name, small, .back span, a)")).toEqual([]);
  });

  it.each(SCREENS)("keeps the labels of five components and a long header whole on a %s", async (_, screen) => {
    const { result, trace } = readStored(join(RELEASES, "0.4.0/runs/five-components-1"));
    const verdicts = result.verdicts.map((verdict, i) =>
      i === 0 ? { ...verdict, warnings: ["A clock jumped."] } : verdict,
    );
    await expectClearLabels(await pages.write({ result: { ...result, verdicts }, trace }), screen);
  });

  it("fits the picture of the whole run on a phone", async () => {
    const scenario = {
      name: "calm",
      nodes: [{ program: "ha-node", count: 3 }],
      workload: [{ kind: "kv" }],
      duration: "5s",
    };
    const page = await pages.open(
      await pages.write(await runScenario(scenario, { seed: "1", keepTrace: true })),
      PHONE,
    );
    expect(await page.isVisible(".whole-narrow svg")).toBe(true);
    expect(await findCollisions(page, "#whole text")).toEqual([]);
  });

  it("opens a reaction of the chart with its way to the fault, and with its nodes unfolded", async () => {
    const html = await pages.write(readStored(join(RELEASES, "0.4.0/runs/five-components-1")));
    const page = await pages.open(html, { viewport: { width: 1280, height: 720 } });
    const { y, height } = (await page.locator("#glance").boundingBox())!;
    expect(y + height).toBeLessThanOrEqual(720);
    await page.click("#glance a:has-text('changes hands')");
    expect(await page.innerText("#causes")).toMatch(/Fault: flap[^]*never arrives[^]*expire/);
    expect(await page.locator(".folder[aria-expanded=true][title^=pos]").count()).toBe(2);
    for (let step = 0; step < 3; step++) await page.keyboard.press("c");
    expect(await page.innerText("#causes [aria-current=true]")).toContain("Fault: flap");
  });

  it("shows the sides of a large cluster, their bridge and the matrix of their links", async () => {
    const bridge = { kind: "partition", shape: "bridge", bridge: "n2", at: "500ms" } as const;
    const faults = [{ ...bridge, groups: [["n1", "n5", "n9"], ["rest"]] }];
    const scenario = { name: "large", nodes: [{ program: "ha-node", count: 13 }], faults, duration: "1s" };
    const page = await pages.open(
      `${await pages.write(await runScenario(scenario, { seed: "1", keepTrace: true }))}#t=0.7s`,
    );
    expect(await page.innerText("#tiles")).toMatch(
      /Side A\s9 nodes[^]*Side B\s3 nodes[^]*Bridge\s1 node\sreaches all\s+n2/,
    );
    // The first node of side A cannot send to the three of side B.
    expect(await page.getAttribute("#matrix path.blocked", "d")).toMatch(/^M9 0H12v1H9zM9 1/);
    expect(await findAxeViolations(page)).toEqual([]);
  });

  const folders = readdirSync(RELEASES).filter((name) => /^[\da-f]{7}$/.test(name));
  it.each(folders)("opens a stored run of the release %s", async (release) => {
    const [name] = readdirSync(join(RELEASES, release, "runs"));
    const page = await pages.open(`${await pages.write(readStored(join(RELEASES, release, "runs", name!)))}#timeline`);
    await page.keyboard.press("f");
    await page.click("#event-rows .item >> nth=3");
    expect(await page.innerText("#details h2")).not.toBe("Details");
  });

  it("opens the links of earlier releases in the timeline", async () => {
    const html = await pages.synthetic({ isFailing: true });
    expect(await (await pages.open(html)).isVisible("#stage")).toBe(false);
    const page = await pages.open(`${html}#t=10.214s&z=10000000-11000000`);
    expect(await cursorOf(page)).toBe("10.214");
    expect(await rangeOf(page)).toBe("10.000 to 11.000 s");
    expect(await page.isVisible("#summary")).toBe(false);
  });

  it("prints the summary on four pages at most, also from the timeline", async () => {
    const page = await pages.open(`${await pages.synthetic({ isFailing: true })}#timeline`);
    const pdf = (await page.pdf({ format: "A4" })).toString("latin1");
    const count = (pdf.match(/\/Type\s*\/Page\b/g) ?? []).length;
    expect(count).toBeGreaterThan(0);
    expect(count).toBeLessThanOrEqual(4);
    await page.emulateMedia({ media: "print" });
    expect(await page.isVisible("#failure")).toBe(true);
    expect(await page.isVisible("#stage")).toBe(false);
  });
});
