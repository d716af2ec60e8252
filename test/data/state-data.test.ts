import * as fc from "fast-check";
import { expect, it } from "vitest";
import { DATA_ENTRIES_MAX, DataEncoder, decodeData, encodeData } from "../../src/data/state-data.ts";

const { data } = fc.letrec<{ data: unknown; container: object }>((tie) => ({
  data: fc.oneof({ maxDepth: 3 }, fc.integer(), fc.string(), fc.boolean(), tie("container")),
  container: fc.oneof(
    fc.array(tie("data"), { maxLength: 3 }),
    fc.dictionary(fc.string(), tie("data"), { maxKeys: 3, noNullPrototype: true }),
    fc.array(fc.tuple(fc.nat(20), tie("data")), { maxLength: 3 }).map((entries) => new Map(entries)),
    fc.array(fc.tuple(fc.string(), tie("data")), { maxLength: 3 }).map((entries) => new Map(entries)),
    fc.array(fc.string(), { maxLength: 3 }).map((items) => new Set(items)),
  ),
}));

it("restores objects, lists, Maps and Sets", async () => {
  await fc.assert(
    fc.property(data, (value) => {
      expect(decodeData(encodeData([value])!)).toEqual([value]);
    }),
  );
});

it("gives equal data one text, whatever the order of its insertions", () => {
  expect(encodeData({ b: new Set([2, 1]), a: 1 })).toEqual({ text: '{"a":1,"b":[1,2]}', shape: "os" });
});

it("refuses too many entries, and ends a cycle", () => {
  const ring: unknown[] = [];
  ring.push(ring);
  expect(encodeData(ring)!.text).toBe('["{…}"]');
  const large = (last: number) => encodeData([...Array.from({ length: DATA_ENTRIES_MAX }), last])!.text;
  expect(large(1)).toMatch(/^"10001 entries, hash \w{16}"$/);
  expect(large(1)).not.toBe(large(2));
  expect(encodeData(new Uint32Array([1, 2]))!.text).toBe("[1,2]");
});

it("gives the text of a fresh encoding after any changes, and the same object after none", async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(3), fc.option(data)), { maxLength: 12 }), (changes) => {
      const state = { map: new Map(), list: [] as unknown[], inner: {} as Record<number, unknown> };
      const encoder = new DataEncoder();
      for (const [key, value] of changes) {
        if (value === null) state.map.delete(key);
        else state.map.set(key, value);
        state.list.length = key;
        state.inner[key] = value;
        const encoded = encoder.encode(state);
        expect(encoded).toEqual(encodeData(state));
        expect(encoder.encode(state)).toBe(encoded);
      }
    }),
  );
});
