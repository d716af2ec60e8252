import { decodeBytes } from "../../data/decode-bytes.ts";
import { ScenarioError } from "./problems.ts";

/**
 * Text of a file's bytes: UTF-8, or UTF-16 with a byte-order mark. Lines that end as on old Macs end with a line feed, and accents are
 * one with their letters in scenarios.
 *
 * @param kind  `DATA` is a setting's file with values in it. Beside line feeds, a carriage return in it is part of a value.
 * @throws {ScenarioError} `SCENARIO_ENCODING` or `CONFIG_ENCODING` at the first invalid byte or zero character.
 */
export function decodeText(bytes: Uint8Array, file: string, kind: "SCENARIO" | "CONFIG" | "DATA" = "SCENARIO"): string {
  const { encoding, text: raw, isValid } = decodeBytes(bytes);
  // Only a value can hold a zero character. UTF-16 without its mark and UTF-32 have one in their first line.
  const zeroAt = raw.slice(0, kind === "DATA" ? raw.search(/\n|$/) : undefined).indexOf("\0");
  if (isValid && zeroAt < 0) {
    const text = kind === "DATA" && raw.includes("\n") ? raw : raw.replace(/\r(?!\n)/g, "\n");
    // Names are compared letter by letter; paths are what the disk has.
    return kind === "SCENARIO" ? text.normalize("NFC") : text;
  }
  const lines = raw.slice(0, zeroAt < 0 ? raw.indexOf("\uFFFD") : zeroAt).split("\n");
  throw new ScenarioError([
    {
      code: kind === "SCENARIO" ? "SCENARIO_ENCODING" : "CONFIG_ENCODING",
      path: [],
      file,
      line: lines.length,
      col: (lines.at(-1) ?? "").length + 1,
      message: "The file is not encoded as UTF-8.",
      expected: "UTF-8, or UTF-16 with a byte-order mark",
      got: zeroAt < 0 ? `bytes that are not ${encoding}` : "a zero character",
    },
  ]);
}
