import { describe, expect, it } from "vitest";
import { decodeText } from "../../../src/lab/scenario/decode-text.ts";

const TEXT = "name: split\nabout: Zürich is cut off\n";
const utf16 = Buffer.from(TEXT, "utf16le");

describe("the text of a file", () => {
  it.each([
    ["UTF-8", Buffer.from(TEXT)],
    ["UTF-8 with its mark", Buffer.from(`\uFEFF${TEXT}`)],
    ["UTF-16 with its mark", Buffer.from(`\uFEFF${TEXT}`, "utf16le")],
    ["UTF-16, big end first", Buffer.from(`\uFEFF${TEXT}`, "utf16le").swap16()],
  ])("is read from %s", (_, bytes) => {
    expect(decodeText(bytes, "split.yaml")).toBe(TEXT);
  });

  it("has the lines of old Macs, and accents that are one with their letters, as any other", () => {
    const mac = TEXT.replaceAll("\n", "\r").normalize("NFD");
    expect(decodeText(Buffer.from(mac), "split.yaml")).toBe(TEXT);
    expect(decodeText(Buffer.from("a\r\nb"), "split.yaml")).toBe("a\r\nb");
  });

  it("is refused in an old code page, with the place", () => {
    expect(() => decodeText(Buffer.from(TEXT, "latin1"), "split.yaml")).toThrow(
      "split.yaml:2:9 SCENARIO_ENCODING: The file is not encoded as UTF-8.\n" +
        "  Expected UTF-8, or UTF-16 with a byte-order mark; got bytes that are not UTF-8.",
    );
  });

  it("is refused in UTF-32, and where UTF-16 is cut off", () => {
    const wide = Buffer.concat(Array.from("name: a", (letter) => Buffer.from([letter.charCodeAt(0), 0, 0, 0])));
    expect(() => decodeText(wide, "a.yaml")).toThrow("a.yaml:1:2 SCENARIO_ENCODING: The file is not encoded as UTF-8.");
    const cutOff = Buffer.from(`\uFEFF${TEXT}`, "utf16le").subarray(0, 25);
    expect(() => decodeText(cutOff, "a.yaml")).toThrow("got bytes that are not UTF-16LE");
  });

  it.each(["SCENARIO", "CONFIG", "DATA"] as const)("is refused in UTF-16 without a mark: %s", (kind) => {
    for (const bytes of [utf16, Buffer.from(utf16).swap16()])
      expect(() => decodeText(bytes, "a", kind)).toThrow("got a zero character");
  });

  it("keeps a zero character in a value of a data file", () => {
    const script = "-- dump\nINSERT INTO t VALUES ('\0');\n";
    expect(decodeText(Buffer.from(script), "init.sql", "DATA")).toBe(script);
  });
});
