import { describe, expect, it } from "vitest";
import { Scene } from "../../lab/checkers/scene.ts";

/** Processor time, in µs, that all rules need for one pair of members of a cluster in which `happens`; the least of three. */
function perPair(nodes: number, happens: (scene: Scene) => void): number {
  const times = 4 * Math.round((100 / nodes) ** 2);
  const measured = [0, 1, 2].map(() => {
    const before = process.cpuUsage();
    for (let i = 0; i < times; i++) happens(new Scene("all", { nodes }));
    return process.cpuUsage(before).user;
  });
  return Math.min(...measured) / times / nodes ** 2;
}

describe("rules of a large cluster", () => {
  // A state of all pairs that is worked out again at each start makes it 16 or 4 times as much.
  it("costs no more a pair to start 100 members than 25", () => {
    const started = () => undefined;
    perPair(25, started);
    expect(perPair(100, started) / perPair(25, started)).toBeLessThan(2);
  });

  it("costs no more a name to compare views of 1,000 peers than of 100", () => {
    const perName = (peers: number): number => {
      const names = Array.from({ length: peers }, (_, i) => `n${String(i + 2)}`);
      const views = [names.join(" "), names.toReversed().join(" ")];
      const measured = [0, 1, 2].map(() => {
        const { trace } = new Scene("no-false-alarm");
        const before = process.cpuUsage();
        for (let i = 0; i < 200_000 / peers; i++) trace.state(0, "n1", "view", views[i % 2]!);
        return process.cpuUsage(before).user;
      });
      return Math.min(...measured);
    };
    // A search of the list for each name makes it about 8 times as much.
    expect(perName(1_000) / perName(100)).toBeLessThan(3);
  });
});
