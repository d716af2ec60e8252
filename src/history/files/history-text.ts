import { decodeBytes } from "../../data/decode-bytes.ts";
import { HistoryFormatError } from "./history-format-error.ts";

/**
 * A history's text as its writer meant it: without a byte-order mark, and with `\n` at the end of each line.
 *
 * @param given  Text, or the bytes of a file, which are UTF-8 unless their byte-order mark says UTF-16.
 * @throws {HistoryFormatError} for what is no text, or was read in another encoding than it was written in.
 */
export function historyText(given: unknown): string {
  const text = given instanceof Uint8Array ? decode(given) : given;
  if (typeof text !== "string")
    throw new HistoryFormatError(0, `invalid history of type ${typeof text}; expected text or bytes`);
  // UTF-16 that was read as UTF-8 has a zero beside each Latin letter.
  if (text.includes("\0"))
    throw new HistoryFormatError(
      1,
      "the text is not UTF-8; for a UTF-16 file, pass its bytes with the byte-order mark",
    );
  const unmarked = text.replace(/^\uFEFF/, "");
  return unmarked.includes("\r") ? unmarked.replace(/\r\n?/g, "\n") : unmarked;
}

function decode(bytes: Uint8Array): string {
  const { encoding, text, isValid } = decodeBytes(bytes);
  if (!isValid) throw new HistoryFormatError(0, `the bytes are not ${encoding}; unpack or convert the file first`);
  return text;
}

/** The error for a text in which nothing was recognised. @param expected  What was looked for, with an example. */
export function nothingRecognised(text: string, expected: string): HistoryFormatError {
  const lines = text.split("\n");
  const first = lines.findIndex((line) => line.trim() !== "");
  if (first < 0) return new HistoryFormatError(1, `the text is empty; expected ${expected}`);
  const line = (lines[first] ?? "").trim();
  const got = JSON.stringify(line.length > 80 ? `${line.slice(0, 80)}…` : line);
  return new HistoryFormatError(first + 1, `found no client operation; got ${got}, expected ${expected}`);
}
