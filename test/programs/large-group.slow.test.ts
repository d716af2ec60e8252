import { describe, expect, it } from "vitest";
import { runScenario } from "../../src/index.ts";

/** Pings from 600 to 900 ms, six heartbeats: the distinct counts for a pair of nodes, by the role of the sender. */
async function pingsOf(count: number, config = {}) {
  const pings = new Map<string, number>();
  const counts = { leader: new Set<number>(), follower: new Set<number>() };
  const { result } = await runScenario(
    { name: "large", nodes: [{ program: "ha-node", count, config }], checks: "all", duration: "899ms" },
    {
      seed: "1",
      keepTrace: false,
      listeners: [
        {
          triggers: ["sent:detector.ping"],
          on(record) {
            if (record.kind !== "sent" || record.time < 599_000) return;
            const pair = `${record.message["leads"] === true ? "leader" : "follower"} ${record.node} ${record.to}`;
            pings.set(pair, (pings.get(pair) ?? 0) + 1);
          },
        },
      ],
    },
  );
  expect(result.exitCode).toBe(0);
  expect(pings.size).toBe(count * (count - 1));
  for (const [pair, times] of pings) counts[pair.startsWith("leader") ? "leader" : "follower"].add(times);
  return { leader: [...counts.leader], follower: [...counts.follower] };
}

describe("the pings of a large group", () => {
  it("go to 100 peers that answer in every third heartbeat", async () => {
    expect(await pingsOf(101)).toEqual({ leader: [2], follower: [2] });
  });

  it("go to more peers in turns, except the leader's", async () => {
    expect(await pingsOf(102)).toEqual({ leader: [6], follower: [3] });
  });

  it.each([{ detector: "phi" }, { electionTimeout: "199ms" }])("take no turns with %j", async (config) => {
    expect(await pingsOf(102, config)).toEqual({ leader: [6], follower: [6] });
  });
});
