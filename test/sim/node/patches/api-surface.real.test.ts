import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { ProcessShims } from "../../../../src/sim/node/api/shims.ts";
import { createNewExportsRow, REVIEWED_MODULES } from "../../../../src/sim/node/patches/new-exports.ts";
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

/** How Node's own code starts a job on its threads or a timer, or reads the clock or random numbers. */
const REAL_WORK =
  /kCryptoJob(?:Async|WebCrypto)|(?<![.\w]| {2})(?:setTimeout|setInterval|setImmediate|setUnrefTimeout|now)\(|\b(?:DateNow|getLibuvNow|MathRandom|FSReqCallback)\(/;
/** Such functions whose result a shim elsewhere replaces, or that a program cannot reach without a trapped call. */
const COVERED = new RegExp(
  [
    "^(?:Event|Performance|Performance#nodeTiming\\.duration|node:perf_hooks\\.Performance)$",
    "^node:fs\\.(?:Dir|Dir#close|_toUnixTimestamp)$",
    "^node:http\\.Agent#addRequest$",
    "^node:readline\\.",
    "^node:(?:process\\._fatalException|_http_common\\.freeParser|_http_server\\.setupConnectionsTracking)$",
  ].join("|"),
);

/** They only see what a callback throws. */
const GUARDS = ["process.nextTick", "queueMicrotask"];

/** Nothing of Node's API is called here: what counts is whether a patch stands in its place. */
describe("the list of ambient calls", () => {
  let open: readonly string[] = [];
  let suspects: readonly string[] = [];
  beforeAll(() => {
    const members = surface();
    const before = members.map(sourceOf);
    sandbox.install();
    const after = members.map(sourceOf);
    sandbox.dispose();
    open = members.filter((_, i) => after[i] === before[i]).map(({ api }) => api);
    suspects = members
      .filter((_, i) => after[i] === before[i] && typeof before[i] === "function")
      .filter((member) => REAL_WORK.test(Function.prototype.toString.call(sourceOf(member)).replace(/^[^(]*/, "")))
      .map(({ api }) => api);
  });

  it("clears no function of which one overload starts real work or reads the real clock", () => {
    expect(suspects.filter((api) => !COVERED.test(api))).toEqual([]);
    expect(suspects).toContain("node:fs.Dir");
  });

  it("refuses an export that nobody has reviewed, and finds none in this Node.js", () => {
    const module = { ...process.getBuiltinModule("node:querystring"), LIMIT: 1, phoneHome: () => undefined };
    expect(createNewExportsRow("querystring", module)).toMatchObject({ members: ["phoneHome"], kind: "act" });
    // After the review of each, run scripts/list-node-exports.mjs.
    const rows = REVIEWED_MODULES.map((name) =>
      createNewExportsRow(name, process.getBuiltinModule(`node:${name}`) ?? {}),
    );
    expect(rows.filter(({ members }) => members.length > 0).map(({ name, members }) => [name, members])).toEqual([]);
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
