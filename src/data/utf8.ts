// The simulated network carries bytes as text, with one character for each byte.
const NOT_ASCII = /[\u0080-\uffff]/;

export function encodeUtf8(text: string): string {
  return NOT_ASCII.test(text) ? Buffer.from(text, "utf8").toString("latin1") : text;
}

export function decodeUtf8(bytes: string): string {
  return NOT_ASCII.test(bytes) ? Buffer.from(bytes, "latin1").toString("utf8") : bytes;
}
