import { expect, it } from "vitest";
import { createCatalog } from "../../../../src/catalog/catalog.ts";
import { Conversation } from "../../../../src/trace/calls/conversation.ts";

it.each([
  ["GET user:7", "user:*", ""],
  ["SET lock 1 NX", "lock", "lock"],
  ["MSET a 1 b 2", "", "a b"],
  ["RPUSH jobs 1", "", "jobs"],
  ["SADD seen 1", "seen", "seen"],
  ["EXPIRE lock 5", "lock", "lock"],
  ["ZUNIONSTORE all 2 a b WEIGHTS 1 2", "all a b", "all a b"],
  ["BLMPOP 0 2 a b LEFT", "a b", "a b"],
  ["XGROUP CREATE events readers 0", "events", "events"],
  ["EVAL script 1 stock other", "stock", "stock"],
  ["EVAL script 0 stock", "*", "*"],
  ["SORT ids BY weight:*", "*", "*"],
  ["KEYS user:*", "*", ""],
  ["EXEC", "", ""],
])("%s reads [%s] and changes [%s]", (command, reads, writes) => {
  const words = command.split(" ");
  const bytes = `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;
  const [request] = new Conversation(createCatalog().decoders, 6_379).readRequests(bytes);
  expect(request?.footprint?.reads.join(" ")).toBe(reads);
  expect(request?.footprint?.writes.join(" ")).toBe(writes);
});
