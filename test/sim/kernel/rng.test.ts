import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Rng } from "../../../src/sim/kernel/rng.ts";

function draws(rng: Rng, name: string, count: number): number[] {
  const stream = rng.stream(name);
  return Array.from({ length: count }, () => stream.uint32());
}

const name = fc.string({ minLength: 1, maxLength: 20 });

describe("Rng", () => {
  it("gives these first numbers for ever", () => {
    // A change here changes every run of every seed: never without a reason in the changelog.
    expect(draws(new Rng("7"), "network/n1>n2", 4)).toMatchInlineSnapshot(`
      [
        496190259,
        3848010414,
        1709933472,
        2543260866,
      ]
    `);
    expect(draws(new Rng("7"), "network/n2>n1", 4)).toMatchInlineSnapshot(`
      [
        115797537,
        2337431506,
        3002989841,
        3603437701,
      ]
    `);
    expect(draws(new Rng("8841"), "faults", 4)).toMatchInlineSnapshot(`
      [
        3967177925,
        398957190,
        1051624249,
        3895673560,
      ]
    `);
  });

  it("gives a stream the same numbers whatever other streams draw", async () => {
    await fc.assert(
      fc.property(name, name, fc.array(fc.integer({ min: 0, max: 5 }), { maxLength: 20 }), (a, b, pattern) => {
        fc.pre(a !== b);
        const alone = draws(new Rng("s"), a, 20);
        const rng = new Rng("s");
        const mixed: number[] = [];
        for (const others of [...pattern, ...new Array<number>(20 - pattern.length).fill(0)]) {
          draws(rng, b, others);
          mixed.push(...draws(rng, a, 1));
        }
        expect(mixed).toEqual(alone);
      }),
    );
  });

  it("gives different streams and different seeds different numbers", () => {
    const names = ["a", "b", "ab", "ba", "a/1", "a/11", "network/n1>n2", "network/n2>n1", ""];
    const seen = new Set<string>();
    for (const seed of ["1", "11", "111", "01", "2", "12", "1212", "a"]) {
      for (const each of names) seen.add(draws(new Rng(seed), each, 2).join());
    }
    expect(seen.size).toBe(8 * names.length);
  });

  it("continues a stream that is asked for again", () => {
    const rng = new Rng("s");
    const first = draws(rng, "x", 3);
    expect([...first, ...draws(rng, "x", 3)]).toEqual(draws(new Rng("s"), "x", 6));
  });

  it.each(["", "-a", "a b", "ä", "x".repeat(65)])("refuses the seed %j", (seed) => {
    expect(() => new Rng(seed)).toThrow(RangeError);
  });

  it("draws integers of the whole range and nothing outside", () => {
    const stream = new Rng("s").stream("x");
    const seen = new Set<number>();
    for (let i = 0; i < 2_000; i++) seen.add(stream.integer(-3, 4));
    expect([...seen].sort((a, b) => a - b)).toEqual([-3, -2, -1, 0, 1, 2, 3, 4]);
    expect(stream.integer(5, 5)).toBe(5);
    const big = stream.integer(0, 4294967295);
    expect(Number.isInteger(big) && big >= 0 && big <= 4294967295).toBe(true);
  });

  it("takes 0 ppm for never, a million for always, and draws once either way", () => {
    const rng = new Rng("s");
    const stream = rng.stream("x");
    for (let i = 0; i < 500; i++) {
      expect(stream.chance(0)).toBe(false);
      expect(stream.chance(1_000_000)).toBe(true);
    }
    expect(stream.uint32()).toBe(draws(new Rng("s"), "x", 1_001)[1_000]);
  });

  it("meets a chance of one in a hundred about that often", () => {
    const stream = new Rng("s").stream("chance");
    let hits = 0;
    for (let i = 0; i < 100_000; i++) if (stream.chance(10_000)) hits++;
    expect(hits).toBeGreaterThan(900);
    expect(hits).toBeLessThan(1_100);
  });
});
