import { globSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { sandbox } from "../../../../src/sim/node/patches/sandbox.ts";

describe("the sandbox", () => {
  it("keeps its patches until the last user disposes it", () => {
    const original = Math.random;
    sandbox.install();
    sandbox.install();
    sandbox.dispose();
    const shared = Math.random;
    sandbox.dispose();
    expect(shared).not.toBe(original);
    expect(Math.random).toBe(original);
    expect(() => sandbox.dispose()).toThrow("not installed");
  });

  it("applies a change once for each installation, and undoes changes in reverse order", () => {
    const log: string[] = [];
    const change = (): (() => void) => {
      log.push("apply");
      return () => log.push("undo");
    };
    for (let i = 0; i < 2; i++) {
      sandbox.install();
      sandbox.applyOnce(change);
      sandbox.applyOnce(change);
      sandbox.onUnpatch(() => log.push("later"));
      sandbox.dispose();
    }
    expect(log).toEqual(["apply", "later", "undo", "apply", "later", "undo"]);
  });

  it("is the only module-level state of the simulator, apart from tables of a pure function", () => {
    const isState = /^(?:export )?(?:let |const [a-z]\w*(?::[^=]+)? = (?:new (?:Map|Set)\b|\[\];))/m;
    const files = globSync("src/sim/**/*.ts", { exclude: ["src/sim/faults/**"] }).toSorted();
    expect(files.filter((file) => isState.test(readFileSync(file, "utf8")))).toEqual([
      "src/sim/network/distributions.ts",
      "src/sim/node/patches/locales.ts",
    ]);
  });
});
