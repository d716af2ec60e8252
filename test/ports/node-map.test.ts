import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Caches } from "../../src/ports/caches.ts";
import { NodeMap } from "../../src/ports/node-map.ts";
import type { NodeId } from "../../src/ports/node.ts";

const NAMES = ["n1", "n2", "n10", "__proto__", "c1"] as NodeId[];

it("gives each of several maps the values and the order that a Map has", async () => {
  const step = fc.tuple(fc.nat(2), fc.constantFrom(...NAMES), fc.nat(3));
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const shared = new Caches();
      const pairs = [shared, shared, undefined].map((caches) => ({
        ours: new NodeMap<number>(caches),
        model: new Map<NodeId, number>(),
      }));
      for (const [which, node, value] of steps) {
        pairs[which]!.ours.set(node, value);
        pairs[which]!.model.set(node, value);
      }
      for (const { ours, model } of pairs) {
        expect(ours.nodes).toEqual([...model.keys()]);
        expect(NAMES.map((node) => ours.get(node))).toEqual(NAMES.map((node) => model.get(node)));
      }
    }),
  );
});
