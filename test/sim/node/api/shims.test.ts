import { hostname } from "node:os";
import { expect, it } from "vitest";
import { outsideNodes } from "../../../../src/sim/node/patches/sandbox.ts";
import { TestWorld } from "../../world.ts";

it("lets a stand-in call the runtime itself", async () => {
  const seen: unknown[] = [];
  const shims = { find: () => () => outsideNodes(() => hostname().length > 0) };
  const world = new TestWorld(
    {
      n1: () => {
        seen.push(hostname());
      },
    },
    { cluster: { shims: () => shims } },
  );
  await world.run(1);
  expect(seen).toEqual([true]);
});
