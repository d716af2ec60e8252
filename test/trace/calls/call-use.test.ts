import { expect, it } from "vitest";
import type { CallRequest } from "../../../src/trace/calls/call.ts";
import { Conversation } from "../../../src/trace/calls/conversation.ts";
import type { Decoder } from "../../../src/trace/decoder.ts";

/** Returns the request as the engine receives it from a user's decoder. */
function decode(facts: Partial<CallRequest>): CallRequest | undefined {
  const reader = { readRequests: () => [{ operation: "move", kind: "move", ...facts }], readAnswers: () => [] };
  const decoder: Decoder = { protocol: "own", describe: () => undefined, readCalls: () => reader };
  return new Conversation([decoder], 1).readRequests("move")[0];
}

const accesses: CallRequest["accesses"] = [
  { name: "stock", mode: "update", where: { item: ["a7"] }, sets: { left: "4" } },
  { name: "log", mode: "insert" },
];

it("derives the facts of a request from its accesses", () => {
  const request = decode({ accesses });
  expect(request?.footprint).toEqual({ reads: ["stock"], writes: ["stock", "log"] });
  expect(request?.subject).toEqual({ name: "stock", ids: ["a7"] });
  expect(request?.assigns).toEqual({ name: "left", value: "4" });
  expect(request?.isRead).toBe(false);
});

it("keeps a fact that a request states", () => {
  expect(decode({ accesses, subject: { name: "own", ids: [] } })?.subject?.name).toBe("own");
});

it("does not take a request without accesses for a read", () => {
  expect(decode({ accesses: [] })?.isRead).toBeUndefined();
});
