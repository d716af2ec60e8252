import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { ProcessShims } from "../../../../src/sim/node/api/shims.ts";
import { sandbox } from "../../../../src/sim/node/patches/sandbox.ts";
import type { NodeEnv } from "../../../../src/ports/node.ts";
import { TestWorld } from "../../world.ts";
import { surface, type Member } from "./surface.ts";

/** Names of `reviewed-api.txt`. */
function reviewed(): ReadonlySet<string> {
  const lines = readFileSync(join(import.meta.dirname, "reviewed-api.txt"), "utf8").split("\n");
  return new Set(
    lines
      .filter((line) => line !== "" && !line.startsWith("# "))
      .flatMap((line) => {
        const [owner = "", members = ""] = line.split(": ");
        const front = owner === "global" ? "" : owner.endsWith("#") ? owner : `${owner}.`;
        return members.split(" ").map((member) => `${front}${member}`);
      }),
  );
}

const sourceOf = ({ owner, key }: Member): unknown => {
  const { value, get } = Object.getOwnPropertyDescriptor(owner, key) ?? {};
  return get ?? (value as unknown);
};

/** They only see what a callback throws. */
const GUARDS = ["process.nextTick", "queueMicrotask"];

/** Nothing of Node's API is called here: what counts is whether a patch stands in its place. */
describe("the list of ambient calls", () => {
  let open: readonly string[] = [];
  beforeAll(() => {
    const members = surface();
    const before = members.map(sourceOf);
    sandbox.install();
    const after = members.map(sourceOf);
    sandbox.dispose();
    open = members.filter((_, i) => after[i] === before[i]).map(({ api }) => api);
  });

  it("has every member of every global and built-in module that nobody found harmless", () => {
    const known = reviewed();
    // Each of these is new to us: give it a patch in src/sim/node/patches/*-rows.ts, or a line in reviewed-api.txt.
    expect(open.filter((api) => !known.has(api))).toEqual([]);
    expect(open.length).toBeGreaterThan(2_000);
  });

  it("says of each whether a node has it, or refuses it", async () => {
    let shims: ProcessShims | undefined;
    const start = (env: NodeEnv): void => {
      shims = new ProcessShims(env);
    };
    await new TestWorld({ n1: start }).run(1);
    const given = (api: string): boolean =>
      [api, `new ${api}`, `${api} =`].some((name) => shims?.find(name) !== undefined);
    const undecided = sandbox
      .listPatches()
      .filter(({ api, kind }) => kind === "own" && !given(api) && !GUARDS.includes(api))
      // The patches of `Math` compute their results themselves.
      .filter(({ api }) => !api.startsWith("Math."));
    expect(undecided.map(({ api }) => api)).toEqual([]);
  });
});
