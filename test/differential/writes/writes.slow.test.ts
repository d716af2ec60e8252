// Generated ways to write a file make the writes, syncs and renames that strace has seen of Node.js. `record.mjs` renews that list.
import { readFileSync } from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import { Volume } from "../../../src/sim/disk/volume.ts";
import { worldOf } from "../../sim/node/loader/hosted-world.ts";
import { describeWays, drawWays, writeProgram, type Call } from "./ways.ts";

const recorded = JSON.parse(readFileSync(new URL("node.json", import.meta.url), "utf8"));

/** Lists the calls that reach the disk, and passes them on. */
function traceCalls(): Call[] {
  const calls: Call[] = [];
  const trace = <Method extends "write" | "sync" | "syncDirectory" | "rename">(
    method: Method,
    describe: (...args: Parameters<Volume[Method]>) => Call,
  ) => {
    const original = Volume.prototype[method] as unknown as (...args: unknown[]) => never;
    const spy = vi.spyOn(Volume.prototype, method as "rename").mockImplementation(function (
      this: Volume,
      ...args: unknown[]
    ) {
      calls.push(describe(...(args as Parameters<Volume[Method]>)));
      return original.apply(this, args);
    });
    onTestFinished(() => spy.mockRestore());
  };
  trace("write", (_, { path }, bytes) => ({ name: "write", path, detail: bytes.length }));
  trace("sync", (_, path) => ({ name: "sync", path }));
  trace("syncDirectory", (path) => ({ name: "sync", path }));
  trace("rename", (path, detail) => ({ name: "rename", path, detail }));
  return calls;
}

it("writes, syncs and renames where Node.js does, in 200 generated ways", async () => {
  const ways = drawWays();
  const calls = traceCalls();
  const world = worldOf(writeProgram(ways));
  await world.run(60_000);
  const described = describeWays(
    calls,
    world.printed.map((line) => line.replace(/^\S+ n1 /, "")),
  );
  expect(ways.map((code, index) => ({ code, calls: described[index] }))).toEqual(recorded.ways);
});
