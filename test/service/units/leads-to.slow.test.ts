import { describe, expect, it } from "vitest";
import { simulate } from "../../../src/index.ts";
import { listProblems } from "../calls/stack.ts";
import { CHARGED, createShop, ERRORS, runShop } from "./shop.ts";

const check = (own: object = {}) => ({ checks: [{ "leads-to": { ...CHARGED, ...own } }] });
const down = (node: string) => ({ faults: [{ kind: "kill", node, at: "4s", for: "2s" }] });

describe("leads-to", () => {
  it.each([
    ["forgets", {}, /^violated: 4 of 20 accepted orders did not reach pay POST \/charges within 65m/],
    ["forgets", { by: "json.order" }, /^violated/],
    ["retries", {}, /^holds/],
    ["reconciles", {}, /^holds/],
    ["reconciles", { within: "10m" }, /^violated/],
    ["batches", { by: "json.items[*].order" }, /^holds/],
    ["dead-letter", {}, /^violated/],
    ["dead-letter", { or: "store RPUSH failed" }, /^holds/],
    ["dead-letter", { or: [{ call: "store RPUSH failed", by: "args.1" }] }, /^holds/],
    ["logs", { or: { line: "^gave up" } }, /^holds/],
    ["logs", { or: { line: "^gave up (.+)" } }, /^holds/],
    ["numbers", { by: "json.order" }, /^violated: 4 of 20/],
    ["numbers", {}, /^inconclusive: .*could match by chance.*needs "by"/],
    ["forgets", { from: "shop POST /order" }, /^inconclusive: no call to shop matched.*POST \/orders/],
    ["forgets", { call: "pay POST /charge" }, /^inconclusive: no call to pay matched.*POST \/charges/],
    ["forgets", { id: "json.id" }, /^inconclusive: .*has no json.id/],
    ["forgets", { by: "json.id" }, /^inconclusive: .*has no json.id/],
    ["numbers", { id: "answer.status", by: "json.order" }, /^inconclusive: .*never took effect with/],
  ])("judges a shop that %s, with %j", async (mode, own, verdict) => {
    expect((await runShop(mode, check(own))).verdict).toMatch(verdict);
  });

  it.each([
    ["stores", "store", { call: "store RPUSH paid", by: "args.1.json.order" }],
    ["mails", "mail", { call: "mail MAIL", by: "subject" }],
  ])("follows a shop that %s", async (mode, node, own) => {
    expect((await runShop(mode, { ...check(own), faults: [] })).verdict).toMatch(/^holds/);
    expect((await runShop(mode, { ...check(own), ...down(node) })).verdict).toMatch(/^violated: 4 of 20/);
  });

  it("follows one lost unit from its acknowledgement to its last call", async () => {
    const { steps, counts } = await runShop("forgets", check());
    expect(steps).toMatch(/shop acknowledges POST \/orders from c1, with answer.json.id "[\da-f-]{36}"/);
    expect(steps).toMatch(/shop sends POST \/charges to pay, the last call with that id. pay answers 5\d\d/);
    expect(counts.lost).toBe(4);
  });

  it("masks an id that is a secret", async () => {
    const steps = [{ request: "POST /orders", json: { token: "{uuid}" } }];
    const workload = [{ ...createShop("").workload![0], steps }];
    const { result, verdict } = await runShop("echoes", { ...check({ id: "json.token" }), workload });
    expect(verdict).toMatch(/^violated: .*json.token •••/);
    expect(JSON.stringify(result.verdicts)).not.toMatch(/[\da-f]{8}-[\da-f]{4}-/);
  });

  it("tells a replay from an effect, and needs no fault", async () => {
    const { verdict, steps } = await runShop("one-key", { ...check(), faults: [] });
    expect(verdict).toMatch(/^violated: 11 of 20/);
    expect(steps).toMatch(/takes it for a repetition/);
  });

  it("fails if a fault loses every unit", async () => {
    const { verdict } = await runShop("forgets", { ...check(), faults: [{ ...ERRORS, at: "0s", for: "20s" }] });
    expect(verdict).toMatch(/^violated: 20 of 20/);
  });

  it("does not count the time of a fault, but fails an effect that is too late", async () => {
    expect((await runShop("retries", check({ within: "1s" }))).verdict).toMatch(/^holds/);
    expect((await runShop("batches", check({ within: "1s" }))).verdict).toMatch(/^violated/);
  });

  it("is inconclusive behind a fault that never ends", async () => {
    const more = { ...check({ within: "1s" }), faults: [{ kind: "stub-errors", at: "9s" }], duration: "12s" };
    expect((await runShop("forgets", more)).verdict).toMatch(/^inconclusive: .*a fault never ended/);
  });

  it("works in a script", async () => {
    const play = (mode: string) => {
      const { workload: _, faults: __, ...scenario } = createShop(mode, check());
      return simulate(
        scenario as never,
        async (sim) => {
          await sim.fetch("http://shop/orders", { method: "POST" });
          await sim.sleep("1s");
          const fault = sim.fault({ kind: "stub-errors" });
          await sim.fetch("http://shop/orders", { method: "POST" });
          await sim.sleep("100ms");
          fault.heal();
        },
        { reports: false },
      );
    };
    await play("retries");
    await expect(play("forgets")).rejects.toThrow(/1 of 2 accepted orders did not reach pay POST \/charges/);
  });

  it.each([
    ["leads-to", /from, id and call/],
    ["{ leads-to: { from: pay POST /a, call: pay POST /b } }", /leads-to.*"id"/],
    ["{ leads-to: { from: pay POST /a, id: path } }", /either call or line/],
    ["{ leads-to: { from: pay POST /a, id: path, line: x, by: path } }", /no such key beside line/],
    ["{ leads-to: { from: pya POST /a, id: path, call: pay POST /b } }", /leads-to.from: .*node "pya"/],
    ["{ leads-to: { from: pay POST /a, id: path, call: pay POST /b, or: db SET x } }", /leads-to.or: .*node "db"/],
  ])("refuses %s", async (entry, message) => {
    const yaml = `nodes: [{ run: pay.cjs, prefix: pay }]\nduration: 1s\nchecks: [${entry}]`;
    expect(await listProblems(yaml)).toMatch(message);
  });
});
