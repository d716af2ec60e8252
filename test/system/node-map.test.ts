import fc from "fast-check";
import { expect, it } from "vitest";
import { NAMES_MAX, NodeMap } from "../../src/system/ports/node-map.ts";
import type { NodeId } from "../../src/system/ports/node.ts";

const NAMES = ["n1", "n2", "n10", "__proto__", "c1"] as NodeId[];

it("gives each of several maps the values and the order that a Map has", () => {
  const step = fc.tuple(fc.nat(2), fc.constantFrom(...NAMES), fc.nat(3));
  fc.assert(
    fc.property(fc.array(step), (steps) => {
      const pairs = [0, 1, 2].map(() => ({ ours: new NodeMap<number>(), model: new Map<NodeId, number>() }));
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

it("keeps the values of older maps when newer ones number the nodes anew", () => {
  const many = Array.from({ length: NAMES_MAX + 1 }, (_, i) => `m${String(i)}` as NodeId);
  const older = new NodeMap<string>();
  for (const node of many) older.set(node, node);
  const newer = new NodeMap<string>();
  newer.set(many[7]!, "newer");
  expect(many.map((node) => older.get(node))).toEqual(many);
  expect(many.filter((node) => newer.get(node) !== undefined)).toEqual([many[7]]);
});
