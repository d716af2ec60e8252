import { readFile } from "node:fs/promises";
import { describe, expect, expectTypeOf, it, vi } from "vitest";
import { defineProgram, every, simulate, type Sim } from "../../../src/index.ts";
import type { NodeOf } from "../../../src/integrations/tests/simulate.ts";
import { attempt, CLUSTER, SERVICE } from "./helpers.ts";

const echoOf = async (response: Response): Promise<Record<string, unknown>> =>
  (await response.json()) as Record<string, unknown>;

describe("a script", () => {
  it("cuts off the leader, and sees it fenced and replaced", () =>
    simulate(CLUSTER, async (sim) => {
      const old = await sim.until(() => sim.leader());
      const cut = sim.isolate(old);
      await sim.sleep("2s");
      expect(sim.state(old, "fence")).toBe("fenced");
      expect(sim.nodes.filter((node) => node !== old)).toContain(sim.leader());
      cut.heal();
      await sim.until(() => sim.states(old)["coordinator"] === "healthy");
    }));

  it("stops time while it waits for real I/O", () =>
    simulate(CLUSTER, async (sim) => {
      await sim.sleep("1.5s");
      await readFile("package.json");
      expect(sim.now).toBe(1_500);
    }));

  it("continues each concurrent branch at the end of its own step", () =>
    simulate(CLUSTER, async ({ sleep, until, ...sim }) => {
      const order: string[] = [];
      const branch = async (name: string, times: readonly `${number}s`[]): Promise<void> => {
        for (const time of times) await sleep(time).then(() => order.push(name));
      };
      await Promise.all([branch("slow", ["2.5s"]), branch("quick", ["1s", "1s", "1s"]), until(() => sim.leader())]);
      expect(order).toEqual(["quick", "quick", "slow", "quick"]);
    }));

  it("crashes, restarts and pauses a node more than once", () =>
    simulate(CLUSTER, async (sim) => {
      for (const how of ["crash", "kill"] as const) {
        sim.crash("n1");
        await sim.sleep("1s");
        expect(sim.states("n1")).toEqual({ process: "down" });
        sim.restart("n1");
        await sim.until(() => sim.state("n1", "role"));
        sim.restart("n1", { how, down: "1s" });
        await sim.sleep("900ms");
        expect(sim.state("n1", "process")).toBe("down");
        await sim.sleep("200ms");
        expect(sim.state("n1", "process")).toBe("up");
      }
      sim.pause("n2");
      await sim.until(() => sim.state("n2", "process") === "paused");
    }));

  it("runs an imported program, and sees a state that lasts one millisecond", () => {
    const blinker = defineProgram("blinker", ({ timers, observer, clock }) => {
      every(timers, { name: "blink", periodMs: 1 }, () =>
        observer.state("lamp", clock.monotonic() === 777 ? "on" : "off"),
      );
    });
    return simulate({ nodes: [{ program: blinker }], duration: "1s" }, async (sim) => {
      await sim.until(() => sim.state("n1", "lamp") === "on");
      expect(sim.now).toBeCloseTo(777, 0);
    });
  });

  it("runs once for each seed, also under a plan and from a file", async () => {
    const seeds: string[] = [];
    const note = (sim: Sim): void => void seeds.push(sim.seed);
    await simulate({ ...CLUSTER, plan: { kinds: ["partition"] }, duration: "20s" }, note, { seeds: "3..4" });
    await simulate("test/runner/script/cluster.yaml", note, { seeds: ["nightly"] });
    expect(seeds).toEqual(["3", "4", "nightly"]);
  });

  it("heals its faults at its end, and lets the rules judge the recovery", async () => {
    const { error, run } = await attempt({ ...CLUSTER, workload: [{ kind: "kv", until: "2s" }] }, async (sim) => {
      sim.crash(await sim.until(() => sim.leader()));
      await sim.sleep("3s");
    });
    expect(error).toBeUndefined();
    expect(run.result.faults[0]?.stoppedAt).toBeGreaterThan(3_000_000);
    expect(run.result.verdicts.find(({ checker }) => checker === "no-lost-ack")?.verdict).toBe("holds");
  });

  it("warns of a fault after the default end of the workload", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
    await attempt({ ...CLUSTER, workload: [{ kind: "kv", rate: "1/s" }] }, async (sim) => {
      await sim.sleep("21s");
      sim.isolate("n1");
    });
    expect(warn.mock.calls.join()).toContain("partition-1 began after the default end of the workloads, 20s");
    warn.mockRestore();
  });

  it("has the names of its nodes as types", () => {
    expectTypeOf<NodeOf<typeof CLUSTER>>().toEqualTypeOf<"n1" | "n2" | "n3">();
    type Two = { nodes: [{ name: "w"; count: 2 }, { name: "ledger" }, { prefix: "db" }] };
    expectTypeOf<NodeOf<Two>>().toEqualTypeOf<"w1" | "w2" | "ledger" | "db1">();
    expectTypeOf<"2 seconds">().not.toExtend<Parameters<Sim["sleep"]>[0]>();
  });
});

describe("sim.fetch", () => {
  it("waits for a server that is starting, and returns a standard Response", () =>
    simulate(SERVICE, async (sim) => {
      const response = await sim.fetch("http://api1/orders", { method: "post", body: "zwölf €" });
      expect(response).toBeInstanceOf(Response);
      expect(response).toMatchObject({ ok: true, status: 200, statusText: "OK", url: "http://api1/orders" });
      expect(response.headers.getSetCookie()).toEqual(["a=1", "b=2"]);
      expect(await echoOf(response)).toMatchObject({
        method: "POST",
        body: "zwölf €",
        type: "text/plain;charset=UTF-8",
      });
      expect(Reflect.get([], "ownToNodes")).toBeUndefined();

      const bytes = Uint8Array.from({ length: 256 }, (_, i) => i);
      const copy = await sim.fetch("http://api1/bytes", { method: "PUT", body: bytes });
      expect(new Uint8Array(await copy.arrayBuffer())).toEqual(bytes);
      expect((await sim.fetch("http://api1/empty")).body).toBeNull();
      expect(await sim.fetch("http://api1/moved")).toMatchObject({ status: 200, redirected: true });
      expect((await sim.fetch("http://api1/moved", { redirect: "manual" })).status).toBe(302);
      await expect(sim.fetch("http://api1/moved", { redirect: "error" })).rejects.toThrow("unexpected redirect");
    }));

  it("sends concurrent requests together, to the nodes of a group in turn", () =>
    simulate(SERVICE, async (sim) => {
      await sim.sleep("1s");
      const ask = async (): Promise<unknown> => (await echoOf(await sim.fetch("http://api/?wait=1000")))["host"];
      const hosts = await Promise.all(Array.from({ length: 20 }, ask));
      expect(hosts.filter((host) => host === "api1")).toHaveLength(10);
      expect(sim.now).toBeLessThan(2_100);
    }));

  it("fails as the global fetch does for a node that is down or cut off, and says why", () =>
    simulate(SERVICE, async (sim) => {
      await sim.sleep("1s");
      sim.fault({ kind: "kill", node: "api1" });
      sim.partition("script", "api2");
      const refused = {
        name: "TypeError",
        message: expect.stringContaining("api1 is down") as string,
        cause: { code: "ECONNREFUSED" },
      };
      await expect(sim.fetch("http://api1/")).rejects.toMatchObject(refused);
      await expect(sim.fetch("http://api2/", { timeout: "300ms" })).rejects.toMatchObject({ name: "TimeoutError" });
      sim.heal();
      await sim.until(async () => (await sim.fetch("http://api1/")).ok);
    }));

  it("ends with the reason of a signal that the script aborts", () =>
    simulate(SERVICE, async (sim) => {
      const controller = new AbortController();
      const request = sim.fetch("http://api1/?wait=3000", { signal: controller.signal });
      await sim.sleep("1s");
      controller.abort(new Error("Given up."));
      await expect(request).rejects.toThrow("Given up.");
      await expect(sim.fetch("http://api1/", { signal: controller.signal })).rejects.toThrow("Given up.");
      expect(sim.now).toBeLessThan(1_100);
    }));

  it("sees the clock of a node that is skewed", () =>
    simulate(SERVICE, async (sim) => {
      sim.skew("api1", "-1h");
      const [behind, right] = await Promise.all(
        ["api1", "api2"].map((node) => sim.fetch(`http://${node}/`).then(echoOf)),
      );
      expect((Number(right?.["now"]) - Number(behind?.["now"])) / 1_000).toBeCloseTo(3_600, 0);
    }));
});
