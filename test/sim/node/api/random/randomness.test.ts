import * as crypto from "node:crypto";
import { describe, expect, it } from "vitest";
import { notesOf, type Note } from "../everyday-node.ts";

/** Every function that gives random values, once. */
function drawAll(note: Note): void {
  note(Math.random());
  note(globalThis.crypto.randomUUID());
  note(globalThis.crypto.getRandomValues(new Uint16Array(3)).join());
  note(crypto.randomUUID({ disableEntropyCache: true }));
  note(crypto.getRandomValues(new Uint8Array(3)).join());
  note(crypto.randomBytes(5).toString("hex"));
  note(crypto.pseudoRandomBytes(3).toString("hex"));
  note(crypto.randomFillSync(new Uint8Array(6), 2, 3).join());
  note(crypto.randomFillSync(new Uint16Array(4), 1).join());
  note(crypto.randomInt(1_000_000));
  note(crypto.randomInt(2 ** 40, 2 ** 41));
  crypto.randomBytes(4, (_error, bytes) => note(`later ${bytes.toString("hex")}`));
  crypto.randomInt(3, 6, (_error, value) => note(`later ${String(value)}`));
  crypto.randomFill(new Uint8Array(3), (_error, view) => note(`later ${view.join()}`));
  note("at once");
}

describe("randomness of a node", () => {
  it("is the seed's, and comes by callback in a later event", async () => {
    const first = await notesOf(drawAll);
    const again = await notesOf(drawAll);
    const other = await notesOf(drawAll, { seed: "2" });
    expect(again).toEqual(first);
    const same = first.filter((note, i) => note === other[i]);
    // A small integer may be drawn by both.
    expect(same.filter((note) => !/later \d$/.test(note))).toEqual(["0 at once"]);
    expect(first.indexOf("0 at once")).toBe(first.findIndex((note) => note.includes("later")) - 1);
    expect(first).toHaveLength(15);
  });

  it("has the shapes that the runtime gives it", async () => {
    const notes = await notesOf((note) => {
      const floats = Array.from({ length: 2_000 }, () => Math.random());
      note(floats.every((x) => x >= 0 && x < 1) && new Set(floats).size === 2_000);
      note(Math.round((floats.reduce((sum, x) => sum + x, 0) / 2_000) * 10));
      note(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/.test(crypto.randomUUID()));
      const whole = crypto.randomFillSync(new Uint8Array(64), 8, 48);
      note([whole.subarray(0, 8).join(""), whole.subarray(56).join("")].join());
      note(new Set(Array.from({ length: 200 }, () => crypto.randomInt(3, 6))).size);
      note(Buffer.isBuffer(crypto.randomBytes(1)));
    });
    expect(notes).toEqual(["0 true", "0 5", "0 true", "0 00000000,00000000", "0 3", "0 true"]);
  });

  it("is refused where the runtime refuses it", async () => {
    const calls = [
      () => crypto.randomBytes(-1),
      () => crypto.randomInt(5, 5),
      () => crypto.randomFillSync("no view" as unknown as Buffer),
      () => globalThis.crypto.getRandomValues(new Float32Array(1) as never),
      () => crypto.randomUUID(1 as unknown as object),
    ];
    const notes = await notesOf((note) => {
      for (const call of calls)
        try {
          call();
          note("taken");
        } catch (error) {
          note((error as Error).name);
        }
    });
    expect(notes).toEqual(
      ["RangeError", "RangeError", "TypeError", "TypeMismatchError", "TypeError"].map((name) => `0 ${name}`),
    );
  });
});
