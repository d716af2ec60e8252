// The changes of variables, and the account's sentences about the code, as events of the timeline.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { drawn } from "./browser-frames.ts";
import { cursorOf, eventRows, findAxeViolations, PHONE, usePages } from "./browser-page.ts";
import { hasChromium } from "./chromium.ts";
import { faultline, testFolder } from "./run-cli.ts";

const NODES = 'count: 3, env: { ID: "{id}", PEERS: "{peers}" }';
const ELECTION = `nodes: [{ name: n, run: ./peer.mjs, ${NODES}, observe: { leads: { variable: isLeader } } }]
faults:
  - { kind: delay, by: 1ms, at: 1s, for: 1s }
  - { kind: partition, shape: isolate, when: { leads: true }, for: 8s }
checks: [{ at-most-one: { leads: true } }]
duration: 12s
`;
const STORE = `nodes: [{ name: r, run: ./replica.mjs, ${NODES} }]
workload:
  - kind: http
    target: http://r:8000
    clients: 3
    rate: 3/s
    until: 14s
    steps: [{ request: "PUT /kv/{key}", json: { value: "{n}" } }, { request: "GET /kv/{key}" }]
promises: { within: 10s }
faults: [{ kind: partition, shape: isolate, nodes: [r1], at: 8s, for: 6s }]
`;

describe.skipIf(!hasChromium)("the variables of a run in a browser", () => {
  const pages = usePages();
  const folder = testFolder();
  const election = join(folder.path, "reports/election-1/timeline.html");
  const store = join(folder.path, "reports/store-1/timeline.html");
  beforeAll(() => {
    folder.write("peer.mjs", readFileSync("examples/election/peer.mjs", "utf8"));
    // Without its timer, the replica sends each change once.
    folder.write(
      "replica.mjs",
      readFileSync("bench/causes/systems/store/replica.mjs", "utf8").replace(/^setInterval.*$/m, ""),
    );
    for (const file of [folder.write("election.yaml", ELECTION), folder.write("store.yaml", STORE)])
      expect(faultline(folder.path, ["run", file, "--seed", "1"]).code).toBe(1);
  }, 180_000);

  it("leads from the summary, the filter and the arrow keys to the line that made a second leader", async () => {
    const page = await pages.open(election);
    const summary = await page.locator("#beliefs tr:has-text('isLeader') td").all();
    const marked = await Promise.all(summary.map(async (cell) => (await cell.locator("mark").count()) > 0));
    expect(marked.filter(Boolean)).toHaveLength(2);
    await page.click("#views >> text=Summary");
    expect(await page.locator(".steps a:has-text('receives the answer')").count()).toBe(2);
    await page.locator(".steps a:has-text('sets isLeader to true')").last().click();
    await expect.poll(() => page.innerText("#source h3")).toContain("peer.mjs:38");
    const time = await cursorOf(page);
    expect(await page.locator(".folder[aria-expanded=true]").count()).toBeGreaterThanOrEqual(2);

    await page.fill("#query", "isLeader:true");
    await expect.poll(() => eventRows(page)).toHaveLength(2);
    expect((await eventRows(page))[1]).toMatch(new RegExp(`^${time} s n. isLeader=true was false · peer.mjs:38$`));

    // The printed time is less than a millisecond before the change.
    await page.click("#list-tabs >> text=Variables");
    await page.fill("#goto", time);
    await page.press("#goto", "Enter");
    await drawn(page);
    const cells = await page.locator("#variables tr:has-text('isLeader') td").all();
    expect(await Promise.all(cells.map(async (cell) => (await cell.getAttribute("class")) === "odd"))).toEqual(marked);

    await page.fill("#goto", (Number(time) + 0.001).toFixed(3));
    await page.press("#goto", "Enter");
    await page.keyboard.press("ArrowLeft");
    expect(await cursorOf(page)).toBe(time);
    expect(await page.innerText("#change")).toMatch(/^\d+\.\d{6} s isLeader=true/);
    const fresh = await pages.open(page.url());
    await expect.poll(() => fresh.innerText("#change")).toBe(await page.innerText("#change"));
    expect(await findAxeViolations(page)).toEqual([]);
  });

  it("opens at the damage, and finds a message that never left by its value", async () => {
    const page = await pages.open(store);
    const step = await page.innerText(".steps a:has-text('tries to send') .s");
    await page.click("text=Open the timeline");
    expect(Number(await cursorOf(page))).toBeLessThan(14);
    expect(await page.innerText("#details h2")).not.toContain("audit.exchange");
    await page.fill("#query", /\d{7}/.exec(step)![0]);
    await expect.poll(async () => (await eventRows(page)).join()).toContain(`${step} replica.mjs:18`);
  });

  it("lists only what differs, a missing entry too, and has room for three nodes on a phone", async () => {
    const page = await pages.open(store, PHONE);
    await page.click("text=All variables");
    const rows = page.locator("#variables tbody tr");
    await drawn(page);
    const all = await rows.count();
    await page.check("text=Only what differs");
    await expect.poll(() => rows.count()).toBeLessThan(all);
    expect(await rows.filter({ has: page.locator(".odd") }).count()).toBe(await rows.count());
    expect(await page.locator("#variables .odd .mono").allInnerTexts()).toContain("none");
    const last = (await rows.first().locator("td").last().boundingBox())!;
    expect(last.x + last.width).toBeLessThanOrEqual(PHONE.viewport.width);
  });
});
