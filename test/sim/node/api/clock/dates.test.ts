import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { notesOf } from "../everyday-node.ts";

/** What a node's clock shows when a run begins. */
const START = Date.UTC(2026, 0, 1);

describe("dates of a node", () => {
  const zone = process.env["TZ"];
  beforeAll(() => {
    process.env["TZ"] = "America/New_York";
  });
  afterAll(() => {
    if (zone === undefined) delete process.env["TZ"];
    else process.env["TZ"] = zone;
  });

  it("show its wall clock in every form", async () => {
    const notes = await notesOf(
      (note) => {
        setTimeout(() => {
          const Constructor = new Date(0).constructor as DateConstructor;
          note([Date.now(), new Date().getTime(), +new Constructor(), Number(Reflect.construct(Date, []))].join());
          note(Date());
          class Dated extends Date {}
          note([new Dated().toISOString(), new Dated() instanceof Dated].join());
        }, 250);
      },
      { clocks: { n1: { offsetUs: 1_000_000 } } },
    );
    const now = START + 1_250;
    expect(notes).toEqual([
      `250 ${[now, now, now, now].join()}`,
      "250 Thu Jan 01 2026 00:00:01 GMT+0000 (Coordinated Universal Time)",
      "250 2026-01-01T00:00:01.250Z,true",
    ]);
  });

  it("are in UTC whatever the machine's zone is", async () => {
    expect(new Date(0).getHours()).toBe(19);
    const notes = await notesOf((note) => {
      const date = new Date(2026, 6, 4, 12, 30, 15, 250);
      note(date.toISOString());
      note([date.getFullYear(), date.getMonth(), date.getDate(), date.getDay(), date.getHours()].join());
      note([date.getMinutes(), date.getSeconds(), date.getMilliseconds(), date.getTimezoneOffset()].join());
      note(`${date.toDateString()} | ${date.toTimeString()} | ${String(date)}`);
      date.setFullYear(2025, 0, 31);
      date.setMonth(1, 1);
      date.setDate(9);
      date.setHours(1, 2);
      date.setMinutes(3);
      date.setSeconds(4);
      date.setMilliseconds(5);
      note(date.toISOString());
    });
    expect(notes).toEqual([
      "0 2026-07-04T12:30:15.250Z",
      "0 2026,6,4,6,12",
      "0 30,15,250,0",
      "0 Sat Jul 04 2026 | 12:30:15 GMT+0000 (Coordinated Universal Time) | Sat Jul 04 2026 12:30:15 GMT+0000 (Coordinated Universal Time)",
      "0 2025-02-09T01:03:04.005Z",
    ]);
  });

  it("read texts without a zone as UTC, and those with one as they are", async () => {
    const texts: Readonly<Record<string, string>> = {
      "2026-03-08": "2026-03-08T00:00:00.000Z",
      "2026-03-08T02:30": "2026-03-08T02:30:00.000Z",
      "2026-03-08T02:30:05.5": "2026-03-08T02:30:05.500Z",
      "2026-03-08 02:30": "2026-03-08T02:30:00.000Z",
      "Mar 8, 2026 2:30 PM": "2026-03-08T14:30:00.000Z",
      "3/8/2026": "2026-03-08T00:00:00.000Z",
      "10:00 2026-03-08 (no zone)": "2026-03-08T10:00:00.000Z",
      "2026-03-08T02:30+02:00": "2026-03-08T00:30:00.000Z",
      "Sun, 08 Mar 2026 02:30:00 GMT": "2026-03-08T02:30:00.000Z",
      "Sun Mar 08 2026 02:30:00 GMT-0500 (EST)": "2026-03-08T07:30:00.000Z",
      "8 Mar 2026 02:30 EST": "2026-03-08T07:30:00.000Z",
    };
    const notes = await notesOf((note) => {
      for (const text of Object.keys(texts)) {
        note(new Date(text).toISOString());
        note(new Date(Date.parse(text)).toISOString());
      }
    });
    expect(notes).toEqual(Object.values(texts).flatMap((iso) => [`0 ${iso}`, `0 ${iso}`]));
  });

  it("say what is no date, as the runtime does", async () => {
    const notes = await notesOf((note) => {
      const none = new Date("no date");
      note([String(none), none.toDateString(), none.toTimeString(), none.getTimezoneOffset(), none.getHours()].join());
      note([new Date(undefined as unknown as string).getTime(), new Date(2026, Number.NaN).getTime()].join());
    });
    expect(notes).toEqual(["0 Invalid Date,Invalid Date,Invalid Date,NaN,NaN", "0 NaN,NaN"]);
  });
});
