import { ScenarioError } from "./problems.ts";

/**
 * Text of a file's bytes, without a byte-order mark: UTF-8, or UTF-16 by its mark or by the zeros between its letters. Lines that end as
 * on old Macs end with a line feed, and accents are one with their letters in scenarios.
 *
 * @param kind  `DATA` is a setting's file with values in it. Beside line feeds, a carriage return in it is part of a value.
 * @throws {ScenarioError} `SCENARIO_ENCODING` at the first byte that is of another encoding.
 */
export function decodeText(bytes: Uint8Array, file: string, kind: "SCENARIO" | "CONFIG" | "DATA" = "SCENARIO"): string {
  const encoding = encodingOf(bytes);
  try {
    if (encoding !== "utf-32") {
      const raw = new TextDecoder(encoding, { fatal: true }).decode(bytes);
      const text = kind === "DATA" && raw.includes("\n") ? raw : raw.replace(/\r(?!\n)/g, "\n");
      // Names are compared letter by letter; paths are what the disk has.
      return kind === "SCENARIO" ? text.normalize("NFC") : text;
    }
  } catch {
    // Said below, with the place.
  }
  const text = encoding === "utf-32" ? "" : new TextDecoder(encoding).decode(bytes);
  const before = text.slice(0, Math.max(0, text.indexOf("\uFFFD")));
  const lines = before.split("\n");
  throw new ScenarioError([
    {
      code: kind === "SCENARIO" ? "SCENARIO_ENCODING" : "CONFIG_ENCODING",
      path: [],
      file,
      line: lines.length,
      col: (lines.at(-1) ?? "").length + 1,
      message: "The file is not encoded as UTF-8.",
      expected: "text encoded as UTF-8",
      got: encoding === "utf-8" ? strangeByte(bytes, before) : encoding.toUpperCase(),
    },
  ]);
}

function encodingOf(bytes: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" | "utf-32" {
  const [a, b, c, d] = bytes;
  const isWide = (a === 0 && b === 0) || (b === 0 && c === 0 && d === 0);
  if (isWide && d !== undefined) return "utf-32";
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0)) return "utf-16le";
  if ((a === 0xfe && b === 0xff) || (a === 0 && b !== undefined)) return "utf-16be";
  return "utf-8";
}

/** A byte that is no UTF-8, and the letter it most likely stands for. */
function strangeByte(bytes: Uint8Array, before: string): string {
  const hasMark = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf;
  const byte = bytes[new TextEncoder().encode(before).length + (hasMark ? 3 : 0)] ?? 0;
  const letter = new TextDecoder("windows-1252").decode(Uint8Array.of(byte));
  return `the byte 0x${byte.toString(16).toUpperCase()}, which is "${letter}" in Windows-1252`;
}
