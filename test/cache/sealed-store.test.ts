import { readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { SealedStore } from "../../src/cache/sealed-store.ts";
import { programFiles } from "../sim/node/loader/hosted-world.ts";

const key = (n: number): Buffer => Buffer.alloc(32, n);

describe("a sealed store", () => {
  it("returns an entry for its key alone, and holds none of its text", () => {
    const folder = programFiles({});
    const store = new SealedStore(folder, 1e6);
    store.write(key(1), Buffer.from("hunter2"));
    expect([store.read(key(1))?.toString(), store.read(key(2))]).toEqual(["hunter2", undefined]);
    expect(readdirSync(folder).map((name) => readFileSync(join(folder, name)).includes("hunter2"))).toEqual([false]);
  });

  it("ignores an entry with any changed byte, a missing end, or the content of another", () => {
    const folder = programFiles({});
    const store = new SealedStore(folder, 1e6);
    store.write(key(1), Buffer.from("first"));
    const path = join(folder, readdirSync(folder)[0] as string);
    const sealed = readFileSync(path);
    store.write(key(2), Buffer.from("other"));
    const damaged = [...sealed.keys()].flatMap((i) => [
      sealed.subarray(0, i),
      sealed.map((x, j) => x ^ Number(i === j)),
    ]);
    const other = readdirSync(folder).find((name) => !path.endsWith(name)) as string;
    for (const bytes of [...damaged, readFileSync(join(folder, other))]) {
      writeFileSync(path, bytes);
      expect(store.read(key(1))).toBeUndefined();
    }
  });

  it("removes its oldest entries beyond its bound", () => {
    const folder = programFiles({});
    const store = new SealedStore(folder, 2 * 4_096);
    store.write(key(1), Buffer.from("old"));
    utimesSync(join(folder, readdirSync(folder)[0] as string), 1, 1);
    for (const n of [2, 3]) store.write(key(n), Buffer.from("new"));
    store.trim();
    expect([1, 2, 3].map((n) => store.read(key(n))?.toString())).toEqual([undefined, "new", "new"]);
  });
});
