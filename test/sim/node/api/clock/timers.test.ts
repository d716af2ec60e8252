import * as timers from "node:timers";
import { describe, expect, it } from "vitest";
import { notesOf } from "../everyday-node.ts";
import { hostedWorld } from "../hosts.ts";

/** Taken before any run, as a module does that was loaded early. */
const earlyClear = clearTimeout;

describe("timers of a node", () => {
  it("fire on its own clock, with their arguments and themselves as `this`", async () => {
    const notes = await notesOf((note) => {
      const timeout = setTimeout(
        function (this: unknown, a: string, b: number) {
          note(`${a}${String(b)} ${String(this === timeout)}`);
        },
        20,
        "a",
        1,
      );
      setImmediate((a: string, b: string) => note(`immediate ${a}${b}`), "x", "y");
      let turns = 0;
      const interval = setInterval(() => {
        note("interval");
        if (++turns === 3) clearInterval(interval);
      }, 15);
    });
    expect(notes).toEqual(["0 immediate xy", "15 interval", "20 a1 true", "30 interval", "45 interval"]);
  });

  it("run late and fast with a clock that drifts", async () => {
    const body = (note: (what: unknown) => void): void => void setTimeout(() => note("fired"), 100);
    const world = hostedWorld({ n1: () => setTimeout(() => undefined, 100) }, { clocks: { n1: { ppm: 100_000 } } });
    await world.run(200);
    expect(world.records("timer")).toMatchObject([{ time: 90_910 }]);
    expect(await notesOf(body, { clocks: { n1: { ppm: 100_000 } } })).toEqual(["100 fired"]);
  });

  it("keep Node's order: immediates first, equal delays as they were set, an interval after what its callback set", async () => {
    const notes = await notesOf((note) => {
      setTimeout(() => note("timeout 1"), 1);
      setTimeout(() => note("timeout 2"), 1);
      setImmediate(() => {
        note("immediate 1");
        process.nextTick(() => note("tick"));
        void Promise.resolve().then(() => note("promise"));
        setImmediate(() => note("immediate 3"));
      });
      setImmediate(() => note("immediate 2"));
      const interval = setInterval(() => {
        note("interval");
        setTimeout(() => note("set by it"), 5);
      }, 5);
      setTimeout(() => clearInterval(interval), 11);
    });
    expect(notes).toEqual([
      "0 immediate 1",
      "0 tick",
      "0 promise",
      "0 immediate 2",
      "0 immediate 3",
      "1 timeout 1",
      "1 timeout 2",
      "5 interval",
      "10 set by it",
      "10 interval",
      "15 set by it",
    ]);
  });

  it("read delays as Node does", async () => {
    const notes = await notesOf((note) => {
      const delays: readonly unknown[] = [undefined, null, Number.NaN, -1, 0, 0.5, "3", 2.9, 2 ** 31];
      for (const delay of delays) setTimeout(() => note(String(delay)), delay as number);
    });
    expect(notes).toEqual([
      ...["undefined", "null", "NaN", "-1", "0", "0.5", "2147483648"].map((delay) => `1 ${delay}`),
      "2 2.9",
      "3 3",
    ]);
  });

  it("are cleared by themselves, their number, its text, dispose and close, and by each other's function", async () => {
    const notes = await notesOf((note) => {
      const set = (): NodeJS.Timeout => setTimeout(() => note("cleared"), 5);
      const interval = (): NodeJS.Timeout => setInterval(() => note("cleared"), 5);
      clearTimeout(set());
      clearTimeout(Number(set()));
      clearTimeout(String(Number(set())));
      clearInterval(set());
      clearTimeout(interval());
      timers.clearTimeout(set());
      set()[Symbol.dispose]();
      set().close();
      earlyClear(set());
      clearImmediate(setImmediate(() => note("cleared")));
      setImmediate(() => note("cleared"))[Symbol.dispose]();
      const kept = setTimeout(() => note("kept"), 7);
      clearImmediate(kept as unknown as NodeJS.Immediate);
      clearTimeout(setImmediate(() => note("kept")) as unknown as NodeJS.Timeout);
      for (const nothing of [undefined, null, 0, "", "no number", {}, 12_345]) clearTimeout(nothing as undefined);
    });
    expect(notes).toEqual(["0 kept", "7 kept"]);
  });

  it("are refreshed while they wait and after they fired, but not once they are cleared", async () => {
    const notes = await notesOf((note) => {
      const later = setTimeout(() => note("later"), 10);
      const again = setTimeout(() => note("again"), 3);
      const cleared = setTimeout(() => note("cleared"), 10);
      setTimeout(() => {
        later.refresh();
        again.refresh();
        clearTimeout(cleared);
        cleared.refresh();
      }, 5);
    });
    expect(notes).toEqual(["3 again", "8 again", "15 later"]);
  });

  it("tell whether they would keep the process alive", async () => {
    const notes = await notesOf((note) => {
      const timer = setTimeout(() => undefined, 1);
      note([timer.hasRef(), timer.unref() === timer, timer.hasRef(), timer.ref().hasRef()].join());
      note(
        [
          setImmediate(() => undefined)
            .unref()
            .hasRef(),
          timer.constructor.name,
        ].join(),
      );
    });
    expect(notes).toEqual(["0 true,true,false,true", "0 false,Timeout"]);
  });

  it("end the node's process with what their callbacks throw, and refuse what is no function", async () => {
    const notes = await notesOf((note) => {
      try {
        setTimeout("no function" as unknown as () => void, 1);
      } catch (error) {
        note((error as NodeJS.ErrnoException).code);
      }
      setTimeout(() => {
        throw new Error("from a timer");
      }, 5);
      setTimeout(() => note("never"), 6);
    });
    expect(notes).toEqual(["0 ERR_INVALID_ARG_TYPE", "5 threw from a timer"]);
  });
});
