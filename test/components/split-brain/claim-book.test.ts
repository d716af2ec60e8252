import { expect, it } from "vitest";
import { ClaimBook } from "../../../src/components/split-brain/claim-book.ts";
import { nodeId } from "../../../src/ports/node.ts";

it("ignores a late claim of an older term", () => {
  const book = new ClaimBook();
  book.heard(nodeId("n1"), { term: 2, leads: false });
  book.heard(nodeId("n2"), { term: 2, leads: true });
  book.heard(nodeId("n1"), { term: 1, leads: true });
  expect(book.dualLeader()).toBeUndefined();
});
