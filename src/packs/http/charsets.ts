// Text in the character set that a Content-Type names, with the labels of the Encoding Standard.
import { encodeUtf8 } from "../../data/utf8.ts";

/** Bytes 0x80 to 0x9F of windows-1252, which some versions of Node.js decode as control characters. */
const WINDOWS_1252 = "€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ";
const BYTE_ORDER_MARKS = { efbbbf: "utf-8", fffe: "utf-16le", feff: "utf-16be" };

/** A byte order mark wins over the header. Without either, the text is UTF-8. */
export function decodeText(data: Buffer, contentType: string | undefined): string {
  const start = data.toString("hex", 0, 3);
  const marked = Object.entries(BYTE_ORDER_MARKS).find(([mark]) => start.startsWith(mark))?.[1];
  const encoding = marked ?? findEncoding(contentType);
  if (encoding !== "windows-1252") return new TextDecoder(encoding).decode(data);
  return data.toString("latin1").replace(/[\x80-\x9f]/g, (byte) => WINDOWS_1252.charAt(byte.charCodeAt(0) - 0x80));
}

/** @returns the bytes; `undefined` if we cannot write the text in that character set. */
export function encodeText(text: string, contentType: string | undefined): string | undefined {
  const encoding = findEncoding(contentType);
  if (encoding === "utf-8") return encodeUtf8(text);
  if (encoding.startsWith("utf-16")) {
    const data = Buffer.from(text, "utf16le");
    return (encoding === "utf-16be" ? data.swap16() : data).toString("latin1");
  }
  // The characters that one byte stands for are all of a single-byte set, and the ASCII part of the others.
  const bytes = new Map<string, string>();
  for (let byte = 0; byte < 256; byte++) bytes.set(decodeText(Buffer.of(byte), contentType), String.fromCharCode(byte));
  const encoded = Array.from(text, (character) => (character === "\ufffd" ? undefined : bytes.get(character)));
  return encoded.includes(undefined) ? undefined : encoded.join("");
}

function findEncoding(contentType: string | undefined): string {
  const [, label] = /;\s*charset="?([^";,\s]+)/i.exec(contentType ?? "") ?? [];
  try {
    return label === undefined ? "utf-8" : new TextDecoder(label).encoding;
  } catch {
    return "utf-8";
  }
}
