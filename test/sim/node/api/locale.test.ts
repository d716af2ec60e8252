import { expect, it } from "vitest";
import { notesOf } from "./everyday-node.ts";

it("formats for en-US and UTC on every machine, unless a call names another", async () => {
  const zone = process.env["TZ"];
  process.env["TZ"] = "Asia/Tokyo";
  try {
    const notes = await notesOf((note) => {
      const date = new Date(Date.UTC(2026, 6, 4, 23, 5));
      note((1234.5).toLocaleString());
      note((1234.5).toLocaleString("de-DE"));
      note(12_345n.toLocaleString());
      note(new Intl.NumberFormat(undefined, { style: "percent" }).format(0.5));
      note(date.toLocaleDateString());
      note(date.toLocaleDateString("de-DE", { timeZone: "Asia/Tokyo" }));
      note(date.toLocaleTimeString(undefined, { hour12: false }));
      const { locale, timeZone } = new Intl.DateTimeFormat().resolvedOptions();
      note([locale, timeZone, Intl.DateTimeFormat("fr").resolvedOptions().timeZone].join());
      note(["b", "a", "C"].sort((a, b) => a.localeCompare(b)).join());
      note("i".toLocaleUpperCase());
      note(Intl.Collator().compare("a", "b"));
    });
    expect(notes.map((note) => note.slice(2))).toEqual([
      "1,234.5",
      "1.234,5",
      "12,345",
      "50%",
      "7/4/2026",
      "5.7.2026",
      "23:05:00",
      "en-US,UTC,UTC",
      "a,b,C",
      "I",
      "-1",
    ]);
  } finally {
    if (zone === undefined) delete process.env["TZ"];
    else process.env["TZ"] = zone;
  }
});

it("formats the node's own time where no date is given", async () => {
  const notes = await notesOf((note) => {
    const format = new Intl.DateTimeFormat("en-US", { dateStyle: "short" });
    const { format: bound } = format;
    note([format.format(), bound(), format.format(0), [new Date(0)].map(format.format).join()].join());
    note(
      format
        .formatToParts()
        .map(({ value }) => value)
        .join(""),
    );
  });
  expect(notes).toEqual(["0 1/1/26,1/1/26,1/1/70,1/1/70", "0 1/1/26"]);
});
