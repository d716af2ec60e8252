/** The text of a file's bytes, without its byte-order mark. */
export interface DecodedBytes {
  readonly encoding: "UTF-8" | "UTF-16LE" | "UTF-16BE";
  /** Has U+FFFD in place of invalid bytes. */
  readonly text: string;
  /** False if the bytes are not of that encoding. */
  readonly isValid: boolean;
}

/** Decodes UTF-16 if a byte-order mark says so, and otherwise UTF-8. Nothing is guessed from the content. */
export function decodeBytes(bytes: Uint8Array): DecodedBytes {
  const encoding = readByteOrderMark(bytes);
  try {
    return { encoding, text: new TextDecoder(encoding, { fatal: true }).decode(bytes), isValid: true };
  } catch {
    return { encoding, text: new TextDecoder(encoding).decode(bytes), isValid: false };
  }
}

function readByteOrderMark([first, second]: Uint8Array): DecodedBytes["encoding"] {
  if (first === 0xff && second === 0xfe) return "UTF-16LE";
  return first === 0xfe && second === 0xff ? "UTF-16BE" : "UTF-8";
}
