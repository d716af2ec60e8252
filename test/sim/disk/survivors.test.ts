import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Change, Fate, NameChange, Write } from "../../../src/sim/disk/power-loss/changes.ts";
import { listLosses } from "../../../src/sim/disk/power-loss/losses.ts";
import { chooseSurvivors, drawWorstCase, type Survival } from "../../../src/sim/disk/power-loss/survivors.ts";
import { Rng } from "../../../src/sim/kernel/rng.ts";
import { describeMissingStep } from "../../../src/trace/disk-loss.ts";

const YOUNG = { ageUs: 0, precedesSync: false };
const SECOND = 1_000_000;
const random = new Rng("1").open("losses");

function write(path: string, fields: Partial<Write> = {}): Write {
  return { kind: "write", file: path, path, offset: 0, length: 10, sizeBefore: 0, ...YOUNG, ...fields };
}
function name(kind: NameChange["kind"], path: string, fields: Partial<NameChange> = {}): NameChange {
  return { kind, file: fields.from ?? path, path, isFolder: false, isSynced: false, ...YOUNG, ...fields };
}
function decide(changes: readonly Change[], rules: Partial<Survival>): Fate[] {
  return chooseSurvivors(
    changes,
    { model: "ext4", loseUnsynced: true, tornWrites: false, orderFree: false, ...rules },
    random,
  );
}
/** All states of many power losses, with K, L or T for each change that is kept, lost or torn. */
function listStates(changes: readonly Change[], rules: Partial<Survival>): string[] {
  const format = (fate: Fate): string => (fate === "kept" ? "K" : fate === "lost" ? "L" : "T");
  return [...new Set(Array.from({ length: 300 }, () => decide(changes, rules).map(format).join("")))].sort();
}

describe("a power loss", () => {
  const replace = [write("state", { file: "new" }), name("rename", "state", { from: "new", replaced: "old" })];
  const rewrite: Change[] = [{ kind: "resize", file: "a", path: "a", size: 0, sizeBefore: 9, ...YOUNG }, write("a")];

  const oldRewrite = (closedAt?: number): Change[] =>
    rewrite.map((change) => ({ ...change, ageUs: 6 * SECOND, closedAt }));
  const beforeSyncedWrite = (offset: number): Change[] => [
    write("a", { sizeBefore: 8_192 }),
    write("a", { offset, sizeBefore: 8_192, isSynced: true }),
  ];

  it.each<[string, Change[], string[], string[]]>([
    ["an old rewrite that was closed", oldRewrite(1), ["KK"], ["KK", "KL", "KT", "LL"]],
    ["an old rewrite that is still open", oldRewrite(), ["KK", "KL"], ["KK", "KL", "KT", "LL"]],
    ["a write before one with O_DSYNC to its page", beforeSyncedWrite(100), ["KK"], ["KK"]],
    ["a write before one with O_DSYNC to another page", beforeSyncedWrite(4_096), ["KK", "LK"], ["KK", "LK"]],
    ["two names", [name("create", "a"), name("remove", "b")], ["KK", "KL", "LL"], ["KK", "KL", "LK", "LL"]],
    ["a name before a sync", [name("create", "a", { precedesSync: true })], ["K"], ["K", "L"]],
    ["a name of six seconds", [name("create", "a", { ageUs: 6 * SECOND })], ["K"], ["K", "L"]],
    [
      "a rename and its source",
      [name("create", "a"), name("rename", "d/b", { from: "a", isSynced: true })],
      ["KK"],
      ["KK"],
    ],
    [
      "a new folder",
      [name("create", "d", { isFolder: true }), name("create", "d/a", { isSynced: true })],
      ["KK"],
      ["KK", "LK"],
    ],
    ["a file that replaces another", replace, ["KK", "KL", "LL"], ["KK", "KL", "LK", "LL", "TK", "TL"]],
    ["a rewrite", rewrite, ["KK", "KL", "LL"], ["KK", "KL", "KT", "LL"]],
    [
      "an old and a young write",
      [write("a", { ageUs: 31 * SECOND }), write("b", { sizeBefore: 10 })],
      ["KK", "KL"],
      ["KK", "KL"],
    ],
    [
      "an overwrite of two sectors",
      [write("a", { length: 1_024, sizeBefore: 1_024 })],
      ["K", "L", "T"],
      ["K", "L", "T"],
    ],
  ])("leaves these states of %s", (_, changes, ofExt4, ofPosix) => {
    expect(listStates(changes, { model: "ext4" })).toEqual(ofExt4);
    expect(listStates(changes, { model: "posix" })).toEqual(ofPosix);
  });

  it("takes the most at the default seed", () => {
    expect(drawWorstCase(new Rng("1"))).toBe(true);
    expect(listStates([name("create", "new"), ...replace], { isWorstCase: true })).toEqual(["KLL"]);
  });

  it("takes only the last changes of the paths that it is limited to", () => {
    const changes = [write("a"), write("a", { offset: 10, sizeBefore: 10 }), write("b")];
    expect(listStates(changes, { isWorstCase: true, loses: new Map([["a", 1]]) })).toEqual(["KLK"]);
  });

  it("names the missing step, and says if ext4 would have kept the data", () => {
    const describe = (fates: Fate[]) => listLosses(replace, fates).map(({ fields }) => describeMissingStep(fields));
    expect(describe(["kept", "lost"])).toEqual(["state was renamed, but its folder was not synced"]);
    expect(describe(["lost", "kept"])).toEqual([
      "new was renamed to state before it was synced (POSIX permits this loss, but ext4 with its defaults does not)",
    ]);
  });

  // The plain model has one cell for each 256 bytes, which holds the number of its last write.
  it("leaves under ext4 a size at a write or a page, and in each sector the page cache of some moment", async () => {
    const CELL = 256;
    const cells = fc.array(fc.record({ at: fc.nat(40), count: fc.integer({ min: 1, max: 24 }) }), { maxLength: 6 });
    await fc.assert(
      fc.property(cells, (steps) => {
        const moments = [Array<number>(8).fill(0)];
        const writes = steps.map(({ at, count }, index) => {
          const before = moments[index]!;
          const start = Math.min(at, before.length);
          moments.push(before.toSpliced(start, count, ...Array<number>(count).fill(index + 1)));
          return write("a", { offset: start * CELL, length: count * CELL, sizeBefore: before.length * CELL });
        });
        const fates = decide(writes, { model: "ext4" });
        const disk = [...moments[0]!];
        for (const [index, fate] of fates.entries()) {
          const { offset, length } = writes[index]!;
          const extents = fate === "kept" ? [[offset, offset + length] as const] : fate === "lost" ? [] : fate.extents;
          for (const [start, end] of extents) for (let at = start; at < end; at += CELL) disk[at / CELL] = index + 1;
        }
        expect(disk.length % 16 === 0 || moments.some(({ length }) => length === disk.length)).toBe(true);
        for (let at = 0; at < disk.length; at += 2) {
          const sector = [...disk.slice(at, at + 2)];
          expect(moments.map((moment) => moment.slice(at, at + sector.length))).toContainEqual(sector);
        }
        expect(listLosses(writes, fates).filter(({ fields }) => "needs" in fields)).toEqual([]);
      }),
      { numRuns: 150 },
    );
  });
});
