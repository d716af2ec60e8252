import * as fc from "fast-check";
import { expect, it } from "vitest";
import { OpenCalls } from "../../src/trace/open-calls.ts";

it("holds open calls as a map does, also where their places collide", async () => {
  const step = fc.record({ gap: fc.integer({ min: 1, max: 16 }), back: fc.nat(40) });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 60 }), (steps) => {
      const calls = new OpenCalls<number>();
      const model = new Map<number, number>();
      let id = 0;
      for (const { gap, back } of steps) {
        id += gap;
        calls.add(id, -id);
        model.set(id, -id);
        expect(calls.take(id - back)).toBe(model.get(id - back));
        model.delete(id - back);
      }
      expect(calls.all()).toEqual([...model.values()]);
    }),
  );
});
