import { scheduler, setImmediate as turn, setInterval as ticks, setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { notesOf, type Note } from "../everyday-node.ts";

/** Notes how a promise was rejected. */
async function noteError(note: Note, promise: Promise<unknown>): Promise<void> {
  await promise.catch((error: unknown) => {
    const { name, code, cause } = error as NodeJS.ErrnoException;
    note([name, code, ...(cause === undefined ? [] : [cause as string])].join(" "));
  });
}

describe("timers of a node as promises", () => {
  it("give their value after their time", async () => {
    const notes = await notesOf(async (note) => {
      note(await sleep(10, "slept"));
      note(await turn("turned"));
      await scheduler.wait(5);
      await scheduler.yield();
      note("waited");
      note(await promisify(setTimeout)(5, "promisified"));
      note(await promisify(setImmediate)("at once"));
    });
    expect(notes).toEqual(["10 slept", "10 turned", "15 waited", "20 promisified", "20 at once"]);
  });

  it("yield every tick, also those that came while the loop was busy, and end with it", async () => {
    const notes = await notesOf(async (note) => {
      let left = 4;
      for await (const value of ticks(10, "tick")) {
        note(value);
        if (--left === 0) break;
        if (left === 3) await sleep(25);
      }
      note("over");
    });
    expect(notes).toEqual(["10 tick", "35 tick", "35 tick", "40 tick", "40 over"]);
  });

  it("end when their signal is aborted, with the runtime's own error", async () => {
    const notes = await notesOf(async (note) => {
      const controller = new AbortController();
      const { signal } = controller;
      setTimeout(() => controller.abort("enough"), 15);
      const all = [sleep(20, 0, { signal }), scheduler.wait(20, { signal }), sleep(14, "in time", { signal })];
      void all[2]?.then(note);
      await Promise.all([
        ...all.map((promise) => noteError(note, promise)),
        noteError(
          note,
          (async () => {
            for await (const value of ticks(10, "tick", { signal })) note(value);
          })(),
        ),
      ]);
      await noteError(note, turn(0, { signal }));
      await noteError(note, ticks(1, 0, { signal })[Symbol.asyncIterator]().next());
    });
    const aborted = "AbortError ABORT_ERR enough";
    expect(notes).toEqual(["10 tick", "14 in time", ...Array.from({ length: 5 }, () => `15 ${aborted}`)]);
  });

  it("refuse what the runtime refuses", async () => {
    const notes = await notesOf(async (note) => {
      await noteError(note, sleep("5" as unknown as number));
      await noteError(note, sleep(5, 0, { signal: {} as AbortSignal }));
      await noteError(note, turn(0, { ref: 1 as unknown as boolean }));
      const refused = ticks(5, 0, null as unknown as object)[Symbol.asyncIterator]();
      await noteError(note, refused.next());
    });
    expect(notes).toEqual(Array.from({ length: 4 }, () => "0 TypeError ERR_INVALID_ARG_TYPE"));
  });
});
