import { jest } from "@jest/globals";
import { simulate } from "faultline/jest";

const cluster = { nodes: [{ program: "ha-node", count: 3 }], duration: "3s" };

afterEach(() => jest.useRealTimers());

test("fails at its line", () =>
  simulate(cluster, async (sim) => {
    const old = await sim.until(() => sim.leader());
    sim.crash(old);
    await sim.sleep("1s");
    expect(sim.state(old, "process")).toBe("leader");
  }));

test("times out", () => simulate(cluster, () => new Promise(() => {})), 500);

test("has fake timers", () => {
  jest.useFakeTimers();
  return simulate(cluster, () => {});
});

test("passes after them", () =>
  simulate(
    { nodes: [{ name: "pay", program: "http-stub", config: { routes: { "GET /": { json: 7 } } } }] },
    async (sim) => {
      expect(await (await sim.fetch("http://pay/")).json()).toBe(7);
    },
  ));
