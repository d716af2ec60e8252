import { expect, it } from "vitest";
import { nodeId } from "../../src/ports/node.ts";
import { type Ballot, countVotes } from "../../src/programs/sql-node/vote.ts";

const ballot = (node: string, digest: string, isBorrowed = false): Ballot => ({
  node: nodeId(node),
  digest,
  isBorrowed,
});

it("lets two equal copies of three outvote the third", () => {
  const result = countVotes(ballot("n1", "b"), [ballot("n2", "a"), ballot("n3", "a")], 3);
  expect(result).toEqual({ outcome: "outvoted", majority: ["n2", "n3"] });
});

it("replaces nothing without a majority", () => {
  expect(countVotes(ballot("n1", "b"), [ballot("n2", "a"), ballot("n3", "a")], 4).outcome).toBe("disputed");
});

it("does not count a borrowed copy", () => {
  expect(countVotes(ballot("n1", "b"), [ballot("n2", "a"), ballot("n3", "a", true)], 3).outcome).toBe("disputed");
});
