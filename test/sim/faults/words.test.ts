import { expect, it } from "vitest";
import { createNarration } from "../../../src/sim/faults/words.ts";

function nameLinks(links: readonly (readonly [string, string])[], both = false): string {
  const groups = links.flatMap(([from, to]) => [[from], [to]]);
  return createNarration({ id: "a", kind: "jitter", spec: { links, both }, groups }).ofWhom;
}

function linkAll(count: number): [string, string][] {
  const nodes = Array.from({ length: count }, (_, i) => `n${i + 1}`);
  return nodes.flatMap((from) => nodes.flatMap((to): [string, string][] => (from === to ? [] : [[from, to]])));
}

it("names the links of a fault by their ends", () => {
  expect(nameLinks(linkAll(3))).toBe("between n1, n2 and n3");
  expect(nameLinks(linkAll(3).slice(1))).toBe("on some links between n1, n3 and n2");
  expect(nameLinks(linkAll(3).slice(0, 2))).toBe("from n1 to n2 and n3");
  expect(nameLinks(linkAll(3).slice(0, 2), true)).toBe("from n1 to n2 and n3 and back");
});

// A search of the list for each pair of its entries would take hours.
it("names all 9,900 links of 100 nodes", () => {
  expect(nameLinks(linkAll(100))).toBe("between n1, n2, n3, n4 and 96 more");
});
