// `hlc-causal` and a node that never passes the stamps in its messages to its clock.
import { describe, expect, it } from "vitest";
import { defineProgram, defineScenario, every, rpc, runScenario } from "../../src/index.ts";
import { encodeStamp, HlcClock } from "../../src/components/index.ts";

interface Api {
  put(stamp: string): Promise<null>;
  take(): Promise<string>;
  list(): Promise<string[]>;
}

interface Habits {
  /** How the stamps of `maker` reach `reader`. */
  readonly route: "pushed" | "through a store" | "listed by their maker";
  readonly isForwarding: boolean;
  /** The reader makes a stamp for each message, and not only on a timer. */
  readonly isReacting: boolean;
}

const store = defineProgram("store", (env) => {
  const rows: string[] = [];
  rpc<Api>(env).serve({
    put: async (stamp) => (rows.push(stamp), null),
    take: async () => rows.shift() ?? "",
  });
});

async function judge({ route, isForwarding, isReacting }: Habits) {
  const maker = defineProgram("maker", (env) => {
    const clock = new HlcClock({ ...env, nodeId: "maker" });
    const rows: string[] = [];
    const api = rpc<Api>(env);
    api.serve({ list: async () => rows.slice(-3) });
    every(env.timers, { name: "stamp", periodMs: 100 }, () => {
      rows.push(encodeStamp(clock.now()));
      if (route !== "listed by their maker")
        void api.call(route === "pushed" ? "reader" : "db", "put", rows.at(-1) ?? "");
    });
  });
  const reader = defineProgram("reader", (env) => {
    const clock = new HlcClock({ ...env, nodeId: "reader" });
    const api = rpc<Api>(env);
    const use = (data: unknown): null => {
      if (isReacting) clock.now();
      if (isForwarding) void api.call("sink", "put", JSON.stringify(data));
      return null;
    };
    api.serve({ put: async (stamp) => use(stamp) });
    every(env.timers, { name: "own", periodMs: 170 }, () => void clock.now());
    every(env.timers, { name: "poll", periodMs: 130 }, () => {
      if (route === "through a store") void api.call("db", "take").then(use);
      else if (route !== "pushed") void api.call("maker", "list").then(use);
    });
  });
  const scenario = defineScenario({
    name: "stamps",
    nodes: [
      { program: store, name: "db" },
      { program: store, name: "sink" },
      { program: reader, name: "reader" },
      { program: maker, name: "maker" },
    ],
    faults: [{ kind: "skew", node: "maker", offset: "2s", at: "100ms" }],
    duration: "2s",
  });
  const { result } = await runScenario(scenario, { seed: 1 });
  expect(result.verdicts.filter(({ checker, violation }) => violation && checker !== "hlc-causal")).toEqual([]);
  const verdict = result.verdicts.find(({ checker }) => checker === "hlc-causal");
  return verdict?.violation === undefined ? (verdict?.warnings === undefined ? "passes" : "warns") : "fails";
}

describe("a reader that ignores the stamps of a clock that is ahead", () => {
  it.each<[string, Habits]>([
    ["fails", { route: "pushed", isForwarding: false, isReacting: false }],
    ["fails", { route: "pushed", isForwarding: true, isReacting: true }],
    ["warns", { route: "pushed", isForwarding: true, isReacting: false }],
    ["fails", { route: "through a store", isForwarding: false, isReacting: true }],
    ["warns", { route: "through a store", isForwarding: false, isReacting: false }],
    ["warns", { route: "through a store", isForwarding: true, isReacting: true }],
    ["passes", { route: "through a store", isForwarding: true, isReacting: false }],
    ["warns", { route: "listed by their maker", isForwarding: false, isReacting: false }],
    ["passes", { route: "listed by their maker", isForwarding: true, isReacting: false }],
  ])("%s with %j", async (expected, habits) => {
    expect(await judge(habits)).toBe(expected);
  });
});
