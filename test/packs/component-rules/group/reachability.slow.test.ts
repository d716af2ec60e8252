import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Cluster } from "../../../../src/packs/component-rules/group/cluster.ts";
import { Reachability } from "../../../../src/packs/component-rules/group/views/reachability.ts";
import type { Plain } from "../../../../src/data/plain.ts";

const SIZE = 5;

function clusterOf(settings: Plain): Cluster {
  const nodes = Array.from({ length: SIZE }, (_, i) => ({
    id: `n${String(i + 1)}`,
    program: "ha-node",
    role: "node" as const,
    config: settings,
  }));
  return new Cluster({ nodes, faults: [], endTime: 0, bounds: {} });
}

/** The definition of the same: looks through everything at every question. */
class Plainly {
  readonly running = Array<boolean>(SIZE).fill(false);
  readonly cut = new Set<string>();
  readonly last = new Map<string, number>();
  readonly since = new Map<string, number>();
  readonly #cluster: Cluster;
  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }
  isLinked(a: number, b: number): boolean {
    return !this.cut.has(`${a}>${b}`) && !this.cut.has(`${b}>${a}`);
  }
  reaches(a: number, b: number): boolean {
    return this.isLinked(a, b) && this.running[b] === true;
  }
  change(time: number, apply: () => void): void {
    const pairs = Array.from({ length: SIZE * SIZE }, (_, i) => [Math.floor(i / SIZE), i % SIZE] as const);
    const before = pairs.map(([a, b]) => this.reaches(a, b));
    apply();
    pairs.forEach(([a, b], i) => {
      if (before[i] === this.reaches(a, b)) return;
      if (before[i]) this.last.set(`${a}>${b}`, time);
      this.since.set(`${a}>${b}`, before[i] ? Infinity : time);
    });
  }
  lastQuorum(member: number, now: number): number {
    const needed = this.#cluster.peersNeeded(member);
    if (needed === 0) return Infinity;
    const times = Array.from({ length: SIZE }, (_, peer) => peer)
      .filter((peer) => peer !== member && this.#cluster.of(peer).isVoter)
      .map((peer) => (this.reaches(member, peer) ? now : (this.last.get(`${member}>${peer}`) ?? 0)));
    return times.sort((a, b) => b - a)[needed - 1] ?? -1;
  }
}

const change = fc.record({
  after: fc.integer({ min: 0, max: 3 }),
  from: fc.integer({ min: 0, max: SIZE - 1 }),
  to: fc.integer({ min: 0, max: SIZE - 1 }),
  isOn: fc.boolean(),
  // How long before the last change a question may lie.
  back: fc.integer({ min: 0, max: 4 }),
});

describe("Reachability", () => {
  it.each([{}, { learners: ["n4", "n5"] }, { learners: ["n1", "n2", "n3", "n4", "n5"] }])(
    "answers as its definition after any changes, with the settings %j",
    async (settings) => {
      await fc.assert(
        fc.property(fc.array(change, { maxLength: 60 }), (changes) => {
          const cluster = clusterOf(settings);
          const reach = new Reachability(cluster);
          const plainly = new Plainly(cluster);
          let now = 0;
          for (const { after, from, to, isOn, back } of changes) {
            now += after;
            if (from === to) {
              reach.setRunning(from, isOn, now);
              plainly.change(now, () => (plainly.running[from] = isOn));
            } else {
              reach.setCut(from, to, !isOn, now);
              plainly.change(now, () => plainly.cut[isOn ? "delete" : "add"](`${from}>${to}`));
            }
            const asked = Math.max(0, now - back);
            for (let a = 0; a < SIZE; a++) {
              expect(reach.lastQuorum(a, asked)).toBe(plainly.lastQuorum(a, asked));
              let voters = 0;
              for (let b = 0; b < SIZE; b++) {
                const since = plainly.since.get(`${a}>${b}`) ?? Infinity;
                expect(reach.reaches(a, b)).toBe(plainly.reaches(a, b));
                expect(reach.since(a, b)).toBe(since);
                if (a !== b && cluster.of(b).isVoter && since <= asked) voters++;
              }
              expect(reach.votersSince(a, asked)).toBe(voters);
            }
            for (const members of [
              [0, 1, 2, 3, 4],
              [1, 2, 4],
            ])
              expect(reach.areLinked(members)).toBe(
                members.every((a) => members.every((b) => a === b || plainly.isLinked(a, b))),
              );
          }
        }),
      );
    },
  );
});
