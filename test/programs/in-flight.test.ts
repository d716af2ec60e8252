import { expect, it } from "vitest";
import { InFlight } from "../../src/programs/ha-node/in-flight.ts";

it("is drained when the last write that was let in has its answer", async () => {
  const writes = new InFlight();
  const seen: string[] = [];
  await writes.drained();
  writes.begin();
  writes.begin();
  const drained = writes.drained().then(() => seen.push("drained"));
  writes.end();
  await Promise.resolve();
  seen.push("one answered");
  writes.end();
  await drained;
  expect(seen).toEqual(["one answered", "drained"]);
});
