import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { runScenario } from "../../src/examine/examine.ts";
import { TraceWriter } from "../../src/trace/trace-writer.ts";
import type { EffectOrder, Verdict } from "../../src/results/verdict.ts";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { syntheticRun } from "../report/synthetic.ts";
import { drawn } from "./browser-frames.ts";
import { eventRows, usePages } from "./browser-page.ts";
import { hasChromium } from "./chromium.ts";

const axisOf = (page: Page): Promise<string> => page.innerText("#axis [aria-pressed=true]");

describe.skipIf(!hasChromium)("time and order in a browser", () => {
  const pages = usePages();

  it("goes from time to the order of events to the order of stamps, counts what is out of true order, and links to it", async () => {
    const [loaded] = await loadFile("scenarios/poc-5/seed-hlc-skew.yaml");
    const html = await pages.write(await runScenario(loaded!, { seed: "7", keepTrace: true }));
    const page = await pages.open(`${html}#timeline`);
    const seen: string[] = [];
    await page.keyboard.press("f");
    for (let press = 0; press < 3; press++) {
      await page.keyboard.press("x");
      seen.push(`${await axisOf(page)}: ${/\d+ of \d+ stamps/.exec(await page.innerText("#legend"))?.[0] ?? ""}`);
    }
    // One till is five seconds behind, and half of what it stamps before it receives a message from the other is
    // smaller.
    expect(seen).toEqual(["Event order: ", expect.stringMatching(/^HLC: [1-9]\d* of \d+ stamps$/), "Time: "]);
    await page.click("#axis >> text=HLC");
    expect(page.url()).toMatch(/&x=hlc&open=[\w,]+$/);
    const again = await pages.open(page.url());
    expect(await axisOf(again)).toBe("HLC");
    expect(await again.innerText("#legend")).toContain("Every stamp is larger than its causes.");
    // What lies under the pointer is what is drawn there: the state of a till whose lane is elsewhere than true time.
    const { y, height } = (await again.locator(".folder[title^=pos2]").boundingBox())!;
    await again.mouse.move(600, y + height / 2);
    await drawn(again);
    expect(await again.innerText(".says")).toMatch(/pos2/);
  });

  it("leaves out the order of stamps where there are none", async () => {
    const page = await pages.open(`${await pages.synthetic({ seconds: 2 })}#t=1&x=hlc`);
    expect(await axisOf(page)).toBe("Time");
    for (const axis of ["Event order", "Time"]) {
      await page.keyboard.press("x");
      expect(await axisOf(page)).toBe(axis);
    }
  });

  it("says of a call when it can have taken effect, and of the first that fits in no order that it does", async () => {
    const { result, trace } = syntheticRun({ seconds: 2 });
    const done = [...trace].flatMap((record) =>
      record.kind === "complete" && record.outcome === "ok" ? [record.invoke] : [],
    );
    const describeFirstCall = async (order: EffectOrder): Promise<string> => {
      const verdict: Verdict = {
        checker: "linearizable",
        invariant: "I12",
        rule: "",
        title: "",
        verdict: "holds",
        judged: 1,
        orders: [order],
      };
      const html = await pages.write({ result: { ...result, verdicts: [verdict] }, trace });
      return (await pages.open(`${html}#sel=e${done[0]}`)).innerText("#effect");
    };
    expect(await describeFirstCall({ key: "x", calls: done, misfit: -1 })).toMatch(
      new RegExp(`^Number 1 in a valid order of ${done.length} calls on x\\. .* at \\d\\.\\d{3} s`),
    );
    expect(await describeFirstCall({ key: "x", calls: [], misfit: done[0]! })).toBe(
      "This is the first call that fits no valid order. The longest valid order has 0 calls on x.",
    );
  });

  it("says of a message that it was overtaken", async () => {
    const writer = new TraceWriter({ keep: true });
    const message = { type: "own.note" };
    const sent = [0, 20_000].map((time) => {
      writer.time = time;
      return writer.sent("n1", "n2", message);
    }) as [number, number];
    writer.time = 40_000;
    writer.delivered("n2", "n1", sent[1], message);
    writer.time = 900_000;
    writer.delivered("n2", "n1", sent[0], message);
    const result = { ...syntheticRun({ seconds: 1 }).result, faults: [], story: [], verdicts: [] };
    const page = await pages.open(`${await pages.write({ result, trace: writer.trace })}#z=0-1000000`);
    expect(await eventRows(page)).toEqual([
      "0.000 s n1 → n2 own.note 900 ms, reordered",
      "0.020 s n1 → n2 own.note 20 ms",
    ]);
  });
});
