import { describe, expect, it } from "vitest";
import { project, SERVER } from "./project.ts";

const { load, run } = project({
  "server.mjs": SERVER,
  "client.mjs": `
    import assert from "node:assert";
    for (let i = 0; i < 30; i++) {
      const name = await (await fetch("http://api")).text();
      console.log("got", name);
      assert.equal(name, process.env.WANTED ?? "api");
      await new Promise((resolve) => setTimeout(resolve, 100));
    }`,
  "endless.mjs": `console.log("waiting"); setInterval(() => {}, 10_000);`,
  "check.mjs": `console.log("at", Math.floor((Date.now() / 1000) % 600), await (await fetch("http://api")).text());`,
  "late.mjs": `const s = (Date.now() / 1000) % 600; console.log("second", Math.floor(s)); process.exitCode = s >= 25 ? 0 : 1;`,
});

const API = "nodes: [{ name: api, run: ./server.mjs, env: { DELAY: 50 } }]";
const script = (more = ""): string => `${API}\nworkload: [{ run: ./client.mjs, after: api${more} }]`;

describe("a script as a workload", () => {
  it("is a verdict, and ends a run without duration", async () => {
    const { result } = await run(script(", count: 2"));
    expect(result.exitCode).toBe(0);
    expect(result.verdicts).toContainEqual(
      expect.objectContaining({ checker: "clients-succeed", verdict: "holds", judged: 2 }),
    );
    expect(result.endTime / 1e6).toBeCloseTo(34, -0.5);
  });

  it("violates by a failed assertion, also during a fault, with its last lines", async () => {
    const { result, findings } = await run(
      `${script(", env: { WANTED: db }")}\nfaults: [{ kind: delay, by: 1ms, at: 0s }]`,
    );
    expect(result.exitCode).toBe(1);
    expect(findings).toMatch(/^The script of c1 died of .*AssertionError.*Its last line: "got api"$/);
  });

  it("gives up by another error during a fault, which decides nothing", async () => {
    const { result, findings } = await run(`${script()}\nfaults: [{ kind: kill, node: api, at: 1s, for: 1s }]`);
    expect([result.exitCode, findings]).toEqual([3, expect.stringMatching(/^a script gave up: c1 .*fetch failed/)]);
  });

  it("violates by another error without a fault", async () => {
    expect((await run(`${API}\nworkload: [{ run: ./client.mjs }]`)).result.exitCode).toBe(1);
  });

  it("that never ends decides nothing, unless until stops it", async () => {
    const endless = await run(`${API}\nworkload: [{ run: ./endless.mjs }]`);
    expect([endless.result.exitCode, endless.findings]).toEqual([
      3,
      expect.stringMatching(/c1 had not ended at the limit .*"waiting"/),
    ]);
    expect(
      (await run(`${API}\nworkload: [{ run: ./endless.mjs, until: 5s }]\nfinally: [{ run: ./check.mjs }]`)).result
        .exitCode,
    ).toBe(0);
  });
});

describe("finally", () => {
  it("runs its entries in order, after the workloads, the faults and its wait", async () => {
    const { result, lines, story } = await run(`
      ${API}
      workload: [{ run: ./client.mjs, after: api }]
      faults: [{ kind: pause, node: api, at: 8s, for: 2s }]
      finally: [{ run: ./check.mjs, wait: 5s }, { run: ./check.mjs }]`);
    expect(result.exitCode).toBe(0);
    expect(lines.slice(-2)).toEqual(["finally1: at 15 api", "finally2: at 40 api"]);
    expect(story).toContain("The final check check.mjs passes.");
  });

  it("ends the faults that have no end, and starts their nodes", async () => {
    const { result, lines } = await run(
      `${API}\nfaults: [{ kind: crash, node: api, at: 1s }]\nfinally: [{ run: ./check.mjs, wait: 1s }]`,
    );
    expect([result.faults[0]?.stoppedAt, lines]).toEqual([20e6, ["finally1: at 21 api"]]);
  });

  it.each([
    ["", 1, /^The final check late\.mjs failed: it exited with code 1\. Its last line: "second 20"$/],
    [", within: 3s", 1, /"second 23"$/],
    [", within: 10s", 0, /^$/],
  ])("judges an exit code%s", async (within, code, message) => {
    const { result, findings } = await run(`${API}\nfinally: [{ run: ./late.mjs, wait: 0s${within} }]`);
    expect([result.exitCode, findings]).toEqual([code, expect.stringMatching(message)]);
  });

  it("that never ran decides nothing", async () => {
    const { result, findings } = await run(
      `${API}\nworkload: [{ run: ./endless.mjs }]\nfinally: [{ run: ./check.mjs }]\nduration: 40s`,
    );
    expect([result.exitCode, findings]).toEqual([
      3,
      expect.stringContaining("before an entry of finally had a result"),
    ]);
  });

  it("begins after the storm of a plan, which chooses its own length", async () => {
    const { result, starts } = await run(
      `${API}\nplan: { kinds: [delay], count: 5, targets: [api] }\nfinally: [{ run: ./check.mjs }]`,
    );
    const checkAt = 1_000 * Math.max(...Object.values(starts).flat());
    expect(result.faults.map(({ stoppedAt }) => stoppedAt > 0 && stoppedAt < checkAt)).toEqual(Array(5).fill(true));
  });

  it.each([
    ["finally: [{ run: ./check.mjs }]\nduration: 45s", /finally, which begins at 50s at the earliest/],
    ["finally: [{ wait: 1s }]", /exactly one of run/],
    ["finally: [{ run: ./chek.mjs }]", /chek\.mjs not found/],
    ["finally: [{ run: ./check.mjs, withn: 1s }]", /Did you mean "within"/],
    ["workload: [{ run: ./client.mjs, kind: kv }]", /either kind or run/],
    ["checks: []", /missing the required key "duration"/],
  ])("is refused with %j", async (rest, message) => {
    await expect(load(`${API}\n${rest}`)).rejects.toThrow(message);
  });
});
